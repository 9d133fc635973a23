//! What people have decided about alerts: `dismissals.jsonl` has the false positives, and `confirmations.jsonl` the
//! true hits. Lines are only added, and the last one about an alert counts.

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

const LOCK: &str = ".dismissals.lock";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DecisionKind {
    Dismissal,
    Confirmation,
}

/// One line of a file. It has either `dismissed` or `confirmed`, which is false if it takes a decision back.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Decision {
    pub alert: Alert,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dismissed: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmed: Option<bool>,
    pub reason: String,
    pub by: String,
    pub at: Timestamp,
}

/// The decisions that count.
#[derive(Debug, Default)]
pub struct Decisions {
    in_force: BTreeMap<(DecisionKind, Alert), Decision>,
    /// How often a dismissal of each alert was taken back.
    undone: BTreeMap<Alert, u32>,
}

#[derive(Debug, thiserror::Error)]
pub enum DecisionsError {
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error("{}: line {line}: {problem}. Correct the line, or delete it", path.display())]
    Line { path: PathBuf, line: usize, problem: canonical::InvalidJson },
    #[error("{}: line {line} has no reason. Add one, or delete the line", path.display())]
    NoReason { path: PathBuf, line: usize },
    #[error("{}: line {line}: expected `{}` as its decision. Correct it", path.display(), kind.state())]
    OtherKind { path: PathBuf, line: usize, kind: DecisionKind },
    #[error("{alert} is {}; nothing was changed", earlier.state())]
    Contradicts { alert: Alert, earlier: DecisionKind },
}

impl DecisionKind {
    /// What it makes an alert, and the name of its field.
    pub const fn state(self) -> &'static str {
        match self {
            Self::Dismissal => "dismissed",
            Self::Confirmation => "confirmed",
        }
    }

    const fn file(self) -> &'static str {
        match self {
            Self::Dismissal => "dismissals.jsonl",
            Self::Confirmation => "confirmations.jsonl",
        }
    }

    const fn other(self) -> Self {
        match self {
            Self::Dismissal => Self::Confirmation,
            Self::Confirmation => Self::Dismissal,
        }
    }
}

impl Decision {
    /// Its reason, author and day.
    pub fn in_words(&self) -> String {
        format!("{} ({}, {})", self.reason, self.by, self.at.to_jiff().strftime("%F"))
    }

    const fn says(&self, kind: DecisionKind) -> Option<bool> {
        match kind {
            DecisionKind::Dismissal => self.dismissed,
            DecisionKind::Confirmation => self.confirmed,
        }
    }
}

impl Decisions {
    /// Those in a folder of receipts.
    pub fn read(folder: &Path) -> Result<Self, DecisionsError> {
        let mut all = Self::default();
        all.read_file(folder, DecisionKind::Dismissal)?;
        all.read_file(folder, DecisionKind::Confirmation)?;
        Ok(all)
    }

    /// Adds the lines of one kind that change something, all or none, and returns them.
    pub fn add(folder: &Path, kind: DecisionKind, mut lines: Vec<Decision>) -> Result<Vec<Decision>, DecisionsError> {
        let path = folder.join(kind.file());
        let failed = |source| DecisionsError::Io { path: path.clone(), source };
        // Another person's lock file may be only readable.
        let lock = File::create(folder.join(LOCK)).or_else(|error| File::open(folder.join(LOCK)).map_err(|_| error));
        let lock = lock.map_err(failed)?;
        lock.lock().map_err(failed)?;
        let (mut known, earlier) = (Self::default(), kind.other());
        known.read_file(folder, earlier)?;
        let contradicts = |it: &&Decision| it.says(kind) == Some(true) && known.get(earlier, it.alert).is_some();
        if let Some(line) = lines.iter().find(contradicts) {
            return Err(DecisionsError::Contradicts { alert: line.alert, earlier });
        }
        let mut text = known.read_file(folder, kind)?;
        lines.retain(|line| known.apply(kind, line.clone()));
        text.extend(text.last().is_some_and(|last| *last != b'\n').then_some(b'\n'));
        text.extend(lines.iter().flat_map(|line| canonical::to_vec(line).into_iter().chain(*b"\n")));
        file::write(&path, &text, ORDINARY).map_err(failed)?;
        Ok(lines)
    }

    pub(crate) fn get(&self, kind: DecisionKind, alert: Alert) -> Option<&Decision> {
        self.in_force.get(&(kind, alert))
    }

    pub(crate) fn undone_dismissals(&self, alert: Alert) -> Option<u32> {
        self.undone.get(&alert).copied()
    }

    /// Applies the lines of a file, and returns its text.
    fn read_file(&mut self, folder: &Path, kind: DecisionKind) -> Result<Vec<u8>, DecisionsError> {
        let path = folder.join(kind.file());
        let text = match fs::read(&path) {
            Ok(bytes) => in_utf_8(bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(source) => return Err(DecisionsError::Io { path, source }),
        };
        for (bytes, line) in text.split(|byte| *byte == b'\n').zip(1..).filter(|it| !it.0.trim_ascii().is_empty()) {
            match canonical::from_slice::<Decision>(bytes) {
                Ok(read) if read.reason.trim().is_empty() => return Err(DecisionsError::NoReason { path, line }),
                Ok(read) if read.says(kind).is_some() && read.says(kind.other()).is_none() => self.apply(kind, read),
                Ok(_) => return Err(DecisionsError::OtherKind { path, line, kind }),
                Err(problem) => return Err(DecisionsError::Line { path, line, problem }),
            };
        }
        Ok(text)
    }

    /// Returns whether that changes the state of the alert.
    fn apply(&mut self, kind: DecisionKind, line: Decision) -> bool {
        if line.says(kind) == Some(true) {
            return self.in_force.insert((kind, line.alert), line).is_none();
        }
        let was_in_force = self.in_force.remove(&(kind, line.alert)).is_some();
        if was_in_force && kind == DecisionKind::Dismissal {
            *self.undone.entry(line.alert).or_default() += 1;
        }
        was_in_force
    }
}
