//! The two-person rule: one person requests an action, and it is carried out only if another approves it.

mod act;
mod after_annulment;
pub(crate) mod annulled;
mod attempt;
mod change;
mod conditions;
mod deadline;
mod deciding;
pub(crate) mod details;
mod futility;
mod lost_versions;
mod node_key;
mod plans;
mod reaches;
mod reading;
mod repeated;
mod restored_policies;
pub(crate) mod review_reasons;
mod set_decision;
pub(crate) mod set_items;
mod set_signing;
mod set_view;
mod settling;
mod shown;
mod signing;
mod texts;
mod to_sign;
pub(crate) mod view;
mod warnings;

use std::ops::Deref;

use comity_core::action::Action;
use comity_core::reason::Reason;
use comity_core::{KnownSync, Timestamp};
use comity_store::NationalStore;
use comity_store::approvals::{Approval, ApprovalError, NewApproval};
use comity_store::request_id::RequestId;
use tokio::sync::Notify;

use crate::access_log::AccessLog;
use crate::action::Asked;
use crate::agreed_list::AgreedList;
use crate::approvals::view::{ApprovalView, Depth};
use crate::ballots::Ballots;
use crate::boxed::boxed;
use crate::confirmation::Confirmation;
use crate::cursor::Tokens;
use crate::delistings::Delistings;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::inquiries::Inquiries;
use crate::members::Members;
use crate::onward::OnwardReleases;
use crate::pins::PinnedKeys;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::Records;
use crate::room::room;
use crate::upkeep::Upkeep;

/// How long something waits for approval, in seconds: two weeks.
const APPROVAL_SECONDS: i64 = 14 * 24 * 3_600;
/// How many rows are read in one step for a page.
const ROWS_PER_PAGE: usize = 200;

room! {
    /// Stores actions until a second person decides, and carries out the approved ones.
    Approvals
}

/// The state that clones of [`Approvals`] share.
pub struct Fields {
    store: NationalStore,
    tokens: Tokens,
    /// Notified when an approval becomes pending again.
    to_settle: Notify,
    rooms: Rooms,
}

/// The rooms that carry out approved actions.
pub struct Rooms {
    pub(crate) members: Members,
    pub(crate) upkeep: Upkeep,
    pub(crate) access_log: AccessLog,
    pub(crate) confirmation: Confirmation,
    pub(crate) policies: Policies,
    pub(crate) pins: PinnedKeys,
    pub(crate) agreed_list: AgreedList,
    pub(crate) records: Records,
    pub(crate) delistings: Delistings,
    pub(crate) inquiries: Inquiries,
    pub(crate) onward: OnwardReleases,
    pub(crate) dossiers: Dossiers,
    pub(crate) ballots: Ballots,
    pub(crate) recalls: Recalls,
}

impl Deref for Fields {
    type Target = Rooms;

    fn deref(&self) -> &Rooms {
        &self.rooms
    }
}

impl Approvals {
    pub(crate) fn new(store: NationalStore, rooms: Rooms) -> Self {
        let tokens = Tokens::new(rooms.members.keys().node.as_bytes());
        Self(KnownSync::new(Fields { store, tokens, to_settle: Notify::new(), rooms }))
    }

    /// Stores a requested action until a second person decides.
    ///
    /// # Errors
    /// The command is malformed, or too many approvals are pending.
    #[boxed]
    pub async fn ask(&self, asked: Asked) -> Result<ApprovalView, AppError> {
        self.ask_as(asked, None).await
    }

    #[boxed]
    async fn ask_as(&self, asked: Asked, request: Option<RequestId>) -> Result<ApprovalView, AppError> {
        let Asked { author, action, summary, version, reasons } = asked;
        if let Action::Command(command) = &action {
            self.ballots.ensure_form(&self.ballots.prepare(command).await?)?;
        }
        self.ensure_node_key_is_free(&action).await?;
        let about = action.about();
        let now = comity_system::now();
        let expires = now.as_micros().saturating_add(APPROVAL_SECONDS * 1_000_000);
        let new = NewApproval {
            id: fresh::approval_id()?,
            kind: about.kind,
            author,
            payload: comity_core::canonical::to_vec(&action),
            summary,
            resource: about.resource,
            resource_version: version,
            created: now,
            expires: Timestamp::from_micros(expires).unwrap_or(now),
        };
        let notes = reasons.map(|reasons| reasons.to_notes(&new.id, &new.author)).unwrap_or_default();
        let approval = self.store.approvals().create_for(new, request, notes).await?;
        self.view_after_change(&approval.author.clone(), approval, Depth::Whole).await
    }
}

fn read_action(approval: &Approval) -> Result<Action, InternalError> {
    approval.action().map_err(InternalError::Store)
}

fn is_a_set(id: &str) -> AppError {
    let problem = format!("{id} has several items, and this client cannot show them: use a newer one");
    AppError::Precondition { reason: Reason::ApprovalIsASet, problem }
}

impl From<ApprovalError> for AppError {
    fn from(error: ApprovalError) -> Self {
        let problem = error.to_string();
        match error {
            ApprovalError::NotFound { .. } => Self::NotFound("approval"),
            ApprovalError::RecordErased { .. } => Self::NotFound("record"),
            ApprovalError::SamePerson { .. } => Self::Forbidden { reason: Reason::SamePerson, problem },
            ApprovalError::TooMany { .. } => Self::Exhausted { reason: Reason::TooManyWaiting, problem },
            ApprovalError::Expired { .. } => Self::Precondition { reason: Reason::ApprovalExpired, problem },
            ApprovalError::NotPending { .. } | ApprovalError::NotRunning { .. } => {
                Self::Conflict { reason: Reason::ApprovalDecided, problem }
            }
            ApprovalError::Underway { .. } | ApprovalError::ItemUnderway { .. } => {
                Self::Conflict { reason: Reason::ApprovalUnderway, problem }
            }
            ApprovalError::IdTaken { .. } => Self::Conflict { reason: Reason::IdTaken, problem },
            ApprovalError::Store(error) => Self::Internal(InternalError::Store(error)),
        }
    }
}

#[cfg(test)]
mod decided_tests;
#[cfg(test)]
mod dossier_tests;
#[cfg(test)]
mod erasure_tests;
#[cfg(test)]
pub(crate) mod link_tests;
#[cfg(test)]
pub(crate) mod marking_tests;
#[cfg(test)]
mod set_tests;
#[cfg(test)]
mod tests;
