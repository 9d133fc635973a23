//! Stores a new draft, or a new version of a record.

use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, VersionId, Violations};
use comity_store::approvals::request_id::{RequestId, RequestKind};
use comity_store::records::{NewRecord, RecordState, Revision, StoredRecord};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::idempotency::{CreatedResource, create_once};
use crate::records::drafting::RecordEditor;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::RecordView;

/// What an edit does if the record is shared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IfShared {
    /// It is refused, unless it makes the marking stricter.
    Refuse,
    /// All partners lose the record.
    EndShares,
}

impl RecordEditor {
    /// Stores a draft. Repeating the request id with the same document returns the first result.
    ///
    /// # Errors
    /// The document is invalid, its marking is above this node's accreditation or the author's clearance, or the
    /// request id was used for another one.
    #[boxed]
    pub async fn create_record(
        &self,
        author: &SpiffeId,
        kind: RecordKind,
        document: &[u8],
        request_id: Option<String>,
    ) -> Result<ShownRecord, AppError> {
        if has_own_command(kind) {
            return Err(Violations::one(
                "kind",
                FieldProblem::invalid(format!("a {kind} is made by its own command, and approved")),
            )
            .into());
        }
        let sent = document;
        let document = self.read_document(author, kind, sent).await?;
        self.notes.check_new_links(author, None, &document).await?;
        // As it was sent: on a second try, more of its links may get numbers.
        let request =
            request_id.map(|text| Document::from_json(kind, sent).map(|it| RequestId::of_document(text, &it)));
        let request = request.transpose()?;
        let new = self.new_record(author, document)?;
        let create =
            |request_id| async move { Ok(self.store.records().create(NewRecord { request_id, ..new }).await?) };
        let row = match create_once::<_, RecordId, _>(&self.store, author, RequestKind::Record, request, create).await?
        {
            CreatedResource::Now(row) => row,
            CreatedResource::Before(id) => self.visibility.own_row(author, id).await?,
        };
        self.show_own(author, row).await
    }

    async fn show_own(&self, person: &SpiffeId, row: StoredRecord) -> Result<ShownRecord, AppError> {
        let own = self.reader.own(person, row).await?;
        self.reader.show(person, RecordView::Own(Box::new(own))).await
    }

    /// Whether the present version of one of these records, which the person may see, is shared or tabled.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn has_shared_or_tabled(&self, person: &SpiffeId, ids: &[RecordId]) -> Result<bool, AppError> {
        let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
        let mut visible = rows.iter().filter(|row| self.visibility.may_see_own(person, row));
        Ok(visible.any(|row| !row.shares.is_empty() || row.state == RecordState::Tabled))
    }

    /// Replaces the document of an own record. The same document changes nothing, unless a later version was lost.
    ///
    /// # Errors
    /// There is none, it has changed meanwhile, it is withdrawn or recalled, or its ballot is open or adopted it. Or
    /// it is shared, and `if_shared` refuses that.
    #[boxed]
    pub async fn update_record(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: VersionId,
        document: &[u8],
        if_shared: IfShared,
    ) -> Result<ShownRecord, AppError> {
        let before = self.visibility.own_row(author, id).await?;
        if before.document.kind() == RecordKind::InquiryReply {
            let problem = format!("{id} is a reply, which cannot be edited: withdraw it, and reply again");
            return Err(AppError::Precondition { reason: Reason::RecordState, problem });
        }
        let document = self.edited_document(author, &before, document).await?;
        if if_shared == IfShared::Refuse {
            // The store checks again, but no note may be written for an edit that is refused.
            before.expect_revisable_to(expected, &document, self.unsuccessful_ballot(&before))?;
            before.expect_no_share_ends(&document, comity_system::now())?;
            if document != before.document && !document.marking().is_stricter_than(before.document.marking()) {
                self.policies.ensure_no_lost_share(id).await?;
            }
        }
        self.notes.note_dropped_links(author, &before, &document).await?;
        let revision = Revision {
            version: fresh::version()?,
            document,
            author: author.clone(),
            at: comity_system::now(),
            salts: [fresh::salt()?, fresh::salt()?],
        };
        let records = self.store.records();
        let row = match (if_shared, self.unsuccessful_ballot(&before)) {
            (IfShared::Refuse, closed) => records.revise_unless_shared(id, expected, revision, closed).await?,
            (IfShared::EndShares, Some(closed)) => records.revise_after_ballot(id, expected, revision, closed).await?,
            (IfShared::EndShares, None) => records.revise(id, expected, revision).await?,
        };
        self.show_own(author, row).await
    }

    /// The checked document that replaces a record's, with the links that were hidden from its author.
    pub(crate) async fn edited_document(
        &self,
        author: &SpiffeId,
        before: &StoredRecord,
        document: &[u8],
    ) -> Result<Document, AppError> {
        let mut document = self.read_document(author, before.document.kind(), document).await?;
        self.visibility.keep_hidden_links(author, &before.document, &mut document).await?;
        self.notes.check_new_links(author, Some(before), &document).await?;
        Ok(self.stored_if_unchanged(&before.document, document).await)
    }
}

/// Whether records of a kind are made only by an approved action, and never as drafts.
fn has_own_command(kind: RecordKind) -> bool {
    match kind {
        RecordKind::Grant | RecordKind::Recall | RecordKind::InquiryReply => true,
        RecordKind::Proposal
        | RecordKind::Opinion
        | RecordKind::DelistingRequest
        | RecordKind::DelistingRefusal
        | RecordKind::Inquiry
        | RecordKind::Incident
        | RecordKind::Evidence
        | RecordKind::Request => false,
    }
}
