//! The records of an approval that are not shown as a case: opinions, delisting requests, evidence, incidents and others.

use comity_core::approvals::approval::RecordDetails;
use comity_core::records::document::{Document, ReadBody, Stance};
use comity_core::{Marking, MemberId, RecordId, RecordKind};

use super::withheld::{self, SentToParties};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Fact, facts_of};
use crate::records::inquiry_facts::inquiry_facts;

texts! { struct Words {
    what: "Purpose", "Objet";
    request: "A petitioner has requested that this entry be delisted. The designating state must respond. Forwarding the request does not imply that your state supports it.", "Un requérant demande la radiation de cette inscription. L’État à l’origine de la désignation doit y répondre. La transmission de la demande ne vaut pas soutien de votre État.";
    refusal: "Your state refuses the delisting request: the entry stays on the list.", "Votre État rejette la demande de radiation : l’inscription est maintenue.";
    answer: "Your state’s answer to partners about its own proposal.", "La réponse de votre État à des partenaires au sujet de sa propre proposition.";
    covering_note_title: "Covering note", "Note d’accompagnement";
    covering_note: "A copy of it goes with each proposal, to the partners that may read that proposal.",
        "Un exemplaire accompagne chaque proposition, pour les partenaires qui peuvent lire celle-ci.";
    support: "Your state supports the proposal. This is not a vote.",
        "Votre État soutient la proposition. Il ne s’agit pas d’un vote.";
    co_sponsor: "Your state offers to co-sponsor the proposal. This is not a vote.",
        "Votre État offre de coparrainer la proposition. Il ne s’agit pas d’un vote.";
    question: "Your state asks a question about the proposal.", "Votre État pose une question sur la proposition.";
    concern: "Your state has concerns about the proposal. This is not a vote.",
        "Votre État a des réserves sur la proposition. Il ne s’agit pas d’un vote.";
    number: "Number", "Numéro";
    text: "Text", "Texte";
    entry: "Entry", "Inscription";
    received: "Received on", "Reçue le";
    due: "Answer due by", "Réponse attendue pour le";
    note: "Note", "Note";
    request_id: "Delisting request", "Demande de radiation";
    reason: "Reason", "Motif";
    proposal: "Proposal", "Proposition";
    see_proposal: "See the proposal", "Voir la proposition";
    see_request: "See the request", "Voir la demande";
    marking: "Marking", "Marquage";
} }

/// The records without the further copies of a covering note.
pub(super) fn without_repeated_notes(records: &[RecordDetails]) -> impl Iterator<Item = &RecordDetails> {
    let mut shown = Vec::new();
    records.iter().filter(move |record| {
        let Some(note) = record.covering_note() else { return true };
        let note = (note, record.document.get("marking").cloned());
        let is_new = !shown.contains(&note);
        shown.extend(is_new.then_some(note));
        is_new
    })
}

/// The title and the facts of a record. `None` for a proposal that is a partner's, or that is shown as a case.
pub(super) fn section(
    language: Language,
    own: MemberId,
    sent: SentToParties<'_>,
    record: &RecordDetails,
) -> Option<(String, Vec<Fact>)> {
    let words = Words::of(language);
    let document = record.own_document();
    let kind = document.as_ref().map_or(record.kind, Document::kind);
    let ending = |about: RecordId, marking: &Marking| {
        [
            Fact::new(words.proposal, Cell::link(words.see_proposal, format!("/proposals/{about}"))),
            Fact::new(words.marking, Cell::marking(marking.to_string())),
        ]
    };
    let mut facts: Vec<Fact> = match document {
        Some(Document::Proposal(_)) => return None,
        None if kind == RecordKind::Proposal && record.id.originator() != own => return None,
        Some(Document::DelistingRequest(request)) => {
            let entry = Cell::link(request.entry.to_string(), format!("/list/{}", request.entry));
            let facts = [
                Fact::new(words.what, words.request),
                Fact::new(words.entry, entry),
                Fact::new(words.received, language.day(request.received)),
                Fact::new(words.due, language.day(request.due)),
            ];
            let note = (!request.note.is_empty()).then(|| Fact::new(words.note, &request.note));
            facts.into_iter().chain(note).chain(ending(request.about, &request.marking)).collect()
        }
        Some(Document::DelistingRefusal(refusal)) => {
            let request = Cell::link(words.see_request, format!("/requests/{}", refusal.request));
            let facts = [
                Fact::new(words.what, words.refusal),
                Fact::new(words.request_id, request),
                Fact::new(words.reason, &refusal.reason),
            ];
            facts.into_iter().chain(ending(refusal.about, &refusal.marking)).collect()
        }
        Some(Document::Inquiry(inquiry)) => inquiry_facts(language, own, &inquiry, false),
        None if let Ok(ReadBody::Inquiry(inquiry)) = serde_json::from_value(record.document.clone()) => {
            inquiry_facts(language, record.id.originator(), &inquiry, false)
        }
        Some(Document::Opinion(opinion)) if let Some(note) = record.covering_note() => {
            let facts = vec![
                Fact::new(words.what, words.covering_note),
                Fact::new(words.text, language.covering_note(&note)),
                Fact::new(words.marking, Cell::marking(opinion.marking.to_string())),
            ];
            return Some((words.covering_note_title.to_owned(), facts));
        }
        Some(Document::Opinion(opinion)) => {
            let what = match opinion.stance {
                _ if record.is_answer() => words.answer,
                Stance::Support => words.support,
                Stance::CoSponsor => words.co_sponsor,
                Stance::Question => words.question,
                Stance::Concern => words.concern,
            };
            let text = opinion.text.as_ref().map(|text| Fact::new(words.text, text));
            [Fact::new(words.what, what)]
                .into_iter()
                .chain(text)
                .chain(ending(opinion.about, &opinion.marking))
                .collect()
        }
        // Every field is shown, so that nothing is shared unseen.
        _ => {
            let facts = facts_of(&record.document).into_iter();
            facts.map(|fact| in_words(language, withheld::with_withheld_note(language, sent, record, fact))).collect()
        }
    };
    facts.push(Fact::new(words.number, record.id.to_string()));
    Some((language.term("record", kind.as_str()), facts))
}

/// Replaces the codes in a fact by words, and links it to the proposal that it names.
fn in_words(language: Language, mut fact: Fact) -> Fact {
    if fact.field_names().last().is_some_and(|name| name == "about") {
        let is_proposal = |text: &str| text.parse::<RecordId>().is_ok_and(|id| id.kind() == RecordKind::Proposal);
        for value in fact.values.iter_mut().filter(|value| is_proposal(&value.text)) {
            value.to = format!("/proposals/{}", value.text);
        }
    }
    language.fact_in_words(fact)
}

#[cfg(test)]
mod tests {
    use comity_core::Tier;
    use serde_json::{Value, json};

    use super::*;

    fn french(kind: RecordKind, mut document: Value) -> String {
        document["marking"] = json!(Marking::originator_only(Tier::Restricted));
        document.as_object_mut().unwrap().entry("about").or_insert(json!("FR-P-0000000000000000"));
        let record = RecordDetails { id: "FR-O-0000000000000000".parse().unwrap(), kind, document };
        let (_, facts) = section(Language::French, record.id.originator(), SentToParties::default(), &record).unwrap();
        facts
            .iter()
            .flat_map(|fact| fact.values.iter().map(|value| format!("{}: {}\n", fact.label, value.text)))
            .collect()
    }

    #[test]
    fn a_refusal_to_delist_reads_the_same_in_both_forms_and_has_no_stance() {
        let request = "DE-O-0000000000000000";
        let new = french(RecordKind::DelistingRefusal, json!({ "request": request, "reason": "Toujours actif." }));
        let text = format!("The request for delisting {request} is refused.\nToujours actif.");
        assert_eq!(french(RecordKind::Opinion, json!({ "stance": "support", "text": text })), new);
        assert!(new.contains("rejette la demande de radiation") && new.contains("Motif: Toujours actif."), "{new}");
    }

    #[test]
    fn the_answer_of_an_originator_has_no_stance() {
        let answer = french(RecordKind::Opinion, json!({ "stance": "support", "text": "En 2017." }));
        assert!(answer.contains("La réponse de votre État") && answer.contains("Texte: En 2017."), "{answer}");
        let has_stance = |facts: &str| facts.contains("Votre État soutient");
        assert!(!has_stance(&answer), "{answer}");
        let on_a_partners = json!({ "stance": "support", "about": "DE-P-0000000000000000" });
        assert!(has_stance(&french(RecordKind::Opinion, on_a_partners)));
    }

    #[test]
    fn a_request_for_delisting_has_its_entry_and_its_deadline() {
        let request =
            json!({ "entry": "CW-2026-0001", "received": "2026-05-03", "due": "2026-06-03", "note": "Décédé." });
        let facts = french(RecordKind::DelistingRequest, request);
        assert!(
            facts.contains(
                "Inscription: CW-2026-0001\nReçue le: 3 mai 2026\nRéponse attendue pour le: 3 juin 2026\nNote: Décédé."
            ),
            "{facts}"
        );
    }
}
