//! Formats records, public parts and subjects as readable pages.

use comity_client::answer::{ReleasedDocument, ViewDocument};
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::official::designation::Designation;
use comity_core::records::document::{Attribution, Collected, CustodyEvent, Document, Purpose, ReadBody, SourcesBody};
use comity_core::records::marking::Marking;
use comity_core::records::proposal::{IncidentMention, Proposal, PublicPart, Source, SubjectEvent};
use comity_core::values::edtf::PartialDate;
use comity_offline::page::Page;
use comity_offline::subject_page::whole_subject;
pub(crate) use comity_offline::subject_page::{side_by_side, subject};
use serde_json::Value;

use crate::input::time_argument;

/// A whole document of this member.
pub(crate) fn document(page: &mut Page, document: &Document) {
    if let Document::Proposal(whole) = document {
        return proposal(page, whole);
    }
    marking(page, document.marking());
    body(page, &document.read_body().upgraded());
    sources_body(page, &document.sources_body());
    if let Document::Evidence(evidence) = document {
        page.field("kept at", evidence.locator.as_deref().unwrap_or_default());
    }
    links(page, document.links().iter().map(ToString::to_string));
}

/// Shows the `read` view of any kind of record.
fn body(page: &mut Page, body: &ReadBody) {
    match body {
        ReadBody::Proposal(body) => {
            public_part(page, &body.clone().into_public_part());
            assessment(page, body.assessment.as_deref());
        }
        ReadBody::Opinion(body) => {
            // The record's title has the stance, unless it is a reply or a covering note, which have none.
            page.heading(&format!("Message on {}", body.about));
            page.prose(body.text.as_deref().unwrap_or_default());
        }
        ReadBody::DelistingRequest(body) => {
            page.heading(&format!("Request to delist {}", body.entry));
            page.field("received", body.received.to_string());
            page.field("answer due", body.due.to_string());
            page.prose(&body.note);
        }
        ReadBody::DelistingRefusal(body) => {
            page.heading(&format!("Refusal of the delisting request {}", body.request));
            page.prose(&body.reason);
        }
        ReadBody::Inquiry(body) => {
            page.heading("Request for assistance");
            page.field("case", &body.case);
            page.fields("entries", body.entries.iter().map(ToString::to_string));
            page.fields("subjects", body.subjects.iter().cloned());
            page.field("use", body.intended_use.in_words());
            page.field("reply due", body.due.to_string());
            page.prose(&body.wanted);
            mentions(page, &body.incidents);
        }
        ReadBody::InquiryReply(body) => {
            page.heading(&format!("Reply to the request for assistance {}", body.about));
            page.prose(if body.declined { "It is declined." } else { "It is answered by sharing records." });
        }
        ReadBody::Incident(body) => {
            page.heading("Incident");
            page.field("date", body.date.in_words());
            page.field("place", &body.place);
            page.field("country", body.country.as_ref().map(ToString::to_string).unwrap_or_default());
            page.field("agent", body.agent.as_deref().unwrap_or_default());
            page.prose(body.description.as_deref().unwrap_or_default());
            body.attributions.iter().for_each(|attribution| show_attribution(page, attribution));
        }
        ReadBody::Evidence(body) => {
            page.heading("Evidence reference");
            page.field("material", body.material.as_str());
            page.field("reliability", body.reliability.map(|r| format!("{r:?}")).unwrap_or_default());
            page.field("credibility", body.credibility.map(|c| c.to_string()).unwrap_or_default());
            page.prose(body.description.as_deref().unwrap_or_default());
        }
        ReadBody::Request(body) => {
            page.heading(&format!("Request to release {} to {}", body.about, body.to));
            page.field("until", body.until.map(time_argument::local_core).unwrap_or_default());
            page.prose(&body.purpose);
        }
        ReadBody::Grant(body) => {
            page.heading(&format!("{} for {}: {}", body.about, body.to, body.decision));
            page.field("answers", body.request.map(|request| request.to_string()).unwrap_or_default());
            page.field("until", body.until.map(time_argument::local_core).unwrap_or_default());
            page.prose(&body.purpose);
        }
        ReadBody::Recall(body) => {
            page.heading(&format!("Recall of {}", body.about));
            page.prose(&body.reason);
        }
    }
}

fn show_attribution(page: &mut Page, attribution: &Attribution) {
    let date = attribution.date.map(|date| format!(" ({date})")).unwrap_or_default();
    let finding = attribution.finding.as_ref().map(|f| format!(". {f}")).unwrap_or_default();
    page.prose(&format!("{}: {}{date}{finding}", attribution.by, attribution.to));
}

/// Shows what the `read_sources` view adds.
fn sources_body(page: &mut Page, body: &SourcesBody) {
    let evidence = match body {
        SourcesBody::Sources(found) => return sources(page, found),
        SourcesBody::Evidence(evidence) => evidence,
    };
    page.heading("Sources (source-revealing)");
    page.field("holder", evidence.holder.as_deref().unwrap_or_default());
    page.field("sha256", evidence.sha256.map(|digest| digest.to_string()).unwrap_or_default());
    page.field("bytes", evidence.bytes.map(|bytes| bytes.get().to_string()).unwrap_or_default());
    if let Some(Collected { date, by, place }) = &evidence.collected {
        let by = by.as_ref().map(|by| format!(" by {by}")).unwrap_or_default();
        let place = place.as_ref().map(|place| format!(", {place}")).unwrap_or_default();
        page.field("collected", format!("{}{by}{place}", date.in_words()));
    }
    page.fields("custody", evidence.custody.iter().map(custody_line));
}

fn custody_line(event: &CustodyEvent) -> String {
    let seal = event.seal.as_ref().map(|seal| format!(", seal {seal}")).unwrap_or_default();
    let hash = if event.hash_checked { ", hash checked" } else { "" };
    let note = event.note.as_ref().map(|note| format!(" ({note})")).unwrap_or_default();
    format!("{}  {} to {}{seal}{hash}{note}", time_argument::local_core(event.at), event.from, event.to)
}

fn links(page: &mut Page, links: impl Iterator<Item = String>) {
    page.fields("bears on", links);
}

/// A whole proposal.
pub(crate) fn proposal(page: &mut Page, proposal: &Proposal) {
    marking(page, &proposal.marking);
    public_part(page, &proposal.public_part());
    assessment(page, proposal.assessment.as_deref());
    sources(page, &proposal.sources);
}

/// Shows the part of a proposal that all members see.
pub(crate) fn public_part(page: &mut Page, part: &PublicPart) {
    subject(page, &part.subject);
    case(page, part);
}

/// An entry's text, and which of its details come from a merger.
pub(crate) fn whole_text(page: &mut Page, text: &ConsolidatedText) {
    whole_subject(page, text);
    case(page, text);
}

/// What a partner released, document by document.
pub(crate) fn view(page: &mut Page, released: &ViewDocument) {
    match released.read() {
        Some(ReleasedDocument::Discover(view)) => {
            marking(page, &view.marking);
            let terms = view.terms.unwrap_or_default();
            page.field("held until", terms.until.map(time_argument::local_core).unwrap_or_default());
            let purpose = Purpose::from_text(&terms.purpose.unwrap_or_default());
            page.field("released for", purpose.text);
            page.field("use", purpose.intended_use.map(|it| it.in_words()).unwrap_or_default());
        }
        Some(ReleasedDocument::Read(view)) => body(page, &view.body.upgraded()),
        Some(ReleasedDocument::ReadSources(view)) => sources_body(page, &view.body),
        Some(ReleasedDocument::Links(view)) => links(page, view.links.iter().map(ToString::to_string)),
        None => unknown(page, &released.view, released.document.as_ref()),
    }
}

/// Shows a document as JSON, if this version cannot format it.
pub(crate) fn unknown(page: &mut Page, heading: &str, document: Option<&Value>) {
    page.heading(heading);
    page.json(document.unwrap_or(&Value::Null));
}

fn marking(page: &mut Page, marking: &Marking) {
    page.heading("Marking");
    page.field("banner", marking.to_string());
    page.field("in proceedings", marking.handling.as_str().replace('_', " "));
    page.field("national", marking.national.as_deref().unwrap_or_default());
}

/// Shows a subject's record on an official list.
pub(crate) fn designation(page: &mut Page, designation: &Designation) {
    subject(page, &designation.subject);
    page.heading(&format!("Listed as {}", designation.record));
    let day = |date: Option<PartialDate>| date.map(|date| date.in_words()).unwrap_or_default();
    page.field("listed", day(designation.listed_on));
    page.field("amended", day(designation.amended_on));
    page.field("delisted", day(designation.delisted_on));
    page.fields("legal basis", &designation.legal_basis);
    page.fields("imposes", designation.imposes.iter().map(|what| what.as_str().replace('_', " ")));
    designation.reasons.iter().for_each(|reasons| page.prose(reasons));
}

fn case(page: &mut Page, part: &PublicPart) {
    let PublicPart { subject: _, statement_of_case, measures, incidents, involvement, events, language, translations } =
        part;
    page.heading(&format!("Statement of case{}", language.as_ref().map(|it| format!(" ({it})")).unwrap_or_default()));
    page.prose(statement_of_case);
    let involvement: Vec<String> = involvement.iter().map(ToString::to_string).collect();
    page.field("chemical weapons", involvement.join(", "));
    for translation in translations {
        page.heading(&format!("Translation ({}), not authentic", translation.language));
        page.prose(&translation.statement_of_case);
    }
    if !measures.is_empty() {
        page.heading("Measures sought");
        for measure in measures {
            let note = measure.note.as_ref().map(|n| format!(": {n}")).unwrap_or_default();
            page.prose(&format!("{}{note}", measure.kind.as_str().replace('_', " ")));
        }
    }
    mentions(page, incidents);
    if !events.is_empty() {
        page.heading("Events");
        for event in SubjectEvent::in_order(events) {
            let more = String::from_iter(event.source().into_iter().flat_map(|it| [", ", it]));
            page.prose(&format!("{}: {}{more}", event.date.in_words(), event.kind.as_str().replace('_', " ")));
        }
    }
}

fn mentions(page: &mut Page, incidents: &[IncidentMention]) {
    if !incidents.is_empty() {
        page.heading("Incidents");
        for incident in incidents {
            let country = incident.country.as_ref().map(|c| format!(" ({c})")).unwrap_or_default();
            let agent = incident.agent.as_ref().map(|a| format!(", {a}")).unwrap_or_default();
            let finding = incident.finding.as_ref().map(|f| format!(". {f}")).unwrap_or_default();
            page.prose(&format!("{}, {}{country}{agent}{finding}", incident.date.in_words(), incident.place));
            page.field(
                "role",
                Vec::from_iter(incident.roles.iter().map(|it| it.as_str().replace('_', " "))).join(", "),
            );
            page.fields("attributed by", &incident.attributed_by);
        }
    }
}

fn assessment(page: &mut Page, assessment: Option<&str>) {
    if let Some(assessment) = assessment {
        page.heading("Assessment (never published)");
        page.prose(assessment);
    }
}

fn sources(page: &mut Page, sources: &[Source]) {
    if sources.is_empty() {
        return;
    }
    page.heading("Sources (source-revealing)");
    for source in sources {
        let reliability = source.reliability.map(|r| format!("{r:?}")).unwrap_or_default();
        let credibility = source.credibility.map(|c| c.to_string()).unwrap_or_default();
        let grade = format!("{reliability}{credibility}");
        let grade = if grade.is_empty() { grade } else { format!(" [{grade}]") };
        page.prose(&format!("{}{grade}", source.description));
        page.field("kept at", source.locator.as_deref().unwrap_or_default());
    }
}
