//! Counts accesses: how often something happened, and when first and last.

use std::collections::BTreeMap;

use comity_core::Timestamp;
use serde::Serialize;

use super::access::Access;

/// The most rows of one summary. Accesses that would need more rows are only counted.
const ROWS_MAX: usize = 10_000;

/// How often something happened, and when first and last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Occurrences {
    pub times: u64,
    pub first: Timestamp,
    pub last: Timestamp,
    /// The leaf of the first access.
    pub first_leaf: u64,
    /// The leaf of the last access.
    pub last_leaf: u64,
}

impl Occurrences {
    fn begin(access: &Access) -> Self {
        let at = access.record.at;
        Self { times: 0, first: at, last: at, first_leaf: access.leaf, last_leaf: access.leaf }
    }

    fn add(&mut self, access: &Access, times: u64) {
        self.times = self.times.saturating_add(times);
        self.first = self.first.min(access.record.at);
        self.last = self.last.max(access.record.at);
        self.last_leaf = access.leaf;
    }
}

/// Counts equal accesses together. It has at most 10,000 rows.
#[derive(Debug)]
pub struct Tally<K> {
    rows: BTreeMap<K, Occurrences>,
    left_out: u64,
}

impl<K> Default for Tally<K> {
    fn default() -> Self {
        Self { rows: BTreeMap::new(), left_out: 0 }
    }
}

impl<K: Ord> Tally<K> {
    /// Counts one access.
    pub fn add(&mut self, key: K, access: &Access) {
        self.add_times(key, access, access.record.count);
    }

    /// Counts it so often, however many accesses its leaf stands for.
    pub fn add_times(&mut self, key: K, access: &Access, times: u64) {
        if self.rows.len() >= ROWS_MAX && !self.rows.contains_key(&key) {
            self.left_out += 1;
            return;
        }
        self.rows.entry(key).or_insert_with(|| Occurrences::begin(access)).add(access, times);
    }

    /// The rows, each with its counts.
    pub fn rows(&self) -> impl Iterator<Item = (&K, &Occurrences)> {
        self.rows.iter()
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// The number of accesses that did not fit into the rows.
    pub fn left_out(&self) -> u64 {
        self.left_out
    }
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::AccessRecord;

    use super::*;

    fn access(leaf: u64) -> Access {
        let at = Timestamp::from_micros(1_800_000_000_000_000).unwrap();
        Access { leaf, record: AccessRecord::new(at, "10.0.0.1:5", "x") }
    }

    #[test]
    fn rows_are_bounded_and_omitted_accesses_are_counted() {
        let mut tally = Tally::default();
        for n in 0..ROWS_MAX as u64 + 5 {
            tally.add(n, &access(n));
            tally.add(0, &access(n));
        }
        assert_eq!((tally.rows().count(), tally.left_out()), (ROWS_MAX, 5));
        let (_, seen) = tally.rows().next().unwrap();
        assert_eq!((seen.times, seen.first_leaf, seen.last_leaf), (ROWS_MAX as u64 + 6, 0, ROWS_MAX as u64 + 4));
    }
}
