//! Writes workbooks (ECMA-376). Text is never read as a formula (18.3.1.4). If a cell or sheet is cut, a note says so.

use std::borrow::Cow;
use std::io;

use comity_core::list::export::PublicEntry;
use miniz_oxide::DataFormat;
use miniz_oxide::deflate::CompressionLevel;
use miniz_oxide::deflate::core::{CompressorOxide, TDEFLFlush, TDEFLStatus, compress_to_output};

use crate::pieces::{Out, Part, SheetPiece, pieces_of};
use crate::xml::escaped;
use crate::zip::{Archive, PartMetadata};

/// The longest text of a cell, in UTF-16 units.
pub const CELL_MAX_UNITS: usize = 32_767;
/// The most rows of a sheet.
const MAX_ROWS: usize = 1_048_576;

/// The height of a line in points. Arabic letters need more.
const LINE_POINTS: usize = 15;
const ARABIC_LINE_POINTS: usize = 20;
/// How many lines a row shows of a long text.
const ROW_MAX_LINES: usize = 12;

const HEAD: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n";
const MAIN: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const PACKAGE: &str = "http://schemas.openxmlformats.org/package/2006/relationships";
const TYPES: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml";

/// The styles and options for all sheets of a workbook.
pub(crate) struct Formatting {
    /// The content of `styleSheet`: style 0 for texts, 1 for headings, 2 for days, 3 for texts in the workbook's own
    /// language.
    pub(crate) styles: String,
    pub(crate) is_right_to_left: bool,
    /// Whether rows are as high as their texts need, and a printed page as wide as the sheet.
    pub(crate) is_fitted: bool,
    /// Whether sheets are compressed.
    pub(crate) is_compressed: bool,
    /// The note at the end of a cell that was cut.
    pub(crate) too_long: &'static str,
    /// The last row of a sheet that was cut.
    pub(crate) too_many: &'static str,
}

pub(crate) struct Sheet<'a> {
    pub(crate) name: &'static str,
    /// Each with its width in characters.
    pub(crate) columns: Vec<(&'a str, u8)>,
    pub(crate) headings: Headings,
    pub(crate) rows: Rows<'a>,
}

/// The rows below the headings.
pub(crate) enum Rows<'a> {
    These(Vec<Vec<Cell<'a>>>),
    /// The rows of each entry.
    OfEntries(Box<dyn Fn(&'a PublicEntry) -> Vec<Vec<Cell<'a>>> + 'a>),
}

/// How a sheet shows the headings of its columns.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Headings {
    None,
    /// Frozen at the top.
    Stay,
    /// Frozen at the top, each with a filter.
    Filter,
    /// The same, turned for narrow columns. The first two columns are frozen, too.
    Turned,
}

pub(crate) enum Cell<'a> {
    Text(Cow<'a, str>),
    /// A text in the workbook's own language. It has that language's direction, whatever word it begins with.
    Own(Cow<'a, str>),
    /// Days since 30 December 1899, as spreadsheets count them.
    Day(i64),
    Count(usize),
}

impl<'a> Cell<'a> {
    pub(crate) fn text(text: impl Into<Cow<'a, str>>) -> Self {
        Self::Text(text.into())
    }

    pub(crate) fn own(text: impl Into<Cow<'a, str>>) -> Self {
        Self::Own(text.into())
    }
}

/// `entries` includes former entries.
pub(crate) fn write<'a>(
    out: &mut Out<'_>,
    formatting: &Formatting,
    entries: &[&'a PublicEntry],
    sheets: Vec<Sheet<'a>>,
) -> io::Result<()> {
    let mut archive = Archive::new(out);
    let (mut names, mut relations, mut types) = (String::new(), String::new(), String::new());
    for (sheet, n) in sheets.iter().zip(1..) {
        names.push_str(&format!("<sheet name=\"{}\" sheetId=\"{n}\" r:id=\"rId{n}\"/>", escaped(sheet.name)));
        relations.push_str(&format!(
            "<Relationship Id=\"rId{n}\" Type=\"{RELATIONS}/worksheet\" Target=\"worksheets/sheet{n}.xml\"/>"
        ));
        types.push_str(&format!(
            "<Override PartName=\"/xl/worksheets/sheet{n}.xml\" ContentType=\"{TYPES}.worksheet+xml\"/>"
        ));
    }
    let mut part = |name: &str, body: String| archive.part(name, format!("{HEAD}{body}").as_bytes());
    part(
        "[Content_Types].xml",
        format!(
            "<Types xmlns=\"http://schemas.openxmlformats.org/package/2006/content-types\">\
             <Default Extension=\"rels\" ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/>\
             <Override PartName=\"/xl/workbook.xml\" ContentType=\"{TYPES}.sheet.main+xml\"/>\
             <Override PartName=\"/xl/styles.xml\" ContentType=\"{TYPES}.styles+xml\"/>{types}</Types>"
        ),
    )?;
    part(
        "_rels/.rels",
        format!(
            "<Relationships xmlns=\"{PACKAGE}\"><Relationship Id=\"rId1\" Type=\"{RELATIONS}/officeDocument\" \
             Target=\"xl/workbook.xml\"/></Relationships>"
        ),
    )?;
    part(
        "xl/workbook.xml",
        format!("<workbook xmlns=\"{MAIN}\" xmlns:r=\"{RELATIONS}\"><sheets>{names}</sheets></workbook>"),
    )?;
    part(
        "xl/_rels/workbook.xml.rels",
        format!(
            "<Relationships xmlns=\"{PACKAGE}\">{relations}<Relationship Id=\"rId0\" Type=\"{RELATIONS}/styles\" \
             Target=\"styles.xml\"/></Relationships>"
        ),
    )?;
    part("xl/styles.xml", format!("<styleSheet xmlns=\"{MAIN}\">{}</styleSheet>", formatting.styles))?;
    for (sheet, n) in sheets.into_iter().zip(1..) {
        let Body { about, head, pieces, tail, is_cut } = body(archive.out, &sheet, formatting, entries, MAX_ROWS)?;
        archive.part_in_pieces(&format!("xl/worksheets/sheet{n}.xml"), &about, [&head, &tail], pieces, is_cut)?;
    }
    archive.finish()
}

/// A sheet before it is written: the text before the entries' rows, the rows, and the text after them.
struct Body {
    about: PartMetadata,
    head: Vec<u8>,
    pieces: Vec<Part>,
    tail: Vec<u8>,
    /// Whether there were more rows than a sheet can have.
    is_cut: bool,
}

fn body<'a>(
    out: &mut Out<'_>,
    sheet: &Sheet<'a>,
    formatting: &Formatting,
    entries: &[&'a PublicEntry],
    max_rows: usize,
) -> io::Result<Body> {
    let mut head = beginning(sheet, formatting);
    let widths: Vec<u8> = sheet.columns.iter().map(|(_, width)| *width).collect();
    let mut written = usize::from(sheet.headings != Headings::None);
    // Reserve one row for the note that rows are missing.
    let left = |written: usize| max_rows - written - 1;
    let add = |text: &mut String, rows: &[Vec<Cell<'_>>], left: usize| {
        for cells in rows.iter().take(left) {
            let lines = if formatting.is_fitted { lines(cells, &widths) } else { 1 };
            row(text, formatting, "", lines, cells);
        }
        (rows.len().min(left), rows.len() > left)
    };
    let (mut pieces, mut is_cut) = (Vec::new(), false);
    let run = out.begin_run();
    match &sheet.rows {
        Rows::These(rows) => {
            let (count, is_more) = add(&mut head, rows, left(written));
            (written, is_cut) = (written + count, is_more);
        }
        Rows::OfEntries(rows_of) => {
            for (number, entries) in pieces_of(entries) {
                let fits = |rows: usize| rows <= left(written);
                let kept =
                    out.kept(run, number).filter(|kept| kept.sheet.as_ref().is_some_and(|sheet| fits(sheet.rows)));
                let part = match kept {
                    Some(kept) => Part::Kept(kept),
                    None => {
                        let all: Vec<_> = entries.iter().flat_map(|&entry| rows_of(entry)).collect();
                        let mut text = String::new();
                        let (rows, is_more) = add(&mut text, &all, left(written));
                        is_cut = is_more;
                        let (text_size, crc32) = (text.len() as u64, crc32fast::hash(text.as_bytes()));
                        let bytes = compress_piece(text, formatting, false)?;
                        Part::New(bytes, Some(SheetPiece { rows, text_size, crc32 }))
                    }
                };
                written += part.sheet().map_or(0, |sheet| sheet.rows);
                pieces.push(part);
                if is_cut {
                    break;
                }
            }
        }
    }
    let mut tail = String::new();
    if is_cut {
        row(&mut tail, formatting, "", 1, &[Cell::text(formatting.too_many)]);
    }
    end(&mut tail, sheet, formatting, written);

    let mut crc = crc32fast::Hasher::new();
    crc.update(head.as_bytes());
    let told = || pieces.iter().filter_map(Part::sheet);
    told().for_each(|piece| crc.combine(&crc32fast::Hasher::new_with_initial_len(piece.crc32, piece.text_size)));
    crc.update(tail.as_bytes());
    let text_size = (head.len() + tail.len()) as u64 + told().map(|piece| piece.text_size).sum::<u64>();
    let (head, tail) = (compress_piece(head, formatting, false)?, compress_piece(tail, formatting, true)?);
    let size = (head.len() + tail.len()) as u64 + pieces.iter().map(Part::size).sum::<u64>();
    let about = PartMetadata { is_deflated: formatting.is_compressed, crc32: crc.finalize(), size, text_size };
    Ok(Body { about, head, pieces, tail, is_cut })
}

/// The bytes of a sheet's piece in the archive. Each piece is compressed alone and ends at a byte boundary, so that it can be replaced (RFC
/// 1951).
fn compress_piece(text: String, formatting: &Formatting, is_last: bool) -> io::Result<Vec<u8>> {
    if !formatting.is_compressed {
        return Ok(text.into_bytes());
    }
    let mut compressor = CompressorOxide::with_format_and_level(DataFormat::Raw, CompressionLevel::BestSpeed);
    let flush = if is_last { TDEFLFlush::Finish } else { TDEFLFlush::Sync };
    let mut bytes = Vec::with_capacity(text.len() / 4);
    let (status, read) = compress_to_output(&mut compressor, text.as_bytes(), flush, |piece| {
        bytes.extend_from_slice(piece);
        true
    });
    let is_whole = read == text.len() && matches!(status, TDEFLStatus::Okay | TDEFLStatus::Done);
    is_whole.then_some(bytes).ok_or_else(|| io::Error::other("a sheet could not be compressed"))
}

/// The XML of a sheet up to its first row of data.
fn beginning(sheet: &Sheet<'_>, formatting: &Formatting) -> String {
    let direction = if formatting.is_right_to_left { " rightToLeft=\"1\"" } else { "" };
    let frozen = match sheet.headings {
        Headings::None => "",
        Headings::Turned => {
            "<pane xSplit=\"2\" ySplit=\"1\" topLeftCell=\"C2\" activePane=\"bottomRight\" state=\"frozen\"/>"
        }
        _ => "<pane ySplit=\"1\" topLeftCell=\"A2\" activePane=\"bottomLeft\" state=\"frozen\"/>",
    };
    let fitted = if formatting.is_fitted { "<sheetPr><pageSetUpPr fitToPage=\"1\"/></sheetPr>" } else { "" };
    let mut text = format!(
        "{HEAD}<worksheet xmlns=\"{MAIN}\">{fitted}<sheetViews><sheetView{direction} workbookViewId=\"0\">{frozen}</sheetView></sheetViews><cols>"
    );
    for ((_, width), n) in sheet.columns.iter().zip(1..) {
        text.push_str(&format!("<col min=\"{n}\" max=\"{n}\" width=\"{width}\" customWidth=\"1\"/>"));
    }
    text.push_str("</cols><sheetData>\n");
    if sheet.headings != Headings::None {
        let titles: Vec<Cell<'_>> = sheet.columns.iter().map(|(title, _)| Cell::text(*title)).collect();
        let (style, lines) = if sheet.headings == Headings::Turned { (" s=\"5\"", 9) } else { (" s=\"1\"", 1) };
        row(&mut text, formatting, style, lines, &titles);
    }
    text
}

/// Appends the XML that follows the last row.
fn end(text: &mut String, sheet: &Sheet<'_>, formatting: &Formatting, rows: usize) {
    text.push_str("</sheetData>");
    if matches!(sheet.headings, Headings::Filter | Headings::Turned) {
        let last = column_letters(sheet.columns.len().saturating_sub(1));
        text.push_str(&format!("<autoFilter ref=\"A1:{last}{rows}\"/>"));
    }
    if formatting.is_fitted {
        text.push_str("<pageSetup paperSize=\"9\" orientation=\"landscape\" fitToHeight=\"0\"/>");
    }
    text.push_str("</worksheet>");
}

/// `A` for column 0, `AA` for 26.
fn column_letters(at: usize) -> String {
    let before = (at / 26).checked_sub(1).map(column_letters).unwrap_or_default();
    before.chars().chain(('A'..='Z').nth(at % 26)).collect()
}

/// The height of a row, in lines.
fn lines(cells: &[Cell<'_>], widths: &[u8]) -> usize {
    let lines_of = |(cell, width): (&Cell<'_>, &u8)| match cell {
        Cell::Text(text) | Cell::Own(text) if text.len() > usize::from(*width) => {
            text.lines().map(|line| line.chars().count() / usize::from(*width) + 1).sum()
        }
        _ => 1,
    };
    cells.iter().zip(widths).map(lines_of).max().unwrap_or(1).min(ROW_MAX_LINES)
}

fn row(text: &mut String, formatting: &Formatting, style: &str, lines: usize, cells: &[Cell<'_>]) {
    let line_points = if formatting.is_right_to_left { ARABIC_LINE_POINTS } else { LINE_POINTS };
    match lines {
        1 => text.push_str("<row>"),
        _ => text.push_str(&format!("<row ht=\"{}\" customHeight=\"1\">", lines * line_points)),
    }
    // Without a style of its own some programs do not wrap a text.
    let style = if formatting.is_fitted && style.is_empty() { " s=\"0\"" } else { style };
    for cell in cells {
        let (style, cell) = match cell {
            Cell::Text(cell) => (style, cell),
            Cell::Own(cell) => (" s=\"3\"", cell),
            Cell::Count(count) => {
                text.push_str(&format!("<c s=\"4\"><v>{count}</v></c>"));
                continue;
            }
            Cell::Day(day) => {
                text.push_str(&format!("<c s=\"2\"><v>{day}</v></c>"));
                continue;
            }
        };
        if cell.is_empty() {
            text.push_str("<c/>");
            continue;
        }
        text.push_str("<c t=\"inlineStr\"");
        text.push_str(style);
        text.push_str("><is><t xml:space=\"preserve\">");
        push_cell_text(text, &cut_to_cell(cell, formatting.too_long));
        text.push_str("</t></is></c>");
    }
    text.push_str("</row>\n");
}

/// Cuts a text that is too long for a cell.
fn cut_to_cell<'t>(text: &'t str, too_long: &str) -> Cow<'t, str> {
    let units = |text: &str| text.encode_utf16().count();
    // A text has at least as many bytes as UTF-16 units, so short texts need no counting.
    if text.len() <= CELL_MAX_UNITS || units(text) <= CELL_MAX_UNITS {
        return Cow::Borrowed(text);
    }
    let mut left = CELL_MAX_UNITS - units(too_long);
    let fitting = text.chars().take_while(|c| {
        let fits = c.len_utf16() <= left;
        left = left.saturating_sub(c.len_utf16());
        fits
    });
    Cow::Owned(fitting.collect::<String>() + too_long)
}

/// Appends the escaped text of a cell. Spreadsheets read `_x0041_` as `A` (ECMA-376, 22.9.2.19), so the first underscore of such a sequence
/// is itself escaped.
fn push_cell_text(cell: &mut String, text: &str) {
    let escaped = escaped(text);
    let mut pieces = escaped.split("_x");
    cell.push_str(pieces.next().unwrap_or_default());
    for piece in pieces {
        let code = piece.as_bytes().get(..5);
        let is_code = code.is_some_and(|code| code.iter().take(4).all(u8::is_ascii_hexdigit) && code.ends_with(b"_"));
        cell.push_str(if is_code { "_x005F_x" } else { "_x" });
        cell.push_str(piece);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pieces::Pieces;

    #[test]
    fn cut_sheets_and_cells_end_with_a_note() {
        let formatting = Formatting {
            styles: String::new(),
            is_right_to_left: false,
            is_fitted: true,
            is_compressed: false,
            too_long: " (cut)",
            too_many: "There are more.",
        };
        let text = |rows: usize| {
            let rows = Rows::These((0..rows).map(|n| vec![Cell::text(n.to_string())]).collect());
            let sheet = Sheet { name: "Names", columns: vec![("Name", 9)], headings: Headings::Filter, rows };
            let body = Pieces::default()
                .write("list.xlsx", &mut Vec::new(), |out| body(out, &sheet, &formatting, &[], 5))
                .unwrap();
            assert_eq!(body.about.crc32, crc32fast::hash(&[body.head.clone(), body.tail.clone()].concat()));
            String::from_utf8([body.head, body.tail].concat()).unwrap()
        };
        let rows = |text: &str| text.matches("<row").count();
        let whole = text(3);
        assert!(rows(&whole) == 4 && !whole.contains("more") && whole.contains("A1:A4"), "{whole}");
        let cut = text(4);
        assert!(rows(&cut) == 5 && cut.contains("There are more.</t></is></c></row>\n</sheetData>"), "{cut}");
        assert!(cut_to_cell(&"é".repeat(CELL_MAX_UNITS + 1), " (cut)").ends_with("é (cut)"));
    }

    /// Another compressor changes the published files, and needs a new edition.
    #[test]
    fn compressed_sheets_have_the_same_bytes_in_every_version() {
        let formatting = Formatting {
            styles: String::new(),
            is_right_to_left: false,
            is_fitted: true,
            is_compressed: true,
            too_long: "",
            too_many: "",
        };
        let text: String = (0..2_000).map(|n| format!("{} row of {}\n", n * 7919 % 1009, n % 13)).collect();
        let pieces = [
            compress_piece(text.clone(), &formatting, false).unwrap(),
            compress_piece(text.clone(), &formatting, true).unwrap(),
        ]
        .concat();
        assert_eq!(miniz_oxide::inflate::decompress_to_vec(&pieces).unwrap(), text.repeat(2).into_bytes());
        assert_eq!(format!("{:08x}", crc32fast::hash(&pieces)), "3e310b3a");
    }
}
