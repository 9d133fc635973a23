//! Finds the records that differ from a follower's mirror: among those that transactions have named, or among all.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, SpiffeId, Timestamp};

use crate::error::{AppError, InternalError};
use crate::records::mirror::Mirror;
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::{RecordFilter, RecordView};
use crate::records::{Position, ROWS_PER_PAGE};

/// The bytes in which a record reaches the follower. It has changed if they have.
pub type Encode = fn(ShownRecord) -> Vec<u8>;

/// The order in which a follower is told: what is gone, then own records and copies, each with its position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Order {
    Gone,
    Own(u64),
    Received(u64),
}

impl Order {
    fn of(record: &RecordView) -> Self {
        match record {
            RecordView::Own(own) => Self::Own(own.row.position),
            RecordView::Received(copy) => Self::Received(copy.position),
        }
    }
}

/// What one person's comparisons have found.
pub(super) struct Comparison {
    records: RecordReader,
    person: SpiffeId,
    encode: Encode,
    /// INVARIANT: it has only records that the person may see or was shown.
    differing: BTreeSet<(Order, RecordId)>,
    /// For each record, the visible ones that link to it. A link is shown only to those who may know of its target.
    linked_from: BTreeMap<RecordId, BTreeSet<RecordId>>,
    /// A struck draft names its batch only while the person may see the other records of that batch.
    struck: BTreeSet<RecordId>,
    next_expiry: Timestamp,
}

/// A comparison of all records, which is made page by page.
pub(super) struct Sweep {
    /// Where the next page begins. `None` after the last page.
    place: Option<Position>,
    /// The records of the mirror that no page has had so far.
    unseen: BTreeSet<RecordId>,
}

impl Sweep {
    pub(super) fn is_done(&self) -> bool {
        self.place.is_none() && self.unseen.is_empty()
    }
}

impl Comparison {
    pub(super) fn new(records: &RecordReader, person: &SpiffeId, encode: Encode) -> Self {
        Self {
            records: records.clone(),
            person: person.clone(),
            encode,
            differing: BTreeSet::new(),
            linked_from: BTreeMap::new(),
            struck: BTreeSet::new(),
            next_expiry: Timestamp::MAX,
        }
    }

    pub(super) fn has_found_any(&self) -> bool {
        !self.differing.is_empty()
    }

    /// The first records that differ. They stay until [`Self::remove_first`].
    pub(super) fn first_found(&self, count: usize) -> Vec<RecordId> {
        self.differing.iter().take(count).map(|(_, id)| *id).collect()
    }

    pub(super) fn remove_first(&mut self) {
        self.differing.pop_first();
    }

    /// Whether a copy has expired since it was compared.
    pub(super) fn has_expired(&self) -> bool {
        self.next_expiry <= comity_system::now()
    }

    /// Compares the records that transactions have named, and those whose appearance depends on them.
    pub(super) async fn compare_named(&mut self, mirror: &Mirror, named: &BTreeSet<RecordId>) -> Result<(), AppError> {
        if named.is_empty() {
            return Ok(());
        }
        let linking = named.iter().filter_map(|target| self.linked_from.get(target)).flatten();
        let affected: BTreeSet<RecordId> = named.iter().chain(linking).chain(&self.struck).copied().collect();
        let affected: Vec<RecordId> = affected.into_iter().collect();
        for ids in affected.chunks(ROWS_PER_PAGE) {
            self.compare_ids(mirror, ids).await?;
        }
        Ok(())
    }

    pub(super) fn begin_sweep(&mut self, mirror: &Mirror) -> Sweep {
        self.next_expiry = Timestamp::MAX;
        let unseen = mirror.shown().keys().chain(mirror.unexplained()).copied().collect();
        Sweep { place: Some(Position::RECEIVED), unseen }
    }

    /// Compares one more page.
    pub(super) async fn continue_sweep(&mut self, mirror: &Mirror, sweep: &mut Sweep) -> Result<(), AppError> {
        let Some(place) = sweep.place else {
            let unseen: Vec<RecordId> = std::iter::from_fn(|| sweep.unseen.pop_first()).take(ROWS_PER_PAGE).collect();
            return self.compare_ids(mirror, &unseen).await;
        };
        let rows = self.records.rows_without_parties(&self.person, &RecordFilter::default(), place).await?;
        sweep.place = match rows.last() {
            Some((last, _)) => Some(Position { below: Some(*last), ..place }),
            None => place.received.then_some(Position::OWN),
        };
        let records = rows.into_iter().map(|(_, record)| record).collect();
        for id in self.compare_shown(mirror, records).await? {
            sweep.unseen.remove(&id);
        }
        Ok(())
    }

    async fn compare_ids(&mut self, mirror: &Mirror, ids: &[RecordId]) -> Result<(), AppError> {
        let records = self.records.load_without_parties(&self.person, ids).await?;
        let shown = self.compare_shown(mirror, records).await?;
        let not_shown = ids.iter().copied().filter(|id| !shown.contains(id));
        for id in not_shown {
            self.struck.remove(&id);
            let is_late_recall = mirror.unexplained().contains(&id) && self.is_recalled(id).await?;
            if mirror.shown().contains_key(&id) || is_late_recall {
                self.differing.insert((Order::Gone, id));
            }
        }
        Ok(())
    }

    fn is_shown(&self, record: &RecordView) -> bool {
        !record.is_taken_back() && self.records.visibility.may_see_view(&self.person, record)
    }

    /// Compares those of the records that the person is shown, and returns their ids.
    async fn compare_shown(
        &mut self,
        mirror: &Mirror,
        mut records: Vec<RecordView>,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        records.retain(|record| self.is_shown(record));
        records.iter().for_each(|record| self.note_dependencies(record));
        let mut differing: BTreeMap<RecordId, Order> = records.iter().map(|it| (it.id(), Order::of(it))).collect();
        let ids = differing.keys().copied().collect();
        // A record that the follower lacks differs whatever it says.
        records.retain(|record| mirror.shown().contains_key(&record.id()));
        for shown in self.records.show_with_parties(&self.person, records).await? {
            let id = shown.id;
            if mirror.shown().get(&id) == Some(&self.records.tokens.digest(&(self.encode)(shown))) {
                differing.remove(&id);
            }
        }
        self.differing.extend(differing.into_iter().map(|(id, order)| (order, id)));
        Ok(ids)
    }

    /// Notes what can change the appearance of a record although no transaction names it.
    fn note_dependencies(&mut self, record: &RecordView) {
        for link in record.links() {
            if let LinkTarget::Record(target) = link {
                self.linked_from.entry(target).or_default().insert(record.id());
            }
        }
        match record {
            RecordView::Own(own) if own.is_struck => _ = self.struck.insert(own.row.id),
            RecordView::Own(own) => _ = self.struck.remove(&own.row.id),
            RecordView::Received(copy) => {
                self.next_expiry = self.next_expiry.min(copy.discover.until().unwrap_or(Timestamp::MAX));
            }
        }
    }

    /// Whether the person may know of a partner's recall of this record.
    pub(super) async fn is_recalled(&self, id: RecordId) -> Result<bool, AppError> {
        let mut recalls =
            self.records.store.received_recalls().list(Some(id), 1).await.map_err(InternalError::Store)?;
        recalls.retain(|recall| recall.record == id);
        Ok(!self.records.visibility.known_recalls(&self.person, recalls).await?.is_empty())
    }
}
