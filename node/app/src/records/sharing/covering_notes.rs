//! A share with a covering note, which becomes one opinion beside each of its proposals.

use comity_core::records::document::{CoveringNote, Document};
use comity_core::{FieldProblem, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId, Violations, counted};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::sharing::RecordSharing;
use crate::records::sharing::requests::SHARE_MAX_RECORDS;

impl RecordSharing {
    /// As [`Self::request_share`], with a note that goes with each proposal under the same approval.
    ///
    /// # Errors
    /// As for any share. Or no record is a proposal, or the note is invalid.
    #[boxed]
    pub async fn request_share_with_note(
        &self,
        author: &SpiffeId,
        mut records: Vec<(RecordId, Option<VersionId>)>,
        parties: Vec<MemberId>,
        until: Option<Timestamp>,
        note: Option<CoveringNote>,
    ) -> Result<ApprovalRequest, AppError> {
        // The notes are stored only for a share that can be requested.
        let plain = self.request_share(author, records.clone(), parties.clone(), until).await?;
        let Some(note) = note else { return Ok(plain) };
        let rows = self.ensure_shareable(author, records.clone(), &parties, until).await?;
        let notes = self.create_all(author, documents(&note, &rows, until)?).await?;
        let summary = format!("{}, with {}", plain.summary, counted(notes.len(), "covering note"));
        records.extend(notes);
        Ok(ApprovalRequest { summary, ..self.request_share(author, records, parties, until).await? })
    }
}

/// INVARIANT: the text may speak of anything that is shared with it, so each note has the marking of all of that.
fn documents(
    note: &CoveringNote,
    shared: &[StoredRecord],
    until: Option<Timestamp>,
) -> Result<Vec<Document>, Violations> {
    let proposals: Vec<RecordId> =
        shared.iter().map(|row| row.id).filter(|id| id.kind() == RecordKind::Proposal).collect();
    let marking = shared.iter().map(|row| row.document.marking().clone()).reduce(|all, next| all.combine(&next));
    let Some(marking) = marking.filter(|_| !proposals.is_empty()) else {
        let problem = "a covering note goes with a proposal: share one with it, or leave the note out";
        return Err(Violations::one("note", FieldProblem::NotAllowed.explained(problem)));
    };
    if shared.len() + proposals.len() > SHARE_MAX_RECORDS {
        let problem = format!("at most {SHARE_MAX_RECORDS}, and the note counts once for each proposal");
        return Err(Violations::one("records", FieldProblem::TooMany { max: SHARE_MAX_RECORDS }.explained(problem)));
    }
    check_day(note, until)?;
    let documents: Vec<Document> =
        proposals.into_iter().map(|proposal| Document::Opinion(note.beside(proposal, marking.clone()))).collect();
    documents.iter().try_for_each(Document::check)?;
    Ok(documents)
}

fn check_day(note: &CoveringNote, until: Option<Timestamp>) -> Result<(), Violations> {
    let Some(day) = note.reply_by else { return Ok(()) };
    let has_ended_before = |at: Timestamp| day.yesterday().is_ok_and(|before| at < Timestamp::end_of_day(before));
    // West of Greenwich, a day is still today for some hours after it has ended in UTC.
    if day.tomorrow().is_ok_and(|next| Timestamp::end_of_day(next) <= comity_system::now()) {
        Err(Violations::one("reply_by", FieldProblem::InPast))
    } else if until.is_some_and(has_ended_before) {
        let problem = "the share expires before that day: ask for earlier replies, or share for longer";
        Err(Violations::one("reply_by", FieldProblem::NotAllowed.explained(problem)))
    } else {
        Ok(())
    }
}

#[cfg(test)]
#[path = "covering_notes_tests.rs"]
mod tests;
