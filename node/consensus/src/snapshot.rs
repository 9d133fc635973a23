//! Snapshots of the list. A snapshot consists of the envelopes in the command log, which every node keeps. So a node only sends their
//! number and the root over them. A node that lacks some fetches and replays them before it uses the snapshot.

use std::io;
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::canonical::Hex32;
use comity_core::list::ListState;
use openraft::BasicNode;
use openraft::storage::RaftSnapshotBuilder;

use crate::types::{NodeId, RaftLeaderId, SnapshotMeta, TypeConfig};

pub(crate) type Snapshot = openraft::storage::Snapshot<RaftLeaderId, NodeId, BasicNode, SnapshotData>;

/// The contents of a snapshot.
#[derive(Debug, Clone)]
pub(crate) struct SnapshotData {
    /// Leaves of the command log.
    pub(crate) commands: u64,
    /// The root over these leaves.
    pub(crate) root: Hex32,
    /// The list after these commands, if this node had to fetch some.
    pub(crate) staged: Option<Arc<Staged>>,
}

/// A list that continues the applied one, replayed from fetched commands.
#[derive(Debug, Clone)]
pub(crate) struct Staged {
    /// The first fetched leaf.
    pub(crate) from: u64,
    /// The list. Signatures and rules were checked.
    pub(crate) list: ListState,
    /// The texts that must be erased after these commands.
    pub(crate) erased: Vec<Hex32>,
}

impl Staged {
    /// A copy of the applied list, without fetched commands.
    pub(crate) fn on(own: &ListState) -> Self {
        Self { from: own.commands().size(), list: own.clone(), erased: Vec::new() }
    }

    /// The number of leaves in its command log.
    pub(crate) fn size(&self) -> u64 {
        self.list.commands().size()
    }

    /// Whether this list continues the applied one.
    pub(crate) fn goes_on_from(&self, own: &ListState) -> bool {
        self.list.commands().root_at(own.commands().size()) == Some(own.commands().root())
    }
}

/// A snapshot does not continue the applied list.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "a snapshot of {commands} commands under root {root} does not go on from the {own} that are applied here: both logs are to be kept as evidence"
)]
pub(crate) struct NoContinuation {
    pub(crate) commands: u64,
    pub(crate) root: Hex32,
    pub(crate) own: u64,
}

impl SnapshotData {
    /// The snapshot of a list.
    pub(crate) fn of(list: &ListState) -> Self {
        Self { commands: list.commands().size(), root: list.commands().root(), staged: None }
    }

    /// Whether this is the snapshot of `list`.
    pub(crate) fn is_of(&self, list: &ListState) -> bool {
        (self.commands, self.root) == (list.commands().size(), list.commands().root())
    }

    /// Splits it for installing it on top of `own`: the snapshot without its list, and the fetched commands if they change the list.
    pub(crate) fn list_on(self, own: &ListState) -> Result<(Self, Option<Staged>), NoContinuation> {
        let claim = Self { staged: None, ..self };
        let refused = NoContinuation { commands: claim.commands, root: claim.root, own: own.commands().size() };
        if claim.is_of(own) {
            return Ok((claim, None));
        }
        // The applied list may have grown since the commands were fetched.
        let goes_on = |staged: &Staged| claim.is_of(&staged.list) && staged.goes_on_from(own);
        let staged = self.staged.filter(|staged| goes_on(staged)).ok_or(refused)?;
        Ok((claim, Some(Arc::unwrap_or_clone(staged))))
    }
}

/// The latest snapshot. Clones share it. It is not kept over a restart, because openraft then makes a new one.
#[derive(Clone, Default)]
pub(crate) struct LatestSnapshot(Arc<Mutex<Option<Snapshot>>>);

impl LatestSnapshot {
    pub(crate) fn get(&self) -> Option<Snapshot> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Keeps it, unless a later one is kept already.
    pub(crate) fn set(&self, snapshot: Snapshot) {
        let mut current = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if current.as_ref().is_none_or(|current| current.meta.last_log_id <= snapshot.meta.last_log_id) {
            *current = Some(snapshot);
        }
    }
}

/// Makes a snapshot. No data is copied, because the envelopes are kept anyway.
pub(crate) struct SnapshotBuilder {
    snapshot: Snapshot,
    current: LatestSnapshot,
}

impl SnapshotBuilder {
    pub(crate) fn new(meta: SnapshotMeta, data: SnapshotData, current: LatestSnapshot) -> Self {
        Self { snapshot: Snapshot { meta, snapshot: data }, current }
    }
}

impl RaftSnapshotBuilder<TypeConfig> for SnapshotBuilder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        self.current.set(self.snapshot.clone());
        Ok(self.snapshot.clone())
    }
}
