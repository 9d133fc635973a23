//! Gives a draft's links the numbers of their entries, so that no name stays in the proof if that entry is annulled.

use comity_core::SpiffeId;
use comity_core::document::Document;
use comity_store::records::{NewRecord, Revision, StoredRecord};

use crate::error::AppError;
use crate::records::Records;

impl Records {
    /// Returns whether the document has changed.
    pub(crate) async fn number_links(&self, document: &mut Document) -> Result<bool, AppError> {
        let Document::Proposal(proposal) = document else { return Ok(false) };
        let links = &mut proposal.subject.links;
        if links.is_empty() || !self.agreed_list.network().await?.number(links) {
            return Ok(false);
        }
        // A number can be longer than a name, so the size is checked again.
        *document = Document::from_json(document.kind(), &document.to_json())?;
        Ok(true)
    }

    /// Stores a new version of a proposal if the end of a link has been listed since it was saved.
    ///
    /// Partners keep a shared one: nobody has written anything, and a number of the list takes the place of a name.
    pub(crate) async fn with_numbered_links(
        &self,
        author: &SpiffeId,
        row: StoredRecord,
    ) -> Result<StoredRecord, AppError> {
        let mut document = row.document.clone();
        if !self.number_links(&mut document).await? {
            return Ok(row);
        }
        self.note_last_terms(author, &row).await?;
        let NewRecord { version, document, author, at, salts, .. } = self.new_record(author, document)?;
        let (revision, records) = (Revision { version, document, author, at, salts }, self.store.records());
        Ok(match self.unsuccessful_ballot(&row) {
            Some(closed) => records.revise_after_ballot(row.id, row.version, revision, closed).await?,
            None => records.revise_for(row.id, row.version, revision, row.shares.keys().copied().collect()).await?,
        })
    }
}
