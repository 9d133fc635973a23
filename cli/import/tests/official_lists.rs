//! Reads the published official lists, and compares the counts with an independent count of each file.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test that cannot go on fails")]
#![allow(clippy::print_stderr, reason = "a test prints what it counted")]

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use calamine::{Data, Reader as _, Xlsx, open_workbook};
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::NameQuality;
use comity_import::{Format, Hints, Progress, Tally, read_with};
use comity_testkit::{Need, list_encoding, need};

/// The files of a list.
fn official(files: &[&str]) -> Vec<PathBuf> {
    let folder = PathBuf::from(need(Need::Data("data/lists")));
    files.iter().map(|file| folder.join(file)).collect()
}

fn whole(format: &str, files: &[PathBuf]) -> (Vec<Designation>, Tally) {
    let format: Format = format.parse().unwrap();
    let mut all = Vec::new();
    let mut take = |designation| {
        all.push(designation);
        Ok(())
    };
    let hints = Hints { encoding: list_encoding(format.name()).parse().ok(), ..Hints::default() };
    let list = format.list_in(files, None).parse().unwrap();
    let tally = read_with(&hints, format, list, files, &Progress::default(), &mut take).unwrap();
    (all, tally)
}

#[test]
#[ignore = "needs outside test data"]
fn the_un_lists_are_read_whole() {
    for (file, persons, entities, published) in [
        ("un/consolidated-2026-02-27.xml", 730, 273, "2026-02-27"),
        ("un/consolidated-2020-03-20.xml", 709, 305, "2020-03-20"),
    ] {
        let files = official(&[file]);
        let (all, tally) = whole("un-xml", &files);
        assert_eq!(tally.records, persons + entities, "{file}");
        assert_eq!(all.iter().filter(|d| d.subject.kind.as_str() == "person").count() as u64, persons, "{file}");
        assert_eq!(tally.published.map(|d| d.to_string()).as_deref(), Some(published));
        eprintln!("{file}: {tally:#?}");
    }
}

/// A text with single spaces between its words, as the importers return it.
fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The rows of one of OFAC's CSV files, with empty texts for nulls.
fn rows(folder: &Path, file: &str) -> Vec<Vec<String>> {
    let bytes = std::fs::read(folder.join(file)).unwrap();
    let mut reader = csv::ReaderBuilder::new().has_headers(false).flexible(true).from_reader(bytes.as_slice());
    let cell =
        |cell: &[u8]| Some(in_one_line(&String::from_utf8_lossy(cell))).filter(|c| c != "-0-").unwrap_or_default();
    reader
        .byte_records()
        .map(|row| row.unwrap().iter().map(cell).collect())
        .filter(|row: &Vec<_>| row.len() > 1)
        .collect()
}

#[test]
#[ignore = "needs outside test data"]
fn every_row_of_the_sdn_lists_is_accounted_for() {
    for (folder, subjects, aliases, addresses, without_address) in
        [("us-ofac-sdn-2019-01", 7_379, 9_682, 11_696, 2_222), ("us-ofac-sdn-2021-07", 8_976, 11_910, 13_837, 2_397)]
    {
        let files = official(&[folder]);
        let (all, tally) = whole("ofac-csv", &files);
        eprintln!("{folder}: {tally:#?}");
        assert_eq!((all.len(), tally.records), (subjects, subjects as u64), "{folder}");
        let by_id: HashMap<&str, &Designation> = all.iter().map(|d| (d.record.id.as_str(), d)).collect();

        let alias_rows = rows(&files[0], "alt.csv");
        assert_eq!(alias_rows.len(), aliases, "{folder}");
        for row in alias_rows {
            assert!(by_id[row[0].as_str()].subject.names.iter().any(|name| name.full == row[3]), "{folder}: {row:?}");
        }
        let (empty, filled): (Vec<_>, Vec<_>) =
            rows(&files[0], "add.csv").into_iter().partition(|row| row[2..].iter().all(String::is_empty));
        assert_eq!((empty.len(), empty.len() + filled.len()), (without_address, addresses), "{folder}");
        for row in filled {
            let of_subject = &by_id[row[0].as_str()].subject.addresses;
            let is_row = |address: &&comity_core::subjects::subject::Address| {
                address.street.as_deref().unwrap_or_default() == row[2]
                    && address.city.as_deref().unwrap_or_default() == row[3]
            };
            let found = of_subject.iter().find(is_row).unwrap_or_else(|| panic!("{folder}: {row:?}"));
            let has_place = found.country.is_some() || found.region.is_some() || found.remark.is_some();
            assert_eq!(has_place, !(row[4].is_empty() && row[5].is_empty()), "{folder}: {row:?}");
        }
        let linked = all.iter().flat_map(|d| &d.subject.links);
        let (to_record, to_name): (Vec<_>, Vec<_>) = linked.partition(|link| link.record.is_some());
        assert!(
            to_record.len() > 9 * to_name.len(),
            "{folder}: {} links, {} to a name alone",
            to_record.len(),
            to_name.len()
        );
    }
}

/// The parts that must be equal in all of OFAC's formats: Latin names with their quality, identifiers in normal form,
/// dates.
fn essence(designation: &Designation) -> BTreeSet<String> {
    let subject = &designation.subject;
    let is_latin = |name: &&comity_core::subjects::subject::Name| name.full.is_ascii();
    let quality = |quality| if quality == NameQuality::Weak { "weak" } else { "strong" };
    let names = subject.names.iter().filter(is_latin);
    let names = names.map(|name| format!("{:?} {} {}", name.kind, quality(name.quality), name.full));
    let identifiers = subject.identifiers.iter().map(|i| format!("{} {:?} {}", i.kind, i.country, i.normal_form()));
    names.chain(identifiers).chain(subject.birth_dates.iter().map(ToString::to_string)).collect()
}

#[test]
#[ignore = "needs outside test data"]
fn the_consolidated_list_is_the_same_in_both_formats() {
    let files = official(&["us-ofac-xml/consolidated-2025-03-28.xml", "us-ofac-xml/CONS_ENHANCED.ZIP"]);
    let (standard, tally) = whole("ofac-xml", &files[..1]);
    eprintln!("standard: {tally:#?}");
    assert_eq!((tally.records, tally.published.unwrap().to_string().as_str()), (443, "2025-03-28"));
    let (enhanced, tally) = whole("ofac-enhanced", &files[1..]);
    eprintln!("enhanced: {tally:#?}");
    assert_eq!((tally.records, tally.published.unwrap().to_string().as_str()), (443, "2025-01-10"));

    let enhanced: BTreeMap<&str, &Designation> = enhanced.iter().map(|d| (d.record.id.as_str(), d)).collect();
    let mut differing = Vec::new();
    for one in &standard {
        assert_eq!(one.record.list.as_str(), "us-ofac-consolidated");
        let other = enhanced[one.record.id.as_str()];
        let (one_says, other_says) = (essence(one), essence(other));
        if one_says != other_says {
            let difference: Vec<&String> = one_says.symmetric_difference(&other_says).collect();
            eprintln!("{}: {difference:?}", one.record.id);
            differing.push(one.record.id.as_str());
        }
    }
    // Between the two days, OFAC changed the countries of their registrations.
    assert_eq!(differing, ["17013", "18784"]);
}

#[test]
#[ignore = "needs outside test data"]
fn the_sample_in_the_advanced_format_is_read() {
    let files = official(&["us-ofac-xml/sdn_advanced-fixture-2026-09-09.xml"]);
    let (all, tally) = whole("ofac-advanced", &files);
    assert_eq!(tally.published.unwrap().to_string(), "2026-09-09");
    let read = |d: &Designation| (d.record.id.clone(), d.subject.kind.as_str(), d.subject.primary_name().to_owned());
    let expected = [("4238", "vessel", "MAR AZUL"), ("15432", "aircraft", "EP-GOL")];
    let expected = expected.map(|(id, kind, name)| (id.to_owned(), kind, name.to_owned()));
    assert_eq!(all.iter().map(read).collect::<Vec<_>>(), expected);
    assert_eq!(all[0].subject.programmes[0].code, "CUBA");
    assert_eq!(all[1].listed_on.unwrap().to_string(), "2012-09-19");
}

#[test]
#[ignore = "needs outside test data"]
fn every_row_of_the_screening_list_is_accounted_for() {
    let files = official(&["us-csl/consolidated-2022-05-16.csv.gz"]);
    let (all, tally) = whole("us-csl", &files);
    eprintln!("{tally:#?}");
    // 14,160 rows: some subjects are on several lists.
    assert_eq!(tally.records, 14_048);
    let by_id: HashMap<&str, &Designation> = all.iter().map(|d| (d.record.id.as_str(), d)).collect();
    let mut reader = csv::Reader::from_reader(flate2::read::GzDecoder::new(std::fs::File::open(&files[0]).unwrap()));
    let mut count = 0;
    for row in reader.deserialize::<HashMap<String, String>>() {
        let row = row.unwrap();
        let designation = by_id[row["_id"].as_str()];
        let list = if row["source"].contains("(SDN)") { "us-ofac-sdn" } else { "us-ofac-consolidated" };
        let refers = |record: &comity_core::subjects::subject::SourceRecord| {
            record.list.as_str() == list && record.id == row["entity_number"]
        };
        assert_eq!(designation.subject.source_records.iter().any(refers), !row["entity_number"].is_empty(), "{row:?}");
        for alias in row["alt_names"].split("; ").map(in_one_line).filter(|alias| !alias.is_empty()) {
            assert!(designation.subject.names.iter().any(|name| name.full == alias), "{alias} of {row:?}");
        }
        count += 1;
    }
    assert_eq!(count, 14_160);
}

/// The set of words in a text, to check that a designation has all words of its source.
fn words(text: &str) -> HashSet<String> {
    // Remove invisible characters and compose accents, as the importers do.
    comity_import::text::without_invisible(text)
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

fn words_of(designation: &Designation) -> HashSet<String> {
    // JSON escapes would add letters to words.
    words(&serde_json::to_string(designation).unwrap().replace("\\n", " ").replace("\\t", " ").replace("\\\"", " "))
}

#[test]
#[ignore = "needs outside test data"]
fn every_row_of_the_ofsi_list_is_accounted_for() {
    let files = official(&["uk/ofsi-sanctionsconlist-2018-04-13.csv"]);
    let (all, tally) = whole("uk-ofsi-csv", &files);
    let found: HashMap<&str, HashSet<String>> = all.iter().map(|d| (d.record.id.as_str(), words_of(d))).collect();

    let text = encoding_rs::WINDOWS_1252.decode(&std::fs::read(&files[0]).unwrap()).0.into_owned();
    let mut rows =
        csv::ReaderBuilder::new().has_headers(false).flexible(true).from_reader(text.as_bytes()).into_records();
    assert_eq!(&rows.next().unwrap().unwrap()[1], "13/04/2018");
    let header = rows.next().unwrap().unwrap();
    let (mut count, mut groups, mut names) = (0, HashSet::new(), HashSet::new());
    for row in rows {
        let row = row.unwrap();
        let id = row[28].to_owned();
        let name = [1, 2, 3, 4, 5, 0].map(|column| &row[column]).join(" ");
        names.insert((id.clone(), name.split_whitespace().collect::<Vec<_>>().join(" ")));
        for (column, cell) in header.iter().zip(&row) {
            // These columns become dates, country codes and kinds. The format's own tests check them.
            let is_read = [
                "DOB",
                "Country of Birth",
                "Nationality",
                "Country",
                "Group Type",
                "Alias Type",
                "Listed On",
                "Last Updated",
            ];
            // Ignore the markers that number the values of a cell.
            let is_number = |word: &str| word.len() == 1 || (word.len() == 2 && word.parse::<u8>().is_ok());
            for word in words(cell).into_iter().filter(|word| !is_read.contains(&column) && !is_number(word)) {
                assert!(found[id.as_str()].contains(&word), "group {id}: {word} of {column} is lost");
            }
        }
        count += 1;
        groups.insert(id);
    }
    assert_eq!((count, groups.len()), (9_487, 2_106));
    assert_eq!(tally.records, groups.len() as u64);
    assert_eq!(tally.names, names.len() as u64);
    assert_eq!(tally.published.map(|d| d.to_string()).as_deref(), Some("2018-04-13"));
    eprintln!("{tally:#?}");
}

#[test]
#[ignore = "needs outside test data"]
fn every_record_of_the_canadian_list_is_accounted_for() {
    let files = official(&["ca/sema-lmes-2025-05.xml"]);
    let (all, tally) = whole("ca-xml", &files);
    let text = std::fs::read_to_string(&files[0]).unwrap();
    let count = |tag: &str| text.matches(tag).count() as u64;
    assert_eq!((tally.records, count("<record>")), (4_759, 4_759));
    let kinds = |kind: &str| all.iter().filter(|d| d.subject.kind.as_str() == kind).count() as u64;
    assert_eq!(kinds("person"), count("<LastName>"));
    assert_eq!(kinds("vessel"), count("<ShipIMONumber>"));
    assert_eq!(tally.identifiers, count("<ShipIMONumber>"));
    assert!(all.iter().all(|d| d.listed_on.is_some()));

    let unescaped = text.replace("&amp;", "&").replace("&apos;", "'").replace("&quot;", "\"");
    for (record, designation) in unescaped.split("<record>").skip(1).zip(&all) {
        let found = words_of(designation);
        for tag in ["LastName", "GivenName", "EntityOrShip", "TitleOrShip", "Aliases", "Schedule", "Item", "Country"] {
            let cell = record.split_once(&format!("<{tag}>")).and_then(|(_, rest)| rest.split_once("</"));
            let lost: Vec<String> = words(cell.map_or("", |(cell, _)| cell)).difference(&found).cloned().collect();
            assert!(lost.is_empty(), "{}: {lost:?} of {tag} are lost", designation.record.id);
        }
    }
    eprintln!("{tally:#?}");
}

/// Complete lists in these formats were not available, so only the published samples are tested.
#[test]
#[ignore = "needs outside test data"]
fn published_samples_are_read() {
    for (format, file, records) in [
        ("uk-xml", "uk/uk-sanctions-list-fixture-2026-09-07.xml", 2),
        ("eu-fsf", "eu/fsf-1.1-fixture-2026-08-05.xml", 5),
    ] {
        let files = official(&[file]);
        let (all, tally) = whole(format, &files);
        assert_eq!(tally.records, records, "{file}");
        eprintln!("{file}: {tally:#?}\n{}", serde_json::to_string_pretty(&all).unwrap());
        assert!(!format.parse::<Format>().unwrap().is_proven_on_whole_lists());
    }
    // The Swiss example has only amendments, so it is not a complete list.
    let files = official(&["ch/seco-example-amendment-2024.xml"]);
    let format: Format = "ch-xml".parse().unwrap();
    let refused =
        comity_import::read(format, format.list().parse().unwrap(), &files, &Progress::default(), &mut |_| Ok(()))
            .unwrap_err();
    assert!(refused.to_string().contains("amendments alone"), "{refused}");
    let mut as_list = tempfile::NamedTempFile::new().unwrap();
    let text =
        std::fs::read_to_string(&files[0]).unwrap().replace("list-type=\"amendment\"", "list-type=\"whole-list\"");
    as_list.write_all(text.as_bytes()).unwrap();
    let (all, tally) = whole("ch-xml", &[as_list.path().to_owned()]);
    assert_eq!((tally.records, tally.noted.len()), (3, 0), "{all:#?}");
}

#[test]
#[ignore = "needs outside test data"]
fn every_row_of_the_australian_list_is_accounted_for() {
    let files = official(&["au/regulation8_consolidated-2024.xlsx"]);
    let (all, tally) = whole("au-xlsx", &files);
    let found: HashMap<&str, (&Designation, HashSet<String>)> =
        all.iter().map(|d| (d.record.id.as_str(), (d, words_of(d)))).collect();

    let mut workbook: Xlsx<_> = open_workbook(&files[0]).unwrap();
    let sheet = workbook.worksheet_range("Sheet1").unwrap();
    let (mut rows, mut subjects, mut names) = (0, HashSet::new(), HashSet::new());
    for row in sheet.rows().skip(1) {
        let cells: Vec<String> = row.iter().map(ToString::to_string).collect();
        rows += 1;
        let id = cells[0].split(|c: char| !c.is_ascii_digit()).next().unwrap();
        let (designation, said) = &found[id];
        // Name, place of birth, additional and listing information, committees. The other columns are read into dates, codes and kinds.
        for column in [1, 5, 8, 9, 10].into_iter().filter(|column| matches!(row[*column], Data::String(_))) {
            let is_unknown = ["na", "n/a"].contains(&cells[column].trim().to_lowercase().as_str());
            let cell = words(if is_unknown { "" } else { &cells[column] });
            // Ignore the markers and labels of the parts of a cell.
            let sorts = |word: &str| word.len() == 1 || (column == 5 && ["alt", "POB"].contains(&word));
            let lost: Vec<_> = cell.difference(said).filter(|word| !sorts(word)).collect();
            assert!(lost.is_empty(), "{}: {lost:?} of column {column} are lost", cells[0]);
        }
        assert!(cells[7].trim().len() <= 3 || !designation.subject.addresses.is_empty(), "{}", cells[0]);
        names.insert((id.to_owned(), cells[1].split_whitespace().collect::<Vec<_>>().join(" ")));
        subjects.insert(id.to_owned());
    }
    // Of the sheet's 9,560 rows the last 7 are empty.
    assert_eq!((rows, subjects.len()), (9_553, 3_062));
    assert_eq!((tally.records, tally.names), (subjects.len() as u64, names.len() as u64));
    assert_eq!(tally.published.unwrap().to_string(), "2024-11-11");

    let (centre, _) = &found["2361"];
    assert_eq!(centre.subject.primary_name(), "Scientific Studies and Research Centre");
    assert_eq!(centre.listed_on.unwrap().to_string(), "2012-03-02");
    eprintln!("{tally:#?}");
}
