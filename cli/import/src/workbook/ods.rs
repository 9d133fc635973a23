//! OpenDocument spreadsheets (ISO/IEC 26300), as LibreOffice saves them and the United Kingdom publishes its list. All sheets are in one document.

mod cell;
mod styles;

use std::rc::Rc;

use comity_core::values::edtf::PartialDate;

use self::styles::Styles;
use super::cells::Cell;
use super::sheet::{Area, Areas, COLUMNS_MAX, HAS_PASSWORD, Row, Rows, SheetName, TOO_MUCH_TEXT, damaged, malformed};
use crate::element::{Element, non_blank};
use crate::error::ImportError;
use crate::input::{Archive, Input};
use crate::xml::Document;

pub(super) const CONTENT: &str = "content.xml";
const PROPERTIES: &str = "meta.xml";
const STYLES: &str = "styles.xml";
const MANIFEST: &str = "META-INF/manifest.xml";

/// The elements around styles, rows and columns.
const AROUND: &[&str] = &[
    "automatic-styles",
    "body",
    "spreadsheet",
    "table",
    "table-header-rows",
    "table-rows",
    "table-row-group",
    "table-header-columns",
    "table-columns",
    "table-column-group",
];

/// The elements whose cells are no part of a sheet: what a link to another program last gave, changes, and drawings.
const COPIES_OF_CELLS: [&str; 3] = ["dde-links", "tracked-changes", "shapes"];
const CELLS: [&str; 2] = ["table-cell", "covered-table-cell"];

/// Only blank cells and rows are repeated more often than this.
const REPEATED_MAX: usize = 1_000;

/// The limit for the memory that all repetitions of cells would take. A short element can stand for a million cells.
const COPIES_MAX_BYTES: usize = 256 * 1024 * 1024;

/// Whether a file with these first bytes is an OpenDocument spreadsheet.
pub(super) fn looks_like(start: &[u8]) -> bool {
    // The standard puts the first of these at the beginning of the archive, but not every program does.
    const PARTS: [&[u8]; 2] = [b"mimetypeapplication/vnd.oasis.opendocument.spreadsheet", b"META-INF/manifest.xml"];
    // The name and the text of the archive's first part begin at byte 30.
    let first = start.get(30..).unwrap_or_default();
    start.starts_with(b"PK\x03\x04") && PARTS.iter().any(|part| first.starts_with(part))
}

/// A spreadsheet, and the sheet that is being read.
pub(super) struct Ods {
    content: Document,
    saved_on: Option<PartialDate>,
    styles: Styles,
    sheet: Option<SheetName>,
    /// For each column so far, the style of the cells that have none.
    column_styles: Vec<Option<Rc<str>>>,
    areas: Areas,
    /// The next row or column, and its sheet.
    next: Option<(SheetName, Element)>,
    /// The row that was read last, and its remaining repetitions.
    repeated: Option<(Row, usize)>,
    /// How many rows were before the next one.
    rows: u64,
    copies_bytes: usize,
}

impl Ods {
    pub(super) fn open(content: Input, archive: &Archive) -> Result<Self, ImportError> {
        if let Some(mut manifest) = Input::part(archive, MANIFEST)?
            && memchr::memmem::find(manifest.peek()?, b"encryption-data").is_some()
        {
            return Err(malformed(content.path(), 1, HAS_PASSWORD));
        }
        let content = Document::open(content)?.with_mixed(cell::MIXED);
        let styles = Input::part(archive, STYLES)?.map(named_styles).transpose()?.unwrap_or_default();
        let saved_on = Input::part(archive, PROPERTIES)?.map(saved_on).transpose()?.flatten();
        Ok(Self {
            content,
            saved_on,
            styles,
            sheet: None,
            column_styles: Vec::new(),
            areas: Areas::default(),
            next: None,
            repeated: None,
            rows: 0,
            copies_bytes: 0,
        })
    }

    /// Reads up to the next row or column of any sheet, unless that was done.
    fn look_ahead(&mut self) -> Result<(), ImportError> {
        while self.next.is_none()
            && let Some(element) = self.content.next_element(AROUND)?
        {
            // Rows may be in groups, so the sheet is not always the innermost element around them.
            if let ("table-row" | "table-column", Some(sheet)) = (element.name.as_str(), self.content.around("table")) {
                let name = sheet.attribute("name").unwrap_or_default().to_owned();
                let is_hidden = self.styles.hides_sheet(sheet.attribute("style-name"));
                self.next = Some((SheetName { name, is_hidden }, element));
            } else if element.is_or_has("table-cell") && !COPIES_OF_CELLS.contains(&element.name.as_str()) {
                let cause = format!("it has cells in an unknown place, in the element `{}`", element.name);
                return Err(damaged(self.content.file(), self.rows.max(1), &cause));
            } else if !self.styles.add(&element) {
                return Err(malformed(self.content.file(), 1, TOO_MUCH_TEXT));
            }
        }
        Ok(())
    }

    fn add_columns(&mut self, columns: &Element) {
        let first = self.column_styles.len();
        let end = first.saturating_add(repeat_count(columns, "number-columns-repeated")).min(COLUMNS_MAX);
        self.column_styles.resize(end, columns.attribute("default-cell-style-name").map(Rc::from));
        if is_hidden(columns) {
            self.areas.hide(first, end - 1);
        }
    }

    /// The cells that are not empty, of a row that stands for `rows` rows. `None` if their copies grow over the limit.
    fn cells(&mut self, row: &Element, number: u64, rows: usize) -> Option<Vec<(usize, Cell)>> {
        let (mut cells, mut next) = (Vec::new(), 0_usize);
        for element in row.all_children() {
            let (first, times) = (next, repeat_count(element, "number-columns-repeated"));
            next = first.saturating_add(times);
            let [below, beside] =
                ["number-rows-spanned", "number-columns-spanned"].map(|it| repeat_count(element, it) - 1);
            // Nobody sees what a merged cell covers.
            for column in (first..next).take(REPEATED_MAX).take_while(|_| element.name == "table-cell") {
                let style = element.attribute("style-name").or(row.attribute("default-cell-style-name"));
                let style = style.or_else(|| self.column_styles.get(column)?.as_deref());
                let Some(cell) = cell::read(element, style, &self.styles) else { break };
                let bytes =
                    size_of::<(usize, Cell)>() + if column == first { cell.text().len() } else { element.held_bytes() };
                let bytes = (rows.min(REPEATED_MAX) - usize::from(column == first)).checked_mul(bytes)?;
                self.copies_bytes = self.copies_bytes.checked_add(bytes).filter(|all| *all <= COPIES_MAX_BYTES)?;
                cells.push((column, cell));
                if below > 0 || beside > 0 {
                    let rows = number..=number.saturating_add(below as u64);
                    self.areas.merged.push(Area { rows, columns: column..=column.saturating_add(beside) });
                }
            }
        }
        Some(cells)
    }
}

impl Rows for Ods {
    fn next_sheet(&mut self) -> Result<Option<SheetName>, ImportError> {
        loop {
            self.look_ahead()?;
            let Some((sheet, _)) = &self.next else { return Ok(None) };
            if self.sheet.as_ref() != Some(sheet) {
                (self.sheet, self.repeated, self.rows) = (Some(sheet.clone()), None, 0);
                (self.column_styles, self.areas) = Default::default();
                return Ok(self.sheet.clone());
            }
            self.next = None;
        }
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        if let Some((row, times)) = &mut self.repeated
            && *times > 0
        {
            *times -= 1;
            row.number += 1;
            return Ok(Some(row.clone()));
        }
        loop {
            self.look_ahead()?;
            let Some((_, element)) = self.next.take_if(|(sheet, _)| self.sheet.as_ref() == Some(sheet)) else {
                return Ok(None);
            };
            if element.name == "table-column" {
                self.add_columns(&element);
                continue;
            }
            let (number, times) = (self.rows.saturating_add(1), repeat_count(&element, "number-rows-repeated"));
            if non_blank(element.raw_text()).is_some() || element.all_children().any(|it| !CELLS.contains(&&*it.name)) {
                return Err(damaged(self.content.file(), number, "this row has something outside of its cells"));
            }
            let Some(cells) = self.cells(&element, number, times) else {
                return Err(malformed(self.content.file(), element.line, "more repeated cells than any list has"));
            };
            self.areas.check(self.content.file(), number)?;
            self.rows = self.rows.saturating_add(times as u64);
            if !cells.is_empty() {
                let row = Row { number, cells, is_hidden: is_hidden(&element) };
                self.repeated = Some((row.clone(), times.min(REPEATED_MAX) - 1));
                return Ok(Some(row));
            }
        }
    }

    fn take_areas(&mut self) -> Areas {
        std::mem::take(&mut self.areas)
    }

    fn saved_on(&self) -> Option<PartialDate> {
        self.saved_on
    }
}

fn repeat_count(element: &Element, attribute: &str) -> usize {
    element.attribute(attribute).and_then(|times| times.parse().ok()).unwrap_or(1).max(1)
}

/// For a row or a column.
fn is_hidden(element: &Element) -> bool {
    matches!(element.attribute("visibility"), Some("collapse" | "filter"))
}

fn named_styles(part: Input) -> Result<Styles, ImportError> {
    let (mut document, mut styles) = (Document::open(part)?, Styles::default());
    while let Some(element) = document.next_element(&["styles"])? {
        if !styles.add(&element) {
            return Err(malformed(document.file(), 1, TOO_MUCH_TEXT));
        }
    }
    Ok(styles)
}

fn saved_on(properties: Input) -> Result<Option<PartialDate>, ImportError> {
    let mut properties = Document::open(properties)?;
    while let Some(element) = properties.next_element(&["meta"])? {
        if element.name == "date" {
            return Ok(element.text().and_then(|text| text.get(..10)?.parse().ok()));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests;
