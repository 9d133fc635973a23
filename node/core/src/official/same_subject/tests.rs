use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;
use crate::official::designation::Designation;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{SourceRecord, SubjectKind};

fn record(text: &str) -> SourceRecord {
    text.parse().unwrap()
}

/// `more` has further fields of the subject.
fn listed(id: &str, name: &str, more: &str) -> Profile {
    let SourceRecord { list, id } = record(id);
    let own = format!(r#"{{"list":"{list}","id":"{id}"}}"#);
    let text = format!(
        r#"{{"record":{own},"subject":{{"kind":"person","names":[{{"full":"{name}","kind":"primary"}}],"source_records":[{own}]{more}}}}}"#
    );
    Profile::of(&Designation::from_json(text.as_bytes()).unwrap())
}

fn entry(id: &str, name: &str, of: &[&str]) -> Profile {
    let mut part: PublicPart = serde_json::from_str(&format!(
        r#"{{"subject":{{"kind":"person","names":[{{"full":"{name}","kind":"primary"}}]}},"statement_of_case":"A case."}}"#
    ))
    .unwrap();
    part.subject.source_records = of.iter().map(|text| record(text)).collect();
    Profile::of_entry(&id.parse().unwrap(), &part)
}

fn decision(a: &str, b: &str, is_same: bool) -> Decision {
    Decision { a: record(a), b: record(b), is_same, because: "a person looked".to_owned() }
}

fn together(groups: &Groups) -> Vec<String> {
    groups.all().iter().map(|group| group.records().map(ToString::to_string).collect::<Vec<_>>().join(" ")).collect()
}

const PASSPORT: &str = r#","identifiers":[{"kind":"passport","value":"N 002345-A","country":"SY"}]"#;

#[test]
fn equal_passports_join_records_of_two_lists_with_a_reason() {
    let same = r#","identifiers":[{"kind":"passport","value":"n002345a","country":"SY"}]"#;
    let groups =
        Groups::new(vec![listed("uk:1", "A", same), listed("us:7", "A", PASSPORT), listed("us:8", "C", "")], &[]);
    assert_eq!(together(&groups), ["uk:1 us:7", "us:8"]);
    let reasons: Vec<String> = groups.all()[0].joins().iter().map(|join| join.because.to_string()).collect();
    assert_eq!(reasons, ["they have the same passport N002345A (SY)"]);
}

#[test]
fn an_equal_number_alone_does_not_join_two_people() {
    let with = |number: &str, born: &str| {
        format!(
            r#","identifiers":[{{"kind":"national_id","value":"{number}","country":"SY"}}],"birth_dates":["{born}"]"#
        )
    };
    let two = |first: (&str, &str), second: (&str, &str), number: &str| {
        let profiles =
            vec![listed("uk:1", first.0, &with(number, first.1)), listed("us:7", second.0, &with(number, second.1))];
        let groups = Groups::new(profiles, &[]);
        (groups.all().len(), Candidates::new(&groups, |_| true).best(10))
    };
    let mira = ("ORLANTE, Mira", "1962-01-14");
    let karim = ("DAHAN, Karim", "1975-03-02");
    assert_eq!(two(mira, ("Mira Orlante", "1963-01-14"), "04010023456").0, 1);
    // The name changed by marriage, but the day of birth is the same.
    assert_eq!(two(mira, ("Mira DAHAN-KELL", "1962-01-14"), "04010023456").0, 1);
    let (subjects, candidates) = two(mira, karim, "04010023456");
    assert_eq!(subjects, 2);
    assert!(candidates[0].because[0].ends_with("but no name of theirs is alike"), "{candidates:?}");
    for (first, second) in [
        (mira, ("Selma Orlante", "1970-05-06")),
        (("Igor Petrovich Smolnikov", "1960"), ("Oleg Petrovich Smolnikov", "1985")),
        (("Anna Berg", "1970-01-01"), ("Yusuf Karaca", "1970-01-01")),
    ] {
        let (subjects, candidates) = two(first, second, "04010023456");
        assert_eq!((subjects, candidates.len()), (2, 1), "{second:?}");
    }
    // A number that identifies nobody is not even shown as a possible match.
    for number in [
        "1234567891011",
        "1111111111",
        "987654321",
        "2.87E+11",
        "2,87E+11",
        "287000000000",
        "0000000",
        "110101196103071000",
    ] {
        assert_eq!(two(mira, karim, number), (2, Vec::new()), "{number}");
        assert_eq!(two(mira, ("Mira Orlante", "1963-01-14"), number).0, 2, "{number}");
    }
}

#[test]
fn records_of_one_list_are_not_joined_without_a_decision() {
    let profiles = vec![listed("uk:1", "A", PASSPORT), listed("us:7", "A", PASSPORT), listed("us:8", "A", PASSPORT)];
    let groups = Groups::new(profiles.clone(), &[]);
    assert_eq!(together(&groups), ["uk:1", "us:7", "us:8"]);
    let candidates = Candidates::new(&groups, |_| true).best(10);
    assert_eq!(candidates.len(), 3);
    assert!(candidates[0].because[0].contains("passport"), "{candidates:?}");
    // After a person has decided, there are no more questions.
    let decisions = [decision("uk:1", "us:7", true), decision("us:7", "us:8", false)];
    let groups = Groups::new(profiles, &decisions);
    assert_eq!(together(&groups), ["uk:1 us:7", "us:8"]);
    assert!(Candidates::new(&groups, |_| true).best(10).is_empty());
}

fn born(id: &str, name: &str, date: &str) -> Profile {
    listed(id, name, &format!(r#","birth_dates":["{date}"]"#))
}

fn company(id: &str, name: &str, scheme: &str, number: &str) -> Profile {
    let number = format!(r#"{{"kind":"tax_id","value":"{number}","country":"RU","scheme":"{scheme}"}}"#);
    let mut profile = listed(id, name, &format!(r#","identifiers":[{number}]"#));
    profile.kind = SubjectKind::Organization;
    profile
}

#[test]
fn companies_of_one_tax_office_are_not_joined() {
    for (scheme, number, subjects) in [
        ("Russia KPP", "7703AB001", 2),
        ("Tax ID", "770301001", 2),
        ("Tax ID", "45382000", 2),
        ("Tax ID", "45286585000", 2),
        ("Tax ID", "Oktmo: 45382000", 2),
        ("INN", "7703010012", 1),
    ] {
        let profiles =
            vec![company("uk:1", "Orion Trading", scheme, number), company("us:7", "Baltic Trading", scheme, number)];
        assert_eq!(Groups::new(profiles, &[]).all().len(), subjects, "{scheme} {number}");
    }
    let profiles = vec![company("uk:1", "Orion", "OKPO", "45382017"), company("us:7", "ORION LLC", "OKPO", "45382017")];
    assert_eq!(Groups::new(profiles, &[]).all().len(), 1);
}

/// Each number is `KIND VALUE`, and is issued by Syria. `false` after it marks a forged one.
fn holder(id: &str, kind: SubjectKind, name: &str, numbers: &[&str]) -> Profile {
    let mut subject = crate::subjects::subject::Subject::new(kind);
    subject.names = serde_json::from_str(&format!(r#"[{{"full":"{name}","kind":"primary"}}]"#)).unwrap();
    for number in numbers {
        let parts: Vec<&str> = number.split(' ').collect();
        let identifier =
            serde_json::json!({"kind": parts[0], "value": parts[1], "country": "SY", "scheme": parts.get(2)});
        subject.identifiers.push(serde_json::from_value(identifier).unwrap());
    }
    Profile::of(&Designation::new(record(id), subject))
}

#[test]
fn companies_with_other_names_and_other_numbers_of_their_own_are_not_joined() {
    for (name, subjects) in [("Baltic Trading", 2), ("ORION TRADING LLC", 1)] {
        let first = holder("uk:1", SubjectKind::Organization, "Orion Trading", &["tax_id 550130", "tax_id 81726354"]);
        let second = holder("us:7", SubjectKind::Organization, name, &["tax_id 550130", "tax_id 91827364"]);
        assert_eq!(Groups::new(vec![first, second], &[]).all().len(), subjects, "{name}");
    }
}

#[test]
fn a_company_and_a_ship_are_joined_only_if_they_have_one_name() {
    use SubjectKind::{Aircraft, Organization, Vessel};
    for (number, first, name, second, subjects) in [
        ("imo_number 9074729", Organization, "Halden Holdings", Vessel, 2),
        ("imo_number 9074729", Organization, "Grey Heron Shipping", Vessel, 2),
        ("imo_number 9074729", Organization, "Grey Heron Ltd", Vessel, 2),
        ("imo_number 9074729", Organization, "M/V Grey Heron", Vessel, 1),
        ("imo_number 9074729", Organization, "Halden Holdings", Organization, 2),
        ("imo_number 9074729", Vessel, "RENAMED", Vessel, 1),
        ("imo_company_number 5074729", Vessel, "SISTER", Vessel, 2),
        ("imo_company_number 5074729", Organization, "Renamed", Organization, 1),
        ("registration_number 5074729", Organization, "Halden Air", Aircraft, 2),
    ] {
        let profiles = vec![holder("eu:1", first, name, &[number]), holder("us:7", second, "GREY HERON", &[number])];
        let groups = Groups::new(profiles, &[]);
        assert_eq!(
            (groups.all().len(), Candidates::new(&groups, |_| true).best(10).len()),
            (subjects, subjects - 1),
            "{name}"
        );
    }
}

#[test]
fn an_alias_joins_a_ship_to_its_other_record_but_not_a_company_to_its_ship() {
    use SubjectKind::{Organization, Vessel};
    for (first, second, subjects) in
        [(Organization, Vessel, 2), (Organization, Organization, 2), (Vessel, Organization, 1)]
    {
        let mut with_alias = holder("eu:1", first, "Halden Lines", &["imo_number 9074729"]);
        with_alias.names.push("Grey Heron".to_owned());
        let profiles = vec![with_alias, holder("us:7", second, "GREY HERON", &["imo_number 9074729"])];
        assert_eq!(Groups::new(profiles, &[]).all().len(), subjects, "{first:?}, {second:?}");
    }
}

#[test]
fn a_legal_entity_continues_as_a_person_of_the_same_name_under_a_new_id() {
    for (name, subjects) in [("Mira Orlante", 1), ("ORLANTE, Mira", 1), ("Orlante Shipping", 2)] {
        let mut old = holder("os:old", SubjectKind::Organization, name, &[]);
        old.delist("2026-04-02".parse().unwrap());
        let mut new = listed("os:new", "Mira Orlante", "");
        new.references = vec![record("os:old")];
        assert_eq!(Groups::new(vec![old, new], &[]).all().len(), subjects, "{name}");
    }
}

#[test]
fn a_passport_that_one_list_calls_forged_does_not_join_its_user_with_its_holder_in_another() {
    let user = |id, passport| {
        let mut profile = holder(id, SubjectKind::Person, "DAHAN, Karim", &[passport]);
        profile.names.push("Ivo Halden".to_owned());
        profile
    };
    let true_holder = holder("eu:1", SubjectKind::Person, "Ivo Halden", &["passport N0480215"]);
    let unmarked = [user("au:2", "passport N0480215"), user("uk:3", "passport N0480215")];
    let profiles = [&[true_holder, user("us:4", "passport N0480215 false")], &unmarked[..]].concat();
    assert_eq!(together(&Groups::new(profiles, &[])), ["au:2 uk:3", "eu:1", "us:4"]);
}

#[test]
fn a_record_continues_under_its_new_id_even_if_its_other_references_are_contested() {
    let mut old = listed("os:old", "Mira Orlante", "");
    old.delist("2026-04-02".parse().unwrap());
    let (mut new, mut french) = (listed("os:new", "Mira Dahan", ""), listed("fr:1", "Mira Dahan", ""));
    new.references = ["os:old", "uk:1", "uk:2"].map(record).to_vec();
    french.references = vec![record("uk:1")];
    let profiles = vec![old, new, french, listed("uk:1", "Mira Dahan", ""), listed("uk:2", "Mira Dahan", "")];
    assert_eq!(together(&Groups::new(profiles, &[])), ["fr:1 uk:1", "os:new os:old", "uk:2"]);
}

#[test]
fn a_decision_contradicts_the_earlier_ones_that_it_would_undo() {
    // `d:1` and `e:1` have the same passport.
    let mut profiles: Vec<Profile> = ["a:1", "b:1", "c:1"].map(|id| listed(id, "A", "")).to_vec();
    profiles.extend([listed("d:1", "A", PASSPORT), listed("e:1", "A", PASSPORT)]);
    let read = |text: &str| decision(&format!("{}:1", &text[..1]), &format!("{}:1", &text[2..]), &text[1..2] == "=");
    for (earlier, new, contradicted) in [
        ("a#b a=c", "b=c", "a#b"),
        ("a#b a=c b=d", "c=d", "a#b"),
        ("a#d", "a=e", "a#d"),
        ("a#b a=c", "c=d", ""),
        ("a=b b=c", "a#c", "b=c a=b"),
        ("a=b b=c a=d c=d", "a#c", "b=c a=b c=d a=d"),
        ("a=d", "a#e", "a=d"),
        ("a=d a=e", "d#e", "a=e a=d"),
        ("a=d", "d#e", ""),
        ("a=x b=x", "a#b", ""),
    ] {
        let earlier: Vec<Decision> = earlier.split(' ').map(read).collect();
        let found = match Groups::new(profiles.clone(), &earlier).contradiction(&earlier, &read(new)) {
            Some(Contradiction::Decisions { decisions, .. }) => decisions,
            Some(other) => panic!("{other:?}"),
            None => Vec::new(),
        };
        assert_eq!(found, contradicted.split_whitespace().map(read).collect::<Vec<_>>(), "{earlier:?}, then {new}");
    }
    profiles.extend([entry("CW-2026-0001", "A", &[]), entry("CW-2026-0002", "A", &[])]);
    let earlier = [decision("a:1", "agreed:CW-2026-0001", true)];
    let found = Groups::new(profiles, &earlier).contradiction(&earlier, &decision("a:1", "agreed:CW-2026-0002", true));
    assert_eq!(found, Some(Contradiction::Entries(["agreed:CW-2026-0001", "agreed:CW-2026-0002"].map(record))));
}

#[test]
fn a_record_with_a_reused_id_does_not_continue_the_earlier_one() {
    let orion = company("us:7", "Orion Trading", "INN", "7704001122");
    assert!(company("us:7", "Baltic Fish", "INN", "7704001122").continues(&orion));
    assert!(company("us:7", "ORION TRADING LLC", "INN", "5504007788").continues(&orion));
    assert!(!company("us:7", "Baltic Trading", "INN", "5504007788").continues(&orion));
    let koval = born("us:7", "Ivan Sergeyevich Koval", "1950-02-03");
    assert!(born("us:7", "KOVAL, Ivan", "1951-02-03").continues(&koval));
    assert!(!listed("us:7", "Ivan Sergeyevich Morozov", "").continues(&koval));
    assert!(!orion.continues(&koval));
}

#[test]
fn a_reference_to_a_relative_is_left_to_a_person() {
    for mut referring in [listed("uk:1", "Mira Orlante", ""), entry("CW-2026-0001", "Mira Orlante", &[])] {
        referring.references = vec![record("un:7")];
        referring.birth_dates = vec!["1962".parse().unwrap()];
        let groups = Groups::new(vec![referring, born("un:7", "Selma Orlante", "1990")], &[]);
        assert_eq!(groups.all().len(), 2);
        assert!(Candidates::new(&groups, |_| true).best(10)[0].because[0].ends_with("their names agree only in part"));
    }
}

#[test]
fn a_delisted_record_can_be_joined_with_a_new_one_of_its_list() {
    let mut gone = listed("us:7", "A", PASSPORT);
    assert!(gone.is_on_its_list());
    gone.delist("2021-07-07".parse().unwrap());
    let groups = Groups::new(vec![gone, listed("us:9", "A", PASSPORT)], &[]);
    assert_eq!(together(&groups), ["us:7 us:9"]);
}

#[test]
fn an_entry_covers_the_records_that_its_text_names() {
    let profiles =
        vec![listed("us:7", "A", ""), listed("us:8", "B", ""), entry("CW-2026-0001", "A", &["us:7", "us:8"])];
    let groups = Groups::new(profiles.clone(), &[]);
    assert_eq!(together(&groups), ["agreed:CW-2026-0001 us:7 us:8"]);
    assert_eq!(groups.all()[0].entry(), "CW-2026-0001".parse().ok());
    // Two entries are never joined. The members must merge them.
    let mut profiles = profiles;
    profiles.push(entry("CW-2026-0002", "A", &["us:8"]));
    assert_eq!(Groups::new(profiles, &[decision("us:7", "us:8", true)]).all().len(), 3);
}

#[test]
fn a_set_does_not_join_the_records_of_two_entries() {
    let mut profiles = vec![listed("us:7", "A", ""), listed("uk:8", "B", ""), listed("au:9", "C", "")];
    profiles.extend([entry("CW-2026-0001", "A", &["us:7"]), entry("CW-2026-0002", "B", &["uk:8"])]);
    let new = [decision("us:7", "uk:8", true), decision("us:7", "au:9", true)];
    assert_eq!(Groups::new(profiles, &[]).outcomes(&[], &new), [PairOutcome::JoinsEntries, PairOutcome::New]);
}

/// The data for a random record: list, person or not, removed or not, passports, references.
type Drawn = (usize, bool, bool, Vec<usize>, Vec<usize>);

fn drawn() -> impl Strategy<Value = Vec<Drawn>> {
    let small = || proptest::collection::vec(0..6_usize, 0..3);
    proptest::collection::vec(
        (0..4_usize, proptest::bool::weighted(0.9), proptest::bool::weighted(0.1), small(), small()),
        1..9,
    )
}

/// The `i`-th random record. List 0 is the agreed list.
fn id(i: usize, list: usize) -> SourceRecord {
    if list == 0 { record(&format!("agreed:CW-2026-{:04}", i + 1)) } else { record(&format!("list-{list}:{i}")) }
}

fn profiles(drawn: &[Drawn]) -> Vec<Profile> {
    let profile = |(i, (list, is_person, is_gone, numbers, references)): (usize, &Drawn)| {
        let mut profile = if *list == 0 {
            entry(&id(i, 0).id, "A", &[])
        } else {
            let numbers: Vec<String> =
                numbers.iter().map(|n| format!(r#"{{"kind":"passport","value":"N{n}0001","country":"SY"}}"#)).collect();
            listed(&id(i, *list).to_string(), "A", &format!(r#","identifiers":[{}]"#, numbers.join(",")))
        };
        if !is_person {
            profile.kind = SubjectKind::Organization;
        }
        if *is_gone && *list > 0 {
            profile.delist("2021-07-07".parse().unwrap());
        }
        // Some of these records exist, others do not.
        profile.references =
            references.iter().map(|n| drawn.get(*n).map_or(record(&format!("un:{n}")), |d| id(*n, d.0))).collect();
        let own = profile.record().clone();
        profile.references.retain(|other| *other != own);
        profile
    };
    drawn.iter().enumerate().map(profile).collect()
}

/// A simple implementation: joins all connected pairs in a matrix, for one strength of evidence after the other.
fn oracle(profiles: &[Profile], decisions: &[Decision]) -> BTreeSet<BTreeSet<SourceRecord>> {
    let count = profiles.len();
    let find = |record: &SourceRecord| profiles.iter().position(|profile| profile.record() == record);
    let decided = |i: usize, j: usize, is_same: bool| {
        let pair = BTreeSet::from([Some(i), Some(j)]);
        decisions.iter().any(|d| d.is_same == is_same && BTreeSet::from([find(&d.a), find(&d.b)]) == pair)
    };
    let names = |i: usize, j: usize| {
        profiles[i].record().entry().is_some() && profiles[i].references.contains(profiles[j].record())
    };
    let refers = |i: usize| -> BTreeSet<&SourceRecord> {
        let is_entry = profiles[i].record().entry().is_some();
        let all = &profiles[i].references;
        let is_listed = |record: &SourceRecord| find(record).is_some_and(|j| profiles[j].is_on_its_list());
        let is_one_of_two = |record: &SourceRecord| {
            is_listed(record)
                && all.iter().any(|other| other != record && other.list == record.list && is_listed(other))
        };
        let is_followed =
            |record: &SourceRecord| !is_entry && record.list != profiles[i].record().list && !is_one_of_two(record);
        let others = all.iter().filter(|record| find(record).is_none() || is_followed(record));
        others.chain([profiles[i].record()]).collect()
    };
    let numbers = |i: usize| -> BTreeSet<_> { profiles[i].numbers.iter().collect() };
    let had_id = |i: usize, j: usize| {
        let (new, old) = (&profiles[i], &profiles[j]);
        let is_own = new.record().list == old.record().list && new.references.contains(old.record());
        is_own && !(new.is_on_its_list() && old.is_on_its_list())
    };
    let connects: [&dyn Fn(usize, usize) -> bool; 5] = [
        &|i, j| decided(i, j, true),
        &|i, j| names(i, j) || names(j, i),
        &|i, j| had_id(i, j) || had_id(j, i),
        &|i, j| !refers(i).is_disjoint(&refers(j)),
        &|i, j| !numbers(i).is_disjoint(&numbers(j)),
    ];
    let mut joined: Vec<Vec<bool>> = (0..count).map(|i| (0..count).map(|j| i == j).collect()).collect();
    for (strength, connects) in connects.iter().enumerate() {
        let mut reached = joined.clone();
        for (i, row) in reached.iter_mut().enumerate() {
            row.iter_mut().enumerate().for_each(|(j, is)| *is |= i != j && connects(i, j));
        }
        for via in 0..count {
            for i in 0..count {
                for j in 0..count {
                    reached[i][j] |= reached[i][via] && reached[via][j];
                }
            }
        }
        let is_person = |i: usize| profiles[i].kind == SubjectKind::Person;
        let are_all = |i: usize, people: bool| (0..count).filter(|k| joined[i][*k]).all(|k| is_person(k) == people);
        let clash = |i: usize, j: usize| {
            let lists = profiles[i].record().list == profiles[j].record().list
                && profiles[i].is_on_its_list()
                && profiles[j].is_on_its_list()
                && (strength >= 2 || profiles[i].record().entry().is_some());
            let kinds = strength >= 3 && are_all(i, true) && are_all(j, false);
            !joined[i][j] && (lists || kinds) || decided(i, j, false)
        };
        let mut next = joined.clone();
        for i in 0..count {
            let class: Vec<usize> = (0..count).filter(|j| reached[i][*j]).collect();
            if !class.iter().any(|a| class.iter().any(|b| a != b && clash(*a, *b))) {
                next[i].clone_from(&reached[i]);
            }
        }
        joined = next;
    }
    let set =
        |row: &Vec<bool>| profiles.iter().zip(row).filter(|(_, is)| **is).map(|(p, _)| p.record().clone()).collect();
    joined.iter().map(set).collect()
}

proptest! {
    #[test]
    fn groups_are_as_defined_whatever_the_order_of_records(
        drawn in drawn(),
        pairs in proptest::collection::btree_map((0..9_usize, 0..9_usize), any::<bool>(), 0..4),
        seed in any::<u64>(),
    ) {
        let profiles = profiles(&drawn);
        let record = |n: usize| profiles.get(n).map(|profile| profile.record().clone());
        let decisions: Vec<Decision> = pairs
            .iter()
            .filter(|((a, b), _)| a < b)
            .filter_map(|((a, b), is_same)| {
                Some(Decision { a: record(*a)?, b: record(*b)?, is_same: *is_same, because: String::new() })
            })
            .collect();
        let groups = Groups::new(profiles.clone(), &decisions);
        let found: BTreeSet<BTreeSet<SourceRecord>> =
            groups.all().iter().map(|group| group.records().cloned().collect()).collect();
        let is_followed = |it: &&Decision| groups.ignored().iter().all(|other| other.records.each_ref() != [&it.a, &it.b]);
        let followed: Vec<Decision> = decisions.iter().filter(is_followed).cloned().collect();
        prop_assert_eq!(&found, &oracle(&profiles, &followed));
        prop_assert!(groups.ignored().iter().all(|it| it.entries[0] != it.entries[1]));
        prop_assert_eq!(found.iter().map(BTreeSet::len).sum::<usize>(), profiles.len());

        let mut shuffled = profiles;
        shuffled.sort_by_key(|profile| crate::sha256(format!("{seed} {}", profile.record()).as_bytes()));
        let again = Groups::new(shuffled, &decisions.into_iter().rev().collect::<Vec<_>>());
        prop_assert_eq!(format!("{:?}", groups.all()), format!("{:?}", again.all()));
        prop_assert_eq!(Candidates::new(&groups, |_| true).best(100), Candidates::new(&again, |_| true).best(100));
        for (i, group) in groups.all().iter().enumerate() {
            prop_assert!(group.records().all(|record| groups.position(record) == Some(i)));
        }
    }
}

fn born_on(date: &str) -> String {
    format!(r#","birth_dates":["{date}"]"#)
}

#[test]
fn a_subject_knows_which_decisions_rest_on_names_alone() {
    let mira = |id: &str, more: &str| listed(id, "Mira ORLANTE", more);
    let profiles = vec![mira("au:1", &born_on("1965")), mira("ca:1", ""), mira("us:7", &born_on("1965"))];
    let groups = Groups::new(profiles, &[decision("au:1", "us:7", true), decision("ca:1", "us:7", true)]);
    let pairs = groups.all()[0].joined_by_name().map(|(a, b)| format!("{} {}", a.record(), b.record()));
    assert_eq!(pairs.collect::<Vec<_>>(), ["ca:1 us:7"]);
}

#[test]
fn a_stored_decision_on_the_records_of_two_entries_joins_nothing_and_costs_them_no_record() {
    let mut profiles = vec![entry("CW-2026-0001", "A", &["a:1"]), entry("CW-2026-0002", "A", &["b:1"])];
    profiles.extend(["a:1", "b:1", "c:1"].map(|id| listed(id, "A", "")));
    for first in ["a:1", "c:1"] {
        let decisions = [decision("a:1", "c:1", true), decision("b:1", first, true)];
        let found = Groups::new(profiles.clone(), &decisions[..1]).contradiction(&decisions[..1], &decisions[1]);
        assert!(matches!(found, Some(Contradiction::Entries(_))));
        let groups = Groups::new(profiles.clone(), &decisions);
        assert_eq!(together(&groups), ["a:1 agreed:CW-2026-0001 c:1", "agreed:CW-2026-0002 b:1"]);
        assert_eq!(groups.ignored()[0].records, ["b:1", first].map(record));
    }
}

#[test]
fn a_record_of_a_mixed_entry_does_not_join_another_entry() {
    let mut profiles = vec![entry("CW-2026-0001", "A", &["a:1", "b:1"]), entry("CW-2026-0002", "A", &["c:1"])];
    profiles.extend(["a:1", "b:1", "c:1"].map(|id| listed(id, "A", "")));
    let decisions = [decision("a:1", "b:1", false), decision("b:1", "c:1", true)];
    let found = Groups::new(profiles.clone(), &decisions[..1]).contradiction(&decisions[..1], &decisions[1]);
    assert!(matches!(found, Some(Contradiction::Entries(_))));
    assert_eq!(
        together(&Groups::new(profiles, &decisions)),
        ["a:1", "agreed:CW-2026-0001", "agreed:CW-2026-0002 c:1", "b:1"]
    );
}
