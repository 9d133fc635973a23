//! `comity ballot`: the coalition's decisions, and this member's votes, holds and objections.

mod amendment;
mod list;
mod many;
mod names;
mod next;
pub(crate) mod outcome;
mod selection;
mod show;

use clap::Subcommand;
use comity_client::answer::{Background, Ballot, BallotError, BallotFilter, BallotState};
use comity_client::{BallotAction, Node, signing};
use comity_core::MemberId;
use comity_core::approvals::background::case_of_motion;
use comity_core::list::{BallotAnswer, Choice};
use comity_core::messages::reason::Reason;
use comity_offline::failure::Failure;

use self::selection::{BallotArgument, ManyBallots};
use crate::approvals::approve;
use crate::approvals::background::WithBackground;
use crate::connection::client_errors::{Explain as _, Explained as _};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::typed;
use crate::list::consequences;

/// The verbs of `comity ballot`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum BallotCommand {
    /// List ballots, newest first
    ///
    /// Six or more that were tabled together share a row of the table. JSON and YAML have each ballot.
    List {
        /// Only open ballots, sorted by deadline
        #[arg(long)]
        open: bool,
        /// Only those about a subject with this name or a part of it, in any script and spelling
        #[arg(long, value_name = "TEXT")]
        name: Option<String>,
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS", conflicts_with = "open")]
        status: Option<StatusFilter>,
        /// Only those adopted by silence while this member was absent
        #[arg(long, conflicts_with = "open")]
        missed: bool,
        /// A row for each ballot, also for those that were tabled together
        #[arg(long)]
        each: bool,
        /// Show at most this many
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=100_000), value_name = "N")]
        limit: u32,
    },
    /// Show a ballot: what was tabled, each member's vote, and what happens next and when
    #[command(
        after_long_help = "Examples:\n  comity ballot show 3f9a01\n  comity ballot show 3f9a01 -o json | jq .next"
    )]
    Show {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
    },
    /// Cast this member's vote; another person must approve
    ///
    /// Under the silence procedure, a no is an objection and ends the ballot. The same vote on up to 1,000 listings and
    /// amendments, or delistings, needs one approval. On a delisting, yes delists and no keeps the entry.
    #[command(
        override_usage = "comity ballot vote [OPTIONS] <BALLOT>... <yes|no|abstain>\n       comity ballot vote \
            [OPTIONS] <--all-open|--delistings|--file <FILE>> <yes|no|abstain>",
        after_long_help = "Examples:\n  comity ballot vote 3f9a01 yes\n  comity ballot vote 3f9a01 no --reason 'the \
            second alias is another man'\n  comity ballot vote 3f9a01 yes --correct\n  comity ballot vote --all-open \
            yes --from FR --except 3f9a01,77c2e0\n  comity ballot vote --file agreed.txt yes\n  comity ballot vote \
            --delistings yes --from FR"
    )]
    Vote {
        /// The ballot's id, or its first digits
        ballot: Option<String>,
        /// More ballots, and last the vote: yes, no or abstain
        choice: Vec<String>,
        #[command(flatten)]
        many: ManyBallots,
        /// The reason, which all members see
        #[arg(long, default_value = "", value_name = "TEXT")]
        reason: String,
        /// Replace this member's earlier vote
        #[arg(long)]
        correct: bool,
        /// Do not ask before a no that ends the ballot
        #[arg(long)]
        yes: bool,
    },
    /// Confirm that a person of this member has read a ballot
    ///
    /// This needs no approval, because it decides nothing. Under the silence procedure, a member that does not
    /// acknowledge in time is absent and is not counted. Up to 1,000 ballots can be acknowledged at once.
    #[command(
        after_long_help = "Examples:\n  comity ballot acknowledge 3f9a01\n  comity ballot acknowledge --all-open --from FR"
    )]
    Acknowledge {
        /// The ballots' ids, or their first digits
        #[arg(value_parser = typed::ballot, value_name = "BALLOT")]
        ballots: Vec<String>,
        #[command(flatten)]
        many: ManyBallots,
        /// Do not ask before signing many
        #[arg(long)]
        yes: bool,
    },
    /// Pause the period of a silence procedure; another person must approve
    ///
    /// Each member can place one hold on a ballot. The hold ends when it is lifted or expires. An objection ends the
    /// ballot.
    #[command(
        after_long_help = "Examples:\n  comity ballot hold 3f9a01 --reason 'the passport number is being checked'"
    )]
    Hold {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
        /// The reason, which the other members see
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Consent to extending another member's hold; another person must approve
    ///
    /// A hold is extended once, when more than half of the other members have consented.
    #[command(after_long_help = "Examples:\n  comity ballot extend-hold 3f9a01 --holder DE")]
    ExtendHold {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
        /// The member that placed the hold
        #[arg(long, value_name = "CODE")]
        holder: MemberId,
    },
    /// Lift this member's hold; another person must approve
    #[command(after_long_help = "Examples:\n  comity ballot lift 3f9a01")]
    Lift {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
    },
    /// Object to a ballot, or to up to 1000 delistings, which ends them; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity ballot object 3f9a01 --reason 'the statement of case names the wrong \
            unit'\n  \
            comity ballot object --delistings --from DE --reason 'the grounds still hold'"
    )]
    Object {
        /// The ballots' ids, or their first digits
        #[arg(value_parser = typed::ballot)]
        ballot: Vec<String>,
        #[command(flatten)]
        many: ManyBallots,
        /// The reason, which the other members see
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Withdraw this member's motion, or up to 1000 of its listings or delistings; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity ballot withdraw 3f9a01\n  comity ballot withdraw --all-open --except 3f9a01"
    )]
    Withdraw {
        /// The ballots' ids, or their first digits
        #[arg(value_parser = typed::ballot)]
        ballot: Vec<String>,
        #[command(flatten)]
        many: ManyBallots,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: BallotCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        BallotCommand::List { open, name, status, missed, each, limit } => {
            let filter = BallotFilter {
                open_only: open,
                name: name.unwrap_or_default(),
                state: status.map(StatusFilter::state),
                missed_only: missed,
                proposals: Vec::new(),
            };
            list::list(session, &filter, limit as usize, each).await
        }
        BallotCommand::Show { ballot } => {
            let node = session.node().await?;
            let mut ballot = find(&node, &ballot).await?;
            names::from_proposals(&node, session.output.format(), std::slice::from_mut(&mut ballot)).await;
            show(session, &node, &ballot).await
        }
        BallotCommand::Vote { ballot, choice, many, reason, correct, yes } => {
            let (ballots, choice) = ballots_and_choice(ballot.into_iter().chain(choice).collect())?;
            match many.with(ballots)? {
                BallotArgument::One(ballot) => {
                    ask(session, &ballot, BallotAction::Vote { choice, reason, correct }, yes).await
                }
                BallotArgument::Many(chosen) => {
                    many::vote(session, &chosen, many::Vote { choice, reason, correct }, yes).await
                }
            }
        }
        BallotCommand::Acknowledge { ballots, many, yes } => match many.with(ballots)? {
            BallotArgument::One(ballot) => acknowledge(session, &ballot).await,
            BallotArgument::Many(chosen) => many::acknowledge(session, &chosen, yes).await,
        },
        BallotCommand::Hold { ballot, reason } => ask(session, &ballot, BallotAction::Hold { reason }, false).await,
        BallotCommand::ExtendHold { ballot, holder } => {
            ask(session, &ballot, BallotAction::ExtendHold { holder }, false).await
        }
        BallotCommand::Lift { ballot } => ask(session, &ballot, BallotAction::LiftHold, false).await,
        BallotCommand::Object { ballot, many, reason, yes } => match many.with(ballot)? {
            BallotArgument::One(ballot) => ask(session, &ballot, BallotAction::Object { reason }, yes).await,
            BallotArgument::Many(chosen) => many::object(session, &chosen, reason, yes).await,
        },
        BallotCommand::Withdraw { ballot, many, yes } => match many.with(ballot)? {
            BallotArgument::One(ballot) => ask(session, &ballot, BallotAction::Withdraw, yes).await,
            BallotArgument::Many(chosen) => many::withdraw(session, chosen, yes).await,
        },
    }
}

/// The last word is the vote. clap cannot split them, because options may stand between the words.
fn ballots_and_choice(mut words: Vec<String>) -> Result<(Vec<String>, Choice), Failure> {
    let choice = match words.pop().unwrap_or_default().trim().to_lowercase().as_str() {
        "yes" => Choice::Yes,
        "no" => Choice::No,
        "abstain" => Choice::Abstain,
        other => {
            let found = if other.is_empty() { String::new() } else { format!(", not `{other}`") };
            let failure = Failure::usage(format!("expected the vote as the last word: yes, no or abstain{found}"));
            return Err(failure.next("comity ballot vote --help"));
        }
    };
    Ok((words.iter().filter_map(|word| typed::ballot(word).ok()).collect(), choice))
}

/// Requests approval for an action. One that ends the ballot must be confirmed first.
async fn ask(session: &mut Session<'_>, digits: &str, action: BallotAction, yes: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    let ballot = find(&node, digits).await?;
    let digits = short_id(&ballot);
    let ends = match action {
        BallotAction::Vote { choice: Choice::No, .. } if ballot.silence.is_some() => {
            Some(format!("silence decides ballot {digits}: a no objects to it and ends it"))
        }
        BallotAction::Object { .. } => Some(format!("an objection ends ballot {digits}")),
        BallotAction::Withdraw => Some(format!("ballot {digits} will be withdrawn")),
        BallotAction::Vote { .. }
        | BallotAction::Hold { .. }
        | BallotAction::ExtendHold { .. }
        | BallotAction::LiftHold => None,
    };
    if let (None, BallotAction::Vote { choice, .. }) = (&ends, &action)
        && let Some(found) =
            ballot.consequences_of(BallotAnswer::Vote { choice: *choice }).filter(|it| it.needs_warning())
    {
        session.output.note(&format!("warning: if this vote is approved, {}", consequences::in_words(found)));
    }
    if let Some(ends) = ends {
        session.confirm(&format!("{ends}, which cannot be undone"), &digits, yes)?;
    }
    let approval = action.ask(&node, ballot.id).await.map_err(|error| call_context(&ballot).refused(error))?;
    approve::report_pending(session, &node, approval, |command| action.matches(command, ballot.id)).await
}

fn short_id(ballot: &Ballot) -> String {
    wire::digits(&ballot.id.to_string())
}

fn call_context(ballot: &Ballot) -> CallContext {
    let digits = short_id(ballot);
    CallContext::about(format!("ballot {digits}"), format!("comity ballot show {digits}"))
}

async fn find(node: &Node, digits: &str) -> Result<Ballot, Failure> {
    Ballot::find(node, digits).await.map_err(|error| match error {
        BallotError::Call(error) => CallContext::about(format!("ballot {digits}"), "comity ballot list").refused(error),
        BallotError::Wrong(error) => error.explain(),
    })
}

/// Shows a ballot, after checking its motion and text against its id.
async fn show(session: &mut Session<'_>, node: &Node, ballot: &Ballot) -> Result<(), Failure> {
    let tabled = ballot.tabled(node).explained()?;
    let decided = if ballot.is_open() { case_of_motion(tabled.motion()) } else { Vec::new() };
    let background = Background::of_case(node, decided).await.map_err(|error| call_context(ballot).refused(error))?;
    let view = WithBackground { decision: ballot, background: background.as_ref() };
    session.output.show(&view, |style| show::page(style, ballot, &tabled, view.background))?;
    crate::list::merger::show_entries(session, node, ballot.is_open().then(|| tabled.motion())).await?;
    if ballot.is_open() {
        amendment::show(session, node, &tabled).await?;
    }
    crate::approvals::approve::warnings::caution(session, &ballot.cautions);
    crate::records::links::show_ends(session, node, &ballot.public_part).await
}

async fn acknowledge(session: &mut Session<'_>, digits: &str) -> Result<(), Failure> {
    let node = session.node().await?;
    let ballot = find(&node, digits).await?;
    let mut answer = Ballot::acknowledge(&node, ballot.id).await;
    // Only the node knows whether the member requires personal signatures. If so, send the command again, signed.
    if let (Err(error), Some(path)) = (&answer, node.signing_key())
        && error.reason() == Some(Reason::SignatureMissing)
    {
        let key = signing::load(path).explained()?;
        let tabled = ballot.tabled(&node).explained()?;
        tabled.ensure_text(ballot.id).explained()?;
        session.output.note(&format!(
            "signing with key {}: acknowledgement of {}",
            signing::key_id(&key),
            tabled.in_words()
        ));
        answer = Ballot::acknowledge_signed(&node, ballot.id, signing::command_id().explained()?, &key).await;
    }
    show(session, &node, &answer.map_err(|error| call_context(&ballot).refused(error))?).await
}

/// The status of a ballot.
#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub(crate) enum StatusFilter {
    /// Not decided yet
    Open,
    /// Adopted and carried out
    Adopted,
    /// Rejected by votes, an objection or too many absent members, or because it can no longer be carried out
    Rejected,
    /// Withdrawn by its proposer
    Withdrawn,
}

impl StatusFilter {
    fn state(self) -> BallotState {
        match self {
            Self::Open => BallotState::Open,
            Self::Adopted => BallotState::Adopted,
            Self::Rejected => BallotState::Rejected,
            Self::Withdrawn => BallotState::Withdrawn,
        }
    }
}
