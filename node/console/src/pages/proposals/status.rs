//! The status of a proposal, in words.

use comity_client::answer::{ProposalStatus, Record, RecordState};

use crate::ballot_outcome;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::texts::{fill, texts};

texts! { struct Words {
    draft: "draft", "projet";
    shared: "shared with partners", "partagée avec des partenaires";
    received: "from {}", "de {}";
    tabled: "tabled", "déposée";
    tabled_amendment: "tabled as an amendment of {}", "déposée comme modification de {}";
    adopted: "adopted as {}", "adoptée sous le numéro {}";
    adopted_amendment: "adopted as an amendment of {}", "adoptée comme modification de {}";
    rejected: "rejected", "rejetée";
    ballot_withdrawn: "ballot withdrawn", "scrutin retiré";
    not_adopted: "not adopted", "non adoptée";
    withdrawn: "withdrawn", "retirée";
    recalled: "recalled", "rappelée";
    unknown: "unknown", "inconnu";
    both: "{}: {}", "{} : {}";
} }

pub(super) fn status_cell(language: Language, record: &Record, status: &ProposalStatus) -> Cell {
    let words = Words::of(language);
    let received = fill(words.received, &[language.member(record.originator.as_str())]);
    let mut note = String::new();
    let (text, tone) = match status {
        ProposalStatus::Received => return Cell::from(received),
        ProposalStatus::Draft => (words.draft.to_owned(), Tone::Waiting),
        ProposalStatus::Shared => (words.shared.to_owned(), Tone::Waiting),
        ProposalStatus::Tabled { amends: None, .. } => (words.tabled.to_owned(), Tone::Waiting),
        ProposalStatus::Tabled { amends: Some(entry), .. } => {
            (fill(words.tabled_amendment, &[&entry.to_string()]), Tone::Waiting)
        }
        ProposalStatus::Adopted { entry, is_amendment, .. } => {
            let text = if *is_amendment { words.adopted_amendment } else { words.adopted };
            (fill(text, &[&entry.to_string()]), Tone::Calm)
        }
        ProposalStatus::Rejected { reason, .. } => {
            note = ballot_outcome::of_coded(language, reason);
            (words.rejected.to_owned(), Tone::Alarm)
        }
        ProposalStatus::BallotWithdrawn { .. } => (words.ballot_withdrawn.to_owned(), Tone::Calm),
        ProposalStatus::NotAdopted => (words.not_adopted.to_owned(), Tone::Calm),
        ProposalStatus::Withdrawn => (words.withdrawn.to_owned(), Tone::Calm),
        ProposalStatus::Recalled => (words.recalled.to_owned(), Tone::Alarm),
        ProposalStatus::Unknown => (words.unknown.to_owned(), Tone::Calm),
    };
    let text = if record.state == RecordState::Received { fill(words.both, &[&received, &text]) } else { text };
    Cell::tag(text, tone).note(note)
}
