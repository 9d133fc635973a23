use std::fs;

use comity_core::Role;
use comity_core::messages::warning::Warning;

use super::*;
use crate::approvals::view::ApproverDecision;
use crate::test_node::{TestNode, approver, operator};

const OFFICER: Hex32 = Hex32([1; 32]);
const APPROVER: Hex32 = Hex32([2; 32]);
const AUDITOR: Hex32 = Hex32([3; 32]);
const OTHER: Hex32 = Hex32([4; 32]);

fn person(role: Role, name: &str) -> SpiffeId {
    SpiffeId::new(approver().trust_domain().clone(), role, name).unwrap()
}

fn officer() -> SpiffeId {
    person(Role::Policy, "legal-1")
}

/// Pinning is on, for the officer, the approver, an auditor and these.
fn pins_with(more: &[(SpiffeId, Hex32)]) -> Pins {
    let mut pins = Pins { enforced: true, ..Pins::default() };
    let usual = [(officer(), OFFICER), (approver(), APPROVER), (person(Role::Auditor, "audit-1"), AUDITOR)];
    for (who, key) in usual.iter().chain(more) {
        pins.keys.entry(who.name().to_owned()).or_default().entry(who.role()).or_default().insert(*key);
    }
    pins
}

async fn request(node: &TestNode, pins: &Pins) -> Result<String, Reason> {
    let asked = node.pins.ask(&officer(), OFFICER, &canonical::to_vec(pins), None).map_err(|error| error.reason())?;
    Ok(node.approvals.ask(asked).await.unwrap().approval.id)
}

async fn approve(node: &TestNode, id: &str, key: Hex32) -> Result<(), Reason> {
    let decided = node.approvals.decide_as_seen((&approver(), key), id, ApproverDecision::Yes(None), None).await;
    decided.map(drop).map_err(|error| error.reason())
}

async fn apply(node: &TestNode, pins: &Pins) {
    approve(node, &request(node, pins).await.unwrap(), APPROVER).await.unwrap();
}

fn is_off_and_unconfirmed(node: &TestNode) -> Option<bool> {
    node.monitor.warnings().into_iter().find_map(|warning| match warning {
        Warning::PinsUnconfirmed { is_off, .. } => Some(is_off),
        _ => None,
    })
}

#[tokio::test]
async fn a_change_needs_both_peoples_present_keys_and_gives_its_approver_nothing_else() {
    let node = TestNode::new().await;
    let mut without_officer = pins_with(&[]);
    without_officer.keys.remove(officer().name());
    assert_eq!(request(&node, &without_officer).await, Err(Reason::WouldLockOut));
    let restricted = Pins { imports_only: [officer().name().to_owned()].into(), ..Pins::default() };
    assert_eq!(request(&node, &restricted).await, Err(Reason::WouldLockOut));

    let greedy = request(&node, &pins_with(&[(person(Role::Operator, approver().name()), OTHER)])).await.unwrap();
    assert_eq!(approve(&node, &greedy, APPROVER).await, Err(Reason::OwnRights));
    let (on, stale) = (request(&node, &pins_with(&[])).await.unwrap(), request(&node, &Pins::default()).await.unwrap());
    assert_eq!(approve(&node, &on, OTHER).await, Err(Reason::WouldLockOut));
    assert!(node.pins.is_admitted(&operator(), OTHER));
    approve(&node, &on, APPROVER).await.unwrap();
    assert!(!node.pins.is_admitted(&operator(), OTHER));
    assert_eq!(approve(&node, &stale, APPROVER).await, Err(Reason::AuthorNotPinned));

    let first = request(&node, &pins_with(&[(operator(), OTHER)])).await.unwrap();
    let second = request(&node, &Pins::default()).await.unwrap();
    approve(&node, &first, APPROVER).await.unwrap();
    assert_eq!(approve(&node, &second, APPROVER).await, Err(Reason::VersionChanged));
}

#[tokio::test]
async fn the_approver_sees_every_key_when_pinning_is_switched_on() {
    let (node, pins) = (TestNode::new().await, pins_with(&[(operator(), OTHER)]));
    let mut off = Pins { enforced: false, ..pins.clone() };
    off.keys.remove(approver().name());
    apply(&node, &off).await;
    let id = request(&node, &pins).await.unwrap();
    let view = node.approvals.approval(&approver(), &id).await.unwrap();
    let change = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details.change.unwrap();
    assert_eq!((change.before, change.after), (None, Some(serde_json::json!(pins))));
    assert!(node.approvals.approval(&operator(), &id).await.is_err());
}

#[tokio::test]
async fn deleting_the_file_or_putting_an_older_one_back_changes_nothing() {
    let node = TestNode::new().await;
    let file = PinsFile::in_folder(node.folder.path());
    apply(&node, &Pins::default()).await;
    let older = file.read().unwrap().unwrap();
    apply(&node, &pins_with(&[])).await;
    let (newer, path) = (file.read().unwrap(), node.folder.path().join(PinsFile::NAME));
    let spoil: [&dyn Fn(); 2] = [&|| fs::remove_file(&path).unwrap(), &|| file.write(&older).unwrap()];
    for spoil in spoil {
        spoil();
        node.pins.load().await.unwrap();
        assert_eq!((file.read().unwrap(), is_off_and_unconfirmed(&node)), (newer.clone(), None));
    }
    fs::write(&path, "{").unwrap();
    node.pins.load().await.unwrap();
    assert!(!node.pins.is_admitted(&operator(), OTHER));
    assert!(node.monitor.warnings().iter().any(|warning| matches!(warning, Warning::FileRefused { .. })));
}

#[tokio::test]
async fn a_store_that_lacks_the_newest_pins_takes_them_from_the_file_and_warns() {
    let (node, restored) = (TestNode::new().await, TestNode::new().await);
    apply(&restored, &pins_with(&[(operator(), OTHER)])).await;
    apply(&node, &pins_with(&[])).await;
    let [from, to] = [&node, &restored].map(|it| it.folder.path().join(PinsFile::NAME));
    fs::copy(from, to).unwrap();
    restored.pins.load().await.unwrap();
    assert!(!restored.pins.is_admitted(&operator(), OTHER));
    assert_eq!(is_off_and_unconfirmed(&restored), Some(false));

    let confirm = async |key, seen| restored.pins.confirm(key, seen).await.map_err(|error| error.reason());
    assert_eq!(confirm(OTHER, 2).await, Err(Reason::KeyTooNew));
    assert_eq!(confirm(AUDITOR, 1).await, Err(Reason::VersionChanged));
    confirm(AUDITOR, 2).await.unwrap();
    restored.pins.load().await.unwrap();
    assert_eq!(is_off_and_unconfirmed(&restored), None);
    assert_eq!(restored.pins.in_force().unwrap().applied.by, None, "the file proves nobody's approval");

    // The store and the file agree if both are from the backup.
    restored.pins.note_restored().await.unwrap();
    assert_eq!(is_off_and_unconfirmed(&restored), Some(false));
}

#[tokio::test]
async fn a_restore_to_a_time_without_pinning_warns_and_no_key_of_that_time_ends_the_warning() {
    let node = TestNode::new().await;
    apply(&node, &Pins { enforced: false, ..pins_with(&[]) }).await;
    node.pins.note_restored().await.unwrap();
    assert_eq!(is_off_and_unconfirmed(&node), Some(false));
    assert_eq!(node.pins.confirm(AUDITOR, 1).await.unwrap_err().reason(), Reason::KeyTooNew);
}

async fn change_the_file(node: &TestNode, pins: &Pins) {
    let file = PinsFile::in_folder(node.folder.path());
    file.write(&PinsVersion::after(file.read().unwrap().as_ref(), pins.clone(), None, comity_system::now())).unwrap();
    node.pins.follow_file().await.unwrap();
}

#[tokio::test]
async fn without_pinned_keys_a_policy_officer_ends_the_warning_of_a_restore() {
    let node = TestNode::new().await;
    let is_warned = || node.monitor.warnings().iter().any(|found| matches!(found, Warning::PoliciesUnconfirmed { .. }));
    change_the_file(&node, &Pins { imports_only: ["import-job".to_owned()].into(), ..Pins::default() }).await;
    node.pins.note_restored().await.unwrap();
    assert_eq!(is_off_and_unconfirmed(&node), None);
    assert!(is_warned());
    assert!(node.pins.confirm_imports().await.unwrap());
    node.pins.load().await.unwrap();
    assert!(!is_warned());

    apply(&node, &pins_with(&[])).await;
    for _ in 0..2 {
        change_the_file(&node, &Pins::default()).await;
        node.pins.confirm_imports().await.unwrap();
        assert_eq!(is_off_and_unconfirmed(&node), Some(true), "root has deleted the keys");
    }
}

#[tokio::test]
async fn pinning_that_root_switched_off_is_undecided_until_two_people_decide_it() {
    let off = Pins { enforced: false, ..pins_with(&[]) };
    let with_job = Pins { imports_only: ["import-job".to_owned()].into(), ..off.clone() };
    for decision in [pins_with(&[]), with_job.clone(), Pins::default()] {
        let node = TestNode::new().await;
        apply(&node, &pins_with(&[])).await;
        change_the_file(&node, &off).await;
        node.pins.confirm(AUDITOR, 2).await.unwrap();
        change_the_file(&node, &off).await;
        apply(&node, &with_job).await;
        assert!(node.pins.in_force().unwrap().switched_off.is_some());
        apply(&node, &decision).await;
        assert_eq!(node.pins.in_force().unwrap().switched_off, None);
    }
}
