//! Collects the details that an approver sees: the action, the old and the new text, and the partners affected.

use comity_core::action::{Action, CommandAction, PolicyAction, RecallAction, RecordAction, SetKind};
use comity_core::approval::Details;
use comity_core::document::GrantDecision;
use comity_core::list::{Choice, ListState, Statement};
use comity_core::proposal::PublicPart;
use comity_core::{FieldProblem, MemberId, RecordId, Role, SpiffeId, VersionId, Violations, counted};
use comity_store::approvals::ApprovalState;

use crate::approvals::lost_versions::gives_records;
use crate::approvals::shown::Shown;
use crate::approvals::view::ApprovalView;
use crate::approvals::{Approvals, ROWS_PER_PAGE};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::releases::Inactive;
use crate::recalls::uses::UsesFor;
use crate::records::custody::is_shared_beyond;
use crate::records::ensure_not_taken_back;

/// How many documents are on one page of an approval.
const PAGE_RECORDS: usize = 20;

/// One page of the details that an approver sees.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApprovalDetails {
    /// Sent as JSON.
    pub details: Details,
    /// Changes whenever the details change, except for the list of records that a policy affects. The same for all
    /// pages.
    pub etag: String,
    /// How many pages there are.
    pub pages: usize,
    /// The versions of the documents on this page.
    pub versions: Vec<(RecordId, Option<VersionId>)>,
    /// Whether a text that was decided on has been replaced since.
    pub is_superseded: bool,
    /// The records of this page whose decided version is gone.
    pub gone: Vec<RecordId>,
}

impl Approvals {
    /// Everything that an approver needs to see: the action, the documents that it is about, what it changes, and whom
    /// it reaches. Pages count from 1.
    ///
    /// INVARIANT: a decided approval shows the versions that were decided, or none.
    ///
    /// # Errors
    /// There is no such page, or a document cannot be read.
    #[boxed]
    pub async fn approval_details(
        &self,
        person: &SpiffeId,
        view: &ApprovalView,
        page: usize,
    ) -> Result<ApprovalDetails, AppError> {
        let (shown, pages) = (Shown::of(view), pages(&view.action));
        let index = if view.set.is_some() { 0 } else { page.saturating_sub(1) };
        let no_page = || FieldProblem::invalid(format!("the approval has {}", counted(pages.len(), "page")));
        let records = pages.get(index).ok_or_else(|| Violations::one("page", no_page()))?;
        let mut details = self.details(person, shown, records).await?;
        let etag = if index == 0 { view.etag(&details) } else { self.approval_etag(person, view).await? };
        // Not part of the etag: records are shared all the time, which must not block the approval of a policy.
        match (&view.action, shown.closed) {
            (Action::Policy(PolicyAction::Policy { party, text, .. }), None) => {
                let (reaches, more) = self.policies.reached_by_policy(person, *party, text).await?;
                details.reaches = reaches;
                details.reaches_more = Some(more).filter(|more| *more > 0);
            }
            (Action::Policy(PolicyAction::Policies(shared)), None) => {
                (details.policies, details.gained) = self.policies.preview_of(person, shared).await?;
                details.suspended = self.policies.suspended_outside(shared).await?;
            }
            _ => {}
        }
        let versions = Vec::from_iter(details.records.iter().map(|it| (it.id, shown.version(it.id))));
        let is_gone = |id: &RecordId| shown.closed.is_some() && versions.iter().all(|(found, _)| found != id);
        let gone = Vec::from_iter(records.iter().copied().filter(is_gone));
        let mut own = view.basis.newest.iter().filter(|(id, _)| id.originator() == self.members.member());
        let has_documents = !view.action.records_with_documents().is_empty();
        let is_superseded = (has_documents && own.any(|(id, newest)| shown.version(*id) != Some(*newest)))
            || self.agreed_list.consensus().read(|list| shown.has_earlier_entry_text(list));
        Ok(ApprovalDetails { details, etag, pages: pages.len(), versions, is_superseded, gone })
    }

    /// The etag of the first page, whose `changed_since` covers all pages.
    pub(super) async fn approval_etag(&self, person: &SpiffeId, view: &ApprovalView) -> Result<String, AppError> {
        let first = pages(&view.action).into_iter().next().unwrap_or_default();
        Ok(view.etag(&self.details(person, Shown::of(view), &first).await?))
    }

    /// The details with the documents of these records.
    pub(super) async fn details(
        &self,
        person: &SpiffeId,
        shown: Shown<'_>,
        records: &[RecordId],
    ) -> Result<Details, AppError> {
        let action = shown.action;
        let mut details = Details { parties: self.parties_of(action).await?, ..Details::new(action.clone()) };
        // A set fixes the texts of its items. One that changes fails by itself, so the etag need not change with it.
        if let Action::Set(_) = action {
            return Ok(details);
        }
        // That of a declared loss has the table of people and the policies, which operators may not read.
        if !matches!((action, person.role()), (Action::Log(_), Role::Operator)) {
            details.change = self.change(person, shown).await?;
        }
        details.voted_since = self.voted_since(action);
        details.changed_since = self.changed_since(person, action).await?;
        if let Action::Record(answer) = action {
            let request = self.onward.answered_otherwise(answer, shown.approval.created).await?;
            details.changed_since.extend(request.map(|request| request.to_string()));
        }
        let inactive = if shown.closed.is_none() { Inactive::AsIfActive } else { Inactive::GetsNothing };
        details.reaches = self.reaches(person, action, records, inactive).await?;
        if let Some(closed) = shown.closed.filter(|_| !details.reaches.is_empty()) {
            // Today's decision says what a partner got only if record and policy are those of that day.
            let policies = self.policies.versions_in_force().await?;
            let is_as_then = details.reaches.iter().all(|it| {
                it.sees.is_some()
                    && shown.version(it.record).as_ref() == shown.basis.newest.get(&it.record)
                    && policies.get(&it.party).is_none_or(|policy| policy.at <= closed)
            });
            if !is_as_then {
                details.reaches.clear();
            }
        }
        let about = action.about();
        details.ballot_closed = about.ballot.and_then(|ballot| {
            let closed =
                |list: &ListState| list.ballot(&ballot).filter(|it| !it.is_open()).map(|it| it.state.to_string());
            self.agreed_list.consensus().read(closed)
        });
        if let Action::Recall(RecallAction::Recall { recall, .. }) = action {
            // Unless it was carried out, others may have got the record since.
            if shown.closed.is_some() && shown.approval.state != ApprovalState::Done {
                details.parties.clear();
            } else {
                details.dossiers = self.dossiers.addressees_of(Some(person), recall.about).await?.into_named();
            }
        }
        if let (Action::Recall(RecallAction::Erase(erasure)), None) = (action, shown.closed) {
            details.remains = self.recalls.remains(Some(person), erasure.record).await?;
            let others = self.recalls.remaining_records(person, erasure.record).await?;
            details.remains.extend(others.into_iter().map(|(other, _)| other));
            let obstacles = self.recalls.new_obstacles(erasure, UsesFor::Approver(person)).await?;
            // What its requester cannot see may have been there before.
            let known = self.recalls.new_obstacles(erasure, UsesFor::Approver(&shown.approval.author)).await?;
            if obstacles.iter().any(|it| known.contains(it)) {
                details.changed_since = vec![erasure.record.to_string()];
            }
        }
        for id in records {
            if let Some(version) = shown.version(*id) {
                details.records.extend(self.records.show_in_approval(person, *id, version).await?);
            }
        }
        let found = self.agreed_list.consensus().read(|list| match &about.ballot {
            Some(ballot) => list.ballot(ballot).map(|b| (Some(b.motion.clone()), b.public_part)),
            None => shown.entry_text(list).map(|text| (None, text)),
        });
        if let Some((motion, digest)) = found {
            let text = self.agreed_list.public_bytes(digest).await?;
            details.motion = motion;
            details.public_part = PublicPart::from_json(&text).ok();
            details.statement = Statement::from_json(&text).ok().map(|s| s.statement);
        }
        Ok(details)
    }

    /// What has changed after the request, so that the action can no longer be carried out.
    async fn changed_since(&self, person: &SpiffeId, action: &Action) -> Result<Vec<String>, AppError> {
        let mut changed = match action {
            Action::Policy(action) => self.policies.changed_since(action).await?,
            Action::Pins(pins) if self.pins.is_outdated(pins) => vec![action.resource()],
            Action::Record(RecordAction::Dossier(it))
                if self.dossiers.ensure_dossier_is_possible(&it.entry).is_err() =>
            {
                vec![it.entry.to_string()]
            }
            Action::Command(CommandAction::Table { proposal, amends: Some(entry), .. }) => {
                Vec::from_iter(self.ballots.outdated_base(*proposal, entry).await?.map(|_| entry.to_string()))
            }
            Action::Record(RecordAction::Reply(planned)) => {
                match self.records.visible(person, planned.reply.about).await {
                    Ok(request) if request.version() == planned.reply.about_version => Vec::new(),
                    Ok(_) | Err(AppError::NotFound(_)) => vec![planned.reply.about.to_string()],
                    Err(error) => return Err(error),
                }
            }
            _ => Vec::new(),
        };
        // It is carried out whatever has become of its records.
        if let Action::Recall(RecallAction::TakeBack(_)) = action {
            return Ok(changed);
        }
        let versions = action.versions();
        for ids in action.records().chunks(ROWS_PER_PAGE) {
            for row in self.store.records().get_many(ids).await.map_err(InternalError::Store)? {
                let is_taken_back = match gives_records(action) {
                    true => self.records.ensure_may_leave(&row).is_err(),
                    false => !is_refusal(action) && ensure_not_taken_back(&row).is_err(),
                };
                let is_changed = match action {
                    Action::Record(RecordAction::Custody { parties, .. }) => {
                        is_taken_back || is_shared_beyond(&row, parties)
                    }
                    Action::Recall(RecallAction::Erase(erasure)) => erasure.version != row.version,
                    _ => versions.get(&row.id).is_some_and(|asked| *asked != row.version || is_taken_back),
                };
                changed.extend(is_changed.then(|| row.id.to_string()));
            }
        }
        Ok(changed)
    }

    fn voted_since(&self, action: &Action) -> Option<Choice> {
        let Action::Command(CommandAction::Vote { ballot, replaces, command_id, .. }) = action else { return None };
        self.agreed_list.consensus().read(|list| {
            let current = list.ballot(ballot)?.votes.get(&self.members.member())?;
            (current.command != *command_id && Some(current.command) != *replaces).then_some(current.choice)
        })
    }

    async fn parties_of(&self, action: &Action) -> Result<Vec<MemberId>, AppError> {
        Ok(match action {
            Action::Recall(RecallAction::Recall { recall, .. }) => self
                .store
                .outbox()
                .ever_received(recall.about)
                .await
                .map_err(InternalError::Store)?
                .into_iter()
                .collect(),
            Action::Command(CommandAction::Table { .. } | CommandAction::Motion { .. }) => {
                self.members.others_with_list()
            }
            Action::Set(set) if matches!(set.kind(), SetKind::Table | SetKind::Delist) => {
                self.members.others_with_list()
            }
            _ => Vec::new(),
        })
    }
}

/// The records on each page. There is at least one page.
fn pages(action: &Action) -> Vec<Vec<RecordId>> {
    let records = action.records_with_documents();
    match action {
        // A set has its documents in its items. A partner's recall and a lost record have none here.
        Action::Set(_) | Action::Recall(RecallAction::CannotComply { .. } | RecallAction::RecallLost { .. }) => {
            vec![Vec::new()]
        }
        // No policy stands between this approval and the reader, so older clients, too, must show every exhibit.
        Action::Record(RecordAction::Dossier(_)) => vec![records],
        _ if records.is_empty() => vec![records],
        _ => records.chunks(PAGE_RECORDS).map(<[_]>::to_vec).collect(),
    }
}

fn is_refusal(action: &Action) -> bool {
    matches!(action, Action::Record(RecordAction::Grant { grant, .. }) if grant.decision == GrantDecision::Refused)
}
