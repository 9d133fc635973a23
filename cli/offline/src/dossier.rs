//! The verb of `comity dossier` that needs no node.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod verify;

use clap::Subcommand;

use crate::failure::Failure;
use crate::session::Session;

#[derive(Debug, Clone, Subcommand)]
pub enum DossierCommand {
    /// Check every file of a dossier against its signature, and the entry's proof; needs no node
    ///
    /// The exit code is 0 if it can be relied on today, 8 if it is not verified, and 9 if its entry has changed or has
    /// left the list. It is 11 if no current list that is later than the dossier confirms it, as without --list.
    #[command(after_long_help = "Examples:\n  comity dossier verify dossier --genesis genesis.json --list list")]
    Verify(verify::VerifyOptions),
}

pub fn run(command: &DossierCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let DossierCommand::Verify(options) = command;
    verify::run(session, options)
}
