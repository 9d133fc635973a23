//! `dismissals.jsonl`: the alerts that people have found to be false. Lines are only added, and the last one about an alert counts.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use comity_core::unicode::in_utf_8;
use comity_core::{Timestamp, canonical};
use comity_system::file::{self, ORDINARY};
use serde::{Deserialize, Serialize};

use crate::alert::Alert;

const FILE: &str = "dismissals.jsonl";
const LOCK: &str = ".dismissals.lock";

/// One line of the file.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Dismissal {
    pub alert: Alert,
    /// False if it takes a dismissal back.
    pub dismissed: bool,
    pub reason: String,
    pub by: String,
    pub at: Timestamp,
}

/// The dismissals that count.
#[derive(Debug)]
pub struct Dismissals(BTreeMap<Alert, Dismissal>);

#[derive(Debug, thiserror::Error)]
pub enum DismissalsError {
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error("{}: line {line}: {problem}. Correct the line, or delete it", path.display())]
    Line { path: PathBuf, line: usize, problem: canonical::InvalidJson },
    #[error("{}: line {line} has no reason. Add one, or delete the line", path.display())]
    NoReason { path: PathBuf, line: usize },
}

impl Dismissals {
    /// Those in a folder of receipts.
    pub fn read(folder: &Path) -> Result<Self, DismissalsError> {
        Self::with_text(folder.join(FILE)).map(|(dismissals, _)| dismissals)
    }

    /// Adds the lines that change something, all or none, and returns them.
    pub fn add(folder: &Path, mut lines: Vec<Dismissal>) -> Result<Vec<Dismissal>, DismissalsError> {
        let path = folder.join(FILE);
        let failed = |source| DismissalsError::Io { path: path.clone(), source };
        // Another person's lock file may be only readable.
        let lock = File::create(folder.join(LOCK)).or_else(|error| File::open(folder.join(LOCK)).map_err(|_| error));
        let lock = lock.map_err(failed)?;
        lock.lock().map_err(failed)?;
        let (mut known, mut text) = Self::with_text(path.clone())?;
        lines.retain(|line| known.apply(line.clone()));
        text.extend(text.last().is_some_and(|last| *last != b'\n').then_some(b'\n'));
        text.extend(lines.iter().flat_map(|line| canonical::to_vec(line).into_iter().chain(*b"\n")));
        file::write(&path, &text, ORDINARY).map_err(failed)?;
        Ok(lines)
    }

    pub(crate) fn get(&self, alert: Alert) -> Option<&Dismissal> {
        self.0.get(&alert)
    }

    fn with_text(path: PathBuf) -> Result<(Self, Vec<u8>), DismissalsError> {
        let text = match fs::read(&path) {
            Ok(bytes) => in_utf_8(bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(source) => return Err(DismissalsError::Io { path, source }),
        };
        let mut dismissals = Self(BTreeMap::new());
        for (bytes, line) in text.split(|byte| *byte == b'\n').zip(1..).filter(|it| !it.0.trim_ascii().is_empty()) {
            match canonical::from_slice::<Dismissal>(bytes) {
                Ok(read) if read.reason.trim().is_empty() => return Err(DismissalsError::NoReason { path, line }),
                Ok(read) => dismissals.apply(read),
                Err(problem) => return Err(DismissalsError::Line { path, line, problem }),
            };
        }
        Ok((dismissals, text))
    }

    /// Returns whether that changes the state of the alert.
    fn apply(&mut self, line: Dismissal) -> bool {
        if line.dismissed { self.0.insert(line.alert, line).is_none() } else { self.0.remove(&line.alert).is_some() }
    }
}
