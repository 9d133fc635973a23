//! Why a share gives its party nothing now. The party may still hold what it got before: see [`crate::sharing::holder`].

use crate::sharing::release::{HardRule, PartyStatus};

macro_rules! paused {
    ($cause:literal) => {
        concat!("the share is paused until two people share the record again", $cause)
    };
}

/// A pause in English, without its cause.
pub const PAUSED: &str = paused!("");

crate::words! {
    #[derive(serde::Deserialize)]
    pub enum NoAccess {
        /// No policy allows it.
        Policy = "policy",
        Suspended = "suspended",
        Expelled = "expelled",
        /// Its tier is above the accreditation of the party's node.
        AboveCeiling = "above_ceiling",
        /// Its marking does not name the party, or it answers a record of another.
        NotReleasable = "not_releasable",
        Expired = "expired",
        /// The record was withdrawn or recalled.
        Withdrawn = "withdrawn",
        /// The party's node cannot read the record, and nothing else prevents the release.
        HeldBack = "held_back",
        /// Paused: it was shared before its entry was annulled.
        Annulled = "annulled",
        /// Paused: it was shared before the party was expelled.
        BeforeExpulsion = "before_expulsion",
        /// The party's node has refused to store it, because its own equivalences rate it above its ceiling.
        Refused = "refused",
        /// Paused: a policy allows it, but that policy's approver could not read the provider's condition.
        UnseenCondition = "unseen_condition",
        /// Paused: the share came back with a backup, and the party has not shown that it has as much.
        Withheld = "withheld",
        /// It is a covering note, and the party may not read its proposal.
        WithoutProposal = "without_proposal",
    }
}

impl NoAccess {
    /// The cause if this rule forbids a release to a party with this status.
    pub fn of_rule(rule: HardRule, status: PartyStatus) -> Self {
        match rule {
            HardRule::NotActive if status == PartyStatus::Expelled => Self::Expelled,
            HardRule::NotActive => Self::Suspended,
            HardRule::AboveCeiling => Self::AboveCeiling,
            HardRule::NotOriginator | HardRule::Addressed | HardRule::NotReleasable | HardRule::NotShared => {
                Self::NotReleasable
            }
            HardRule::Ended => Self::Expired,
            HardRule::DocumentVersion => Self::HeldBack,
        }
    }

    /// In English, to follow the name of the party and a colon.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Policy => "no policy for it allows that",
            Self::Suspended => "it is suspended",
            Self::Expelled => "it was expelled",
            Self::AboveCeiling => "the marking is above the accreditation of its node",
            Self::NotReleasable => "the marking does not allow that",
            Self::Expired => "the share has expired",
            Self::Withdrawn => "the record was withdrawn or recalled",
            Self::WithoutProposal => "a covering note goes only with its proposal",
            Self::HeldBack => "its node needs an upgrade",
            Self::Refused => "its node has refused the marking as above its ceiling. Sharing again resends it",
            Self::Annulled => paused!(", because its entry was annulled"),
            Self::BeforeExpulsion => paused!(", because the partner was expelled after it was made"),
            Self::UnseenCondition => paused!(", because a policy's approver could not read the provider's condition"),
            Self::Withheld => paused!(", because this node's database was restored"),
        }
    }
}
