//! Finds details that official lists have and that are missing in an entry's text.

use std::collections::{BTreeMap, BTreeSet};

use crate::designation::Designation;
use crate::gaps::gap::{Gap, GapId, GapKind};
use crate::gaps::quote::{Quote, quotes};
use crate::gaps::union::{Found, unite};
use crate::list::EntryId;
use crate::member::MemberId;
use crate::proposal::PublicPart;
use crate::subject::{Slug, SourceRecord};

/// The missing details of an entry: names, birth dates, nationalities, identifiers, addresses and reasons. Details that do not fit into
/// the text are left out. `designations` must be those of the subject that are on their lists now. `whose` is as in
/// [`Survey`](crate::gaps::Survey).
pub fn missing_details(
    entry: &EntryId,
    part: &PublicPart,
    designations: &[Designation],
    whose: &BTreeMap<Slug, MemberId>,
) -> Vec<Gap> {
    let mut subject = part.subject.clone();
    let details = unite(&mut subject, designations, &|_| true);
    let reasons = quotes(designations).into_iter().filter(|quote| quote.is_missing_in(&part.statement_of_case));
    let gap = |found: Found| {
        let (id, what) = (id_of(entry, &found), found.detail.to_string());
        Gap {
            members: members(whose, &found.records),
            records: found.records,
            detail: Some(found.detail),
            ..Gap::of_entry(GapKind::MissingDetail, id, entry, part.subject.primary_name(), what)
        }
    };
    details.into_iter().chain(reasons.map(Quote::into_found)).map(gap).collect()
}

/// The id of the gap for a missing detail.
pub(super) fn id_of(entry: &EntryId, found: &Found) -> GapId {
    GapId::of(GapKind::MissingDetail, &[&entry.to_string(), found.detail.parts().0, &found.key])
}

fn members(whose: &BTreeMap<Slug, MemberId>, records: &[SourceRecord]) -> BTreeSet<MemberId> {
    records.iter().filter_map(|record| whose.get(&record.list)).copied().collect()
}
