//! Changed posts, remarks, reasons and names are drafted, and the drafts end their gaps.

use proptest::prelude::*;
use serde_json::json;

use super::comparison_tests::{Scene, day, history, read};
use super::*;
use crate::list::entry_graph::EntryGraph;
use crate::official::designation::Designation;
use crate::records::marking::{Marking, Tier};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{NameKind, NameQuality, SourceRecord};
use crate::values::canonical::Hex32;

const PLANT: &str = "He ran a filling plant";
const ORDER: &str = "He personally ordered the attack";

/// A record with posts, remarks and reasons.
fn record(id: &str, posts: &[&str], notes: &[&str], reasons: &[&str]) -> Designation {
    let names = json!([{"full": "VERIK, Tolan", "kind": "primary"}]);
    let subject = read(json!({"kind": "person", "names": names, "positions": posts, "notes": notes}));
    Designation { reasons: read(json!(reasons)), ..Designation::new(id.parse().unwrap(), subject) }
}

/// An entry that was listed on day 1, and the days of its node.
struct Desk {
    scene: Scene,
    texts: Vec<PublicPart>,
    imports: Vec<(usize, Designation)>,
}

impl Desk {
    fn listing(records: &[Designation]) -> Self {
        let mut part = draft(records, Marking::originator_only(Tier::Official), day(0)).unwrap().public_part();
        part.statement_of_case = with_statement(&part.statement_of_case, "We agree.");
        let scene = Scene { tabled: 1, first_text: Some(part.clone()), ..Scene::default() };
        let mut desk = Self { scene, texts: vec![part], imports: Vec::new() };
        records.iter().for_each(|record| desk.import_on(0, record.clone()));
        desk
    }

    fn import(&mut self, record: Designation) {
        self.import_on(self.imports.len() + 1, record);
    }

    fn import_on(&mut self, number: usize, record: Designation) {
        self.imports.push((number, record));
        let ids: BTreeSet<_> = self.imports.iter().map(|(_, it)| &it.record).collect();
        let texts = |id: &SourceRecord| Vec::from_iter(self.imports.iter().filter(|(_, it)| it.record == *id).cloned());
        self.scene.histories = ids.into_iter().map(|id| history(&texts(id), true)).collect();
    }

    fn text(&self) -> &PublicPart {
        self.texts.last().unwrap()
    }

    fn gaps(&self) -> Vec<Gap> {
        self.scene.gaps(self.text().clone())
    }

    fn said(&self) -> Vec<(String, Option<Remedy>)> {
        self.gaps().into_iter().map(|gap| (gap.what, gap.remedy)).collect()
    }

    fn amend(&mut self, change: impl FnOnce(&mut PublicPart)) {
        let mut part = self.text().clone();
        change(&mut part);
        let removed = |earlier| RemovedDigests::of(earlier, &part, &EntryGraph::default(), Hex32([7; 32]));
        self.scene.removed.from_texts = self.texts.iter().map(removed).collect();
        self.texts.push(part);
    }

    fn draft_by_filter(&mut self) {
        let gaps = self.gaps().into_iter().filter(|gap| gap.remedy != Some(Remedy::Reconsider));
        let revisions: Vec<Revision> = gaps.map(|gap| gap.revision.routine_part()).collect();
        self.amend(|part| revise(part, &revisions));
    }

    fn draft_by_ids(&mut self) {
        let gaps = self.gaps();
        self.amend(|part| revise(part, gaps.iter().map(|gap| &gap.revision)));
    }

    /// The paragraphs of the statement between the common grounds and the lists.
    fn quotations(&self) -> Vec<&str> {
        self.text().statement_of_case.split("\n\n").filter(|paragraph| paragraph.contains('“')).collect()
    }
}

#[test]
fn a_filter_replaces_a_post_and_its_quotation_and_leaves_a_death_to_its_id() {
    let mut desk = Desk::listing(&[record("us:7", &["Minister of Defence"], &[], &[])]);
    desk.import(record("us:7", &["Former Minister of Defence"], &["Deceased."], &[]));
    desk.draft_by_filter();
    assert_eq!(desk.text().subject.positions, ["Former Minister of Defence"]);
    assert_eq!(desk.quotations(), ["List us (no. 7), position: “Former Minister of Defence”"]);
    assert_eq!(desk.said(), [("remark: Deceased.".to_owned(), Some(Remedy::ReadFirst))]);

    desk.draft_by_ids();
    assert_eq!(desk.text().subject.notes, ["List us (no. 7), remark: “Deceased.”"]);
    assert_eq!(desk.gaps(), []);
}

#[test]
fn changed_reasons_replace_their_quotation_in_its_place_and_go_into_the_notes() {
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[&format!("{PLANT}. {ORDER}.")])]);
    desk.import(record("us:7", &[], &[], &[&format!("{PLANT}. Reportedly deceased.")]));
    let before = desk.text().clone();
    desk.draft_by_filter();
    assert_eq!(*desk.text(), before);

    desk.draft_by_ids();
    assert_eq!(desk.text().statement_of_case, before.statement_of_case.replace(ORDER, "Reportedly deceased"));
    assert_eq!(desk.text().subject.notes, [format!("List us (no. 7): “{PLANT}. Reportedly deceased.”")]);
    assert_eq!(desk.gaps(), []);
}

#[test]
fn a_note_that_changes_again_is_replaced_whole_and_no_line_of_it_is_quoted_alone() {
    const DOUBT: &str = "It has not been established that Amb. Verik\nordered the test; or knew of it. He denies it.";
    let saying = |left: &str| record("us:7", &[], &[], &[&format!("{DOUBT} He left in {left}.")]);
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[PLANT])]);
    desk.import(saying("2024"));
    desk.draft_by_ids();
    desk.import(saying("2025"));
    let removal: Vec<Gap> = desk.gaps().into_iter().filter(|gap| gap.kind == GapKind::ChangedAtSource).collect();
    let mut without_the_news = desk.text().clone();
    revise(&mut without_the_news, removal.iter().map(|gap| &gap.revision));
    let whole = [format!("List us (no. 7): “{DOUBT} He left in 2025.”")];
    assert_eq!(without_the_news.subject.notes, whole);

    desk.draft_by_ids();
    assert_eq!(desk.text().subject.notes, whole);
    assert_eq!(desk.gaps(), []);
}

#[test]
fn no_filter_puts_new_reasons_beside_the_old_ones_if_only_the_post_in_them_has_changed() {
    let holding = |post: &str| record("us:7", &[post], &[], &[&format!("{post}. {PLANT}.")]);
    let mut desk = Desk::listing(&[holding("Minister of Energy since 2014")]);
    desk.import(holding("Former Minister of Energy"));
    desk.draft_by_filter();
    assert_eq!(desk.text().statement_of_case.matches(PLANT).count(), 1, "{:?}", desk.quotations());
    desk.draft_by_ids();
    assert!(!desk.text().statement_of_case.contains("since 2014"), "{:?}", desk.quotations());
    assert!(desk.text().statement_of_case.contains(&format!("Former Minister of Energy. {PLANT}")));
    assert_eq!(desk.gaps(), []);
}

#[test]
fn what_people_wrote_stays() {
    for written in ["We know this. List us (no. 7): “{}”", "List us (no. 7): “{}” We agree.", "Our court said: “{}”"]
    {
        let mut desk = Desk::listing(&[record("us:7", &[], &[], &[ORDER])]);
        desk.amend(|part| {
            part.statement_of_case = written.replace("{}", ORDER);
            part.subject.positions.push("Paymaster".into());
        });
        desk.import(record("us:7", &[], &[], &[]));
        let gaps = desk.gaps();
        assert_eq!(gaps.len(), 1, "{written}");
        assert_eq!((gaps[0].remedy, &gaps[0].revision), (None, &Revision::default()), "{written}");
    }
}

#[test]
fn nothing_is_dropped_while_a_record_has_it_or_is_not_known_in_full() {
    let first = |id| record(id, &["Director"], &[], &[ORDER]);
    let withdrawn = || {
        let mut desk = Desk::listing(&[first("us:7")]);
        desk.import(record("us:7", &[], &[], &[]));
        desk
    };
    assert_eq!(withdrawn().gaps()[0].remedy, Some(Remedy::ReadFirst));

    let mut unread = withdrawn();
    unread.scene.unread.insert("us".parse().unwrap());
    let mut lacking = withdrawn();
    lacking.amend(|part| part.subject.source_records.push("au:2".parse().unwrap()));
    let mut kept = withdrawn();
    kept.import(first("un:3"));
    for (desk, why) in
        [(unread, "; us was not read in full"), (lacking, "; this node lacks au:2"), (kept, "; un:3 still has it")]
    {
        let [(what, remedy)] = &desk.said()[..] else { panic!("{:?}", desk.said()) };
        assert!(what.ends_with(why), "{what}");
        assert_eq!(*remedy, None);
    }
}

#[test]
fn a_post_that_another_live_record_has_is_no_gap_but_a_former_one_in_its_reasons_keeps_none_alive() {
    let director = record("us:7", &["Director of the Academy"], &[], &[]);
    let mut desk = Desk::listing(&[director.clone(), record("un:3", &["Director of the Academy"], &[], &[])]);
    desk.import(record("us:7", &[], &[], &[]));
    assert_eq!(desk.gaps(), []);

    let mut desk = Desk::listing(&[director, record("un:3", &[], &[], &["Former Director of the Academy."])]);
    desk.import(record("us:7", &[], &[], &[]));
    desk.draft_by_filter();
    assert_eq!(desk.text().subject.positions, [""; 0]);
    assert_eq!(desk.gaps(), []);
}

#[test]
fn an_old_copy_of_a_list_undoes_no_amendment() {
    let old = record("us:7", &["Director"], &[], &[]);
    let mut desk = Desk::listing(std::slice::from_ref(&old));
    desk.import(record("us:7", &["Adviser"], &[], &[]));
    desk.draft_by_filter();
    desk.import(old);
    assert!(
        desk.said().contains(&("position: Director; an amendment has removed it".into(), Some(Remedy::Reconsider)))
    );
    desk.draft_by_filter();
    assert_eq!(desk.text().subject.positions, ["Adviser"]);
    desk.draft_by_ids();
    assert_eq!(desk.text().subject.positions, ["Director"]);
    assert_eq!(desk.gaps(), []);
}

#[test]
fn a_new_sentence_does_not_bring_back_a_removed_one_beside_it() {
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[&format!("{PLANT}. {ORDER}.")])]);
    desk.amend(|part| part.statement_of_case = "He made munitions.".into());
    desk.import(record("us:7", &[], &[], &[&format!("{PLANT}. {ORDER}. He has retired.")]));
    desk.draft_by_ids();
    assert_eq!(desk.text().subject.notes, [""; 0]);
    assert_eq!(desk.text().statement_of_case, "He made munitions.");
    let by_hand = "no draft can quote the whole text, so add it to the entry's notes or posts by hand";
    assert!(desk.said().contains(&(format!("remark: … He has retired.; {by_hand}"), None)), "{:?}", desk.said());
    desk.amend(|part| part.subject.notes.push("He has retired.".into()));
    assert!(desk.gaps().iter().all(|gap| !gap.what.contains(by_hand)), "{:?}", desk.said());
}

#[test]
fn a_remark_that_is_too_long_for_a_note_is_not_drafted_again_and_again() {
    let mut desk = Desk::listing(&[record("un-sc:7", &[], &["He ran a plant."], &[])]);
    let long = String::from_iter((0..400).map(|number| format!("He ran the plant number {number}. ")));
    desk.import(record("un-sc:7", &[], &[&long], &[]));
    desk.draft_by_ids();
    let left = desk.gaps();
    assert!(left.iter().any(|gap| gap.what.contains("by hand")), "{:?}", desk.said());
    assert!(left.iter().all(|gap| gap.revision.is_empty()), "{:?}", desk.said());
}

#[test]
fn a_part_of_a_text_is_shown_as_an_excerpt() {
    let denial = |end: &str| format!("There is no proof that Messrs. Olm and Verik hid the {end}. He has retired.");
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[&denial("fuel")])]);
    desk.import(record("us:7", &[], &[], &[&denial("shells")]));
    let said = Vec::from_iter(desk.said().into_iter().map(|(what, _)| what)).join("\n");
    assert!(said.contains("was “Olm and Verik hid the fuel” (excerpt)"), "{said}");
    assert!(said.contains("remark: … Olm and Verik hid the shells. …"), "{said}");
}

#[test]
fn no_part_of_a_post_is_drafted_if_an_amendment_has_removed_the_rest() {
    let mut desk = Desk::listing(&[record("us:7", &["Former Dep. Minister of Industry"], &[], &[PLANT])]);
    desk.amend(|part| part.subject.positions.clear());
    desk.import(record("us:7", &["Former Dep. Minister of Defence"], &[], &[PLANT]));
    desk.draft_by_ids();
    assert_eq!(desk.text().subject.positions, [""; 0]);
    assert!(desk.said().iter().any(|(what, _)| what.contains("Minister of Defence")), "{:?}", desk.said());
}

#[test]
fn a_post_or_note_counts_as_removed_although_the_statement_still_quotes_it() {
    let mut desk = Desk::listing(&[record("us:7", &["Colonel"], &[], &[])]);
    desk.import(record("us:7", &["Brigadier"], &["He has retired."], &[]));
    desk.draft_by_ids();
    assert_eq!(desk.text().subject.positions, ["Brigadier"]);
    desk.amend(|part| {
        part.subject.positions.clear();
        part.subject.notes.clear();
    });
    assert!(desk.text().statement_of_case.contains("Brigadier"));
    assert_eq!(Vec::from_iter(desk.gaps().iter().map(|gap| gap.remedy)), [Some(Remedy::Reconsider); 2]);
    desk.draft_by_filter();
    assert_eq!(desk.text().subject.positions, [""; 0]);
}

#[test]
fn the_first_remarks_of_a_record_are_compared_with_the_entry_alone() {
    let remarked = |id| record(id, &[], &["Makes sarin.", "passport 12: expired", "DOB 1961-01-01"], &[]);
    let expected = [("remark: Makes sarin.".to_owned(), Some(Remedy::ReadFirst))];
    let mut joined = Desk::listing(&[record("us:7", &[], &[], &[])]);
    joined.import_on(0, remarked("un:3"));
    assert_eq!(joined.said(), expected);

    let mut late = Desk::listing(&[record("us:7", &[], &[], &[])]);
    late.imports.clear();
    late.import_on(5, remarked("us:7"));
    assert_eq!(late.said(), expected);

    let mut quoted = Desk::listing(&[remarked("us:7")]);
    quoted.imports.clear();
    quoted.import_on(5, remarked("us:7"));
    assert_eq!(quoted.gaps(), []);
}

#[test]
fn the_notes_of_a_table_that_may_have_an_added_column_are_not_drafted() {
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[])]);
    desk.scene.with_foreign_notes.insert("uk".parse().unwrap());
    desk.import(record("uk:3", &[], &["Comments: our source says so"], &[]));
    assert_eq!(desk.gaps(), []);
    desk.import(record("uk:3", &[], &["Comments: our source says so", "Deceased."], &[]));
    assert_eq!(desk.said(), [("remark: Deceased.; import uk again before it is drafted".to_owned(), None)]);
}

#[test]
fn the_dismissal_of_one_gap_for_posts_and_remarks_covers_both_of_its_halves() {
    let mut desk = Desk::listing(&[record("us:7", &[], &[], &[])]);
    desk.import(record("us:7", &["Adviser"], &["Deceased."], &[]));
    let former = GapId::of(GapKind::NewAtSource, &["CW-2026-0001", "us:7", "deceasedadviser"]);
    let report = Report::new(desk.gaps(), &[former].into());
    assert_eq!([report.gaps.len(), report.dismissed.len()], [0, 2]);
}

fn with_alias(id: &str, kind: NameKind, quality: NameQuality) -> Designation {
    let mut record = record(id, &[], &[], &[]);
    if kind == NameKind::Primary {
        record.subject.names[0].kind = NameKind::Alias;
    }
    record.subject.names.push(read(json!({"full": "Kasimir Dravenne", "kind": kind, "quality": quality})));
    record
}

#[test]
fn a_weak_name_becomes_strong_if_it_is_primary_or_strong_on_a_list_that_marks_weak_ones() {
    use NameKind::{Alias, Primary};
    use NameQuality::{Strong, Weak};
    for (other, expected) in [
        (with_alias("ca:3", Primary, Strong), Strong),
        (with_alias("un:3", Alias, Strong), Strong),
        (with_alias("ca:3", Alias, Strong), Weak),
        (with_alias("un:3", Alias, Weak), Weak),
    ] {
        let mut desk = Desk::listing(&[with_alias("us:7", Alias, Weak)]);
        desk.import(other.clone());
        desk.draft_by_filter();
        assert_eq!(desk.text().subject.names[1].quality, expected, "{other:?}");
        assert_eq!(desk.gaps(), []);
    }
}

#[test]
fn no_filter_makes_a_name_strong_that_an_amendment_made_weak() {
    let mut desk = Desk::listing(&[with_alias("us:7", NameKind::Alias, NameQuality::Strong)]);
    desk.amend(|part| part.subject.names[1].quality = NameQuality::Weak);
    desk.import(with_alias("un:3", NameKind::Primary, NameQuality::Strong));
    desk.draft_by_filter();
    assert_eq!(desk.text().subject.names[1].quality, NameQuality::Weak);
    assert!(desk.said().iter().any(|(what, _)| what.ends_with("an amendment has made it weak")));
}

#[test]
fn a_programme_is_that_of_its_authority_and_a_stored_digest_of_its_code_still_counts() {
    let under = |authority: &str| {
        let mut part = Desk::listing(&[record("us:7", &[], &[], &[])]).text().clone();
        part.subject.programmes = read(json!([{"authority": authority, "code": "Syria"}]));
        part
    };
    let bare = Desk::listing(&[record("us:7", &[], &[], &[])]).text().clone();
    let network = EntryGraph::default();
    let key = Hex32([7; 32]);
    let removed = |digests| RemovedDetails { from_texts: vec![digests], is_incomplete: false };
    let fresh = removed(RemovedDigests::of(&under("US-OFAC"), &bare, &network, key));
    assert_eq!(fresh.restored_by(&under("US-OFAC"), &bare, &network), ["Syria"]);
    assert_eq!(fresh.restored_by(&under("GB-OFSI"), &bare, &network), [""; 0]);

    let digest = Hex32(crate::sha256(&[key.0.as_slice(), b"programme\nsyria"].concat()));
    let stored = removed(read(json!({"key": key, "digests": [digest]})));
    assert_eq!(stored.restored_by(&under("US-OFAC"), &bare, &network), ["Syria"]);
}

const POSTS: [&str; 3] = ["Minister of Defence", "Former Minister of Defence", "Adviser"];
const SENTENCES: [&str; 5] = [PLANT, ORDER, "Deceased", "He buys precursors abroad", "Lives in Homs"];

/// The posts, the sentences of a remark, and those of the reasons.
fn edition() -> impl Strategy<Value = [Vec<&'static str>; 3]> {
    let some = |of: &'static [&'static str]| prop::sample::subsequence(of, 0..=2);
    [some(&POSTS), some(&SENTENCES), some(&SENTENCES)]
}

fn record_of(id: &str, [posts, remark, reasons]: &[Vec<&str>; 3]) -> Designation {
    let text =
        |sentences: &[&str]| Vec::from_iter((!sentences.is_empty()).then(|| format!("{}.", sentences.join(". "))));
    let mut record = record(id, posts, &[], &[]);
    record.subject.notes = text(remark);
    record.reasons = text(reasons);
    record
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn drafts_follow_any_changes_and_a_filter_touches_no_remark(editions in prop::collection::vec(edition(), 2..5)) {
        let mut desk = Desk::listing(&[record_of("us:7", &editions[0])]);
        for edition in &editions[1..] {
            desk.import(record_of("us:7", edition));
            let before = desk.text().clone();
            desk.draft_by_filter();
            prop_assert_eq!(&desk.text().subject.notes, &before.subject.notes);
            for sentence in SENTENCES {
                let is_weighed = editions[0].concat().contains(&sentence) || json!(before).to_string().contains(sentence);
                prop_assert!(is_weighed || !desk.text().statement_of_case.contains(sentence), "{sentence}");
            }
            desk.draft_by_ids();
            desk.draft_by_ids();

            let text = json!(desk.text()).to_string();
            let posts: BTreeSet<&str> = desk.text().subject.positions.iter().map(String::as_str).collect();
            prop_assert_eq!(posts, BTreeSet::from_iter(edition[0].iter().copied()));
            // A text is quoted whole or not at all. If an amendment has removed a part, a gap leaves it to a person.
            let gaps = desk.gaps();
            let is_left = |text: &[&str]| text.len() > 1 && gaps.iter().any(|gap| text.iter().any(|it| gap.what.contains(it)));
            for sentence in SENTENCES {
                let is_wanted = edition[2].contains(&sentence) && !is_left(&edition[2]);
                prop_assert!(!is_wanted || text.contains(sentence), "{sentence} is missing: {text}");
                prop_assert!(edition.concat().contains(&sentence) || !text.contains(sentence), "{sentence} stays: {text}");
            }
            // The entry may rest on a remark of the listing that it never quoted. Only a person can tell.
            for gap in &gaps {
                let of_long_texts = edition[1..].iter().filter(|text| text.len() > 1).flatten();
                let mut explained = editions[0][1].iter().chain(of_long_texts);
                prop_assert!(gap.revision.is_empty() && explained.any(|it| gap.what.contains(it)), "{gap:?}");
            }
        }
    }
}
