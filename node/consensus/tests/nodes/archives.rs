//! Old segments move into archives, and a node that loses one gets it from another node.

use std::path::Path;

use comity_consensus::Tuning;
use comity_core::Timestamp;
use comity_core::list::SEGMENT_COMMANDS;
use comity_core::signatures::merkle::{leaf_hash, root_of};
use comity_core::testing::member;
use comity_system::now;
use comity_testkit::wait_until;
use sqlx::{ConnectOptions as _, Connection as _};

use crate::support::{Node, World, same_everywhere, start_all};

/// Adds commands to the log of a stopped node, as entries of its last term. That is much faster than submitting them.
async fn append(folder: &Path, envelopes: &[Vec<u8>]) {
    let options = sqlx::sqlite::SqliteConnectOptions::new().filename(folder.join("consensus.db"));
    let mut db = options.connect().await.unwrap();
    let texts: Vec<String> =
        envelopes.iter().map(|envelope| format!("{:?}", str::from_utf8(envelope).unwrap())).collect();
    let sql = "INSERT INTO raft_log (idx, term, leader, kind, body) SELECT l.idx + 1 + e.key, l.term, l.leader, 1, CAST(e.value AS BLOB) \
               FROM (SELECT idx, term, leader FROM raft_log ORDER BY idx DESC LIMIT 1) l, json_each($1) e";
    sqlx::query(sql).bind(format!("[{}]", texts.join(","))).execute(&mut db).await.unwrap();
    db.close().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn old_segments_are_archived_and_a_deleted_archive_is_fetched_again() {
    let mut world = World::new(2);
    world.tuning = Tuning { snapshot_every_entries: 20, keep_entries: 2, ..Tuning::default() };
    let nodes = start_all(&world).await;
    let tabling = world.tabling("FR");
    nodes[0].consensus.submit(tabling.clone()).await.unwrap();
    same_everywhere(&nodes).await;
    for node in nodes {
        node.stop().await;
    }
    // One member of two does not move list time.
    let (start, mut all) = (now().as_micros(), vec![tabling.envelope]);
    let time = |n: u64| Timestamp::from_micros(start + i64::try_from(n).unwrap() * 60_000_000).unwrap();
    all.extend((0..SEGMENT_COMMANDS + 50).map(|n| world.federation.attest(member("FR"), time(n), n).envelope));
    for voter in world.federation.voters() {
        append(&world.folder(voter), &all[1..]).await;
    }

    let mut nodes = start_all(&world).await;
    // A node makes its next snapshot only after new entries.
    wait_until("the first segment is purged", async || {
        let _ = nodes[0].consensus.submit(world.tabling("FR")).await;
        nodes.iter().all(|node| node.consensus.status().purged_entries > SEGMENT_COMMANDS + 20)
    })
    .await;
    wait_until("the archives", async || nodes.iter().all(|node| node.consensus.history().archive_bytes > 0)).await;

    let file = |node: &Node| world.folder(node.consensus.member()).join("command-archive/000000.jsonl.gz");
    let (kept, lost, who) = (file(&nodes[0]), file(&nodes[1]), nodes[1].consensus.member());
    nodes.pop().unwrap().stop().await;
    std::fs::remove_file(&lost).unwrap();
    let node = world.start(who).await;
    wait_until("the archive is back", async || lost.exists() && node.consensus.history().missing == 0).await;
    assert!(std::fs::read(&lost).unwrap() == std::fs::read(&kept).unwrap());
    assert!(node.consensus.envelopes(0, 4_100).await.unwrap() == all[..4_100]);
    // The list was restored from its state, and has no hashes of these leaves.
    let root = root_of(all[..100].iter().map(|envelope| leaf_hash(envelope)));
    assert_eq!(node.consensus.root_at(100).await.unwrap(), Some(root));
    assert_eq!(node.consensus.root_at(10 * SEGMENT_COMMANDS).await.unwrap(), None);
}
