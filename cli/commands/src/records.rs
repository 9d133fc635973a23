//! The commands for records, `proposal`, `incident`, `evidence`, `opinion` and `inquiry`, and what they have in common.
//! It mainly uses `connection`, `input`, `approvals` and `sharing`.

pub(crate) mod changes;
pub(crate) mod documents;
pub mod draft_file;
pub(crate) mod drafts;
mod editing;
pub(crate) mod evidence;
pub(crate) mod filtered_drafts;
pub(crate) mod holders;
pub(crate) mod incident;
pub(crate) mod inquiry;
mod left_behind;
pub(crate) mod links;
pub(crate) mod marking;
pub(crate) mod opinion;
pub(crate) mod own_spreadsheet;
pub(crate) mod proposal;
mod proposal_selection;
mod tabling;
pub(crate) mod view;
mod withdrawing;

use clap::{Args, ValueEnum};
use comity_client::Node;
use comity_client::answer::{
    ProposalStatus, Record, RecordChange, RecordFilter, RecordState, ReleasePreview, ShareRequest,
};
use comity_core::members::party_group::PartyOrGroup;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{CoveringNote, Document, LinkTarget};
use comity_core::{MemberId, RecordId, RecordKind, counted};
use comity_offline::failure::Failure;
use comity_offline::member_codes::{banner_in_cell, in_cell, joined};
use comity_offline::output::Format;
use comity_offline::page::{Page, clean, table};
use serde::Serialize;
pub(crate) use view::title;
use view::{RecordView, RecordsView};

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument::Until;
use crate::sharing::party_groups;

/// The records to share, and with whom.
#[derive(Debug, Clone, Args)]
pub(crate) struct ShareOptions {
    /// The records, of any kinds; all of them are shared, or none
    #[arg(required = true, value_name = "ID")]
    ids: Vec<RecordId>,
    /// The partners, by code, or groups such as @all
    #[arg(long, value_name = "PARTY", value_delimiter = ',', required = true, value_parser = party_groups::party_or_group)]
    with: Vec<PartyOrGroup>,
    /// When the share expires: an instant, a last day, or a time from now such as 90d [default: never]
    #[arg(long, value_name = "WHEN")]
    until: Option<Until>,
    /// A covering note. It has the marking of all that is shared, and goes only to partners that may read a proposal
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
    /// The last day for replies, which partners see as the deadline of their task
    #[arg(long, value_name = "DAY")]
    reply_by: Option<jiff::civil::Date>,
}

/// Which records are listed, and how many.
#[derive(Debug, Clone, Args)]
pub(crate) struct ListOptions {
    /// Show at most this many
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=100_000), value_name = "N")]
    limit: u32,
    /// Only those with this text in their title
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,
    /// Only those with this status
    #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
    status: Option<StatusFilter>,
}

/// The status of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum StatusFilter {
    /// This member's, and not shared in its current version
    Draft,
    /// This member's, and shared with partners
    Shared,
    /// This member's, and on an open ballot or adopted
    Tabled,
    /// This member's, and its ballot was rejected or withdrawn; it can be tabled again
    NotAdopted,
    /// This member's, and withdrawn
    Withdrawn,
    /// This member's, and recalled from everybody who ever received it
    Recalled,
    /// Received from a partner
    Received,
}

impl StatusFilter {
    /// The state of such records and, if the state alone does not say enough, whether they have a ballot.
    fn state_and_ballot(self) -> (RecordState, Option<bool>) {
        match self {
            Self::Draft => (RecordState::Draft, None),
            Self::Shared => (RecordState::Shared, None),
            Self::Tabled => (RecordState::Tabled, Some(true)),
            Self::NotAdopted => (RecordState::Tabled, Some(false)),
            Self::Withdrawn => (RecordState::Withdrawn, None),
            Self::Recalled => (RecordState::Recalled, None),
            Self::Received => (RecordState::Received, None),
        }
    }
}

/// The command noun for a kind of record.
fn noun(kind: RecordKind) -> &'static str {
    match kind {
        RecordKind::Proposal => "proposal",
        RecordKind::Opinion | RecordKind::DelistingRequest | RecordKind::DelistingRefusal => "opinion",
        RecordKind::Inquiry | RecordKind::InquiryReply => "inquiry",
        RecordKind::Incident => "incident",
        RecordKind::Evidence => "evidence",
        RecordKind::Request | RecordKind::Grant => "release",
        RecordKind::Recall => "recall",
    }
}

/// The command that shows a record. Not every kind has a verb `show`, so each kind is named here.
pub(crate) fn show_command(id: RecordId) -> String {
    match id.kind() {
        RecordKind::Request | RecordKind::Grant => "comity release list".to_owned(),
        RecordKind::Recall => format!("comity recall status {id}"),
        RecordKind::Proposal
        | RecordKind::Opinion
        | RecordKind::DelistingRequest
        | RecordKind::DelistingRefusal
        | RecordKind::Inquiry
        | RecordKind::InquiryReply
        | RecordKind::Incident
        | RecordKind::Evidence => {
            format!("comity {} show {id}", noun(id.kind()))
        }
    }
}

pub(crate) fn call_context(id: RecordId) -> CallContext {
    CallContext::about(format!("{} {id}", id.kind()), show_command(id))
}

/// Refuses an id of another kind before the node is called.
fn ensure_kind(kind: RecordKind, id: RecordId) -> Result<(), Failure> {
    if id.kind() == kind.base() {
        return Ok(());
    }
    Err(Failure::usage(format!("{id} is of the kind {}: expected {kind}", id.kind())).next(show_command(id)))
}

fn show_dry_run(session: &mut Session<'_>, document: &Document) -> Result<(), Failure> {
    let json = wire::document_json(&document.to_json());
    session.output.show(&json, |style| {
        let mut page = Page::new(style);
        page.heading(&document.title());
        documents::document(&mut page, document);
        page.finish()
    })?;
    session.output.note("the document is valid; nothing was sent (--dry-run)");
    Ok(())
}

/// Stores a draft, and suggests the next command.
pub(crate) async fn create(
    session: &mut Session<'_>,
    document: &Document,
    request_id: Option<String>,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let node = match request_id {
        Some(request_id) => node.with_request_id(request_id),
        None => node,
    };
    let kind = document.kind();
    let verb = if kind == RecordKind::Proposal { "draft" } else { "add" };
    let asked = CallContext::about("draft", format!("comity {} {verb} --example", noun(kind)));
    let view = Record::create(&node, document, None).await.map_err(|e| asked.refused(e))?;
    session.output.show(&view, |_| format!("{}  {}  drafted: {}", view.id, view.banner, clean(&title(&view.title))))?;
    crate::approvals::approve::warnings::caution(session, &view.cautions);
    let mut next = format!("next:  comity {} share {} --with PARTY", noun(kind), view.id);
    if kind == RecordKind::Proposal {
        next.push_str(&format!(", or  comity proposal table {}", view.id));
    }
    session.output.note(&next);
    Ok(())
}

async fn get(node: &Node, id: RecordId) -> Result<Record, Failure> {
    get_as(node, id.kind(), id).await
}

/// A refusal names this kind, which can be more exact than the id's.
async fn get_as(node: &Node, kind: RecordKind, id: RecordId) -> Result<Record, Failure> {
    let asked = CallContext::about(format!("{kind} {id}"), format!("comity {} list", noun(kind)));
    Record::get(node, id).await.map_err(|s| asked.refused(s))
}

async fn show(session: &mut Session<'_>, kind: RecordKind, id: RecordId) -> Result<(), Failure> {
    ensure_kind(kind, id)?;
    let node = session.node().await?;
    let record = get_as(&node, kind, id).await?;
    let status = statuses(&node, std::slice::from_ref(&record)).await?.pop();
    session
        .output
        .show(&RecordView::of(&record, status.as_ref()), |style| view::page(style, &record, status.as_ref()))?;
    crate::approvals::approve::warnings::caution(session, &record.cautions);
    crate::records::links::show_ends(session, &node, &record).await
}

async fn statuses(node: &Node, records: &[Record]) -> Result<Vec<ProposalStatus>, Failure> {
    ProposalStatus::of_all(node, records)
        .await
        .map_err(|e| CallContext::about("ballots", "comity node status").refused(e))
}

async fn list(
    session: &mut Session<'_>,
    kind: RecordKind,
    about: Option<LinkTarget>,
    options: &ListOptions,
) -> Result<(), Failure> {
    let node = &session.node().await?;
    let asked = CallContext::about(format!("{kind} records"), "comity node status");
    let limit = options.limit as usize;
    let (state, has_ballot) = options.status.map(StatusFilter::state_and_ballot).unzip();
    let filter = RecordFilter {
        about,
        title: options.title.clone().unwrap_or_default(),
        state,
        has_ballot: has_ballot.flatten(),
        ..RecordFilter::of_kind(kind)
    };
    let (mut records, more) = Record::list(node, &filter, limit).await.map_err(|e| asked.refused(e))?;
    if kind == RecordKind::Opinion && filter.about.is_some() {
        let first_places = Record::conversation(&records).into_iter().filter(|line| line.reached_later.is_none());
        records = first_places.rev().map(|line| line.record.clone()).collect();
    }
    let statuses = statuses(node, &records).await?;
    let view = RecordsView {
        records: records.iter().zip(&statuses).map(|(it, status)| RecordView::of(it, Some(status))).collect(),
    };
    session.output.show(&view, |style| {
        let rows = records.iter().zip(&statuses).map(|(record, status)| {
            vec![
                view::title_of(record),
                record.id.to_string(),
                view::status_text(record.state, status) + remark_on_message(record),
                banner_in_cell(&record.banner),
                in_cell(&record.readers()),
            ]
        });
        table(style, &["TITLE", "ID", "STATUS", "MARKING", "SHARED WITH"], rows.collect())
    })?;
    if matches!(filter.about, Some(LinkTarget::Entry(_))) && !node.row().voting {
        session.output.note(
            "warning: a recipient has no list, so this lacks what is linked only to the entry's proposals or to a \
             merged entry. Give --about the id of a proposal, or leave it out",
        );
    }
    let open = records.iter().find(|it| it.is_open_question && it.state == RecordState::Received);
    if let Some((question, proposal)) = open.zip(filter.about) {
        session.output.note(&format!("next:  comity opinion reply {proposal} --to {} -m TEXT", question.originator));
    }
    if more {
        session.output.note(&format!("there are more than {limit}: ask for more with --limit"));
    }
    Ok(())
}

async fn share(session: &mut Session<'_>, kind: RecordKind, options: ShareOptions) -> Result<(), Failure> {
    let node = session.node().await?;
    // Only a request for assistance must be read first, for its deadline.
    for id in options.ids.iter().filter(|id| id.kind() == RecordKind::Inquiry.base()) {
        get(&node, *id).await?.own_document().iter().for_each(|document| warn_if_overdue(session, document));
    }
    // The node takes the present versions, which the approver will see.
    let records = options.ids.iter().map(|id| (*id, None)).collect();
    let parties = party_groups::expand(session, &options.with).await?;
    let request = ShareRequest { records, parties, until: options.until.map(Until::instant) };
    let asked = match options.ids.as_slice() {
        [id] => call_context(*id),
        ids => CallContext::about(counted(ids.len(), "record"), format!("comity {} list", noun(kind))),
    };
    session.output.working("checking what each partner would see");
    let reached = match request.preview(&node).await {
        Ok(reached) => reached,
        Err(error) => {
            // The node does not say which of several records is missing.
            for id in options.ids.iter().filter(|_| error.reason() == Some(Reason::NotFound)) {
                get(&node, *id).await?;
            }
            return Err(asked.refused(error));
        }
    };
    warn_of_hidden_records(session, &reached);
    let note = CoveringNote::new(options.reply_by, options.note.as_deref().unwrap_or_default());
    let has_note = note.is_some();
    let approval = request.send_with_note(&node, note).await.map_err(|e| asked.refused(e))?;
    if has_note {
        warn_of_blocked_notes(session, &approval.preview_of_share(&node).await);
    }
    options.until.iter().for_each(|until| session.output.note(&until.in_local_and_utc()));
    // Sharing makes no command for the list, so there is nothing to sign.
    approve::report_pending(session, &node, approval, |_| false).await?;
    // The request exists already, so a failure here must not make anybody repeat it.
    let unknown = "what stays behind could not be listed: see  comity evidence list --about ID";
    for note in left_behind::notes(&node, &request).await.unwrap_or_else(|_| vec![unknown.to_owned()]) {
        session.output.note(&note);
    }
    Ok(())
}

/// Warns if a party would see nothing of a record that waits for approval.
pub(crate) async fn warn_if_hidden_from(session: &mut Session<'_>, node: &Node, record: RecordId, party: MemberId) {
    // The approval exists already, so a failed preview is ignored.
    if let Ok(reached) = ShareRequest::one(record, None, vec![party]).preview(node).await {
        warn_of_hidden_records(session, &reached);
    }
}

/// Warns of the partners that would see nothing of a record, with the reasons.
fn warn_of_hidden_records(session: &mut Session<'_>, reached: &[ReleasePreview]) {
    reached.iter().filter_map(view::hidden_warning).for_each(|warning| session.output.note(&warning));
}

fn warn_of_blocked_notes(session: &mut Session<'_>, reached: &[ReleasePreview]) {
    for ReleasePreview { party, record, .. } in ReleasePreview::of_blocked_notes(reached) {
        session.output.note(&format!(
            "{party} would get the proposals without your note and its day for replies\n\
             next:  comity policy explain {record} --party {party}"
        ));
    }
}

async fn withdraw(session: &mut Session<'_>, kind: RecordKind, id: RecordId, yes: bool) -> Result<(), Failure> {
    ensure_kind(kind, id)?;
    session.confirm(&format!("{id} will be withdrawn, which cannot be undone"), &id.to_string(), yes)?;
    let node = session.node().await?;
    let record = get_as(&node, kind, id).await?;
    let last_copies = record.last_copies_ended();
    if !last_copies.is_empty() {
        approve::warnings::caution(session, &last_copies);
        session.confirm(&format!("the lost version of {id} may be gone for good"), &id.to_string(), yes)?;
    }
    let readers = record.readers();
    let when = match Record::withdraw(&node, id, record.etag).await.map_err(|e| call_context(id).refused(e))? {
        RecordChange::Pending(approval) => {
            approve::report_pending(session, &node, (*approval).clone(), |command| {
                approval.withdraws(&node, command, id)
            })
            .await?;
            " once this is approved"
        }
        RecordChange::Done(view) => {
            session.output.show(&view, |_| format!("{}  {}", view.id, view.state))?;
            let withdrawn = Record::get_with_grants(&node, id).await.map_err(|e| call_context(id).refused(e))?;
            approve::warnings::caution(session, &withdrawn.grants);
            if withdrawn.held_by_may_be_incomplete {
                session.output.note(&format!("warning: {}", holders::UNKNOWN_HOLDERS));
            }
            ""
        }
    };
    if !readers.is_empty() {
        let parties = joined(&readers, ", ");
        let until = "a partner holds it until its node has acknowledged that";
        session.output.note(&format!("{id} is withdrawn from {parties}{when}: {until}"));
    }
    Ok(())
}

/// Prints a document that can be edited and read back.
pub(crate) fn print_draft(session: &mut Session<'_>, document: &impl Serialize) -> Result<(), Failure> {
    match session.output.format() {
        Format::Table | Format::Csv | Format::Html => {
            let yaml = comity_offline::output::yaml(document)?;
            session.output.line(&yaml)
        }
        Format::Json | Format::Jsonl | Format::Yaml => session.output.show(document, |_| String::new()),
    }
}

/// Warns of a request for assistance whose due date is past.
fn warn_if_overdue(session: &mut Session<'_>, document: &Document) {
    let today = jiff::Timestamp::now().to_zoned_datetime(jiff::tz::TimeZone::system()).date();
    if let Document::Inquiry(inquiry) = document
        && inquiry.due < today
    {
        session
            .output
            .note(&format!("warning: due: {} is in the past, so partners get an overdue request", inquiry.due));
    }
}

/// What the status of an opinion leaves out.
const fn remark_on_message(record: &Record) -> &'static str {
    match (record.is_open_question, record.is_earlier_support) {
        (true, _) => ", no reply yet",
        (_, true) => ", on an earlier version",
        _ => "",
    }
}
