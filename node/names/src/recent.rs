//! A cache of bounded size.

use std::hash::Hash;

use rustc_hash::FxHashMap;

/// The values of at most `MAX` recent keys. It forgets all of them when it is full.
pub(crate) struct Recent<K, V, const MAX: usize>(FxHashMap<K, V>);

impl<K, V, const MAX: usize> Default for Recent<K, V, MAX> {
    fn default() -> Self {
        Self(FxHashMap::default())
    }
}

impl<K: Hash + Eq, V, const MAX: usize> Recent<K, V, MAX> {
    pub(crate) fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &V {
        if self.0.len() >= MAX {
            self.0.clear();
        }
        self.0.entry(key).or_insert_with(make)
    }
}
