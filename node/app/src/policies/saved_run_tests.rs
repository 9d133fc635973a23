//! Stores from before the table `share` give the answers that the program of their time gave.

use std::fmt::Write as _;

use comity_core::RecordKind;
use comity_core::testing::member;
use comity_testkit::{SAVED_RUNS, saved_runs_file};

use crate::test_node::{TestNode, operator};

/// All that the node knows of each piece of evidence and each party.
async fn answers(node: &TestNode) -> String {
    let mut text = String::new();
    let records = node.store.records();
    for row in records.list(Some(RecordKind::Evidence), None, 10).await.unwrap() {
        let ended = records.ended_terms(&[row.id]).await.unwrap().remove(&row.id).unwrap_or_default();
        let lost = records.terms_of_lost_shares(row.id).await.unwrap();
        for code in ["DE", "CA"].map(member) {
            let party = node.members.party(code).unwrap();
            let (_, situation, delivery) = node.policies.deliveries(&party, &[row.id]).await.unwrap().remove(0);
            let after_restore = node.policies.after_restore(vec![(row.id, code)]).await.unwrap();
            writeln!(text, "{} {code}\n  {situation:?}\n  delivery {delivery:?}", row.id).unwrap();
            writeln!(text, "  share {:?}\n  kept {:?}", row.shares.get(&code), ended.get(&code)).unwrap();
            writeln!(text, "  reported {:?}\n  after the restore {:?}", lost.get(&code), after_restore.values())
                .unwrap();
        }
    }
    for share in node.policies.paused_shares(&operator()).await.unwrap() {
        writeln!(text, "{share:?}").unwrap();
    }
    for party in ["DE", "CA"].map(member) {
        writeln!(text, "to retract from {party} {:?}", node.store.outbox().to_retract(party, 10).await.unwrap())
            .unwrap();
    }
    text
}

#[tokio::test]
#[ignore = "needs zstd"]
async fn each_saved_store_gives_the_same_answers_after_its_migration() {
    for name in SAVED_RUNS {
        let node = TestNode::of_saved_run(name).await;
        let file = saved_runs_file(&format!("{name}.txt"));
        assert_eq!(answers(&node).await, std::fs::read_to_string(file).unwrap(), "{name}");
    }
}
