//! Motions: what a ballot can decide.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::list::entry_id::EntryId;
use crate::members::genesis::RosterMember;
use crate::members::member::MemberId;
use crate::members::rule::{BallotKind, Rule};
use crate::records::record::RecordId;
use crate::signatures::dsse::PublicKey;

/// What the members vote on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Motion {
    /// Puts a subject on the list.
    List {
        /// Its originator tables the ballot.
        proposal: RecordId,
    },
    /// Gives an entry a new text.
    Amend {
        entry: EntryId,
        /// The proposal with the new text. Its originator tables the ballot.
        proposal: RecordId,
    },
    /// Takes an entry off the list.
    Delist { entry: EntryId, ground: Ground },
    /// Joins two entries that are the same subject.
    Merge {
        /// The entry that will only refer to the other.
        entry: EntryId,
        /// The entry that stays.
        into: EntryId,
    },
    /// Erases an entry's oldest texts, counted from that of its listing. It is decided by the rule for amendments.
    EraseTexts { entry: EntryId, count: u32 },
    /// Admits a member or recipient.
    Admit { member: Box<RosterMember> },
    /// Suspends a member or recipient, until it is readmitted.
    Suspend { target: MemberId },
    /// Readmits a suspended member or recipient.
    Readmit { target: MemberId },
    /// Expels a member or recipient.
    Expel { target: MemberId },
    /// Gives a member new keys in place of lost ones. It must register its people again.
    ReplaceKeys { target: MemberId, keys: Box<ReplacedKeys> },
    /// Changes the rule for ballots of one kind that are tabled from now on.
    ChangeRule { kind: BallotKind, rule: Rule },
    /// Raises the version of the rules, which say what commands mean.
    RaiseVersion { version: u32 },
}

/// A member's new keys in place of lost ones, and the other parts of its row that can change with them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReplacedKeys {
    /// Signs the member's decisions.
    pub decision_key: PublicKey,
    /// Signs for the member's node.
    pub node_key: PublicKey,
    /// Is kept offline.
    pub recovery_key: PublicKey,
    /// The certificates of the member's authorities, PEM.
    pub roots_pem: Vec<String>,
    /// The address at which its node listens for other nodes.
    pub endpoint: String,
    /// The number of its node: the present one, or the next if the machine was lost.
    pub incarnation: u32,
}

/// Why an entry leaves the list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ground {
    /// A court annulled the designation. Its text is erased.
    CourtAnnulment,
    /// The subject died, or the organisation was dissolved.
    Death,
    /// The wrong person or organisation was listed. The text is erased.
    MistakenIdentity,
    /// The subject does not meet the criteria any more.
    CriteriaNoLongerMet,
    /// Another reason, which the statement names.
    Other,
}

impl Ground {
    /// Every ground, in the order of the documents.
    pub const ALL: [Self; 5] =
        [Self::CourtAnnulment, Self::Death, Self::MistakenIdentity, Self::CriteriaNoLongerMet, Self::Other];

    /// The name in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::CourtAnnulment => "court_annulment",
            Self::Death => "death",
            Self::MistakenIdentity => "mistaken_identity",
            Self::CriteriaNoLongerMet => "criteria_no_longer_met",
            Self::Other => "other",
        }
    }

    /// Whether the subject should never have been listed. Then its text is erased everywhere.
    pub const fn annuls(self) -> bool {
        matches!(self, Self::CourtAnnulment | Self::MistakenIdentity)
    }
}

impl fmt::Display for Ground {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// The text is not a ground.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected court_annulment, death, mistaken_identity, criteria_no_longer_met or other")]
pub struct InvalidGround;

impl std::str::FromStr for Ground {
    type Err = InvalidGround;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|ground| ground.as_str() == text).ok_or(InvalidGround)
    }
}

impl Motion {
    /// The ground of a delisting.
    pub const fn ground(&self) -> Option<Ground> {
        if let Self::Delist { ground, .. } = self { Some(*ground) } else { None }
    }

    /// Whether it is a delisting that erases the entry's texts.
    pub fn annuls(&self) -> bool {
        self.ground().is_some_and(|ground| ground.annuls())
    }

    /// The kind of ballot, which decides the rule.
    pub fn kind(&self) -> BallotKind {
        match self {
            Self::List { .. } => BallotKind::List,
            Self::Amend { .. } | Self::EraseTexts { .. } => BallotKind::Amend,
            Self::Delist { .. } => BallotKind::Delist,
            Self::Merge { .. } => BallotKind::Merge,
            Self::Admit { .. } | Self::Readmit { .. } => BallotKind::Admit,
            Self::Suspend { .. } => BallotKind::Suspend,
            Self::Expel { .. } => BallotKind::Expel,
            Self::ReplaceKeys { .. } => BallotKind::ReplaceKeys,
            Self::ChangeRule { .. } => BallotKind::ChangeRule,
            Self::RaiseVersion { .. } => BallotKind::RaiseVersion,
        }
    }

    /// The kind as people are told it: an erasure is no amendment, although it has that rule.
    pub fn shown_kind(&self) -> &'static str {
        if matches!(self, Self::EraseTexts { .. }) { "erase_texts" } else { self.kind().as_str() }
    }

    /// The proposal that the motion is about, if there is one.
    pub fn proposal(&self) -> Option<RecordId> {
        match self {
            Self::List { proposal } | Self::Amend { proposal, .. } => Some(*proposal),
            _ => None,
        }
    }

    /// The entry that it changes.
    pub fn entry(&self) -> Option<&EntryId> {
        match self {
            Self::Amend { entry, .. }
            | Self::Delist { entry, .. }
            | Self::Merge { entry, .. }
            | Self::EraseTexts { entry, .. } => Some(entry),
            _ => None,
        }
    }

    /// The entry of the motion, and for a merger also the entry that stays.
    pub fn entries(&self) -> impl Iterator<Item = &EntryId> {
        let into = if let Self::Merge { into, .. } = self { Some(into) } else { None };
        self.entry().into_iter().chain(into)
    }

    /// The member or recipient that the motion is about.
    pub fn target(&self) -> Option<MemberId> {
        match self {
            Self::Admit { member } => Some(member.member),
            Self::Suspend { target }
            | Self::Readmit { target }
            | Self::Expel { target }
            | Self::ReplaceKeys { target, .. } => Some(*target),
            _ => None,
        }
    }

    /// The member that cannot vote: the target of a suspension or an expulsion.
    pub fn excluded(&self) -> Option<MemberId> {
        match self {
            Self::Suspend { target } | Self::Expel { target } => Some(*target),
            _ => None,
        }
    }

    /// Whether the text describes a subject. Otherwise it is a [`super::Statement`].
    pub fn has_subject(&self) -> bool {
        matches!(self, Self::List { .. } | Self::Amend { .. })
    }
}

impl fmt::Display for Motion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::List { proposal } => write!(f, "list {proposal}"),
            Self::Amend { entry, proposal } => write!(f, "amend {entry} as {proposal} has it"),
            Self::Delist { entry, ground } => write!(f, "delist {entry}: {ground}"),
            Self::Merge { entry, into } => write!(f, "merge {entry} into {into}"),
            Self::EraseTexts { entry, count } => write!(f, "erase the texts of {entry} up to no. {count}"),
            Self::Admit { member } if member.voting => write!(f, "admit {} as a member", member.member),
            Self::Admit { member } => write!(f, "admit {} as a recipient", member.member),
            Self::Suspend { target } => write!(f, "suspend {target}"),
            Self::Readmit { target } => write!(f, "readmit {target}"),
            Self::Expel { target } => write!(f, "expel {target}"),
            Self::ReplaceKeys { target, .. } => write!(f, "replace the keys of {target}"),
            Self::ChangeRule { kind, rule } => write!(f, "decide ballots of kind {kind} by {rule}"),
            Self::RaiseVersion { version } => write!(f, "raise the rules version to {version}"),
        }
    }
}
