//! Numbered migrations. They are checksummed: never edit a published one, not even its comments. Add a new one.

use sqlx::migrate::{MigrateError, Migration, MigrationType, Migrator};
use sqlx::{AssertSqlSafe, SqlSafeStr as _};

use crate::database::{Connection, Dialect};
use crate::error::StoreError;
use crate::open_error::OpenError;
use crate::sql::Raw;

fn migrations(dialect: Dialect) -> Vec<Migration> {
    let step = |version, name: &'static str, sql: &'static str| {
        let sql = AssertSqlSafe(in_dialect(sql, dialect)).into_sql_str();
        Migration::new(version, name.into(), MigrationType::Simple, sql, false)
    };
    vec![
        step(1, "national store", include_str!("../migrations/0001_national_store.sql")),
        step(2, "after a loss", include_str!("../migrations/0002_after_a_loss.sql")),
        step(3, "markings and requests", include_str!("../migrations/0003_markings_and_requests.sql")),
        step(4, "withheld shares", include_str!("../migrations/0004_withheld_shares.sql")),
        step(5, "answered calls", include_str!("../migrations/0005_answered_calls.sql")),
        step(6, "partners that cannot say", include_str!("../migrations/0006_partners_that_cannot_say.sql")),
        step(7, "received recalls by time", include_str!("../migrations/0007_received_recalls_by_time.sql")),
        step(8, "sources of lists", include_str!("../migrations/0008_sources_of_lists.sql")),
        step(9, "document versions", include_str!("../migrations/0009_document_versions.sql")),
        step(10, "approval items", include_str!("../migrations/0010_approval_items.sql")),
        step(11, "party groups", include_str!("../migrations/0011_party_groups.sql")),
    ]
}

/// Replaces the few names that differ in SQLite. Its own row number as the key, or a table in the order of its key, needs one index less.
fn in_dialect(sql: &str, dialect: Dialect) -> String {
    let (bytes, row_number, clustered) = match dialect {
        Dialect::Sqlite => (" BLOB", " INTEGER PRIMARY KEY", ") WITHOUT ROWID;"),
        Dialect::Postgres => (" BYTEA", " BIGINT PRIMARY KEY", ");"),
    };
    sql.replace(" BYTES", bytes).replace(" ROWID PRIMARY KEY", row_number).replace(") CLUSTERED;", clustered)
}

/// Brings the schema up to date, each migration in a transaction of its own.
///
/// # Errors
/// The store was written by a newer comity or by a preview, or a migration failed.
pub(crate) async fn migrate(connection: &mut Connection) -> Result<(), OpenError> {
    let migrator = Migrator::with_migrations(migrations(connection.dialect()));
    let known = migrator.iter().map(|step| step.version).max().unwrap_or(0);
    let migrated = match connection.raw() {
        Raw::Sqlite(connection) => migrator.run_direct(None, connection, false).await,
        Raw::Postgres(session) => {
            session.run(|it| Box::pin(async move { migrator.run_direct(None, it, false).await })).await?
        }
    };
    migrated.map_err(|error| match error {
        MigrateError::VersionMissing(found) => OpenError::NewerSchema { found, known },
        MigrateError::VersionMismatch(_) => OpenError::Preview,
        MigrateError::Execute(error) => StoreError::from(error).into(),
        other => OpenError::Schema(other),
    })
}
