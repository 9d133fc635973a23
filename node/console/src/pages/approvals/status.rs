//! The state of an approval, who asked for it, and its marking.

use comity_client::answer::Approval;
use comity_core::SpiffeId;
use comity_proto::v1;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::visit::Visit;

pub(crate) fn state(language: Language, approval: &Approval) -> Cell {
    let words = Words::of(language);
    let (text, tone) = match approval.state.as_str() {
        "pending" => (words.pending, Tone::Waiting),
        "running" => (words.running, Tone::Waiting),
        "done" => (words.done, Tone::Calm),
        "refused" if is_taken_back(approval) => (words.taken_back, Tone::Calm),
        "refused" => (words.refused, Tone::Alarm),
        "failed" => (words.failed, Tone::Alarm),
        "expired" => (words.expired, Tone::Alarm),
        other => return Cell::from(other),
    };
    Cell::tag(text, tone)
}

/// Whether the author took the request back.
pub(crate) fn is_taken_back(approval: &Approval) -> bool {
    let people = approval.author.parse::<SpiffeId>().ok().zip(approval.decided_by.parse().ok());
    people.is_some_and(|(author, decided_by)| author.is_same_person(&decided_by))
}

/// Whether this person asked for it, in any role. Nobody approves their own requests.
pub(crate) fn is_own(visit: &Visit, approval: &Approval) -> bool {
    approval.author.parse::<SpiffeId>().is_ok_and(|author| author.is_same_person(visit.node().caller()))
}

/// The marking line of the record that an approval names. Empty if it names none.
pub(crate) fn banner(approval: &v1::Approval) -> String {
    approval.act.as_ref().map(|act| act.banner.clone()).unwrap_or_default()
}
