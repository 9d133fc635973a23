//! The file of `comity audit log --follow --cursor FILE`.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use comity_client::Node;
use comity_client::accesses::Cursor;
use comity_offline::failure::Failure;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::connection::resuming_stream::save_cursor;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CursorFile {
    #[serde(skip)]
    path: PathBuf,
    /// The federation and the member whose log it is.
    log: String,
    /// The start time of the first run. It is kept because `--since 1d` would otherwise skip accesses after a longer
    /// pause.
    pub(super) since: Option<Timestamp>,
    pub(super) read: Cursor,
}

impl CursorFile {
    /// Reads the file, or creates it.
    pub(super) fn open(path: &Path, node: &Node, since: Option<Timestamp>) -> Result<Self, Failure> {
        let log = format!("{} {}", node.genesis().federation(), node.member());
        let unusable = |problem: &dyn std::fmt::Display| {
            Failure::error(format!("{}: {problem}", path.display()))
                .next("name another file with --cursor; a new one begins with the oldest log entry, or at --since")
        };
        let found = match std::fs::read(path) {
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| unusable(&format!("not a cursor: {error}")))?,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                Self { path: PathBuf::new(), log: log.clone(), since, read: Cursor::default() }
            }
            Err(error) => return Err(unusable(&error)),
        };
        if found.log != log {
            return Err(unusable(&"it is the cursor of another member's log, or of another coalition"));
        }
        let file = Self { path: path.to_owned(), ..found };
        file.save().map(|()| file)
    }

    pub(super) fn save(&self) -> Result<(), Failure> {
        save_cursor(&self.path, &comity_core::values::canonical::to_vec(self))
    }
}
