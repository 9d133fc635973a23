//! A workbook with one table of texts, for people to edit.

use std::io;

use crate::pieces::Pieces;
use crate::workbook::{self, Cell, Formatting, Headings, Rows, Sheet};

/// Style 0 is plain, style 1 bold. Both wrap, and have the format for text (49), so that what is typed is not converted to a date, a
/// number or a formula.
const STYLES: &str = "<fonts count=\"2\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font>\
    <font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>\
    <fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill><fill><patternFill patternType=\"gray125\"/></fill></fills>\
    <borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
    <cellStyleXfs count=\"1\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/></cellStyleXfs>\
    <cellXfs count=\"2\"><xf numFmtId=\"49\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\" \
    applyAlignment=\"1\"><alignment vertical=\"top\" wrapText=\"1\"/></xf>\
    <xf numFmtId=\"49\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyNumberFormat=\"1\" applyFont=\"1\" \
    applyAlignment=\"1\"><alignment vertical=\"top\" wrapText=\"1\"/></xf></cellXfs>\
    <cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/></cellStyles>";

/// A sheet's name, each column's heading and width in characters, and its rows.
pub type TextSheet<'a> = (&'static str, Vec<(&'a str, u8)>, &'a [Vec<String>]);

/// An XLSX file with these sheets.
///
/// # Errors
/// The file would be too large.
pub fn text_workbook<'a>(sheets: Vec<TextSheet<'a>>) -> io::Result<Vec<u8>> {
    let name = sheets.first().map_or("", |(name, ..)| name);
    let formatting = Formatting {
        styles: STYLES.to_owned(),
        is_right_to_left: false,
        is_fitted: true,
        is_compressed: true,
        too_long: " … (cut)",
        too_many: "A sheet has no room for more rows.",
    };
    let sheet = |(name, columns, rows): TextSheet<'a>| {
        let rows = rows.iter().map(|row| row.iter().map(|cell| Cell::text(cell.as_str())).collect()).collect();
        Sheet { name, columns, headings: Headings::Filter, rows: Rows::These(rows) }
    };
    let sheets = sheets.into_iter().map(sheet).collect();
    let mut bytes = Vec::new();
    Pieces::default().write(name, &mut bytes, |out| workbook::write(out, &formatting, &[], sheets))?;
    Ok(bytes)
}
