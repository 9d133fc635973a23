//! What prevents a release. Only for the member's own people, never for the partner.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::document_version::DocumentVersion;
use crate::records::marking::Tier;
use crate::records::record::RecordId;
use crate::sharing::no_access::{NoAccess, PAUSED};
use crate::sharing::release::ReleaseLevel;
use crate::values::timestamp::Timestamp;

crate::values::code::codes! {
    #[derive(thiserror::Error)]
    pub enum Obstacle {
        #[error("it is a record of {originator}: only {originator} can release it")]
        NotOriginator = "NOT_ORIGINATOR" { originator: MemberId },
        #[error("{party} is suspended: only a ballot changes that")]
        Suspended = "SUSPENDED" { party: MemberId },
        #[error("{party} is expelled: only a ballot changes that")]
        Expelled = "EXPELLED" { party: MemberId },
        #[error("it counts as {tier}, and the node of {party} is accredited up to {ceiling}: lower the marking or raise the accreditation")]
        AboveCeiling = "ABOVE_CEILING" { party: MemberId, tier: Tier, ceiling: Tier },
        #[error("it answers a record of {addressee}: it goes only to {addressee}")]
        Addressed = "ADDRESSED" { addressee: MemberId },
        #[error("the marking does not name {party}: edit marking.releasable_to")]
        NotReleasable = "NOT_RELEASABLE" { party: MemberId },
        #[error("it is not shared with {party}")]
        NotShared = "NOT_SHARED" { party: MemberId },
        #[error("the share with {party} expired on {until}")]
        ShareExpired = "SHARE_EXPIRED" { party: MemberId, until: Timestamp },
        #[error("it needs document version {needed}, and the node of {party} reads version {supported}: it is held back until that node is upgraded")]
        DocumentVersion = "DOCUMENT_VERSION" { party: MemberId, needed: DocumentVersion, supported: DocumentVersion },
        #[error("{record} was withdrawn or recalled: nobody gets it")]
        Withdrawn = "WITHDRAWN" { record: RecordId },
        #[error("{}", NoAccess::Annulled.in_words())]
        Annulled = "ANNULLED" { record: RecordId },
        #[error("{}", NoAccess::BeforeExpulsion.in_words())]
        BeforeExpulsion = "BEFORE_EXPULSION" { party: MemberId },
        #[error("{}", NoAccess::UnseenCondition.in_words())]
        UnseenCondition = "UNSEEN_CONDITION" { party: MemberId },
        #[error("{}", NoAccess::Withheld.in_words())]
        ShareWithheld = "SHARE_WITHHELD" { party: MemberId },
        #[error("a later text and marking of {record} were lost in a restore: check both, and save it again")]
        VersionLost = "VERSION_LOST" { record: RecordId },
        /// It names no cause, because a link to an annulled proposal may be hidden.
        #[error("{}", PAUSED)]
        ShareFrozen = "SHARE_FROZEN" { party: MemberId },
        #[error("it is the covering note of a proposal that {party} may not read")]
        WithoutProposal = "WITHOUT_PROPOSAL" { party: MemberId },
        #[error("there is no policy for {party}: write one and put it into force")]
        NoPolicy = "NO_POLICY" { party: MemberId },
        #[error("`{policy}` cannot be evaluated, which denies {}: correct it", join(actions, "and"))]
        PolicyError = "POLICY_ERROR" { policy: String, actions: Vec<ReleaseLevel> },
        #[error("{}", forbidden(policy, actions))]
        Forbidden = "FORBIDDEN" { policy: String, actions: Vec<ReleaseLevel> },
        /// `near` has the first permits that almost apply, and `more` counts the others.
        #[error("no policy permits {}: {}", join(actions, "or"), near_permits(near, more))]
        NotPermitted = "NOT_PERMITTED" { actions: Vec<ReleaseLevel>, near: Vec<NearPermit>, more: usize },
        #[error("it could not be decided, which denies it")]
        Undecided = "UNDECIDED",
        /// A policy that waits for approval would deny what the partner has now.
        #[error("this policy ends what it sees now")]
        EndedByNewPolicy = "ENDED_BY_NEW_POLICY",
    }
}

/// A `permit` for the party, the action and the record that does not apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NearPermit {
    pub policy: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expired: Option<Timestamp>,
    /// The parts of its conditions that prevent it, in Cedar.
    #[serde(default)]
    pub conditions: Vec<String>,
}

impl fmt::Display for NearPermit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let conditions: Vec<String> = self.conditions.iter().map(|text| format!("`{text}`")).collect();
        let conditions = (!conditions.is_empty()).then(|| format!("has the condition {}", conditions.join(" and ")));
        let reasons: Vec<String> =
            self.expired.map(|at| format!("expired on {at}")).into_iter().chain(conditions).collect();
        write!(f, "`{}` would allow it, but {}", self.policy, reasons.join(" and "))
    }
}

fn forbidden(policy: &str, actions: &[ReleaseLevel]) -> String {
    match actions == ReleaseLevel::ALL {
        true => format!("forbidden by `{policy}`"),
        false => format!("`{policy}` forbids {}", join(actions, "and")),
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "`thiserror` passes references")]
fn near_permits(near: &[NearPermit], more: &usize) -> String {
    if near.is_empty() {
        return "add one that does".to_owned();
    }
    let more = (*more > 0).then(|| format!("and {more} more"));
    near.iter().map(ToString::to_string).chain(more).collect::<Vec<_>>().join("; ")
}

fn join(actions: &[ReleaseLevel], word: &str) -> String {
    let names: Vec<&str> = actions.iter().map(|action| action.as_str()).collect();
    match names.split_last() {
        Some((last, [])) => (*last).to_owned(),
        Some((last, others)) => format!("{} {word} {last}", others.join(", ")),
        None => String::new(),
    }
}
