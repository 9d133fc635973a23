//! Changes the stored data about archived segments and incarnations at a thousand places.

use comity_core::audit::access::{ArchivedSegment, DeclaredLoss, SEGMENT_ARCHIVED};

use super::*;

/// Archived segments follow each other from leaf 0 on.
const SEGMENTS: [(u64, u64); 4] = [(0, 9), (9, 42), (42, 50), (50, 75)];
/// Incarnations with the leaves that began them. Some of these leaves are in archived ranges.
const OPENED: [(u64, u64); 4] = [(2, 30), (3, 45), (5, 80), (6, 90)];
const LEAVES: u64 = 100;

async fn archived_and_restored() -> TestStore {
    let test = TestStore::new().await;
    let log = test.store.access_log();
    for n in 0..LEAVES {
        match OPENED.iter().find(|(_, opens)| *opens == n) {
            Some((incarnation, _)) => drop(log.open_incarnation(declaration(*incarnation)).await.unwrap()),
            None => drop(log.append(access(n)).await.unwrap()),
        }
    }
    log.checkpoint_now(ORIGIN, &key()).await.unwrap();
    for (first, end) in SEGMENTS {
        let segment = ArchivedSegment { first, end, file: format!("{first}.bundle"), digest: Hex32([4; 32]) };
        let archived = Some(segment);
        log.archive(AccessRecord { archived, ..AccessRecord::new(at(1), "a test", SEGMENT_ARCHIVED) }).await.unwrap();
    }
    test.store.close().await;
    test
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

/// Changes a row. Returns which messages are right.
async fn change(shell: &mut Shell, random: &mut SeededRandom) -> Change {
    // If the row already exists, nothing would change.
    let free = |random: &mut SeededRandom, taken: &[u64]| loop {
        let n = random.below(LEAVES + 50);
        if !taken.contains(&n) {
            return n;
        }
    };
    let (first, end) = SEGMENTS[random.below(4) as usize];
    let (number, leaf) = OPENED[random.below(4) as usize];
    let segment = |first: u64| format!("log entries from {first} on");
    // Leaves that began an incarnation are never archived, so the next one would be missing.
    let missing =
        |n: u64| format!("log entry {} is missing", n + u64::from(OPENED.iter().any(|(_, opens)| *opens == n)));
    let incarnation = |number: u64| format!("incarnation {number} ");
    match random.below(11) {
        0 => {
            shell.flip("access_segment", "first", first, "file", true, random).await;
            Change::found(format!("file of segment {first}"), &[segment(first)])
        }
        1 => {
            shell.flip("access_segment", "first", first, "digest", false, random).await;
            Change::found(format!("digest of segment {first}"), &[segment(first)])
        }
        2 => {
            let other = free(random, &[end]);
            shell.run(format!("UPDATE access_segment SET stop = {other} WHERE first = {first}")).await;
            Change::found(
                format!("end of segment {first} is {other}"),
                &[segment(first), missing(other), missing(first)],
            )
        }
        3 => {
            let other = free(random, &SEGMENTS.map(|(first, _)| first));
            shell.run(format!("UPDATE access_segment SET first = {other} WHERE first = {first}")).await;
            let next = SEGMENTS.iter().find(|segment| segment.0 > first).map_or(other, |next| next.0);
            Change::found(
                format!("segment {first} begins at {other}"),
                &[segment(other), segment(next), missing(first), missing(end)],
            )
        }
        4 => {
            shell.run(format!("DELETE FROM access_segment WHERE first = {first}")).await;
            Change::found(format!("segment {first} removed"), &[segment(end), missing(first)])
        }
        5 => {
            let (other, stop) = (free(random, &SEGMENTS.map(|(first, _)| first)), random.below(LEAVES));
            let columns = "stop, file, digest, named_by";
            let copy =
                format!("SELECT {other}, {stop}, file, digest, named_by FROM access_segment WHERE first = {first}");
            shell.run(format!("INSERT INTO access_segment (first, {columns}) {copy}")).await;
            Change::found(format!("segment {other} to {stop} invented"), &[segment(other), missing(stop)])
        }
        6 => {
            let other = free(random, &[leaf]);
            shell.run(format!("UPDATE access_incarnation SET opened_by = {other} WHERE incarnation = {number}")).await;
            let stray = format!("numbered {other},");
            Change::found(format!("incarnation {number} opened by {other}"), &[incarnation(number), stray])
        }
        7 => {
            let other = free(random, &OPENED.map(|(number, _)| number));
            shell
                .run(format!("UPDATE access_incarnation SET incarnation = {other} WHERE incarnation = {number}"))
                .await;
            Change::found(format!("incarnation {number} is {other}"), &[incarnation(number), incarnation(other)])
        }
        8 => {
            shell.run(format!("DELETE FROM access_incarnation WHERE incarnation = {number}")).await;
            Change::found(format!("incarnation {number} removed"), &[incarnation(number)])
        }
        9 => {
            let other = random.below(LEAVES + 50);
            shell
                .run(format!("UPDATE access_segment SET named_by = named_by + 1 + {other} WHERE first = {first}"))
                .await;
            Change::found(format!("segment {first} named by another"), &[segment(first)])
        }
        _ => {
            let (other, opens) = (free(random, &OPENED.map(|(number, _)| number)), random.below(2 * LEAVES));
            shell.run(format!("INSERT INTO access_incarnation VALUES ({other}, {opens})")).await;
            let stray = format!("numbered {opens},");
            Change::found(format!("incarnation {other} by {opens} invented"), &[incarnation(other), stray])
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_change_to_what_was_archived_or_restored_is_found_at_a_thousand_places_on_sqlite() {
    let original = archived_and_restored().await;
    assert_eq!(look(&original.closed_copy().0).await, Found::Nothing);
    let seed = comity_testkit::seed();
    let mut random = SeededRandom(seed);
    for place in 0..tries(PLACES) {
        let (folder, path) = original.closed_copy();
        let mut shell = Shell::open(&path).await;
        let change = change(&mut shell, &mut random).await;
        shell.0.close().await.unwrap();
        let what = format!("place {place} of seed {seed}: {}", change.what);
        match look(&folder).await {
            Found::Named(said) => assert!(change.names.iter().any(|name| said.contains(name)), "{what}: {said}"),
            Found::Nothing => panic!("{what}: not found"),
        }
    }
}
