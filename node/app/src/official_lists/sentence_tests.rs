//! A filter drafts changed posts, and only ids draft remarks and reasons.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::Choice;
use comity_core::official::designation::Designation;
use comity_core::official::gaps::{GapKind, GivenParts, Remedy};

use super::every_change_tests::{
    carry_out, dismiss, drafted_by_ids, drafted_text, follow_routine, import, import_columns, import_of, listed_by,
    official, only_gap, store_draft, tasks, text_of, whole_record,
};
use super::following_tests::{drafted, gaps};
use crate::ApproverDecision;
use crate::official_lists::drafted::DraftedItem;
use crate::official_lists::gap_drafts::GapDraftOptions;
use crate::official_lists::gaps::GapFilter;
use crate::test_node::{TestNode, approver, operator};

/// A record that refers to no other record, since the node would lack that.
fn own_record() -> Designation {
    let mut record = whole_record();
    record.subject.source_records.truncate(1);
    record
}

fn by_filter() -> GapDraftOptions {
    GapDraftOptions::Together { marking: Some(official()), given: GivenParts::default() }
}

#[tokio::test]
async fn new_reasons_stay_a_task_until_their_id_drafts_them_in_place_of_the_old_ones() {
    let mut record = own_record();
    let (node, entry) = listed_by("FR", &record).await;
    record.subject.positions = vec!["Laid up".to_owned()];
    record.reasons = vec!["He ran a filling plant. Reportedly deceased.".to_owned()];
    import(&node, &record).await;
    follow_routine(&node).await;
    let text = text_of(&node, &entry).await;
    assert_eq!(text.subject.positions, ["Laid up"]);
    assert!(!text.statement_of_case.contains("deceased"));
    assert!(text.statement_of_case.contains("ordered the attack"));

    let open = tasks(&node).await;
    assert_eq!(Vec::from_iter(open.iter().map(|gap| gap.remedy)), [Some(Remedy::ReadFirst); 2]);
    let new = open.iter().find(|gap| gap.kind == GapKind::NewAtSource).unwrap();
    carry_out(&node, drafted_by_ids(&node, &[new]).await).await;
    let text = text_of(&node, &entry).await;
    assert!(text.statement_of_case.contains(&record.reasons[0]));
    assert!(!text.statement_of_case.contains("ordered the attack"));
    assert_eq!(text.subject.notes, [format!("List us (no. 7): “{}”", record.reasons[0])]);
    assert_eq!(gaps(&node).await, []);
}

#[tokio::test]
async fn an_amendment_about_a_detail_replaces_a_post_unless_the_new_one_is_dismissed() {
    for (is_dismissed, expected) in [(false, "Laid up"), (true, "Flagship of the fleet")] {
        let mut record = own_record();
        let (node, entry) = listed_by("FR", &record).await;
        record.subject.positions = vec!["Laid up".to_owned()];
        record.subject.nationalities.push("LB".parse().unwrap());
        import(&node, &record).await;
        if is_dismissed {
            dismiss(&node, gaps(&node).await.iter().find(|gap| gap.kind == GapKind::NewAtSource).unwrap()).await;
        }
        carry_out(&node, drafted(&node, &[GapKind::MissingDetail], by_filter()).await).await;
        assert_eq!(text_of(&node, &entry).await.subject.positions, [expected]);
    }
}

#[tokio::test]
async fn the_amendment_for_a_remark_brings_the_entrys_routine_along() {
    let mut record = own_record();
    let (node, entry) = listed_by("FR", &record).await;
    record.subject.nationalities = vec!["LB".parse().unwrap()];
    record.subject.positions = vec!["Laid up".to_owned()];
    record.subject.notes.push("Sold.".to_owned());
    import(&node, &record).await;
    let open = gaps(&node).await;
    let remark = open.iter().find(|gap| gap.what == "remark: Sold.").unwrap();
    carry_out(&node, drafted_by_ids(&node, &[remark]).await).await;
    assert_eq!(text_of(&node, &entry).await.subject.nationalities, record.subject.nationalities);
    assert_eq!(gaps(&node).await, []);
}

#[tokio::test]
async fn whoever_approves_a_draft_is_told_that_its_record_has_changed_since() {
    let mut record = own_record();
    let (node, _) = listed_by("FR", &record).await;
    let first = record.clone();
    record.subject.nationalities.push("LB".parse().unwrap());
    import(&node, &record).await;
    let DraftedItem::Proposal(draft) = drafted(&node, &[], by_filter()).await.drafts[0].what else { panic!() };
    let asked = node.ballots.requests.request_tabling(&operator(), draft, None, None).await.unwrap();
    let id = node.approvals.ask(asked).await.unwrap().approval.id;
    let changed = CautionCode::SourceChanged { records: vec![record.record.to_string()] };
    let is_told =
        async || node.approvals.approval(&operator(), &id).await.unwrap().warnings.cautions.contains(&changed);
    assert!(!is_told().await);
    import(&node, &first).await;
    assert!(is_told().await);
}

#[tokio::test]
async fn whoever_approves_a_vote_or_a_measure_is_told_that_its_record_is_gone() {
    let record = own_record();
    let node = TestNode::with_rules(4).await;
    let removed = CautionCode::SourceChanged { records: vec![record.record.to_string()] };
    let is_told =
        async |id: &str| node.approvals.approval(&operator(), id).await.unwrap().warnings.cautions.contains(&removed);
    import(&node, &record).await;
    let draft = store_draft(&node, drafted_text(&record)).await;
    node.approve(node.ballots.requests.request_tabling(&operator(), draft, None, None).await.unwrap()).await;
    let ballot = node.agreed_list.consensus().read(|list| list.open_ballots().next().unwrap().id.to_string());
    let vote = node.ballots.requests.request_vote(&operator(), &ballot, Choice::Yes, None, false).await.unwrap();
    let vote = node.approvals.ask(vote).await.unwrap().approval.id;
    assert!(!is_told(&vote).await);
    import_of(&node, "FR", &[]).await;
    assert!(is_told(&vote).await);

    import(&node, &record).await;
    node.approvals.decide(&approver(), &vote, ApproverDecision::Yes(None)).await.unwrap();
    let measure = drafted(&node, &[], by_filter()).await.approval.unwrap().approval.id;
    assert!(!is_told(&measure).await);
    import_of(&node, "FR", &[]).await;
    assert!(is_told(&measure).await);
}

#[tokio::test]
async fn a_filter_that_can_find_no_gap_is_refused() {
    let (node, entry) = listed_by("FR", &own_record()).await;
    let find = async |filter| node.official_lists.gaps(&operator(), &filter).await.map(drop);
    let of_entry = |entry| GapFilter { entries: [entry].into(), ..GapFilter::default() };
    find(of_entry(entry)).await.unwrap();
    find(of_entry("CW-2020-0099".parse().unwrap())).await.unwrap_err();
    find(GapFilter { programmes: ["CHEMM".to_owned()].into(), ..GapFilter::default() }).await.unwrap_err();
}

#[tokio::test]
async fn an_open_amendment_neither_hides_a_remark_nor_gets_a_rival() {
    let mut record = whole_record();
    let (node, _) = listed_by("FR", &record).await;
    record.subject.nationalities.push("LB".parse().unwrap());
    record.subject.notes.push("Deceased.".to_owned());
    import(&node, &record).await;
    assert_eq!(drafted(&node, &[], by_filter()).await.drafts.len(), 1);
    let [remark] = &tasks(&node).await[..] else { panic!() };
    assert_eq!(remark.what, "remark: Deceased.");
    let made = drafted_by_ids(&node, &[remark]).await;
    assert_eq!((made.drafts.len(), made.left), (0, 1));
}

#[tokio::test]
async fn the_notes_of_a_table_count_once_it_is_imported_without_added_columns() {
    let (node, _) = listed_by("FR", &whole_record()).await;
    let mut joined = Designation::new("uk:3".parse().unwrap(), whole_record().subject);
    joined.subject.notes = vec!["Makes sarin.".to_owned(), "Int. notes: our source says so".to_owned()];
    import_columns(&node, "GB", std::slice::from_ref(&joined), false).await;
    assert_eq!(tasks(&node).await, []);
    let subjects = node.official_lists.find_gaps(&operator()).await.unwrap().subjects;
    let for_draft = node.official_lists.sources(&subjects, &[joined.record.clone()]).await.unwrap();
    assert_eq!(for_draft[0].subject.notes, ["Makes sarin."]);

    import_columns(&node, "GB", &[joined], true).await;
    assert!(only_gap(&node).await.what.starts_with("remark: Makes sarin."));
    assert_eq!(tasks(&node).await.len(), 1);
}
