use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::official::gaps::GapKind;
use comity_core::official::same_subject::Decision;
use comity_core::{Marking, Tier};
use comity_testkit::wait_until;
use serde_json::json;
use tokio_util::sync::CancellationToken;

use crate::official_lists::gap_drafts::GapDraftOptions;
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
    let options = ImportOptions {
        list: "us".parse().unwrap(),
        member: None,
        programmes: Vec::new(),
        anyway: false,
        has_only_official_columns: true,
    };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&documents).await.unwrap();
    import
}

/// A node that has both records, and only `us:1` in its scope.
async fn node_with_a_gap() -> TestNode {
    let node = TestNode::new().await;
    import(&node).await.finish(2, None, BTreeMap::new(), None).await.unwrap();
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
    let refused = import(&node).await.finish(3, None, BTreeMap::new(), None).await.unwrap_err();
    assert!(refused.to_string().contains("truncated"), "{refused}");
    assert!(node.official_lists.snapshots(None, None).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_subject_in_the_scope_is_a_gap_until_it_is_dismissed() {
    let node = node_with_a_gap().await;
    let before = report(&node).await;
    let [(gap, None)] = before.gaps.as_slice() else { panic!("{before:?}") };
    assert_eq!(gap.subject, "DOE, Ada");
    let with_unknown = [gap.id, "G-8K3M9QXT".parse().unwrap()];
    node.official_lists.judge_gaps(&operator(), &with_unknown, "both".to_owned(), false).await.unwrap_err();
    assert_eq!(report(&node).await.dismissed, 0);
    node.official_lists.judge_gaps(&operator(), &[gap.id], "another person".to_owned(), false).await.unwrap();
    let after = report(&node).await;
    assert_eq!((after.gaps.len(), after.dismissed), (0, 1));
}

#[tokio::test]
async fn a_gap_gets_only_one_draft() {
    let node = node_with_a_gap().await;
    let (author, filter) = (operator(), missing_entries());
    let drafting = GapDraftOptions::Singly(Marking::originator_only(Tier::Restricted));
    let first = node.official_lists.draft_gaps(&author.clone().into(), &filter, &drafting).await.unwrap();
    assert_eq!((first.drafts.len(), first.drafted_before), (1, 0));
    let second = node.official_lists.draft_gaps(&author.clone().into(), &filter, &drafting).await.unwrap();
    assert_eq!((second.drafts.len(), second.drafted_before), (0, 1));
    assert!(report(&node).await.gaps[0].1.is_some());
}

/// Imports people who are all called Ada Doe into the list `us`: for each her id, her former id, and when she is delisted.
async fn import_namesakes(node: &TestNode, people: &[(&str, Option<&str>, Option<&str>)]) {
    let document = |(id, former, delisted_on): &(&str, Option<&str>, Option<&str>)| {
        let records: Vec<_> = [id].into_iter().chain(former).map(|id| json!({"list": "us", "id": id})).collect();
        let names = json!([{"full": "DOE, Ada", "kind": "primary"}]);
        let subject = json!({"kind": "person", "names": names, "source_records": records});
        json!({"record": records[0], "subject": subject, "delisted_on": delisted_on}).to_string().into_bytes()
    };
    let options = ImportOptions {
        list: "us".parse().unwrap(),
        member: None,
        programmes: Vec::new(),
        anyway: false,
        has_only_official_columns: true,
    };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&people.iter().map(document).collect::<Vec<_>>()).await.unwrap();
    import.finish(people.len() as u64, None, BTreeMap::new(), None).await.unwrap();
}

#[tokio::test]
async fn a_gap_stays_under_a_new_id_and_until_the_day_of_a_delisting() {
    let node = node_with_a_gap().await;
    import_namesakes(&node, &[("7", Some("1"), Some("2099-01-15"))]).await;
    let report = report(&node).await;
    let [(gap, None)] = report.gaps.as_slice() else { panic!("{report:?}") };
    assert_eq!(gap.records, ["us:7".parse().unwrap()]);
}

#[tokio::test]
async fn a_decision_that_contradicts_others_is_refused_or_withdraws_them() {
    let node = TestNode::new().await;
    import_namesakes(&node, &[("1", None, None), ("2", None, None), ("3", None, None)]).await;
    let lists = &node.official_lists;
    let decide = async |a: &str, b: &str, is_same, anyway| {
        let decision = Decision { a: a.parse().unwrap(), b: b.parse().unwrap(), is_same, because: "looked".to_owned() };
        lists.decide_match(&operator(), decision, anyway).await
    };
    let records = async || lists.matched_subject(&"us:3".parse().unwrap()).await.unwrap().group.records().count();
    decide("us:1", "us:2", true, false).await.unwrap();
    let (twins, _) = decide("us:2", "us:1", false, false).await.unwrap();
    decide("us:3", "us:1", true, false).await.unwrap();
    let refused = decide("us:3", "us:2", true, false).await.unwrap_err().to_string();
    assert!(refused.contains("(us:1 and us:2 are two subjects), because us:1 and us:3 are one subject"), "{refused}");
    assert_eq!(records().await, 2);
    let (_, withdrawn) = decide("us:3", "us:2", true, true).await.unwrap();
    assert_eq!(withdrawn.into_iter().map(|it| it.decision).collect::<Vec<_>>(), [twins.decision]);
    assert_eq!((records().await, lists.match_decisions().await.unwrap().len()), (3, 2));
    decide("us:1", "us:2", false, false).await.unwrap_err();
}

#[tokio::test]
async fn an_import_is_read_without_a_search_and_the_other_lists_are_not_read_again() {
    let (node, shutdown) = (node_with_a_gap().await, CancellationToken::new());
    let lists = &node.official_lists;
    tokio::spawn(lists.clone().follow_imports(shutdown.clone()));
    let kept = async |count: usize| {
        let joined = async || lists.kept.lock().await.clone().filter(|it| it.imported.len() == count);
        wait_until("the lists", async || joined().await.ok_or(String::new())).await
    };
    let before = kept(1).await;

    let (record, names) = (json!({"list": "uk", "id": "1"}), json!([{"full": "Ada Doe", "kind": "primary"}]));
    let subject = json!({"kind": "person", "names": names, "source_records": [record]});
    let document = json!({"record": record, "subject": subject, "delisted_on": "2099-01-15"});
    let options = ImportOptions {
        list: "uk".parse().unwrap(),
        member: None,
        programmes: Vec::new(),
        anyway: false,
        has_only_official_columns: true,
    };
    let mut import = lists.begin_import(&operator(), options).await.unwrap();
    import.put(&[document.to_string().into_bytes()]).await.unwrap();
    import.finish(1, None, BTreeMap::new(), None).await.unwrap();
    let after = kept(2).await;
    assert!(Arc::ptr_eq(&before.imported[0], &after.imported[1]));
    assert_eq!(lists.match_candidates(false, 10).await.unwrap()[0].names, ["Ada Doe", "DOE, Ada"]);

    // Only the list that removes a record on that day is out of date then.
    let later = "2099-02-01T00:00:00Z".parse().unwrap();
    assert_eq!([0, 1].map(|at| after.imported[at].is_current(&after.snapshots(), later)), [false, true]);
    shutdown.cancel();
}

#[tokio::test]
async fn the_gap_of_an_erased_draft_is_dismissed_until_somebody_reopens_it() {
    let (node, author, filter) = (node_with_a_gap().await, operator(), missing_entries());
    let drafting = GapDraftOptions::Singly(Marking::originator_only(Tier::Restricted));
    let draft =
        async || node.official_lists.draft_gaps(&author.clone().into(), &filter, &drafting).await.unwrap().drafts;
    for _ in 0..2 {
        let drafted = draft().await.remove(0);
        let crate::DraftedItem::Proposal(id) = drafted.what else { panic!("{drafted:?}") };
        node.erase(id).await;
        assert!(draft().await.is_empty());
        let dismissed = node.official_lists.dismissed_gaps(&author).await.unwrap();
        assert_eq!(Vec::from_iter(dismissed.iter().map(|it| &*it.gap.subject)), ["DOE, Ada"]);
        node.official_lists.judge_gaps(&author, &drafted.gaps, "new facts".to_owned(), true).await.unwrap();
    }
}

#[tokio::test]
async fn an_erased_secret_draft_dismisses_its_gap_only_for_those_who_are_cleared() {
    use comity_core::approvals::approval::CautionCode;

    use crate::test_node::{approver, person, policy_officer};

    let node = node_with_a_gap().await;
    let trainee = person("operator", "trainee");
    let people = br#"{"default": {"tier": "secret"}, "people": {"trainee": {"tier": "restricted"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    let draft = async |author: &comity_core::SpiffeId, tier| {
        let drafting = GapDraftOptions::Singly(Marking::originator_only(tier));
        let done = node.official_lists.draft_gaps(&author.clone().into(), &missing_entries(), &drafting).await.unwrap();
        let crate::DraftedItem::Proposal(id) = done.drafts[0].what else { panic!("{done:?}") };
        id
    };
    let seen_by = async |person: &comity_core::SpiffeId| {
        let report = node.official_lists.gaps(person, &missing_entries()).await.unwrap();
        let tasks = node.official_lists.own_tasks(person, std::time::Duration::from_secs(60)).await.unwrap().unwrap();
        let found = node.holdings(person, comity_names::NameSearch::new("Ada Doe").unwrap()).await.unwrap().found;
        let rows = found.iter().filter(|holding| holding.fields.contains("erased_draft")).count();
        let dismissed = node.official_lists.dismissed_gaps(person).await.unwrap().len();
        [report.gaps.len(), tasks.gaps.len(), report.dismissed, dismissed, rows]
    };
    node.erase(draft(&operator(), Tier::Secret).await).await;
    assert_eq!(seen_by(&operator()).await, [0, 0, 1, 1, 1]);
    assert_eq!(seen_by(&trainee).await, [1, 1, 0, 0, 0]);

    let again = node.stored(draft(&trainee, Tier::Restricted).await).await;
    let tabling = comity_core::approvals::action::CommandAction::Table {
        proposal: again.id,
        version: again.version,
        amends: None,
        command_id: crate::fresh::command_id().unwrap(),
        salt: crate::fresh::salt().unwrap(),
    };
    for (reader, is_warned) in [(approver(), true), (trainee, false)] {
        let cautions = node.ballots.cautions.cautions(&reader, &tabling).await.unwrap();
        assert_eq!(cautions.iter().any(|it| matches!(it, CautionCode::ErasedBefore { .. })), is_warned, "{reader}");
    }
}
