//! Actions on this node's own access log.

use serde::{Deserialize, Serialize};

use crate::Role;
use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::audit::access::LostRange;

/// An action on the access log that needs two people.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum LogAction {
    /// Declare what the access log lost, and open another incarnation of it.
    DeclareLoss {
        /// The lost ranges, as the author saw them.
        lost: Vec<LostRange>,
        /// Why, for those who read the log later.
        reason: String,
    },
}

impl LogAction {
    pub(super) fn about(&self) -> About {
        match self {
            Self::DeclareLoss { .. } => {
                About { also_for: Some(Role::Admin), ..About::new(ApprovalKind::Restore, "access-log") }
            }
        }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::DeclareLoss { .. } => Act::new(ActKind::DeclareLoss),
        }
    }
}
