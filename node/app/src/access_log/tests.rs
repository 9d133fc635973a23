use comity_core::audit::access::AccessRecord;
use comity_core::testing::member;
use comity_store::audit::access_log::AccessFilter;

use crate::access_log::watch::{LogReader, WATCH_ENDED, WatchRange};
use crate::test_node::{TestNode, person};

/// A node whose log has the actions `first`, `second` and `third` of DE, and one of CA between them.
async fn node_with_accesses() -> TestNode {
    let node = TestNode::new().await;
    for (action, code) in [("first", "DE"), ("other", "CA"), ("second", "DE"), ("third", "DE")] {
        node.access_log.record_own(action, "a test".to_owned(), Some(member(code)), Vec::new()).await.unwrap();
    }
    node
}

fn of_member(code: &str) -> AccessFilter {
    AccessFilter { member: Some(member(code)), ..AccessFilter::default() }
}

fn actions(records: &[(u64, AccessRecord)]) -> Vec<&str> {
    records.iter().map(|(_, record)| record.action.as_str()).collect()
}

#[tokio::test]
async fn a_search_gives_each_matching_record_once_and_the_newest_first() {
    let (node, filter) = (node_with_accesses().await, of_member("DE"));
    let (newest, before) = node.access_log.access_records(&filter, None, 2).await.unwrap();
    assert_eq!(actions(&newest), ["third", "second"]);
    let (rest, before) = node.access_log.access_records(&filter, before, 2).await.unwrap();
    assert_eq!(actions(&rest), ["first"]);
    assert_eq!(before, None);
}

#[tokio::test]
async fn only_counts_of_allowed_calls_are_routine() {
    let node = node_with_accesses().await;
    let (log, count) = (&node.access_log, AccessRecord::new(comity_system::now(), "10.0.0.1", "LineService/Greet"));
    let (size, listed) = (log.access_log_size(), log.listed_leaves().await);
    let mut counts = vec![count.clone(), count.clone()];
    log.record_counts(&mut counts).await.unwrap();
    assert_eq!((counts.len(), log.access_log_size(), log.listed_leaves().await), (0, size + 2, listed));
    counts.push(AccessRecord { outcome: comity_core::audit::access::Outcome::Denied, ..count.clone() });
    log.record_counts(&mut counts).await.unwrap();
    log.record_access(count).await.unwrap();
    assert_eq!(log.listed_leaves().await, listed + 2);
}

#[tokio::test]
async fn a_watch_gives_the_oldest_first_and_its_end_is_recorded() {
    let (node, who) = (node_with_accesses().await, person("auditor", "audit-1"));
    let reader =
        LogReader { who: who.clone(), from: "a test".into(), request_id: "1".into(), looked_for: String::new() };
    let range = WatchRange { from: 0, follow: false, only_new: false };
    let mut watch = node.access_log.watch_access_log(reader, of_member("DE"), range).await.unwrap();
    let batch = watch.next().await.unwrap().unwrap();
    assert_eq!(actions(&batch.records), ["first", "second", "third"]);
    assert!(watch.next().await.unwrap().is_none());
    let filter = AccessFilter { who: Some(who), ..AccessFilter::default() };
    let (found, _) = node.access_log.access_records(&filter, None, 10).await.unwrap();
    assert_eq!(actions(&found), [WATCH_ENDED]);
}

#[tokio::test]
async fn recent_leaves_are_not_archived() {
    let node = node_with_accesses().await;
    let refused = node.access_log.archive_before(comity_system::now()).await.unwrap_err();
    assert!(refused.to_string().contains("access_log.archive_after_days"), "{refused}");
}
