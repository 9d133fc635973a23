use comity_core::testing::member;
use serde_json::json;

use super::*;
use crate::IfShared;
use crate::approvals::dossier_tests::exhibits_and_omissions;
use crate::approvals::link_tests::table;
use crate::records::view::RecordFilter;
use crate::test_node::{TestNode, operator};

fn tape(title: &str, links: &[&EntryId]) -> String {
    let marking = json!({"tier": "official", "releasable_to": ["DE", "FR"]});
    json!({"title": title, "marking": marking, "material": "audio", "links": links}).to_string()
}

/// The number that the first entry will get.
fn first_number(node: &TestNode) -> EntryId {
    format!(
        "CW-{}-0001",
        node.agreed_list.consensus().read(|list| list.list_time().year()).max(comity_system::now().year())
    )
    .parse()
    .unwrap()
}

async fn about(node: &TestNode, entry: &EntryId) -> Vec<RecordId> {
    let filter =
        RecordFilter { about: Some(LinkTarget::Entry(entry.clone())), ..RecordFilter::of_kind(RecordKind::Evidence) };
    node.records
        .reader
        .records(&operator(), &filter, "", 10)
        .await
        .unwrap()
        .records
        .iter()
        .map(|record| record.id)
        .collect()
}

#[tokio::test]
async fn a_new_link_to_an_unused_number_is_refused() {
    let node = TestNode::with_rules(3).await;
    let linked = tape("A tape", &[&first_number(&node)]);
    let created = node.records.editor.create_record(&operator(), RecordKind::Evidence, linked.as_bytes(), None).await;
    assert!(created.unwrap_err().to_string().contains("does not exist"));

    let plain = tape("A tape", &[]);
    let row =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, plain.as_bytes(), None).await.unwrap();
    let edited =
        node.records.editor.update_record(&operator(), row.id, row.version, linked.as_bytes(), IfShared::Refuse).await;
    assert!(edited.unwrap_err().to_string().contains("does not exist"));
}

#[tokio::test]
async fn a_stored_early_link_blocks_no_edit_and_counts_only_once_it_is_added_anew() {
    let node = TestNode::with_rules(3).await;
    let number = first_number(&node);
    let document = Document::from_json(RecordKind::Evidence, tape("A payslip", &[&number]).as_bytes()).unwrap();
    let id =
        node.store.records().create(node.records.editor.new_record(&operator(), document).unwrap()).await.unwrap().id;
    node.records
        .notes
        .add_notes(&operator(), vec![(id, EarlyLinks { entries: [number.clone()].into() })])
        .await
        .unwrap();
    node.edit(id, &tape("The payslip", &[&number])).await;

    assert_eq!(table(&node, node.draft().await.id, None).await, number);
    assert_eq!(about(&node, &number).await, []);
    assert_eq!(exhibits_and_omissions(&node, &number, &[]).await, (Vec::new(), Vec::new()));
    let cautions = node.records.notes.cautions_of_links(id, &node.stored(id).await.document).await.unwrap();
    assert_eq!(cautions, [CautionCode::LinkedBeforeListing { record: id, entry: number.clone() }]);

    node.edit(id, &tape("The payslip", &[])).await;
    node.edit(id, &tape("The payslip", &[&number])).await;
    assert_eq!(about(&node, &number).await, [id]);
}

#[tokio::test]
async fn a_partners_early_link_counts_for_nothing_also_in_a_later_version() {
    let node = TestNode::with_rules(3).await;
    let number = first_number(&node);
    let [early, late] = [(); 2].map(|()| crate::fresh::record(member("DE"), RecordKind::Evidence).unwrap());
    node.receive(early, Some(&tape("A payslip", &[&number]))).await;
    assert_eq!(table(&node, node.draft().await.id, None).await, number);
    node.receive(early, Some(&tape("The payslip", &[&number]))).await;
    node.receive(late, Some(&tape("A tape", &[&number]))).await;

    assert_eq!(about(&node, &number).await, [late]);
    let (_, omitted) = exhibits_and_omissions(&node, &number, &[]).await;
    assert_eq!(omitted.into_iter().map(|(id, _)| id).collect::<Vec<_>>(), [late]);
}
