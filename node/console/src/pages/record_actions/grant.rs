//! The release of an own record to a party that has not asked for it.

use comity_client::answer::{NewReleaseRequest, OnwardRelease, Record, ReleaseTerms};
use comity_core::RecordKind;

use super::release::{terms_page, typed_terms};
use crate::approvals::signatures;
use crate::language::texts::texts;
use crate::layout::page::{Done, PageContent};
use crate::messages::problem::Problem;
use crate::pages::record_page::{for_operator, page_of};
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Release for a stated purpose", "Communiquer pour une finalité précise";
    lead: "The recipient gets as much of this record as your policy for it allows, even if the marking does not name \
        it. These terms replace any that it has now.",
        "Le destinataire reçoit de ce document ce que votre politique à son égard autorise, même si le marquage ne le \
        nomme pas. Ces conditions remplacent celles dont il bénéficie déjà.";
    purpose_hint: "The recipient reads this.", "Le destinataire en prend connaissance.";
    sentence: "the record is sent once a second person in your ministry has approved it.",
        "le document est transmis après l’approbation d’une seconde personne de votre ministère.";
} }

/// Other kinds are requests and answers, which have their own addressees.
pub(super) fn is_offered(context: &RequestContext, record: &Record) -> bool {
    record.originator == context.person.member
        && !record.is_withdrawn_or_recalled()
        && matches!(record.kind, RecordKind::Proposal | RecordKind::Evidence | RecordKind::Incident)
}

async fn own_record(context: &RequestContext) -> Result<Record, Problem> {
    Some(for_operator(context).await?).filter(|record| is_offered(context, record)).ok_or(Problem::Missing)
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let record = own_record(context).await?;
    let page =
        terms_page(context, &record, words.lead.to_owned(), words.purpose_hint, words.sentence.to_owned()).await?;
    page.below(context, words.title, &record).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let record = own_record(context).await?;
    let NewReleaseRequest { to, purpose, intended_use, until, .. } = typed_terms(context, record.id)?;
    let terms = ReleaseTerms { to: Some(to), purpose: Some(purpose), intended_use, until };
    let approval = OnwardRelease::grant(context.node(), record.id, terms).await?;
    Box::pin(signatures::pending_result(context, page_of(&record), approval, |_| false)).await
}
