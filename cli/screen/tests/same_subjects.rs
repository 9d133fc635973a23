//! Finds subjects that several states sanction in the published official lists.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test that cannot go on fails")]
#![allow(clippy::print_stderr, reason = "a test prints what it found")]

use std::collections::BTreeSet;
use std::path::PathBuf;

use comity_core::official::designation::Designation;
use comity_core::official::same_subject::{Candidate, Decision, Group, Groups, Profile};
use comity_import::{Format, Hints, Progress, read_with};
use comity_names::{IndexedList, KeptPairs, NameIndex};
use comity_testkit::{Need, list_encoding, need};

/// The complete lists that states published.
const LISTS: &[(&str, &str)] = &[
    ("ofac-csv", "us-ofac-sdn-2021-07"),
    ("uk-ofsi-csv", "uk/ofsi-sanctionsconlist-2018-04-13.csv"),
    ("au-xlsx", "au/regulation8_consolidated-2024.xlsx"),
    ("ca-xml", "ca/sema-lmes-2025-05.xml"),
    ("un-xml", "un/consolidated-2026-02-27.xml"),
];

fn profiles() -> Vec<Profile> {
    designations().iter().map(Profile::of).collect()
}

fn designations() -> Vec<Designation> {
    let folder = PathBuf::from(need(Need::Data("data/lists")));
    let mut all = Vec::new();
    for (format, file) in LISTS {
        let (format, files) = (format.parse::<Format>().unwrap(), [folder.join(file)]);
        let mut take = |designation| {
            all.push(designation);
            Ok(())
        };
        let hints = Hints { encoding: list_encoding(format.name()).parse().ok(), ..Hints::default() };
        let list = format.list_in(&files, None).parse().unwrap();
        read_with(&hints, format, list, &files, &Progress::default(), &mut take).unwrap();
    }
    all
}

fn lists(group: &Group) -> BTreeSet<&str> {
    group.records().map(|record| record.list.as_str()).collect()
}

#[test]
#[ignore = "needs outside test data"]
fn confirming_likely_matches_groups_the_records_of_all_states() {
    let profiles = profiles();
    let groups = Groups::new(profiles.clone(), &[]);
    eprintln!("{} records, {} subjects", profiles.len(), groups.all().len());
    // The US records of Armanazi, al-Hassan, the SSRC and the Metallic Manufacturing Factory.
    for (id, expected) in [
        ("15488", &["au-dfat", "ca-sema", "uk-ofsi-conlist", "us-ofac-sdn"][..]),
        ("16235", &["au-dfat", "ca-sema", "uk-ofsi-conlist", "us-ofac-sdn"]),
        ("9352", &["au-dfat", "ca-sema", "uk-ofsi-conlist", "us-ofac-sdn"]),
        ("21623", &["us-ofac-sdn"]),
    ] {
        let record = format!("us-ofac-sdn:{id}").parse().unwrap();
        let is_it = |group: &Group| group.records().any(|other| *other == record);
        // The records share no number, and a name alone is not enough to group them.
        assert_eq!(lists(groups.of(&record).unwrap()), BTreeSet::from(["us-ofac-sdn"]));
        let candidates = comity_names::candidates(&groups, is_it, 20);
        for candidate in &candidates {
            eprintln!("{} {} {}: {}", candidate.score, candidate.a, candidate.b, candidate.because.join("; "));
        }
        assert_eq!(candidates.len(), expected.len() - 1, "{id}");
        let confirmed = candidates.into_iter().map(|candidate| Decision {
            a: candidate.a,
            b: candidate.b,
            is_same: true,
            because: candidate.because.join("; "),
        });
        let confirmed = Groups::new(profiles.clone(), &confirmed.collect::<Vec<_>>());
        assert_eq!(lists(confirmed.of(&record).unwrap()), expected.iter().copied().collect(), "{id}");
        assert!(comity_names::candidates(&confirmed, is_it, 20).is_empty());
    }
}

#[test]
#[ignore = "needs outside test data"]
fn cross_references_group_records_of_different_lists() {
    let profiles = profiles();
    let groups = Groups::new(profiles, &[]);
    let joined = groups.all().iter().filter(|group| group.records().count() > 1);
    let joined: Vec<&Group> = joined.collect();
    eprintln!("{} subjects are on several lists by what is certain", joined.len());
    for group in joined.iter().take(5) {
        let reasons: Vec<String> = group.joins().iter().map(|join| join.because.to_string()).collect();
        eprintln!("{:?}: {}", lists(group), reasons.join("; "));
    }
    assert!(!joined.is_empty());
    for group in joined {
        assert_eq!(lists(group).len(), group.records().count(), "no list has one subject twice");
        assert!(!group.joins().is_empty());
    }
}

#[test]
#[ignore = "slow; needs outside test data"]
fn an_index_for_each_list_finds_the_pairs_of_one_index_for_all() {
    let designations = designations();
    let profiles = Vec::from_iter(designations.iter().map(Profile::of));
    let indexes = Vec::from_iter(designations.chunk_by(|a, b| a.record.list == b.record.list).map(|list| {
        let mut index = NameIndex::default();
        list.iter().for_each(|designation| index.add(&designation.subject));
        index
    }));
    let lists = indexes.iter().zip(profiles.chunk_by(|a, b| a.record().list == b.record().list));
    let lists = Vec::from_iter(lists.map(|(index, it)| IndexedList { index, profiles: it.iter().map(Some).collect() }));
    let groups = Groups::new(profiles.clone(), &[]);
    let subjects = |it: &Candidate| BTreeSet::from([&it.a, &it.b].map(|record| groups.position(record)));
    let found = KeptPairs::default().candidates(&groups, &lists, |_| true, usize::MAX);
    let found = BTreeSet::from_iter(found.iter().map(subjects));
    let mut missed = comity_names::candidates(&groups, |_| true, usize::MAX);
    missed.retain(|candidate| !found.contains(&subjects(candidate)));
    assert_eq!(missed, [], "{} were found", found.len());
}
