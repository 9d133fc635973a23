//! Sets of reviews and of delistings.

use comity_core::RecordKind;
use comity_core::approvals::approval::{BatchCounts, CautionCode, ItemState};
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Choice, Consequence, EntryId, Ground, Measure, Motion};
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::sha256;
use comity_core::values::canonical::Hex32;
use serde_json::json;

use crate::approvals::batch_items::{ItemQuery, ItemView};
use crate::approvals::link_tests::{adopt, table};
use crate::approvals::view::BatchDecision;
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::records::drafting::draft_writes::{DraftTarget, DraftWrite, DraftWritten};
use crate::test_node::{TestNode, approver, operator, proposal};

async fn tabled(node: &TestNode, name: &str, amends: Option<EntryId>) -> EntryId {
    let document = proposal("A title").replace("DOE, Ada", name);
    let draft = node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await;
    table(node, draft.unwrap().id, amends).await
}

/// Four entries. This member has a measure on the last.
async fn listed() -> (TestNode, Vec<EntryId>) {
    let (node, mut entries) = (TestNode::with_rules(3).await, Vec::new());
    for name in ["ORLANTE, Mira", "DAHAN, Karim", "SEFTON, Tarek", "QUIBELL, Yusuf"] {
        entries.push(tabled(&node, name, None).await);
    }
    let measure = json!({"id": "M", "programme": "P", "legal_act": "Act 7", "imposes": ["travel_ban"], "from": "2021"});
    let measure: Measure = serde_json::from_value(measure).unwrap();
    node.approve(
        node.ballots.requests.request_measure_attachment(&operator(), entries[3].clone(), measure).await.unwrap(),
    )
    .await;
    (node, entries)
}

async fn delist(node: &TestNode, entry: &EntryId) {
    let motion =
        comity_core::values::canonical::to_vec(&Motion::Delist { entry: entry.clone(), ground: Ground::Death });
    adopt(node, node.ballots.requests.request_motion(&operator(), &motion, "He died.".into()).await.unwrap()).await;
}

async fn store(node: &TestNode, set: BatchRequest) -> String {
    node.approvals.ask(set.asked.unwrap()).await.unwrap().approval.id
}

async fn items(node: &TestNode, id: &str) -> Vec<ItemView> {
    node.approvals.approval_items(&approver(), id, &ItemQuery { size: 10, ..ItemQuery::default() }).await.unwrap().0
}

fn reasons(set: &BatchRequest) -> Vec<Reason> {
    set.left_out.iter().map(|left| left.reason).collect()
}

#[tokio::test]
async fn a_review_fails_alone_if_its_entry_has_changed_or_left() {
    let (node, entries) = listed().await;
    let id = store(&node, node.ballots.batches.request_reviews(&operator(), entries.clone()).await.unwrap()).await;
    tabled(&node, "DAHAN, Karim Omar", Some(entries[1].clone())).await;
    delist(&node, &entries[2]).await;
    let (measure, day) = ("M".parse().unwrap(), "2022".parse().unwrap());
    node.approve(
        node.ballots.requests.request_measure_end(&operator(), entries[3].clone(), measure, day).await.unwrap(),
    )
    .await;
    let shown = items(&node, &id).await;
    assert_eq!(Vec::from_iter(shown.iter().map(|item| item.number)), [2, 3, 4, 1]);
    assert_eq!([&shown[0].attention, &shown[2].attention], [&[CautionCode::Changed], &[CautionCode::NoMeasureLeft]]);

    node.approve_with(&id, BatchDecision { struck: [4].into(), ..BatchDecision::default() }).await.unwrap();
    let states = Vec::from_iter(items(&node, &id).await.iter().map(|item| item.state));
    assert_eq!(states, [ItemState::Done, ItemState::NotDone, ItemState::NotDone, ItemState::Struck]);
    assert_eq!(node.ballots.batches.request_reviews(&operator(), entries).await.unwrap().left_out.len(), 1);
}

#[tokio::test]
async fn delistings_are_tabled_and_answered_together_and_never_with_listings() {
    let ((node, entries), author) = (listed().await, operator());
    let ask = async |ground| {
        node.ballots.batches.request_delistings(&author, entries.clone(), ground, "It ends.".into()).await
    };
    assert_eq!(ask(Ground::CourtAnnulment).await.unwrap_err().reason(), Reason::FieldInvalid);
    let id = store(&node, ask(Ground::Other).await.unwrap()).await;
    delist(&node, &entries[0]).await;
    let own = &items(&node, &id).await[1];
    assert_eq!((own.number, &own.attention), (4, &vec![CautionCode::OwnMeasure { legal_act: "Act 7".into() }]));
    assert!(own.consequences.contains(&Consequence::Delisted { entry: entries[3].clone() }), "{own:?}");
    let done = node.approve_with(&id, BatchDecision { struck: [2].into(), ..BatchDecision::default() }).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 4, done: 2, not_done: 1, struck: 1 });

    let annul = Motion::Delist { entry: entries[1].clone(), ground: Ground::CourtAnnulment };
    let annul = comity_core::values::canonical::to_vec(&annul);
    node.approve(node.ballots.requests.request_motion(&author, &annul, "A judgment.".into()).await.unwrap()).await;
    node.approve(node.ballots.requests.request_tabling(&author, node.draft().await.id, None, None).await.unwrap())
        .await;
    let open =
        node.agreed_list.consensus().read(|list| Vec::from_iter(list.open_ballots().map(|it| it.id.to_string())));
    let vote = async |class| {
        node.ballots.batches.request_votes(&author, (open.clone(), class), Choice::Yes, None, false).await
    };
    assert_eq!(reasons(&vote(BallotClass::Listings).await.unwrap()), [Reason::NotAListing; 3]);
    let votes = vote(BallotClass::Delistings).await.unwrap();
    assert_eq!(reasons(&votes), [Reason::NotAListing; 2]);
    node.approve(votes.asked.unwrap()).await;
    let is_listed = |entry| node.agreed_list.consensus().read(|list| list.entry(entry).unwrap().is_listed());
    assert_eq!(Vec::from_iter(entries.iter().map(is_listed)), [false, true, false, false]);
}

#[tokio::test]
async fn an_amendment_that_was_made_from_an_earlier_text_is_refused() {
    let (node, entries) = listed().await;
    let digest = node.agreed_list.consensus().read(|list| list.entry(&entries[1]).unwrap().public_part);
    let text = node.agreed_list.consensus().public_texts(&[digest]).await.unwrap().remove(&digest).unwrap().bytes;
    let proposal = Proposal::of_text(
        PublicPart::from_json(&text).unwrap(),
        serde_json::from_str(r#"{"tier":"official"}"#).unwrap(),
    );
    let target = DraftTarget::New { key: "k".into(), amends: Some((entries[1].clone(), Hex32(sha256(&text)))) };
    let write = DraftWrite { target, document: comity_core::values::canonical::to_vec(&proposal) };
    let check =
        async || node.records.editor.save_drafts(&operator(), vec![write.clone()], true).await.unwrap().0.remove(0);
    assert!(matches!(check().await, DraftWritten::Valid));
    tabled(&node, "DAHAN, Karim Omar", Some(entries[1].clone())).await;
    assert!(matches!(check().await, DraftWritten::Refused(error) if error.reason() == Reason::VersionChanged));
}
