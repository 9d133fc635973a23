//! Numbered migrations. They are checksummed: never edit a published one, not even its comments. Add a new one.

use sqlx::migrate::{MigrateError, Migration, MigrationType, Migrator};
use sqlx::{AssertSqlSafe, Connection as _, PgConnection, SqlSafeStr as _};

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::migration_copy::{COUNTS, MigrationCopy};
use crate::database::sql::{Raw, query};
use crate::database::{Connection, Dialect};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The number of the last migration.
pub const SCHEMA_VERSION: i64 = 37;
/// The last version with the four tables that `share` has replaced.
pub(crate) const LAST_WITHOUT_SHARE: i64 = 33;

const VERSION: &str = "SELECT CAST(COALESCE(MAX(version), 0) AS TEXT) AS version FROM _sqlx_migrations";

pub(crate) fn migrations(dialect: Dialect) -> Vec<Migration> {
    let step = |version, name: &'static str, sql: &'static str| {
        let sql = AssertSqlSafe(in_dialect(sql, dialect)).into_sql_str();
        Migration::new(version, name.into(), MigrationType::Simple, sql, false)
    };
    vec![
        step(1, "national store", include_str!("../../migrations/0001_national_store.sql")),
        step(2, "after a loss", include_str!("../../migrations/0002_after_a_loss.sql")),
        step(3, "markings and requests", include_str!("../../migrations/0003_markings_and_requests.sql")),
        step(4, "withheld shares", include_str!("../../migrations/0004_withheld_shares.sql")),
        step(5, "answered calls", include_str!("../../migrations/0005_answered_calls.sql")),
        step(6, "partners that cannot say", include_str!("../../migrations/0006_partners_that_cannot_say.sql")),
        step(7, "received recalls by time", include_str!("../../migrations/0007_received_recalls_by_time.sql")),
        step(8, "sources of lists", include_str!("../../migrations/0008_sources_of_lists.sql")),
        step(9, "document versions", include_str!("../../migrations/0009_document_versions.sql")),
        step(10, "approval items", include_str!("../../migrations/0010_approval_items.sql")),
        step(11, "party groups", include_str!("../../migrations/0011_party_groups.sql")),
        step(12, "unconfirmed copies", include_str!("../../migrations/0012_unconfirmed_copies.sql")),
        step(13, "former markings", include_str!("../../migrations/0013_former_markings.sql")),
        step(14, "after a restore", include_str!("../../migrations/0014_after_a_restore.sql")),
        step(15, "ticks", include_str!("../../migrations/0015_ticks.sql")),
        step(16, "official lists", include_str!("../../migrations/0016_official_lists.sql")),
        step(17, "arrival of copies", include_str!("../../migrations/0017_arrival_of_copies.sql")),
        step(18, "used keys", include_str!("../../migrations/0018_used_keys.sql")),
        step(19, "refused items", include_str!("../../migrations/0019_refused_items.sql")),
        step(20, "who holds what", include_str!("../../migrations/0020_who_holds_what.sql")),
        step(21, "feed steps", include_str!("../../migrations/0021_feed_steps.sql")),
        step(22, "lost versions", include_str!("../../migrations/0022_lost_versions.sql")),
        step(23, "later decisions", include_str!("../../migrations/0023_later_decisions.sql")),
        step(24, "titles", include_str!("../../migrations/0024_titles.sql")),
        step(25, "dates of taking back", include_str!("../../migrations/0025_dates_of_taking_back.sql")),
        step(26, "lost shares", include_str!("../../migrations/0026_lost_shares.sql")),
        step(27, "keys of drafts", include_str!("../../migrations/0027_keys_of_drafts.sql")),
        step(28, "official columns", include_str!("../../migrations/0028_official_columns.sql")),
        step(29, "untabled proposals", include_str!("../../migrations/0029_untabled_proposals.sql")),
        step(30, "unsettled approvals", include_str!("../../migrations/0030_unsettled_approvals.sql")),
        step(31, "authors of approvals", include_str!("../../migrations/0031_authors_of_approvals.sql")),
        step(32, "restrictions", include_str!("../../migrations/0032_restrictions.sql")),
        step(33, "notes without names", include_str!("../../migrations/0033_notes_without_names.sql")),
        step(34, "shares", include_str!("../../migrations/0034_shares.sql")),
        step(35, "time of decisions", include_str!("../../migrations/0035_time_of_decisions.sql")),
        step(36, "tasks from partners", include_str!("../../migrations/0036_tasks_from_partners.sql")),
        step(37, "times of messages", include_str!("../../migrations/0037_times_of_messages.sql")),
    ]
}

/// Replaces the few names that differ in SQLite. Its own row number as the key, or a table in the order of its key, needs one index less.
fn in_dialect(sql: &str, dialect: Dialect) -> String {
    let (bytes, row_number, clustered) = match dialect {
        Dialect::Sqlite => (" BLOB", " INTEGER PRIMARY KEY", ") WITHOUT ROWID;"),
        Dialect::Postgres => (" BYTEA", " BIGINT PRIMARY KEY", ");"),
    };
    let now = match dialect {
        Dialect::Sqlite => "unixepoch()",
        Dialect::Postgres => "CAST(EXTRACT(EPOCH FROM now()) AS BIGINT)",
    };
    // SQLite reads a time to the nearest millisecond, so one is added. A leaf that cannot be read gives NULL.
    let of_leaf = match dialect {
        Dialect::Sqlite => {
            "CASE WHEN json_valid(CAST(record AS TEXT)) THEN
                 1000 * CAST(ROUND(1000 * unixepoch(CAST(record AS TEXT) ->> 'at', 'subsec')) + 1 AS INTEGER) END"
        }
        Dialect::Postgres => {
            r#"CAST(1000000 * EXTRACT(EPOCH FROM
                 CAST(substring(encode(record, 'escape') FROM '"at":"([0-9T:.-]+Z)"') AS TIMESTAMPTZ)) AS BIGINT)"#
        }
    };
    let sql = &sql.replace("SECONDS_NOW", now).replace("MICROS_OF_LEAF", of_leaf);
    let sql = if dialect == Dialect::Postgres { &sql.replace("-- POSTGRES: ", "") } else { sql };
    sql.replace(" BYTES", bytes).replace(" ROWID PRIMARY KEY", row_number).replace(") CLUSTERED;", clustered)
}

/// The number of the last migration that the store has had. 0 for a new store.
pub(crate) async fn version(connection: &mut Connection) -> Result<i64, StoreError> {
    let table = match connection.dialect() {
        Dialect::Sqlite => "SELECT 1 FROM sqlite_master WHERE name = '_sqlx_migrations'",
        Dialect::Postgres => "SELECT 1 WHERE to_regclass('_sqlx_migrations') IS NOT NULL",
    };
    if query(table).fetch_all(connection).await?.is_empty() {
        return Ok(0);
    }
    columns::parse_column(&query(VERSION).fetch_one(connection).await?, "version")
}

/// Whether the store has the table of the lease, which the first migration makes.
///
/// # Errors
/// The store was written by a newer comity, so that not even its lease may be touched.
pub(crate) async fn has_lease(connection: &mut Connection) -> Result<bool, OpenError> {
    match version(connection).await? {
        found if found > SCHEMA_VERSION => Err(OpenError::NewerSchema { found, known: SCHEMA_VERSION }),
        found => Ok(found > 0),
    }
}

/// Brings the schema up to date. PostgreSQL does all of it in one transaction. A SQLite file is copied first, and the
/// copy is deleted when the result is checked. After a crash, this continues.
///
/// # Errors
/// The store was written by a newer comity or by a preview, the disk has no room for the copy, or a migration failed.
#[boxed]
pub(crate) async fn migrate(connection: &mut Connection) -> Result<(), OpenError> {
    let found = version(connection).await?;
    let is_older = (1..SCHEMA_VERSION).contains(&found);
    if connection.dialect() == Dialect::Postgres {
        return apply(connection, SCHEMA_VERSION).await;
    }
    let copy = MigrationCopy::of(connection).await?;
    // INVARIANT: the copy is not deleted if it is all that is left. systemd may start the node after somebody has moved the store away.
    if found == 0 && copy.exists() {
        return Err(OpenError::MigrationUnsound { copy: copy.path(), problem: "it is empty".to_owned() });
    }
    // A copy of an older version is from an interrupted migration. One of this version is out of date if the older program ran again.
    let is_resumed =
        copy.exists() && copy.text(VERSION, "version").await.is_ok_and(|it| it.parse().is_ok_and(|it: i64| it < found));
    if is_older && !is_resumed {
        copy.make(connection).await?;
    }
    let has_copy = is_older || is_resumed;
    if let Err(error) = apply(connection, SCHEMA_VERSION).await {
        if is_resumed || (is_older && version(connection).await.ok() != Some(found)) {
            return Err(match error {
                OpenError::NewerSchema { .. } => error,
                _ => OpenError::MigrationFailed { copy: copy.path(), source: Box::new(error) },
            });
        }
        if has_copy {
            // The store is as it was.
            copy.remove().await?;
        }
        return Err(error);
    }
    if has_copy {
        if let Some(problem) = copy.problem_of(connection).await? {
            return Err(OpenError::MigrationUnsound { copy: copy.path(), problem });
        }
        tracing::info!(schema = SCHEMA_VERSION, "the national store is migrated and checked: deleting its copy");
    }
    copy.remove().await
}

/// Applies the migrations up to `known`.
pub(crate) async fn apply(connection: &mut Connection, known: i64) -> Result<(), OpenError> {
    let steps = migrations(connection.dialect()).into_iter().filter(|step| step.version <= known);
    run(connection, steps.collect(), known).await
}

async fn run(connection: &mut Connection, steps: Vec<Migration>, known: i64) -> Result<(), OpenError> {
    let found = version(connection).await?;
    let migrator = Migrator::with_migrations(steps);
    match connection.raw() {
        Raw::Sqlite(connection) => {
            migrator.run_direct(None, connection, false).await.map_err(|error| not_migrated(error, known))
        }
        Raw::Postgres(session) => {
            let is_older = (1..known).contains(&found);
            let migrated = session.run(|it| Box::pin(in_one_transaction(it, migrator, is_older, known))).await?;
            if migrated.is_err() {
                // The session may still have the migrator's lock, and an open transaction.
                session.discard();
            }
            migrated
        }
    }
}

/// INVARIANT: a PostgreSQL database has no copy to go back to, so it is migrated completely and checked, or not at all.
async fn in_one_transaction(
    connection: &mut PgConnection,
    migrator: Migrator,
    is_older: bool,
    known: i64,
) -> Result<(), OpenError> {
    let mut transaction = connection.begin().await.map_err(StoreError::from)?;
    let before = if is_older { Some(counts(&mut transaction).await?) } else { None };
    migrator.run_direct(None, &mut *transaction, false).await.map_err(|error| not_migrated(error, known))?;
    if let Some(before) = before {
        let after = counts(&mut transaction).await?;
        if after != before {
            return Err(OpenError::MigrationUndone { before, after });
        }
    }
    Ok(transaction.commit().await.map_err(StoreError::from)?)
}

async fn counts(connection: &mut PgConnection) -> Result<String, StoreError> {
    Ok(sqlx::query_scalar(COUNTS).persistent(false).fetch_one(connection).await?)
}

fn not_migrated(error: MigrateError, known: i64) -> OpenError {
    match error {
        MigrateError::VersionMissing(found) => OpenError::NewerSchema { found, known },
        MigrateError::VersionMismatch(_) => OpenError::Preview,
        // PostgreSQL's insufficient_privilege, and its invalid_schema_name if the user may use no schema.
        MigrateError::Execute(error) | MigrateError::ExecuteMigration(error, _)
            if error
                .as_database_error()
                .and_then(|it| it.code())
                .is_some_and(|code| code == "42501" || code == "3F000") =>
        {
            OpenError::MayNotCreate(error)
        }
        MigrateError::Execute(error) => StoreError::from(error).into(),
        other => OpenError::Schema(other),
    }
}

#[cfg(test)]
#[path = "schema_tests.rs"]
mod tests;
