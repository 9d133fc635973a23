//! The hard rules of release. No policy can override them.

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::document_version::DocumentVersion;
use crate::records::marking::{Marking, Tier};
use crate::records::record::{RecordId, RecordKind};
use crate::values::timestamp::Timestamp;

/// How much of a record a party may have. Each level adds a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReleaseLevel {
    /// That the record exists: its id, kind and marking, but no title.
    Discover,
    /// The content, without what reveals sources.
    Read,
    /// The fields that reveal sources.
    ReadSources,
}

impl ReleaseLevel {
    /// The lowest level first.
    pub const ALL: [Self; 3] = [Self::Discover, Self::Read, Self::ReadSources];

    /// The text in policies and documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Discover => "discover",
            Self::Read => "read",
            Self::ReadSources => "read_sources",
        }
    }
}

/// The status of a party in the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PartyStatus {
    Active,
    /// It receives nothing until the suspension is lifted.
    Suspended,
    Expelled,
}

/// The data about a member or recipient that a release decision needs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Party {
    pub member: MemberId,
    pub status: PartyStatus,
    /// The highest tier that its node is accredited for.
    pub ceiling: Tier,
    /// False for recipients.
    pub voting: bool,
    /// The newest version that its node reads.
    pub document_version: DocumentVersion,
}

/// The data about a record that a release decision needs. The content is not part of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordHeader {
    pub id: RecordId,
    /// The base kind.
    pub kind: RecordKind,
    /// The member that the record belongs to.
    pub originator: MemberId,
    pub marking: Marking,
    /// The effective tier: that of the marking or, if the table of equivalences gives its national wording a higher one, that.
    pub tier: Tier,
    /// The partner's record that it answers. An answer may only be released to that record's originator.
    pub about: Option<RecordId>,
    /// The version that a node must read to get it.
    pub document_version: DocumentVersion,
}

impl RecordHeader {
    /// The header of a record of the first version, without a national wording, or with one that means the same tier.
    pub fn new(id: RecordId, marking: Marking) -> Self {
        Self {
            kind: id.kind(),
            originator: id.originator(),
            tier: marking.tier,
            id,
            marking,
            about: None,
            document_version: DocumentVersion::FIRST,
        }
    }
}

/// A decision by two people to share a record with a party. Marking and policy can still forbid it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Share {
    /// The share has ended at this time.
    pub until: Option<Timestamp>,
    /// Whether it is an onward release. Then the marking need not name the party.
    pub granted: bool,
}

impl Share {
    /// A share without an end.
    pub const PLAIN: Self = Self { until: None, granted: false };

    /// Whether it has not ended.
    pub fn holds(&self, at: Timestamp) -> bool {
        self.until.is_none_or(|until| at < until)
    }
}

/// The reason why a hard rule forbids a release. It is written to the access log and shown to the policy officer, but never to the
/// partner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum HardRule {
    /// The record belongs to another member. Only its originator may release it.
    NotOriginator,
    /// The party is suspended or expelled.
    NotActive,
    /// The record's tier is above the accreditation of the party's node.
    AboveCeiling,
    /// The record is an answer, and the party is not the originator of what it answers.
    Addressed,
    /// The marking does not name the party, and there is no onward release.
    NotReleasable,
    /// Nobody has decided to share it with the party.
    NotShared,
    /// The decision to share it has ended.
    Ended,
    /// The party's node cannot read the record. It is sent after the node is upgraded.
    DocumentVersion,
}

impl HardRule {
    /// In the order in which they are checked.
    pub const ALL: [Self; 8] = [
        Self::NotOriginator,
        Self::NotActive,
        Self::AboveCeiling,
        Self::Addressed,
        Self::NotReleasable,
        Self::NotShared,
        Self::Ended,
        Self::DocumentVersion,
    ];

    /// The text in the access log.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NotOriginator => "hard:not-originator",
            Self::NotActive => "hard:not-active",
            Self::AboveCeiling => "hard:above-ceiling",
            Self::Addressed => "hard:addressed-to-another",
            Self::NotReleasable => "hard:not-releasable",
            Self::NotShared => "hard:not-shared",
            Self::Ended => "hard:ended",
            Self::DocumentVersion => "hard:document-version",
        }
    }

    /// Whether this rule forbids the release.
    pub fn forbids(
        self,
        own: MemberId,
        party: &Party,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> bool {
        match self {
            // INVARIANT: a state's information stays its own. Received copies are never passed on.
            Self::NotOriginator => header.originator != own,
            Self::NotActive => party.status != PartyStatus::Active,
            Self::AboveCeiling => header.tier > party.ceiling,
            Self::Addressed => {
                header.about.is_some_and(|about| about.originator() != own && about.originator() != party.member)
            }
            Self::NotReleasable => {
                !share.is_some_and(|share| share.granted) && !header.marking.releasable_to.contains(&party.member)
            }
            Self::NotShared => share.is_none(),
            Self::Ended => share.is_some_and(|share| !share.holds(at)),
            // INVARIANT: a partner is sent nothing that it cannot read, because it would refuse the page and all later ones.
            Self::DocumentVersion => header.document_version > party.document_version,
        }
    }
}

/// Checks a release by `own` to `party` against every hard rule.
///
/// # Errors
/// The first rule that forbids it.
pub fn hard_rules(
    own: MemberId,
    party: &Party,
    header: &RecordHeader,
    share: Option<&Share>,
    at: Timestamp,
) -> Result<(), HardRule> {
    match HardRule::ALL.into_iter().find(|rule| rule.forbids(own, party, header, share, at)) {
        Some(rule) => Err(rule),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_alone_forbids() {
        let (own, de): (MemberId, MemberId) = ("FR".parse().unwrap(), "DE".parse().unwrap());
        let party = Party {
            member: de,
            status: PartyStatus::Active,
            ceiling: Tier::Secret,
            voting: true,
            document_version: DocumentVersion::FIRST,
        };
        let mut marking = Marking::originator_only(Tier::Secret);
        marking.releasable_to.insert(de);
        let header = RecordHeader::new(RecordId::new(own, RecordKind::Proposal, [7; 10]), marking);
        let now = Timestamp::from_micros(1_000).unwrap();
        let ask = |party: &Party, header: &RecordHeader, share| hard_rules(own, party, header, share, now);
        let plain = Some(&Share::PLAIN);
        assert_eq!(ask(&party, &header, plain), Ok(()));
        for status in [PartyStatus::Suspended, PartyStatus::Expelled] {
            assert_eq!(ask(&Party { status, ..party.clone() }, &header, plain), Err(HardRule::NotActive));
        }
        let low = Party { ceiling: Tier::Confidential, ..party.clone() };
        assert_eq!(ask(&low, &header, plain), Err(HardRule::AboveCeiling));
        // The national wording counts even if the tier is lower.
        let wording = RecordHeader { tier: Tier::TopSecret, ..header.clone() };
        assert_eq!(ask(&party, &wording, plain), Err(HardRule::AboveCeiling));
        let mut hidden = header.clone();
        hidden.marking.releasable_to.clear();
        assert_eq!(ask(&party, &hidden, plain), Err(HardRule::NotReleasable));
        let granted = Share { granted: true, until: None };
        assert_eq!(ask(&party, &hidden, Some(&granted)), Ok(()));
        assert_eq!(ask(&party, &header, None), Err(HardRule::NotShared));
        let ended = Share { until: Some(now), granted: true };
        assert_eq!(ask(&party, &header, Some(&ended)), Err(HardRule::Ended));
        let lasts = Share { until: Timestamp::from_micros(1_001), granted: false };
        assert_eq!(ask(&party, &header, Some(&lasts)), Ok(()));
        let about = |code: &str| Some(RecordId::new(code.parse().unwrap(), RecordKind::Proposal, [8; 10]));
        assert_eq!(
            ask(&party, &RecordHeader { about: about("CA"), ..header.clone() }, plain),
            Err(HardRule::Addressed)
        );
        for code in ["DE", "FR"] {
            assert_eq!(ask(&party, &RecordHeader { about: about(code), ..header.clone() }, plain), Ok(()));
        }
        let newer = RecordHeader { document_version: DocumentVersion::SECOND, ..header.clone() };
        assert_eq!(ask(&party, &newer, plain), Err(HardRule::DocumentVersion));
        for version in [2, u32::MAX] {
            let upgraded = Party { document_version: DocumentVersion::new(version).unwrap(), ..party.clone() };
            assert_eq!((ask(&upgraded, &newer, plain), ask(&upgraded, &header, plain)), (Ok(()), Ok(())));
        }
        assert_eq!(hard_rules(de, &party, &header, plain, now), Err(HardRule::NotOriginator));
    }
}
