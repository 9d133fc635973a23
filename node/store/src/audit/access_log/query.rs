//! Reads the log in order, or searches it.

use std::collections::BTreeSet;
use std::ops::Range;

use comity_core::Timestamp;
use comity_core::audit::access::AccessRecord;

use crate::audit::access_log::filter::{AccessFilter, Order};
use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::index::{self, Key, KeyRange, SearchKeys};
use crate::audit::access_log::leaves;
use crate::audit::access_log::types::{AccessLogError, StoredLeaf};
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::sql_int;
use crate::database::sql::Builder;
use crate::error::StoreError;

/// How many leaves are read at a time. The record of a released page can have several hundred kilobytes.
const STEP_LEAVES: usize = 64;
/// How many runs are searched at a time.
const STEP_RUNS: usize = 64;

/// The result of a search that may have ended before its range did.
#[derive(Debug)]
pub struct FoundLeaves {
    pub leaves: Vec<StoredLeaf>,
    /// Whether a limit has ended the search, so that leaves beyond the last one may match.
    pub is_full: bool,
}

impl AccessLog {
    /// Leaves in order, from number `from` on.
    #[boxed]
    pub async fn leaves(&self, from: u64, limit: usize) -> Result<Vec<StoredLeaf>, AccessLogError> {
        Ok(leaves::page(&mut self.inner.database.read().await?, from, limit).await?)
    }

    /// The same, but fewer if their records would have more than `max_bytes`.
    #[boxed]
    pub async fn leaves_within(
        &self,
        from: u64,
        limit: usize,
        max_bytes: u64,
    ) -> Result<Vec<StoredLeaf>, AccessLogError> {
        Ok(leaves::within(&mut self.inner.database.read().await?, from, limit, max_bytes).await?)
    }

    /// The first `limit` leaves in a range that match a filter, in the given order. A leaf that cannot be read counts as a match, so that
    /// the caller can report it.
    #[boxed]
    pub async fn query(
        &self,
        filter: &AccessFilter,
        order: Order,
        stretch: Range<u64>,
        limit: usize,
    ) -> Result<Vec<StoredLeaf>, AccessLogError> {
        Ok(self.query_within(filter, order, stretch, limit, usize::MAX).await?.leaves)
    }

    /// Like [`Self::query`], but it also ends soon after the records of its leaves have `full_bytes`.
    #[boxed]
    pub async fn query_within(
        &self,
        filter: &AccessFilter,
        order: Order,
        stretch: Range<u64>,
        limit: usize,
        full_bytes: usize,
    ) -> Result<FoundLeaves, AccessLogError> {
        let connection = self.inner.database.read().await?;
        let mut search = Search { connection, filter, order, limit, bytes_left: full_bytes, found: Vec::new() };
        if *filter == AccessFilter::default() {
            // INVARIANT: a changed search index does not hide leaves here.
            search.scan(stretch).await?;
            return Ok(search.finish());
        }
        let indexed = index::searchable(&mut search.connection).await?;
        let runs = stretch.start..stretch.end.min(indexed);
        let rest = stretch.start.max(indexed)..stretch.end;
        match order {
            Order::OldestFirst => {
                search.runs(runs).await?;
                search.scan(rest).await?;
            }
            Order::NewestFirst => {
                search.scan(rest).await?;
                search.runs(runs).await?;
            }
        }
        Ok(search.finish())
    }

    /// The first leaf of a time or later. Leaves are in the order in which they were written, which can differ a little from the order of
    /// their times. So later leaves can have earlier times.
    #[boxed]
    pub async fn first_since(&self, since: Timestamp) -> Result<Option<u64>, AccessLogError> {
        let filter = AccessFilter { since: Some(since), ..AccessFilter::default() };
        let found = self.query(&filter, Order::OldestFirst, 0..self.head().size, 1).await?;
        Ok(found.first().map(|leaf| leaf.n))
    }

    /// The last leaf of a time or earlier.
    #[boxed]
    pub async fn last_until(&self, until: Timestamp) -> Result<Option<u64>, AccessLogError> {
        let filter = AccessFilter { until: Some(until), ..AccessFilter::default() };
        let found = self.query(&filter, Order::NewestFirst, 0..self.head().size, 1).await?;
        Ok(found.first().map(|leaf| leaf.n))
    }
}

impl AccessFilter {
    /// The search keys that a leaf must have.
    fn required_keys(&self) -> Vec<KeyRange> {
        let keys = self.who.iter().map(Key::who).chain(self.role.map(Key::role)).chain(self.member.map(Key::member));
        let keys = keys.chain(self.outcome.map(Key::outcome)).chain(self.resource.iter().map(|id| Key::resource(id)));
        keys.map(KeyRange::from).chain(self.action.iter().map(KeyRange::from)).collect()
    }

    /// The earliest and the latest time, in microseconds.
    fn times(&self) -> (i64, i64) {
        (self.since.map_or(i64::MIN, Timestamp::as_micros), self.until.map_or(i64::MAX, Timestamp::as_micros))
    }

    /// Whether its period overlaps that between these times, in microseconds.
    pub fn overlaps(&self, (earliest, latest): (i64, i64)) -> bool {
        let (since, until) = self.times();
        since <= latest && earliest <= until
    }

    /// A leaf that cannot be read counts as a match, so that the caller can report it.
    pub fn matches_leaf(&self, leaf: &StoredLeaf) -> bool {
        *self == Self::default() || leaf.record().map_or(true, |record| self.matches(&record))
    }

    fn matches(&self, record: &AccessRecord) -> bool {
        let (since, until) = self.times();
        let search_keys = SearchKeys::of(record);
        (since..=until).contains(&record.at.as_micros()) && self.required_keys().iter().all(|key| search_keys.has(key))
    }
}

/// A running search. It reads one state of the log.
struct Search<'a> {
    connection: Connection,
    filter: &'a AccessFilter,
    order: Order,
    limit: usize,
    bytes_left: usize,
    found: Vec<StoredLeaf>,
}

impl Search<'_> {
    fn is_done(&self) -> bool {
        self.found.len() >= self.limit || self.bytes_left == 0
    }

    fn finish(self) -> FoundLeaves {
        FoundLeaves { is_full: self.is_done(), leaves: self.found }
    }

    /// Adds the leaves that match the filter. They are in order.
    fn take(&mut self, leaves: Vec<StoredLeaf>) {
        let wanted = self.limit - self.found.len();
        for stored in leaves.into_iter().filter(|leaf| self.filter.matches_leaf(leaf)).take(wanted) {
            self.bytes_left = self.bytes_left.saturating_sub(stored.leaf.record.len());
            self.found.push(stored);
        }
    }

    /// Reads a range leaf by leaf.
    async fn scan(&mut self, mut stretch: Range<u64>) -> Result<(), StoreError> {
        // Without a filter, reads no more leaves than are needed.
        let is_all = *self.filter == AccessFilter::default();
        while !stretch.is_empty() && !self.is_done() {
            let step = if is_all { STEP_LEAVES.min(self.limit - self.found.len()) } else { STEP_LEAVES };
            let leaves = leaves::stretch(&mut self.connection, &stretch, self.order, step).await?;
            stretch = match (leaves.last(), self.order) {
                (Some(last), Order::OldestFirst) if leaves.len() == step => last.n + 1..stretch.end,
                (Some(last), Order::NewestFirst) if leaves.len() == step => stretch.start..last.n,
                // There are no more leaves.
                _ => 0..0,
            };
            self.take(leaves);
        }
        Ok(())
    }

    /// Searches the index.
    async fn runs(&mut self, mut stretch: Range<u64>) -> Result<(), StoreError> {
        let keys = self.filter.required_keys();
        while !stretch.is_empty() && !self.is_done() {
            let runs = index::runs(&mut self.connection, &stretch, self.filter.times(), self.order, STEP_RUNS).await?;
            let Some(last) = runs.last().cloned() else { return Ok(()) };
            if keys.is_empty() {
                for run in runs {
                    self.scan(run.start.max(stretch.start)..run.end.min(stretch.end)).await?;
                }
            } else {
                let mut leaves = index::find(&mut self.connection, &runs, &keys).await?;
                leaves.retain(|n| stretch.contains(n));
                self.read_indexed(leaves).await?;
            }
            stretch = match self.order {
                Order::OldestFirst => last.end.max(stretch.start)..stretch.end,
                Order::NewestFirst => stretch.start..last.start.min(stretch.end),
            };
        }
        Ok(())
    }

    /// Reads the leaves that the index named.
    async fn read_indexed(&mut self, mut leaves: BTreeSet<u64>) -> Result<(), StoreError> {
        while !leaves.is_empty() && !self.is_done() {
            let step = STEP_LEAVES.min(self.limit - self.found.len());
            let next = || match self.order {
                Order::OldestFirst => leaves.pop_first(),
                Order::NewestFirst => leaves.pop_last(),
            };
            let mut query = Builder::new("SELECT n, salt, record, annex FROM access_leaf WHERE n IN ");
            query.push_list(std::iter::from_fn(next).take(step).map(|n| sql_int(n).into()));
            query.push(self.order.by_number());
            let rows = query.build().fetch_all(&mut self.connection).await?;
            self.take(rows.iter().map(leaves::read).collect::<Result<_, _>>()?);
        }
        Ok(())
    }
}
