//! Changing the pinned keys.

use serde::{Deserialize, Serialize};

use crate::Role;
use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::members::pins::{PINS, Pins};

/// A change of the keys that this member's node admits.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum PinsAction {
    /// Replace the whole document.
    Pins {
        /// The version that must be in force. 0 for none.
        replaces: u64,
        /// The document of that version.
        before: Pins,
        after: Pins,
    },
}

impl PinsAction {
    pub(super) fn about(&self) -> About {
        match self {
            Self::Pins { .. } => About { also_for: Some(Role::Policy), ..About::new(ApprovalKind::Policy, PINS) },
        }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Pins { .. } => Act::new(ActKind::Pins),
        }
    }
}
