//! Statements with parameters `$1`, `$2`, …, and values and rows for both databases.

use sqlx::pool::PoolConnection;
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query as Sqlx;
use sqlx::sqlite::{SqliteArguments, SqliteRow};
use sqlx::{Decode, Postgres, Row as _, SqlSafeStr, SqlStr, Sqlite, SqliteConnection, Transaction, Type};

use crate::database::sessions::Session;
use crate::error::StoreError;

/// Which database it is. Their SQL differs a little.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialect {
    Sqlite,
    Postgres,
}

/// One connection, inside a transaction.
#[derive(Debug)]
pub(crate) struct Connection {
    inner: Inner,
    effect: Effect,
}

/// What the statements of a transaction have done.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    #[default]
    Unchanged,
    Changed,
    /// They have deleted something that must not stay on the disk.
    Erased,
}

#[derive(Debug)]
enum Inner {
    Sqlite(PoolConnection<Sqlite>),
    SqliteRead(Transaction<'static, Sqlite>),
    Postgres(Session),
}

pub(crate) enum Raw<'c> {
    Sqlite(&'c mut SqliteConnection),
    Postgres(&'c mut Session),
}

impl From<PoolConnection<Sqlite>> for Connection {
    fn from(connection: PoolConnection<Sqlite>) -> Self {
        Self { inner: Inner::Sqlite(connection), effect: Effect::Unchanged }
    }
}

impl From<Transaction<'static, Sqlite>> for Connection {
    fn from(transaction: Transaction<'static, Sqlite>) -> Self {
        Self { inner: Inner::SqliteRead(transaction), effect: Effect::Unchanged }
    }
}

impl From<Session> for Connection {
    fn from(session: Session) -> Self {
        Self { inner: Inner::Postgres(session), effect: Effect::Unchanged }
    }
}

impl Connection {
    pub(crate) fn dialect(&self) -> Dialect {
        match self.inner {
            Inner::Sqlite(_) | Inner::SqliteRead(_) => Dialect::Sqlite,
            Inner::Postgres(_) => Dialect::Postgres,
        }
    }

    /// Closes the connection when it is dropped. Otherwise others would use it again.
    pub(crate) fn discard(&mut self) {
        match &mut self.inner {
            Inner::Sqlite(connection) => connection.close_on_drop(),
            Inner::Postgres(session) => session.discard(),
            Inner::SqliteRead(_) => {}
        }
    }

    /// Notes that the transaction has deleted or replaced a key.
    pub(crate) fn note_erasure(&mut self) {
        self.effect = Effect::Erased;
    }

    /// What was done since the last call.
    pub(crate) fn take_effect(&mut self) -> Effect {
        std::mem::take(&mut self.effect)
    }

    fn note_change(&mut self, has_changed: bool) {
        if has_changed {
            self.effect = self.effect.max(Effect::Changed);
        }
    }

    /// For what differs between the databases.
    pub(crate) fn raw(&mut self) -> Raw<'_> {
        match &mut self.inner {
            Inner::Sqlite(connection) => Raw::Sqlite(connection),
            Inner::SqliteRead(transaction) => Raw::Sqlite(transaction),
            Inner::Postgres(session) => Raw::Postgres(session),
        }
    }
}

/// A parameter of a statement.
#[derive(Debug, Clone)]
pub(crate) enum Value {
    Int(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
}

impl From<i64> for Value {
    fn from(value: i64) -> Self {
        Self::Int(Some(value))
    }
}

impl From<Option<i64>> for Value {
    fn from(value: Option<i64>) -> Self {
        Self::Int(value)
    }
}

impl From<&str> for Value {
    fn from(value: &str) -> Self {
        Self::Text(Some(value.to_owned()))
    }
}

impl From<String> for Value {
    fn from(value: String) -> Self {
        Self::Text(Some(value))
    }
}

impl From<Option<String>> for Value {
    fn from(value: Option<String>) -> Self {
        Self::Text(value)
    }
}

impl From<Vec<u8>> for Value {
    fn from(value: Vec<u8>) -> Self {
        Self::Bytes(Some(value))
    }
}

impl From<Option<Vec<u8>>> for Value {
    fn from(value: Option<Vec<u8>>) -> Self {
        Self::Bytes(value)
    }
}

/// A statement with its parameters.
#[derive(Debug)]
pub(crate) struct Query {
    pub(super) sql: SqlStr,
    pub(super) values: Vec<Value>,
}

pub(crate) fn query(sql: &'static str) -> Query {
    Query { sql: sql.into_sql_str(), values: Vec::new() }
}

impl Query {
    /// Adds the next parameter.
    pub(crate) fn bind(mut self, value: impl Into<Value>) -> Self {
        self.values.push(value.into());
        self
    }

    /// Runs the statement. Returns how many rows it changed.
    pub(crate) async fn execute(self, connection: &mut Connection) -> Result<u64, StoreError> {
        let changed = match connection.raw() {
            Raw::Sqlite(connection) => self.sqlite().execute(connection).await?.rows_affected(),
            Raw::Postgres(session) => session.run(|it| Box::pin(self.postgres().execute(it))).await??.rows_affected(),
        };
        connection.note_change(changed > 0);
        #[cfg(feature = "testing")]
        crate::database::sql_counts::note_statement(0);
        Ok(changed)
    }

    pub(crate) async fn fetch_all(self, connection: &mut Connection) -> Result<Vec<Row>, StoreError> {
        connection.note_change(self.may_change());
        let rows: Vec<Row> = match connection.raw() {
            Raw::Sqlite(connection) => {
                self.sqlite().fetch_all(connection).await?.into_iter().map(Row::Sqlite).collect()
            }
            Raw::Postgres(session) => {
                let rows = session.run(|it| Box::pin(self.postgres().fetch_all(it))).await??;
                rows.into_iter().map(Row::Postgres).collect()
            }
        };
        #[cfg(feature = "testing")]
        crate::database::sql_counts::note_statement(rows.len());
        Ok(rows)
    }

    pub(crate) async fn fetch_optional(self, connection: &mut Connection) -> Result<Option<Row>, StoreError> {
        connection.note_change(self.may_change());
        let row = match connection.raw() {
            Raw::Sqlite(connection) => self.sqlite().fetch_optional(connection).await?.map(Row::Sqlite),
            Raw::Postgres(session) => {
                session.run(|it| Box::pin(self.postgres().fetch_optional(it))).await??.map(Row::Postgres)
            }
        };
        #[cfg(feature = "testing")]
        crate::database::sql_counts::note_statement(usize::from(row.is_some()));
        Ok(row)
    }

    fn may_change(&self) -> bool {
        !self.sql.as_str().starts_with("SELECT")
    }

    /// Returns one row. No row is an error.
    pub(crate) async fn fetch_one(self, connection: &mut Connection) -> Result<Row, StoreError> {
        self.fetch_optional(connection).await?.ok_or_else(|| sqlx::Error::RowNotFound.into())
    }

    fn sqlite(self) -> Sqlx<'static, Sqlite, SqliteArguments> {
        self.values.into_iter().fold(sqlx::query(self.sql), |query, value| match value {
            Value::Int(value) => query.bind(value),
            Value::Text(value) => query.bind(value),
            Value::Bytes(value) => query.bind(value),
        })
    }

    fn postgres(self) -> Sqlx<'static, Postgres, PgArguments> {
        self.values.into_iter().fold(sqlx::query(self.sql), |query, value| match value {
            Value::Int(value) => query.bind(value),
            Value::Text(value) => query.bind(value),
            Value::Bytes(value) => query.bind(value),
        })
    }
}

pub(crate) enum Row {
    Sqlite(SqliteRow),
    Postgres(PgRow),
}

impl Row {
    pub(crate) fn get<'r, T>(&'r self, column: &'static str) -> Result<T, StoreError>
    where
        T: Decode<'r, Sqlite> + Type<Sqlite> + Decode<'r, Postgres> + Type<Postgres>,
    {
        Ok(match self {
            Self::Sqlite(row) => row.try_get(column)?,
            Self::Postgres(row) => row.try_get(column)?,
        })
    }
}
