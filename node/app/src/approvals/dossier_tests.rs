//! Who may approve and write a dossier, what it omits, what ends it, and what changes after it.

use std::collections::BTreeMap;

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::audit::access::{AccessRecord, DeclaredLoss};
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::messages::task::Tick;
use comity_core::personal_data::erasure::ErasureObstacle;
use comity_core::records::document::IntendedUse;
use comity_core::sharing::dossier::{Addressee, DossierChange, WhyOmitted};
use comity_core::testing::member;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, RecordKind, SpiffeId, VersionId};
use serde_json::json;

use super::link_tests::{adopt, table};
use super::view::{ApproverDecision, BatchDecision};
use crate::ballots::undoing_tests::delist;
use crate::test_node::{TestNode, approver, operator, person, policy_officer};
use crate::{Enclosures, NewDossier, Origin};

pub(crate) async fn with_evidence() -> (TestNode, EntryId, RecordId) {
    let node = TestNode::with_rules(2).await;
    let proposal = node.draft().await.id;
    let entry = table(&node, proposal, None).await;
    let evidence = json!({ "title": "The tape", "marking": { "tier": "confidential" }, "material": "audio", "sha256": Hex32([7; 32]), "links": [proposal] });
    let created = node
        .records
        .editor
        .create_record(&operator(), RecordKind::Evidence, evidence.to_string().as_bytes(), None)
        .await;
    (node, entry, created.unwrap().id)
}

pub(crate) async fn ask(node: &TestNode, entry: &EntryId) -> Result<String, Reason> {
    ask_adding(node, entry, &[]).await
}

async fn ask_adding(node: &TestNode, entry: &EntryId, add: &[RecordId]) -> Result<String, Reason> {
    let to = Addressee { authority: "The prosecutor".into(), case: "1/26".into() };
    let new = NewDossier {
        entry: entry.clone(),
        to,
        intended_use: IntendedUse::Lead,
        with_sources: [].into(),
        add: add.iter().copied().collect(),
        leave_out: [].into(),
    };
    let asked = node.dossiers.request_dossier(&operator(), new).await.map_err(|error| error.reason())?;
    Ok(node.approvals.ask(asked).await.unwrap().approval.id)
}

pub(crate) async fn approve(node: &TestNode, id: &str) -> Result<(), Reason> {
    node.approve_with(id, BatchDecision::default()).await.map(drop).map_err(|error| error.reason())
}

/// Returns the index.
pub(crate) async fn write(
    node: &TestNode,
    who: SpiffeId,
    id: &str,
    change: fn(&mut Enclosures),
) -> Result<String, Reason> {
    let view = node.approvals.approval(&who, id).await.unwrap();
    let Action::Record(RecordAction::Dossier(selection)) = &view.action else { panic!("{view:?}") };
    let proof_size = node.agreed_list.consensus().read(|list| list.public_log().size());
    let mut enclosures = Enclosures { proof_sha256: Hex32([0; 32]), proof_size, material: [].into() };
    change(&mut enclosures);
    let files = node
        .dossiers
        .export_dossier(&who, &view.approval, selection, &enclosures)
        .await
        .map_err(|error| error.reason())?;
    Ok(String::from_utf8(files["index.html"].clone()).unwrap())
}

#[tokio::test]
async fn only_a_cleared_person_approves_and_only_the_requester_writes_what_was_approved() {
    let (node, entry, _) = with_evidence().await;
    let people = br#"{"default":{"tier":"secret"},"people":{"junior":{"tier":"restricted"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    let id = ask(&node, &entry).await.unwrap();
    let uncleared = node.approvals.decide(&person("approver", "junior"), &id, ApproverDecision::Yes(None)).await;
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

pub(crate) async fn exhibits_and_omissions(
    node: &TestNode,
    entry: &EntryId,
    add: &[RecordId],
) -> (Vec<RecordId>, Vec<(RecordId, WhyOmitted)>) {
    let view = node.approvals.approval(&operator(), &ask_adding(node, entry, add).await.unwrap()).await.unwrap();
    let Action::Record(RecordAction::Dossier(selection)) = &view.action else { panic!("{view:?}") };
    let omissions = node.dossiers.dossier_omissions(&operator(), &view.approval, selection).await.unwrap();
    let exhibits = selection.exhibits.iter().map(|exhibit| exhibit.record).collect();
    (exhibits, omissions.into_iter().map(|omitted| (omitted.id, omitted.why)).collect())
}

#[tokio::test]
async fn a_restricted_exhibit_stays_out_and_is_listed_unless_it_is_named() {
    let (node, entry, plain) = with_evidence().await;
    let create = async |kind, document: serde_json::Value| {
        node.records.editor.create_record(&operator(), kind, document.to_string().as_bytes(), None).await.unwrap().id
    };
    let tape = |marking, links| json!({"title": "A tape", "marking": marking, "material": "audio", "links": links});
    let orcon = json!({"tier": "official", "caveats": ["orcon"]});
    let attack =
        json!({"title": "An attack", "marking": orcon, "date": "2017-04-04", "place": "Tellban", "country": "SY"});
    let attack = create(RecordKind::Incident, attack).await;
    let on_attack = create(RecordKind::Evidence, tape(json!({"tier": "official"}), json!([entry, attack]))).await;
    let mut restricted = vec![attack];
    for marking in [orcon, json!({"tier": "official", "handling": "never"}), json!({"tier": "official"})] {
        restricted.push(create(RecordKind::Evidence, tape(marking, json!([entry]))).await);
    }
    let condition = comity_core::records::conditions::ConditionChange::Add("Ask the witness first.".into());
    node.records.notes.change_conditions(&operator(), restricted[3], condition).await.unwrap();

    let (exhibits, mut omitted) = exhibits_and_omissions(&node, &entry, &[]).await;
    assert_eq!(exhibits, [plain, on_attack]);
    omitted.sort_by_key(|(id, _)| *id);
    restricted.sort();
    assert_eq!(omitted, restricted.iter().map(|id| (*id, WhyOmitted::NotNamed)).collect::<Vec<_>>());
    let (exhibits, omitted) = exhibits_and_omissions(&node, &entry, &restricted).await;
    assert_eq!((exhibits.len(), omitted), (6, Vec::new()));
}

#[tokio::test]
async fn a_condition_after_the_approval_ends_a_dossier() {
    let (node, entry, tape) = with_evidence().await;
    let approved = ask(&node, &entry).await.unwrap();
    approve(&node, &approved).await.unwrap();
    let condition = comity_core::records::conditions::ConditionChange::Add("Never to a prosecutor.".into());
    node.records.notes.change_conditions(&operator(), tape, condition).await.unwrap();
    assert_eq!(write(&node, operator(), &approved, |_| ()).await, Err(Reason::ApprovalExpired));
}

#[tokio::test]
async fn an_edit_ends_a_dossier_before_and_after_its_approval() {
    let (node, entry, tape) = with_evidence().await;
    let (approved, pending) = (ask(&node, &entry).await.unwrap(), ask(&node, &entry).await.unwrap());
    approve(&node, &approved).await.unwrap();
    let row = node.stored(tape).await;
    let edited = json!({ "title": "The tape", "marking": row.document.marking(), "material": "audio", "sha256": Hex32([7; 32]) }).to_string();
    node.records
        .editor
        .update_record(&operator(), tape, row.version, edited.as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();
    assert_eq!(approve(&node, &pending).await, Err(Reason::VersionChanged));
    assert_eq!(write(&node, operator(), &approved, |_| ()).await, Err(Reason::VersionChanged));
    let again = node.approvals.approval(&operator(), &ask(&node, &entry).await.unwrap()).await.unwrap();
    assert!(
        again.approval.summary.contains("0 exhibits, 0 with sources; 1 left out"),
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
        adopt(
            &node,
            node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Reasons.".into()).await.unwrap(),
        )
        .await;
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
    node.approve(node.recalls.request_recall(&operator(), exhibit, "At risk.".into()).await.unwrap()).await;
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

pub(super) async fn add(node: &TestNode, who: &SpiffeId, tier: &str, links: serde_json::Value) -> RecordId {
    let marking = json!({ "tier": tier });
    let evidence =
        json!({ "title": "Radar", "marking": marking, "material": "audio", "sha256": Hex32([8; 32]), "links": links });
    let created =
        node.records.editor.create_record(who, RecordKind::Evidence, evidence.to_string().as_bytes(), None).await;
    created.unwrap().id
}

async fn omitted(node: &TestNode, who: &SpiffeId, id: &str) -> BTreeMap<RecordId, WhyOmitted> {
    let view = node.approvals.approval(who, id).await.unwrap();
    let Action::Record(RecordAction::Dossier(selection)) = &view.action else { panic!("{view:?}") };
    let found = node.dossiers.dossier_omissions(who, &view.approval, selection).await.unwrap();
    found.into_iter().map(|it| (it.id, it.why)).collect()
}

async fn lower_clearance(node: &TestNode) {
    let people =
        json!({ "default": { "tier": "secret" }, "people": { operator().name(): { "tier": "confidential" } } });
    node.approve(
        node.policies.request_table_of_people(&policy_officer(), people.to_string().as_bytes(), None).await.unwrap(),
    )
    .await;
}

#[tokio::test]
async fn evidence_on_the_attack_is_named_to_whoever_is_cleared_for_it_and_can_be_added() {
    let ((node, entry, _), senior) = (with_evidence().await, person("operator", "senior"));
    lower_clearance(&node).await;
    let attack = br#"{"title":"Tellban","marking":{"tier":"official"},"date":"2015","place":"Tellban"}"#;
    let attack = node.records.editor.create_record(&senior, RecordKind::Incident, attack, None).await.unwrap().id;
    add(&node, &senior, "official", json!([entry, attack])).await;
    let radar = add(&node, &senior, "official", json!([attack])).await;
    let alibi = add(&node, &senior, "secret", json!([entry])).await;
    let id = ask(&node, &entry).await.unwrap();
    let retraction = add(&node, &senior, "official", json!([entry])).await;
    let mut expected = BTreeMap::from([(radar, WhyOmitted::OnIncident), (retraction, WhyOmitted::Later)]);
    assert_eq!(omitted(&node, &operator(), &id).await, expected);
    expected.insert(alibi, WhyOmitted::NotSeen);
    assert_eq!(omitted(&node, &approver(), &id).await, expected);

    assert_eq!(ask_adding(&node, &entry, &[alibi]).await, Err(Reason::FieldInvalid));
    assert!(omitted(&node, &operator(), &ask_adding(&node, &entry, &[radar]).await.unwrap()).await.is_empty());
    let unlinked =
        json!({ "title": "Radar", "marking": { "tier": "official" }, "material": "audio", "sha256": Hex32([8; 32]) });
    node.edit(radar, &unlinked.to_string()).await;
    assert_eq!(omitted(&node, &approver(), &id).await[&radar], WhyOmitted::Unlinked);
    let again = ask(&node, &entry).await.unwrap();
    assert_eq!(omitted(&node, &operator(), &again).await, [(radar, WhyOmitted::Unlinked)].into());
}

#[tokio::test]
async fn each_change_after_the_writing_is_a_task_until_somebody_who_sees_it_ticks_it_off() {
    let ((node, entry, tape), senior) = (with_evidence().await, person("operator", "senior"));
    lower_clearance(&node).await;
    let (written, unwritten) = (ask(&node, &entry).await.unwrap(), ask(&node, &entry).await.unwrap());
    approve(&node, &written).await.unwrap();
    approve(&node, &unwritten).await.unwrap();
    table(&node, node.draft().await.id, Some(entry.clone())).await;
    write(&node, operator(), &written, |_| ()).await.unwrap();
    let open = async |who: &SpiffeId| {
        let changes = node.dossiers.dossiers(who, &|_, _| true).await.unwrap().into_iter().flat_map(|it| it.changes);
        changes.filter(|it| it.told.is_none()).map(|it| (it.task, it.change)).unzip::<_, _, Vec<_>, Vec<_>>()
    };
    assert_eq!(open(&senior).await.1, []);

    let record = add(&node, &senior, "secret", json!([entry])).await;
    node.records.editor.withdraw_record(&operator(), tape, None).await.unwrap();
    let (tasks, changes) = open(&operator()).await;
    assert_eq!(changes, [DossierChange::ExhibitWithdrawn { exhibit: 1, record: tape }]);
    let hidden = open(&senior).await.0.into_iter().collect();
    let refused = node.tasks.tick(&operator(), Tick::AuthorityTold, hidden, false).await;
    assert_eq!(refused.unwrap_err().reason(), Reason::NotFound);
    node.tasks.tick(&operator(), Tick::AuthorityTold, tasks.into_iter().collect(), false).await.unwrap();
    let motion = json!({ "delist": { "entry": entry, "ground": "mistaken_identity" } }).to_string();
    adopt(
        &node,
        node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Reasons.".into()).await.unwrap(),
    )
    .await;
    assert_eq!(open(&senior).await.1, [DossierChange::Annulled { entry }, DossierChange::NewEvidence { record }]);
    node.tasks.tick(&senior, Tick::AuthorityTold, open(&senior).await.0.into_iter().collect(), false).await.unwrap();
    node.records.editor.withdraw_record(&senior, record, None).await.unwrap();
    assert_eq!(open(&senior).await.1, [DossierChange::NewEvidence { record }]);
    node.approve(node.recalls.request_recall(&operator(), tape, "Forged.".into()).await.unwrap()).await;
    assert_eq!(open(&operator()).await.1, [DossierChange::ExhibitRecalled { exhibit: 1, record: tape }]);
    let obstacles = node.recalls.preview_erasure(&operator(), tape).await.unwrap().obstacles;
    assert!(matches!(obstacles[..], [ErasureObstacle::UntoldAuthority { .. }]), "{obstacles:?}");
}

#[tokio::test]
async fn a_partners_link_to_a_hidden_record_changes_nothing_for_the_reader_of_its_evidence() {
    let ((node, entry, _), senior) = (with_evidence().await, person("operator", "senior"));
    lower_clearance(&node).await;
    let [evidence, attack] =
        [RecordKind::Evidence, RecordKind::Incident].map(|it| RecordId::new(member("DE"), it, [1; 10]));
    let marking = |tier| json!({ "tier": tier, "releasable_to": ["FR"] });
    let receive = async |links| {
        let document = json!({ "title": "Radar", "marking": marking("official"), "material": "audio", "links": links });
        node.receive_version(evidence, VersionId::new([1; 16]), Some(&document.to_string())).await;
        let shown = node.records.reader.record(&operator(), evidence).await.unwrap();
        let Origin::Received(copy) = &shown.origin else { panic!("{shown:?}") };
        (copy.received, format!("{:?}", shown.views()))
    };
    assert_eq!(receive(json!([])).await, receive(json!([attack])).await);

    let before = receive(json!([entry])).await;
    let id = ask(&node, &entry).await.unwrap();
    approve(&node, &id).await.unwrap();
    write(&node, operator(), &id, |_| ()).await.unwrap();
    let incident = json!({ "title": "Tellban", "marking": marking("secret"), "date": "2015", "place": "Tellban" });
    node.receive(attack, Some(&incident.to_string())).await;
    assert_eq!(receive(json!([entry, attack])).await, before);
    for (reader, changes) in [(operator(), 0), (senior, 1)] {
        assert_eq!(node.dossiers.dossiers(&reader, &|_, _| true).await.unwrap()[0].changes.len(), changes);
    }
}

#[tokio::test]
async fn the_recall_of_an_exhibit_takes_a_marking_that_was_raised_after_its_request() {
    let (node, entry, tape) = with_evidence().await;
    approve(&node, &ask(&node, &entry).await.unwrap()).await.unwrap();
    let asked = node.recalls.request_recall(&operator(), tape, "A mistake.".into()).await.unwrap();
    let raised =
        json!({ "title": "The tape", "marking": { "tier": "secret" }, "material": "audio", "sha256": Hex32([7; 32]) });
    node.edit(tape, &raised.to_string()).await;
    node.approve(asked).await;
    lower_clearance(&node).await;
    let recall = node.recalls.recall_status(&approver(), tape).await.unwrap().recall.recall;
    assert_eq!(node.records.reader.record(&operator(), recall).await.unwrap_err().reason(), Reason::NotFound);
}

#[tokio::test]
async fn an_authority_that_heard_of_a_partners_evidence_is_told_whenever_it_goes_or_comes_back() {
    let (node, entry, _) = with_evidence().await;
    let id = ask(&node, &entry).await.unwrap();
    approve(&node, &id).await.unwrap();
    write(&node, operator(), &id, |_| ()).await.unwrap();
    let record = RecordId::new(member("DE"), RecordKind::Evidence, [1; 10]);
    let marking = json!({ "tier": "official", "releasable_to": ["FR"] });
    let alibi = json!({ "title": "Alibi", "marking": marking, "material": "audio", "links": [entry] });
    let comes = (Some(alibi.to_string()), DossierChange::NewEvidence { record });
    let goes = (None, DossierChange::EvidenceGone { record });
    for (document, expected) in [&comes, &goes, &comes, &goes] {
        node.receive_version(record, VersionId::new([1; 16]), document.as_deref()).await;
        let found = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap().remove(0).changes.remove(0);
        assert_eq!(found.change, *expected);
        assert!(found.told.is_none());
        node.tasks.tick(&operator(), Tick::AuthorityTold, [found.task].into(), false).await.unwrap();
    }

    let recall = RecordId::new(member("DE"), RecordKind::Recall, [2; 10]);
    node.recalls.answer(member("DE"), recall, record, Vec::new(), None).await.unwrap();
    let changes = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap().remove(0).changes;
    let untold = changes.into_iter().filter(|view| view.told.is_none()).map(|view| view.change);
    assert_eq!(Vec::from_iter(untold), [DossierChange::EvidenceRecalled { record }]);
}

#[tokio::test]
async fn an_authority_that_heard_of_a_relisting_is_told_of_its_end_whichever_text_is_erased() {
    for ground in ["mistaken_identity", "death"] {
        let node = TestNode::with_rules(4).await;
        let entry = table(&node, node.draft().await.id, None).await;
        add(&node, &operator(), "official", json!([entry])).await;
        delist(&node, &entry, "criteria_no_longer_met").await;
        let id = ask(&node, &entry).await.unwrap();
        approve(&node, &id).await.unwrap();
        write(&node, operator(), &id, |_| ()).await.unwrap();
        let last_change =
            async || node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap().remove(0).changes.pop().unwrap();

        let again = table(&node, node.draft().await.id, None).await;
        let relisting = last_change().await;
        assert_eq!(relisting.change, DossierChange::ListedAgain { entry: again.clone() });
        node.tasks.tick(&operator(), Tick::AuthorityTold, [relisting.task].into(), false).await.unwrap();
        let erasure = json!({ "erase_texts": { "entry": entry, "count": 1 } }).to_string();
        adopt(
            &node,
            node.ballots.requests.request_motion(&operator(), erasure.as_bytes(), "Why.".into()).await.unwrap(),
        )
        .await;
        delist(&node, &again, ground).await;
        let end = last_change().await;
        let (DossierChange::Annulled { entry } | DossierChange::Delisted { entry, .. }) = &end.change else {
            panic!("{end:?}")
        };
        assert_eq!(*entry, again);
        assert!(end.told.is_none());
    }
}

#[tokio::test]
async fn an_untold_relisting_outlasts_the_texts_that_show_it() {
    for lost in ["nothing", "the former text", "the new text", "all, by an annulment"] {
        let node = TestNode::with_rules(4).await;
        let entry = table(&node, node.draft().await.id, None).await;
        add(&node, &operator(), "official", json!([entry])).await;
        delist(&node, &entry, "criteria_no_longer_met").await;
        let id = ask(&node, &entry).await.unwrap();
        approve(&node, &id).await.unwrap();
        write(&node, operator(), &id, |_| ()).await.unwrap();
        let under_alias = node.draft().await.id;
        node.edit(under_alias, &crate::test_node::proposal("Another").replace("DOE, Ada", "Umm Qarnas")).await;
        let again = table(&node, under_alias, None).await;
        table(&node, node.draft().await.id, Some(again.clone())).await;

        let consensus = node.agreed_list.consensus();
        let erase_first_text = async |entry: &EntryId| {
            let erasure = json!({ "erase_texts": { "entry": entry, "count": 1 } }).to_string();
            adopt(
                &node,
                node.ballots.requests.request_motion(&operator(), erasure.as_bytes(), "Why.".into()).await.unwrap(),
            )
            .await;
            let text = consensus.read(|list| list.entry_texts(entry).digests[0]);
            node.agreed_list.erase_earlier_text(text).await.unwrap();
        };
        match lost {
            "nothing" => {}
            "the former text" => erase_first_text(&entry).await,
            "the new text" => erase_first_text(&again).await,
            _ => {
                delist(&node, &entry, "court_annulment").await;
                node.approvals.after_annulments(&mut consensus.take_annulled().await).await.unwrap();
            }
        }
        let changes = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap().remove(0).changes;
        assert_eq!(changes[0].change, DossierChange::ListedAgain { entry: again }, "{lost}");
    }
}

#[tokio::test]
async fn an_exhibit_that_is_erased_with_others_waits_until_the_authority_is_told() {
    let (node, entry, tape) = with_evidence().await;
    let id = ask(&node, &entry).await.unwrap();
    approve(&node, &id).await.unwrap();
    write(&node, operator(), &id, |_| ()).await.unwrap();
    delist(&node, &entry, "criteria_no_longer_met").await;

    node.approve(node.recalls.request_erasures(&operator(), &[tape].into(), "Her request.".into()).await.unwrap())
        .await;
    node.recalls.continue_erasures().await.unwrap();
    assert!(!node.store.eraser().is_erased(tape).await.unwrap());

    let dossiers = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap();
    let tasks = dossiers.into_iter().flat_map(|dossier| dossier.changes).map(|change| change.task);
    node.tasks.tick(&operator(), Tick::AuthorityTold, tasks.collect(), false).await.unwrap();
    node.recalls.continue_erasures().await.unwrap();
    assert!(node.store.eraser().is_erased(tape).await.unwrap());
}
