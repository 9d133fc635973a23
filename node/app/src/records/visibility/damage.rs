//! Who is told that an answer may lack a record or an approval, because it is damaged.

use comity_core::{RecordId, SpiffeId};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::visibility::RecordVisibility;

impl RecordVisibility {
    /// Whether something that this person may know of was found damaged, and is left out of lists and searches. Damage
    /// is found by reading, so this is asked after an answer was made.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn misses_damaged(&self, person: &SpiffeId) -> Result<bool, AppError> {
        let damaged = self.store.watch_damaged().borrow().clone();
        for id in damaged {
            let is_told = match self.record_of_damaged(&id).await? {
                Some(record) => self.may_know_existing(person, record).await?,
                // Its marking was in what is damaged. The answer names nothing, and so is safe for anybody.
                None => true,
            };
            if is_told {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The record with this id, or the one that the approval with this id is about.
    async fn record_of_damaged(&self, id: &str) -> Result<Option<RecordId>, AppError> {
        if let Ok(record) = id.parse() {
            return Ok(Some(record));
        }
        Ok(self.store.resource_of_approval(id).await.map_err(InternalError::Store)?.parse().ok())
    }
}
