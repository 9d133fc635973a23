use super::*;
use crate::records::{NewShare, StoredShare};
use crate::test_store::{TestStore, at, member, record, revision, version};

/// The time of the restore. [`TestStore::share`] uses an earlier one.
fn restored() -> Timestamp {
    at(5)
}

fn line(of: u8, rest: &str) -> String {
    format!("\n{} {rest}\n", record("FR", of))
}

async fn share_since(test: &TestStore, of: u8, version_of: u8) {
    let records = vec![(record("FR", of), version(version_of))];
    let new = NewShare { records, parties: [member("DE")].into(), terms: StoredShare::PLAIN, at: at(9) };
    test.store.records().share(new).await.unwrap();
}

async fn is_shared(test: &TestStore, of: u8) -> bool {
    !test.store.records().get(record("FR", of)).await.unwrap().unwrap().shares.is_empty()
}

async fn merge(test: &TestStore, late: &str) -> LateErasures {
    test.store.merge_late_erasures(late, restored()).await.unwrap()
}

async fn to_decide(test: &TestStore) -> Vec<RecordId> {
    test.store.shares_after_lost_take_backs().await.unwrap().iter().map(|share| share.record).collect()
}

#[tokio::test]
async fn a_taking_back_applies_unless_people_have_shared_since_and_then_they_must_decide() {
    let test = TestStore::with_drafts(2).await;
    test.share(1, 1, &["DE"]).await;
    share_since(&test, 2, 2).await;
    let late = [line(1, "DE ended"), line(2, "DE ended")].concat();
    assert_eq!(merge(&test, &late).await, LateErasures { merged: 1, skipped: 1, shares_to_decide: 1 });
    assert_eq!(std::fs::read_to_string(test.erasures()).unwrap(), line(1, "DE ended"));
    assert_eq!(merge(&test, &late).await.merged, 0);

    let test = test.reopen().await;
    assert_eq!([is_shared(&test, 1).await, is_shared(&test, 2).await], [false, true]);
    assert_eq!(to_decide(&test).await, [record("FR", 2)]);
    share_since(&test, 2, 2).await;
    merge(&test, &late).await;
    assert_eq!(to_decide(&test).await, []);
}

#[tokio::test]
async fn lines_that_the_node_has_and_a_lost_renewal_change_no_later_share() {
    let test = TestStore::with_drafts(1).await;
    test.share(1, 1, &["DE"]).await;
    test.store.records().take_back(member("DE"), [record("FR", 1)].into(), false).await.unwrap();
    let of_backup = std::fs::read_to_string(test.erasures()).unwrap();
    share_since(&test, 1, 1).await;
    assert_eq!(merge(&test, &of_backup).await, LateErasures::default());
    let with_an_end = of_backup + &line(1, "DE - 7000000 renewed");
    assert_eq!(merge(&test, &with_an_end).await, LateErasures { skipped: 1, ..LateErasures::default() });
    let test = test.reopen().await;
    let shares = test.store.records().get(record("FR", 1)).await.unwrap().unwrap().shares;
    assert_eq!(shares, [(member("DE"), StoredShare::PLAIN)].into());
}

#[tokio::test]
async fn withdrawals_replaced_versions_and_erasures_apply_to_later_shares_too() {
    let test = TestStore::with_drafts(3).await;
    for of in 1..=3 {
        share_since(&test, of, of).await;
    }
    let late = [line(1, "all"), line(2, &version(2).to_string()), line(3, "erased")].concat();
    assert_eq!(merge(&test, &late).await.merged, 3);
    assert_eq!([is_shared(&test, 1).await, is_shared(&test, 2).await], [false, false]);
    assert!(test.store.eraser().is_erased(record("FR", 3)).await.unwrap());
}

#[tokio::test]
async fn an_approved_erasure_that_was_waiting_is_known_again_and_erases_nothing() {
    let elsewhere = TestStore::with_drafts(0).await;
    let seed = comity_core::values::canonical::Hex32([7; 32]);
    elsewhere.store.eraser().note_approved(&[1, 2, 3].map(|of| record("FR", of)), seed).await.unwrap();
    let late = elsewhere.store.eraser().erasures.text().unwrap() + &line(2, "erased");
    let test = TestStore::with_drafts(2).await;
    merge(&test, &late).await;
    let test = test.reopen().await;
    assert_eq!(test.store.eraser().approved_and_not_erased().await.unwrap(), [(record("FR", 1), seed)].into());
}

#[tokio::test]
async fn a_lost_version_does_not_replace_one_that_was_saved_after_the_restore() {
    let test = TestStore::with_drafts(1).await;
    let saved = revision(8, "Saved again");
    test.store.records().revise(record("FR", 1), version(1), saved).await.unwrap();
    share_since(&test, 1, 8).await;
    merge(&test, &line(1, &version(9).to_string())).await;
    assert!(is_shared(&test, 1).await);
    assert!(test.store.records().was_taken_back(record("FR", 1), version(9)));
}
