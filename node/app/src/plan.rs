//! What the plans of all services have in common. A service has one function that only reads, and gives the plan of an
//! action or its obstacle. The request, the approval's page and the decision all call it.

use comity_core::list::Refusal;
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, SpiffeId};
use comity_store::approvals::Approval;
use comity_store::records::RecordError;

use crate::error::{AppError, InternalError};

/// A plan, or why there is none.
pub(crate) type PlanResult<T> = Result<T, ActionObstacle>;

/// Why an action cannot be carried out now.
#[derive(Debug)]
pub(crate) struct ActionObstacle {
    /// What its request or its approval fails with.
    pub(crate) error: AppError,
    /// The ids of what is no longer as it was at the request.
    pub(crate) changed: Box<[String]>,
}

impl ActionObstacle {
    pub(crate) fn of_changed(id: impl ToString, error: AppError) -> Self {
        Self { error, changed: [id.to_string()].into() }
    }

    pub(crate) fn of_other_version(record: RecordId) -> Self {
        Self::of_changed(record, record_changed_error(record))
    }

    /// The error of the first, with all that has changed. `Ok` if there is none.
    pub(crate) fn ensure_none(obstacles: impl IntoIterator<Item = Self>) -> PlanResult<()> {
        let mut obstacles = obstacles.into_iter();
        let Some(Self { error, changed }) = obstacles.next() else { return Ok(()) };
        let changed = changed.into_iter().chain(obstacles.flat_map(|next| next.changed)).collect();
        Err(Self { error, changed })
    }
}

pub(crate) fn record_changed_error(id: RecordId) -> AppError {
    AppError::Conflict {
        reason: Reason::VersionChanged,
        problem: format!("{id} has changed since you looked: see what it says now, then try again"),
    }
}

impl From<ActionObstacle> for AppError {
    fn from(obstacle: ActionObstacle) -> Self {
        obstacle.error
    }
}

impl From<AppError> for ActionObstacle {
    fn from(error: AppError) -> Self {
        Self { error, changed: Box::default() }
    }
}

impl From<InternalError> for ActionObstacle {
    fn from(error: InternalError) -> Self {
        AppError::from(error).into()
    }
}

impl From<RecordError> for ActionObstacle {
    fn from(error: RecordError) -> Self {
        AppError::from(error).into()
    }
}

impl From<Refusal> for ActionObstacle {
    fn from(refusal: Refusal) -> Self {
        AppError::from(refusal).into()
    }
}

/// When a plan is made.
#[derive(Debug, Clone, Copy)]
pub(crate) enum PlanContext<'a> {
    /// This person requests the action.
    Request(&'a SpiffeId),
    /// Somebody reads its approval, which may be decided or expired.
    Page { approval: &'a Approval, reader: &'a SpiffeId },
    /// Somebody has approved it.
    Decision(&'a Approval),
}

impl<'a> PlanContext<'a> {
    pub(crate) const fn approval(self) -> Option<&'a Approval> {
        match self {
            Self::Request(_) => None,
            Self::Page { approval, .. } | Self::Decision(approval) => Some(approval),
        }
    }

    pub(crate) const fn author(self) -> &'a SpiffeId {
        match self {
            Self::Request(author) => author,
            Self::Page { approval, .. } | Self::Decision(approval) => &approval.author,
        }
    }

    /// The person within whose clearance an obstacle is worded.
    pub(crate) const fn reader(self) -> &'a SpiffeId {
        match self {
            Self::Page { reader, .. } => reader,
            Self::Request(_) | Self::Decision(_) => self.author(),
        }
    }

    /// Whether the action was requested and is not over. An attempt before a crash may then have done some of it, and
    /// that is no obstacle. The page of an action that is over says what has changed since, whatever was done.
    pub(crate) fn is_open(self) -> bool {
        match self {
            Self::Request(_) => false,
            Self::Page { approval, .. } => approval.closed(comity_system::now()).is_none(),
            Self::Decision(_) => true,
        }
    }
}
