//! Looks again at the rows that were found damaged, so that the warning ends when they are replaced or erased.

use comity_core::RecordId;

use super::NationalStore;
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

impl NationalStore {
    /// Forgets the damage of each record, copy and approval that can be read again, or is gone.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn forget_mended(&self) -> Result<(), StoreError> {
        let sealer = &self.inner.sealer;
        let noted = self.watch_damaged().borrow().clone();
        for id in noted {
            let sightings = sealer.sightings();
            let read = match id.parse() {
                Ok(record) => self.read_record(record).await,
                Err(_) => self.approvals().get(&id).await.map(drop),
            };
            sealer.unless_damaged(&id, read)?;
            // Most reads leave a damaged row out without an error, but each one counts it.
            sealer.damaged.send_if_modified(|owners| sealer.sightings() == sightings && owners.remove(&id));
        }
        Ok(())
    }

    /// What a damaged approval is about, as far as it is stored without encryption. Empty if that is not known.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn resource_of_approval(&self, id: &str) -> Result<String, StoreError> {
        let select = query("SELECT resource FROM approval WHERE id = $1").bind(id);
        let row = select.fetch_optional(&mut self.inner.database.read().await?).await?;
        row.map_or(Ok(String::new()), |row| columns::text(&row, "resource"))
    }

    /// Reads everything that lists and searches read of a record.
    async fn read_record(&self, id: RecordId) -> Result<(), StoreError> {
        if id.originator() != self.inner.member {
            return self.copies().get(id).await.map(drop);
        }
        if self.records().get(id).await?.is_some() {
            self.outbox().views(&[id]).await?;
            self.records().ended_terms(&[id]).await?;
            for it in self.records().versions(id).await? {
                self.records().version(id, it.version).await?;
            }
        }
        Ok(())
    }
}
