//! Records: drafting, reading, sharing, and who is cleared for them.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub(crate) mod cautions;
pub(crate) mod drafting;
pub(crate) mod feed;
mod mirror;
pub(crate) mod notes;
pub(crate) mod reading;
pub(crate) mod services;
pub(crate) mod sharing;
pub(crate) mod view;
pub(crate) mod visibility;
pub(crate) mod waiting_document;

use comity_core::messages::reason::Reason;
use comity_store::records::{RecordError, RecordState, StoredRecord};

use crate::error::{AppError, InternalError};
use crate::plan::record_changed_error;

/// How many rows are read from the store in one step for a page.
pub(crate) const ROWS_PER_PAGE: usize = 200;

/// Where a page begins.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Position {
    received: bool,
    below: Option<u64>,
}

impl Position {
    pub(crate) const OWN: Self = Self { received: false, below: None };
    pub(crate) const RECEIVED: Self = Self { received: true, below: None };
    /// Marks a position among received copies. Real positions are far smaller.
    const RECEIVED_BIT: u64 = 1 << 62;

    fn number(self) -> u64 {
        self.below.unwrap_or(Self::RECEIVED_BIT - 1) | if self.received { Self::RECEIVED_BIT } else { 0 }
    }

    fn of(number: u64) -> Self {
        Self { received: number & Self::RECEIVED_BIT != 0, below: Some(number & !Self::RECEIVED_BIT) }
    }
}

pub(crate) fn ensure_not_taken_back(row: &StoredRecord) -> Result<(), AppError> {
    let (reason, what) = match (row.recalled, row.state) {
        (Some(_), _) => (Reason::RecordRecalled, "recalled"),
        (None, RecordState::Withdrawn) => (Reason::RecordWithdrawn, "withdrawn"),
        (None, _) => return Ok(()),
    };
    Err(AppError::Precondition { reason, problem: format!("{} is {what}: make a new draft", row.id) })
}

/// The short form of a ballot's id.
pub(crate) fn short(ballot: &str) -> &str {
    ballot.get(..10).unwrap_or(ballot)
}

impl From<RecordError> for AppError {
    fn from(error: RecordError) -> Self {
        let problem = error.to_string();
        match error {
            RecordError::NotFound { id } | RecordError::NotOurs { id, .. } => Self::NotFound(id.kind().as_str()),
            RecordError::Conflict { id, .. } => record_changed_error(id),
            RecordError::WrongState { .. } | RecordError::Kind { .. } | RecordError::WithdrawnAfterBackup { .. } => {
                Self::Precondition { reason: Reason::RecordState, problem }
            }
            RecordError::BeingTabled { approval, .. } => {
                Self::OtherApproval { reason: Reason::BeingTabled, approval, problem }
            }
            RecordError::SharesWouldEnd { .. } => Self::Precondition { reason: Reason::SharesWouldEnd, problem },
            RecordError::Recalled { .. } => Self::Precondition { reason: Reason::RecordRecalled, problem },
            RecordError::VersionLost { .. } => Self::Precondition { reason: Reason::VersionLost, problem },
            RecordError::TakenBackSince { .. } | RecordError::OtherTermsSince { .. } => {
                Self::Conflict { reason: Reason::DecidedSince, problem }
            }
            RecordError::NotAppended { .. } => Self::Precondition { reason: Reason::NotAppended, problem },
            RecordError::IdTaken { .. } => Self::Conflict { reason: Reason::IdTaken, problem },
            RecordError::Store(error) => Self::Internal(InternalError::Store(error)),
        }
    }
}

#[cfg(test)]
mod correction_tests;
#[cfg(test)]
mod lost_share_tests;
#[cfg(test)]
mod lost_version_tests;
#[cfg(test)]
mod tests;
