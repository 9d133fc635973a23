//! Numbers by a number, in nine to twelve bytes each.

/// The least average number of pairs in a bucket.
const BUCKET_PAIRS: usize = 4;

/// A map from a key to several values, which is made once.
pub(crate) struct Table {
    /// Sorted by bucket, key and value.
    pairs: Vec<(u32, u32)>,
    /// Where each bucket begins in `pairs`, and where the last one ends.
    starts: Vec<u32>,
    /// A key's bucket is the key without this many of its last bits.
    shift: u32,
}

impl Table {
    /// The keys should be spread evenly, as hashes and positions are.
    pub(crate) fn new(mut pairs: Vec<(u32, u32)>) -> Self {
        pairs.sort_unstable();
        pairs.dedup();
        pairs.shrink_to_fit();
        let greatest = pairs.last().map_or(0, |(key, _)| *key);
        // Positions get a bucket each, which then needs no search.
        let buckets_max = if greatest as usize <= pairs.len() { pairs.len() } else { pairs.len() / BUCKET_PAIRS };
        let shift = (0..31).find(|shift| (greatest >> shift) as usize <= buckets_max).unwrap_or(31);
        let mut starts = Vec::with_capacity((greatest >> shift) as usize + 2);
        for ((key, _), at) in pairs.iter().zip(0..) {
            starts.resize((key >> shift) as usize + 1, at);
        }
        starts.push(pairs.len() as u32);
        Self { pairs, starts, shift }
    }

    /// In ascending order.
    pub(crate) fn get(&self, key: u32) -> impl ExactSizeIterator<Item = u32> {
        self.pairs_of(key).iter().map(|(_, value)| *value)
    }

    pub(crate) fn contains(&self, key: u32, value: u32) -> bool {
        self.pairs_of(key).binary_search(&(key, value)).is_ok()
    }

    fn pairs_of(&self, key: u32) -> &[(u32, u32)] {
        let bucket = match self.starts.get((key >> self.shift) as usize..) {
            Some([from, to, ..]) => self.pairs.get(*from as usize..*to as usize).unwrap_or_default(),
            _ => &[],
        };
        if self.shift == 0 {
            return bucket;
        }
        bucket
            .get(bucket.partition_point(|it| it.0 < key)..bucket.partition_point(|it| it.0 <= key))
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_key_has_exactly_its_values(pairs in prop::collection::vec((prop_oneof![0..9u32, any::<u32>()], 0..9u32), 0..40)) {
            let table = Table::new(pairs.clone());
            for key in pairs.iter().map(|it| it.0).chain([0, 5, u32::MAX]) {
                let values: BTreeSet<u32> = pairs.iter().filter(|it| it.0 == key).map(|it| it.1).collect();
                prop_assert!(table.get(key).eq(values));
            }
        }
    }
}
