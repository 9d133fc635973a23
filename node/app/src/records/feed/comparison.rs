//! Finds the records that differ from a follower's mirror: among those that transactions have named, or among all.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, SpiffeId, Timestamp};

use crate::error::{AppError, InternalError};
use crate::records::mirror::Mirror;
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::{ReceivedCopy, RecordFilter, RecordView};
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

    pub(super) fn take_next(&mut self) -> Option<RecordId> {
        self.differing.pop_first().map(|(_, id)| id)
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
        let rows = self.records.rows_from(&self.person, &RecordFilter::default(), place).await?;
        sweep.place = match rows.last() {
            Some((last, _)) => Some(Position { below: Some(*last), ..place }),
            None => place.received.then_some(Position::OWN),
        };
        for (_, record) in rows {
            if self.is_shown(&record) {
                sweep.unseen.remove(&record.id());
                self.compare_shown(mirror, record).await?;
            }
        }
        Ok(())
    }

    async fn compare_ids(&mut self, mirror: &Mirror, ids: &[RecordId]) -> Result<(), AppError> {
        let mut not_shown: BTreeSet<RecordId> = ids.iter().copied().collect();
        for record in self.load(ids).await? {
            if self.is_shown(&record) {
                not_shown.remove(&record.id());
                self.compare_shown(mirror, record).await?;
            }
        }
        for id in not_shown {
            self.struck.remove(&id);
            let is_late_recall = mirror.unexplained().contains(&id) && self.is_recalled(id).await?;
            if mirror.shown().contains_key(&id) || is_late_recall {
                self.differing.insert((Order::Gone, id));
            }
        }
        Ok(())
    }

    /// Loads these own records and copies, and skips the ids that do not exist.
    async fn load(&self, ids: &[RecordId]) -> Result<Vec<RecordView>, AppError> {
        let store = &self.records.store;
        let rows = store.records().get_many(ids).await.map_err(InternalError::Store)?;
        let own = self.records.own_all(&self.person, rows).await?;
        let mut found: Vec<RecordView> = own.into_iter().map(|own| RecordView::Own(Box::new(own))).collect();
        for copy in store.copies().get_many(ids).await.map_err(InternalError::Store)? {
            found.push(RecordView::Received(Box::new(ReceivedCopy::read(copy)?)));
        }
        Ok(found)
    }

    fn is_shown(&self, record: &RecordView) -> bool {
        !record.is_taken_back() && self.records.visibility.may_see_view(&self.person, record)
    }

    async fn compare_shown(&mut self, mirror: &Mirror, record: RecordView) -> Result<(), AppError> {
        self.note_dependencies(&record);
        let id = record.id();
        let order = match &record {
            RecordView::Own(own) => Order::Own(own.row.position),
            RecordView::Received(copy) => Order::Received(copy.position),
        };
        let differs = match mirror.shown().get(&id) {
            Some(had) => self.digest_of(record).await? != Some(*had),
            None => true,
        };
        if differs {
            self.differing.insert((order, id));
        }
        Ok(())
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

    /// The digest of a record as the person sees it. `None` if the record has just become hidden.
    async fn digest_of(&self, record: RecordView) -> Result<Option<u64>, AppError> {
        match self.records.show(&self.person, record).await {
            Ok(shown) => Ok(Some(self.records.tokens.digest(&(self.encode)(shown)))),
            Err(AppError::NotFound(_)) => Ok(None),
            Err(error) => Err(error),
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
