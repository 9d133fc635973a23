use std::io::Read as _;

use comity_core::audit::access::bundle::BundleVerifier;
use comity_core::audit::access::review::Review;
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::Checkpoint;
use comity_store::audit::access_log::{AccessFilter, Order};
use flate2::read::GzDecoder;

use super::*;
use crate::test_node::{TestNode, operator};

const DAY: Duration = Duration::from_secs(24 * 3_600);

/// A node with a signed leaf of each age in days, and a new one after them. A negative age is in the future.
async fn node_with_leaves(ages: &[i64]) -> TestNode {
    let node = TestNode::new().await;
    for age in ages.iter().chain(&[0]) {
        let at = Timestamp::from_micros(comity_system::now().as_micros() - age * 86_400_000_000).unwrap();
        node.access_log.stored.append(AccessRecord::new(at, "a test", "GetProposal")).await.unwrap();
    }
    node.access_log.access_checkpoint().await.unwrap();
    node
}

fn files(node: &TestNode) -> Vec<String> {
    let entries = std::fs::read_dir(&node.access_log.settings.archive_dir).unwrap();
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

#[tokio::test]
async fn old_leaves_move_into_a_compressed_file_that_proves_them() {
    let node = node_with_leaves(&[500, -900, 410, 390]).await;
    node.retain_access_log(Some(400 * DAY)).await.unwrap();
    let views = node.access_log.archived_segments(0).await.unwrap();
    let [SegmentView { segment, is_there: true }] = views.as_slice() else { panic!("{views:?}") };
    assert_eq!((segment.first, segment.end), (0, 3));
    assert_eq!(files(&node), [segment.file.as_str()]);
    let path = node.access_log.settings.archive_dir.join(&segment.file);
    let (mut bundle, mut verifier) = (Vec::new(), BundleVerifier::new(Vec::new()));
    GzDecoder::new(std::fs::File::open(&path).unwrap()).read_to_end(&mut bundle).unwrap();
    verifier.push(&bundle, |_| {}).unwrap();
    assert_eq!(verifier.finish().unwrap().header.count, 3);
    assert!(node.access_log.stored.verify_stored().await.unwrap().is_sound());

    // A missing file is reported, and later leaves are archived all the same.
    std::fs::remove_file(path).unwrap();
    node.retain_access_log(Some(300 * DAY)).await.unwrap();
    let views = node.access_log.archived_segments(0).await.unwrap();
    assert_eq!(views.iter().map(|view| (view.segment.end, view.is_there)).collect::<Vec<_>>(), [(3, false), (4, true)]);
}

#[tokio::test]
async fn a_few_leaves_wait_a_month_for_more_and_the_least_age_holds() {
    let node = node_with_leaves(&[30, 29]).await;
    // The least age is one day.
    node.retain_access_log(Some(Duration::ZERO)).await.unwrap();
    node.retain_access_log(Some(36_500 * DAY)).await.unwrap();
    assert_eq!(node.access_log.stored.archived(), 0);
    let archived = node.access_log.archive_before(earlier(comity_system::now(), 2 * DAY)).await.unwrap();
    let segment = archived.segment.unwrap();
    assert!(segment.end == 2 && segment.file.ends_with(".bundle"), "{segment:?}");
}

#[tokio::test]
async fn an_administrator_archives_only_reviewed_leaves_and_the_node_all_old_ones() {
    let node = node_with_leaves(&[700, 600, 500, 450]).await;
    let Checkpoint { origin, size, root } = node.access_log.access_checkpoint().await.unwrap().checkpoint;
    let until = earlier(comity_system::now(), 550 * DAY);
    let review = Review { since: None, until, origin, size, root, report_sha256: root, unread_archives: false };
    node.access_log.sign_off(&operator(), (String::new(), AccessedResource::resource("key/00")), review).await.unwrap();
    let archived = node.access_log.archive_before(earlier(comity_system::now(), 2 * DAY)).await.unwrap();
    assert_eq!((archived.segment.unwrap().end, archived.unreviewed), (1, 3));
    node.retain_access_log(Some(400 * DAY)).await.unwrap();
    assert_eq!(node.access_log.stored.archived(), 4);
}

#[tokio::test]
async fn leaves_stay_while_their_file_cannot_be_written() {
    let node = node_with_leaves(&[500, 500]).await;
    let folder = &node.access_log.settings.archive_dir;
    std::fs::write(folder, "not a folder").unwrap();
    assert!(node.retain_access_log(Some(400 * DAY)).await.is_err());
    assert_eq!(node.access_log.stored.leaves(0, 10).await.unwrap().len(), 3);
    std::fs::remove_file(folder).unwrap();
    // What a crash during the write leaves behind.
    std::fs::create_dir(folder).unwrap();
    std::fs::write(folder.join("access-log-1-000000000000.part"), "half a file").unwrap();
    node.retain_access_log(Some(400 * DAY)).await.unwrap();
    assert_eq!((node.access_log.stored.archived(), files(&node).len()), (2, 1));
}

#[tokio::test]
async fn a_file_that_was_complete_before_a_crash_is_used_unless_it_is_damaged() {
    for is_damaged in [false, true] {
        let node = node_with_leaves(&[500, 500, 500]).await;
        let log = &node.access_log;
        let left = log.file_of(0..2, Encoding::Gzip).await.unwrap();
        if is_damaged {
            let path = log.settings.archive_dir.join(&left.file);
            std::fs::File::options().write(true).open(path).unwrap().set_len(100).unwrap();
        }
        node.retain_access_log(Some(400 * DAY)).await.unwrap();
        let views = log.archived_segments(0).await.unwrap();
        assert_eq!(views[0].segment == left, !is_damaged);
        assert!(views.iter().all(|view| view.is_there));
        assert_eq!(log.stored.archived(), 3);
    }
}

/// The leaves that a search finds, newest first, in pages of two.
async fn found(node: &TestNode, filter: &AccessFilter) -> Result<Vec<u64>, AppError> {
    let mut leaves = Vec::new();
    let mut range = node.access_log.range_to_search(filter).await?;
    while !range.is_empty() {
        let step = node.access_log.search_step(filter, Order::NewestFirst, range, 2).await?;
        leaves.extend(step.found.iter().map(|leaf| leaf.n));
        range = step.rest;
    }
    Ok(leaves)
}

#[tokio::test]
async fn a_search_reads_the_archives_at_the_node_and_names_those_that_were_moved() {
    let node = node_with_leaves(&[900, 800, 700, 500, 450, 10]).await;
    let ago = |days| Some(earlier(comity_system::now(), days * DAY));
    let all = AccessFilter { until: ago(5), ..AccessFilter::default() };
    let some = AccessFilter { since: ago(750), until: ago(480), ..AccessFilter::default() };
    for age in [600, 400] {
        node.retain_access_log(Some(age * DAY)).await.unwrap();
        assert_eq!(found(&node, &all).await.unwrap(), [5, 4, 3, 2, 1, 0]);
        assert_eq!(found(&node, &some).await.unwrap(), [3, 2]);
        assert_eq!(node.access_log.unsearched_before(&all).await.unwrap(), 0);
    }

    let older = node.access_log.archived_segments(0).await.unwrap().remove(0).segment;
    let node = node.restart().await;
    let path = node.access_log.settings.archive_dir.join(&older.file);
    std::fs::write(&path, "something else").unwrap();
    assert_eq!(found(&node, &all).await.unwrap_err().reason(), Reason::LeafArchived);
    std::fs::remove_file(path).unwrap();
    assert_eq!(found(&node, &all).await.unwrap(), [5, 4, 3]);
    assert_eq!(node.access_log.unsearched_before(&all).await.unwrap(), 3);
}
