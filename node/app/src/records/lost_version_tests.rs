//! A node whose store has lost a version that DE still has.

use std::collections::BTreeMap;

use comity_core::approvals::approval::CautionCode;
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::records::document::{GrantDecision, IntendedUse};
use comity_core::sharing::holder::AfterRestore;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::testing::member;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp, VersionId};
use comity_store::sharing::outbox::{HeldDecisions, HeldRecord, PartyAccess, PartyPosition, RestoreMark};
use serde_json::json;

use crate::ApproverDecision;
use crate::action::ApprovalRequest;
use crate::error::AppError;
use crate::onward::NewGrant;
use crate::recalls::take_back_tests::{
    COPY, Partner, RETRACTION, node, request_policy, request_taking_back, share, shared,
};
use crate::records::drafting::draft_writes::{DraftTarget, DraftWrite, DraftWritten};
use crate::records::view::RecordStanding;
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer, proposal};

/// The last number that DE has from the lost store.
pub(super) const LOST_UP_TO: u64 = 9;
const END: &str = "2099-01-01T00:00:00Z";

pub(super) fn de() -> MemberId {
    member("DE")
}

/// The document of a record from [`shared`].
fn text() -> String {
    proposal("A title").replace("confidential", "restricted")
}

/// A copy of an unknown version that is sent just now.
pub(super) fn later_copy(record: RecordId) -> HeldRecord {
    let access = PartyAccess { level: ReleaseLevel::Read, shown: None, until: None };
    let version = VersionId::new([9; 16]);
    HeldRecord { record, number: LOST_UP_TO, version, access, purpose: None, released_at: comity_system::now() }
}

/// DE calls for the first time after a restore.
pub(super) async fn first_call(node: &TestNode) -> Partner<'_> {
    let position = PartyPosition { number: LOST_UP_TO, cursor: vec![1], cannot_say: false };
    let restored = RestoreMark { incarnation: 2, at: comity_system::now() };
    node.store.outbox().resume_after_unknown(de(), position, Some(restored)).await.unwrap();
    let mut germany = Partner::of(node, "DE");
    germany.acknowledged = LOST_UP_TO;
    germany
}

pub(super) async fn report(node: &TestNode, copy: HeldRecord) {
    let outbox = node.store.outbox();
    outbox.note_held(de(), vec![copy], HeldDecisions::default(), comity_system::now()).await.unwrap();
    outbox.note_answered(de(), comity_system::now()).await.unwrap();
}

/// DE reports a later version of a record, and keeps it.
async fn restore(node: &TestNode, record: RecordId) -> Partner<'_> {
    let copy = later_copy(record);
    let mut germany = first_call(node).await;
    report(node, copy).await;
    assert_eq!(germany.fetch().await, [].into());
    germany
}

pub(super) async fn request_share(node: &TestNode, record: RecordId, party: &str) -> Result<ApprovalRequest, AppError> {
    node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member(party)], None).await
}

pub(super) async fn request_grant(node: &TestNode, record: RecordId) -> Result<ApprovalRequest, AppError> {
    let purpose = Some("an inquiry".to_owned());
    let intended_use = Some(IntendedUse::Lead);
    let until = END.parse().ok();
    let new =
        NewGrant { about: record, to: Some(de()), purpose, intended_use, until, decision: GrantDecision::Granted };
    node.onward.request_grant(&operator(), new).await
}

pub(super) async fn cautions(node: &TestNode, asked: ApprovalRequest) -> Vec<CautionCode> {
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions
}

pub(super) async fn situations(node: &TestNode) -> Vec<BTreeMap<AfterRestore, Vec<MemberId>>> {
    let undecided = node.recalls.undecided_records(&operator(), None, 10).await.unwrap();
    undecided.into_iter().map(|record| record.situations).collect()
}

fn ends_last_copy(record: RecordId) -> CautionCode {
    CautionCode::LastCopy { record, party: de(), is_ended: true }
}

fn saved_again(record: RecordId) -> CautionCode {
    CautionCode::LostVersion { record, holders: vec![de()], is_saved_again: true }
}

fn as_a_lead(record: RecordId, purpose: &str) -> CautionCode {
    let intended_use = Some(IntendedUse::Lead);
    let until = END.parse().ok();
    CautionCode::ReplacesTerms {
        record,
        party: de(),
        purpose: purpose.to_owned(),
        has_purpose: Some(true),
        intended_use,
        until,
    }
}

async fn save_in_bulk(node: &TestNode, id: RecordId, document: &str) -> VersionId {
    let target = DraftTarget::After { id, version: node.stored(id).await.version, is_whole: true };
    let write = DraftWrite { target, document: document.into() };
    let (written, _) = node.records.editor.save_drafts(&operator(), vec![write], false).await.unwrap();
    let [DraftWritten::Stored { version, .. }] = written[..] else { panic!("{written:?}") };
    version
}

#[tokio::test]
async fn a_stricter_marking_in_bulk_keeps_the_terms_that_it_ends() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    node.approve(request_grant(&node, record).await.unwrap()).await;
    save_in_bulk(&node, record, &text().replace("restricted", "confidential")).await;
    assert_eq!(node.stored(record).await.shares, [].into());
    assert_eq!(
        cautions(&node, request_share(&node, record, "DE").await.unwrap()).await,
        [as_a_lead(record, "an inquiry")]
    );
    let preview =
        node.records.sharing.preview_share(&operator(), vec![(record, None)], vec![de()], None).await.unwrap();
    assert_eq!(preview.cautions, [as_a_lead(record, "an inquiry")]);
}

#[tokio::test]
async fn saving_an_unchanged_document_changes_nothing() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let before = node.stored(record).await;
    node.edit(record, &text()).await;
    assert_eq!(save_in_bulk(&node, record, &text()).await, before.version);
    assert_eq!(node.stored(record).await, before);
}

#[tokio::test]
async fn a_lost_version_outlasts_every_queueing_and_ends_only_with_a_warning() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let mut germany = restore(&node, record).await;
    let holders = node.facts_of_draft(&operator(), record).await.holders;
    assert!(holders[0].is_lost_version);

    let wider = ["discover", "read", "read_sources"];
    assert_eq!(cautions(&node, request_policy(&node, "DE", &wider).await).await, []);
    node.approve(request_policy(&node, "DE", &wider).await).await;
    node.edit(record, &text()).await;
    node.approve(request_share(&node, record, "CA").await.unwrap()).await;
    assert_eq!(germany.fetch().await, [].into());
    assert_eq!(situations(&node).await, [[(AfterRestore::LostVersion, vec![de()])].into()]);

    for asked in [
        request_policy(&node, "DE", &["discover"]).await,
        request_taking_back(&node, &[record]).await.unwrap(),
        request_share(&node, record, "DE").await.unwrap(),
        request_grant(&node, record).await.unwrap(),
    ] {
        assert_eq!(cautions(&node, asked).await, [ends_last_copy(record)]);
    }
    node.approve(request_share(&node, record, "DE").await.unwrap()).await;
    assert_eq!(germany.fetch().await, [(record, COPY)].into());
    assert_eq!(situations(&node).await, []);
}

#[tokio::test]
async fn a_narrower_policy_a_taking_back_a_withdrawal_and_a_stricter_marking_end_a_lost_version() {
    for way in ["policy", "taking back", "withdrawal", "marking"] {
        let node = node().await;
        let record = shared(&node, "restricted").await;
        let mut germany = restore(&node, record).await;
        let before = node.records.cautions.last_copies(&[record]).await.unwrap();
        match way {
            "policy" => node.approve(request_policy(&node, "DE", &["discover"]).await).await,
            "taking back" => node.approve(request_taking_back(&node, &[record]).await.unwrap()).await,
            "withdrawal" => drop(node.records.editor.withdraw_record(&operator(), record, None).await.unwrap()),
            _ => node.edit(record, &text().replace(r#""DE","#, "")).await,
        }
        assert_eq!(
            node.records.cautions.last_copies_ended_since(&before).await.unwrap(),
            [ends_last_copy(record)],
            "{way}"
        );
        assert_eq!(germany.fetch().await, [(record, RETRACTION)].into(), "{way}");
    }
}

#[tokio::test]
async fn a_lost_version_is_decided_again_when_the_rule_that_allows_it_ends() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let mut germany = restore(&node, record).await;
    let all = policy("DE", &["discover", "read"]);
    let text = all.replacen("permit", &format!(r#"@until("{END}") permit"#), 1);
    let asked = node.policies.request_policy(&policy_officer(), de(), text, None).await.unwrap();
    let view = node.approvals.ask(asked).await.unwrap();
    assert_eq!(view.warnings.cautions[0], ends_last_copy(record));
    node.approvals.decide(&approver(), &view.approval.id, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(germany.fetch().await, [].into());
    assert_eq!(node.store.outbox().next_end(comity_system::now()).await.unwrap(), END.parse::<Timestamp>().ok());
}

#[tokio::test]
async fn a_replaced_version_goes_nowhere_until_it_is_saved_again() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let mut canada = Partner::of(&node, "CA");
    canada.fetch().await;
    let waiting = node.approvals.ask(request_share(&node, record, "CA").await.unwrap()).await.unwrap().approval.id;
    restore(&node, record).await;
    assert_eq!(canada.fetch().await, [(record, RETRACTION)].into());

    for refused in [
        request_share(&node, record, "CA").await,
        request_grant(&node, record).await,
        node.ballots.requests.request_tabling(&operator(), record, None, None).await,
    ] {
        let refusal = refused.map(drop).unwrap_err();
        assert_eq!(refusal.reason(), Reason::VersionLost);
        assert!(refusal.to_string().contains("ask DE"), "{refusal}");
    }
    let preview =
        node.records.sharing.preview_share(&operator(), vec![(record, None)], vec![de()], None).await.unwrap();
    assert_eq!(preview.reached[0].missing, [Obstacle::VersionLost { record }.to_string()]);
    let view = node.approvals.approval(&approver(), &waiting).await.unwrap();
    let details = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details;
    assert_eq!(details.changed_since, [record.to_string()]);
    node.approvals.decide(&approver(), &waiting, ApproverDecision::Yes(None)).await.ok();
    assert_eq!(canada.fetch().await, [].into());

    let before = node.stored(record).await.version;
    node.edit(record, &text()).await;
    assert_ne!(node.stored(record).await.version, before);
    let tabling = node.ballots.requests.request_tabling(&operator(), record, None, None).await.unwrap();
    assert!(cautions(&node, tabling).await.contains(&saved_again(record)));
    assert_eq!(cautions(&node, request_share(&node, record, "CA").await.unwrap()).await, [saved_again(record)]);
}

#[tokio::test]
async fn replaced_evidence_takes_no_handover() {
    let node = node().await;
    let marking = json!({"tier": "restricted", "releasable_to": ["DE", "CA"]});
    let tape = json!({"title": "A tape", "marking": marking, "material": "audio"}).to_string();
    let id =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, tape.as_bytes(), None).await.unwrap().id;
    share(&node, id).await;
    let mut germany = restore(&node, id).await;
    let event = json!({"at": "2020-01-01T00:00:00Z", "from": "A clerk", "to": "The archive", "hash_checked": false})
        .to_string();
    let hand_over = async || node.records.sharing.add_custody_event(&operator(), id, event.as_bytes()).await.map(drop);
    assert_eq!(hand_over().await.unwrap_err().reason(), Reason::VersionLost);
    node.edit(id, &tape).await;
    hand_over().await.unwrap();
    assert_eq!(germany.fetch().await, [].into());
}

#[tokio::test]
async fn a_record_that_was_withdrawn_after_the_backup_is_shown_so_and_can_be_withdrawn_again() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    node.store.merge_late_erasures(&format!("{record} all\n"), comity_system::now()).await.unwrap();
    assert_eq!(node.records.reader.record(&operator(), record).await.unwrap().standing, RecordStanding::Withdrawn);
    assert!(situations(&node).await[0].contains_key(&AfterRestore::Withdrawn));
    node.records.editor.withdraw_record(&operator(), record, None).await.unwrap();
    assert_eq!(situations(&node).await, []);
}

#[tokio::test]
async fn an_erasure_after_a_restore_names_the_partners_that_have_not_reported() {
    let node = TestNode::new().await;
    let record = node.draft().await.id;
    let node = node.restart_after(|folder| std::fs::write(folder.join(comity_store::RESTORED_FILE), "").unwrap()).await;
    let remains = async || node.recalls.remains(None, record).await.unwrap();
    let germany = ErasureResidue::Unanswered { party: de() };
    assert!(!remains().await.contains(&germany));

    for witness in ["DE", "CA"] {
        node.rollback_check.note_witness_heads(member(witness), Vec::new()).await.unwrap();
    }
    let admin = person("admin", "ops-1");
    node.approve(node.rollback_check.request_loss_declaration(&admin, "The disk failed.".into()).await.unwrap()).await;
    assert!(remains().await.contains(&germany));
}

#[tokio::test]
async fn nothing_but_a_withdrawal_reaches_a_partner_before_its_report() {
    let node = node().await;
    let [edited, withdrawn] = [shared(&node, "restricted").await, shared(&node, "restricted").await];
    Partner::of(&node, "DE").fetch().await;
    node.edit(edited, &text().replace("A title", "Another title")).await;
    let copy = later_copy(edited);
    let mut germany = first_call(&node).await;
    node.records.editor.withdraw_record(&operator(), withdrawn, None).await.unwrap();
    assert_eq!(germany.fetch().await, [(withdrawn, RETRACTION)].into());
    report(&node, copy).await;
    assert_eq!(germany.fetch().await, [].into());
}

#[tokio::test]
async fn a_share_from_before_the_report_is_paused_and_does_not_replace_the_lost_version() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let purpose = Some("[Use: as a lead only, not in proceedings] an inquiry".to_owned());
    let mut copy = HeldRecord { purpose, ..later_copy(record) };
    copy.access.until = END.parse().ok();
    let mut germany = first_call(&node).await;
    node.edit(record, &text().replace("A title", "Another title")).await;
    share(&node, record).await;
    report(&node, copy).await;
    assert_eq!(germany.fetch().await, [].into());
    assert_eq!(Partner::of(&node, "CA").fetch().await, [(record, COPY)].into());
    let told = cautions(&node, request_share(&node, record, "DE").await.unwrap()).await;
    assert_eq!(told, [as_a_lead(record, ""), saved_again(record), ends_last_copy(record)]);
}

#[tokio::test]
async fn only_a_taking_back_after_the_lost_version_ends_it() {
    for is_after in [false, true] {
        let node = node().await;
        let record = shared(&node, "restricted").await;
        Partner::of(&node, "DE").fetch().await;
        let earlier = later_copy(record);
        node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
        let copy = if is_after { earlier } else { later_copy(record) };
        let mut germany = first_call(&node).await;
        report(&node, copy).await;
        assert_eq!(germany.fetch().await.contains(&(record, RETRACTION)), is_after);
    }
}

#[tokio::test]
async fn each_record_and_partner_is_listed_in_its_own_situation() {
    let node = node().await;
    let [changed, unchanged] = [shared(&node, "restricted").await, shared(&node, "restricted").await];
    restore(&node, changed).await;
    let found = node.recalls.undecided_records(&operator(), None, 10).await.unwrap();
    let found: BTreeMap<_, _> = found.into_iter().map(|it| (it.record, it.situations)).collect();
    assert_eq!(found[&changed], [(AfterRestore::Replaced, vec![]), (AfterRestore::LostVersion, vec![de()])].into());
    assert_eq!(found[&unchanged], [(AfterRestore::NotHeld, vec![de()])].into());
}

/// The present version, which DE got as a lead after the backup.
pub(super) async fn copy_as_a_lead(node: &TestNode, record: RecordId) -> HeldRecord {
    let purpose = Some("[Use: as a lead only, not in proceedings] an inquiry".to_owned());
    let mut copy = HeldRecord { version: node.stored(record).await.version, purpose, ..later_copy(record) };
    copy.access.until = END.parse().ok();
    copy
}

#[tokio::test]
async fn terms_that_a_partner_got_after_the_backup_are_shown_however_the_restored_share_ends() {
    for ending in ["none", "edit", "taking back"] {
        let node = node().await;
        let record = shared(&node, "restricted").await;
        let copy = copy_as_a_lead(&node, record).await;
        first_call(&node).await;
        report(&node, copy).await;
        match ending {
            "edit" => node.edit(record, &text().replace("A title", "Another title")).await,
            "taking back" => node.approve(request_taking_back(&node, &[record]).await.unwrap()).await,
            _ => {}
        }
        let told = cautions(&node, request_share(&node, record, "DE").await.unwrap()).await;
        assert_eq!(told, [as_a_lead(record, "")], "{ending}");
    }
}

#[tokio::test]
async fn the_purpose_of_a_lost_version_is_shown_if_a_stored_grant_has_it() {
    for (reported, shown) in [("an inquiry", "an inquiry"), ("a later inquiry", "")] {
        let node = node().await;
        let record = node.draft().await.id;
        node.approve(request_grant(&node, record).await.unwrap()).await;
        let mut copy = later_copy(record);
        copy.purpose = Some(format!("[Use: as a lead only, not in proceedings] {reported}"));
        copy.access.until = END.parse().ok();
        first_call(&node).await;
        report(&node, copy).await;
        node.edit(record, &proposal("Another title")).await;
        let told = cautions(&node, request_share(&node, record, "DE").await.unwrap()).await;
        assert_eq!(told[0], as_a_lead(record, shown));
        assert_eq!(told[0].to_string().contains("only for the purpose"), shown.is_empty());
    }
}

#[tokio::test]
async fn what_was_requested_before_a_report_does_not_loosen_the_reported_terms() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    let copy = copy_as_a_lead(&node, record).await;
    let mut germany = first_call(&node).await;
    share(&node, record).await;
    let waiting = node.approvals.ask(request_share(&node, record, "DE").await.unwrap()).await.unwrap().approval.id;
    report(&node, copy).await;

    assert_eq!(germany.fetch().await, [].into());
    let refusal =
        node.approvals.decide(&approver(), &waiting, ApproverDecision::Yes(None)).await.map(drop).unwrap_err();
    assert_eq!(refusal.reason(), Reason::DecidedSince);
    assert_eq!(cautions(&node, request_share(&node, record, "DE").await.unwrap()).await, [as_a_lead(record, "")]);
}

#[tokio::test]
async fn an_edit_in_bulk_warns_that_it_lets_a_replaced_record_go_again() {
    let node = node().await;
    let record = shared(&node, "restricted").await;
    restore(&node, record).await;
    save_in_bulk(&node, record, &text()).await;
    assert_eq!(node.records.cautions.cautions_of_saved(&[record]).await.unwrap()[&record], [saved_again(record)]);
}
