//! Lists of members in text.

use comity_core::MemberId;

/// `FR, DE`
pub(crate) fn joined(members: &[MemberId], separator: &str) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(separator)
}
