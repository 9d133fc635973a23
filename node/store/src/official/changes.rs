//! Compares two snapshots of a list.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Slug;

use crate::database::Connection;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::error::StoreError;
use crate::official::types::Change;

pub(super) async fn changes(
    connection: &mut Connection,
    list: &Slug,
    between: (u64, u64),
    after: &str,
    limit: usize,
) -> Result<Vec<Change>, StoreError> {
    let mut after = after.to_owned();
    loop {
        let rows = changed_rows(connection, list, between, &after, limit).await?;
        let Some(last) = rows.last() else { return Ok(Vec::new()) };
        after = columns::text(last, "record")?;
        let mut changes = Vec::with_capacity(rows.len());
        for row in &rows {
            let (before, now) = (designation(row, "before_it")?, designation(row, "after_it")?);
            if before != now {
                changes.push(Change { id: columns::text(row, "record")?, before, after: now });
            }
        }
        if !changes.is_empty() {
            return Ok(changes);
        }
    }
}

async fn changed_rows(
    connection: &mut Connection,
    list: &Slug,
    (from, to): (u64, u64),
    after: &str,
    limit: usize,
) -> Result<Vec<Row>, StoreError> {
    query(
        "SELECT c.record,
             (SELECT document FROM designation d WHERE d.list = $1 AND d.record = c.record AND d.snapshot <= $2
              ORDER BY d.snapshot DESC LIMIT 1) AS before_it,
             (SELECT document FROM designation d WHERE d.list = $1 AND d.record = c.record AND d.snapshot <= $3
              ORDER BY d.snapshot DESC LIMIT 1) AS after_it
         FROM (SELECT DISTINCT record FROM designation
               WHERE list = $1 AND snapshot > $2 AND snapshot <= $3 AND record > $4 ORDER BY record LIMIT $5) c
         ORDER BY c.record",
    )
    .bind(list.as_str())
    .bind(sql_int(from))
    .bind(sql_int(to))
    .bind(after)
    .bind(sql_limit(limit))
    .fetch_all(connection)
    .await
}

pub(super) fn designation(row: &Row, column: &'static str) -> Result<Option<Designation>, StoreError> {
    columns::bytes_if_any(row, column)?.map(|bytes| columns::document(&bytes, column)).transpose()
}
