//! What the store keeps of a copy that must be retained, and what a restore does with shares that were ended.

use comity_core::sharing::recall::Answer;

use super::{CopyHold, NewAnswer, NewReceivedRecall};
use crate::copies::tests::{page_of, retractions};
use crate::records::{NewShare, Onward, StoredShare};
use crate::test_store::{FEDERATION, TestStore, at, member, open_copy, person, record, version};

const BECAUSE: &str = "order of the canary court";

/// A store that retains version 1 of `DE-P-…1`.
async fn retaining() -> TestStore {
    let test = TestStore::new().await;
    let hold = CopyHold {
        record: record("DE", 1),
        because: BECAUSE.to_owned(),
        author: person("operator", "desk-7"),
        approver: person("approver", "desk-8"),
        at: at(5),
    };
    assert!(!test.store.received_recalls().put_hold(hold.clone()).await.unwrap(), "there is no copy yet");
    test.store.copies().apply_page(page_of(&[(1, 1, "One")])).await.unwrap();
    assert!(test.store.received_recalls().put_hold(hold).await.unwrap());
    test
}

async fn answer_retained(test: &TestStore) {
    let recall = NewReceivedRecall {
        recall: comity_core::RecordId::new(member("DE"), comity_core::RecordKind::Recall, [1; 10]),
        record: record("DE", 1),
        origin: member("DE"),
        envelope: vec![1],
        at: at(9),
        answer: NewAnswer::Retained { reply: BECAUSE.into() },
    };
    test.store.received_recalls().take(recall).await.unwrap();
}

/// The numbers of the open version and of the closed ones.
async fn kept(test: &TestStore) -> Option<(Option<u8>, Vec<u8>)> {
    let copy = test.store.received_recalls().retained().await.unwrap().pop()?;
    let number = |it: &crate::records::markings::MarkedVersion| (1..9).find(|n| version(*n) == it.version).unwrap();
    let mut closed = Vec::from_iter(copy.closed.iter().map(number));
    closed.sort_unstable();
    Some((copy.open.as_ref().map(number), closed))
}

#[tokio::test]
async fn a_retained_copy_keeps_each_version_that_is_replaced_or_retracted() {
    let test = retaining().await;
    let copies = test.store.copies();
    assert_eq!(kept(&test).await, Some((Some(1), vec![])));
    copies.apply_page(page_of(&[(2, 1, "Edited")])).await.unwrap();
    assert_eq!(kept(&test).await, Some((Some(2), vec![1])));
    copies.apply_page(retractions(&[(3, 1)])).await.unwrap();
    assert_eq!(kept(&test).await, Some((None, vec![1, 2])));
    copies.apply_page(page_of(&[(4, 1, "Shared again")])).await.unwrap();
    assert_eq!(kept(&test).await, Some((Some(4), vec![1, 2])));

    test.store.received_recalls().lift_hold(record("DE", 1)).await.unwrap();
    assert_eq!(kept(&test).await, None);
    assert!(copies.get(record("DE", 1)).await.unwrap().is_some(), "what is released today stays");
    let rows =
        crate::database::sql::query("SELECT id FROM copy_retained").fetch_all(&mut copies.read_raw().await).await;
    assert!(rows.unwrap().is_empty());
}

#[tokio::test]
async fn the_reason_for_retaining_is_encrypted_also_that_of_an_earlier_release_on_sqlite() {
    let test = retaining().await;
    answer_retained(&test).await;
    assert!(!test.files_have(BECAUSE.as_bytes()));

    // As 0.5.0 stored it.
    test.tamper(
        "DELETE FROM recall_reason; UPDATE copy_hold SET because = 'order of the canary court';
         UPDATE recall_received SET reply = CAST('order of the canary court' AS BLOB)",
    )
    .await;
    let test = test.reopen().await;
    let recalls = test.store.received_recalls();
    assert_eq!(recalls.hold(record("DE", 1)).await.unwrap().unwrap().because, BECAUSE);
    let due = recalls.undelivered(member("DE"), 10).await.unwrap();
    assert_eq!(Vec::from_iter(due.iter().map(|it| (it.answer, &*it.reply))), [(Answer::Retained, BECAUSE.as_bytes())]);
    comity_testkit::wait_until("no reader", async || recalls.destroyed_unanswered(1).await).await;
    assert!(!test.files_have(BECAUSE.as_bytes()));
}

#[tokio::test]
async fn a_restore_ends_a_share_again_for_that_party_unless_it_was_renewed_on_sqlite() {
    let test = TestStore::with_drafts(4).await;
    for n in 1..=4 {
        test.share(n, n, &["DE", "CA"]).await;
    }
    let share = async |n, terms| {
        let records = vec![(record("FR", n), version(n))];
        test.store
            .records()
            .share(NewShare { records, parties: [member("DE")].into(), terms, at: at(3) })
            .await
            .unwrap();
    };
    let grant = comity_core::RecordId::new(member("FR"), comity_core::RecordKind::Grant, [1; 10]);
    share(1, StoredShare { until: None, onward: Some(Onward { grant, purpose: "a trial".into() }) }).await;
    let (folder, _) = test.crash_copy();
    test.store.records().take_back(member("DE"), [1, 2, 3].map(|n| record("FR", n)).into(), false).await.unwrap();
    share(1, StoredShare::PLAIN).await;
    share(3, StoredShare { until: Some(at(90)), onward: None }).await;
    std::fs::copy(test.erasures(), folder.path().join("erasures")).unwrap();

    let restored = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    let all = [1, 2, 3, 4].map(|n| record("FR", n));
    let ends = async |party| {
        let candidates = restored.outbox().candidates(member(party), &all).await.unwrap();
        Vec::from_iter(candidates.into_iter().map(|it| it.share.map(|share| share.until)))
    };
    assert_eq!(ends("DE").await, [None, None, Some(Some(at(90))), Some(None)], "the old grant does not come back");
    assert_eq!(ends("CA").await, [Some(None); 4]);
}

#[tokio::test]
async fn a_party_whose_items_may_be_lost_gets_one_retraction_of_each_record_that_is_taken_back() {
    let test = TestStore::with_drafts(2).await;
    test.store.records().take_back(member("DE"), [record("FR", 1)].into(), false).await.unwrap();
    test.store.records().take_back(member("DE"), [record("FR", 2)].into(), true).await.unwrap();
    for expected in [vec![record("FR", 2)], vec![]] {
        let due = test.store.outbox().to_retract(member("DE"), 10).await.unwrap();
        let numbered = test.store.outbox().retract(member("DE"), due, at(5)).await.unwrap();
        assert_eq!(Vec::from_iter(numbered.iter().map(|it| it.record)), expected);
    }
}
