//! Publications: the leaves of the public log. They contain states, their consents and reasons, but never people, holds, objections or
//! endpoints.

use serde::{Deserialize, Serialize};

use crate::list::command::{BallotId, Ground, Measure, MeasureId};
use crate::list::entry_id::EntryId;
use crate::members::contact::Contact;
use crate::members::genesis::{RosterMember, first_version, is_first_version};
use crate::members::member::MemberId;
use crate::members::roster::members::MemberState;
use crate::members::rule::{BallotKind, Rule};
use crate::members::spiffe::TrustDomain;
use crate::signatures::dsse::PublicKey;
use crate::signatures::merkle;
use crate::values::canonical::{self, Hex32};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// What is published.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum PublishedEvent {
    /// An entry was added.
    Listed { entry: EntryId },
    /// An entry got a new text.
    Amended { entry: EntryId },
    /// An entry left the list, or was annulled after it had.
    Delisted { entry: EntryId, ground: Ground },
    /// An entry was merged into another, which has its measures from now on.
    Merged {
        /// The entry that only refers to the other now.
        entry: EntryId,
        /// The other entry.
        into: EntryId,
    },
    /// An entry's oldest texts were erased, counted from that of its listing.
    TextsErased { entry: EntryId, count: u32 },
    /// A member attached a measure.
    MeasureAttached { entry: EntryId, measure: Measure },
    /// A member ended a measure.
    MeasureEnded {
        entry: EntryId,
        measure: MeasureId,
        /// The day on which it ended, as the member says.
        ended: PartialDate,
    },
    /// A member reviewed an entry and wants to keep it.
    Reviewed { entry: EntryId },
    /// A member or recipient joined.
    Admitted { member: PublishedMember },
    /// A member or recipient was suspended.
    Suspended { member: MemberId },
    /// A suspended member or recipient was readmitted.
    Readmitted { member: MemberId },
    /// A member or recipient was expelled.
    Expelled { member: MemberId },
    /// A member got new keys in place of lost ones.
    KeysReplaced { member: PublishedMember },
    /// A member changed its own keys.
    KeysRotated { member: PublishedMember },
    /// A member replaced its lost node, with its recovery key.
    NodeReplaced { member: PublishedMember },
    /// A member changed its address for the public.
    ContactChanged { member: MemberId, contact: Contact },
    /// A member's recovery key revoked its other keys.
    KeysRevoked {
        member: MemberId,
        /// Whether the decision key was revoked.
        decision: bool,
        /// Whether the node key was revoked.
        node: bool,
    },
    /// A rule changed.
    RuleChanged { kind: BallotKind, rule: Rule },
    /// The rules version was raised.
    VersionRaised { version: u32 },
}

/// The parts of a member's row that are needed to verify the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublishedMember {
    pub member: MemberId,
    /// Its trust domain: part of the name under which its node cosigns.
    pub trust_domain: TrustDomain,
    pub voting: bool,
    /// Signs the member's decisions.
    pub decision_key: PublicKey,
    /// Signs for the member's node.
    pub node_key: PublicKey,
    /// Can revoke the other two keys, and have the member's node replaced.
    pub recovery_key: PublicKey,
    /// The address at which the public can write to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<Contact>,
}

impl From<&RosterMember> for PublishedMember {
    fn from(row: &RosterMember) -> Self {
        Self {
            member: row.member,
            trust_domain: row.trust_domain.clone(),
            voting: row.voting,
            decision_key: row.decision_key,
            node_key: row.node_key,
            recovery_key: row.recovery_key,
            contact: row.contact.clone(),
        }
    }
}

impl From<&MemberState> for PublishedMember {
    fn from(standing: &MemberState) -> Self {
        Self::from(&standing.row)
    }
}

/// A state's consent, and the hash of the signed command that gave it. The hash is of the envelope with the decision key's signature alone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Consent {
    pub member: MemberId,
    /// The RFC 9162 leaf hash.
    pub command: Hex32,
}

/// Why something is published.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum DecidedBy {
    Ballot(Box<AdoptedBallot>),
    /// One member alone.
    Member(Consent),
}

/// A ballot that was adopted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AdoptedBallot {
    /// The id: SHA-256 of the tabling payload.
    pub ballot: BallotId,
    /// The member that tabled it.
    pub proposer: MemberId,
    /// The digest of the text that came with it.
    pub public_part: Hex32,
    /// The version of the rules by which it was decided: that of its tabling. If absent, 1.
    #[serde(default = "first_version", skip_serializing_if = "is_first_version")]
    pub rules_version: u32,
    pub procedure: PublishedProcedure,
    /// The members that could decide when it was adopted.
    pub electorate: Vec<MemberId>,
    /// The members that voted yes.
    pub consents: Vec<Consent>,
    /// The members that acknowledged the ballot and did not vote, with the acknowledgement.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub silent: Vec<Consent>,
    /// The members that did not acknowledge it and are not counted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<MemberId>,
}

/// How a ballot was decided.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum PublishedProcedure {
    /// By the rule for its kind, as it was when the ballot was tabled.
    Rule(Rule),
    /// By reverse silence: adopted after these days because not all other voting members voted to keep the entry. From version 2 of the
    /// rules on, members that did not vote and whose nodes were not heard are absent.
    ReverseSilence { days: u32 },
    /// By votes, before reverse silence would have adopted the delisting: more than half of the electorate voted yes, or one member did and
    /// the entry's own proposer says that the listing was a mistake. From version 2 of the rules on.
    EarlyDelisting,
}

/// One leaf of the public log, as JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Publication {
    pub event: PublishedEvent,
    pub by: DecidedBy,
    /// The list time.
    pub list_time: Timestamp,
}

impl Publication {
    /// The exact bytes of the leaf.
    pub fn to_bytes(&self) -> Vec<u8> {
        canonical::to_vec(self)
    }

    /// Reads a leaf.
    ///
    /// # Errors
    /// The bytes are not a publication.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, canonical::InvalidJson> {
        canonical::from_slice(bytes)
    }

    /// The leaf hash of these exact bytes.
    pub fn leaf_hash(bytes: &[u8]) -> Hex32 {
        merkle::leaf_hash(bytes)
    }
}

impl PublishedEvent {
    /// The name in documents: `listed`, `amended`, ...
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Listed { .. } => "listed",
            Self::Amended { .. } => "amended",
            Self::Delisted { .. } => "delisted",
            Self::Merged { .. } => "merged",
            Self::MeasureAttached { .. } => "measure_attached",
            Self::MeasureEnded { .. } => "measure_ended",
            Self::TextsErased { .. } => "texts_erased",
            Self::Reviewed { .. } => "reviewed",
            Self::Admitted { .. } => "admitted",
            Self::Suspended { .. } => "suspended",
            Self::Readmitted { .. } => "readmitted",
            Self::Expelled { .. } => "expelled",
            Self::KeysReplaced { .. } => "keys_replaced",
            Self::KeysRotated { .. } => "keys_rotated",
            Self::NodeReplaced { .. } => "node_replaced",
            Self::ContactChanged { .. } => "contact_changed",
            Self::KeysRevoked { .. } => "keys_revoked",
            Self::RuleChanged { .. } => "rule_changed",
            Self::VersionRaised { .. } => "version_raised",
        }
    }

    /// The entry that it is about, if there is one.
    pub fn entry(&self) -> Option<&EntryId> {
        match self {
            Self::Listed { entry }
            | Self::Amended { entry }
            | Self::Delisted { entry, .. }
            | Self::Merged { entry, .. }
            | Self::MeasureAttached { entry, .. }
            | Self::MeasureEnded { entry, .. }
            | Self::TextsErased { entry, .. }
            | Self::Reviewed { entry } => Some(entry),
            _ => None,
        }
    }

    /// Whether its text is about a subject. Such a text is erased if the subject's entry is annulled. The text with the reasons for the
    /// annulment stays.
    pub fn has_text_of_subject(&self) -> bool {
        matches!(self, Self::Listed { .. } | Self::Amended { .. } | Self::Merged { .. } | Self::TextsErased { .. })
            || matches!(self, Self::Delisted { ground, .. } if !ground.annuls())
    }
}
