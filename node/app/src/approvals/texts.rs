//! The texts of approvals, for a search by name and for the preview of an erasure.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, RecallAction};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::personal_data::holdings::{Place, Searched};
use comity_core::values::canonical;
use comity_core::{Marking, RecordId, SpiffeId};
use comity_store::approvals::Approval;

use crate::approvals::{Approvals, ROWS_PER_PAGE};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::personal_data::reading::{Candidate, Candidates, PersonalDataHit};
use crate::recalls::erasure::{ErasurePreview, REFERENCES_MAX};
use crate::recalls::many_erasures::ErasuresPreview;
use crate::records::waiting_document::waiting_document;

impl Approvals {
    /// What prevents the erasure of an own record, and what would remain or has remained.
    ///
    /// # Errors
    /// There never was such a record, or this person may not see it.
    #[boxed]
    pub async fn preview_erasure(&self, person: &SpiffeId, id: RecordId) -> Result<ErasurePreview, AppError> {
        let mut preview = self.recalls.preview_erasure(person, id).await?;
        for (approval, marking) in self.remaining_approvals(person, &[id].into()).await? {
            preview.remains.push(approval);
            preview.marking = marking.iter().fold(preview.marking, |all, next| all.combine(next));
        }
        Ok(preview)
    }

    /// What the erasure of several own records would do, and what would remain.
    ///
    /// # Errors
    /// There are none or too many, or this person may not see one.
    #[boxed]
    pub async fn preview_erasures(
        &self,
        person: &SpiffeId,
        records: &BTreeSet<RecordId>,
    ) -> Result<ErasuresPreview, AppError> {
        let mut preview = self.recalls.preview_erasures(person, records).await?;
        for (approval, marking) in self.remaining_approvals(person, records).await? {
            preview.remains.push(approval);
            preview.marking = preview.marking.into_iter().chain(marking).reduce(|all, next| all.combine(&next));
        }
        Ok(preview)
    }

    /// The approvals that refer to records that are to be erased, each with its marking.
    async fn remaining_approvals(
        &self,
        person: &SpiffeId,
        records: &BTreeSet<RecordId>,
    ) -> Result<Vec<(ErasureResidue, Option<Marking>)>, AppError> {
        let mut ids = BTreeSet::new();
        for id in records {
            ids.extend(self.recalls.ids_that_lose_their_name(person, *id).await?);
        }
        // Approvals about an erased record are left out, because the erasure removes their texts.
        let erased: Vec<_> = records.iter().map(|id| self.recalls.with_ballots(*id)).collect();
        let is_wanted = |approval: &Approval, action: &Action| {
            may_mention(approval, action, &ids) && !erased.iter().any(|record| record.concerns(action))
        };
        let candidates = Candidates::new(None);
        self.send_texts(person, &is_wanted, &candidates).await?;
        let others = candidates.mentioning(&ids).await?.into_iter().take(REFERENCES_MAX);
        Ok(others.map(|other| (ErasureResidue::Approval { approval: other.id }, other.marking)).collect())
    }

    /// Sends each wanted approval that a person may see.
    pub(crate) async fn send_texts(
        &self,
        person: &SpiffeId,
        is_wanted: &(dyn Fn(&Approval, &Action) -> bool + Sync),
        to: &Candidates,
    ) -> Result<Searched, AppError> {
        let mut count = 0;
        let mut below = None;
        loop {
            let page = self.store.approvals().list(None, below, ROWS_PER_PAGE).await.map_err(InternalError::Store)?;
            let Some(last) = page.last() else { return Ok(Searched::Approvals { count }) };
            below = Some(last.position);
            for approval in page {
                let action = self.records.visibility.action_for(person, &approval).await?;
                if is_wanted(&approval, &action)
                    && let Some(candidate) = self.texts_of(person, approval, action).await?
                {
                    to.send(candidate).await?;
                    count += 1;
                }
            }
        }
    }

    /// It has no title, because a summary can name other people.
    ///
    /// INVARIANT: [`may_mention`] looks at every text that is added here.
    async fn texts_of(
        &self,
        person: &SpiffeId,
        mut approval: Approval,
        action: Action,
    ) -> Result<Option<Candidate>, AppError> {
        let Some(basis) = self.records.visibility.visible_basis(person, &approval, &action).await? else {
            return Ok(None);
        };
        let of_dossiers = self.recalls.remove_hidden_dossiers(person, &mut approval, &action).await?;
        let is_review = approval.kind == ApprovalKind::Review;
        let reasons = if is_review { self.readable_reasons(person, &approval).await? } else { None };
        let of_reasons = match &action {
            Action::Recall(RecallAction::EraseReasons { marking, .. }) => Some(marking.clone()),
            _ => reasons.as_ref().map(|reasons| reasons.marking.clone()),
        };
        let markings = basis.marking().into_iter().chain(of_dossiers).chain(of_reasons);
        let marking = markings.reduce(|all, next| all.combine(&next));
        let mut candidate = Candidate::new(PersonalDataHit {
            marking,
            ..PersonalDataHit::new(Place::Approval, approval.id.clone(), "")
        });
        if let Some(reasons) = reasons {
            candidate.add("review_reasons", reasons.text, None);
        }
        let without_name = self.summary_without_name(&action, &approval.summary).await?;
        if let Some(correction) = action.correction()
            && let Some(waiting) = self.records.reader.show_waiting(person, &approval, correction).await?
        {
            candidate.add_json(&waiting.to_json(), Some("request"), None);
        }
        candidate.add("request", without_name.unwrap_or(approval.summary), None);
        candidate.add_json(&canonical::to_vec(&action), Some("request"), None);
        let mut outcomes = Vec::from_iter(approval.outcome);
        if matches!(action, Action::Set(_)) {
            let of_items = self.store.approvals().item_outcomes(&approval.id).await.map_err(InternalError::Store)?;
            outcomes.extend(of_items.into_values());
        }
        for outcome in outcomes {
            candidate.add("outcome", outcome.english, None);
        }
        Ok(Some(candidate))
    }
}

/// False if none of an approval's texts has one of these ids. It spares asking who may see the approval.
fn may_mention(approval: &Approval, action: &Action, ids: &BTreeSet<String>) -> bool {
    // These have further texts, which are stored apart from the approval.
    if approval.kind == ApprovalKind::Review || matches!(action, Action::Set(_)) {
        return true;
    }
    let mut texts = Candidate::new(PersonalDataHit::new(Place::Approval, String::new(), ""));
    texts.add_json(&approval.payload, None, None);
    if let Some(Ok(Some(waiting))) = action.correction().map(|_| waiting_document(approval)) {
        texts.add_json(&waiting.to_json(), None, None);
    }
    texts.add("request", approval.summary.clone(), None);
    approval.outcome.iter().for_each(|outcome| texts.add("outcome", outcome.english.clone(), None));
    !texts.mentioned_ids().is_disjoint(ids)
}
