//! What a verified export proves.

use std::collections::BTreeMap;

use crate::Timestamp;
use crate::audit::access::LogRoster;
use crate::list::ListState;
use crate::list::export::entries::PublicList;
use crate::list::export::known::Older;
use crate::list::export::known_signers::KnownSigners;
use crate::list::export::known_voters::KnownVoters;
use crate::list::export::list_digest::ListDigest;
use crate::list::export::memory::Memory;
use crate::list::export::public_roster::{KeyStanding, PublicRoster};
use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::roster::MemberStatus;
use crate::signatures::checkpoint::SignedCheckpoint;
use crate::signatures::dsse::PublicKey;
use crate::signatures::merkle::{Frontier, MerkleLog};
use crate::values::canonical::Hex32;

/// A cosignature that is further ahead of the reader's clock says nothing of the list's age.
const CLOCK_AHEAD_MAX_S: i64 = 3_600;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedList {
    /// The size of the public log.
    pub size: u64,
    pub root: Hex32,
    /// The members that cosigned the checkpoint.
    pub cosigners: Vec<MemberId>,
    /// Those of them that the reader knew. For a list of the reader's own node: the first part that too few founders cosigned, if any.
    pub known_signers: KnownSigners,
    /// The latest time in the cosignatures, in seconds since 1970. One member alone can choose it.
    pub latest_cosignature_seconds: u64,
    /// Set if the reader knows of a newer list.
    pub older: Option<Older>,
    /// The positions in the reader's memory that a compared digest contradicts. This list takes their place.
    pub overruled: Vec<ListDigest>,
    /// How many commands were applied again. `None` for a public export.
    pub replayed: Option<u64>,
    /// `None` if the export has no cosigned state.
    pub state_use: Option<StateUse>,
    pub list: PublicList,
    /// The members that vote at this position.
    pub voters: Vec<MemberId>,
    /// How many of them must cosign.
    pub cosigners_needed: usize,
    /// The members that sign and cosign access logs at this position.
    pub logs: LogRoster,
    /// The public addresses of the members, by code.
    pub contacts: BTreeMap<MemberId, Contact>,
    /// What later publications are checked against.
    pub(super) roster: PublicRoster,
    pub(super) log: Frontier,
    pub(super) leaves: Vec<Hex32>,
    /// The time in each cosignature, in seconds.
    pub(super) times: BTreeMap<MemberId, u64>,
    pub(super) known: KnownVoters,
}

impl VerifiedList {
    /// The status of a member and of a node key. `None` if the member never had that key.
    pub fn node_key_standing(&self, member: MemberId, key: PublicKey) -> Option<(MemberStatus, KeyStanding)> {
        self.roster.node_key_standing(member, key)
    }

    /// Until when the list was the current one, as the needed number of known voters say. `None` if too few of them
    /// name a time that is at most an hour after `now`.
    pub fn fresh_as_of(&self, now: Timestamp) -> Option<Timestamp> {
        self.known_signers.counts().map(|signers| self.reached_by(signers, now)).min()?
    }

    /// A starting point that no longer counts, and by which this list would be refused. A reader that got it only after
    /// verifying a longer list may remember a forgery.
    pub fn unmet_start(&self) -> Option<ListDigest> {
        self.known.unmet_start(self.known_signers.part, self.size, &self.cosigners)
    }

    /// The latest time that the needed number of these cosignatures reach.
    fn reached_by(&self, signers: &KnownSigners, now: Timestamp) -> Option<Timestamp> {
        let times = signers.cosigners.iter().filter_map(|member| self.times.get(member));
        let times = times.filter_map(|seconds| i64::try_from(*seconds).ok());
        let mut times: Vec<i64> = times.filter(|seconds| seconds - CLOCK_AHEAD_MAX_S <= now.as_seconds()).collect();
        times.sort_unstable_by(|a, b| b.cmp(a));
        Timestamp::from_micros(times.get(signers.needed.checked_sub(1)?)?.checked_mul(1_000_000)?)
    }

    /// What to compare with a second member.
    pub fn digest(&self) -> ListDigest {
        ListDigest { size: self.size, root: self.root }
    }
}

impl Memory {
    /// Adds a list that was verified with this memory, or with an earlier state of it.
    pub fn remember(&mut self, list: &VerifiedList) {
        if list.overruled.iter().any(|position| self.positions.contains_key(position)) {
            self.positions.retain(|position, _| !list.overruled.contains(position));
            self.withheld.clear();
        }
        // INVARIANT: a list that fewer or earlier voters have proven never becomes what a newer list must continue.
        if list.older.is_some() {
            return;
        }
        self.withheld.retain(|entry| list.list.is_annulled(entry));
        self.withheld.extend(list.list.withheld().cloned());
        if self.positions.keys().any(|position| position.size < list.size) {
            let mut log = MerkleLog::default();
            list.leaves.iter().for_each(|leaf| log.append(*leaf));
            self.positions.retain(|position, _| log.root_at(position.size) != Some(position.root));
        }
        self.positions.insert(list.digest(), list.leaves.as_slice().into());
    }
}

/// What was done with the cosigned state of an export. The number is that of the commands before the state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateUse {
    /// The commands before it are not in the export.
    StartedFrom(u64),
    /// The commands before it were applied, and lead to it.
    Compared(u64),
}

/// A state whose digest enough of its voters have cosigned.
#[derive(Debug, Clone)]
pub struct CosignedState {
    pub state: ListState,
    /// Its size is the number of commands, its root the digest.
    pub note: SignedCheckpoint,
    /// Whether members, keys or rules were changed by silence before it. No proof shows that nobody objected.
    pub voters_depend_on_silence: bool,
}

/// The result of applying the commands of an export for members.
#[derive(Debug, Clone)]
pub struct ReplayedList {
    /// The state after all commands, agreed or not. Under versions 1 and 2 of the rules it lacks old ids.
    pub state: ListState,
    /// The state from which the commands were applied. `None` if that is the genesis.
    pub start: Option<CosignedState>,
    /// How many of the commands are agreed. The others are signed, but nobody has cosigned that they are complete and in this order.
    pub agreed_commands: u64,
    /// The checkpoint of the command log at the agreed position.
    pub command_checkpoint: SignedCheckpoint,
    /// The checkpoint of the public log at the agreed position.
    pub public_checkpoint: SignedCheckpoint,
    /// As [`VerifiedList::known_signers`]. `None` if nothing was agreed, and no ballot has changed members, keys or rules.
    pub known_signers: Option<KnownSigners>,
    /// As [`VerifiedList::older`].
    pub older: Option<Older>,
}

impl ReplayedList {
    /// What to compare with a second member: the digest of all publications, and that of the state if it begins with one.
    pub fn digests(&self) -> Vec<ListDigest> {
        let log = self.state.public_log();
        let state = self.start.as_ref().map(|start| ListDigest::from(&start.note.checkpoint));
        [ListDigest { size: log.size(), root: log.root() }].into_iter().chain(state).collect()
    }
}
