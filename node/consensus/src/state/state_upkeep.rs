//! Writes the states that are due, deletes those that are not needed, and fills the index of ids, while the node runs.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::list::{ListState, SEGMENT_COMMANDS};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::consensus::{Consensus, Inner};
use crate::runtime::boxed::boxed;
use crate::state::replay::{self, ReplayError};
use crate::state::restart;
use crate::state::state_folder::StateDigest;

/// How often the purged position is looked at. It grows in the background.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// The pause after files could not be written.
const RETRY_AFTER: Duration = Duration::from_secs(60);
/// The pause after the kept state could not be rebuilt.
const REBUILD_AGAIN_AFTER: Duration = Duration::from_secs(3_600);
/// From this version of the rules on, no old id decides what is accepted.
const RULES_WITHOUT_OLD_IDS: u32 = 3;

impl Consensus {
    /// The states that this node has stored, the oldest first. On a recipient's node there are none, and the sender is closed.
    pub fn states(&self) -> watch::Receiver<Vec<StateDigest>> {
        self.part.as_ref().map_or_else(|| watch::channel(Vec::new()).1, |part| part.states.subscribe())
    }

    /// The canonical bytes of the stored state with this many commands, checked against its digest. `None` if it is not stored, or is
    /// damaged.
    #[boxed]
    pub async fn state_bytes(&self, commands: u64) -> Option<Vec<u8>> {
        self.part.as_ref()?.states.bytes(commands).await
    }

    /// Keeps the state with this many commands, also over a restart, until a later one is to be kept. If it is missing or damaged, it is
    /// rebuilt in the background.
    ///
    /// # Errors
    /// That cannot be written.
    #[boxed]
    pub async fn keep_state(&self, commands: u64) -> io::Result<()> {
        match &self.part {
            Some(part) => part.states.keep(commands).await,
            None => Ok(()),
        }
    }
}

/// Does what is due, until this node stops.
pub(crate) async fn run(inner: WeakKnownSync<Inner>) {
    let mut rebuild_at = Instant::now();
    loop {
        let Some(now) = inner.upgrade().filter(|now| now.states.has_folder() && now.stopped().is_none()) else {
            return;
        };
        // Read first: a state that is due up to here has been taken.
        let applied = now.applied.read(|list| list.commands().size());
        let written = now.write_states(applied).await;
        let kept = now.states.kept();
        let lacks_kept = (1..=applied).contains(&kept) && now.states.at(kept).is_none();
        if written.is_ok() && lacks_kept && rebuild_at <= Instant::now() {
            if let Err(error) = now.rebuild_state(kept).await {
                tracing::warn!(commands = kept, %error, "the countersigned state could not be rebuilt");
            }
            if now.states.at(kept).is_none() {
                rebuild_at = Instant::now() + REBUILD_AGAIN_AFTER;
            }
        }
        let states = now.states.clone();
        drop(now);
        match written {
            Ok(()) => drop(tokio::time::timeout(LOOK_EVERY, states.news()).await),
            Err(error) => {
                tracing::warn!(%error, "the folder of stored states cannot be written: this is tried again");
                tokio::time::sleep(RETRY_AFTER).await;
            }
        }
    }
}

impl Inner {
    async fn write_states(&self, applied: u64) -> io::Result<()> {
        let (states, purged) = (&self.states, self.log.purged_commands());
        // What gives space back comes first, in case the disk is full.
        let restart_state = states.newest(purged);
        self.log.restart_from(restart_state.map_or(0, |state| state.commands));
        if restart_state.is_some_and(|state| state.rules_version >= RULES_WITHOUT_OLD_IDS) {
            states.ids().remove().await?;
        }
        states.prune(purged).await?;
        states.store_due().await?;
        let complete = applied - applied % SEGMENT_COMMANDS;
        if complete > states.ids().covered() && self.applied.read(ListState::needs_old_ids) {
            states.ids().cover(&self.log, complete).await?;
        }
        Ok(())
    }

    async fn rebuild_state(&self, commands: u64) -> Result<(), ReplayError> {
        tracing::info!(commands, "the countersigned state is not stored here: it is rebuilt from the log");
        let genesis = self.applied.genesis();
        let older = restart::newest_state(genesis, &self.log, &self.states, commands).await?;
        let older = older.unwrap_or_else(|| ListState::new(Arc::clone(genesis)));
        replay::up_to(older, &self.log, commands, &self.states).await.map(drop)
    }
}
