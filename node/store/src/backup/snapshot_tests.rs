use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;

use sqlx::Connection as _;
use tempfile::TempDir;

use super::*;
use crate::test_store::{FEDERATION, TestStore, draft, member, open_copy, record};

async fn take(test: &TestStore, federation: Hex32, patience: Duration) -> Result<Snapshot, OpenError> {
    let (path, key_file) = (test.path(), test.key_file());
    let taken =
        tokio::task::spawn_blocking(move || Snapshot::take(&path, &key_file, member("FR"), federation, patience));
    taken.await.unwrap()
}

async fn saved(snapshot: Snapshot) -> TempDir {
    let saved = tokio::task::spawn_blocking(move || {
        let folder = tempfile::tempdir().unwrap();
        let create = |name| File::options().write(true).create_new(true).mode(0o600).open(folder.path().join(name));
        std::io::copy(&mut snapshot.content(), &mut create("store.db").unwrap()).unwrap();
        create("store.key").unwrap().write_all(snapshot.key()).unwrap();
        folder
    });
    saved.await.unwrap()
}

#[tokio::test]
async fn a_snapshot_keeps_its_state_and_key_while_the_store_is_written_on_sqlite() {
    let test = TestStore::with_drafts(3).await;
    let snapshot = take(&test, FEDERATION, comity_testkit::PATIENCE).await.unwrap();
    for n in 4..=20 {
        test.store.records().create(draft(n)).await.unwrap();
    }
    test.tamper("PRAGMA wal_checkpoint(PASSIVE)").await;
    // It replaces the key, and then reports the reader.
    assert!(matches!(test.store.rotate_key().await, Err(crate::RotationError::StillInLog)));
    let folder = saved(snapshot).await;
    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    assert!(copy.records().get(record("FR", 3)).await.unwrap().is_some());
    assert!(copy.records().get(record("FR", 4)).await.unwrap().is_none());
    test.store.rotate_key().await.unwrap();
}

#[tokio::test]
async fn a_snapshot_has_what_was_acknowledged_while_others_write_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    let (acknowledged, mut seen) = tokio::sync::watch::channel(1);
    let write = async {
        for n in 2..=100 {
            test.store.records().create(draft(n)).await.unwrap();
            acknowledged.send_replace(n);
        }
    };
    let back_up = async {
        let before = *seen.wait_for(|n| *n >= 10).await.unwrap();
        (before, take(&test, FEDERATION, comity_testkit::PATIENCE).await.unwrap())
    };
    let ((), (before, snapshot)) = tokio::join!(Box::pin(write), Box::pin(back_up));
    let folder = saved(snapshot).await;
    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    for n in 1..=before {
        assert!(copy.records().get(record("FR", n)).await.unwrap().is_some(), "{n}");
    }
}

#[tokio::test]
async fn no_snapshot_is_taken_of_a_busy_or_foreign_store_or_without_its_key_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    let patience = comity_testkit::PATIENCE;
    assert!(matches!(take(&test, Hex32([8; 32]), patience).await, Err(OpenError::OtherFederation { .. })));
    let reader = test.outside_reader().await;
    test.store.records().create(draft(2)).await.unwrap();
    assert!(matches!(take(&test, FEDERATION, Duration::from_millis(300)).await, Err(OpenError::Busy { .. })));
    reader.close().await.unwrap();
    std::fs::write(test.key_file().path(), format!("comity-store-key/1\n{}\n", "ab".repeat(32))).unwrap();
    assert!(matches!(take(&test, FEDERATION, patience).await, Err(OpenError::Key(KeyFileError::Other { .. }))));
    test.store.records().create(draft(3)).await.unwrap();
}

#[tokio::test]
async fn each_zeroed_page_of_a_table_is_found_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    test.tamper("CREATE TABLE long AS SELECT randomblob(10000) AS value").await;
    test.store.close().await;
    let (path, key_file) = (test.path(), test.key_file());
    let mut connection = SqliteConnectOptions::new().filename(&path).connect().await.unwrap();
    let pages = sqlx::query_as("SELECT pageno, pgsize FROM dbstat WHERE name = 'long'").fetch_all(&mut connection);
    let pages: Vec<(u32, u32)> = pages.await.unwrap();
    connection.close().await.unwrap();
    assert!(pages.len() > 1);
    let checked = tokio::task::spawn_blocking(move || {
        let take = || Snapshot::take(&path, &key_file, member("FR"), FEDERATION, comity_testkit::PATIENCE).unwrap();
        assert_eq!(take().first_damage().unwrap(), None);
        let whole = std::fs::read(&path).unwrap();
        for (number, size) in pages {
            let mut damaged = whole.clone();
            damaged[((number - 1) * size) as usize..][..size as usize].fill(0);
            std::fs::write(&path, damaged).unwrap();
            assert!(!matches!(take().first_damage(), Ok(None)), "page {number}");
        }
    });
    checked.await.unwrap();
}

#[tokio::test]
#[ignore = "slow"]
async fn opening_waits_for_a_snapshot_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    let snapshot = take(&test, FEDERATION, comity_testkit::PATIENCE).await.unwrap();
    test.store.records().create(draft(2)).await.unwrap();
    let ends = async {
        tokio::time::sleep(crate::database::BUSY_TIMEOUT + Duration::from_secs(2)).await;
        saved(snapshot).await
    };
    let path = test.path();
    tokio::join!(crate::database::Database::open_file(&path), ends).0.unwrap();
}
