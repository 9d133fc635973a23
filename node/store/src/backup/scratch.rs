//! An empty PostgreSQL database into which a backup is loaded for a rehearsal.
//!
//! INVARIANT: nothing is deleted but what this user has made after the table that marks a rehearsal. That table is made
//! only in a database without tables, and deleted last. So the next rehearsal can delete what a killed one has left,
//! unless somebody has added a table. A node that opens such a database removes the mark.

use sqlx::postgres::PgConnectOptions;
use sqlx::{AssertSqlSafe, PgConnection};

use crate::backup::contents::tables_of;
use crate::backup::dump_scope::quote_identifier;
use crate::boxed::boxed;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close};
use crate::database::schema::{LAST_WITHOUT_SHARE, SCHEMA_VERSION};
use crate::database::sql::{Connection, query};
use crate::error::StoreError;

/// A lock of this kind belongs to one database. The number is "comity" in ASCII.
const TRY_LOCK: &str = "SELECT pg_try_advisory_lock(109330311443577)";
const MARK: &str = "CREATE TABLE comity_rehearsal ()";

const IS_MARKED: &str = "SELECT to_regclass('comity_rehearsal') IS NOT NULL";

/// Selects the database's tables, without those that belong to an extension.
const TABLES: &str = "SELECT CAST(c.relname AS TEXT) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname !~ '^(pg_|information_schema$)'
    AND c.relname <> 'comity_rehearsal' AND NOT EXISTS (SELECT 1 FROM pg_depend d
        WHERE d.classid = CAST('pg_class' AS regclass) AND d.objid = c.oid AND d.deptype = 'e')";

/// Deletes the mark of a rehearsal, unless one is running, which holds the lock.
const UNMARK: &str = "DO $$ DECLARE mark regclass; BEGIN
    FOR mark IN SELECT oid FROM pg_class WHERE relname = 'comity_rehearsal' AND relkind = 'r' LOOP
        IF pg_try_advisory_xact_lock(109330311443577) THEN EXECUTE 'DROP TABLE ' || mark; END IF;
    END LOOP; END $$";

const HAS_NODE: &str = "SELECT EXISTS (SELECT 1 FROM pg_stat_activity
    WHERE datname = current_database() AND application_name = 'comity-node' AND pid <> pg_backend_pid())";

/// The statements that delete what this user has made since the mark. PostgreSQL numbers its objects in order.
const DELETIONS: &str = "WITH made (position, oid, owner, kind, name) AS (
        SELECT 1, oid, extowner, 'EXTENSION', quote_ident(extname) FROM pg_extension
        UNION ALL SELECT 2, oid, nspowner, 'SCHEMA', quote_ident(nspname) FROM pg_namespace WHERE nspname !~ '^pg_'
        UNION ALL SELECT 3, oid, relowner,
            CASE relkind WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED VIEW' WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END,
            CAST(CAST(oid AS regclass) AS TEXT) FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'S')
        UNION ALL SELECT 4, oid, typowner, 'TYPE', format_type(oid, NULL) FROM pg_type WHERE typtype IN ('d', 'e')
        UNION ALL SELECT 5, oid, proowner, 'ROUTINE', CAST(CAST(oid AS regprocedure) AS TEXT) FROM pg_proc)
    SELECT 'DROP ' || kind || ' IF EXISTS ' || name || ' CASCADE' FROM made
    WHERE oid > CAST(to_regclass('comity_rehearsal') AS oid) AND pg_get_userbyid(owner) = current_user
    ORDER BY position, oid";

/// The schema of a loaded store, unless the connection finds it by itself.
const OTHER_SCHEMA: &str =
    "SELECT CAST(n.nspname AS TEXT) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relname = 'store_identity' AND to_regclass('store_identity') IS NULL";

/// A database that one rehearsal has to itself.
pub struct ScratchDatabase {
    options: PgConnectOptions,
    /// It holds the lock.
    connection: PgConnection,
}

/// Why a database cannot be used for a rehearsal.
#[derive(Debug, thiserror::Error)]
pub enum ScratchError {
    #[error("it is the node's own database: make an empty one with CREATE DATABASE, and name that")]
    OwnDatabase,
    #[error("it has tables: make an empty one with CREATE DATABASE, and name that")]
    NotEmpty,
    #[error("a node or another rehearsal uses it: name another one, or wait until that rehearsal has ended")]
    InUse,
    #[error("it must exist and belong to the user in the URL, and its server must run")]
    Unusable(#[from] StoreError),
}

impl From<sqlx::Error> for ScratchError {
    fn from(error: sqlx::Error) -> Self {
        Self::Unusable(error.into())
    }
}

impl ScratchDatabase {
    /// Takes an empty database, after deleting what a killed rehearsal has left there. `own` is the node's store.
    ///
    /// # Errors
    /// It is the node's own, has other tables, is in use, or cannot be used.
    #[boxed]
    pub async fn take(url: &StoreLocation, own: Option<&StoreLocation>) -> Result<Self, ScratchError> {
        let StoreLocation::Server(options) = url else { return Err(ScratchError::OwnDatabase) };
        let mut connection = Reachability::new((**options).clone()).connect().await?;
        if !ask(&mut connection, TRY_LOCK).await? {
            return Err(ScratchError::InUse);
        }
        if let Some(StoreLocation::Server(own)) = own
            && is_locked_database(own, options).await
        {
            return Err(ScratchError::OwnDatabase);
        }
        let tables: Vec<String> = sqlx::query_scalar(TABLES).fetch_all(&mut connection).await?;
        let is_marked = ask(&mut connection, IS_MARKED).await?;
        let mut left_by_load = Vec::new();
        if is_marked {
            // The dump of an older backup has tables that a migration has dropped since.
            left_by_load = [tables_of(SCHEMA_VERSION).await?, tables_of(LAST_WITHOUT_SHARE).await?].concat();
        }
        if tables.iter().any(|table| !left_by_load.contains(table)) {
            return Err(ScratchError::NotEmpty);
        }
        if is_marked {
            if ask(&mut connection, HAS_NODE).await? {
                return Err(ScratchError::InUse);
            }
            delete_since_mark(&mut connection).await?;
        }
        sqlx::raw_sql(MARK).execute(&mut connection).await?;
        Ok(Self { options: (**options).clone(), connection })
    }

    /// Where the store is, once its dump is loaded.
    ///
    /// # Errors
    /// The database cannot be read.
    #[boxed]
    pub async fn store(&mut self) -> Result<StoreLocation, ScratchError> {
        let schema: Option<String> = sqlx::query_scalar(OTHER_SCHEMA).fetch_optional(&mut self.connection).await?;
        // A space would end the option.
        let path = schema.map(|schema| ("search_path", quote_identifier(&schema).replace(' ', "\\ ")));
        let options = path.into_iter().fold(self.options.clone(), |options, path| options.options([path]));
        Ok(StoreLocation::Server(Box::new(options)))
    }

    /// Deletes all that was loaded.
    ///
    /// # Errors
    /// The database failed. The next rehearsal deletes it then.
    #[boxed]
    pub async fn empty(mut self) -> Result<(), ScratchError> {
        let deleted = delete_since_mark(&mut self.connection).await;
        close(self.connection).await;
        Ok(deleted?)
    }
}

/// Removes the mark that a killed rehearsal has left in a database which is now a node's, so that no rehearsal empties it.
pub(crate) async fn unmark(connection: &mut Connection) -> Result<(), StoreError> {
    query(UNMARK).execute(connection).await.map(drop)
}

/// Whether `own` leads to the database whose lock the caller holds. One database can have many addresses.
async fn is_locked_database(own: &PgConnectOptions, locked: &PgConnectOptions) -> bool {
    fn address(it: &PgConnectOptions) -> impl PartialEq {
        (it.get_host(), it.get_socket(), it.get_port(), it.get_database().unwrap_or(it.get_username()))
    }
    if address(own) == address(locked) {
        return true;
    }
    let Ok(mut connection) = Reachability::new(own.clone()).connect().await else { return false };
    let got_lock = ask(&mut connection, TRY_LOCK).await;
    close(connection).await;
    got_lock.is_ok_and(|got_lock| !got_lock)
}

async fn delete_since_mark(connection: &mut PgConnection) -> sqlx::Result<()> {
    let mut statements: Vec<String> = sqlx::query_scalar(DELETIONS).fetch_all(&mut *connection).await?;
    statements.push("DROP TABLE comity_rehearsal".to_owned());
    // Statements that are sent together are one transaction.
    sqlx::raw_sql(AssertSqlSafe(statements.join(";"))).execute(connection).await.map(drop)
}

async fn ask(connection: &mut PgConnection, question: &'static str) -> sqlx::Result<bool> {
    sqlx::query_scalar(question).persistent(false).fetch_one(connection).await
}

#[cfg(test)]
mod tests {
    use comity_testkit::{Need, need};
    use sqlx::ConnectOptions as _;

    use super::*;
    use crate::test_store::{FEDERATION, member};
    use crate::{KeyFile, NationalStore};

    async fn run(options: &PgConnectOptions, sql: String) {
        sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut options.connect().await.unwrap()).await.unwrap();
    }

    #[tokio::test]
    #[ignore = "needs PostgreSQL"]
    async fn what_a_killed_rehearsal_has_left_stays_if_anybody_has_used_the_database_since_on_postgres() {
        let server: PgConnectOptions = need(Need::Postgres).parse().unwrap();
        let name = format!("killed_{}", std::process::id());
        run(&server, format!("CREATE DATABASE {name}")).await;
        let options = server.clone().database(&name);
        let location = StoreLocation::Server(Box::new(options.clone()));
        let is_refused = async || matches!(ScratchDatabase::take(&location, None).await, Err(ScratchError::NotEmpty));
        run(&options, format!("{MARK}; CREATE TABLE notes (text TEXT)")).await;
        assert!(is_refused().await);

        // This waits until the server has ended the session that had the lock.
        run(&options, format!("DROP TABLE notes; {}", TRY_LOCK.replace("try_advisory", "advisory_xact"))).await;
        let folder = tempfile::tempdir().unwrap();
        let key = KeyFile::at(folder.path().join("store.key"));
        let opened = NationalStore::open(&location, key, folder.path().join("erasures"), member("FR"), FEDERATION);
        opened.await.unwrap().close().await;
        assert!(is_refused().await);
        run(&server, format!("DROP DATABASE {name} WITH (FORCE)")).await;
    }
}
