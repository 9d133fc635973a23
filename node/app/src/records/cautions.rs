//! What the authors of a record are warned of when they save or open it.

use comity_core::approval::Attention;
use comity_core::document::Document;
use comity_store::records::StoredRecord;

use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::Records;

impl Records {
    /// The cautions from comparing an own record with the list. A node without the list has none.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn cautions(&self, row: &StoredRecord) -> Result<Vec<Attention>, AppError> {
        let mut found = self.unknown_entries(&row.document);
        if let Document::Proposal(proposal) = &row.document
            && !proposal.incidents.is_empty()
            && self.agreed_list.ensure_holds_list().is_ok()
        {
            let amends = self.amended(row.id).await?;
            found.extend(self.agreed_list.attacks().await?.other_spellings(&proposal.incidents, amends.as_ref()));
        }
        Ok(found)
    }
}
