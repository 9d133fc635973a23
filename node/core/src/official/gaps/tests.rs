use std::collections::BTreeMap;

use proptest::prelude::*;

use super::detail::missing_details;
use super::*;
use crate::list::{AttachedMeasure, Entry, EntryId, EntryStatus, Measure};
use crate::members::member::MemberId;
use crate::official::designation::Designation;
use crate::official::same_subject::{Groups, Profile};
use crate::official::scope::{Concern, Include, Scope};
use crate::records::marking::{Marking, Tier};
use crate::records::proposal::{Involvement, Proposal, PublicPart};
use crate::subjects::subject::{
    Address, Identifier, Name, NameKind, NameQuality, Slug, SourceRecord, Subject, SubjectKind,
};
use crate::testing::{measure, member, proposal_id};
use crate::values::canonical::{self, Hex32};
use crate::values::timestamp::Timestamp;

/// Official lists, the agreed list, and the members that take part.
struct World {
    designations: Vec<Designation>,
    entries: Vec<(Entry, PublicPart)>,
    members: Vec<Contributor>,
}

const NOW: &str = "2026-12-01T00:00:00Z";

fn instant(text: &str) -> Timestamp {
    text.parse().unwrap()
}

fn whose() -> BTreeMap<Slug, MemberId> {
    let lists = [("au-dfat", "AU"), ("eu-fsf", "EU"), ("uk-ofsi", "GB"), ("us-ofac", "US")];
    lists.map(|(list, whose)| (list.parse().unwrap(), member(whose))).into()
}

impl World {
    fn new(designations: Vec<Designation>) -> Self {
        let contributor = |code: &str| Contributor {
            member: member(code),
            implements: if code == "FR" { vec![member("EU")] } else { Vec::new() },
            has_proposed: false,
        };
        let members = ["AU", "FR", "GB", "JP", "US"].map(contributor).into();
        Self { designations, entries: Vec::new(), members }
    }

    fn groups(&self) -> Groups {
        let entries = self.entries.iter().map(|(entry, part)| Profile::of_entry(&entry.id, part));
        Groups::new(self.designations.iter().map(Profile::of).chain(entries).collect(), &[])
    }

    /// The present designations of the subject that a record is about.
    fn of(&self, groups: &Groups, record: &SourceRecord) -> Vec<Designation> {
        let records: Vec<&SourceRecord> = groups.of(record).unwrap().records().collect();
        let is_there = |d: &&Designation| d.delisted_on.is_none() && records.contains(&&d.record);
        self.designations.iter().filter(is_there).cloned().collect()
    }

    /// A scope that includes everything.
    fn report(&self, dismissed: &BTreeSet<GapId>) -> Report {
        let include = |d: &Designation| Include { concern: Concern::Record(d.record.clone()), because: "all".into() };
        let scope = Scope { include: self.designations.iter().map(include).collect(), exclude: Vec::new() };
        let (groups, whose) = (self.groups(), whose());
        let entries: Vec<&Entry> = self.entries.iter().map(|(entry, _)| entry).collect();
        let (members, now) = (self.members.as_slice(), instant(NOW));
        let whole = whose.keys().map(|list| (list.clone(), "2026".parse().unwrap())).collect();
        let survey = Survey {
            groups: &groups,
            scope: &scope,
            entries: &entries,
            former: &[],
            members,
            whose: &whose,
            retired: &BTreeSet::new(),
            whole: &whole,
            now,
        };
        let mut gaps = survey.gaps();
        for (entry, part) in &self.entries {
            let designations = self.of(&groups, &SourceRecord::of_entry(&entry.id));
            gaps.extend(missing_details(
                &entry.id,
                part,
                &unchanged(&designations),
                &whose,
                &RemovedDetails::default(),
                &[],
            ));
        }
        Report::new(gaps, dismissed)
    }

    fn list(&mut self, part: PublicPart) -> EntryId {
        let id: EntryId = format!("CW-2026-{:04}", self.entries.len() + 1).parse().unwrap();
        let entry = listed_entry(&id, self.entries.len() as u64);
        self.entries.push((entry, part));
        id
    }

    fn attach(&mut self, entry: &EntryId, by: MemberId) {
        let (entry, _) = self.entries.iter_mut().find(|(listed, _)| listed.id == *entry).unwrap();
        let attached = AttachedMeasure { member: by, measure: measure("m-1"), attached_at: instant(NOW), ended: None };
        entry.measures.push(attached);
    }
}

pub(super) fn listed_entry(id: &EntryId, number: u64) -> Entry {
    Entry {
        id: id.clone(),
        status: EntryStatus::Listed,
        ballot: Hex32([1; 32]),
        proposer: member("JP"),
        proposal: proposal_id(member("JP"), number),
        public_part: Hex32([2; 32]),
        listed_at: instant("2026-11-01T00:00:00Z"),
        review_due: instant("2027-11-01T00:00:00Z"),
        consents: Vec::new(),
        command_leaf: 0,
        public_leaf: 0,
        history: Vec::new(),
        measures: Vec::new(),
    }
}

fn unchanged(designations: &[Designation]) -> Vec<History> {
    let text =
        |it: &Designation| RecordText { designation: it.clone(), day: "2026".parse().unwrap(), imported: instant(NOW) };
    designations.iter().filter_map(|it| History::new(vec![text(it)], true)).collect()
}

fn draft(designations: &[Designation], marking: Marking) -> Option<Proposal> {
    super::draft(designations, marking, instant(NOW))
}

/// Completes a draft, as its author would.
fn completed(draft: Proposal) -> PublicPart {
    draft.check().unwrap();
    let mut part = draft.public_part();
    assert!(part.check_case().is_err(), "a draft says what is to be completed");
    let (before, _) = part.statement_of_case.split_once(Proposal::TO_BE_COMPLETED).unwrap();
    part.statement_of_case = format!("{before}It makes the rockets that carry the agent.");
    part.involvement.insert(Involvement::Produces);
    part.check_case().unwrap();
    // Tabled texts are parsed again.
    PublicPart::from_json(&canonical::to_vec(&part)).unwrap()
}

fn designation(record: &str, name: &str) -> Designation {
    let record: SourceRecord = record.parse().unwrap();
    let mut subject = Subject::new(SubjectKind::Person);
    subject.names = vec![named(name, NameKind::Primary)];
    Designation::new(record, subject)
}

fn named(full: &str, kind: NameKind) -> Name {
    Name { full: full.to_owned(), kind, quality: NameQuality::Strong, script: None, language: None }
}

fn passport(value: &str) -> Identifier {
    let (kind, country) = ("passport".parse().unwrap(), "SY".parse().ok());
    Identifier { kind, value: value.to_owned(), country, scheme: None }
}

fn lines(gaps: &[Gap]) -> Vec<String> {
    let line = |gap: &Gap| {
        let entry = gap.entry.as_ref().map(|entry| format!(" {entry}")).unwrap_or_default();
        let records: Vec<String> = gap.records.iter().map(ToString::to_string).collect();
        format!("{}{entry} {}: {} [{}]", gap.kind, gap.subject, gap.what, records.join(" "))
    };
    gaps.iter().map(line).collect()
}

/// One person on four lists. The passport number joins the records.
fn bassam() -> Vec<Designation> {
    let mut lists = vec![
        designation("au-dfat:2242", "Bassam Mirhaj AL-HASSAN"),
        designation("eu-fsf:EU.1", "Bassam Al Hassan"),
        designation("us-ofac:16235", "AL-HASSAN, Bassam"),
    ];
    for listed in &mut lists {
        listed.subject.identifiers.push(passport("N 0023 451"));
    }
    lists[0].subject.birth_dates = vec!["1961".parse().unwrap()];
    lists[0].reasons = vec!["Presidential adviser for strategic affairs.".into()];
    lists[2].subject.birth_dates = vec!["1961-05".parse().unwrap(), "1960".parse().unwrap()];
    lists
}

#[test]
fn a_subject_without_an_entry_is_missing_with_every_list_that_has_it() {
    let world = World::new(bassam());
    let report = world.report(&BTreeSet::new());
    assert_eq!(
        lines(&report.gaps)[..1],
        [
            "missing_entry Bassam Mirhaj AL-HASSAN: sanctioned by AU, EU, US, and not on the agreed list [au-dfat:2242 eu-fsf:EU.1 us-ofac:16235]"
        ]
    );
    let silent: Vec<&str> = report.gaps[1..].iter().map(|gap| gap.subject.as_str()).collect();
    assert_eq!(silent, ["AU", "FR", "GB", "JP", "US"]);
    let mut later = bassam();
    later[0].listed_on = "2026-12-01".parse().ok();
    later[1].listed_on = "2027-03-01".parse().ok();
    assert_eq!(
        World::new(later).report(&BTreeSet::new()).gaps[0].what,
        "sanctioned by AU, US, to be sanctioned by EU from 2027-03-01, and not on the agreed list"
    );
    // The subject was removed from every list, so no sanctions are missing.
    let mut gone = bassam();
    gone.iter_mut().for_each(|listed| listed.delisted_on = "2025-01-01".parse().ok());
    assert!(!World::new(gone).report(&BTreeSet::new()).gaps.iter().any(|gap| gap.kind == GapKind::MissingEntry));
}

#[test]
fn an_entry_lacks_measures_details_and_reviews() {
    let mut world = World::new(bassam());
    let mut part = completed(draft(&bassam()[2..], Marking::originator_only(Tier::Official)).unwrap());
    part.subject.nationalities = vec!["SY".parse().unwrap()];
    let entry = world.list(part);
    world.attach(&entry, member("US"));
    world.entries[0].0.review_due = instant("2026-11-30T00:00:00Z");
    let report = world.report(&BTreeSet::new());
    assert_eq!(
        lines(&report.gaps),
        [
            "missing_measure CW-2026-0001 AL-HASSAN, Bassam: no measure of AU, although AU lists it [au-dfat:2242]",
            "missing_measure CW-2026-0001 AL-HASSAN, Bassam: no measure of FR, which carries out EU's measures, although EU lists it [eu-fsf:EU.1]",
            "missing_detail CW-2026-0001 AL-HASSAN, Bassam: name: Bassam Mirhaj AL-HASSAN [au-dfat:2242]",
            "missing_detail CW-2026-0001 AL-HASSAN, Bassam: reasons: Presidential adviser for strategic affairs. [au-dfat:2242]",
            "no_contribution AU: AU has neither proposed anything nor any measure on the list []",
            "no_contribution FR: FR has neither proposed anything nor any measure on the list []",
            "no_contribution GB: GB has neither proposed anything nor any measure on the list []",
            "review_due CW-2026-0001 AL-HASSAN, Bassam: its review was due on 2026-11-30 []",
        ]
    );
    // If the EU is a member, its own measure is missing.
    world.members.push(Contributor { member: member("EU"), implements: Vec::new(), has_proposed: true });
    let missing = |world: &World| -> Vec<String> {
        let report = world.report(&BTreeSet::new());
        let measures = report.gaps.iter().filter(|gap| gap.kind == GapKind::MissingMeasure);
        measures.flat_map(|gap| &gap.members).map(ToString::to_string).collect()
    };
    assert_eq!(missing(&world), ["AU", "EU"]);
    world.attach(&entry, member("EU"));
    assert_eq!(missing(&world), ["AU"]);
}

#[test]
fn a_delisting_by_an_authority_is_only_proposed_here() {
    let mut world = World::new(bassam());
    let entry = world.list(completed(draft(&bassam(), Marking::originator_only(Tier::Official)).unwrap()));
    for by in ["AU", "FR", "US"] {
        world.attach(&entry, member(by));
    }
    let delisted = |world: &World| -> Vec<String> {
        let report = world.report(&BTreeSet::new());
        lines(&report.gaps.into_iter().filter(|gap| gap.kind == GapKind::DelistedAtSource).collect::<Vec<_>>())
    };
    assert!(delisted(&world).is_empty());
    for listed in &mut world.designations[1..] {
        listed.delisted_on = "2025-06-30".parse().ok();
    }
    let what = "measure is in force, and its list has the subject no more since 2025-06-30";
    assert_eq!(
        delisted(&world),
        [
            format!("delisted_at_source CW-2026-0001 Bassam Al Hassan: FR's {what} [eu-fsf:EU.1]"),
            format!("delisted_at_source CW-2026-0001 Bassam Al Hassan: US's {what} [us-ofac:16235]"),
        ]
    );
}

#[test]
fn a_record_that_left_before_the_first_import_is_the_same_gap_but_ends_no_measure() {
    let mut world = World::new(bassam());
    let entry = world.list(completed(draft(&bassam(), Marking::originator_only(Tier::Official)).unwrap()));
    world.attach(&entry, member("US"));
    let removals = |world: &World| -> Vec<(GapId, Option<Remedy>)> {
        let gaps = world.report(&BTreeSet::new()).gaps.into_iter();
        gaps.filter(|gap| gap.kind == GapKind::DelistedAtSource).map(|gap| (gap.id, gap.remedy)).collect()
    };
    for listed in &mut world.designations[1..] {
        listed.delisted_on = "2026-11-30".parse().ok();
    }
    let [(of_measure, Some(Remedy::EndMeasures)), of_entry] = removals(&world)[..] else { panic!() };
    assert_eq!(of_entry.1, Some(Remedy::Review));
    world.designations.truncate(1);
    assert_eq!(removals(&world), [(of_measure, None), of_entry]);
}

#[test]
fn a_measure_that_begins_later_is_neither_missing_nor_in_force() {
    let mut world = World::new(bassam());
    let entry = world.list(completed(draft(&bassam(), Marking::originator_only(Tier::Official)).unwrap()));
    world.attach(&entry, member("AU"));
    world.attach(&entry, member("US"));
    let measures = |world: &mut World, change: fn(&mut Measure)| {
        world.entries[0].0.measures.iter_mut().for_each(|attached| change(&mut attached.measure));
    };
    let told = |world: &World, kind: GapKind, of: &str| -> Vec<String> {
        let gaps = world.report(&BTreeSet::new()).gaps.into_iter();
        gaps.filter(|gap| gap.kind == kind && gap.members.contains(&member(of))).map(|gap| gap.what).collect()
    };
    measures(&mut world, |measure| measure.from = "2099".parse().unwrap());
    assert!(told(&world, GapKind::MissingMeasure, "AU").is_empty());
    measures(&mut world, |measure| measure.imposes = vec!["asset_freez".parse().unwrap()]);
    let what = "AU's measure names nothing that a measure can impose, although AU lists it";
    assert_eq!(told(&world, GapKind::MissingMeasure, "AU"), [what]);
    measures(&mut world, |measure| measure.imposes = vec!["asset_freeze".parse().unwrap()]);
    for listed in &mut world.designations[1..] {
        listed.delisted_on = "2025-06-30".parse().ok();
    }
    let what = "US's measure is not in force before 2099, and its list has the subject no more since 2025-06-30";
    assert_eq!(told(&world, GapKind::DelistedAtSource, "US"), [what]);
    assert!(
        world
            .report(&BTreeSet::new())
            .gaps
            .iter()
            .all(|gap| gap.remedy != Some(crate::official::gaps::Remedy::EndMeasures))
    );
}

#[test]
fn a_dismissed_subject_stays_dismissed_when_more_lists_have_it() {
    let world = World::new(bassam()[1..].to_vec());
    let report = world.report(&BTreeSet::new());
    let dismissed: BTreeSet<GapId> = report.gaps.iter().map(|gap| gap.id).collect();
    let again = World::new(bassam()).report(&dismissed);
    assert!(again.gaps.is_empty(), "{:?}", lines(&again.gaps));
    assert_eq!(again.dismissed.len(), report.gaps.len());
}

#[test]
fn a_dismissed_detail_is_not_drafted() {
    let mut world = World::new(bassam());
    let entry = world.list(completed(draft(&bassam()[2..], Marking::originator_only(Tier::Official)).unwrap()));
    let report = world.report(&BTreeSet::new());
    let name = report.gaps.iter().find(|gap| gap.what.starts_with("name:")).unwrap();
    let dismissed = BTreeSet::from([name.id]);
    let mut amended = amend(&entry, &world.entries[0].1, &world.designations, &dismissed);
    revise(&mut amended, report.gaps.iter().map(|gap| &gap.revision));
    assert_eq!(amended.subject.names.len(), 1);
    assert!(amended.statement_of_case.contains("Australia (no. 2242): “Presidential adviser for strategic affairs.”"));
    world.entries[0].1 = amended;
    let report = world.report(&dismissed);
    assert!(!report.gaps.iter().any(|gap| gap.kind == GapKind::MissingDetail), "{:?}", lines(&report.gaps));
    assert_eq!(lines(&report.dismissed).len(), 1);
}

#[test]
fn the_id_of_a_gap_does_not_change() {
    let id = GapId::of_subject(&"us-ofac-sdn:16235".parse().unwrap());
    assert_eq!(id.to_string(), "G-AEYDV8YT");
    assert_eq!(id.to_string().parse(), Ok(id));
    for bad in ["", "G-", "G-1", "G-IIIIIIII", "G-123456789", "g-12345678"] {
        assert_eq!(bad.parse::<GapId>(), Err(InvalidGapId), "{bad}");
    }
}

fn text() -> impl Strategy<Value = String> {
    const KNOWN: &[&str] = &[
        "AL-HASSAN, Bassam",
        "Bassam al Hassan",
        "بسام الحسن",
        "HASAN",
        "Damascus",
        "Barzeh Street, Damascus",
        "--",
        "\u{301}",
    ];
    prop_oneof![4 => proptest::sample::select(KNOWN).prop_map(str::to_owned), 1 => "\\PC{1,20}"]
}

fn some<T: std::fmt::Debug>(of: impl Strategy<Value = T>) -> impl Strategy<Value = Vec<T>> {
    proptest::collection::vec(of, 0..4)
}

/// Random designations. Some have the same passport.
fn anything() -> impl Strategy<Value = Vec<Designation>> {
    let address =
        (proptest::option::of(text()), proptest::option::of(text()), any::<bool>(), proptest::option::of(text()));
    let date = proptest::sample::select(&["1961", "1961~", "1961-05", "1961-05-07", "1960/1962", "1944"][..]);
    let one = (
        proptest::sample::select(&["au-dfat", "eu-fsf", "uk-ofsi", "us-ofac", "un-sc"][..]),
        (text(), some(text()), proptest::bool::weighted(0.8)),
        some(date),
        some(0..4_u8),
        some(address),
        (some(text()), some(text()), some(prop_oneof![text(), "[a-z ]{200,5000}"])),
        proptest::bool::weighted(0.15),
    );
    let one = one.prop_map(|(list, (primary, names, is_person), dates, passports, addresses, texts, is_gone)| {
        let mut designation = designation(&format!("{list}:0"), &primary);
        let subject = &mut designation.subject;
        subject.kind = if is_person { SubjectKind::Person } else { SubjectKind::Organization };
        subject.names.extend(names.iter().map(|name| named(name, NameKind::Alias)));
        subject.birth_dates = dates.iter().map(|date| date.parse().unwrap()).collect();
        subject.identifiers = passports.iter().map(|n| passport(&format!("N-{n}00123"))).collect();
        subject.identifiers.iter_mut().skip(1).for_each(|identifier| identifier.country = None);
        let address = |(street, city, has_country, remark): (_, _, bool, _)| {
            let country = if has_country { "SY".parse().ok() } else { None };
            Address { street, city, country, remark, ..Address::default() }
        };
        subject.addresses = addresses.into_iter().map(address).collect();
        (subject.positions, subject.notes, designation.reasons) = texts;
        designation.delisted_on = if is_gone { "2025-01-01".parse().ok() } else { None };
        designation
    });
    proptest::collection::vec(one, 1..7).prop_map(|mut all| {
        for (i, designation) in all.iter_mut().enumerate() {
            designation.record.id = i.to_string();
            designation.subject.source_records = vec![designation.record.clone()];
        }
        all.retain(|designation| designation.check().is_ok());
        all
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    #[test]
    fn after_drafts_measures_and_dismissals_no_gap_is_left(designations in anything()) {
        let mut world = World::new(designations);
        let groups = world.groups();
        for gap in world.report(&BTreeSet::new()).gaps {
            if gap.kind == GapKind::MissingEntry {
                let of = world.of(&groups, &gap.records[0]);
                world.list(completed(draft(&of, Marking::originator_only(Tier::Official)).unwrap()));
            }
        }
        for gap in world.report(&BTreeSet::new()).gaps {
            prop_assert!(
                !matches!(gap.kind, GapKind::MissingEntry | GapKind::MissingDetail),
                "{:?}", lines(&[gap])
            );
            if gap.kind == GapKind::MissingMeasure {
                for member in &gap.members {
                    world.attach(gap.entry.as_ref().unwrap(), *member);
                }
            }
        }
        let rest = world.report(&BTreeSet::new()).gaps;
        prop_assert!(rest.iter().all(|gap| gap.kind == GapKind::NoContribution), "{:?}", lines(&rest));
        let report = world.report(&rest.iter().map(|gap| gap.id).collect());
        prop_assert_eq!((report.gaps.len(), report.dismissed.len()), (0, rest.len()));
    }

    #[test]
    fn amendments_add_every_missing_detail_and_remove_none(designations in anything(), split in 1..6_usize) {
        prop_assume!(!designations.is_empty());
        let known = &designations[..split.min(designations.len())];
        let part = completed(draft(known, Marking::originator_only(Tier::Official)).unwrap());
        let entry: EntryId = "CW-2026-0001".parse().unwrap();
        let missing = |part| missing_details(&entry, part, &unchanged(&designations), &whose(), &RemovedDetails::default(), &[]);
        let mut amended = amend(&entry, &part, &designations, &BTreeSet::new());
        revise(&mut amended, missing(&part).iter().map(|gap| &gap.revision));
        let amended = PublicPart::from_json(&canonical::to_vec(&amended)).unwrap();
        prop_assert!(amended.check_case().is_ok());
        prop_assert_eq!(missing(&amended), []);
        prop_assert_eq!(&amend(&entry, &amended, &designations, &BTreeSet::new()), &amended);
        // What was there is still there, and what was missing has been added. This computes it in the simplest way.
        prop_assert!(part.subject.names.iter().all(|name| amended.subject.names.contains(name)));
        for designation in &designations {
            for identifier in &designation.subject.identifiers {
                let normal = identifier.normal_form();
                prop_assert!(amended.subject.identifiers.iter().any(|other| other.normal_form() == normal));
            }
            for country in &designation.subject.nationalities {
                prop_assert!(amended.subject.nationalities.contains(country));
            }
            for name in &designation.subject.names {
                let letters = |text: &str| {
                    let mut letters: Vec<char> = normalise::words(text).concat().chars().collect();
                    letters.sort_unstable();
                    letters
                };
                prop_assert!(amended.subject.names.iter().any(|other| letters(&other.full) == letters(&name.full)));
            }
        }
    }

    #[test]
    fn the_order_of_records_does_not_matter(designations in anything()) {
        prop_assume!(!designations.is_empty());
        let marking = || Marking::originator_only(Tier::Official);
        let reversed: Vec<Designation> = designations.iter().rev().cloned().collect();
        prop_assert_eq!(draft(&designations, marking()), draft(&reversed, marking()));
        let there = World::new(designations).report(&BTreeSet::new());
        prop_assert_eq!(there, World::new(reversed).report(&BTreeSet::new()));
    }
}
