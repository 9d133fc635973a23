use comity_core::approvals::action::Action;
use comity_core::approvals::outcome::Outcome;
use comity_core::sharing::recall::Answer;
use comity_core::values::canonical;
use comity_core::{Marking, RecordKind, Tier};
use serde_json::json;

use super::*;
use crate::NationalStore;
use crate::approvals::idempotency::AnsweredCall;
use crate::approvals::request_id::{RequestId, RequestKind};
use crate::approvals::{ApprovalError, ItemResult, NewApproval};
use crate::notes::StoredNote;
use crate::notes::gap_notes::GapNote;
use crate::records::{NewRecord, NewShare, StoredShare};
use crate::test_store::{
    FEDERATION, TestStore, at, draft, member, open_copy, person, proposal, record, revision, version,
};

const CANARY: &str = "CANARY";
const BALLOT: Hex32 = Hex32([0xab; 32]);

fn erased() -> ErasedRecord {
    ErasedRecord {
        record: record("FR", 1),
        ballots: [BALLOT].into(),
        entries: ["CW-2026-0001".parse().unwrap()].into(),
    }
}

fn recall_id() -> RecordId {
    RecordId::new(member("FR"), RecordKind::Recall, [1; 10])
}

fn approval(n: usize, action: serde_json::Value, summary: &str) -> NewApproval {
    let action: Action = serde_json::from_value(action).unwrap();
    NewApproval {
        id: format!("A-{n}"),
        kind: action.about().kind,
        author: draft(1).author,
        author_chain: String::new(),
        payload: canonical::to_vec(&action),
        summary: summary.to_owned(),
        resource: action.resource(),
        resource_version: None,
        created: at(3),
        expires: at(99),
    }
}

fn tabling(n: u8) -> serde_json::Value {
    let (proposal, command_id) = (record("FR", n), "01".repeat(16));
    json!({"table": {"proposal": proposal, "version": version(n), "command_id": command_id, "salt": BALLOT}})
}

/// A store in which every text about record 1 has the canary, and each text about record 2 is `KEPT`.
async fn with_canaries() -> TestStore {
    let (test, id, author) = (TestStore::new().await, record("FR", 1), draft(1).author);
    let (store, marking) = (&test.store, Marking::originator_only(Tier::Secret));
    let request_id = Some(RequestId::of_document("key/0/row".to_owned(), &proposal(CANARY)));
    store.records().create(NewRecord { document: proposal(CANARY), request_id, ..draft(1) }).await.unwrap();
    store.records().create(NewRecord { document: proposal("KEPT"), ..draft(2) }).await.unwrap();
    let terms = StoredShare { until: Some(at(900)), onward: None };
    let share = NewShare { records: vec![(id, version(1))], parties: [member("CA")].into(), terms, at: at(2) };
    store.records().share(share).await.unwrap();
    store.records().revise(id, version(1), revision(9, &format!("{CANARY}, edited"))).await.unwrap();
    test.share(1, 9, &["DE"]).await;
    test.tamper(RELEASED).await;
    let recall = Recall { marking: marking.clone(), about: id, reason: CANARY.to_owned() };
    let new = NewRecord { id: recall_id(), document: Document::Recall(recall.clone()), ..draft(3) };
    store.recalls().start(new).await.unwrap();
    store.recalls().answered(member("DE"), recall_id(), Answer::Retained, CANARY.into(), at(4)).await.unwrap();

    let (salts, v, command_id) = ([BALLOT; 2], version(1), "01".repeat(16));
    let vote = |ballot: Hex32, reason| {
        let vote = json!({"ballot": ballot, "choice": "no", "reason": reason, "command_id": command_id});
        json!({ "vote": vote })
    };
    let event = json!({"from": CANARY, "to": CANARY, "at": at(1), "hash_checked": false, "note": CANARY});
    let grant = json!({"marking": marking, "about": id, "to": "CA", "decision": "granted", "purpose": CANARY});
    let dossier = json!({
        "entry": "CW-2026-0001", "to": {"authority": "KEPT", "case": "17"}, "intended_use": "lead", "exhibits": [],
        "clearance": {"tier": "secret"}, "left_out": [{"record": id, "why": {"reason": CANARY}}],
    });
    let actions = [
        (json!({"set": {"items": [vote(BALLOT, CANARY), vote(Hex32([1; 32]), "KEPT")]}}), ""),
        (tabling(2), "table it; see ballot ababababab (CANARY)"),
        (tabling(1), CANARY),
        (vote(BALLOT, CANARY), CANARY),
        (json!({"hold": {"ballot": BALLOT, "reason": CANARY, "command_id": command_id}}), CANARY),
        (json!({"recall": {"recall": recall, "id": recall_id(), "version": v, "salts": salts}}), ""),
        (json!({"custody": {"record": id, "event": event, "parties": [], "version": v, "salts": salts}}), ""),
        (json!({"grant": {"grant": grant, "id": recall_id(), "version": v, "grant_version": v, "salts": salts}}), ""),
        (json!({"dossier": dossier}), ""),
    ];
    for (n, (action, summary)) in actions.into_iter().enumerate() {
        let id = store.approvals().create(approval(n, action, summary)).await.unwrap().id;
        let refused = Outcome::Refused { reason: if n == 1 { "KEPT" } else { CANARY }.to_owned() };
        store.approvals().refuse(&id, &person("approver", "desk-2"), refused, at(4)).await.unwrap();
    }
    for (n, text) in [(1, CANARY), (2, "KEPT")] {
        let outcome = Outcome::Failed { reason: None, message: text.to_owned() };
        store.approvals().finish_items("A-0", vec![ItemResult { number: n.into(), outcome }]).await.unwrap();
        let answer = format!("{} {text}", record("FR", n)).into_bytes();
        let notes = [(NoteKind::Conditions, record("FR", n).to_string()), (NoteKind::GapDraft, format!("G-{n}"))].map(
            |(kind, matter)| StoredNote {
                position: 0,
                kind,
                matter,
                document: answer.clone(),
                author: author.clone(),
                at: at(4),
            },
        );
        store.notes().add(notes.into(), None).await.unwrap();
        let call = AnsweredCall { digest: BALLOT, answer };
        store.answered_calls().keep(&author, &n.to_string(), call, at(4), at(0)).await.unwrap();
    }
    test
}

/// Notes every shared record as sent.
const RELEASED: &str = "INSERT INTO outbox_item (party, number, record, version, level, at)
    SELECT s.party, r.position, r.id, r.version, 'read', 0 FROM share s JOIN record r ON r.id = s.record
    WHERE s.decision = 'shared'";

/// Every value that the store's key opens, with the encrypted key of its row.
async fn opened(store: &NationalStore) -> Vec<(String, Vec<u8>)> {
    let select = "SELECT r.id, r.seal_key, v.document AS a, v.views AS b, v.views AS c
            FROM record r JOIN record_version v ON v.record = r.id
        UNION ALL SELECT id, seal_key, payload, summary, outcome FROM approval
        UNION ALL SELECT id, seal_key, i.outcome, NULL, NULL FROM approval a JOIN approval_item i ON i.approval = a.id
        UNION ALL SELECT id, seal_key, document, NULL, NULL FROM judgement
        UNION ALL SELECT id, seal_key, answer, NULL, NULL FROM answered_call";
    let (Eraser { database, sealer, .. }, mut all) = (store.eraser(), Vec::new());
    for row in query(select).fetch_all(&mut database.read().await.unwrap()).await.unwrap() {
        let wrapped = columns::bytes(&row, "seal_key").unwrap();
        let key = sealer.key(&columns::text(&row, "id").unwrap(), &wrapped).unwrap();
        for sealed in ["a", "b", "c"].into_iter().filter_map(|column| columns::bytes_if_any(&row, column).unwrap()) {
            let places = ["document", "views", "payload", "summary", "outcome", "item outcome", "answer"];
            let text = places.into_iter().find_map(|place| key.open(place, &sealed).ok()).unwrap();
            all.push((String::from_utf8_lossy(&text).into_owned(), wrapped.clone()));
        }
    }
    all
}

async fn count(store: &NationalStore, word: &str) -> usize {
    opened(store).await.iter().map(|(text, _)| text.matches(word).count()).sum()
}

#[tokio::test]
async fn no_text_of_an_erased_record_is_left_and_those_of_others_stay() {
    let (test, id, author) = (with_canaries().await, record("FR", 1), draft(1).author);
    let (store, before, kept) = (&test.store, opened(&test.store).await, count(&test.store, "KEPT").await);
    assert_eq!(store.records().ended_terms(&[id]).await.unwrap().len(), 1);
    for _ in 0..2 {
        store.eraser().erase(erased(), version(9), at(5)).await.unwrap();
        assert_eq!(store.records().ended_terms(&[id]).await.unwrap(), [].into());
        assert_eq!((count(store, CANARY).await, count(store, "KEPT").await), (0, kept));
        assert_eq!(store.recalls().get(id).await.unwrap().unwrap().parties[0].envelope, None);
        store.recalls().answered(member("DE"), recall_id(), Answer::Retained, CANARY.into(), at(6)).await.unwrap();
    }
    assert!(store.eraser().empty_log().await.unwrap());
    let after = opened(store).await;
    for (text, key) in before.iter().filter(|(text, _)| text.contains(CANARY)) {
        assert!(after.iter().all(|(_, other)| other != key), "{text} has kept its key");
        assert!(!test.is_on_sqlite() || !(test.files_have(key) || test.files_have(CANARY.as_bytes())), "{text}");
    }
    assert_eq!(store.records().get(id).await.unwrap(), None);
    assert_eq!(store.records().version(id, version(1)).await.unwrap(), None);
    assert_eq!(store.markings().histories(&[id]).await.unwrap()[&id].len(), 2);
    assert_eq!(store.outbox().ever_received(id).await.unwrap(), [member("DE")].into());
    let approvals = store.approvals().list(None, None, 100).await.unwrap();
    assert_eq!(approvals.iter().flat_map(|approval| approval.action()).count(), 9);
    let dismissed = store.notes().in_force(NoteKind::ErasedDraft).await.unwrap();
    assert_eq!(Vec::from_iter(dismissed.iter().map(|note| &note.matter)), ["G-1"]);
    let row = store.answered_calls().find(&author, RequestKind::Record, "key/0/row").await.unwrap();
    assert_eq!(row, Some(AnsweredCall { digest: Hex32([0; 32]), answer: id.to_string().into_bytes() }));
    let late = store.approvals().create(approval(20, tabling(1), CANARY)).await;
    assert!(matches!(late, Err(ApprovalError::RecordErased { .. })));
    store.rotate_key().await.unwrap();
    assert!(store.watch_damaged().borrow().is_empty());
}

#[tokio::test]
async fn a_record_that_has_changed_or_left_meanwhile_is_not_erased() {
    let test = TestStore::with_drafts(1).await;
    let erase = async |n| test.store.eraser().erase(erased(), version(n), at(5)).await;
    assert!(matches!(erase(2).await, Err(RecordError::Conflict { .. })));
    test.share(1, 1, &["DE"]).await;
    test.tamper(RELEASED).await;
    assert!(matches!(erase(1).await, Err(RecordError::Conflict { .. })));
    assert!(test.reopen().await.store.records().get(record("FR", 1)).await.unwrap().is_some());
}

/// A crash before the commit leaves the same files as a restore, with any part of the new line.
#[tokio::test]
async fn after_a_crash_or_a_restore_the_record_is_whole_or_erased_on_sqlite() {
    let test = with_canaries().await;
    let (whole, copies) = (count(&test.store, CANARY).await, [0, 1, 4, 8, 40, 73].map(|it| (it, test.crash_copy())));
    test.store.eraser().erase(erased(), version(9), at(5)).await.unwrap();
    let file = std::fs::read(test.erasures()).unwrap();
    for (lost_bytes, (folder, path)) in copies {
        std::fs::write(folder.path().join("erasures"), &file[..file.len() - lost_bytes]).unwrap();
        let store = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
        assert_eq!(count(&store, CANARY).await, if lost_bytes <= 1 { 0 } else { whole }, "{lost_bytes}");
        store.close().await;
        assert_eq!(crate::first_damage(&path, Some(&test.key_file())).await.unwrap(), None);
    }
}

#[tokio::test]
async fn the_erased_reasons_of_a_review_do_not_return_with_a_backup_on_sqlite() {
    let test = TestStore::with_drafts(1).await;
    let [erased, kept] = ["A-7K3M9QXT", "A-8K3M9QXT"];
    let note = |review: &str| StoredNote {
        position: 0,
        kind: NoteKind::ReviewReasons,
        matter: review.to_owned(),
        document: b"{}".to_vec(),
        author: draft(1).author,
        at: at(1),
    };
    test.store.notes().add(vec![note(erased), note(kept)], None).await.unwrap();
    let (backup, _) = test.crash_copy();
    test.store.eraser().erase_reasons(erased).await.unwrap();
    std::fs::copy(test.erasures(), backup.path().join("erasures")).unwrap();
    let restored = open_copy(&backup, member("FR"), FEDERATION).await.unwrap();
    for store in [&test.store, &restored] {
        let left = store.notes().in_force(NoteKind::ReviewReasons).await.unwrap();
        assert_eq!(Vec::from_iter(left.iter().map(|note| &note.matter)), [kept]);
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn the_tables_with_keys_are_rewritten_only_after_a_destruction_on_postgres() {
    let test = TestStore::at_server(Some(comity_testkit::need(comity_testkit::Need::Postgres))).await;
    test.store.records().create(draft(1)).await.unwrap();
    let mut session = test.session_of_a_node().await;
    let mut file_after_upkeep = async || -> String {
        test.store.space().remove_destroyed_keys().await.unwrap();
        sqlx::query_scalar("SELECT pg_relation_filepath('record')").fetch_one(&mut session).await.unwrap()
    };
    let first = file_after_upkeep().await;
    assert_eq!(file_after_upkeep().await, first);
    test.store.eraser().erase(erased(), version(1), at(5)).await.unwrap();
    assert_ne!(file_after_upkeep().await, first);
}

/// The kinds of which the store has no note any more.
async fn missing_kinds(store: &NationalStore) -> Vec<&'static str> {
    let mut missing = Vec::new();
    for &kind in NoteKind::ALL {
        if store.notes().in_force(kind).await.unwrap().is_empty() {
            missing.push(kind.as_str());
        }
    }
    missing
}

/// Every note names the record in its matter and in its document, so only its kind decides what erases it.
#[tokio::test]
async fn each_kind_of_note_is_erased_by_its_own_cause_and_no_other() {
    let test = TestStore::with_drafts(1).await;
    let store = &test.store;
    let id = record("FR", 1).to_string();
    let entry: comity_core::list::EntryId = "CW-2026-0001".parse().unwrap();
    let document =
        canonical::to_vec(&GapNote { entry: Some(entry.clone()), because: id.clone(), ..GapNote::default() });
    let note = |kind: &NoteKind| StoredNote {
        position: 0,
        kind: *kind,
        matter: id.clone(),
        document: document.clone(),
        author: draft(1).author,
        at: at(1),
    };
    // The first note of each kind is superseded by the second.
    store.notes().add(NoteKind::ALL.iter().chain(NoteKind::ALL).map(note).collect(), None).await.unwrap();

    store.notes().erase_for_annulled(&["CW-2026-0002".parse().unwrap()].into()).await.unwrap();
    assert_eq!(missing_kinds(store).await, [""; 0]);
    store.notes().erase_for_annulled(&[entry].into()).await.unwrap();
    assert_eq!(missing_kinds(store).await, ["gap"]);
    store.eraser().erase_reasons(&id).await.unwrap();
    assert_eq!(missing_kinds(store).await, ["review_reasons", "gap"]);
    store.eraser().erase(erased(), version(1), at(5)).await.unwrap();
    assert_eq!(
        missing_kinds(store).await.join(" "),
        "conditions delisting_wrote due_erasure dropped_links early_links amendment_base struck left_out \
         joined_by_name draft review_reasons gap"
    );
}

#[tokio::test]
async fn an_upgrade_removes_the_names_from_notes_on_gaps_and_the_petitioners_without_a_request() {
    let test = TestStore::with_drafts(1).await;
    let note = |kind, matter: String, document: &[u8], second| StoredNote {
        position: 0,
        kind,
        matter,
        document: document.to_vec(),
        author: draft(1).author,
        at: at(second),
    };
    let old = json!({
        "id": "G-1", "kind": "review_due", "entry": "CW-2026-0001", "subject": CANARY, "what": CANARY,
        "because": "KEPT", "is_dismissed": true,
    });
    let notes = vec![
        note(NoteKind::Gap, "G-1".to_owned(), &canonical::to_vec(&old), 1),
        note(NoteKind::Gap, "G-1".to_owned(), &canonical::to_vec(&old), 2),
        note(NoteKind::Petitioner, record("FR", 1).to_string(), b"KEPT", 3),
        note(NoteKind::Petitioner, record("FR", 2).to_string(), CANARY.as_bytes(), 4),
    ];
    test.store.notes().add(notes, None).await.unwrap();
    test.tamper(include_str!("../../migrations/0033_notes_without_names.sql")).await;
    let test = test.reopen().await;
    assert_eq!(count(&test.store, CANARY).await, 0);
    assert_eq!(count(&test.store, "KEPT").await, 3);
    let history = test.store.notes().history(NoteKind::Gap, "G-1", None, 9).await.unwrap();
    assert_eq!(Vec::from_iter(history.iter().map(|note| (note.position, note.at))), [(2, at(2)), (1, at(1))]);
    let gap: GapNote = canonical::from_slice(&history[0].document).unwrap();
    assert_eq!((gap.kind.as_str(), gap.is_dismissed), ("review_due", true));
}
