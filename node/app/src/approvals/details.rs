//! Collects the details that an approver sees: the action, the old and the new text, and the partners affected.

use comity_core::approvals::action::{Action, BatchKind, CommandAction, PolicyAction, RecallAction, RecordAction};
use comity_core::approvals::approval::Details;
use comity_core::audit::access::AccessedResource;
use comity_core::list::Statement;
use comity_core::records::document::Document;
use comity_core::records::proposal::PublicPart;
use comity_core::sharing::view::ViewName;
use comity_core::{FieldProblem, MemberId, RecordId, Role, SpiffeId, Violations, counted};
use comity_store::approvals::ApprovalState;

use crate::approvals::Approvals;
use crate::approvals::shown::ShownAction;
use crate::approvals::view::ApprovalView;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::releases::InactivePartyRule;
use crate::recalls::uses::UsesFor;
use crate::records::reading::shown::record_details;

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
    /// The documents on this page, for the access log.
    pub documents: Vec<AccessedResource>,
    /// Whether a text that was decided on, and that is shown, has been replaced since.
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
        let (shown, pages) = (ShownAction::of(view), pages(&view.action));
        let index = if view.set.is_some() { 0 } else { page.saturating_sub(1) };
        let no_page = || FieldProblem::invalid(format!("the approval has {}", counted(pages.len(), "page")));
        let records = pages.get(index).ok_or_else(|| Violations::one("page", no_page()))?;
        let mut details = self.details(person, shown, records).await?;
        view.ineffective_reason.add_to_details(&mut details);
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
            }
            _ => {}
        }
        let documents = self.documents_in(&details, shown);
        let is_gone = |id: &RecordId| shown.closed.is_some() && details.records.iter().all(|found| found.id != *id);
        let gone = Vec::from_iter(records.iter().copied().filter(is_gone));
        let is_own_and_shown = |id: &RecordId| id.originator() == self.members.member() && !gone.contains(id);
        let mut own = view.basis.newest.iter().filter(|(id, _)| is_own_and_shown(id));
        let has_documents = !view.action.records_with_documents().is_empty();
        let is_superseded = (has_documents && own.any(|(id, newest)| shown.version(*id) != Some(*newest)))
            || self.agreed_list.consensus().read(|list| shown.has_earlier_entry_text(list));
        Ok(ApprovalDetails { details, etag, pages: pages.len(), documents, is_superseded, gone })
    }

    /// What the access log says of the documents in some details.
    pub(super) fn documents_in(&self, details: &Details, shown: ShownAction<'_>) -> Vec<AccessedResource> {
        let member = self.members.member();
        let records = details.records.iter();
        let records =
            records.map(|it| AccessedResource::record(it.id, shown.version(it.id)).by(it.view_at(member).as_str()));
        let mut records: Vec<AccessedResource> = records.collect();
        // A correction shows its old text beside its new one.
        if let Some(correction) = shown.action.correction().filter(|_| details.change.is_some()) {
            for version in [correction.replaces, correction.version] {
                let side =
                    AccessedResource::record(correction.record, Some(version)).by(ViewName::ReadSources.as_str());
                if !records.contains(&side) {
                    records.push(side);
                }
            }
        }
        // The text of a ballot's details is the tabled one, and the old side of an amendment is the entry's.
        let has_entry_text = (details.public_part.is_some() && details.motion.is_none())
            || details.change.as_ref().is_some_and(|change| change.before.is_some());
        let entry = self.agreed_list.consensus().read(|list| Some(shown.entry(list)?.id.to_string()));
        let entry = entry.filter(|_| has_entry_text).map(|id| AccessedResource::resource(id).by("public_part"));
        records.into_iter().chain(entry).collect()
    }

    /// The etag of the first page, whose `changed_since` covers all pages.
    pub(super) async fn approval_etag(&self, person: &SpiffeId, view: &ApprovalView) -> Result<String, AppError> {
        let first = pages(&view.action).into_iter().next().unwrap_or_default();
        let mut details = self.details(person, ShownAction::of(view), &first).await?;
        view.ineffective_reason.add_to_details(&mut details);
        Ok(view.etag(&details))
    }

    /// The details with the documents of these records, but without what prevents the action.
    pub(super) async fn details(
        &self,
        person: &SpiffeId,
        shown: ShownAction<'_>,
        records: &[RecordId],
    ) -> Result<Details, AppError> {
        let action = shown.action;
        let mut details = Details { parties: self.parties_of(action).await?, ..Details::new(action.clone()) };
        // A batch fixes the texts of its items. One that changes fails by itself, so the etag need not change with it.
        if let Action::Set(_) = action {
            return Ok(details);
        }
        // That of a declared loss has the table of people and the policies, which operators may not read.
        if !matches!((action, person.role()), (Action::Log(_), Role::Operator)) {
            details.change = self.change(person, shown).await?;
        }
        let inactive =
            if shown.closed.is_none() { InactivePartyRule::AsIfActive } else { InactivePartyRule::GetsNothing };
        details.reaches = self.release_previews(person, shown, records, inactive).await?;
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
            let others = self.recalls.remaining_records(person, &[erasure.record]).await?;
            details.remains.extend(others.into_iter().map(|(other, _)| other));
        }
        if let (Action::Recall(RecallAction::EraseMany(erasures)), None) = (action, shown.closed) {
            let preview = self
                .recalls
                .preview_of(person, &shown.approval.author, &erasures.records, UsesFor::Approver(person))
                .await?;
            details.erasures = preview.records.into_iter().map(|(planned, _)| planned).collect();
            details.remains = preview.remains;
        }
        for id in records {
            if let Some(draft) = shown.draft {
                let document = Document::Proposal(Box::new(draft.clone()));
                details.records.push(record_details(*id, document.kind(), &document.to_json())?);
            } else if let Some(correction) = action.correction().filter(|_| shown.is_as_requested()) {
                let waiting = self.records.reader.show_waiting(person, shown.approval, correction).await?;
                details.records.extend(waiting.map(|it| record_details(*id, it.kind(), &it.to_json())).transpose()?);
            } else if let Some(version) = shown.version(*id) {
                details.records.extend(self.records.reader.show_in_approval(person, *id, version).await?);
            }
        }
        let found = self.agreed_list.consensus().read(|list| match &about.ballot {
            Some(ballot) => list.ballot(ballot).map(|b| (Some(b.motion.clone()), b.public_part)),
            None => shown.entry_text_digest(list).map(|text| (None, text)),
        });
        if let Some((motion, digest)) = found {
            let text = self.agreed_list.public_bytes(digest).await?;
            details.motion = motion;
            details.public_part = PublicPart::from_json(&text).ok();
            details.statement = Statement::from_json(&text).ok().map(|s| s.statement);
        }
        // A decided approval shows the texts that were voted.
        let entry = self.agreed_list.consensus().read(|list| Some(shown.entry(list)?.id.clone()));
        if let Some(entry) = entry.filter(|_| shown.closed.is_none())
            && let Some(text) = self.agreed_list.whole_text(&entry).await?
        {
            details.supplies = text.supplies().clone();
        }
        Ok(details)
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
            Action::Set(set) if matches!(set.kind(), BatchKind::Table | BatchKind::Delist) => {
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
        // A batch has its documents in its items. A partner's recall and a lost record have none here.
        Action::Set(_) | Action::Recall(RecallAction::CannotComply { .. } | RecallAction::RecallLost { .. }) => {
            vec![Vec::new()]
        }
        // No policy stands between this approval and the reader, so even a client that reads only the first page must show every exhibit.
        Action::Record(RecordAction::Dossier(_)) => vec![records],
        _ if records.is_empty() => vec![records],
        _ => records.chunks(PAGE_RECORDS).map(<[_]>::to_vec).collect(),
    }
}
