//! Reads the databases of a running node, for what it does not report.

use std::path::Path;

use sqlx::sqlite::{SqliteConnectOptions, SqliteConnection, SqliteRow};
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, Row as _, SqlSafeStr};

/// How far a node has archived its commands.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Archives {
    pub(super) segments: i64,
    pub(super) bytes: i64,
    /// The size of `consensus.db`, which shrinks afterwards.
    database_pages: i64,
}

impl Archives {
    pub(super) async fn of(data: &Path) -> Result<Self, sqlx::Error> {
        let sql = "SELECT count(*), coalesce(sum(bytes), 0), (SELECT page_count FROM pragma_page_count()) FROM archive";
        let row = row(&data.join("consensus.db"), sql).await?;
        Ok(Self { segments: row.try_get(0)?, bytes: row.try_get(1)?, database_pages: row.try_get(2)? })
    }
}

/// Until then an invitation has all commands, and takes minutes to verify.
pub(super) async fn has_cosigned_state(data: &Path) -> Result<bool, sqlx::Error> {
    row(&data.join("checkpoints.db"), "SELECT EXISTS (SELECT 1 FROM cosigned WHERE kind = 'state')").await?.try_get(0)
}

/// Makes a query for the length of all values in all tables.
const QUERY_OF_LENGTHS: &str = "SELECT 'SELECT ' || group_concat(\
    printf('(SELECT coalesce(sum(length(CAST(\"%w\" AS BLOB))), 0) FROM \"%w\")', c.name, t.name), ' + ') \
    FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table'";

/// The bytes of the values in the national store and in `checkpoints.db`. The files themselves grow in steps that are too large.
pub(super) async fn used_bytes(data: &Path) -> Result<i64, sqlx::Error> {
    let mut bytes = 0;
    for file in ["national.db", "checkpoints.db"] {
        let file = data.join(file);
        let lengths: String = row(&file, QUERY_OF_LENGTHS).await?.try_get(0)?;
        bytes += row(&file, AssertSqlSafe(lengths)).await?.try_get::<i64, _>(0)?;
    }
    Ok(bytes)
}

async fn row(file: &Path, sql: impl SqlSafeStr) -> Result<SqliteRow, sqlx::Error> {
    let options = SqliteConnectOptions::new().filename(file).read_only(true).disable_statement_logging();
    let mut database: SqliteConnection = options.connect().await?;
    let row = sqlx::query(sql).fetch_one(&mut database).await?;
    database.close().await?;
    Ok(row)
}
