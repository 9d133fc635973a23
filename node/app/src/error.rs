//! The errors of the use cases.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_consensus::cosigning::cosign::CosignError;
use comity_consensus::{Observes, SubmitError};
use comity_core::Violations;
use comity_core::list::Refusal;
use comity_core::messages::reason::Reason;
use comity_store::{AccessLogError, RotationError, StoreError};

/// Why a use case did not do what it was asked.
#[derive(Debug, thiserror::Error)]
pub enum AppError {
    /// Fields of the request are invalid.
    #[error("{0}")]
    Invalid(#[from] Violations),
    /// It does not exist, or the caller may not see it. Both give the same error.
    #[error("there is no such {0}, or you may not see it")]
    NotFound(&'static str),
    /// It conflicts with another change.
    #[error("{problem}")]
    Conflict {
        reason: Reason,
        /// What happened and what to do next.
        problem: String,
    },
    /// It cannot be done in the current state.
    #[error("{problem}")]
    Precondition {
        reason: Reason,
        /// What prevents it and what to do next.
        problem: String,
    },
    /// This person is not allowed to do it.
    #[error("{problem}")]
    Forbidden {
        reason: Reason,
        /// Why not, and who may.
        problem: String,
    },
    /// The members' rules refuse the command.
    #[error("{0}")]
    Refused(#[from] Refusal),
    /// Not enough members' nodes can be reached.
    #[error("{0}")]
    NoQuorum(String),
    /// A limit is reached.
    #[error("{problem}")]
    Exhausted {
        reason: Reason,
        /// Which limit, and what to do next.
        problem: String,
    },
    /// Another approval is in the way.
    #[error("{problem}")]
    OtherApproval {
        reason: Reason,
        approval: String,
        /// What to do next.
        problem: String,
    },
    /// It has failed for this cause, and may have taken effect, or may still do so.
    #[error("{0}")]
    Unsettled(Box<AppError>),
    /// The other side belongs to another federation.
    #[error("{0}")]
    OtherFederation(String),
    /// The node itself failed. Logged, never returned.
    #[error("{0}")]
    Internal(#[from] InternalError),
}

/// A failure of the node itself.
#[derive(Debug, thiserror::Error)]
pub enum InternalError {
    #[error("store: {0}")]
    Store(#[source] StoreError),
    #[error("access log: {0}")]
    AccessLog(#[from] AccessLogError),
    #[error("checkpoints: {0}")]
    Cosign(#[from] CosignError),
    /// The list's storage.
    #[error("list: {0}")]
    List(#[source] std::io::Error),
    /// A task panicked or was cancelled.
    #[error("a computation was stopped: {0}")]
    Stopped(String),
    /// The system's random source.
    #[error("random source: {0}")]
    Random(#[from] getrandom::Error),
    /// Stored data is damaged.
    #[error("{what} in the database cannot be read: {problem}")]
    Corrupt { what: &'static str, problem: String },
    /// Rotating the store's encryption key failed.
    #[error("database key: {0}")]
    Rotation(#[source] RotationError),
    /// An archive of the access log.
    #[error("archive {path}: {problem}")]
    Archive { path: std::path::PathBuf, problem: String },
    #[error("policy file {path}: {source}")]
    PolicyFile { path: std::path::PathBuf, source: std::io::Error },
}

impl AppError {
    /// The reason for programs.
    pub fn reason(&self) -> Reason {
        match self {
            Self::Invalid(_) => Reason::FieldInvalid,
            Self::NotFound(_) => Reason::NotFound,
            Self::Conflict { reason, .. }
            | Self::Precondition { reason, .. }
            | Self::Forbidden { reason, .. }
            | Self::OtherApproval { reason, .. }
            | Self::Exhausted { reason, .. } => *reason,
            Self::Refused(refusal) => refusal.code(),
            Self::NoQuorum(_) => Reason::NoQuorum,
            Self::Unsettled(cause) => cause.reason(),
            Self::OtherFederation(_) => Reason::OtherFederation,
            Self::Internal(_) => Reason::Internal,
        }
    }

    /// Whether trying again may succeed: the network may recover, or a restart may load the missing key.
    pub(crate) const fn is_temporary(&self) -> bool {
        matches!(
            self,
            Self::NoQuorum(_)
                | Self::Exhausted { reason: Reason::TooBusy, .. }
                | Self::Precondition { reason: Reason::KeyNotHere, .. }
        )
    }

    /// The error of a step that comes after something may have taken effect.
    pub(crate) fn unsettled(self) -> Self {
        if matches!(self, Self::Unsettled(_)) { self } else { Self::Unsettled(Box::new(self)) }
    }

    /// The error of a step that writes or sends something. A refusal has no effect, but a failure may come after one.
    pub(crate) fn unsettled_unless_refused(self) -> Self {
        if matches!(self, Self::Internal(_) | Self::NoQuorum(_)) { self.unsettled() } else { self }
    }

    /// Whether the rules refuse a command for a reason that never ends, so that no copy of it can commit later.
    pub(crate) const fn is_final_refusal(&self) -> bool {
        matches!(
            self,
            Self::Refused(
                Refusal::BallotClosed { .. }
                    | Refusal::AlreadyVoted { .. }
                    | Refusal::NothingToReplace(_)
                    | Refusal::HoldSpent(_)
                    | Refusal::MeasureIdUsed { .. }
                    | Refusal::EntryOffTheList { .. }
                    | Refusal::CommandIdSpent(_)
            )
        )
    }

    /// Prefixes the paths of violations with `field`, the request's field that contains the document.
    pub(crate) fn within(self, field: &str) -> Self {
        match self {
            // A violation of the whole document has the path `document`. Report it under `field`.
            Self::Invalid(violations) => {
                Self::Invalid(violations.within(field).renamed(&format!("{field}.document"), field))
            }
            other => other,
        }
    }

    /// Converts an error of searching or archiving the access log. Tampering is reported to the auditor, because the
    /// administrator controls the node's diagnostic log.
    pub(crate) fn of_search(error: AccessLogError) -> Self {
        match error {
            AccessLogError::Tampered(_) => {
                Self::Precondition { reason: Reason::AccessLogTampered, problem: error.to_string() }
            }
            other => InternalError::from(other).into(),
        }
    }
}

impl From<Observes> for AppError {
    fn from(observes: Observes) -> Self {
        Self::Precondition {
            reason: Reason::RecipientHoldsNoList,
            problem: format!("{observes}: ask a member for the agreed list as a file"),
        }
    }
}

impl From<SubmitError> for AppError {
    fn from(error: SubmitError) -> Self {
        match error {
            SubmitError::Refused(refusal) => Self::Refused(refusal),
            SubmitError::Observes(observes) => observes.into(),
            SubmitError::Busy { .. } => Self::Exhausted { reason: Reason::TooBusy, problem: error.to_string() },
            other => Self::NoQuorum(format!("{other}: a majority of the members' nodes must be reachable")),
        }
    }
}
