use std::collections::BTreeSet;

use comity_core::gaps::GapKind;
use comity_core::{Marking, Tier};

use crate::official_lists::gap_report::GapReport;
use crate::official_lists::gaps::GapFilter;
use crate::official_lists::{ImportOptions, ListImport};
use crate::test_node::{TestNode, operator};

/// An unfinished import of the records `us:1` and `us:2`.
async fn import(node: &TestNode) -> ListImport {
    let designation = |id: &str, name: &str| {
        let record = format!(r#"{{"list":"us","id":"{id}"}}"#);
        let names = format!(r#"[{{"full":"{name}","kind":"primary"}}]"#);
        format!(r#"{{"record":{record},"subject":{{"kind":"person","names":{names},"source_records":[{record}]}}}}"#)
    };
    let documents = [designation("1", "DOE, Ada"), designation("2", "MILLER, Ben")].map(String::into_bytes);
    let options = ImportOptions { list: "us".parse().unwrap(), member: None, programmes: Vec::new(), anyway: false };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&documents).await.unwrap();
    import
}

/// A node that has both records, and only `us:1` in its scope.
async fn node_with_a_gap() -> TestNode {
    let node = TestNode::new().await;
    import(&node).await.finish(2, None).await.unwrap();
    let scope = br#"{"include":[{"record":"us:1","because":"an inquiry names her"}]}"#;
    node.official_lists.apply_scope(&operator(), scope, 0).await.unwrap();
    node
}

fn missing_entries() -> GapFilter {
    GapFilter { kinds: BTreeSet::from([GapKind::MissingEntry]), ..GapFilter::default() }
}

async fn report(node: &TestNode) -> GapReport {
    node.official_lists.gaps(&operator(), &missing_entries()).await.unwrap()
}

#[tokio::test]
async fn an_incomplete_import_makes_no_snapshot() {
    let node = TestNode::new().await;
    let refused = import(&node).await.finish(3, None).await.unwrap_err();
    assert!(refused.to_string().contains("cut short"), "{refused}");
    assert!(node.official_lists.snapshots(None, None).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_subject_in_the_scope_is_a_gap_until_it_is_dismissed() {
    let node = node_with_a_gap().await;
    let before = report(&node).await;
    let [(gap, None)] = before.gaps.as_slice() else { panic!("{before:?}") };
    assert_eq!(gap.subject, "DOE, Ada");
    node.official_lists.judge_gap(&operator(), gap.id, "another person".to_owned(), false).await.unwrap();
    let after = report(&node).await;
    assert_eq!((after.gaps.len(), after.dismissed), (0, 1));
}

#[tokio::test]
async fn a_gap_gets_only_one_draft() {
    let node = node_with_a_gap().await;
    let (author, filter, marking) = (operator(), missing_entries(), Marking::originator_only(Tier::Restricted));
    let first = node.official_lists.draft_gaps(&author, &filter, &marking).await.unwrap();
    assert_eq!((first.drafts.len(), first.drafted_before), (1, 0));
    let second = node.official_lists.draft_gaps(&author, &filter, &marking).await.unwrap();
    assert_eq!((second.drafts.len(), second.drafted_before), (0, 1));
    assert!(report(&node).await.gaps[0].1.is_some());
}
