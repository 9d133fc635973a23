//! `comity personal-data`: finds and erases what this member holds on a person.

mod erase;
mod search;

use clap::Subcommand;

use crate::failure::Failure;
use crate::session::Session;

/// The verbs of `comity personal-data`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum PersonalDataCommand {
    /// Show what this member holds on a person
    ///
    /// Searches own records, partners' copies, entries, ballots and official lists, as far as you are cleared for
    /// them. The access log gets the ids that are shown, and never the name.
    #[command(after_long_help = "Examples:\n  comity personal-data search 'Ada Doe'")]
    Search(search::SearchOptions),
    /// Delete one of this member's records for good; another person must approve
    ///
    /// All its versions and its key are deleted, and so are its names and texts in approvals and notes. Its id, its
    /// marking and its entries in the access log stay. A record that has gone to a partner or into a dossier must be
    /// recalled first.
    #[command(after_long_help = "Examples:\n  comity personal-data erase FR-P-8K3M9QXT2V4N6R7W --dry-run\n  \
        comity personal-data erase FR-P-8K3M9QXT2V4N6R7W --reason 'mistaken identity, file 2026/114'")]
    Erase(erase::EraseOptions),
}

pub(crate) async fn run(command: PersonalDataCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        PersonalDataCommand::Search(options) => search::run(options, session).await,
        PersonalDataCommand::Erase(options) => erase::run(options, session).await,
    }
}
