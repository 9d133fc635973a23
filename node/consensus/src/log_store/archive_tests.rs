use std::path::Path;
use std::sync::LazyLock;

use comity_core::Timestamp;
use comity_core::signatures::merkle;
use comity_core::testing::{Federation, member};
use comity_testkit::wait_until;
use tempfile::TempDir;

use super::tests::{id, open, reopen};
use super::*;
use crate::archive::segment::{MissingSegment, Segment, archive_path};
use crate::runtime::packed_file;
use crate::types::StoredMembership;

const SEGMENT: usize = SEGMENT_COMMANDS as usize;

/// Two segments and a few commands: attestations, and a tabling at each thousandth leaf.
static COMMANDS: LazyLock<Vec<Submission>> = LazyLock::new(|| {
    let federation = Federation::new(3);
    let command = |leaf: u64| match leaf % 1_000 {
        7 => federation.table(member("FR"), leaf).0,
        _ => federation.attest(member("DE"), Timestamp::from_micros(leaf as i64 * 60_000_000).unwrap(), leaf),
    };
    (0..2 * SEGMENT_COMMANDS + 10).map(command).collect()
});

fn envelopes(number: usize) -> Vec<Vec<u8>> {
    COMMANDS[number * SEGMENT..][..SEGMENT].iter().map(|command| command.envelope.clone()).collect()
}

fn root(number: usize) -> Hex32 {
    merkle::root_of(envelopes(number).iter().map(|envelope| merkle::leaf_hash(envelope)))
}

fn segment(number: usize) -> Segment {
    Segment::checked(envelopes(number), root(number)).unwrap()
}

/// A log that ends at `leaves.end`, and has only these leaves. All are purged.
async fn log_with(leaves: std::ops::Range<usize>) -> (TempDir, Federation, LogStore) {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let log = open(&folder, &federation).await;
    let (first, commands) = (leaves.start as u64, leaves.end as u64);
    log.stage(first, COMMANDS[leaves].iter().cloned().map(Command::arriving).collect()).await.unwrap();
    let snapshot = PurgedLog { last: id(1, commands), commands, membership: StoredMembership::default() };
    log.install(snapshot, first, Vec::new()).await.unwrap();
    (folder, federation, log)
}

/// Everything, in small pages.
async fn read_all(log: &LogStore) -> io::Result<Vec<Submission>> {
    let mut all = Vec::new();
    loop {
        let page = log.commands(all.len() as u64, 1_500, 300_000).await?;
        if page.is_empty() {
            return Ok(all);
        }
        all.extend(page);
    }
}

async fn missing(log: &LogStore) -> Option<u64> {
    MissingSegment::of(&read_all(log).await.unwrap_err()).map(|missing| missing.segment)
}

fn size(file: &Path) -> u64 {
    std::fs::metadata(file).unwrap().len()
}

#[tokio::test(flavor = "multi_thread")]
async fn archived_commands_are_served_as_before_and_their_space_comes_back() {
    let (folder, federation, log) = log_with(0..COMMANDS.len()).await;
    let log = reopen(&folder, &federation, log).await;
    let file = folder.path().join("consensus.db");
    let before = size(&file);
    assert!(log.segments_to_archive().is_empty(), "a restart replays all of them");
    log.restart_from(SEGMENT_COMMANDS);
    assert_eq!(log.segments_to_archive(), [0]);
    log.restart_from(3 * SEGMENT_COMMANDS);
    assert_eq!(log.segments_to_archive(), [0, 1], "the third one is not complete");
    for number in 0..2 {
        log.archive(number as u64, root(number)).await.unwrap();
    }
    assert!(log.segments_to_archive().is_empty() && log.missing_segments().is_empty());
    assert!(read_all(&log).await.unwrap() == *COMMANDS, "with their texts");
    assert_eq!(log.commands(1, 10, 1).await.unwrap(), COMMANDS[1..2], "one in any case");

    assert!(log.compact().await.unwrap());
    wait_until("the file to shrink", async || size(&file) < before / 10).await;
    assert!(!log.compact().await.unwrap());
    let log = reopen(&folder, &federation, log).await;
    assert!(read_all(&log).await.unwrap() == *COMMANDS);
    assert_eq!(log.archive_bytes(), (0..2).map(|number| size(&folder.path().join(archive_path(number)))).sum::<u64>());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_or_damaged_archive_is_noticed_and_decisions_do_not_need_it() {
    // The last command of this log is in an archive.
    let (folder, federation, log) = log_with(0..SEGMENT).await;
    log.archive(0, root(0)).await.unwrap();
    let log = reopen(&folder, &federation, log).await;
    let file = folder.path().join(archive_path(0));
    let whole = std::fs::read(&file).unwrap();
    let damages: [&(dyn Fn() + Sync); 3] = [
        &|| std::fs::remove_file(&file).unwrap(),
        &|| std::fs::write(&file, &whole[..whole.len() / 2]).unwrap(),
        &|| packed_file::write(&file, &segment(1).to_lines()).unwrap(),
    ];
    for damage in damages {
        damage();
        log.check_archives().await.unwrap();
        assert_eq!((log.missing_segments(), missing(&log).await), (vec![0], Some(0)));
        assert_eq!(log.commands(1_007, 1, usize::MAX).await.unwrap(), COMMANDS[1_007..1_008]);
        assert!(log.segment_in_file(0, root(0)).await.is_none());
        log.restore_segment(0, segment(0)).await.unwrap();
        assert!(read_all(&log).await.unwrap() == COMMANDS[..SEGMENT]);
        assert!(std::fs::read(&file).unwrap() == whole, "the same commands give the same file");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_stay_until_their_archive_is_written_and_valid() {
    let (folder, federation, log) = log_with(0..SEGMENT + 1).await;
    let file = folder.path().join(archive_path(0));
    // The file cannot be written.
    std::fs::create_dir_all(&file).unwrap();
    log.archive(0, root(0)).await.unwrap_err();
    std::fs::remove_dir(&file).unwrap();
    assert!(read_all(&log).await.unwrap() == COMMANDS[..=SEGMENT]);

    // The rows have another root.
    log.archive(0, root(1)).await.unwrap();
    assert_eq!((log.missing_segments(), file.exists()), (vec![0], false));

    // A crash after the file was written, and before the rows were deleted.
    log.0.archives.write(0, Arc::new(segment(0))).await.unwrap();
    let log = reopen(&folder, &federation, log).await;
    log.restart_from(SEGMENT_COMMANDS);
    assert_eq!(log.segments_to_archive(), [0]);
    log.archive(0, root(0)).await.unwrap();
    assert!(read_all(&log).await.unwrap() == COMMANDS[..=SEGMENT]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_that_begins_at_a_state_lacks_the_older_segments_until_they_are_stored() {
    // The snapshot is exactly at the state.
    let (folder, federation, log) = log_with(2 * SEGMENT..2 * SEGMENT).await;
    assert_eq!(log.missing_segments(), [1, 0]);
    log.restore_segment(1, segment(1)).await.unwrap();
    let log = reopen(&folder, &federation, log).await;
    log.restart_from(2 * SEGMENT_COMMANDS);
    assert_eq!((log.missing_segments(), log.segments_to_archive()), (vec![0], vec![]));
    assert_eq!(missing(&log).await, Some(0));

    // A file that was copied from another node is used.
    packed_file::write(&folder.path().join(archive_path(0)), &segment(0).to_lines()).unwrap();
    log.restore_segment(0, log.segment_in_file(0, root(0)).await.unwrap()).await.unwrap();
    let read = read_all(&log).await.unwrap();
    assert!(read.into_iter().map(|command| command.envelope).eq((0..2).flat_map(envelopes)));

    // A text that is fetched later is served with its command.
    let text = COMMANDS[7].public_text.clone().unwrap();
    log.keep_text(text.digest(), text).await.unwrap();
    assert_eq!(log.commands(6, 3, usize::MAX).await.unwrap(), COMMANDS[6..9]);
}
