//! Putting policies and clearances into force.

use serde::{Deserialize, Serialize};

use crate::action::about::About;
use crate::action::act::{Act, ActKind};
use crate::approval_kind::ApprovalKind;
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
        /// The version that must be in force, if the author named one. 0 for none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<u64>,
    },
    /// Put clearances of this member's people into force.
    People {
        /// The document, JSON.
        document: String,
        /// As for a policy.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<u64>,
    },
}

impl PolicyAction {
    pub(super) fn about(&self) -> About {
        let resource = match self {
            Self::Policy { party, .. } => format!("policy/{party}"),
            Self::People { .. } => "people".to_owned(),
        };
        About { also_for: Some(Role::Policy), ..About::new(ApprovalKind::Policy, resource) }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Policy { party, .. } => Act { parties: vec![*party], ..Act::new(ActKind::Policy) },
            Self::People { .. } => Act::new(ActKind::People),
        }
    }
}
