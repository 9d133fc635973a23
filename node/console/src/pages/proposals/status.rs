//! The status of a proposal, in words.

use comity_client::answer::{ProposalStatus, Record, RecordState};

use crate::ballot_outcome;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::texts::{fill, texts};

texts! { struct Words {
    draft: "draft", "projet";
    shared: "shared with partners", "partagée avec des partenaires";
    received: "received", "reçue";
    from: "from {}", "de la part {}";
    tabled: "tabled", "déposée";
    tabled_amendment: "tabled as an amendment of {}", "déposée comme modification de {}";
    adopted: "adopted as {}", "adoptée sous le numéro {}";
    adopted_amendment: "adopted as an amendment of {}", "adoptée comme modification de {}";
    annulled: "annulled with {}", "annulée avec {}";
    rejected: "rejected", "rejetée";
    ballot_withdrawn: "ballot withdrawn", "scrutin retiré";
    not_adopted: "not adopted", "non adoptée";
    withdrawn: "withdrawn", "retirée";
    recalled: "recalled", "rappelée";
    unknown: "unknown", "inconnu";
} }

pub(super) fn status_cell(language: Language, record: &Record, status: &ProposalStatus) -> Cell {
    let words = Words::of(language);
    let mut note = String::new();
    let (text, tone) = match status {
        ProposalStatus::Received => (words.received.to_owned(), Tone::Active),
        ProposalStatus::Draft => (words.draft.to_owned(), Tone::Neutral),
        ProposalStatus::Shared => (words.shared.to_owned(), Tone::Active),
        ProposalStatus::Tabled { amends: None, .. } => (words.tabled.to_owned(), Tone::Active),
        ProposalStatus::Tabled { amends: Some(entry), .. } => {
            (fill(words.tabled_amendment, &[&entry.to_string()]), Tone::Active)
        }
        ProposalStatus::Adopted { entry, is_amendment, .. } => {
            let text = if *is_amendment { words.adopted_amendment } else { words.adopted };
            (fill(text, &[&entry.to_string()]), Tone::Calm)
        }
        ProposalStatus::Annulled { entry, .. } => (fill(words.annulled, &[&entry.to_string()]), Tone::Removed),
        ProposalStatus::Rejected { reason, .. } => {
            note = ballot_outcome::of_coded(language, reason);
            (words.rejected.to_owned(), Tone::Alarm)
        }
        ProposalStatus::BallotWithdrawn { .. } => (words.ballot_withdrawn.to_owned(), Tone::Neutral),
        ProposalStatus::NotAdopted => (words.not_adopted.to_owned(), Tone::Neutral),
        ProposalStatus::Withdrawn => (words.withdrawn.to_owned(), Tone::Neutral),
        ProposalStatus::Recalled => (words.recalled.to_owned(), Tone::Removed),
        ProposalStatus::Unknown => (words.unknown.to_owned(), Tone::Neutral),
    };
    if record.state == RecordState::Received {
        let code = record.originator.as_str();
        let state = if language == Language::French { language.of_state(code) } else { language.the(code) };
        let from = fill(words.from, &[&state]);
        note = if note.is_empty() { from } else { format!("{from}. {note}") };
    }
    Cell::tag(text, tone).note(note)
}
