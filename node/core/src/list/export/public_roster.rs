//! The roster, computed only from the public log: who could vote when, with which keys and by which rules.

use std::collections::{BTreeMap, BTreeSet};

use crate::audit::access::{LogParty, LogRoster};
use crate::list::{PublishedEvent, PublishedMember};
use crate::members::contact::Contact;
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::{MemberStatus, Voter, Voters};
use crate::members::rule::{BallotKind, Rule};
use crate::signatures::dsse::PublicKey;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PublicRoster {
    members: BTreeMap<MemberId, Row>,
    /// Every rule that each kind of ballot has had. A ballot is decided by the rule at its tabling.
    rules: BTreeMap<BallotKind, Vec<Rule>>,
    /// The voters after each change, the newest last.
    history: Vec<BTreeSet<MemberId>>,
    revoked_decision_keys: Vec<PublicKey>,
    revoked_node_keys: Vec<PublicKey>,
    /// The length of reverse silence.
    pub(super) reverse_silence_days: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Row {
    published: PublishedMember,
    status: MemberStatus,
    node_revoked: bool,
    /// Every decision key that the member has had. Votes from before a rotation are still valid.
    decision_keys: Vec<PublicKey>,
    /// The node keys that are still valid for old signatures. Checkpoints from before a rotation are still valid, but not those from
    /// before a revocation or a replacement.
    node_keys: Vec<PublicKey>,
    /// The node keys that were revoked or replaced: nothing that is signed with them counts.
    ended_node_keys: Vec<PublicKey>,
}

crate::words! {
    /// What has become of a node key.
    pub enum KeyStanding {
        /// The node signs with it.
        Current = "current",
        /// The same node has a newer one.
        Rotated = "rotated",
        /// It ended with its node, or by ballot.
        Replaced = "replaced",
        /// The recovery key has revoked it, or a later key of the same node.
        Revoked = "revoked",
    }
}

impl Row {
    /// Ends the node keys that it has had, except one.
    fn end_node_keys(&mut self, except: Option<PublicKey>) {
        let (kept, ended) = std::mem::take(&mut self.node_keys).into_iter().partition(|key| Some(*key) == except);
        self.node_keys = kept;
        self.ended_node_keys.extend::<Vec<_>>(ended);
    }
}

impl PublicRoster {
    pub(super) fn new(genesis: &Genesis) -> Self {
        let rules = genesis.document().rules;
        let mut roster = Self {
            members: BTreeMap::new(),
            rules: BallotKind::ALL.into_iter().map(|kind| (kind, vec![rules.of(kind)])).collect(),
            history: Vec::new(),
            revoked_decision_keys: Vec::new(),
            revoked_node_keys: Vec::new(),
            reverse_silence_days: rules.reverse_silence_days,
        };
        genesis.members().values().for_each(|row| roster.put(PublishedMember::from(row)));
        roster.history.push(roster.voting());
        roster
    }

    fn put(&mut self, published: PublishedMember) {
        let before = self.members.remove(&published.member);
        let (mut decision_keys, mut node_keys, ended_node_keys) =
            before.map(|row| (row.decision_keys, row.node_keys, row.ended_node_keys)).unwrap_or_default();
        decision_keys.push(published.decision_key);
        if !node_keys.contains(&published.node_key) {
            node_keys.push(published.node_key);
        }
        let (member, status) = (published.member, MemberStatus::Active);
        let row = Row { status, node_revoked: false, decision_keys, node_keys, ended_node_keys, published };
        self.members.insert(member, row);
    }

    pub(super) fn voting(&self) -> BTreeSet<MemberId> {
        let voting = self.members.values().filter(|row| row.published.voting && row.status == MemberStatus::Active);
        voting.map(|row| row.published.member).collect()
    }

    /// Applies a publication.
    pub(super) fn follow(&mut self, event: &PublishedEvent) {
        let status = |roster: &mut Self, member: &MemberId, status| {
            if let Some(row) = roster.members.get_mut(member) {
                row.status = status;
            }
        };
        match event {
            PublishedEvent::Admitted { member } => self.put(member.clone()),
            PublishedEvent::KeysReplaced { member }
            | PublishedEvent::KeysRotated { member }
            | PublishedEvent::NodeReplaced { member } => {
                let before =
                    self.members.get(&member.member).map(|row| (row.status, row.node_revoked, row.published.node_key));
                self.put(member.clone());
                if let (Some((status, revoked, key)), Some(row)) = (before, self.members.get_mut(&member.member)) {
                    row.status = status;
                    row.node_revoked = revoked && key == member.node_key;
                    if row.node_revoked {
                        row.end_node_keys(None);
                    } else if !matches!(event, PublishedEvent::KeysRotated { .. }) {
                        row.end_node_keys(Some(member.node_key));
                    }
                }
            }
            PublishedEvent::ContactChanged { member, contact } => {
                if let Some(row) = self.members.get_mut(member) {
                    row.published.contact = Some(contact.clone());
                }
            }
            PublishedEvent::Suspended { member } => status(self, member, MemberStatus::Suspended),
            PublishedEvent::Readmitted { member } => status(self, member, MemberStatus::Active),
            PublishedEvent::Expelled { member } => status(self, member, MemberStatus::Expelled),
            PublishedEvent::KeysRevoked { member, node, decision } => {
                if let Some(row) = self.members.get_mut(member) {
                    self.revoked_decision_keys.extend(decision.then_some(row.published.decision_key));
                    row.node_revoked |= node;
                    if *node {
                        self.revoked_node_keys.extend(&row.node_keys);
                        row.end_node_keys(None);
                    }
                }
            }
            PublishedEvent::RuleChanged { kind, rule } => self.rules.entry(*kind).or_default().push(*rule),
            _ => return,
        }
        let voting = self.voting();
        if self.history.last() != Some(&voting) {
            self.history.push(voting);
        }
    }

    /// The present voters, for checking cosignatures.
    pub(super) fn voters(&self) -> Voters {
        let voters = self.members.values().filter(|row| row.published.voting && row.status == MemberStatus::Active);
        voters
            .map(|row| {
                let voter = Voter {
                    trust_domain: row.published.trust_domain.clone(),
                    node_key: (!row.node_revoked).then_some(row.published.node_key),
                    // It is not published which node of the member is the present one.
                    node_id: 0,
                };
                (row.published.member, voter)
            })
            .collect()
    }

    /// The public addresses of the active voting members that have one.
    pub(super) fn contacts(&self) -> BTreeMap<MemberId, Contact> {
        let takes_part = self.members.values().filter(|row| row.published.voting && row.status == MemberStatus::Active);
        takes_part.filter_map(|row| Some((row.published.member, row.published.contact.clone()?))).collect()
    }

    /// The members with access logs, and who signs and cosigns them.
    pub(super) fn logs(&self) -> LogRoster {
        let party = |row: &Row| LogParty {
            trust_domain: row.published.trust_domain.clone(),
            node_keys: row.node_keys.iter().rev().copied().collect(),
            ended_node_keys: row.ended_node_keys.clone(),
            witnesses: row.published.voting && row.status == MemberStatus::Active,
        };
        LogRoster::new(self.members.iter().map(|(member, row)| (*member, party(row))))
    }

    pub(super) fn node_key_standing(&self, member: MemberId, key: PublicKey) -> Option<(MemberStatus, KeyStanding)> {
        let row = self.members.get(&member)?;
        let standing = if row.ended_node_keys.contains(&key) {
            if self.revoked_node_keys.contains(&key) { KeyStanding::Revoked } else { KeyStanding::Replaced }
        } else if row.published.node_key == key {
            KeyStanding::Current
        } else {
            row.node_keys.contains(&key).then_some(KeyStanding::Rotated)?
        };
        Some((row.status, standing))
    }

    /// Every decision key that a member has had.
    pub(super) fn decision_keys(&self, member: MemberId) -> &[PublicKey] {
        self.members.get(&member).map_or(&[], |row| row.decision_keys.as_slice())
    }

    /// The member's present decision key, unless that is revoked.
    pub(super) fn decision_key(&self, member: MemberId) -> Option<PublicKey> {
        self.published(member).map(|row| row.decision_key).filter(|key| !self.revoked_decision_keys.contains(key))
    }

    /// Whether a new row of a member goes back to a key that the member has replaced. No node accepts that.
    pub(super) fn has_former_key(&self, next: &PublishedMember) -> bool {
        self.members.get(&next.member).is_some_and(|row| {
            let had_node_key = row.node_keys.contains(&next.node_key) || row.ended_node_keys.contains(&next.node_key);
            (next.node_key != row.published.node_key && had_node_key)
                || (next.decision_key != row.published.decision_key && row.decision_keys.contains(&next.decision_key))
        })
    }

    pub(super) fn published(&self, member: MemberId) -> Option<&PublishedMember> {
        self.members.get(&member).map(|row| &row.published)
    }

    /// Whether a kind of ballot ever had this rule.
    pub(super) fn had_rule(&self, kind: BallotKind, rule: &Rule) -> bool {
        self.rules.get(&kind).is_some_and(|rules| rules.contains(rule))
    }

    /// Whether these members can be the electorate of a ballot: the voters at some time, without those that were removed since and
    /// without the member that the ballot was about.
    pub(super) fn had_electorate(&self, electorate: &[MemberId], excluded: Option<MemberId>) -> bool {
        let found: BTreeSet<MemberId> = electorate.iter().copied().collect();
        let mut stayed: Option<BTreeSet<MemberId>> = None;
        found.len() == electorate.len()
            && self.history.iter().rev().any(|voters| {
                let mut left = match stayed.take() {
                    None => voters.clone(),
                    Some(stayed) => &stayed & voters,
                };
                stayed = Some(left.clone());
                if let Some(excluded) = excluded {
                    left.remove(&excluded);
                }
                left == found
            })
    }
}
