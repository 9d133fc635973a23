//! Routine work does not undo what the members have decided.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::{CaseId, Choice, EntryId, Ground, Measure};
use comity_core::messages::reason::Reason;
use comity_core::official::gaps::{Gap, GapKind};
use comity_core::testing::member;
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Tier};
use comity_store::notes::NoteKind;
use serde_json::{Value, json};

use crate::action::ApprovalRequest;
use crate::approvals::link_tests::{adopt, table};
use crate::approvals::view::ApproverDecision;
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::error::AppError;
use crate::official_lists::ImportOptions;
use crate::official_lists::gap_drafts::GapDraftOptions;
use crate::official_lists::gaps::GapFilter;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

/// The first name is the primary one.
fn subject(names: &[&str], record: Option<&str>) -> Value {
    let name = |(at, full)| json!({"full": full, "kind": if at == 0 { "primary" } else { "alias" }});
    let names = Vec::from_iter(names.iter().enumerate().map(name));
    let records = Vec::from_iter(record.map(|id| json!({"list": "fr", "id": id})));
    json!({"kind": "person", "names": names, "source_records": records, "birth_dates": ["1961-03-14"]})
}

fn document(names: &[&str], record: Option<&str>) -> Vec<u8> {
    let mut document: Value = serde_json::from_str(&proposal("A title")).unwrap();
    document["subject"] = subject(names, record);
    document.to_string().into_bytes()
}

pub(super) async fn draft(node: &TestNode, names: &[&str], record: Option<&str>) -> RecordId {
    node.records
        .editor
        .create_record(&operator(), RecordKind::Proposal, &document(names, record), None)
        .await
        .unwrap()
        .id
}

async fn listed(node: &TestNode, names: &[&str], record: Option<&str>) -> EntryId {
    table(node, draft(node, names, record).await, None).await
}

pub(super) async fn motion(node: &TestNode, motion: Value, statement: &str) -> Result<ApprovalRequest, AppError> {
    node.ballots.requests.request_motion(&operator(), motion.to_string().as_bytes(), statement.into()).await
}

pub(crate) async fn delist(node: &TestNode, entry: &EntryId, ground: &str) {
    adopt(node, motion(node, json!({"delist": {"entry": entry, "ground": ground}}), "It ends.").await.unwrap()).await;
}

/// Imports this member's list, and puts it in scope. Each record has an id, a name and a day of listing.
async fn import(node: &TestNode, people: &[(&str, &str, &str)]) {
    let document = |&(id, name, day): &(&str, &str, &str)| {
        let record = json!({"list": "fr", "id": id});
        json!({"record": record, "subject": subject(&[name], Some(id)), "listed_on": day}).to_string().into_bytes()
    };
    let (list, member) = ("fr".parse().unwrap(), Some(member("FR")));
    let options =
        ImportOptions { list, member, programmes: Vec::new(), anyway: false, has_only_official_columns: true };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&Vec::from_iter(people.iter().map(document))).await.unwrap();
    import.finish(people.len() as u64, None, Default::default(), None).await.unwrap();
    if node.official_lists.scope().await.unwrap().is_none() {
        let rules = people.iter().map(|(id, ..)| json!({"record": format!("fr:{id}"), "because": "ours"}));
        let scope = json!({"include": Vec::from_iter(rules)}).to_string();
        node.official_lists.apply_scope(&operator(), scope.as_bytes(), 0).await.unwrap();
    }
}

/// The gaps about whole subjects.
async fn gaps(node: &TestNode, reader: &SpiffeId) -> Vec<Gap> {
    let kinds = [GapKind::MissingEntry, GapKind::DelistedBefore, GapKind::DuplicateEntry].into();
    let report = node.official_lists.gaps(reader, &GapFilter { kinds, ..GapFilter::default() }).await.unwrap();
    report.gaps.into_iter().map(|(gap, _)| gap).collect()
}

async fn kinds(node: &TestNode, reader: &SpiffeId) -> Vec<&'static str> {
    gaps(node, reader).await.iter().map(|gap| gap.kind.as_str()).collect()
}

/// Stores a request, and returns its id with what the approver is told.
async fn request(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> (String, Vec<CautionCode>) {
    let id = node.approvals.ask(asked.unwrap()).await.unwrap().approval.id;
    let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
    (id, cautions)
}

/// The id of the only open ballot, with what its voters are told.
async fn open_ballot(node: &TestNode) -> (String, Vec<CautionCode>) {
    let id = node.agreed_list.consensus().read(|list| list.open_ballots().next().unwrap().id.to_string());
    let view = node.ballots.reader.ballot_view(&id).await.unwrap();
    (id, node.ballots.cautions.cautions_of_ballot(&operator(), &view).await.unwrap())
}

pub(super) fn measure(id: &str, legal_act: &str) -> Measure {
    let measure = json!({
        "id": id, "programme": "CW", "legal_act": legal_act, "reference": "7", "imposes": ["asset_freeze"],
        "from": "2020",
    });
    serde_json::from_value(measure).unwrap()
}

#[tokio::test]
async fn a_delisted_subject_is_drafted_only_by_its_gap_and_flagged_to_approver_and_voters() {
    let (node, author) = (TestNode::with_rules(3).await, operator());
    import(&node, &[("7", "VERIK, Tolan", "2020-02-03")]).await;
    // The entry names no record: only the name and the birthday agree.
    let entry = listed(&node, &["Tolan VERIK"], None).await;
    delist(&node, &entry, "death").await;
    let gap = gaps(&node, &author).await.remove(0);
    assert_eq!((gap.kind, gap.entry.as_ref()), (GapKind::DelistedBefore, Some(&entry)));

    let drafting = GapDraftOptions::Singly(Marking::originator_only(Tier::Restricted));
    let by_kind = GapFilter { kinds: [gap.kind].into(), ..GapFilter::default() };
    for filter in [GapFilter::default(), by_kind] {
        assert!(
            node.official_lists.draft_gaps(&author.clone().into(), &filter, &drafting).await.unwrap().drafts.is_empty()
        );
    }
    let by_id = GapFilter { ids: [gap.id].into(), ..GapFilter::default() };
    let drafted = node.official_lists.draft_gaps(&author.clone().into(), &by_id, &drafting).await.unwrap().drafts;
    assert!(matches!(drafted.as_slice(), [draft] if draft.entry.is_none()));

    node.official_lists.judge_gaps(&author, &[gap.id], "He is dead.".into(), false).await.unwrap();
    assert_eq!(gaps(&node, &author).await, []);
    import(&node, &[("7", "VERIK, Tolan", "2099-01-15")]).await;
    assert!(gaps(&node, &author).await[0].what.ends_with("(death); designated since: fr:7 on 2099-01-15"));

    let (again, former) = (draft(&node, &["VERIK, Tolan"], Some("7")).await, Ground::Death);
    let flagged = [CautionCode::DelistedBefore { entry, ground: former }];
    let set = vec![ProposalToTable { id: again, expected: None, amends: None }];
    let set = node
        .approvals
        .ask(node.ballots.batches.request_tablings(&author, set).await.unwrap().asked.unwrap())
        .await
        .unwrap();
    assert_eq!(node.approvals.attention_count(&approver(), &set, &Default::default()).await.unwrap(), 1);
    let (approval, cautions) =
        request(&node, node.ballots.requests.request_tabling(&author, again, None, None).await).await;
    assert_eq!(cautions, flagged);
    node.approvals.decide(&approver(), &approval, ApproverDecision::Yes(None)).await.unwrap();
    let (ballot, cautions) = open_ballot(&node).await;
    assert_eq!(cautions, flagged);
    assert_eq!(
        request(&node, node.ballots.requests.request_vote(&author, &ballot, Choice::Yes, None, false).await).await.1,
        flagged
    );
}

#[tokio::test]
async fn an_annulled_subject_is_recognised_by_a_proposal_within_the_clearance_and_by_a_measure_for_all() {
    let (node, low) = (TestNode::with_rules(3).await, person("operator", "low"));
    let people = json!({"default": {"tier": "secret"}, "people": {"low": {"tier": "restricted"}}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    import(&node, &[("7", "VERIK, Tolan", "2020-02-03"), ("8", "RASHKO, Abu", "2020-02-03")]).await;
    let with_measure = listed(&node, &["VERIK, Tolan"], Some("7")).await;
    let attach = node
        .ballots
        .requests
        .request_measure_attachment(&operator(), with_measure.clone(), measure("M-1", "Act 7"))
        .await;
    node.approve(attach.unwrap()).await;
    for entry in [with_measure, listed(&node, &["RASHKO, Abu"], Some("8")).await] {
        delist(&node, &entry, "mistaken_identity").await;
    }
    assert_eq!(kinds(&node, &operator()).await, ["delisted_before"; 2]);
    assert_eq!(kinds(&node, &low).await, ["missing_entry", "delisted_before"]);
    for reader in [operator(), low.clone()] {
        let tasks = node.official_lists.own_tasks(&reader, crate::tasks::COMPARISON_WAIT).await.unwrap();
        assert_eq!(tasks.unwrap().gaps, gaps(&node, &reader).await);
    }
    let hidden = gaps(&node, &operator()).await.remove(1).id;
    let judged =
        node.official_lists.judge_gaps(&operator(), &[hidden], "It stands.".into(), false).await.unwrap().remove(0).gap;
    assert!(judged.subject == "RASHKO, Abu" && !format!("{judged:?}").contains("CW-"), "{judged:?}");
    assert_eq!(node.official_lists.dismissed_gaps(&operator()).await.unwrap().len(), 1);
    assert!(node.official_lists.dismissed_gaps(&low).await.unwrap().is_empty());
    assert_eq!(kinds(&node, &low).await, ["missing_entry", "delisted_before"]);
}

#[tokio::test]
async fn a_dismissal_goes_with_its_annulled_entry_and_does_not_return_with_a_backup() {
    let node = TestNode::with_rules(3).await;
    import(&node, &[("7", "VERIK, Tolan", "2020-02-03")]).await;
    let entry = listed(&node, &["VERIK, Tolan"], Some("7")).await;
    let report = node.official_lists.find_gaps(&operator()).await.unwrap().report;
    let gap = report.gaps.into_iter().find(|gap| gap.entry.as_ref() == Some(&entry)).unwrap();
    node.official_lists.judge_gaps(&operator(), &[gap.id], "Verik has none.".into(), false).await.unwrap();
    let dismissed = node.official_lists.dismissed_gaps(&operator()).await.unwrap().remove(0).gap;
    assert_eq!((dismissed.subject, dismissed.what), (gap.subject, gap.what));
    let backup = node.back_up();
    delist(&node, &entry, "mistaken_identity").await;
    let mut node = node;
    for _ in ["the annulment", "the restore"] {
        assert!(node.official_lists.dismissed_gaps(&operator()).await.unwrap().is_empty());
        assert_eq!(node.store.notes().in_force(NoteKind::Gap).await.unwrap().len(), 1);
        node.approvals.after_annulments(&mut Vec::new()).await.unwrap();
        assert_eq!(node.store.notes().in_force(NoteKind::Gap).await.unwrap(), []);
        node = node.restore(&backup).await;
    }
}

/// Lists and annuls a subject, and erases its proposal. Only the digests know it afterwards.
pub(super) async fn annulled(node: &TestNode, name: &str) -> EntryId {
    let proposal = draft(node, &[name], None).await;
    let entry = table(node, proposal, None).await;
    delist(node, &entry, "mistaken_identity").await;
    node.approvals.after_annulments(&mut node.agreed_list.consensus().take_annulled().await).await.unwrap();
    node.erase(proposal).await;
    entry
}

#[tokio::test]
async fn an_annulled_subject_is_noticed_in_a_draft_a_gap_a_ballot_and_the_search_and_no_filter_relists_it() {
    let node = TestNode::with_rules(3).await;
    let entry = annulled(&node, "VERIK, Tolan").await;
    let warning = CautionCode::DelistedBefore { entry: entry.clone(), ground: Ground::MistakenIdentity };
    import(&node, &[("7", "VERIK, Tolan", "2020-02-03")]).await;
    assert_eq!(kinds(&node, &operator()).await, ["delisted_before"]);
    let found = node.holdings(&operator(), comity_names::NameSearch::new("Tolan Verik").unwrap()).await.unwrap().found;
    assert!(found.iter().any(|it| it.id == entry.to_string() && it.fields.contains("annulment_digests")), "{found:?}");

    let again = draft(&node, &["Tolan VERIK"], None).await;
    let other = draft(&node, &["RASHKO, Abu"], None).await;
    let shown = node.records.reader.record(&operator(), again).await.unwrap();
    assert_eq!(node.records.cautions.cautions(&shown).await.unwrap(), std::slice::from_ref(&warning));
    let proposals = [again, other].map(|id| ProposalToTable { id, expected: None, amends: None });
    let mut set = node.ballots.batches.request_tablings(&operator(), proposals.into()).await.unwrap();
    node.ballots.cautions.leave_out_annulled(&operator(), &mut set).await.unwrap();
    assert_eq!(set.asked.unwrap().action.records(), [other]);
    assert_eq!((&*set.left_out[0].name, set.left_out[0].reason), ("Tolan VERIK", Reason::AnnulledBefore));

    node.approve(node.ballots.requests.request_tabling(&operator(), again, None, None).await.unwrap()).await;
    let (ballot, cautions) = open_ballot(&node).await;
    assert_eq!(cautions, [warning]);
    for (choice, is_taken) in [(Choice::Yes, false), (Choice::No, true)] {
        let ballots = (vec![ballot.clone()], comity_core::list::tabled_together::BallotClass::Listings);
        let mut set = node.ballots.batches.request_votes(&operator(), ballots, choice, None, false).await.unwrap();
        node.ballots.cautions.leave_out_annulled(&operator(), &mut set).await.unwrap();
        assert_eq!(set.asked.is_some(), is_taken, "{choice}");
    }
}

#[tokio::test]
async fn two_entries_of_one_subject_are_a_gap_and_a_merger_leaves_none() {
    let node = TestNode::with_rules(3).await;
    import(&node, &[("7", "VERIK, Tolan", "2020-02-03"), ("8", "RASHKO, Abu", "2020-02-03")]).await;
    let stays = listed(&node, &["VERIK, Tolan"], Some("7")).await;
    let others = [listed(&node, &["Tolan VERIK"], Some("7")).await, listed(&node, &["RASHKO, Abu"], Some("8")).await];
    assert_eq!(kinds(&node, &operator()).await, ["duplicate_entry"]);
    for entry in others {
        adopt(&node, motion(&node, json!({"merge": {"entry": entry, "into": stays}}), "One man.").await.unwrap()).await;
    }
    assert_eq!(gaps(&node, &operator()).await, []);
}

#[tokio::test]
async fn an_outdated_amendment_is_refused_until_it_is_confirmed_and_what_it_removes_is_named() {
    let (node, author) = (TestNode::with_rules(3).await, operator());
    let entry = listed(&node, &["VERIK"], None).await;
    let text = document(&["VERIK", "HALVESTI"], None);
    let old = node.records.editor.create_amendment(&author, &text, None, &entry).await.unwrap().id;
    let ask = async || node.ballots.requests.request_tabling(&author, old, None, None).await;
    let (waiting, cautions) = request(&node, ask().await).await;
    assert_eq!(cautions, []);
    table(&node, draft(&node, &["VERIK", "DORANEK"], None).await, Some(entry.clone())).await;

    let refused = ask().await.unwrap_err();
    assert!(refused.reason() == Reason::AmendedSince && refused.to_string().contains("added: DORANEK"), "{refused}");
    let shown = node.approvals.approval(&approver(), &waiting).await.unwrap().warnings.cautions;
    assert!(matches!(shown[0], CautionCode::AmendedSince { .. }), "{shown:?}");
    let late = node.approvals.decide(&approver(), &waiting, ApproverDecision::Yes(None)).await;
    assert_eq!(late.unwrap_err().reason(), Reason::AmendedSince);

    node.ballots.requests.confirm_base(&author, old, None, None).await.unwrap();
    let removes = [CautionCode::Removes { entry, removed: vec!["DORANEK".into()], fields: vec!["names".into()] }];
    let (approval, cautions) = request(&node, ask().await).await;
    assert_eq!(cautions, removes);
    node.approvals.decide(&approver(), &approval, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(open_ballot(&node).await.1, removes);
}

#[tokio::test]
async fn a_motion_names_the_ballot_in_its_way_at_the_request_and_at_the_approval() {
    let node = TestNode::with_rules(3).await;
    let entry = listed(&node, &["VERIK"], None).await;
    let annul = async || motion(&node, json!({"delist": {"entry": entry, "ground": "court_annulment"}}), "No.").await;
    let (waiting, _) = request(&node, annul().await).await;
    let amendment = draft(&node, &["VERIK", "DORANEK"], None).await;
    node.approve(
        node.ballots.requests.request_tabling(&operator(), amendment, None, Some(entry.clone())).await.unwrap(),
    )
    .await;
    let (ballot, _) = open_ballot(&node).await;

    let shown = node.approvals.approval(&approver(), &waiting).await.unwrap().warnings.cautions;
    assert!(matches!(&shown[..], [CautionCode::OtherBallotOpen { ballot: id, .. }] if id.to_string() == ballot));
    let late = node.approvals.decide(&approver(), &waiting, ApproverDecision::Yes(None)).await.unwrap_err();
    for refused in [annul().await.unwrap_err(), late] {
        assert_eq!(refused.reason(), Reason::OtherBallotOpen);
        assert!(refused.to_string().contains(ballot.get(..10).unwrap()), "{refused}");
    }
}

#[tokio::test]
async fn a_name_in_free_text_and_a_second_request_for_a_measure_are_flagged() {
    let (node, author) = (TestNode::with_rules(3).await, operator());
    let entry = listed(&node, &["VERIK, Tolan"], None).await;
    let attach = async |id, act| {
        request(&node, node.ballots.requests.request_measure_attachment(&author, entry.clone(), measure(id, act)).await)
            .await
    };
    assert_eq!(attach("M-1", "Order on Tolan Verik").await.1, [CautionCode::NamesSubject]);
    let (first, cautions) = attach("M-2", "Act 7").await;
    assert_eq!(cautions, []);
    let (second, cautions) = attach("M-3", "ACT 7.").await;
    assert_eq!(cautions, [CautionCode::MeasureRequested { approval: first.clone() }]);
    node.approvals.decide(&approver(), &first, ApproverDecision::Yes(None)).await.unwrap();
    let cautions = node.approvals.approval(&approver(), &second).await.unwrap().warnings.cautions;
    assert_eq!(cautions, [CautionCode::MeasureAttached { measure: "M-2".into() }]);

    let delisting = json!({"delist": {"entry": entry, "ground": "death"}});
    let (_, cautions) = request(&node, motion(&node, delisting, "Tolan Verik died.").await).await;
    assert_eq!(cautions, [CautionCode::OwnMeasure { legal_act: "Act 7".into() }, CautionCode::NamesSubject]);
    node.approve(node.ballots.requests.request_tabling(&author, node.draft().await.id, None, None).await.unwrap())
        .await;
    let (ballot, reason) = (open_ballot(&node).await.0, Some("Ada Doe is innocent.".into()));
    let vote = node.ballots.requests.request_vote(&author, &ballot, Choice::No, reason, false).await;
    assert_eq!(request(&node, vote).await.1, [CautionCode::NamesSubject]);
}

#[tokio::test]
async fn another_spelling_of_an_attack_is_a_caution_as_long_as_a_listed_entry_has_the_first() {
    let node = TestNode::with_rules(3).await;
    let attacker = async |name, place| {
        let mut text: Value = serde_json::from_slice(&document(&[name], None)).unwrap();
        text["incidents"] = json!([{"date": "2018-04-07", "place": place, "country": "SY"}]);
        let text = text.to_string().into_bytes();
        node.records.editor.create_record(&operator(), RecordKind::Proposal, &text, None).await.unwrap()
    };
    let entry = table(&node, attacker("VERIK", "Douma").await.id, None).await;
    assert_eq!(node.records.cautions.cautions(&attacker("HALVESTI", "DOUMA").await).await.unwrap(), []);
    let odd = attacker("DORANEK", "Duma").await;
    let cautions = node.records.cautions.cautions(&odd).await.unwrap();
    assert!(cautions[0].to_string().contains("another spelling of “Douma” (2018-04-07, SY)"), "{cautions:?}");
    assert_eq!(
        request(&node, node.ballots.requests.request_tabling(&operator(), odd.id, None, None).await).await.1,
        cautions
    );

    delist(&node, &entry, "mistaken_identity").await;
    assert_eq!(node.records.cautions.cautions(&odd).await.unwrap(), []);
}

#[tokio::test]
async fn the_page_of_a_case_lacks_a_failed_amendment_that_was_then_listed_by_itself() {
    let node = TestNode::with_rules(3).await;
    let entry = listed(&node, &["QUILL, Nora"], None).await;
    let stranger = draft(&node, &["FREMD, Karl"], None).await;
    node.approve(
        node.ballots.requests.request_tabling(&operator(), stranger, None, Some(entry.clone())).await.unwrap(),
    )
    .await;
    let ballot = open_ballot(&node).await.0;
    let reason = Some("Another person.".into());
    node.approve(node.ballots.requests.request_vote(&operator(), &ballot, Choice::No, reason, false).await.unwrap())
        .await;
    let id = CaseId::Entry(entry);
    let before = node.ballots.reader.case(&id).await.unwrap().proposals;
    assert_eq!(before[1..], [stranger]);

    table(&node, stranger, None).await;
    let case = node.ballots.reader.case(&id).await.unwrap();
    assert_eq!((case.ballots.len(), &case.proposals[..]), (2, &before[..1]));
}
