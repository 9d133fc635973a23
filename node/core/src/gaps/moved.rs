//! Finds the measures whose list has moved the subject to another programme.

use std::collections::BTreeSet;

use crate::edtf::PartialDate;
use crate::gaps::gap::{Gap, GapId, GapKind};
use crate::gaps::history::{History, RecordText};
use crate::gaps::own_record::{compared_records, is_under, removal_of};
use crate::list::{Entry, Measure};
use crate::proposal::PublicPart;
use crate::subject::{Programme, SourceRecord};

/// The programmes of a measure that its list had for the subject, and has no more. It stands on the live `records`.
/// A programme that a member has named in its own words is never lost.
pub fn lost_programmes(
    measure: &Measure,
    part: &PublicPart,
    records: &[SourceRecord],
    histories: &[History],
) -> BTreeSet<String> {
    let present = present(records, histories);
    if present.is_empty() {
        return BTreeSet::new();
    }
    let of_list = histories.iter().filter(|it| records.iter().any(|record| record.list == it.record().list));
    let former = of_list.flat_map(History::texts).flat_map(|text| &text.designation.subject.programmes);
    // The entry's text knows the programmes from before this node's first import.
    let adopted = part.subject.programmes.iter().filter(|it| present.iter().any(|now| now.authority == it.authority));
    let is_lost =
        |code: &&String| is_under(measure, code) && !present.iter().any(|it| it.code.eq_ignore_ascii_case(code));
    former.chain(adopted).map(|it| &it.code).filter(is_lost).cloned().collect()
}

/// The gap of those of a member's `measures` that have lost a programme. `basis` is from
/// [`Survey::measures_of`](crate::gaps::Survey::measures_of).
pub(super) fn moved_programme(
    entry: &Entry,
    part: &PublicPart,
    basis: &Gap,
    histories: &[History],
    measures: &[&Measure],
) -> Option<Gap> {
    let member = *basis.members.first()?;
    let mut lost = BTreeSet::new();
    let mut records = Vec::new();
    let mut removals = Vec::new();
    for measure in measures {
        let compared = compared_records(measure, measures, &basis.records, histories);
        let programmes = lost_programmes(measure, part, &compared, histories);
        if !programmes.is_empty() {
            lost.extend(programmes);
            records.extend(compared);
            removals.extend(removal_of(measure, &basis.records, histories).map(|(_, day)| day));
        }
    }
    if lost.is_empty() {
        return None;
    }
    let since = removals.into_iter().chain(moved_on(&lost, &records, histories)).max();
    let caused = moves(&lost, &records, histories).map(|text| text.imported).max();
    let present = BTreeSet::from_iter(present(&records, histories).into_iter().map(|it| it.code.clone()));
    let [lost, present] = [lost, present].map(|codes| Vec::from_iter(codes).join(", "));
    let what = format!("{member}'s measure is under {lost}, and its list now has the subject under {present}");
    let id = GapId::of(GapKind::MovedProgramme, &[&entry.id.to_string(), member.as_str(), &lost, &present]);
    Some(Gap {
        records: basis.records.iter().filter(|record| records.contains(record)).cloned().collect(),
        members: basis.members.clone(),
        since,
        caused,
        ..Gap::of_entry(GapKind::MovedProgramme, id, &entry.id, &basis.subject, what)
    })
}

/// The date of the snapshot since which the live `records` have none of the `lost` programmes.
pub fn moved_on(lost: &BTreeSet<String>, records: &[SourceRecord], histories: &[History]) -> Option<PartialDate> {
    moves(lost, records, histories).map(|text| text.day).max()
}

fn moves<'a>(
    lost: &'a BTreeSet<String>,
    records: &'a [SourceRecord],
    histories: &'a [History],
) -> impl Iterator<Item = &'a RecordText> {
    let is_moved = |text: &&RecordText| text.designation.subject.programmes.iter().all(|it| !lost.contains(&it.code));
    let live = histories.iter().filter(|it| !lost.is_empty() && records.contains(it.record()));
    live.filter_map(move |it| it.texts().rev().take_while(is_moved).last())
}

fn present<'a>(records: &[SourceRecord], histories: &'a [History]) -> Vec<&'a Programme> {
    let live = histories.iter().filter(|it| records.contains(it.record()));
    live.flat_map(|it| &it.last.designation.subject.programmes).collect()
}
