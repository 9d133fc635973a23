//! `comity opinion`: this member's opinions on partners' proposals, and partners' opinions on this member's.

use clap::Subcommand;
use clap::builder::NonEmptyStringValueParser;
use comity_client::answer::{Record, RecordFilter, ShareRequest};
use comity_core::records::document::{LinkTarget, Stance};
use comity_core::{MemberId, RecordId, RecordKind, counted};
use comity_offline::failure::Failure;

use super::{ListOptions, call_context};
use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

const KIND: RecordKind = RecordKind::Opinion;
/// So many of a proposal's newest messages show who has written about it.
const MESSAGES_MAX: usize = 1000;

/// The verbs of `comity opinion`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum OpinionCommand {
    /// Give an opinion on one or more proposals of a partner, which only that partner gets; another person must approve
    ///
    /// An opinion is not binding: the ballot decides. It has the same marking as the proposal. A common text for
    /// several proposals has the marking of all of them.
    #[command(
        after_long_help = "Examples:\n  comity opinion give FR-P-8K3M9QXT2V4N6R7W --stance support\n  comity opinion give FR-P-8K3M9QXT2V4N6R7W --stance question -m 'On what does paragraph 3 rest?'"
    )]
    Give {
        /// The proposals, all of one partner
        #[arg(required = true)]
        about: Vec<RecordId>,
        /// support, co-sponsor, question or concern
        #[arg(long, value_name = "STANCE")]
        stance: Stance,
        /// The reason or the question; required for a question or a concern
        #[arg(short, long, value_name = "TEXT")]
        message: Option<String>,
    },
    /// Reply to partners' questions on a proposal of this member; another person must approve
    ///
    /// A reply counts for all earlier questions of those who get it. It has the same marking as the proposal.
    #[command(
        after_long_help = "Examples:\n  comity opinion reply FR-P-8K3M9QXT2V4N6R7W --to DE -m 'On two witnesses.'"
    )]
    Reply {
        /// The proposal
        about: RecordId,
        /// The partners that get the reply
        #[arg(long, required = true, value_delimiter = ',', value_name = "PARTY")]
        to: Vec<MemberId>,
        /// The reply
        #[arg(short, long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new())]
        message: String,
    },
    /// Show an opinion, a delisting request, or the refusal of one
    Show {
        /// The opinion
        id: RecordId,
    },
    /// List opinions that this member gave and received, with requests for delisting or assistance and the replies, newest first
    List {
        /// Only those on this proposal, in the order that its partners see, too, and with the open questions
        #[arg(long, value_name = "PROPOSAL")]
        on: Option<RecordId>,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Withdraw an opinion
    Withdraw {
        /// The opinion
        id: RecordId,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: OpinionCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        OpinionCommand::Give { about, stance, message } => {
            give(session, &about, stance, &message.unwrap_or_default()).await
        }
        OpinionCommand::Reply { about, to, message } => reply(session, about, to, &message).await,
        OpinionCommand::Show { id } => super::show(session, KIND, id).await,
        OpinionCommand::List { on, options } => super::list(session, KIND, on.map(LinkTarget::Record), &options).await,
        OpinionCommand::Withdraw { id, yes } => super::withdraw(session, KIND, id, yes).await,
    }
}

async fn give(session: &mut Session<'_>, about: &[RecordId], stance: Stance, text: &str) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = match about {
        [only] => call_context(*only),
        _ => CallContext::about(counted(about.len(), "proposal"), "comity proposal list"),
    };
    let approval = Record::give_opinion(&node, about, stance, text).await.map_err(|error| asked.refused(error))?;
    super::warn_of_hidden_records(session, &approval.preview_of_share(&node).await);
    approve::report_pending(session, &node, approval, |_| false).await
}

async fn reply(session: &mut Session<'_>, about: RecordId, to: Vec<MemberId>, text: &str) -> Result<(), Failure> {
    super::ensure_kind(RecordKind::Proposal, about)?;
    let node = session.node().await?;
    let refused = |error| call_context(about).refused(error);
    let Ok(proposal) = Record::get(&node, about).await.map_err(refused)?.own_proposal() else {
        let failure = Failure::usage(format!("{about} is a partner's proposal, and only its originator replies"));
        return Err(failure.next("comity opinion give --help"));
    };
    // A partner that the marking does not name can have the proposal by a release, and ask about it.
    let filter = RecordFilter { about: Some(LinkTarget::Record(about)), ..RecordFilter::of_kind(KIND) };
    let (messages, _) = Record::list(&node, &filter, MESSAGES_MAX).await.map_err(refused)?;
    let has_written = |party: &MemberId| messages.iter().any(|message| message.originator == *party);
    if let Some(party) = to.iter().find(|party| !proposal.marking.releasable_to.contains(party) && !has_written(party))
    {
        let problem = format!("the marking of {about} does not name {party}, and {party} has not written about it");
        return Err(Failure::usage(problem).next(format!("comity proposal show {about}")));
    }
    let reply = Record::create_reply(&node, about, &proposal, &to, text).await.map_err(refused)?;
    let request = ShareRequest::one(reply.id, Some(reply.etag), to);
    super::warn_of_hidden_records(session, &request.preview(&node).await.map_err(refused)?);
    let approval = request.send(&node).await.map_err(refused)?;
    approve::report_pending(session, &node, approval, |_| false).await
}
