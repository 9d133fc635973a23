//! The policy for a partner, and whether a new one is valid.

use comity_core::clearance::People;
use comity_core::{MemberId, Violations};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;
use crate::wire::instant;

#[derive(Debug, Clone, Serialize)]
pub struct Policy {
    pub party: String,
    pub version: i64,
    pub sha256: String,
    pub author: String,
    pub approver: String,
    pub apply_time: Option<Timestamp>,
    /// Not in lists.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub text: String,
    pub policy_ids: Vec<String>,
    /// For the version in force: when the next of its policies ends.
    #[serde(skip)]
    pub end_time: Option<Timestamp>,
}

impl Policy {
    /// Version 0 is the one in force.
    pub async fn get(node: &Node, party: &str, version: i64) -> Result<Self, Status> {
        let request = v1::GetPolicyRequest { party: party.to_owned(), version };
        Ok(node.policies().get_policy(request).await?.into_inner().into())
    }

    /// The policy of each partner that has one.
    pub async fn in_force(node: &Node) -> Result<Vec<Self>, Status> {
        let answer = node.policies().list_policies(v1::ListPoliciesRequest::default()).await?.into_inner();
        Ok(answer.policies.into_iter().map(Self::from).collect())
    }

    /// The text of the member's policy for its own people, checked.
    pub fn people(&self) -> Result<People, Violations> {
        People::from_json(self.text.as_bytes())
    }
}

impl From<v1::Policy> for Policy {
    fn from(policy: v1::Policy) -> Self {
        Self {
            apply_time: instant(policy.apply_time.as_ref()),
            end_time: instant(policy.end_time.as_ref()),
            party: policy.party,
            version: policy.version,
            sha256: policy.sha256,
            author: policy.author,
            approver: policy.approver,
            text: policy.text,
            policy_ids: policy.policy_ids,
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct PolicyCheck {
    pub party: String,
    pub valid: bool,
    pub problems: Vec<String>,
    pub warnings: Vec<String>,
    pub policy_ids: Vec<String>,
}

impl PolicyCheck {
    /// Has the node check a text. Nothing is applied.
    pub async fn get(node: &Node, party: MemberId, text: String) -> Result<Self, Status> {
        let request = v1::CheckPolicyRequest { party: party.to_string(), text };
        let v1::CheckPolicyResponse { valid, problems, warnings, policy_ids } =
            node.policies().check_policy(request).await?.into_inner();
        Ok(Self { party: party.to_string(), valid, problems, warnings, policy_ids })
    }
}
