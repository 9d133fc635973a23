//! A separate store for each test, and sample data.
//!
//! It uses SQLite in a temporary folder. With `COMITY_TEST_STORE=postgres` it uses a new schema in the PostgreSQL database that
//! `COMITY_TEST_POSTGRES` names. `the_same_suite_on_postgres` runs the tests of this crate again in this way,
//! except those that are about one database only. Their names end in `_on_sqlite` or `_on_postgres`.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};

use comity_core::records::document::Document;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_testkit::{Need, need};
use sqlx::postgres::PgConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, PgConnection, SqliteConnection};
use tempfile::TempDir;

use crate::encryption::seal::KeyFile;
use crate::open_error::OpenError;
use crate::records::{NewRecord, NewShare, Revision, StoredShare};
use crate::{NationalStore, StoreLocation};

pub(crate) const FEDERATION: Hex32 = Hex32([7; 32]);

/// The folder is deleted when this is dropped.
pub(crate) struct TestStore {
    pub(crate) store: NationalStore,
    pub(crate) location: StoreLocation,
    folder: TempDir,
}

/// The URL of PostgreSQL, if this run uses it.
fn server() -> Option<String> {
    let is_wanted = std::env::var("COMITY_TEST_STORE").as_deref() == Ok("postgres");
    is_wanted.then(|| std::env::var("COMITY_TEST_POSTGRES").expect("COMITY_TEST_POSTGRES names a database"))
}

impl TestStore {
    pub(crate) async fn new() -> Self {
        Self::at_server(server()).await
    }

    /// A store in the PostgreSQL database with this URL, or else in a file.
    pub(crate) async fn at_server(url: Option<String>) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let location = match url {
            None => StoreLocation::File(folder.path().join("store.db")),
            Some(url) => {
                static NUMBER: AtomicU32 = AtomicU32::new(0);
                let options: PgConnectOptions = url.parse().expect("COMITY_TEST_POSTGRES is a postgres:// URL");
                let number = NUMBER.fetch_add(1, Ordering::Relaxed);
                let name = format!("test_{}_{number}", std::process::id());
                let mut connection = options.connect().await.unwrap();
                for sql in [format!("DROP SCHEMA IF EXISTS {name} CASCADE"), format!("CREATE SCHEMA {name}")] {
                    sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
                }
                connection.close().await.unwrap();
                StoreLocation::Server(Box::new(options.options([("search_path", name)])))
            }
        };
        let store = open(&location, &folder, FEDERATION).await.unwrap();
        Self { store, location, folder }
    }

    /// A store with the drafts `FR-P-…1` to `FR-P-…n`.
    pub(crate) async fn with_drafts(n: u8) -> Self {
        let test = Self::new().await;
        for n in 1..=n {
            test.store.records().create(draft(n)).await.unwrap();
        }
        test
    }

    /// Another handle on the same store.
    pub(crate) async fn open_again(&self, federation: Hex32) -> Result<NationalStore, OpenError> {
        open(&self.location, &self.folder, federation).await
    }

    pub(crate) async fn share(&self, of: u8, version_of: u8, parties: &[&str]) {
        let parties = parties.iter().map(|party| member(party)).collect();
        let records = vec![(record("FR", of), version(version_of))];
        let new = NewShare { records, parties, terms: StoredShare::PLAIN, at: at(2) };
        self.store.records().share(new).await.unwrap();
    }

    /// Evidence about a record. It is shared.
    pub(crate) async fn evidence_on(&self, target: RecordId, parties: &[&str]) -> RecordId {
        let text =
            format!(r#"{{"title":"A tape","marking":{{"tier":"secret"}},"material":"audio","links":["{target}"]}}"#);
        let id = RecordId::new(member("FR"), RecordKind::Evidence, [1; 10]);
        let document = Document::from_json(id.kind(), text.as_bytes()).unwrap();
        self.store.records().create(NewRecord { id, document, ..draft(1) }).await.unwrap();
        let parties = parties.iter().map(|party| member(party)).collect();
        let new = NewShare { records: vec![(id, version(1))], parties, terms: StoredShare::PLAIN, at: at(2) };
        self.store.records().share(new).await.unwrap();
        id
    }

    pub(crate) fn is_on_sqlite(&self) -> bool {
        matches!(self.location, StoreLocation::File(_))
    }

    pub(crate) fn path(&self) -> PathBuf {
        self.folder.path().join("store.db")
    }

    pub(crate) fn key_file(&self) -> KeyFile {
        key_file(&self.folder)
    }

    pub(crate) fn erasures(&self) -> PathBuf {
        self.folder.path().join("erasures")
    }

    pub(crate) async fn reopen(self) -> Self {
        self.store.close().await;
        let Self { store, location, folder } = self;
        drop(store);
        let store = open(&location, &folder, FEDERATION).await.unwrap();
        Self { store, location, folder }
    }

    /// The files after a crash at this moment: the database with its write-ahead log, and the key.
    pub(crate) fn crash_copy(&self) -> (TempDir, PathBuf) {
        self.copy_of(&["store.db", "store.db-wal", "store.key"])
    }

    /// The database of a store that was closed, and the key.
    pub(crate) fn closed_copy(&self) -> (TempDir, PathBuf) {
        self.copy_of(&["store.db", "store.key"])
    }

    fn copy_of(&self, names: &[&str]) -> (TempDir, PathBuf) {
        let folder = tempfile::tempdir().unwrap();
        for name in names {
            std::fs::copy(self.folder.path().join(name), folder.path().join(name)).unwrap();
        }
        let path = folder.path().join("store.db");
        (folder, path)
    }

    /// Another program that reads the SQLite file in one long transaction.
    pub(crate) async fn outside_reader(&self) -> SqliteConnection {
        let mut reader = SqliteConnection::connect(&format!("sqlite://{}", self.path().display())).await.unwrap();
        sqlx::raw_sql("BEGIN; SELECT COUNT(*) FROM copy").execute(&mut reader).await.unwrap();
        reader
    }

    /// Whether the SQLite file or its write-ahead log contains these bytes.
    pub(crate) fn files_have(&self, bytes: &[u8]) -> bool {
        let files = ["store.db", "store.db-wal"].map(|name| std::fs::read(self.folder.path().join(name)).unwrap());
        files.iter().any(|file| file.windows(bytes.len()).any(|window| window == bytes))
    }

    /// A connection to the store's PostgreSQL database, as a node has one.
    pub(crate) async fn session_of_a_node(&self) -> PgConnection {
        let StoreLocation::Server(options) = &self.location else { panic!("the store is a file") };
        options.clone().application_name("comity-node").connect().await.unwrap()
    }

    /// Changes the database directly, as an administrator could.
    pub(crate) async fn tamper(&self, sql: &'static str) {
        match &self.location {
            StoreLocation::File(path) => {
                let mut shell = SqliteConnection::connect(&format!("sqlite://{}", path.display())).await.unwrap();
                sqlx::raw_sql(sql).execute(&mut shell).await.unwrap();
                shell.close().await.unwrap();
            }
            StoreLocation::Server(options) => {
                let mut shell = options.connect().await.unwrap();
                sqlx::raw_sql(sql).execute(&mut shell).await.unwrap();
                shell.close().await.unwrap();
            }
        }
    }
}

fn key_file(folder: &TempDir) -> KeyFile {
    KeyFile::at(folder.path().join("store.key"))
}

async fn open(location: &StoreLocation, folder: &TempDir, federation: Hex32) -> Result<NationalStore, OpenError> {
    let erasures = folder.path().join("erasures");
    NationalStore::open(location, key_file(folder), erasures, member("FR"), federation).await
}

/// Opens a copy from [`TestStore::crash_copy`] or [`TestStore::closed_copy`].
pub(crate) async fn open_copy(folder: &TempDir, of: MemberId, federation: Hex32) -> Result<NationalStore, OpenError> {
    let location = StoreLocation::File(folder.path().join("store.db"));
    NationalStore::open(&location, key_file(folder), folder.path().join("erasures"), of, federation).await
}

pub(crate) fn member(code: &str) -> MemberId {
    code.parse().unwrap()
}

pub(crate) fn person(role: &str, name: &str) -> SpiffeId {
    format!("spiffe://fr.comity.example/{role}/{name}").parse().unwrap()
}

pub(crate) fn at(second: i64) -> Timestamp {
    Timestamp::from_micros(1_800_000_000_000_000 + second * 1_000_000).unwrap()
}

pub(crate) fn record(of: &str, n: u8) -> RecordId {
    RecordId::new(member(of), RecordKind::Proposal, [n; 10])
}

pub(crate) fn version(n: u8) -> VersionId {
    VersionId::new([n; 16])
}

pub(crate) fn proposal(title: &str) -> Document {
    let text = format!(
        r#"{{"title":"{title}","marking":{{"tier":"confidential","releasable_to":["DE","CA"]}},
        "subject":{{"kind":"person","names":[{{"full":"DOE, Ada","kind":"primary"}}]}},"statement_of_case":"The case."}}"#
    );
    Document::from_json(RecordKind::Proposal, text.as_bytes()).unwrap()
}

pub(crate) fn draft(n: u8) -> NewRecord {
    NewRecord {
        id: record("FR", n),
        version: version(n),
        document: proposal("A title"),
        author: person("operator", "desk-7"),
        at: at(i64::from(n)),
        salts: [Hex32([n; 32]), Hex32([n.wrapping_add(1); 32])],
        request_id: None,
    }
}

pub(crate) fn revision(n: u8, title: &str) -> Revision {
    Revision {
        version: version(n),
        document: proposal(title),
        author: person("operator", "desk-8"),
        at: at(i64::from(n)),
        salts: [Hex32([n; 32]), Hex32([n.wrapping_add(1); 32])],
    }
}

/// Runs the tests that are about both databases again with PostgreSQL.
#[test]
#[ignore = "slow; needs PostgreSQL"]
fn the_same_suite_on_postgres() {
    need(Need::Postgres);
    let suite = std::process::Command::new(std::env::current_exe().unwrap())
        .env("COMITY_TEST_STORE", "postgres")
        // Each store has its own connections, and a server allows a hundred.
        .args(["--test-threads=4", "--include-ignored", "--skip", "_on_sqlite", "--skip", "_on_postgres"])
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&suite.stdout);
    assert!(suite.status.success(), "{said}");
    let passed = said.lines().rev().find(|line| line.starts_with("test result")).unwrap_or_default();
    assert!(passed.contains(" passed;") && !passed.contains(" 0 passed;"), "{said}");
    println!("on PostgreSQL: {passed}");
}
