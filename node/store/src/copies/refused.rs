//! The items that this node has refused to store. They are kept until a later item about the same record arrives, so
//! that the originator can be told again if a receipt was lost.

use comity_core::MemberId;

use super::Copies;
use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::query;
use crate::error::StoreError;

impl Copies {
    /// The numbers of the newest items of an originator that were refused, and that no later one has replaced.
    #[boxed]
    pub async fn refused_numbers(&self, origin: MemberId, limit: usize) -> Result<Vec<u64>, StoreError> {
        let rows = query("SELECT number FROM copy_refusal WHERE origin = $1 ORDER BY number DESC LIMIT $2")
            .bind(origin.as_str())
            .bind(sql_limit(limit))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter().map(|row| columns::count(row, "number")).collect()
    }

    /// The originators that have such items.
    #[boxed]
    pub async fn refused_origins(&self) -> Result<Vec<MemberId>, StoreError> {
        let select = query("SELECT DISTINCT origin FROM copy_refusal ORDER BY origin");
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| columns::parse_column(row, "origin")).collect()
    }
}
