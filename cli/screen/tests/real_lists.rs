//! The matcher with whole official lists.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "tests")]

use std::collections::BTreeMap;
use std::path::Path;

use comity_core::Timestamp;
use comity_core::subject::SubjectKind;
use comity_import::{Grid, Hints};
use comity_names::{Customer, DEFAULT_MIN_SCORE, Verdict, WordCounts};
use comity_screen::{CustomerRow, List, ListFile, Party, Screening};
use comity_system::parallel::map_in_parallel;
use comity_testkit::{Need, need};

const US: &str = "ofac-csv:us-ofac-sdn-2021-07";
const UN: &str = "un-xml:un/consolidated-2026-02-27.xml";
const AU: &str = "au-xlsx:au/regulation8_consolidated-2024.xlsx";

fn files(folder: &str, lists: &[&str]) -> Vec<ListFile> {
    lists.iter().map(|list| list.replace(':', &format!(":{folder}/")).parse().unwrap()).collect()
}

/// `COMITY_WRITE_GENERATED=1` writes them.
#[test]
#[ignore = "slow; needs outside test data"]
fn the_built_in_counts_of_words_are_those_of_five_lists() {
    let folder = need(Need::Data("data/lists"));
    let lists = [
        "us-csl:us-csl/consolidated-2022-05-16.csv.gz",
        "uk-ofsi-csv:uk/ofsi-sanctionsconlist-2018-04-13.csv",
        "ca-xml:ca/sema-lmes-2025-05.xml",
        UN,
        AU,
    ];
    let lists: Vec<List> =
        files(&folder, &lists).iter().map(|file| List::read(file, Timestamp::MAX).unwrap()).collect();
    for (name, of_people) in [("people", true), ("organizations", false)] {
        let mut counts = WordCounts::default();
        for list in &lists {
            counts.add_list(
                list.entries.iter().map(|it| &it.1).filter(|it| (it.kind == SubjectKind::Person) == of_people),
            );
        }
        let file = format!("{}/../../node/names/counts/{name}.txt", env!("CARGO_MANIFEST_DIR"));
        if std::env::var_os("COMITY_WRITE_GENERATED").is_some() {
            std::fs::write(&file, counts.to_text()).unwrap();
        }
        assert!(std::fs::read_to_string(&file).unwrap() == counts.to_text(), "{file} differs: see its README");
    }
}

#[test]
#[ignore = "slow; needs outside test data"]
fn customers_with_known_answers_are_found_by_name_with_few_false_alarms() {
    let cases = need(Need::Data("data/screening/cases.csv"));
    let folder = need(Need::Data("data/lists"));
    let screening = |lists| {
        let lists = map_in_parallel(&files(&folder, lists), |file| List::read(file, Timestamp::MAX)).unwrap();
        Screening::new(lists, DEFAULT_MIN_SCORE, Timestamp::MAX)
    };
    let runs = BTreeMap::from([("us", screening(&[US])), ("au", screening(&[AU])), ("all", screening(&[US, UN, AU]))]);
    let cases = Grid::read(Path::new(&cases), &Hints::default(), &|header| header == "name").unwrap();
    let mut results = BTreeMap::<String, Vec<bool>>::new();
    for row in &cases.rows {
        let cell = |header| row.cells[cases.header.iter().position(|it| it == header).unwrap()].as_str();
        let customer =
            Customer { name: cell("name").to_owned(), kind: cell("kind").parse().ok(), ..Customer::default() };
        let answer = runs[cell("run")].answer(customer.into());
        assert_ne!(answer.verdict, Verdict::Certain);
        let mut records = answer.hits.iter().take(10).map(|hit| format!("{}:{}", hit.entry.list, hit.entry.record));
        let is_right =
            if cell("expect") == "hit" { records.any(|it| it == cell("record")) } else { answer.hits.is_empty() };
        let group = if cell("group") == "other-script" { cell("variant") } else { cell("group") };
        results.entry(group.to_owned()).or_default().push(is_right);
    }
    for (group, percent) in
        [("exact", 100), ("manipulated", 97), ("other-list", 94), ("cyrillic", 98), ("arabic", 85), ("clean", 99)]
    {
        let (right, all) = (results[group].iter().filter(|is_right| **is_right).count(), results[group].len());
        assert!(right * 100 >= all * percent, "{group}: {right} of {all} are right");
    }
}

/// The texts are model-written. The names in them are those of the cases.
#[test]
#[ignore = "slow; needs outside test data"]
fn listed_names_are_found_in_the_texts_of_payments() {
    const TEXTS: [&str; 6] = [
        "Invoice 48211 steel pipes for {}",
        "/RFB/99213 {} medical equipment",
        "ON BEHALF OF {}, SEA FREIGHT, ROTTERDAM",
        "Rechnung 7731 vom 3. Mai {} Ersatzteile",
        "{} school fees second instalment",
        "Refund of security deposit by order of {} ref 2026/114",
    ];
    let cases = need(Need::Data("data/screening/cases.csv"));
    let cases = Grid::read(Path::new(&cases), &Hints::default(), &|header| header == "name").unwrap();
    let files = files(&need(Need::Data("data/lists")), &[US, UN, AU]);
    let lists = map_in_parallel(&files, |file| List::read(file, Timestamp::MAX)).unwrap();
    let screening = Screening::new(lists, DEFAULT_MIN_SCORE, Timestamp::MAX);
    let mut results = BTreeMap::<&str, Vec<bool>>::new();
    for (row, text) in cases.rows.iter().zip(TEXTS.iter().cycle()) {
        let cell = |header| row.cells[cases.header.iter().position(|it| it == header).unwrap()].as_str();
        let parties = vec![Party::text(text.replace("{}", cell("name")))];
        let hits = screening.answer(CustomerRow { parties, ..CustomerRow::default() }).hits;
        let is_found = hits.iter().any(|hit| format!("{}:{}", hit.entry.list, hit.entry.record) == cell("record"));
        let is_typo = cell("variant").ends_with("-letter") || cell("variant").ends_with("-typo");
        let is_right = if cell("group") == "clean" { hits.is_empty() } else { is_found };
        results.entry(if is_typo { "typo" } else { cell("group") }).or_default().push(is_right);
    }
    for (group, percent) in [("exact", 94), ("typo", 90), ("clean", 99)] {
        let (right, all) = (results[group].iter().filter(|is_right| **is_right).count(), results[group].len());
        println!("{group}: {right} of {all} are right");
        assert!(right * 100 >= all * percent, "{group}");
    }
}
