//! The two-person rule: one person requests an action, and it is carried out only if another approves it.

mod act;
mod after_annulment;
pub(crate) mod annulled;
mod attempt;
mod change;
mod conditions;
mod deadline;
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

use std::collections::BTreeSet;
use std::ops::Deref;

use comity_core::action::{Action, PolicyAction};
use comity_core::canonical::Hex32;
use comity_core::outcome::Outcome;
use comity_core::reason::Reason;
use comity_core::{FieldProblem, KnownSync, SpiffeId, Timestamp, Violations};
use comity_store::NationalStore;
use comity_store::approvals::{Approval, ApprovalError, ApprovalState, NewApproval};
use comity_store::request_id::RequestId;
use tokio::sync::Notify;

use crate::access_log::AccessLog;
use crate::action::Asked;
use crate::agreed_list::AgreedList;
use crate::approvals::attempt::{Ending, ending_after};
use crate::approvals::view::{ApprovalView, Decided, Depth, SetDecision};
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
use crate::pins::{self, PinnedKeys};
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::Records;
use crate::room::room;
use crate::upkeep::Upkeep;

/// How long something waits for approval, in seconds: two weeks.
const APPROVAL_SECONDS: i64 = 14 * 24 * 3_600;
/// How many rows are read in one step for a page.
const ROWS_PER_PAGE: usize = 200;
/// The longest reason of a refusal.
const REASON_MAX_CHARS: usize = 1_000;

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

    /// [`Self::decide_as_seen`] for tests in which neither the key nor the details matter.
    #[cfg(test)]
    pub(crate) async fn decide(&self, who: &SpiffeId, id: &str, decided: Decided) -> Result<ApprovalView, AppError> {
        self.decide_as_seen((who, Hex32([0; 32])), id, decided, None).await
    }

    /// Approves and carries out an action, or refuses it. After a temporary failure it can be approved again; after a
    /// refusal by the rules it cannot. `key` is the one with which the approver calls, and `seen` the
    /// [`crate::ApprovalDetails::etag`] that they saw.
    ///
    /// # Errors
    /// The approver is its author, it is decided already, a signature is missing, the details have changed, or it could
    /// not be done.
    #[boxed]
    pub async fn decide_as_seen(
        &self,
        (approver, key): (&SpiffeId, Hex32),
        id: &str,
        decided: Decided,
        seen: Option<&str>,
    ) -> Result<ApprovalView, AppError> {
        let (signature, of_set) = match decided {
            Decided::No(reason) if reason.chars().count() > REASON_MAX_CHARS => {
                return Err(Violations::one("reason", FieldProblem::TooLong { max: REASON_MAX_CHARS }).into());
            }
            Decided::No(reason) => {
                let waiting = self.approval(approver, id).await?;
                return self.refuse(approver, &waiting, Outcome::Refused { reason }).await;
            }
            Decided::Yes(signature) => (signature, None),
            Decided::YesToSet(decision) => (None, Some(decision)),
        };
        let waiting = self.to_decide(approver, id).await?;
        // INVARIANT: the author cannot approve. This is checked before a signature is stored.
        if waiting.approval.author.is_same_person(approver) {
            return Err(ApprovalError::SamePerson { id: id.to_owned() }.into());
        }
        // Checked before the approval is claimed, so that it stays pending for another approver.
        match (waiting.approval.state, &waiting.action) {
            (ApprovalState::Pending, Action::Policy(PolicyAction::People { document, .. })) => {
                self.policies.ensure_not_own_rights(approver, document)?;
            }
            (ApprovalState::Pending, Action::Pins(action)) => pins::ensure_may_approve(action, approver, key)?,
            _ => {}
        }
        self.ensure_may_begin(&waiting.approval, &waiting.action).await?;
        waiting.ensure_conditions_are_readable()?;
        // INVARIANT: the approver approves exactly the details that they saw.
        if waiting.approval.state == ApprovalState::Pending
            && let Some(seen) = seen
            && self.approval_etag(approver, &waiting).await? != seen
        {
            return Err(AppError::Conflict {
                reason: Reason::ApprovalChanged,
                problem: format!("what {id} is about has changed since you looked at it; nothing was approved"),
            });
        }
        match (&waiting.action, of_set) {
            (Action::Set(set), Some(decision)) => return self.approve_set(approver, &waiting, set, decision).await,
            // INVARIANT: a client that cannot show the items does not approve them.
            (Action::Set(_) | Action::Policy(PolicyAction::Policies(_)), None) => return Err(is_a_set(id)),
            (_, Some(decision)) if decision != SetDecision::default() => {
                return Err(Violations::one(
                    "set",
                    FieldProblem::NotAllowed.explained("this approval has no items to strike or sign"),
                )
                .into());
            }
            _ => {}
        }
        // There is no command to sign if it is no longer pending or its proposal has changed. `claim` or `carry_out`
        // then returns the error.
        let mut people = Vec::new();
        if waiting.signing.as_ref().is_some_and(|signing| signing.command.is_some()) {
            if let Some(signature) = signature {
                self.keep_signature(approver, &waiting, &signature).await?;
            }
            people = self.personal_signatures(&waiting, approver).await?;
        }
        self.keep_entry_text(&waiting).await?;
        let (attempt, claimed) = self.claim(id, approver, BTreeSet::new()).await?;
        match self.carry_out(&waiting, approver, people).await {
            Ok(outcome) => {
                let done = attempt.end(Ending::Over(outcome)).await.map_err(AppError::unsettled)?;
                self.view_after_change(approver, done, Depth::List).await.map_err(AppError::unsettled)
            }
            Err(error) => {
                let (ending, error) = ending_after(&claimed, &waiting.action, error);
                if let Err(unstored) = attempt.end(ending).await {
                    tracing::error!(approval = id, error = %unstored, "an approval is still stored as running");
                }
                Err(error)
            }
        }
    }

    /// Ends a pending approval without carrying it out. Commands that it has submitted are no longer sent.
    async fn refuse(&self, person: &SpiffeId, waiting: &ApprovalView, why: Outcome) -> Result<ApprovalView, AppError> {
        // If they have committed already, the approval is done, and that is the answer.
        if waiting.approval.state == ApprovalState::Pending && waiting.approval.may_be_submitted() {
            self.settle(&waiting.approval).await?;
        }
        self.keep_entry_text(waiting).await?;
        let refused = self.store.approvals().refuse(&waiting.approval.id, person, why, comity_system::now()).await?;
        if refused.late_effect.is_some() {
            self.ballots.stop_sending(waiting.action.commands()).await?;
        }
        self.view_after_change(person, refused, Depth::List).await
    }

    /// Withdraws a pending approval at its author's request.
    ///
    /// # Errors
    /// There is none, somebody else asked for it, or it is decided or under way.
    #[boxed]
    pub async fn withdraw(&self, author: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
        let waiting = self.approval(author, id).await?;
        if !waiting.approval.author.is_same_person(author) {
            return Err(AppError::Forbidden {
                reason: Reason::NotTheAuthor,
                problem: format!("{} requested it, and only they can withdraw it", waiting.approval.author),
            });
        }
        self.refuse(author, &waiting, Outcome::Withdrawn).await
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
