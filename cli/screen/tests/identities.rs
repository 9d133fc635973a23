//! No subject of the real lists is cleared by a name, a date or a number that its own record gives.
#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use std::collections::BTreeSet;
use std::convert::Infallible;

use comity_core::Timestamp;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{NameQuality, SubjectKind};
use comity_core::values::edtf::DateRange;
use comity_import::{Hints, Progress, read_with};
use comity_names::{Customer, DEFAULT_MIN_SCORE};
use comity_screen::{List, ListFile, ListFormat, Screening};
use comity_system::parallel::map_in_parallel;
use comity_testkit::{Need, need};

const UN: &str = "un-xml:un/consolidated-2026-02-27.xml";
const US: &str = "ofac-csv:us-ofac-sdn-2021-07";
const LISTS: [&str; 13] = [
    UN,
    US,
    "un-xml:un/consolidated-2020-03-20.xml",
    "ofac-csv:us-ofac-sdn-2019-01",
    "ofac-xml:us-ofac-xml/consolidated-2025-03-28.xml",
    "ofac-enhanced:us-ofac-xml/CONS_ENHANCED.ZIP",
    "ofac-advanced:us-ofac-xml/sdn_advanced-fixture-2026-09-09.xml",
    "us-csl:us-csl/consolidated-2022-05-16.csv.gz",
    "uk-ofsi-csv@windows-1252:uk/ofsi-sanctionsconlist-2018-04-13.csv",
    "uk-xml:uk/uk-sanctions-list-fixture-2026-09-07.xml",
    "ca-xml:ca/sema-lmes-2025-05.xml",
    "eu-fsf:eu/fsf-1.1-fixture-2026-08-05.xml",
    "au-xlsx:au/regulation8_consolidated-2024.xlsx",
];

/// A list that is ready for screening, and its whole records.
fn read(list: &str) -> (Screening, Vec<Designation>) {
    let file: ListFile = list.replace(':', &format!(":{}/", need(Need::Data("data/lists")))).parse().unwrap();
    let ListFormat::Official(format) = file.format else { panic!("{list} is no official list") };
    let mut records = Vec::new();
    let mut take = |record| {
        records.push(record);
        Ok(())
    };
    let hints = Hints { encoding: file.encoding, ..Hints::default() };
    let files = std::slice::from_ref(&file.path);
    let name = format.list_in(files, file.encoding).parse().unwrap();
    read_with(&hints, format, name, files, &Progress::default(), &mut take).unwrap();
    (Screening::new(vec![List::read(&file, Timestamp::MAX).unwrap()], DEFAULT_MIN_SCORE, Timestamp::MAX), records)
}

/// Those of the customers who get no hit on their own record, although they are checked.
fn cleared(screening: &Screening, customers: &[(&Designation, Customer)]) -> Vec<String> {
    let problem = |(record, customer): &(&Designation, Customer)| {
        let answer = screening.answer(customer.clone().into());
        let is_held = answer.not_checked.is_some() || answer.hits.iter().any(|it| it.entry.record == record.record.id);
        let Customer { name, birth_dates, identifiers, .. } = customer;
        Ok::<_, Infallible>((!is_held).then(|| format!("{}: {name} {birth_dates:?} {identifiers:?}", record.record)))
    };
    map_in_parallel(customers, problem).unwrap().into_iter().flatten().collect()
}

/// The ends of its dates of birth, and every year in a sentence of its record that speaks of a birth.
fn dates_anywhere(record: &Designation) -> BTreeSet<DateRange> {
    let ends = record.subject.birth_dates.iter().flat_map(|date| [date.from].into_iter().chain(date.to));
    let mut dates: BTreeSet<DateRange> = ends.map(DateRange::single).collect();
    for text in record.subject.notes.iter().chain(&record.reasons) {
        let text = text.to_lowercase();
        for (at, _) in
            ["born ", "dob", "d.o.b", "date of birth", "date_of_birth"].iter().flat_map(|it| text.match_indices(it))
        {
            let clause = text[at..].split([';', ')']).next().unwrap();
            let clause: String = clause.chars().take(60).collect();
            let years = clause.split(|c: char| !c.is_alphanumeric()).filter(|it| it.len() == 4 && it.starts_with("19"));
            dates.extend(years.filter_map(|year| year.parse::<DateRange>().ok()));
        }
    }
    dates
}

#[test]
#[ignore = "thorough; needs outside test data"]
fn no_listed_name_is_cleared_with_a_date_that_its_record_gives() {
    let mut all_cleared = Vec::new();
    for list in LISTS {
        let (screening, records) = read(list);
        let mut customers = Vec::new();
        for record in &records {
            let dates = dates_anywhere(record);
            // A weak alias alone is no hit, with or without a date.
            for name in record.subject.names.iter().filter(|name| name.quality == NameQuality::Strong) {
                let named =
                    Customer { name: name.full.clone(), kind: Some(record.subject.kind), ..Customer::default() };
                let dated = dates.iter().map(|date| Customer { birth_dates: vec![*date], ..named.clone() });
                customers.extend(dated.chain([named.clone()]).map(|customer| (record, customer)));
            }
        }
        assert!(customers.len() >= records.len(), "{list}");
        all_cleared.extend(cleared(&screening, &customers));
    }
    assert!(all_cleared.is_empty(), "{}", all_cleared.join("\n"));
}

#[test]
#[ignore = "slow; needs outside test data"]
fn every_alias_of_the_un_is_found_with_its_own_date_of_birth() {
    let (screening, records) = read(UN);
    let text = std::fs::read_to_string(UN.replace("un-xml:", &format!("{}/", need(Need::Data("data/lists"))))).unwrap();
    let field = |xml: &str, name: &str| {
        Some(xml.split_once(&format!("<{name}>"))?.1.split_once('<')?.0.trim().to_owned()).filter(|it| !it.is_empty())
    };
    let mut customers = Vec::new();
    for person in text.split("<INDIVIDUAL>").skip(1) {
        let id = field(person, "REFERENCE_NUMBER").unwrap();
        let record = records.iter().find(|record| record.record.id == id).unwrap();
        let aliases =
            person.split("<INDIVIDUAL_ALIAS>").skip(1).filter_map(|it| it.split("</INDIVIDUAL_ALIAS>").next());
        for alias in aliases.filter(|alias| field(alias, "QUALITY").is_some_and(|quality| quality != "Low")) {
            if let Some((name, born)) = field(alias, "ALIAS_NAME").zip(field(alias, "DATE_OF_BIRTH")) {
                let birth_dates = vec![born[..born.len().min(10)].parse().unwrap()];
                customers.push((record, Customer { name, birth_dates, ..Customer::default() }));
            }
        }
    }
    assert!(customers.len() > 50, "{}", customers.len());
    assert_eq!(cleared(&screening, &customers), [""; 0]);
}

#[test]
#[ignore = "slow; needs outside test data"]
fn every_aircraft_of_ofac_is_found_by_its_registration_under_another_name() {
    let (screening, records) = read(US);
    let mut customers = Vec::new();
    for record in records.iter().filter(|record| record.subject.kind == SubjectKind::Aircraft) {
        let numbers = record.subject.identifiers.iter().filter(|it| it.kind.as_str() == "tail_number");
        let name = Some(record.subject.primary_name()).filter(|name| name.contains('-') && !name.contains(' '));
        for number in numbers.map(|it| it.value.as_str()).chain(name) {
            let identifiers = vec![number.to_owned()];
            customers
                .push((record, Customer { name: "Leased Freighter".to_owned(), identifiers, ..Customer::default() }));
        }
    }
    assert!(customers.len() > 200, "{}", customers.len());
    assert_eq!(cleared(&screening, &customers), [""; 0]);
}
