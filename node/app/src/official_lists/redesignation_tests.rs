//! A list designates a subject anew: beside its record, under a new id, or with more than before.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{Choice, EntryId};
use comity_core::official::designation::Designation;
use comity_core::official::gaps::{Gap, GapKind, GivenParts, MissingDetail, Remedy};
use comity_core::official::same_subject::Decision;
use comity_core::values::code::Code as _;
use serde_json::json;

use super::every_change_tests::{
    carry_out, dismiss, drafted_text, follow_routine, import, import_of, listed_by, measures, only_gap, read,
    table_text, whole_record,
};
use super::following_tests::{drafted, gaps};
use crate::action::ApprovalRequest;
use crate::approvals::batch_items::ItemQuery;
use crate::approvals::link_tests::merge;
use crate::official_lists::gap_drafts::GapDraftOptions;
use crate::test_node::{TestNode, operator};

/// The same subject as record 70.
fn with_new_id() -> Designation {
    let mut record = whole_record();
    record.record = "us:70".parse().unwrap();
    record.subject.source_records[0] = record.record.clone();
    record
}

fn is_side_by_side(gap: &Gap) -> bool {
    matches!(gap.detail, Some(MissingDetail::Measures { .. })) && gap.remedy.is_none()
}

async fn join(node: &TestNode) {
    let decision = Decision { a: whole_record().record, b: with_new_id().record, is_same: true, because: "One".into() };
    node.official_lists.decide_match(&operator(), decision, true).await.unwrap();
}

#[tokio::test]
async fn a_second_designation_is_a_gap_and_leaves_the_first_measure_alone() {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    let before = measures(&node, &entry);
    let mut second = with_new_id();
    second.subject.programmes[0].code = "IRAN".into();
    second.imposes = read(json!(["arms_embargo"]));
    import_of(&node, "FR", &[whole_record(), second]).await;
    join(&node).await;
    follow_routine(&node).await;
    assert_eq!(measures(&node, &entry), before);
    let gap = only_gap(&node).await;
    assert!(is_side_by_side(&gap), "{gap:?}");
    assert!(gap.what.contains("us:70 (IRAN; Executive Order 13582; from 2020-01-02; arms embargo)"), "{gap:?}");

    // The table gives no all-clear beside the second record, and guesses none for a measure that cites neither.
    let table = node.official_lists.compare_measures(&operator()).await.unwrap();
    assert_eq!(table[0].gap, Some((gap.id, false)));
    let mut third = with_new_id();
    third.record = "us:71".parse().unwrap();
    third.subject.source_records[0] = third.record.clone();
    third.imposes = read(json!(["arms_embargo"]));
    let second = Designation { imposes: third.imposes.clone(), ..with_new_id() };
    import_of(&node, "FR", &[whole_record(), second, third.clone()]).await;
    let decision = Decision { a: whole_record().record, b: third.record, is_same: true, because: "One".into() };
    node.official_lists.decide_match(&operator(), decision, true).await.unwrap();
    let own = json!({"id": "z", "programme": "Visas", "legal_act": "Act 1", "imposes": ["travel_ban"], "from": "2018"});
    node.approve(node.ballots.requests.request_measure_attachment(&operator(), entry, read(own)).await.unwrap()).await;
    let row = node.official_lists.compare_measures(&operator()).await.unwrap().pop().unwrap();
    assert!(row.fits_no_record && row.listed.is_none() && row.gap.is_some(), "{row:?}");
}

#[tokio::test]
async fn what_changes_with_the_id_gives_the_gaps_that_it_gives_without() {
    let mut found = Vec::new();
    for mut record in [whole_record(), with_new_id()] {
        let (node, _) = listed_by("FR", &Designation { delisted_on: None, ..whole_record() }).await;
        record.delisted_on = None;
        record.subject.notes.push("Sunk.".into());
        record.subject.identifiers.clear();
        record.subject.positions.clear();
        import(&node, &record).await;
        if record.record != whole_record().record {
            join(&node).await;
        }
        found.push(Vec::from_iter(gaps(&node).await.iter().map(|gap| (gap.what.replace("us:70", "us:7"), gap.remedy))));
    }
    assert_eq!(found[0].len(), 3, "{found:?}");
    assert_eq!(found[0], found[1]);
}

#[tokio::test]
async fn a_further_sanction_or_another_programme_is_not_backdated() {
    let changes: [fn(&mut Designation); 2] =
        [|it| it.imposes.push(read(json!("arms_embargo"))), |it| it.subject.programmes[0].code = "IRAN".into()];
    for change in changes {
        let mut record = whole_record();
        let (node, entry) = listed_by("FR", &record).await;
        change(&mut record);
        record.legal_basis = vec!["Executive Order 14312".into()];
        import(&node, &record).await;
        assert!(drafted(&node, &[], GapDraftOptions::Replace(GivenParts::default())).await.incomplete[0].missing.from);

        let from = "2026-07-01".parse().ok();
        carry_out(
            &node,
            drafted(&node, &[], GapDraftOptions::Replace(GivenParts { from, ..Default::default() })).await,
        )
        .await;
        follow_routine(&node).await;
        assert_eq!(measures(&node, &entry).pop().map(|it| it.from), from);
        assert_eq!(gaps(&node).await, []);
    }
}

#[tokio::test]
async fn whoever_approves_the_end_of_a_measure_learns_that_the_list_has_the_subject_again() {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    import_of(&node, "FR", &[]).await;
    let measure = measures(&node, &entry).remove(0).id;
    let command_id = crate::fresh::command_id().unwrap();
    let end = CommandAction::EndMeasure { entry, measure, ended: read(json!("2026-06-02")), command_id };
    let view = node.approvals.ask(node.ballots.batches.request_batch(&operator(), vec![end]).unwrap()).await.unwrap();
    let to_look_at = async || {
        let gaps = node.official_lists.gaps_under_review(&operator(), &view).await.unwrap();
        node.approvals.attention_count(&operator(), &view, &gaps).await.unwrap()
    };
    assert_eq!(to_look_at().await, 0);
    import(&node, &whole_record()).await;
    assert_eq!(to_look_at().await, 1);
}

/// The codes of the warnings of a command, which must be the same alone and in a set.
async fn warnings_both_ways(node: &TestNode, asked: ApprovalRequest) -> Vec<&'static str> {
    let in_set = node.ballots.batches.request_batch(&operator(), asked.action.commands().to_vec()).unwrap();
    let alone = node.approvals.ask(asked).await.unwrap();
    let gaps = node.official_lists.gaps_under_review(&operator(), &alone).await.unwrap();
    let of_lists = node.approvals.caution_of_lists(&alone, &gaps).await.unwrap();
    let warnings = Vec::from_iter(alone.warnings.cautions.into_iter().chain(of_lists));
    let set = node.approvals.ask(in_set).await.unwrap();
    let gaps = node.official_lists.gaps_under_review(&operator(), &set).await.unwrap();
    let query = ItemQuery { size: 1, gaps, ..ItemQuery::default() };
    let (items, _) = node.approvals.approval_items(&operator(), &set.approval.id, &query).await.unwrap();
    assert_eq!(items[0].attention, warnings);
    warnings.iter().map(|warning| warning.code()).collect()
}

#[tokio::test]
async fn a_command_about_an_entry_has_the_same_warnings_alone_and_in_a_set() {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    let author = operator();
    let motion = json!({"delist": {"entry": entry, "ground": "criteria_no_longer_met"}}).to_string();
    let delisting =
        async || node.ballots.requests.request_motion(&author, motion.as_bytes(), "Removed.".into()).await.unwrap();
    assert_eq!(warnings_both_ways(&node, delisting().await).await, ["OWN_MEASURE"]);

    let measure = measures(&node, &entry).remove(0).id;
    let end = async || {
        node.ballots
            .requests
            .request_measure_end(&author, entry.clone(), measure.clone(), read(json!("2026-06-02")))
            .await
            .unwrap()
    };
    assert_eq!(warnings_both_ways(&node, end().await).await, ["ON_OWN_LIST"]);
    node.approve(end().await).await;
    let review = node.ballots.requests.request_review(&author, entry.clone()).await.unwrap();
    assert_eq!(warnings_both_ways(&node, review).await[0], "NO_MEASURE_LEFT");
    assert_eq!(warnings_both_ways(&node, delisting().await).await, ["ON_OWN_LIST"]);

    node.approve(delisting().await).await;
    let ballot = node.agreed_list.consensus().read(|list| list.open_ballots().next().unwrap().id.to_string());
    let vote = async |choice| node.ballots.requests.request_vote(&author, &ballot, choice, None, false).await.unwrap();
    assert_eq!(warnings_both_ways(&node, vote(Choice::Yes).await).await, ["ON_OWN_LIST"]);
}

#[tokio::test]
async fn whoever_approves_a_vote_for_a_delisting_learns_that_the_list_has_the_subject_again() {
    let node = TestNode::with_rules(4).await;
    let entry = table_text(&node, drafted_text(&whole_record()), None).await;
    let motion = json!({"delist": {"entry": entry, "ground": "criteria_no_longer_met"}}).to_string();
    node.approve(
        node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Removed.".into()).await.unwrap(),
    )
    .await;
    let ballot = node.agreed_list.consensus().read(|list| list.ballots().find(|it| it.is_open()).unwrap().id);
    let to_look_at = async |choice| {
        let command_id = crate::fresh::command_id().unwrap();
        let vote = CommandAction::Vote { ballot, choice, reason: None, replaces: None, command_id };
        let view =
            node.approvals.ask(node.ballots.batches.request_batch(&operator(), vec![vote]).unwrap()).await.unwrap();
        let gaps = node.official_lists.gaps_under_review(&operator(), &view).await.unwrap();
        node.approvals.attention_count(&operator(), &view, &gaps).await.unwrap()
    };
    assert_eq!(to_look_at(Choice::Yes).await, 0);
    let mut unjoined = with_new_id();
    unjoined.subject.identifiers.clear();
    unjoined.subject.source_records.truncate(1);
    import(&node, &unjoined).await;
    assert_eq!(to_look_at(Choice::Yes).await, 1);
    import(&node, &whole_record()).await;
    assert_eq!(to_look_at(Choice::Yes).await, 1);
    assert_eq!(to_look_at(Choice::No).await, 0);
}

/// An entry with two records, and a measure on each. The second one is under this programme.
async fn merged(programme: &str) -> (TestNode, EntryId, [Designation; 2]) {
    let mut records = [whole_record(), with_new_id()].map(|record| Designation { delisted_on: None, ..record });
    records[1].subject = read(json!({
        "kind": "vessel",
        "names": [{"full": "GREY PETREL", "kind": "primary"}],
        "programmes": [{"authority": "A", "code": programme}],
        "source_records": [records[1].record],
    }));
    let node = TestNode::with_rules(4).await;
    import_of(&node, "FR", &records).await;
    let entry = table_text(&node, drafted_text(&records[0]), None).await;
    let duplicate = table_text(&node, drafted_text(&records[1]), None).await;
    follow_routine(&node).await;
    merge(&node, &duplicate, &entry).await;
    (node, entry, records)
}

#[tokio::test]
async fn a_twin_record_hides_no_change_of_a_measures_own() {
    let changes: [(fn(&mut Designation), _); 3] = [
        (|record| record.subject.programmes[0].code = "IRAN".into(), GapKind::MovedProgramme),
        (|record| record.imposes = read(json!(["arms_embargo"])), GapKind::DifferingMeasure),
        (|record| record.legal_basis = vec!["Executive Order 14312".into()], GapKind::DifferingMeasure),
    ];
    for (change, kind) in changes {
        let (node, _, mut records) = merged("SYRIA").await;
        change(&mut records[1]);
        import_of(&node, "FR", &records).await;
        let gap = gaps(&node).await.into_iter().find(|gap| gap.kind == kind).unwrap();
        let table = node.official_lists.compare_measures(&operator()).await.unwrap();
        assert_eq!([table[0].gap, table[1].gap], [None, Some((gap.id, false))]);
        assert_eq!(table[1].listed.as_ref().unwrap().record, records[1].record);
    }
}

#[tokio::test]
async fn a_measure_that_is_left_over_is_not_replaced_from_the_record_of_a_dismissed_one() {
    let (node, _, [mut stays, _]) = merged("IRAN").await;
    stays.legal_basis = vec!["Executive Order 14312".into()];
    import(&node, &stays).await;
    dismiss(&node, gaps(&node).await.iter().find(|gap| gap.kind == GapKind::DifferingMeasure).unwrap()).await;
    let given = GivenParts { from: "2026-07-01".parse().ok(), ..GivenParts::default() };
    let done = drafted(&node, &[], GapDraftOptions::Replace(given)).await;
    assert!(done.drafts.is_empty());
    assert!(done.incomplete.is_empty());
}

#[tokio::test]
async fn after_a_merger_a_measure_follows_its_own_record_off_the_list_and_back() {
    for (programme, stays, goes) in [("SYRIA", 0, 1), ("SYRIA", 1, 0), ("IRAN", 0, 1), ("IRAN", 1, 0)] {
        let (node, entry, records) = merged(programme).await;
        assert_eq!(drafted(&node, &[], GapDraftOptions::Replace(GivenParts::default())).await.ambiguous, []);
        import(&node, &records[stays]).await;

        let table = node.official_lists.compare_measures(&operator()).await.unwrap();
        assert_eq!(table[stays].gap, None);
        assert!(table[goes].listed.is_none());
        let gap = gaps(&node).await.into_iter().find(|gap| table[goes].gap == Some((gap.id, false))).unwrap();
        assert_eq!(gap.remedy, Some(Remedy::CheckMeasures));
        assert!(gap.what.ends_with(table[goes].measure.id.as_str()), "{gap:?}");

        let measure = table[goes].measure.id.clone();
        let end =
            node.ballots.requests.request_measure_end(&operator(), entry, measure, read(json!("2025-06-01"))).await;
        node.approve(end.unwrap()).await;
        assert!(!gaps(&node).await.iter().any(is_side_by_side));
        import_of(&node, "FR", &records).await;
        // Under one programme, the measure that stays says all that both records do.
        assert_eq!(gaps(&node).await.iter().any(is_side_by_side), programme == "IRAN");
    }
}

#[tokio::test]
async fn a_measure_whose_record_has_left_is_not_replaced_from_another_record() {
    let first = Designation { delisted_on: None, ..whole_record() };
    let mut second = Designation {
        listed_on: read(json!("2021-05-05")),
        legal_basis: read(json!(["Executive Order 13846"])),
        ..with_new_id()
    };
    second.subject.programmes[0].code = "IRAN".into();
    let (node, entry) = listed_by("FR", &first).await;
    let before = measures(&node, &entry);
    import_of(&node, "FR", &[Designation { delisted_on: read(json!("2025-06-01")), ..first }, second]).await;
    join(&node).await;
    follow_routine(&node).await;

    assert_eq!(measures(&node, &entry), before);
    let found = gaps(&node).await;
    assert!(found.iter().any(|gap| gap.remedy == Some(Remedy::CheckMeasures)), "{found:?}");
    assert!(found.iter().any(is_side_by_side), "{found:?}");
}

#[tokio::test]
async fn a_measure_whose_list_drops_the_subject_is_not_replaced_from_another_list() {
    let (node, entry) = listed_by("FR", &Designation { delisted_on: None, ..whole_record() }).await;
    let before = measures(&node, &entry);
    let mut other =
        Designation { record: "un-sc:3".parse().unwrap(), listed_on: "2021-03-04".parse().ok(), ..whole_record() };
    other.subject.source_records.reverse();
    import(&node, &other).await;
    import_of(&node, "FR", &[]).await;
    follow_routine(&node).await;
    assert_eq!(measures(&node, &entry), before);
    let table = node.official_lists.compare_measures(&operator()).await.unwrap();
    assert!(table[0].listed.is_none());
    assert!(table[0].gap.is_some());

    let old = before[0].id.clone();
    let end =
        node.ballots.requests.request_measure_end(&operator(), entry.clone(), old, read(json!("2025-06-01"))).await;
    node.approve(end.unwrap()).await;
    follow_routine(&node).await;
    assert_eq!(Vec::from_iter(measures(&node, &entry).into_iter().filter_map(|it| it.reference)), ["3"]);
}

#[tokio::test]
async fn a_replacement_cites_the_record_from_which_it_was_made() {
    let (node, entry) = listed_by("FR", &Designation { delisted_on: None, ..whole_record() }).await;
    import(&node, &Designation { listed_on: "2019-03-04".parse().ok(), delisted_on: None, ..with_new_id() }).await;
    join(&node).await;
    follow_routine(&node).await;
    assert_eq!(Vec::from_iter(measures(&node, &entry).into_iter().filter_map(|it| it.reference)), ["70"]);
}

#[tokio::test]
async fn an_imported_title_of_an_act_loses_the_name_and_leaves_no_gap() {
    let mut record = whole_record();
    let name = record.subject.names[0].full.clone();
    record.legal_basis = vec![format!("Order of 2 January 2020 on {name}")];
    let (node, entry) = listed_by("FR", &record).await;
    assert_eq!(measures(&node, &entry)[0].legal_act, "Order of 2 January 2020 on the subject");
    assert_eq!(gaps(&node).await, []);
}
