//! A node whose store has the version that DE holds, and has lost the share.

use comity_core::approvals::approval::CautionCode;
use comity_core::messages::reason::Reason;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::sharing::holder::AfterRestore;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::testing::member;
use comity_core::{RecordId, Timestamp};
use comity_store::sharing::outbox::{HeldRecord, PartyAccess};

use super::lost_version_tests::{
    cautions, copy_as_a_lead, de, first_call, later_copy, report, request_grant, request_share, situations,
};
use crate::recalls::take_back_tests::{COPY, Partner, RETRACTION, node, request_policy, request_taking_back, tasks};
use crate::test_node::{TestNode, operator, person, proposal};

const TASK: &str = "decide_lost_share";

/// A copy of the present version that is sent just now.
async fn copy_of(node: &TestNode, record: RecordId) -> HeldRecord {
    HeldRecord { version: node.stored(record).await.version, ..later_copy(record) }
}

/// DE reports a copy after a restore. Also returns whether it loses that.
async fn restore(node: &TestNode, copy: HeldRecord) -> (Partner<'_>, bool) {
    let record = copy.record;
    let mut germany = first_call(node).await;
    report(node, copy).await;
    let sent = germany.fetch().await;
    assert!(!sent.contains(&(record, COPY)));
    (germany, sent.contains(&(record, RETRACTION)))
}

async fn is_open(node: &TestNode, record: RecordId, situation: AfterRestore) -> bool {
    let is_listed = situations(node).await == [[(situation, vec![de()])].into()];
    let has_task = tasks(node, &operator(), TASK).await == [TaskKind::DecideLostShare { record, parties: vec![de()] }];
    assert_eq!(is_listed, has_task);
    is_listed
}

#[tokio::test]
async fn the_copy_stays_and_is_listed_with_its_terms_until_it_is_granted_again() {
    let node = node().await;
    let record = node.draft().await.id;
    let copy = copy_as_a_lead(&node, record).await;
    let (mut germany, is_lost) = restore(&node, copy.clone()).await;
    assert!(!is_lost && is_open(&node, record, AfterRestore::LostShare).await);
    let listed = node.recalls.undecided_records(&operator(), None, 10).await.unwrap();
    let terms = &listed[0].terms[&de()];
    assert_eq!((terms.purpose.as_ref().map(|it| it.to_text()), terms.until), (copy.purpose, copy.access.until));
    assert_eq!(node.facts_of_draft(&operator(), record).await.lost_shares, listed[0].terms);
    assert_eq!(tasks(&node, &person("operator", "low"), TASK).await, []);

    // The record is not in doubt, and the same terms replace nothing.
    assert_eq!(node.stored(record).await.lost_version, None);
    assert_eq!(node.records.cautions.last_copies(&[record]).await.unwrap(), [].into());
    node.approve(request_share(&node, record, "CA").await.unwrap()).await;
    assert_eq!(Partner::of(&node, "CA").fetch().await, [(record, COPY)].into());
    assert_eq!(cautions(&node, request_grant(&node, record).await.unwrap()).await, []);
    assert_eq!(germany.fetch().await, [].into());

    node.approve(request_grant(&node, record).await.unwrap()).await;
    assert!(!germany.fetch().await.contains(&(record, RETRACTION)));
    assert!(!is_open(&node, record, AfterRestore::LostShare).await);
}

#[tokio::test]
async fn a_share_that_was_extended_after_the_backup_is_one_task_with_the_later_end() {
    let node = node().await;
    let record = node.draft().await.id;
    let [end, later_end] = ["2098-01-01T00:00:00Z", "2099-01-01T00:00:00Z"].map(|time| time.parse().ok());
    let ask_until =
        async |until| node.records.sharing.request_share(&operator(), vec![(record, None)], vec![de()], until).await;
    node.approve(ask_until(end).await.unwrap()).await;
    let mut copy = copy_of(&node, record).await;
    copy.access.until = later_end;
    let (mut germany, is_lost) = restore(&node, copy).await;
    assert!(!is_lost && is_open(&node, record, AfterRestore::LostShare).await);
    assert_eq!(node.recalls.undecided_records(&operator(), None, 10).await.unwrap()[0].terms[&de()].until, later_end);
    assert_eq!(tasks(&node, &operator(), "decide_paused_share").await, []);
    let facts = node.facts_of_draft(&operator(), record).await;
    assert_eq!((facts.shares.get(&de()), facts.lost_shares[&de()].until), (None, later_end));
    assert_eq!(cautions(&node, ask_until(later_end).await.unwrap()).await, []);
    let warned = cautions(&node, ask_until(end).await.unwrap()).await;
    assert!(matches!(warned[..], [CautionCode::ReplacesTerms { until, .. }] if until == later_end), "{warned:?}");

    node.approve(ask_until(later_end).await.unwrap()).await;
    assert!(!germany.fetch().await.contains(&(record, RETRACTION)));
    assert!(!is_open(&node, record, AfterRestore::LostShare).await);
}

#[tokio::test]
async fn a_search_for_a_person_reads_the_purpose_of_a_lost_grant() {
    let node = node().await;
    let record = node.draft().await.id;
    let copy = HeldRecord { purpose: Some("the trial of Ilse Varnok".to_owned()), ..copy_of(&node, record).await };
    restore(&node, copy).await;
    let found = node.holdings(&operator(), comity_names::NameSearch::new("Ilse Varnok").unwrap()).await.unwrap().found;
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.fields.contains("purpose"))), [true]);
}

#[tokio::test]
async fn an_edit_a_taking_back_a_withdrawal_and_a_policy_end_it_and_a_correction_is_refused() {
    for way in ["edit", "take back", "withdraw", "policy"] {
        let node = node().await;
        let draft = node.draft().await;
        let record = draft.id;
        let (mut germany, _) = restore(&node, copy_of(&node, record).await).await;
        let text = proposal("Another");
        let corrected = node.records.sharing.correct_record(&operator(), record, draft.version, text.as_bytes()).await;
        assert_eq!(corrected.unwrap_err().reason(), Reason::ShareWithheld);
        match way {
            "edit" => node.edit(record, &text).await,
            "take back" => node.approve(request_taking_back(&node, &[record]).await.unwrap()).await,
            "withdraw" => drop(node.records.editor.withdraw_record(&operator(), record, None).await.unwrap()),
            _ => node.approve(request_policy(&node, "DE", &["discover"]).await).await,
        }
        assert_eq!(germany.fetch().await, [(record, RETRACTION)].into(), "{way}");
        assert_eq!(is_open(&node, record, AfterRestore::EndedByPolicy).await, way == "policy", "{way}");
        assert_eq!(node.store.records().was_taken_back(record, draft.version), ["edit", "withdraw"].contains(&way));
    }
}

#[tokio::test]
async fn a_copy_that_the_restored_policy_has_ended_stays_listed_until_people_decide() {
    let node = node().await;
    let record = node.draft().await.id;
    let access = PartyAccess { level: ReleaseLevel::ReadSources, shown: None, until: None };
    let (mut germany, is_lost) = restore(&node, HeldRecord { access, ..copy_of(&node, record).await }).await;
    assert!(is_lost);
    node.approve(request_policy(&node, "DE", &["discover", "read", "read_sources"]).await).await;
    assert_eq!(germany.fetch().await, [].into());
    assert!(is_open(&node, record, AfterRestore::EndedByPolicy).await);
    node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
    assert_eq!(situations(&node).await, []);
}

#[tokio::test]
async fn a_copy_from_before_a_decision_that_the_store_has_is_not_kept() {
    for decision in ["edit", "take back", "end"] {
        let node = node().await;
        let record = node.draft().await.id;
        node.approve(request_share(&node, record, "DE").await.unwrap()).await;
        let copy = copy_of(&node, record).await;
        match decision {
            "edit" => node.edit(record, &proposal("Another")).await,
            "take back" => node.approve(request_taking_back(&node, &[record]).await.unwrap()).await,
            _ => share_with_past_end(&node, record).await,
        }
        assert!(restore(&node, copy).await.1, "{decision}");
        assert_eq!(tasks(&node, &operator(), TASK).await, [], "{decision}");
    }
}

#[tokio::test]
async fn a_copy_from_after_a_taking_back_or_an_expiry_is_kept() {
    for is_expired in [false, true] {
        let node = node().await;
        let record = node.draft().await.id;
        share_with_past_end(&node, record).await;
        if !is_expired {
            node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
        }
        assert!(!restore(&node, copy_of(&node, record).await).await.1);
        assert!(is_open(&node, record, AfterRestore::LostShare).await);
    }
}

#[tokio::test]
async fn late_erasures_end_a_reported_copy_only_if_their_last_line_takes_it_back() {
    let node = node().await;
    let record = node.draft().await.id;
    let restored = comity_system::now();
    let (mut germany, _) = restore(&node, copy_of(&node, record).await).await;
    let renewed = format!("{record} DE ended\n{record} DE - - renewed");
    node.store.merge_late_erasures(&renewed, restored).await.unwrap();
    assert_eq!(germany.fetch().await, [].into());
    assert!(is_open(&node, record, AfterRestore::LostShare).await);
    node.store.merge_late_erasures(&format!("{renewed}\n{record} DE ended"), restored).await.unwrap();
    assert_eq!(germany.fetch().await, [(record, RETRACTION)].into());
}

async fn share_with_past_end(node: &TestNode, record: RecordId) {
    let terms = comity_store::records::StoredShare { until: Timestamp::from_micros(1), onward: None };
    let records = vec![(record, node.stored(record).await.version)];
    let share = comity_store::records::NewShare { records, parties: [de()].into(), terms, at: comity_system::now() };
    node.store.records().share(share).await.unwrap();
}

#[tokio::test]
async fn a_taking_back_that_becomes_known_after_a_new_share_is_a_task_until_it_is_ticked_off() {
    let node = node().await;
    let record = node.draft().await.id;
    let restored = comity_system::now();
    node.approve(request_share(&node, record, "DE").await.unwrap()).await;
    node.store.merge_late_erasures(&format!("{record} DE ended"), restored).await.unwrap();
    let task = TaskKind::TakeBackAgain { record, parties: vec![member("DE")] };
    assert_eq!(tasks(&node, &operator(), "take_back_again").await, [task]);
    node.tasks.tick(&operator(), Tick::ShareKept, [record.to_string()].into(), false).await.unwrap();
    assert_eq!(tasks(&node, &operator(), "take_back_again").await, []);
}
