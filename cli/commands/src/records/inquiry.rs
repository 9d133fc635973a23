//! `comity inquiry`: requests for assistance, this member's and those that it received.

use std::collections::BTreeMap;

use clap::Subcommand;
use comity_client::answer::{InquiryState, InquiryStatus};
use comity_core::messages::reason::Reason;
use comity_core::{MemberId, RecordId, RecordKind};
use comity_offline::failure::Failure;
use comity_offline::member_codes::{banner_in_cell, in_cell};
use comity_offline::page::table;

use super::editing::{self, ReplacedVersion, ShareHandling};
use super::view::{RecordsView, title};
use super::warn_if_overdue;
use super::{ShareOptions, ensure_kind, show_dry_run};
use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::Selection;
use crate::records::draft_file::{self, VersionedDocument};
use crate::sharing::party_groups::read_document;

const KIND: RecordKind = RecordKind::Inquiry;

/// The verbs of `comity inquiry`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum InquiryCommand {
    /// Store a request for assistance on the node; nobody gets it until it is shared
    #[command(
        after_long_help = "Examples:\n  comity inquiry add --example > request.yaml\n  comity inquiry add -f request.yaml"
    )]
    Add {
        /// The request, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE", required_unless_present_any = ["example", "schema"])]
        file: Option<String>,
        /// Check it and send nothing
        #[arg(long)]
        dry_run: bool,
        /// Print an example to start from
        #[arg(long, conflicts_with_all = ["file", "dry_run"])]
        example: bool,
        /// Print the document's JSON Schema, with which editors complete and check it
        #[arg(long, conflicts_with_all = ["file", "dry_run", "example"])]
        schema: bool,
        /// An id of your choice, so that repeating the command stores only one record
        #[arg(long, value_name = "ID")]
        request_id: Option<String>,
    },
    /// Replace the document of one of this member's requests; it must be shared again, and needs new replies
    Edit {
        /// The request
        id: RecordId,
        /// The new document, YAML or JSON; `-` reads stdin
        #[arg(short, long, value_name = "FILE")]
        file: String,
        /// Replace only this version [default: the file's `version`, or else the current one]
        #[arg(long, value_name = "VERSION")]
        etag: Option<String>,
        /// Save it although the partners that have it lose it
        #[arg(long)]
        end_shares: bool,
    },
    /// Send requests to partners; another person must approve
    Share(ShareOptions),
    /// List this member's requests and those that it received, with the replies, sorted by due date
    List {
        /// Only those that lack a reply
        #[arg(long)]
        open: bool,
        #[command(flatten)]
        selection: Selection,
    },
    /// Show a request
    Show {
        /// The request
        id: RecordId,
        /// Print only the document and its version, which you can edit and give to `comity inquiry edit`
        #[arg(long)]
        document: bool,
    },
    /// List the records on this node that may fit a request; the asker learns nothing of this
    Records {
        /// The request
        id: RecordId,
    },
    /// Answer a request by sharing records with the asker; another person must approve
    #[command(after_long_help = "Examples:\n  comity inquiry answer OPCW-O-8K3M9QXT2V4N6R7W FR-E-WGMHP3AJW1M7PCZB")]
    Answer {
        /// The request
        id: RecordId,
        /// This member's evidence references, incidents or proposals
        #[arg(required = true, value_name = "RECORD")]
        records: Vec<RecordId>,
    },
    /// Decline a request, without a reason; another person must approve
    Decline {
        /// The request
        id: RecordId,
    },
    /// Withdraw a request, so that partners no longer have it
    Withdraw {
        /// The request
        id: RecordId,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: InquiryCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        InquiryCommand::Add { schema: true, .. } => session.output.line(draft_file::INQUIRY_SCHEMA),
        InquiryCommand::Add { example: true, .. } => session.output.line(draft_file::INQUIRY_EXAMPLE),
        InquiryCommand::Add { file, dry_run, request_id, .. } => {
            let document = read_document(session, KIND, file.as_deref().unwrap_or("-")).await?.document;
            warn_if_overdue(session, &document);
            if dry_run { show_dry_run(session, &document) } else { super::create(session, &document, request_id).await }
        }
        InquiryCommand::Edit { id, file, etag, end_shares } => {
            ensure_kind(KIND, id)?;
            let VersionedDocument { version, document } = read_document(session, KIND, &file).await?;
            warn_if_overdue(session, &document);
            editing::edit(
                session,
                id,
                ReplacedVersion { etag, file: &file, in_file: version },
                &document,
                ShareHandling { end_shares, ..ShareHandling::default() },
            )
            .await
        }
        InquiryCommand::Share(options) => super::share(session, KIND, options).await,
        InquiryCommand::List { open, selection } => list(session, open, &selection).await,
        InquiryCommand::Show { id, document: true } => editing::print_document(session, KIND, id).await,
        InquiryCommand::Show { id, document: false } => super::show(session, KIND, id).await,
        InquiryCommand::Records { id } => fitting_records(session, id).await,
        InquiryCommand::Answer { id, records } => reply(session, id, Some(&records)).await,
        InquiryCommand::Decline { id } => reply(session, id, None).await,
        InquiryCommand::Withdraw { id, yes } => super::withdraw(session, KIND, id, yes).await,
    }
}

async fn list(session: &mut Session<'_>, only_open: bool, selection: &Selection) -> Result<(), Failure> {
    let asked = CallContext::about("requests for assistance", "comity node status");
    let mut inquiries =
        InquiryStatus::list(&session.node().await?, None).await.map_err(|error| asked.refused(error))?;
    let is_open = |state: &InquiryState| !matches!(state, InquiryState::Answered | InquiryState::Declined);
    inquiries.retain(|it| {
        (!only_open || it.asked.values().any(is_open))
            && selection.matches(&[&it.record.id.to_string(), &it.record.title.english])
    });
    let left_out = selection.limit.cut(&mut inquiries, session.output.format());
    session.output.show(&BTreeMap::from([("inquiries", &inquiries)]), |style| {
        let rows = inquiries.iter().map(|InquiryStatus { record, due, asked }| {
            vec![
                title(&record.title),
                record.id.to_string(),
                due.to_string(),
                status(asked),
                banner_in_cell(&record.banner),
            ]
        });
        table(style, &["TITLE", "ID", "DUE", "STATUS", "MARKING"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

fn status(asked: &BTreeMap<MemberId, InquiryState>) -> String {
    let mut by_state = BTreeMap::<_, Vec<_>>::new();
    asked
        .iter()
        .for_each(|(party, state)| by_state.entry(state.as_str().replace('_', " ")).or_default().push(party.as_str()));
    let parts: Vec<String> =
        by_state.iter().map(|(state, parties)| format!("{state}: {}", parties.join(", "))).collect();
    if parts.is_empty() { "draft".to_owned() } else { parts.join("; ") }
}

async fn fitting_records(session: &mut Session<'_>, id: RecordId) -> Result<(), Failure> {
    let (node, asked) = (session.node().await?, CallContext::about(format!("request {id}"), "comity inquiry list"));
    let view = RecordsView { records: InquiryStatus::fitting_records(&node, id).await.map_err(|e| asked.refused(e))? };
    session.output.show(&view, |style| {
        let rows = view
            .records
            .iter()
            .map(|it| vec![title(&it.title), it.id.to_string(), banner_in_cell(&it.banner), in_cell(&it.shared_with)]);
        table(style, &["TITLE", "ID", "MARKING", "SHARED WITH"], rows.collect())
    })?;
    session.output.note("Only entries, dates and countries were compared, among the records that you are cleared for.");
    if id.originator() == node.member() {
        session
            .output
            .note("A reply names no records, so this also has those that came from a party before its answer.");
    }
    Ok(())
}

async fn reply(session: &mut Session<'_>, id: RecordId, records: Option<&[RecordId]>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = match records {
        Some(_) => {
            CallContext::about(format!("request {id}, or an own record for it"), format!("comity inquiry records {id}"))
        }
        None => CallContext::about(format!("request {id}"), "comity inquiry list"),
    };
    let approval = InquiryStatus::reply(&node, (id, None), records).await.map_err(|error| match error.reason() {
        Some(Reason::NeverInProceedings) => asked.refused(error).next(format!(
            "answer without it. To give it as a lead:  comity release grant RECORD --to {} --use lead --purpose TEXT",
            id.originator()
        )),
        _ => asked.refused(error),
    })?;
    approve::report_pending(session, &node, approval, |_| false).await
}
