//! New shares of the proposals and evidence of annulled entries.

use std::collections::BTreeMap;

use comity_core::approvals::approval::CautionCode;
use comity_core::list::Delisting;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, SpiffeId};
use comity_store::records::StoredRecord;

use crate::error::{AppError, InternalError};
use crate::policies::annulled::{annulment_of, with_links};
use crate::records::ROWS_PER_PAGE;
use crate::records::cautions::RecordCautions;

impl RecordCautions {
    /// The annulled entries that these records are about, as far as the reader may know.
    pub(super) async fn cautions_of_annulments(
        &self,
        reader: &SpiffeId,
        records: &[RecordId],
    ) -> Result<Vec<CautionCode>, AppError> {
        let found = self.annulled_among(Some(reader), records).await?;
        let entries: BTreeMap<_, _> = found.into_iter().map(|(_, it)| (it.entry, it.ground)).collect();
        Ok(entries.into_iter().map(|(entry, ground)| CautionCode::DelistedBefore { entry, ground }).collect())
    }

    /// The links of a record that a person may see.
    pub(crate) async fn visible_links(
        &self,
        person: &SpiffeId,
        row: &StoredRecord,
    ) -> Result<Vec<LinkTarget>, AppError> {
        let hidden = self.visibility.hidden_among(person, row.document.links()).await?;
        Ok(row.document.links().iter().filter(|link| !hidden.contains(link)).cloned().collect())
    }

    /// The annulled entries that these records are about. Without a `reader`, hidden links are followed, too.
    pub(crate) async fn annulled_among(
        &self,
        reader: Option<&SpiffeId>,
        records: &[RecordId],
    ) -> Result<Vec<(RecordId, Delisting)>, AppError> {
        let mut found = Vec::new();
        if self.policies.annulled_origins(&[]).await?.is_empty() {
            return Ok(found);
        }
        for ids in records.chunks(ROWS_PER_PAGE) {
            let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
            let named: Vec<LinkTarget> = rows.iter().flat_map(|row| with_links(row.id, row.document.links())).collect();
            let origins = self.policies.annulled_origins(&named).await?;
            for row in rows {
                let links = match reader {
                    Some(reader) => self.visible_links(reader, &row).await?,
                    None => row.document.links().to_vec(),
                };
                found.extend(annulment_of(&origins, row.id, &links).map(|it| (row.id, it.clone())));
            }
        }
        Ok(found)
    }
}
