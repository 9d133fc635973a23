//! Every change at a source reaches a person, and routine undoes no decision.

use std::time::Duration;

use comity_core::approvals::approval::CautionCode;
use comity_core::list::{EntryId, Ground, Measure, Motion};
use comity_core::official::designation::Designation;
use comity_core::official::gaps::{Gap, GapKind, GivenParts, Remedy, draft};
use comity_core::records::proposal::{Involvement, Proposal, PublicPart};
use comity_core::subjects::subject::Subject;
use comity_core::testing::{member, tries};
use comity_core::values::canonical;
use comity_core::{Marking, RecordId, RecordKind, Tier};
use proptest::prelude::*;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::following_tests::{approve, drafted, gaps};
use crate::approvals::link_tests::{adopt, table};
use crate::official_lists::ImportOptions;
use crate::official_lists::drafted::{DraftedItem, GapDrafts};
use crate::official_lists::gap_drafts::GapDraftOptions;
use crate::official_lists::gaps::GapFilter;
use crate::test_node::{TestNode, operator};

const ACCUSATION: &str = "He personally ordered the attack";

pub(super) fn read<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// It names every field, so a new one must be given a value here, and then fails the test until it is compared.
pub(super) fn whole_record() -> Designation {
    let subject = Subject {
        kind: read(json!("vessel")),
        names: read(json!([
            {"full": "SILVER TERN", "kind": "primary"},
            {"full": "Doranek", "kind": "alias", "quality": "weak", "script": "Latn", "language": "fr"},
        ])),
        birth_dates: read(json!(["1961-03-14"])),
        birth_places: read(json!(["Homs"])),
        nationalities: read(json!(["SY"])),
        gender: read(json!("female")),
        positions: read(json!(["Flagship of the fleet"])),
        identifiers: read(json!([{"kind": "passport", "value": "N7104455", "country": "SY", "scheme": "old"}])),
        addresses: read(json!([{
            "street": "1 Quay", "city": "Tartus", "region": "Coast", "postal_code": "77", "country": "SY", "remark": "berth",
        }])),
        contacts: read(json!([{"kind": "phone", "value": "+963 11 1234"}])),
        programmes: read(json!([{"authority": "A", "code": "SYRIA"}])),
        links: read(json!([{
            "relation": "owned_by", "name": "Dalmari Trading", "record": {"list": "us", "id": "9"}, "from": "2001", "until": "2030",
        }])),
        craft: read(json!({
            "call_sign": "YK1", "craft_type": "Tanker", "tonnage": "10", "gross_tonnage": "20", "flag": "Syria", "owner": "Orlo",
        })),
        source_records: read(json!([{"list": "us", "id": "7"}, {"list": "un-sc", "id": "3"}])),
        notes: read(json!(["Seen near the coast in winter."])),
    };
    Designation {
        record: "us:7".parse().unwrap(),
        subject,
        listed_on: read(json!("2020-01-02")),
        amended_on: read(json!("2021-01-02")),
        delisted_on: read(json!("2098-01-02")),
        legal_basis: read(json!(["Executive Order 13582"])),
        reasons: vec![format!("He ran a filling plant. {ACCUSATION}.")],
        imposes: read(json!(["asset_freeze", "travel_ban"])),
    }
}

/// What gives no gap, and why.
const EXEMPT: [(&str, &str); 9] = [
    ("/amended_on", "it says only that something else has changed"),
    ("/record", "with another id it is another record"),
    ("/subject/source_records/0", "that is the record's own id"),
    ("/subject/names/0/kind", "a record has exactly one primary name"),
    ("/subject/names/1/script", "it says only how the name is written"),
    ("/subject/names/1/language", "it says only how the name is written"),
    ("/subject/programmes/0/authority", "it is always that of the list"),
    ("/subject/contacts/0/kind", "the value is the same"),
    ("/subject/links/0/record", "the name is the same, and the reader of the format finds its record"),
];

/// The JSON pointers of all values and of everything that holds values.
fn pointers(value: &Value, at: &str) -> Vec<String> {
    let below: Vec<(String, &Value)> = match value {
        Value::Object(fields) => fields.iter().map(|(name, value)| (format!("{at}/{name}"), value)).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(n, value)| (format!("{at}/{n}"), value)).collect(),
        _ => Vec::new(),
    };
    below.into_iter().flat_map(|(at, value)| [pointers(value, &at), vec![at]].concat()).collect()
}

/// The valid records that have another value there, or none.
fn changed_at(record: &Value, pointer: &str) -> Vec<Designation> {
    let valid = |changed: Value| Designation::from_json(changed.to_string().as_bytes()).ok();
    let whole = valid(record.clone());
    let others =
        ["Executive Order 14312", "arms_embargo", "2025-09-09", "FR", "aircraft", "former", "strong", "weak", "other"];
    let other = others.into_iter().filter(|_| record.pointer(pointer).unwrap().is_string()).find_map(|other| {
        let mut changed = record.clone();
        *changed.pointer_mut(pointer).unwrap() = other.into();
        valid(changed).filter(|changed| Some(changed) != whole.as_ref())
    });
    let (parent, last) = pointer.rsplit_once('/').unwrap();
    let mut without = record.clone();
    match without.pointer_mut(parent).unwrap() {
        Value::Array(items) => drop(items.remove(last.parse().unwrap())),
        fields => drop(fields.as_object_mut().unwrap().remove(last)),
    }
    other.into_iter().chain(valid(without)).filter(|changed| Some(changed) != whole.as_ref()).collect()
}

/// Imports the list of a state, which also has somebody else.
pub(super) async fn import_of(node: &TestNode, state: &str, records: &[Designation]) {
    import_columns(node, state, records, true).await;
}

pub(super) async fn import_columns(node: &TestNode, state: &str, records: &[Designation], only_official: bool) {
    let list = records.first().map_or("us", |first| first.record.list.as_str());
    let mut other = Designation::new(format!("{list}:8").parse().unwrap(), Subject::new(read(json!("person"))));
    other.subject.names = read(json!([{"full": "OTHER, Ann", "kind": "primary"}]));
    let documents = Vec::from_iter(records.iter().chain([&other]).map(canonical::to_vec));
    let options = ImportOptions {
        list: other.record.list,
        member: Some(member(state)),
        programmes: Vec::new(),
        anyway: true,
        has_only_official_columns: only_official,
    };
    let mut import = node.official_lists.begin_import(&operator(), options).await.unwrap();
    import.put(&documents).await.unwrap();
    import.finish(documents.len() as u64, None, Default::default(), None).await.unwrap();
}

pub(super) async fn import(node: &TestNode, record: &Designation) {
    import_of(node, "FR", std::slice::from_ref(record)).await;
}

pub(super) fn official() -> Marking {
    Marking::originator_only(Tier::Official)
}

pub(super) async fn store_draft(node: &TestNode, part: PublicPart) -> RecordId {
    let document = canonical::to_vec(&Proposal::of_text(part, official()));
    node.records.editor.create_record(&operator(), RecordKind::Proposal, &document, None).await.unwrap().id
}

pub(super) async fn table_text(node: &TestNode, part: PublicPart, amends: Option<EntryId>) -> EntryId {
    table(node, store_draft(node, part).await, amends).await
}

pub(super) fn drafted_text(record: &Designation) -> PublicPart {
    let mut part = draft(std::slice::from_ref(record), official(), comity_system::now()).unwrap().public_part();
    part.statement_of_case = comity_core::official::gaps::with_statement(&part.statement_of_case, "We agree.");
    part.involvement.insert(Involvement::Produces);
    part
}

/// A node whose entry was drafted from a state's record. It has a measure if that state is this member.
pub(super) async fn listed_by(state: &str, record: &Designation) -> (TestNode, EntryId) {
    let node = TestNode::with_rules(4).await;
    import_of(&node, state, std::slice::from_ref(record)).await;
    let entry = table_text(&node, drafted_text(record), None).await;
    follow_routine(&node).await;
    assert_eq!(gaps(&node).await, []);
    (node, entry)
}

pub(super) async fn text_of(node: &TestNode, entry: &EntryId) -> PublicPart {
    node.agreed_list.entry(entry).await.unwrap().whole_text.unwrap().into_part()
}

pub(super) async fn amend(node: &TestNode, entry: &EntryId, change: impl FnOnce(&mut PublicPart)) {
    let present = text_of(node, entry).await;
    let mut part = present.clone();
    change(&mut part);
    if part != present {
        table_text(node, part, Some(entry.clone())).await;
    }
}

pub(super) fn measures(node: &TestNode, entry: &EntryId) -> Vec<Measure> {
    let unended = |entry: &comity_core::list::Entry| entry.unended().map(|it| it.measure.clone()).collect();
    node.agreed_list.consensus().read(|list| unended(list.entry(entry).unwrap()))
}

async fn end_measures(node: &TestNode, entry: &EntryId) {
    for measure in measures(node, entry) {
        let day = "2026-06-02".parse().unwrap();
        node.approve(
            node.ballots.requests.request_measure_end(&operator(), entry.clone(), measure.id, day).await.unwrap(),
        )
        .await;
    }
}

pub(super) async fn carry_out(node: &TestNode, made: GapDrafts) {
    for draft in made.drafts {
        if let DraftedItem::Proposal(id) = draft.what {
            Box::pin(table(node, id, draft.entry)).await;
        }
    }
    for approval in [made.approval, made.ending].into_iter().filter(Option::is_some) {
        Box::pin(approve(node, approval)).await;
    }
}

/// Drafts, replaces and approves whatever a filter takes.
pub(super) async fn follow_routine(node: &TestNode) {
    let together = GapDraftOptions::Together { marking: Some(official()), given: GivenParts::default() };
    carry_out(node, drafted(node, &[], together).await).await;
    carry_out(node, drafted(node, &[], GapDraftOptions::Replace(GivenParts::default())).await).await;
}

pub(super) async fn drafted_by_ids(node: &TestNode, gaps: &[&Gap]) -> GapDrafts {
    let filter = GapFilter { ids: gaps.iter().map(|gap| gap.id).collect(), ..GapFilter::default() };
    let drafting = GapDraftOptions::Together { marking: Some(official()), given: GivenParts::default() };
    node.official_lists.draft_gaps(&operator().into(), &filter, &drafting).await.unwrap()
}

pub(super) async fn dismiss(node: &TestNode, gap: &Gap) {
    node.official_lists.judge_gaps(&operator(), &[gap.id], "Checked.".to_owned(), false).await.unwrap();
}

pub(super) async fn tasks(node: &TestNode) -> Vec<Gap> {
    node.official_lists.own_tasks(&operator(), Duration::from_secs(180)).await.unwrap().unwrap().gaps
}

pub(super) async fn only_gap(node: &TestNode) -> Gap {
    <[Gap; 1]>::try_from(gaps(node).await).unwrap().into_iter().next().unwrap()
}

#[tokio::test]
#[ignore = "slow"]
async fn a_change_of_any_field_of_a_record_is_a_gap_and_a_task() {
    let whole = whole_record();
    let record = serde_json::to_value(&whole).unwrap();
    // The list of this member, and that of a state that is no member.
    for state in ["FR", "CH"] {
        let (node, _) = listed_by(state, &whole).await;
        let mut unnoticed = Vec::new();
        for pointer in pointers(&record, "").iter().filter(|it| !EXEMPT.iter().any(|(at, _)| it.starts_with(at))) {
            let changes = changed_at(&record, pointer);
            assert!(!changes.is_empty() || !record.pointer(pointer).unwrap().is_string(), "{pointer} is not tried");
            for changed in changes {
                import_of(&node, state, &[changed]).await;
                unnoticed
                    .extend((gaps(&node).await.is_empty() || tasks(&node).await.is_empty()).then_some(pointer.clone()));
                import_of(&node, state, std::slice::from_ref(&whole)).await;
                assert_eq!(gaps(&node).await, [], "after {pointer} was changed back");
            }
        }
        assert_eq!(unnoticed, [""; 0], "{state}");
    }
}

#[tokio::test]
async fn another_layout_or_a_newer_reader_changes_nothing() {
    let mut record = whole_record();
    record.subject.notes.push("Contact information: +963 11 5678".to_owned());
    let (node, _) = listed_by("FR", &record).await;
    record.subject.notes.pop();
    record.subject.contacts.push(read(json!({"kind": "phone", "value": "+963 11 5678"})));
    record.subject.names.reverse();
    record.subject.gender = Some("F".to_owned());
    record.subject.positions = vec![record.subject.notes.remove(0), "FLAGSHIP OF THE FLEET.".to_owned()];
    record.reasons = vec![format!("{ACCUSATION};"), "He ran a  filling plant".to_owned()];
    record.amended_on = "2026-01-01".parse().ok();
    import(&node, &record).await;
    assert_eq!(Vec::from_iter(gaps(&node).await.into_iter().filter(|it| it.kind == GapKind::ChangedAtSource)), []);
}

#[tokio::test]
async fn a_withdrawn_accusation_is_a_gap_while_the_entry_quotes_it() {
    let mut record = whole_record();
    let (node, entry) = listed_by("FR", &record).await;
    record.reasons = vec!["He ran a filling plant.".to_owned()];
    import(&node, &record).await;
    let what = format!("us:7 has changed: reasons: now without “{ACCUSATION}.” (excerpt); this node lacks un-sc:3");
    assert_eq!(only_gap(&node).await.what, what);
    amend(&node, &entry, |part| part.subject.birth_places.push("Hama".to_owned())).await;
    assert_eq!(only_gap(&node).await.kind, GapKind::ChangedAtSource);
    amend(&node, &entry, |part| part.statement_of_case = part.statement_of_case.replace(ACCUSATION, "")).await;
    assert_eq!(gaps(&node).await, []);

    // An old copy of the list does not bring it back.
    import(&node, &whole_record()).await;
    follow_routine(&node).await;
    assert!(!text_of(&node, &entry).await.statement_of_case.contains(ACCUSATION));
}

#[tokio::test]
async fn a_remark_that_was_quoted_in_the_listing_is_not_new_to_a_node_that_imports_it_later() {
    let node = TestNode::with_rules(4).await;
    let mut record = whole_record();
    import_of(&node, "CH", std::slice::from_ref(&record)).await;
    record.reasons[0].push_str(" He gave the order in person.");
    let entry = table_text(&node, drafted_text(&record), None).await;
    amend(&node, &entry, |part| part.subject.positions.push("Director".to_owned())).await;
    import_of(&node, "CH", &[record]).await;
    assert_eq!(gaps(&node).await, []);
}

#[tokio::test]
async fn a_shortened_sentence_is_shown_with_what_is_left_of_it() {
    let mut record = whole_record();
    record.reasons = vec![format!("{ACCUSATION} on the town and on its hospital")];
    let (node, _) = listed_by("FR", &record).await;
    record.reasons = vec![format!("{ACCUSATION} on the town")];
    import(&node, &record).await;
    let found = gaps(&node).await;
    assert!(found.iter().any(|gap| gap.what.contains(&format!("is now “{ACCUSATION} on the town”"))), "{found:?}");
}

#[tokio::test]
async fn a_dismissal_lapses_when_its_cause_is_imported_again() {
    let whole = whole_record();
    let changed = |change: fn(&mut Designation)| {
        let mut record = whole.clone();
        change(&mut record);
        vec![record]
    };
    let (node, _) = listed_by("FR", &whole).await;
    for records in [
        Vec::new(),
        changed(|it| it.subject.birth_dates.clear()),
        changed(|it| it.subject.nationalities.push("LB".parse().unwrap())),
        changed(|it| it.subject.notes.push("Deceased.".to_owned())),
        changed(|it| it.subject.contacts.clear()),
        changed(|it| drop(it.imposes.remove(0))),
    ] {
        import_of(&node, "FR", &records).await;
        let gap = only_gap(&node).await;
        dismiss(&node, &gap).await;
        let later = Vec::from_iter(records.iter().map(|it| Designation { amended_on: None, ..it.clone() }));
        import_of(&node, "FR", &later).await;
        follow_routine(&node).await;
        assert_eq!(gaps(&node).await, [], "another change leaves it dismissed");
        import(&node, &whole).await;
        import_of(&node, "FR", &records).await;
        assert_eq!(only_gap(&node).await.id, gap.id);
        import(&node, &whole).await;
    }
}

#[tokio::test]
async fn a_list_that_freezes_nothing_keeps_no_freeze_alive_and_a_silent_one_keeps_what_was_given() {
    let mut record = whole_record();
    let (node, entry) = listed_by("FR", &record).await;
    let mut exports = Designation::new("us:70".parse().unwrap(), record.subject.clone());
    exports.subject.programmes = read(json!([{"authority": "US-BIS", "code": "Entity List (EL)"}]));
    import_of(&node, "FR", &[record.clone(), exports.clone()]).await;
    import_of(&node, "FR", &[exports]).await;
    let is_ended = |gap: &Gap| (gap.kind, gap.remedy) == (GapKind::DelistedAtSource, Some(Remedy::EndMeasures));
    assert!(gaps(&node).await.iter().any(is_ended));

    record.imposes.clear();
    record.listed_on = "2019-01-02".parse().ok();
    import(&node, &record).await;
    follow_routine(&node).await;
    let replaced = measures(&node, &entry).pop().unwrap();
    assert_eq!(json!([replaced.from, replaced.imposes]), json!(["2019-01-02", ["asset_freeze", "travel_ban"]]));

    record.imposes = read(json!(["travel_ban"]));
    import(&node, &record).await;
    let table = node.official_lists.compare_measures(&operator()).await.unwrap();
    assert_eq!((table.len(), &table[0].listed.as_ref().unwrap().imposes), (1, &record.imposes));
    assert!(table[0].gap.is_some_and(|(_, is_dismissed)| !is_dismissed));
    follow_routine(&node).await;
    assert_eq!(Vec::from_iter(measures(&node, &entry).into_iter().map(|it| it.imposes)), [record.imposes]);
}

#[tokio::test]
async fn a_former_entry_is_compared_while_a_measure_on_it_is_in_force() {
    let mut record = whole_record();
    let (node, entry) = listed_by("FR", &record).await;
    let motion = Motion::Delist { entry: entry.clone(), ground: Ground::Other };
    adopt(
        &node,
        node.ballots
            .requests
            .request_motion(&operator(), &canonical::to_vec(&motion), "No longer.".into())
            .await
            .unwrap(),
    )
    .await;
    let kinds = async || Vec::from_iter(tasks(&node).await.iter().filter(|it| it.entry.is_some()).map(|it| it.kind));
    record.imposes.remove(0);
    import(&node, &record).await;
    assert_eq!(kinds().await, [GapKind::ChangedAtSource]);
    import_of(&node, "FR", &[]).await;
    assert_eq!(kinds().await, [GapKind::DelistedAtSource]);
    end_measures(&node, &entry).await;
    assert_eq!(kinds().await, []);
}

#[tokio::test]
async fn what_was_removed_or_ended_returns_only_by_its_id_and_with_a_warning_even_after_an_erasure() {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    amend(&node, &entry, |part| (part.subject.identifiers, part.subject.contacts) = Default::default()).await;
    end_measures(&node, &entry).await;
    let first = node.agreed_list.consensus().read(|list| list.entry_texts(&entry).digests[0]);
    node.agreed_list.erase_earlier_text(first).await.unwrap();
    let mut record = whole_record();
    record.subject.nationalities.push("LB".parse().unwrap());
    import(&node, &record).await;
    follow_routine(&node).await;
    let subject = text_of(&node, &entry).await.subject;
    assert_eq!((subject.nationalities.len(), subject.identifiers.len(), subject.contacts.len()), (2, 0, 0));

    let found = gaps(&node).await;
    let decided: Vec<&Gap> = found.iter().filter(|gap| gap.remedy == Some(Remedy::Reconsider)).collect();
    let made = drafted_by_ids(&node, &decided).await;
    let DraftedItem::Proposal(id) = made.drafts[1].what else { panic!("{made:?}") };
    let tabling =
        node.ballots.requests.request_tabling(&operator(), id, None, Some(entry.clone())).await.unwrap().action;
    let mut cautions = Vec::new();
    for action in [made.approval.unwrap().action, tabling] {
        cautions.extend(node.ballots.cautions.cautions(&operator(), &action.commands()[0]).await.unwrap());
    }
    let restored = vec!["passport N7104455 (SY), old".to_owned()];
    assert_eq!(
        cautions,
        [CautionCode::EndedBefore { ended: "2026-06-02".parse().unwrap() }, CautionCode::Restores { entry, restored }]
    );

    record.listed_on = "2026-07-01".parse().ok();
    import(&node, &record).await;
    assert!(gaps(&node).await.iter().any(|gap| (gap.kind, gap.remedy) == (GapKind::MissingMeasure, None)));
}

#[tokio::test]
async fn the_day_of_a_correction_holds_back_no_relisting() {
    let mut record = whole_record();
    let (node, entry) = listed_by("FR", &record).await;
    record.imposes.remove(0);
    import(&node, &record).await;
    follow_routine(&node).await;
    end_measures(&node, &entry).await;
    follow_routine(&node).await;
    assert_eq!(measures(&node, &entry), []);

    record.listed_on = "2026-07-01".parse().ok();
    import(&node, &record).await;
    follow_routine(&node).await;
    assert_eq!(measures(&node, &entry).pop().map(|it| it.from), record.listed_on);
}

#[tokio::test]
async fn a_change_between_drafting_and_tabling_is_a_gap() {
    let node = TestNode::with_rules(4).await;
    let mut record = whole_record();
    import_of(&node, "CH", std::slice::from_ref(&record)).await;
    let id = store_draft(&node, drafted_text(&record)).await;
    record.subject.notes.push("Deceased.".to_owned());
    import_of(&node, "CH", &[record]).await;
    table(&node, id, None).await;
    let gap = only_gap(&node).await;
    assert!(gap.what.contains("Deceased"), "{gap:?}");
}

#[derive(Debug, Clone)]
enum Step {
    /// Imports the record, in which each flag changes one part. With `None`, the imported list lacks the record.
    Import(Option<[bool; 6]>),
    RemovePassport,
    EndMeasure,
    Dismiss(prop::sample::Index),
    FollowAdvice,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        5 => prop::option::weighted(0.85, any::<[bool; 6]>()).prop_map(Step::Import),
        1 => Just(Step::RemovePassport),
        1 => Just(Step::EndMeasure),
        2 => any::<prop::sample::Index>().prop_map(Step::Dismiss),
        3 => Just(Step::FollowAdvice),
    ]
}

fn edition(flags: [bool; 6]) -> Designation {
    let changes: [fn(&mut Designation); 6] = [
        |it| it.subject.birth_dates = read(json!(["1958-11-22"])),
        |it| it.subject.names.push(read(json!({"full": "Golden Tern", "kind": "alias"}))),
        |it| it.subject.positions.clear(),
        |it| it.reasons = vec!["He ran a filling plant. He has died.".to_owned()],
        |it| drop(it.imposes.remove(0)),
        |it| it.legal_basis = vec!["Executive Order 14312".to_owned()],
    ];
    let mut record = whole_record();
    changes.iter().zip(flags).filter(|(_, is_made)| *is_made).for_each(|(change, _)| change(&mut record));
    record
}

/// Whatever routine does not close, a person ends, reviews or dismisses.
async fn follow_advice(node: &TestNode, entry: &EntryId) {
    for _ in 0..4 {
        follow_routine(node).await;
        for gap in gaps(node).await {
            match gap.remedy {
                _ if !gaps(node).await.contains(&gap) => {}
                Some(Remedy::EndMeasures) => end_measures(node, entry).await,
                Some(Remedy::Review) => {
                    node.approve(node.ballots.requests.request_review(&operator(), entry.clone()).await.unwrap()).await
                }
                Some(Remedy::Amend) => {}
                Some(Remedy::ReadFirst) => carry_out(node, drafted_by_ids(node, &[&gap]).await).await,
                None if matches!(
                    gap.kind,
                    GapKind::MissingDetail | GapKind::MissingMeasure | GapKind::DifferingMeasure
                ) => {}
                _ => dismiss(node, &gap).await,
            }
        }
    }
    assert_eq!((gaps(node).await, tasks(node).await), Default::default());
}

async fn play(steps: Vec<Step>) {
    let (node, entry) = listed_by("FR", &whole_record()).await;
    let mut has_passport = true;
    let mut was_ended = false;
    // The measures whose difference was dismissed since the last import.
    let mut kept = None;
    for step in steps.into_iter().chain([Step::FollowAdvice]) {
        match step {
            Step::Import(flags) => {
                import_of(&node, "FR", &Vec::from_iter(flags.map(edition))).await;
                kept = None;
            }
            Step::RemovePassport => {
                amend(&node, &entry, |part| part.subject.identifiers.clear()).await;
                has_passport = false;
            }
            Step::EndMeasure => {
                end_measures(&node, &entry).await;
                kept = None;
            }
            Step::Dismiss(which) => {
                let open = gaps(&node).await;
                let Some(gap) = open.get(which.index(open.len().max(1))) else { continue };
                dismiss(&node, gap).await;
                kept = kept.or((gap.kind == GapKind::DifferingMeasure).then(|| measures(&node, &entry)));
            }
            Step::FollowAdvice => follow_advice(&node, &entry).await,
        }
        let now = measures(&node, &entry);
        assert_eq!(text_of(&node, &entry).await.subject.identifiers.is_empty(), !has_passport);
        assert!(!was_ended || now.is_empty(), "an ended measure is back");
        assert!(kept.as_ref().is_none_or(|kept| *kept == now), "a measure that was kept on purpose is replaced");
        was_ended = now.is_empty();
    }
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 30, ..ProptestConfig::with_cases(tries(24)) })]

    #[test]
    #[ignore = "slow"]
    fn following_all_advice_ends_at_no_gaps_and_reverses_no_decision(steps in prop::collection::vec(step(), 3..12)) {
        tokio::runtime::Builder::new_multi_thread().enable_all().build().unwrap().block_on(play(steps));
    }
}
