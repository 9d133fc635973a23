//! What the pages for withdrawals, recalls, onward releases and requests for assistance have in common: `records/action.html`.

use askama::Template;
use comity_client::answer::{Record, Titles};
use comity_core::records::document::{Document, Evidence};
use comity_core::{RecordId, RecordKind, Role};

use crate::language::texts::texts;
use crate::language::{Language, capitalised};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, CompleteForm, Fact, Item, Listing};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    record: "Record", "Document";
    status: "Status", "Statut";
    reason: "Reason", "Motif";
    date: "Date", "Date";
    unknown: "Unknown to this version of the console", "Inconnu de cette version de la console";
    request_approval: "Request approval", "Demander l’approbation";
} }

/// A page about one record, in the order of its fields. Empty parts are left out.
#[derive(Default, Template)]
#[template(path = "records/action.html")]
pub(super) struct RecordPage {
    pub(super) lead: String,
    pub(super) warning: String,
    pub(super) about: Vec<Fact>,
    pub(super) listings: Vec<Listing>,
    pub(super) note: String,
    pub(super) links: Vec<Cell>,
    pub(super) form: Option<CompleteForm>,
}

impl RecordPage {
    /// The page of an action on a record, below the record's own page.
    pub(super) async fn below(
        self,
        context: &RequestContext,
        title: &str,
        record: &Record,
    ) -> Result<PageContent, Problem> {
        let title_of_record = capitalised(&context.language.record_title(record));
        let has_name = !title_of_record.is_empty() && !record.is_withdrawn_or_recalled();
        let name = if has_name { title_of_record } else { record.id.to_string() };
        let content = PageContent::new(title, HighestMarking::of([record.banner.as_str()]), &self)?;
        let content = content.caption(&name).breadcrumbs(vec![(name, page_of(record))]);
        Box::pin(content.with_undecided(context, record.id)).await
    }
}

/// The record in the address. Other roles are refused first, so that they are not logged as having opened it.
pub(super) async fn for_operator(context: &RequestContext) -> Result<Record, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    Ok(Record::get(context.node(), context.parsed_id("id")?).await?)
}

/// The same with its consents and onward grants, for an operator who is about to take it back.
pub(super) async fn with_grants(context: &RequestContext) -> Result<Record, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    Ok(Record::get_with_grants(context.node(), context.parsed_id("id")?).await?)
}

/// The own evidence reference in the address, for an operator.
pub(super) async fn own_evidence(context: &RequestContext) -> Result<(Record, Box<Evidence>), Problem> {
    let record = for_operator(context).await?;
    let Ok(Document::Evidence(evidence)) = record.own_document() else { return Err(Problem::Missing) };
    Ok((record, evidence))
}

/// The address of the page that shows a record.
pub(super) fn page_of(record: &Record) -> String {
    match (record.kind, record.about) {
        (RecordKind::Opinion, Some(about)) => format!("/cases/{about}"),
        (RecordKind::DelistingRequest | RecordKind::DelistingRefusal, _) => "/requests".to_owned(),
        (RecordKind::Inquiry | RecordKind::InquiryReply, about) => format!("/inquiries/{}", about.unwrap_or(record.id)),
        _ => address_of(record.id).unwrap_or_else(|| "/".to_owned()),
    }
}

/// `None` if the id does not tell which page shows the record.
pub(super) fn address_of(id: RecordId) -> Option<String> {
    match id.kind() {
        RecordKind::Proposal => Some(format!("/cases/{id}")),
        RecordKind::Incident => Some(format!("/incidents/{id}")),
        RecordKind::Evidence => Some(format!("/evidence/{id}")),
        RecordKind::Request | RecordKind::Grant => Some(format!("/releases/{id}")),
        RecordKind::Recall => Some(format!("/recalls/{id}")),
        RecordKind::Opinion
        | RecordKind::DelistingRequest
        | RecordKind::DelistingRefusal
        | RecordKind::Inquiry
        | RecordKind::InquiryReply => None,
    }
}

/// The title of a record, or its id if the reader does not hold it.
pub(super) fn name_of(language: Language, titles: &Titles, id: RecordId) -> String {
    let title = titles.of(id).map(|found| language.title(&found.title));
    title.filter(|title| !title.is_empty()).unwrap_or_else(|| id.to_string())
}
