//! A folder of receipts with its key.

use std::path::Path;

use comity_core::Timestamp;
use comity_screen::{
    Baseline, DecisionKind, DecisionsError, FileSettings, InvalidReceipt, Receipt, ReceiptFolder, ReceiptWriter,
    Screening,
};

use super::key;
use crate::exit::Exit;
use crate::failure::Failure;

pub(super) struct Receipts {
    pub(super) folder: ReceiptFolder,
}

impl Receipts {
    pub(super) fn open(folder: &Path, key: &Path) -> Result<Self, Failure> {
        key::ensure_outside(key, folder)?;
        Ok(Self { folder: ReceiptFolder { path: folder.to_owned(), key: key::read(key)? } })
    }

    pub(super) fn baseline(&self, path: &Path, accepts_losses: bool) -> Result<Baseline, Failure> {
        let receipt = Receipt::open(path, self.folder.key.clone());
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
        baseline: Option<(&Path, Baseline)>,
        run: (Timestamp, FileSettings),
    ) -> Result<ReceiptWriter, Failure> {
        if let Some(piped) = screening.lists().iter().find(|list| !list.content.is_known()) {
            return Err(Failure::usage(format!("{} is not in a file, so no receipt can name it", piped.list))
                .next("save the list as a file, keep that, and repeat this"));
        }
        let since = baseline.as_ref().map(|(path, baseline)| (*path, baseline.run()));
        let decisions = self.folder.decisions(since).map_err(refused_decisions)?;
        ReceiptWriter::begin(&self.folder, decisions, baseline.map(|(_, baseline)| baseline), screening, run)
            .map_err(Failure::unwritable(&self.folder.path))
    }
}

pub(super) fn refused_decisions(error: DecisionsError) -> Failure {
    const RESTORE: &str = "find out who has changed it, and restore it from a copy. Without a copy, give --receipts a new \
        folder, leave out --since once, and decide the alerts again";
    match error {
        DecisionsError::Io { .. } => Failure::error(error),
        DecisionsError::Contradicts { earlier, .. } => {
            let verb = if earlier == DecisionKind::Dismissal { "dismiss" } else { "confirm" };
            Failure::error(error).next(format!("take that back with `comity screen {verb} --undo`, and repeat this"))
        }
        DecisionsError::Line { .. }
        | DecisionsError::Incomplete { .. }
        | DecisionsError::Edited { .. }
        | DecisionsError::Shortened { .. } => Failure::new(Exit::VerificationFailed, error).next(RESTORE),
    }
}
