//! A row with a cell that is not read clears nobody.

use std::io::{Cursor, Write as _};

use super::more_is_never_less::SCREENING;
use super::*;
use crate::answer::UncheckedReason;

/// A workbook of this CSV, in which a cell that begins with `=` is a formula without a result.
fn with_formulas(table: &str) -> Vec<u8> {
    let cell = |text: &str| match text.strip_prefix('=') {
        Some(formula) => format!("<c><f>{formula}</f></c>"),
        None => format!("<c><v>{text}</v></c>"),
    };
    let rows: String =
        table.lines().map(|row| format!("<row>{}</row>", String::from_iter(row.split(',').map(cell)))).collect();
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, part) in [
        ("xl/workbook.xml", r#"<workbook><sheets><sheet name="All" id="a"/></sheets></workbook>"#),
        ("xl/_rels/workbook.xml.rels", r#"<r><r Id="a" Target="a.xml"/></r>"#),
        ("xl/a.xml", &format!("<worksheet><sheetData>{rows}</sheetData></worksheet>")),
    ] {
        archive.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        archive.write_all(part.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

/// How many rows are not checked because of a formula, and how many have a hit.
fn screened(table: &str, map: &[(&str, &str)]) -> (usize, usize) {
    let answers = SCREENING.answers(&open(&with_formulas(table), &[], map).unwrap().0);
    let unchecked = answers.iter().filter(|it| it.not_checked == Some(UncheckedReason::FormulaNotCalculated)).count();
    (unchecked, answers.iter().filter(|answer| !answer.hits.is_empty()).count())
}

#[test]
fn a_formula_without_a_result_is_not_checked_wherever_it_stands_unless_a_map_ignores_it() {
    assert_eq!(screened("name,Total\nAda Tern,=A1\nIvo Halden,7", &[]), (1, 0));
    assert_eq!(screened("name,Total\nAda Tern,=A1", &[("Total", "varies")]), (1, 0));
    assert_eq!(screened("name,Total\nAda Tern,=A1", &[("Total", "ignore")]), (0, 0));
    assert_eq!(screened("id,name\n1,=C2\n2,=C3\n3,=C4", &[]), (3, 0));
    assert_eq!(screened("=A9\nname,=A9\nAda Tern,Bonn", &[]), (2, 0));
    assert_eq!(screened("name,Agent\nAda Tern,=UPPER(\"Oskar Dravenne\")", &[]), (1, 1));
}
