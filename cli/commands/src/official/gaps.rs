//! `comity gaps`: what official lists have and the agreed list lacks.

mod advice;
mod dismissing;
mod drafting;
mod drafts_view;
mod incomplete;
mod options;
mod report;
mod scope;

use clap::{Args, Subcommand, ValueEnum};
use comity_core::subjects::subject::SourceRecord;
use comity_offline::failure::Failure;

use self::options::{DismissOptions, DraftOptions, FilterOptions, JudgeOptions};
use crate::connection::session::Session;
use crate::input::selection::Selection;
use crate::records::marking::MarkingOptions;

/// The arguments of `comity gaps`.
#[derive(Debug, Clone, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_long_help = "Examples:\n  comity gaps\n  comity gaps --member AU --kind missing_measure\n  comity gaps draft --tier official\n  comity gaps include us-ofac-sdn:900002 --reason 'commands the unit that filled the munitions'\n  comity gaps dismiss G-8K3M9QXT --reason 'a namesake'"
)]
pub(crate) struct GapsCommand {
    #[command(subcommand)]
    verb: Option<GapVerb>,
    #[command(flatten)]
    filter: FilterOptions,
    /// Show every gap, however many there are
    #[arg(long, conflicts_with = "apply")]
    all: bool,
    /// Like `comity gaps draft`, but with one approval for each measure
    #[arg(long, value_enum, requires = "tier", value_name = "WHAT", hide = true)]
    apply: Option<Apply>,
    #[command(flatten)]
    marking: MarkingOptions,
}

/// `--apply` and its marking stay for scripts. People use `gaps draft`.
pub(crate) fn hide_marking(option: clap::Arg) -> clap::Arg {
    let marking = MarkingOptions::augment_args(clap::Command::new("marking"));
    let is_of_marking = marking.get_arguments().any(|it| it.get_id() == option.get_id());
    if is_of_marking { option.hide(true) } else { option }
}

/// What can be done about gaps in bulk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Apply {
    /// Drafts, to be completed and tabled one by one
    Drafts,
}

/// The verbs of `comity gaps`.
#[derive(Debug, Clone, Subcommand)]
enum GapVerb {
    /// Draft what closes the gaps: this member's own measures, with one approval, and with --tier also proposals and amendments
    ///
    /// A measure takes its legal act, its date and what it imposes from this member's official list. --legal-act, --from and --imposes
    /// fill in what the list does not give. With --overwrite they replace what it gives. Measures that still lack a part are named.
    #[command(
        after_long_help = "Examples:\n  comity gaps draft --kind missing_entry --tier official\n  comity gaps draft\n  comity gaps draft --programme CHEM --legal-act 'Decree 2026-14' --from 2026-02-03"
    )]
    Draft(Box<DraftOptions>),
    /// Dismiss gaps that are false or need no action, and give a reason
    #[command(
        after_long_help = "Examples:\n  comity gaps dismiss G-8K3M9QXT --reason 'a namesake'\n  comity gaps dismiss G-8K3M9QXT G-5ZWRBR5B --reason 'only the schedule was renamed'"
    )]
    Dismiss(DismissOptions),
    /// Reopen a gap that was dismissed
    Reopen(JudgeOptions),
    /// Show what was dismissed, by whom and why
    Dismissed(Selection),
    /// Show or change which subjects concern the coalition
    #[command(subcommand)]
    Scope(scope::ScopeCommand),
    /// Add a subject to the scope although no rule includes it
    #[command(
        after_long_help = "Examples:\n  comity gaps include us-ofac-sdn:900002 --reason 'commands the unit that filled the munitions'"
    )]
    Include(SubjectOptions),
    /// Remove a subject from the scope although a rule includes it
    #[command(
        after_long_help = "Examples:\n  comity gaps exclude us-ofac-sdn:900003 --reason 'listed for another matter'"
    )]
    Exclude(SubjectOptions),
}

/// A subject, and why.
#[derive(Debug, Clone, Args)]
struct SubjectOptions {
    /// Any record of the subject: the list, and its id there
    #[arg(value_name = "LIST:ID")]
    record: SourceRecord,
    /// The reason, which is recorded
    #[arg(long, alias = "because", value_name = "TEXT")]
    reason: String,
}

pub(crate) async fn run(command: GapsCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let GapsCommand { verb, filter, all, apply, marking } = command;
    let marking = marking.marking(session).await?;
    match (verb, apply, marking) {
        (Some(GapVerb::Draft(options)), ..) => drafting::together(*options, session).await,
        (Some(GapVerb::Dismiss(options)), ..) => dismissing::dismiss(options, session).await,
        (Some(GapVerb::Reopen(options)), ..) => dismissing::judge(options, true, session).await,
        (Some(GapVerb::Dismissed(selection)), ..) => dismissing::list_dismissed(&selection, session).await,
        (Some(GapVerb::Scope(command)), ..) => scope::run(command, session).await,
        (Some(GapVerb::Include(SubjectOptions { record, reason })), ..) => {
            scope::include(record, reason, session).await
        }
        (Some(GapVerb::Exclude(SubjectOptions { record, reason })), ..) => {
            scope::exclude(record, reason, session).await
        }
        (None, Some(Apply::Drafts), Some(marking)) => drafting::singly(&filter, &marking, session).await,
        (None, Some(Apply::Drafts), None) => {
            Err(Failure::usage("--tier: a record without a marking is refused")
                .next("comity gaps draft --tier official"))
        }
        (None, None, Some(_)) => Err(Failure::usage("--tier is the marking of drafts: it goes with `gaps draft`")
            .next("comity gaps draft --tier official")),
        (None, None, None) => report::run(&filter, all, session).await,
    }
}
