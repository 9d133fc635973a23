//! Incarnations. A log that was restored continues under another origin, from the leaf on that declares what was lost.

use comity_core::audit::access::AccessRecord;

use crate::audit::access_log::append::DeclaredChange;
use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::leaves;
use crate::audit::access_log::types::{AccessLogError, Incarnation, StoredLeaf, Tampering};
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql;

impl AccessLog {
    pub fn incarnation(&self) -> Incarnation {
        *self.inner.incarnation.borrow()
    }

    /// Begins the incarnation that a record declares. From its leaf on, the log is signed under a new origin. Returns the number of the
    /// leaf.
    ///
    /// # Errors
    /// The record declares no later incarnation, or it could not be written.
    #[boxed]
    pub async fn open_incarnation(&self, record: AccessRecord) -> Result<u64, AccessLogError> {
        let number = record.loss.as_ref().map_or(0, |loss| loss.incarnation);
        if number <= self.incarnation().number {
            return Err(AccessLogError::NoLaterIncarnation { declared: number, now: self.incarnation().number });
        }
        self.append_with(&record, Some(DeclaredChange::Incarnation(number))).await
    }

    /// The leaf that began the present incarnation. `None` for the first one.
    #[boxed]
    pub async fn opening(&self) -> Result<Option<StoredLeaf>, AccessLogError> {
        let Some(n) = self.incarnation().opened_by else { return Ok(None) };
        Ok(self.leaves(n, 1).await?.into_iter().find(|leaf| leaf.n == n))
    }

    /// The leaves that began incarnations, in order.
    #[boxed]
    pub async fn openings(&self) -> Result<Vec<StoredLeaf>, AccessLogError> {
        let connection = &mut self.inner.database.read().await?;
        let mut openings = Vec::new();
        for (_, n) in all(connection).await? {
            openings.extend(leaves::page(connection, n, 1).await?.into_iter().filter(|leaf| leaf.n == n));
        }
        Ok(openings)
    }
}

/// The latest incarnation, compared with the leaf that began it.
pub(super) async fn restore(connection: &mut Connection) -> Result<Incarnation, AccessLogError> {
    let row = sql::query("SELECT incarnation, opened_by FROM access_incarnation ORDER BY incarnation DESC LIMIT 1")
        .fetch_optional(&mut *connection)
        .await?;
    let Some(row) = row else { return Ok(Incarnation::FIRST) };
    let (number, n) = (columns::count(&row, "incarnation")?, columns::count(&row, "opened_by")?);
    let leaf = leaves::page(connection, n, 1).await?.into_iter().find(|leaf| leaf.n == n);
    let declared = leaf.and_then(|leaf| leaf.record().ok()).and_then(|record| record.loss);
    if declared.is_none_or(|loss| loss.incarnation != number) {
        return Err(Tampering::Incarnation { number }.into());
    }
    Ok(Incarnation { number, opened_by: Some(n) })
}

/// Every incarnation after the first, each with the leaf that began it.
pub(super) async fn all(connection: &mut Connection) -> Result<Vec<(u64, u64)>, AccessLogError> {
    let rows =
        sql::query("SELECT incarnation, opened_by FROM access_incarnation ORDER BY incarnation").fetch_all(connection);
    let rows = rows.await?;
    rows.iter().map(|row| Ok((columns::count(row, "incarnation")?, columns::count(row, "opened_by")?))).collect()
}
