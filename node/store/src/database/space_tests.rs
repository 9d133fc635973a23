use std::os::unix::fs::PermissionsExt as _;

use comity_core::audit::access::AccessRecord;

use crate::test_store::{TestStore, at, record};

const FILL: &str = "INSERT INTO store_note (name, value) VALUES ('large', hex(zeroblob(4000000)))";
const EMPTY: &str = "DELETE FROM store_note WHERE name = 'large'";

fn file_bytes(test: &TestStore) -> u64 {
    test.path().metadata().unwrap().len()
}

/// A store with a draft and a leaf, in a file as 0.2.0 made it.
async fn closed_old_store() -> TestStore {
    let test = TestStore::with_drafts(1).await;
    test.store.access_log().append(AccessRecord::new(at(1), "a test", "GetProposal")).await.unwrap();
    test.store.close().await;
    test.tamper("PRAGMA auto_vacuum = NONE; VACUUM").await;
    test
}

async fn assert_space_comes_back(test: TestStore) {
    test.tamper(FILL).await;
    test.tamper(EMPTY).await;
    let test = test.reopen().await;
    assert!(file_bytes(&test) > 8_000_000);
    test.store.space().give_back().await.unwrap();
    assert!(file_bytes(&test) < 3_000_000, "{}", file_bytes(&test));
    assert!(test.store.records().get(record("FR", 1)).await.unwrap().is_some());
    assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn the_file_gets_smaller_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    assert!(!test.store.space().needs_conversion().await.unwrap());
    assert_space_comes_back(test).await;
}

#[tokio::test]
async fn an_old_file_is_converted_also_after_an_interrupted_attempt_on_sqlite() {
    let test = closed_old_store().await;
    let copy = test.path().with_extension("db.copy");
    std::fs::write(&copy, "half a copy").unwrap();
    let test = test.reopen().await;
    assert!(!copy.exists());
    assert_eq!(test.path().metadata().unwrap().permissions().mode() & 0o777, 0o600);
    assert_eq!(test.store.access_log().head().size, 1);
    assert_eq!(test.store.access_log().undeclared_losses(), []);
    assert_space_comes_back(test).await;
}

#[tokio::test]
async fn an_old_file_that_cannot_be_converted_is_used_as_it_is_on_sqlite() {
    let test = closed_old_store().await;
    let copy = test.path().with_extension("db.copy");
    std::fs::create_dir(&copy).unwrap();
    let test = test.reopen().await;
    assert!(test.store.space().needs_conversion().await.unwrap());
    test.store.space().give_back().await.unwrap();
    assert!(test.store.records().get(record("FR", 1)).await.unwrap().is_some());
    std::fs::remove_dir(&copy).unwrap();
    assert!(!test.reopen().await.store.space().needs_conversion().await.unwrap());
}

#[tokio::test]
async fn only_a_server_is_asked_for_its_size() {
    let test = TestStore::new().await;
    let bytes = test.store.space().bytes_on_server().await.unwrap();
    assert_eq!(bytes.map(|bytes| bytes > 0), (!test.is_on_sqlite()).then_some(true));
    test.store.space().give_back().await.unwrap();
}
