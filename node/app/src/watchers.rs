//! Limits on concurrent watches and exports of the list, the records and the access log.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::SpiffeId;
use comity_core::messages::reason::Reason;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};

use crate::error::AppError;

/// How many may watch at one time.
const WATCHERS_MAX: usize = 512;
/// How many of them for one person.
const WATCHERS_MAX_PER_PERSON: usize = 16;
/// How many exports may be written at one time.
const EXPORTS_MAX: usize = 16;

/// The limits and the stop signal that all watches and exports share.
#[derive(Debug, Clone)]
pub(crate) struct Readers {
    watchers: Arc<Watchers>,
    exports: Arc<Semaphore>,
    /// Becomes true once the node stops.
    pub(crate) stopping: watch::Receiver<bool>,
}

impl Readers {
    pub(crate) fn new(stopping: watch::Receiver<bool>) -> Self {
        Self { watchers: Arc::default(), exports: Arc::new(Semaphore::new(EXPORTS_MAX)), stopping }
    }

    /// A permit for one watch.
    ///
    /// # Errors
    /// Too many watches are open.
    pub(crate) fn watch(&self, who: &SpiffeId) -> Result<WatchPermit, AppError> {
        self.watchers.enter(who)
    }

    /// A permit for one export.
    ///
    /// # Errors
    /// Too many exports are running.
    pub(crate) fn export(&self) -> Result<OwnedSemaphorePermit, AppError> {
        Arc::clone(&self.exports).try_acquire_owned().map_err(|_| AppError::Exhausted {
            reason: Reason::TooManyExports,
            problem: "too many exports are being written: try again when one has ended".into(),
        })
    }
}

/// The number of open watches of each person.
#[derive(Debug, Default)]
struct Watchers(Mutex<BTreeMap<SpiffeId, usize>>);

/// Counts as one open watch until it is dropped.
#[derive(Debug)]
pub(crate) struct WatchPermit {
    watchers: Arc<Watchers>,
    who: SpiffeId,
}

impl Watchers {
    /// A permit for one watch.
    ///
    /// # Errors
    /// Too many watches are open.
    fn enter(self: &Arc<Self>, who: &SpiffeId) -> Result<WatchPermit, AppError> {
        let mut counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (all, own) = (counts.values().sum::<usize>(), counts.get(who).copied().unwrap_or_default());
        if all >= WATCHERS_MAX || own >= WATCHERS_MAX_PER_PERSON {
            return Err(AppError::Exhausted {
                reason: Reason::TooManyWatchers,
                problem: format!(
                    "{all} watch this node's list, records or access log, {own} of them in your name: at most \
                     {WATCHERS_MAX}, and {WATCHERS_MAX_PER_PERSON} for one person; end one first"
                ),
            });
        }
        *counts.entry(who.clone()).or_default() += 1;
        Ok(WatchPermit { watchers: Arc::clone(self), who: who.clone() })
    }
}

impl Drop for WatchPermit {
    fn drop(&mut self) {
        let mut counts = self.watchers.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = counts.get_mut(&self.who) {
            *count -= 1;
            if *count == 0 {
                counts.remove(&self.who);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn permits_are_limited_and_released_on_drop() {
        let watchers: Arc<Watchers> = Arc::default();
        let person = |n: usize| format!("spiffe://fr.comity.example/auditor/audit-{n}").parse::<SpiffeId>().unwrap();
        let own: Vec<WatchPermit> = (0..WATCHERS_MAX_PER_PERSON).map(|_| watchers.enter(&person(0)).unwrap()).collect();
        assert!(matches!(watchers.enter(&person(0)), Err(AppError::Exhausted { reason: Reason::TooManyWatchers, .. })));
        let others: Vec<WatchPermit> =
            (WATCHERS_MAX_PER_PERSON..WATCHERS_MAX).map(|n| watchers.enter(&person(n)).unwrap()).collect();
        assert!(watchers.enter(&person(9_999)).is_err());
        drop(own);
        watchers.enter(&person(0)).unwrap();
        drop(others);
        assert!(watchers.0.lock().unwrap().is_empty());
    }
}
