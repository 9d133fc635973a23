//! Each task of a round begins and ends with its cause.

use comity_core::approvals::approval::CautionCode;
use comity_core::records::document::Stance;
use comity_core::testing::member;
use serde_json::json;

use super::*;
use crate::approvals::link_tests::table;
use crate::ballots::undoing_tests::delist;
use crate::fresh;
use crate::recalls::take_back_tests::{Partner, node, request_policy, shared, tasks};
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, operator, person, proposal};

async fn receive_proposal(node: &TestNode, tier: &str) -> RecordId {
    let id = fresh::record(member("DE"), RecordKind::Proposal).unwrap();
    let document = proposal("Theirs").replace("confidential", tier).replace(r#""DE","CA""#, r#""FR""#);
    node.receive(id, Some(&document)).await;
    id
}

async fn receive_opinion(node: &TestNode, about: RecordId, stance: &str, text: &str) -> RecordId {
    let id = fresh::record(member("DE"), RecordKind::Opinion).unwrap();
    let marking = json!({"tier": "restricted", "releasable_to": ["FR"]});
    let opinion = json!({"marking": marking, "about": about, "stance": stance, "text": text});
    node.receive(id, Some(&opinion.to_string())).await;
    id
}

#[tokio::test]
async fn the_proposals_of_one_sender_are_one_task_until_they_have_an_opinion() {
    let node = node().await;
    let both = [receive_proposal(&node, "restricted").await, receive_proposal(&node, "secret").await];
    let note = "Covering note. Replies are requested by 2099-01-20.";
    receive_opinion(&node, both[0], "support", note).await;
    let counts = async |person| {
        let found = node.tasks.list(&person, &TaskFilter::default(), None, 10).await.unwrap().tasks;
        Vec::from_iter(found.iter().map(|task| (task.count, task.due)))
    };
    let due = "2099-01-20".parse().ok().map(Deadline::Day);
    assert_eq!(counts(operator()).await, [(2, due)]);
    assert_eq!(counts(person("operator", "low")).await, [(1, due)]);

    let text = Some("Both are known to us.".to_owned());
    let asked = node.records.sharing.request_opinion(&operator(), both.into(), Stance::Support, text).await.unwrap();
    for opinion in asked.action.records() {
        assert_eq!(node.stored(opinion).await.document.marking().tier, comity_core::Tier::Secret);
    }
    node.approve(asked).await;
    assert_eq!(counts(operator()).await, []);
    node.receive(both[1], Some(&proposal("Corrected").replace(r#""DE","CA""#, r#""FR""#))).await;
    assert_eq!(counts(operator()).await, [(1, None)]);
}

#[tokio::test]
async fn a_concern_is_a_task_and_a_caution_until_its_partner_supports_the_proposal() {
    let node = node().await;
    let ours = shared(&node, "restricted").await;
    let told = async || {
        let case = [vec![comity_core::list::CaseId::Proposal(ours)]];
        let backgrounds = node.ballots.cautions.backgrounds(&operator(), &case).await.unwrap();
        (tasks(&node, &operator(), "consider_concern").await.len(), backgrounds[0].cautions().len())
    };
    receive_opinion(&node, ours, "concern", "The dates differ.").await;
    assert_eq!(told().await, (1, 1));
    node.tasks.tick(&operator(), Tick::ConcernConsidered, [ours.to_string()].into(), false).await.unwrap();
    assert_eq!(told().await, (0, 1));
    receive_opinion(&node, ours, "concern", "So do the places.").await;
    assert_eq!(told().await, (1, 1));
    receive_opinion(&node, ours, "support", "It is clear now.").await;
    assert_eq!(told().await, (0, 0));
}

#[tokio::test]
async fn a_question_without_a_reply_is_a_caution_at_the_tabling_although_an_edit_has_ended_its_share() {
    let node = node().await;
    let ours = shared(&node, "restricted").await;
    receive_opinion(&node, ours, "question", "Why?").await;
    node.edit(ours, &proposal("Another title")).await;
    assert_eq!(tasks(&node, &operator(), "answer_question").await, []);
    let case = [vec![comity_core::list::CaseId::Proposal(ours)]];
    let cautions = node.ballots.cautions.backgrounds(&operator(), &case).await.unwrap()[0].cautions();
    assert_eq!(cautions, [CautionCode::OpenQuestion { askers: vec![member("DE")] }]);
}

#[tokio::test]
async fn an_adoption_asks_for_a_measure_and_a_delisting_for_what_was_shared() {
    let node = TestNode::with_rules(4).await;
    node.approve(request_policy(&node, "DE", &["discover", "read"]).await).await;
    let ours = shared(&node, "restricted").await;
    Partner::of(&node, "DE").fetch().await;
    let entry = table(&node, ours, None).await;
    assert_eq!(tasks(&node, &operator(), "attach_measure").await, [TaskKind::AttachMeasure { entry: entry.clone() }]);
    assert_eq!(tasks(&node, &operator(), "take_back_delisted").await, []);

    delist(&node, &entry, "death").await;
    assert_eq!(tasks(&node, &operator(), "attach_measure").await, []);
    let take_back = TaskKind::TakeBackDelisted { record: ours, entry, parties: vec![member("DE")] };
    assert_eq!(tasks(&node, &operator(), "take_back_delisted").await, [take_back]);
    node.tasks.tick(&operator(), Tick::LeftShared, [ours.to_string()].into(), false).await.unwrap();
    assert_eq!(tasks(&node, &operator(), "take_back_delisted").await, []);
}

#[tokio::test]
async fn a_link_names_only_a_proposal_that_is_not_more_secret_and_asks_for_its_number_once_both_are_listed() {
    let node = node().await;
    let linking = async |other: RecordId| {
        let links = format!(r#""links":[{{"relation":"commanded_by","name":"{other}"}}],"names""#);
        let document = proposal("A pilot").replace("DOE, Ada", "ROE, Bo").replace(r#""names""#, &links);
        node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await
    };
    assert!(linking(shared(&node, "secret").await).await.is_err());
    assert!(linking(receive_proposal(&node, "restricted").await).await.is_err());
    let general = shared(&node, "restricted").await;
    let pilot = table(&node, linking(general).await.unwrap().id, None).await;
    assert_eq!(tasks(&node, &operator(), "number_links").await, []);

    let numbers = [(general, table(&node, general, None).await)].into();
    assert_eq!(tasks(&node, &operator(), "number_links").await, [TaskKind::NumberLinks { entry: pilot, numbers }]);
}
