//! Stores a request, unless a live one with the same key waits, or it would publish a name for ever.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, BatchAction};
use comity_core::messages::reason::Reason;
use comity_core::{SpiffeId, Timestamp};
use comity_store::approvals::request_id::RequestId;
use comity_store::approvals::{Approval, NewApproval};

use crate::action::{ApprovalRequest, Author};
use crate::approvals::keys::RequestKey;
use crate::approvals::view::{ApprovalView, Depth};
use crate::approvals::{Approvals, read_action};
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::ballots::planning::batch_items::Next;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// How long something waits for approval, in seconds: two weeks.
const APPROVAL_SECONDS: i64 = 14 * 24 * 3_600;

impl Approvals {
    /// Stores a requested action until a second person decides.
    ///
    /// # Errors
    /// The command is malformed, a request with the same key waits, or too many approvals are pending.
    #[boxed]
    pub async fn request_by(&self, author: &Author, asked: ApprovalRequest) -> Result<ApprovalView, AppError> {
        self.request_as(author, asked, None).await
    }

    /// Like [`Self::request_by`], without a certificate and without its checks, as releases up to 0.8.0 stored a request.
    #[cfg(test)]
    #[boxed]
    pub(crate) async fn ask(&self, asked: ApprovalRequest) -> Result<ApprovalView, AppError> {
        let approval = self.store_request(asked, "", None).await?;
        self.view_of_request(approval).await
    }

    #[boxed]
    pub(super) async fn request_as(
        &self,
        author: &Author,
        asked: ApprovalRequest,
        request: Option<RequestId>,
    ) -> Result<ApprovalView, AppError> {
        if let Some(refusal) =
            self.ballots.reader.refusals_of_names(asked.action.commands()).await?.into_iter().flatten().next()
        {
            return Err(refusal);
        }
        let requesting = self.requesting.lock().await;
        self.ensure_none_waits(author, self.keys_of(author, &asked.action).await?).await?;
        let approval = self.store_request(asked, &author.chain, request).await?;
        drop(requesting);
        self.view_of_request(approval).await
    }

    /// Stores a batch without the items that would be refused alone. Those join the ones that are left out.
    #[boxed]
    pub(super) async fn request_batch_as(
        &self,
        author: &Author,
        set: &mut BatchRequest,
        request: Option<RequestId>,
    ) -> Result<Option<ApprovalView>, AppError> {
        let refusals = self.ballots.reader.refusals_of_names(set.commands()).await?;
        self.ballots.batches.leave_out(set, refusals).await?;
        let requesting = self.requesting.lock().await;
        let keys: Vec<Option<RequestKey>> = set.commands().iter().map(RequestKey::of_command).collect();
        let waiting = self.waiting_with(author, &keys.iter().flatten().cloned().collect()).await?;
        let refusals = keys.iter().map(|key| Some(waits(waiting.get(key.as_ref()?)?))).collect();
        self.ballots.batches.leave_out(set, refusals).await?;
        let Some(asked) = set.asked.take() else { return Ok(None) };
        let approval = self.store_request(asked, &author.chain, request).await?;
        drop(requesting);
        self.view_of_request(approval).await.map(Some)
    }

    /// Comes before a record is written that only a request with this key would send.
    ///
    /// # Errors
    /// A live request with one of the keys waits, which the author may see.
    #[boxed]
    pub async fn ensure_none_waits(&self, author: &SpiffeId, keys: Vec<RequestKey>) -> Result<(), AppError> {
        let waiting = self.waiting_with(author, &keys.into_iter().collect()).await?;
        waiting.values().next().map_or(Ok(()), |other| Err(waits(other)))
    }

    /// The id of a live request for each of these keys that one blocks.
    ///
    /// INVARIANT: a request that is hidden from a person blocks nothing of theirs, or they would learn that it exists.
    async fn waiting_with(
        &self,
        person: &SpiffeId,
        keys: &BTreeSet<RequestKey>,
    ) -> Result<BTreeMap<RequestKey, String>, AppError> {
        let mut found = BTreeMap::new();
        if keys.is_empty() {
            return Ok(found);
        }
        let undecided = self.store.approvals().all_undecided(comity_system::now()).await;
        for approval in &undecided.map_err(InternalError::Store)? {
            let blocked = self.blocked_by(person, approval, keys).await?;
            found.extend(blocked.into_iter().map(|key| (key, approval.id.clone())));
        }
        Ok(found)
    }

    /// Which of these keys one undecided approval blocks for a person.
    async fn blocked_by(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        wanted: &BTreeSet<RequestKey>,
    ) -> Result<Vec<RequestKey>, AppError> {
        let action = read_action(approval)?;
        let blocks = |key: &RequestKey| key.clone().blocked().any(|blocked| wanted.contains(&blocked));
        let mut keys = self.keys_of(person, &action).await?;
        keys.retain(blocks);
        let mut numbers = Vec::new();
        if let Action::Set(set) = &action {
            let items = set.numbered().filter(|(_, item)| RequestKey::of_command(item).as_ref().is_some_and(blocks));
            numbers.extend(items.map(|(number, _)| number));
        }
        if keys.is_empty() && numbers.is_empty() {
            return Ok(Vec::new());
        }
        let Some(basis) = self.records.visibility.visible_basis(person, approval, &action).await? else {
            return Ok(Vec::new());
        };
        if self.lapse(person, approval, &action, &basis).await?.is_some() {
            return Ok(Vec::new());
        }
        if let Action::Set(set) = &action {
            keys = self.keys_of_live_items(approval, set, &numbers).await?;
        }
        Ok(keys.into_iter().flat_map(RequestKey::blocked).filter(|key| wanted.contains(key)).collect())
    }

    async fn keys_of_live_items(
        &self,
        approval: &Approval,
        set: &BatchAction,
        numbers: &[usize],
    ) -> Result<Vec<RequestKey>, AppError> {
        let mut items =
            self.ballots.planner.set_items(set, &self.item_states(&approval.id).await?, numbers, |_| true).await?;
        items.retain(|item| match &item.next {
            Next::Planned(_) | Next::Unconfirmed => true,
            Next::Fail(obstacle) => obstacle.error.reason().will_pass(),
            Next::Nothing => false,
        });
        Ok(items.iter().filter_map(|item| RequestKey::of_command(&item.action)).collect())
    }

    async fn store_request(
        &self,
        asked: ApprovalRequest,
        chain: &str,
        request: Option<RequestId>,
    ) -> Result<Approval, AppError> {
        let ApprovalRequest { author, action, summary, version, reasons } = asked;
        if let Action::Command(command) = &action {
            self.ballots.submitter.ensure_form(&self.ballots.submitter.prepare(command).await?)?;
        }
        self.ensure_node_key_is_free(&action).await?;
        let about = action.about();
        let now = comity_system::now();
        let expires = now.as_micros().saturating_add(APPROVAL_SECONDS * 1_000_000);
        let new = NewApproval {
            id: fresh::approval_id()?,
            kind: about.kind,
            author,
            author_chain: chain.to_owned(),
            payload: comity_core::values::canonical::to_vec(&action),
            summary,
            resource: about.resource,
            resource_version: version,
            created: now,
            expires: Timestamp::from_micros(expires).unwrap_or(now),
        };
        let notes = reasons.map(|reasons| reasons.to_notes(&new.id, &new.author)).unwrap_or_default();
        Ok(self.store.approvals().create_for(new, request, notes).await?)
    }

    async fn view_of_request(&self, approval: Approval) -> Result<ApprovalView, AppError> {
        self.view_after_change(&approval.author.clone(), approval, Depth::Whole).await
    }
}

fn waits(approval: &str) -> AppError {
    let problem = format!(
        "request {approval} on the same matter waits for approval. To replace it, its author withdraws it, or an \
         approver refuses it"
    );
    AppError::OtherApproval { reason: Reason::RequestWaits, approval: approval.to_owned(), problem }
}
