//! Closes the gaps that a review has answered.

use std::collections::BTreeSet;

use crate::list::{ListState, Publication, PublishedEvent};
use crate::official::gaps::gap::{Gap, GapKind, Remedy};
use crate::values::edtf::PartialDate;

/// Removes the gaps that any member's review has closed. That an entry has no measure left includes that lists have
/// dropped it, so those gaps go, too. A review does not answer a removal that this node has imported on a later day.
pub fn close_reviewed(list: &ListState, gaps: &mut Vec<Gap>) {
    let since = |gap: &Gap| gap.since.max(gap.caused.map(PartialDate::of_day));
    gaps.retain(|gap| gap.remedy != Some(Remedy::Review) || !is_reviewed(list, gap, since(gap)));
    let bare = gaps.iter().filter(|gap| gap.kind == GapKind::NoMeasureLeft);
    let bare = BTreeSet::from_iter(bare.map(|gap| gap.entry.clone()));
    gaps.retain(|gap| gap.kind != GapKind::DelistedAtSource || !bare.contains(&gap.entry));
}

fn is_reviewed(list: &ListState, gap: &Gap, since: Option<PartialDate>) -> bool {
    let Some(entry) = gap.entry.as_ref().and_then(|id| list.entry(id)) else { return false };
    let leaves = entry.history.iter().rev().filter_map(|leaf| list.publication(*leaf));
    for Publication { event, list_time, .. } in leaves.filter_map(|bytes| Publication::from_bytes(bytes).ok()) {
        match (event, since) {
            (PublishedEvent::Reviewed { .. }, Some(day)) => return !day.is_after(list_time),
            (PublishedEvent::Reviewed { .. }, None) => return entry.has_no_measure_left(list_time),
            (PublishedEvent::MeasureEnded { .. } | PublishedEvent::MeasureAttached { .. }, None) => return false,
            _ => {}
        }
    }
    false
}
