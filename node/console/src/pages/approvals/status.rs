//! The state of an approval, as a tag.

use comity_client::answer::Approval;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};

pub(crate) fn state(language: Language, approval: &Approval) -> Cell {
    let words = Words::of(language);
    let (text, tone) = match approval.state.as_str() {
        "pending" => (words.pending, Tone::Waiting),
        "running" => (words.running, Tone::Waiting),
        "done" => (words.done, Tone::Calm),
        "refused" if approval.is_taken_back() => (words.taken_back, Tone::Calm),
        "refused" => (words.refused, Tone::Alarm),
        "failed" => (words.failed, Tone::Alarm),
        "expired" => (words.expired, Tone::Alarm),
        other => return Cell::from(other),
    };
    Cell::tag(text, tone)
}
