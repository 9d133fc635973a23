//! What tells one day's list from every other.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::PathBuf;
use std::time::SystemTime;
use std::{fmt, io};

use comity_core::Timestamp;
use comity_core::list::EntryId;
use comity_core::members::calendar::days_after;
use comity_core::values::canonical::Hex32;
use comity_core::values::edtf::PartialDate;
use comity_import::ImportError;
use comity_system::fs::{self, File};
use serde::{Deserialize, Serialize};

/// A list as a receipt names it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListVersion {
    pub list: String,
    pub date: Option<PartialDate>,
    pub entries: usize,
    pub content: ListContent,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
pub enum ListContent {
    /// The same in every member's folder of this position.
    Agreed { federation: Hex32, size: u64, root: Hex32, withheld: Vec<EntryId> },
    /// `sha256` is empty if the list came through a pipe, which can be read only once.
    Files { format: String, sha256: Vec<Hex32> },
}

impl ListContent {
    /// Hashes files that were just read. They had these times `before`.
    pub(crate) fn of_files(format: impl ToString, files: &[PathBuf], before: &FileTimes) -> Result<Self, ImportError> {
        let digest = |file: &PathBuf| {
            let read = File::open(file).and_then(comity_core::sha256_of_reader);
            read.map(Hex32).map_err(|source| ImportError::Read { file: file.clone(), source })
        };
        let sha256 = files.iter().filter(|file| fs::is_file(file)).map(digest).collect::<Result<_, _>>()?;
        if let Some(file) = files.first().filter(|_| FileTimes::of(files) != *before) {
            let source = io::Error::other("it changed while it was read");
            return Err(ImportError::Read { file: file.clone(), source });
        }
        Ok(Self::Files { format: format.to_string(), sha256 })
    }

    pub fn is_known(&self) -> bool {
        !matches!(self, Self::Files { sha256, .. } if sha256.is_empty())
    }
}

impl fmt::Display for ListVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.list, self.date.map(|date| format!(" of {date}")).unwrap_or_default())?;
        match &self.content {
            ListContent::Agreed { size, root, .. } => write!(f, " (version {size}:{root})"),
            ListContent::Files { sha256, .. } => {
                write!(f, " (SHA-256 {})", sha256.iter().map(Hex32::to_string).collect::<Vec<_>>().join(", "))
            }
        }
    }
}

/// The sizes and times of files, by which a change is noticed without reading them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FileTimes(Vec<(u64, Option<SystemTime>, Option<SystemTime>)>);

impl FileTimes {
    pub fn of(files: &[PathBuf]) -> Self {
        let found = files.iter().filter_map(|file| fs::metadata(file).ok()).filter(|file| file.is_file());
        Self(found.map(|file| (file.len(), file.modified().ok(), file.created().ok())).collect())
    }

    /// When the oldest of the files was changed. `None` for a pipe, and for a time that is more than a day ahead, with
    /// which a list would not age.
    pub(crate) fn oldest_change(&self, now: Timestamp) -> Option<Timestamp> {
        let oldest = self.0.iter().map(|(_, modified, _)| *modified).min()??;
        let micros = oldest.duration_since(SystemTime::UNIX_EPOCH).ok()?.as_micros();
        Timestamp::from_micros(micros.try_into().ok()?).filter(|time| *time <= days_after(now, 1))
    }
}
