use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::records::conditions::ConditionChange;
use comity_core::testing::{member, proposal_id};
use comity_core::{RecordKind, Tier};
use serde_json::json;

use super::*;
use crate::approvals::link_tests::{adopt, table};
use crate::test_node::{TestNode, operator, person, policy_officer, proposal};

async fn search(node: &TestNode, who: &SpiffeId, name: &str) -> PersonalDataHits {
    node.holdings(who, NameSearch::new(name).unwrap()).await.unwrap()
}

/// The place and the fields of each holding.
async fn found(node: &TestNode, who: &SpiffeId, name: &str) -> Vec<String> {
    let line = |it: PersonalDataHit| format!("{} {}", it.place, Vec::from_iter(it.fields).join(" "));
    search(node, who, name).await.found.into_iter().map(line).collect()
}

#[tokio::test]
async fn a_name_is_found_after_an_amendment_has_removed_it_and_after_a_delisting() {
    let (node, who) = (TestNode::with_rules(2).await, operator());
    let id = node.draft().await.id;
    node.edit(id, &proposal("A title").replace("The case.", "Deputy of Anna Orlo.")).await;
    node.receive(proposal_id(member("DE"), 1), Some(&proposal("ORLO, Ana").replace("CA", "FR").replace("DE", "CA")))
        .await;
    let entry = table(&node, id, None).await;
    let records = ["own-record statement_of_case", "partner-copy title"];
    assert_eq!(found(&node, &who, "Анна Орло").await, [&records[..], &["entry statement_of_case"]].concat());

    table(&node, node.draft().await.id, Some(entry.clone())).await;
    let motion = json!({ "delist": { "entry": entry, "ground": "death" } }).to_string();
    adopt(
        &node,
        node.ballots.requests.request_motion(&who, motion.as_bytes(), "Says Anna Orlo.".into()).await.unwrap(),
    )
    .await;
    assert_eq!(
        found(&node, &who, "Anna Orlo").await,
        [&records[..], &["entry earlier_version statement", "approval request"]].concat()
    );
    assert_eq!(search(&node, &who, "Anna Orlo").await.found[2].ended, Some(Ended::Delisted));
}

#[tokio::test]
async fn what_is_above_a_clearance_is_neither_found_nor_counted_even_after_a_downgrade() {
    let (node, senior) = (TestNode::new().await, person("operator", "senior"));
    let people = br#"{"default":{"tier":"confidential"},"people":{"senior":{"tier":"secret"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    let tape = |title, tier| json!({ "title": title, "marking": { "tier": tier }, "material": "audio" }).to_string();
    let (secret, lower) = (tape("Anna Orlo speaks", "secret"), tape("A tape", "restricted"));
    let row = node.records.editor.create_record(&senior, RecordKind::Evidence, secret.as_bytes(), None).await.unwrap();
    node.records.notes.change_conditions(&senior, row.id, ConditionChange::Add("Ask Anna Orlo.".into())).await.unwrap();
    let hidden = search(&node, &operator(), "Anna Orlo").await;
    assert_eq!((hidden.found.len(), &hidden.searched[0]), (0, &Searched::OwnRecords { count: 0 }));
    let work = async |who: &SpiffeId| node.named_work(who, NameSearch::new("Orlo").unwrap()).await.unwrap().found.len();
    assert_eq!([work(&operator()).await, work(&senior).await], [0, 1]);

    node.records
        .editor
        .update_record(&senior, row.id, row.version, lower.as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();
    assert_eq!(found(&node, &operator(), "tape").await, ["own-record title"]);
    assert_eq!(found(&node, &operator(), "Anna Orlo").await, [""; 0]);
    assert_eq!(found(&node, &senior, "Anna Orlo").await, ["own-record conditions earlier_version"]);
    assert_eq!(search(&node, &senior, "Anna Orlo").await.found.remove(0).marking.unwrap().tier, Tier::Secret);
}

#[tokio::test]
async fn a_record_under_the_entry_of_a_subject_is_found_but_not_for_a_name_in_its_prose() {
    let node = TestNode::with_rules(2).await;
    let who = operator();
    let id = node.draft().await.id;
    node.edit(id, &proposal("A title").replace("The case.", "Deputy of Anna Orlo.")).await;
    let entry = table(&node, id, None).await;
    let file =
        json!({ "title": "A medical file", "marking": { "tier": "official" }, "material": "audio", "links": [entry] });
    let file =
        node.records.editor.create_record(&who, RecordKind::Evidence, file.to_string().as_bytes(), None).await.unwrap();
    let has_file = async |name| found(&node, &who, name).await.contains(&"own-record filed_under".to_owned());
    assert!(has_file("Ada Doe").await && !has_file("Anna Orlo").await);

    let motion = json!({ "delist": { "entry": entry, "ground": "mistaken_identity" } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&who, motion.as_bytes(), "A namesake.".into()).await.unwrap())
        .await;
    assert!(has_file("Ada Doe").await);
    let remains = node.approvals.preview_erasure(&who, id).await.unwrap().remains;
    assert!(remains.contains(&ErasureResidue::Record { record: file.id }), "{remains:?}");
}

#[tokio::test]
async fn whatever_mentions_the_number_is_found_by_the_name_and_remains_after_an_erasure() {
    let node = TestNode::with_rules(2).await;
    let who = operator();
    let id = node.draft().await.id;
    let entry = table(&node, id, None).await;
    let note = json!({ "title": "A note", "marking": { "tier": "official" }, "material": "audio",
        "description": format!("The doctor of {}.", entry.to_string().to_lowercase()) });
    let note =
        node.records.editor.create_record(&who, RecordKind::Evidence, note.to_string().as_bytes(), None).await.unwrap();
    let review = node.ballots.requests.request_review(&who, entry.clone()).await.unwrap();
    let review = node.approvals.ask(review).await.unwrap().approval.id;
    let ids: Vec<String> = search(&node, &who, "Ada Doe").await.found.into_iter().map(|it| it.id).collect();
    assert!(ids.contains(&note.id.to_string()), "{ids:?}");
    assert!(ids.contains(&review), "{ids:?}");

    let remainders = [ErasureResidue::Record { record: note.id }, ErasureResidue::Approval { approval: review }];
    let remaining = async || {
        let remains = node.approvals.preview_erasure(&who, id).await.unwrap().remains;
        remainders.iter().filter(|it| remains.contains(it)).count()
    };
    assert_eq!(remaining().await, 0, "the name of the listed entry still finds them");
    let motion = json!({ "delist": { "entry": entry, "ground": "death" } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&who, motion.as_bytes(), "Died.".into()).await.unwrap()).await;
    assert_eq!(remaining().await, 2);
    let together = node.approvals.preview_erasures(&who, &[id, note.id].into()).await.unwrap().remains;
    assert!(together.contains(&remainders[1]), "{together:?}");
}

#[tokio::test]
async fn a_closed_copy_and_an_approval_are_found_only_within_the_clearance_and_without_a_title() {
    let node = TestNode::new().await;
    let senior = person("operator", "senior");
    let people = json!({
        "default": { "tier": "confidential" }, "people": { "desk-1": { "tier": "official" } },
    });
    node.approve(
        node.policies.request_table_of_people(&policy_officer(), people.to_string().as_bytes(), None).await.unwrap(),
    )
    .await;
    let before = search(&node, &operator(), "Anna Orlo").await.searched;
    let copy = proposal_id(member("DE"), 1);
    node.receive(copy, Some(&proposal("ORLO, Anna").replace("CA", "FR").replace("DE", "CA"))).await;
    node.approve(node.recalls.request_retention(&senior, copy, Some("Anna Orlo sues.".into())).await.unwrap()).await;
    let marking = json!({ "tier": "confidential" });
    let file = json!({ "title": "A bank file", "marking": marking, "material": "audio", "links": [copy] });
    node.records.editor.create_record(&senior, RecordKind::Evidence, file.to_string().as_bytes(), None).await.unwrap();
    node.receive(copy, None).await;

    assert_eq!(
        found(&node, &senior, "Ada Doe").await,
        ["own-record filed_under", "partner-copy retained_copy", "approval filed_under"]
    );
    assert_eq!(found(&node, &senior, "Anna Orlo").await, ["partner-copy retained_copy", "approval request"]);
    for holding in search(&node, &senior, "Anna Orlo").await.found {
        assert_eq!(holding.title.to_string(), "");
        assert_eq!(holding.marking.unwrap().tier, Tier::Confidential);
    }
    assert_eq!(found(&node, &operator(), "Anna Orlo").await, [""; 0]);
    assert_eq!(search(&node, &operator(), "Anna Orlo").await.searched, before);
}

#[tokio::test]
async fn either_name_or_number_of_a_merger_finds_the_whole_case_and_so_does_an_erasure() {
    let node = TestNode::with_rules(2).await;
    let who = operator();
    let first = node.draft().await.id;
    let second = node.draft().await.id;
    node.edit(second, &proposal("Another").replace("DOE, Ada", "ORLO, Anna")).await;
    let stays = table(&node, first, None).await;
    let goes = table(&node, second, None).await;
    let motion = json!({ "merge": { "entry": goes, "into": stays } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&who, motion.as_bytes(), "One person.".into()).await.unwrap())
        .await;
    let renamed = proposal("An amendment").replace("DOE, Ada", "VERIK, Tolan");
    let drafted = node.records.editor.create_amendment(&who, renamed.as_bytes(), None, &stays).await.unwrap().id;
    let file = json!({ "title": "A file", "marking": { "tier": "official" }, "material": "audio", "links": [drafted] });
    let file =
        node.records.editor.create_record(&who, RecordKind::Evidence, file.to_string().as_bytes(), None).await.unwrap();
    for name in ["Ada Doe", "Anna Orlo", &stays.to_string(), &goes.to_string().to_lowercase()] {
        let ids: Vec<String> = search(&node, &who, name).await.found.into_iter().map(|it| it.id).collect();
        for id in [stays.to_string(), goes.to_string(), first.to_string(), second.to_string(), drafted.to_string()] {
            assert!(ids.contains(&id), "{name} does not find {id}: {ids:?}");
        }
    }

    let motion = json!({ "delist": { "entry": stays, "ground": "mistaken_identity" } }).to_string();
    adopt(&node, node.ballots.requests.request_motion(&who, motion.as_bytes(), "A namesake.".into()).await.unwrap())
        .await;
    let remains = node.approvals.preview_erasure(&who, first).await.unwrap().remains;
    for record in [second, drafted, file.id] {
        assert!(remains.contains(&ErasureResidue::Record { record }), "{record}: {remains:?}");
    }
}
