//! Opinions of partners on proposals.

use serde::{Deserialize, Serialize};

use crate::records::document::content::{Content, Named};
use crate::records::document::stance::Stance;
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::Proposal;
use crate::records::record::{RecordId, RecordKind};
use crate::subjects::subject::check_prose;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// A partner's answer to a shared proposal. It has no legal effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Opinion {
    /// For the originator of the proposal.
    pub marking: Marking,
    /// The proposal.
    pub about: RecordId,
    pub stance: Stance,
    /// The reason or the question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

impl Opinion {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for Opinion {
    fn title(&self) -> Title {
        Title::Opinion { stance: self.stance, proposal: self.about }
    }

    fn about(&self) -> Option<RecordId> {
        Some(self.about)
    }
}

impl Content for Opinion {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        if self.about.kind() != RecordKind::Proposal {
            violations.push("about", Cause::RecordKind.explained("expected a proposal, such as FR-P-8K3M9QXT2V4N6R7W"));
        }
        match &self.text {
            Some(text) => check_prose(violations, "text", text, Proposal::PROSE_MAX_CHARS),
            None if matches!(self.stance, Stance::Question | Stance::Concern) => {
                violations
                    .push("text", FieldProblem::Required.explained(format!("a {} says what it is about", self.stance)));
            }
            None => {}
        }
    }
}
