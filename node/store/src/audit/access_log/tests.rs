mod archive;
mod search;
mod superseded;

use comity_core::audit::access::{AccessRecord, AccessedResource, DeclaredLoss, Outcome};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use ed25519_dalek::SigningKey;

use super::*;
use crate::open_error::OpenError;
use crate::test_store::{FEDERATION, TestStore, at, member, open_copy, person};

const ORIGIN: &str = "fr.comity.example/access-log/1";

fn key() -> SigningKey {
    SigningKey::from_bytes(&[3; 32])
}

fn access(n: i64) -> AccessRecord {
    AccessRecord {
        who: Some(person("operator", &format!("desk-{}", n % 3))),
        member: Some(member(if n % 2 == 0 { "FR" } else { "DE" })),
        outcome: if n % 4 == 0 { Outcome::Denied } else { Outcome::Allowed },
        touched: vec![
            AccessedResource::resource(format!("R-{}", n % 7)),
            AccessedResource::resource(format!("R-{}", n % 7)),
            AccessedResource::resource("R-all"),
        ],
        ..AccessRecord::new(at(n), "127.0.0.1:4000", if n % 5 == 0 { "GetProposal" } else { "ListProposals" })
    }
}

async fn filled(leaves: i64) -> TestStore {
    let test = TestStore::new().await;
    for n in 0..leaves {
        assert_eq!(test.store.access_log().append(access(n)).await.unwrap(), n as u64);
    }
    test
}

#[tokio::test]
async fn a_leaf_has_the_appended_record() {
    let test = filled(5).await;
    let log = test.store.access_log();
    let leaves = log.leaves(1, 2).await.unwrap();
    assert_eq!(leaves.iter().map(|leaf| leaf.n).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(leaves[0].record().unwrap(), access(1));
    assert_ne!(leaves[0].leaf.salt, leaves[1].leaf.salt);
    let hashes = log.leaves(0, 100).await.unwrap().into_iter().map(|leaf| leaf.leaf.hash());
    assert_eq!(log.head(), Head { size: 5, root: merkle::root_of(hashes) });
    let test = test.reopen().await;
    assert_eq!(test.store.access_log().head().size, 5);
    assert_eq!(test.store.access_log().append(access(5)).await.unwrap(), 5);
    assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn proofs_hold_for_every_size() {
    let test = filled(23).await;
    let log = test.store.access_log();
    let leaves: Vec<Hex32> = log.leaves(0, 100).await.unwrap().into_iter().map(|leaf| leaf.leaf.hash()).collect();
    for size in 0..=23_u64 {
        let root = log.root_at(size).await.unwrap();
        assert_eq!(root, merkle::root_of(leaves.iter().take(size as usize).copied()));
        let consistency = log.prove_consistency(size, 23).await.unwrap();
        assert!(merkle::check_consistency(&consistency, 23, log.head().root, size, root), "{size}");
        for n in 0..size {
            let inclusion = log.prove_inclusion(size, n).await.unwrap();
            assert!(merkle::check_inclusion(&inclusion, size, root, n, leaves[n as usize]), "{n} of {size}");
        }
    }
    assert!(matches!(log.prove_inclusion(24, 1).await, Err(AccessLogError::BeyondEnd { asked: 24, size: 23 })));
    assert!(matches!(log.prove_inclusion(5, 5).await, Err(AccessLogError::BeyondEnd { asked: 5, size: 5 })));
    assert!(matches!(log.prove_consistency(9, 5).await, Err(AccessLogError::BeyondEnd { asked: 9, size: 5 })));
}

#[tokio::test]
async fn checkpoints_are_signed_once_for_each_size() {
    let test = filled(3).await;
    let log = test.store.access_log();
    assert!(log.latest_checkpoint().await.unwrap().is_none());
    let first = log.checkpoint_now(ORIGIN, &key()).await.unwrap();
    assert_eq!(first.verify(ORIGIN, &key().verifying_key()), Ok(()));
    assert_eq!(first.checkpoint.size, 3);
    assert_eq!(log.checkpoint_now(ORIGIN, &key()).await.unwrap(), first);
    // A new key signs the same head again.
    let other = SigningKey::from_bytes(&[4; 32]);
    let signed = log.checkpoint_now(ORIGIN, &other).await.unwrap();
    assert_eq!(signed.verify(ORIGIN, &other.verifying_key()), Ok(()));
    log.append(access(3)).await.unwrap();
    let second = log.checkpoint_now(ORIGIN, &other).await.unwrap();
    assert_eq!(log.latest_checkpoint().await.unwrap(), Some(second.clone()));
    let sizes = |notes: Vec<SignedCheckpoint>| notes.iter().map(|note| note.checkpoint.size).collect::<Vec<_>>();
    assert_eq!(sizes(log.checkpoints(None, 10).await.unwrap()), [3, 4]);
    assert_eq!(sizes(log.checkpoints(Some(3), 10).await.unwrap()), [4]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_callers_share_a_transaction_and_each_gets_its_leaf() {
    let test = TestStore::new().await;
    let tasks: Vec<_> = (0..50)
        .map(|task| {
            let log = test.store.access_log().clone();
            tokio::spawn(async move {
                let mut mine = Vec::new();
                for n in 0..10 {
                    let record = access(task * 10 + n);
                    mine.push((log.append(record.clone()).await.unwrap(), record));
                }
                mine
            })
        })
        .collect();
    let mut got = Vec::new();
    for task in tasks {
        got.extend(task.await.unwrap());
    }
    got.sort_by_key(|(n, _)| *n);
    assert_eq!(got.iter().map(|(n, _)| *n).collect::<Vec<_>>(), (0..500).collect::<Vec<_>>());
    let stored = test.store.access_log().leaves(0, 1000).await.unwrap();
    for ((n, record), leaf) in got.iter().zip(stored) {
        assert_eq!((*n, record), (leaf.n, &leaf.record().unwrap()));
    }
    assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn acknowledged_writes_survive_a_crash_on_sqlite() {
    let test = filled(9).await;
    test.store.access_log().checkpoint_now(ORIGIN, &key()).await.unwrap();
    let (folder, _) = test.crash_copy();
    let after = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    assert_eq!(after.access_log().head(), test.store.access_log().head());
    assert!(after.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn a_cancelled_append_does_not_damage_the_log() {
    let test = TestStore::new().await;
    for n in 0..50 {
        let log = test.store.access_log().clone();
        let call = tokio::spawn(async move { log.append(access(n)).await });
        tokio::task::yield_now().await;
        call.abort();
    }
    let log = test.store.access_log();
    let last = log.append(access(99)).await.unwrap();
    assert_eq!(log.head().size, last + 1);
    assert!(log.verify_stored().await.unwrap().is_sound());
    // Closing writes the waiting records and accepts no more.
    test.store.close().await;
    assert!(matches!(log.append(access(1)).await, Err(AccessLogError::Closed)));
    assert!(!log.is_healthy());
}

#[tokio::test]
async fn if_the_disk_fails_all_callers_fail_until_it_works_again_on_sqlite() {
    let test = filled(3).await;
    let log = test.store.access_log();
    let before = log.head();
    test.tamper("CREATE TRIGGER full BEFORE INSERT ON access_hash BEGIN SELECT RAISE(ROLLBACK, 'disk full'); END")
        .await;
    let tasks: Vec<_> = (0..20)
        .map(|n| {
            let log = log.clone();
            tokio::spawn(async move { log.append(access(n)).await })
        })
        .collect();
    for task in tasks {
        let failed = task.await.unwrap();
        assert!(matches!(failed, Err(AccessLogError::Unwritable(_))), "{failed:?}");
    }
    assert!(!log.is_healthy());
    assert_eq!(log.head(), before);
    test.tamper("DROP TRIGGER full").await;
    assert_eq!(log.append(access(3)).await.unwrap(), 3);
    assert!(log.is_healthy());
    assert!(log.verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn a_record_that_is_too_large_is_refused_alone() {
    let test = TestStore::new().await;
    let mut large = access(1);
    large.touched = (0..20_000).map(|n| AccessedResource::resource(format!("R-{n}"))).collect();
    let refused = test.store.access_log().append(large).await;
    assert!(matches!(refused, Err(AccessLogError::TooLarge { .. })));
    let mut wide = access(1);
    wide.touched = (0..3_000).map(|n| AccessedResource::resource(format!("R-{n}"))).collect();
    assert_eq!(test.store.access_log().append(wide).await.unwrap(), 0);
    assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn every_way_to_change_the_past_is_found_on_sqlite() {
    let cases: [(&'static str, Tampering); 7] = [
        ("UPDATE access_leaf SET record = replace(record, 'denied', 'failed') WHERE n = 4", Tampering::Leaf { n: 4 }),
        ("UPDATE access_leaf SET salt = zeroblob(32) WHERE n = 4", Tampering::Leaf { n: 4 }),
        ("UPDATE access_leaf SET salt = x'00' WHERE n = 4", Tampering::Leaf { n: 4 }),
        ("DELETE FROM access_leaf WHERE n = 4", Tampering::MissingLeaf { n: 4 }),
        (
            "UPDATE access_hash SET hashes = CAST(substr(hashes, 1, 32) || zeroblob(32) AS BLOB) WHERE idx = 1",
            Tampering::StoredHash { index: 2 },
        ),
        ("DELETE FROM access_hash WHERE idx = 1", Tampering::StoredHash { index: 1 }),
        ("UPDATE access_checkpoint SET note = x'00'", Tampering::Checkpoint { size: 9 }),
    ];
    for (sql, expected) in cases {
        let test = filled(9).await;
        let log = test.store.access_log();
        log.checkpoint_now(ORIGIN, &key()).await.unwrap();
        log.append(access(9)).await.unwrap();
        assert!(log.verify_stored().await.unwrap().is_sound());
        test.tamper(sql).await;
        let found = log.verify_stored().await.unwrap();
        assert_eq!(found.faults.first(), Some(&expected), "{sql}: {:?}", found.faults);
    }
}

/// An administrator who knows the format and computes every hash again.
async fn rewritten(with_checkpoints: bool) -> TestStore {
    let test = filled(9).await;
    test.store.access_log().checkpoint_now(ORIGIN, &key()).await.unwrap();
    let forged = TestStore::new().await;
    for n in 0..9 {
        let n = if n == 4 { 44 } else { n };
        forged.store.access_log().append(access(n)).await.unwrap();
    }
    if with_checkpoints {
        let stolen = SigningKey::from_bytes(&[9; 32]);
        forged.store.access_log().checkpoint_now(ORIGIN, &stolen).await.unwrap();
    }
    let attach = format!("ATTACH '{}' AS forged", forged.path().display());
    let tables = ["access_leaf", "access_hash", "access_checkpoint"];
    let tables = &tables[..if with_checkpoints { 3 } else { 2 }];
    let deletes: String = tables.iter().map(|table| format!("DELETE FROM {table};")).collect();
    let inserts: String =
        tables.iter().rev().map(|table| format!("INSERT INTO {table} SELECT * FROM forged.{table};")).collect();
    test.tamper(format!("{attach}; PRAGMA foreign_keys = OFF; BEGIN; {deletes} {inserts} COMMIT;").leak()).await;
    test
}

#[tokio::test]
async fn a_rewritten_log_contradicts_its_checkpoints_and_the_running_node_on_sqlite() {
    let test = rewritten(false).await;
    let found = test.store.access_log().verify_stored().await.unwrap();
    assert_eq!(found.faults, [Tampering::Root { size: 9 }, Tampering::Head]);
    let test = rewritten(true).await;
    let found = test.store.access_log().verify_stored().await.unwrap();
    assert_eq!((found.faults.as_slice(), found.checkpoints), ([Tampering::Head].as_slice(), 1));
}

#[tokio::test]
async fn a_log_that_contradicts_its_checkpoint_does_not_open_on_sqlite() {
    let cases: [(&'static str, Tampering); 5] = [
        (
            "DELETE FROM access_leaf WHERE n >= 7; DELETE FROM access_hash WHERE idx >= 11",
            Tampering::Shorter { size: 7, checkpoint: 9 },
        ),
        ("DELETE FROM access_hash WHERE idx = 16", Tampering::StoredHash { index: 16 }),
        (
            "UPDATE access_hash SET hashes = CAST(substr(hashes, 1, 96) || zeroblob(32) AS BLOB) WHERE idx = 11",
            Tampering::Root { size: 9 },
        ),
        ("UPDATE access_leaf SET record = replace(record, 'desk-0', 'desk-1') WHERE n = 9", Tampering::Leaf { n: 9 }),
        ("UPDATE access_checkpoint SET note = x'00'", Tampering::Checkpoint { size: 9 }),
    ];
    for (sql, expected) in cases {
        let test = filled(9).await;
        test.store.access_log().checkpoint_now(ORIGIN, &key()).await.unwrap();
        test.store.access_log().append(access(9)).await.unwrap();
        test.tamper(sql).await;
        test.store.close().await;
        match test.open_again(FEDERATION).await {
            Err(OpenError::AccessLog(AccessLogError::Tampered(found))) => assert_eq!(found, expected, "{sql}"),
            other => panic!("{sql}: {other:?}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_append_is_lost_or_reordered_with_few_or_many_callers() {
    let test = TestStore::new().await;
    let log = test.store.access_log();
    for callers in [1_i64, 16, 64, 256] {
        let (each, first) = (512 / callers, log.head().size);
        let tasks: Vec<_> = (0..callers)
            .map(|_| {
                let log = log.clone();
                tokio::spawn(async move {
                    let mut leaves = Vec::new();
                    for n in 0..each {
                        leaves.push(log.append(access(n)).await.unwrap());
                    }
                    leaves
                })
            })
            .collect();
        let mut all = Vec::new();
        for task in tasks {
            let leaves = task.await.unwrap();
            assert!(leaves.is_sorted(), "{callers} callers: {leaves:?}");
            all.extend(leaves);
        }
        all.sort_unstable();
        let end = first + (each * callers) as u64;
        assert!(all.into_iter().eq(first..end), "{callers} callers");
        assert_eq!(log.head().size, end);
    }
    assert!(log.verify_stored().await.unwrap().is_sound());
}

fn declaration(incarnation: u64) -> AccessRecord {
    let loss = DeclaredLoss {
        incarnation,
        lost: Vec::new(),
        declared_by: person("admin", "ops-1"),
        approved_by: person("approver", "desk-2"),
        reason: "the disk broke".into(),
        signature: String::new(),
    };
    AccessRecord { loss: Some(Box::new(loss)), ..AccessRecord::new(at(1), "a test", "declare loss") }
}

#[tokio::test]
async fn an_incarnation_begins_with_its_leaf_and_continues_after_a_restart() {
    let test = filled(5).await;
    let log = test.store.access_log();
    assert_eq!(log.incarnation(), Incarnation::FIRST);
    assert!(matches!(
        log.open_incarnation(access(1)).await,
        Err(AccessLogError::NoLaterIncarnation { declared: 0, now: 1 })
    ));
    assert_eq!(log.open_incarnation(declaration(2)).await.unwrap(), 5);
    assert!(log.open_incarnation(declaration(2)).await.is_err());
    let test = test.reopen().await;
    let log = test.store.access_log();
    assert_eq!(log.incarnation(), Incarnation { number: 2, opened_by: Some(5) });
    assert_eq!(log.opening().await.unwrap().unwrap().record().unwrap(), declaration(2));
    assert!(log.verify_stored().await.unwrap().is_sound());
    for (tampering, fault) in [
        ("UPDATE access_incarnation SET opened_by = 4", Tampering::Incarnation { number: 2 }),
        ("DELETE FROM access_incarnation", Tampering::Incarnation { number: 2 }),
        ("INSERT INTO access_incarnation (incarnation, opened_by) VALUES (3, 2)", Tampering::Incarnation { number: 3 }),
    ] {
        let test = filled(5).await;
        test.store.access_log().open_incarnation(declaration(2)).await.unwrap();
        test.tamper(tampering).await;
        let found = test.store.access_log().verify_stored().await.unwrap().faults;
        assert!(found.contains(&fault), "{tampering}: {found:?}");
    }
}

#[tokio::test]
async fn cosignatures_stay_with_their_checkpoint() {
    let test = filled(5).await;
    let log = test.store.access_log();
    let mut cosigned = log.checkpoint_now("fr/1", &key()).await.unwrap();
    assert_eq!(log.latest_cosigned(1).await.unwrap(), None);
    cosigned.cosign("de/node", &SigningKey::from_bytes(&[4; 32]), at(9));
    log.keep_cosigned(cosigned.clone(), 1).await.unwrap();
    log.append(access(6)).await.unwrap();
    let newer = log.checkpoint_now("fr/1", &key()).await.unwrap();
    assert_eq!(log.latest_cosigned(1).await.unwrap(), Some(cosigned.clone()));
    assert_eq!(log.latest_cosigned(2).await.unwrap(), None);
    assert_eq!(log.latest_checkpoint().await.unwrap(), Some(newer));
    // A cosignature by another member is added to the same note. One for another head is refused.
    let mut later = cosigned.clone();
    later.cosign("ca/node", &SigningKey::from_bytes(&[5; 32]), at(9));
    log.keep_cosigned(later.clone(), 2).await.unwrap();
    assert_eq!(log.latest_cosigned(2).await.unwrap(), Some(later));
    let mut forged = cosigned.checkpoint.clone();
    forged.root = Hex32([1; 32]);
    assert!(log.keep_cosigned(SignedCheckpoint::unsigned(forged), 9).await.is_err());
}

#[tokio::test]
async fn the_subtrees_outside_a_range_complete_the_root() {
    let test = filled(37).await;
    let log = test.store.access_log();
    let head = log.head();
    for (first, end) in [(0, 37), (5, 20), (16, 36), (36, 37)] {
        let mut frontier = merkle::Frontier::default();
        let left = merkle::Subtree::covering(0, first);
        for (subtree, hash) in left.iter().zip(log.subtree_hashes(&left).await.unwrap()) {
            assert!(frontier.push_subtree(subtree.level, hash));
        }
        log.leaves(first, (end - first) as usize)
            .await
            .unwrap()
            .iter()
            .for_each(|leaf| frontier.push(leaf.leaf.hash()));
        let right = merkle::Subtree::covering(end, head.size);
        for (subtree, hash) in right.iter().zip(log.subtree_hashes(&right).await.unwrap()) {
            assert!(frontier.push_subtree(subtree.level, hash));
        }
        assert_eq!((frontier.size(), frontier.root()), (head.size, head.root), "{first} to {end}");
    }
    assert!(log.subtree_hashes(&merkle::Subtree::covering(37, 38)).await.is_err());
}
