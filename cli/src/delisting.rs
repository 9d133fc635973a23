//! `comity delisting`: requests to remove an entry from the list. The member that receives one registers it, and the
//! entry's proposer answers it.

use clap::{Subcommand, ValueEnum};
use comity_client::answer::{DelistingAnswer, DelistingRequest};
use comity_core::RecordId;
use comity_core::edtf::PartialDate;
use comity_core::list::EntryId;
use comity_proto::v1;
use serde::Serialize;

use crate::approve;
use crate::failure::Failure;
use crate::page::{clean, table};
use crate::records::warn_if_hidden_from;
use crate::refusal::Asked;
use crate::selection::{Selection, has_state};
use crate::session::Session;

/// The verbs of `comity delisting`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum DelistingCommand {
    /// Register a request that this member received; if another member proposed the entry, another person must approve
    /// telling that member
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
    /// To remove the entry instead, table that with `comity list delist`. This also answers the request.
    Refuse {
        /// The request
        request: RecordId,
        /// The reason, for the sender of the request
        #[arg(long, value_name = "TEXT")]
        because: String,
    },
    /// List the requests that this member registered or has to answer, sorted by due date
    List {
        /// Only those in this state
        #[arg(long, value_enum, value_name = "STATE")]
        stands: Option<StateFilter>,
        #[command(flatten)]
        selection: Selection,
    },
}

/// The values of `--stands`.
#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum StateFilter {
    /// The member that has to answer does not see it yet
    #[value(alias = "not_sent", alias = "not sent")]
    NotSent,
    /// Not answered yet
    Waiting,
    /// The delisting was tabled
    Tabled,
    /// The entry stays
    Refused,
    /// The entry left the list in another way
    #[value(alias = "left_list", alias = "left list")]
    LeftList,
}

pub(crate) async fn run(command: DelistingCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let answer = match command {
        DelistingCommand::List { stands, selection } => return list(session, stands, &selection).await,
        DelistingCommand::Register { entry, received, due, from, note } => {
            let asked = Asked::about(format!("entry {entry}"), format!("comity list show {entry}"));
            let request = v1::RegisterDelistingRequestRequest {
                entry: entry.to_string(),
                received: received.to_string(),
                due: due.to_string(),
                from,
                note,
                request_id: String::new(),
            };
            node.delistings().register_delisting_request(request).await.map_err(|s| asked.refused(s))?
        }
        DelistingCommand::Refuse { request: id, because } => {
            let asked = Asked::about(format!("request {id}"), "comity delisting list");
            let request = v1::RefuseDelistingRequestRequest { id: id.to_string(), because, request_id: String::new() };
            node.delistings().refuse_delisting_request(request).await.map_err(|s| asked.refused(s))?
        }
    };
    let DelistingAnswer { id, approval, to } = DelistingAnswer::from(answer.into_inner());
    let Some(approval) = approval else {
        let done = Registered { id };
        return session.output.show(&done, |_| format!("{}  done: no other member has to be told", clean(&done.id)));
    };
    warn_if_hidden_from(session, &node, &approval, to).await;
    approve::deferred(session, &node, approval, |_| false).await
}

async fn list(session: &mut Session<'_>, stands: Option<StateFilter>, selection: &Selection) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("requests for delisting", "comity node status");
    let request = v1::ListDelistingRequestsRequest::default();
    let found = node.delistings().list_delisting_requests(request).await.map_err(|s| asked.refused(s))?;
    let mut requests: Vec<DelistingRequest> =
        found.into_inner().requests.into_iter().map(DelistingRequest::from).collect();
    requests.retain(|it| {
        has_state(stands, &it.state) && selection.matches(&[&it.id, &it.entry, &it.from, &it.note, &it.because])
    });
    let left_out = selection.limit.cut(&mut requests, session.output.format());
    let view = RequestsView { requests };
    session.output.show(&view, |style| {
        let rows = view.requests.iter().map(|it| {
            let answer = [&it.because, &it.ballot].into_iter().find(|text| !text.is_empty());
            vec![
                it.id.clone(),
                it.state.replace('_', " "),
                it.entry.clone(),
                it.due.clone(),
                it.member.clone(),
                it.proposer.clone(),
                answer.cloned().unwrap_or_else(|| "-".to_owned()),
            ]
        });
        table(style, &["ID", "STATE", "ENTRY", "DUE", "REGISTERED BY", "ANSWERED BY", "ANSWER"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct Registered {
    id: String,
}

#[derive(Debug, Clone, Serialize)]
struct RequestsView {
    requests: Vec<DelistingRequest>,
}
