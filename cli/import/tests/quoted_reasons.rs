//! The drafts for the subjects of the example scope quote every record of the published official lists.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]
#![allow(clippy::print_stderr, reason = "a test prints what it found")]

use std::collections::BTreeMap;
use std::path::PathBuf;

use comity_core::Tier;
use comity_core::official::citation::citation;
use comity_core::official::designation::Designation;
use comity_core::official::gaps::draft;
use comity_core::official::same_subject::{Groups, Profile};
use comity_core::official::scope::Scope;
use comity_core::records::marking::Marking;
use comity_import::{Format, Hints, Progress, read_with};
use comity_testkit::{Need, list_encoding, need};

const EXAMPLE: &str = include_str!("../../commands/src/official/gaps/scope.toml");
/// Each list, and whether all of it is drafted: the EU's sample has nobody in scope. Switzerland's has only an amendment.
const LISTS: &[(&str, &str, bool)] = &[
    ("ofac-csv", "us-ofac-sdn-2019-01", false),
    ("uk-ofsi-csv", "uk/ofsi-sanctionsconlist-2018-04-13.csv", false),
    ("au-xlsx", "au/regulation8_consolidated-2024.xlsx", false),
    ("ca-xml", "ca/sema-lmes-2025-05.xml", false),
    ("eu-fsf", "eu/fsf-1.1-fixture-2026-08-05.xml", true),
];

#[test]
#[ignore = "needs outside test data"]
fn a_draft_quotes_every_record_of_its_subject() {
    let folder = need(Need::Data("data/lists"));
    let (folder, mut designations) = (PathBuf::from(folder), Vec::new());
    for (format, file, is_sample) in LISTS {
        let (format, files) = (format.parse::<Format>().unwrap(), [folder.join(file)]);
        let mut take = |designation| {
            designations.push((designation, *is_sample));
            Ok(())
        };
        let hints = Hints { encoding: list_encoding(format.name()).parse().ok(), ..Hints::default() };
        let list = format.list_in(&files, None).parse().unwrap();
        read_with(&hints, format, list, &files, &Progress::default(), &mut take).unwrap();
    }
    let groups = Groups::new(designations.iter().map(|(designation, _)| Profile::of(designation)).collect(), &[]);
    let scope: Scope = toml::from_str(EXAMPLE).unwrap();
    let standings = scope.apply(&groups);
    let mut subjects: BTreeMap<usize, Vec<Designation>> = BTreeMap::new();
    for (designation, is_sample) in designations {
        let at = groups.position(&designation.record).unwrap();
        if is_sample || standings.get(at).unwrap().is_in_scope() {
            subjects.entry(at).or_default().push(designation);
        }
    }

    // For each list, how many records are quoted and how many give no reasons.
    let mut counts: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    let (mut with_quotes, mut with_reasons, mut all_statements) = (0, 0, String::new());
    for records in subjects.values() {
        let proposal =
            draft(records, Marking::originator_only(Tier::Official), "2026-12-01T00:00:00Z".parse().unwrap()).unwrap();
        proposal.check().unwrap();
        let statement = proposal.statement_of_case;
        for Designation { record, subject, reasons, .. } in records {
            assert!(!statement.contains(&record.to_string()), "{statement}");
            let paragraphs = Vec::from_iter(statement.split("\n\n").filter(|it| it.contains(&citation(record))));
            assert!(!paragraphs.is_empty(), "{record}: {statement}");
            for text in reasons.iter().chain(subject.positions.iter().filter(|_| reasons.is_empty())) {
                let beginning: String = text.trim().chars().take(200).collect();
                assert!(paragraphs.iter().any(|it| it.contains(&format!("“{beginning}"))), "{record}: {statement}");
            }
            let (quoted, silent) = counts.entry(record.list.as_str()).or_default();
            *(if paragraphs.iter().any(|it| it.contains('“')) { quoted } else { silent }) += 1;
        }
        with_quotes += usize::from(statement.contains('“'));
        with_reasons += usize::from(records.iter().any(|record| !record.reasons.is_empty()));
        all_statements.push_str(&statement);
    }
    for (list, (quoted, silent)) in counts {
        eprintln!("{list}: {quoted} records are quoted, {silent} give no reasons");
    }
    eprintln!(
        "{with_quotes} of {} drafts quote a record; {with_reasons} have one with a field for reasons",
        subjects.len()
    );
    assert!(with_quotes >= 300);
    for expected in [
        "remark: “A lab technician at the Syrian Scientific Studies and Research Centre.",
        "position: “Director General of the Syrian Scientific Studies and Research Centre (SSRC).”",
        "position: “Scientific Studies and Research Center Employee”",
        "United States (OFAC SDN, no. 24748), linked to: see the links.",
        "remark: “Saddam's second son”",
        "its list gives no reasons",
    ] {
        assert!(all_statements.contains(expected), "{expected}");
    }
}
