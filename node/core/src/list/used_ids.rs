//! Replay protection: the ids of accepted commands.
//!
//! Under versions 1 and 2 of the rules, an id is used once for ever. From version 3 on, the state **remembers** an id only while its
//! command could take effect again. Exactly, in list time:
//!
//! - An attestation is remembered until a day after the time in it. After that it is refused as expired.
//! - A command that acts on a ballot is remembered for 30 days, and for 30 more whenever its ballot is still open then. A closed ballot
//!   accepts no command.
//! - A review, and a change of a member's keys, address or need of personal signatures, is remembered for ever. It could be valid again.
//! - Any other command is remembered for 30 days. The state refuses it anyway, because it uses up a text, a measure's id, a key or a node's
//!   number.
//!
//! The 30 days let a command that is submitted again get the answer of the first time. What is remembered does not depend on the version,
//! so nothing is missing when the members raise it.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use serde::{Deserialize, Serialize};

use crate::list::command::{BallotId, Command, CommandId};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

const DAY_MICROS: i64 = 24 * 3_600 * 1_000_000;
const REMEMBERED_DAYS: i64 = 30;

/// The id of an accepted command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UsedId {
    pub id: CommandId,
    /// The command's leaf in the command log.
    pub leaf: u64,
    /// The hash of that leaf.
    pub hash: Hex32,
}

/// An id that is part of the state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RememberedId {
    used: UsedId,
    /// `None` for ever.
    until: Option<Timestamp>,
    /// The ballot that the command acts on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ballot: Option<BallotId>,
}

/// The ids that a list knows.
#[derive(Debug, Clone, Default)]
pub(crate) struct UsedIds {
    remembered: HashMap<CommandId, RememberedId>,
    /// When each remembered id may be forgotten.
    ends: BTreeSet<(Timestamp, CommandId)>,
    /// Under versions 1 and 2: the ids that are not only in an index. They are no part of the state.
    all: HashMap<CommandId, UsedId>,
}

/// The last list time at which an attestation of this time is accepted, from version 3 on.
pub(crate) fn attestation_expires(time: Timestamp) -> Timestamp {
    days_after(time, 1)
}

fn days_after(time: Timestamp, days: i64) -> Timestamp {
    Timestamp::from_micros(time.as_micros().saturating_add(days * DAY_MICROS)).unwrap_or(Timestamp::MAX)
}

impl UsedIds {
    pub(crate) fn get(&self, id: CommandId) -> Option<UsedId> {
        self.remembered.get(&id).map(|remembered| remembered.used).or_else(|| self.all.get(&id).copied())
    }

    /// Adds the id of a command that was accepted at the list time `now`.
    pub(crate) fn remember(&mut self, used: UsedId, command: &Command, now: Timestamp) {
        // No `_`: each new kind of command needs a reason why it cannot take effect twice.
        let until = match command {
            Command::AttestTime(attest) => Some(attestation_expires(attest.time)),
            Command::Review(_)
            | Command::RotateKeys(_)
            | Command::RevokeKeys(_)
            | Command::ChangeContact(_)
            | Command::RequireSignatures(_) => None,
            Command::Vote(_)
            | Command::Withdraw(_)
            | Command::Acknowledge(_)
            | Command::Hold(_)
            | Command::ExtendHold(_)
            | Command::LiftHold(_)
            | Command::Object(_)
            | Command::Table(_)
            | Command::AttachMeasure(_)
            | Command::EndMeasure(_)
            | Command::ReplaceNode(_)
            | Command::EnrollPerson(_)
            | Command::RevokePerson(_) => Some(days_after(now, REMEMBERED_DAYS)),
        };
        self.insert(RememberedId { used, until, ballot: command.ballot() });
    }

    fn insert(&mut self, remembered: RememberedId) {
        self.ends.extend(remembered.until.map(|until| (until, remembered.used.id)));
        self.remembered.insert(remembered.used.id, remembered);
    }

    /// Forgets the ids whose time has ended, unless their ballot is open.
    pub(crate) fn forget(&mut self, now: Timestamp, is_open: impl Fn(BallotId) -> bool) {
        while let Some(&(until, id)) = self.ends.first().filter(|(until, _)| *until < now) {
            self.ends.remove(&(until, id));
            if let Some(ended) = self.remembered.remove(&id)
                && ended.ballot.is_some_and(&is_open)
            {
                self.insert(RememberedId { until: Some(days_after(now, REMEMBERED_DAYS)), ..ended });
            }
        }
    }

    /// The remembered ids, in the order of their leaves.
    pub(crate) fn remembered(&self) -> Vec<RememberedId> {
        let mut all: Vec<RememberedId> = self.remembered.values().copied().collect();
        all.sort_unstable_by_key(|remembered| remembered.used.leaf);
        all
    }

    /// Every known id with its leaf.
    #[cfg_attr(not(any(test, feature = "testing")), allow(dead_code, reason = "tests compare states"))]
    pub(crate) fn leaves(&self) -> BTreeMap<CommandId, u64> {
        let known = self.remembered.values().map(|remembered| &remembered.used).chain(self.all.values());
        known.map(|used| (used.id, used.leaf)).collect()
    }

    pub(crate) fn keep(&mut self, used: UsedId) {
        self.all.insert(used.id, used);
    }

    pub(crate) fn kept_below(&self, leaf: u64) -> Vec<UsedId> {
        self.all.values().filter(|used| used.leaf < leaf).copied().collect()
    }

    pub(crate) fn drop_below(&mut self, leaf: u64) {
        self.all.retain(|_, used| used.leaf >= leaf);
        self.all.shrink_to_fit();
    }
}

impl FromIterator<RememberedId> for UsedIds {
    fn from_iter<T: IntoIterator<Item = RememberedId>>(remembered: T) -> Self {
        let mut ids = Self::default();
        remembered.into_iter().for_each(|remembered| ids.insert(remembered));
        ids
    }
}
