//! `comity delisting`: requests that an entry be delisted. The member that receives one registers it, and the
//! entry's proposer answers it.

use clap::{Subcommand, ValueEnum};
use comity_client::answer::{
    Background, DelistingAnswer, DelistingRequest, DelistingState, NewDelistingRequest, PendingDelivery,
};
use comity_client::wire::text_or_empty;
use comity_client::{CallError, Node};
use comity_core::RecordId;
use comity_core::list::CaseId;
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::values::edtf::PartialDate;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use jiff::civil::Date;
use serde::Serialize;

use crate::approvals::approve;
use crate::approvals::background;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::Selection;
use crate::records::warn_if_hidden_from;

/// The verbs of `comity delisting`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum DelistingCommand {
    /// Register a request that this member received; if another member proposed the entry, another person must approve
    /// sending it to that member
    ///
    /// The name of the sender stays on this member's node. The request is open until the member that proposed the entry
    /// tables the delisting or refuses.
    #[command(
        after_long_help = "Examples:\n  comity delisting register CW-2026-0001 --received 2026-12-01 --due 2027-03-01 --from 'A lawyer in Geneva, by letter'"
    )]
    Register {
        /// The entry
        entry: EntryId,
        /// The day on which the request was received
        #[arg(long, value_name = "DAY")]
        received: PartialDate,
        /// The last day for an answer
        #[arg(long, value_name = "DAY")]
        due: PartialDate,
        /// Who sent the request, and how to reach them; only this member's own people see it
        #[arg(long, value_name = "TEXT", default_value = "")]
        from: String,
        /// A note for the member that has to answer
        #[arg(short = 'm', long, value_name = "TEXT", default_value = "")]
        note: String,
    },
    /// Answer that the entry stays on the list; if another member registered the request, another person must approve
    ///
    /// To delist the entry instead, table that with `comity list delist`. This also answers the request.
    Refuse {
        /// The request
        request: RecordId,
        /// The reason, for the sender of the request
        #[arg(long, alias = "because", value_name = "TEXT")]
        reason: String,
    },
    /// List the requests that this member registered or has to answer, sorted by due date
    List {
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
        status: Option<StatusFilter>,
        #[command(flatten)]
        selection: Selection,
    },
}

/// The values of `--status`.
#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum StatusFilter {
    /// The member that has to answer does not see it yet
    #[value(alias = "not_sent", alias = "not sent")]
    NotSent,
    /// Not answered yet, or its ballot was rejected
    Waiting,
    /// A ballot on the delisting is open, or was adopted
    Tabled,
    /// The entry stays
    Refused,
    /// The entry is no longer listed, for another reason
    #[value(alias = "left_list", alias = "left list")]
    LeftList,
}

impl StatusFilter {
    fn matches(self, state: DelistingState) -> bool {
        state
            == match self {
                Self::NotSent => DelistingState::NotSent,
                Self::Waiting => DelistingState::Waiting,
                Self::Tabled => DelistingState::Tabled,
                Self::Refused => DelistingState::Refused,
                Self::LeftList => DelistingState::LeftList,
            }
    }
}

pub(crate) async fn run(command: DelistingCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let DelistingAnswer { id, pending } = match command {
        DelistingCommand::List { status, selection } => return list(session, status, &selection).await,
        DelistingCommand::Register { entry, received, due, from, note } => {
            let asked = CallContext::about(format!("entry {entry}"), format!("comity list show {entry}"));
            let (received, due) = (whole_day("received", received)?, whole_day("due", due)?);
            let new = NewDelistingRequest { entry, received, due, from, note };
            DelistingRequest::register(&node, new).await.map_err(|error| asked.refused(error))?
        }
        DelistingCommand::Refuse { request, reason } => {
            let asked = CallContext::about(format!("request {request}"), "comity delisting list");
            let answer =
                DelistingRequest::refuse(&node, request, reason).await.map_err(|error| asked.refused(error))?;
            if answer.pending.is_none() {
                background::note(session, background_of(&node, request).await);
            }
            answer
        }
    };
    let Some(PendingDelivery { to, approval }) = pending else {
        return session
            .output
            .show(&RegisteredRequest { id }, |_| format!("{id}  done: no other member has to be notified"));
    };
    warn_if_hidden_from(session, &node, id, to).await;
    approve::report_pending(session, &node, approval, |_| false).await
}

/// For a refusal that stays in the ministry, and so has no approval.
async fn background_of(node: &Node, request: RecordId) -> Result<Option<Background>, CallError> {
    let requests = DelistingRequest::all(node).await?.into_iter();
    Background::of_case(node, requests.filter(|it| it.id == request).map(|it| CaseId::Entry(it.entry)).collect()).await
}

/// Refuses a year or a month.
fn whole_day(field: &str, date: PartialDate) -> Result<Date, Failure> {
    let day = date.month().zip(date.day()).and_then(|(month, day)| Date::new(date.year(), month, day).ok());
    day.ok_or_else(|| {
        Failure::error(format!("{date} is not a day"))
            .field(field, "expected a day such as 2026-12-01")
            .because(Reason::FieldInvalid)
            .next("comity delisting register --help")
    })
}

async fn list(session: &mut Session<'_>, status: Option<StatusFilter>, selection: &Selection) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("requests for delisting", "comity node status");
    let mut requests = DelistingRequest::all(&node).await.map_err(|error| asked.refused(error))?;
    requests.retain(|it| {
        status.is_none_or(|status| status.matches(it.state))
            && selection.matches(&[&it.id.to_string(), &it.entry.to_string(), &it.from, &it.note, &it.reason])
    });
    let left_out = selection.limit.cut(&mut requests, session.output.format());
    let view = RequestsView { requests };
    session.output.show(&view, |style| {
        let rows = view.requests.iter().map(|it| {
            let ballot = match it.ballot {
                Some(ballot) if it.state == DelistingState::Waiting => format!("rejected in ballot {ballot}"),
                ballot => text_or_empty(ballot),
            };
            let answer = [it.reason.clone(), ballot].into_iter().find(|text| !text.is_empty());
            vec![
                it.id.to_string(),
                it.state.as_str().replace('_', " "),
                if it.has_left_list { format!("{} (no longer listed)", it.entry) } else { it.entry.to_string() },
                it.due.to_string(),
                it.member.to_string(),
                it.proposer.to_string(),
                answer.unwrap_or_else(|| "-".to_owned()),
            ]
        });
        table(style, &["ID", "STATUS", "ENTRY", "DUE", "REGISTERED BY", "ANSWERED BY", "ANSWER"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct RegisteredRequest {
    id: RecordId,
}

#[derive(Debug, Clone, Serialize)]
struct RequestsView {
    requests: Vec<DelistingRequest>,
}
