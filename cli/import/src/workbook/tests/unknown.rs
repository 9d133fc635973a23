//! What the readers do not know is never passed over.

use super::made::{ods, place, record, stream, text, xls};
use super::second_reader::read;
use super::{opened, workbook};
use crate::input::pack::zip;
use crate::workbook::UnreadCause::{NotCalculated, UnknownContent};

const CALCULATED: &str = r#"<calcPr calcId="191029"/>"#;
const ON_LOADING: &str = r#"<calcPr fullCalcOnLoad="1"/>"#;

fn xlsx(rows: &str, settings: &str) -> Vec<u8> {
    let strings = "<sst><si><t>Ada</t><name>Tern</name></si></sst>";
    workbook(&format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"), strings, settings)
}

fn in_sheet(rows: &str) -> Vec<u8> {
    ods(&format!("<table:table>{rows}</table:table>"))
}

#[test]
fn unknown_content_and_a_missing_result_make_a_cell_unread() {
    for (cell, settings, expected) in [
        ("<c><name>Ada</name></c>", "", Some(UnknownContent)),
        ("<c>Ada</c>", "", Some(UnknownContent)),
        ("<c><v>7</v><is><t>Ada</t></is></c>", "", Some(UnknownContent)),
        ("<c><is><r><t>Ada</t><name/></r></is></c>", "", Some(UnknownContent)),
        (r#"<c t="s"><v>0</v></c>"#, "", Some(UnknownContent)),
        (r#"<c t="str"><f>A2</f></c>"#, "", Some(NotCalculated)),
        ("<c><f>A2</f><v/></c>", "", Some(NotCalculated)),
        ("<c><f>A2</f><v>0</v></c>", ON_LOADING, Some(NotCalculated)),
        (r#"<c t="inlineStr"><v>1.0</v><is><t>1.</t></is></c>"#, "", None),
        ("<c><f>A2</f><v>7</v></c>", ON_LOADING, None),
        ("<c><f>A2</f><v>0</v></c>", CALCULATED, None),
        ("<c><f>A2&amp;B2</f><v>0</v></c>", CALCULATED, Some(NotCalculated)),
        (r#"<c t="str"><f>TRIM(A2)</f><v>0</v></c>"#, CALCULATED, None),
        (r#"<c t="str"><f>A2</f><v></v></c><c t="str"><f>A2</f><v>-</v></c>"#, CALCULATED, None),
        (r#"<c t="e"><f>A2</f><v>#N/A</v></c>"#, "", None),
    ] {
        assert_eq!(read(&xlsx(&format!("<row>{cell}</row>"), settings)).unwrap().1.pop(), expected, "{cell}");
    }
    for (cell, expected) in [
        ("><text:p><text:secret>Ada</text:secret></text:p>", Some(UnknownContent)),
        ("><table:table/>", Some(UnknownContent)),
        (">Ada", Some(UnknownContent)),
        (r#" office:string-value="Ada"><text:p>Ivo</text:p>"#, Some(UnknownContent)),
        (r#" table:formula="of:=A2" office:value-type="string">"#, Some(NotCalculated)),
        (r#" table:formula="of:=A2" office:value-type="float" office:value="0">"#, Some(NotCalculated)),
        (r#" table:formula="of:=A2" office:value-type="float" office:value="0"><text:p>0</text:p>"#, None),
        (r#" table:formula="of:=TRIM([.A2])" office:value="0"><text:p>0</text:p>"#, Some(NotCalculated)),
        (r#" table:formula="of:=A2" office:string-value="">"#, None),
        ("><office:annotation><text:p>Ada</text:p></office:annotation>", None),
    ] {
        let file = in_sheet(&format!("<table:table-row><table:table-cell{cell}</table:table-cell></table:table-row>"));
        assert_eq!(read(&file).unwrap().1.pop(), expected, "{cell}");
    }
    let without_text = record(0x0006, &[&place(0, 0)[..], &[0, 0, 0, 0, 0, 0, 0xFF, 0xFF], &[0; 8]].concat());
    let of_excel_2 = record(0x0004, &[place(0, 1), b"\0\x03Ada".to_vec()].concat());
    let file = xls(&stream(&[], &[("List", [without_text, of_excel_2].concat())]));
    assert_eq!(read(&file).unwrap().1, [NotCalculated, UnknownContent]);
}

#[test]
fn a_cell_or_a_sheet_without_a_place_is_refused_with_the_cause() {
    let sheets = |sheets: &str| {
        let workbook = format!("<workbook><sheets>{sheets}</sheets></workbook>");
        let relations = r#"<r><r Id="a" Target="a.xml"/><r Id="b" Target="A.xml"/><r Id="c" Target="c.xml"/></r>"#;
        let parts =
            [("xl/workbook.xml", workbook.as_str()), ("xl/_rels/workbook.xml.rels", relations), ("xl/a.xml", "<a/>")];
        zip(&parts.map(|(name, part)| (name, part.as_bytes())), true)
    };
    let named = |name: &str| record(0x0204, &[place(0, 0), text(name)].concat());
    for (file, cause) in [
        (xlsx(r#"<row r="1"><c r="A2"><v>1</v></c></row>"#, ""), "this row has the cell `A2`"),
        (xlsx(r#"<row><c r="A1"><v>1</v></c><c r="A1"><v>2</v></c></row>"#, ""), "two cells A1"),
        (xlsx(&r#"<row r="2"><c><v>1</v></c></row>"#.repeat(2), ""), "this row is stored after row 2"),
        (xlsx("<row><cell>1</cell></row>", ""), "unknown element `cell`"),
        (xlsx("<rows><row><c><v>1</v></c></row></rows>", ""), "unknown element `rows`"),
        (sheets(r#"<sheet name="Ours" id="c"/>"#), "the sheet `Ours` is not in it"),
        (sheets(r#"<sheet name="Ours"/>"#), "the sheet `Ours` is not in it"),
        (sheets(r#"<sheet id="a"/><sheet name="Ours" id="b"/>"#), "`Ours` is stored in the place of another"),
        (sheets(r#"<sheet name="Ours" id="a"/>"#), "something else is stored for the sheet `Ours`"),
        (sheets("<either><sheet/></either>"), "unknown element `either`"),
        (in_sheet("<table:table-row>Ada</table:table-row>"), "outside of its cells"),
        (in_sheet("<table:rows><table:table-row><table:table-cell/></table:table-row></table:rows>"), "element `rows`"),
        (xls(&stream(&[], &[("List", [named("Ada"), named("Ivo")].concat())])), "two cells A1"),
    ] {
        let refusal = read(&file).unwrap_err();
        assert!(refusal.contains(cause), "{cause}: {refusal}");
    }
}

#[test]
fn an_official_list_with_an_unread_cell_is_refused() {
    let file = xlsx("<row><c><v>1</v></c></row><row><c/><c><f>A1</f><v>0</v></c></row>", ON_LOADING);
    let refusal = opened(&file, &[]).unwrap().0.next_row().unwrap_err().to_string();
    assert!(refusal.contains("B2 is a formula without a result: export values"), "{refusal}");
}

#[test]
fn a_zero_is_a_result_only_in_a_workbook_that_was_calculated_also_within_an_array() {
    let rows = r#"<row><c><f t="array" ref="A1:A2">X()</f><v>0</v></c></row><row><c><v>0</v></c><c><v>0</v></c></row>
        <row><c><v>0</v></c></row>"#;
    for (settings, expected) in [(ON_LOADING, 2), ("", 2), (r#"<calcPr calcOnSave="0"/>"#, 2), (CALCULATED, 0)] {
        assert_eq!(read(&xlsx(rows, settings)).unwrap().1, vec![NotCalculated; expected], "{settings}");
    }
}
