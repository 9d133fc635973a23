//! Archiving leaves.

use comity_core::audit::access::ArchivedSegment;

use super::*;

#[tokio::test]
async fn archiving_leaves_changes_no_proof() {
    let test = filled(40).await;
    let log = test.store.access_log();
    log.open_incarnation(declaration(2)).await.unwrap();
    let old = log.checkpoint_now("fr/1", &key()).await.unwrap();
    for n in 0..2 {
        log.append(access(n)).await.unwrap();
    }
    log.checkpoint_now("fr/1", &key()).await.unwrap();
    for n in 2..5 {
        log.append(access(n)).await.unwrap();
    }
    let before = log.head();
    let proofs = async || {
        let mut proofs = Vec::new();
        for n in 0..before.size {
            proofs.push(log.prove_inclusion(before.size, n).await.unwrap());
            proofs.push(log.prove_consistency(n, before.size).await.unwrap());
        }
        proofs
    };
    let (proved, hashes) = (proofs().await, log.leaf_hashes(0, 42).await.unwrap());
    let leaves = log.leaves(0, 42).await.unwrap();
    assert!(leaves.iter().map(|leaf| (leaf.n, leaf.leaf.hash())).eq(hashes.iter().copied()));
    // Leaves that do not exist, or that leave a gap, cannot be archived.
    let segment = |first, end| ArchivedSegment { first, end, file: format!("{first}.bundle"), digest: Hex32([4; 32]) };
    let said = |segment: ArchivedSegment| AccessRecord {
        archived: Some(segment),
        ..AccessRecord::new(at(1), "a test", comity_core::audit::access::SEGMENT_ARCHIVED)
    };
    for (first, end) in [(1, 9), (0, 0), (0, 43), (0, before.size), (0, before.size + 9)] {
        assert!(log.archive(said(segment(first, end))).await.is_err(), "{first} to {end}");
    }
    assert_eq!(log.head(), before, "no log entry names what is not archived");
    for (first, end) in [(0, 9), (9, 42)] {
        log.archive(said(segment(first, end))).await.unwrap();
    }
    assert_eq!(log.archived(), 42);
    // Leaves that began an incarnation are not deleted, but all others are.
    assert_eq!(
        log.leaves(0, 100).await.unwrap().iter().map(|leaf| leaf.n).collect::<Vec<_>>(),
        [40, 42, 43, 44, 45, 46, 47][..]
    );
    assert_eq!((proofs().await, log.leaf_hashes(0, 42).await.unwrap()), (proved, hashes));
    assert_eq!(log.root_at(old.checkpoint.size).await.unwrap(), old.checkpoint.root);
    assert!(log.verify_stored().await.unwrap().is_sound());
    let test = test.reopen().await;
    assert_eq!(test.store.access_log().archived(), 42);
    assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
    assert_eq!(test.store.access_log().segments(0, 10).await.unwrap(), [segment(0, 9), segment(9, 42)]);
    // Leaves that name a file are not deleted, even if they are old.
    let log = test.store.access_log();
    log.checkpoint_now("fr/1", &key()).await.unwrap();
    log.archive(said(segment(42, 47))).await.unwrap();
    assert_eq!(log.leaves(0, 100).await.unwrap().iter().map(|leaf| leaf.n).collect::<Vec<_>>(), [40, 46, 47, 48]);
    assert_eq!(log.kept_leaves(0..47).await.unwrap().iter().map(|leaf| leaf.n).collect::<Vec<_>>(), [40, 46]);
    assert!(log.verify_stored().await.unwrap().is_sound());
    // Nobody can pretend that leaves were archived.
    for (tampering, first) in [
        ("UPDATE access_segment SET stop = 45 WHERE first = 9", 9),
        ("UPDATE access_segment SET file = 'other' WHERE first = 0", 0),
        (
            "INSERT INTO access_segment (first, stop, file, digest, named_by) VALUES (42, 45, 'x', (SELECT digest FROM access_segment WHERE first = 0), 1)",
            42,
        ),
    ] {
        let test = TestStore::new().await;
        let log = test.store.access_log();
        for n in 0..46 {
            log.append(access(n)).await.unwrap();
        }
        log.checkpoint_now("fr/1", &key()).await.unwrap();
        for (first, end) in [(0, 9), (9, 42)] {
            log.archive(said(segment(first, end))).await.unwrap();
        }
        test.tamper(tampering).await;
        let found = test.store.access_log().verify_stored().await.unwrap().faults;
        assert!(found.contains(&Tampering::Segment { first }), "{tampering}: {found:?}");
    }
}

/// If leaves are archived during a verification, they are not reported as missing.
#[tokio::test(flavor = "multi_thread")]
async fn archiving_during_a_check_is_not_reported_as_tampering() {
    let test = filled(1_200).await;
    let log = test.store.access_log().clone();
    log.checkpoint_now("fr/1", &key()).await.unwrap();
    let segment = ArchivedSegment { first: 0, end: 1_100, file: "a.bundle".into(), digest: Hex32([4; 32]) };
    let said = AccessRecord { archived: Some(segment), ..AccessRecord::new(at(1), "a test", "archive segment") };
    let mut said = Some(said);
    let archive = |checked, _| {
        if let Some(said) = said.take() {
            assert!(checked < 1_100, "log entries that are not checked yet are archived");
            let archived = log.archive(said);
            tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(archived)).unwrap();
        }
    };
    let found = log.verify_stored_with_progress(archive).await.unwrap();
    assert_eq!((found.size, found.faults), (1_200, vec![]));
    assert_eq!(log.archived(), 1_100);
}
