use comity_core::audit::access::log_origin;
use comity_core::signatures::checkpoint::Checkpoint;
use comity_core::signatures::merkle::{MerkleLog, leaf_hash};
use ed25519_dalek::SigningKey;

use super::*;
use crate::test_store::{FEDERATION, TestStore, at, member};

/// A log, and another one of the same length that differs from leaf `fork` on.
fn log(fork: u64) -> MerkleLog {
    let mut log = MerkleLog::default();
    (0_u64..200).for_each(|n| log.append(leaf_hash(&[n.to_be_bytes(), u64::from(n >= fork).to_be_bytes()].concat())));
    log
}

fn offer(log: &MerkleLog, size: u64, old_size: u64) -> (OfferedCheckpoint, SignedCheckpoint) {
    let origin = log_origin(&"de.comity.example".parse().unwrap(), 1);
    let head = Checkpoint { origin, size, root: log.root_at(size).unwrap() };
    let consistency = log.prove_consistency(size, old_size).unwrap_or_default();
    let offered = OfferedCheckpoint { head: head.clone(), incarnation: 1, old_size, consistency, openings: Vec::new() };
    let mut note = SignedCheckpoint::unsigned(head);
    note.sign(&SigningKey::from_bytes(&[7; 32]));
    (offered, note)
}

fn taken(second: i64) -> WitnessAnswer {
    WitnessAnswer::Taken { at: at(second), is_new: true }
}

fn other_witnesses() -> OtherWitnesses {
    OtherWitnesses { others: 2, cosigned: 0 }
}

async fn offered(test: &TestStore, log: &MerkleLog, size: u64, old_size: u64, second: i64) -> WitnessAnswer {
    let (offered, note) = offer(log, size, old_size);
    test.store.witness().offer(member("DE"), offered, other_witnesses(), note, at(second)).await.unwrap()
}

#[tokio::test]
async fn a_continuation_is_cosigned_and_a_contradiction_is_kept() {
    let test = TestStore::new().await;
    let (honest, other) = (log(200), log(50));
    assert_eq!(offered(&test, &honest, 60, 0, 10).await, taken(10));
    // If the clock goes back, a later signature does not get an earlier time.
    assert_eq!(offered(&test, &honest, 70, 60, 5).await, taken(10));
    let known = Some(Box::new(offer(&honest, 70, 0).1));
    for (log, size, old_size, why) in [
        (&honest, 80, 60, WitnessRefusal::OtherSize),
        (&honest, 60, 60, WitnessRefusal::WentBack),
        (&other, 70, 70, WitnessRefusal::OtherRoot),
        (&other, 90, 70, WitnessRefusal::NotContinued),
        (&other, 90, 70, WitnessRefusal::NotContinued),
    ] {
        assert_eq!(offered(&test, log, size, old_size, 20).await, WitnessAnswer::Refused(why, known.clone()));
    }
    // After a restart everything is still there: the last head, and each contradiction once.
    let test = test.reopen().await;
    assert_eq!(test.store.witness().of(member("DE")).await.unwrap()[0].note, offer(&honest, 70, 0).1);
    assert_eq!(test.store.witness().of(member("CA")).await.unwrap(), vec![]);
    let conflicts = test.store.witness().conflicts(10).await.unwrap();
    let mut found: Vec<_> = conflicts.iter().map(|c| (c.why.as_str(), c.offered.checkpoint.size)).collect();
    found.sort_unstable();
    assert_eq!(found, [("not_continued", 90), ("other_root", 70)]);
    assert!(conflicts.iter().all(|c| c.known == offer(&honest, 70, 0).1));
    assert_eq!(test.store.witness().conflict_count().await.unwrap(), 2);
    assert_eq!(offered(&test, &honest, 80, 70, 30).await, taken(30));
    assert_eq!(test.store.federation(), FEDERATION);
}

/// Another witness has another head of this size, and this one was never cosigned. The log may continue from the cosigned one.
#[tokio::test]
async fn a_head_that_contradicts_another_witness_is_deleted() {
    let test = TestStore::new().await;
    let (honest, other) = (log(200), log(50));
    assert_eq!(offered(&test, &honest, 40, 0, 10).await, taken(10));
    assert_eq!(offered(&test, &other, 60, 40, 11).await, taken(11));
    let heads = || [offer(&honest, 60, 0).1, offer(&other, 60, 0).1];
    test.store.witness().keep_other_root(member("DE"), 1, heads(), at(12), true).await.unwrap();
    assert_eq!(test.store.witness().conflict_count().await.unwrap(), 1);
    assert_eq!(offered(&test, &honest, 60, 40, 13).await, taken(13));
    // If it is offered again, it may have been cosigned, so it is kept.
    assert_eq!(offered(&test, &honest, 60, 40, 14).await, WitnessAnswer::Taken { at: at(14), is_new: false });
}

#[tokio::test]
#[ignore = "slow"]
async fn of_concurrent_contradictory_heads_one_history_is_accepted() {
    let test = TestStore::new().await;
    let logs = std::sync::Arc::new([log(200), log(20)]);
    let mut offers = tokio::task::JoinSet::new();
    for n in 1..=100_u64 {
        let (witness, logs) = (test.store.witness().clone(), std::sync::Arc::clone(&logs));
        offers.spawn(async move {
            let log = &logs[(n % 2) as usize];
            let mut old_size = 0;
            // As a log's node does: it continues from the size that this node has.
            loop {
                let (offered, note) = offer(log, 100 + n, old_size);
                match witness.offer(member("DE"), offered, other_witnesses(), note.clone(), at(1)).await.unwrap() {
                    WitnessAnswer::Refused(WitnessRefusal::OtherSize, Some(known)) => old_size = known.checkpoint.size,
                    WitnessAnswer::Taken { .. } => return Some((n % 2, note.checkpoint.size)),
                    WitnessAnswer::Refused(..) => return None,
                }
            }
        });
    }
    let taken: Vec<(u64, u64)> = offers.join_all().await.into_iter().flatten().collect();
    assert!(!taken.is_empty() && taken.iter().all(|(log, _)| *log == taken[0].0), "{taken:?}");
    let longest = taken.iter().map(|(_, size)| *size).max().unwrap();
    assert_eq!(test.store.witness().of(member("DE")).await.unwrap()[0].note.checkpoint.size, longest);
    assert!(test.store.witness().conflict_count().await.unwrap() > 0);
}

#[tokio::test]
async fn a_restored_store_learns_its_later_heads_again() {
    let test = TestStore::new().await;
    let (honest, other) = (log(200), log(50));
    assert_eq!(offered(&test, &honest, 60, 0, 10).await, taken(10));
    let later = offer(&honest, 70, 0).1;
    assert!(test.store.witness().recall(member("DE"), later.clone(), at(20)).await.unwrap());
    assert!(!test.store.witness().recall(member("DE"), later.clone(), at(20)).await.unwrap());
    assert!(!test.store.witness().recall(member("DE"), offer(&honest, 60, 0).1, at(20)).await.unwrap());
    let refused = WitnessAnswer::Refused(WitnessRefusal::NotContinued, Some(Box::new(later)));
    assert_eq!(offered(&test, &other, 80, 70, 30).await, refused);
}

#[tokio::test]
async fn the_number_of_kept_heads_is_bounded_with_fewer_old_ones() {
    let test = TestStore::new().await;
    let long = log(200);
    for size in 1..=200 {
        assert_eq!(offered(&test, &long, size, size - 1, 1).await, taken(1));
    }
    let heads = test.store.witness().heads_of(member("DE")).await.unwrap();
    let sizes: Vec<u64> = heads.iter().map(|head| head.note.checkpoint.size).collect();
    assert!(sizes.len() <= HEADS_MAX + 1 && sizes.ends_with(&[197, 198, 199, 200]), "{sizes:?}");
    assert!(sizes[0] == 1 && sizes.windows(2).all(|pair| pair[1] - pair[0] <= 100), "{sizes:?}");
    assert_eq!(test.store.witness().of(member("DE")).await.unwrap().len(), 1);
    assert_eq!(test.store.witness().all().await.unwrap().len(), 1);
    // Any stored head shows that a history is another one.
    let other = log(sizes[1] - 1);
    let known = Some(Box::new(offer(&long, sizes[1], 0).1));
    let refused = WitnessAnswer::Refused(WitnessRefusal::OtherRoot, known);
    assert_eq!(offered(&test, &other, sizes[1], 0, 2).await, refused);
}

#[test]
fn a_loss_that_begins_at_a_kept_head_is_less_than_twice_the_real_one() {
    const HEADS: u64 = 200_000;
    let mut sizes = Vec::new();
    for size in 1..=HEADS {
        thin(&mut sizes);
        sizes.push(size);
    }
    assert_eq!((sizes[0], sizes.len()), (1, HEADS_MAX));
    assert!(sizes.windows(2).all(|pair| HEADS - pair[0] < 2 * (HEADS - pair[1] + 1)), "{sizes:?}");
}
