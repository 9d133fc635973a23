//! `comity recall`: asks everybody who ever received a record to delete it, and answers other members' recalls.

mod lost;
mod one_party;

use clap::{Subcommand, ValueEnum};
use comity_client::answer::{ListedRecall, Recall, RecallAnswer, RecallPartyState, ReceivedRecall, RetainedCopy};
use comity_core::{MemberId, RecordId, counted};
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::{Limit, Selection};
use crate::input::time_argument;
use crate::records::call_context;

/// The most recalls that are shown.
const RECALLS_MAX: usize = 100_000;

/// The verbs of `comity recall`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum RecallCommand {
    /// Recall a record from everybody who ever received it; another person must approve
    ///
    /// From then on the record is given to nobody. Each node that ever received any version of it destroys it and sends
    /// a signed answer. This includes the nodes of suspended and expelled members. The reason stays with this member.
    /// Records that the node's database has lost are recalled in the same way.
    #[command(
        after_long_help = "Examples:\n  comity recall start FR-E-8K3M9QXT2V4N6R7W --reason 'a source is at risk'\n  comity recall start --lost --reason 'the database was lost on 14 November'"
    )]
    Start {
        /// The record
        #[arg(required_unless_present = "lost")]
        record: Option<RecordId>,
        /// Recall all records that `comity recall lost` shows, instead of one record
        #[arg(long, conflicts_with = "record")]
        lost: bool,
        /// The reason, which only this member's own people see
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Show who has destroyed a recalled record, who retains it, and who cannot be reached
    #[command(after_long_help = "Examples:\n  comity recall status FR-E-8K3M9QXT2V4N6R7W")]
    Status {
        /// The record, or the recall
        id: RecordId,
    },
    /// List the records of this member that a party holds
    ///
    /// This follows from what was sent and what the party's node has acknowledged, whatever the policy says today.
    #[command(after_long_help = "Examples:\n  comity recall held --party DE")]
    Held {
        /// The party, which may be suspended or expelled
        #[arg(long)]
        party: MemberId,
        #[command(flatten)]
        limit: Limit,
    },
    /// Take records back from one party; another person must approve
    ///
    /// This ends their shares and grants for that party, whose node then deletes its copies, also if it is suspended or
    /// expelled. Others keep theirs, and the records can be shared again. Unlike a recall, it gets no signed answer.
    #[command(after_long_help = "Examples:\n  comity recall take-back FR-E-8K3M9QXT2V4N6R7W --from DE\n  \
        comity recall take-back --all --from DE")]
    TakeBack(one_party::TakeBackOptions),
    /// List the recalls that this member made and received, and the copies that it retains
    List {
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
        status: Option<StatusFilter>,
        #[command(flatten)]
        selection: Selection,
    },
    /// List the records that a loss of this node's database has left open, and what to do about each
    ///
    /// A database that was restored from a backup lacks the records made after the backup, and a new store lacks all of
    /// them. Partners that received these records keep them, and report them when this node reaches them. They can be
    /// recalled one by one or all at once.
    #[command(
        after_long_help = "Examples:\n  comity recall lost\n  comity recall start --lost --reason 'the database was lost on 14 November'"
    )]
    Lost,
    /// Keep a copy even if it is recalled, for example because a court ordered it; another person must approve
    ///
    /// Every version is kept. Nobody can open one that its originator has replaced, withdrawn or recalled.
    #[command(
        after_long_help = "Examples:\n  comity recall retain FR-E-8K3M9QXT2V4N6R7W --reason 'order of the district court, 12 O 34/26'"
    )]
    Retain {
        /// The partner's record
        record: RecordId,
        /// The reason, which is sent to the record's originator and cannot be erased; name no person in it
        #[arg(long, alias = "because", value_name = "TEXT")]
        reason: String,
    },
    /// Stop retaining a copy; another person must approve
    #[command(alias = "give-up")]
    StopRetaining {
        /// The partner's record
        record: RecordId,
    },
    /// Answer that this member cannot comply with a recall, because something is no longer under its control; another
    /// person must approve
    CannotComply {
        /// The recall that this member received
        recall: RecordId,
        /// The reason, which is sent to the record's originator; its node keeps it only until it erases the record
        #[arg(long, alias = "because", value_name = "TEXT")]
        reason: String,
    },
    /// Answer that what remained after `cannot-comply` is now destroyed; another person must approve
    Destroyed {
        /// The recall that this member received
        recall: RecordId,
    },
}

/// The values of `--status`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum StatusFilter {
    /// An answer has not reached the originator yet
    Open,
    /// All answers have reached the originator
    Answered,
}

impl StatusFilter {
    fn of(recall: &ListedRecall) -> Self {
        let is_answered = match recall {
            ListedRecall::Made(recall) => recall.parties.iter().all(|party| party.has_answered()),
            ListedRecall::Received(recall) => recall.deliver_time.is_some(),
        };
        if is_answered { Self::Answered } else { Self::Open }
    }
}

pub(crate) async fn run(command: RecallCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let approval = match command {
        RecallCommand::Status { id } => return status(session, id).await,
        RecallCommand::List { status, selection } => return list(session, status, &selection).await,
        RecallCommand::Held { party, limit } => return one_party::list(session, party, limit).await,
        RecallCommand::TakeBack(options) => one_party::take_back(session, options).await?,
        RecallCommand::Lost => return lost::list(session).await,
        RecallCommand::Start { record: None, lost: _, reason, yes } => lost::recall_all(session, reason, yes).await?,
        RecallCommand::Start { record: Some(record), lost: _, reason, yes } => {
            session.confirm(
                &format!("{record} will be recalled from everybody who ever received it, which cannot be undone"),
                &record.to_string(),
                yes,
            )?;
            let node = session.node().await?;
            Recall::start(&node, record, reason).await.map_err(|error| call_context(record).refused(error))?
        }
        RecallCommand::Retain { record, reason } => {
            let node = session.node().await?;
            ReceivedRecall::retain_copy(&node, record, reason)
                .await
                .map_err(|error| call_context(record).refused(error))?
        }
        RecallCommand::StopRetaining { record } => {
            let node = session.node().await?;
            ReceivedRecall::stop_retaining_copy(&node, record)
                .await
                .map_err(|error| call_context(record).refused(error))?
        }
        RecallCommand::CannotComply { recall, reason } => {
            let node = session.node().await?;
            let asked = CallContext::about(format!("recall {recall}"), "comity recall list");
            ReceivedRecall::cannot_comply(&node, recall, reason).await.map_err(|error| asked.refused(error))?
        }
        RecallCommand::Destroyed { recall } => {
            let node = session.node().await?;
            let asked = CallContext::about(format!("recall {recall}"), "comity recall list");
            ReceivedRecall::destroyed(&node, recall).await.map_err(|error| asked.refused(error))?
        }
    };
    let node = session.node().await?;
    approve::report_pending(session, &node, approval, |_| false).await
}

async fn status(session: &mut Session<'_>, id: RecordId) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about(format!("recall {id}"), "comity recall list");
    let recall = Recall::get(&node, id).await.map_err(|error| asked.refused(error))?;
    session.output.show(&recall, |style| page(style, &recall))
}

fn page(style: &Style, recall: &Recall) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("Recall of {}", recall.record));
    page.field("recall", recall.id.to_string());
    page.field("since", time_argument::local(recall.start_time));
    page.field("marking", &recall.banner);
    page.field("author", crate::connection::wire::person(&recall.author));
    page.field("reason", &recall.reason);
    page.fields("in a dossier for", recall.dossiers.iter().map(|to| format!("{to}: no node tells them, so you must")));
    page.fields("granted", recall.grants.iter().map(|grant| &grant.english));
    let mut text = page.finish();
    let rows = recall.parties.iter().map(|party| {
        let has_backups = party.has_answered() && party.backup_days > 0;
        let backups = if has_backups { format!("{} d", party.backup_days) } else { String::new() };
        let answered = time_argument::local(party.answer_time);
        let state = state_in_words(party.state).to_owned();
        let reason = if party.is_reason_erased() { "(not kept, because the record is erased)" } else { &party.reason };
        [party.party.to_string(), state, answered, backups, reason.to_owned()].map(or_dash).to_vec()
    });
    text.push('\n');
    text.push_str(&table(style, &["PARTY", "ANSWER", "WHEN", "IN BACKUPS", "REASON"], rows.collect()));
    text
}

fn state_in_words(state: RecallPartyState) -> &'static str {
    match state {
        RecallPartyState::Destroyed => "destroyed",
        RecallPartyState::Retained => "retained",
        RecallPartyState::CannotComply => "cannot comply",
        RecallPartyState::Notified => "notified",
        RecallPartyState::NotReachedYet => "not reached yet",
        RecallPartyState::Unreachable => "unreachable",
        RecallPartyState::Unknown => "unknown",
    }
}

fn or_dash(text: String) -> String {
    if text.is_empty() { "-".to_owned() } else { text }
}

async fn list(session: &mut Session<'_>, status: Option<StatusFilter>, selection: &Selection) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("recalls", "comity node status");
    let (mut found, more) = Recall::list(&node, RECALLS_MAX).await.map_err(|error| asked.refused(error))?;
    found.retain(|recall| {
        let (id, record, text) = match recall {
            ListedRecall::Made(recall) => (recall.id, recall.record, recall.reason.as_str()),
            ListedRecall::Received(recall) => (recall.id, recall.record, recall.answer.as_str()),
        };
        status.is_none_or(|status| status == StatusFilter::of(recall))
            && selection.matches(&[&id.to_string(), &record.to_string(), text])
    });
    let left_out = selection.limit.cut(&mut found, session.output.format());
    let mut retained = RetainedCopy::all(&node).await.map_err(|error| asked.refused(error))?;
    retained.retain(|copy| status.is_none() && selection.matches(&[&copy.record.to_string(), "retained"]));
    let mut view = RecallsView { retained, ..RecallsView::default() };
    for recall in found {
        match recall {
            ListedRecall::Made(recall) => view.made.push(recall),
            ListedRecall::Received(recall) => view.received.push(recall),
        }
    }
    session.output.show(&view, |style| {
        let made = view.made.iter().map(|recall| {
            let answered = recall.parties.iter().filter(|party| party.has_answered()).count();
            let answers = format!("{answered} of {} answered", recall.parties.len());
            let since = time_argument::local(recall.start_time);
            vec![recall.id.to_string(), "made".to_owned(), recall.record.to_string(), since, answers]
        });
        let received = view.received.iter().map(|recall| {
            let delivery = match recall.deliver_time {
                Some(_) => "",
                None if recall.answer == RecallAnswer::Deleted => ", not answered yet",
                None => ", not delivered yet",
            };
            let answer = format!("{}{delivery}", recall.answer.as_str().replace('_', " "));
            let since = time_argument::local(recall.receive_time);
            vec![recall.id.to_string(), format!("by {}", recall.originator), recall.record.to_string(), since, answer]
        });
        let recalls = table(style, &["RECALL", "WHOSE", "RECORD", "SINCE", "ANSWER"], made.chain(received).collect());
        match (view.retained.is_empty(), view.made.is_empty() && view.received.is_empty()) {
            (true, _) => recalls,
            (false, true) => retained_table(style, &view.retained),
            (false, false) => format!("{recalls}\n\n{}", retained_table(style, &view.retained)),
        }
    })?;
    left_out.tell(session.output);
    if more {
        session.output.note(&format!("there are more than these {RECALLS_MAX}"));
    }
    Ok(())
}

fn retained_table(style: &Style, retained: &[RetainedCopy]) -> String {
    let rows = retained.iter().map(|copy| {
        let open = if copy.open_version.is_some() { "the present one" } else { "none: it was taken back" };
        let closed = counted(copy.closed_versions.len(), "version");
        vec![copy.record.to_string(), time_argument::local(copy.retain_time), open.to_owned(), closed]
    });
    table(style, &["RETAINED COPY", "SINCE", "CAN BE OPENED", "KEPT CLOSED"], rows.collect())
}

#[derive(Debug, Clone, Default, Serialize)]
struct RecallsView {
    made: Vec<Recall>,
    received: Vec<ReceivedRecall>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    retained: Vec<RetainedCopy>,
}
