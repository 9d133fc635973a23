use std::path::{Path, PathBuf};

use comity_core::RecordKind;
use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::records::document::Document;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_row::{Onward, ProvenCopy, ShareCap, ShareRow, StoreFacts, StoredShare};

use super::*;
use crate::NationalStore;
use crate::records::{NewRecord, NewShare, lost_shares, sharing};
use crate::restore::late_erasures;
use crate::sharing::outbox::{lost_copies, restore_pause};
use crate::test_store::{FEDERATION, TestStore, at, draft, member, open_copy, record, version};

fn pair() -> Pair {
    (record("FR", 1), member("DE"))
}

fn grant() -> RecordId {
    RecordId::new(member("FR"), RecordKind::Grant, [1; 10])
}

fn granted() -> StoredShare {
    StoredShare { until: None, onward: Some(Onward { grant: grant(), purpose: "a trial".to_owned() }) }
}

fn share(terms: StoredShare) -> ShareEvent {
    ShareEvent::Share {
        terms,
        at: at(2),
        approval: None,
        after_annulment: "CW-2026-0001".parse().ok(),
        last_line: None,
    }
}

async fn happen(store: &NationalStore, event: ShareEvent) {
    let sealer = store.eraser().sealer.clone();
    let database = &store.eraser().database;
    database.write(move |c| Box::pin(async move { apply(c, &sealer, vec![(pair(), event)]).await })).await.unwrap();
}

async fn stored(store: &NationalStore) -> ShareRow {
    let connection = &mut store.eraser().database.read().await.unwrap();
    Rows::read(connection, &store.eraser().sealer, [pair()]).await.unwrap().get(pair())
}

fn sources(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files = paths.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] });
    files.filter(|path| !path.to_string_lossy().ends_with("tests.rs")).collect()
}

/// The compiler lets only this module call `Rows::set` and `Rows::write`, and no other crate has a connection.
#[test]
fn only_one_function_writes_the_table() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut found = Vec::new();
    for file in sources(&source) {
        let text = std::fs::read_to_string(&file).unwrap();
        let words: Vec<&str> =
            text.split(|it: char| it.is_whitespace() || "\"(".contains(it)).filter(|it| !it.is_empty()).collect();
        let writes = [&["INTO", "share"][..], &["UPDATE", "share"], &["DELETE", "FROM", "share"], &["rows.set"]];
        for write in writes.into_iter().filter(|write| words.windows(write.len()).any(|window| window == *write)) {
            found.push(format!("{}: {}", file.strip_prefix(&source).unwrap().display(), write.join(" ")));
        }
    }
    found.sort();
    assert_eq!(
        found,
        [
            "sharing/shares.rs: rows.set",
            "sharing/shares/codec.rs: INTO share",
            "sharing/shares/migration.rs: rows.set",
            "sharing/shares/table.rs: DELETE FROM share"
        ]
    );
}

#[tokio::test]
async fn every_field_of_a_row_is_read_as_it_was_written() {
    let test = TestStore::with_drafts(1).await;
    let facts = StoreFacts { version: version(1), is_withdrawn: false, is_replaced: false, newest_approval: 0 };
    let copy = |version, until| ProvenCopy { version, until, purpose: Some("a trial".to_owned()), sent_at: at(3) };
    let mut expected = ShareRow::default();
    for event in [
        share(StoredShare { until: Some(at(90)), ..granted() }),
        ShareEvent::Capped(ShareCap { most: Some(ReleaseLevel::Read), number: 7 }),
        ShareEvent::Expelled,
        ShareEvent::LostTakeBack { at: at(4) },
        ShareEvent::Line {
            line: ShareLine::Renewed { grant: Some(grant()), until: Some(at(99)) },
            at: at(4),
            is_late: false,
        },
        ShareEvent::ReportedStoredVersion {
            copy: copy(version(1), Some(at(95))),
            at: at(5),
            is_as_shared: false,
            is_ended_by_policy: false,
        },
        ShareEvent::EndedByPolicy,
        ShareEvent::ReportedLostVersion { copy: copy(version(9), None), at: at(5), grant: Some(grant()) },
        share(StoredShare::PLAIN),
        ShareEvent::TakeBack { at: at(6), is_blind: true },
        ShareEvent::Line { line: ShareLine::Renewed { grant: None, until: None }, at: at(7), is_late: false },
    ] {
        let before = expected.clone();
        expected = next(expected, &event, facts).unwrap().row;
        assert_ne!(expected, before, "{event:?} shows nothing");
        happen(&test.store, event).await;
        assert_eq!(stored(&test.store).await, expected);
    }
}

#[tokio::test]
async fn a_row_that_says_nothing_is_deleted() {
    let test = TestStore::with_drafts(1).await;
    happen(&test.store, share(StoredShare::PLAIN)).await;
    happen(&test.store, ShareEvent::Recalled).await;
    let rows =
        query("SELECT party FROM share").fetch_all(&mut test.store.eraser().database.read().await.unwrap()).await;
    assert_eq!(rows.unwrap().len(), 0);
}

#[tokio::test]
async fn a_damaged_share_gives_nothing_and_can_still_be_taken_back() {
    for damage in [
        "UPDATE share SET purpose = after_annulment",
        "UPDATE share SET purpose = NULL",
        "UPDATE share SET onward = 'no id'",
        "UPDATE record SET seal_key = title",
    ] {
        let test = TestStore::with_drafts(1).await;
        let (record, party) = pair();
        happen(&test.store, share(granted())).await;
        test.tamper(damage).await;
        happen(&test.store, ShareEvent::Restored { at: at(3) }).await;
        assert_eq!(test.store.outbox().candidates(party, &[record]).await.unwrap()[0].share, None, "{damage}");
        test.store.records().take_back(party, [record].into(), false).await.unwrap();
        assert!(stored(&test.store).await.is_taken_back(), "{damage}");
    }
}

#[tokio::test]
async fn a_share_that_a_backup_brings_back_ends_with_its_erased_grant_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    let (record, party) = pair();
    let document = format!(
        r#"{{"marking":{{"tier":"secret"}},"about":"{record}","to":"DE","decision":"granted","purpose":"a trial"}}"#
    );
    let document = Document::from_json(RecordKind::Grant, document.as_bytes()).unwrap();
    test.store.records().create(NewRecord { id: grant(), document, ..draft(2) }).await.unwrap();
    let on = |terms| NewShare { records: vec![(record, version(1))], parties: [party].into(), terms, at: at(2) };
    test.store.records().share(on(granted())).await.unwrap();
    let (backup, _) = test.crash_copy();
    test.store.records().share(on(StoredShare::PLAIN)).await.unwrap();
    let erased = ErasedRecord { record: grant(), ballots: [].into(), entries: [].into() };
    test.store.eraser().erase(erased, version(2), at(5)).await.unwrap();
    assert_eq!(stored(&test.store).await.share().unwrap().terms, StoredShare::PLAIN);

    std::fs::copy(test.erasures(), backup.path().join("erasures")).unwrap();
    let restored = open_copy(&backup, member("FR"), FEDERATION).await.unwrap();
    let row = stored(&restored).await;
    assert_eq!(row.share(), None);
    assert_eq!(row.kept.unwrap().has_purpose, Some(true));
}

/// These run twice a second, or for every page of tasks.
#[tokio::test]
async fn no_frequent_statement_reads_the_ordinary_shares_on_sqlite() {
    let test = TestStore::new().await;
    let connection = &mut test.store.eraser().database.read().await.unwrap();
    for (statement, parameters) in [
        (queue::ENDED, 2),
        (restore_pause::UNDECIDED, 2),
        (restore_pause::COUNTS, 1),
        (lost_copies::ANY_OF_PARTY, 1),
        (lost_shares::ALL, 0),
        (sharing::CAPPED, 0),
        (late_erasures::TO_DECIDE, 1),
    ] {
        let plan = query(format!("EXPLAIN QUERY PLAN {statement}").leak());
        let rows = (0..parameters).fold(plan, |plan, _| plan.bind(1_i64)).fetch_all(connection).await.unwrap();
        for step in rows.iter().map(|row| columns::text(row, "detail").unwrap()) {
            let reads_shares = matches!(step.split(' ').nth(1), Some("s" | "share"));
            let is_by_partial_index = step.contains("INDEX share_") && !step.contains("share_by_party");
            let is_narrow = is_by_partial_index || step.contains("record=?");
            assert!(!reads_shares || is_narrow, "{step} in {statement}");
        }
    }
}
