use comity_core::list::Choice;
use serde_json::json;

use super::*;
use crate::action::ApprovalRequest;
use crate::approvals::link_tests::table;
use crate::ballots::undoing_tests::{annulled, draft, measure, motion};
use crate::test_node::{TestNode, operator};

/// The warnings of the stored request, or the text of its refusal.
async fn request(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> Result<Vec<CautionCode>, String> {
    let stored = node.approvals.request_by(&operator().into(), asked.unwrap()).await;
    stored.map(|view| view.warnings.cautions).map_err(|error| error.to_string())
}

#[tokio::test]
async fn a_lasting_text_with_a_whole_name_is_refused_with_another_wording() {
    let node = TestNode::with_rules(3).await;
    let cleared = annulled(&node, "VARNEK, Ilo").await;
    let own = table(&node, draft(&node, &["VERIK, Tolan"], None).await, None).await;
    let other = table(&node, draft(&node, &["RASHKO, Abu"], None).await, None).await;
    let tabled = draft(&node, &["ORSELL, Mira"], None).await;
    node.approve(node.ballots.requests.request_tabling(&operator(), tabled, None, None).await.unwrap()).await;
    let ballot = node.records.reader.ballot_of(tabled).unwrap().to_string();

    let annul =
        async |text| motion(&node, json!({"delist": {"entry": own, "ground": "mistaken_identity"}}), text).await;
    for (text, offered) in [
        ("Tolan Verik is a baker.", "the subject is a baker.".to_owned()),
        ("Abu Rashko was meant.", format!("{other} was meant.")),
        ("Like Ilo Varnek.", format!("Like {cleared}.")),
        ("Mira Orsell says so.", format!("the subject of ballot {ballot:.10} says so.")),
    ] {
        let refusal = request(&node, annul(text).await).await.unwrap_err();
        assert!(refusal.contains(&offered), "{refusal}");
    }
    assert!(request(&node, annul("Mr Verik is a baker.").await).await.unwrap().contains(&CautionCode::NamesSubject));

    let vote = node
        .ballots
        .requests
        .request_vote(&operator(), &ballot, Choice::No, Some("Not Mira Orsell.".into()), false)
        .await;
    assert!(request(&node, vote).await.unwrap_err().contains("Not the subject."));
    let attach = node
        .ballots
        .requests
        .request_measure_attachment(&operator(), own, measure("M-1", "Order 7 on Tolan Verik"))
        .await;
    assert!(request(&node, attach).await.unwrap_err().contains("Order 7 on the subject"));
}

#[tokio::test]
async fn a_batch_leaves_out_the_measure_with_a_name() {
    let node = TestNode::with_rules(3).await;
    let entry = table(&node, draft(&node, &["VERIK, Tolan"], None).await, None).await;
    let measures = [measure("M-1", "Order on Tolan Verik"), measure("M-2", "Order 8")].map(|it| (entry.clone(), it));
    let set = node.ballots.batches.request_measure_attachments(&operator(), measures.into()).await.unwrap();
    let (stored, left_out) = node.approvals.set_once(&operator().into(), None, set).await.unwrap();
    assert_eq!(stored.unwrap().action.commands().len(), 1);
    assert_eq!(left_out[0].problem, Some(FieldProblem::HasName { offered: "Order on the subject".into() }));
}

#[test]
fn of_a_long_text_the_passage_with_the_first_change_is_offered() {
    let filler = "x ".repeat(1_000);
    let offered = first_change(&format!("{filler}Ilo Varnek {filler}"), &format!("{filler}the subject {filler}"));
    assert!(offered.contains("x the subject x"), "{offered}");
    assert_eq!(offered.chars().count(), OFFER_MAX_CHARS + 2);
}
