//! The tasks of entries, of this member's measures, of official lists, and of gaps.

use std::collections::BTreeSet;

use comity_core::Timestamp;
use comity_core::list::{Delisting, Entry, EntryId, EntryStatus, ListState, Measure};
use comity_core::members::calendar::days_after;
use comity_core::messages::task::{Deadline, TaskKind, Tick};
use comity_core::official::gaps::Gap;
use comity_core::subjects::subject::SourceRecord;
use jiff::civil::Date;

use crate::error::AppError;
use crate::official_lists::status::ListStatus;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

/// How many days before it is due a review or the end of a measure is a task.
const SOON_DAYS: u32 = 30;
/// If more entries than this have the same kind of task, they are shown as one task.
const SEPARATE_MAX: usize = 5;
/// How many measures a task describes.
const MEASURES_MAX: usize = 5;

impl TaskServices {
    pub(super) async fn own_entries(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let soon = days_after(of.now, SOON_DAYS);
        let items = self.agreed_list.consensus().read(|list| {
            // Every member reviews the entries of one that no longer takes part.
            let others: BTreeSet<_> =
                list.roster().active().map(|it| it.row.member).filter(|it| *it != of.own).collect();
            let mut items = Vec::new();
            for entry in list.entries_after(None) {
                let is_to_review = entry.is_listed() && entry.review_due <= soon && !others.contains(&entry.proposer);
                let found = [
                    measures_to_end(list, entry, of),
                    expiring_measures(entry, of, soon),
                    is_to_review.then(|| review(entry)),
                ];
                items.extend(found.into_iter().flatten().map(|item| item.named(Name::of_entry(list, &entry.id))));
            }
            items
        });
        self.with_ticks(Tick::MeasureKept, of, items).await
    }

    /// This member's entries that still name the subject of an annulled one, in their last text or in earlier ones.
    pub(super) async fn annulled_names(&self) -> Result<Vec<Item>, AppError> {
        let found = self.ballots.reader.naming_annulled(true).await?;
        let earlier = self.ballots.reader.named_annulled_before().await?;
        Ok(self.agreed_list.consensus().read(|list| {
            let items = found.iter().map(|(entry, annulled)| Item {
                keys: annulled.iter().map(|annulled| format!("amend/{entry}/{annulled}")).collect(),
                name: Name::of_entry(list, entry),
                ..Item::new(TaskKind::RemoveAnnulledName { entry: entry.clone() }, entry)
            });
            let erasures = earlier.iter().map(|(entry, count)| Item {
                keys: [format!("erase-texts/{entry}/{count}")].into(),
                name: Name::of_entry(list, entry),
                ..Item::new(TaskKind::EraseEarlierTexts { entry: entry.clone() }, entry)
            });
            items.chain(erasures).collect()
        }))
    }

    pub(super) async fn stale_lists(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let item = |status: ListStatus| {
            let (due, list) = (status.stale_since(of.now)?, status.newest.list);
            let item = Item::new(TaskKind::ImportList { list: list.clone(), imported: status.imported }, list);
            Some(item.expiring("import", Deadline::At(due)))
        };
        Ok(self.official_lists.statuses().await?.into_iter().filter_map(item).collect())
    }

    /// The gaps of a kind are one task, but each is notified, so that an old one does not silence new ones.
    pub(super) async fn own_gaps(&self, of: &TaskQuery<'_>) -> Result<Option<Vec<Item>>, AppError> {
        let item = |Gap { kind, entry, subject, id, records, .. }: Gap| {
            let lists = records.into_iter().map(|record| record.list).collect();
            let item = Item::new(TaskKind::CloseGap { kind, entry, lists }, id);
            item.notified("gap").named(Name::Public(subject)).grouped("", 1)
        };
        let Some(tasks) = self.official_lists.own_tasks(of.person, of.patience).await? else { return Ok(None) };
        let mut items: Vec<Item> = tasks.gaps.into_iter().map(item).collect();
        self.agreed_list.consensus().read(|list| {
            items.extend(tasks.pairs.iter().filter_map(|(entry, pairs)| undecided_pairs(list, entry, pairs)));
        });
        Ok(Some(items))
    }
}

/// One task for an entry, which leads to its likeliest pair. Each pair is notified.
fn undecided_pairs(list: &ListState, entry: &EntryId, pairs: &[[SourceRecord; 2]]) -> Option<Item> {
    let [a, b] = pairs.first()?.clone();
    let item = Item {
        keys: pairs.iter().map(|[a, b]| format!("match/{a}={b}")).collect(),
        name: Name::of_entry(list, entry),
        ..Item::new(TaskKind::DecideMatch { entry: entry.clone(), a, b }, entry)
    };
    Some(item.grouped("", SEPARATE_MAX))
}

/// A delisting ends no national measure, so each member that has one gets a task.
fn measures_to_end(list: &ListState, entry: &Entry, of: &TaskQuery) -> Option<Item> {
    let EntryStatus::Delisted { ground, at } = entry.status else { return None };
    let is_annulled = ground.annuls();
    let measures: Vec<Measure> = own_measures(entry, of).take(MEASURES_MAX).cloned().collect();
    if measures.is_empty() {
        return None;
    }
    let item = Item::new(TaskKind::EndMeasure { entry: entry.id.clone(), is_annulled, measures }, &entry.id);
    // A measure on somebody who should never have been listed is overdue from the annulment.
    let last = Delisting::of(list, &entry.id)?.at;
    // Who has kept a measure after a delisting has not seen a later annulment.
    let tick_keys = vec![if last == at { entry.id.to_string() } else { format!("{}/annulled", entry.id) }];
    let item = Item { tick_keys, ..item };
    let item =
        item.notified(if last == at { "end" } else { "annulled" }).due(is_annulled.then_some(Deadline::At(last)));
    Some(item.grouped(is_annulled, SEPARATE_MAX))
}

/// The measures whose last day is before `soon`, and that no longer one of this member replaces.
fn expiring_measures(entry: &Entry, of: &TaskQuery, soon: Timestamp) -> Option<Item> {
    if !entry.is_listed() || entry.measures.iter().all(|attached| attached.measure.until.is_none()) {
        return None;
    }
    let is_replaced = |measure: &Measure, last: Date| {
        let mut longer = own_measures(entry, of).filter(|other| last_day(other).is_none_or(|other| other > last));
        longer.any(|other| measure.imposes.iter().all(|kind| other.imposes.contains(kind)))
    };
    let mut expiring: Vec<(Date, &Measure)> = own_measures(entry, of)
        .filter_map(|measure| Some((last_day(measure)?, measure)))
        .filter(|(last, measure)| Timestamp::end_of_day(*last) <= soon && !is_replaced(measure, *last))
        .collect();
    expiring.sort_by_key(|(last, _)| *last);
    let due = Deadline::Day(expiring.first()?.0);
    let measures = expiring.into_iter().take(MEASURES_MAX).map(|(_, measure)| measure.clone()).collect();
    let item = Item::new(TaskKind::MeasureExpires { entry: entry.id.clone(), measures }, &entry.id);
    Some(item.expiring("measure", due).grouped("", SEPARATE_MAX))
}

/// A measure until a month or a year lasts to the end of that.
fn last_day(measure: &Measure) -> Option<Date> {
    let until = measure.until?;
    let first = Date::new(until.year(), until.month().unwrap_or(12), until.day().unwrap_or(1)).ok()?;
    Some(if until.day().is_some() { first } else { first.last_of_month() })
}

fn review(entry: &Entry) -> Item {
    let item = Item::new(TaskKind::ReviewEntry { entry: entry.id.clone() }, &entry.id);
    item.expiring("review", Deadline::At(entry.review_due)).grouped("", SEPARATE_MAX).notified_with_group()
}

/// This member's measures that are not over, and whose end it has not recorded.
fn own_measures<'a>(entry: &'a Entry, of: &'a TaskQuery) -> impl Iterator<Item = &'a Measure> {
    let own = entry.unended().filter(|attached| attached.member == of.own).map(|attached| &attached.measure);
    own.filter(|measure| !measure.standing(None, of.now).is_over())
}
