//! The matcher with whole official lists.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "tests")]

use std::collections::BTreeMap;
use std::path::Path;

use comity_core::Timestamp;
use comity_core::subjects::subject::{NameQuality, SubjectKind};
use comity_core::text::csv;
use comity_import::spreadsheet::ColumnMap;
use comity_import::{Grid, Hints, Progress};
use comity_names::{Customer, DEFAULT_MIN_SCORE, Verdict, WordCounts};
use comity_screen::{CustomerFile, CustomerRow, List, ListFile, ScreenedParty, Screening};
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
        "uk-ofsi-csv@windows-1252:uk/ofsi-sanctionsconlist-2018-04-13.csv",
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
        let parties = vec![ScreenedParty::text(text.replace("{}", cell("name")))];
        let hits = screening.answer(CustomerRow { parties, ..CustomerRow::default() }).hits;
        let is_found = hits.iter().any(|hit| format!("{}:{}", hit.entry.list, hit.entry.record) == cell("record"));
        let is_typo = cell("variant").ends_with("-letter") || cell("variant").ends_with("-typo");
        let is_right = if cell("group") == "clean" { hits.is_empty() } else { is_found };
        results.entry(if is_typo { "typo" } else { cell("group") }).or_default().push(is_right);
    }
    // Six clean firms are called `El Sol`. They alert, because `SOL` is a ship's primary name and no English word.
    for (group, per_mille) in [("exact", 980), ("typo", 960), ("clean", 988)] {
        let (right, all) = (results[group].iter().filter(|is_right| **is_right).count(), results[group].len());
        println!("{group}: {right} of {all} are right");
        assert!(right * 1000 >= all * per_mille, "{group}");
    }
}

/// The texts are model-written. The names in them are those of the cases.
#[test]
#[ignore = "slow; needs outside test data"]
fn listed_names_are_found_with_the_grammar_of_russian_and_arabic_texts() {
    let cases = need(Need::Data("data/screening/cases.csv"));
    let cases = Grid::read(Path::new(&cases), &Hints::default(), &|header| header == "name").unwrap();
    let files = files(&need(Need::Data("data/lists")), &[US, UN, AU]);
    let lists = map_in_parallel(&files, |file| List::read(file, Timestamp::MAX)).unwrap();
    let screening = Screening::new(lists, DEFAULT_MIN_SCORE, Timestamp::MAX);
    let mut results = BTreeMap::<(&str, &str), Vec<bool>>::new();
    for row in &cases.rows {
        let cell = |header| row.cells[cases.header.iter().position(|it| it == header).unwrap()].as_str();
        let text = match cell("script") {
            "cyrillic" => format!("Оплата {} за услуги", Vec::from_iter(cell("name").split(' ').map(dative)).join(" ")),
            "arabic" => format!("دفعة ل{} عن الإيجار", cell("name")).replace(" لال", " لل"),
            _ => continue,
        };
        let hits =
            screening.answer(CustomerRow { parties: vec![ScreenedParty::text(text)], ..CustomerRow::default() }).hits;
        let is_found = hits.iter().any(|hit| format!("{}:{}", hit.entry.list, hit.entry.record) == cell("record"));
        let is_right = if cell("group") == "clean" { hits.is_empty() } else { is_found };
        results.entry((cell("group"), cell("script"))).or_default().push(is_right);
    }
    for group in ["other-script", "clean"].into_iter().flat_map(|group| [(group, "cyrillic"), (group, "arabic")]) {
        let (right, all) = (results[&group].iter().filter(|is_right| **is_right).count(), results[&group].len());
        println!("{group:?}: {right} of {all} are right");
        assert!(right * 100 >= all * 94, "{group:?}");
    }
}

/// A word of a Russian name in the dative. Some surnames stay as they are.
fn dative(word: &str) -> String {
    const ENDINGS: [(&str, &str); 11] = [
        ("ова", "овой"),
        ("ева", "евой"),
        ("кий", "кому"),
        ("ая", "ой"),
        ("ия", "ии"),
        ("а", "е"),
        ("я", "е"),
        ("й", "ю"),
        ("ь", "ю"),
        ("о", "о"),
        ("", "у"),
    ];
    let mut letters = word.chars();
    let word = String::from_iter(letters.next()) + &letters.as_str().to_lowercase();
    ENDINGS.iter().find_map(|(from, to)| Some(format!("{}{to}", word.strip_suffix(from)?))).unwrap()
}

/// The forms are model-written, after those of SEPA, PayPal and SWIFT.
#[test]
#[ignore = "slow; needs outside test data"]
fn listed_people_are_found_whatever_banks_glue_to_their_names() {
    const LETTERS_MIN: usize = 12;
    const FORMS: [fn(&str, &str) -> String; 4] = [
        |given, surname| format!("EREF+100532580591SVWZ+Miete fuer {given} {surname}ABWA+Helga Brandt"),
        |given, surname| format!("/TRTP/SEPA OVERBOEKING/NAME/{surname} {given}/REMI/huur mei"),
        |given, surname| format!("PAYPAL *{given}{surname}").to_uppercase(),
        |given, surname| {
            let (first, second) = surname.split_at(surname.floor_char_boundary(surname.len() / 2));
            format!("1/{given} {first}\n1/{second}\n2/HIGH STREET 4")
        },
    ];
    let list = List::read(&files(&need(Need::Data("data/lists")), &[US])[0], Timestamp::MAX).unwrap();
    let mut people = Vec::new();
    for (entry, subject) in list.entries.iter().filter(|(_, it)| it.kind == SubjectKind::Person).step_by(5) {
        let Some((surname, given)) = subject.primary_name().split_once(", ") else { continue };
        let first = given.split(' ').next().unwrap();
        if format!("{first}{surname}").matches(char::is_alphabetic).count() >= LETTERS_MIN {
            people.push((entry.record.clone(), first.to_owned(), surname.to_owned()));
        }
    }
    let screening = Screening::new(vec![list], DEFAULT_MIN_SCORE, Timestamp::MAX);
    for form in FORMS {
        let rows = Vec::from_iter(people.iter().map(|(_, given, surname)| vec![form(given, surname)]));
        let hits = hits_in(&screening, "text", &rows);
        let found = people.iter().zip(hits).filter(|((record, ..), hits)| hits.contains(record)).count();
        println!("{:?}: {found} of {} are found", form("Oskar", "Dravenne"), people.len());
        assert!(found * 100 >= people.len() * 98);
    }
}

/// Screens a file, and returns the records of each row's hits.
fn hits_in(screening: &Screening, header: &str, rows: &[Vec<String>]) -> Vec<Vec<String>> {
    let lines = rows.iter().map(|row| csv::row(row.iter().map(String::as_str), ',') + "\n");
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, format!("{header}\n{}", String::from_iter(lines))).unwrap();
    let rows = CustomerFile::open(file.path(), &[], &ColumnMap::default(), &Hints::default(), &Progress::default());
    let answers = screening.answers(&Vec::from_iter(rows.unwrap().map(Result::unwrap)));
    answers.iter().map(|answer| answer.hits.iter().map(|hit| hit.entry.record.clone()).collect()).collect()
}

#[test]
#[ignore = "slow; needs outside test data"]
fn listed_names_and_numbers_are_found_in_further_cells() {
    let list = List::read(&files(&need(Need::Data("data/lists")), &[US])[0], Timestamp::MAX).unwrap();
    let mut cases = BTreeMap::<&str, Vec<(String, [String; 2])>>::new();
    for (n, (entry, subject)) in list.entries.iter().enumerate() {
        let mut add = |group, cells| cases.entry(group).or_default().push((entry.record.clone(), cells));
        let alone = |text: String| [text, String::new()];
        let name = subject.primary_name().to_uppercase();
        let strong = subject.names.iter().filter(|name| name.quality == NameQuality::Strong);
        for word in strong.map(|name| &name.full).filter(|it| it.len() > 3 && it.chars().all(char::is_alphabetic)) {
            if subject.kind == SubjectKind::Organization {
                add("one word", alone(format!("DONATION FOR {}", word.to_uppercase())));
            }
        }
        if subject.kind == SubjectKind::Vessel {
            add("ship's cargo", alone(format!("CARGO {name} VOYAGE 12")));
            add("ship", alone(format!("INV 4471 {name} SPARE PARTS")));
        }
        for number in subject.identifiers.iter().filter(|it| ["bic", "imo_number"].contains(&it.kind.as_str())) {
            add("number", alone(format!("PLS PAY REF {} INV 4471", number.value)));
        }
        if n % 20 == 0 {
            add("whole", alone(name.clone()));
            let (left, right) = name.split_at(name.floor_char_boundary(name.len() / 2));
            add("two lines", [format!("INV 4471 ON BEHALF OF {left}"), format!("{right} CONTRACT 12")]);
        }
        if let Some((family, given)) =
            name.split_once(", ").filter(|_| n % 10 == 0 && subject.kind == SubjectKind::Person)
        {
            add("estate", alone(format!("Erbengemeinschaft {given} {family}")));
            add("trust", alone(format!("{given} {family} Trust")));
        }
    }
    let screening = Screening::new(vec![list], DEFAULT_MIN_SCORE, Timestamp::MAX);
    let due = [
        ("one word", 97),
        ("number", 99),
        ("whole", 100),
        ("two lines", 93),
        ("estate", 95),
        ("trust", 95),
        ("ship's cargo", 95),
        ("ship", 85),
    ];
    let mut missed = Vec::new();
    for (group, percent) in due {
        let row = |(_, cells): &(String, [String; 2])| [&["Helga Brandt".to_owned()], &cells[..]].concat();
        let hits = hits_in(&screening, "name,Line 1,Line 2", &Vec::from_iter(cases[group].iter().map(row)));
        let lost = cases[group].iter().zip(hits).filter(|((record, _), hits)| !hits.contains(record));
        let lost = Vec::from_iter(lost.map(|((_, cells), _)| cells.concat()));
        let found = cases[group].len() - lost.len();
        println!("{group}: {found} of {} are found, and not {lost:?}", cases[group].len());
        missed.extend((found * 100 < cases[group].len() * percent).then_some(group));
    }
    assert_eq!(missed, [""; 0]);
}

/// The values are model-written.
#[test]
#[ignore = "slow; needs outside test data"]
fn ordinary_columns_add_few_false_positives() {
    const ROWS: usize = 5_000;
    const COLUMNS: [(&str, &str); 15] = [
        ("Customer No", "1######"),
        (
            "Address 1",
            "## High Street|Hauptstraße ##|## rue Victor Hugo|Calle Mayor ##|Via Roma ##|### Park Avenue|\
            Bahnhofstr. #|## Church Lane|Keizersgracht ###|## avenue Jean Jaurès|Goethestraße ##|# Victoria Road",
        ),
        ("Address 2", "||Flat ##|Suite ###|2. OG links|Bâtiment B|c/o Reception|PO Box ####"),
        ("Postcode", "#####|SW# #AB|#### XC"),
        ("City", "Hamburg|Lyon|Manchester|Valencia|Milano|Boston|Den Haag|Frankfurt am Main|Toulouse|Wien|San Diego"),
        ("Phone", "+49 30 #### ####|0#########|(###) ###-####"),
        ("Mail", "info@firma###.example|kontakt##@mail.example|"),
        ("IBAN", "DE####################|GB## NWBK #### #### #### ##"),
        ("Balance", "######.##|-####.##|#,###,###.##"),
        ("Limit", "#000|##00000"),
        ("Opened", "201#-0#-1#|1#.0#.200#"),
        ("Status", "Active|Dormant|Closed|Success|Pending review"),
        ("Segment", "Retail|Premium|Private Banking|Gold|Small business"),
        ("Occupation", "Teacher|Civil engineer|Retired|Nurse|Sales manager|Kaufmann|Student"),
        (
            "Remarks",
            "||Invoice #######|RENT MARCH FLAT ##|Called on 1#.0#.2026, no answer|Miete Wohnung ##|\
            SEA FREIGHT ROTTERDAM CONTAINER ######|Facture #### pièces détachées|KYC review due|Refund of deposit",
        ),
    ];
    let files = files(&need(Need::Data("data/lists")), &[US, UN, AU]);
    let lists = map_in_parallel(&files, |file| List::read(file, Timestamp::MAX)).unwrap();
    let screening = Screening::new(lists, DEFAULT_MIN_SCORE, Timestamp::MAX);
    let cell = |row: usize, (header, values): (&str, &str)| {
        let mut drawn = comity_core::sha256(format!("{row} {header}").as_bytes()).into_iter().map(usize::from);
        let value = values.split('|').cycle().nth(drawn.next().unwrap()).unwrap();
        String::from_iter(
            value.chars().map(|c| if c == '#' { (drawn.next().unwrap() % 10).to_string() } else { c.into() }),
        )
    };
    let row = |n| ["Helga Brandt".to_owned()].into_iter().chain(COLUMNS.map(|column| cell(n, column))).collect();
    let header = format!("name,{}", COLUMNS.map(|(header, _)| header).join(","));
    let hits = hits_in(&screening, &header, &Vec::from_iter((0..ROWS).map(row)));
    let with_hits = hits.iter().filter(|hits| !hits.is_empty()).count();
    println!("{with_hits} of {} rows have a hit", hits.len());
    assert!(hits.len() == ROWS && with_hits * 1_000 <= 5 * ROWS);
}
