//! The file with the key of the receipts.

use std::collections::BTreeMap;
use std::path::Path;

use comity_screen::ReceiptKey;
use comity_system::file::{self, read_bounded};

use crate::failure::Failure;
use crate::output::{Output, in_shell};

const FILE_MAX_BYTES: u64 = 1_024;

pub(super) fn create(path: &Path, output: &mut Output) -> Result<(), Failure> {
    let shown = path.display().to_string();
    if path.exists() {
        return Err(Failure::error(format!("{shown} exists, and receipts can only be verified with their own key"))
            .next("use this key, or name another file"));
    }
    let mut random = [0; 32];
    getrandom::fill(&mut random)
        .map_err(|error| Failure::error(format!("the system gave no random bytes: {error}")))?;
    file::create_private(path, ReceiptKey::file_text(random).as_bytes()).map_err(Failure::unwritable(path))?;
    output.show(&BTreeMap::from([("key", &shown)]), |_| {
        format!("Wrote {shown}. Keep it secret, and keep a copy: receipts and dismissals are useless without it.")
    })
}

pub(super) fn read(path: &Path) -> Result<ReceiptKey, Failure> {
    let shown = path.display().to_string();
    let bytes = read_bounded(path, FILE_MAX_BYTES).map_err(|error| {
        Failure::from(error)
            .next(format!("name your key; if you have none yet: comity screen key {}", in_shell(&shown)))
    })?;
    String::from_utf8_lossy(&bytes).parse().map_err(|error| Failure::error(format!("{shown}: {error}")))
}

/// Whoever got the folder with the key could try out names.
pub(super) fn ensure_outside(key: &Path, receipts: &Path) -> Result<(), Failure> {
    match (key.canonicalize(), receipts.canonicalize()) {
        (Ok(whole), Ok(folder)) if whole.starts_with(&folder) => {
            Err(Failure::usage(format!("{} is inside the folder of the receipts", key.display()))
                .next("move the key elsewhere, or give the receipts a folder of their own"))
        }
        _ => Ok(()),
    }
}
