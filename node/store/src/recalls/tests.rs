use comity_core::RecordKind;
use comity_core::sharing::release::ReleaseLevel;
use comity_testkit::wait_until;

use super::*;
use crate::records::RecordError;
use crate::sharing::outbox::{PartyAccess, ReleaseDecision};
use crate::test_store::{TestStore, at, draft, member, open_copy, person, record, version};

fn recall(n: u8, about: RecordId) -> NewRecord {
    let text = format!(r#"{{"marking":{{"tier":"secret"}},"about":"{about}","reason":"a source is at risk"}}"#);
    NewRecord {
        id: RecordId::new(member("FR"), RecordKind::Recall, [n; 10]),
        document: Document::from_json(RecordKind::Recall, text.as_bytes()).unwrap(),
        ..draft(n)
    }
}

/// Shares a record with parties. Each of them receives it.
async fn released(test: &TestStore, of: u8, parties: &[&str]) {
    test.share(of, of, parties).await;
    for party in parties {
        let queued = test.store.outbox().pending(member(party), None, 100).await.unwrap();
        let access = Some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: None });
        let decided =
            queued.iter().map(|q| ReleaseDecision { record: q.record, ticket: q.ticket, version: q.version, access });
        test.store.outbox().release(member(party), decided.collect(), usize::MAX, at(3)).await.unwrap();
    }
}

#[tokio::test]
async fn a_recall_without_parties_is_found_by_both_ids() {
    let test = TestStore::with_drafts(1).await;
    let started = test.store.recalls().start(recall(7, record("FR", 1))).await.unwrap();
    for id in [started.recall, started.record] {
        assert_eq!(test.store.recalls().get(id).await.unwrap().as_ref(), Some(&started));
    }
}

#[tokio::test]
async fn a_recall_reaches_everybody_who_ever_received_it_and_nobody_else() {
    let test = TestStore::with_drafts(3).await;
    let (recalls, outbox, id) = (test.store.recalls(), test.store.outbox(), record("FR", 1));
    released(&test, 1, &["DE", "CA"]).await;
    // CA does not have it any more, but it did receive it.
    outbox.enqueue(member("CA"), id).await.unwrap();
    let ticket = outbox.pending(member("CA"), None, 10).await.unwrap()[0].ticket;
    let denied = ReleaseDecision { record: id, ticket, version: version(1), access: None };
    outbox.release(member("CA"), vec![denied], usize::MAX, at(4)).await.unwrap();
    test.share(1, 1, &["AU"]).await;

    let started = recalls.start(recall(7, id)).await.unwrap();
    let parties = |recall: &StoredRecall| recall.parties.iter().map(|p| p.party.to_string()).collect::<Vec<_>>();
    assert_eq!((parties(&started), started.reason.as_str()), (vec!["CA".into(), "DE".into()], "a source is at risk"));
    assert_eq!(recalls.start(recall(7, id)).await.unwrap(), started, "asking again changes nothing");
    let again = recalls.start(recall(8, id)).await;
    assert!(matches!(again, Err(RecallError::Record(RecordError::Recalled { .. }))), "{again:?}");
    // Nobody gets the record any more, and it cannot be changed.
    for party in ["DE", "CA", "AU"] {
        let candidates = outbox.candidates(member(party), &[id]).await.unwrap();
        assert!(candidates[0].taken_back && candidates[0].share.is_none(), "{party}");
        assert!(outbox.pending(member(party), None, 10).await.unwrap().iter().any(|q| q.record == id), "{party}");
    }
    let records = test.store.records();
    records
        .mark_all_tabled(vec![(id, version(1), comity_core::values::canonical::Hex32([1; 32]))], at(9))
        .await
        .unwrap();
    // A ballot can open after the recall, which stays in force.
    let tabled = records.get(id).await.unwrap().unwrap();
    assert!(tabled.ballot.is_some());
    assert!(tabled.recalled.is_some());

    let told = recalls.to_send(member("DE"), 0, 10, at(10)).await.unwrap();
    assert_eq!(told.iter().map(|t| (t.recall, t.record)).collect::<Vec<_>>(), [(started.recall, id)]);
    assert!(recalls.to_send(member("DE"), told[0].position, 10, at(11)).await.unwrap().is_empty());
    assert!(recalls.to_send(member("AU"), 0, 10, at(11)).await.unwrap().is_empty(), "it never received it");
    recalls.answered(member("DE"), started.recall, Answer::Destroyed, vec![1], at(12)).await.unwrap();
    let stranger = recalls.answered(member("AU"), started.recall, Answer::Destroyed, vec![1], at(12)).await;
    assert!(matches!(stranger, Err(RecallError::NotAsked { .. })), "{stranger:?}");
    let status = recalls.get(id).await.unwrap().unwrap();
    let answers: Vec<_> = status.parties.iter().map(|p| (p.fetched, p.answer)).collect();
    assert_eq!(answers, [(None, None), (Some(at(10)), Some(Answer::Destroyed))]);
    assert_eq!(recalls.list(None, 10).await.unwrap(), [status]);
}

fn received(n: u8, answer: Answer) -> NewReceivedRecall {
    NewReceivedRecall {
        recall: RecordId::new(member("DE"), RecordKind::Recall, [n; 10]),
        record: record("DE", n),
        origin: member("DE"),
        envelope: vec![1],
        at: at(9),
        answer: match answer {
            Answer::Destroyed => NewAnswer::Destroyed,
            Answer::Retained => NewAnswer::Retained { reply: vec![n] },
            Answer::CannotComply => NewAnswer::CannotComply { reply: vec![n] },
        },
    }
}

/// Answers the recalls whose copies are destroyed.
async fn answer_destroyed(recalls: &ReceivedRecalls) {
    // A connection that has just read may not be given back yet.
    for recall in wait_until("no reader", async || recalls.destroyed_unanswered(10).await).await {
        recalls.answer_destroyed(recall.recall, vec![0]).await.unwrap();
    }
}

#[tokio::test]
async fn a_recall_has_no_answer_while_a_reader_keeps_the_copy_in_the_write_ahead_log_on_sqlite() {
    // The copy may have been retracted before the recall arrives.
    for is_retracted in [false, true] {
        let test = TestStore::new().await;
        let (copies, recalls) = (test.store.copies(), test.store.received_recalls());
        copies.apply_page(crate::copies::tests::page_of(&[(1, 1, "One")])).await.unwrap();
        let mut reader = test.outside_reader().await;
        let row = sqlx::query_as("SELECT seal_key, item FROM copy").fetch_one(&mut reader).await;
        let (key, text): (Vec<u8>, Vec<u8>) = row.unwrap();
        if is_retracted {
            copies.apply_page(crate::copies::tests::retractions(&[(2, 1)])).await.unwrap();
        }
        assert_eq!(recalls.take(received(1, Answer::Destroyed)).await.unwrap(), TakenRecall::Taken);
        assert_eq!(copies.get(record("DE", 1)).await.unwrap(), None);
        let due = recalls.destroyed_unanswered(10).await;
        assert!(matches!(due, Err(StoreError::StillInLog)), "{due:?}");
        assert!(test.files_have(&key) && test.files_have(&text));
        assert_eq!(recalls.undelivered(member("DE"), 10).await.unwrap(), []);
        let listed = recalls.list(Some(record("DE", 1)), 10).await.unwrap();
        assert_eq!(listed.iter().map(ReceivedRecall::standing).collect::<Vec<_>>(), ["deleted"]);
        let histories = test.store.markings().histories(&[record("DE", 1)]).await.unwrap();
        assert_eq!(histories[&record("DE", 1)][0].marking, *crate::test_store::proposal("One").marking());
        assert_eq!(recalls.list_after(None, 10).await.unwrap(), listed);

        sqlx::raw_sql("COMMIT").execute(&mut reader).await.unwrap();
        answer_destroyed(recalls).await;
        assert!(!test.files_have(&key) && !test.files_have(&text));
        assert_eq!(recalls.undelivered(member("DE"), 10).await.unwrap().len(), 1);
        assert_eq!(recalls.list(None, 10).await.unwrap()[0].standing(), "destroyed");
    }
}

#[tokio::test]
async fn received_recalls_come_in_pages_newest_first_each_once() {
    let test = TestStore::new().await;
    let recalls = test.store.received_recalls();
    // Three recalls at the same time, one before and one after.
    for (n, time) in [(1, 7), (2, 8), (3, 8), (4, 8), (5, 9)] {
        recalls.take(NewReceivedRecall { at: at(time), ..received(n, Answer::Destroyed) }).await.unwrap();
    }
    answer_destroyed(recalls).await;
    let (mut shown, mut after) = (Vec::new(), None);
    loop {
        let page = recalls.list_after(after, 2).await.unwrap();
        let Some(last) = page.last() else { break };
        after = Some(last.recall);
        shown.extend(page.iter().map(|recall| recall.record));
    }
    assert_eq!(shown, [5, 2, 3, 4, 1].map(|n| record("DE", n)));
}

#[tokio::test]
async fn a_destroyed_copy_is_not_on_the_disk_and_is_not_stored_again() {
    let test = TestStore::new().await;
    let (copies, recalls) = (test.store.copies(), test.store.received_recalls());
    copies.apply_page(crate::copies::tests::page_of(&[(1, 1, "Canary one"), (2, 2, "Two")])).await.unwrap();
    let backup = test.is_on_sqlite().then(|| test.crash_copy());
    assert_eq!(recalls.take(received(1, Answer::Destroyed)).await.unwrap(), TakenRecall::Taken);
    assert_eq!(copies.get(record("DE", 1)).await.unwrap(), None);
    assert!(copies.get(record("DE", 2)).await.unwrap().is_some());
    // If the originator sends it again, it is ignored without an error. Other records in the page are stored.
    copies.apply_page(crate::copies::tests::page_of(&[(3, 1, "Canary one"), (4, 3, "Three")])).await.unwrap();
    assert_eq!(copies.get(record("DE", 1)).await.unwrap(), None);
    assert!(copies.get(record("DE", 3)).await.unwrap().is_some());

    answer_destroyed(recalls).await;
    let undelivered = recalls.undelivered(member("DE"), 10).await.unwrap();
    assert_eq!(
        undelivered.iter().map(|r| (r.record, r.answer)).collect::<Vec<_>>(),
        [(record("DE", 1), Answer::Destroyed)]
    );
    recalls.delivered(undelivered[0].recall, vec![9], at(11)).await.unwrap();
    assert_eq!(recalls.undelivered(member("DE"), 10).await.unwrap().len(), 1, "another answer was delivered");
    recalls.delivered(undelivered[0].recall, undelivered[0].reply.clone(), at(11)).await.unwrap();
    assert!(recalls.undelivered(member("DE"), 10).await.unwrap().is_empty());

    // A database that is restored from a backup loses it again before anybody reads it.
    if let Some((folder, _)) = backup {
        std::fs::copy(test.erasures(), folder.path().join("erasures")).unwrap();
        let restored = open_copy(&folder, member("FR"), crate::test_store::FEDERATION).await.unwrap();
        assert_eq!(restored.copies().get(record("DE", 1)).await.unwrap(), None);
        assert!(restored.copies().get(record("DE", 2)).await.unwrap().is_some());
    }
}

#[tokio::test]
async fn a_held_copy_is_kept_until_the_hold_is_lifted() {
    let test = TestStore::new().await;
    let (copies, recalls) = (test.store.copies(), test.store.received_recalls());
    copies.apply_page(crate::copies::tests::page_of(&[(1, 1, "One")])).await.unwrap();
    let hold = CopyHold {
        record: record("DE", 1),
        because: "order of a court".to_owned(),
        author: person("operator", "desk-7"),
        approver: person("approver", "desk-8"),
        at: at(5),
    };
    recalls.put_hold(hold.clone()).await.unwrap();
    assert_eq!(recalls.hold(record("DE", 1)).await.unwrap(), Some(hold));
    // The answer was signed before the hold was known.
    assert_eq!(recalls.take(received(1, Answer::Destroyed)).await.unwrap(), TakenRecall::Overtaken);
    assert_eq!(recalls.take(received(1, Answer::Retained)).await.unwrap(), TakenRecall::Taken);
    assert_eq!(copies.get(record("DE", 1)).await.unwrap(), None, "a recall closes it");
    recalls.delivered(received(1, Answer::Retained).recall, vec![1], at(6)).await.unwrap();
    let test = test.reopen().await;
    // Neither a restart nor a retraction destroys it.
    test.store.copies().apply_page(crate::copies::tests::retractions(&[(2, 1)])).await.unwrap();
    assert_eq!(test.store.copies().get(record("DE", 1)).await.unwrap(), None);
    let kept =
        query("SELECT COUNT(*) AS n FROM copy").fetch_one(&mut test.store.copies().read_raw().await).await.unwrap();
    assert_eq!(columns::count(&kept, "n").unwrap(), 1);
    let recalls = test.store.received_recalls();
    recalls.lift_hold(record("DE", 1)).await.unwrap();
    assert_eq!(recalls.take(received(1, Answer::Retained)).await.unwrap(), TakenRecall::Overtaken);
    assert_eq!(recalls.take(received(1, Answer::Destroyed)).await.unwrap(), TakenRecall::Taken);
    assert_eq!(test.store.copies().get(record("DE", 1)).await.unwrap(), None);
    answer_destroyed(recalls).await;
    assert_eq!(recalls.undelivered(member("DE"), 10).await.unwrap().len(), 1, "the new answer is to be told");
    let listed = recalls.list(Some(record("DE", 1)), 10).await.unwrap();
    assert_eq!(listed.iter().map(|r| r.answer).collect::<Vec<_>>(), [Answer::Destroyed]);
    recalls.set_position(member("DE"), 4).await.unwrap();
    assert_eq!((recalls.position(member("DE")).await.unwrap(), recalls.position(member("CA")).await.unwrap()), (4, 0));
}
