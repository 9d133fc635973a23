//! Reads the policy that is in force for a partner.

use comity_core::MemberId;
use comity_proto::v1;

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
pub(super) struct Standing {
    pub(super) party: MemberId,
    pub(super) policy: Option<v1::Policy>,
    pub(super) is: InForce,
}

impl Standing {
    /// For the partner in the address.
    pub(super) async fn of(visit: &Visit) -> Result<Self, Problem> {
        let party: MemberId = visit.id("party").parse().map_err(|_| Problem::Missing)?;
        // If it does not exist, asking for it would add a refusal to the access log.
        let is_there = policies(visit).await?.iter().any(|policy| policy.party == party.as_str());
        let policy = if is_there { Some(get(visit, party.as_str()).await?) } else { None };
        if policy.is_none() && !roster::others(visit).await?.iter().any(|other| other == party.as_str()) {
            return Err(Problem::Missing);
        }
        Ok(Self { is: policy.as_ref().map_or(InForce::Nothing, InForce::of), party, policy })
    }

    /// The chosen permissions, as the beginning for the form. `None` if a form must not replace the policy.
    pub(super) fn chosen(&self) -> Option<Permission> {
        match &self.is {
            InForce::Nothing => Some(Permission::nothing(self.party)),
            InForce::Chosen(permission) => Some(permission.clone()),
            InForce::ByHand => None,
        }
    }

    /// The version. 0 if there is no policy.
    pub(super) fn version(&self) -> i64 {
        self.policy.as_ref().map_or(0, |policy| policy.version)
    }
}

impl InForce {
    pub(super) fn of(policy: &v1::Policy) -> Self {
        match Permission::of_policy(&policy.text) {
            Some(permission) => Self::Chosen(permission),
            None if policy.text.trim().is_empty() => Self::Nothing,
            None => Self::ByHand,
        }
    }
}

/// The existing policy for a partner, with its text.
pub(super) async fn get(visit: &Visit, party: &str) -> Result<v1::Policy, Problem> {
    let request = v1::GetPolicyRequest { party: party.to_owned(), version: 0 };
    Ok(visit.node().policies().get_policy(request).await?.into_inner())
}

/// All policies in force, without their texts.
pub(super) async fn policies(visit: &Visit) -> Result<Vec<v1::Policy>, Problem> {
    Ok(visit.node().policies().list_policies(v1::ListPoliciesRequest::default()).await?.into_inner().policies)
}
