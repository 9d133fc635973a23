//! The states that this node has stored, so that a restart replays only the commands after one of them.
//!
//! INVARIANT: only a state of committed commands is stored: one that this node computed, or the cosigned one of its invitation. Its bytes
//! are used only if they have the digest that was recorded then.

use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_core::list::ListState;
use comity_core::sha256;
use comity_core::values::canonical::Hex32;
use tokio::sync::{Notify, watch};

use crate::runtime::off_thread::off_thread;
use crate::state::id_index::IdIndex;
use crate::state::state_folder::{Digests, StateDigest, StateFolder};

/// How many states are kept from which a restart can begin: the newest, and one in case that is damaged.
const RESTART_STATES: usize = 2;

/// The stored states and the index of ids. Clones share them. The default has no folder and stores nothing.
#[derive(Clone, Default)]
pub(crate) struct StoredStates(Arc<StoredStatesInner>);

#[derive(Default)]
struct StoredStatesInner {
    folder: Option<StateFolder>,
    ids: IdIndex,
    /// The oldest first. Damaged ones are left out as soon as they are noticed.
    stored: watch::Sender<Vec<StateDigest>>,
    kept: AtomicU64,
    /// The newest state that waits to be written.
    due: Mutex<Option<Arc<ListState>>>,
    news: Notify,
    /// Held while files change, and only on threads for blocking work.
    writing: Mutex<()>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl StoredStates {
    /// Opens the states in a data folder. Beside a new log, everything in their folder is left from another log, and is deleted.
    pub(crate) async fn open(data_folder: &Path, federation: Hex32, is_log_new: bool) -> io::Result<Self> {
        let folder = StateFolder::of(data_folder, federation);
        let reading = folder.clone();
        let digests = off_thread(move || {
            if is_log_new {
                reading.remove()?;
            }
            io::Result::Ok(reading.read_digests().unwrap_or_else(|error| {
                tracing::warn!(%error, "the digests of the stored states cannot be read: no stored state is used");
                Digests::default()
            }))
        });
        let Digests { kept, states } = digests.await??;
        let ids = IdIndex::open(folder.path(), federation).await?;
        let (stored, kept) = (watch::Sender::new(states), AtomicU64::new(kept));
        Ok(Self(Arc::new(StoredStatesInner {
            folder: Some(folder),
            ids,
            stored,
            kept,
            ..StoredStatesInner::default()
        })))
    }

    pub(crate) fn has_folder(&self) -> bool {
        self.0.folder.is_some()
    }

    pub(crate) fn ids(&self) -> &IdIndex {
        &self.0.ids
    }

    pub(crate) fn subscribe(&self) -> watch::Receiver<Vec<StateDigest>> {
        self.0.stored.subscribe()
    }

    /// The newest state with at most this many commands.
    pub(crate) fn newest(&self, commands: u64) -> Option<StateDigest> {
        self.0.stored.borrow().iter().rev().find(|state| state.commands <= commands).copied()
    }

    /// The state with exactly this many commands.
    pub(crate) fn at(&self, commands: u64) -> Option<StateDigest> {
        self.newest(commands).filter(|state| state.commands == commands)
    }

    /// The position of the state that is not deleted. 0 if there is none.
    pub(crate) fn kept(&self) -> u64 {
        self.0.kept.load(Ordering::SeqCst)
    }

    /// Copies the applied list if its state is due. It replaces an older copy that is not written yet.
    pub(crate) fn take_if_due(&self, list: &ListState) {
        if list.is_state_due() && self.has_folder() && self.at(list.commands().size()).is_none() {
            *lock(&self.0.due) = Some(Arc::new(list.clone()));
            self.0.news.notify_one();
        }
    }

    /// Waits until there may be something to write.
    pub(crate) async fn news(&self) {
        self.0.news.notified().await;
    }

    /// Writes the copy of [`Self::take_if_due`], if there is one. After an error it still waits.
    pub(crate) async fn store_due(&self) -> io::Result<()> {
        let Some(list) = lock(&self.0.due).take() else { return Ok(()) };
        self.store(Arc::clone(&list)).await.inspect_err(|_| {
            lock(&self.0.due).get_or_insert(list);
        })
    }

    /// Writes the state of a list that ends with a complete segment.
    pub(crate) async fn store(&self, list: Arc<ListState>) -> io::Result<()> {
        self.change(move |folder, digests| {
            let bytes = list.to_state_bytes().ok_or_else(|| io::Error::other("the state does not end a segment"))?;
            let (commands, digest) = (list.commands().size(), Hex32(sha256(&bytes)));
            folder.write_state(commands, &bytes)?;
            digests.states.retain(|state| state.commands != commands);
            digests.states.push(StateDigest { commands, digest, rules_version: list.rules_version() });
            digests.states.sort_unstable_by_key(|state| state.commands);
            tracing::info!(commands, %digest, "a state is stored");
            Ok(())
        })
        .await
    }

    /// Like [`Self::store`], for a state without which a restart only takes longer.
    pub(crate) async fn store_or_warn(&self, list: ListState) {
        if let Err(error) = self.store(Arc::new(list)).await {
            tracing::warn!(%error, "a state could not be stored: the next start replays more commands");
        }
    }

    /// Keeps this state instead of an older one.
    pub(crate) async fn keep(&self, commands: u64) -> io::Result<()> {
        if commands > self.kept() {
            self.change(move |_, digests| {
                digests.kept = digests.kept.max(commands);
                Ok(())
            })
            .await?;
            self.0.news.notify_one();
        }
        Ok(())
    }

    /// Deletes the states that no restart needs when this many commands are purged, except the kept one.
    pub(crate) async fn prune(&self, purged: u64) -> io::Result<()> {
        let stored = self.0.stored.borrow().clone();
        if states_to_keep(&stored, self.kept(), purged) == stored {
            return Ok(());
        }
        self.change(move |folder, digests| {
            digests.states = states_to_keep(&digests.states, digests.kept, purged);
            folder.retain_states(&digests.states)
        })
        .await
    }

    /// Changes files and digests, one change at a time. Others see the new digests when they are on the disk.
    async fn change(
        &self,
        change: impl FnOnce(&StateFolder, &mut Digests) -> io::Result<()> + Send + 'static,
    ) -> io::Result<()> {
        let shared = Arc::clone(&self.0);
        off_thread(move || {
            let Some(folder) = &shared.folder else { return Ok(()) };
            let _writing = lock(&shared.writing);
            let states = shared.stored.borrow().clone();
            let mut digests = Digests { kept: shared.kept.load(Ordering::SeqCst), states };
            change(folder, &mut digests)?;
            folder.write_digests(&digests)?;
            shared.kept.store(digests.kept, Ordering::SeqCst);
            shared.stored.send_if_modified(|stored| std::mem::replace(stored, digests.states) != *stored);
            Ok(())
        })
        .await?
    }

    /// The canonical bytes of a state. `None` if it is not stored, or is damaged.
    pub(crate) async fn bytes(&self, commands: u64) -> Option<Vec<u8>> {
        let (state, folder) = (self.at(commands)?, self.0.folder.clone()?);
        match off_thread(move || folder.read_state(&state)).await.and_then(|read| read) {
            Ok(bytes) => Some(bytes),
            Err(error) => {
                self.reject(commands, &error);
                None
            }
        }
    }

    /// Stops using a state. Its digest stays on the disk until the next change, in case the node does not start without it.
    pub(crate) fn reject(&self, commands: u64, problem: &dyn std::fmt::Display) {
        let remove = |stored: &mut Vec<StateDigest>| {
            let at = stored.iter().position(|state| state.commands == commands);
            at.map(|at| stored.remove(at)).is_some()
        };
        if self.0.stored.send_if_modified(remove) {
            tracing::warn!(commands, %problem, "a stored state is damaged and is not used");
            self.0.news.notify_one();
        }
    }
}

/// The kept state, those after the purged position, and the last ones before it.
fn states_to_keep(states: &[StateDigest], kept: u64, purged: u64) -> Vec<StateDigest> {
    let first = states.partition_point(|state| state.commands <= purged).saturating_sub(RESTART_STATES);
    states
        .iter()
        .enumerate()
        .filter(|(at, state)| *at >= first || state.commands == kept)
        .map(|(_, state)| *state)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kept_state_and_those_that_restarts_may_need_are_not_deleted() {
        let state = |commands| StateDigest { commands, digest: Hex32([0; 32]), rules_version: 3 };
        let states = [10, 20, 30, 40, 50, 60].map(state);
        assert_eq!(states_to_keep(&states, 10, 40), [10, 30, 40, 50, 60].map(state));
        assert_eq!(states_to_keep(&states, 0, 99), [50, 60].map(state));
        assert_eq!(states_to_keep(&states, 0, 5), states);
    }
}
