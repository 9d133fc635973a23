//! Office Open XML (ECMA-376), the workbooks of Excel since 2007.

mod cell;
mod parts;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use comity_core::values::edtf::PartialDate;

use self::cell::{Values, rich_text, strikes};
use self::parts::Parts;
use super::sheet::{Area, Areas, COLUMNS_MAX, Row, Rows, SheetName, TOO_MUCH_TEXT, damaged, malformed};
use super::styles::{SharedStrings, Styles};
use crate::element::{Element, non_blank};
use crate::error::ImportError;
use crate::input::{Archive, Input};
use crate::xml::Document;

pub(super) const WORKBOOK: &str = "xl/workbook.xml";
/// The root elements of the parts that a workbook can name as sheets.
const SHEET_ROOTS: [&str; 4] = ["worksheet", "chartsheet", "dialogsheet", "macrosheet"];
const PROPERTIES: &str = "docProps/core.xml";

/// Whether a file with these first bytes can be such a workbook.
pub(super) fn looks_like(start: &[u8]) -> bool {
    start.starts_with(b"PK\x03\x04")
        && [b"[Content_Types].xml".as_slice(), b"xl/"].iter().any(|name| memchr::memmem::find(start, name).is_some())
}

/// A workbook, and the sheet that is being read.
pub(super) struct Xlsx {
    file: PathBuf,
    archive: Archive,
    /// The remaining sheets, each with its name and its part in the archive.
    sheets: std::vec::IntoIter<(SheetName, String)>,
    sheet: Option<Document>,
    values: Values,
    styles: Styles,
    /// The conditional formats that strike out.
    striking: BTreeSet<u16>,
    areas: Areas,
    /// The last row of the newest array formula in each column of the sheet.
    array_ends: Vec<u64>,
    saved_on: Option<PartialDate>,
    /// The row that was read last, and the last one with a cell.
    row: u64,
    filled_row: u64,
}

impl Xlsx {
    /// Reads the list of sheets and their shared data.
    pub(super) fn open(path: &Path, archive: Archive, workbook: Input) -> Result<Self, ImportError> {
        let part = |name: &str| Input::part(&archive, name)?.map(Document::open).transpose();
        let parts = Parts::read(path, &archive, workbook)?;
        let strings =
            part(&parts.strings)?.map(|strings| read_shared_strings(path, strings.keeping_lines())).transpose()?;
        let (mut styles, striking) = part(&parts.styles)?.map(styles).transpose()?.unwrap_or_default();
        styles.is_from_1904 = parts.is_from_1904;
        let saved_on = part(PROPERTIES)?.map(saved_on).transpose()?.flatten();
        Ok(Self {
            file: path.to_owned(),
            archive,
            sheets: parts.sheets.into_iter(),
            sheet: None,
            values: Values {
                strings: strings.unwrap_or_default(),
                is_calculated_on_loading: parts.is_calculated_on_loading,
            },
            styles,
            striking,
            areas: Areas::default(),
            array_ends: Vec::new(),
            saved_on,
            row: 0,
            filled_row: 0,
        })
    }

    /// `None` if all its cells are blank.
    fn read_row(&mut self, element: &Element) -> Result<Option<Row>, ImportError> {
        // A row without a number has that of its cells, or else the next one.
        let of_cells = || element.children("c").find_map(|cell| place(cell.attribute("r")?)).map(|(_, row)| row);
        self.row = number(element, "r").or_else(of_cells).unwrap_or(self.row.saturating_add(1));
        let refused = |cause: &str| damaged(&self.file, self.row, cause);
        if non_blank(element.raw_text()).is_some() {
            return Err(refused("a row has a text outside of its cells"));
        }
        let mut cells = Vec::new();
        let mut next_column = 0;
        for cell in element.all_children().filter(|child| child.name != "extLst") {
            if cell.name != "c" {
                return Err(refused(&format!("a row has the unknown element `{}`", cell.name)));
            }
            let reference = cell.attribute("r");
            let place = reference.map_or(Some((next_column, self.row)), place);
            next_column = place.map_or(next_column, |(column, _)| column).saturating_add(1);
            let missing = |at| malformed(&self.file, self.row, &format!("shared text {at} is not in the workbook"));
            let is_in_array = self.array_ends.get(next_column - 1).is_some_and(|end| self.row <= *end);
            let value = self.values.of(cell, is_in_array).map_err(missing)?;
            if let Some(Area { rows, columns }) = array_of(cell).filter(|_| !is_in_array) {
                let end = (*columns.end()).min(COLUMNS_MAX) + 1;
                self.array_ends.resize(end.max(self.array_ends.len()), 0);
                self.array_ends.get_mut(*columns.start()..end).unwrap_or_default().fill(*rows.end());
            }
            let style = number(cell, "s").unwrap_or_default();
            let Some(shown) = value.and_then(|value| self.styles.shown(style, &value)) else { continue };
            let Some((column, _)) = place.filter(|(_, row)| *row == self.row) else {
                return Err(refused(&format!("this row has the cell `{}`", reference.unwrap_or_default())));
            };
            cells.push((column, shown));
        }
        if cells.is_empty() {
            return Ok(None);
        }
        // The cells of one row could otherwise be read as two customers.
        if self.row <= self.filled_row {
            return Err(refused(&format!("this row is stored after row {}", self.filled_row)));
        }
        self.filled_row = self.row;
        Row::new(&self.file, self.row, cells, is_hidden(element, "ht")).map(Some)
    }

    fn note_area(&mut self, element: &Element) {
        let rule_strikes = |rule: &Element| {
            number(rule, "dxfId").is_some_and(|id| self.striking.contains(&id))
                || rule.child("dxf").and_then(|format| format.child("font")).is_some_and(strikes)
        };
        match element.name.as_str() {
            "col" if is_hidden(element, "width") => {
                let [first, last] =
                    ["min", "max"].map(|end| number::<usize>(element, end).unwrap_or(1).saturating_sub(1));
                self.areas.hide(first, last);
            }
            "mergeCell" => self.areas.merged.extend(element.attribute("ref").and_then(area)),
            "conditionalFormatting" if element.children("cfRule").any(rule_strikes) => {
                let areas = element.attribute("sqref").or(element.child_text("sqref")).unwrap_or_default();
                self.areas.maybe_struck.extend(areas.split(' ').filter_map(area));
            }
            _ => {}
        }
    }
}

impl Rows for Xlsx {
    fn next_sheet(&mut self) -> Result<Option<SheetName>, ImportError> {
        let Some((name, part)) = self.sheets.next() else { return Ok(None) };
        let sheet = Input::part(&self.archive, &part)?.map(Document::open).transpose()?;
        let Some(sheet) = sheet.filter(|sheet| SHEET_ROOTS.contains(&sheet.root().name.as_str())) else {
            return Err(damaged(&self.file, 1, &format!("something else is stored for the sheet `{}`", name.name)));
        };
        self.sheet = Some(sheet.keeping_lines());
        self.row = 0;
        self.filled_row = 0;
        self.areas = Areas::default();
        self.array_ends.clear();
        Ok(Some(name))
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let Some(mut sheet) = self.sheet.take() else { return Ok(None) };
        while let Some(element) =
            sheet.next_element(&["sheetData", "cols", "mergeCells", "extLst", "ext", "conditionalFormattings"])?
        {
            if element.name == "row" {
                let Some(row) = self.read_row(&element)? else { continue };
                self.sheet = Some(sheet);
                return Ok(Some(row));
            }
            if sheet.around("sheetData").is_some() || element.is_or_has("c") {
                let cause = format!("its rows have the unknown element `{}` among them", element.name);
                return Err(damaged(&self.file, self.row.max(1), &cause));
            }
            self.note_area(&element);
            self.areas.check(&self.file, self.row)?;
        }
        Ok(None)
    }

    fn take_areas(&mut self) -> Areas {
        std::mem::take(&mut self.areas)
    }

    fn is_from_1904(&self) -> bool {
        self.styles.is_from_1904
    }

    fn saved_on(&self) -> Option<PartialDate> {
        self.saved_on
    }
}

fn read_shared_strings(path: &Path, mut document: Document) -> Result<SharedStrings, ImportError> {
    let mut strings = SharedStrings::default();
    while let Some(element) = document.next_element(&[])? {
        match element.name.as_str() {
            "si" if !strings.push(rich_text(&element)) => return Err(malformed(path, 1, TOO_MUCH_TEXT)),
            "si" | "extLst" => {}
            // Cells name their texts by position, so each later one could be another.
            other => return Err(damaged(path, 1, &format!("its texts have the unknown element `{other}` among them"))),
        }
    }
    Ok(strings)
}

/// With the conditional formats that strike out.
fn styles(mut document: Document) -> Result<(Styles, BTreeSet<u16>), ImportError> {
    let (mut styles, mut striking, mut conditional) = (Styles::default(), BTreeSet::new(), 0..=u16::MAX);
    while let Some(element) = document.next_element(&["numFmts", "fonts", "cellXfs", "dxfs"])? {
        let id = |name| number(&element, name).unwrap_or_default();
        match element.name.as_str() {
            "numFmt" => styles.add_format(id("numFmtId"), element.attribute("formatCode").unwrap_or("General")),
            "font" => styles.push_font(strikes(&element)),
            "xf" => styles.push_style(id("fontId"), id("numFmtId")),
            "dxf" => striking.extend(conditional.next().filter(|_| element.child("font").is_some_and(strikes))),
            _ => {}
        }
    }
    Ok((styles, striking))
}

/// The cells that the formula of this one fills.
fn array_of(cell: &Element) -> Option<Area> {
    cell.child("f").filter(|formula| formula.attribute("t") == Some("array"))?.attribute("ref").and_then(area)
}

/// For a row or a column, with the name of its height or width.
fn is_hidden(element: &Element, size: &str) -> bool {
    element.flag("hidden") == Some(true) || number(element, size) == Some(0.0)
}

fn number<T: FromStr>(element: &Element, attribute: &str) -> Option<T> {
    element.attribute(attribute)?.parse().ok()
}

fn saved_on(mut properties: Document) -> Result<Option<PartialDate>, ImportError> {
    while let Some(element) = properties.next_element(&[])? {
        if element.name == "modified" {
            return Ok(element.text().and_then(|text| text.get(..10)?.parse().ok()));
        }
    }
    Ok(None)
}

/// The column of a reference such as `AB12`, from 0.
fn column(reference: &str) -> Option<usize> {
    let letters = reference.bytes().take_while(u8::is_ascii_alphabetic).take(4);
    letters.fold(0, |column, letter| column * 26 + usize::from(letter.to_ascii_uppercase() - b'A') + 1).checked_sub(1)
}

/// Its column and its row.
fn place(reference: &str) -> Option<(usize, u64)> {
    Some((column(reference)?, reference.trim_start_matches(|c: char| c.is_ascii_alphabetic()).parse().ok()?))
}

/// `C2:C4`, or one cell. Whole rows and columns are `2:4` and `C:D`.
fn area(reference: &str) -> Option<Area> {
    let reference = reference.replace('$', "");
    let (first, last) = reference.split_once(':').unwrap_or((&reference, &reference));
    let row = |cell: &str| cell.trim_start_matches(|c: char| c.is_ascii_uppercase()).parse().ok();
    let rows = row(first).unwrap_or(1)..=row(last).unwrap_or(u64::MAX);
    (!first.is_empty()).then(|| Area { rows, columns: column(first).unwrap_or(0)..=column(last).unwrap_or(usize::MAX) })
}
