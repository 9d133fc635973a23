//! Only a declared column excludes a subject or carries a dismissal.

use super::more_is_never_less::SCREENING;
use super::*;

const IBAN: &str = "DE89370400440532013000";

type Map<'a> = &'a [(&'a str, &'a str)];

fn is_hit(file: &str, map: Map<'_>) -> bool {
    SCREENING.answers(&open(file.as_bytes(), &[], map).unwrap().0).iter().any(|answer| !answer.hits.is_empty())
}

/// The accounts of each party of the only row.
fn accounts(file: &str, map: Map<'_>) -> Vec<String> {
    let rows = read_with(file.as_bytes(), &[], map).unwrap().0;
    rows[0].parties.iter().map(|party| party.accounts.join(" ")).collect()
}

#[test]
fn a_date_of_birth_excludes_a_namesake_only_if_it_is_declared_as_that_partys() {
    let cases: [(&str, Map<'_>, bool); 16] = [
        ("id,name,birth_date", &[], true),
        ("ID,Name,BIRTH_DATE", &[], true),
        ("Town,name,holder.birth_date", &[], true),
        ("Town,owner.name,Owner.Birth_Date", &[], true),
        ("Town,Kunde,Geboren", &[("Kunde", "name"), ("Geboren", "birth_date")], true),
        ("Town,Kunde,Geboren", &[("Kunde", "payee"), ("Geboren", "payee.birth_date")], true),
        ("Amount,name,birth_date", &[("Amount", "varies")], true),
        ("id,name,DOB", &[], false),
        ("Customer No,name,birth_date", &[], false),
        ("id,Customer Name,birth_date", &[], false),
        ("id,Consignee,birth_date", &[], false),
        ("id,consignee.name,birth_date", &[], false),
        ("id,Owner,owner.birth_date", &[], false),
        ("id,name,owner.birth_date", &[], false),
        ("Town,Kunde,birth_date", &[("Kunde", "name")], false),
        ("Town,Kunde,Geboren", &[("Kunde", "payee"), ("Geboren", "birth_date")], false),
    ];
    for (header, map, excludes) in cases {
        assert_eq!(!is_hit(&format!("{header}\nK1,Oskar Dravenne,1994-07-02"), map), excludes, "{header} {map:?}");
    }
    let two = [("a", "name"), ("b", "director"), ("c", "birth_date")];
    assert!(is_hit("a,b,c\nHelga Brandt,Oskar Dravenne,1994", &two));
    assert!(is_hit("a,b,c,Guarantor\nOskar Dravenne,Helga Brandt,1994,Oskar Dravenne", &two));
}

#[test]
fn only_a_declared_kind_excludes_a_subject_of_another_kind() {
    assert!(!is_hit("name,kind\nZarvant Solvent,person", &[]));
    assert!(!is_hit("name,Type,Town\nZarvant Solvent,person,Bonn", &[("Type", "kind")]));
    for header in ["name,Type", "payee.name,kind", "Creditor Name,Creditor Type"] {
        assert!(is_hit(&format!("{header}\nZarvant Solvent,person"), &[]), "{header}");
    }
}

#[test]
fn an_answer_says_whether_a_map_may_spare_its_hit() {
    for (row, expected) in [("1994,person", true), ("1955,person", false), (",", false)] {
        let file = format!("name,DOB,Type\nOskar Dravenne,{row}");
        let answers = SCREENING.answers(&open(file.as_bytes(), &[], &[]).unwrap().0);
        assert_eq!(answers[0].map_may_spare_hits, expected, "{row}");
    }
}

#[test]
fn an_account_is_a_partys_only_if_it_is_declared_so() {
    for (header, expected) in [
        ("payer.name,payee.name,payee.account", ["", IBAN]),
        ("name,payee.name,account", [IBAN, ""]),
        ("payer.name,payee.name,account", ["", ""]),
        ("Payer,Beneficiary,Beneficiary IBAN", ["", ""]),
    ] {
        let file = format!("{header}\nAda Tern,Ivo Halden,de89 3704 0044 0532 0130 00");
        assert_eq!(accounts(&file, &[]), expected, "{header}");
    }
    assert_eq!(accounts(&format!("Payee,Konto\nAda Tern,{IBAN}"), &[("Konto", "account")]), [IBAN]);
    let two = format!("Payer,Payee,Konto\nAda Tern,Ivo Halden,{IBAN}");
    assert_eq!(accounts(&two, &[("Konto", "account")]), ["", ""]);
    assert_eq!(accounts(&two, &[("Konto", "payee.account")]), ["", IBAN]);
}

#[test]
fn an_account_stands_alone_only_if_it_is_an_iban_and_surely_the_partys() {
    let map = [("Konto", "account"), ("Betrag", "varies")];
    let mapped = |row: &str| accounts(&format!("name,Konto,Via,Betrag\nAda Tern,{row}"), &map);
    assert_eq!(mapped("55779911,COBADEFF,5"), ["55779911@cobadeff"]);
    assert_eq!(mapped(&format!("{IBAN},COBADEFF,5")), [IBAN]);
    for bank in ["text", "ignore", "company"] {
        let map = [("Konto", "holder.account"), ("Via", bank)];
        assert_eq!(
            accounts("id,name,Konto,Via\nT1,Ada Tern,55779911,COBADEFF", &map)[0],
            "55779911@cobadeff",
            "{bank}"
        );
    }
    // A statement has its owner's account beside the name of each counterparty.
    let statement = |other: &str| accounts(&format!("Account,Name,IBAN\n{IBAN},Ada Tern,{other}"), &[]);
    assert_ne!(statement("AT611904300234573201"), statement("LB62099900000001001901229114"));
}

#[test]
fn a_masked_number_or_a_filler_is_no_account() {
    for number in [
        "NOTPROVIDED",
        "DE89 **** **** 3000",
        "DE89XXXXXXXX013000",
        "4111 11•• •••• 1111",
        "DE89...013000",
        "ending in 71005",
        "x710055",
        "40817ХХХХХХХХХХХ1234",
        "DE99999999999999999999",
        "0000000000",
        "DE36000000000000000000",
        "123456789",
        "5.32013E+17",
    ] {
        assert_eq!(accounts(&format!("name,account,BIC\nAda Tern,{number},COBADEFF"), &[]), [""], "{number}");
    }
}

#[test]
fn a_ship_is_found_under_a_header_for_ships_also_with_its_voyage() {
    let mut ship = comity_core::subjects::subject::Subject::new(SubjectKind::Vessel);
    let names = ["Meridian", "Argo I"].map(|name| serde_json::json!({ "full": name, "kind": "alias" }));
    ship.names = names.map(|name| serde_json::from_value(name).unwrap()).into();
    let screener = comity_names::Screener::new(vec![comity_names::ListedSubject::new(ship, false)]);
    for (header, cell, expected) in [
        ("Ocean Vessel", "MERIDIAN", 1),
        ("Vessel / Voyage", "MERIDIAN / 012W", 1),
        ("oceanVessel", "ARGO I V.012W", 1),
        ("Ship", "MERIDIAN V.12", 1),
        ("Name of the ship", "MERIDIAN", 1),
        ("Vessel", "MERIDIAN", 1),
        ("Vessel", "NORDLICHT STAR / MERIDIAN", 1),
        ("Vessel", "NORDLICHT STAR OR MERIDIAN", 1),
        ("M/V", "MERIDIAN", 1),
        ("Vsl", "MERIDIAN", 1),
        ("Ship/Voyage", "MERIDIAN", 1),
        ("Carrying Ship", "MERIDIAN", 1),
        ("Ship City", "MERIDIAN", 0),
        ("Ownership", "MERIDIAN", 0),
    ] {
        let row = read(&format!("Consignee,{header}\nNordlicht GmbH,{cell}")).remove(0);
        let search = crate::cell_search::CellSearch::default();
        let hits = search.hits(&screener, (&row.parties, &row.cells), Default::default(), 80);
        assert_eq!(hits.len(), expected, "{header}: {cell}");
    }
}

#[test]
fn a_map_of_places_needs_no_header() {
    let map = [("column A", "id"), ("column B", "name")];
    let rows = "K1;Ada Tern;12\nK2;Ivo Halden;7";
    let saved = workbook(&[("One", &rows.replace(';', ","))]);
    for file in [rows.as_bytes(), &saved] {
        let rows = read_with(file, &[], &map).unwrap().0;
        assert_eq!(names(&rows), ["Ada Tern", "Ivo Halden"]);
        assert_eq!(rows[0].id.as_deref(), Some("K1"));
    }
    let with_header = read_with(b"Nr,Name\nK1,Ada Tern", &[], &map).unwrap().0;
    assert_eq!(names(&with_header).last().unwrap(), "Ada Tern");
    let partly = read_with(b"Nr,\nK1,Ada Tern", &[], &[("Nr", "id"), ("column B", "name")]).unwrap().0;
    assert_eq!(names(&partly), ["Ada Tern"]);
    let error = read_with(rows.as_bytes(), &[], &[("column F", "name")]).unwrap_err();
    assert!(error.to_string().contains("column F"), "{error}");
}

#[test]
fn a_file_without_a_header_is_in_doubt_unless_its_rows_are_stated() {
    let doubt = |text: &str, map: Map<'_>, stated_rows| {
        FileSummary { stated_rows, ..open(text.as_bytes(), &[], map).unwrap().1 }.doubt()
    };
    let places = [("column B", "name")];
    let rows = "K1,Ada Tern\n\nK2,Ivo Halden";
    assert!(doubt(rows, &places, None).unwrap().contains("no header"));
    assert_eq!(doubt(rows, &places, Some(2)), None);
    assert_eq!(doubt(rows, &places, Some(3)).unwrap(), "the file has 2 rows, and should have 3");
    assert_eq!(doubt(&format!("id,name\n{rows}"), &[], None), None);
    assert!(doubt(&format!("id,name\n{rows}"), &[], Some(3)).is_some());
}

#[test]
fn a_map_without_names_leaves_the_usual_headers_as_they_are() {
    let map = [("Txn", "id")];
    let row = read_with(b"Customer No,Txn,Name\nK1,T7,Ada Tern", &[], &map).unwrap().0.remove(0);
    assert_eq!((row.id.as_deref(), first(&row).name.as_str()), (Some("T7"), "Ada Tern"));

    let (rows, summary) = open(b"Txn,Wer\nT7,Oskar Dravenne", &[], &map).unwrap();
    assert!(matches!(summary.no_names, Some(CustomersError::Table(SpreadsheetError::NoNames))));
    assert_eq!(SCREENING.answers(&rows)[0].id, "T7");
}

#[test]
fn a_column_that_a_map_calls_text_or_varies_is_searched_in_every_way_as_before() {
    for (headers, cells) in [
        ("Spouse First,Spouse Last", "Oskar,Dravenne"),
        ("Foo,Bar", "Oskar,Dravenne"),
        ("Maiden Name", "Orlante"),
        ("Guarantor Name", "Oskar Dravenne"),
        ("Vessel", "Success"),
    ] {
        let file = format!("name,{headers}\nMira Brandt,{cells}");
        for field in ["text", "varies"] {
            let map: Vec<_> = headers.split(',').map(|header| (header, field)).collect();
            let answers = SCREENING.answers(&open(file.as_bytes(), &[], &map).unwrap().0);
            assert_eq!(answers[0].hits.len(), 1, "{headers} = {field}");
        }
    }
}

#[test]
fn a_customer_whom_a_map_takes_for_the_header_is_searched() {
    assert!(is_hit("K1,Oskar Dravenne\nK2,Helga Brandt", &[("Oskar Dravenne", "name")]));
    assert!(is_hit("K1,Oskar,Dravenne\nK2,Helga,Brandt", &[("Oskar", "given_names"), ("Dravenne", "family_name")]));
}
