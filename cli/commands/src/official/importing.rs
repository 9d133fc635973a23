//! `comity import`: imports official lists into the node, and shows them.

mod diff;
mod folder;
pub(crate) mod lists;
mod reading;
mod settings;
mod show;
mod storing;

use std::path::PathBuf;

use clap::{ArgMatches, Args as _, Command, FromArgMatches, Subcommand};
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_import::Format;
use comity_offline::failure::Failure;

use self::storing::ListOptions;
use crate::connection::session::Session;
use crate::input::selection::Limit;

/// The verbs of `comity import`: one for each format, and those about imported lists.
#[derive(Debug, Clone)]
pub(crate) enum ImportCommand {
    /// Imports a list.
    List(Format, ListOptions),
    /// Imports a folder, shows imported lists, or changes their settings.
    Other(OtherVerb),
}

/// The verbs that are not formats.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum OtherVerb {
    /// Import the lists of a folder whose files were replaced since the last run, for a daily job
    ///
    /// The file lists.txt in the folder has a line for each list, with the format, its files and any options, such as
    /// `un-xml consolidated.xml`. If one list fails, the others are still imported, and the exit code is 1.
    #[command(after_long_help = "Examples:\n  comity import folder /srv/comity-lists")]
    Folder {
        /// The folder
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// List the imported lists and their dates
    #[command(after_long_help = "Examples:\n  comity import lists\n  comity import lists --of un-sc")]
    Lists {
        /// Show every snapshot of this list, instead of the newest snapshot of each list
        #[arg(long, value_name = "LIST")]
        of: Option<Slug>,
        #[command(flatten)]
        limit: Limit,
    },
    /// Show a subject's record on an official list, and when it changed
    #[command(after_long_help = "Examples:\n  comity import show us-ofac-sdn:9352")]
    Show {
        /// The list, and the record's id there
        #[arg(value_name = "LIST:ID")]
        record: SourceRecord,
    },
    /// Show what an authority added, changed and removed between two snapshots of its list
    #[command(
        after_long_help = "Examples:\n  comity import diff un-sc\n  comity import diff un-sc --listed\n  comity import diff un-sc --from 2026-01-31 --to 2026-02-28\n\nA subject that an authority removes from its list stays on the agreed list. `comity gaps` reports such cases."
    )]
    Diff(diff::DiffOptions),
    /// Retire a list that has closed, or that another has replaced
    ///
    /// It then asks for no entry, measure or detail, keeps no measure alive, and is not screened against. Its
    /// snapshots stay. OFSI's list is retired by the import of the whole UK Sanctions List.
    #[command(after_long_help = "Examples:\n  comity import retire us-csl\n  comity import retire us-csl --undo")]
    Retire {
        /// The list
        list: Slug,
        /// Use the list again
        #[arg(long)]
        undo: bool,
    },
    /// Set how many days after an import a list becomes a warning and a task; 14 unless you set it
    #[command(after_long_help = "Examples:\n  comity import remind us-ofac-sdn --after-days 3")]
    Remind {
        /// The list
        list: Slug,
        /// 1 to 366
        #[arg(long, value_name = "DAYS")]
        after_days: u32,
    },
}

impl FromArgMatches for ImportCommand {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        match matches.subcommand() {
            Some((name, options)) if let Ok(format) = name.parse() => {
                Ok(Self::List(format, ListOptions::from_arg_matches(options)?))
            }
            _ => OtherVerb::from_arg_matches(matches).map(Self::Other),
        }
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

impl Subcommand for ImportCommand {
    fn augment_subcommands(command: Command) -> Command {
        OtherVerb::augment_subcommands(command.subcommands(Format::all().map(of_format)))
    }

    fn augment_subcommands_for_update(command: Command) -> Command {
        Self::augment_subcommands(command)
    }

    fn has_subcommand(name: &str) -> bool {
        name.parse::<Format>().is_ok() || OtherVerb::has_subcommand(name)
    }
}

/// The verb that imports a format.
fn of_format(format: Format) -> Command {
    let caution = if format.is_proven_on_whole_lists() {
        ""
    } else {
        "\n\nThis format was tested only with published samples, because no whole list was available. Check the counts before you rely on it."
    };
    let about = format!("Import {}", format.title());
    let long = format!("{about}\n\n{}{caution}", storing::LONG_ABOUT);
    let examples = format!(
        "Examples:\n  comity import {format} FILE\n  comity import {format} FILE --dry-run\n  comity import {format} FILE --record ID\n  comity import {format} FILE --record ID --tier confidential --releasable-to DE,CA > case.yaml"
    );
    ListOptions::augment_args(Command::new(format.name())).about(about).long_about(long).after_long_help(examples)
}

pub(crate) async fn run(command: ImportCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ImportCommand::List(format, options) => storing::run(format, options, session).await,
        ImportCommand::Other(OtherVerb::Folder { folder }) => folder::run(&folder, session).await,
        ImportCommand::Other(OtherVerb::Lists { of, limit }) => lists::run(of, limit, session).await,
        ImportCommand::Other(OtherVerb::Show { record }) => show::run(&record, session).await,
        ImportCommand::Other(OtherVerb::Diff(options)) => diff::run(options, session).await,
        ImportCommand::Other(OtherVerb::Retire { list, undo }) => {
            settings::update(&list, Some(!undo), None, session).await
        }
        ImportCommand::Other(OtherVerb::Remind { list, after_days }) => {
            settings::update(&list, None, Some(after_days), session).await
        }
    }
}
