//! Fills a page of a list, also if rows are left out as damaged. Callers take a short page for the last one.

use crate::database::Connection;
use crate::database::columns::{PAGE_MAX_ROWS, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::error::StoreError;

pub(crate) struct Page<T> {
    pub(crate) found: Vec<T>,
    /// The position below which rows are left to read. `None` after the last row.
    below: Option<i64>,
    limit: usize,
}

impl<T> Page<T> {
    pub(crate) fn new(below: Option<u64>, limit: usize) -> Self {
        Self { found: Vec::new(), below: Some(below.map_or(i64::MAX, sql_int)), limit: limit.min(PAGE_MAX_ROWS) }
    }

    /// As many rows as the page lacks. `select` takes a position, a limit and `filter`, and returns `position`.
    pub(crate) async fn next_rows(
        &mut self,
        connection: &mut Connection,
        select: &'static str,
        filter: &str,
    ) -> Result<Option<Vec<Row>>, StoreError> {
        let (Some(below), lacking @ 1..) = (self.below, self.limit.saturating_sub(self.found.len())) else {
            return Ok(None);
        };
        let rows = query(select).bind(below).bind(sql_limit(lacking)).bind(filter).fetch_all(connection).await?;
        self.below = rows.get(lacking - 1).map(|last| last.get("position")).transpose()?;
        Ok(Some(rows))
    }
}
