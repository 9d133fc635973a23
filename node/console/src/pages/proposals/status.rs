//! The status of a proposal, in words.

use comity_client::answer::{ProposalStatus, Record, RecordState};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Tone};
use crate::list::ballot_outcome;

texts! { struct Words {
    draft: "draft", "projet";
    shared: "shared with partners", "partagée avec des partenaires";
    received: "received", "reçue";
    from: "from {}", "de la part {}";
    tabled: "tabled", "déposée";
    amendment: "as an amendment of {}", "comme modification de {}";
    adopted: "adopted", "adoptée";
    as_entry: "as {}", "sous le numéro {}";
    annulled: "annulled", "annulée";
    with_entry: "with {}", "avec {}";
    rejected: "rejected", "rejetée";
    ballot_withdrawn: "ballot withdrawn", "scrutin retiré";
    not_adopted: "not adopted", "non adoptée";
    withdrawn: "withdrawn", "retirée";
    recalled: "recalled", "rappelée";
    unknown: "unknown", "inconnu";
} }

pub(super) fn status_cell(language: Language, record: &Record, status: &ProposalStatus) -> Cell {
    let words = Words::of(language);
    // A list is filtered by the tag, so the tag has no number.
    let (text, tone) = match status {
        ProposalStatus::Received => (words.received, Tone::Active),
        ProposalStatus::Draft => (words.draft, Tone::Neutral),
        ProposalStatus::Shared => (words.shared, Tone::Active),
        ProposalStatus::Tabled { .. } => (words.tabled, Tone::Active),
        ProposalStatus::Adopted { .. } => (words.adopted, Tone::Calm),
        ProposalStatus::Annulled { .. } => (words.annulled, Tone::Removed),
        ProposalStatus::Rejected { .. } => (words.rejected, Tone::Alarm),
        ProposalStatus::BallotWithdrawn { .. } => (words.ballot_withdrawn, Tone::Neutral),
        ProposalStatus::NotAdopted => (words.not_adopted, Tone::Neutral),
        ProposalStatus::Withdrawn => (words.withdrawn, Tone::Neutral),
        ProposalStatus::Recalled => (words.recalled, Tone::Removed),
        ProposalStatus::Unknown => (words.unknown, Tone::Neutral),
    };
    let mut note = match status {
        ProposalStatus::Tabled { amends: Some(entry), .. }
        | ProposalStatus::Adopted { entry, is_amendment: true, .. } => fill(words.amendment, &[&entry.to_string()]),
        ProposalStatus::Adopted { entry, .. } => fill(words.as_entry, &[&entry.to_string()]),
        ProposalStatus::Annulled { entry, .. } => fill(words.with_entry, &[&entry.to_string()]),
        ProposalStatus::Rejected { reason, .. } => ballot_outcome::of_coded(language, reason),
        _ => String::new(),
    };
    if record.state == RecordState::Received {
        let code = record.originator.as_str();
        let state = if language == Language::French { language.of_state(code) } else { language.the(code) };
        let from = fill(words.from, &[&state]);
        note = if note.is_empty() { from } else { format!("{from}. {note}") };
    }
    Cell::tag(text, tone).note(note)
}
