//! An open feed, which compares only the records that transactions name, beside a new one, which compares all.

use std::collections::BTreeMap;

use comity_core::RecordKind;
use comity_core::testing::{member, tries};
use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::{Value, json};

use super::tests::encode;
use super::*;
use crate::approvals::marking_tests::request_batch;
use crate::approvals::view::BatchDecision;
use crate::recalls::take_back_tests::{self, Partner, request_taking_back, share};
use crate::test_node::{TestNode, operator, person, proposal};

/// An operator who is cleared for RESTRICTED alone.
fn low() -> SpiffeId {
    person("operator", "low")
}

#[derive(Debug, Clone, Copy)]
enum Step {
    Draft,
    Evidence,
    Edit,
    Withdraw,
    Erase,
    Share,
    TakeBack,
    Fetch,
    Receive,
    ReceiveEvidence,
    Retract,
}

const STEPS: [Step; 11] = [
    Step::Draft,
    Step::Evidence,
    Step::Edit,
    Step::Withdraw,
    Step::Erase,
    Step::Share,
    Step::TakeBack,
    Step::Fetch,
    Step::Receive,
    Step::ReceiveEvidence,
    Step::Retract,
];

fn marking(is_hidden: bool) -> Value {
    json!({"tier": if is_hidden { "secret" } else { "restricted" }, "releasable_to": ["DE", "CA"]})
}

fn proposal_of(is_hidden: bool) -> String {
    proposal("A title").replace("confidential", if is_hidden { "secret" } else { "restricted" })
}

fn evidence_on(target: RecordId, is_hidden: bool) -> String {
    json!({"title": "A tape", "marking": marking(is_hidden), "material": "audio", "links": [target]}).to_string()
}

async fn create(node: &TestNode, kind: RecordKind, document: &str) -> RecordId {
    node.records.editor.create_record(&operator(), kind, document.as_bytes(), None).await.unwrap().id
}

/// Does what a tick does, and the comparison of all records if the feed asks for one. Returns whether it did.
async fn catch_up(feed: &mut RecordFeed) -> bool {
    feed.compare_named().await.unwrap();
    let has_swept = feed.schedule.has_change;
    feed.sweep_for(feed.schedule.next_start, Duration::MAX).await.unwrap();
    while !feed.batch().await.unwrap().is_current {}
    has_swept
}

async fn by_full_comparison(node: &TestNode) -> BTreeMap<RecordId, u64> {
    let mut feed = node.record_feed(&low(), "", encode).await.unwrap();
    while !feed.batch().await.unwrap().is_current {}
    feed.mirror.shown().clone()
}

async fn play(steps: Vec<(Step, Index, bool)>) {
    let node = take_back_tests::node().await;
    let mut germany = Partner::of(&node, "DE");
    let theirs = RecordId::new(member("DE"), RecordKind::Proposal, [1; 10]);
    let their_evidence = RecordId::new(member("DE"), RecordKind::Evidence, [2; 10]);
    let for_france = |document: String| document.replace("\"DE\"", "\"FR\"");
    node.receive(theirs, Some(&for_france(proposal_of(false)))).await;
    let mut own = vec![create(&node, RecordKind::Proposal, &proposal_of(false)).await];
    let mut feed = node.record_feed(&low(), "", encode).await.unwrap();
    for (step, index, is_hidden) in steps {
        let chosen = *index.get(&own);
        let target = *index.get(&[chosen, theirs]);
        match step {
            Step::Draft => own.push(create(&node, RecordKind::Proposal, &proposal_of(is_hidden)).await),
            Step::Evidence => _ = create(&node, RecordKind::Evidence, &evidence_on(target, false)).await,
            Step::Edit => node.edit(chosen, &proposal_of(is_hidden)).await,
            Step::Withdraw | Step::Erase => {
                node.records.editor.withdraw_record(&operator(), chosen, None).await.unwrap();
                if matches!(step, Step::Erase) && node.store.outbox().ever_received(chosen).await.unwrap().is_empty() {
                    node.erase(chosen).await;
                }
                own.retain(|id| *id != chosen);
                own.push(create(&node, RecordKind::Proposal, &proposal_of(false)).await);
            }
            Step::Share => share(&node, chosen).await,
            Step::TakeBack => {
                // It is refused if Germany has nothing of the record.
                if let Ok(asked) = request_taking_back(&node, &[chosen]).await {
                    node.approve(asked).await;
                }
            }
            Step::Fetch => _ = germany.fetch().await,
            Step::Receive => node.receive(theirs, Some(&for_france(proposal_of(is_hidden)))).await,
            Step::ReceiveEvidence => node.receive(their_evidence, Some(&for_france(evidence_on(target, false)))).await,
            Step::Retract => node.receive(*index.get(&[theirs, their_evidence]), None).await,
        }
        let has_swept = catch_up(&mut feed).await;
        assert_eq!(feed.mirror.shown(), &by_full_comparison(&node).await, "after {step:?}");
        let may_sweep = matches!(step, Step::Erase | Step::Share | Step::TakeBack | Step::Fetch);
        assert!(may_sweep || !has_swept, "{step:?} has compared all records");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 30, ..ProptestConfig::with_cases(tries(8)) })]

    #[test]
    fn an_open_feed_has_what_a_full_comparison_finds_after_every_step(
        steps in prop::collection::vec((prop::sample::select(&STEPS[..]), any::<Index>(), any::<bool>()), 30),
    ) {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(Box::pin(play(steps)));
    }
}

#[tokio::test]
async fn a_struck_draft_stops_naming_its_batch_when_another_draft_of_it_is_raised() {
    let node = take_back_tests::node().await;
    let struck = create(&node, RecordKind::Proposal, &proposal_of(false)).await;
    let other = create(&node, RecordKind::Proposal, &proposal_of(false)).await;
    let third = create(&node, RecordKind::Proposal, &proposal_of(false)).await;
    let batch = request_batch(&node, &[struck, other, third]).await;
    node.approve_with(&batch, BatchDecision { struck: [1, 2].into(), ..BatchDecision::default() }).await.unwrap();
    let mut feed = node.record_feed(&low(), "", encode).await.unwrap();
    catch_up(&mut feed).await;
    let before = feed.mirror.shown()[&struck];

    node.edit(other, &proposal_of(true)).await;
    catch_up(&mut feed).await;
    assert_ne!(feed.mirror.shown()[&struck], before);
    assert_eq!(feed.mirror.shown(), &by_full_comparison(&node).await);
}

#[tokio::test]
async fn a_new_draft_does_not_wait_for_a_comparison_of_all_records() {
    let node = take_back_tests::node().await;
    let mut feed = node.record_feed(&low(), "", encode).await.unwrap();
    feed.batch().await.unwrap();
    feed.schedule.next_start += Duration::from_secs(3_600);
    share(&node, create(&node, RecordKind::Proposal, &proposal_of(true)).await).await;
    let visible = create(&node, RecordKind::Proposal, &proposal_of(false)).await;
    let changes = feed.wait().await.unwrap().unwrap().changes;
    assert!(matches!(&changes[..], [FeedChange::Created(record)] if record.id == visible), "{changes:?}");
    assert!(feed.schedule.has_change);
}
