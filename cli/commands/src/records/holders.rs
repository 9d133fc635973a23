//! Who has a record, in words.

use comity_client::answer::{AccessLevel, Holder, Record};
use comity_core::sharing::holder::HolderState;

use crate::input::time_argument;

pub(crate) const MAY_BE_INCOMPLETE: &str = "this may be incomplete, because this node's database has lost what was \
    sent after its backup: see comity recall lost";

pub(super) const UNKNOWN_HOLDERS: &str = "this node's database has had a loss, so a suspended or expelled \
    party may hold the record unknown to it: use  comity recall take-back RECORD --from PARTY";

/// One line for each copy of an own record.
pub(super) fn lines(record: &Record) -> impl Iterator<Item = String> {
    let line = |holder: &Holder| {
        let version = if holder.version == record.etag {
            "this version".to_owned()
        } else if holder.is_lost_version {
            format!("a version that this node's database has lost ({:.8})", holder.version.to_string())
        } else {
            format!("the earlier version {:.8}", holder.version.to_string())
        };
        let since = time_argument::local(holder.since);
        let view = view_in_words(holder.view);
        format!("{}: {view} of {version}, since {since}; {}", holder.party, state_in_words(holder.state))
    };
    record.held_by.iter().map(line).chain(record.held_by_may_be_incomplete.then(|| MAY_BE_INCOMPLETE.to_owned()))
}

pub(crate) const fn view_in_words(view: AccessLevel) -> &'static str {
    match view {
        AccessLevel::Discover => "existence",
        AccessLevel::Read => "text",
        AccessLevel::ReadSources => "text and sources",
        AccessLevel::Nothing | AccessLevel::Unknown => "an unknown view",
    }
}

pub(crate) const fn state_in_words(state: HolderState) -> &'static str {
    match state {
        HolderState::Acknowledged => "acknowledged",
        HolderState::Sent => "sent, not acknowledged",
        HolderState::Retracting => "still holds it: the retraction is not acknowledged",
        HolderState::Retained => "a copy remains after the recall",
        HolderState::Unknown => "unknown",
    }
}
