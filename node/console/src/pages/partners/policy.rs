//! Reads the policy that is in force for a partner.

use comity_client::answer::Policy;
use comity_core::MemberId;

use crate::permission::Permission;
use crate::problem::Problem;
use crate::roster;
use crate::visit::Visit;

/// The kind of policy for a partner.
pub(super) enum InForce {
    /// There is none, so the partner sees nothing.
    Nothing,
    /// It was chosen in a form.
    Chosen(Permission),
    /// It was written by hand, and no form can read it.
    ByHand,
}

/// The policy for a partner, if there is one.
pub(super) struct PartnerPolicy {
    pub(super) party: MemberId,
    pub(super) policy: Option<Policy>,
    pub(super) kind: InForce,
}

impl PartnerPolicy {
    /// For the partner in the address.
    pub(super) async fn of(visit: &Visit) -> Result<Self, Problem> {
        let party: MemberId = visit.parsed_id("party")?;
        // If it does not exist, asking for it would add a refusal to the access log.
        let exists = Policy::in_force(visit.node()).await?.iter().any(|policy| policy.party == party);
        let policy = if exists { Some(Policy::get(visit.node(), party, 0).await?) } else { None };
        if policy.is_none() && !roster::others(visit).await?.contains(&party) {
            return Err(Problem::Missing);
        }
        Ok(Self { kind: policy.as_ref().map_or(InForce::Nothing, InForce::of), party, policy })
    }

    /// The chosen permissions, as the beginning for the form. `None` if a form must not replace the policy.
    pub(super) fn chosen(&self) -> Option<Permission> {
        match &self.kind {
            InForce::Nothing => Some(Permission::nothing(self.party)),
            InForce::Chosen(permission) => Some(permission.clone()),
            InForce::ByHand => None,
        }
    }

    /// The version. 0 if there is no policy.
    pub(super) fn version(&self) -> u64 {
        self.policy.as_ref().map_or(0, |policy| policy.version.unsigned_abs())
    }
}

impl InForce {
    pub(super) fn of(policy: &Policy) -> Self {
        match Permission::of_policy(&policy.text) {
            Some(permission) => Self::Chosen(permission),
            None if policy.text.trim().is_empty() => Self::Nothing,
            None => Self::ByHand,
        }
    }
}
