//! Who sees approvals, recalls and links after a record's marking has changed, or the record has gone.

use comity_core::approvals::approval::CautionCode;
use comity_core::records::document::GrantDecision;
use comity_core::testing::{member, proposal_id};
use comity_core::{RecordId, RecordKind, SpiffeId};
use serde_json::json;

use super::*;
use crate::NewGrant;
use crate::action::ApprovalRequest;
use crate::approvals::batch_items::ItemQuery;
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

const TIGER: &str = r#""secret","compartments":["TIGER"]"#;
const RESTRICTED: &str = r#""restricted""#;

fn marked(marking: &str) -> String {
    proposal("A title").replace(r#""confidential""#, marking)
}

/// Operators who are cleared for SECRET//TIGER, for SECRET, and for RESTRICTED.
fn readers() -> [SpiffeId; 3] {
    [operator(), person("operator", "high"), person("operator", "low")]
}

pub(super) async fn node() -> TestNode {
    let (node, inside) = (TestNode::new().await, json!({"tier": "secret", "compartments": ["TIGER"]}));
    let people = json!({"desk-1": inside, "desk-2": inside, "low": {"tier": "restricted"}});
    let table = json!({"default": {"tier": "secret"}, "people": people}).to_string();
    let id = ask(&node, node.policies.request_table_of_people(&policy_officer(), table.as_bytes(), None).await).await;
    node.approvals.decide(&person("approver", "desk-3"), &id, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(see(&node, &id).await, [false; 3], "operators may not read the table of people");
    node
}

pub(super) async fn ask(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> String {
    node.approvals.ask(asked.unwrap()).await.unwrap().approval.id
}

async fn draft(node: &TestNode, marking: &str) -> RecordId {
    let (author, document) = (operator(), marked(marking));
    node.records.editor.create_record(&author, RecordKind::Proposal, document.as_bytes(), None).await.unwrap().id
}

pub(crate) async fn request_batch(node: &TestNode, ids: &[RecordId]) -> String {
    let proposals = ids.iter().map(|id| ProposalToTable { id: *id, expected: None, amends: None }).collect();
    ask(node, node.ballots.batches.request_tablings(&operator(), proposals).await.map(|set| set.asked.unwrap())).await
}

/// Whether each of the [`readers`] sees an approval.
async fn see(node: &TestNode, id: &str) -> Vec<bool> {
    let mut seen = Vec::new();
    for reader in readers() {
        let listed = node.approvals.approvals(&reader, true, None, "", 99).await.unwrap().0;
        let is_shown = node.approvals.approval(&reader, id).await.is_ok();
        assert_eq!(listed.iter().any(|it| it.approval.id == id), is_shown);
        seen.push(is_shown);
    }
    seen
}

#[tokio::test]
async fn a_reader_is_cleared_for_the_markings_of_the_request_of_the_decision_and_of_today() {
    let node = node().await;
    for secret_at in 0..4 {
        let marking = |moment| if moment == secret_at { TIGER } else { RESTRICTED };
        let record = draft(&node, marking(0)).await;
        let single = ask(&node, node.ballots.requests.request_tabling(&operator(), record, None, None).await).await;
        let ids = [single, request_batch(&node, &[record]).await];
        node.edit(record, &marked(marking(1))).await;
        for id in &ids {
            node.approvals.decide(&approver(), id, ApproverDecision::No("he is our source".into())).await.unwrap();
        }
        node.edit(record, &marked(marking(2))).await;
        let is_open = secret_at == 3;
        for id in &ids {
            assert_eq!(see(&node, id).await, [true, is_open, is_open], "{secret_at}");
            assert_eq!(node.approvals.approval(&operator(), id).await.unwrap().banner().contains("TIGER"), !is_open);
        }
    }
}

#[tokio::test]
async fn a_deleted_copy_keeps_its_markings_for_its_recall_and_its_approvals() {
    let (node, de) = (node().await, member("DE"));
    let cases: [(&[&str], _, _); 3] =
        [(&[TIGER], false, false), (&[RESTRICTED], true, true), (&[RESTRICTED, TIGER], true, false)];
    for (number, (markings, all_hear, all_read)) in (1..).zip(cases) {
        let [record, recall] = [RecordKind::Proposal, RecordKind::Recall].map(|it| RecordId::new(de, it, [number; 10]));
        for marking in markings {
            node.receive(record, Some(&marked(marking).replace(r#""DE""#, r#""FR""#))).await;
        }
        let hold = ask(&node, node.recalls.request_retention(&operator(), record, Some("An order".into())).await).await;
        node.receive(record, None).await;
        node.recalls.answer(de, recall, record, vec![1], None).await.unwrap();
        let answer =
            ask(&node, node.recalls.request_cannot_comply_answer(&operator(), recall, Some("Printed".into())).await)
                .await;
        for id in [hold, answer] {
            assert_eq!(see(&node, &id).await, [true, all_read, all_read], "{markings:?}");
        }
        for (reader, hears) in readers().iter().zip([true, all_hear, all_hear]) {
            let recalls = node.recalls.recalls_received(reader, None, 9).await.unwrap();
            assert_eq!(recalls.iter().any(|it| it.recall == recall), hears, "{markings:?}");
            if hears {
                let own =
                    ask(&node, node.recalls.request_cannot_comply_answer(reader, recall, Some("Printed".into())).await)
                        .await;
                node.approvals.approval(reader, &own).await.unwrap();
            }
        }
    }
}

#[tokio::test]
async fn the_highest_tier_knows_as_little_of_a_hidden_record_as_of_an_absent_one() {
    let (node, copy) = (node().await, proposal_id(member("DE"), 1));
    let [inside, high, _] = readers();
    node.receive(copy, Some(&marked(TIGER))).await;
    for (record, exists) in [(draft(&node, TIGER).await, true), (copy, true), (proposal_id(member("FR"), 9), false)] {
        assert_eq!(node.records.visibility.may_know(&inside, record).await.unwrap(), exists);
        assert!(!node.records.visibility.may_know(&high, record).await.unwrap());
    }
    for (reader, count) in [(inside, 1), (high, 0)] {
        let hidden = node.policies.uncounted(&reader).await.unwrap().unwrap();
        assert_eq!(node.exchange.copies_held(&hidden).await.unwrap().len(), count);
    }
}

#[tokio::test]
async fn each_version_is_shown_only_to_those_who_are_cleared_for_it() {
    let node = node().await;
    let [.., low] = readers();
    let id = draft(&node, RESTRICTED).await;
    let first = node.stored(id).await.version;
    let raised = marked(TIGER);
    let second = node
        .records
        .editor
        .update_record(&operator(), id, first, raised.as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();

    assert!(node.records.reader.show_in_approval(&low, id, first).await.unwrap().is_some());
    assert_eq!(node.records.reader.show_in_approval(&low, id, second.version).await.unwrap(), None);
    let refused = node.records.reader.show_document(&low, node.stored(id).await).await;
    assert!(matches!(refused, Err(AppError::NotFound(_))), "{refused:?}");
}

#[tokio::test]
async fn a_struck_draft_does_not_name_a_hidden_set() {
    let (node, [_, high, _]) = (node().await, readers());
    let ids = [draft(&node, RESTRICTED).await, draft(&node, TIGER).await];
    let striking = BatchDecision { struck: [1].into(), ..BatchDecision::default() };
    node.approve_with(&request_batch(&node, &ids).await, striking).await.unwrap();
    let struck = node.facts_of_draft(&high, ids[0]).await;
    assert_eq!((struck.is_struck, struck.struck_from), (true, None));
    let (again, query) = (request_batch(&node, &ids[..1]).await, ItemQuery { size: 1, ..ItemQuery::default() });
    let items = node.approvals.approval_items(&high, &again, &query).await.unwrap().0;
    assert_eq!(items[0].attention.last(), Some(&CautionCode::Struck));
}

#[tokio::test]
async fn an_onward_release_is_not_refused_under_a_marking_that_was_raised_since() {
    let (node, de) = (node().await, member("DE"));
    let (record, about) = (draft(&node, RESTRICTED).await, RecordId::new(de, RecordKind::Request, [1; 10]));
    let marking = json!({"tier": "restricted", "releasable_to": ["FR"]});
    let request = json!({"marking": marking, "about": record, "to": "DE", "purpose": "A trial"});
    node.receive(about, Some(&request.to_string())).await;
    let (decision, purpose) = (GrantDecision::Refused, Some("A source".to_owned()));
    let refusal = NewGrant { about, decision, to: None, purpose, until: None, intended_use: None };
    let id = ask(&node, node.onward.request_grant(&operator(), refusal).await).await;
    node.edit(record, &marked(TIGER)).await;
    let refused = node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await;
    assert_eq!(refused.unwrap_err().reason(), Reason::VersionChanged);
}

#[tokio::test]
async fn a_waiting_answer_does_not_overturn_one_that_was_given_since() {
    use GrantDecision::{Granted, Refused};
    for [waiting, given] in [[Granted, Refused], [Refused, Granted]] {
        let node = node().await;
        let reads = crate::test_node::policy("CA", &["discover", "read"]);
        node.approve(node.policies.request_policy(&policy_officer(), member("CA"), reads, None).await.unwrap()).await;
        let record = draft(&node, RESTRICTED).await;
        let about = RecordId::new(member("DE"), RecordKind::Request, [1; 10]);
        let marking = json!({"tier": "restricted", "releasable_to": ["FR"]});
        let request = json!({"marking": marking, "about": record, "to": "CA", "purpose": "A trial"});
        node.receive(about, Some(&request.to_string())).await;
        let answer = async |decision| {
            let purpose = Some("Why.".to_owned());
            let new = NewGrant { about, decision, to: None, purpose, until: None, intended_use: None };
            node.onward.request_grant(&operator(), new).await
        };
        let id = ask(&node, answer(waiting).await).await;
        node.approve(answer(given).await.unwrap()).await;
        let refused = node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await;
        assert_eq!(refused.unwrap_err().reason(), Reason::VersionChanged);
        if given == Granted {
            assert_eq!(answer(Refused).await.err().unwrap().reason(), Reason::AlreadyAnswered);
            node.store.records().take_back(member("CA"), [record].into(), false).await.unwrap();
        }
        node.approve(answer(waiting).await.unwrap()).await;
    }
}
