//! The verbs of `comity proposal` for many drafts: `export`, `import` and `complete`.

mod amendments;
mod cell;
mod columns;
mod complete;
mod digests;
mod edited_file;
mod export;
mod fields;
mod import;
mod missing;
mod moved;
mod new_link;
mod own_rows;
mod report;
mod saving;
mod selection;

use clap::Subcommand;
use comity_offline::failure::Failure;

use crate::connection::session::Session;

#[derive(Debug, Clone, Subcommand)]
pub(crate) enum DraftsCommand {
    /// Write this member's drafts to a spreadsheet, to edit them together
    ///
    /// The file has the highest marking of its drafts, and no assessments or sources. Only you can read it. The access
    /// log records the export with each draft. Without a selection, all drafts and shared proposals are written.
    #[command(
        after_long_help = "Examples:\n  comity proposal export drafts.xlsx\n  comity proposal export drafts.csv --incomplete"
    )]
    Export(export::ExportOptions),
    /// Store the edits of an exported spreadsheet, or make drafts of your own spreadsheet
    ///
    /// Only edited cells change a draft. All rows are checked first: if one is refused, nothing is stored. A row is
    /// refused if it edits a field that has changed since the export. The drafts of deleted rows are named, and stay
    /// unless you add --withdraw-missing.
    ///
    /// Of your own spreadsheet, what is hidden or struck out is left out and named. A row that you imported before
    /// makes no second draft: what differs is shown, and --update stores it.
    #[command(
        after_long_help = "Examples:\n  comity proposal import drafts.xlsx --dry-run\n  comity proposal import drafts.xlsx\n  comity proposal import our-list.xlsx --map map.toml --tier restricted"
    )]
    Import(Box<import::ImportOptions>),
    /// Give many drafts one statement of case, involvement or link; or draft amendments that add a link to entries
    ///
    /// The statement comes first, and each draft keeps its own reasons after it. Repeating the command replaces the
    /// statement. A draft that could still not be tabled is refused. Other people's drafts, excluded ones, and those
    /// with a higher marking than most must be named by their ids.
    #[command(
        after_long_help = "Examples:\n  comity proposal complete --incomplete --statement-file case.txt --involvement \
            develops --dry-run\n  comity proposal complete --programme NPWMD --text SSRC --statement \"Works for the \
            SSRC.\" --involvement associated\n  \
            comity proposal complete --listed --text \"Center Employee\" --link employed_by=CW-2026-0001 --tier \
                official"
    )]
    Complete(Box<complete::CompleteOptions>),
}

pub(crate) async fn run(command: DraftsCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        DraftsCommand::Export(options) => export::run(&options, session).await,
        DraftsCommand::Import(options) => import::run(*options, session).await,
        DraftsCommand::Complete(options) => complete::run(*options, session).await,
    }
}

#[cfg(test)]
mod tests;
