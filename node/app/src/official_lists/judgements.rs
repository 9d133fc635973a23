//! Judgements: the stored form of what people decide about lists.

use comity_core::reason::Reason;
use comity_core::scope::Scope;
use comity_core::{FieldProblem, SpiffeId, Violations, canonical};
use comity_store::judgements::{Judgement, JudgementError, NoteKind};

use crate::error::{AppError, InternalError};

/// A new judgement with the current time.
pub(crate) fn judgement(kind: NoteKind, matter: String, document: Vec<u8>, author: &SpiffeId) -> Judgement {
    Judgement { position: 0, kind, matter, document, author: author.clone(), at: comity_system::now() }
}

/// Parses a judgement's document.
pub(crate) fn parse_judgement<T: serde::de::DeserializeOwned>(judgement: &Judgement) -> Result<T, InternalError> {
    canonical::from_slice(&judgement.document)
        .map_err(|error| InternalError::Corrupt { what: "judgement", problem: error.to_string() })
}

/// Checks the reason that every decision about lists needs.
pub(crate) fn check_because(because: &str, violations: &mut Violations) {
    let chars = because.chars().count();
    if because.trim().is_empty() || chars > Scope::BECAUSE_MAX_CHARS {
        let problem = format!("expected the reason, in 1 to {} characters", Scope::BECAUSE_MAX_CHARS);
        violations
            .push("because", FieldProblem::empty_or_too_long(because, Scope::BECAUSE_MAX_CHARS).explained(problem));
    }
}

impl From<JudgementError> for AppError {
    fn from(error: JudgementError) -> Self {
        let problem = error.to_string();
        match error {
            JudgementError::Conflict => Self::Conflict {
                reason: Reason::VersionChanged,
                problem: format!("{problem}: check its current state, then try again"),
            },
            JudgementError::TooMany => Self::Exhausted { reason: Reason::TooMany, problem },
            JudgementError::Store(error) => InternalError::Store(error).into(),
        }
    }
}
