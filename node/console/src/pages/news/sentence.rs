//! One line of the news, as a link.

use comity_client::answer::{NewsLine, Titles};
use comity_core::messages::news::NewsKind;
use comity_core::values::code::Code as _;
use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Cell;
use crate::list::motion::kind_name;
use crate::pages::record_page::address_of;

// Each sentence has the state, if the event has one, and then the name or the count.
texts! { struct Words {
    proposal: "Proposal shared by {}: {}", "Proposition partagée par {} : {}";
    proposals: "Proposals shared by {}: {} in all", "Propositions partagées par {} : {} au total";
    incident: "Incident shared by {}: {}", "Incident partagé par {} : {}";
    incidents: "Incidents shared by {}: {} in all", "Incidents partagés par {} : {} au total";
    evidence: "Evidence shared by {}: {}", "Preuve partagée par {} : {}";
    much_evidence: "Evidence shared by {}: {} items", "Preuves partagées par {} : {} au total";
    comment: "Question or opinion sent by {}: {}", "Question ou avis transmis par {} : {}";
    comments: "Questions and opinions sent by {}: {} in all", "Questions et avis transmis par {} : {} au total";
    note: "Covering note sent by {}: {}", "Note d’accompagnement transmise par {} : {}";
    notes: "Covering notes sent by {}: {} in all", "Notes d’accompagnement transmises par {} : {} au total";
    answer: "Reply sent by {}: {}", "Réponse transmise par {} : {}";
    answers: "Replies sent by {}: {} in all", "Réponses transmises par {} : {} au total";
    reply: "Reply sent by {}: {}", "Réponse envoyée par {} : {}";
    replies: "Replies to requests for assistance sent by {}: {} in all", "Réponses à des demandes d’assistance envoyées par {} : {} au total";
    refusal: "Delisting request refused by {}: {}", "Demande de radiation rejetée par {} : {}";
    refusals: "Delisting requests refused by {}: {} in all", "Demandes de radiation rejetées par {} : {} au total";
    grant: "Released by {} on its own terms: {}", "Communication accordée par {}, à ses conditions : {}";
    grants: "Releases granted by {}: {} in all", "Communications accordées par {} : {} au total";
    denial: "Consent refused by {} for: {}", "Accord refusé par {} pour : {}";
    denials: "Consents refused by {}: {} in all", "Accords refusés par {} : {} au total";
    correction: "Corrected by {}: {}", "Correction apportée par {} : {}";
    corrections: "Records corrected by {}: {} in all", "Documents corrigés par {} : {} au total";
    gone: "A record sent by {} is no longer available: {}", "Un document transmis par {} n’est plus disponible : {}";
    all_gone: "Records sent by {} are no longer available: {} in all",
        "Des documents transmis par {} ne sont plus disponibles : {} au total";
    unanswered: "Motion tabled by {} decided before your state answered: {}",
        "Motion déposée par {} tranchée avant la réponse de votre État : {}";
    all_unanswered: "Motions tabled by {} decided before your state answered: {} in all",
        "Motions déposées par {} tranchées avant la réponse de votre État : {} au total";
    ballot: "ballot {}", "scrutin {}";
    recall: "Record recalled by {}", "Document rappelé par {}";
    recalls: "Records recalled by {}: {} in all", "Documents rappelés par {} : {} au total";
    listing: "Designation proposed by {} adopted: {}", "Adoption de la désignation proposée par {} : {}";
    listings: "Designations proposed by {} adopted: {} in all", "Adoption de désignations proposées par {} : {} au total";
    delisting: "Entry delisted: {}", "Inscription radiée : {}";
    delistings: "Entries delisted: {} in all", "Inscriptions radiées : {} au total";
    annulment: "Entry annulled: {}", "Inscription annulée : {}";
    annulments: "Entries annulled: {} in all", "Inscriptions annulées : {} au total";
    adoption: "Motion tabled by {} adopted: {}", "Adoption de la motion déposée par {} : {}";
    adoptions: "Motions tabled by {} adopted: {} in all", "Adoption de motions déposées par {} : {} au total";
    rejection: "Motion tabled by {} rejected: {}", "Rejet de la motion déposée par {} : {}";
    rejections: "Motions tabled by {} rejected: {} in all", "Rejet de motions déposées par {} : {} au total";
    withdrawal: "Motion withdrawn by {}: {}", "Motion retirée par {} : {}";
    withdrawals: "Motions withdrawn by {}: {} in all", "Motions retirées par {} : {} au total";
} }

pub(super) fn link(language: Language, line: &NewsLine, titles: &Titles) -> Cell {
    let (one, many) = templates(Words::of(language), line.kind);
    let state = line.member.map(|member| language.the(member.as_str()));
    let sentence = |text, last: &str| fill(text, &state.iter().map(String::as_str).chain([last]).collect::<Vec<_>>());
    if line.count > 1 {
        let state = line.member.map(|member| format!("&state={member}")).unwrap_or_default();
        return Cell::link(sentence(many, &line.count.to_string()), format!("/news?kind={}{state}", line.kind.code()));
    }
    Cell::link(sentence(one, &about(language, line, titles)), address(line))
}

/// A name comes from the agreed list, or from a record that the reader holds. Without one, the number is shown.
fn about(language: Language, line: &NewsLine, titles: &Titles) -> String {
    let title = || line.record.and_then(|id| titles.of(id)).map(|held| language.title(&held.title));
    let name = match (&line.entry, line.subject.as_str()) {
        (Some(entry), "") => Some(entry.to_string()),
        (Some(entry), subject) => Some(format!("{subject} ({entry})")),
        (None, _) if let Some((ballot, _)) = line.ballot => {
            let number = || fill(Words::of(language).ballot, &[&format!("{:.10}", ballot.to_string())]);
            title().filter(|title| !title.is_empty()).or_else(|| Some(number()))
        }
        (None, _) => title().filter(|title| !title.is_empty()).or_else(|| line.record.map(|id| id.to_string())),
    };
    let motion = line.ballot.map(|(_, kind)| kind_name(language, kind).to_owned());
    motion.into_iter().chain(name).collect::<Vec<_>>().join(" – ")
}

fn address(line: &NewsLine) -> String {
    match (line.ballot, &line.entry, line.record) {
        (Some((ballot, _)), None, None) => format!("/ballots/{ballot}"),
        (Some((ballot, _)), ..) => format!("/cases/{ballot}"),
        (None, _, Some(request)) if line.kind == NewsKind::DelistingRefused => format!("/requests/{request}"),
        (None, Some(entry), _) => format!("/cases/{entry}"),
        (None, None, Some(record)) => of_record(line.kind, record),
        (None, None, None) => "/news".to_owned(),
    }
}

fn of_record(kind: NewsKind, id: RecordId) -> String {
    match if kind == NewsKind::InquiryReplied { RecordKind::Inquiry } else { id.kind() } {
        // It has no page any more.
        _ if kind == NewsKind::Unavailable => String::new(),
        _ if kind == NewsKind::Corrected => address_of(id).unwrap_or_else(|| format!("/search?name={id}")),
        _ if matches!(kind, NewsKind::ReleaseGranted | NewsKind::ReleaseRefused) => "/releases".to_owned(),
        RecordKind::Proposal if kind == NewsKind::ProposalShared => format!("/cases/{id}"),
        RecordKind::Proposal => format!("/cases/{id}#questions"),
        RecordKind::Incident => format!("/incidents/{id}"),
        RecordKind::Evidence => format!("/evidence/{id}"),
        RecordKind::Inquiry | RecordKind::InquiryReply => format!("/inquiries/{id}"),
        RecordKind::Recall => format!("/recalls/{id}"),
        RecordKind::Opinion | RecordKind::DelistingRequest | RecordKind::DelistingRefusal => format!("/requests/{id}"),
        RecordKind::Request | RecordKind::Grant => "/releases".to_owned(),
    }
}

/// The sentences for one event and for several.
const fn templates(words: &Words, kind: NewsKind) -> (&'static str, &'static str) {
    match kind {
        NewsKind::ProposalShared => (words.proposal, words.proposals),
        NewsKind::IncidentShared => (words.incident, words.incidents),
        NewsKind::EvidenceShared => (words.evidence, words.much_evidence),
        NewsKind::CoveringNote => (words.note, words.notes),
        NewsKind::Commented => (words.comment, words.comments),
        NewsKind::Answered => (words.answer, words.answers),
        NewsKind::DelistingRefused => (words.refusal, words.refusals),
        NewsKind::ReleaseGranted => (words.grant, words.grants),
        NewsKind::ReleaseRefused => (words.denial, words.denials),
        NewsKind::InquiryReplied => (words.reply, words.replies),
        NewsKind::Corrected => (words.correction, words.corrections),
        NewsKind::Unavailable => (words.gone, words.all_gone),
        NewsKind::Unanswered => (words.unanswered, words.all_unanswered),
        NewsKind::Recalled => (words.recall, words.recalls),
        NewsKind::Listed => (words.listing, words.listings),
        NewsKind::Delisted => (words.delisting, words.delistings),
        NewsKind::Annulled => (words.annulment, words.annulments),
        NewsKind::Adopted => (words.adoption, words.adoptions),
        NewsKind::Rejected => (words.rejection, words.rejections),
        NewsKind::Withdrawn => (words.withdrawal, words.withdrawals),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_for_many_events_counts_them_and_leads_to_them() {
        let line = NewsLine {
            kind: NewsKind::Listed,
            count: 400,
            member: "FR".parse().ok(),
            time: None,
            first_receive_time: None,
            record: None,
            entry: "CW-2026-0400".parse().ok(),
            ballot: None,
            subject: "DOE, Ada".to_owned(),
        };
        let many = link(Language::French, &line, &Titles::default());
        assert!(many.text.contains("par la France") && many.text.ends_with("400 au total"), "{}", many.text);
        assert_eq!(many.to, "/news?kind=LISTED&state=FR");
        let annulled = NewsLine { kind: NewsKind::Annulled, count: 1, member: None, subject: String::new(), ..line };
        assert_eq!(link(Language::English, &annulled, &Titles::default()).text, "Entry annulled: CW-2026-0400");
    }
}
