//! The top-level commands and the global options.

use std::ffi::OsString;
use std::io;
use std::path::PathBuf;

use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use clap_complete::Shell;
use comity_offline::EXIT_CODES;
use comity_offline::failure::Failure;
use comity_offline::output::Output;

use crate::approvals::{approve, news, standing, tasks};
use crate::connection::context;
use crate::connection::session::{GlobalOptions, Session};
use crate::input::short_ids::ShortIds;
use crate::input::typed;
use crate::list::{ballot, delisting, measure};
use crate::members::{member, pki};
use crate::node::demonstration::{DemoOptions, Demonstration};
use crate::node::{console, node_status};
use crate::official::{gaps, importing, matching};
use crate::records::changes;
use crate::sharing::{dossier, policy, recall, release};
use crate::{audit, help, list, personal_data, records};

const FIRST_STEPS: &str = "First steps:
  To try it, with four invented ministries on this machine:
    comity demo
  To screen a name against an official list that you have downloaded, without a node:
    comity screen --name 'Oskar Dravenne' --list un-xml:consolidated.xml
  To set up your member's node, as root on a server with the Debian package:
    comity-node setup";

/// Share cases, agree on sanctions, and screen customers against the verified list
///
/// A ministry drafts a proposal, shares it with the partners it chooses, and tables it for decision. If it is adopted,
/// it becomes an entry on a list that every member holds and anybody can verify offline. Every action that releases a
/// record or decides something needs a second person's approval.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "comity",
    version,
    propagate_version = true,
    arg_required_else_help = true,
    subcommand_required = true,
    after_help = EXIT_CODES,
    after_long_help = format!("{FIRST_STEPS}\n\n{EXIT_CODES}")
)]
pub(crate) struct CommandLine {
    #[command(flatten)]
    pub(crate) options: GlobalOptions,
    #[command(subcommand)]
    pub(crate) noun: TopLevelCommand,
}

impl CommandLine {
    /// Parses a command line. Ids and keywords may be in any letter case, and have surrounding spaces from copying.
    ///
    /// # Errors
    /// A usage error, or a request for help.
    pub(crate) fn of(args: impl IntoIterator<Item = OsString>, short: &ShortIds) -> Result<Self, clap::Error> {
        let mut command = help::group_subcommands(typed::command(Self::command(), short));
        let mut matches = command.try_get_matches_from_mut(args)?;
        Self::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command))
    }
}

/// The top-level commands.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum TopLevelCommand {
    /// What waits for you, the most urgent first, each with the command to go on with
    Tasks(tasks::TasksCommand),
    /// What partners have sent, corrected or taken back, and what the states have decided, in the last 14 days
    News(news::NewsCommand),
    /// Proposals to designate a subject: draft, show, share, table, withdraw
    #[command(subcommand)]
    Proposal(records::proposal::ProposalCommand),
    /// Where each state stands on the proposals and entries of an incident, or on those in progress
    Standing(standing::StandingCommand),
    /// Opinions on a partner's proposal: support, co-sponsor, question, concern; replies to partners
    #[command(subcommand)]
    Opinion(records::opinion::OpinionCommand),
    /// Chemical attacks: when, where, with what, and who held whom responsible
    #[command(subcommand)]
    Incident(records::incident::IncidentCommand),
    /// References to evidence that is kept outside the node: hash, custody, links
    #[command(subcommand)]
    Evidence(records::evidence::EvidenceCommand),
    /// Give this member's evidence on an entry to a prosecutor, or verify such a dossier
    #[command(subcommand)]
    Dossier(dossier::DossierCommand),
    /// Onward release: ask a record's originator, grant, refuse
    #[command(subcommand)]
    Release(release::ReleaseCommand),
    /// Recall a record: ask everybody who ever received it to delete it
    #[command(subcommand)]
    Recall(recall::RecallCommand),
    /// Data protection: find what this member holds on a person, erase a record
    #[command(subcommand)]
    PersonalData(personal_data::PersonalDataCommand),
    /// Print the changes to records as lines of JSON, for a ministry's own systems
    Changes(changes::ChangesOptions),
    /// Official lists: import them into the node, see what their authorities changed
    #[command(subcommand)]
    Import(importing::ImportCommand),
    /// Decide which records of official lists are about the same subject
    #[command(subcommand)]
    Match(matching::MatchCommand),
    /// Gaps between official lists and the agreed list: report, draft, dismiss
    #[command(mut_args(gaps::hide_marking))]
    Gaps(gaps::GapsCommand),
    /// Approval by a second person: list pending actions, approve, refuse
    #[command(subcommand)]
    Approve(approve::ApproveCommand),
    /// The coalition's decisions: vote, acknowledge, hold, object
    #[command(subcommand)]
    Ballot(ballot::BallotCommand),
    /// The agreed list: show, follow, compare, export, verify offline
    #[command(subcommand)]
    List(list::ListCommand),
    #[command(flatten)]
    Offline(comity_offline::Noun),
    /// Requests for assistance: ask partners for records, answer, decline
    #[command(subcommand)]
    Inquiry(records::inquiry::InquiryCommand),
    /// Delisting requests: register, answer
    #[command(subcommand)]
    Delisting(delisting::DelistingCommand),
    /// This member's own national sanctions on entries
    #[command(subcommand)]
    Measure(measure::MeasureCommand),
    /// Policies that decide what each partner may see
    #[command(subcommand)]
    Policy(policy::PolicyCommand),
    /// The access log: read it, and prove that nobody changed it
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    /// The coalition's members: founding, joining, keys and people
    #[command(subcommand)]
    Member(member::MemberCommand),
    /// The status and maintenance of this member's node
    #[command(subcommand)]
    Node(node_status::NodeCommand),
    /// A member's certificate authority, signing keys and certificates
    #[command(subcommand)]
    Pki(pki::PkiCommand),
    /// Saved connections: which node to call, and as which person
    #[command(subcommand)]
    Context(context::ContextCommand),
    /// Work in the browser, on pages that this machine serves only to you
    ///
    /// The link to the pages is passed to your browser in a file that only you can read. It works once, within a
    /// minute.
    #[command(after_long_help = "Examples:\n  comity console\n  comity console --no-open")]
    Console(console::ConsoleOptions),
    /// Run four invented ministries on this machine, with a tour in the browser
    #[command(after_long_help = "Examples:\n  comity demo\n  comity demo --once\n  comity demo --keep /tmp/federation")]
    Demo(DemoOptions),
    /// Print a completion script for a shell
    #[command(
        after_long_help = "Examples:\n  comity completions bash > ~/.local/share/bash-completion/completions/comity\n  comity completions zsh > ~/.zfunc/_comity"
    )]
    Completions {
        /// Which shell
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Write a man page for each command into a folder
    Man {
        /// The folder
        dir: PathBuf,
    },
}

pub(crate) async fn run(
    command_line: CommandLine,
    output: &mut Output,
    demonstration: Demonstration,
) -> Result<(), Failure> {
    let has_rows = matches!(&command_line.noun, TopLevelCommand::Offline(noun) if noun.has_rows());
    let session = &mut Session::new(comity_offline::session::Session::new(command_line.options, has_rows, output)?);
    let result = carry_out(command_line.noun, session, demonstration).await;
    session.report_age();
    session.warn_of_damage();
    session.warn_of_expiry();
    result
}

async fn carry_out(
    noun: TopLevelCommand,
    session: &mut Session<'_>,
    demonstration: Demonstration,
) -> Result<(), Failure> {
    // Boxed, because otherwise every command's future would be as large as the largest one.
    match noun {
        TopLevelCommand::News(command) => Box::pin(news::run(command, session)).await,
        TopLevelCommand::Standing(command) => Box::pin(standing::run(command, session)).await,
        TopLevelCommand::Tasks(command) => Box::pin(tasks::run(command, session)).await,
        TopLevelCommand::Proposal(command) => Box::pin(records::proposal::run(command, session)).await,
        TopLevelCommand::Opinion(command) => Box::pin(records::opinion::run(command, session)).await,
        TopLevelCommand::Inquiry(command) => Box::pin(records::inquiry::run(command, session)).await,
        TopLevelCommand::Incident(command) => Box::pin(records::incident::run(command, session)).await,
        TopLevelCommand::Evidence(command) => Box::pin(records::evidence::run(command, session)).await,
        TopLevelCommand::Release(command) => Box::pin(release::run(command, session)).await,
        TopLevelCommand::Recall(command) => Box::pin(recall::run(command, session)).await,
        TopLevelCommand::PersonalData(command) => Box::pin(personal_data::run(command, session)).await,
        TopLevelCommand::Changes(options) => Box::pin(changes::run(options, session)).await,
        TopLevelCommand::Import(command) => Box::pin(importing::run(command, session)).await,
        TopLevelCommand::Match(command) => Box::pin(matching::run(command, session)).await,
        TopLevelCommand::Gaps(command) => Box::pin(gaps::run(command, session)).await,
        TopLevelCommand::Approve(command) => Box::pin(approve::run(command, session)).await,
        TopLevelCommand::Ballot(command) => Box::pin(ballot::run(command, session)).await,
        TopLevelCommand::Delisting(command) => Box::pin(delisting::run(command, session)).await,
        TopLevelCommand::List(command) => Box::pin(list::run(command, session)).await,
        TopLevelCommand::Dossier(command) => Box::pin(dossier::run(command, session)).await,
        TopLevelCommand::Offline(noun) => Box::pin(noun.run(session)).await,
        TopLevelCommand::Policy(command) => Box::pin(policy::run(command, session)).await,
        TopLevelCommand::Audit(command) => Box::pin(audit::run(command, session)).await,
        TopLevelCommand::Measure(command) => Box::pin(measure::run(command, session)).await,
        TopLevelCommand::Member(command) => Box::pin(member::run(command, session)).await,
        TopLevelCommand::Node(command) => Box::pin(node_status::run(command, session)).await,
        TopLevelCommand::Pki(command) => Box::pin(pki::run(command, session)).await,
        TopLevelCommand::Context(command) => Box::pin(context::run(command, session)).await,
        TopLevelCommand::Console(options) => Box::pin(console::run(options, session)).await,
        TopLevelCommand::Demo(options) => demonstration(options, session.output).await,
        TopLevelCommand::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut CommandLine::command(), "comity", &mut script);
            session.output.bytes(&script)
        }
        TopLevelCommand::Man { dir } => {
            let failed = |e: io::Error| Failure::error(format!("{}: cannot be written: {e}", dir.display()));
            std::fs::create_dir_all(&dir).map_err(failed)?;
            clap_mangen::generate_to(CommandLine::command(), &dir).map_err(failed)?;
            session.output.note(&format!("next:  man -l {}", dir.join("comity.1").display()));
            Ok(())
        }
    }
}

#[cfg(test)]
#[path = "command_line_tests.rs"]
mod tests;
