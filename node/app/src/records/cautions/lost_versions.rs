//! What people are told of the versions that a restore has lost, and of the partners that still have them.

use std::collections::BTreeSet;

use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::Transfer;
use comity_core::{MemberId, RecordId};
use comity_store::records::{LostVersion, StoredRecord};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::cautions::RecordCautions;
use crate::records::ensure_not_taken_back;

impl RecordCautions {
    /// Refuses a record that must not be shared, granted, handed over, tabled or put into a dossier.
    pub(crate) fn ensure_may_leave(&self, row: &StoredRecord) -> Result<(), AppError> {
        ensure_not_taken_back(row)?;
        Ok(self.store.records().expect_up_to_date(row)?)
    }

    /// A caution for each of these records whose later text and marking were lost, until it is shared again.
    pub(crate) async fn lost_versions(&self, records: &[RecordId]) -> Result<Vec<CautionCode>, AppError> {
        let mut found = Vec::new();
        for row in self.store.records().with_lost_versions(records).await.map_err(InternalError::Store)? {
            // No save brings a withdrawn record back, so the advice would be false.
            if ensure_not_taken_back(&row).is_ok()
                && !self.store.records().was_withdrawn(row.id)
                && let Some(LostVersion { holders, is_saved_again }) = row.lost_version
            {
                found.push(CautionCode::LostVersion { record: row.id, holders, is_saved_again });
            }
        }
        Ok(found)
    }

    /// The cautions of an action that ends what these parties have of these records. Without parties, it ends all.
    pub(crate) async fn last_copies_ended(
        &self,
        records: &[RecordId],
        parties: Option<&[MemberId]>,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut copies = self.policies.last_copies(records).await?;
        copies.retain(|(_, party)| parties.is_none_or(|parties| parties.contains(party)));
        Ok(copies.into_iter().map(last_copy_caution).collect())
    }

    /// The records of an action whose later versions were lost, and the last copies that it ends.
    pub(crate) async fn cautions_of_lost_versions(&self, transfer: &Transfer) -> Result<Vec<CautionCode>, AppError> {
        let mut found = self.lost_versions(&transfer.sent()).await?;
        let last_copies = self.policies.last_copies(&transfer.ending_copies()).await?;
        found.extend(last_copies.into_iter().filter(|(_, party)| transfer.concerns(*party)).map(last_copy_caution));
        Ok(found)
    }

    /// The last copies of these records, for [`Self::last_copies_ended_since`].
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn last_copies(&self, records: &[RecordId]) -> Result<BTreeSet<(RecordId, MemberId)>, AppError> {
        self.policies.last_copies(records).await
    }

    /// The cautions of an edit whose marking has ended some of the copies from before it.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn last_copies_ended_since(
        &self,
        before: &BTreeSet<(RecordId, MemberId)>,
    ) -> Result<Vec<CautionCode>, AppError> {
        let records: Vec<RecordId> = before.iter().map(|(record, _)| *record).collect();
        let left = self.policies.last_copies(&records).await?;
        Ok(before.difference(&left).copied().map(last_copy_caution).collect())
    }
}

fn last_copy_caution((record, party): (RecordId, MemberId)) -> CautionCode {
    CautionCode::LastCopy { record, party, is_ended: true }
}
