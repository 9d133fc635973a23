//! Members and recipients as they are now, and who voted when.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::keyring::{Keyring, RegisteredKey};
use super::node_id::node_id;
use super::people::{Person, PersonName};
use crate::members::genesis::{Genesis, RosterMember};
use crate::members::member::MemberId;
use crate::members::rule::Rules;
use crate::members::spiffe::TrustDomain;
use crate::signatures::dsse::PublicKey;
use crate::values::timestamp::Timestamp;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberStatus {
    Active,
    /// It does not decide or receive anything until it is readmitted.
    Suspended,
    /// It does not belong to the federation any more. Its earlier votes are still valid.
    Expelled,
}

impl std::fmt::Display for MemberStatus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(match self {
            Self::Active => "active",
            Self::Suspended => "suspended",
            Self::Expelled => "expelled",
        })
    }
}

/// The present state of a member or recipient.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemberState {
    /// Trust domain, authorities, keys, endpoint, ceiling and vote.
    pub row: RosterMember,
    pub status: MemberStatus,
    /// When the status began, in list time.
    pub since: Timestamp,
    /// The number of its present node, from 1. It goes up by one when a lost node is replaced.
    pub incarnation: u32,
    /// Whether the recovery key has revoked the decision key. Then the member decides nothing until it has new keys.
    pub decision_revoked: bool,
    /// Whether the recovery key has revoked the node key. Then the node attests and cosigns nothing until it has a new key.
    pub node_revoked: bool,
    /// Whether the member's decisions also need the signatures of two different registered people.
    pub personal_signatures: bool,
    /// The signing keys of its people, revoked ones included.
    pub people: Vec<Person>,
}

impl MemberState {
    /// The most people's keys that a member can register, revoked ones included.
    pub const MAX_PEOPLE: usize = 256;

    fn founding(row: &RosterMember, since: Timestamp) -> Self {
        Self::admitted(row.clone(), since, 1)
    }

    pub(crate) fn admitted(row: RosterMember, since: Timestamp, incarnation: u32) -> Self {
        Self {
            row,
            status: MemberStatus::Active,
            since,
            incarnation,
            decision_revoked: false,
            node_revoked: false,
            personal_signatures: false,
            people: Vec::new(),
        }
    }

    /// Whether the member is active and has a vote.
    pub fn is_voter(&self) -> bool {
        self.status == MemberStatus::Active && self.row.voting
    }

    /// The id of its present node in consensus.
    pub fn node_id(&self) -> u64 {
        node_id(self.row.member, self.incarnation)
    }

    /// The people's keys that are not revoked.
    pub fn enrolled(&self) -> impl Iterator<Item = &Person> {
        self.people.iter().filter(|person| !person.revoked)
    }

    /// How many different people have such a key.
    pub fn enrolled_count(&self) -> usize {
        let names: std::collections::BTreeSet<&PersonName> = self.enrolled().map(|person| &person.name).collect();
        names.len()
    }
}

/// What consensus and cosigning need to know of a voting member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Voter {
    /// Its node cosigns under the name `<trust domain>/node`.
    pub trust_domain: TrustDomain,
    /// The key for attestations and cosignatures. `None` while it is revoked.
    pub node_key: Option<PublicKey>,
    pub node_id: u64,
}

/// The voting members at one time.
pub type Voters = BTreeMap<MemberId, Voter>;

/// The roster, and the voting members at each time.
#[derive(Debug, Clone)]
pub struct Roster {
    pub(crate) members: BTreeMap<MemberId, MemberState>,
    pub(crate) rules: Rules,
    /// How many times the roster has changed.
    pub(crate) version: u64,
    /// The size of the command log after the last change.
    pub(crate) changed_at: u64,
    pub(crate) keyring: Arc<Keyring>,
    /// Every trust domain that was ever used, and its owner.
    pub(crate) domains: BTreeMap<TrustDomain, MemberId>,
    pub(super) founders: Arc<Voters>,
    /// Each change of the voting members: the size of the command log from which it applies, and the voters.
    pub(super) changes: Vec<(u64, Arc<Voters>)>,
}

impl Roster {
    pub(crate) fn new(genesis: &Genesis) -> Self {
        let created = genesis.document().created;
        let members: BTreeMap<MemberId, MemberState> =
            genesis.members().values().map(|row| (row.member, MemberState::founding(row, created))).collect();
        let mut keyring = Keyring::default();
        for row in genesis.members().values() {
            keyring.add_row(row);
        }
        let founders = Arc::new(voters_of(&members));
        let rules = genesis.document().rules;
        let domains = members.values().map(|s| (s.row.trust_domain.clone(), s.row.member)).collect();
        Self {
            members,
            rules,
            version: 0,
            changed_at: 0,
            keyring: Arc::new(keyring),
            domains,
            founders,
            changes: Vec::new(),
        }
    }

    /// A member or recipient, whatever its status.
    pub fn get(&self, member: MemberId) -> Option<&MemberState> {
        self.members.get(&member)
    }

    /// All members and recipients, expelled ones included.
    pub fn iter(&self) -> impl Iterator<Item = &MemberState> {
        self.members.values()
    }

    /// The active members and recipients.
    pub fn active(&self) -> impl Iterator<Item = &MemberState> {
        self.iter().filter(|standing| standing.status == MemberStatus::Active)
    }

    /// The present voting members.
    pub fn voters(&self) -> &Arc<Voters> {
        self.changes.last().map_or(&self.founders, |(_, voters)| voters)
    }

    /// The voting members when the command log had `commands` leaves.
    pub fn voters_at(&self, commands: u64) -> &Arc<Voters> {
        let after = self.changes.partition_point(|(from, _)| *from <= commands);
        let change = after.checked_sub(1).and_then(|last| self.changes.get(last));
        change.map_or(&self.founders, |(_, voters)| voters)
    }

    /// Every set of voting members so far, the oldest first.
    pub fn voters_history(&self) -> impl DoubleEndedIterator<Item = &Arc<Voters>> {
        std::iter::once(&self.founders).chain(self.changes.iter().map(|(_, voters)| voters))
    }

    pub fn rules(&self) -> &Rules {
        &self.rules
    }

    /// How many times the roster has changed.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// The size of the command log after the last change. 0 for the roster of the genesis.
    pub fn changed_at(&self) -> u64 {
        self.changed_at
    }

    pub fn keyring(&self) -> &Arc<Keyring> {
        &self.keyring
    }

    /// Records a change by the command that makes the log `commands` leaves long.
    pub(crate) fn changed(&mut self, commands: u64) {
        self.version += 1;
        self.changed_at = commands;
        let voters = voters_of(&self.members);
        if voters != **self.voters() {
            match self.changes.last_mut() {
                // One command can make several changes.
                Some((from, last)) if *from == commands => *last = Arc::new(voters),
                _ => self.changes.push((commands, Arc::new(voters))),
            }
        }
    }
}

/// A roster as part of a stored state.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RosterDocument {
    version: u64,
    changed_at: u64,
    rules: Rules,
    members: Vec<MemberState>,
    keys: Vec<RegisteredKey>,
    domains: BTreeMap<TrustDomain, MemberId>,
    changes: Vec<(u64, Voters)>,
}

impl RosterDocument {
    pub(crate) fn of(roster: &Roster) -> Self {
        let Roster { members, rules, version, changed_at, keyring, domains, founders: _, changes } = roster;
        Self {
            version: *version,
            changed_at: *changed_at,
            rules: *rules,
            members: members.values().cloned().collect(),
            keys: keyring.iter().copied().collect(),
            domains: domains.clone(),
            changes: changes.iter().map(|(from, voters)| (*from, Voters::clone(voters))).collect(),
        }
    }

    pub(crate) fn into_roster(self, genesis: &Genesis) -> Roster {
        let Self { version, changed_at, rules, members, keys, domains, changes } = self;
        Roster {
            members: members.into_iter().map(|standing| (standing.row.member, standing)).collect(),
            rules,
            version,
            changed_at,
            keyring: Arc::new(keys.into_iter().collect()),
            domains,
            founders: Roster::new(genesis).founders,
            changes: changes.into_iter().map(|(from, voters)| (from, Arc::new(voters))).collect(),
        }
    }
}

pub(super) fn voters_of(members: &BTreeMap<MemberId, MemberState>) -> Voters {
    let voters = members.iter().filter(|(_, standing)| standing.is_voter());
    voters
        .map(|(member, standing)| {
            let node_key = (!standing.node_revoked).then_some(standing.row.node_key);
            let voter =
                Voter { trust_domain: standing.row.trust_domain.clone(), node_key, node_id: standing.node_id() };
            (*member, voter)
        })
        .collect()
}
