use std::collections::BTreeMap;

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::{BatchCounts, CautionCode, Details, ItemState};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{BallotOutcome, Choice, Consequence, EntryId, Measure};
use comity_core::records::marking::Caveat;
use comity_core::records::proposal::Proposal;
use comity_core::testing::proposal_id;
use comity_core::values::canonical::Hex32;
use comity_core::values::code::Code as _;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId};
use comity_store::approvals::ApprovalState;
use comity_store::approvals::request_id::RequestId;
use comity_store::records::RecordState;

use super::*;
use crate::approvals::batch_items::{ItemQuery, ItemView};
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::ballots::batches::batch_requests::{BatchRequest, ProposalToTable};
use crate::ballots::requests::acknowledgements::BallotToAcknowledge;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

const NAMES: [&str; 4] = ["ORLANTE, Mira", "DAHAN, Karim", "SEFTON, Tarek", "QUIBELL, Yusuf"];

fn document(name: &str) -> String {
    proposal("A title")
        .replace("DOE, Ada", name)
        .replace(r#""kind":"person","#, r#""kind":"person","birth_dates":["1962-01-14"],"#)
}

async fn create(node: &TestNode, document: &str) -> RecordId {
    node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await.unwrap().id
}

async fn drafts(node: &TestNode, names: &[&str]) -> Vec<RecordId> {
    let mut ids = Vec::new();
    for name in names {
        ids.push(create(node, &document(name)).await);
    }
    ids
}

async fn request_tabling(node: &TestNode, ids: &[RecordId]) -> Result<BatchRequest, AppError> {
    let proposals = ids.iter().map(|id| ProposalToTable { id: *id, expected: None, amends: None }).collect();
    node.ballots.batches.request_tablings(&operator(), proposals).await
}

async fn store(node: &TestNode, set: BatchRequest) -> String {
    node.approvals.ask(set.asked.unwrap()).await.unwrap().approval.id
}

async fn waiting_tablings(node: &TestNode, ids: &[RecordId]) -> String {
    store(node, request_tabling(node, ids).await.unwrap()).await
}

/// The ids of the ballots.
async fn tabled(node: &TestNode, names: &[&str]) -> Vec<String> {
    let ids = drafts(node, names).await;
    node.approve(request_tabling(node, &ids).await.unwrap().asked.unwrap()).await;
    ids.iter().map(|id| node.records.reader.ballot_of(*id).unwrap().to_string()).collect()
}

async fn items(node: &TestNode, id: &str) -> Vec<ItemView> {
    node.approvals.approval_items(&approver(), id, &ItemQuery { size: 500, ..ItemQuery::default() }).await.unwrap().0
}

async fn edit(node: &TestNode, id: RecordId) {
    node.edit(id, &document("ZELLWEGER, Ida")).await;
}

fn striking(numbers: &[usize]) -> BatchDecision {
    BatchDecision { struck: numbers.iter().copied().collect(), ..BatchDecision::default() }
}

fn reasons(set: &BatchRequest) -> Vec<Reason> {
    set.left_out.iter().map(|left| left.reason).collect()
}

fn failure(item: &ItemView) -> Option<Reason> {
    match Outcome::from_raw(item.outcome.as_ref()?.code.as_ref()?)? {
        Outcome::Failed { reason, .. } => reason,
        _ => None,
    }
}

#[tokio::test]
async fn a_changed_draft_fails_alone_and_a_struck_one_is_not_tabled() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES).await;
    let id = waiting_tablings(&node, &ids).await;
    let view = async || node.approvals.approval(&approver(), &id).await.unwrap();
    let etag = node.approvals.approval_details(&approver(), &view().await, 1).await.unwrap().etag;
    edit(&node, ids[2]).await;
    let shown = items(&node, &id).await;
    assert_eq!((shown[0].number, &shown[0].attention), (3, &vec![CautionCode::Changed]));
    assert_eq!(Details::from_json(&shown[1].details).unwrap().new_text().unwrap().subject.primary_name(), NAMES[0]);
    assert_eq!(node.approvals.approval_etag(&approver(), &view().await).await.unwrap(), etag);

    let done = node.approve_with(&id, striking(&[2])).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 4, done: 2, not_done: 1, struck: 1 });
    let ended = items(&node, &id).await;
    let states: Vec<_> = ended.iter().map(|item| item.state).collect();
    assert_eq!(states, [ItemState::Done, ItemState::Struck, ItemState::NotDone, ItemState::Done]);
    assert_eq!(failure(&ended[2]), Some(Reason::VersionChanged));
    let decided = Details::from_json(&ended[2].details).unwrap().new_text().unwrap();
    assert_eq!([ended[2].name.as_str(), decided.subject.primary_name()], [NAMES[2]; 2]);
    assert_eq!(node.ballots.reader.ballots(true, None, 10).await.unwrap().len(), 2);
    assert_eq!(
        (node.stored(ids[0]).await.state, node.stored(ids[1]).await.state),
        (RecordState::Tabled, RecordState::Draft)
    );
}

#[tokio::test]
async fn duplicates_count_once_and_what_cannot_be_tabled_is_left_out() {
    let node = TestNode::new().await;
    let good = create(&node, &document(NAMES[0])).await;
    let no_case = create(&node, &document(NAMES[1]).replace(r#","involvement":["uses"]"#, "")).await;
    let unknown: Vec<RecordId> = (0..1_001).map(|serial| proposal_id(good.originator(), serial)).collect();
    let set = request_tabling(&node, &[good, no_case, good, unknown[0]]).await.unwrap();
    assert_eq!(reasons(&set), [Reason::FieldInvalid, Reason::NotFound]);
    assert_eq!((set.left_out[0].name.as_str(), &set.left_out[0].problem), (NAMES[1], &Some(FieldProblem::NoCase)));
    assert_eq!(set.asked.unwrap().action.commands().len(), 1);
    assert!(request_tabling(&node, &unknown[..1_000]).await.unwrap().asked.is_none());
    assert!(matches!(request_tabling(&node, &unknown).await, Err(AppError::Invalid(_))));
}

#[tokio::test]
async fn second_listings_and_secret_words_come_first_and_pages_keep_their_order() {
    let node = TestNode::new().await;
    tabled(&node, &[NAMES[3]]).await;
    let mut ids = drafts(&node, &[NAMES[0], NAMES[1], NAMES[3], NAMES[1]]).await;
    let words = "He signed for the precursors on 4 April at night.";
    let leaking = document(NAMES[2]).replace(r#""The case.""#, &format!(r#""{words}","assessment":"{words}""#));
    ids.push(create(&node, &leaking).await);
    let id = waiting_tablings(&node, &ids).await;
    let shown = items(&node, &id).await;
    let codes: Vec<_> = shown.iter().map(|item| (item.number, item.attention.first().map(CautionCode::code))).collect();
    let same = Some("SAME_SUBJECT");
    assert_eq!(codes, [(2, same), (3, Some("TABLED_ALREADY")), (4, same), (5, Some("SECRET_WORDS")), (1, None)]);

    let (mut query, mut numbers) = (ItemQuery { size: 2, ..ItemQuery::default() }, Vec::new());
    for _ in 0..3 {
        let (page, token) = node.approvals.approval_items(&approver(), &id, &query).await.unwrap();
        numbers.extend(page.iter().map(|item| item.number));
        query.token = token;
        edit(&node, ids[0]).await;
    }
    assert_eq!((numbers, query.token.as_str()), (vec![2, 3, 4, 5, 1], ""));
}

#[tokio::test]
async fn a_struck_draft_is_marked_until_it_is_edited() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES[..2]).await;
    let first = waiting_tablings(&node, &ids).await;
    node.approve_with(&first, striking(&[2])).await.unwrap();
    let mark = async || node.facts_of_draft(&operator(), ids[1]).await.struck_from;
    assert_eq!(mark().await, Some(first.clone()));
    let second = waiting_tablings(&node, &ids[1..]).await;
    assert_eq!(items(&node, &second).await[0].attention, [CautionCode::StruckBefore { approval: first }]);
    edit(&node, ids[1]).await;
    assert_eq!(mark().await, None);
}

#[tokio::test]
async fn a_higher_marking_another_author_and_bare_common_grounds_need_attention() {
    let node = TestNode::new().await;
    let mut ids = drafts(&node, &NAMES[..1]).await;
    let mut higher = Proposal::from_json(document(NAMES[1]).as_bytes()).unwrap();
    higher.marking.caveats.insert(Caveat::Orcon);
    ids.push(create(&node, &serde_json::to_string(&higher).unwrap()).await);
    ids.push(create(&node, &document(NAMES[2]).replace("The case.", "Common grounds: We agree.")).await);
    let set = request_tabling(&node, &ids).await.unwrap();
    let shown = items(&node, &store(&node, set).await).await;
    let codes: Vec<_> = shown.iter().map(|item| (item.number, item.attention.first().map(CautionCode::code))).collect();
    assert_eq!(codes, [(2, Some("HIGHER_MARKING")), (3, Some("NO_OWN_REASONS")), (1, None)]);
    assert_eq!(shown[0].draft, Some(("A title".to_owned(), higher.marking, operator())));

    let action = request_tabling(&node, &ids[..1]).await.unwrap().asked.unwrap().action;
    let Action::Set(set) = &action else { panic!("{action:?}") };
    let (items, all) = node.ballots.batches.compared_items(set, &[].into(), &[].into(), &[1].into()).await.unwrap();
    let attention = node
        .ballots
        .cautions
        .attention((&operator(), &policy_officer()), &items, &all, &Default::default())
        .await
        .unwrap();
    assert_eq!(attention[&1], [CautionCode::OtherAuthor { author: operator().to_string() }]);
}

#[tokio::test]
async fn a_draft_of_an_amendment_is_an_amendment_alone_as_in_a_set() {
    let (node, author) = (TestNode::new().await, operator());
    let ballots = tabled(&node, &NAMES[..1]).await;
    node.approve(node.ballots.requests.request_vote(&author, &ballots[0], Choice::Yes, None, false).await.unwrap())
        .await;
    let entry = node.agreed_list.entries(None, false, 1).await.unwrap().remove(0).entry.id;
    let draft =
        node.records.editor.create_amendment(&author, document(NAMES[1]).as_bytes(), None, &entry).await.unwrap();
    let alone = node.ballots.requests.request_tabling(&author, draft.id, None, None).await.unwrap();
    for asked in [alone, request_tabling(&node, &[draft.id]).await.unwrap().asked.unwrap()] {
        assert!(matches!(asked.action.commands(), [CommandAction::Table { amends: Some(it), .. }] if *it == entry));
    }
}

#[tokio::test]
async fn a_set_of_votes_has_only_listings_and_a_closed_ballot_fails_alone() {
    let (node, author) = (TestNode::new().await, operator());
    let mut ballots = tabled(&node, &NAMES[..3]).await;
    let motion =
        node.ballots.requests.request_motion(&author, br#"{"suspend":{"target":"DE"}}"#, "The reasons.".to_owned());
    node.approve(motion.await.unwrap()).await;
    ballots.push(node.ballots.reader.ballots(true, None, 1).await.unwrap()[0].ballot.id.to_string());
    ballots.push(ballots[0][..10].to_owned());
    let to_acknowledge =
        ballots[2..4].iter().map(|id| BallotToAcknowledge { ballot: id.clone(), signed: None }).collect();
    let left = node
        .ballots
        .requests
        .acknowledge_ballots(&author, to_acknowledge, BallotClass::Listings)
        .await
        .unwrap()
        .left_out;
    assert_eq!((left[0].reason, left[1].reason), (Reason::NoSilence, Reason::NotAListing));

    let set = node
        .ballots
        .batches
        .request_votes(&author, (ballots.clone(), BallotClass::Listings), Choice::Yes, None, false)
        .await
        .unwrap();
    assert_eq!(reasons(&set), [Reason::NotAListing]);
    let id = store(&node, set).await;
    assert_eq!(node.approvals.approvals(&author, false, Some(&ballots[1]), "", 10).await.unwrap().0.len(), 1);
    assert!(node.approvals.approvals(&author, false, Some(&ballots[3]), "", 10).await.unwrap().0.is_empty());
    node.approve(node.ballots.requests.request_vote(&author, &ballots[1], Choice::No, None, false).await.unwrap())
        .await;
    let shown = items(&node, &id).await;
    assert_eq!(shown[0].attention, [CautionCode::BallotClosed { outcome: BallotOutcome::RejectedByVotes }]);
    // That the other votes decide is said once.
    assert!(shown[1..].iter().all(|item| item.attention.is_empty()));
    let action = node.approvals.approval(&approver(), &id).await.unwrap().action;
    let said = node.ballots.cautions.consequences_of_action(&action).await;
    assert_eq!(said, [Consequence::Votes { adopted: 2, rejected: 0, open: 0, refused: 1 }]);

    let done = node.approve_with(&id, BatchDecision::default()).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 3, done: 2, not_done: 1, struck: 0 });
    assert_eq!(failure(&items(&node, &id).await[1]), Some(Reason::BallotClosed));
    assert_eq!(node.agreed_list.listed_count(), 2);
}

#[tokio::test]
async fn a_measure_id_is_used_once_in_a_set() {
    let (node, author) = (TestNode::new().await, operator());
    let ballots = tabled(&node, &NAMES[..2]).await;
    node.approve(
        node.ballots
            .batches
            .request_votes(&author, (ballots, BallotClass::Listings), Choice::Yes, None, false)
            .await
            .unwrap()
            .asked
            .unwrap(),
    )
    .await;
    let entries = node.agreed_list.entries(None, false, 10).await.unwrap();
    let measure = |entry: usize, id: &str| -> (EntryId, Measure) {
        let json = format!(
            r#"{{"id":"{id}","programme":"p","legal_act":"Act 1","imposes":["asset_freeze"],"from":"2017-04-24"}}"#
        );
        (entries[entry].entry.id.clone(), serde_json::from_str(&json).unwrap())
    };
    let measures = vec![measure(0, "m-1"), measure(0, "m-1"), measure(1, "m-1"), measure(1, "m-2")];
    let set = node.ballots.batches.request_measure_attachments(&author, measures).await.unwrap();
    assert_eq!(reasons(&set), [Reason::MeasureIdUsed]);
    let done = node.approve_with(&store(&node, set).await, BatchDecision::default()).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 2, done: 2, not_done: 0, struck: 0 });
}

#[tokio::test]
async fn after_a_crash_the_rest_is_done_once_and_submitted_items_cannot_be_struck() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES).await;
    let id = waiting_tablings(&node, &ids).await;
    // Item 1 reached the log, item 2 was about to, and item 4 was struck. No result was stored.
    let (stored, action) =
        (node.approvals.store.approvals(), node.approvals.approval(&approver(), &id).await.unwrap().action);
    stored.claim_set(&id, &approver(), [4].into(), comity_system::now()).await.unwrap();
    stored.mark_submitted(&id, vec![1, 2]).await.unwrap();
    node.ballots
        .submitter
        .submit(node.ballots.submitter.prepare(&action.commands()[0]).await.unwrap(), Vec::new())
        .await
        .unwrap();
    stored.put_back(&id, Some(Outcome::Interrupted)).await.unwrap();
    edit(&node, ids[0]).await;

    assert_eq!(node.approve_with(&id, striking(&[2])).await.unwrap_err().reason(), Reason::ApprovalUnderway);
    let done = node.approve_with(&id, BatchDecision::default()).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 4, done: 3, not_done: 0, struck: 1 });
    assert_eq!(node.ballots.reader.ballots(false, None, 10).await.unwrap().len(), 3);
}

#[tokio::test]
async fn a_set_stays_pending_while_an_item_that_cannot_be_submitted_again_may_still_commit() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES[..3]).await;
    let (id, stored) = (waiting_tablings(&node, &ids).await, node.approvals.store.approvals());
    stored.claim_set(&id, &approver(), [].into(), comity_system::now()).await.unwrap();
    stored.mark_submitted(&id, vec![1]).await.unwrap();
    stored.put_back(&id, Some(Outcome::Submitted)).await.unwrap();
    edit(&node, ids[0]).await;
    assert_eq!(items(&node, &id).await[0].attention, [CautionCode::ChangedAndSubmitted]);

    let view = node.approve_with(&id, striking(&[2])).await.unwrap();
    assert_eq!(view.approval.state, ApprovalState::Pending);
    assert_eq!(view.set.unwrap().counts, BatchCounts { items: 3, done: 1, not_done: 0, struck: 1 });
    assert_eq!(items(&node, &id).await[0].state, ItemState::Submitted);
}

#[tokio::test]
async fn only_a_set_that_was_begun_can_be_approved_after_it_expired() {
    let node = TestNode::new().await;
    let id = waiting_tablings(&node, &drafts(&node, &NAMES[..2]).await).await;
    let (stored, person) = (node.approvals.store.approvals(), approver());
    let late = stored.get(&id).await.unwrap().unwrap().expires;
    assert!(matches!(stored.claim_set(&id, &person, [].into(), late).await, Err(ApprovalError::Expired { .. })));
    stored.claim_set(&id, &person, [].into(), comity_system::now()).await.unwrap();
    assert!(!stored.put_back(&id, Some(Outcome::Interrupted)).await.unwrap().has_expired(late));
    stored.claim_set(&id, &person, [].into(), late).await.unwrap();
}

#[tokio::test]
async fn an_item_that_is_read_alone_is_compared_with_the_others() {
    let node = TestNode::new().await;
    let id = waiting_tablings(&node, &drafts(&node, &[NAMES[0], NAMES[1], NAMES[0]]).await).await;
    let query = ItemQuery { size: 20, numbers: [3].into(), ..ItemQuery::default() };
    let page = node.approvals.approval_items(&approver(), &id, &query).await.unwrap().0;
    assert_eq!(
        (page.len(), &page[0].attention),
        (1, &vec![CautionCode::SameSubject { item: 1, name: NAMES[0].to_owned() }])
    );
}

#[tokio::test]
async fn a_set_is_not_approved_blindly_by_its_author_or_with_wrong_numbers() {
    let node = TestNode::new().await;
    let id = waiting_tablings(&node, &drafts(&node, &NAMES[..2]).await).await;
    let refused = async |who: SpiffeId, decided| node.approvals.decide(&who, &id, decided).await.unwrap_err().reason();
    assert_eq!(refused(approver(), ApproverDecision::Yes(None)).await, Reason::ApprovalIsASet);
    assert_eq!(
        refused(person("approver", operator().name()), ApproverDecision::YesToSet(striking(&[]))).await,
        Reason::SamePerson
    );
    for numbers in [&[0][..], &[3], &[1, 2]] {
        assert_eq!(refused(approver(), ApproverDecision::YesToSet(striking(numbers))).await, Reason::FieldInvalid);
    }
    let key = comity_core::values::canonical::Hex32([0; 32]);
    let stale = node
        .approvals
        .decide_as_seen((&approver(), key), &id, ApproverDecision::YesToSet(striking(&[])), Some("other"))
        .await;
    assert_eq!(stale.unwrap_err().reason(), Reason::ApprovalChanged);
    assert_eq!(node.approvals.item_states(&id).await.unwrap(), BTreeMap::new());
}

#[tokio::test]
async fn a_repeated_request_gets_the_same_set_even_after_it_was_carried_out() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES[..2]).await;
    let request = async || {
        let request = RequestId { text: "request-1".to_owned(), digest: Hex32([1; 32]) };
        let set = request_tabling(&node, &ids).await.unwrap();
        let (view, left_out) = node.approvals.set_once(&operator().into(), Some(request), set).await.unwrap();
        (view.unwrap().approval.id, left_out)
    };
    let first = request().await;
    node.approve_with(&first.0, BatchDecision::default()).await.unwrap();
    assert_eq!(request().await, first);
}

#[tokio::test]
async fn whoever_is_not_cleared_for_one_item_learns_nothing_of_the_set() {
    let node = TestNode::new().await;
    let open = create(&node, &document(NAMES[0])).await;
    let secret = create(&node, &document(NAMES[1]).replace("confidential", "secret")).await;
    let id = waiting_tablings(&node, &[open, secret]).await;
    assert_eq!(
        node.approvals.approval(&approver(), &id).await.unwrap().banner(),
        node.stored(secret).await.document.marking().to_string()
    );
    let people = br#"{"default":{"tier":"confidential"}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;

    let (approvals, query) = (&node.approvals, ItemQuery { size: 10, ..ItemQuery::default() });
    assert!(approvals.approvals(&approver(), false, Some(&open.to_string()), "", 10).await.unwrap().0.is_empty());
    assert!(approvals.undecided(&approver(), comity_system::now(), &|_| true).await.unwrap().is_empty());
    assert!(matches!(approvals.approval_items(&approver(), &id, &query).await, Err(AppError::NotFound("approval"))));
    assert!(matches!(node.approve_with(&id, striking(&[2])).await, Err(AppError::NotFound("approval"))));
    let left = request_tabling(&node, &[secret]).await.unwrap().left_out;
    assert_eq!((left[0].reason, left[0].name.as_str()), (Reason::NotFound, ""));
}

#[tokio::test]
async fn a_set_of_several_steps_is_carried_out_whole() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &[NAMES[0]; 130]).await;
    let done = node.approve_with(&waiting_tablings(&node, &ids).await, striking(&[130])).await.unwrap();
    assert_eq!(done.set.unwrap().counts, BatchCounts { items: 130, done: 129, not_done: 0, struck: 1 });
    assert_eq!(node.ballots.reader.ballots(true, None, 200).await.unwrap().len(), 129);
}

#[tokio::test]
async fn a_draft_that_was_struck_after_the_backup_is_still_marked() {
    let node = TestNode::new().await;
    let ids = drafts(&node, &NAMES[..2]).await;
    let backup = node.back_up();
    let first = waiting_tablings(&node, &ids).await;
    node.approve_with(&first, striking(&[2])).await.unwrap();

    let node = node.restore(&backup).await;
    let second = waiting_tablings(&node, &ids[1..]).await;
    let attention = &items(&node, &second).await[0].attention;
    assert!(attention.iter().any(|it| it.code().starts_with("STRUCK")), "{attention:?}");
}
