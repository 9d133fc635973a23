//! Gives a draft's links the numbers of their entries, so that no name stays in the proof if that entry is annulled.

use std::collections::BTreeSet;

use comity_core::SpiffeId;
use comity_core::records::document::Document;
use comity_store::records::{NewRecord, Revision, StoredRecord};

use crate::error::AppError;
use crate::records::drafting::RecordEditor;

impl RecordEditor {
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

    /// The stored document in place of a new one that differs only by the numbers that its links got since, or by the
    /// order of its links, which hiding some changes. So the store sees that nothing has changed.
    pub(super) async fn stored_if_unchanged(&self, stored: &Document, new: Document) -> Document {
        let mut same = stored.clone();
        // The numbers may make the stored document too large, and then it is not the new one.
        if self.number_links(&mut same).await.is_err() {
            return new;
        }
        if let (Document::Evidence(same), Document::Evidence(new)) = (&mut same, &new)
            && BTreeSet::from_iter(&same.links) == BTreeSet::from_iter(&new.links)
        {
            same.links.clone_from(&new.links);
        }
        if same == new { stored.clone() } else { new }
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
        self.policies.ensure_no_lost_share(row.id).await?;
        let NewRecord { version, document, author, at, salts, .. } = self.new_record(author, document)?;
        let revision = Revision { version, document, author, at, salts };
        let kept = row.shares.keys().copied().collect();
        Ok(self.store.records().revise_for(row.id, row.version, revision, kept, self.unsuccessful_ballot(&row)).await?)
    }
}
