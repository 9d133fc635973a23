//! Snapshots of the list. A snapshot consists of the envelopes in the command log, which every node keeps. So a node only sends their
//! number and the root over them. A node that lacks some fetches and replays them before it uses the snapshot.

use std::io;
use std::sync::Arc;

use comity_core::list::ListState;
use comity_core::values::canonical::Hex32;
use openraft::storage::RaftSnapshotBuilder;

use crate::snapshots::staged::StagedList;
use crate::types::{Membership, RaftLeaderId, TypeConfig};

pub(crate) type Snapshot = openraft::storage::Snapshot<RaftLeaderId, Membership, SnapshotData>;

/// The contents of a snapshot.
#[derive(Debug, Clone)]
pub(crate) struct SnapshotData {
    /// Leaves of the command log.
    pub(crate) commands: u64,
    /// The root over these leaves.
    pub(crate) root: Hex32,
    /// The list after these commands, if this node had to fetch some.
    pub(crate) staged: Option<Arc<StagedList>>,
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
    pub(crate) fn list_on(self, own: &ListState) -> Result<(Self, Option<StagedList>), NoContinuation> {
        let claim = Self { staged: None, ..self };
        let refused = NoContinuation { commands: claim.commands, root: claim.root, own: own.commands().size() };
        if claim.is_of(own) {
            return Ok((claim, None));
        }
        // The applied list may have grown since the commands were fetched.
        let goes_on = |staged: &StagedList| claim.is_of(&staged.list) && staged.goes_on_from(own);
        let staged = self.staged.filter(|staged| goes_on(staged)).ok_or(refused)?;
        Ok((claim, Some(Arc::unwrap_or_clone(staged))))
    }
}

/// Makes a snapshot. No data is copied, because the envelopes are kept anyway.
pub(crate) struct SnapshotBuilder(pub(crate) Snapshot);

impl RaftSnapshotBuilder<TypeConfig> for SnapshotBuilder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        Ok(self.0.clone())
    }
}
