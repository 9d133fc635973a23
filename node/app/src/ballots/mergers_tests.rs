use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Consequence, EntryId};
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, RecordKind};
use serde_json::{Value, json};

use crate::ApproverDecision;
use crate::action::ApprovalRequest;
use crate::approvals::link_tests::{merge, table};
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::error::AppError;
use crate::test_node::{TestNode, approver, operator, proposal};

/// A question mark makes an alias weak.
async fn draft(node: &TestNode, names: &[&str]) -> RecordId {
    let mut json: Value = serde_json::from_str(&proposal(names[0])).unwrap();
    json["subject"]["names"] = names.iter().map(|name| json!({ "full": name, "kind": "alias" })).collect();
    json["subject"]["names"][0]["kind"] = "primary".into();
    if let Some(weak) = names.iter().position(|name| name.ends_with('?')) {
        let full = names[weak].trim_end_matches('?');
        json["subject"]["names"][weak] = json!({ "full": full, "kind": "alias", "quality": "weak" });
    }
    node.records
        .editor
        .create_record(&operator(), RecordKind::Proposal, json.to_string().as_bytes(), None)
        .await
        .unwrap()
        .id
}

async fn listed(node: &TestNode, names: &[&str]) -> EntryId {
    table(node, draft(node, names).await, None).await
}

async fn ask_amendment(node: &TestNode, entry: &EntryId, names: &[&str]) -> Result<ApprovalRequest, AppError> {
    node.ballots.requests.request_tabling(&operator(), draft(node, names).await, None, Some(entry.clone())).await
}

async fn ask_merger(node: &TestNode, entry: &EntryId, into: &EntryId) -> Result<ApprovalRequest, AppError> {
    let motion = json!({ "merge": { "entry": entry, "into": into } }).to_string();
    node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "One.".into()).await
}

async fn cautions(node: &TestNode, asked: &ApprovalRequest) -> Vec<CautionCode> {
    node.ballots.cautions.cautions(&operator(), &asked.action.commands()[0]).await.unwrap()
}

#[tokio::test]
async fn the_last_of_the_ballots_that_would_clear_a_name_together_is_refused_in_any_order() {
    for order in [[0, 1, 2], [0, 2, 1], [1, 2, 0]] {
        let node = TestNode::with_rules(4).await;
        let stays = listed(&node, &["Ivo Dorn", "Tarek Olm"]).await;
        let between = listed(&node, &["Ivo Dorne"]).await;
        let goes = listed(&node, &["Tarek Olm"]).await;
        let ask = async |step| match step {
            0 => ask_amendment(&node, &stays, &["Ivo Dorn"]).await,
            1 => ask_merger(&node, &between, &stays).await,
            _ => ask_merger(&node, &goes, &between).await,
        };
        let waiting = node.approvals.ask(ask(order[2]).await.unwrap()).await.unwrap().approval.id;
        node.approve(ask(order[0]).await.unwrap()).await;
        node.approve(ask(order[1]).await.unwrap()).await;

        assert_eq!(ask(order[2]).await.err().unwrap().reason(), Reason::OtherBallotOpen);
        let view = node.approvals.approval(&approver(), &waiting).await.unwrap();
        assert_eq!(
            node.approvals.consequences(&view).await,
            [Consequence::Refused { reason: Reason::OtherBallotOpen }]
        );
        let shown = view.warnings.cautions;
        let Some(CautionCode::CannotBeDone { message, .. }) = shown.first() else { panic!("{shown:?}") };
        assert!(message.contains("merged entry: Tarek Olm."), "{message}");
        let refusal = node.approvals.decide(&approver(), &waiting, ApproverDecision::Yes(None)).await.unwrap_err();
        assert_eq!(refusal.reason(), Reason::OtherBallotOpen);
    }
}

#[tokio::test]
async fn an_open_merger_keeps_only_an_amendment_out_of_a_batch_that_takes_from_it() {
    let node = TestNode::with_rules(4).await;
    let stays = listed(&node, &["Ivo Dorn", "Tarek Olm", "Abu Ivo"]).await;
    let goes = listed(&node, &["Tarek Olm"]).await;
    node.approve(ask_merger(&node, &goes, &stays).await.unwrap()).await;
    for (kept, left_out) in [("Abu Ivo", 1), ("Tarek Olm", 0)] {
        let id = draft(&node, &["Ivo Dorn", kept]).await;
        let proposals = vec![ProposalToTable { id, expected: None, amends: Some(stays.clone()) }];
        assert_eq!(
            node.ballots.batches.request_tablings(&operator(), proposals).await.unwrap().left_out.len(),
            left_out
        );
    }
}

#[tokio::test]
async fn an_amendment_says_what_banks_will_find_of_a_merged_entry() {
    let node = TestNode::with_rules(4).await;
    let entry = listed(&node, &["Ivo Dorn", "Tarek Olm", "Nadim Quar"]).await;
    merge(&node, &listed(&node, &["Tarek Olm", "QUAR, Nadim", "Ivo Dorn"]).await, &entry).await;
    let found = cautions(&node, &ask_amendment(&node, &entry, &["Ivo Dorn"]).await.unwrap()).await;
    let ends = CautionCode::ScreeningEnds { entry: entry.clone(), details: vec!["Tarek Olm".into()] };
    let goes_on = CautionCode::ScreeningGoesOn { entry: entry.clone(), details: vec!["QUAR, Nadim".into()] };
    assert_eq!(found[1..], [ends, goes_on]);

    table(&node, draft(&node, &["Ivo Dorn"]).await, Some(entry.clone())).await;
    let text = node.agreed_list.whole_text(&entry).await.unwrap().unwrap();
    assert_eq!(Vec::from_iter(text.subject.names.iter().map(|name| &name.full)), ["Ivo Dorn", "QUAR, Nadim"]);
}

#[tokio::test]
async fn a_merger_says_that_it_brings_a_removed_name_back() {
    let node = TestNode::with_rules(4).await;
    let entry = listed(&node, &["Ivo Dorn", "Tarek Olm"]).await;
    let goes = listed(&node, &["Ivo Dorn", "Tarek Olm"]).await;
    table(&node, draft(&node, &["Ivo Dorn"]).await, Some(entry.clone())).await;
    let found = cautions(&node, &ask_merger(&node, &goes, &entry).await.unwrap()).await;
    let CautionCode::Restores { restored, .. } = &found[0] else { panic!("{found:?}") };
    assert!(restored.concat().contains("Tarek Olm"), "{restored:?}");
    assert_eq!(found[1], CautionCode::ScreeningGoesOn { entry, details: vec!["Tarek Olm".into()] });
}

#[tokio::test]
async fn a_name_that_is_made_weak_becomes_so_in_the_merged_entry_and_its_proof_is_not_erased() {
    let node = TestNode::with_rules(4).await;
    let entry = listed(&node, &["Ivo Dorn", "Tarek Olm"]).await;
    merge(&node, &listed(&node, &["Tarek Olm"]).await, &entry).await;
    let found = cautions(&node, &ask_amendment(&node, &entry, &["Ivo Dorn", "Tarek Olm?"]).await.unwrap()).await;
    let ends = CautionCode::ScreeningEnds { entry: entry.clone(), details: vec!["Tarek Olm".into()] };
    assert_eq!(found.last(), Some(&ends));

    table(&node, draft(&node, &["Ivo Dorn", "Tarek Olm?"]).await, Some(entry.clone())).await;
    let erasure = json!({ "erase_texts": { "entry": entry, "count": 1 } }).to_string();
    let refusal =
        node.ballots.requests.request_motion(&operator(), erasure.as_bytes(), "Old.".into()).await.err().unwrap();
    assert!(refusal.to_string().contains("made weak"), "{refusal}");

    // A node of an earlier release tables it, so the voters' nodes warn.
    let found = node.agreed_list.cautions_of_erasure(&serde_json::from_str(&erasure).unwrap()).await.unwrap();
    assert_eq!(found.last(), Some(&CautionCode::ErasureRestores { entry }));
}

#[tokio::test]
async fn an_approval_compares_the_whole_texts_and_keeps_the_voted_ones_in_its_json() {
    let node = TestNode::with_rules(4).await;
    let entry = listed(&node, &["Ivo Dorn"]).await;
    merge(&node, &listed(&node, &["Tarek Olm"]).await, &entry).await;
    let view = node.approvals.ask(ask_amendment(&node, &entry, &["Ivo Dorn", "Abu Ivo"]).await.unwrap()).await.unwrap();
    assert_eq!(view.warnings.cautions, [CautionCode::ScreeningGoesOn { entry, details: vec!["Tarek Olm".into()] }]);

    let details = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details;
    let amendment = details.amendment().unwrap();
    assert_eq!([amendment.before(), amendment.after()].map(|text| text.subject.names.len()), [2, 3]);
    assert!(!json!(details).to_string().contains("Tarek Olm"));
}

#[tokio::test]
async fn a_waiting_measure_or_review_says_that_a_merger_has_overtaken_it() {
    let node = TestNode::with_rules(4).await;
    let goes = listed(&node, &["Tarek Olm"]).await;
    let measure =
        json!({"id": "1", "programme": "CW", "legal_act": "Act", "imposes": ["asset_freeze"], "from": "2020"});
    let measure = serde_json::from_value(measure).unwrap();
    let attach = node.ballots.requests.request_measure_attachment(&operator(), goes.clone(), measure).await.unwrap();
    let review = node.ballots.requests.request_review(&operator(), goes.clone()).await.unwrap();
    merge(&node, &goes, &listed(&node, &["Ivo Dorn"]).await).await;
    for asked in [attach, review] {
        let found = node.approvals.ask(asked).await.unwrap().warnings.cautions;
        assert!(matches!(found[0], CautionCode::CannotBeDone { reason: Reason::EntryOffTheList, .. }), "{found:?}");
    }
}
