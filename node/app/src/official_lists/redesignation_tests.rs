//! A list designates a subject anew: beside its record, under a new id, or with more than before.

use comity_core::designation::Designation;
use comity_core::same_subject::Decision;
use serde_json::json;

use super::every_change_tests::{follow_routine, import_of, listed_by, measures, only_gap, read, whole_record};
use crate::test_node::{TestNode, operator};

/// The same subject as record 70.
fn with_new_id() -> Designation {
    let mut record = whole_record();
    record.record = "us:70".parse().unwrap();
    record.subject.source_records[0] = record.record.clone();
    record
}

async fn join(node: &TestNode) {
    let decision = Decision { a: whole_record().record, b: with_new_id().record, is_same: true, because: "One.".into() };
    node.official_lists.decide_match(&operator(), decision, true).await.unwrap();
}

#[tokio::test]
async fn a_second_designation_is_a_gap_and_leaves_the_first_measure_alone() {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    let before = measures(&node, &entry);
    let mut second = with_new_id();
    second.subject.programmes[0].code = "IRAN".into();
    second.imposes = read(json!(["arms_embargo"]));
    import_of(&node, "FR", &[whole_record(), second]).await;
    join(&node).await;
    follow_routine(&node).await;
    assert_eq!(measures(&node, &entry), before);
    let gap = only_gap(&node).await;
    assert!(gap.what.contains("no measure is under IRAN"), "{gap:?}");
}
