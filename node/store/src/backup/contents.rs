//! What a store has, and whether it was loaded completely. Like `inspect`, this changes nothing and takes no lock.

use std::collections::BTreeSet;
use std::fmt;

use comity_core::audit::access::AccessRecord;
use comity_core::values::canonical;
use comity_core::{Timestamp, counted};
use sqlx::{Connection as _, PgConnection, SqliteConnection};

use crate::backup::inspect::read_only;
use crate::boxed::boxed;
use crate::database::Dialect;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close, in_time};
use crate::database::schema::migrations;
use crate::error::StoreError;

const FIGURES: &str = "SELECT (SELECT COUNT(*) FROM record WHERE LENGTH(seal_key) > 0),
    (SELECT record FROM access_leaf ORDER BY n DESC LIMIT 1)";
/// Gives a row unless the store is empty. An erased record counts, because it shows that the store was not begun anew.
pub(crate) const ANY_RECORD_OR_COPY: &str =
    "SELECT 1 WHERE EXISTS (SELECT 1 FROM record) OR EXISTS (SELECT 1 FROM copy)";

/// The row of [`FIGURES`].
type Figures = (i64, Option<Vec<u8>>);

/// These two name the parts of a schema in the same words.
const SQLITE_PARTS: &str = "SELECT 'the ' || type || ' ' || name FROM sqlite_schema WHERE sql IS NOT NULL
    UNION SELECT 'the primary key of ' || t.name FROM sqlite_schema t, pragma_table_info(t.name) c WHERE c.pk > 0
    UNION SELECT 'the reference from ' || t.name || ' to ' || k.\"table\"
        FROM sqlite_schema t, pragma_foreign_key_list(t.name) k";
const POSTGRES_PARTS: &str = "SELECT CASE relkind WHEN 'i' THEN 'the index ' ELSE 'the table ' END || relname
        FROM pg_class WHERE pg_table_is_visible(oid)
    UNION SELECT CASE k.contype WHEN 'p' THEN 'the primary key of ' || t.relname
            ELSE 'the reference from ' || t.relname || ' to ' || target.relname END
        FROM pg_constraint k JOIN pg_class t ON t.oid = k.conrelid LEFT JOIN pg_class target ON target.oid = k.confrelid
        WHERE k.contype IN ('p', 'f') AND pg_table_is_visible(t.oid)";

/// `pg_restore` goes on after a table whose rows it could not load. No foreign key shows that these are missing.
const MISSING_ROWS: &str = "SELECT 'the rows of record_version' WHERE NOT EXISTS (SELECT 1 FROM record_version)
        AND EXISTS (SELECT 1 FROM record WHERE LENGTH(seal_key) > 0)
    UNION SELECT 'the rows of access_leaf' WHERE NOT EXISTS (SELECT 1 FROM access_leaf)
        AND EXISTS (SELECT 1 FROM access_hash)
    UNION SELECT 'the rows of access_hash' WHERE NOT EXISTS (SELECT 1 FROM access_hash)
        AND EXISTS (SELECT 1 FROM access_leaf)
    UNION SELECT 'the rows of store_identity' WHERE NOT EXISTS (SELECT 1 FROM store_identity)";

const MIGRATIONS: &str =
    "SELECT MAX(version), CAST(FLOOR(EXTRACT(EPOCH FROM MIN(installed_on))) AS BIGINT) FROM _sqlx_migrations";

/// What [`contents`] has found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Contents {
    /// The database has none of a store's tables.
    Empty,
    /// Parts of the schema or the rows of a table are missing. They are named in English.
    HalfLoaded { missing: Vec<String> },
    Loaded {
        /// The member's own, without erased ones.
        records: u64,
        newest_leaf: Option<Timestamp>,
        /// With PostgreSQL: when a node made the store, by the server's clock. A dump keeps it.
        created: Option<Timestamp>,
    },
}

impl fmt::Display for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Empty => write!(f, "the database is empty"),
            Self::HalfLoaded { missing } => {
                let first = missing.first().map(String::as_str).unwrap_or_default();
                write!(f, "the database is half loaded: it lacks {}, such as {first}", counted(missing.len(), "part"))
            }
            Self::Loaded { records, newest_leaf, .. } => {
                write!(f, "the database has {} of yours, and ", counted(*records, "record"))?;
                match newest_leaf {
                    Some(at) => write!(f, "the newest entry of its access log is of {:.0}", at.to_jiff()),
                    None => write!(f, "its access log is empty"),
                }
            }
        }
    }
}

/// Counts the records. A PostgreSQL database is first compared with the schema of its version: `pg_restore` makes
/// indexes and keys last, so a load that broke off lacks some of them. A SQLite file must have a store.
///
/// # Errors
/// The database cannot be read.
#[boxed]
pub async fn contents(location: &StoreLocation) -> Result<Contents, StoreError> {
    match location {
        StoreLocation::File(path) => {
            let mut connection = read_only(path).await?;
            let figures = sqlx::query_as(FIGURES).fetch_one(&mut connection).await;
            connection.close().await?;
            Ok(loaded(figures?, None))
        }
        StoreLocation::Server(options) => {
            let mut connection = Reachability::new((**options).clone()).connect().await?;
            let found = of_server(&mut connection).await;
            close(connection).await;
            Ok(found?)
        }
    }
}

async fn of_server(connection: &mut PgConnection) -> sqlx::Result<Contents> {
    let parts = BTreeSet::from_iter(texts(connection, POSTGRES_PARTS).await?);
    if !parts.contains("the table _sqlx_migrations") {
        return Ok(Contents::Empty);
    }
    let applied = sqlx::query_as::<_, (Option<i64>, Option<i64>)>(MIGRATIONS).persistent(false);
    let (Some(version), Some(created_s)) = in_time(applied.fetch_one(&mut *connection)).await? else {
        return Ok(Contents::HalfLoaded { missing: vec!["the rows of _sqlx_migrations".to_owned()] });
    };
    let mut missing = expected_parts(version).await?;
    missing.retain(|part| !parts.contains(part));
    if missing.is_empty() {
        missing = texts(connection, MISSING_ROWS).await?;
    }
    if !missing.is_empty() {
        return Ok(Contents::HalfLoaded { missing });
    }
    let figures = in_time(sqlx::query_as(FIGURES).persistent(false).fetch_one(connection)).await?;
    Ok(loaded(figures, Timestamp::from_micros(created_s.saturating_mul(1_000_000))))
}

async fn texts(connection: &mut PgConnection, sql: &'static str) -> sqlx::Result<Vec<String>> {
    in_time(sqlx::query_scalar(sql).persistent(false).fetch_all(connection)).await
}

/// The names of the tables that a store of this version has.
pub(crate) async fn tables_of(version: i64) -> sqlx::Result<Vec<String>> {
    let parts = expected_parts(version).await?;
    let tables = parts.iter().filter_map(|part| part.strip_prefix("the table "));
    Ok(tables.chain(["_sqlx_migrations"]).map(str::to_owned).collect())
}

/// The migrations themselves say what a version has: they are applied to a database in memory.
async fn expected_parts(version: i64) -> sqlx::Result<Vec<String>> {
    let mut model = SqliteConnection::connect("sqlite::memory:").await?;
    let mut steps = migrations(Dialect::Sqlite);
    steps.retain(|step| step.version <= version);
    for step in steps {
        sqlx::Executor::execute(&mut model, sqlx::raw_sql(step.sql)).await?;
    }
    let parts = sqlx::query_scalar(SQLITE_PARTS).fetch_all(&mut model).await?;
    model.close().await?;
    Ok(parts)
}

fn loaded((records, leaf): Figures, created: Option<Timestamp>) -> Contents {
    let newest: Option<AccessRecord> = leaf.and_then(|bytes| canonical::from_slice(&bytes).ok());
    Contents::Loaded { records: records.unsigned_abs(), newest_leaf: newest.map(|record| record.at), created }
}

#[cfg(test)]
mod tests {
    use comity_testkit::{Need, need};

    use super::*;
    use crate::test_store::{TestStore, at};

    #[tokio::test]
    async fn records_are_counted_and_the_newest_leaf_is_dated() {
        let test = TestStore::with_drafts(2).await;
        for second in [1, 7] {
            test.store.access_log().append(AccessRecord::new(at(second), "test", "test")).await.unwrap();
        }
        let found = contents(&test.location).await.unwrap();
        let Contents::Loaded { records, newest_leaf, .. } = found else { panic!("{found:?}") };
        assert_eq!((records, newest_leaf), (2, Some(at(7))));
    }

    #[tokio::test]
    #[ignore = "needs PostgreSQL"]
    async fn whatever_a_load_has_left_out_is_named() {
        for (sql, missing) in [
            ("DROP INDEX copy_by_kind", "the index copy_by_kind"),
            ("ALTER TABLE tick DROP CONSTRAINT tick_pkey", "the primary key of tick"),
            (
                "ALTER TABLE record_version DROP CONSTRAINT record_version_record_fkey",
                "the reference from record_version to record",
            ),
            ("DELETE FROM access_leaf", "the rows of access_leaf"),
            ("DELETE FROM _sqlx_migrations", "the rows of _sqlx_migrations"),
        ] {
            let test = TestStore::at_server(Some(need(Need::Postgres))).await;
            test.store.access_log().append(AccessRecord::new(at(1), "test", "test")).await.unwrap();
            test.tamper(sql).await;
            assert_eq!(contents(&test.location).await.unwrap(), Contents::HalfLoaded { missing: vec![missing.into()] });
        }
    }
}
