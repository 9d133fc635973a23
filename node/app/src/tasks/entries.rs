//! The tasks of entries, of this member's measures, and of gaps.

use comity_core::gaps::Gap;
use comity_core::list::{Entry, EntryStatus, ListState, Measure};
use comity_core::task::{Deadline, TaskKind, Tick};

use crate::error::AppError;
use crate::tasks::item::{Item, Name};
use crate::tasks::rooms::{Asking, Rooms};

/// More entries of one kind are one task.
const SEPARATE_MAX: usize = 5;
/// How many measures a task describes.
const MEASURES_MAX: usize = 5;

impl Rooms {
    pub(super) async fn own_entries(&self, of: &Asking<'_>) -> Result<Vec<Item>, AppError> {
        let items = (self.agreed_list.consensus())
            .read(|list| list.entries_after(None).filter_map(|entry| measures_to_end(list, entry, of)).collect());
        self.with_ticks(Tick::MeasureKept, of, items).await
    }

    /// This member's entries that still name the subject of an annulled one.
    pub(super) async fn annulled_names(&self) -> Result<Vec<Item>, AppError> {
        let found = self.ballots.naming_annulled(true).await?;
        Ok(self.agreed_list.consensus().read(|list| {
            let items = found.iter().map(|(entry, annulled)| Item {
                keys: annulled.iter().map(|annulled| format!("amend/{entry}/{annulled}")).collect(),
                name: Name::of_entry(list, entry),
                ..Item::new(TaskKind::RemoveAnnulledName { entry: entry.clone() }, entry)
            });
            items.collect()
        }))
    }

    /// The gaps of a kind are one task, but each is notified, so that an old one does not silence new ones.
    pub(super) async fn own_gaps(&self, of: &Asking<'_>) -> Result<Option<Vec<Item>>, AppError> {
        let item = |Gap { kind, entry, subject, id, .. }: Gap| {
            let item = Item::new(TaskKind::CloseGap { kind, entry: entry.clone() }, id);
            item.notified("gap").named(Name::Public(subject)).also_about(entry).grouped("", 1)
        };
        let gaps = self.official_lists.own_gaps(of.person, of.patience).await?;
        Ok(gaps.map(|gaps| gaps.into_iter().map(item).collect()))
    }
}

/// A delisting ends no national measure, so each member that has one gets a task.
fn measures_to_end(list: &ListState, entry: &Entry, of: &Asking) -> Option<Item> {
    let EntryStatus::Delisted { ground, at } = entry.status else { return None };
    let is_annulled = ground.annuls();
    let measures: Vec<Measure> = own_measures(entry, of).take(MEASURES_MAX).cloned().collect();
    if measures.is_empty() {
        return None;
    }
    let item = Item::new(TaskKind::EndMeasure { entry: entry.id.clone(), is_annulled, measures }, &entry.id);
    // A measure on somebody who should never have been listed is overdue from the annulment.
    let item = item.notified("end").due(is_annulled.then_some(Deadline::At(at)));
    Some(item.named(Name::of_entry(list, &entry.id)).grouped(is_annulled, SEPARATE_MAX))
}

/// This member's measures that are not over, and whose end it has not recorded.
fn own_measures<'a>(entry: &'a Entry, of: &'a Asking) -> impl Iterator<Item = &'a Measure> {
    let own = entry.unended().filter(|attached| attached.member == of.own).map(|attached| &attached.measure);
    own.filter(|measure| !measure.standing(None, of.now).is_over())
}
