//! `comity personal-data`: finds and erases what this member holds on a person.
//! It uses `connection`, `input`, `approvals` and `records`.

mod copy;
mod erase;
pub(crate) mod erasure_residue;
mod search;

use clap::Subcommand;
use comity_offline::failure::Failure;

use crate::connection::session::Session;

/// The verbs of `comity personal-data`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum PersonalDataCommand {
    /// Show what this member holds on a person
    ///
    /// Searches own records, partners' copies, entries, ballots and official lists, as far as you are cleared for
    /// them. The access log gets the ids that are shown, and never the name.
    #[command(after_long_help = "Examples:\n  comity personal-data search 'Ada Doe'")]
    Search(search::SearchOptions),
    /// Write one HTML file with every kept version of some records, and who was sent each
    ///
    /// It is for a person who asks what is held on them. Records of partners are only counted. A lawyer must still
    /// decide what to withhold.
    #[command(
        after_long_help = "Examples:\n  comity personal-data copy FR-P-8K3M9QXT2V4N6R7W FR-E-WGMHP3AJW1M7PCZB -O copy.html"
    )]
    Copy(copy::CopyOptions),
    /// Delete records of this member for good; another person must approve
    ///
    /// All its versions and its key are deleted, and so are its names and texts in approvals and notes. Its id, its
    /// marking and its entries in the access log stay. A record that has gone to a partner or into a dossier must be
    /// recalled first. For several records, one approval does that, too.
    #[command(after_long_help = "Examples:\n  comity personal-data erase FR-P-8K3M9QXT2V4N6R7W --dry-run\n  \
        comity personal-data erase FR-P-8K3M9QXT2V4N6R7W --reason 'mistaken identity, file 2026/114'")]
    Erase(erase::EraseOptions),
}

pub(crate) async fn run(command: PersonalDataCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        PersonalDataCommand::Search(options) => search::run(options, session).await,
        PersonalDataCommand::Copy(options) => copy::run(options, session).await,
        PersonalDataCommand::Erase(options) => erase::run(options, session).await,
    }
}
