//! Says in words what a partner sees.

use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::parts::Cell;
use crate::permission::Permission;

/// A record, named by its kind. Policy officers and auditors may not see titles.
pub(super) fn record(language: Language, id: &str) -> Cell {
    let kind = id.parse::<RecordId>().map(|id| language.term("record", id.kind().as_str()));
    kind.map_or_else(|_| Cell::from(id), |kind| Cell::from(kind).note(id))
}

/// Describes a partner's view of a record whose text is not loaded. Read access to a proposal includes its assessment.
pub(crate) fn sees(language: Language, id: &str, level: &str) -> String {
    let is_proposal = id.parse::<RecordId>().is_ok_and(|id| id.kind() == RecordKind::Proposal);
    let of_proposal = language.known_term("sees_of_proposal", level).filter(|_| is_proposal);
    of_proposal.map_or_else(|| language.term("sees", level), str::to_owned)
}

/// The sentence for a partner without a policy.
pub(super) fn nothing(language: Language, party: &str) -> String {
    party.parse().map(|party| Permission::nothing(party).in_words(language)).unwrap_or_default()
}
