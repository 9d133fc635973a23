//! The fixed English texts that take the place of fields in documents of the first version. No other file reads or writes them.
//!
//! - A stored request for delisting, or its refusal, can be an opinion whose first line has a fixed form. These stay as
//!   they are, because they are signed. No new ones are written.
//! - The use of an onward release is a fixed beginning of its `purpose`. A node of 0.8.0 would refuse a field for it,
//!   and leaving the field out would lift the restriction.
//! - A covering note is an opinion whose first line says so, and has the day for replies.
//!
//! INVARIANT: these texts never change, because they are in signed documents.

use crate::records::delisting::{DelistingRefusal, DelistingRequest, day};
use crate::records::document::covering_note::CoveringNote;
use crate::records::document::opinion::Opinion;
use crate::records::document::purpose::{IntendedUse, Purpose};
use crate::records::document::stance::Stance;
use crate::records::marking::Marking;
use crate::records::record::RecordId;

const REQUEST: [&str; 4] = ["Request for delisting ", ", received on ", ", to be answered by ", "."];
const REFUSAL: [&str; 2] = ["The request for delisting ", " is refused."];
const NOTE: [&str; 3] = ["Covering note.", " Replies are requested by ", "."];

/// `None` if the opinion is not a request.
pub(super) fn request_in(opinion: &Opinion) -> Option<DelistingRequest> {
    let [begin, received_on, due_by, end] = REQUEST;
    let (line, note) = split_first_line(opinion.text.as_deref()?);
    let (entry, days) = line.strip_prefix(begin)?.strip_suffix(end)?.split_once(received_on)?;
    let (received, due) = days.split_once(due_by)?;
    Some(DelistingRequest {
        marking: opinion.marking.clone(),
        about: opinion.about,
        entry: entry.parse().ok()?,
        received: day(received).ok()?,
        due: day(due).ok()?,
        note: note.to_owned(),
    })
}

/// `None` if the opinion is not a refusal.
pub(super) fn refusal_in(opinion: &Opinion) -> Option<DelistingRefusal> {
    let [begin, end] = REFUSAL;
    let (line, reason) = split_first_line(opinion.text.as_deref()?);
    let request = line.strip_prefix(begin)?.strip_suffix(end)?.parse().ok()?;
    Some(DelistingRefusal {
        marking: opinion.marking.clone(),
        about: opinion.about,
        request,
        reason: reason.to_owned(),
    })
}

/// The first line, and the rest.
fn split_first_line(text: &str) -> (&str, &str) {
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    (line, rest.trim())
}

impl Opinion {
    /// The covering note that it carries, if it is one.
    pub fn covering_note(&self) -> Option<CoveringNote> {
        let [begin, by, end] = NOTE;
        let (line, text) = split_first_line(self.text.as_deref().filter(|_| self.stance == Stance::Support)?);
        let reply_by = match line.strip_prefix(begin)? {
            "" => None,
            rest => Some(day(rest.strip_prefix(by)?.strip_suffix(end)?).ok()?),
        };
        Some(CoveringNote { reply_by, text: text.to_owned() })
    }
}

impl CoveringNote {
    /// The opinion that carries it beside one proposal.
    pub fn beside(&self, proposal: RecordId, marking: Marking) -> Opinion {
        Opinion { marking, about: proposal, stance: Stance::Support, text: Some(self.to_text()) }
    }

    fn to_text(&self) -> String {
        let [begin, by, end] = NOTE;
        let deadline = self.reply_by.map(|day| format!("{by}{day}{end}")).unwrap_or_default();
        format!("{begin}{deadline}\n\n{}", self.text).trim_end().to_owned()
    }
}

impl Purpose {
    /// Reads the `purpose` of a request, a grant or terms.
    pub fn from_text(text: &str) -> Self {
        let named = IntendedUse::ALL.into_iter().find_map(|it| Some((Some(it), text.strip_prefix(beginning(it))?)));
        let (intended_use, text) = named.unwrap_or((None, text));
        Self { intended_use, text: text.to_owned() }
    }

    /// The `purpose` in documents. An empty text stays empty, so that the document's check refuses it.
    pub fn to_text(&self) -> String {
        let named = self.intended_use.filter(|_| !self.text.trim().is_empty());
        format!("{}{}", named.map_or("", beginning), self.text)
    }
}

const fn beginning(intended_use: IntendedUse) -> &'static str {
    match intended_use {
        IntendedUse::Lead => "[Use: as a lead only, not in proceedings] ",
        IntendedUse::Proceedings => "[Use: in proceedings] ",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::document::{Document, DocumentVersion, Title};
    use crate::records::marking::Tier;

    fn opinion(stance: Stance, text: &str) -> Document {
        let (marking, about) = (Marking::originator_only(Tier::Official), "FR-P-8K3M9QXT2V4N6R7W".parse().unwrap());
        Document::Opinion(Opinion { marking, about, stance, text: Some(text.to_owned()) })
    }

    #[test]
    fn requests_and_refusals_are_opinions_in_the_first_version() {
        let line = "Request for delisting CW-2026-0001, received on 2026-12-01, to be answered by 2027-03-01.";
        let request = Title::DelistingRequest { entry: "CW-2026-0001".parse().unwrap() };
        let refusal = Title::DelistingRefusal { request: "DE-O-8K3M9QXT2V4N6R7W".parse().unwrap() };
        for (stance, text, title) in [
            (Stance::Question, line.to_owned(), request.clone()),
            (Stance::Question, format!("{line}\n\nA lawyer writes.\n\nIn French."), request),
            (Stance::Support, "The request for delisting DE-O-8K3M9QXT2V4N6R7W is refused.\n\nNo.".to_owned(), refusal),
        ] {
            let stored = opinion(stance, &text);
            assert_eq!(stored.title(), format!("{stance} on FR-P-8K3M9QXT2V4N6R7W"));
            assert_eq!((stored.title_code(), stored.read_body().title_code()), (title.clone(), title));
            let upgraded = stored.clone().upgraded();
            assert_eq!((stored.version(), upgraded.version()), (DocumentVersion::FIRST, DocumentVersion::SECOND));
            assert_eq!(stored.read_body().upgraded(), upgraded.read_body());
        }
    }

    #[test]
    fn other_opinions_stay_opinions() {
        for text in [
            "On what does paragraph 3 rest?",
            "Request for delisting CW-2026-0001",
            "Request for delisting CW-2026-0001, received on 2026-13-01, to be answered by 2027-03-01.",
            "Request for delisting CW-2026-0001, received on 20261201, to be answered by 2027-03-01.",
            "Request for delisting FR-P-8K3M9QXT2V4N6R7W, received on 2026-12-01, to be answered by 2027-03-01.",
            "> Request for delisting CW-2026-0001, received on 2026-12-01, to be answered by 2027-03-01.",
            "The request for delisting CW-2026-0001 is refused.",
        ] {
            let opinion = opinion(Stance::Question, text);
            assert_eq!(opinion.clone().upgraded(), opinion, "{text}");
        }
    }

    #[test]
    fn a_covering_note_is_an_opinion_with_a_fixed_first_line() {
        let note_in = |stance, text| match opinion(stance, text) {
            Document::Opinion(opinion) => opinion.covering_note(),
            _ => None,
        };
        for (reply_by, text, written) in [
            (day("2027-01-20").ok(), "Six.", "Covering note. Replies are requested by 2027-01-20.\n\nSix."),
            (day("2027-01-20").ok(), "", "Covering note. Replies are requested by 2027-01-20."),
            (None, "Six.", "Covering note.\n\nSix."),
        ] {
            let note = CoveringNote::new(reply_by, text).unwrap();
            assert_eq!(note.to_text(), written);
            assert_eq!(note_in(Stance::Support, written), Some(note));
            assert_eq!(note_in(Stance::Concern, written), None);
        }
        for other in
            ["Covering note", "Covering note. It lacks a page.", "Covering note. Replies are requested by May."]
        {
            assert_eq!(note_in(Stance::Support, other), None, "{other}");
        }
    }

    #[test]
    fn the_use_is_a_fixed_beginning_of_the_purpose() {
        for (intended_use, written) in [
            (None, "a trial"),
            (Some(IntendedUse::Lead), "[Use: as a lead only, not in proceedings] a trial"),
            (Some(IntendedUse::Proceedings), "[Use: in proceedings] a trial"),
        ] {
            let purpose = Purpose { intended_use, text: "a trial".to_owned() };
            assert_eq!(purpose.to_text(), written);
            assert_eq!(Purpose::from_text(written), purpose);
        }
        assert_eq!(Purpose::from_text(" ").with_use(Some(IntendedUse::Lead)).to_text(), " ");
    }
}
