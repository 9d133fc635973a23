//! Groups of partners, such as `@eu`. People type them, and they are expanded to codes when a request is made.

mod name;

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

pub use self::name::{GroupName, InvalidGroupName, InvalidPartyOrGroup, PartyOrGroup};
use crate::members::member::MemberId;
use crate::members::roster::{MemberStatus, Roster};
use crate::values::canonical::Hex32;

/// A group, compared with the current roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PartyGroup {
    pub name: GroupName,
    /// The active partners in it, which it expands to. Never this node's own member.
    pub parties: Vec<MemberId>,
    /// Left out of shares until they are readmitted. They get the group's policy.
    pub suspended: Vec<MemberId>,
    /// Left out because they are not in the federation: they have not joined, or were expelled.
    pub outside: Vec<MemberId>,
    /// The policy that was last applied to the group.
    pub policy_sha256: Option<Hex32>,
    /// The parties that joined later, and on which nobody has decided. They keep any policy that they had.
    pub undecided: Vec<MemberId>,
}

impl PartyGroup {
    /// The most named groups of a member.
    pub const GROUPS_MAX: usize = 100;
    /// The most codes in a group, and the most codes and groups in a request.
    pub const MEMBERS_MAX: usize = 256;

    /// A named group as the node of `own` sees it.
    pub fn named(name: GroupName, members: &BTreeSet<MemberId>, roster: &Roster, own: MemberId) -> Self {
        let (mut parties, mut suspended, mut outside) = (Vec::new(), Vec::new(), Vec::new());
        for member in members.iter().copied().filter(|member| *member != own) {
            match roster.get(member).map(|standing| standing.status) {
                Some(MemberStatus::Active) => parties.push(member),
                Some(MemberStatus::Suspended) => suspended.push(member),
                Some(MemberStatus::Expelled) | None => outside.push(member),
            }
        }
        Self { name, parties, suspended, outside, policy_sha256: None, undecided: Vec::new() }
    }

    /// `@all`: the other voting members. INVARIANT: it has no recipient.
    pub fn all(roster: &Roster, own: MemberId) -> Self {
        let voting = roster.iter().filter(|it| it.row.voting && it.status != MemberStatus::Expelled);
        Self::named(GroupName::all(), &voting.map(|standing| standing.row.member).collect(), roster, own)
    }

    /// The group as a policy for it takes it. A suspended member would otherwise return with its earlier, wider policy.
    #[must_use]
    pub fn including_suspended(mut self) -> Self {
        self.parties.append(&mut self.suspended);
        self.parties.sort_unstable();
        self
    }

    /// Adds the policy that was applied to the group, and the parties that have it or were denied it.
    #[must_use]
    pub fn with_policy(self, sha256: Hex32, decided: &BTreeSet<MemberId>) -> Self {
        let undecided = self.parties.iter().copied().filter(|party| !decided.contains(party)).collect();
        Self { policy_sha256: Some(sha256), undecided, ..self }
    }
}

/// What a list of codes and groups stands for.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Expansion {
    /// In the order in which they were named, each once.
    pub parties: Vec<MemberId>,
    /// The parties of each group that was named.
    pub groups: BTreeMap<GroupName, Vec<MemberId>>,
}

/// A group that cannot be expanded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnusableGroup {
    #[error("{0} is not a group of this member")]
    Unknown(GroupName),
    #[error("{0} has no active partner: its members are suspended, not in the coalition, or this member itself")]
    Empty(GroupName),
}

impl Expansion {
    /// # Errors
    /// A group is not among `known`, or stands for nobody.
    pub fn of(named: &[PartyOrGroup], known: &[PartyGroup]) -> Result<Self, UnusableGroup> {
        let mut expansion = Self::default();
        for item in named {
            match item {
                PartyOrGroup::Party(party) => expansion.parties.push(*party),
                PartyOrGroup::Group(name) => {
                    let group = known.iter().find(|group| group.name == *name);
                    let group = group.ok_or_else(|| UnusableGroup::Unknown(name.clone()))?;
                    if group.parties.is_empty() {
                        return Err(UnusableGroup::Empty(name.clone()));
                    }
                    expansion.parties.extend(&group.parties);
                    expansion.groups.insert(name.clone(), group.parties.clone());
                }
            }
        }
        let mut seen = BTreeSet::new();
        expansion.parties.retain(|party| seen.insert(*party));
        Ok(expansion)
    }
}

#[cfg(test)]
mod tests;
