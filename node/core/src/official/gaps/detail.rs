//! Finds details that official lists have and that are missing in an entry's text.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::EntryId;
use crate::members::member::MemberId;
use crate::official::designation::Designation;
use crate::official::gaps::fact::{Fact, Facts};
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::history::History;
use crate::official::gaps::quote::quotes;
use crate::official::gaps::removed::RemovedDetails;
use crate::official::gaps::revision::{Edit, Revision};
use crate::official::gaps::union::{SourcedMissingDetail, unite};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{Slug, SourceRecord};
use crate::values::timestamp::Timestamp;

/// The missing details of an entry: names, birth dates, nationalities, identifiers, addresses and reasons. Details that do not fit into
/// the text are left out, and so are reasons with an `unweighed` sentence, which has a gap of its own. `whose` is as in
/// [`Survey`](crate::official::gaps::Survey).
pub(super) fn missing_details(
    entry: &EntryId,
    part: &PublicPart,
    histories: &[History],
    whose: &BTreeMap<Slug, MemberId>,
    removed: &RemovedDetails,
    unweighed: &[Fact],
) -> Vec<Gap> {
    let designations = Vec::from_iter(histories.iter().filter_map(History::live).cloned());
    let details = unite(&mut part.subject.clone(), &designations, &|_| true);
    let reasons = quotes(&designations).into_iter().filter(|quote| quote.is_missing_in(&part.statement_of_case));
    let gap = |found: SourcedMissingDetail| {
        let decided = removed.objection_to(&found.facts);
        let id = id_of(entry, &found);
        let what = format!("{}{}", found.detail, decided.unwrap_or_default());
        Gap {
            members: members(whose, &found.records),
            remedy: decided.map(|_| Remedy::Reconsider),
            caused: offered_since(&found, histories),
            records: found.records,
            detail: Some(found.detail),
            ..Gap::of_entry(GapKind::MissingDetail, id, entry, part.subject.primary_name(), what)
        }
    };
    let mut gaps: Vec<Gap> = details.into_iter().map(gap).collect();
    for quote in reasons {
        let revision = Revision { routine: vec![Edit::Quote(quote.quotation())], of_grounds: Vec::new() };
        let found = quote.into_missing_detail();
        if !found.facts.iter().any(|fact| unweighed.iter().any(|new| new.is(fact))) {
            gaps.push(Gap { revision, ..gap(found) });
        }
    }
    gaps
}

/// Since which import some record has had a detail without a break.
fn offered_since(found: &SourcedMissingDetail, histories: &[History]) -> Option<Timestamp> {
    let has_it = |it: &Designation| found.facts.first().is_some_and(|fact| Facts::of_record(it).has(fact));
    let offering = histories.iter().filter(|history| found.records.contains(history.record()));
    offering.map(|history| history.since(has_it).imported).min()
}

/// The id of the gap for a missing detail.
pub(super) fn id_of(entry: &EntryId, found: &SourcedMissingDetail) -> GapId {
    GapId::of(GapKind::MissingDetail, &[&entry.to_string(), found.detail.parts().0, &found.key])
}

fn members(whose: &BTreeMap<Slug, MemberId>, records: &[SourceRecord]) -> BTreeSet<MemberId> {
    records.iter().filter_map(|record| whose.get(&record.list)).copied().collect()
}
