//! A cache of bounded size.

use std::hash::{BuildHasher as _, Hash};
use std::sync::{Mutex, PoisonError};

use rustc_hash::{FxBuildHasher, FxHashMap};

/// The values of at most `MAX` recent keys. It forgets all of them when it is full.
pub(crate) struct RecentValues<K, V, const MAX: usize>(FxHashMap<K, V>);

impl<K, V, const MAX: usize> Default for RecentValues<K, V, MAX> {
    fn default() -> Self {
        Self(FxHashMap::default())
    }
}

impl<K: Hash + Eq, V, const MAX: usize> RecentValues<K, V, MAX> {
    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        self.0.get(key)
    }

    pub(crate) fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &V {
        if self.0.len() >= MAX {
            self.0.clear();
        }
        self.0.entry(key).or_insert_with(make)
    }
}

/// The same for several threads. It has parts of at most `MAX` keys each, so that they seldom wait for each other.
pub(crate) struct SharedRecent<K, V, const MAX: usize>([Mutex<RecentValues<K, V, MAX>>; 16]);

impl<K, V, const MAX: usize> Default for SharedRecent<K, V, MAX> {
    fn default() -> Self {
        Self(Default::default())
    }
}

impl<K: Hash + Eq, V: Clone, const MAX: usize> SharedRecent<K, V, MAX> {
    pub(crate) fn get_or_insert_with(&self, key: K, make: impl FnOnce() -> V) -> V {
        let part = (FxBuildHasher.hash_one(&key) >> 20) as usize % self.0.len();
        let Some(part) = self.0.get(part) else { return make() };
        let lock = || part.lock().unwrap_or_else(PoisonError::into_inner);
        let known = lock().get(&key).cloned();
        known.unwrap_or_else(|| {
            let value = make();
            lock().get_or_insert_with(key, || value).clone()
        })
    }
}
