//! Corrections of shared records, and what partners are sent of them.

use std::collections::BTreeMap;

use comity_core::approvals::approval::{CautionCode, Details};
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::records::conditions::ConditionChange;
use comity_core::records::document::{GrantDecision, IntendedUse};
use comity_core::sharing::view::{Change, DiscoverView, PageItem, Terms, ViewName};
use comity_core::testing::member;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, VersionId};
use comity_store::sharing::outbox::{PartyPosition, RestoreMark};
use serde_json::{Value, json};

use crate::ApproverDecision;
use crate::action::ApprovalRequest;
use crate::error::AppError;
use crate::onward::NewGrant;
use crate::recalls::take_back_tests::{COPY, Partner, RETRACTION, node, request_taking_back, share, shared};
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

/// Asks for a correction that replaces some words of the document.
async fn correct(node: &TestNode, record: RecordId, old: &str, new: &str) -> Result<Option<ApprovalRequest>, AppError> {
    let row = node.stored(record).await;
    let document = String::from_utf8(row.document.to_json()).unwrap().replace(old, new);
    node.records.sharing.correct_record(&operator(), record, row.version, document.as_bytes()).await
}

/// The id of the approval of a correction of the title.
async fn waiting(node: &TestNode, record: RecordId) -> String {
    let asked = correct(node, record, "A title", "On Quorvath").await.unwrap().unwrap();
    node.approvals.ask(asked).await.unwrap().approval.id
}

async fn approve(node: &TestNode, id: &str) -> Result<(), AppError> {
    node.approvals.decide(&approver(), id, ApproverDecision::Yes(None)).await.map(drop)
}

async fn details(node: &TestNode, reader: &SpiffeId, id: &str) -> Details {
    let view = node.approvals.approval(reader, id).await.unwrap();
    node.approvals.approval_details(reader, &view, 1).await.unwrap().details
}

async fn evidence(node: &TestNode, tier: &str, links: &[RecordId]) -> RecordId {
    let marking = json!({"tier": tier, "releasable_to": ["DE", "CA"]});
    let document = json!({"title": "A title", "marking": marking, "material": "audio", "links": links}).to_string();
    node.records.editor.create_record(&operator(), RecordKind::Evidence, document.as_bytes(), None).await.unwrap().id
}

/// The version and the terms of the last copy that each party is sent, from the beginning.
async fn sent(node: &TestNode, parties: &[MemberId]) -> BTreeMap<MemberId, (VersionId, Option<Terms>)> {
    let mut all = BTreeMap::new();
    for &party in parties {
        let mut acknowledged = 0;
        while let Some(page) = node.exchange.next_page(party, acknowledged).await.unwrap() {
            for sealed in &page.items {
                let item: PageItem = canonical::from_slice(&sealed.bytes).unwrap();
                acknowledged = item.number;
                let Change::Upsert(documents) = item.change else { continue };
                let discover = documents.iter().find(|it| it.view == ViewName::Discover).unwrap();
                let discover: DiscoverView = canonical::from_slice(discover.text.as_bytes()).unwrap();
                all.insert(party, (discover.version, discover.terms));
            }
        }
    }
    all
}

#[tokio::test]
async fn whoever_reads_a_correction_is_logged_under_both_versions() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let old = node.stored(record).await.version;
    let id = waiting(&node, record).await;
    let logged = async || {
        let view = node.approvals.approval(&approver(), &id).await.unwrap();
        let documents = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().documents;
        documents.into_iter().filter_map(|touched| touched.version).collect::<Vec<_>>()
    };
    let while_pending = logged().await;
    approve(&node, &id).await.unwrap();
    let new = node.stored(record).await.version;
    assert_eq!(while_pending, [old, new]);
    assert_eq!(logged().await, [new, old]);
}

#[tokio::test]
async fn a_proposal_is_not_tabled_while_its_correction_waits() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let author = operator();
    let request_tabling = || node.ballots.requests.request_tabling(&author, record, None, None);
    let tabling = node.approvals.ask(request_tabling().await.unwrap()).await.unwrap().approval.id;
    let refused = waiting(&node, record).await;
    assert_eq!(request_tabling().await.unwrap_err().reason(), Reason::CorrectionWaits);
    let cautions = node.approvals.approval(&approver(), &tabling).await.unwrap().warnings.cautions;
    assert!(
        matches!(cautions[..], [CautionCode::CannotBeDone { reason: Reason::CorrectionWaits, .. }, ..]),
        "{cautions:?}"
    );

    node.approvals.decide(&approver(), &refused, ApproverDecision::No("It was right.".into())).await.unwrap();
    request_tabling().await.unwrap();

    let correction = waiting(&node, record).await;
    assert_eq!(approve(&node, &tabling).await.unwrap_err().reason(), Reason::CorrectionWaits);
    assert_eq!(node.records.reader.ballot_of(record), None);
    // The correction may still be refused, so the tabling waits.
    let state = node.approvals.approval(&approver(), &tabling).await.unwrap().approval.state;
    assert_eq!(state, comity_store::approvals::ApprovalState::Pending);
    approve(&node, &correction).await.unwrap();
    assert_eq!(node.stored(record).await.document.title(), "On Quorvath");
}

#[tokio::test]
async fn a_withdrawn_correction_does_not_claim_to_show_its_text() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let overtaken = waiting(&node, record).await;
    approve(&node, &waiting(&node, record).await).await.unwrap();
    let view = node.approvals.withdraw(&operator(), &overtaken).await.unwrap();
    let shown = node.approvals.approval_details(&operator(), &view, 1).await.unwrap();
    assert_eq!(shown.gone, [record]);
    assert!(!shown.is_superseded);
}

#[tokio::test]
async fn each_of_39_partners_gets_the_correction_on_the_terms_that_it_had() {
    let node = TestNode::among(40, tempfile::tempdir().unwrap(), 1).await;
    let author = operator();
    let mut parties: Vec<MemberId> = node.members.genesis().document().members.iter().map(|row| row.member).collect();
    parties.retain(|party| *party != member("FR"));
    let named: Vec<_> = parties.iter().map(|party| party.as_str().parse().unwrap()).collect();
    let all = r#"@id("all") permit(principal, action, resource);"#.to_owned();
    node.approve(node.policies.request_policies(&policy_officer(), &named, all).await.unwrap()).await;
    let text = proposal("A title").replace(r#"["DE","CA"]"#, &json!(parties).to_string());
    let record =
        node.records.editor.create_record(&author, RecordKind::Proposal, text.as_bytes(), None).await.unwrap().id;
    let (granted, with_shares) = parties.split_at(6);
    let ends = ["", "2091", "2092", "2093", "2094"].map(|year| format!("{year}-01-01T00:00:00Z").parse().ok());
    for (group, until) in with_shares.chunks(7).zip(ends) {
        node.approve(
            node.records.sharing.request_share(&author, vec![(record, None)], group.to_vec(), until).await.unwrap(),
        )
        .await;
    }
    for (party, intended_use) in granted.iter().zip([IntendedUse::Lead, IntendedUse::Proceedings].into_iter().cycle()) {
        let grant = NewGrant {
            about: record,
            to: Some(*party),
            purpose: Some(format!("the case of {party}")),
            intended_use: Some(intended_use),
            until: ends[1],
            decision: GrantDecision::Granted,
        };
        node.approve(node.onward.request_grant(&author, grant).await.unwrap()).await;
    }
    let before = sent(&node, &parties).await;
    assert_eq!(before.len(), 39);
    assert_eq!(before.values().filter(|(_, terms)| terms.is_some()).count(), 32);

    let id = waiting(&node, record).await;
    assert_eq!(sent(&node, &parties).await, before, "partners keep the old version until the approval");
    approve(&node, &id).await.unwrap();

    let corrected = node.stored(record).await;
    assert_eq!(corrected.document.title(), "On Quorvath");
    let expected = before.into_iter().map(|(party, (_, terms))| (party, (corrected.version, terms))).collect();
    assert_eq!(sent(&node, &parties).await, expected);
}

#[tokio::test]
async fn the_approver_sees_both_texts_and_the_conditions_and_afterwards_nothing_is_called_superseded() {
    let node = node().await;
    let record = evidence(&node, "restricted", &[]).await;
    share(&node, record).await;
    node.records.notes.change_conditions(&operator(), record, ConditionChange::Add("Ask first.".into())).await.unwrap();
    let id = waiting(&node, record).await;
    let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
    assert!(matches!(cautions[..], [CautionCode::Condition { .. }]), "{cautions:?}");

    for is_decided in [false, true] {
        if is_decided {
            approve(&node, &id).await.unwrap();
        }
        let view = node.approvals.approval(&approver(), &id).await.unwrap();
        let shown = node.approvals.approval_details(&approver(), &view, 1).await.unwrap();
        let change = shown.details.change.unwrap();
        let titles = [change.before, change.after].map(|text| text.unwrap()["title"].clone());
        assert_eq!(titles, ["A title", "On Quorvath"]);
        assert_eq!(shown.details.records[0].document["title"], "On Quorvath");
        assert_eq!(shown.details.reaches.len(), 2);
        assert_eq!(shown.details.changed_since, [""; 0]);
        assert!(!shown.is_superseded);
    }
}

#[tokio::test]
async fn a_partner_that_was_taken_back_meanwhile_gets_nothing() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let mut germany = Partner::of(&node, "DE");
    germany.fetch().await;
    let id = waiting(&node, record).await;
    node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
    approve(&node, &id).await.unwrap();
    assert_eq!(germany.fetch().await, [(record, RETRACTION)].into());
    assert_eq!(Partner::of(&node, "CA").fetch().await, [(record, COPY)].into());
}

#[tokio::test]
async fn another_marking_a_tabling_and_a_restore_prevent_a_correction() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let refusal = correct(&node, record, "restricted", "confidential").await.unwrap_err();
    assert!(refusal.to_string().ends_with("and share it again"), "{refusal}");

    node.approve(node.ballots.requests.request_tabling(&operator(), record, None, None).await.unwrap()).await;
    assert_eq!(correct(&node, record, "A title", "Another").await.unwrap_err().reason(), Reason::RecordState);

    let record = shared(&node, "restricted").await;
    let position = PartyPosition { number: 0, cursor: Vec::new(), cannot_say: false };
    let restored = RestoreMark { incarnation: 2, at: comity_system::now() };
    node.store.outbox().resume_after_known(member("DE"), position, restored).await.unwrap();
    assert_eq!(correct(&node, record, "A title", "Another").await.unwrap_err().reason(), Reason::ShareWithheld);
}

#[tokio::test]
async fn an_unchanged_text_and_an_unshared_record_need_no_approval() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let before = node.stored(record).await;
    assert!(correct(&node, record, "A title", "A title").await.unwrap().is_none());
    assert_eq!(node.stored(record).await, before);

    let draft = evidence(&node, "restricted", &[]).await;
    assert!(correct(&node, draft, "A title", "Another").await.unwrap().is_none());
    assert_eq!(node.stored(draft).await.document.title(), "Another");
}

#[tokio::test]
async fn a_waiting_text_is_hidden_like_its_record_and_its_hidden_links_stay() {
    let node = node().await;
    let low = person("approver", "low");
    let secret = shared(&node, "secret").await;
    assert!(matches!(node.approvals.approval(&low, &waiting(&node, secret).await).await, Err(AppError::NotFound(_))));

    let record = evidence(&node, "restricted", &[secret]).await;
    share(&node, record).await;
    let id = waiting(&node, record).await;
    let names_secret = |details: &Details| json!(details).to_string().contains(&secret.to_string());
    assert!(names_secret(&details(&node, &approver(), &id).await));
    assert!(!names_secret(&details(&node, &low, &id).await));
    node.approvals.decide(&low, &id, ApproverDecision::Yes(None)).await.unwrap();
    let stored: Value = serde_json::from_slice(&node.stored(record).await.document.to_json()).unwrap();
    assert_eq!(stored["links"], json!([secret]));
}

#[tokio::test]
async fn a_correction_that_changes_a_link_is_hidden_from_those_who_may_not_know_its_target() {
    let node = node().await;
    let secret = shared(&node, "secret").await;
    let open = shared(&node, "restricted").await;
    let record = evidence(&node, "restricted", &[open]).await;
    share(&node, record).await;
    let asked = correct(&node, record, &open.to_string(), &secret.to_string()).await.unwrap().unwrap();
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    let refusal = node.approvals.decide(&person("approver", "low"), &id, ApproverDecision::Yes(None)).await;
    assert!(matches!(refusal, Err(AppError::NotFound(_))));
    approve(&node, &id).await.unwrap();
}

#[tokio::test]
async fn the_text_of_a_correction_goes_with_its_refusal() {
    let node = node().await;
    let id = waiting(&node, shared(&node, "restricted").await).await;
    let has_text = async || {
        let payload = node.store.approvals().get(&id).await.unwrap().unwrap().payload;
        String::from_utf8(payload).unwrap().contains("Quorvath")
    };
    assert!(has_text().await);
    node.approvals.decide(&approver(), &id, ApproverDecision::No("Wrong.".into())).await.unwrap();
    assert!(!has_text().await);
    let shown = details(&node, &approver(), &id).await;
    assert_eq!((shown.change, shown.changed_since), (None, Vec::new()));
}

#[tokio::test]
async fn the_erasure_of_a_record_reaches_the_text_of_its_correction() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let asked = correct(&node, record, "A title", "On Quorvath").await.unwrap().unwrap();
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    node.records.editor.withdraw_record(&operator(), record, None).await.unwrap();
    let erased = ErasedRecord { record, ballots: Default::default(), entries: Default::default() };
    node.store.eraser().erase(erased, node.stored(record).await.version, comity_system::now()).await.unwrap();
    let payload = node.store.approvals().get(&id).await.unwrap().unwrap().payload;
    assert!(!String::from_utf8(payload).unwrap().contains("Quorvath"));
}

#[tokio::test]
async fn an_edit_ends_a_share_only_if_it_says_so_or_makes_the_marking_stricter() {
    use crate::IfShared::{EndShares, Refuse};
    let node = node().await;
    for (old, new, if_shared, is_saved) in [
        ("A title", "A better title", Refuse, false),
        ("confidential", "restricted", Refuse, false),
        ("confidential", "secret", Refuse, true),
        ("A title", "A better title", EndShares, true),
    ] {
        let record = evidence(&node, "confidential", &[]).await;
        node.approve(
            node.records
                .sharing
                .request_share(&operator(), vec![(record, None)], vec![member("DE")], None)
                .await
                .unwrap(),
        )
        .await;
        let row = node.stored(record).await;
        let document = String::from_utf8(row.document.to_json()).unwrap().replace(old, new);
        let saved =
            node.records.editor.update_record(&operator(), record, row.version, document.as_bytes(), if_shared).await;
        assert_eq!(saved.err().map(|error| error.reason()), (!is_saved).then_some(Reason::SharesWouldEnd), "{new}");
        assert_eq!(node.stored(record).await.shares.is_empty(), is_saved, "{new}");
    }
}

#[tokio::test]
async fn a_correction_adds_a_state_to_the_marking_and_gives_it_nothing() {
    let node = node().await;
    let document = json!({"title": "A", "marking": {"tier": "official", "releasable_to": ["DE"]}, "material": "audio"});
    let document = document.to_string();
    let record = node.records.editor.create_record(&operator(), RecordKind::Evidence, document.as_bytes(), None).await;
    let record = record.unwrap().id;
    node.approve(
        node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member("DE")], None).await.unwrap(),
    )
    .await;
    let replaced = correct(&node, record, r#"["DE"]"#, r#"["CA"]"#).await;
    assert_eq!(replaced.unwrap_err().reason(), Reason::SharesWouldEnd);
    node.approve(correct(&node, record, r#"["DE"]"#, r#"["CA","DE"]"#).await.unwrap().unwrap()).await;
    let row = node.stored(record).await;
    assert_eq!(row.document.marking().releasable_to.len(), 2);
    assert_eq!(row.shares.into_keys().collect::<Vec<_>>(), [member("DE")]);
}
