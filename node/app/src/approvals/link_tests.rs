//! Links to entries, and what an annulment leaves.

use comity_core::approvals::action::Action;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Choice, EntryId};
use comity_core::{RecordId, RecordKind};
use serde_json::{Value, json};

use crate::action::ApprovalRequest;
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::ballots::proposals::proposal_of;
use crate::test_node::{TestNode, operator, proposal};

async fn draft(node: &TestNode, name: &str, statement: &str, links: Value) -> RecordId {
    let mut json: Value =
        serde_json::from_str(&proposal(name).replace("DOE, Ada", name).replace("The case.", statement)).unwrap();
    json["subject"]["links"] = links;
    json["subject"]["source_records"] = json!([{ "list": "us", "id": name.len().to_string() }]);
    node.records
        .editor
        .create_record(&operator(), RecordKind::Proposal, json.to_string().as_bytes(), None)
        .await
        .unwrap()
        .id
}

fn to_orlo() -> Value {
    json!([{ "relation": "acts_for", "name": "ORLO, A.", "record": { "list": "us", "id": "9" } }])
}

/// Approves a tabling, and votes for its ballot.
pub(crate) async fn adopt(node: &TestNode, asked: ApprovalRequest) {
    node.approve(asked).await;
    let open = node.agreed_list.consensus().read(|list| list.open_ballots().next().map(|it| it.id.to_string()));
    if let Some(ballot) = open {
        node.approve(node.ballots.requests.request_vote(&operator(), &ballot, Choice::Yes, None, false).await.unwrap())
            .await;
    }
}

pub(crate) async fn merge(node: &TestNode, entry: &EntryId, into: &EntryId) {
    let motion = json!({ "merge": { "entry": entry, "into": into } }).to_string();
    adopt(
        node,
        node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "One person.".into()).await.unwrap(),
    )
    .await;
}

/// Returns the newest entry.
pub(crate) async fn table(node: &TestNode, id: RecordId, amends: Option<EntryId>) -> EntryId {
    adopt(node, node.ballots.requests.request_tabling(&operator(), id, None, amends).await.unwrap()).await;
    node.agreed_list.consensus().read(|list| list.entries_after(None).last().unwrap().id.clone())
}

#[tokio::test]
async fn a_link_gets_its_number_when_it_is_saved_or_tabled_and_a_set_warns_once_of_the_others() {
    let (node, author) = (TestNode::new().await, operator());
    let early = draft(&node, "Milo Vek", "The case.", to_orlo()).await;
    node.approve(
        node.records
            .sharing
            .request_share(&author, vec![(early, None)], vec!["DE".parse().unwrap()], None)
            .await
            .unwrap(),
    )
    .await;
    let orlo = table(&node, draft(&node, "Anna Orlo", "The case.", json!([])).await, None).await;
    let name_in = async |id| proposal_of(&node.stored(id).await).unwrap().subject.links[0].name.clone();
    assert_eq!(name_in(draft(&node, "Rim", "The case.", to_orlo()).await).await, orlo.to_string());
    assert_eq!(name_in(early).await, "ORLO, A.");

    let mut ids = vec![early];
    for (name, other) in [("A", "Nobody Yet"), ("Bb", "Nobody Yet"), ("Cccc", "CW-2001-0099")] {
        ids.push(draft(&node, name, "The case.", json!([{ "relation": "owns", "name": other }])).await);
    }
    let proposals = ids.iter().map(|id| ProposalToTable { id: *id, expected: None, amends: None }).collect();
    let set = node.ballots.batches.request_tablings(&author, proposals).await.unwrap();
    assert!(format!("{:?}", set.left_out).contains("CW-2001-0099, which does not exist"));
    let view = node.approvals.ask(set.asked.unwrap()).await.unwrap();
    assert!(matches!(&view.action, Action::Set(set) if set.items().len() == 3));
    assert_eq!(Vec::from_iter(view.warnings.names_in_links), ["Nobody Yet"]);
    assert_eq!((name_in(early).await, node.stored(early).await.shares.len()), (orlo.to_string(), 1));
}

#[tokio::test]
async fn entries_that_name_an_annulled_subject_wait_until_they_are_amended_or_reviewed() {
    let (node, author) = (TestNode::with_rules(2).await, operator());
    let by_link = table(&node, draft(&node, "Milo Vek", "The case.", to_orlo()).await, None).await;
    let in_prose = table(&node, draft(&node, "Rim", "Deputy of Anna Orlo.", json!([])).await, None).await;
    let orlo = table(&node, draft(&node, "Anna Orlo", "The case.", json!([])).await, None).await;
    table(&node, draft(&node, "Tarek", "The case.", to_orlo()).await, None).await;

    let motion = json!({ "delist": { "entry": orlo, "ground": "mistaken_identity" } }).to_string();
    let asked =
        node.ballots.requests.request_motion(&author, motion.as_bytes(), "Somebody else.".into()).await.unwrap();
    let warned = node.approvals.warnings(&asked.action).await.unwrap();
    assert_eq!(warned.still_named_in, [by_link.clone(), in_prose.clone()]);
    adopt(&node, asked).await;
    assert!(node.agreed_list.consensus().read(|list| list.is_annulled(&orlo)));
    let shown = node.approvals.approvals(&author, true, None, "", 100).await.unwrap().0;
    assert!(!format!("{shown:?}").contains("Orlo") && format!("{shown:?}").contains("Milo Vek"));
    node.approvals.after_annulments(&mut node.agreed_list.consensus().take_annulled().await).await.unwrap();
    assert!(
        node.approvals
            .store
            .approvals()
            .list(None, None, 100)
            .await
            .unwrap()
            .iter()
            .all(|it| !it.summary.contains("Orlo"))
    );

    let waiting = async || node.ballots.reader.naming_annulled(true).await.unwrap().len();
    table(&node, draft(&node, "Milo Vek", "More.", to_orlo()).await, Some(by_link.clone())).await;
    assert_eq!(waiting().await, 2);
    table(&node, draft(&node, "Milo Vek", "More.", json!([])).await, Some(by_link)).await;
    table(&node, draft(&node, "Rim", "Driver of ORLO, Anna.", json!([])).await, Some(in_prose.clone())).await;
    assert_eq!(waiting().await, 1);
    let review = node.ballots.requests.request_review(&author, in_prose).await.unwrap();
    let cautions = node.ballots.cautions.cautions(&author, &review.action.commands()[0]).await.unwrap();
    assert_eq!(cautions, [CautionCode::NamesAnnulled { entries: vec![orlo] }]);
    node.approve(review).await;
    assert_eq!(waiting().await, 0);
}

#[tokio::test]
async fn an_annulment_names_the_other_entries_of_its_subject() {
    let node = TestNode::with_rules(4).await;
    let list = async |name| table(&node, draft(&node, name, "The case.", json!([])).await, None).await;
    let ask = async |entry: &EntryId, ground: &str| {
        let motion = json!({ "delist": { "entry": entry, "ground": ground } }).to_string();
        node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Why.".into()).await.unwrap()
    };
    let former = list("Anna Orlo").await;
    adopt(&node, ask(&former, "death").await).await;
    let relisted = list("ORLO, Anna").await;
    let merged = list("Milo Vek").await;
    merge(&node, &merged, &relisted).await;
    list("Tarek").await;

    let cautions = async |entry: &EntryId| {
        let asked = ask(entry, "mistaken_identity").await;
        node.ballots.cautions.cautions(&operator(), &asked.action.commands()[0]).await.unwrap()
    };
    assert_eq!(cautions(&former).await, [CautionCode::OtherEntries { entries: vec![relisted.clone()] }]);
    let both =
        [CautionCode::AnnulsMerged { entries: vec![merged] }, CautionCode::OtherEntries { entries: vec![former] }];
    assert_eq!(cautions(&relisted).await, both);
}

#[tokio::test]
async fn an_erased_last_text_is_neither_shown_nor_missed_and_its_approver_learns_where_the_name_stays() {
    let (node, author) = (TestNode::with_rules(4).await, operator());
    let ask = async |motion: Value| {
        node.ballots.requests.request_motion(&author, motion.to_string().as_bytes(), "Why.".into()).await.unwrap()
    };
    let agent = table(&node, draft(&node, "Milo Vek", "The case.", to_orlo()).await, None).await;
    let orlo = table(&node, draft(&node, "Anna Orlo", "The case.", json!([])).await, None).await;
    adopt(&node, ask(json!({ "delist": { "entry": orlo, "ground": "death" } })).await).await;
    let shown = async || {
        let (names, network) = (node.agreed_list.names().await.unwrap(), node.agreed_list.network().await.unwrap());
        (names.indexed.len(), names.left_out(), network.end(&orlo).unwrap().name)
    };
    assert_eq!(shown().await, (2, 0, "Anna Orlo".to_owned()));
    let asked = ask(json!({ "erase_texts": { "entry": orlo, "count": 1 } })).await;
    let cautions = node.ballots.cautions.cautions(&author, &asked.action.commands()[0]).await.unwrap();
    assert!(cautions[0].to_string().contains("Anna Orlo") && cautions[1].to_string().ends_with(&agent.to_string()));
    adopt(&node, asked).await;
    assert_eq!(shown().await, (1, 0, orlo.to_string()));
}

#[tokio::test]
async fn a_text_that_was_replaced_before_the_annulment_is_to_be_erased_too() {
    let node = TestNode::with_rules(4).await;
    let front = table(&node, draft(&node, "Rim", "Deputy of Anna Orlo.", json!([])).await, None).await;
    table(&node, draft(&node, "Rim", "The case.", json!([])).await, Some(front.clone())).await;
    let orlo = table(&node, draft(&node, "Anna Orlo", "The case.", json!([])).await, None).await;
    let motion = json!({ "delist": { "entry": orlo, "ground": "mistaken_identity" } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Why.".into()).await.unwrap())
        .await;
    node.approvals.after_annulments(&mut node.agreed_list.consensus().take_annulled().await).await.unwrap();
    assert_eq!(node.ballots.reader.named_annulled_before().await.unwrap(), [(front, 1)].into());
    assert!(node.ballots.reader.naming_annulled(true).await.unwrap().is_empty());
}

#[tokio::test]
async fn stored_approvals_lose_the_name_of_a_ballot_that_failed() {
    for is_withdrawn in [false, true] {
        let node = TestNode::with_rules(4).await;
        let author = operator();
        let ask = async |id| node.ballots.requests.request_tabling(&author, id, None, None).await.unwrap();
        node.approve(ask(draft(&node, "Anna Orlo", "The case.", json!([])).await).await).await;
        let twin = node.approvals.ask(ask(draft(&node, "Anna ORLO", "Again.", json!([])).await).await).await.unwrap();
        assert!(twin.approval.summary.contains("Anna Orlo"), "{}", twin.approval.summary);
        let ballot = node.agreed_list.consensus().read(|list| list.open_ballots().next().unwrap().id.to_string());
        let end = if is_withdrawn {
            node.ballots.requests.request_withdrawal(&author, &ballot).await
        } else {
            node.ballots.requests.request_vote(&author, &ballot, Choice::No, Some("Unproven.".into()), false).await
        };
        node.approve(end.unwrap()).await;

        node.approvals.after_annulments(&mut Vec::new()).await.unwrap();
        let stored = node.approvals.store.approvals().list(None, None, 100).await.unwrap();
        let named = Vec::from_iter(stored.iter().map(|it| &it.summary).filter(|it| it.contains("Anna Orlo")));
        // The own proposal has the name until it is erased.
        assert!(matches!(*named, [own] if own.ends_with("(Anna Orlo), to list it")), "{named:?}");
    }
}

#[tokio::test]
async fn permanent_wording_is_checked_for_every_listed_name_and_is_named_at_an_annulment() {
    let node = TestNode::with_rules(4).await;
    let author = operator();
    let firm = table(&node, draft(&node, "Rim Sarvo", "Deputy of Anna Orlo.", json!([])).await, None).await;
    let orlo = table(&node, draft(&node, "ORLO, Anna", "The case.", json!([])).await, None).await;
    let delist = async |entry: &EntryId, ground: &str, statement: &str| {
        let motion = json!({ "delist": { "entry": entry, "ground": ground } }).to_string();
        let asked = node.ballots.requests.request_motion(&author, motion.as_bytes(), statement.into()).await.unwrap();
        (node.ballots.cautions.cautions(&author, &asked.action.commands()[0]).await.unwrap(), asked)
    };
    let (cautions, asked) = delist(&firm, "other", "Anna Orlo has sold it.").await;
    assert_eq!(cautions, [CautionCode::NamesOthers { entries: vec![orlo.clone()] }]);
    adopt(&node, asked).await;

    let (cautions, asked) = delist(&orlo, "mistaken_identity", "Another Mrs Orlo was meant.").await;
    assert_eq!(cautions, [CautionCode::NameInWording { cases: vec![firm.to_string()] }, CautionCode::NamesSubject]);
    assert_eq!(node.approvals.warnings(&asked.action).await.unwrap().still_named_in, [firm]);
}

#[tokio::test]
async fn a_merger_names_what_only_the_entry_that_goes_has() {
    let node = TestNode::with_rules(4).await;
    let entry = table(&node, draft(&node, "Anna Orlo", "A court has acquitted her.", json!([])).await, None).await;
    let into = table(&node, draft(&node, "Anna Orlo", "The case.", json!([])).await, None).await;
    let motion = json!({ "merge": { "entry": entry, "into": into } }).to_string();
    let asked = node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "One.".into()).await.unwrap();
    let cautions = node.ballots.cautions.cautions(&operator(), &asked.action.commands()[0]).await.unwrap();
    assert!(cautions[0].to_string().contains("has acquitted her"), "{cautions:?}");
}

#[tokio::test]
async fn a_name_that_an_amendment_removes_does_not_come_back_from_a_merged_entry() {
    let node = TestNode::with_rules(4).await;
    let list = async |name, amends| table(&node, draft(&node, name, "The case.", json!([])).await, amends).await;
    let entry = list("Anna Orlo", None).await;
    merge(&node, &list("Anna Orlo", None).await, &entry).await;
    list("Nora Vek", Some(entry.clone())).await;
    assert_eq!(node.agreed_list.names().await.unwrap().profiles().next().unwrap().names(), ["Nora Vek"]);

    let erasure = json!({ "erase_texts": { "entry": entry, "count": 1 } }).to_string();
    let asked = node.ballots.requests.request_motion(&operator(), erasure.as_bytes(), "Why.".into()).await;
    assert!(asked.is_err_and(|refusal| format!("{refusal:?}").contains("screen for it again. First add")));

    let delisting = json!({ "delist": { "entry": entry, "ground": "death" } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&operator(), delisting.as_bytes(), "Why.".into()).await.unwrap())
        .await;
    let asked = node.ballots.requests.request_motion(&operator(), erasure.as_bytes(), "Why.".into()).await;
    assert!(asked.is_err_and(|refusal| format!("{refusal:?}").contains("erase all its texts")));
}

#[tokio::test]
async fn an_amendment_from_before_a_merger_takes_nothing_from_the_merged_entry() {
    let node = TestNode::with_rules(4).await;
    let list = async |name, amends| table(&node, draft(&node, name, "The case.", json!([])).await, amends).await;
    let names = async || node.agreed_list.names().await.unwrap().profiles().next().unwrap().names().to_vec();
    let entry = list("Anna Orlo", None).await;
    let duplicate = list("Anna Orlo", None).await;
    list("Nora Vek", Some(entry.clone())).await;
    merge(&node, &duplicate, &entry).await;
    assert_eq!(names().await, ["Nora Vek", "Anna Orlo"]);

    let last = list("Anna Orlo", None).await;
    merge(&node, &entry, &last).await;
    list("Ida Lund", Some(last)).await;
    assert_eq!(names().await, ["Ida Lund", "Nora Vek"]);
}
