//! The status of an approval, as a tag.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::messages::reason::Reason;

use super::words::Words;
use crate::language::Language;
use crate::layout::parts::{Cell, Tone};

pub(crate) fn state(language: Language, approval: &Approval) -> Cell {
    let words = Words::of(language);
    if approval.has_lapsed() {
        return Cell::tag(words.lapsed, Tone::Neutral).note(cause_of_lapse(language, approval));
    }
    let (text, tone) = match approval.state {
        ApprovalState::Pending => (words.pending, Tone::Waiting),
        ApprovalState::Running => (words.running, Tone::Waiting),
        ApprovalState::Done if approval.set.as_ref().is_some_and(|set| set.done < set.items) => {
            (words.partly_done, Tone::Waiting)
        }
        ApprovalState::Done => (words.done, Tone::Calm),
        ApprovalState::Refused if approval.is_withdrawn() => (words.withdrawn, Tone::Neutral),
        ApprovalState::Refused => (words.refused, Tone::Alarm),
        ApprovalState::Failed => (words.failed, Tone::Alarm),
        ApprovalState::Expired => (words.expired, Tone::Neutral),
        ApprovalState::Unknown => (words.unknown, Tone::Waiting),
    };
    Cell::tag(text, tone)
}

/// Empty unless it can no longer be approved, for a reason that this console knows.
pub(crate) fn cause_of_lapse(language: Language, approval: &Approval) -> &'static str {
    match approval.lapse_reason.parse() {
        // The sentence for a refused form says "since you opened it".
        Ok(Reason::VersionChanged) => Words::of(language).changed_since_request,
        Ok(reason) => language.reason(reason),
        Err(_) => "",
    }
}
