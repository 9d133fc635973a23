//! A correction at a source is two gaps: what is gone, and what has come. A draft for one of them closes both.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::official::gaps::{Gap, GapKind, Remedy};
use comity_core::values::code::Code as _;

/// The requested gaps, with the other halves of their corrections among the `open` ones. A gap can be returned twice.
pub(super) fn with_corrections(open: &[Gap], requested: &[Gap]) -> Vec<Gap> {
    let mut gaps = requested.to_vec();
    // An entry has one open amendment at a time, so its routine would otherwise wait for another ballot.
    let with_grounds = requested.iter().filter(|gap| gap.revision.concerns_grounds());
    let with_grounds: BTreeSet<_> = with_grounds.filter_map(|gap| gap.entry.as_ref()).collect();
    let of_those = open.iter().filter(|gap| gap.entry.as_ref().is_some_and(|entry| with_grounds.contains(entry)));
    gaps.extend(of_those.filter_map(routine_of));
    gaps.extend(of_details(open, &gaps));
    // Every amendment adds the posts of the entry's records, so the ones that they replace must go.
    let amended: BTreeSet<_> = requested.iter().filter_map(|gap| gap.entry.as_ref()).collect();
    let has_new_posts = |gap: &&Gap| gap.kind == GapKind::NewAtSource && gap.remedy == Some(Remedy::Amend);
    let is_amended = |gap: &&Gap| gap.entry.as_ref().is_some_and(|entry| amended.contains(entry));
    gaps.extend(open.iter().filter(has_new_posts).filter(is_amended).cloned());
    gaps.extend(of_sentences(open, &gaps));
    gaps
}

/// The part of a gap that a filter drafts as an amendment.
///
/// INVARIANT: that undoes no decision, and has no remarks or reasons, which can end the grounds of a listing.
pub(super) fn routine_of(gap: &Gap) -> Option<Gap> {
    match gap.kind {
        _ if gap.remedy == Some(Remedy::Reconsider) => None,
        _ if is_of_detail(gap) => Some(gap.clone()),
        GapKind::NewAtSource | GapKind::ChangedAtSource if gap.revision.has_routine() => {
            Some(Gap { revision: gap.revision.routine_part(), ..gap.clone() })
        }
        _ => None,
    }
}

/// Whether a draft can close a gap by adding or removing one detail.
pub(super) fn is_of_detail(gap: &Gap) -> bool {
    gap.kind == GapKind::MissingDetail || (gap.kind == GapKind::WithdrawnDetail && gap.remedy.is_some())
}

/// The other halves among details. A withdrawn detail is paired with what its record has instead. A new detail is
/// paired with a withdrawn one only if the record has withdrawn exactly one of that sort.
fn of_details<'a>(open: &'a [Gap], requested: &'a [Gap]) -> Vec<Gap> {
    let halves = |gap: &'a Gap| {
        let is_removed = gap.kind == GapKind::WithdrawnDetail;
        // What would undo a decision comes only with another such gap.
        let undoes = gap.remedy == Some(Remedy::Reconsider);
        let detail = gap.detail.as_ref().filter(|_| is_of_detail(gap));
        gap.records
            .iter()
            .filter_map(move |record| Some(((gap.entry.as_ref()?, record, detail?.code(), undoes), is_removed)))
    };
    let mut all = BTreeMap::<_, Vec<&Gap>>::new();
    for gap in open {
        halves(gap).for_each(|half| all.entry(half).or_default().push(gap));
    }
    let others = BTreeSet::from_iter(requested.iter().flat_map(halves)).into_iter();
    let others = others.filter_map(|(of, removed)| all.get(&(of, !removed)).filter(|it| removed || it.len() == 1));
    others.flatten().copied().cloned().collect()
}

/// The other halves among sentences. New posts are paired with the record's old posts, and new remarks and reasons with
/// the quotations of the old ones.
fn of_sentences(open: &[Gap], requested: &[Gap]) -> Vec<Gap> {
    let mut new = BTreeMap::<_, Vec<&Gap>>::new();
    for gap in requested.iter().filter(|gap| gap.kind == GapKind::NewAtSource) {
        new.entry((&gap.entry, &gap.records)).or_default().push(gap);
    }
    let mut halves = Vec::new();
    for old in open.iter().filter(|gap| gap.kind == GapKind::ChangedAtSource) {
        for new in new.get(&(&old.entry, &old.records)).into_iter().flatten() {
            // What would undo a decision comes only with another such gap.
            if old.remedy == Some(Remedy::Reconsider) && new.remedy != old.remedy {
                continue;
            }
            let revision = if new.revision.concerns_grounds() {
                old.revision.part_of_grounds()
            } else {
                old.revision.routine_part()
            };
            halves.extend((!revision.is_empty()).then(|| Gap { revision, ..old.clone() }));
        }
    }
    halves
}
