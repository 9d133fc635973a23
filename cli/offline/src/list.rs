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
use crate::known_voters::ComparedOption;
use crate::session::Session;

#[derive(Debug, Clone, Subcommand)]
pub enum ListCommand {
    /// Verify an exported list or a published folder offline, with only the genesis
    ///
    /// Needs no node and no context. Each publication is checked against the signed log entries, with the members
    /// and keys that the genesis and earlier publications name. The whole list is checked against the members'
    /// cosignatures. If the file includes the commands, they are also replayed. In a folder, every other file is
    /// compared with what the verified list says it must contain. The exit code is 8 if verification fails.
    ///
    /// In a folder of an older edition, the data files are proven. Its pages are only compared with pages.sha256, and the
    /// first line says that they are not proven. This machine remembers the editions that it has verified. It refuses an
    /// older edition of the same list at the same or a later position.
    #[command(
        after_long_help = "Examples:\n  comity list verify list.json --genesis genesis.json\n  comity list verify ./list --genesis genesis.json\n  comity list verify ./list --genesis genesis.json --require-pages"
    )]
    Verify {
        /// The exported list, or the folder
        file: PathBuf,
        /// The federation's genesis file, which is the only thing that is trusted
        #[arg(long, value_name = "FILE")]
        genesis: PathBuf,
        /// Show every entry and its whole subject, however many there are
        #[arg(long)]
        all: bool,
        /// Exit with code 8 unless the folder has a site whose pages are proven
        #[arg(long)]
        require_pages: bool,
        #[command(flatten)]
        compared: ComparedOption,
    },
    /// Forget what this machine has verified after a position; needs no node
    ///
    /// Use it if this machine has taken a forged list, and now refuses the true one.
    #[command(after_long_help = "Examples:\n  comity list forget --genesis genesis.json \
        --after 14:5d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a05d1e77a0")]
    Forget(forget::ForgetOptions),
}

pub fn run(command: &ListCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ListCommand::Verify { file, genesis, all, require_pages, compared } => {
            verify::run(session, file, genesis, compared, *all, *require_pages)
        }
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
