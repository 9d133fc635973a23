use comity_core::audit::access::{AccessRecord, DeclaredLoss};
use comity_testkit::{Need, need};

use crate::audit::access_log::WriteProblem;
use crate::test_store::{TestStore, at, draft, person};
use crate::{AccessLogError, LeaseEnd, StoreError};

const COPY: &str =
    "CREATE TABLE old_note AS SELECT * FROM store_note; CREATE TABLE old_leaf AS SELECT * FROM access_leaf;
    CREATE TABLE old_hash AS SELECT * FROM access_hash";
/// The lease is ended so that the next start need not wait for it.
const PUT_BACK: &str = "DELETE FROM store_note; INSERT INTO store_note SELECT * FROM old_note;
    DELETE FROM access_leaf; INSERT INTO access_leaf SELECT * FROM old_leaf;
    DELETE FROM access_hash; INSERT INTO access_hash SELECT * FROM old_hash; UPDATE store_lease SET expires_at = 0";

fn access() -> AccessRecord {
    AccessRecord::new(at(1), "test", "test")
}

async fn with_a_copy_at_one_leaf() -> TestStore {
    let test = TestStore::new().await;
    test.store.access_log().append(access()).await.unwrap();
    test.tamper(COPY).await;
    test
}

#[tokio::test]
async fn a_store_that_went_back_is_not_written_and_its_loss_is_known_until_it_is_declared() {
    let test = with_a_copy_at_one_leaf().await;
    let log = test.store.access_log();
    for _ in 0..3 {
        log.append(access()).await.unwrap();
    }
    let reached = log.position();
    test.tamper(PUT_BACK).await;
    // The second attempt reads the log again, and must not call it tampered with.
    for _ in 0..2 {
        let appended = log.append(access()).await;
        assert!(matches!(appended, Err(AccessLogError::Unwritable(_) | AccessLogError::Unreadable(_))), "{appended:?}");
    }
    assert_eq!((test.store.lost().await, log.write_problem()), (LeaseEnd::WentBack, Some(WriteProblem::WentBack)));

    // However much is written before the next start.
    let mut test = test;
    for _ in 0..2 {
        test = test.reopen().await;
        assert_eq!(test.store.access_log().undeclared_losses(), [super::LostWrites { reached, kept: 1 }]);
        for _ in 0..5 {
            test.store.access_log().append(access()).await.unwrap();
        }
    }
    let (declared_by, approved_by) = (person("admin", "ops-1"), person("approver", "desk-2"));
    let (lost, reason, signature) = (Vec::new(), "a failover".to_owned(), String::new());
    let loss = DeclaredLoss { incarnation: 2, lost, declared_by, approved_by, reason, signature };
    test.store.access_log().open_incarnation(AccessRecord { loss: Some(Box::new(loss)), ..access() }).await.unwrap();
    assert_eq!(test.store.access_log().undeclared_losses(), []);
    assert_eq!(test.reopen().await.store.access_log().undeclared_losses(), []);
}

#[tokio::test]
async fn lost_writes_are_noticed_although_no_leaf_is_among_them() {
    let test = with_a_copy_at_one_leaf().await;
    test.store.metadata().set("a fact", "acknowledged".to_owned()).await.unwrap();
    test.tamper(PUT_BACK).await;
    assert!(test.store.records().create(draft(1)).await.is_err());
    let test = test.reopen().await;
    let lost = test.store.access_log().undeclared_losses();
    assert_eq!(lost.iter().map(|lost| (lost.kept, lost.reached.size)).collect::<Vec<_>>(), [(1, 1)]);
}

#[tokio::test]
async fn transactions_that_changed_nothing_are_no_loss() {
    let test = with_a_copy_at_one_leaf().await;
    test.store.outbox().requeue_ended(at(0), at(9)).await.unwrap();
    test.tamper(PUT_BACK).await;
    test.store.access_log().append(access()).await.unwrap();
    assert_eq!(test.reopen().await.store.access_log().undeclared_losses(), []);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn a_loss_is_noticed_by_a_read_and_by_a_start_and_the_newer_store_ends_it_on_postgres() {
    let url = need(Need::Postgres);
    let test = TestStore::at_server(Some(url)).await;
    test.tamper(COPY).await;
    test.store.metadata().set("a fact", "acknowledged".to_owned()).await.unwrap();
    test.store.close().await;
    test.tamper("CREATE TABLE newer_note AS SELECT * FROM store_note").await;
    test.tamper(PUT_BACK).await;
    let test = test.reopen().await;
    assert_eq!(test.store.access_log().undeclared_losses().len(), 1);

    test.store.close().await;
    test.tamper("DELETE FROM store_note; INSERT INTO store_note SELECT * FROM newer_note").await;
    let test = test.reopen().await;
    assert_eq!(test.store.access_log().undeclared_losses(), []);
    test.tamper(PUT_BACK).await;
    let read = test.store.metadata().get("a fact").await;
    assert!(matches!(read, Err(StoreError::WentBack)), "{read:?}");
}
