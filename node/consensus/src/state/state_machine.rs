//! Applies committed entries to the list, for openraft. The list is in memory, and rebuilt at the start from a stored state and the
//! log.

use std::io;

use comity_core::list::ListState;
use comity_core::values::canonical::Hex32;
use futures::{Stream, StreamExt as _};
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};

use crate::log_store::{LogStore, PurgedLog};
use crate::snapshots::snapshot::{Snapshot, SnapshotBuilder, SnapshotData};
use crate::snapshots::staged::{StagedList, erased_texts};
use crate::state::annulled::AnnulmentQueue;
use crate::state::applied::AppliedList;
use crate::state::stored_states::StoredStates;
use crate::state::verify;
use crate::submission::pool::Pool;
use crate::types::{Command, Keys, LogId, Outcome, SnapshotMeta, StoredMembership, TypeConfig};

/// Raft with this state machine.
pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

/// The texts that all nodes erase after these commands, because they were rejected or annulled.
fn erased_by(outcomes: &[Outcome]) -> Vec<Hex32> {
    let accepted = outcomes.iter().filter_map(|outcome| match outcome {
        Outcome::Decided(Ok(accepted)) => Some(accepted),
        _ => None,
    });
    accepted.flat_map(|accepted| erased_texts(&accepted.events)).collect()
}

/// How many entries are applied while the list is locked once.
const CHUNK_MAX_ENTRIES: usize = 128;

/// The state machine that openraft uses.
pub(crate) struct StateMachine {
    applied: AppliedList,
    log: LogStore,
    pool: Pool,
    last: Option<LogId>,
    membership: StoredMembership,
    /// Whether openraft has made or installed a snapshot since the start.
    has_snapshot: bool,
    states: StoredStates,
    /// The list has dropped the ids below this leaf.
    ids_dropped: u64,
}

impl StateMachine {
    /// For a list with all commands that were purged from the log when it was opened.
    pub(crate) fn new(applied: AppliedList, log: LogStore, pool: Pool) -> Self {
        let (last, membership) = match log.purged_before() {
            Some(purged) => (Some(purged.last), purged.membership.clone()),
            None => (None, StoredMembership::default()),
        };
        Self {
            applied,
            log,
            pool,
            last,
            membership,
            has_snapshot: false,
            states: StoredStates::default(),
            ids_dropped: 0,
        }
    }

    /// Stores states, and moves old ids to the index.
    pub(crate) fn with_states(self, states: StoredStates) -> Self {
        Self { states, ..self }
    }

    /// Gives the list what the index has about the ids of the next commands, and frees the memory of the ids that the index has.
    ///
    /// INVARIANT: only this task drops ids, and only those that the index had before the search. So none is missed in both places.
    async fn recall_ids(&mut self, keys: &Keys, commands: &[(LogId, Option<Command>)]) -> io::Result<()> {
        let covered = self.states.ids().covered();
        if covered == 0 || !self.applied.read(ListState::needs_old_ids) {
            return Ok(());
        }
        let checked = commands.iter().filter_map(|(_, command)| command.as_ref()?.check(keys).ok());
        let ids: Vec<_> = checked.map(|checked| checked.command().id()).collect();
        let size = self.applied.read(|list| list.commands().size());
        let found = Box::pin(self.states.ids().find(&self.log, size, &ids)).await?;
        if covered != self.ids_dropped || !found.is_empty() {
            self.applied.exchange_ids(covered, found);
            self.ids_dropped = covered;
        }
        Ok(())
    }

    /// The snapshot of what is applied now.
    fn snapshot(&self) -> Snapshot {
        let meta = SnapshotMeta { last_log_id: self.last, last_membership: self.membership.clone() };
        Snapshot { meta, snapshot: self.applied.read(SnapshotData::of) }
    }

    async fn install_staged(&mut self, snapshot: PurgedLog, staged: StagedList) -> io::Result<()> {
        let StagedList { from, list, erased, start, due, .. } = staged;
        let (applied, commands, needs_old_ids) = (snapshot.last.index + 1, snapshot.commands, list.needs_old_ids());
        // INVARIANT: the log has no gap before the state after it is stored. Otherwise this node could not restart.
        if let Some(start) = start {
            self.states.store(start).await?;
        }
        let published = self.applied.read(|list| list.public_log().size());
        let annulled = AnnulmentQueue::read(&self.log, list.annulled_since(published)).await?;
        self.log.install(snapshot, from, erased).await?;
        self.applied.replace(list, applied);
        self.applied.annulled().add(annulled);
        self.applied.texts_due().notify_one();
        if let Some(due) = due {
            self.states.store_or_warn(due).await;
        }
        // The new list lacks ids that only the file of fetched ids had.
        if needs_old_ids {
            self.states.ids().cover(&self.log, commands).await?;
        }
        Ok(())
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.last, self.membership.clone()))
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let mut chunks = entries.ready_chunks(CHUNK_MAX_ENTRIES);
        while let Some(chunk) = chunks.next().await {
            let mut commands = Vec::with_capacity(chunk.len());
            let mut responders: Vec<Option<ApplyResponder<TypeConfig>>> = Vec::with_capacity(chunk.len());
            for item in chunk {
                let (entry, responder) = item?;
                let command = match entry.payload {
                    EntryPayload::Blank => None,
                    EntryPayload::Normal(command) => Some(command),
                    EntryPayload::Membership(membership) => {
                        self.membership = StoredMembership::new(Some(entry.log_id), membership);
                        None
                    }
                };
                commands.push((entry.log_id, command));
                responders.push(responder);
            }
            // Signatures are verified before the list is locked. Commands that came through this node were checked already.
            let keys = self.applied.keys();
            verify::all(&keys, commands.iter().filter_map(|(_, command)| command.as_ref())).await;
            self.recall_ids(&keys, &commands).await?;
            let published = self.applied.read(|list| list.public_log().size());
            let outcomes = self.applied.apply(&commands, |list| self.states.take_if_due(list))?;
            self.last = commands.last().map(|(log_id, _)| *log_id).or(self.last);
            let known = commands.iter().zip(&outcomes);
            self.pool.decided(known.filter_map(|((_, command), outcome)| Some((command.as_ref()?, outcome))));
            let erased = erased_by(&outcomes);
            if !erased.is_empty() {
                let annulled = self.applied.read(|list| list.annulled_since(published));
                self.applied.annulled().add(AnnulmentQueue::read(&self.log, annulled).await?);
            }
            self.applied.tell(&commands, &outcomes);
            for digest in erased {
                self.log.erase_text(digest).await?;
            }
            let lacks_text = |command: &Command| !command.has_text() && command.text_digest().is_some();
            if commands.iter().any(|(_, command)| command.as_ref().is_some_and(lacks_text)) {
                self.applied.texts_due().notify_one();
            }
            self.log.erase_again(commands.iter().filter_map(|(_, command)| command.as_ref())).await?;
            for (responder, outcome) in responders.into_iter().zip(outcomes) {
                if let Some(responder) = responder {
                    responder.send(outcome);
                }
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<SnapshotBuilder> {
        Some(self.get_snapshot_builder().await)
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        self.has_snapshot = true;
        SnapshotBuilder(self.snapshot())
    }

    /// INVARIANT: installing a snapshot only adds to the applied list. The commands, the purged position and the membership are written in
    /// one transaction before the new list can be read.
    async fn install_snapshot(&mut self, meta: &SnapshotMeta, data: SnapshotData) -> io::Result<()> {
        let Some(last) = meta.last_log_id else { return Ok(()) };
        let (claim, staged) = self.applied.read(|own| data.list_on(own)).map_err(io::Error::other)?;
        let snapshot = PurgedLog { last, commands: claim.commands, membership: meta.last_membership.clone() };
        match staged {
            Some(staged) => Box::pin(self.install_staged(snapshot, staged)).await?,
            None => {
                self.log.install(snapshot, claim.commands, Vec::new()).await?;
                self.applied.moved(last.index + 1);
            }
        }
        self.last = Some(last);
        self.membership = meta.last_membership.clone();
        self.has_snapshot = true;
        Ok(())
    }

    /// A leader offers what it has applied now. The last snapshot that it made may be older than the state with which a newcomer begins.
    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.has_snapshot.then(|| self.snapshot()))
    }
}

#[cfg(test)]
#[path = "state_machine_tests.rs"]
mod tests;
