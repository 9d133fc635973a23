//! The access log stays for ever, so of what a caller has typed it gets only ids, and never a name.

use comity_core::list::EntryId;
use comity_core::subjects::subject::SourceRecord;
use comity_core::{MemberId, RecordId};

/// Whether a text has the form of the id of a record, an entry, a party, an approval, a ballot or an official record.
pub(crate) fn is_id(text: &str) -> bool {
    let is_approval = text
        .strip_prefix("A-")
        .is_some_and(|rest| rest.len() == 8 && rest.bytes().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit()));
    let is_ballot = text.len() >= 10 && text.bytes().all(|c| c.is_ascii_hexdigit());
    let is_official = text.parse::<SourceRecord>().is_ok_and(|it| it.id.contains(|c: char| c.is_ascii_digit()));
    let is_own =
        text.parse::<RecordId>().is_ok() || text.parse::<EntryId>().is_ok() || text.parse::<MemberId>().is_ok();
    is_approval || is_ballot || is_official || is_own
}
