//! A folder of receipts with its key.

use std::path::{Path, PathBuf};

use comity_core::Timestamp;
use comity_screen::{Baseline, Decisions, FileSettings, InvalidReceipt, Receipt, ReceiptKey, ReceiptWriter, Screening};

use super::key;
use crate::exit::Exit;
use crate::failure::Failure;

pub(super) struct Receipts {
    folder: PathBuf,
    key: ReceiptKey,
}

impl Receipts {
    pub(super) fn open(folder: &Path, key: &Path) -> Result<Self, Failure> {
        key::ensure_outside(key, folder)?;
        Ok(Self { folder: folder.to_owned(), key: key::read(key)? })
    }

    pub(super) fn baseline(&self, path: &Path, accepts_losses: bool) -> Result<Baseline, Failure> {
        let receipt = Receipt::open(path, self.key.clone());
        receipt.and_then(|receipt| Baseline::read(receipt, accepts_losses)).map_err(|error| {
            let exit = match error {
                InvalidReceipt::Io(_) | InvalidReceipt::NewerMatcher { .. } => Exit::Error,
                InvalidReceipt::Format | InvalidReceipt::OtherKey | InvalidReceipt::Edited => Exit::VerificationFailed,
            };
            Failure::new(exit, format!("--since {}: {error}. Nobody was screened", path.display()))
                .next("name the receipt of the last run that you have reviewed, or leave --since out")
        })
    }

    /// Begins a receipt with the decisions as they are now.
    pub(super) fn begin(
        &self,
        screening: &Screening,
        baseline: Option<Baseline>,
        run: (Timestamp, FileSettings),
    ) -> Result<ReceiptWriter, Failure> {
        if let Some(piped) = screening.lists().iter().find(|list| !list.content.is_known()) {
            return Err(Failure::usage(format!("{} is not in a file, so no receipt can name it", piped.list))
                .next("save the list as a file, keep that, and repeat this"));
        }
        let decisions = Decisions::read(&self.folder).map_err(Failure::error)?;
        ReceiptWriter::begin(&self.folder, self.key.clone(), decisions, baseline, screening, run)
            .map_err(Failure::unwritable(&self.folder))
    }
}
