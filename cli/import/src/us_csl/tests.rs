use crate::ofac::testing::{read_bytes, refusal};
use crate::workbook::tests::made::{ods_of, xls_of};
use crate::workbook::tests::workbook;

const HEADER: &str = "_id,source,entity_number,type,programs,name,title,addresses,federal_register_notice,start_date,end_date,standard_order,\
license_requirement,license_policy,call_sign,vessel_type,gross_tonnage,gross_registered_tonnage,vessel_flag,vessel_owner,remarks,source_list_url,\
alt_names,citizenships,dates_of_birth,nationalities,places_of_birth,source_information_url,ids";

const SDN: &str = "Specially Designated Nationals (SDN) - Treasury Department";
const SECTORAL: &str = "Sectoral Sanctions Identifications List (SSI) - Treasury Department";
const ENTITIES: &str = "Entity List (EL) - Bureau of Industry and Security";

/// A row with some of its columns filled.
fn row(cells: &[(&str, &str)]) -> String {
    let cell = |name: &str| cells.iter().find(|(column, _)| *column == name).map_or("", |(_, text)| text);
    let cells: Vec<String> = HEADER.split(',').map(|name| format!("\"{}\"", cell(name))).collect();
    format!("{}\n", cells.join(","))
}

fn list(rows: &[String]) -> String {
    format!("{HEADER}\n{}", rows.concat())
}

fn general(source: &str, addresses: &str) -> String {
    row(&[
        ("_id", "900002"),
        ("source", source),
        ("entity_number", "900002"),
        ("type", "Individual"),
        ("programs", "SYRIA; NPWMD"),
        ("name", "QASRELI, Bahur Imdad"),
        ("title", "Brigadier General"),
        ("addresses", addresses),
        ("remarks", "(Linked To: MERIDAN CENTER)"),
        ("alt_names", "QASRALI, Bahur; ABU SAHN"),
        ("dates_of_birth", "1961; circa 1960; 1962-02-07"),
        ("nationalities", "SY"),
        ("places_of_birth", "Homs, Syria"),
        (
            "ids",
            "SY, 2019-05-12, 2009-05-12, 000478882, Passport; Male, Gender; SY, 2001-02-03, 000000001, National ID No.; no type",
        ),
    ])
}

fn centre() -> String {
    row(&[
        ("_id", "900001"),
        ("source", SDN),
        ("entity_number", "900001"),
        ("type", "Entity"),
        ("name", "MERIDAN CENTER"),
    ])
}

#[test]
fn the_rows_of_a_subject_are_one_designation() {
    let rows = [
        general(SDN, "Gate 4, Tellban, 12, SY"),
        general(SECTORAL, "Gate 4, Tellban, 12, SY; Istel, TR; LB"),
        centre(),
    ];
    let (all, tally) = read_bytes("us-csl", list(&rows).as_bytes()).unwrap();
    assert_eq!(tally.records, 2);
    let subject = &all[0].subject;
    let records: Vec<String> = subject.source_records.iter().map(|r| format!("{}:{}", r.list, r.id)).collect();
    assert_eq!(records, ["us-csl:900002", "us-ofac-sdn:900002", "us-ofac-consolidated:900002"]);
    let names: Vec<&str> = subject.names.iter().map(|name| name.full.as_str()).collect();
    assert_eq!(names, ["QASRELI, Bahur Imdad", "QASRALI, Bahur", "ABU SAHN"], "names have commas");
    let dates: Vec<String> = subject.birth_dates.iter().map(ToString::to_string).collect();
    assert_eq!(dates, ["1961", "1960~", "1962-02-07"]);
    assert_eq!(subject.gender.as_deref(), Some("Male"));
    let identifiers: Vec<String> =
        subject.identifiers.iter().map(|i| format!("{} {} {}", i.kind, i.value, i.country.unwrap())).collect();
    assert_eq!(identifiers, ["passport 000478882 SY", "national_id 000000001 SY"]);
    let countries: Vec<&str> = subject.addresses.iter().map(|address| address.country.unwrap().as_str()).collect();
    assert_eq!(countries, ["SY", "TR", "LB"]);
    assert_eq!(subject.addresses[0].street.as_deref(), Some("Gate 4, Tellban, 12"));
    assert_eq!(subject.addresses[1].city.as_deref(), Some("Istel"));
    assert_eq!(subject.links[0].record.as_ref().unwrap().id, "900001");
    assert_eq!(
        subject.notes,
        [
            "Passport 000478882 (Syria) issued 2009-05-12 expires 2019-05-12",
            "SY, 2001-02-03, 000000001, National ID No.",
            "no type",
            "list: Sectoral Sanctions Identifications List (SSI)",
        ]
    );
}

#[test]
fn the_id_column_may_lack_its_underscore() {
    let saved = list(&[general(SDN, ""), centre()]).replacen("_id,", "id,", 1);
    let (all, tally) = read_bytes("us-csl", saved.as_bytes()).unwrap();
    assert_eq!((tally.records, all[0].record.id.as_str()), (2, "900002"));
    assert_eq!(all[0].subject.links[0].record.as_ref().unwrap().id, "900001");
    assert!(all.iter().all(|one| one.subject.notes.iter().all(|note| !note.contains("id: "))));
}

#[test]
fn lists_of_other_offices_are_programmes() {
    let rows = [row(&[
        ("_id", "c626b6"),
        ("source", ENTITIES),
        ("name", "Tellban Optics"),
        ("addresses", "1 Lens Road, Tellban"),
        ("federal_register_notice", "85 FR 1"),
        ("start_date", "2020-08-27"),
        ("license_policy", "Presumption of denial."),
    ])];
    let (all, _) = read_bytes("us-csl", format!("\u{FEFF}{}", list(&rows)).as_bytes()).unwrap();
    let designation = &all[0];
    let programme = &designation.subject.programmes[0];
    assert_eq!((programme.authority.as_str(), programme.code.as_str()), ("US-BIS", "Entity List (EL)"));
    assert_eq!(designation.listed_on.map(|day| day.to_string()).as_deref(), Some("2020-08-27"));
    assert_eq!(designation.legal_basis, ["85 FR 1"]);
    assert_eq!(designation.subject.addresses[0].street.as_deref(), Some("1 Lens Road, Tellban"));
    assert_eq!(
        designation.subject.notes,
        ["type: not said; may be a person", "license_policy: Presumption of denial."]
    );
}

#[test]
fn identifiers_are_read_in_both_orders() {
    for (ids, expected) in [
        ("SY, N0478882, Passport; Female, Gender", "passport N0478882 SY"),
        ("Gender, Female; Passport, N0478882, SY", "passport N0478882 SY"),
        ("Passport, N0478882; Gender, Female", "passport N0478882"),
        ("Passport, N0478882, 2009-05-12, 2019-05-12, SY", "passport N0478882 SY"),
        ("Digital Currency Address - XBT, inv1q0", "digital_currency_address inv1q0"),
        ("inv1q0, Digital Currency Address - XBT", "digital_currency_address inv1q0"),
        ("Registration Number, 12-3, 4, TR", "registration_number 12-3, 4 TR"),
        ("Secondary sanctions risk:, section 1(b)", ""),
    ] {
        let text = list(&[row(&[("_id", "1"), ("source", SDN), ("name", "A"), ("type", "Individual"), ("ids", ids)])]);
        let (all, _) = read_bytes("us-csl", text.as_bytes()).unwrap();
        let found = all[0].subject.identifiers.iter().map(|i| {
            format!("{} {} {}", i.kind, i.value, i.country.map_or("", |country| country.as_str())).trim_end().to_owned()
        });
        assert_eq!(found.collect::<Vec<_>>().join(", "), expected, "{ids}");
        assert!(!ids.contains("Gender") || all[0].subject.gender.as_deref() == Some("Female"), "{ids}");
    }
}

#[test]
fn an_entry_is_delisted_after_its_end_date() {
    let entry = |end: &str| row(&[("_id", "1"), ("source", ENTITIES), ("name", "A"), ("end_date", end)]);
    for (rows, expected) in [
        (vec![entry("2020-02-03")], Some("2020-02-03")),
        (vec![entry("02/13/2020")], Some("2020-02-13")),
        (vec![entry("2020-02")], Some("2020-02")),
        (vec![entry("2020")], Some("2020")),
        (vec![entry("2934-05-01")], None),
        (vec![entry("2020-02-03"), entry("")], None),
        (vec![entry("2020-02-03"), entry("2021-02-03")], Some("2021-02-03")),
    ] {
        let (all, _) = read_bytes("us-csl", list(&rows).as_bytes()).unwrap();
        assert_eq!(all[0].delisted_on.map(|day| day.to_string()).as_deref(), expected, "{rows:?}");
    }
}

#[test]
fn bad_files_are_refused_with_line_and_record() {
    for (text, expected) in [
        (
            list(&[centre(), general(SDN, ""), centre()]),
            "FILE: line 4, record 900001: duplicate id, first used at line 2",
        ),
        (
            list(&[centre().replace("MERIDAN CENTER", "")]),
            "FILE: line 2, record 900001: cannot be imported: subject.names",
        ),
        (list(&[centre().replace("900001", "")]), "FILE: line 2: no `_id`"),
        (list(&[centre(), "900003,\"Spec".to_owned()]), "FILE: line 3: expected 29 columns as in the header, found 2"),
        (list(&[format!("900003,\"{}", "x".repeat(2 << 20))]), "FILE: line 2: a row of more than"),
        (HEADER.replace(",name,", ",label,"), "FILE: not the United States' Consolidated Screening List (CSV or JSON)"),
        (
            "<sdnList/>".to_owned(),
            "FILE: not the United States' Consolidated Screening List (CSV or JSON): this looks like OFAC's list",
        ),
    ] {
        let error = refusal("us-csl", text.as_bytes());
        assert!(error.starts_with(expected), "expected {expected}\n   found {error}");
    }
}

#[test]
fn a_list_saved_as_a_workbook_is_read_the_same() {
    let rows = list(&[general(SDN, "Gate 4, Tellban, 12, SY"), centre()]);
    let mut reader = csv::ReaderBuilder::new().has_headers(false).from_reader(rows.as_bytes());
    let cells: Vec<Vec<String>> =
        reader.records().map(|row| row.unwrap().iter().map(str::to_owned).collect()).collect();
    let cell = |text: &String| format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>");
    let sheet: String =
        cells.iter().map(|row| format!("<row>{}</row>", row.iter().map(cell).collect::<String>())).collect();
    let xlsx = workbook(&format!("<worksheet><sheetData>{sheet}</sheetData></worksheet>"), "<sst/>", "");
    let (as_published, _) = read_bytes("us-csl", rows.as_bytes()).unwrap();
    for book in [xlsx, ods_of(&cells), xls_of(&cells)] {
        assert_eq!(read_bytes("us-csl", &book).unwrap().0, as_published);
        for other in ["au-xlsx", "uk-xml", "un-xml"] {
            let told = crate::testing::import(other, &book).unwrap_err();
            assert!(told.contains("(format `us-csl`)"), "{other}: {told}");
        }
    }
}

#[test]
fn serial_days_use_the_workbooks_epoch() {
    let text = |text: &str| format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>");
    let header: String = ["_id", "source", "name", "alt_names", "start_date"].map(text).concat();
    let row = format!("{}<c><v>40526</v></c>", ["1", ENTITIES, "A", "B"].map(text).concat());
    let sheet = format!("<worksheet><sheetData><row>{header}</row><row>{row}</row></sheetData></worksheet>");
    for (settings, expected) in [("", "2010-12-14"), (r#"<workbookPr date1904="1"/>"#, "2014-12-15")] {
        let (all, _) = read_bytes("us-csl", &workbook(&sheet, "<sst/>", settings)).unwrap();
        assert_eq!(all[0].listed_on.unwrap().to_string(), expected);
    }
}

#[test]
fn an_ambiguous_date_is_refused() {
    // The list itself writes 2020-02-03.
    let saved = list(&[row(&[("_id", "1"), ("source", ENTITIES), ("name", "A"), ("start_date", "02/03/2020")])]);
    let error = refusal("us-csl", saved.as_bytes());
    assert!(error.contains("`02/03/2020` may have the day first or the month"), "{error}");
}

#[test]
fn json_and_csv_give_the_same_list() {
    let json = r#"{"results": [{"id": "900002", "source": "Specially Designated Nationals (SDN) - Treasury Department",
        "entity_number": 900002, "type": "Individual", "programs": ["SYRIA", "NPWMD"], "name": "QASRELI, Bahur Imdad",
        "title": "Brigadier General", "remarks": "(Linked To: MERIDAN CENTER)", "end_date": null,
        "addresses": [{"address": "Gate 4", "city": "Tellban", "state": null, "postal_code": "12", "country": "SY"}],
        "alt_names": ["QASRALI, Bahur", "ABU SAHN"], "dates_of_birth": ["1961", "circa 1960", "1962-02-07"],
        "nationalities": ["SY"], "places_of_birth": ["Homs, Syria"], "ids": [
            {"type": "Passport", "number": "000478882", "country": "SY", "issue_date": "2009-05-12", "expiration_date": "2019-05-12"},
            {"type": "Gender", "number": "Male", "country": null, "issue_date": null, "expiration_date": null}]},
        {"id": "900001", "source": "Specially Designated Nationals (SDN) - Treasury Department", "entity_number": 900001,
        "type": "Entity", "name": "MERIDAN CENTER", "ids": [], "alt_names": []}], "total": 2}"#;
    let person =
        general(SDN, "Gate 4, Tellban, 12, SY").replace("; SY, 2001-02-03, 000000001, National ID No.; no type", "");
    let (from_csv, _) = read_bytes("us-csl", list(&[person, centre()]).as_bytes()).unwrap();
    let (from_json, tally) = read_bytes("us-csl", json.as_bytes()).unwrap();
    assert_eq!(from_json, from_csv);
    assert_eq!((tally.identifiers, tally.left_out), (1, 0));
    assert!(read_bytes("us-csl", &json.as_bytes()[..json.len() - 20]).unwrap_err().contains("cut short"));
}

#[test]
fn the_rows_of_each_source_are_counted() {
    let rows = [general(SDN, "SY"), general(SECTORAL, "SY"), centre()];
    let (_, tally) = crate::testing::import("us-csl", list(&rows)).unwrap();
    assert_eq!(tally.sources, [(SDN.to_owned(), 2), (SECTORAL.to_owned(), 1)].into());
}
