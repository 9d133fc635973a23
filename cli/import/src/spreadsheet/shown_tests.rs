//! A draft has what the keeper of the sheet sees. The workbooks are one invented list, which LibreOffice has saved in each format.

use comity_core::Tier;

use super::*;
use crate::workbook::Unclear;
use crate::workbook::tests::workbook;

const WORKBOOKS: [(&str, &[u8]); 3] = [
    ("xlsx", include_bytes!("shown/list.xlsx")),
    ("ods", include_bytes!("shown/list.ods")),
    ("xls", include_bytes!("shown/list.xls")),
];

fn import(file: impl AsRef<[u8]>, sheet: Option<&str>) -> (Grid, Result<Vec<NewDraft>, SpreadsheetError>) {
    let (saved, map, hints) = (tempfile::NamedTempFile::new().unwrap(), ColumnMap::default(), Hints::default());
    std::fs::write(&saved, file).unwrap();
    let grid = Grid::read_sheet(saved.path(), sheet, &hints, &|header| map.field(header).is_some()).unwrap();
    let marking = Marking::originator_only(Tier::Official);
    let drafts = drafts(&grid, &map.columns(&grid).unwrap(), Some(SubjectKind::Person), &marking, &hints);
    (grid, drafts)
}

fn values(NewDraft { proposal: Proposal { subject, statement_of_case, .. }, .. }: &NewDraft) -> String {
    let names = subject.names.iter().map(|name| name.full.clone()).chain(subject.positions.clone());
    let births = subject.birth_dates.iter().map(ToString::to_string);
    let countries = subject.nationalities.iter().map(ToString::to_string);
    let numbers = subject.identifiers.iter().map(|number| number.value.clone());
    let statement = Some(statement_of_case.clone()).filter(|it| !it.starts_with(Proposal::TO_BE_COMPLETED));
    names.chain(births).chain(countries).chain(numbers).chain(statement).collect::<Vec<_>>().join("|")
}

/// Rows of texts that `|` separates, and what the sheet has beside them.
fn xlsx(rows: &[&str], more: &str) -> Vec<u8> {
    let cell = |text: &str| format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>");
    let row = |row: &&str| format!("<row>{}</row>", row.split('|').map(cell).collect::<String>());
    let rows: String = rows.iter().map(row).collect();
    workbook(&format!("<worksheet><sheetData>{rows}</sheetData>{more}</worksheet>"), "<sst/>", "")
}

#[test]
fn what_is_taken_out_is_named_and_the_rest_means_what_it_shows() {
    for (format, file) in WORKBOOKS {
        let (grid, drafts) = import(file, None);
        let expected = [
            "Rim Sarvo|1961-03|SY|N000478882|He ran the plant.",
            "Anna Orlo|1970|SY|She bought pumps.",
            "Milo Vek|1975-07-04|078-05-1120|He sold valves.",
        ];
        assert_eq!(Vec::from_iter(drafts.unwrap().iter().map(values)), expected, "{format}");
        let notes = [
            "hidden or filtered rows are out: 3",
            "hidden columns are out: F",
            "struck-out words are out: G1, E2, D4, E4, A5",
        ];
        assert_eq!(grid.taken_out.notes("out", "out"), notes, "{format}");
        assert_eq!(grid.other_sheets, ["Old (hidden)", "Refused"], "{format}");
        assert_eq!(values(&import(file, Some("old")).1.unwrap()[0]), "Old Name", "{format}");
    }
}

#[test]
fn a_cell_that_cannot_mean_what_it_shows_is_refused_with_its_place() {
    for (format, file) in WORKBOOKS {
        let Err(SpreadsheetError::Cells(problems)) = import(file, Some("Refused")).1 else { panic!("{format}") };
        let found = problems.into_iter().map(|it| (format!("{}{}", &it.column.unwrap()[7..8], it.row), it.problem));
        let expected = [
            ("B2", Unclear::Rounded.to_string()),
            ("B3", Unclear::FormulaError.to_string()),
            ("A4", Unclear::Date.to_string()),
            ("C5", Unclear::NoYear.to_string()),
            ("B6", Unclear::Invisible.to_string()),
            ("A7", Unclear::MaybeStruck.to_string()),
            ("A9", "is merged with the row above: expected one row for each subject".to_owned()),
            ("B10", Unclear::Rounded.to_string()),
        ];
        assert_eq!(Vec::from_iter(found), expected.map(|(place, problem)| (place.to_owned(), problem)), "{format}");
    }
}

#[test]
fn escapes_are_read_once() {
    let file = xlsx(&["Name|Reasons", "Jos_x00E9_ Orlo|One._x000B_Two _x005F_x0041_ _xD83D__xDE00_ _x12."], "");
    assert_eq!(values(&import(file, None).1.unwrap()[0]), "José Orlo|One.\nTwo _x0041_ 😀 _x12.");
}

#[test]
fn hiding_a_column_keeps_the_key() {
    for rows in [["Name|Born", "Anna Orlo|1961"], ["Name|Ref", "Anna Orlo|7"]] {
        let [shown, hidden] = ["", r#"<cols><col min="2" max="9" hidden="1"/></cols>"#]
            .map(|it| import(xlsx(&rows, it), None).1.unwrap());
        assert_eq!((&hidden[0].key, values(&hidden[0]).as_str()), (&shown[0].key, "Anna Orlo"));
    }
}

#[test]
fn a_merged_header_is_no_subject_and_a_covered_cell_is_not_read() {
    let merged = r#"<mergeCells><mergeCell ref="A1:A2"/><mergeCell ref="B3:C3"/></mergeCells>"#;
    let file = xlsx(&["Name|Function|Alias|Desk", "|||Phone", "Anna Orlo|Chemist|Covered"], merged);
    assert_eq!(Vec::from_iter(import(file, None).1.unwrap().iter().map(values)), ["Anna Orlo|Chemist"]);
}

#[test]
fn columns_in_two_languages_give_each_name_once() {
    for (file, expected) in [
        ("Name;Nom\nORLO, Anna;ORLO, Anna", "ORLO, Anna"),
        ("Name;Nom\nResearch Center;Centre de recherche", "Research Center|Centre de recherche"),
        ("Nom;Prénom;Name\nOrlo;Anna;Anna Orlo", "Anna Orlo"),
        ("First name;Prénom;Surname;Nom de famille\nAnna;Anne;Orlo;Orlo", "Anna Orlo|Anne Orlo"),
        ("First name;Surname;Surname\nJuan;Garcia;Lopez", "Juan Garcia Lopez"),
        ("Name 1;Name 2;Name 3\nAli;Ali;Nour", "Ali Ali Nour"),
        ("First name;Middle name;Surname\nAli;Ali;Nour", "Ali Ali Nour"),
    ] {
        assert_eq!(values(&import(file, None).1.unwrap()[0]), expected);
    }
}

#[test]
fn the_header_is_the_one_that_is_shown_over_all_its_columns() {
    let cell = |text: &str| format!("<c t=\"inlineStr\"><is><t>{text}</t></is></c>");
    let rows =
        [("1", ["Name", "Alias", "Reasons"]), ("0", ["Name", "", "Notes"]), ("0", ["Anna", "Orlo", "Informant"])];
    let rows =
        rows.map(|(hidden, cells)| format!("<row hidden=\"{hidden}\">{}</row>", cells.map(cell).concat())).concat();
    let sheet = format!(
        r#"<worksheet><sheetData>{rows}</sheetData><mergeCells><mergeCell ref="A2:B2"/></mergeCells></worksheet>"#
    );
    assert_eq!(
        Vec::from_iter(import(workbook(&sheet, "<sst/>", ""), None).1.unwrap().iter().map(values)),
        ["Anna Orlo"]
    );
}

#[test]
fn a_correction_keeps_what_has_no_column_or_is_completed_later() {
    let row = |text: &str| import(text, None).1.unwrap().remove(0);
    let whole =
        |city| row(&format!("Name;Street;City;Reasons;Involvement\nAnna Orlo;1 Main St;{city};She did.;uses")).proposal;
    let new = row("Name;City;Reasons;Involvement\nAnna Orlo;Hama;;");
    assert_eq!(apply_row(&whole("Homs"), &new.proposal, &new.fields), whole("Hama"));
}
