//! What a node finds does not depend on which versions of a list it happens to have imported.

use std::collections::BTreeMap;

use proptest::prelude::*;
use serde_json::{Value, json};

use super::tests::listed_entry;
use super::*;
use crate::list::consolidated_text::ConsolidatedText;
use crate::list::entry_graph::EntryGraph;
use crate::list::{AttachedMeasure, Measure};
use crate::official::designation::Designation;
use crate::records::marking::{Marking, Tier};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{Slug, SourceRecord};
use crate::testing::member;
use crate::values::timestamp::Timestamp;

/// A detail that a version of a record can have.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Detail {
    field: &'static str,
    /// A gap about it has this text. No two details of one list have a part of it in common.
    text: String,
    /// Only names and numbers can be doubted.
    is_doubted: bool,
    /// Only an address can have one.
    remark: Option<&'static str>,
}

type Version = Vec<Detail>;

const FIELDS: [&str; 7] =
    ["names", "birth_dates", "birth_places", "nationalities", "identifiers", "addresses", "notes"];

/// The fields and texts of the details that a list ever has.
fn universe() -> impl Strategy<Value = Vec<(&'static str, String)>> {
    let drawn = (prop::sample::select(&FIELDS[..]), "[a-z]{6}", 0..4_usize, 1..4_usize);
    prop::collection::vec(drawn, 1..14).prop_map(|drawn| {
        let detail = |(at, (field, word, form, years)): (usize, (&'static str, String, usize, usize))| {
            let year = 1920 + 5 * at;
            let text = match (field, form) {
                ("birth_dates", 0) => format!("{year}-03-14"),
                ("birth_dates", 1) => year.to_string(),
                ("birth_dates", 2) => format!("{year}~"),
                ("birth_dates", _) => format!("{year}/{}", year + years),
                ("nationalities", _) => "SY LB IQ JO EG LY TN DZ MA YE OM QA KW BH".split(' ').nth(at).unwrap().into(),
                ("identifiers", _) => format!("N71{at:02}455"),
                _ => format!("Q{word}{}", char::from(b'a' + at as u8)),
            };
            (field, text)
        };
        drawn.into_iter().enumerate().map(detail).collect()
    })
}

fn version(universe: Vec<(&'static str, String)>) -> impl Strategy<Value = Version> {
    let remark = prop::sample::select(&[None, Some("Former residence"), Some("Office")][..]);
    let stated = prop::option::weighted(0.6, (any::<bool>(), remark));
    prop::collection::vec(stated, universe.len()).prop_map(move |stated| {
        let mut version = Version::new();
        for ((field, text), stated) in universe.iter().zip(stated) {
            let Some((is_doubted, remark)) = stated else { continue };
            let is_doubted = is_doubted && ["names", "identifiers"].contains(field);
            let remark = remark.filter(|_| *field == "addresses");
            version.push(Detail { field, text: text.clone(), is_doubted, remark });
        }
        version
    })
}

fn record(version: &[Detail]) -> Designation {
    let mut subject = json!({"kind": "person", "names": [{"full": "VERIK, Tolan", "kind": "primary"}]});
    for Detail { field, text, is_doubted, remark } in version {
        let detail = match *field {
            "names" => json!({"full": text, "quality": if *is_doubted { "weak" } else { "strong" }}),
            "identifiers" => json!({"kind": "passport", "value": text, "scheme": is_doubted.then_some("false")}),
            "addresses" => json!({"city": text, "remark": remark}),
            _ => json!(text),
        };
        let details = subject.as_object_mut().unwrap().entry(*field).or_insert(json!([]));
        details.as_array_mut().unwrap().push(detail);
    }
    Designation::new("us:7".parse().unwrap(), serde_json::from_value(subject).unwrap())
}

pub(super) fn day(number: usize) -> Timestamp {
    format!("2026-01-{:02}T00:00:00Z", number + 1).parse().unwrap()
}

pub(super) fn history(imported: &[(usize, Designation)], is_live: bool) -> History {
    let text = |(number, designation): &(usize, Designation)| RecordText {
        designation: designation.clone(),
        day: "2026".parse().unwrap(),
        imported: day(*number),
    };
    History::new(imported.iter().map(text).collect(), is_live).unwrap()
}

fn text_of(record: &Designation) -> PublicPart {
    draft(std::slice::from_ref(record), Marking::originator_only(Tier::Official), day(0)).unwrap().public_part()
}

/// An entry as the node of the United States sees it, which has the list `us`.
#[derive(Default)]
pub(super) struct Scene {
    pub(super) histories: Vec<History>,
    pub(super) voted: Vec<VotedText>,
    pub(super) measures: Vec<Measure>,
    pub(super) tabled: usize,
    /// The text that listed the entry. `None` if that is the present one.
    pub(super) first_text: Option<PublicPart>,
    pub(super) removed: RemovedDetails,
    pub(super) unread: BTreeSet<Slug>,
    pub(super) with_foreign_notes: BTreeSet<Slug>,
}

impl Scene {
    pub(super) fn gaps(&self, part: PublicPart) -> Vec<Gap> {
        let own = member("US");
        let mut entry = listed_entry(&"CW-2026-0001".parse().unwrap(), 1);
        let attached = |measure: &Measure| AttachedMeasure {
            member: own,
            measure: measure.clone(),
            attached_at: day(0),
            ended: None,
        };
        entry.measures = self.measures.iter().map(attached).collect();
        let basis = Gap {
            records: self.histories.iter().filter(|it| it.is_live).map(|it| it.record().clone()).collect(),
            members: [own].into(),
            ..Gap::of_entry(GapKind::MissingMeasure, GapId::of_measure(&entry.id, own), &entry.id, "", String::new())
        };
        let bases = if self.measures.is_empty() { Vec::new() } else { vec![&basis] };
        compare(&EntrySources {
            entry: &entry,
            cited: &part.subject.source_records.clone(),
            first_text: Some(self.first_text.as_ref().unwrap_or(&part.clone())),
            part: &ConsolidatedText::unmerged(part),
            tabled: day(self.tabled),
            voted: &self.voted,
            histories: &self.histories,
            strangers: &[],
            bases: &bases,
            removed: &self.removed,
            whose: &BTreeMap::from([("us".parse().unwrap(), own)]),
            whole: &BTreeMap::from([("us".parse().unwrap(), "2026".parse().unwrap())]),
            unread: &self.unread,
            marking_weak: &BTreeSet::from(["us".parse().unwrap(), "un".parse().unwrap()]),
            with_foreign_notes: &self.with_foreign_notes,
            network: &EntryGraph::default(),
            own,
            now: day(30),
        })
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn every_changed_detail_is_a_gap_whichever_versions_were_imported_before_the_last(
        versions in universe().prop_flat_map(|all| prop::collection::vec((version(all), any::<bool>()), 2..6)),
        drafted_from in any::<prop::sample::Index>(),
        tabled in 0..8_usize,
    ) {
        let drafted = &drafted_from.get(&versions).0;
        let last = &versions[versions.len() - 1].0;
        let imported = versions.iter().enumerate().filter(|(at, (_, is_imported))| *is_imported || at + 1 == versions.len());
        let imported: Vec<_> = imported.map(|(at, (version, _))| (at + 1, record(version))).collect();
        let scene = Scene { histories: vec![history(&imported, true)], tabled, ..Scene::default() };
        let gaps = scene.gaps(text_of(&record(drafted)));
        let was_imported = |detail: &Detail, until: usize| {
            imported.iter().any(|(at, record)| *at <= until && record.subject.notes.contains(&detail.text))
        };
        // A node that has never seen a remark cannot tell it from the members' words. A remark that the record had at
        // the tabling was known to the drafter.
        let is_shown_gone = |it: &&Detail| it.field != "notes" || was_imported(it, usize::MAX);
        let is_shown_new = |it: &&Detail| it.field != "notes" || !was_imported(it, tabled);
        let gone = drafted.iter().filter(|detail| !last.contains(detail)).filter(is_shown_gone);
        let new = last.iter().filter(|detail| !drafted.contains(detail)).filter(is_shown_new);
        for detail in gone.chain(new) {
            // A gap names only the last few of many withdrawn sentences.
            let is_about_it = |gap: &&Gap| gap.what.contains(&detail.text) || (detail.field == "notes" && gap.what.contains(" more"));
            let gap = gaps.iter().find(is_about_it);
            prop_assert!(gap.is_some_and(|gap| gap.concerns_proposer), "{detail:?}: {gaps:#?}");
        }
        // The entry may rest on a remark that the record had at the tabling.
        let is_about_remarks = |gap: &Gap| gap.kind == GapKind::ChangedAtSource && gap.what.contains("changed: remark: ");
        prop_assert!(drafted != last || gaps.iter().all(is_about_remarks), "{gaps:#?}");
        let removed = gaps.iter().filter(|gap| gap.remedy == Some(Remedy::Remove));
        for gap in removed {
            let (_, text) = gap.detail.as_ref().unwrap().parts();
            let was_seen = |(_, record): &(usize, Designation)| json!(record).to_string().contains(text.rsplit(' ').next().unwrap());
            prop_assert!(imported.iter().any(was_seen), "{gap:?}");
        }
    }
}

fn with_passport() -> Version {
    vec![Detail { field: "identifiers", text: "N7104455".into(), is_doubted: false, remark: None }]
}

#[test]
fn only_the_version_from_which_this_node_drafted_shows_that_a_detail_is_the_members_own() {
    let part = text_of(&record(&with_passport()));
    let plain = record(&[]);
    let text = |drafted: Option<usize>, before: Option<&PublicPart>| VotedText {
        subject: part.subject.clone(),
        before: before.map(|part| part.subject.clone()),
        drafted: drafted.map(day),
    };
    for (voted, is_gap) in [
        (vec![text(Some(6), None)], false),
        (vec![text(Some(4), None)], true),
        (vec![text(None, None)], true),
        (vec![text(Some(6), Some(&text_of(&plain)))], false),
        // An amendment only carries on what another member has drafted.
        (vec![text(None, None), text(Some(6), Some(&part))], true),
        (vec![text(Some(6), None), text(None, Some(&part))], false),
    ] {
        let scene = Scene { histories: vec![history(&[(5, plain.clone())], true)], voted, ..Scene::default() };
        let remedies: Vec<_> = scene.gaps(part.clone()).into_iter().map(|gap| gap.remedy).collect();
        assert_eq!(remedies, if is_gap { vec![None] } else { Vec::new() }, "{:?}", scene.voted);
    }
}

#[test]
fn a_first_import_shows_another_remark_on_an_address() {
    let with = |remark: Option<&str>| {
        let mut record = record(&[]);
        record.subject.addresses = serde_json::from_value(json!([{"country": "LY", "remark": remark}])).unwrap();
        record
    };
    let remarks = [None, Some("Resides in Egypt"), Some("Deceased")];
    for (drafted, today) in remarks.into_iter().flat_map(|drafted| remarks.map(|today| (drafted, today))) {
        let scene = Scene { histories: vec![history(&[(5, with(today))], true)], ..Scene::default() };
        let gaps = scene.gaps(text_of(&with(drafted)));
        assert_eq!(gaps.len(), usize::from(drafted != today), "{gaps:?}");
        assert!(gaps.iter().all(|gap| gap.what.contains(today.unwrap_or("a record has no remark"))), "{gaps:?}");
    }
}

#[test]
fn a_day_of_birth_stands_for_its_month_and_year_but_for_no_other_years() {
    let born = |dates: &[&str]| {
        let mut record = record(&[]);
        record.subject.birth_dates = dates.iter().map(|date| date.parse().unwrap()).collect();
        record
    };
    for (known, added, is_missing) in [
        ("1966-05-20", "1966-05", false),
        ("1966-05-20", "1966", false),
        ("1966-05-20", "1966~", true),
        ("1966-05-20", "1958/1967", true),
        ("1966", "1966~", true),
        ("1966~", "1966", false),
    ] {
        let today = born(&[known, added]);
        let scene =
            Scene { histories: vec![history(&[(1, born(&[known])), (2, today.clone())], true)], ..Scene::default() };
        let gaps: Vec<String> = scene.gaps(text_of(&born(&[known]))).into_iter().map(|gap| gap.what).collect();
        assert_eq!(gaps, Vec::from_iter(is_missing.then(|| format!("birth date: {added}"))));
        assert_eq!(scene.gaps(text_of(&today)), [], "a draft from the record with {added}");
    }
}

#[test]
fn without_one_of_its_lists_an_entry_is_not_compared() {
    let plain = record(&[]);
    let scene = Scene { histories: vec![history(&[(5, plain)], true)], ..Scene::default() };
    for (cited, count) in [("au:2", 0), ("us:9", 1)] {
        let mut part = text_of(&record(&with_passport()));
        part.subject.source_records.push(cited.parse().unwrap());
        assert_eq!(scene.gaps(part).len(), count, "{cited}");
    }
}

#[test]
fn a_record_that_has_left_shows_what_it_withdrew_and_adds_nothing() {
    let mut first = record(&with_passport());
    first.reasons = vec!["He personally ordered the attack.".into()];
    let mut last = record(&[]);
    last.subject.nationalities.push("LB".parse().unwrap());
    last.subject.notes.push("Deceased.".into());
    let gaps = |is_live| {
        let histories = vec![history(&[(1, first.clone()), (2, last.clone())], is_live)];
        Scene { histories, tabled: 1, ..Scene::default() }.gaps(text_of(&first))
    };
    let withdrawals = [GapKind::ChangedAtSource, GapKind::WithdrawnDetail];
    let (withdrawn, added): (Vec<Gap>, Vec<Gap>) =
        gaps(true).into_iter().partition(|it| withdrawals.contains(&it.kind));
    assert_eq!([withdrawn.len(), added.len()], [2, 2]);
    let said = |gaps: Vec<Gap>| Vec::from_iter(gaps.into_iter().map(|gap| (gap.id, gap.what)));
    assert_eq!(said(gaps(false)), said(withdrawn));
}

/// A record of a list that states its measures, and a measure, from `REFERENCE PROGRAMME YEAR`.
fn designation_and_measure(words: &str) -> (Designation, Measure) {
    let [reference, programme, year] = words.split(' ').collect::<Vec<_>>()[..] else { panic!("{words}") };
    let mut listed = record(&[]);
    listed.record = SourceRecord { id: reference.to_owned(), ..listed.record };
    listed.subject.source_records = vec![listed.record.clone()];
    listed.subject.programmes = read(json!([{"authority": "A", "code": programme}]));
    listed.listed_on = year.parse().ok();
    let measure = json!({
        "id": format!("M-{reference}"), "programme": programme, "legal_act": "Act", "reference": reference,
        "imposes": ["asset_freeze"], "from": year,
    });
    (listed, read(measure))
}

pub(super) fn read<T: serde::de::DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

#[test]
fn a_measure_stands_on_the_record_that_it_cites_and_nothing_is_guessed_for_the_rest() {
    const PAIR: &str = "differs from";
    const ALL: &str = "one to one";
    for (records, measures, expected) in [
        (&["7 SYRIA 2020"][..], &["7 SYRIA 2020"][..], &[][..]),
        (&["7 SYRIA 2020"], &["x SYRIA 2019"], &[PAIR]),
        (&["7 SYRIA 2020", "8 IRAN 2021"], &["7 SYRIA 2020", "x IRAN 2019"], &[PAIR]),
        (&["7 SYRIA 2020", "8 SYRIA 2021"], &["7 SYRIA 2021", "8 SYRIA 2020"], &[PAIR, PAIR]),
        (&["7 SYRIA 2020", "8 IRAN 2021"], &["x SYRIA 2020", "y IRAN 2021"], &[]),
        (&["7 SYRIA 2020", "8 IRAN 2021"], &["x SYRIA 2020", "y IRAN 2019"], &[ALL]),
        (&["7 SYRIA 2020", "8 SYRIA 2020"], &["7 SYRIA 2020"], &[]),
        (&["7 SYRIA 2020", "8 IRAN 2020"], &["7 SYRIA 2020"], &[ALL]),
        (&["7 SYRIA 2020", "8 IRAN 2020"], &["x Chemicals 2020"], &[]),
        (&["7 SYRIA 2020"], &["7 SYRIA 2020", "x Visas 2018"], &[ALL]),
    ] {
        let records: Vec<Designation> = records.iter().map(|words| designation_and_measure(words).0).collect();
        let scene = Scene {
            histories: records.iter().map(|record| history(&[(1, record.clone())], true)).collect(),
            measures: measures.iter().map(|words| designation_and_measure(words).1).collect(),
            ..Scene::default()
        };
        let gaps = scene.gaps(text_of(&records[0]));
        assert_eq!(gaps.len(), expected.len(), "{measures:?}: {gaps:#?}");
        for (gap, words) in gaps.iter().zip(expected) {
            assert!(gap.what.contains(words), "{measures:?}: {gap:?}");
            assert_eq!(gap.remedy, None);
            assert!(!gap.concerns_proposer);
        }
    }
}

#[test]
fn a_renamed_schedule_is_the_same_change_for_each_of_its_items() {
    let change = |item: u32| {
        let in_schedule = |schedule: &str| Designation {
            legal_basis: vec![format!("Syria: Schedule {schedule}, item {item}")],
            ..record(&with_passport())
        };
        let histories = vec![history(&[(1, in_schedule("Part 2")), (2, in_schedule("2"))], true)];
        Scene { histories, tabled: 1, ..Scene::default() }.gaps(text_of(&in_schedule("2"))).remove(0).change
    };
    let expected = "us has changed: legal basis: was “Syria: Schedule Part 2”, is now “Syria: Schedule 2”";
    assert_eq!([change(5), change(210)], [Some(expected.to_owned()), Some(expected.to_owned())]);
}

#[test]
fn a_record_that_imposes_nothing_needs_no_measure_beside_a_freeze() {
    let (frozen, measure) = designation_and_measure("7 NPWMD 2020");
    let mut exports = designation_and_measure("8 EL 2017").0;
    exports.subject.programmes[0].authority = "US-BIS".into();
    let scene = |exports: &Designation| Scene {
        histories: [&frozen, exports].map(|record| history(&[(1, record.clone())], true)).into(),
        measures: vec![measure.clone()],
        ..Scene::default()
    };
    assert_eq!(scene(&exports).gaps(text_of(&frozen)), []);
    exports.imposes = read(json!(["arms_embargo"]));
    assert_eq!(scene(&exports).gaps(text_of(&frozen)).len(), 1);
}

#[test]
fn a_detail_is_not_withdrawn_while_another_live_record_states_it_as_firmly() {
    let first = record(&with_passport());
    let forged = [Detail { is_doubted: true, ..with_passport().remove(0) }];
    for (other, is_live, is_withdrawn) in
        [(&with_passport()[..], true, false), (&with_passport()[..], false, true), (&forged[..], true, true)]
    {
        let other = Designation::new("un:3".parse().unwrap(), record(other).subject);
        let histories = vec![history(&[(1, first.clone()), (2, record(&[]))], true), history(&[(1, other)], is_live)];
        let gaps = Scene { histories, tabled: 1, ..Scene::default() }.gaps(text_of(&first));
        assert_eq!(gaps.iter().any(|gap| gap.kind == GapKind::WithdrawnDetail), is_withdrawn, "{gaps:?}");
        assert!(gaps.iter().all(|gap| gap.remedy.is_none()), "{gaps:?}");
    }
}
