//! Titles of records and texts of opinions, in the language of the page.

use comity_client::Coded;
use comity_client::answer::Record;
use comity_core::MemberId;
use comity_core::records::document::{CoveringNote, Purpose, ReadBody, Stance, Title};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Fact;

texts! { struct Words {
    question: "a question about {}", "une question sur {}";
    opinion: "an opinion or an answer on {}", "un avis ou une réponse sur {}";
    note: "the covering note on {}", "la note d’accompagnement de {}";
    reply_by: "Replies are requested by {}.", "Les réponses sont attendues pour le {}.";
    delisting_request: "a request to delist {}", "une demande de radiation de {}";
    delisting_refusal: "the refusal of the delisting request {}", "le rejet de la demande de radiation {}";
    release_request: "a request to release {} onward {}", "une demande de transmission de {} {}";
    release_granted: "the consent to release {} onward {}", "l’accord pour transmettre {} {}";
    release_refused: "the refusal to release {} onward {}", "le refus de transmettre {} {}";
    inquiry: "request for assistance {}", "demande d’assistance {}";
    inquiry_answered: "the answer to the request for assistance {}", "la réponse à la demande d’assistance {}";
    inquiry_declined: "the refusal of the request for assistance {}", "le refus de la demande d’assistance {}";
    recall: "the recall of {}", "le rappel de {}";
    request_text: "A request to delist {} was received on {}; an answer is due by {}.", "Une demande de radiation de {} a été reçue le {} ; une réponse est attendue pour le {}.";
    refusal_text: "The delisting request is refused. Reason: {}", "La demande de radiation est rejetée. Motif : {}";
} }

impl Language {
    /// Empty if only the record's existence was released. A title without a code is usually one that a person wrote.
    pub(crate) fn title(self, title: &Coded<Title>) -> String {
        title.code.as_ref().map_or_else(|| title.english.clone(), |title| self.title_of(title))
    }

    pub(crate) fn record_title(self, record: &Record) -> String {
        self.title(&record.title)
    }

    /// A field of a document, with words in place of its name and its codes.
    pub(crate) fn fact_in_words(self, mut fact: Fact) -> Fact {
        let group = fact.field_names().pop().unwrap_or_default();
        for value in &mut fact.values {
            value.text = self.value_in_words(&group, std::mem::take(&mut value.text));
        }
        fact.with_translated_label(self)
    }

    /// Replaces a code, a country or a date in the field `group` by words.
    pub(crate) fn value_in_words(self, group: &str, text: String) -> String {
        match group {
            // The title of the record names the use.
            "purpose" => Purpose::from_text(&text).text,
            "releasable_to" | "country" | "to" => self.member(&text).to_owned(),
            "date" | "at" | "until" => match text.parse() {
                Ok(instant) => self.end(Some(instant)),
                Err(_) => self.written_date(&text),
            },
            _ => self.known_term(group, &text).map_or(text, str::to_owned),
        }
    }

    /// The title of a request for the onward release of the record with this title.
    pub(crate) fn release_request(self, record: &str, to: MemberId) -> String {
        fill(Words::of(self).release_request, &[record, &self.to_state(to.as_str())])
    }

    pub(crate) fn title_of(self, title: &Title) -> String {
        let words = Words::of(self);
        let (text, id, party) = match title {
            Title::Text { text } => return text.clone(),
            Title::Opinion { stance: Stance::Question, proposal } => (words.question, proposal.to_string(), None),
            // The originator's answer to a question has the stance `support`.
            Title::Opinion { stance: Stance::Support | Stance::CoSponsor | Stance::Concern, proposal } => {
                (words.opinion, proposal.to_string(), None)
            }
            Title::CoveringNote { proposal } => (words.note, proposal.to_string(), None),
            Title::DelistingRequest { entry } => (words.delisting_request, entry.to_string(), None),
            Title::DelistingRefusal { request } => (words.delisting_refusal, request.to_string(), None),
            Title::ReleaseRequest { record, to } => (words.release_request, record.to_string(), Some(to)),
            Title::ReleaseGranted { record, to } => (words.release_granted, record.to_string(), Some(to)),
            Title::ReleaseRefused { record, to } => (words.release_refused, record.to_string(), Some(to)),
            Title::Inquiry { case } => (words.inquiry, case.clone(), None),
            Title::InquiryAnswered { inquiry } => (words.inquiry_answered, inquiry.to_string(), None),
            Title::InquiryDeclined { inquiry } => (words.inquiry_declined, inquiry.to_string(), None),
            Title::Recall { record } => (words.recall, record.to_string(), None),
        };
        fill(text, &[&id, &party.map(|party| self.to_state(party.as_str())).unwrap_or_default()])
    }

    pub(crate) fn covering_note(self, note: &CoveringNote) -> String {
        let deadline = note.reply_by.map(|day| fill(Words::of(self).reply_by, &[&self.day(day)])).unwrap_or_default();
        format!("{deadline}\n{}", note.text).trim().to_owned()
    }

    /// The text of an opinion, a delisting request or its refusal. `None` for other kinds.
    pub(crate) fn document_text(self, body: &ReadBody) -> Option<String> {
        let words = Words::of(self);
        match body {
            ReadBody::Opinion(opinion) if let Some(note) = opinion.covering_note() => Some(self.covering_note(&note)),
            ReadBody::Opinion(opinion) => Some(opinion.text.clone().unwrap_or_default()),
            ReadBody::DelistingRequest(request) => {
                let (received, due) = (self.day(request.received), self.day(request.due));
                let sentence = fill(words.request_text, &[&request.entry.to_string(), &received, &due]);
                Some(format!("{sentence}\n{}", request.note).trim_end().to_owned())
            }
            ReadBody::DelistingRefusal(refusal) => Some(fill(words.refusal_text, &[&refusal.reason])),
            ReadBody::Proposal(_)
            | ReadBody::Incident(_)
            | ReadBody::Evidence(_)
            | ReadBody::Request(_)
            | ReadBody::Inquiry(_)
            | ReadBody::InquiryReply(_)
            | ReadBody::Grant(_)
            | ReadBody::Recall(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generated_title_is_translated_and_a_written_one_is_not() {
        let proposal = "FR-P-8K3M9QXT2V4N6R7W".parse().unwrap();
        let question = Title::Opinion { stance: Stance::Question, proposal };
        assert_eq!(Language::French.title_of(&question), "une question sur FR-P-8K3M9QXT2V4N6R7W");
        let written = Title::Text { text: question.to_string() };
        assert_eq!(Language::French.title_of(&written), "question on FR-P-8K3M9QXT2V4N6R7W");
        let request = Title::DelistingRequest { entry: "CW-2026-0001".parse().unwrap() };
        assert_eq!(Language::French.title_of(&request), "une demande de radiation de CW-2026-0001");
    }
}
