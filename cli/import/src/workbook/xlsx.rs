//! Office Open XML (ECMA-376), the workbooks of Excel since 2007.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::str::FromStr;

use comity_core::edtf::PartialDate;

use super::cells::{Cell, RichText, Run};
use super::sheet::{Area, Areas, Row, Rows, SHEETS_MAX, SheetName, TOO_MANY_SHEETS, TOO_MUCH_TEXT, malformed};
use super::styles::{Shared, Styles};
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
    sheets: std::vec::IntoIter<(SheetName, String)>,
    sheet: Option<Document>,
    strings: Shared,
    styles: Styles,
    /// The conditional formats that strike out.
    striking: BTreeSet<u16>,
    areas: Areas,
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
                "workbookPr" => is_from_1904 = is_true(&element, "date1904"),
                "sheet" if names.len() == SHEETS_MAX => return Err(malformed(path, 1, TOO_MANY_SHEETS)),
                "sheet" => {
                    let relation = element.attribute("id").map(str::to_owned);
                    let name = element.attribute("name").unwrap_or_default().to_owned();
                    let is_hidden = matches!(element.attribute("state"), Some("hidden" | "veryHidden"));
                    names.extend(relation.map(|id| (id, SheetName { name, is_hidden })));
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
        let sheets: Vec<(SheetName, String)> =
            names.into_iter().filter_map(|(id, name)| Some((name, targets.remove(&id)?))).collect();
        let strings =
            part(STRINGS)?.map(|strings| shared(path, strings.keeping_lines())).transpose()?.unwrap_or_default();
        let (mut styles, striking) = part(STYLES)?.map(styles).transpose()?.unwrap_or_default();
        styles.is_from_1904 = is_from_1904;
        let saved_on = part(PROPERTIES)?.map(saved_on).transpose()?.flatten();
        let (file, sheets) = (path.to_owned(), sheets.into_iter());
        Ok(Self {
            file,
            archive,
            sheets,
            sheet: None,
            strings,
            styles,
            striking,
            areas: Areas::default(),
            saved_on,
            row: 0,
        })
    }

    fn cell(&self, cell: &Element) -> Result<Option<Cell>, ImportError> {
        let value = cell.child_text("v");
        let value = match cell.attribute("t").unwrap_or("n") {
            "e" => Some(Cell::of_error().into()),
            "n" if value.is_none() && cell.child("f").is_some() => Some(Cell::of_error().into()),
            "n" => value.map(|number| Cell::of_number(number).into()),
            "s" => {
                let Some(value) = value else { return Ok(None) };
                let shared = value.parse().ok().and_then(|at| self.strings.get(at));
                let missing = || format!("shared text {value} is not in the workbook");
                Some(shared.ok_or_else(|| malformed(&self.file, self.row, &missing()))?.clone())
            }
            "inlineStr" => cell.child("is").map(rich_text),
            "b" => value.map(|value| Cell::of_boolean(matches!(value, "1" | "true")).into()),
            "d" => value.and_then(Cell::of_date).map(RichText::from),
            // Formulas that give text.
            _ => value.map(|text| RichText::of(&[(unescaped(text), None)])),
        };
        Ok(value.and_then(|value| self.styles.shown(number(cell, "s").unwrap_or_default(), &value)))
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
        for (name, part) in self.sheets.by_ref() {
            if let Some(sheet) = Input::part(&self.archive, &part)? {
                (self.sheet, self.row, self.areas) =
                    (Some(Document::open(sheet)?.keeping_lines()), 0, Areas::default());
                return Ok(Some(name));
            }
        }
        Ok(None)
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let Some(mut sheet) = self.sheet.take() else { return Ok(None) };
        while let Some(element) =
            sheet.next_element(&["sheetData", "cols", "mergeCells", "extLst", "ext", "conditionalFormattings"])?
        {
            if element.name != "row" {
                self.note_area(&element);
                self.areas.check(&self.file, self.row)?;
                continue;
            }
            self.row = number(&element, "r").unwrap_or(self.row.saturating_add(1));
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
                return Ok(Some(Row { number: self.row, cells, is_hidden: is_hidden(&element, "ht") }));
            }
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

fn shared(path: &Path, mut document: Document) -> Result<Shared, ImportError> {
    let mut strings = Shared::default();
    while let Some(element) = document.next_element(&[])? {
        if !strings.push(rich_text(&element)) {
            return Err(malformed(path, 1, TOO_MUCH_TEXT));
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

fn strikes(font: &Element) -> bool {
    font.child("strike").is_some_and(|strike| strike.attribute("val").is_none() || is_true(strike, "val"))
}

/// For a row or a column, with the name of its height or width.
fn is_hidden(element: &Element, size: &str) -> bool {
    is_true(element, "hidden") || number(element, size) == Some(0.0)
}

fn is_true(element: &Element, attribute: &str) -> bool {
    matches!(element.attribute(attribute), Some("1" | "true"))
}

fn number<T: FromStr>(element: &Element, attribute: &str) -> Option<T> {
    element.attribute(attribute)?.parse().ok()
}

/// A text that may be in several runs, each formatted in another way.
fn rich_text(element: &Element) -> RichText {
    let run = |run: &Element| Some((unescaped(run.child("t")?.raw_text()), run.child("rPr").map(strikes)));
    RichText::of(&std::iter::once(element).chain(element.children("r")).filter_map(run).collect::<Vec<Run>>())
}

/// `_x000B_` stands for a unit of UTF-16 (`ST_Xstring`).
fn unescaped(text: &str) -> String {
    if !text.contains("_x") {
        return text.to_owned();
    }
    let (mut units, mut rest) = (Vec::new(), text);
    while let Some((before, after)) = rest.split_once("_x") {
        units.extend(before.encode_utf16());
        let escape = after.split_at_checked(4).filter(|(digits, _)| !digits.starts_with('+'));
        match escape.and_then(|(digits, end)| u16::from_str_radix(digits, 16).ok().zip(end.strip_prefix('_'))) {
            Some((unit, end)) => {
                units.push(unit);
                rest = end;
            }
            None => {
                units.extend("_x".encode_utf16());
                rest = after;
            }
        }
    }
    String::from_utf16_lossy(&units) + rest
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

/// `C2:C4`, or one cell. Whole rows and columns are `2:4` and `C:D`.
fn area(reference: &str) -> Option<Area> {
    let reference = reference.replace('$', "");
    let (first, last) = reference.split_once(':').unwrap_or((&reference, &reference));
    let row = |cell: &str| cell.trim_start_matches(|c: char| c.is_ascii_uppercase()).parse().ok();
    let rows = row(first).unwrap_or(1)..=row(last).unwrap_or(u64::MAX);
    (!first.is_empty()).then(|| Area { rows, columns: column(first).unwrap_or(0)..=column(last).unwrap_or(usize::MAX) })
}
