//! Office Open XML (ECMA-376), the workbooks of Excel since 2007.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use comity_core::edtf::PartialDate;

use super::cells::{Cell, Row, Rows, SHEETS_MAX, Shared, TOO_MUCH_TEXT, Widths, malformed};
use crate::element::Element;
use crate::error::ImportError;
use crate::input::{Archive, Input};
use crate::xml::Document;

pub(super) const WORKBOOK: &str = "xl/workbook.xml";
const RELATIONS: &str = "xl/_rels/workbook.xml.rels";
const STRINGS: &str = "xl/sharedStrings.xml";
const STYLES: &str = "xl/styles.xml";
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
    sheets: std::vec::IntoIter<(String, String)>,
    sheet: Option<Document>,
    strings: Shared,
    widths: Widths,
    is_from_1904: bool,
    saved_on: Option<PartialDate>,
    /// The row that was read last.
    row: u64,
}

impl Xlsx {
    /// Reads the list of sheets and their shared data.
    pub(super) fn open(path: &Path, archive: Archive, workbook: Input) -> Result<Self, ImportError> {
        let part = |name: &str| Input::part(&archive, name)?.map(Document::open).transpose();
        let mut workbook = Document::open(workbook)?;
        let (mut is_from_1904, mut names) = (false, Vec::new());
        while let Some(element) = workbook.next_element(&["sheets"])? {
            match element.name.as_str() {
                "workbookPr" => is_from_1904 = matches!(element.attribute("date1904"), Some("1" | "true")),
                "sheet" if names.len() < SHEETS_MAX => {
                    let relation = element.attribute("id").map(str::to_owned);
                    names.extend(relation.map(|id| (id, element.attribute("name").unwrap_or_default().to_owned())));
                }
                _ => {}
            }
        }
        let mut targets = HashMap::new();
        if let Some(mut relations) = part(RELATIONS)? {
            while let Some(element) = relations.next_element(&[])? {
                if let (Some(id), Some(target)) = (element.attribute("Id"), element.attribute("Target"))
                    && names.iter().any(|(name, _)| name == id)
                {
                    // Relative to the workbook's own folder, or to the archive.
                    let target = target.strip_prefix('/').map_or_else(|| format!("xl/{target}"), str::to_owned);
                    // A part that many sheets name would be unpacked for each of them.
                    if !targets.values().any(|known| *known == target) {
                        targets.insert(id.to_owned(), target);
                    }
                }
            }
        }
        let sheets: Vec<(String, String)> =
            names.into_iter().filter_map(|(id, name)| Some((name, targets.remove(&id)?))).collect();
        let strings = part(STRINGS)?.map(|strings| shared(path, strings)).transpose()?.unwrap_or_default();
        let widths = part(STYLES)?.map(widths).transpose()?.unwrap_or_default();
        let saved_on = part(PROPERTIES)?.map(saved_on).transpose()?.flatten();
        let (file, sheets) = (path.to_owned(), sheets.into_iter());
        Ok(Self { file, archive, sheets, sheet: None, strings, widths, is_from_1904, saved_on, row: 0 })
    }

    fn cell(&self, cell: &Element) -> Result<Option<Cell>, ImportError> {
        let value = cell.child_text("v");
        let text = match cell.attribute("t").unwrap_or("n") {
            // A formula that was never calculated is not an empty cell.
            "n" if value.is_none() && cell.child("f").is_some() => Some("#N/A".to_owned()),
            "n" => {
                let format = cell.attribute("s").and_then(|format| format.parse().ok());
                return Ok(value.map(|number| self.widths.shown(format, Cell::of_number(number))));
            }
            "s" => {
                let Some(value) = value else { return Ok(None) };
                let shared = value.parse().ok().and_then(|at| self.strings.cell(at));
                let missing = || format!("shared text {value} is not in the workbook");
                return shared.ok_or_else(|| malformed(&self.file, self.row, &missing()));
            }
            "inlineStr" => cell.child("is").map(runs),
            "b" => return Ok(value.map(|value| Cell::of_boolean(matches!(value, "1" | "true")))),
            // Formulas that give text, errors such as `#N/A`.
            _ => value.map(str::to_owned),
        };
        Ok(text.as_deref().and_then(Cell::of_text))
    }
}

impl Rows for Xlsx {
    fn next_sheet(&mut self) -> Result<Option<String>, ImportError> {
        for (name, part) in self.sheets.by_ref() {
            if let Some(sheet) = Input::part(&self.archive, &part)? {
                (self.sheet, self.row) = (Some(Document::open(sheet)?), 0);
                return Ok(Some(name));
            }
        }
        Ok(None)
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let Some(mut sheet) = self.sheet.take() else { return Ok(None) };
        while let Some(element) = sheet.next_element(&["sheetData"])? {
            if element.name != "row" {
                continue;
            }
            self.row = element.attribute("r").and_then(|r| r.parse().ok()).unwrap_or(self.row.saturating_add(1));
            let mut cells = Vec::new();
            let mut next = 0;
            for cell in element.children("c") {
                let column = cell.attribute("r").and_then(column).unwrap_or(next);
                next = column.saturating_add(1);
                if let Some(value) = self.cell(cell)? {
                    cells.push((column, value));
                }
            }
            if !cells.is_empty() {
                self.sheet = Some(sheet);
                return Ok(Some(Row { number: self.row, cells }));
            }
        }
        Ok(None)
    }

    fn is_from_1904(&self) -> bool {
        self.is_from_1904
    }

    fn saved_on(&self) -> Option<PartialDate> {
        self.saved_on
    }
}

fn shared(path: &Path, mut document: Document) -> Result<Shared, ImportError> {
    let mut strings = Shared::default();
    while let Some(element) = document.next_element(&[])? {
        if !strings.push(&runs(&element)) {
            return Err(malformed(path, 1, TOO_MUCH_TEXT));
        }
    }
    Ok(strings)
}

fn widths(mut styles: Document) -> Result<Widths, ImportError> {
    let (mut widths, mut written) = (Widths::default(), HashMap::new());
    while let Some(element) = styles.next_element(&["numFmts", "cellXfs"])? {
        match element.name.as_str() {
            // Built-in formats have no leading zeros.
            "numFmt" if written.len() < Widths::MAX => {
                let width = element.attribute("formatCode").and_then(Widths::of);
                written.extend(element.attribute("numFmtId").map(str::to_owned).zip(width));
            }
            "xf" if styles.around("cellXfs").is_some() => {
                widths.push(element.attribute("numFmtId").and_then(|id| written.get(id)));
            }
            _ => {}
        }
    }
    Ok(widths)
}

/// A text that may be in several runs, each formatted in another way.
fn runs(element: &Element) -> String {
    let of_runs = element.children("r").flat_map(|run| run.children("t"));
    let text: String = element.children("t").chain(of_runs).map(Element::raw_text).collect();
    // Excel writes a carriage return like this.
    text.replace("_x000D_", "\r")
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
    let letters = reference.bytes().take_while(u8::is_ascii_uppercase).take(4);
    letters.fold(0, |column, letter| column * 26 + usize::from(letter - b'A') + 1).checked_sub(1)
}
