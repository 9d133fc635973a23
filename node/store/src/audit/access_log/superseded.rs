//! Deletes checkpoints that newer ones have made needless. Proofs come from the stored hashes, so none of them needs an old checkpoint.
//!
//! INVARIANT: the newest checkpoint stays. A log that is shorter than it does not open, and only the head is signed. So no size whose
//! checkpoint was deleted is ever signed with another root.

use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::types::AccessLogError;
use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Builder, Value, query};
use crate::error::StoreError;

/// So many of the newest checkpoints stay, because cosignatures may be on their way.
const NEWEST_KEPT: usize = if cfg!(test) { 2 } else { 100 };
/// How many checkpoints are looked at for one transaction. Appends wait for it.
const STEP_CHECKPOINTS: usize = if cfg!(test) { 3 } else { 200 };

impl AccessLog {
    /// Deletes each checkpoint for which there is a newer one with at least as many cosignatures, except the newest few. So
    /// [`Self::latest_cosigned`] answers as before, however many cosignatures are needed later. Returns how many were deleted.
    ///
    /// # Errors
    /// The database failed.
    #[boxed]
    pub async fn delete_superseded_checkpoints(&self) -> Result<u64, AccessLogError> {
        let newest = self.cosigner_counts(u64::MAX, NEWEST_KEPT).await?;
        let Some(&(mut below, _)) = newest.last() else { return Ok(0) };
        let (mut most_cosigners, mut deleted) = (None, 0);
        loop {
            let page = self.cosigner_counts(below, STEP_CHECKPOINTS).await?;
            let Some(&(oldest, _)) = page.last() else { return Ok(deleted) };
            below = oldest;
            let mut superseded = Vec::new();
            for (size, cosigners) in page {
                if Some(cosigners) > most_cosigners {
                    most_cosigners = Some(cosigners);
                } else {
                    superseded.push(Value::from(sql_int(size)));
                }
            }
            if !superseded.is_empty() {
                let mut delete = Builder::new("DELETE FROM access_checkpoint WHERE size IN ");
                delete.push_list(superseded);
                let delete = delete.build();
                deleted += self.inner.database.write(move |connection| Box::pin(delete.execute(connection))).await?;
            }
        }
    }

    /// The size and the number of cosignatures of the checkpoints below a size, the newest first.
    async fn cosigner_counts(&self, below: u64, limit: usize) -> Result<Vec<(u64, u64)>, StoreError> {
        let rows = query("SELECT size, cosigners FROM access_checkpoint WHERE size < $1 ORDER BY size DESC LIMIT $2")
            .bind(sql_int(below))
            .bind(sql_limit(limit))
            .fetch_all(&mut self.inner.database.read().await?)
            .await?;
        rows.iter().map(|row| Ok((columns::count(row, "size")?, columns::count(row, "cosigners")?))).collect()
    }
}
