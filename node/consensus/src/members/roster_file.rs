//! Rosters from outside the log: the one that a node keeps beside it, and for a recipient's node, which has no log, the one of the list in
//! its configuration and those that members have cosigned.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_core::list::ListState;
use comity_core::members::roster::{KeptRoster, Roster};

use crate::consensus::Consensus;

/// Why a roster is not used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RosterRefused {
    /// It is older than the one in force.
    #[error(
        "it is the list as of command {found}, and the one in force is as of command {known}: ask a member for a newer one"
    )]
    Older {
        /// The number of commands in its list.
        found: u64,
        /// The number of commands in the list in force.
        known: u64,
    },
    /// It has other keys for the member of this node.
    #[error("it names other keys for this node's member: put them under [keys], and start the node again")]
    OtherKeys,
}

impl Consensus {
    /// Uses a roster until the list is as new, unless a newer one is used already. At the start that is the one in the data folder, which
    /// helps if the log is lost or old. A recipient's node also calls this with each roster that it has proven.
    pub fn remember_roster(&self, kept: Arc<KeptRoster>) {
        self.applied.remember(kept);
        self.applied.roster(|roster| self.peers.follow(roster, &BTreeSet::new()));
        self.applied.wake();
    }

    /// The roster to be kept in the data folder. `None` while the kept one of a member is newer than its list. It may take some time.
    pub fn roster_to_keep(&self) -> Option<KeptRoster> {
        if self.observes() { Some(Arc::unwrap_or_clone(self.recipients_roster())) } else { self.applied.to_keep() }
    }

    /// The roster in force on a recipient's node. It may take some time.
    pub fn recipients_roster(&self) -> Arc<KeptRoster> {
        self.kept_in_force().unwrap_or_else(|| Arc::new(self.applied.read(KeptRoster::for_recipients)))
    }

    /// The roster that is used in place of that of the applied list, because it is newer.
    pub fn kept_in_force(&self) -> Option<Arc<KeptRoster>> {
        let commands = self.applied.read(|list| list.commands().size());
        self.applied.kept().filter(|kept| kept.commands() > commands)
    }

    /// Uses the roster of a verified list from now on, unless members have sent a later one. Returns whether the list is newer than the
    /// last. It does nothing on a node that takes part, which has its own list.
    ///
    /// # Errors
    /// The list is older than the one in force, or this node's own keys would not fit.
    pub fn take_up_roster(&self, list: ListState) -> Result<bool, RosterRefused> {
        if self.part.is_some() {
            return Ok(false);
        }
        let (found, known) = (list.commands().size(), self.applied.read(|own| own.commands().size()));
        if found <= known {
            return if found == known { Ok(false) } else { Err(RosterRefused::Older { found, known }) };
        }
        let keys = |roster: &Roster| {
            let standing = roster.get(self.member())?;
            Some((standing.incarnation, standing.row.node_key, standing.row.decision_key))
        };
        let is_newest = self.applied.kept().is_none_or(|kept| kept.commands() <= found);
        if is_newest && self.applied.roster(keys).is_some_and(|own| keys(list.roster()) != Some(own)) {
            return Err(RosterRefused::OtherKeys);
        }
        self.applied.replace(list, 0);
        self.applied.roster(|roster| self.peers.follow(roster, &BTreeSet::new()));
        Ok(true)
    }
}
