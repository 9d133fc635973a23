//! Reads many of this member's proposals, without their assessments and sources.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use comity_core::records::document::Document;
use comity_core::records::proposal::Proposal;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations};
use comity_store::records::{LIST_MAX_ROWS, StoredRecord};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::notes::stored::{ExportedPage, LeftOut};
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::RecordView;

/// The name of the list in page tokens.
const LIST: &str = "drafts";
/// The documents of a page have at most this size, and one more document.
const PAGE_MAX_BYTES: usize = 3 * 1024 * 1024;

impl RecordReader {
    /// A page of own proposals that this person may see, newest first, and the token of the next page. Without `ids`, of all that can be
    /// edited. Hidden records do not make a page shorter.
    ///
    /// INVARIANT: no assessment and no source is in the result.
    ///
    /// # Errors
    /// The token is not one that this node gave to this person, or the store cannot be read.
    #[boxed]
    pub async fn drafts(
        &self,
        person: &SpiffeId,
        ids: &[RecordId],
        token: &str,
        size: usize,
    ) -> Result<(Vec<ShownRecord>, String), AppError> {
        let invalid = || Violations::one("page_token", FieldProblem::InvalidPageToken);
        let mut below = match token {
            "" => None,
            token => Some(self.tokens.open(LIST, person.name(), token).ok_or_else(invalid)?),
        };
        let (mut page, mut bytes) = (Vec::<StoredRecord>::new(), 0);
        loop {
            let rows = self.proposals_below(ids, below).await?;
            let is_last = !ids.is_empty() || rows.len() < LIST_MAX_ROWS;
            for mut row in rows {
                below = Some(row.position);
                let is_wanted = !ids.is_empty() || row.expect_revisable(row.version).is_ok();
                if !is_wanted || !self.visibility.may_see_own(person, &row) {
                    continue;
                }
                let Document::Proposal(proposal) = &mut row.document else { continue };
                (proposal.assessment, proposal.sources) = (None, Vec::new());
                if let Some(last) = page.last().filter(|_| page.len() >= size || bytes >= PAGE_MAX_BYTES) {
                    let next = self.tokens.seal(LIST, person.name(), last.position);
                    return Ok((self.show_rows(person, page).await?, next));
                }
                bytes += row.document.to_json().len();
                page.push(row);
            }
            if is_last {
                return Ok((self.show_rows(person, page).await?, String::new()));
            }
        }
    }

    async fn show_rows(&self, person: &SpiffeId, rows: Vec<StoredRecord>) -> Result<Vec<ShownRecord>, AppError> {
        let own = self.own_all(person, rows).await?;
        self.show_all(person, own.into_iter().map(|own| RecordView::Own(Box::new(own))).collect()).await
    }

    /// Remembers that an export has these drafts, so that its import can tell which rows were deleted.
    ///
    /// # Errors
    /// The store cannot be written.
    #[boxed]
    pub async fn note_export(&self, person: &SpiffeId, name: &str, drafts: Vec<RecordId>) -> Result<(), AppError> {
        self.notes.add_notes(person, vec![(name.to_owned(), ExportedPage { drafts })]).await
    }

    /// Remembers that a filter has left out those of these drafts that the person may see.
    ///
    /// # Errors
    /// The store cannot be used.
    #[boxed]
    pub async fn note_left_out(&self, person: &SpiffeId, ids: &[RecordId]) -> Result<(), AppError> {
        let mut notes = Vec::new();
        let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
        let noted = self.notes.left_out_among(&rows).await?;
        for row in rows {
            if let Document::Proposal(proposal) = &row.document
                && self.visibility.may_see_own(person, &row)
                && !noted.contains(&row.id)
            {
                notes.push((row.id, LeftOut { marking: proposal.marking.clone() }));
            }
        }
        self.notes.add_notes(person, notes).await
    }

    /// The ids of an export's drafts, for [`Self::drafts`]. Empty if there is no such export.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn exported(&self, name: &str) -> Result<Vec<RecordId>, AppError> {
        let pages = self.notes.notes::<ExportedPage>(name, Proposal::MAX_DRAFTS).await?;
        let ids: BTreeSet<RecordId> = pages.into_iter().flat_map(|page| page.drafts).collect();
        Ok(ids.into_iter().take(Proposal::MAX_DRAFTS).collect())
    }

    /// Those of these ids that no page has, for the access log.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn drafts_left_out(&self, person: &SpiffeId, ids: &[RecordId]) -> Result<Vec<RecordId>, AppError> {
        let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
        let shown =
            rows.iter().filter(|row| row.id.kind() == RecordKind::Proposal && self.visibility.may_see_own(person, row));
        let shown: BTreeSet<RecordId> = shown.map(|row| row.id).collect();
        Ok(ids.iter().copied().filter(|id| !shown.contains(id)).collect())
    }

    /// The rows below a position, newest first: all of those with these ids, or else the next ones.
    async fn proposals_below(&self, ids: &[RecordId], below: Option<u64>) -> Result<Vec<StoredRecord>, InternalError> {
        let records = self.store.records();
        if ids.is_empty() {
            return records.list(Some(RecordKind::Proposal), below, LIST_MAX_ROWS).await.map_err(InternalError::Store);
        }
        let mut rows = records.get_many(ids).await.map_err(InternalError::Store)?;
        rows.retain(|row| below.is_none_or(|below| row.position < below));
        rows.sort_by_key(|row| Reverse(row.position));
        Ok(rows)
    }
}
