//! Copies that this member must retain, and recalls that it cannot comply with.

use comity_core::approvals::action::RecallAction;
use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::sharing::recall::{Answer, BECAUSE_MAX_CHARS};
use comity_core::sharing::view::ItemDocument;
use comity_core::{FieldProblem, RecordId, SpiffeId, Violations};
use comity_store::recalls::{CopyHold, ReceivedRecall, RetainedCopy};
use comity_store::records::markings::MarkedVersion;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::plan::PlanContext;
use crate::recalls::{RECALLS_MAX, Recalls};

impl Recalls {
    /// Asks that a copy be retained even if it is recalled, for example by order of a court. Without `because`, asks to
    /// end that.
    ///
    /// # Errors
    /// There is no such copy, or the reason is invalid.
    #[boxed]
    pub async fn request_retention(
        &self,
        author: &SpiffeId,
        record: RecordId,
        because: Option<String>,
    ) -> Result<ApprovalRequest, AppError> {
        let summary = match &because {
            Some(because) => {
                ensure_reason(because)?;
                if record.originator() == self.members.member() {
                    return Err(Violations::one(
                        "record",
                        FieldProblem::OwnRecord.explained("is this member's own: nobody recalls it from here"),
                    )
                    .into());
                }
                self.record_reader.visible(author, record).await?;
                format!("retain the copy of {record} against its recall")
            }
            None if self.retained_copies(author).await?.iter().any(|it| it.record == record) => {
                format!("stop retaining the copy of {record}")
            }
            None => return Err(AppError::NotFound("hold")),
        };
        let action = RecallAction::HoldCopy { record, because };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, None))
    }

    pub(super) async fn ensure_has_copy(&self, record: RecordId) -> Result<(), AppError> {
        let has_copy = self.store.received_recalls().has_copy(record).await.map_err(InternalError::Store)?;
        if has_copy { Ok(()) } else { Err(nothing_to_retain(record)) }
    }

    /// The records whose copies this member retains, whether or not their originators have taken them back. The person
    /// is cleared for every version that is kept, because stopping destroys them all.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn retained_copies(&self, person: &SpiffeId) -> Result<Vec<RetainedCopy>, AppError> {
        let mut found = Vec::new();
        for retained in self.store.received_recalls().retained().await.map_err(InternalError::Store)? {
            let originator = retained.record.originator();
            let is_cleared = |it: &MarkedVersion| self.policies.is_cleared(person, originator, &it.marking, it.since);
            if retained.open.iter().chain(&retained.closed).all(is_cleared)
                && self.record_visibility.may_know_existing(person, retained.record).await?
            {
                found.push(retained);
            }
        }
        Ok(found)
    }

    /// Counts the retained copies that are recalled, and that therefore no search reads.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn count_unsearched_copies(&self, person: &SpiffeId) -> Result<u64, AppError> {
        let mut count = 0;
        for retained in self.retained_copies(person).await?.iter().filter(|it| !it.closed.is_empty()) {
            count += u64::from(self.searchable_closed_documents(retained.record).await?.is_empty());
        }
        Ok(count)
    }

    /// The documents of a record's closed copies, only to be compared with a name.
    ///
    /// INVARIANT: after a recall nothing is read, because a search would let somebody test guesses against it.
    pub(crate) async fn searchable_closed_documents(&self, record: RecordId) -> Result<Vec<ItemDocument>, AppError> {
        let recalls = self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?;
        if !recalls.is_empty() {
            return Ok(Vec::new());
        }
        Ok(self.store.copies().closed_documents(record).await.map_err(InternalError::Store)?)
    }

    pub(crate) async fn hold_copy(
        &self,
        record: RecordId,
        because: Option<String>,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        let recalls = self.store.received_recalls();
        let Some(because) = because else {
            recalls.lift_hold(record).await.map_err(InternalError::Store)?;
            // Recalls that were answered with "retained" are carried out now.
            for recall in recalls.list(Some(record), RECALLS_MAX).await.map_err(InternalError::Store)? {
                if recall.answer == Answer::Retained {
                    self.answer(recall.origin, recall.recall, record, Vec::new(), None).await?;
                }
            }
            return Ok(Outcome::CopyNoLongerRetained { record });
        };
        let hold =
            CopyHold { record, because, author: author.clone(), approver: approver.clone(), at: comity_system::now() };
        if !recalls.put_hold(hold).await.map_err(InternalError::Store)? {
            return Err(nothing_to_retain(record));
        }
        Ok(Outcome::CopyRetained { record })
    }

    /// Asks that a recall be answered with "cannot comply", because a copy is outside this member's control. Without
    /// `because`, asks that this answer be replaced by "destroyed".
    ///
    /// # Errors
    /// There is no such recall, the reason is invalid, or there is no such answer to replace.
    #[boxed]
    pub async fn request_cannot_comply_answer(
        &self,
        author: &SpiffeId,
        recall: RecordId,
        because: Option<String>,
    ) -> Result<ApprovalRequest, AppError> {
        because.as_deref().map_or(Ok(()), ensure_reason)?;
        let found = self.received_recall(recall).await?;
        if !self.record_visibility.may_know_recall(author, &found).await? {
            return Err(AppError::NotFound("recall"));
        }
        let version = self.record_visibility.newest_version_for(author, found.record).await?;
        let answer = if because.is_some() { "cannot comply" } else { "destroyed" };
        let summary = format!("answer the recall of {} by {}: {answer}", found.record, found.origin);
        let action = RecallAction::CannotComply { recall: found.recall, because };
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, version))
    }

    /// "Destroyed" is false while the node retains its copy, and people say it only of what they could not give up.
    pub(super) async fn ensure_may_answer_destroyed(
        &self,
        context: PlanContext<'_>,
        recall: RecordId,
    ) -> Result<(), AppError> {
        let ReceivedRecall { record, answer, .. } = self.received_recall(recall).await?;
        let is_retained = self.store.received_recalls().hold(record).await.map_err(InternalError::Store)?.is_some();
        let problem = if is_retained {
            FieldProblem::StillRetained
        } else if answer != Answer::CannotComply && matches!(context, PlanContext::Request(_)) {
            FieldProblem::NothingRemains
        } else {
            return Ok(());
        };
        Err(Violations::one("recall", problem).into())
    }

    pub(crate) async fn cannot_comply(&self, recall: RecordId, because: Option<String>) -> Result<Outcome, AppError> {
        let ReceivedRecall { origin: originator, recall, record, .. } = self.received_recall(recall).await?;
        let outcome = match because {
            Some(_) => Outcome::CannotComply { originator, record },
            None => Outcome::AnsweredDestroyed { originator, record },
        };
        self.answer(originator, recall, record, Vec::new(), because).await?;
        Ok(outcome)
    }

    /// Finds a partner's recall by its own id or by that of the record.
    async fn received_recall(&self, id: RecordId) -> Result<ReceivedRecall, AppError> {
        let mut found = self.store.received_recalls().list(Some(id), 1).await.map_err(InternalError::Store)?;
        found.pop().ok_or(AppError::NotFound("recall"))
    }
}

fn nothing_to_retain(record: RecordId) -> AppError {
    let problem = format!("the copy of {record} was deleted after the request: there is nothing to retain");
    AppError::Precondition { reason: Reason::RecordWithdrawn, problem }
}

fn ensure_reason(because: &str) -> Result<(), AppError> {
    if because.trim().is_empty() || because.chars().count() > BECAUSE_MAX_CHARS {
        return Err(Violations::one(
            "because",
            FieldProblem::empty_or_too_long(because, BECAUSE_MAX_CHARS)
                .explained(format!("expected 1 to {BECAUSE_MAX_CHARS} characters")),
        )
        .into());
    }
    Ok(())
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_reason_is_not_blank_and_is_limited_in_characters() {
        assert!(ensure_reason(&"é".repeat(BECAUSE_MAX_CHARS)).is_ok());
        assert!(ensure_reason(&"e".repeat(BECAUSE_MAX_CHARS + 1)).is_err());
        assert!(ensure_reason(" \n").is_err());
    }
}
