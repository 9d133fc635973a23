//! Who may approve and write a dossier, and what ends it.

use comity_core::access::{AccessRecord, DeclaredLoss};
use comity_core::action::{Action, RecordAction};
use comity_core::canonical::Hex32;
use comity_core::document::IntendedUse;
use comity_core::dossier::Addressee;
use comity_core::list::EntryId;
use comity_core::reason::Reason;
use comity_core::{RecordId, RecordKind, SpiffeId};
use serde_json::json;

use super::link_tests::{adopt, table};
use super::view::{Decided, SetDecision};
use crate::test_node::{TestNode, operator, person, policy_officer};
use crate::{Enclosures, NewDossier};

async fn with_evidence() -> (TestNode, EntryId, RecordId) {
    let node = TestNode::with_rules(2).await;
    let proposal = node.draft().await.id;
    let entry = table(&node, proposal, None).await;
    let evidence = json!({ "title": "The tape", "marking": { "tier": "confidential" }, "material": "audio", "sha256": Hex32([7; 32]), "links": [proposal] });
    let created =
        node.records.create_record(&operator(), RecordKind::Evidence, evidence.to_string().as_bytes(), None).await;
    (node, entry, created.unwrap().row.id)
}

async fn ask(node: &TestNode, entry: &EntryId) -> Result<String, Reason> {
    let to = Addressee { authority: "The prosecutor".into(), case: "1/26".into() };
    let new = NewDossier {
        entry: entry.clone(),
        to,
        intended_use: IntendedUse::Lead,
        with_sources: [].into(),
        leave_out: [].into(),
    };
    let asked = node.records.ask_dossier(&operator(), new).await.map_err(|error| error.reason())?;
    Ok(node.approvals.ask(asked).await.unwrap().approval.id)
}

async fn approve(node: &TestNode, id: &str) -> Result<(), Reason> {
    node.approve_with(id, SetDecision::default()).await.map(drop).map_err(|error| error.reason())
}

/// Returns the index.
async fn write(node: &TestNode, who: SpiffeId, id: &str, change: fn(&mut Enclosures)) -> Result<String, Reason> {
    let view = node.approvals.approval(&who, id).await.unwrap();
    let Action::Record(RecordAction::Dossier(selection)) = &view.action else { panic!("{view:?}") };
    let proof_size = node.agreed_list.consensus().read(|list| list.public_log().size());
    let mut enclosures = Enclosures { proof_sha256: Hex32([0; 32]), proof_size, material: [].into() };
    change(&mut enclosures);
    let files = node
        .records
        .export_dossier(&who, &view.approval, selection, &enclosures)
        .await
        .map_err(|error| error.reason())?;
    Ok(String::from_utf8(files["index.html"].clone()).unwrap())
}

#[tokio::test]
async fn only_a_cleared_person_approves_and_only_the_requester_writes_what_was_approved() {
    let (node, entry, _) = with_evidence().await;
    let people = br#"{"default":{"tier":"secret"},"people":{"junior":{"tier":"restricted"}}}"#;
    node.approve(node.policies.ask_people(&policy_officer(), people, None).await.unwrap()).await;
    let id = ask(&node, &entry).await.unwrap();
    let uncleared = node.approvals.decide(&person("approver", "junior"), &id, Decided::Yes(None)).await;
    assert_eq!(uncleared.unwrap_err().reason(), Reason::NotFound);
    assert_eq!(write(&node, operator(), &id, |_| ()).await, Err(Reason::NotApproved));
    approve(&node, &id).await.unwrap();
    assert_eq!(write(&node, person("operator", "other"), &id, |_| ()).await, Err(Reason::NotTheAuthor));
    assert_eq!(write(&node, operator(), &id, |it| it.proof_size -= 1).await, Err(Reason::NothingAgreed));
    assert_eq!(
        write(&node, operator(), &id, |it| it.material = [(1, ".wav".into())].into()).await,
        Err(Reason::FieldInvalid)
    );
    assert!(write(&node, operator(), &id, |_| ()).await.unwrap().contains("The tape"));
}

#[tokio::test]
async fn an_edit_ends_a_dossier_before_and_after_its_approval() {
    let (node, entry, tape) = with_evidence().await;
    let (approved, pending) = (ask(&node, &entry).await.unwrap(), ask(&node, &entry).await.unwrap());
    approve(&node, &approved).await.unwrap();
    let row = node.stored(tape).await;
    let edited = json!({ "title": "The tape", "marking": row.document.marking(), "material": "audio", "sha256": Hex32([7; 32]) }).to_string();
    node.records.update_record(&operator(), tape, row.version, edited.as_bytes()).await.unwrap();
    assert_eq!(approve(&node, &pending).await, Err(Reason::VersionChanged));
    assert_eq!(write(&node, operator(), &approved, |_| ()).await, Err(Reason::VersionChanged));
    let again = node.approvals.approval(&operator(), &ask(&node, &entry).await.unwrap()).await.unwrap();
    assert!(
        again.approval.summary.ends_with("0 exhibits, 0 with sources; 1 left out"),
        "the removed link shows: {again:?}"
    );
}

#[tokio::test]
async fn a_later_delisting_is_on_the_cover_and_an_annulment_ends_the_dossier() {
    for ground in [comity_core::list::Ground::MistakenIdentity, comity_core::list::Ground::Death] {
        let (node, entry, _) = with_evidence().await;
        let id = ask(&node, &entry).await.unwrap();
        approve(&node, &id).await.unwrap();
        let motion = json!({ "delist": { "entry": entry, "ground": ground } }).to_string();
        adopt(&node, node.ballots.ask_motion(&operator(), motion.as_bytes(), "Reasons.".into()).await.unwrap()).await;
        let expected = if ground.annuls() { Err(Reason::EntryOffTheList) } else { Ok(true) };
        assert_eq!(write(&node, operator(), &id, |_| ()).await.map(|index| index.contains("DELISTED")), expected);
        assert_eq!(ask(&node, &entry).await.err(), expected.err());
    }
}

#[tokio::test]
async fn a_restore_ends_approved_dossiers_and_keeps_a_recalled_exhibit_out_of_new_ones() {
    let (node, entry, exhibit) = with_evidence().await;
    let mut evidence: serde_json::Value =
        serde_json::from_slice(&node.stored(exhibit).await.document.to_json()).unwrap();
    evidence["links"] = json!([entry]);
    node.edit(exhibit, &evidence.to_string()).await;
    let before = ask(&node, &entry).await.unwrap();
    approve(&node, &before).await.unwrap();
    let backup = tempfile::tempdir().unwrap();
    let copy = |name: &str| {
        std::fs::copy(node.folder.path().join(name), backup.path().join(name)).unwrap();
    };
    ["store.db", "store.db-wal", "store.key"].into_iter().for_each(copy);
    node.edit(exhibit, &evidence.to_string()).await;
    node.approve(node.recalls.ask_recall(&operator(), exhibit, "At risk.".into()).await.unwrap()).await;
    copy("erasures");

    let node = TestNode::in_folder(backup, 2).await;
    assert_eq!(table(&node, node.draft().await.id, None).await, entry);
    assert_eq!(write(&node, operator(), &before, |_| ()).await, Err(Reason::RecordWithdrawn));
    let after = ask(&node, &entry).await.unwrap();
    approve(&node, &after).await.unwrap();
    assert!(!write(&node, operator(), &after, |_| ()).await.unwrap().contains("The tape"));

    let (lost, reason, signature) = Default::default();
    let loss =
        DeclaredLoss { incarnation: 2, lost, declared_by: operator(), approved_by: operator(), reason, signature };
    let record = AccessRecord::new(comity_system::now(), "this node", "declare loss");
    node.store.access_log().open_incarnation(AccessRecord { loss: Some(loss.into()), ..record }).await.unwrap();
    assert_eq!(write(&node, operator(), &after, |_| ()).await, Err(Reason::ApprovalExpired));
}
