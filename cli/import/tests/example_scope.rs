//! The scope of `comity gaps scope show --example` on the published official lists.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]
#![allow(clippy::print_stderr, reason = "a test prints what it found")]

use std::path::PathBuf;

use comity_core::official::designation::Designation;
use comity_core::official::same_subject::{Groups, Profile};
use comity_core::official::scope::Scope;
use comity_import::{Format, Hints, Progress, read_with};
use comity_testkit::{Need, list_encoding, need};

const EXAMPLE: &str = include_str!("../../commands/src/official/gaps/scope.toml");
const LISTS: &[(&str, &str)] = &[
    ("ofac-csv", "us-ofac-sdn-2019-01"),
    ("uk-ofsi-csv", "uk/ofsi-sanctionsconlist-2018-04-13.csv"),
    ("au-xlsx", "au/regulation8_consolidated-2024.xlsx"),
    ("ca-xml", "ca/sema-lmes-2025-05.xml"),
];

#[test]
#[ignore = "needs outside test data"]
fn the_example_scope_finds_the_network_of_the_ssrc() {
    let folder = need(Need::Data("data/lists"));
    let (folder, mut designations) = (PathBuf::from(folder), Vec::new());
    for (format, file) in LISTS {
        let (format, files) = (format.parse::<Format>().unwrap(), [folder.join(file)]);
        let mut take = |designation| {
            designations.push(designation);
            Ok(())
        };
        let hints = Hints { encoding: list_encoding(format.name()).parse().ok(), ..Hints::default() };
        let list = format.list_in(&files, None).parse().unwrap();
        read_with(&hints, format, list, &files, &Progress::default(), &mut take).unwrap();
    }
    let groups = Groups::new(designations.iter().map(Profile::of).collect(), &[]);
    let scope: Scope = toml::from_str(EXAMPLE).unwrap();
    scope.check().unwrap();
    let preview = scope.preview(&groups, &Scope::default());
    for rule in &preview.rules {
        eprintln!("{:4} {:4}  {}", rule.subjects, rule.only_by_this_rule, rule.rule);
    }
    eprintln!("{} of {} subjects are in scope", preview.in_scope, groups.all().len());
    assert!(preview.in_scope < 600);

    let standings = scope.apply(&groups);
    // How many records there are of a kind. All must be in scope.
    let found = |what: &str, is_wanted: &dyn Fn(&Designation) -> bool| {
        let wanted: Vec<&Designation> = designations.iter().filter(|designation| is_wanted(designation)).collect();
        for Designation { record, .. } in &wanted {
            assert!(standings.get(groups.position(record).unwrap()).unwrap().is_in_scope(), "{what}: {record}");
        }
        eprintln!("{what}: {} records", wanted.len());
        wanted.len()
    };
    let is_called = |d: &Designation, name: &str| d.subject.primary_name().to_lowercase().contains(name);
    let is_us =
        |d: &Designation, ids: &[&str]| d.record.list.as_str() == "us-ofac-sdn" && ids.contains(&d.record.id.as_str());
    assert!(found("Amr Armanazi", &|d| is_called(d, "armanazi")) >= 3);
    assert_eq!(found("Bassam Al-Hassan", &|d| is_called(d, "bassam") && is_called(d, "hassan")), 4);
    assert_eq!(found("the SSRC", &|d| is_us(d, &["9352"])), 1);
    assert_eq!(
        found("its employees", &|d| d.subject.positions.iter().any(|text| text.ends_with("Research Center Employee"))),
        271
    );
    assert!(found("Metallic Manufacturing Factory", &|d| is_called(d, "metallic manufacturing factory")) >= 1);
    // The last three are three links away from the SSRC.
    let katrangi = ["24744", "24745", "24746", "24747", "24748", "24749", "24750", "24752", "24753", "24754", "24756"];
    assert_eq!(found("the Katrangi network", &|d| is_us(d, &katrangi)), katrangi.len());
    let is_of_august_2017 = |d: &Designation| {
        d.subject.programmes.iter().any(|programme| programme.code == "Autonomous (Syria)")
            && d.listed_on.is_some_and(|date| (date.year(), date.month()) == (2017, Some(8)))
    };
    assert_eq!(found("Australia's listings of August 2017", &is_of_august_2017), 37);
    let canada = preview.rules.iter().find(|rule| rule.rule.contains("CA-GAC")).unwrap();
    assert_eq!(canada.subjects, 22);
}
