//! Statements for many rows or many keys.

use std::fmt::Write as _;

use sqlx::{AssertSqlSafe, SqlSafeStr as _};

use crate::database::sql::statement::{Connection, Dialect, Query, Row, Value};
use crate::error::StoreError;

/// Rows per statement. There are only a few sizes, so that the prepared statements can be used again. SQLite allows 32,766 parameters.
const CHUNKS: [usize; 10] = [512, 256, 128, 64, 32, 16, 8, 4, 2, 1];

/// Builds a statement. Only texts of this crate become part of it. Data from elsewhere is always a parameter.
pub(crate) struct Builder {
    sql: String,
    values: Vec<Value>,
    /// Whether parameters are numbered. SQLite compares each numbered parameter with all others, which is slow for a thousand of them.
    numbered: bool,
}

impl Builder {
    pub(crate) fn new(sql: &'static str) -> Self {
        Self { sql: sql.to_owned(), values: Vec::new(), numbered: true }
    }

    pub(crate) fn push(&mut self, sql: &'static str) -> &mut Self {
        self.sql.push_str(sql);
        self
    }

    pub(crate) fn push_bind(&mut self, value: impl Into<Value>) -> &mut Self {
        self.values.push(value.into());
        if self.numbered {
            // Writing to a string does not fail.
            write!(self.sql, "${}", self.values.len()).ok();
        } else {
            self.sql.push('?');
        }
        self
    }

    pub(crate) fn push_list(&mut self, values: impl IntoIterator<Item = Value>) -> &mut Self {
        let mut before = "(";
        for value in values {
            self.push(before).push_bind(value);
            before = ", ";
        }
        self.push(")")
    }

    pub(crate) fn build(self) -> Query {
        Query { sql: AssertSqlSafe(self.sql).into_sql_str(), values: self.values }
    }
}

/// Inserts rows. `insert` is the statement up to `VALUES`, and `after` follows the rows.
pub(crate) async fn insert_rows<const N: usize>(
    connection: &mut Connection,
    insert: &'static str,
    after: &'static str,
    rows: Vec<[Value; N]>,
) -> Result<(), StoreError> {
    insert_rows_and(connection, insert, after, rows, None).await
}

/// The same, followed by one row of another statement. SQLite runs that together with the last rows in one call, because each call wakes
/// another thread and waits for it.
pub(crate) async fn insert_rows_and<const N: usize>(
    connection: &mut Connection,
    insert: &'static str,
    after: &'static str,
    rows: Vec<[Value; N]>,
    mut then: Option<(&'static str, Vec<Value>)>,
) -> Result<(), StoreError> {
    let mut rows = rows.into_iter();
    let numbered = connection.dialect() == Dialect::Postgres;
    while rows.len() > 0 {
        let size = CHUNKS.into_iter().find(|size| *size <= rows.len()).unwrap_or(1);
        let mut builder = Builder { numbered, ..Builder::new(insert) };
        let mut before = " VALUES ";
        for row in rows.by_ref().take(size) {
            builder.push(before).push_list(row);
            before = ", ";
        }
        builder.push(after);
        if !numbered
            && rows.len() == 0
            && let Some((insert, row)) = then.take()
        {
            builder.push("; ").push(insert).push(" VALUES ").push_list(row);
        }
        builder.build().execute(connection).await?;
    }
    if let Some((insert, row)) = then {
        let mut builder = Builder::new(insert);
        builder.push(" VALUES ").push_list(row);
        builder.build().execute(connection).await?;
    }
    Ok(())
}

/// Runs a statement for many keys: `before`, then the keys in brackets, then `after`. `first` is the parameter `$1`.
pub(crate) async fn select_in(
    connection: &mut Connection,
    before: &'static str,
    first: Option<Value>,
    keys: &[String],
    after: &'static str,
) -> Result<Vec<Row>, StoreError> {
    let mut found = Vec::new();
    let mut keys = keys;
    while !keys.is_empty() {
        let size = CHUNKS.into_iter().find(|size| *size <= keys.len()).unwrap_or(1);
        let (now, later) = keys.split_at_checked(size).unwrap_or((keys, &[]));
        let mut builder = Builder::new("");
        builder.numbered = connection.dialect() == Dialect::Postgres;
        let last = format!("${}", now.len() + usize::from(first.is_some()));
        builder.sql = before.replace("$1", &last);
        builder.push_list(now.iter().map(|key| key.as_str().into()));
        builder.sql.push_str(&after.replace("$1", &last));
        builder.values.extend(first.clone());
        found.extend(builder.build().fetch_all(connection).await?);
        keys = later;
    }
    Ok(found)
}
