//! Judgements: the stored form of what people decide about lists.

use comity_core::messages::reason::Reason;
use comity_core::official::scope::Scope;
use comity_core::values::canonical;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::notes::{NoteError, NoteKind, StoredNote};

use crate::error::{AppError, InternalError};

/// A new judgement with the current time.
pub(crate) fn new_note(kind: NoteKind, matter: String, document: Vec<u8>, author: &SpiffeId) -> StoredNote {
    StoredNote { position: 0, kind, matter, document, author: author.clone(), at: comity_system::now() }
}

/// Parses a judgement's document.
pub(crate) fn parse_note<T: serde::de::DeserializeOwned>(note: &StoredNote) -> Result<T, InternalError> {
    canonical::from_slice(&note.document)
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

impl From<NoteError> for AppError {
    fn from(error: NoteError) -> Self {
        let problem = error.to_string();
        match error {
            NoteError::Conflict => Self::Conflict {
                reason: Reason::VersionChanged,
                problem: format!("{problem}: check its current state, then try again"),
            },
            NoteError::TooMany => Self::Exhausted { reason: Reason::TooMany, problem },
            NoteError::Store(error) => InternalError::Store(error).into(),
        }
    }
}
