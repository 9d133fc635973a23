//! The row of one record and one party.

use crate::list::EntryId;
use crate::sharing::release::{ReleaseLevel, Share};
use crate::sharing::share_terms::{EndedTerms, KnownTerms, ShareTerms};
use crate::{RecordId, Timestamp, VersionId};

/// The state of one record and one party. The default is not stored.
///
/// The last three fields also occur without a share, so they are no states of the decision.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShareRow {
    pub decision: ShareDecision,
    /// Whether a restore has paused it: people may have decided otherwise after the backup.
    pub is_paused: bool,
    pub reported: Option<Report>,
    /// The terms on which the party last had the record, apart from those of the share.
    pub kept: Option<EndedTerms>,
}

/// What two people have last decided.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ShareDecision {
    /// They have never shared it, or the share has ended with its version.
    #[default]
    None,
    /// A share that has expired stays in this state.
    Shared(GivenShare),
    TakenBack(TakingBack),
}

/// A share or a grant.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct GivenShare {
    pub terms: StoredShare,
    pub at: Timestamp,
    /// The position of the newest approval at that time. No approval up to it can replace the terms.
    pub newest_approval: u64,
    /// The end on which people have given it again after the backup, by the file of erasures. No reported copy extends
    /// the share beyond that.
    pub renewed_until: Option<Timestamp>,
    pub lost_take_back: LostTakeBack,
    pub cap: Option<ShareCap>,
    /// The entry of whose annulment the two people knew.
    pub after_annulment: Option<EntryId>,
    /// Whether the party has been expelled since.
    pub is_before_expulsion: bool,
}

/// The terms on which two people decided to share a record with a party.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredShare {
    /// When the release ends, if it does.
    pub until: Option<Timestamp>,
    /// Only for an onward release.
    pub onward: Option<Onward>,
}

/// The reason for an onward release.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Onward {
    /// The record of kind grant that allows it.
    pub grant: RecordId,
    pub purpose: String,
}

/// Whether the record was taken back from the party before a restore, and that became known only after this share.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LostTakeBack {
    No,
    /// People have yet to decide whether the share stays.
    Open,
    /// They have shared it again in that knowledge.
    Decided,
}

/// The limit on a share that a wider policy must not lift, because its approver could not read the provider's
/// condition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShareCap {
    /// What the party could have before that policy.
    pub most: Option<ReleaseLevel>,
    /// It differs for each such policy, so that a person's tick on the task covers only one of them.
    pub number: u64,
}

/// People have taken the record back from the party.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct TakingBack {
    /// `None` if they have shared it again since, and a restore has lost that share.
    pub at: Option<Timestamp>,
    /// The position of the newest approval at that time. No approval up to it can share the record again.
    pub newest_approval: u64,
    /// Whether a retraction is due although no item shows that the party has the record, because items were lost.
    pub is_blind: bool,
}

/// What the party has proven to hold after a restore. It stays until two people decide on the party.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Report {
    pub copy: ReportedCopy,
    /// The text of the copy's purpose. It is kept only for the present version.
    pub purpose: Option<String>,
}

/// A copy whose version, share or later end the store has lost, or that the restored policy does not allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReportedCopy {
    pub version: VersionId,
    pub terms: Share,
    /// Whether the policy has taken it from the party since.
    pub is_ended_by_policy: bool,
    /// Whether it shows that people have extended the stored share after the backup.
    pub extends_share: bool,
}

/// A decision that an earlier request must not undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LaterDecision {
    OtherTerms,
    TakenBack,
}

impl ShareRow {
    /// The share, even if it has expired.
    pub const fn share(&self) -> Option<&GivenShare> {
        match &self.decision {
            ShareDecision::Shared(share) => Some(share),
            ShareDecision::None | ShareDecision::TakenBack(_) => None,
        }
    }

    pub const fn is_taken_back(&self) -> bool {
        matches!(self.decision, ShareDecision::TakenBack(_))
    }

    /// When people last shared the record or took it back, if that is known.
    pub const fn decided_at(&self) -> Option<Timestamp> {
        match &self.decision {
            ShareDecision::None => None,
            ShareDecision::Shared(share) => Some(share.at),
            ShareDecision::TakenBack(taking_back) => taking_back.at,
        }
    }

    pub fn known_terms(&self) -> KnownTerms {
        KnownTerms { share: self.share().map(|share| share.terms.terms()), kept: self.kept }
    }

    /// The grant by which the party has the record, or last had it.
    pub fn last_grant(&self) -> Option<RecordId> {
        self.share().and_then(|share| share.terms.grant()).or_else(|| self.kept?.grant)
    }

    /// What a share on these terms would undo, if the approval at this position asks for it. The same terms undo
    /// nothing, so a share can be stored again after a crash.
    pub fn later_decision(&self, terms: &StoredShare, approval: u64) -> Option<LaterDecision> {
        match &self.decision {
            ShareDecision::None => None,
            ShareDecision::Shared(share) => {
                let is_same = share.terms.until == terms.until && share.terms.grant() == terms.grant();
                (share.newest_approval >= approval && !is_same).then_some(LaterDecision::OtherTerms)
            }
            ShareDecision::TakenBack(taking_back) => {
                (taking_back.newest_approval >= approval).then_some(LaterDecision::TakenBack)
            }
        }
    }
}

impl StoredShare {
    /// No end, and no onward release.
    pub const PLAIN: Self = Self { until: None, onward: None };

    pub fn terms(&self) -> ShareTerms {
        ShareTerms::new(self.purpose(), self.until)
    }

    pub fn grant(&self) -> Option<RecordId> {
        self.onward.as_ref().map(|onward| onward.grant)
    }

    pub fn purpose(&self) -> Option<&str> {
        self.onward.as_ref().map(|onward| onward.purpose.as_str())
    }

    /// Whether it has not expired at this time.
    pub fn holds(&self, at: Timestamp) -> bool {
        self.until.is_none_or(|until| at < until)
    }
}
