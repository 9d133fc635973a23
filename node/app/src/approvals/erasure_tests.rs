//! What prevents the erasure of a record, and what is left of it afterwards.

use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue};
use comity_core::sharing::dossier::DossierChange;
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_names::NameSearch;
use serde_json::json;

use super::dossier_tests::{add, approve, ask, with_evidence, write};
use super::link_tests::{adopt, table};
use crate::test_node::{TestNode, operator, person, policy_officer, proposal};
use crate::{ItemQuery, ProposalToTable};

async fn obstacles(node: &TestNode, id: RecordId) -> Vec<ErasureObstacle> {
    let found = node.recalls.preview_erasure(&operator(), id).await.unwrap().obstacles;
    assert_eq!(refusal(node, id, "A mistake.").await, (!found.is_empty()).then_some(Reason::NotErasable));
    found
}

async fn refusal(node: &TestNode, id: RecordId, reason: &str) -> Option<Reason> {
    node.recalls.request_erasure(&operator(), id, reason.into(), [].into()).await.err().map(|error| error.reason())
}

#[tokio::test]
async fn a_proposal_is_kept_while_an_approval_or_its_ballot_needs_it() {
    let node = TestNode::new().await;
    let id = node.draft().await.id;
    for reason in [" ", "Ada Doe is somebody else."] {
        assert_eq!(refusal(&node, id, reason).await, Some(Reason::FieldInvalid));
    }
    let asked = node.ballots.requests.request_tabling(&operator(), id, None, None).await.unwrap();
    let approval = node.approvals.ask(asked).await.unwrap().approval.id;
    assert_eq!(obstacles(&node, id).await, [ErasureObstacle::WaitingApproval { approval: approval.clone() }]);
    approve(&node, &approval).await.unwrap();
    let ballot = node.records.reader.ballot_of(id).unwrap();
    assert_eq!(obstacles(&node, id).await, [ErasureObstacle::OpenBallot { ballot }]);
}

#[tokio::test]
async fn after_an_annulment_and_an_erasure_no_approval_or_item_has_the_name() {
    let (node, author) = (TestNode::with_rules(2).await, operator());
    let id = node.draft().await.id;
    let set = node
        .ballots
        .batches
        .request_tablings(&author, vec![ProposalToTable { id, expected: None, amends: None }])
        .await;
    let set = node.approvals.ask(set.unwrap().asked.unwrap()).await.unwrap().approval.id;
    node.approvals.withdraw(&author, &set).await.unwrap();
    let entry = table(&node, id, None).await;
    assert_eq!(obstacles(&node, id).await, [ErasureObstacle::ListedEntry { entry: entry.clone() }]);
    let motion = json!({ "delist": { "entry": entry, "ground": "mistaken_identity" } }).to_string();
    let annul =
        async |why: &str| node.ballots.requests.request_motion(&author, motion.as_bytes(), why.into()).await.unwrap();
    let naming = node.approvals.ask(annul("Not DOE.").await).await.unwrap().approval.id;
    node.approvals.withdraw(&author, &naming).await.unwrap();
    adopt(&node, annul("Somebody else.").await).await;
    node.erase(id).await;

    let query = ItemQuery { size: 10, ..ItemQuery::default() };
    let mut shown = format!("{:?}", node.approvals.approval_items(&author, &set, &query).await.unwrap());
    for view in node.approvals.approvals(&author, true, None, "", 100).await.unwrap().0 {
        let details = node.approvals.approval_details(&author, &view, 1).await.unwrap();
        shown = format!("{shown} {view:?} {details:?}");
    }
    assert!(shown.contains("A mistake.") && !shown.contains("DOE") && !shown.contains("A title"), "{shown}");
    let held = node.holdings(&author, NameSearch::new("Doe").unwrap()).await.unwrap();
    assert!(held.found.is_empty(), "{held:?}");
}

#[tokio::test]
async fn an_exhibit_is_recalled_first_and_its_authority_is_still_to_be_told() {
    let (node, entry, record) = with_evidence().await;
    let approval = ask(&node, &entry).await.unwrap();
    approve(&node, &approval).await.unwrap();
    write(&node, operator(), &approval, |_| ()).await.unwrap();
    let expected = [
        ErasureObstacle::EvidenceInUse { entry: Some(entry) },
        ErasureObstacle::WritableDossier { approval },
        ErasureObstacle::NotRecalled,
    ];
    assert_eq!(obstacles(&node, record).await, expected);
    node.approve(node.recalls.request_recall(&operator(), record, "Forged.".into()).await.unwrap()).await;
    node.erase(record).await;

    let remains = node.recalls.preview_erasure(&operator(), record).await.unwrap().remains;
    assert!(matches!(&remains[0], ErasureResidue::Dossier { to } if to.authority == "The prosecutor"), "{remains:?}");
    let dossiers = node.dossiers.dossiers(&operator(), &|_, _| true).await.unwrap();
    assert_eq!(dossiers[0].changes[0].change, DossierChange::ExhibitWithdrawn { exhibit: 1, record });

    let links = [&dossiers[0].selection.entry];
    let alibi = json!({ "title": "An alibi", "marking": { "tier": "official" }, "material": "audio", "links": links });
    let alibi =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, alibi.to_string().as_bytes(), None).await;
    let alibi = alibi.unwrap().id;
    let approval = dossiers[0].approval.clone();
    node.records.editor.withdraw_record(&operator(), alibi, None).await.unwrap();
    assert_eq!(obstacles(&node, alibi).await, [ErasureObstacle::UntoldAuthority { approval }]);
}

#[tokio::test]
async fn a_hidden_approval_is_not_named_and_still_prevents_the_erasure() {
    let (node, senior) = (TestNode::new().await, person("operator", "senior"));
    let people = br#"{"default":{"tier":"confidential"},"people":{"senior":{"tier":"secret"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    let (id, secret) = (node.draft().await.id, proposal("Hidden").replace("confidential", "secret"));
    let secret =
        node.records.editor.create_record(&senior, RecordKind::Proposal, secret.as_bytes(), None).await.unwrap();
    let asked = node
        .records
        .sharing
        .request_share(&senior, vec![(id, None), (secret.id, None)], vec![member("DE")], None)
        .await;
    let hidden = node.approvals.ask(asked.unwrap()).await.unwrap().approval.id;

    assert_eq!(obstacles(&node, id).await, []);
    let asked = node.recalls.request_erasure(&operator(), id, "A mistake.".into(), [].into()).await.unwrap();
    let erasure = node.approvals.ask(asked).await.unwrap().approval.id;
    let decided = format!("{:?}", node.approve_with(&erasure, Default::default()).await);
    assert!(decided.contains("was not erased") && !decided.contains(&hidden), "{decided}");
    assert_eq!(node.stored(id).await.document.title(), "A title");
}

#[tokio::test]
async fn a_hidden_dossier_is_named_neither_in_an_erasure_nor_in_a_recall() {
    let (node, entry, _) = with_evidence().await;
    let cutting =
        json!({ "title": "A cutting", "marking": { "tier": "official" }, "material": "audio", "links": [entry] });
    let cutting = cutting.to_string();
    let record = node
        .records
        .editor
        .create_record(&operator(), RecordKind::Evidence, cutting.as_bytes(), None)
        .await
        .unwrap()
        .id;
    approve(&node, &ask(&node, &entry).await.unwrap()).await.unwrap();
    let people = br#"{"default":{"tier":"confidential"},"people":{"junior":{"tier":"official"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    let shown = async |who: &SpiffeId| {
        let mut shown = vec![format!("{:?}", node.recalls.preview_erasure(who, record).await.unwrap())];
        shown.push(format!("{:?}", node.recalls.recalls_made(who, None, 10).await.unwrap()));
        for view in node.approvals.approvals(who, true, Some(&record.to_string()), "", 10).await.unwrap().0 {
            let details = node.approvals.approval_details(who, &view, 1).await.unwrap();
            shown.push(format!("{} {:?} {details:?}", view.approval.summary, view.approval.outcome));
        }
        shown.join(" ")
    };
    let junior = person("operator", "junior");
    let is_hidden = async || {
        let low = shown(&junior).await;
        let high = shown(&operator()).await;
        assert!(!low.contains("prosecutor") && high.contains("prosecutor"), "{low}\n{high}");
        low
    };

    assert!(!is_hidden().await.contains("NotRecalled"));
    node.records.editor.withdraw_record(&junior, record, None).await.unwrap();
    let asked = node.recalls.request_erasure(&junior, record, "A mistake.".into(), [].into()).await.unwrap();
    let early = node.approvals.ask(asked).await.unwrap();
    let cleared = node.approvals.approval(&operator(), &early.approval.id).await.unwrap();
    assert!(
        early.warnings.cautions.is_empty() && format!("{:?}", cleared.warnings.cautions).contains("recall it first")
    );
    assert!(early.banner().starts_with("OFFICIAL") && cleared.banner().starts_with("CONFIDENTIAL"));
    node.approvals.withdraw(&junior, &early.approval.id).await.unwrap();
    node.approve(node.recalls.request_recall(&operator(), record, "Forged.".into()).await.unwrap()).await;
    assert!(is_hidden().await.contains(&format!("recall {record} ")));
    node.erase(record).await;
    assert!(is_hidden().await.contains("is erased"));
}

#[tokio::test]
async fn a_proposal_whose_text_the_members_erased_can_go_and_its_evidence_stays() {
    let node = TestNode::with_rules(4).await;
    let author = operator();
    let first = node.draft().await.id;
    let entry = table(&node, first, None).await;
    let tape = json!({ "title": "A tape", "marking": { "tier": "official" }, "material": "audio", "links": [first] });
    let tape =
        node.records.editor.create_record(&author, RecordKind::Evidence, tape.to_string().as_bytes(), None).await;
    let tape = tape.unwrap().id;
    let second = node.draft().await.id;
    node.edit(second, &proposal("A title").replace("DOE, Ada", "ROE, Eve")).await;
    table(&node, second, Some(entry.clone())).await;
    let in_use = [ErasureObstacle::ListedEntry { entry: entry.clone() }];
    assert_eq!(obstacles(&node, first).await, in_use);

    let motion = json!({ "erase_texts": { "entry": entry, "count": 1 } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&author, motion.as_bytes(), "Why.".into()).await.unwrap()).await;
    node.erase(first).await;
    assert_eq!(obstacles(&node, second).await, in_use);
    assert_eq!(obstacles(&node, tape).await, [ErasureObstacle::EvidenceInUse { entry: Some(entry) }]);
    let held = node.holdings(&author, NameSearch::new("Eve Roe").unwrap()).await.unwrap();
    assert!(held.found.iter().any(|it| it.id == tape.to_string()), "{held:?}");
}

#[tokio::test]
async fn the_preview_names_evidence_under_a_delisted_entry_before_and_after_its_text_is_erased() {
    let node = TestNode::with_rules(4).await;
    let id = node.draft().await.id;
    let entry = table(&node, id, None).await;
    let tape = add(&node, &operator(), "official", json!([entry])).await;
    let delisting = json!({ "delist": { "entry": entry, "ground": "death" } });
    let erasure = json!({ "erase_texts": { "entry": entry, "count": 1 } });
    for motion in [delisting, erasure] {
        let asked =
            node.ballots.requests.request_motion(&operator(), motion.to_string().as_bytes(), "Why.".into()).await;
        adopt(&node, asked.unwrap()).await;
        let remains = node.recalls.preview_erasure(&operator(), id).await.unwrap().remains;
        assert!(remains.contains(&ErasureResidue::Record { record: tape }), "{remains:?}");
    }
}
