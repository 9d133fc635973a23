//! One body of SQL for SQLite and PostgreSQL.

mod batch;
mod statement;

pub(crate) use batch::{Builder, insert_rows, insert_rows_and, select_in};
pub(crate) use statement::{Connection, Dialect, Effect, Raw, Row, Value, query};
