//! The verbs of `comity list` that need no node.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod editions;
mod forget;
pub mod proven;
pub mod verify;

use std::path::{Path, PathBuf};

use clap::Subcommand;

pub(crate) use self::proven::ProvenEntries;
pub(crate) use self::verify::accept_as_current;
use crate::failure::Failure;
use crate::session::Session;

#[derive(Debug, Clone, Subcommand)]
pub enum ListCommand {
    /// Verify an exported list or a published folder offline, with only the founding file
    ///
    /// Needs no node and no context. Each published decision is checked against the signed log entries, with the members
    /// and keys that the founding file and earlier decisions name. The whole list is checked against the members'
    /// countersignatures. If the file includes all log entries, they are also replayed. In a folder, every other file is
    /// compared with what the verified list says it must contain.
    ///
    /// The exit code is 0 if the list can be relied on today, and 8 if it is not verified or this machine knows a newer
    /// one. It is 11 if the list is authentic, but over seven days old or with pages that another version made.
    #[command(after_long_help = "Examples:\n  comity list verify list.json --genesis genesis.json\n  \
        comity list verify ./list --genesis genesis.json --report check.html\n  \
        comity list verify ./list --genesis genesis.json --require-pages")]
    Verify(verify::VerifyOptions),
    /// Forget what this machine has verified after a version of the list; needs no node
    ///
    /// Use it if this machine has taken a forged list, and now refuses the true one.
    #[command(after_long_help = "Examples:\n  comity list forget --genesis genesis.json \
        --after 14:5d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a0")]
    Forget(forget::ForgetOptions),
}

pub fn run(command: &ListCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ListCommand::Verify(options) => verify::run(session, options),
        ListCommand::Forget(options) => forget::run(session, options),
    }
}

/// A path that always leads to a complete publication, even if the command began inside the folder.
#[cfg(unix)]
pub fn stable_path(dir: &Path) -> PathBuf {
    std::env::current_dir().map_or_else(|_| dir.to_owned(), |here| comity_publish::stable_path(&here, dir))
}

/// Returns the path unchanged: only publishing moves a folder aside, and that runs on Linux alone.
#[cfg(not(unix))]
pub fn stable_path(dir: &Path) -> PathBuf {
    dir.to_owned()
}
