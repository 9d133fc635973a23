//! What the receipts in a folder have.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::BufReader;
use std::path::{Path, PathBuf};

use comity_core::canonical;

use super::lines::CustomerLine;
use super::reader::next_line;
use crate::alert::Alert;

/// The name of each receipt begins with this and its time.
pub(super) const NAME_START: &str = "receipt-";

/// Whether a screening has left a receipt in this folder.
pub fn has_receipts(folder: &Path) -> bool {
    !receipts(folder).is_empty()
}

/// Those of the alerts that are in no readable receipt of a folder. It stops at the newest receipts that have them all.
pub fn unknown_alerts(folder: &Path, alerts: &[Alert]) -> BTreeSet<Alert> {
    let mut unknown = BTreeSet::from_iter(alerts.iter().copied());
    for mut file in receipts(folder).iter().rev().filter_map(|path| File::open(path).ok()).map(BufReader::new) {
        while let Ok(Some(line)) = next_line(&mut file) {
            let Ok(line) = canonical::from_slice::<CustomerLine>(&line) else { continue };
            for alert in line.alerts().into_iter().chain(line.not_checked_alert) {
                unknown.remove(&alert);
            }
            if unknown.is_empty() {
                return unknown;
            }
        }
    }
    unknown
}

/// Oldest first.
fn receipts(folder: &Path) -> BTreeSet<PathBuf> {
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    files.filter(|file| file.file_name().to_string_lossy().starts_with(NAME_START)).map(|file| file.path()).collect()
}
