//! `comity ballot`: the coalition's decisions, and this member's votes, holds and objections.

mod show;

use clap::{Subcommand, ValueEnum};
use comity_client::answer::Ballot;
use comity_client::{BallotAction, Node, collect, signing};
use comity_core::MemberId;
use comity_core::list;
use comity_proto::v1;
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::Format;
use crate::page::table;
use crate::refusal::Asked;
use crate::session::Session;
use crate::{approve, typed, when, wire};

/// The most open ballots that are fetched.
const OPEN_MAX: usize = 100_000;

/// The verbs of `comity ballot`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum BallotCommand {
    /// List ballots, newest first
    List {
        /// Only open ballots, sorted by deadline
        #[arg(long)]
        open: bool,
        /// Only those about a subject with this name or a part of it, in any script and spelling
        #[arg(long, value_name = "TEXT")]
        name: Option<String>,
        /// Only those in this state
        #[arg(long, value_enum, value_name = "STATE", conflicts_with = "open")]
        stands: Option<StateFilter>,
        /// Only those adopted by silence while this member was absent
        #[arg(long, conflicts_with = "open")]
        missed: bool,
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
    /// Under the silence procedure, a no is an objection and ends the ballot.
    #[command(
        after_long_help = "Examples:\n  comity ballot vote 3f9a01 yes\n  comity ballot vote 3f9a01 no --reason 'the second alias is another man'\n  comity ballot vote 3f9a01 yes --correct"
    )]
    Vote {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
        /// The vote
        #[arg(value_enum)]
        choice: Choice,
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
    /// acknowledge in time is absent and is not counted.
    #[command(after_long_help = "Examples:\n  comity ballot acknowledge 3f9a01")]
    Acknowledge {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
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
    /// Object to a ballot, which ends it; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity ballot object 3f9a01 --reason 'the statement of case names the wrong unit'"
    )]
    Object {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
        /// The reason, which the other members see
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Withdraw this member's motion; another person must approve
    #[command(after_long_help = "Examples:\n  comity ballot withdraw 3f9a01")]
    Withdraw {
        /// The ballot's id, or its first digits
        #[arg(value_parser = typed::ballot)]
        ballot: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

/// How a member votes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Choice {
    /// In favour
    Yes,
    /// Against
    No,
    /// Neither in favour nor against
    Abstain,
}

impl Choice {
    fn to_core(self) -> list::Choice {
        match self {
            Self::Yes => list::Choice::Yes,
            Self::No => list::Choice::No,
            Self::Abstain => list::Choice::Abstain,
        }
    }
}

pub(crate) async fn run(command: BallotCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        BallotCommand::List { open, name, stands, missed, limit } => {
            let state = stands.map_or(v1::BallotState::Unspecified, StateFilter::to_proto).into();
            let (name, missed_only) = (name.unwrap_or_default(), missed);
            let wanted = v1::ListBallotsRequest { open_only: open, name, state, missed_only, ..Default::default() };
            list(session, wanted, limit as usize).await
        }
        BallotCommand::Show { ballot } => {
            let node = session.node().await?;
            let ballot = get(&node, &ballot).await?;
            show(session, &node, ballot)
        }
        BallotCommand::Vote { ballot, choice, reason, correct, yes } => {
            ask(session, &ballot, BallotAction::Vote { choice: choice.to_core(), reason, correct }, yes).await
        }
        BallotCommand::Acknowledge { ballot } => acknowledge(session, &ballot).await,
        BallotCommand::Hold { ballot, reason } => ask(session, &ballot, BallotAction::Hold { reason }, false).await,
        BallotCommand::ExtendHold { ballot, holder } => {
            ask(session, &ballot, BallotAction::ExtendHold { holder: holder.to_string() }, false).await
        }
        BallotCommand::Lift { ballot } => ask(session, &ballot, BallotAction::LiftHold, false).await,
        BallotCommand::Object { ballot, reason, yes } => {
            ask(session, &ballot, BallotAction::Object { reason }, yes).await
        }
        BallotCommand::Withdraw { ballot, yes } => ask(session, &ballot, BallotAction::Withdraw, yes).await,
    }
}

/// Asks for approval of an action. One that ends the ballot must be confirmed first.
async fn ask(session: &mut Session<'_>, ballot: &str, action: BallotAction, yes: bool) -> Result<(), Failure> {
    let (node, id, asked) = resolve(session, ballot).await?;
    let digits = wire::digits(&id);
    let ends = match action {
        BallotAction::Vote { choice: list::Choice::No, .. } => {
            let silence = Ballot::from(get(&node, &id).await?).silence;
            silence.map(|_| format!("silence decides ballot {digits}: a no objects to it and ends it"))
        }
        BallotAction::Object { .. } => Some(format!("an objection ends ballot {digits}")),
        BallotAction::Withdraw => Some(format!("ballot {digits} will be withdrawn")),
        _ => None,
    };
    if let Some(ends) = ends {
        session.confirm(&format!("{ends}, which cannot be undone"), &digits, yes)?;
    }
    let approval = action.ask(&node, &id, String::new()).await.map_err(|s| asked.refused(s))?;
    approve::deferred(session, &node, approval, |command| action.matches(command, &id)).await
}

/// The node, the ballot's full id, and the context for error messages.
async fn resolve(session: &Session<'_>, ballot: &str) -> Result<(Node, String, Asked), Failure> {
    let node = session.node().await?;
    let id = get(&node, ballot).await?.id;
    if !id.starts_with(&ballot.to_ascii_lowercase()) {
        let message = format!("ballot {ballot} was asked for, the node answers with {id}; nothing was done");
        return Err(Failure::new(Exit::VerificationFailed, message).next("comity ballot list"));
    }
    let digits = wire::digits(&id);
    Ok((node, id, Asked::about(format!("ballot {digits}"), format!("comity ballot show {digits}"))))
}

async fn get(node: &Node, id: &str) -> Result<v1::Ballot, Failure> {
    let asked = Asked::about(format!("ballot {id}"), "comity ballot list");
    let request = v1::GetBallotRequest { id: id.to_owned() };
    Ok(node.ballots().get_ballot(request).await.map_err(|s| asked.refused(s))?.into_inner())
}

/// Shows a ballot, after checking its motion and text against its id.
fn show(session: &mut Session<'_>, node: &Node, ballot: v1::Ballot) -> Result<(), Failure> {
    let (ballot, tabled) = Ballot::read(node, ballot)?;
    session.output.show(&ballot, |style| show::page(style, &ballot, &tabled))
}

async fn acknowledge(session: &mut Session<'_>, ballot: &str) -> Result<(), Failure> {
    let (node, id, asked) = resolve(session, ballot).await?;
    let request = v1::AcknowledgeBallotRequest { ballot: id.clone(), ..Default::default() };
    let mut answer = node.ballots().acknowledge_ballot(request.clone()).await.map_err(|s| asked.refused(s));
    // Only the node knows whether the member requires personal signatures. If so, send the command again, signed.
    if let (Err(failure), Some(path)) = (&answer, node.signing_key())
        && failure.reason() == Some("SIGNATURE_MISSING")
    {
        let key = signing::load(path)?;
        let (ballot, tabled) = Ballot::tabled(&node, &id, &get(&node, &id).await?)?;
        tabled.ensure_text(ballot)?;
        session.output.note(&format!("signing with key {}: notice of {}", signing::key_id(&key), tabled.in_words()));
        let request = signing::sign_notice(&node, ballot, &key, request)?;
        answer = node.ballots().acknowledge_ballot(request).await.map_err(|s| asked.refused(s));
    }
    show(session, &node, answer?.into_inner())
}

/// The state of a ballot.
#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub(crate) enum StateFilter {
    /// Not decided yet
    Open,
    /// Adopted and carried out
    Adopted,
    /// Rejected by votes, an objection or too many absent members, or because it can no longer be carried out
    Rejected,
    /// Withdrawn by its proposer
    Withdrawn,
}

impl StateFilter {
    fn to_proto(self) -> v1::BallotState {
        match self {
            Self::Open => v1::BallotState::Open,
            Self::Adopted => v1::BallotState::Adopted,
            Self::Rejected => v1::BallotState::Rejected,
            Self::Withdrawn => v1::BallotState::Withdrawn,
        }
    }
}

async fn list(session: &mut Session<'_>, wanted: v1::ListBallotsRequest, limit: usize) -> Result<(), Failure> {
    let client = session.node().await?.ballots();
    let asked = Asked::about("ballots", "comity node status");
    // Tables sort open ballots by deadline, so fetch all before applying the limit. JSON and YAML have the newest
    // first.
    let by_due = wanted.open_only && session.output.format() == Format::Table;
    let fetch_max = if by_due { OPEN_MAX } else { limit };
    let (ballots, mut more) = collect(fetch_max, |page_size, page_token| {
        let (mut client, wanted) = (client.clone(), wanted.clone());
        async move {
            let request = v1::ListBallotsRequest { page_size, page_token, ..wanted };
            let page = client.list_ballots(request).await?.into_inner();
            Ok((page.ballots, page.next_page_token))
        }
    })
    .await
    .map_err(|s| asked.refused(s))?;
    let mut ballots: Vec<Ballot> = ballots.into_iter().map(Ballot::from).collect();
    if by_due {
        ballots.sort_by_key(|ballot| ballot.due_time.map_or(jiff::Timestamp::MAX, |due| due));
        more |= ballots.len() > limit;
        ballots.truncate(limit);
    }
    let view = BallotsView { ballots };
    session.output.show(&view, |style| {
        let rows = view.ballots.iter().map(|b| {
            let what = if b.subject.is_empty() { b.motion.clone() } else { b.subject.clone() };
            let or_dash = |text: String| if text.is_empty() { "-".to_owned() } else { text };
            vec![
                wire::digits(&b.id),
                b.kind.clone(),
                b.state.clone(),
                b.standing(),
                or_dash(when::minute(b.due_time)),
                b.proposer.clone(),
                or_dash(b.entry.clone()),
                when::minute(b.table_time),
                what,
            ]
        });
        let headings =
            ["BALLOT", "KIND", "STATE", "STANDS", "DUE (LIST TIME)", "PROPOSER", "ENTRY", "TABLED (LIST TIME)", "WHAT"];
        table(style, &headings, rows.collect())
    })?;
    if more {
        session.output.note(&format!("there are more than {limit}: ask for more with --limit"));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct BallotsView {
    ballots: Vec<Ballot>,
}
