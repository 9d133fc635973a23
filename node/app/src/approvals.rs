//! The two-person rule: one person requests an action, and it is carried out only if another approves it.

mod act;
mod after_annulment;
pub(crate) mod annulled;
mod attempt;
mod author;
mod batch_decision;
pub(crate) mod batch_items;
mod batch_signing;
mod batch_view;
mod change;
mod conditions;
mod deadline;
mod deciding;
pub(crate) mod details;
mod ineffective;
pub(crate) mod keys;
mod node_key;
mod plans;
mod reading;
mod release_previews;
mod repeated;
mod requesting;
pub(crate) mod review_reasons;
mod settling;
mod shown;
mod signing;
mod texts;
mod to_sign;
pub(crate) mod view;
mod warnings;

use std::ops::Deref;
use std::sync::OnceLock;

use comity_core::KnownSync;
use comity_core::approvals::action::Action;
use comity_core::messages::reason::Reason;
use comity_store::NationalStore;
use comity_store::approvals::{Approval, ApprovalError};
use tokio::sync::{Mutex, Notify};

use crate::access_log::AccessLog;
use crate::action::RevocationTest;
use crate::agreed_list::AgreedList;
use crate::ballots::services::BallotServices;
use crate::cursor::Tokens;
use crate::delistings::Delistings;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::inquiries::Inquiries;
use crate::members::Members;
use crate::monitor::NodeMonitor;
use crate::onward::OnwardReleases;
use crate::pins::PinnedKeys;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::services::RecordServices;
use crate::rollback_check::RollbackCheck;
use crate::service::app_service;

/// How many rows are read in one step for a page.
const ROWS_PER_PAGE: usize = 200;

app_service! {
    /// Stores actions until a second person decides, and carries out the approved ones.
    Approvals
}

/// The state that clones of [`Approvals`] share.
pub struct Fields {
    store: NationalStore,
    tokens: Tokens,
    /// Notified when an approval becomes pending again.
    to_settle: Notify,
    /// Held from the look at the waiting requests until a new one is stored.
    requesting: Mutex<()>,
    revocation_test: OnceLock<Box<dyn RevocationTest>>,
    services: ApprovalServices,
}

/// The services that carry out approved actions.
pub struct ApprovalServices {
    pub(crate) members: Members,
    pub(crate) monitor: NodeMonitor,
    pub(crate) access_log: AccessLog,
    pub(crate) rollback_check: RollbackCheck,
    pub(crate) policies: Policies,
    pub(crate) pins: PinnedKeys,
    pub(crate) agreed_list: AgreedList,
    pub(crate) records: RecordServices,
    pub(crate) delistings: Delistings,
    pub(crate) inquiries: Inquiries,
    pub(crate) onward: OnwardReleases,
    pub(crate) dossiers: Dossiers,
    pub(crate) ballots: BallotServices,
    pub(crate) recalls: Recalls,
}

impl Deref for Fields {
    type Target = ApprovalServices;

    fn deref(&self) -> &ApprovalServices {
        &self.services
    }
}

impl Approvals {
    pub(crate) fn new(store: NationalStore, services: ApprovalServices) -> Self {
        let tokens = Tokens::new(services.members.keys().node.as_bytes());
        Self(KnownSync::new(Fields {
            store,
            tokens,
            to_settle: Notify::new(),
            requesting: Mutex::new(()),
            revocation_test: OnceLock::new(),
            services,
        }))
    }
}

fn read_action(approval: &Approval) -> Result<Action, InternalError> {
    approval.action().map_err(InternalError::Store)
}

fn is_batch(id: &str) -> AppError {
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
mod batch_tests;
#[cfg(test)]
mod decided_tests;
#[cfg(test)]
pub(crate) mod dossier_tests;
#[cfg(test)]
mod erasure_tests;
#[cfg(test)]
pub(crate) mod link_tests;
#[cfg(test)]
pub(crate) mod marking_tests;
#[cfg(test)]
mod tests;
