use comity_core::VersionId;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical::Hex32;

use super::*;
use crate::test_store::{TestStore, at, member, record, version};

mod model;

/// Decides everything that is queued for DE in the same way.
async fn pull(outbox: &Outbox, version: VersionId, level: Option<ReleaseLevel>) -> Vec<NumberedChange> {
    let queued = outbox.pending(member("DE"), None, 100).await.unwrap();
    let access = level.map(|level| PartyAccess { level, shown: None, until: None });
    let decided =
        queued.iter().map(|q| ReleaseDecision { record: q.record, ticket: q.ticket, version, access }).collect();
    outbox.release(member("DE"), decided, usize::MAX, at(1)).await.unwrap()
}

#[tokio::test]
async fn a_denied_record_gets_no_number_and_a_revoked_one_is_retracted_once() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de, id) = (test.store.outbox(), member("DE"), record("FR", 1));
    outbox.enqueue(de, id).await.unwrap();
    assert_eq!(pull(outbox, version(1), None).await, []);
    assert_eq!(outbox.last_number(de).await.unwrap(), 0);
    assert!(outbox.ever_received(id).await.unwrap().is_empty());

    outbox.enqueue(de, id).await.unwrap();
    let sent = pull(outbox, version(1), Some(ReleaseLevel::Discover)).await;
    let upsert = ReleasedChange::Upsert { version: version(1), level: ReleaseLevel::Discover, shown: None };
    assert_eq!(sent, [NumberedChange { number: 1, record: id, change: upsert, superseded: false }]);
    outbox.enqueue(de, id).await.unwrap();
    assert_eq!(pull(outbox, version(1), Some(ReleaseLevel::Discover)).await, [], "it holds that already");
    outbox.enqueue(de, id).await.unwrap();
    assert_eq!(pull(outbox, version(1), Some(ReleaseLevel::Read)).await[0].number, 2);
    for expected in [1, 0] {
        outbox.enqueue(de, id).await.unwrap();
        assert_eq!(pull(outbox, version(1), None).await.len(), expected);
    }
    assert_eq!(outbox.last_number(de).await.unwrap(), 3);
    assert_eq!(outbox.ever_received(id).await.unwrap(), [de].into());
    assert_eq!(outbox.last_number(member("CA")).await.unwrap(), 0, "each party has its own numbers");
}

#[tokio::test]
async fn an_outdated_decision_releases_nothing() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de, id) = (test.store.outbox(), member("DE"), record("FR", 1));
    outbox.enqueue(de, id).await.unwrap();
    let ticket = outbox.pending(de, None, 10).await.unwrap()[0].ticket;
    // The proposal is withdrawn between the decision and the release.
    outbox.enqueue(de, id).await.unwrap();
    let access = Some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: None });
    let decided = ReleaseDecision { record: id, ticket, version: version(1), access };
    assert_eq!(outbox.release(de, vec![decided.clone()], usize::MAX, at(1)).await.unwrap(), []);
    assert_eq!(outbox.pending(de, None, 10).await.unwrap().len(), 1, "it waits for a fresh decision");
    assert_eq!(pull(outbox, version(1), None).await, []);
    // An empty queue does not make old tickets valid again.
    outbox.enqueue(de, id).await.unwrap();
    assert_eq!(outbox.release(de, vec![decided], usize::MAX, at(1)).await.unwrap(), []);
}

#[tokio::test]
async fn the_queue_is_read_in_pages_in_the_order_of_ids() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    outbox.requeue_party(de, vec![record("FR", 3), record("FR", 1), record("FR", 2)]).await.unwrap();
    outbox.enqueue(de, record("FR", 3)).await.unwrap();
    let queued = async |after, limit| -> Vec<RecordId> {
        outbox.pending(de, after, limit).await.unwrap().iter().map(|q| q.record).collect()
    };
    assert_eq!(queued(None, 2).await, [record("FR", 1), record("FR", 2)]);
    assert_eq!(queued(Some(record("FR", 1)), 1).await, [record("FR", 2)]);
    assert_eq!(queued(Some(record("FR", 2)), 2).await, [record("FR", 3)]);
    assert!(queued(Some(record("FR", 3)), 2).await.is_empty());
    assert_eq!(
        outbox.lag(de, &Default::default()).await.unwrap(),
        Lag { queued: 3, unacknowledged: 0, receipt_at: None }
    );
}

#[tokio::test]
async fn a_released_item_can_be_rewritten_as_a_retraction_with_its_number() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    let (first, second) = (record("FR", 1), record("FR", 2));
    outbox.requeue_party(de, vec![first, second]).await.unwrap();
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    outbox.enqueue(de, first).await.unwrap();
    pull(outbox, version(2), Some(ReleaseLevel::Read)).await;
    let again = outbox.released_after(de, 0, 10).await.unwrap();
    assert_eq!(again.iter().map(|n| (n.number, n.superseded)).collect::<Vec<_>>(), [(1, true), (2, false), (3, false)]);
    assert_eq!(outbox.released_after(de, 2, 10).await.unwrap(), again[2..]);

    let rewritten = outbox.rewrite_as_retraction(de, 2).await.unwrap();
    assert_eq!((rewritten.number, rewritten.change), (2, ReleasedChange::Retract));
    assert_eq!(outbox.rewrite_as_retraction(de, 2).await.unwrap(), rewritten);
    assert_eq!(outbox.released_after(de, 1, 1).await.unwrap(), [rewritten]);
    // It is unknown whether DE stored number 2 before it was replaced. So the next decision is released in any case.
    assert_eq!(outbox.pending(de, None, 10).await.unwrap().iter().map(|q| q.record).collect::<Vec<_>>(), [second]);
    let told = pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    assert_eq!(told.iter().map(|n| n.number).collect::<Vec<_>>(), [4]);
    let unknown = outbox.rewrite_as_retraction(de, 9).await;
    assert!(matches!(unknown, Err(OutboxError::NoSuchNumber { last_number: 4, .. })), "{unknown:?}");
}

#[tokio::test]
async fn receipts_are_kept_for_what_was_sent() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    let receipt = |last_number| Receipt { last_number, root: Hex32([1; 32]), envelope: vec![1, 2], at: at(9) };
    let early = outbox.record_receipt(de, receipt(1)).await;
    assert!(matches!(early, Err(OutboxError::NoSuchNumber { .. })), "{early:?}");
    outbox.requeue_party(de, vec![record("FR", 1), record("FR", 2)]).await.unwrap();
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    outbox.record_receipt(de, receipt(2)).await.unwrap();
    outbox.record_receipt(de, receipt(1)).await.unwrap();
    assert_eq!(
        outbox.lag(de, &Default::default()).await.unwrap(),
        Lag { queued: 0, unacknowledged: 0, receipt_at: Some(at(9)) }
    );
    let all = test.store.markings().hidden(&|_| true).await.unwrap();
    assert_eq!(outbox.lag(de, &all).await.unwrap().receipt_at, None);
    assert_eq!(outbox.receipts(de, 0, 10).await.unwrap(), [receipt(1), receipt(2)]);
    assert_eq!(outbox.receipts(de, 1, 10).await.unwrap(), [receipt(2)]);
}

#[tokio::test]
async fn an_access_that_has_ended_is_decided_again() {
    let test = TestStore::with_drafts(2).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    outbox.requeue_party(de, vec![record("FR", 1), record("FR", 2)]).await.unwrap();
    let queued = outbox.pending(de, None, 10).await.unwrap();
    let until = |n| (n == 1).then(|| at(50));
    let decided = queued.iter().zip(1..).map(|(q, n)| ReleaseDecision {
        record: q.record,
        ticket: q.ticket,
        version: q.version,
        access: Some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: until(n) }),
    });
    outbox.release(de, decided.collect(), usize::MAX, at(1)).await.unwrap();
    assert_eq!(outbox.next_end(at(0)).await.unwrap(), Some(at(50)));
    assert_eq!(outbox.requeue_ended(at(0), at(49)).await.unwrap(), 0);
    assert_eq!(outbox.requeue_ended(at(0), at(50)).await.unwrap(), 1);
    assert_eq!(
        outbox.pending(de, None, 10).await.unwrap().iter().map(|q| q.record).collect::<Vec<_>>(),
        [record("FR", 1)]
    );
    assert_eq!((outbox.requeue_ended(at(0), at(51)).await.unwrap(), outbox.next_end(at(0)).await.unwrap()), (0, None));
}

#[tokio::test]
async fn changed_terms_are_sent_and_equal_ones_are_not() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, id) = (test.store.outbox(), member("DE"), record("FR", 1));
    for (shown, told) in [(None, 1), (None, 0), (Some(Hex32([1; 32])), 1), (Some(Hex32([1; 32])), 0), (None, 1)] {
        outbox.enqueue(de, id).await.unwrap();
        let ticket = outbox.pending(de, None, 10).await.unwrap()[0].ticket;
        let access = Some(PartyAccess { level: ReleaseLevel::Read, shown, until: None });
        let decided = ReleaseDecision { record: id, ticket, version: version(1), access };
        assert_eq!(outbox.release(de, vec![decided], usize::MAX, at(1)).await.unwrap().len(), told, "{shown:?}");
    }
}

#[tokio::test]
async fn everything_that_concerns_a_party_is_queued_in_one_step() {
    let test = TestStore::with_drafts(9).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    for n in 1..=8 {
        test.share(n, n, &["DE", "CA"]).await;
    }
    // One record is with the party but not shared any more.
    outbox.enqueue(de, record("FR", 9)).await.unwrap();
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    let before = outbox.pending(member("CA"), None, 100).await.unwrap();
    assert_eq!(outbox.requeue_everything(de).await.unwrap(), 9);
    let queued = outbox.pending(de, None, 100).await.unwrap();
    let tickets: BTreeSet<u64> = queued.iter().map(|q| q.ticket).collect();
    assert_eq!((queued.len(), tickets.len()), (9, 9));
    outbox.enqueue(de, record("FR", 1)).await.unwrap();
    let again = outbox.pending(de, None, 100).await.unwrap();
    assert!(again.iter().any(|q| !tickets.contains(&q.ticket)), "a fresh ticket is above all others");
    assert_eq!(outbox.pending(member("CA"), None, 100).await.unwrap(), before);
    assert_eq!(outbox.concerned(de, None, 100).await.unwrap().len(), 9);
    assert_eq!(outbox.concerned(de, Some(record("FR", 7)), 100).await.unwrap(), [record("FR", 8), record("FR", 9)]);
}

/// The record was allowed when the one that points to it was decided, but not any more when it was released.
#[tokio::test]
async fn links_to_a_record_that_is_refused_are_decided_again() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, target) = (test.store.outbox(), member("DE"), record("FR", 1));
    let id = test.evidence_on(target, &["DE"]).await;
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    outbox.enqueue(de, target).await.unwrap();
    let ticket = outbox.pending(de, None, 10).await.unwrap()[0].ticket;
    outbox.dismiss(de, [(target, ticket - 1)].into()).await.unwrap();
    assert_eq!(outbox.pending(de, None, 10).await.unwrap()[0].record, target, "it was queued again since");
    outbox.dismiss(de, [(target, ticket)].into()).await.unwrap();
    assert_eq!(outbox.pending(de, None, 10).await.unwrap().iter().map(|q| q.record).collect::<Vec<_>>(), [id]);
    assert_eq!(outbox.last_number(de).await.unwrap(), 1, "no number is given for it");
}

#[tokio::test]
async fn links_to_a_record_are_decided_again_when_it_is_released_or_retracted() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, target) = (test.store.outbox(), member("DE"), record("FR", 1));
    let id = test.evidence_on(target, &["DE"]).await;
    assert_eq!(
        outbox.pending(de, None, 10).await.unwrap()[0].links,
        [comity_core::records::document::LinkTarget::Record(target)]
    );
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    for level in [Some(ReleaseLevel::Discover), None] {
        outbox.enqueue(de, target).await.unwrap();
        pull(outbox, version(1), level).await;
        assert_eq!(
            outbox.pending(de, None, 10).await.unwrap().iter().map(|q| q.record).collect::<Vec<_>>(),
            [id],
            "{level:?}"
        );
        pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    }
    // A higher level changes nothing for links, because the record could already be discovered.
    outbox.enqueue(de, target).await.unwrap();
    pull(outbox, version(1), Some(ReleaseLevel::Discover)).await;
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    outbox.enqueue(de, target).await.unwrap();
    pull(outbox, version(1), Some(ReleaseLevel::Read)).await;
    assert!(outbox.pending(de, None, 10).await.unwrap().is_empty());
}

/// While a decision is made on a record with a link, its target is not allowed for a moment. That moment is never released.
#[tokio::test]
async fn links_to_a_record_are_decided_again_when_its_terms_change() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, target) = (test.store.outbox(), member("DE"), record("FR", 1));
    test.share(1, 1, &["DE"]).await;
    let evidence = test.evidence_on(target, &["DE"]).await;
    let tell = async |level: Option<ReleaseLevel>, shown: Option<u8>| {
        let queued = outbox.pending(de, None, 10).await.unwrap();
        let access = level.map(|level| PartyAccess { level, shown: shown.map(|n| Hex32([n; 32])), until: None });
        let decided =
            |q: &DeliveryCandidate| ReleaseDecision { record: q.record, ticket: q.ticket, version: version(1), access };
        outbox.release(de, queued.iter().map(decided).collect(), usize::MAX, at(1)).await.unwrap().len()
    };
    assert_eq!(tell(Some(ReleaseLevel::Read), Some(1)).await, 2);
    tell(Some(ReleaseLevel::Read), Some(1)).await;
    assert!(outbox.pending(de, None, 10).await.unwrap().is_empty());
    // The release of the target ends, and the evidence is decided without the link. Before this is released, the target is allowed on
    // other terms.
    outbox.enqueue(de, target).await.unwrap();
    assert_eq!(tell(Some(ReleaseLevel::Read), Some(2)).await, 1);
    let queued = outbox.pending(de, None, 10).await.unwrap();
    assert_eq!(queued.iter().map(|q| q.record).collect::<Vec<_>>(), [evidence]);
}

#[tokio::test]
async fn records_over_the_limit_of_a_release_stay_queued() {
    let test = TestStore::with_drafts(5).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    for n in 1..=5 {
        outbox.enqueue(de, record("FR", n)).await.unwrap();
    }
    let queued = outbox.pending(de, None, 10).await.unwrap();
    let access = |n| (n != 1).then_some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: None });
    let decided = (0..).zip(&queued).map(|(n, q)| ReleaseDecision {
        record: q.record,
        ticket: q.ticket,
        version: version(1),
        access: access(n),
    });
    let released = outbox.release(de, decided.collect(), 3, at(1)).await.unwrap();
    // The second one is refused and needs no number.
    assert_eq!(released.iter().map(|n| n.record).collect::<Vec<_>>(), [1, 3, 4].map(|n| record("FR", n)));
    let left = outbox.pending(de, None, 10).await.unwrap();
    assert_eq!(left.iter().map(|q| q.record).collect::<Vec<_>>(), [record("FR", 5)]);
}

/// The time of a policy ends without a change. The share ends later, which must not be forgotten.
#[tokio::test]
async fn a_later_end_replaces_one_that_has_passed() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, id) = (test.store.outbox(), member("DE"), record("FR", 1));
    let tell = async |until: Option<i64>| {
        let ticket = outbox.pending(de, None, 10).await.unwrap()[0].ticket;
        let access = Some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: until.map(at) });
        let decided = ReleaseDecision { record: id, ticket, version: version(1), access };
        outbox.release(de, vec![decided], usize::MAX, at(1)).await.unwrap().len()
    };
    outbox.enqueue(de, id).await.unwrap();
    assert_eq!(tell(Some(20)).await, 1);
    assert_eq!(outbox.requeue_ended(at(0), at(20)).await.unwrap(), 1);
    assert_eq!(tell(Some(50)).await, 0, "it holds that already");
    assert_eq!(outbox.next_end(at(0)).await.unwrap(), Some(at(50)));
    assert_eq!(outbox.requeue_ended(at(0), at(50)).await.unwrap(), 1);
    assert_eq!(tell(None).await, 0);
    assert_eq!(outbox.next_end(at(0)).await.unwrap(), None);
}
