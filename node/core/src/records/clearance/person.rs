//! One row of the table of people.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::records::marking::{Compartment, Tier};
use crate::values::violation::{ExplainedProblem, FieldProblem, Violations};

/// One human, in all their roles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Person {
    /// The highest tier that the person may see.
    pub tier: Tier,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub compartments: BTreeSet<Compartment>,
    /// What colleagues see instead of the name. It is never logged, and never leaves the member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// As an auditor, the person sees the titles of the records that their clearance covers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sees_titles: bool,
}

impl Person {
    pub const DISPLAY_NAME_MAX_CHARS: usize = 80;

    /// A person with a clearance and nothing else.
    pub const fn new(tier: Tier, compartments: BTreeSet<Compartment>) -> Self {
        Self { tier, compartments, display_name: None, sees_titles: false }
    }

    /// `row` is the path of this row in its document.
    pub(super) fn check(&self, row: &str, violations: &mut Violations) {
        if let Some(problem) = self.display_name.as_deref().and_then(display_name_problem) {
            violations.push(format!("{row}.display_name"), problem);
        }
    }
}

fn display_name_problem(name: &str) -> Option<ExplainedProblem> {
    if name.trim().is_empty() {
        return Some(FieldProblem::Required.into());
    }
    if name.chars().count() > Person::DISPLAY_NAME_MAX_CHARS {
        return Some(FieldProblem::TooLong { max: Person::DISPLAY_NAME_MAX_CHARS }.into());
    }
    if name.chars().any(|c| c.is_control() || c == '\u{061C}' || crate::members::contact::is_invisible(c)) {
        return Some(FieldProblem::InvisibleCharacter.into());
    }
    // Pages show the role in brackets after the name, which a name must not imitate.
    name.contains(['<', '>', '(', ')'])
        .then(|| FieldProblem::NotAllowed.explained("contains < > ( or ): expected a name, such as Claire Martin"))
}
