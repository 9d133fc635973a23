//! The copy of the roster that a node keeps in a file, so that it can still reach the others if its log is lost or old. Recipients have no
//! log, and get such a copy from the members.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::keyring::{Keyring, RegisteredKey};
use super::members::{MemberState, Roster, voters_of};
use crate::list::{ListState, Publication};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::rule::Rules;
use crate::members::spiffe::TrustDomain;
use crate::signatures::merkle::Frontier;
use crate::values::canonical::{self, Hex32};

/// A roster, and the size of the command log that it was computed from. It only says which nodes to reach and to accept. Earlier votes and
/// the list itself are proven by the commands alone.
#[derive(Debug, Clone)]
pub struct KeptRoster {
    commands: u64,
    roster: Roster,
    /// Only in a roster for recipients.
    publications: Option<RosterPublications>,
}

/// The number and the Merkle root of the publications about members and rules that led to a roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RosterPublications {
    pub(crate) size: u64,
    pub(crate) root: Hex32,
}

impl RosterPublications {
    pub(crate) fn of(log: &Frontier) -> Self {
        Self { size: log.size(), root: log.root() }
    }
}

/// The leaves of the public log that are about members or rules, up to the last change of the roster.
pub fn roster_leaves(list: &ListState) -> Vec<u64> {
    let leaves = 0..list.public_size_at(list.roster().changed_at());
    leaves.filter(|leaf| list.publication(*leaf).is_some_and(|bytes| !is_about_entry(bytes))).collect()
}

/// Such a publication begins with `{"event":{"NAME":{"entry":`. Parsing every publication would take too long.
fn is_about_entry(publication: &[u8]) -> bool {
    publication.split(|byte| *byte == b'"').nth(5) == Some(b"entry".as_slice())
}

/// Why the file cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum InvalidKeptRoster {
    /// This software did not write it.
    #[error("not a member list that this software wrote: {0}")]
    Format(String),
    /// It belongs to another federation.
    #[error("it is of coalition {found}, and the founding file is that of {expected}")]
    OtherFederation { found: Hex32, expected: Hex32 },
}

impl KeptRoster {
    const FORMAT: &'static str = "comity-kept-roster/1";

    /// The roster of this list.
    pub fn of(list: &ListState) -> Self {
        Self { commands: list.commands().size(), roster: list.roster().clone(), publications: None }
    }

    /// The roster of this list as recipients get it: as of its last change, without the members' people, and with the root of its
    /// [`roster_leaves`].
    ///
    /// INVARIANT: its bytes are the same on every node, in every release, until the roster changes. Members cosign their digest.
    pub fn for_recipients(list: &ListState) -> Self {
        let mut roster = list.roster().clone();
        roster.members.values_mut().for_each(|standing| standing.people.clear());
        let is_in_row = |known: &RegisteredKey| {
            roster
                .get(known.member)
                .is_some_and(|standing| standing.row.keys().iter().any(|(_, key)| *key == known.key))
        };
        let keyring = roster.keyring.iter().filter(|known| known.is_node_key || is_in_row(known)).copied().collect();
        roster.keyring = Arc::new(keyring);
        let mut log = Frontier::default();
        for publication in roster_leaves(list).into_iter().filter_map(|leaf| list.publication(leaf)) {
            log.push(Publication::leaf_hash(publication));
        }
        Self { commands: list.roster().changed_at(), roster, publications: Some(RosterPublications::of(&log)) }
    }

    pub(crate) fn publications(&self) -> Option<RosterPublications> {
        self.publications
    }

    /// The size of the command log.
    pub fn commands(&self) -> u64 {
        self.commands
    }

    /// The roster. Of the sets of voters, it has the first and the last.
    pub fn roster(&self) -> &Roster {
        &self.roster
    }

    /// The contents of the file.
    pub fn to_bytes(&self, federation: Hex32) -> Vec<u8> {
        let Roster { members, rules, version, keyring, domains, .. } = &self.roster;
        canonical::to_vec(&Document {
            format: Self::FORMAT.to_owned(),
            federation,
            commands: self.commands,
            version: *version,
            rules: *rules,
            members: members.values().cloned().collect(),
            keys: keyring.iter().copied().collect(),
            domains: domains.clone(),
            publications: self.publications,
        })
    }

    /// Reads the contents of the file.
    ///
    /// # Errors
    /// The bytes are something else, or belong to another federation.
    pub fn from_bytes(bytes: &[u8], genesis: &Genesis) -> Result<Self, InvalidKeptRoster> {
        let read = canonical::from_slice::<Document>(bytes);
        let document = read.map_err(|e| InvalidKeptRoster::Format(e.to_string()))?;
        if document.format != Self::FORMAT {
            return Err(InvalidKeptRoster::Format(format!("format `{}`", document.format)));
        }
        let expected = genesis.federation();
        if document.federation != expected {
            return Err(InvalidKeptRoster::OtherFederation { found: document.federation, expected });
        }
        let members: BTreeMap<MemberId, MemberState> =
            document.members.into_iter().map(|standing| (standing.row.member, standing)).collect();
        let founding = Roster::new(genesis);
        let voters = voters_of(&members);
        let changes =
            if voters == *founding.founders { Vec::new() } else { vec![(document.commands, Arc::new(voters))] };
        let keyring = Arc::new(document.keys.into_iter().collect::<Keyring>());
        let (rules, version, domains) = (document.rules, document.version, document.domains);
        // A member's file does not say when the roster last changed, but it was no later than this.
        let changed_at = if version == 0 { 0 } else { document.commands };
        let roster = Roster { members, rules, version, changed_at, keyring, domains, changes, ..founding };
        Ok(Self { commands: document.commands, roster, publications: document.publications })
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    format: String,
    federation: Hex32,
    commands: u64,
    version: u64,
    rules: Rules,
    members: Vec<MemberState>,
    keys: Vec<RegisteredKey>,
    domains: BTreeMap<TrustDomain, MemberId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    publications: Option<RosterPublications>,
}
