use comity_core::records::document::Document;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordKind, VersionId};

use super::*;
use crate::recalls::RecallError;
use crate::records::{LostVersion, NewRecord, NewShare, RecordError, Revision, StoredShare};
use crate::sharing::outbox::{
    DeliveryCandidate, HeldDecisions, HeldRecord, PartyAccess, PartyPosition, ReleaseDecision, ReleasedChange,
    RestoreMark,
};
use crate::test_store::{FEDERATION, TestStore, at, draft, member, open_copy, record, revision, version};

/// Allows only what is shared. Returns what is released to the party: number, record, and whether the party may have it.
async fn told(test: &TestStore, party: MemberId) -> Vec<(u64, RecordId, bool)> {
    let outbox = test.store.outbox();
    let access = |c: &DeliveryCandidate| {
        c.share.is_some().then_some(PartyAccess { level: ReleaseLevel::Read, shown: None, until: None })
    };
    let queued = outbox.pending(party, None, 100).await.unwrap();
    let decided = queued.iter().map(|c| ReleaseDecision {
        record: c.record,
        ticket: c.ticket,
        version: c.version,
        access: access(c),
    });
    let released = outbox.release(party, decided.collect(), usize::MAX, at(50)).await.unwrap();
    released.iter().map(|n| (n.number, n.record, n.change != ReleasedChange::Retract)).collect()
}

/// Records that a party has in their first version. Their numbers are those in their ids.
fn held_by(records: &[u8]) -> Vec<HeldRecord> {
    let access = PartyAccess { level: ReleaseLevel::Read, shown: None, until: None };
    let held = |n: &u8| HeldRecord {
        record: record("FR", *n),
        number: u64::from(*n),
        version: version(*n),
        access,
        purpose: None,
        released_at: at(50),
    };
    records.iter().map(held).collect()
}

fn arrival(number: u64, cursor: Vec<u8>) -> PartyPosition {
    PartyPosition { number, cursor, cannot_say: false }
}

fn recall(n: u8, about: RecordId) -> NewRecord {
    let text = format!(r#"{{"marking":{{"tier":"secret"}},"about":"{about}","reason":"the store was lost"}}"#);
    let document = Document::from_json(RecordKind::Recall, text.as_bytes()).unwrap();
    NewRecord {
        id: RecordId::new(member("FR"), RecordKind::Recall, [n; 10]),
        version: VersionId::new([n; 16]),
        document,
        salts: [Hex32([n; 32]), Hex32([n; 32])],
        ..draft(n)
    }
}

#[tokio::test]
async fn a_party_with_unknown_numbers_gets_everything_again() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    test.share(1, 1, &["DE"]).await;
    test.share(2, 2, &["DE"]).await;
    assert_eq!(told(&test, de).await.len(), 2);
    assert_eq!(
        (outbox.released_at(de, 2).await.unwrap(), outbox.released_at(de, 3).await.unwrap()),
        (Some(at(50)), None)
    );
    assert_eq!(outbox.resume_point(de).await.unwrap(), None);
    outbox.resume_after_unknown(de, arrival(7, vec![1, 2]), None).await.unwrap();
    assert_eq!(told(&test, de).await, [(8, record("FR", 1), true), (9, record("FR", 2), true)]);
    let resume_point = outbox.resume_point(de).await.unwrap().unwrap();
    assert_eq!((resume_point.number, resume_point.cursor, resume_point.is_answered), (7, vec![1, 2], false));
    // Lower numbers than this store gave do not set anything back.
    outbox.resume_after_unknown(de, arrival(3, vec![3]), None).await.unwrap();
    assert_eq!(told(&test, de).await.iter().map(|(number, ..)| *number).collect::<Vec<_>>(), [10, 11]);
    outbox.note_answered(de, at(60)).await.unwrap();
    assert!(outbox.resume_point(de).await.unwrap().unwrap().is_answered);
    assert_eq!(outbox.resume_point(member("CA")).await.unwrap(), None);
}

#[tokio::test]
async fn records_that_a_party_holds_are_retracted_or_noted_as_lost() {
    let test = TestStore::with_drafts(2).await;
    let (outbox, lost, de) = (test.store.outbox(), test.store.lost_records(), member("DE"));
    test.share(1, 1, &["DE"]).await;
    told(&test, de).await;
    // The first record was released, the second is a draft here, and the others are missing.
    let held = held_by(&[1, 2, 8, 9]);
    for _ in 0..2 {
        outbox.note_held(de, held.clone(), HeldDecisions::default(), at(51)).await.unwrap();
    }
    let rows = outbox.released_after(de, 1, 10).await.unwrap();
    assert_eq!(rows.iter().map(|n| (n.number, n.record)).collect::<Vec<_>>(), [(2, record("FR", 2))]);
    assert_eq!(told(&test, de).await, [(3, record("FR", 2), false)], "it is decided on, too");
    outbox.note_held(member("CA"), held_by(&[9]), HeldDecisions::default(), at(52)).await.unwrap();
    let listed = lost.list(None, 10).await.unwrap();
    assert_eq!(listed.iter().map(|l| l.record).collect::<Vec<_>>(), [record("FR", 8), record("FR", 9)]);
    assert_eq!(listed[1].parties, [member("CA"), de]);
    assert_eq!(lost.list(Some(record("FR", 8)), 10).await.unwrap(), listed[1..]);
    assert_eq!(lost.list(None, 1).await.unwrap(), listed[..1]);
    assert_eq!((lost.held_by(de).await.unwrap(), lost.held_by(member("AU")).await.unwrap()), (2, 0));
    assert_eq!(lost.to_recall(at(51), 10).await.unwrap(), [record("FR", 8), record("FR", 9)]);
    assert_eq!(lost.to_recall(at(50), 10).await.unwrap(), []);
}

#[tokio::test]
async fn a_lost_record_is_recalled_from_later_known_holders_too() {
    let test = TestStore::new().await;
    let (outbox, lost, recalls) = (test.store.outbox(), test.store.lost_records(), test.store.recalls());
    let (de, ca, gone) = (member("DE"), member("CA"), record("FR", 9));
    let unknown = recalls.start(recall(1, gone)).await;
    assert!(matches!(unknown, Err(RecallError::Record(RecordError::NotFound { .. }))), "{unknown:?}");
    outbox.note_held(de, held_by(&[9, 8]), HeldDecisions::default(), at(51)).await.unwrap();
    let started = recalls.start(recall(1, gone)).await.unwrap();
    assert_eq!(started.parties.iter().map(|p| p.party).collect::<Vec<_>>(), [de]);
    assert_eq!(recalls.start(recall(1, gone)).await.unwrap(), started, "again is no change");
    let again = recalls.start(recall(2, gone)).await;
    assert!(matches!(again, Err(RecallError::Record(RecordError::Recalled { .. }))), "{again:?}");
    assert_eq!(lost.list(None, 10).await.unwrap()[1].recall, Some(started.recall));
    assert_eq!(lost.to_recall(at(99), 10).await.unwrap(), [record("FR", 8)]);
    assert_eq!(recalls.start_all(vec![recall(2, gone), recall(3, record("FR", 8))]).await.unwrap(), 1);
    assert_eq!(lost.held_by(de).await.unwrap(), 0);
    outbox.note_held(ca, held_by(&[9]), HeldDecisions::default(), at(52)).await.unwrap();
    let told = recalls.to_send(ca, 0, 10, at(53)).await.unwrap();
    assert_eq!(told.iter().map(|t| (t.recall, t.record)).collect::<Vec<_>>(), [(started.recall, gone)]);
}

/// If a party's position is after the last recall of this store, it got recalls from a store that was lost.
#[tokio::test]
async fn a_recall_is_sent_at_any_position_until_it_is_answered() {
    let test = TestStore::new().await;
    let (recalls, de) = (test.store.recalls(), member("DE"));
    test.store.outbox().note_held(de, held_by(&[8, 9]), HeldDecisions::default(), at(1)).await.unwrap();
    let first = recalls.start(recall(1, record("FR", 8))).await.unwrap().recall;
    let told = async |after, second| {
        let told = recalls.to_send(de, after, 10, at(second)).await.unwrap();
        told.into_iter().map(|told| told.recall).collect::<Vec<_>>()
    };
    assert_eq!(told(5, 10).await, [first]);
    assert_eq!(told(5, 11).await, [], "it has a minute to answer");
    assert_eq!(told(5, 70).await, [first]);
    let second = recalls.start(recall(2, record("FR", 9))).await.unwrap().recall;
    assert_eq!(told(1, 71).await, [second, first], "what is new comes first");
    recalls.answered(de, first, comity_core::sharing::recall::Answer::Destroyed, vec![1], at(72)).await.unwrap();
    assert_eq!(told(5, 200).await, [second]);
}

/// The copy shares three records. The party may have lost one of them, and has another one that nobody shares.
#[tokio::test]
async fn a_restored_store_withholds_records_until_they_are_known_or_shared_again() {
    let test = TestStore::with_drafts(4).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    let records = |numbers: &[u8]| numbers.iter().map(|n| record("FR", *n)).collect::<BTreeSet<_>>();
    for n in 1..4 {
        test.share(n, n, &["DE", "CA"]).await;
    }
    let restored = Some(RestoreMark { incarnation: 2, at: at(2) });
    outbox.resume_after_unknown(de, arrival(7, vec![1]), restored).await.unwrap();
    assert_eq!(paused(outbox, de, &records(&[1, 2, 3, 4])).await, records(&[1, 2, 3]));
    assert_eq!(paused(outbox, member("CA"), &records(&[1, 2, 3, 4])).await, records(&[]));
    assert_eq!(outbox.withheld(None, 10).await.unwrap(), [], "it has not said yet what it holds");
    told(&test, de).await;
    outbox.end_withholding(de, records(&[1, 4])).await.unwrap();
    outbox.note_answered(de, at(60)).await.unwrap();
    let withheld = outbox.withheld(None, 10).await.unwrap();
    assert_eq!(withheld, [(record("FR", 2), vec![de]), (record("FR", 3), vec![de])]);
    assert_eq!(outbox.withheld(None, 1).await.unwrap(), withheld[..1]);
    assert_eq!(outbox.withheld(Some(record("FR", 2)), 10).await.unwrap(), withheld[1..]);
    assert_eq!(outbox.withheld_counts(&Default::default()).await.unwrap(), BTreeMap::from([(de, 2)]));

    // When the same party connects again, records that were decided by then are not asked about again. The party may have lost some
    // itself.
    outbox.resume_after_unknown(de, arrival(9, vec![2]), restored).await.unwrap();
    assert_eq!(paused(outbox, de, &records(&[1, 2, 3])).await, records(&[2, 3]));
    test.share(2, 2, &["DE"]).await;
    test.store.records().withdraw(record("FR", 3), at(61)).await.unwrap();
    assert_eq!(paused(outbox, de, &records(&[1, 2, 3, 4])).await, records(&[]));
}

/// The copy shares four records: one was released, another was released and is queued again, and two were not released yet.
#[tokio::test]
async fn a_party_at_a_known_position_keeps_its_records_and_the_others_are_withheld() {
    let test = TestStore::with_drafts(5).await;
    let (outbox, de, ca) = (test.store.outbox(), member("DE"), member("CA"));
    let all: BTreeSet<RecordId> = (1..6).map(|n| record("FR", n)).collect();
    test.share(1, 1, &["DE", "CA"]).await;
    test.share(2, 2, &["DE", "CA"]).await;
    assert_eq!(told(&test, de).await.len(), 2);
    outbox.enqueue(de, record("FR", 2)).await.unwrap();
    test.share(3, 3, &["DE", "CA"]).await;
    test.share(4, 4, &["DE", "CA"]).await;
    let restored = RestoreMark { incarnation: 2, at: at(2) };
    outbox.resume_after_known(de, arrival(2, vec![1]), restored).await.unwrap();
    let kept_back: BTreeSet<RecordId> = all.iter().copied().skip(1).take(3).collect();
    assert_eq!(paused(outbox, de, &all).await, kept_back);
    let listed = outbox.withheld(None, 10).await.unwrap();
    assert_eq!(listed.iter().map(|(record, _)| *record).collect::<BTreeSet<_>>(), kept_back, "what it holds is known");
    let exactly = outbox.last_items(de, &all).await.unwrap();
    assert_eq!(exactly.keys().copied().collect::<Vec<_>>(), [record("FR", 1), record("FR", 2)]);

    // The party's store is also lost, so nothing counts as released. Records that were shared since are released to it.
    let later = NewShare {
        records: vec![(record("FR", 5), version(5))],
        parties: BTreeSet::from([ca]),
        terms: StoredShare::PLAIN,
        at: at(3),
    };
    test.store.records().share(later).await.unwrap();
    outbox.resume_after_known(ca, arrival(0, Vec::new()), restored).await.unwrap();
    let untold: BTreeSet<RecordId> = all.iter().copied().take(4).collect();
    assert_eq!(paused(outbox, ca, &all).await, untold);
    // After it was decided what to withhold, records that the party loses are released again.
    outbox.end_withholding(ca, untold).await.unwrap();
    outbox.resume_after_known(ca, arrival(0, Vec::new()), restored).await.unwrap();
    assert_eq!(paused(outbox, ca, &all).await, BTreeSet::new());
}

/// Until the party's node has a version that can say what it has, this is unknown. Withheld records are listed in the meantime.
#[tokio::test]
async fn records_withheld_from_a_party_that_cannot_answer_are_listed() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, ca) = (test.store.outbox(), member("DE"), member("CA"));
    test.share(1, 1, &["DE", "CA"]).await;
    let restored = RestoreMark { incarnation: 2, at: at(2) };
    let silent = |number| PartyPosition { number, cursor: vec![1], cannot_say: true };
    outbox.resume_after_unknown(de, silent(7), Some(restored)).await.unwrap();
    outbox.resume_after_known(ca, silent(0), restored).await.unwrap();
    assert_eq!(outbox.withheld(None, 10).await.unwrap(), [(record("FR", 1), vec![ca, de])]);
    for party in [de, ca] {
        assert!(!outbox.resume_point(party).await.unwrap().unwrap().is_answered);
    }
    outbox.note_version(de, false).await.unwrap();
    assert_eq!(outbox.withheld(None, 10).await.unwrap(), [(record("FR", 1), vec![ca])], "it is asked by now");
}

/// The copy shares three records that were never released. The party has two of them, with numbers that this store never gave.
#[tokio::test]
async fn records_that_a_party_holds_correctly_are_not_sent_again() {
    let test = TestStore::with_drafts(3).await;
    let (outbox, de) = (test.store.outbox(), member("DE"));
    for n in 1..4 {
        test.share(n, n, &["DE"]).await;
    }
    assert_eq!(told(&test, de).await.len(), 3);
    outbox.resume_after_unknown(de, arrival(9, vec![1]), None).await.unwrap();
    outbox.note_held(de, held_by(&[1, 2]), HeldDecisions::default(), at(51)).await.unwrap();
    assert_eq!(told(&test, de).await, [(10, record("FR", 3), true)], "of the third nobody knows whether it has it");

    let test = TestStore::with_drafts(3).await;
    let outbox = test.store.outbox();
    for n in 1..3 {
        test.share(n, n, &["DE"]).await;
    }
    outbox.resume_after_unknown(de, arrival(9, vec![1]), None).await.unwrap();
    outbox.note_held(de, held_by(&[1, 2, 3]), HeldDecisions::default(), at(51)).await.unwrap();
    // Nobody shares the third record any more.
    assert_eq!(told(&test, de).await, [(10, record("FR", 3), false)]);
    assert_eq!(outbox.released_after(de, 9, 10).await.unwrap().len(), 1, "no number was given for what it has");
}

/// The copy shares three records. After the copy was made, one was withdrawn and one was changed.
#[tokio::test]
async fn a_restored_store_withholds_what_was_withdrawn_after_the_backup_on_sqlite() {
    let test = TestStore::with_drafts(3).await;
    let (de, all) = (member("DE"), (1..4).map(|n| record("FR", n)).collect::<BTreeSet<_>>());
    for n in 1..4 {
        test.share(n, n, &["DE"]).await;
    }
    assert_eq!(told(&test, de).await.len(), 3);
    // The copy contains what was taken back before it was made.
    test.store.records().revise(record("FR", 3), version(3), revision(13, "A better title")).await.unwrap();
    test.share(3, 13, &["DE"]).await;
    let (folder, _) = test.crash_copy();
    test.store.records().withdraw(record("FR", 1), at(60)).await.unwrap();
    test.store.records().revise(record("FR", 2), version(2), revision(12, "A better title")).await.unwrap();
    std::fs::copy(test.erasures(), folder.path().join("erasures")).unwrap();

    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    let withheld = paused(copy.outbox(), de, &all).await;
    assert_eq!(withheld, all.iter().copied().take(2).collect());
    let pending = copy.outbox().pending(de, None, 10).await.unwrap();
    let open: Vec<_> = pending.iter().map(|c| (c.record, c.share.is_some())).collect();
    assert_eq!(open, [(record("FR", 1), false), (record("FR", 2), false), (record("FR", 3), true)]);
    assert!(copy.records().was_taken_back(record("FR", 2), version(2)));
    assert!(!copy.records().was_taken_back(record("FR", 2), version(12)));
    copy.records().revise(record("FR", 2), version(2), revision(22, "Saved again")).await.unwrap();
    let again = NewShare {
        records: vec![(record("FR", 2), version(22))],
        parties: BTreeSet::from([de]),
        terms: StoredShare::PLAIN,
        at: at(61),
    };
    copy.records().share(again).await.unwrap();
    copy.close().await;
    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    assert_eq!(paused(copy.outbox(), de, &all).await, BTreeSet::from([record("FR", 1)]));
}

/// After the copy was made, all but the last were edited and taken back: the third by a version before 0.5.0.
#[tokio::test]
async fn a_restored_store_knows_of_withdrawals_of_later_versions_on_sqlite() {
    let test = TestStore::with_drafts(4).await;
    test.share(2, 2, &["DE"]).await;
    let (folder, _) = test.crash_copy();
    for n in [1, 2] {
        test.store.records().revise(record("FR", n), version(n), revision(10 + n, "Edited")).await.unwrap();
        test.store.records().withdraw(record("FR", n), at(60)).await.unwrap();
    }
    let lines = std::fs::read_to_string(test.erasures()).unwrap() + &format!("\n{} {}\n", record("FR", 3), version(13));
    std::fs::write(folder.path().join("erasures"), lines).unwrap();

    let ids = [1, 2, 3, 4].map(|n| record("FR", n));
    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    let rows = copy.records().get_many(&ids).await.unwrap();
    assert_eq!(rows[0].state, crate::records::RecordState::Withdrawn);
    let refusals = Vec::from_iter(rows.iter().map(|row| copy.records().expect_up_to_date(row)));
    assert!(matches!(refusals[1], Err(RecordError::WithdrawnAfterBackup { .. })));
    assert!(matches!(refusals[2], Err(RecordError::VersionLost { .. })));
    assert!(refusals[3].is_ok());

    // An unchanged save makes a new version, and lifts nothing for a withdrawn record.
    for (row, n) in [(&rows[1], 22), (&rows[2], 23)] {
        let same = Revision { document: row.document.clone(), ..revision(n, "Ignored") };
        assert_eq!(copy.records().revise(row.id, row.version, same).await.unwrap().version, version(n));
    }
    copy.close().await;
    let copy = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    let share = |id, n| {
        let records = vec![(id, version(n))];
        NewShare { records, parties: [member("DE")].into(), terms: StoredShare::PLAIN, at: at(61) }
    };
    let refused = copy.records().share(share(ids[1], 22)).await;
    assert!(matches!(refused, Err(RecordError::WithdrawnAfterBackup { .. })), "{refused:?}");
    copy.records().share(share(ids[2], 23)).await.unwrap();
    assert_eq!(copy.records().get(ids[2]).await.unwrap().unwrap().lost_version, None);
}

#[tokio::test]
async fn a_reported_version_that_the_store_lacks_ends_the_shares_and_keeps_their_terms() {
    let test = TestStore::with_drafts(2).await;
    let (outbox, records) = (test.store.outbox(), test.store.records());
    let [de, ca] = ["DE", "CA"].map(member);
    let id = record("FR", 1);
    let terms = StoredShare { until: Some(at(900)), onward: None };
    records
        .share(NewShare { records: vec![(id, version(1))], parties: [de, ca].into(), terms, at: at(2) })
        .await
        .unwrap();
    told(&test, de).await;
    outbox
        .resume_after_unknown(de, arrival(9, vec![1]), Some(RestoreMark { incarnation: 2, at: at(55) }))
        .await
        .unwrap();
    let mut held = held_by(&[1, 2]);
    held[0].version = version(11);
    outbox.note_held(de, held, HeldDecisions::default(), at(60)).await.unwrap();
    outbox.note_answered(de, at(60)).await.unwrap();

    let row = records.get(id).await.unwrap().unwrap();
    assert_eq!(row.shares, [].into());
    assert_eq!(row.lost_version, Some(LostVersion { holders: vec![de], is_saved_again: false }));
    let ended = records.ended_terms(&[id]).await.unwrap().remove(&id).unwrap();
    assert_eq!(ended, [(ca, ShareTerms::new(None, Some(at(900))).ended(version(1)).unwrap())].into());
    assert_eq!(outbox.withheld(None, 10).await.unwrap(), [(id, vec![de]), (record("FR", 2), vec![de])]);
    assert_eq!(records.lost_shares().await.unwrap(), [(record("FR", 2), de)]);
    assert!(outbox.sent_copies(Some(de), &[id]).await.unwrap()[0].holder.is_lost_version);
    outbox.decide_again_at(de, vec![(id, at(700))]).await.unwrap();
    assert_eq!(outbox.next_end(at(0)).await.unwrap(), Some(at(700)));

    let added = records.revise_for(id, version(1), revision(3, "Added"), [].into(), None).await;
    assert!(matches!(added, Err(RecordError::VersionLost { .. })), "{added:?}");
    records.take_back(de, [id].into(), false).await.unwrap();
    assert_eq!(outbox.lost_copies(&[id]).await.unwrap(), []);
}

/// Evidence was released to the party while the record that it points to was withheld, so the link was left out.
#[tokio::test]
async fn links_to_a_record_that_is_no_longer_withheld_are_decided_again() {
    let test = TestStore::with_drafts(1).await;
    let (outbox, de, target) = (test.store.outbox(), member("DE"), record("FR", 1));
    test.share(1, 1, &["DE"]).await;
    outbox
        .resume_after_unknown(de, arrival(7, vec![1]), Some(RestoreMark { incarnation: 2, at: at(2) }))
        .await
        .unwrap();
    let evidence = test.evidence_on(target, &["DE"]).await;
    told(&test, de).await;
    assert_eq!(outbox.pending(de, None, 10).await.unwrap(), []);
    let decisions = HeldDecisions {
        no_longer_withheld: BTreeSet::from([target]),
        settled: BTreeSet::from([target]),
        ..HeldDecisions::default()
    };
    outbox.note_held(de, held_by(&[1]), decisions, at(51)).await.unwrap();
    let pending = outbox.pending(de, None, 10).await.unwrap();
    assert_eq!(pending.iter().map(|c| c.record).collect::<Vec<_>>(), [evidence]);
}

/// The party had destroyed the record and has it again, because its own store was restored from a copy.
#[tokio::test]
async fn a_party_that_holds_a_recalled_record_again_is_asked_again() {
    let test = TestStore::new().await;
    let (outbox, recalls, de, gone) = (test.store.outbox(), test.store.recalls(), member("DE"), record("FR", 9));
    outbox.note_held(de, held_by(&[9]), HeldDecisions::default(), at(1)).await.unwrap();
    let recall = recalls.start(recall(1, gone)).await.unwrap().recall;
    recalls.to_send(de, 0, 10, at(2)).await.unwrap();
    recalls.answered(de, recall, comity_core::sharing::recall::Answer::Destroyed, vec![1], at(3)).await.unwrap();
    assert_eq!(recalls.to_send(de, 5, 10, at(100)).await.unwrap(), []);
    outbox.note_held(de, held_by(&[9]), HeldDecisions::default(), at(101)).await.unwrap();
    let told = recalls.to_send(de, 5, 10, at(102)).await.unwrap();
    assert_eq!(told.iter().map(|t| t.record).collect::<Vec<_>>(), [gone]);
}

#[tokio::test]
async fn a_copy_that_was_retained_before_a_loss_is_still_held() {
    let test = TestStore::with_drafts(1).await;
    let outbox = test.store.outbox();
    let de = member("DE");
    test.share(1, 1, &["DE"]).await;
    told(&test, de).await;
    let started = test.store.recalls().start(recall(2, record("FR", 1))).await.unwrap();
    let retained = comity_core::sharing::recall::Answer::Retained;
    test.store.recalls().answered(de, started.recall, retained, vec![1], at(55)).await.unwrap();

    outbox.resume_after_unknown(de, arrival(7, vec![1]), None).await.unwrap();
    outbox.note_answered(de, at(60)).await.unwrap();
    assert_eq!(outbox.sent_copies(Some(de), &[record("FR", 1)]).await.unwrap().len(), 1);
}

/// Selects the records whose rows a restore has paused.
async fn paused(
    outbox: &crate::sharing::outbox::Outbox,
    party: MemberId,
    records: &BTreeSet<RecordId>,
) -> BTreeSet<RecordId> {
    let rows = outbox.exceptions(party, records).await.unwrap();
    rows.into_iter().filter(|(_, row)| row.is_paused).map(|(record, _)| record).collect()
}
