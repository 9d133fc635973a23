//! A folder of receipts, with the decisions in it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::BufReader;
use std::path::{Path, PathBuf};

use comity_core::values::canonical;

use super::lines::{CustomerLine, Run};
use super::reader::next_line;
use crate::alert::Alert;
use crate::decision::{Decision, DecisionKind, LastSeals};
use crate::decisions::{Decisions, DecisionsError};
use crate::key::ReceiptKey;

/// The name of each receipt begins with this and its time.
pub(super) const NAME_START: &str = "receipt-";
/// The files of decisions must have the seals that so many of the newest receipts name. One would not do, because runs
/// overlap, and the clocks of desks differ.
const NEWEST_RECEIPTS: usize = 100;

/// The folder may not exist yet.
pub struct ReceiptFolder {
    /// As it was given.
    pub path: PathBuf,
    /// The key of its receipts and decisions.
    pub key: ReceiptKey,
}

/// What an alert is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AlertKind {
    /// A party may be a listed subject.
    Hit,
    /// A customer could not be checked.
    NotChecked,
}

impl ReceiptFolder {
    /// Whether a screening has left a receipt in it.
    pub fn has_receipts(&self) -> bool {
        !self.receipts().is_empty()
    }

    /// Whether one of its newest receipts was made with its key.
    pub fn has_receipt_of_key(&self) -> bool {
        self.newest_runs().next().is_some()
    }

    /// Whether anybody has decided an alert in it.
    pub fn has_decisions(&self) -> bool {
        DecisionKind::ALL.iter().any(|kind| self.path.join(kind.file()).exists())
    }

    /// Reads the decisions, and checks them against the newest receipts and against `also`, which may lie elsewhere.
    ///
    /// # Errors
    /// A file cannot be read, or was edited or shortened.
    pub fn decisions(&self, also: Option<(&Path, &Run)>) -> Result<Decisions, DecisionsError> {
        let mut named = self.named_seals();
        named.extend(also.and_then(|(path, run)| Some((path.to_owned(), run.decisions?))));
        Decisions::read(&self.path, &self.key, &named)
    }

    /// Seals and adds the lines that change something, and returns them. A decision on an alert in `repeatable` is
    /// added even if that alert is decided.
    ///
    /// # Errors
    /// As [`Self::decisions`], or an alert has the other kind of decision.
    pub fn decide(
        &self,
        kind: DecisionKind,
        lines: Vec<Decision>,
        repeatable: &BTreeSet<Alert>,
    ) -> Result<Vec<Decision>, DecisionsError> {
        Decisions::add((&self.path, &self.key, &self.named_seals()), kind, lines, repeatable)
    }

    /// Those of the alerts that a readable receipt has. It stops at the newest receipts that have them all.
    pub fn find(&self, alerts: &BTreeSet<Alert>) -> BTreeMap<Alert, AlertKind> {
        let mut found = BTreeMap::new();
        for mut file in self.receipts().iter().rev().filter_map(|path| File::open(path).ok()).map(BufReader::new) {
            while let Ok(Some(line)) = next_line(&mut file) {
                let Ok(line) = canonical::from_slice::<CustomerLine>(&line) else { continue };
                let hits = line.alerts().into_iter().map(|alert| (alert, AlertKind::Hit));
                let all = hits.chain(line.not_checked_alert.map(|alert| (alert, AlertKind::NotChecked)));
                found.extend(all.filter(|(alert, _)| alerts.contains(alert)));
                if found.len() == alerts.len() {
                    return found;
                }
            }
        }
        found
    }

    /// Oldest first, so that a message names the first receipt that has a lost decision.
    fn named_seals(&self) -> Vec<(PathBuf, LastSeals)> {
        let mut named: Vec<_> = self.newest_runs().filter_map(|(path, run)| Some((path, run.decisions?))).collect();
        named.reverse();
        named
    }

    /// The first lines of the newest receipts that have this key.
    fn newest_runs(&self) -> impl Iterator<Item = (PathBuf, Run)> {
        let key_id = self.key.id();
        self.receipts().into_iter().rev().take(NEWEST_RECEIPTS).filter_map(move |path| {
            let line = next_line(&mut BufReader::new(File::open(&path).ok()?)).ok()??;
            canonical::from_slice::<Run>(&line).ok().filter(|run| run.key_id == key_id).map(|run| (path, run))
        })
    }

    /// Oldest first.
    fn receipts(&self) -> BTreeSet<PathBuf> {
        let files = fs::read_dir(&self.path).into_iter().flatten().flatten();
        files.filter(|file| file.file_name().to_string_lossy().starts_with(NAME_START)).map(|it| it.path()).collect()
    }
}
