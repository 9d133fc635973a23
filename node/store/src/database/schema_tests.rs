use std::path::PathBuf;
use std::process::Command;

use comity_core::Timestamp;
use comity_core::audit::access::AccessRecord;
use comity_testkit::{Need, need};
use tempfile::TempDir;

use super::*;
use crate::database::Database;
use crate::database::lock::create_private;
use crate::test_store::{TestStore, at, record};

/// The version of the last release.
const RELEASED: i64 = 7;
const LEAF: &str = "INSERT INTO access_leaf (salt, record, annex) VALUES (x'01', x'02', x'')";

/// A store as the last release left it, with one leaf.
struct OldStore {
    writer: Connection,
    database: Database,
    copy: MigrationCopy,
    folder: TempDir,
}

impl OldStore {
    async fn at(folder: TempDir) -> Self {
        let path = folder.path().join("store.db");
        create_private(&path).unwrap();
        let database = Database::open_file(&path).await.unwrap();
        let mut writer = database.writer().await.unwrap();
        apply(&mut writer, RELEASED).await.unwrap();
        query(LEAF).execute(&mut writer).await.unwrap();
        Self { copy: MigrationCopy::of(&mut writer).await.unwrap(), writer, database, folder }
    }

    async fn new() -> Self {
        Self::at(tempfile::tempdir().unwrap()).await
    }

    async fn run(&mut self, sql: &'static str) {
        query(sql).execute(&mut self.writer).await.unwrap();
    }

    fn copies(&self) -> Vec<PathBuf> {
        let paths = std::fs::read_dir(self.folder.path()).unwrap().map(|entry| entry.unwrap().path());
        paths.filter(|path| path.to_string_lossy().contains("before-migration")).collect()
    }

    async fn migrates(&mut self) {
        migrate(&mut self.writer).await.unwrap();
        assert_eq!(version(&mut self.writer).await.unwrap(), SCHEMA_VERSION);
        assert_eq!(self.copies(), Vec::<PathBuf>::new());
    }
}

#[test]
fn the_schema_version_is_that_of_the_last_migration_on_sqlite() {
    assert_eq!(migrations(Dialect::Sqlite).last().unwrap().version, SCHEMA_VERSION);
}

#[tokio::test]
async fn a_migration_continues_after_a_crash_at_any_step_and_leaves_no_copy_on_sqlite() {
    let mut store = OldStore::new().await;
    std::fs::write(store.folder.path().join("store.db.before-migration.new"), "half").unwrap();
    store.migrates().await;
    for reached in [RELEASED, RELEASED + 1, SCHEMA_VERSION] {
        let mut store = OldStore::new().await;
        store.copy.make(&mut store.writer).await.unwrap();
        apply(&mut store.writer, reached).await.unwrap();
        if reached == RELEASED {
            // The older program has run again.
            store.run(LEAF).await;
        }
        store.migrates().await;
    }
}

#[tokio::test]
async fn the_copy_stays_if_a_migration_fails_halfway_or_loses_rows_on_sqlite() {
    use std::os::unix::fs::PermissionsExt as _;
    let mut store = OldStore::new().await;
    store.run("CREATE TABLE party_group (name TEXT)").await;
    let error = migrate(&mut store.writer).await.unwrap_err();
    assert!(matches!(error, OpenError::MigrationFailed { .. }), "{error}");
    assert_eq!(store.copy.text(VERSION, "version").await.unwrap(), RELEASED.to_string());
    assert_eq!(store.copy.path().metadata().unwrap().permissions().mode() & 0o777, 0o600);
    store.run("DROP TABLE party_group").await;
    store.run(LEAF).await;
    let error = migrate(&mut store.writer).await.unwrap_err().to_string();
    assert!(error.contains("2 log entries") && error.contains("store.db.before-migration"), "{error}");
    assert!(store.copy.exists());
}

#[tokio::test]
async fn the_copy_stays_if_the_store_was_moved_away_on_sqlite() {
    let mut store = OldStore::new().await;
    store.copy.make(&mut store.writer).await.unwrap();
    let path = store.folder.path().join("empty.db");
    let copy = store.folder.path().join("empty.db.before-migration");
    std::fs::rename(store.copy.path(), &copy).unwrap();
    create_private(&path).unwrap();
    let empty = Database::open_file(&path).await.unwrap();
    let mut writer = empty.writer().await.unwrap();
    assert!(matches!(migrate(&mut writer).await, Err(OpenError::MigrationUnsound { .. })));
    assert!(copy.exists());
}

#[tokio::test]
async fn an_upgrade_finds_the_waiting_approvals_that_are_older_than_a_decision_on_a_share_on_sqlite() {
    let mut store = OldStore::new().await;
    apply(&mut store.writer, 21).await.unwrap();
    for sql in [
        "PRAGMA foreign_keys = OFF",
        "INSERT INTO approval (id, position, kind, state, author, seal_key, payload, summary, resource, created_at,
             expires_at)
         VALUES ('a', 1, 'share', 'pending', '', x'', x'', x'', '', 10, 99),
                ('b', 2, 'share', 'pending', '', x'', x'', x'', '', 20, 99)",
        "INSERT INTO record_share (record, party, at) VALUES ('1', 'DE', 5), ('2', 'DE', 15), ('3', 'DE', 25)",
        "INSERT INTO share_taken_back (record, party) VALUES ('4', 'DE')",
    ] {
        store.run(sql).await;
    }
    apply(&mut store.writer, 23).await.unwrap();
    let select = "SELECT record, newest_approval FROM record_share
                  UNION SELECT record, newest_approval FROM share_taken_back ORDER BY record";
    let rows = query(select).fetch_all(&mut store.writer).await.unwrap();
    let found: Vec<i64> = rows.iter().map(|row| row.get("newest_approval").unwrap()).collect();
    assert_eq!(found, [0, 1, 2, 2]);
}

/// Unmounts when it is dropped.
struct SmallDisk(PathBuf);

impl Drop for SmallDisk {
    fn drop(&mut self) {
        Command::new("umount").arg("--lazy").arg(&self.0).status().ok();
    }
}

#[tokio::test]
#[ignore = "needs root, to mount"]
async fn without_room_for_the_copy_nothing_is_migrated_on_sqlite() {
    need(Need::Mount);
    let folder = tempfile::tempdir().unwrap();
    let mount = |options: &str| {
        assert!(
            Command::new("mount")
                .args(["-t", "tmpfs", "-o", options, "tmpfs"])
                .arg(folder.path())
                .status()
                .unwrap()
                .success()
        );
    };
    mount("size=6m");
    let _disk = SmallDisk(folder.path().to_owned());
    let mut store = OldStore::at(tempfile::tempdir_in(folder.path()).unwrap()).await;
    assert!(matches!(migrate(&mut store.writer).await, Err(OpenError::NoRoomToMigrate { .. })));
    assert_eq!((version(&mut store.writer).await.unwrap(), store.copies()), (RELEASED, Vec::new()));
    mount("remount,size=32m");
    store.migrates().await;
    drop(store.writer);
    store.database.close().await;
}

/// 0.6.0 has heard that DE has an unknown version of the first record, and CA the present one of the second.
#[tokio::test]
async fn a_party_that_reported_a_lost_version_to_an_earlier_program_is_asked_again_on_sqlite() {
    let mut store = OldStore::new().await;
    apply(&mut store.writer, 21).await.unwrap();
    for sql in [
        "INSERT INTO marking (id, text) VALUES (1, '')",
        "INSERT INTO record (id, kind, state, version, marking, author, seal_key, written_at, created_at, updated_at)
         VALUES ('first', 'proposal', 'shared', 'v1', 1, '', x'01', 1, 1, 1),
                ('second', 'proposal', 'shared', 'v1', 1, '', x'01', 1, 1, 1)",
        "INSERT INTO record_version (record, version, ordinal, document, views, author, at)
         SELECT id, version, 1, x'', x'', '', 1 FROM record",
        "INSERT INTO outbox_party (party, last_number, last_ticket) VALUES ('DE', 9, 0), ('CA', 9, 0)",
        "INSERT INTO outbox_taken_up (party, number, page_cursor, answered_at) SELECT party, 9, x'', 5 FROM outbox_party",
        "INSERT INTO outbox_item (party, number, record, version, level, at)
         VALUES ('DE', 1, 'first', 'v2', 'read', 1), ('CA', 1, 'second', 'v1', 'read', 1)",
    ] {
        store.run(sql).await;
    }
    store.migrates().await;
    for (select, expected) in [
        ("SELECT id FROM record WHERE in_doubt = 1", "first"),
        ("SELECT record || party || reported_version AS id FROM share", "firstDEv2"),
        ("SELECT party AS id FROM outbox_taken_up WHERE answered_at IS NULL", "DE"),
    ] {
        let rows = query(select).fetch_all(&mut store.writer).await.unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| columns::text(row, "id").unwrap())), [expected]);
    }
}

#[tokio::test]
async fn a_taking_back_that_a_migration_has_dated_gets_the_time_of_the_newest_leaf() {
    let test = TestStore::with_drafts(3).await;
    let leaf = Timestamp::from_micros(at(10).as_micros() + 123_456).unwrap();
    for time in [at(4), leaf] {
        test.store.access_log().append(AccessRecord::new(time, "test", "test")).await.unwrap();
    }
    test.tamper("CREATE TABLE share_taken_back (party TEXT, record TEXT, at BIGINT)").await;
    let database = &test.store.eraser().database;
    let dated_by_people = at(20).as_micros() + 1;
    for (of, time) in [(1, at(5).as_micros()), (2, at(99).as_micros()), (3, dated_by_people)] {
        let insert = query("INSERT INTO share_taken_back (party, record, at) VALUES ('DE', $1, $2)");
        insert
            .bind(record("FR", of).to_string())
            .bind(time)
            .execute(&mut database.writer().await.unwrap())
            .await
            .unwrap();
    }
    let step = migrations(database.dialect()).into_iter().find(|step| step.version == 25).unwrap();
    test.tamper(step.sql.as_str().to_owned().leak()).await;

    let select = query("SELECT at FROM share_taken_back ORDER BY at");
    let rows = select.fetch_all(&mut database.read().await.unwrap()).await.unwrap();
    let times = Vec::from_iter(rows.iter().map(|row| row.get::<i64>("at").unwrap()));
    assert_eq!([times[0], times[2]], [at(5).as_micros(), dated_by_people]);
    assert!((0..=1_500).contains(&(times[1] - leaf.as_micros())), "{times:?}");
}

#[tokio::test]
async fn the_four_tables_of_a_share_become_one_row_in_which_a_taking_back_wins_on_sqlite() {
    let mut store = OldStore::new().await;
    apply(&mut store.writer, LAST_WITHOUT_SHARE).await.unwrap();
    for sql in [
        "INSERT INTO marking (id, text) VALUES (1, '')",
        "INSERT INTO record (id, kind, state, version, marking, author, seal_key, written_at, created_at, updated_at)
         VALUES ('r', 'proposal', 'shared', 'v1', 1, '', x'01', 1, 1, 1)",
        "INSERT INTO record_share (record, party, at, ends_at, newest_approval, lost_take_back, before_expulsion)
         VALUES ('r', 'AU', 5, 9, 3, 1, 1), ('r', 'CA', 5, 9, 3, 0, 0)",
        "INSERT INTO share_taken_back (record, party, at, newest_approval, blind) VALUES ('r', 'CA', 0, 4, 1)",
        "INSERT INTO outbox_withheld (record, party) VALUES ('r', 'AU'), ('r', 'DE')",
        "INSERT INTO lost_copy (record, party, version, ends_at, granted, is_ended_by_policy)
         VALUES ('r', 'AU', 'v1', 7, 1, 1), ('r', 'GB', 'v2', NULL, 0, 0)",
    ] {
        store.run(sql).await;
    }
    store.migrates().await;
    let select = "SELECT json_array(party, decision, at, newest_approval, ends_at, lost_take_back,
        before_expulsion, blind, is_paused, reported_version, reported_ends_at, reported_granted, is_ended_by_policy)
        AS row FROM share ORDER BY party";
    let rows = query(select).fetch_all(&mut store.writer).await.unwrap();
    assert_eq!(
        Vec::from_iter(rows.iter().map(|row| columns::text(row, "row").unwrap())),
        [
            r#"["AU","shared",5,3,9,1,1,0,1,"v1",7,1,1]"#,
            r#"["CA","taken_back",null,4,null,0,0,1,0,null,null,0,0]"#,
            r#"["DE","none",null,0,null,0,0,0,1,null,null,0,0]"#,
            r#"["GB","none",null,0,null,0,0,0,0,"v2",null,0,0]"#,
        ]
    );
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn migrations_that_lose_a_leaf_are_undone_together_on_postgres() {
    let test = TestStore::at_server(Some(need(Need::Postgres))).await;
    test.store.access_log().append(AccessRecord::new(at(1), "a test", "GetProposal")).await.unwrap();
    let step = |version, sql: &'static str| {
        Migration::new(version, "a test".into(), MigrationType::Simple, sql.into_sql_str(), false)
    };
    let mut steps = migrations(Dialect::Postgres);
    steps.push(step(SCHEMA_VERSION + 1, "CREATE TABLE harmless (n BIGINT)"));
    steps.push(step(SCHEMA_VERSION + 2, "DELETE FROM access_leaf"));
    let mut session = test.session_of_a_node().await;
    let before = counts(&mut session).await.unwrap();

    let migrated = in_one_transaction(&mut session, Migrator::with_migrations(steps), true, SCHEMA_VERSION + 2).await;
    assert!(matches!(migrated, Err(OpenError::MigrationUndone { .. })), "{migrated:?}");
    assert_eq!(counts(&mut session).await.unwrap(), before);
    assert!(sqlx::raw_sql("SELECT * FROM harmless").execute(&mut session).await.is_err());
}
