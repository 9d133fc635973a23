//! Tests the special cases of Australia's list on invented records.

use comity_core::official::designation::{Designation, NO_SANCTION};
use comity_core::subjects::subject::{NameKind, NameQuality};

use crate::testing::{identifiers, import, shown};
use crate::{Tally, workbook};

const HEADER: &str = "Reference|Name of Individual or Entity|Type|Name Type|Date of Birth|Place of Birth|Citizenship|\
    Address|Additional Information|Listing Information|Committees|Control Date";

/// Reads a sheet with these rows, whose cells are separated by `|`. Numbers are stored as numeric cells.
fn list(rows: &[&str]) -> Result<(Vec<Designation>, Tally), String> {
    let mut sheet = String::from("<worksheet><sheetData>");
    for (row, cells) in rows.iter().enumerate() {
        sheet.push_str(&format!("<row r=\"{}\">", row + 1));
        for (column, cell) in cells.split('|').enumerate() {
            let letter = char::from(b'A' + column as u8);
            let place = format!("r=\"{letter}{}\"", row + 1);
            sheet.push_str(&match cell.parse::<f64>() {
                _ if cell.is_empty() => format!("<c {place}/>"),
                Ok(_) => format!("<c {place}><v>{cell}</v></c>"),
                Err(_) => format!("<c {place} t=\"inlineStr\"><is><t>{cell}</t></is></c>"),
            });
        }
        sheet.push_str("</row>");
    }
    sheet.push_str("</sheetData></worksheet>");
    import("au-xlsx", workbook::tests::workbook(&sheet, "<sst/>", ""))
}

/// The same rows, saved as a table with semicolons.
fn saved_as_table(rows: &[&str]) -> Result<(Vec<Designation>, Tally), String> {
    import("au-xlsx", rows.join("\n").replace('|', ";").into_bytes())
}

fn names(designation: &Designation) -> Vec<(&str, NameKind)> {
    designation.subject.names.iter().map(|name| (name.full.as_str(), name.kind)).collect()
}

#[test]
fn rows_are_grouped_by_the_digits_of_the_reference() {
    let (all, tally) = list(&[
        HEADER,
        "9001|Test Research Centre|Entity |Primary Name |||||||Autonomous (Syria)|45303",
        "9001a|TRC|Entity|Aka |||||||Autonomous (Syria)|45303",
        "9002|Other Works|Entity|primary Name|||||||Autonomous (Syria) |45303",
        "9001b1|مركز|Entity|original script|||||||Autonomous (Syria)|45304",
        "9001c|Old Centre|Entity|Formerly known as|||||||Autonomous (Syria)|45303",
    ])
    .unwrap();
    assert_eq!((tally.records, tally.names), (2, 5));
    assert_eq!(tally.published.unwrap().to_string(), "2024-11-11");
    assert_eq!((all[0].record.list.as_str(), all[0].record.id.as_str()), ("au-dfat", "9001"));
    let expected = [
        ("Test Research Centre", NameKind::Primary),
        ("TRC", NameKind::Alias),
        ("مركز", NameKind::Alias),
        ("Old Centre", NameKind::Former),
    ];
    assert_eq!(names(&all[0]), expected);
    assert_eq!(all[0].subject.names[2].script.as_ref().unwrap().to_string(), "Arab");
    assert_eq!(all[0].subject.programmes.len(), 1);
    assert_eq!(all[0].amended_on.unwrap().to_string(), "2024-01-13");
    assert_eq!(tally.noted.len(), 0, "{tally:?}");
}

#[test]
fn dates_are_numbers_years_or_text() {
    let (all, tally) = list(&[
        HEADER,
        "1|SAMPLE Ali|Individual|Primary Name|24591|na||NA|||1988 (Taliban)|41988",
        "1a|SAMPLE Aly|individual|AKA|1966|||N/A|||1988 (Taliban)|41988",
        "1b|SAMPLE Alee|Individual|aka|a) Between 1968 and 1970, b) 1962|||||||",
        "1c|Abu Sample|Individual|aka|24/06/1402 (Hijri Calendar)|||||||",
    ])
    .unwrap();
    let dates: Vec<String> = all[0].subject.birth_dates.iter().map(ToString::to_string).collect();
    assert_eq!(dates, ["1967-04-29", "1966", "1968/1970", "1962"]);
    assert_eq!(all[0].subject.notes, ["Date of Birth: 24/06/1402 (Hijri Calendar)"]);
    assert_eq!(tally.noted["Date of Birth"], 1);
    assert!(all[0].subject.birth_places.is_empty() && all[0].subject.addresses.is_empty());
}

#[test]
fn details_are_extracted_and_their_text_is_kept() {
    let text = "Passport no.: Syrian passport number 00123456. Buys equipment.";
    let row = format!(
        "7|NAME\u{2011}WITH\u{2011}HYPHENS|Individual|Primary Name||Homs, Syria|Syrian and Russian|\
         Barzeh St. 1, Damascus, Syria; Homs, Syria|{text}|Listed on 2 March 2012 (relisted on 3 March 2015)|x|42000"
    );
    let (all, _) = list(&[HEADER, &row]).unwrap();
    let (subject, designation) = (&all[0].subject, &all[0]);
    assert_eq!(subject.primary_name(), "NAME\u{2011}WITH\u{2011}HYPHENS");
    assert_eq!(designation.reasons, [text]);
    assert_eq!(subject.identifiers[0].normal_form(), "00123456");
    assert_eq!(subject.identifiers[0].country.unwrap().as_str(), "SY");
    assert_eq!(subject.nationalities.len(), 2);
    assert_eq!(subject.addresses.len(), 2);
    assert_eq!(designation.listed_on.unwrap().to_string(), "2012-03-02");
    assert_eq!(designation.amended_on.unwrap().to_string(), "2014-12-27");
    assert_eq!(designation.legal_basis, ["Listed on 2 March 2012 (relisted on 3 March 2015)"]);
}

#[test]
fn new_columns_and_kinds_are_kept_as_notes() {
    let header = HEADER.replace("Committees", "Flag State");
    let rows = [header.as_str(), "3|MV SAMPLE|Vessel|Primary Name|||||||Panama|", "4|X|Yacht|Main Name|||||||Malta|"];
    let (all, tally) = list(&rows).unwrap();
    assert_eq!(all[0].subject.kind.as_str(), "vessel");
    assert_eq!(all[0].subject.notes, ["Flag State: Panama"]);
    assert_eq!(all[1].subject.notes, ["Type: Yacht", "Name Type: X: Main Name", "Flag State: Malta"]);
    assert_eq!(all[1].subject.primary_name(), "X");
    assert_eq!(tally.noted["Flag State"], 2);
}

const HEADER_2025: &str = "Reference|Name of Individual or Entity|Type|Name Type|Alias Strength|Date of Birth|Place of Birth|Citizenship|\
    Address|Additional Information|Listing Information|IMO Number|Committees|Control Date|Instrument of Designation|\
    Targeted Financial Sanction|Travel Ban|Arms Embargo|Maritime Restriction";

#[test]
fn measures_are_read_from_the_columns_of_2025() {
    let (all, tally) = list(&[
        HEADER_2025,
        "1|ORLO Ann|Individual|Primary Name|||||||||Autonomous (Syria)|03/12/2025|An Instrument 2025|1|1|0|0",
        "1a|Annie|Individual|aka|Weak||||||||Autonomous (Syria)|03/12/2025|An Instrument 2025|1|1|0|0",
        "2|MV SAMPLE|Vessel|Primary Name||||||||9999993|Autonomous (Syria)|25/12/2025||FALSE|FALSE|FALSE|TRUE",
        "3|VEK Ann|Individual|Primary Name|||||||||Autonomous (Syria)|||0|0|0|0",
        "4|Works|Entity|Primary Name|||||||||Autonomous (Syria)|||1|0|0|0",
        "4a|Unit|Entity|Primary Name|||||||||Autonomous (Syria)|||1|0|0|0",
    ])
    .unwrap();
    let imposed: Vec<Vec<&str>> = all.iter().map(|d| d.imposes.iter().map(|slug| slug.as_str()).collect()).collect();
    assert_eq!(
        imposed,
        [vec!["asset_freeze", "travel_ban"], vec!["maritime_restriction"], vec![NO_SANCTION], vec!["asset_freeze"]]
    );
    assert_eq!(all[0].subject.names[1].quality, NameQuality::Weak);
    assert_eq!(all[0].amended_on.unwrap().to_string(), "2025-12-03");
    assert_eq!(all[0].legal_basis, ["An Instrument 2025"]);
    assert_eq!(identifiers(&all[1]), ["imo_number 9999993 -"]);
    assert_eq!(names(&all[3]), [("Works", NameKind::Primary), ("Unit", NameKind::Alias)]);
    assert_eq!(all[3].subject.notes, ["Name Type: Unit: Primary Name, too"]);
    assert_eq!(tally.noted["Name Type"], 1);
}

#[test]
fn thousands_separators_in_references_are_ignored() {
    let (all, _) = list(&[
        HEADER,
        "9,101|ORLO Ann|Individual|Primary Name",
        "9101a|Annie|Individual|aka",
        "9,102|VEK Ben|Individual|Primary Name",
    ])
    .unwrap();
    let ids: Vec<&str> = all.iter().map(|d| d.record.id.as_str()).collect();
    assert_eq!(ids, ["9101", "9102"]);
    assert_eq!(names(&all[0]), [("ORLO Ann", NameKind::Primary), ("Annie", NameKind::Alias)]);
}

#[test]
fn errors_name_the_row() {
    for (row, expected) in [
        ("x1|NAME|Entity|aka", "line 2: reference `x1`: expected one such as 2361"),
        ("9,103a|NAME|Entity|aka", "line 2: reference `9,103a`: expected one such as 2361"),
        ("12b||Entity|aka", "line 2, record 12b: no `Name of Individual or Entity`"),
    ] {
        let told = list(&[HEADER, row]).unwrap_err();
        assert!(told.contains(expected), "{told}");
    }
    let told = list(&["Reference|Something", "1|2"]).unwrap_err();
    assert!(
        told.contains(
            "no sheet with the columns Reference, Name of Individual or Entity: `List` begins with Reference, Something"
        ),
        "{told}"
    );
    assert!(list(&[]).unwrap_err().contains("no sheet with a row in it"));
}

#[test]
fn a_sheet_saved_as_a_table_gives_the_same_list() {
    let rows = [
        HEADER,
        "9101|Mira Orlo|Individual|Primary Name|1961|Homs, Syria|Syria|||Listed 2024|Autonomous (Syria)|45303",
        "9101a|Mirka|Individual|Alias|25/07/1961||||||Autonomous (Syria)|45303",
    ];
    let ((book, _), (table, _)) = (list(&rows).unwrap(), saved_as_table(&rows).unwrap());
    assert_eq!(table, book);
    assert_eq!(table[0].subject.birth_dates.len(), 2);
    let saved = saved_as_table(&rows.map(|row| row.replace("45303", "11/01/2024")).each_ref().map(String::as_str));
    assert_eq!(saved.unwrap().0[0].amended_on.map(|day| day.to_string()).as_deref(), Some("2024-01-11"));
    let saved = saved_as_table(&rows.map(|row| row.replace("45303", "3/26/26")).each_ref().map(String::as_str));
    assert_eq!(saved.unwrap().0[0].amended_on.map(|day| day.to_string()).as_deref(), Some("2026-03-26"));
    // No date in the column shows which number is the month, and a US spreadsheet writes the month first.
    let unclear = saved_as_table(&rows.map(|row| row.replace("45303", "1/11/2024")).each_ref().map(String::as_str));
    assert!(unclear.unwrap_err().contains("--dates"));
}

#[test]
fn a_four_digit_serial_number_is_not_a_year() {
    for read in [list, saved_as_table] {
        let (all, _) = read(&[HEADER, "1|SAMPLE Ali|Individual|Primary Name|8818|||||||"]).unwrap();
        assert_eq!(all[0].subject.birth_dates, ["1924-02-21".parse().unwrap()]);
    }
}

#[test]
fn measures_and_ships_numbers_are_read_as_spreadsheets_save_them() {
    let header = "Reference|Name of Individual or Entity|Type|IMO Number|Targeted Financial Sanction|Travel Ban";
    let rows = [header, "1|STAR|Vessel|imo 9999993, 9074729|WAHR|FALSCH", "2|SUN|Vessel|9,999,993|FAUX|VRAI"];
    let (all, _) = saved_as_table(&rows).unwrap();
    assert_eq!(identifiers(&all[0]), ["imo_number 9999993 -", "imo_number 9074729 -"]);
    assert_eq!(identifiers(&all[1]), ["imo_number 9999993 -"]);
    assert_eq!([shown(&all[0].imposes), shown(&all[1].imposes)], [["asset_freeze"], ["travel_ban"]]);

    let rows = [header, "1|\"STAR|Vessel|||", "2|SUN|Vessel|||"];
    assert!(saved_as_table(&rows).unwrap_err().starts_with("line 2: a quote is not closed"));
}

#[test]
fn two_subjects_under_one_number_stay_two() {
    let subjects = |rows: &[&str]| {
        let (all, _) = list(&[&[HEADER, "1|ORLO Ann|Individual|Primary Name|1961"], rows].concat()).unwrap();
        let shown = |it: &Designation| {
            let names: Vec<&str> = it.subject.names.iter().map(|name| name.full.as_str()).collect();
            format!("{}: {}", it.record.id, names.join(", "))
        };
        all.iter().map(shown).collect::<Vec<_>>()
    };
    let rows = ["1a|ORLO Tom|Individual|Primary Name|1975", "1b|Tommy|Individual|aka", "1c|Annie|Individual|aka|1961"];
    assert_eq!(subjects(&rows), ["1: ORLO Ann, Annie", "1-2: ORLO Tom, Tommy"]);
    assert_eq!(subjects(&["1|Reed Works|Entity|Primary Name"]), ["1: ORLO Ann", "1-2: Reed Works"]);
    let rows = ["1a|Reed Works|Entity|Primary Name", "1b|Annie|Individual|aka"];
    assert_eq!(subjects(&rows), ["1: ORLO Ann, Annie", "1-2: Reed Works"]);
    assert_eq!(subjects(&["1a|Ann Orlo Ltd|Entity|Primary Name"]).len(), 2);
    let apart = ["2|Works|Entity|Primary Name", "1a|VEK Ben|Individual|Primary Name"];
    assert_eq!(subjects(&apart), ["1: ORLO Ann", "1-2: VEK Ben", "2: Works"]);
    for alias in [
        "1a|VEK Ben|Individual|aka|1975",
        "1a|VEK Ben||Primary Name",
        "1a|VEK Ben|Individual|Primary Name|1961",
        "1|Ann ORLO|Individual|Primary Name|1962",
    ] {
        assert_eq!(subjects(&[alias]).len(), 1, "{alias}");
    }
}
