use comity_core::subjects::subject::{CountryCode, SubjectKind};
use proptest::prelude::*;

use crate::testing::{identifiers, import, import_one, names, records, shown};

const FORMAT: &str = "uk-ofsi-csv";

const COLUMNS_2018: &str = "Name 6,Name 1,Name 2,Name 3,Name 4,Name 5,Title,DOB,Town of Birth,Country of Birth,Nationality,Passport Details,\
NI Number,Position,Address 1,Address 2,Address 3,Address 4,Address 5,Address 6,Post/Zip Code,Country,Other Information,Group Type,\
Alias Type,Regime,Listed On,Last Updated,Group ID";

const COLUMNS_2022: &str = "Name 6,Name 1,Name 2,Name 3,Name 4,Name 5,Title,Name Non-Latin Script,Non-Latin Script Type,\
Non-Latin Script Language,DOB,Town of Birth,Country of Birth,Nationality,Passport Number,Passport Details,National Identification Number,\
National Identification Details,Position,Address 1,Address 2,Address 3,Address 4,Address 5,Address 6,Post/Zip Code,Country,\
Other Information,Group Type,Alias Type,Alias Quality,Regime,Listed On,UK Sanctions List Date Designated,Last Updated,Group ID";

/// A list with these columns and cells. By default, a row is of group 1 and of an individual.
fn list(columns: &str, rows: &[&[(&str, &str)]]) -> String {
    let columns: Vec<&str> = columns.split(',').collect();
    let mut text = format!("Last Updated,13/04/2018{}\r\n{}\r\n", ",".repeat(columns.len() - 2), columns.join(","));
    for row in rows {
        assert!(row.iter().all(|(column, _)| columns.contains(column)));
        let otherwise = [("Group ID", "1"), ("Group Type", "Individual")];
        let cell = |column: &&str| {
            let cell = row.iter().chain(&otherwise).find(|(known, _)| known == column).map_or("", |(_, cell)| cell);
            format!("\"{}\"", cell.replace('"', "\"\""))
        };
        text.push_str(&columns.iter().map(cell).collect::<Vec<_>>().join(","));
        text.push_str("\r\n");
    }
    text
}

#[test]
fn rows_of_a_group_are_one_subject() {
    let rows: &[&[(&str, &str)]] = &[
        &[("Name 6", " ORLO"), ("Name 1", "Annie "), ("Alias Type", "AKA"), ("DOB", "00/00/1980")],
        &[("Name 6", "OTHER WORKS"), ("Group ID", "2"), ("Group Type", "Entity"), ("Alias Type", "Prime Alias")],
        &[
            ("Name 6", "ORLO"),
            ("Name 1", "Anna"),
            ("Name 2", "Maria"),
            ("Alias Type", "Prime Alias"),
            ("DOB", "00/00/1980"),
        ],
        &[
            ("Name 6", "ORLO"),
            ("Name 1", "Anna"),
            ("Name 2", "Maria"),
            ("Alias Type", "Prime Alias"),
            ("DOB", "00/09/1981"),
        ],
        &[("Name 6", "ORLOVA"), ("Name 1", "Anna"), ("Alias Type", "Prime Alias"), ("DOB", "07/02/1982")],
        &[("Name 6", "VEK"), ("Name 1", "Anna"), ("Alias Type", "FKA")],
    ];
    let (all, tally) = import(FORMAT, list(COLUMNS_2018, rows)).unwrap();
    assert_eq!((tally.records, tally.published.map(|day| day.to_string())), (2, Some("2018-04-13".to_owned())));
    let expected = [
        "Alias Strong Latn Annie ORLO",
        "Primary Latn Anna Maria ORLO",
        "Alias Strong Latn Anna ORLOVA",
        "Former Strong Latn Anna VEK",
    ];
    assert_eq!(names(&all[0]), expected);
    assert_eq!(shown(&all[0].subject.birth_dates), ["1980", "1981-09", "1982-02-07"]);
    assert_eq!((all[1].subject.kind, all[1].subject.primary_name()), (SubjectKind::Organization, "OTHER WORKS"));
}

#[test]
fn numbered_values_are_split() {
    let row: &[(&str, &str)] = &[
        ("Name 6", "ORLO"),
        ("Alias Type", "Prime Alias"),
        ("Title", "a) General b)Doctor"),
        ("Town of Birth", "(1) Alpha (2) Beta"),
        ("Country of Birth", "(1) Syria (2) Iraq"),
        ("Nationality", "1) Syrian 2) Qatar 3) Atlantean"),
        ("Passport Details", "(1) N001 (Syrian). Issued on 9 Jan 1997 (2) Q002"),
        ("NI Number", "Civil ID no 33"),
        ("Position", "Director"),
    ];
    let (all, tally) = import(FORMAT, list(COLUMNS_2018, &[row])).unwrap();
    let subject = &all[0].subject;
    assert_eq!(subject.positions, ["General", "Doctor", "Director"]);
    assert_eq!(subject.birth_places, ["Alpha, Syria", "Beta, Iraq"]);
    assert_eq!(subject.nationalities.iter().map(|c| c.as_str()).collect::<Vec<_>>(), ["SY", "QA"]);
    assert_eq!(identifiers(&all[0]), ["passport N001 SY", "passport Q002 -", "national_id 33 -"]);
    let expected = [
        "passport N001: N001 (Syrian). Issued on 9 Jan 1997",
        "national_id 33: Civil ID no 33",
        "Nationality: Atlantean",
    ];
    assert_eq!(subject.notes, expected);
    assert_eq!(tally.noted, [("Nationality".to_owned(), 1)].into());
}

#[test]
fn addresses_regimes_and_days_are_merged_from_all_rows() {
    let row = |city, country, regime, day| {
        [
            ("Name 6", "ORLO WORKS"),
            ("Alias Type", "Prime Alias"),
            ("Address 1", "Mill 3"),
            ("Address 2", "River Street"),
            ("Address 6", city),
            ("Post/Zip Code", "123"),
            ("Country", country),
            ("Regime", regime),
            ("Listed On", day),
            ("Last Updated", "01/03/2017"),
        ]
    };
    let rows = [row("Homs", "Syria", "Syria", "02/02/2012"), row("Mosul", "Iraq (previous)", "Iraq", "01/02/2011")];
    let designation = import_one(FORMAT, list(COLUMNS_2018, &[&rows[0], &rows[1], &rows[1]]));
    let shown = |address: &comity_core::subjects::subject::Address| {
        let parts = [&address.street, &address.city, &address.postal_code, &address.remark];
        let parts: Vec<&str> = parts.into_iter().flatten().map(String::as_str).collect();
        format!("{} {}", parts.join("|"), address.country.map_or("-", CountryCode::as_str))
    };
    let expected = ["Mill 3, River Street|Homs|123 SY", "Mill 3, River Street|Mosul|123|country: Iraq (previous) IQ"];
    assert_eq!(designation.subject.addresses.iter().map(shown).collect::<Vec<_>>(), expected);
    assert_eq!(designation.subject.programmes.iter().map(|p| p.code.as_str()).collect::<Vec<_>>(), ["Syria", "Iraq"]);
    assert_eq!(designation.listed_on.unwrap().to_string(), "2011-02-01");
    assert_eq!(designation.amended_on.unwrap().to_string(), "2017-03-01");
}

#[test]
fn a_file_in_windows_1252_is_not_read_by_a_guess() {
    let row: &[(&str, &str)] = &[("Name 6", "CAF\u{E9} \u{93}"), ("Alias Type", "Prime Alias")];
    let bytes: Vec<u8> = list(COLUMNS_2018, &[row]).chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
    assert!(import(FORMAT, bytes).unwrap_err().starts_with("line 3: not UTF-8 text"));
}

#[test]
fn the_uns_number_in_the_remarks_is_a_reference() {
    let remark = "UN Ref QI.A.271.09. Works with the Reed Society (QDe.144).";
    let row: &[(&str, &str)] = &[("Name 6", "ORLO"), ("Alias Type", "Prime Alias"), ("Other Information", remark)];
    let designation = import_one(FORMAT, list(COLUMNS_2018, &[row, row]));
    assert_eq!(records(&designation), ["uk-ofsi-conlist:1", "un-sc:QDi.271"]);
    assert_eq!(designation.subject.notes, [remark]);
}

#[test]
fn labelled_remarks_of_2022_are_read() {
    let remark = "(UK Sanctions List Ref):SYR0306 and GHR0050. (UN Ref):TAi.130. Seen in 2010. (UK Statement of Reasons):Made valves. \
                  (2022): “as stated”. (Gender):Female (Phone number):(1) +1 22 (2) +1 33 (Email address):a@example.org \
                  (Business Reg No):Ruritania TIN: 5504 (Favourite colour):Blue";
    let primary: &[(&str, &str)] = &[
        ("Name 6", "ORLO"),
        ("Name 1", "Anna"),
        ("Alias Type", "Primary name"),
        ("Name Non-Latin Script", "Анна Орло"),
        ("Non-Latin Script Type", "Cyrillic"),
        ("Non-Latin Script Language", "Russian"),
        ("Passport Number", "(1) N001 (2) Q002"),
        ("Passport Details", "(1) (Syrian) Issued in Homs (2) Expired"),
        ("National Identification Number", "77"),
        ("Other Information", remark),
        ("UK Sanctions List Date Designated", "31/12/2020"),
    ];
    let weak: &[(&str, &str)] =
        &[("Name 6", "ANNIE"), ("Alias Type", "AKA"), ("Alias Quality", "Low quality"), ("Other Information", remark)];
    let designation = import_one(FORMAT, list(COLUMNS_2022, &[primary, weak]));
    assert_eq!(names(&designation), ["Primary Latn Anna ORLO", "Alias Strong Cyrl Анна Орло", "Alias Weak Latn ANNIE"]);
    assert_eq!(designation.subject.names[1].language.as_ref().unwrap().as_str(), "ru");
    let expected = ["uk-ofsi-conlist:1", "uk-sanctions-list:SYR0306", "uk-sanctions-list:GHR0050", "un-sc:TAi.130"];
    assert_eq!(records(&designation), expected);
    assert_eq!(designation.reasons, ["Made valves. (2022): “as stated”."]);
    assert_eq!(designation.subject.gender.as_deref(), Some("Female"));
    let contacts: Vec<String> =
        designation.subject.contacts.iter().map(|c| format!("{} {}", c.kind, c.value)).collect();
    assert_eq!(contacts, ["phone +1 22", "phone +1 33", "email a@example.org"]);
    let expected = ["passport N001 SY", "passport Q002 -", "national_id 77 -", "registration_number 5504 -"];
    assert_eq!(identifiers(&designation), expected);
    let expected = [
        "passport N001: (Syrian) Issued in Homs",
        "passport Q002: Expired",
        "designated on the UK Sanctions List: 31/12/2020",
        "UK Sanctions List Ref: SYR0306 and GHR0050.",
        "UN Ref: TAi.130. Seen in 2010.",
        "Favourite colour: Blue",
    ];
    assert_eq!(designation.subject.notes, expected);
}

#[test]
fn invalid_lists_are_refused_with_the_line() {
    let named: &[(&str, &str)] = &[("Name 6", "ORLO"), ("Alias Type", "Prime Alias")];
    let good = list(COLUMNS_2018, &[named]);
    let nameless: &[(&str, &str)] = &[("Group ID", "7"), ("Alias Type", "Prime Alias")];
    let without_id: &[(&str, &str)] = &[("Name 6", "ORLO"), ("Group ID", "")];
    for (content, expected) in [
        (
            list(COLUMNS_2018, &[named, nameless]),
            "line 4, record 7: cannot be imported: subject.names: 0 names are primary",
        ),
        (list(COLUMNS_2018, &[named, without_id]), "line 4: no Group ID"),
        (good[..good.len() - 20].to_owned(), "line 3: expected 29 columns as in the header, found"),
        (
            "<CONSOLIDATED_LIST/>".to_owned(),
            "not the United Kingdom's list of financial sanctions targets (OFSI ConList, CSV): this looks like the UN",
        ),
        ("uid,name\n1,2\n".to_owned(), "not the United Kingdom's list"),
        (String::new(), "not the United Kingdom's list"),
    ] {
        let error = import(FORMAT, content).unwrap_err();
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn an_impossible_date_becomes_a_note() {
    let row: &[(&str, &str)] = &[("Name 6", "ORLO"), ("Alias Type", "Prime Alias"), ("DOB", "31/02/1980")];
    let designation = import_one(FORMAT, list(COLUMNS_2018, &[row]));
    assert_eq!(
        (designation.subject.birth_dates.len(), designation.subject.notes),
        (0, vec!["DOB: 31/02/1980".to_owned()])
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// Every word of a row is somewhere in the designation.
    #[test]
    fn no_cell_of_a_row_is_lost(cells in prop::collection::vec("[A-Z][a-z]{5,9}( \\([a-z]{3,6}\\))?", 28)) {
        let columns: Vec<&str> = COLUMNS_2018.split(',').collect();
        let row: Vec<(&str, &str)> = columns.iter().copied().zip(cells.iter().map(String::as_str)).collect();
        let designation = import_one(FORMAT, list(COLUMNS_2018, &[&row, &[("Name 6", "ORLO"), ("Alias Type", "Prime Alias")]]));
        let said = serde_json::to_string(&designation).unwrap();
        for (column, cell) in row {
            prop_assert!(said.contains(cell), "{column}: {cell} is not in {said}");
        }
    }
}
