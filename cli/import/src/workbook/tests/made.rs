//! Generates workbooks of LibreOffice and of old versions of Excel.

use std::io::{Cursor, Write as _};

use crate::input::pack::zip;

/// An OpenDocument spreadsheet whose `spreadsheet` element holds this.
pub(crate) fn ods(sheets: &str) -> Vec<u8> {
    let content = format!(
        r#"<?xml version="1.0"?><office:document-content xmlns:office="urn:o" xmlns:table="urn:t" xmlns:text="urn:x">
        <office:automatic-styles><s/></office:automatic-styles>
        <office:body><office:spreadsheet>{sheets}</office:spreadsheet></office:body></office:document-content>"#
    );
    let properties = "<m xmlns:dc=\"urn:d\"><meta><dc:date>2026-11-23T09:00:00</dc:date></meta></m>";
    let kind = b"application/vnd.oasis.opendocument.spreadsheet".as_slice();
    zip(
        &[
            ("mimetype", kind),
            ("content.xml", content.as_bytes()),
            ("meta.xml", properties.as_bytes()),
            ("META-INF/manifest.xml", b"<manifest/>"),
        ],
        false,
    )
}

/// The same with one sheet of texts.
pub(crate) fn ods_of(rows: &[Vec<String>]) -> Vec<u8> {
    let cell = |text: &String| {
        let text = text.replace('&', "&amp;").replace('<', "&lt;");
        format!("<table:table-cell office:value-type=\"string\"><text:p>{text}</text:p></table:table-cell>")
    };
    let row =
        |row: &Vec<String>| format!("<table:table-row>{}</table:table-row>", row.iter().map(cell).collect::<String>());
    ods(&format!("<table:table table:name=\"List\">{}</table:table>", rows.iter().map(row).collect::<String>()))
}

/// A record of an old workbook.
pub(crate) fn record(kind: u16, data: &[u8]) -> Vec<u8> {
    [&kind.to_le_bytes()[..], &(data.len() as u16).to_le_bytes(), data].concat()
}

/// The beginning of a cell's record: its row and column, and no format.
pub(crate) fn place(row: u16, column: u16) -> Vec<u8> {
    [row, column, 0].into_iter().flat_map(u16::to_le_bytes).collect()
}

/// A text with its length, in letters of two bytes.
pub(crate) fn text(text: &str) -> Vec<u8> {
    let units: Vec<u16> = text.encode_utf16().collect();
    let letters = units.iter().copied().flat_map(u16::to_le_bytes);
    (units.len() as u16).to_le_bytes().into_iter().chain([1]).chain(letters).collect()
}

/// The stream of an old workbook: the shared records, then each sheet with its records.
pub(crate) fn stream(common: &[u8], sheets: &[(&str, Vec<u8>)]) -> Vec<u8> {
    let begin = |kind: u16| {
        let version = [0x0600, kind, 0, 0, 0, 0, 0, 0].into_iter().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
        record(0x0809, &version)
    };
    let end = || record(0x000A, &[]);
    let bodies: Vec<Vec<u8>> = sheets.iter().map(|(_, cells)| [begin(0x10), cells.clone(), end()].concat()).collect();
    let globals = |mut at: u32| {
        let mut globals = begin(0x05);
        for ((name, _), body) in sheets.iter().zip(&bodies) {
            let name = [&[name.len() as u8, 0][..], name.as_bytes()].concat();
            globals.extend(record(0x0085, &[&at.to_le_bytes()[..], &[0, 0], &name].concat()));
            at += body.len() as u32;
        }
        [globals, common.to_vec(), end()].concat()
    };
    let first = globals(0).len() as u32;
    [globals(first), bodies.concat()].concat()
}

/// A compound file with that stream, and before it that of an embedded workbook.
pub(crate) fn xls(workbook: &[u8]) -> Vec<u8> {
    let mut file = cfb::CompoundFile::create_with_version(cfb::Version::V3, Cursor::new(Vec::new())).unwrap();
    file.create_storage("/MBD0001").unwrap();
    file.create_stream("/MBD0001/Workbook").unwrap().write_all(&stream(&[], &[("Embedded", Vec::new())])).unwrap();
    file.create_stream("/Workbook").unwrap().write_all(workbook).unwrap();
    file.flush().unwrap();
    file.into_inner().into_inner()
}

/// An old workbook with one sheet of texts.
pub(crate) fn xls_of(rows: &[Vec<String>]) -> Vec<u8> {
    let cells = (0..).zip(rows).flat_map(|(row, cells)| {
        (0..).zip(cells).map(move |(column, cell)| record(0x0204, &[place(row, column), text(cell)].concat()))
    });
    xls(&stream(&[], &[("List", cells.flatten().collect())]))
}
