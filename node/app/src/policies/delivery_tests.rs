//! What people are told of a share, on a node with a store, beside what its partner is sent.

use comity_core::approvals::approval::CautionCode;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::conditions::ConditionChange;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::sharing::outbox::{PartyPosition, RestoreMark};
use serde_json::json;

use crate::ApproverDecision;
use crate::approvals::view::ApprovalView;
use crate::recalls::take_back_tests::{COPY, Partner, decide_on_germany, node, request_policy, share, shared, tasks};
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer};

const TASK: &str = "decide_paused_share";
const END: &str = "2099-01-01T00:00:00Z";

/// DE calls for the first time after a restore, and has nothing.
async fn restore(node: &TestNode) {
    let position = PartyPosition { number: 0, cursor: Vec::new(), cannot_say: false };
    let restored = RestoreMark { incarnation: 2, at: comity_system::now() };
    node.store.outbox().resume_after_known(member("DE"), position, restored).await.unwrap();
}

/// Secret evidence with a condition, which is shared with DE and CA.
async fn tape(node: &TestNode) -> RecordId {
    let marking = json!({"tier": "secret", "releasable_to": ["DE", "CA"]});
    let tape = json!({"title": "A tape", "marking": marking, "material": "audio"}).to_string();
    let tape =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, tape.as_bytes(), None).await.unwrap().id;
    share(node, tape).await;
    node.records.notes.change_conditions(&operator(), tape, ConditionChange::Add("Ask first.".into())).await.unwrap();
    tape
}

/// The request for a policy that gives DE the sources from [`END`] on, as an approver sees it.
async fn ask_embargo(node: &TestNode, approver: &SpiffeId) -> ApprovalView {
    let all = policy("DE", &["discover", "read", "read_sources"]);
    let text = format!(
        r#"{all} @id("embargo") @until("{END}") forbid(principal, action == Action::"read_sources", resource);"#
    );
    let asked = node.policies.request_policy(&policy_officer(), member("DE"), text, None).await.unwrap();
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    node.approvals.approval(approver, &id).await.unwrap()
}

fn later(at: Option<Timestamp>, gained: usize, lost: usize) -> CautionCode {
    CautionCode::TakesEffectLater { parties: vec![member("DE")], at, gained, lost }
}

#[tokio::test]
async fn a_share_that_a_restore_has_paused_is_called_so_everywhere_until_it_is_shared_again() {
    let node = node().await;
    let party = member("DE");
    let record = shared(&node, "restricted").await;
    restore(&node).await;
    let mut germany = Partner::of(&node, "DE");
    assert_eq!(germany.fetch().await, [].into());

    assert_eq!(node.facts_of_draft(&operator(), record).await.without_access, [(party, NoAccess::Withheld)].into());
    let explained = node.policies.explain_release(&policy_officer(), record, party).await.unwrap();
    assert_eq!(explained.missing[0], Obstacle::ShareWithheld { party });
    assert!(explained.actions.iter().all(|state| !state.decision.allow));
    let wider = policy("DE", &["discover", "read", "read_sources"]);
    assert_eq!(node.policies.simulate_policy(&policy_officer(), party, &wider).await.unwrap().unwrap().gained, 0);
    let task = TaskKind::DecidePausedShare { record, parties: vec![party], cause: NoAccess::Withheld };
    assert_eq!(tasks(&node, &operator(), TASK).await, [task]);

    share(&node, record).await;
    assert_eq!(germany.fetch().await, [(record, COPY)].into());
    assert_eq!(node.facts_of_draft(&operator(), record).await.without_access, [].into());
    assert_eq!(tasks(&node, &operator(), TASK).await, []);
}

#[tokio::test]
async fn the_task_of_a_paused_share_is_for_cleared_people_and_can_be_ticked_off() {
    let node = node().await;
    let record = shared(&node, "secret").await;
    restore(&node).await;
    assert_eq!(tasks(&node, &person("operator", "low"), TASK).await, []);
    assert_eq!(tasks(&node, &operator(), TASK).await.len(), 1);
    node.tasks.tick(&operator(), Tick::LeftPaused, [record.to_string()].into(), false).await.unwrap();
    assert_eq!(tasks(&node, &operator(), TASK).await, []);
}

#[tokio::test]
async fn a_suspended_party_loses_what_it_holds_only_on_its_readmission() {
    let node = node().await;
    shared(&node, "restricted").await;
    Partner::of(&node, "DE").fetch().await;
    shared(&node, "restricted").await;
    decide_on_germany(&node, "suspend").await;

    let narrower = policy("DE", &["discover"]);
    let simulation = node.policies.simulate_policy(&policy_officer(), member("DE"), &narrower).await.unwrap().unwrap();
    assert_eq!(simulation.lost, 0);
    assert_eq!(simulation.cautions.into_cautions(), [later(None, 0, 1)]);
    let view = node.approvals.ask(request_policy(&node, "DE", &["discover"]).await).await.unwrap();
    assert_eq!(view.warnings.cautions, [later(None, 0, 1)]);
}

#[tokio::test]
async fn the_approver_of_a_share_sees_what_a_readmission_would_release() {
    let node = node().await;
    let record = node.draft().await.id;
    let asked =
        node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member("DE")], None).await.unwrap();
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    decide_on_germany(&node, "suspend").await;

    let view = node.approvals.approval(&approver(), &id).await.unwrap();
    assert_eq!(view.warnings.cautions, [later(None, 1, 0)]);
    let details = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details;
    assert_eq!(details.reaches[0].sees, Some(ReleaseLevel::Read));
}

#[tokio::test]
async fn a_gain_at_the_end_of_a_rule_is_shown_with_its_time_and_its_conditions() {
    let node = node().await;
    let tape = tape(&node).await;
    let view = ask_embargo(&node, &approver()).await;
    assert_eq!(view.with_conditions().collect::<Vec<_>>(), [tape]);
    assert_eq!(view.warnings.cautions.last(), Some(&later(END.parse().ok(), 1, 0)));
}

#[tokio::test]
async fn a_gain_at_the_end_of_a_rule_pauses_the_share_if_its_condition_is_hidden_from_the_approver() {
    let node = node().await;
    let party = member("DE");
    let record = tape(&node).await;
    let low = person("approver", "low");
    let view = ask_embargo(&node, &low).await;
    assert_eq!(view.warnings.cautions, []);
    node.approvals.decide(&low, &view.approval.id, ApproverDecision::Yes(None)).await.unwrap();
    let explained = node.policies.explain_release(&policy_officer(), record, party).await.unwrap();
    assert_eq!(explained.missing[0], Obstacle::UnseenCondition { party });
    assert_eq!(tasks(&node, &operator(), TASK).await, [], "the pause keeps nothing back yet");

    node.approve(request_policy(&node, "DE", &["discover", "read", "read_sources"]).await).await;
    let task = TaskKind::DecidePausedShare { record, parties: vec![party], cause: NoAccess::UnseenCondition };
    assert_eq!(tasks(&node, &operator(), TASK).await, [task]);
}

#[tokio::test]
async fn every_approval_that_gives_says_what_leaves_when_a_rule_ends() {
    let node = node().await;
    let record = tape(&node).await;
    let embargo = ask_embargo(&node, &approver()).await.approval.id;
    node.approvals.decide(&approver(), &embargo, ApproverDecision::Yes(None)).await.unwrap();
    let author = operator();
    let share_until = async |until| {
        node.records.sharing.request_share(&author, vec![(record, None)], vec![member("DE")], until).await
    };
    let event = json!({"at": "2020-01-01T00:00:00Z", "from": "A", "to": "B", "hash_checked": false}).to_string();
    let handover = node.records.sharing.add_custody_event(&author, record, event.as_bytes()).await.unwrap().unwrap();
    for (asked, is_told) in [
        (share_until(None).await.unwrap(), true),
        (handover, true),
        (share_until("2098-01-01T00:00:00Z".parse().ok()).await.unwrap(), false),
    ] {
        let cautions = node.approvals.ask(asked).await.unwrap().warnings.cautions;
        assert_eq!(cautions.contains(&later(END.parse().ok(), 1, 0)), is_told, "{cautions:?}");
    }
}

#[tokio::test]
async fn an_explanation_gives_an_end_only_where_the_answer_changes() {
    let node = node().await;
    let party = member("DE");
    let record = shared(&node, "restricted").await;
    let text = format!(
        r#"{} @id("embargo") @until("{END}") forbid(principal, action == Action::"read_sources", resource);
        @id("other") @until("2089-01-01T00:00:00Z") permit(principal, action, resource) when {{ resource.kind == "incident" }};"#,
        policy("DE", &["discover", "read", "read_sources"])
    );
    node.approve(node.policies.request_policy(&policy_officer(), party, text, None).await.unwrap()).await;
    let ends = async || {
        let explained = node.policies.explain_release(&policy_officer(), record, party).await.unwrap();
        Vec::from_iter(explained.actions.iter().map(|state| state.decision.until))
    };
    assert_eq!(ends().await, [None, None, END.parse().ok()]);

    let until = "2095-01-01T00:00:00Z".parse().ok();
    node.approve(
        node.records.sharing.request_share(&operator(), vec![(record, None)], vec![party], until).await.unwrap(),
    )
    .await;
    assert_eq!(ends().await, [until, until, None]);
}
