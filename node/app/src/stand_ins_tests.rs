//! What a node still knows of its restrictions when its database is from before them.

use comity_core::approvals::approval::CautionCode;
use comity_core::records::conditions::ConditionChange;
use comity_core::sharing::dossier::DossierChange;
use comity_core::testing::proposal_id;
use comity_core::{RecordId, Tier};

use crate::approvals::dossier_tests::{approve, ask, with_evidence, write};
use crate::recalls::take_back_tests::{COPY, Partner, node, shared};
use crate::test_node::{TestNode, operator, person, proposal};

fn erasures(node: &TestNode) -> String {
    std::fs::read_to_string(node.folder.path().join("erasures")).unwrap()
}

async fn conditions(node: &TestNode, record: RecordId) -> Vec<String> {
    let text = |shown| match shown {
        CautionCode::Condition { text, .. } => text,
        other => panic!("{other:?}"),
    };
    node.records.notes.conditions(&operator(), record).await.unwrap().into_iter().map(text).collect()
}

async fn dossier_changes(node: &TestNode) -> Vec<DossierChange> {
    let dossiers = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap();
    dossiers.into_iter().flat_map(|it| it.changes).map(|it| it.change).collect()
}

#[tokio::test]
async fn a_lost_condition_gets_one_stand_in_and_a_kept_one_gets_none() {
    let (node, _, tape) = with_evidence().await;
    let add = |text: &str| ConditionChange::Add(text.to_owned());
    node.records.notes.change_conditions(&operator(), tape, add("Blur all faces")).await.unwrap();
    let backup = node.back_up();
    node.records.notes.change_conditions(&operator(), tape, add("Never in court")).await.unwrap();
    assert!(!erasures(&node).contains("court"));

    let node = node.restore(&backup).await;
    assert_eq!(conditions(&node, tape).await, ["Blur all faces", "text lost: ask the provider"]);
    let node = node.restart().await;
    assert_eq!(conditions(&node, tape).await.len(), 2);
    let node = node.restore(&backup).await;
    assert_eq!(conditions(&node, tape).await.len(), 2);
}

#[tokio::test]
async fn a_lost_dossier_feeds_the_tasks_and_is_not_written_again() {
    let (node, entry, tape) = with_evidence().await;
    let backup = node.back_up();
    let id = ask(&node, &entry).await.unwrap();
    approve(&node, &id).await.unwrap();
    write(&node, operator(), &id, |_| ()).await.unwrap();
    assert!(!erasures(&node).contains("prosecutor"));

    let node = node.restore(&backup).await.restart().await;
    assert!(write(&node, operator(), &id, |_| ()).await.is_err());
    node.records.editor.withdraw_record(&operator(), tape, None).await.unwrap();
    assert_eq!(dossier_changes(&node).await, [DossierChange::ExhibitWithdrawn { exhibit: 1, record: tape }]);
}

#[tokio::test]
async fn an_exhibit_whose_later_version_is_lost_was_changed_and_not_withdrawn() {
    let (node, entry, tape) = with_evidence().await;
    let id = ask(&node, &entry).await.unwrap();
    approve(&node, &id).await.unwrap();
    write(&node, operator(), &id, |_| ()).await.unwrap();
    let backup = node.back_up();
    let text = String::from_utf8(node.stored(tape).await.document.to_json()).unwrap();
    node.edit(tape, &text.replace("confidential", "secret")).await;

    let node = node.restore(&backup).await;
    assert_eq!(dossier_changes(&node).await, [DossierChange::ExhibitChanged { exhibit: 1, record: tape }]);
}

#[tokio::test]
async fn retentions_and_their_ends_act_in_their_order() {
    let node = TestNode::new().await;
    let [ended, begun, brief] = [1, 2, 3].map(|number| proposal_id("DE".parse().unwrap(), number));
    let hold = async |record, because: Option<&str>| {
        node.approve(node.recalls.request_retention(&operator(), record, because.map(str::to_owned)).await.unwrap())
            .await;
    };
    for record in [ended, begun, brief] {
        node.receive(record, Some(&proposal("A title").replace("\"DE\"", "\"FR\""))).await;
    }
    hold(ended, Some("A court order.")).await;
    let backup = node.back_up();
    for (record, because) in [(ended, None), (begun, Some("A law.")), (brief, Some("A law.")), (brief, None)] {
        hold(record, because).await;
    }

    let node = node.restore(&backup).await;
    let retained = node.recalls.retained_copies(&operator()).await.unwrap();
    assert_eq!(Vec::from_iter(retained.iter().map(|copy| copy.record)), [begun]);
    node.approve(node.recalls.request_retention(&operator(), begun, None).await.unwrap()).await;
    let node = node.restart().await;
    assert!(node.recalls.retained_copies(&operator()).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_version_whose_marking_was_raised_goes_nowhere_until_it_is_saved_again() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let backup = node.back_up();
    node.edit(record, &proposal("A title")).await;

    let node = node.restore(&backup).await;
    let low = person("operator", "low");
    assert_eq!(node.stored(record).await.document.marking().tier, Tier::Secret);
    assert!(node.records.reader.visible(&low, record).await.is_err());
    assert!(!Partner::of(&node, "DE").fetch().await.contains(&(record, COPY)));

    node.edit(record, &proposal("A title")).await;
    let node = node.restart().await;
    assert_eq!(node.stored(record).await.document.marking().tier, Tier::Confidential);
}
