//! Putting policies and clearances into force.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::members::party_group::GroupName;
use crate::{MemberId, Role};

/// A change of who may see what.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum PolicyAction {
    /// Apply a policy.
    Policy {
        party: MemberId,
        /// The policy, in Cedar.
        text: String,
        /// The version that must be in force. 0 for none. Only a request of 0.8.0 or earlier can lack it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<u64>,
    },
    /// Apply one text to several partners, to all of them or none.
    Policies(SharedPolicy),
    /// Put clearances of this member's people into force.
    People {
        /// The document, JSON.
        document: String,
        /// As for a policy.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<u64>,
    },
}

/// One text for several partners. Each gets it as a version of its own policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SharedPolicy {
    /// The policy, in Cedar.
    pub text: String,
    /// The partners, each with the version that was in force at the request. 0 for none.
    pub replaces: BTreeMap<MemberId, u64>,
    /// The groups that the author named, and the partners that each stood for then. They only say whom to ask about later.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub groups: BTreeMap<GroupName, Vec<MemberId>>,
    /// The text is the group's policy already, and the partners joined the group after it was applied.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_extension: bool,
}

impl PolicyAction {
    /// The name of each policy that it replaces, as in the access log.
    pub fn resources(&self) -> Vec<String> {
        match self {
            Self::Policies(shared) => shared.replaces.keys().map(|party| format!("policy/{party}")).collect(),
            Self::Policy { .. } | Self::People { .. } => vec![self.about().resource],
        }
    }

    pub(super) fn about(&self) -> About {
        let resource = match self {
            Self::Policy { party, .. } => format!("policy/{party}"),
            Self::Policies(_) => "policies".to_owned(),
            Self::People { .. } => "people".to_owned(),
        };
        About { also_for: Some(Role::Policy), ..About::new(ApprovalKind::Policy, resource) }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Policy { party, .. } => Act { parties: vec![*party], ..Act::new(ActKind::Policy) },
            Self::Policies(shared) => {
                Act { parties: shared.replaces.keys().copied().collect(), ..Act::new(ActKind::Policies) }
            }
            Self::People { .. } => Act::new(ActKind::People),
        }
    }
}
