//! Tests with generated workbooks.

pub(crate) mod made;
mod second_reader;
mod unknown;
mod written;

use std::io::Write as _;

use super::*;
use crate::input::pack::zip;

const RELATIONS_XML: &str = r#"<Relationships><Relationship Id="rId9" Target="styles.xml"/>
    <Relationship Id="rId1" Target="worksheets/sheet1.xml"/></Relationships>"#;

/// A workbook whose parts are these.
pub(crate) fn workbook(sheet: &str, strings: &str, settings: &str) -> Vec<u8> {
    workbook_with(sheet, strings, settings, "<styleSheet/>")
}

fn workbook_with(sheet: &str, strings: &str, settings: &str, styles: &str) -> Vec<u8> {
    let workbook = format!(
        r#"<workbook xmlns:r="urn:r">{settings}<sheets><sheet name="List" sheetId="4" r:id="rId1"/></sheets></workbook>"#
    );
    let properties = "<coreProperties><created>2020-01-01T00:00:00Z</created>\
        <modified>2024-11-11T01:01:21Z</modified></coreProperties>";
    zip(
        &[
            ("[Content_Types].xml", b"<Types/>".as_slice()),
            ("xl/workbook.xml", workbook.as_bytes()),
            ("xl/_rels/workbook.xml.rels", RELATIONS_XML.as_bytes()),
            ("xl/worksheets/sheet1.xml", sheet.as_bytes()),
            ("xl/sharedStrings.xml", strings.as_bytes()),
            ("xl/styles.xml", styles.as_bytes()),
            ("docProps/core.xml", properties.as_bytes()),
        ],
        true,
    )
}

/// A sheet whose first row has these columns, and that row.
fn opened(archive: &[u8], columns: &[&str]) -> Result<(Sheet, Row), String> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(archive).unwrap();
    Sheet::open(file.path(), &Progress::default(), columns).map_err(|error| error.to_string())
}

#[test]
fn all_cell_types_are_read() {
    let strings = "<sst><si><t> Name </t></si><si><r><t>Ba</t></r><r><rPr/><t xml:space=\"preserve\">ssam </t></r>\
        <r><t>X</t></r><rPh><t>no</t></rPh></si><si/></sst>";
    let sheet = r#"<worksheet><dimension ref="A1:B2"/><sheetData>
        <row r="1"><c r="A1" t="s"><v>0</v></c><c r="C1" t="s"><v>2</v></c></row>
        <row r="2"><c r="A2"/></row>
        <row r="7"><c r="AB7" t="s"><v>1</v></c><c><v>41988</v></c>
            <c r="AD7" t="inlineStr"><is><t>in line</t></is></c><c t="str"><f>A1</f><v>formula</v></c>
            <c t="b"><v>1</v></c><c t="b"><v>0</v></c></row>
        </sheetData><pageMargins left="0.7"/></worksheet>"#;
    let (mut sheet, first) = opened(&workbook(sheet, strings, ""), &["name"]).unwrap();
    assert_eq!(sheet.saved_on().map(|day| day.to_string()).as_deref(), Some("2024-11-11"));
    assert_eq!((first.number, first.cells), (1, vec![(0, Cell::of_text("Name").unwrap())]));
    let second = sheet.next_row().unwrap().unwrap();
    let expected = [
        (27, Cell::of_text("Bassam X").unwrap()),
        (28, Cell::of_number("41988")),
        (29, Cell::of_text("in line").unwrap()),
        (30, Cell::of_text("formula").unwrap()),
        (31, Cell::of_text("TRUE").unwrap()),
        (32, Cell::of_text("FALSE").unwrap()),
    ];
    assert_eq!((second.number, second.cells.as_slice()), (7, expected.as_slice()));
    assert!(sheet.next_row().unwrap().is_none());
}

#[test]
fn leading_zeros_of_a_cell_format_are_kept() {
    let strings = "<sst/>";
    let sheet = r#"<worksheet><sheetData><row><c s="1"><v>478882</v></c><c s="0"><v>478882</v></c></row></sheetData></worksheet>"#;
    let styles = r#"<styleSheet><numFmts count="1"><numFmt numFmtId="164" formatCode="000000000"/></numFmts>
        <cellStyleXfs><xf numFmtId="0"/></cellStyleXfs><cellXfs><xf numFmtId="0"/><xf numFmtId="164"/></cellXfs></styleSheet>"#;
    let (_, row) = opened(&workbook_with(sheet, strings, "", styles), &[]).unwrap();
    assert_eq!(row.cells.iter().map(|(_, cell)| cell.text()).collect::<Vec<_>>(), ["000478882", "478882"]);
}

#[test]
fn the_list_is_found_after_other_sheets_and_titles() {
    let row = |cells: &str| format!("<row><c t=\"inlineStr\"><is><t>{cells}</t></is></c></row>");
    let sheet = |rows: &[&str]| {
        let rows: String = rows.iter().map(|cells| row(cells)).collect();
        format!("<worksheet><sheetData>{rows}</sheetData></worksheet>")
    };
    let (notes, list) = (sheet(&["Read me"]), sheet(&["A title", "Name", "Ann"]));
    let sheets = "<workbook xmlns:r=\"urn:r\"><sheets><sheet name=\"Notes\" r:id=\"a\"/><sheet name=\"List\" r:id=\"b\"/></sheets></workbook>";
    let relations = "<Relationships><Relationship Id=\"a\" Target=\"a.xml\"/><Relationship Id=\"b\" Target=\"/xl/b.xml\"/></Relationships>";
    let parts = [
        ("xl/workbook.xml", sheets.as_bytes()),
        ("xl/_rels/workbook.xml.rels", relations.as_bytes()),
        ("xl/a.xml", notes.as_bytes()),
        ("xl/b.xml", list.as_bytes()),
    ];
    let (mut sheet, _) = opened(&zip(&parts, true), &["Name"]).unwrap();
    assert_eq!(sheet.next_row().unwrap().unwrap().cells[0].1.text(), "Ann");
    let told = opened(&zip(&parts, true), &["Reference"]).err().unwrap();
    assert!(
        told.contains("no sheet with the columns Reference: `Notes` begins with Read me; `List` begins with A title"),
        "{told}"
    );
}

#[test]
fn numbers_are_days_since_1900_or_1904() {
    let row = "<worksheet><sheetData><row><c><v>1</v></c></row></sheetData></worksheet>";
    let (since_1900, _) = opened(&workbook(row, "<sst/>", ""), &[]).unwrap();
    let (since_1904, _) = opened(&workbook(row, "<sst/>", r#"<workbookPr date1904="1"/>"#), &[]).unwrap();
    let day = |sheet: &Sheet, number| sheet.day(number).map(|day| day.to_string());
    for (number, expected) in [
        ("1", Some("1900-01-01")),
        ("59", Some("1900-02-28")),
        ("60", None),
        ("61", Some("1900-03-01")),
        ("41988", Some("2014-12-15")),
        ("41988.75", Some("2014-12-15")),
        ("0", None),
        ("-5", None),
        ("1e300", None),
        ("NaN", None),
        ("x", None),
    ] {
        assert_eq!(day(&since_1900, number).as_deref(), expected, "{number}");
    }
    assert_eq!(day(&since_1904, "40526").as_deref(), Some("2014-12-15"));
}

#[test]
fn invalid_workbooks_are_refused() {
    let with_unknown_text = r#"<worksheet><sheetData><row r="3"><c t="s"><v>7</v></c></row></sheetData></worksheet>"#;
    let told = opened(&workbook(with_unknown_text, "<sst/>", ""), &[]).err().unwrap();
    assert!(told.contains("line 3: shared text 7 is not in the workbook"), "{told}");
    let other = zip(&[("word/document.xml", b"<w/>")], false);
    assert!(opened(&other, &[]).err().unwrap().contains("expected a workbook"));
}

#[test]
fn a_workbook_with_too_much_shared_text_is_refused() {
    // Less than the limit for unpacking, but each empty text takes memory, too.
    let text = format!("<si><t>{}</t></si>", "x".repeat(1024 * 1024));
    let strings = format!("<sst>{}{}</sst>", text.repeat(63), "<si/>".repeat(30_000));
    let file = workbook("<worksheet/>", &strings, "");
    assert!(file.len() < 200 * 1024);
    assert!(opened(&file, &[]).err().unwrap().contains("more text than any list"));
}

#[test]
fn an_official_list_keeps_hidden_rows_and_is_refused_with_merged_ones() {
    let finished = |merged: &str| {
        let rows = r#"<row><c><v>1</v></c></row><row hidden="1"><c><v>2</v></c></row><row><c><v>3</v></c></row>"#;
        let sheet = format!(
            r#"<worksheet><sheetData>{rows}</sheetData><mergeCells><mergeCell ref="{merged}"/></mergeCells></worksheet>"#
        );
        let (mut sheet, _) = opened(&workbook(&sheet, "<sst/>", ""), &[]).unwrap();
        assert_eq!(std::iter::from_fn(|| sheet.next_row().unwrap()).count(), 2);
        sheet.finish().map_err(|error| error.to_string())
    };
    assert_eq!(finished("A1:B1").unwrap().notes("read", ""), ["hidden or filtered rows are read: 2"]);
    assert!(finished("B2:B3").unwrap_err().contains("B2 is merged over several rows"));
}
