//! How a ballot ended, as a code for clients.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::list::entry_id::EntryId;
use crate::members::member::MemberId;
use crate::values::code::{Code as _, RawCode};

crate::values::code::codes! {
    /// The result of a closed ballot. Released clients print the English text, so it does not change.
    #[derive(thiserror::Error)]
    pub enum BallotOutcome {
        #[error("adopted")]
        Adopted = "ADOPTED",
        /// It designated a subject.
        #[error("adopted as {entry}")]
        AdoptedAs = "ADOPTED_AS" { entry: EntryId },
        /// Not enough `yes` votes were possible any more.
        #[error("rejected by the votes")]
        RejectedByVotes = "REJECTED_BY_VOTES",
        #[error("rejected: {member} objected")]
        Objected = "OBJECTED" { member: MemberId },
        /// Too few members acknowledged it, or too few of them could be reached.
        #[error("rejected: too few members were present")]
        TooFewPresent = "TOO_FEW_PRESENT",
        #[error("rejected: all others voted to keep the entry")]
        EntryKept = "ENTRY_KEPT",
        /// No other member that could be reached agreed to the delisting.
        #[error("rejected: no other member that was heard of agreed")]
        NobodyAgreed = "NOBODY_AGREED",
        /// The members agreed, but the motion could not be carried out any more.
        #[error("rejected: {reason}")]
        Moot = "MOOT" { reason: MootReason },
        #[error("withdrawn")]
        Withdrawn = "WITHDRAWN",
    }
}

impl BallotOutcome {
    /// Whether members have answered against the motion.
    pub const fn is_refusal(&self) -> bool {
        matches!(self, Self::RejectedByVotes | Self::Objected { .. } | Self::EntryKept)
    }
}

/// Why a motion could not be carried out any more. It is displayed and sent as its code, which never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(from = "String", into = "String")]
pub enum MootReason {
    #[error("ALREADY_TABLED")]
    AlreadyAdopted,
    #[error("ENTRY_OFF_THE_LIST")]
    NotListed,
    #[error("MEASURE_IN_FORCE")]
    MeasureInForce,
    #[error("MEMBER_STANDING")]
    MemberStatus,
    #[error("KEY_IN_USE")]
    KeyInUse,
    #[error("TRUST_DOMAIN_TAKEN")]
    TrustDomainTaken,
    #[error("INCARNATION")]
    NodeReplaced,
    #[error("RULES_VERSION")]
    RulesVersion,
    #[error("RULES_TOO_OLD")]
    RulesTooOld,
    #[error("NO_CHANGE")]
    NoChange,
    #[error("BOUND_REACHED")]
    BoundReached,
    #[error("ENTRY_NUMBERS_SPENT")]
    EntryNumbersSpent,
    #[error("OTHER_BALLOT_OPEN")]
    AnnulmentOpen,
    /// A code that this version does not know.
    #[error("{0}")]
    Unknown(String),
}

impl MootReason {
    pub const KNOWN: [Self; 13] = [
        Self::AlreadyAdopted,
        Self::NotListed,
        Self::MeasureInForce,
        Self::MemberStatus,
        Self::KeyInUse,
        Self::TrustDomainTaken,
        Self::NodeReplaced,
        Self::RulesVersion,
        Self::RulesTooOld,
        Self::NoChange,
        Self::BoundReached,
        Self::EntryNumbersSpent,
        Self::AnnulmentOpen,
    ];
}

impl From<String> for MootReason {
    fn from(code: String) -> Self {
        Self::KNOWN.into_iter().find(|known| known.to_string() == code).unwrap_or(Self::Unknown(code))
    }
}

impl From<MootReason> for String {
    fn from(reason: MootReason) -> Self {
        reason.to_string()
    }
}

/// As its [`RawCode`], so that it can be the argument of another code.
impl Serialize for BallotOutcome {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_raw().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for BallotOutcome {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::from_raw(&RawCode::deserialize(deserializer)?)
            .ok_or_else(|| D::Error::custom("unknown outcome of a ballot"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reason_of_a_moot_ballot_keeps_its_code_even_if_it_is_unknown() {
        for (code, reason) in
            [("ENTRY_OFF_THE_LIST", MootReason::NotListed), ("NEWER", MootReason::Unknown("NEWER".into()))]
        {
            let (outcome, raw) = (BallotOutcome::Moot { reason }, RawCode::new("MOOT").with("reason", &code));
            assert_eq!(outcome.to_string(), format!("rejected: {code}"));
            assert_eq!(outcome.to_raw(), raw);
            assert_eq!(BallotOutcome::from_raw(&raw), Some(outcome));
        }
    }
}
