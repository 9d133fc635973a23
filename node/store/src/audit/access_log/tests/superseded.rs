//! Deleting superseded checkpoints.

use super::*;

/// A log with one checkpoint for each leaf, and so many cosignatures for each.
async fn cosigned(cosigners: &[usize]) -> TestStore {
    let test = TestStore::new().await;
    let log = test.store.access_log();
    for (n, cosigners) in (0..).zip(cosigners) {
        log.append(access(n)).await.unwrap();
        log.keep_cosigned(log.checkpoint_now(ORIGIN, &key()).await.unwrap(), *cosigners).await.unwrap();
    }
    test
}

#[tokio::test]
async fn the_newest_checkpoint_with_each_number_of_cosignatures_stays() {
    let test = cosigned(&[3, 3, 1, 3, 2, 2, 0, 2, 0, 0, 1, 0]).await;
    let log = test.store.access_log();
    let answers = async || {
        let mut latest = Vec::new();
        for needed in 0..5 {
            latest.push(log.latest_cosigned(needed).await.unwrap());
        }
        (latest, log.prove_consistency(2, 12).await.unwrap())
    };
    let before = answers().await;
    assert_eq!(log.delete_superseded_checkpoints().await.unwrap(), 7);
    let left = log.checkpoints(None, 100).await.unwrap();
    assert_eq!(left.iter().map(|note| note.checkpoint.size).collect::<Vec<_>>(), [4, 8, 10, 11, 12]);
    assert_eq!(answers().await, before);
    assert_eq!(log.delete_superseded_checkpoints().await.unwrap(), 0);
    assert!(test.reopen().await.store.access_log().verify_stored().await.unwrap().is_sound());
}

#[tokio::test]
async fn a_log_that_was_cut_to_the_size_of_a_deleted_checkpoint_does_not_open() {
    let test = cosigned(&[1; 8]).await;
    assert_eq!(test.store.access_log().delete_superseded_checkpoints().await.unwrap(), 5);
    test.store.close().await;
    test.tamper("DELETE FROM access_leaf WHERE n >= 2; DELETE FROM access_hash WHERE idx >= 3").await;
    let refused = test.open_again(FEDERATION).await.unwrap_err();
    assert!(format!("{refused:?}").contains("Shorter"), "{refused:?}");
}

#[tokio::test]
async fn a_segment_ends_before_it_gets_too_large() {
    let test = filled(5).await;
    let log = test.store.access_log();
    let leaves = log.leaves(1, 2).await.unwrap();
    let two: usize = leaves.iter().map(|stored| stored.leaf.record.len() + stored.leaf.annex.len()).sum();
    for (max_bytes, end) in [(0, 2), (two as u64, 3), (u64::MAX, 5)] {
        assert_eq!(log.segment_end(1..5, max_bytes).await.unwrap(), end);
    }
}
