//! The agreed list follows the corrections and removals of its sources.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::official::designation::Unread;
use comity_core::official::gaps::{Gap, GapKind, GivenParts, Remedy};
use comity_core::official::same_subject::Decision;
use comity_core::subjects::subject::SourceRecord;
use comity_core::testing::member;
use comity_core::{Marking, RecordKind, Tier};
use comity_store::official::ListSettings;
use serde_json::{Value, json};

use crate::approvals::link_tests::{adopt, merge, table};
use crate::approvals::view::ApprovalView;
use crate::official_lists::ImportOptions;
use crate::official_lists::drafted::{DraftedItem, GapDrafts};
use crate::official_lists::gap_drafts::GapDraftOptions;
use crate::official_lists::gaps::GapFilter;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, operator, proposal};

const OFSI: &str = "uk-ofsi-conlist";
const SUCCESSOR: &str = "uk-sanctions-list";

/// Tolan Verik as record 7 of these lists, with `changes`.
fn subject(lists: &[&str], changes: &Value) -> Value {
    let mut subject = json!({
        "kind": "person", "names": [{"full": "VERIK, Tolan", "kind": "primary"}], "birth_dates": ["1961-03-14"],
        "programmes": [{"authority": "A", "code": "SYRIA"}],
        "source_records": Vec::from_iter(lists.iter().map(|list| json!({"list": list, "id": "7"}))),
    });
    subject.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    subject
}

/// Imports a list of this member that has somebody else, and Verik with these changes if there are any.
async fn import(node: &TestNode, list: &str, changes: Option<Value>) {
    import_part(node, list, changes, None).await;
}

async fn import_part(node: &TestNode, list: &str, changes: Option<Value>, unread: Option<Unread>) {
    let names = json!([{"full": "OTHER, Ann", "kind": "primary"}]);
    let other = json!({"kind": "person", "names": names, "source_records": [{"list": list, "id": "8"}]});
    let document = |subject: Value| json!({"record": subject["source_records"][0], "subject": subject}).to_string();
    let subjects = changes.map(|changes| subject(&[list], &changes)).into_iter().chain([other]);
    let documents = Vec::from_iter(subjects.map(document).map(String::into_bytes));
    let (list, member) = (list.parse().unwrap(), Some(member("FR")));
    let options = ImportOptions { list, member, programmes: Vec::new(), anyway: true, has_only_official_columns: true };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&documents).await.unwrap();
    import.finish(documents.len() as u64, None, Default::default(), unread).await.unwrap();
}

/// A node whose entry names these lists, of which the first is imported and has given it a measure.
async fn listed(lists: &[&str]) -> (TestNode, EntryId) {
    let node = TestNode::with_rules(3).await;
    import(&node, lists[0], Some(json!({}))).await;
    let entry = list_subject(&node, subject(lists, &json!({}))).await;
    let together = GapDraftOptions::Together { marking: None, given: given("Order 1", "2020") };
    approve(&node, drafted(&node, &[], together).await.approval).await;
    (node, entry)
}

async fn list_subject(node: &TestNode, subject: Value) -> EntryId {
    let mut document: Value = serde_json::from_str(&proposal("A title")).unwrap();
    document["subject"] = subject;
    let document = document.to_string();
    let draft = node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await;
    table(node, draft.unwrap().id, None).await
}

fn given(act: &str, from: &str) -> GivenParts {
    let imposes = vec!["asset_freeze".parse().unwrap()];
    GivenParts { legal_act: Some(act.to_owned()), from: from.parse().ok(), imposes, overwrite: false }
}

pub(super) async fn drafted(node: &TestNode, kinds: &[GapKind], drafting: GapDraftOptions) -> GapDrafts {
    let filter = GapFilter { kinds: kinds.iter().copied().collect(), ..GapFilter::default() };
    node.official_lists.draft_gaps(&operator().into(), &filter, &drafting).await.unwrap()
}

pub(super) async fn approve(node: &TestNode, view: Option<ApprovalView>) {
    node.approve_with(&view.unwrap().approval.id, Default::default()).await.unwrap();
}

/// The gaps of entries.
pub(super) async fn gaps(node: &TestNode) -> Vec<Gap> {
    let report = node.official_lists.gaps(&operator(), &GapFilter::default()).await.unwrap();
    report.gaps.into_iter().map(|(gap, _)| gap).filter(|gap| gap.entry.is_some()).collect()
}

async fn told(node: &TestNode, kind: GapKind) -> Vec<(String, Option<Remedy>)> {
    gaps(node).await.into_iter().filter(|gap| gap.kind == kind).map(|gap| (gap.what, gap.remedy)).collect()
}

#[tokio::test]
async fn a_corrected_detail_is_replaced_once_every_source_is_known_to_lack_it() {
    let (node, entry) = listed(&["us", "au"]).await;
    let names = json!([{"full": "VERIK, Tolane", "kind": "primary"}]);
    let official = || GapDraftOptions::Singly(Marking::originator_only(Tier::Official));
    import(&node, "us", Some(json!({"birth_dates": ["1958-11-22"]}))).await;
    let what = |more| vec![(format!("birth date: 1961-03-14, withdrawn by us:7; {more}"), None)];
    assert_eq!(told(&node, GapKind::WithdrawnDetail).await, what("this node lacks au:7"));
    assert!(drafted(&node, &[GapKind::WithdrawnDetail], official()).await.drafts.is_empty());
    import(&node, "au", Some(json!({}))).await;
    assert_eq!(told(&node, GapKind::WithdrawnDetail).await, []);

    for list in ["us", "au"] {
        import(&node, list, Some(json!({"birth_dates": ["1958-11-22"], "names": names}))).await;
    }
    let made = drafted(&node, &[GapKind::WithdrawnDetail], official()).await;
    let DraftedItem::Proposal(id) = made.drafts[0].what else { panic!("{made:?}") };
    let asked = node.ballots.requests.request_tabling(&operator(), id, None, Some(entry)).await.unwrap();
    let cautions = node.ballots.cautions.cautions(&operator(), &asked.action.commands()[0]).await.unwrap();
    let [CautionCode::Removes { removed, .. }] = cautions.as_slice() else { panic!("{cautions:?}") };
    assert!(removed.len() == 2 && removed.contains(&"1961-03-14".to_owned()), "{removed:?}");
    adopt(&node, asked).await;
    assert_eq!(gaps(&node).await, []);
    let subjects = node.official_lists.subjects().await.unwrap();
    let subject = &subjects.entries[0].whole_text.as_ref().unwrap().subject;
    assert_eq!((subject.primary_name(), json!(subject.birth_dates)), ("VERIK, Tolane", json!(["1958-11-22"])));
}

#[tokio::test]
async fn a_withdrawn_detail_that_only_a_merged_entry_has_is_a_gap() {
    let (node, duplicate) = listed(&["us"]).await;
    let stays = table(&node, node.draft().await.id, None).await;
    merge(&node, &duplicate, &stays).await;
    import(&node, "us", Some(json!({"birth_dates": ["1958-11-22"]}))).await;
    let told = told(&node, GapKind::WithdrawnDetail).await;
    let [(what, None)] = told.as_slice() else { panic!("{told:?}") };
    assert!(what.starts_with("birth date: 1961-03-14, withdrawn by us:7; a merged entry supplies it"), "{what}");
}

#[tokio::test]
async fn new_remarks_and_links_are_reported_and_a_removed_record_keeps_only_its_withdrawals() {
    let (node, _) = listed(&["us"]).await;
    let links = json!([{"relation": "linked_to", "name": "Dalmari Trading"}]);
    import(&node, "us", Some(json!({"notes": ["Deceased."], "links": links, "birth_dates": []}))).await;
    let new = [("link: linked to Dalmari Trading", None), ("remark: Deceased.", Some(Remedy::ReadFirst))];
    let new = new.map(|(what, remedy)| (what.to_owned(), remedy));
    assert_eq!(told(&node, GapKind::NewAtSource).await, new);
    assert_eq!(told(&node, GapKind::WithdrawnDetail).await.len(), 1);
    import(&node, "us", None).await;
    let kinds: Vec<GapKind> = gaps(&node).await.iter().map(|gap| gap.kind).collect();
    assert_eq!(kinds, [GapKind::DelistedAtSource, GapKind::WithdrawnDetail]);
}

#[tokio::test]
async fn a_detail_is_the_members_own_only_if_the_node_had_its_lists_when_it_drafted() {
    for (is_imported_first, expected) in [(true, 0), (false, 1)] {
        let node = TestNode::with_rules(3).await;
        if is_imported_first {
            import(&node, "us", Some(json!({}))).await;
        }
        list_subject(&node, subject(&["us"], &json!({"nationalities": ["LB"]}))).await;
        import(&node, "us", Some(json!({}))).await;
        assert_eq!(told(&node, GapKind::ChangedAtSource).await.len(), expected);
    }
}

#[tokio::test]
async fn a_cited_record_that_a_whole_list_lacks_is_a_gap_until_a_review() {
    let node = TestNode::with_rules(3).await;
    let entry = list_subject(&node, subject(&["us"], &json!({}))).await;
    let remedies = async || Vec::from_iter(gaps(&node).await.iter().map(|gap| gap.remedy));
    import_part(&node, "us", None, Some(Unread::Records)).await;
    assert_eq!(remedies().await, []);
    import(&node, "us", None).await;
    assert_eq!(remedies().await, [Some(Remedy::Review)]);
    node.approve(node.ballots.requests.request_review(&operator(), entry).await.unwrap()).await;
    assert_eq!(remedies().await, []);
}

#[tokio::test]
async fn an_undecided_pair_of_an_entry_and_the_own_list_is_a_task_until_it_is_decided() {
    let node = TestNode::with_rules(3).await;
    let entry = list_subject(&node, subject(&[], &json!({}))).await;
    import(&node, "fr", Some(json!({}))).await;
    let filter = TaskFilter { kind: Some("decide_match".into()), waits: true, ..TaskFilter::default() };
    let tasks = async || node.tasks.list(&operator(), &filter, None, 9).await.unwrap().tasks.len();
    assert_eq!(tasks().await, 1);
    let decision = Decision {
        a: SourceRecord::of_entry(&entry),
        b: "fr:7".parse().unwrap(),
        is_same: true,
        because: "One".into(),
    };
    node.official_lists.decide_match(&operator(), decision, false).await.unwrap();
    assert_eq!(tasks().await, 0);
    assert_eq!(told(&node, GapKind::MissingMeasure).await.len(), 1);
}

#[tokio::test]
async fn a_moved_measure_needs_its_new_act_and_ends_when_its_successor_begins() {
    let (node, entry) = listed(&["us"]).await;
    import(&node, "us", Some(json!({"programmes": [{"authority": "A", "code": "PAARSS"}]}))).await;
    let what = "FR's measure is under SYRIA, and its list now has the subject under PAARSS";
    assert_eq!(told(&node, GapKind::MovedProgramme).await, [(what.to_owned(), None)]);
    let unknown = drafted(&node, &[], GapDraftOptions::Replace(GivenParts::default())).await;
    assert!(unknown.drafts.is_empty() && unknown.incomplete[0].missing.legal_act);
    let made = drafted(&node, &[], GapDraftOptions::Replace(given("Order 2", "2025-06-30"))).await;
    // The end is approved too early, and stays pending.
    let early = node.approve_with(&made.ending.as_ref().unwrap().approval.id, Default::default()).await;
    assert_eq!(early.unwrap_err().reason(), Reason::NotReplaced);
    approve(&node, made.approval).await;
    approve(&node, made.ending).await;
    let measures = node.agreed_list.consensus().read(|list| list.entry(&entry).unwrap().measures.clone());
    let measures = Vec::from_iter(measures.iter().map(|it| json!([it.measure.programme, it.measure.from, it.ended])));
    assert_eq!(measures, [json!(["SYRIA", "2020", "2025-06-30"]), json!(["PAARSS", "2025-06-30", null])]);
    assert_eq!(gaps(&node).await, []);
}

#[tokio::test]
async fn a_closed_list_keeps_no_measure_alive_and_a_review_keeps_an_entry_without_one() {
    let (node, entry) = listed(&[OFSI]).await;
    let (lists, author) = (&node.official_lists, operator());
    let remedies = async || Vec::from_iter(gaps(&node).await.iter().map(|gap| (gap.kind, gap.remedy)));
    let retire = async |is_retired| {
        lists.update_list(OFSI.parse().unwrap(), ListSettings { is_retired, max_age_days: None }).await.unwrap()
    };
    assert!(!retire(None).await.is_retired);
    import(&node, SUCCESSOR, None).await;
    assert_eq!(remedies().await, [(GapKind::DelistedAtSource, Some(Remedy::EndMeasures))]);
    let status = retire(Some(false)).await;
    assert_eq!(remedies().await, []);
    let after = |days| comity_core::members::calendar::days_after(status.imported, days);
    assert_eq!([status.stale_since(after(13)), status.stale_since(after(15))], [None, Some(after(14))]);
    assert_eq!(retire(Some(true)).await.stale_since(after(15)), None);

    // A review while a measure is in force does not answer its end.
    node.approve(node.ballots.requests.request_review(&author, entry.clone()).await.unwrap()).await;
    let (id, day) = (format!("{OFSI}-7").parse().unwrap(), "2026-01-28".parse().unwrap());
    node.approve(node.ballots.requests.request_measure_end(&author, entry.clone(), id, day).await.unwrap()).await;
    assert_eq!(remedies().await, [(GapKind::NoMeasureLeft, Some(Remedy::Review))]);
    node.approve(node.ballots.requests.request_review(&author, entry).await.unwrap()).await;
    assert_eq!(remedies().await, []);
}

#[tokio::test]
async fn what_an_incomplete_import_lacks_is_only_reported() {
    let (node, _) = listed(&["us"]).await;
    let remedies = async || Vec::from_iter(gaps(&node).await.iter().map(|gap| gap.remedy));
    // The day of birth stays withdrawn after the record has left.
    for (changes, unread, expected) in [
        (Some(json!({"birth_dates": []})), Some(Unread::Details), vec![None]),
        (Some(json!({"birth_dates": []})), None, vec![Some(Remedy::Remove)]),
        (None, Some(Unread::Records), vec![Some(Remedy::ImportWhole), None]),
        (None, Some(Unread::Details), vec![Some(Remedy::EndMeasures), None]),
    ] {
        import_part(&node, "us", changes, unread).await;
        assert_eq!(remedies().await, expected, "{unread:?}");
    }
}

#[tokio::test]
async fn a_removal_leaves_several_measures_to_a_person() {
    let (node, entry) = listed(&["us"]).await;
    let other = json!({"id": "M-2", "programme": "P", "legal_act": "Act 7", "imposes": ["travel_ban"], "from": "2021"});
    let other = serde_json::from_value(other).unwrap();
    node.approve(node.ballots.requests.request_measure_attachment(&operator(), entry, other).await.unwrap()).await;
    import(&node, "us", None).await;
    assert_eq!(told(&node, GapKind::DelistedAtSource).await[0].1, None);
}

#[tokio::test]
async fn a_new_name_takes_none_of_several_withdrawn_ones_along() {
    let (node, entry) = listed(&["us"]).await;
    let official = || GapDraftOptions::Singly(Marking::originator_only(Tier::Official));
    let with = |aliases: &[&str]| {
        let aliases = aliases.iter().map(|name| json!({"full": name, "kind": "alias"}));
        let names = aliases.chain([json!({"full": "VERIK, Tolan", "kind": "primary"})]);
        Some(json!({"names": Vec::from_iter(names)}))
    };
    import(&node, "us", with(&["Abu Samir", "Abu Nadim"])).await;
    let made = drafted(&node, &[GapKind::MissingDetail], official()).await;
    let DraftedItem::Proposal(id) = made.drafts[0].what else { panic!("{made:?}") };
    table(&node, id, Some(entry)).await;
    import(&node, "us", with(&["Abu Karim"])).await;
    assert_eq!(drafted(&node, &[GapKind::MissingDetail], official()).await.drafts[0].gaps.len(), 1);
}

#[tokio::test]
async fn routine_takes_no_name_from_a_record_that_is_about_somebody_else_now() {
    let (node, _) = listed(&["us"]).await;
    let names = json!([{"full": "VERIK, Yusuf", "kind": "primary"}]);
    import(&node, "us", Some(json!({"names": names, "birth_dates": []}))).await;
    assert_eq!(told(&node, GapKind::MissingDetail).await[0].1, Some(Remedy::Reconsider));
    assert!(
        drafted(&node, &[], GapDraftOptions::Singly(Marking::originator_only(Tier::Official))).await.drafts.is_empty()
    );
}
