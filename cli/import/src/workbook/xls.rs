//! Workbooks of Excel 97 to 2003 (MS-XLS): records, each with its type and length. All sheets are in one stream, one
//! after the other.

mod record;

use std::collections::BTreeSet;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use self::record::{Pieces, Record, Text};
use super::cells::{Cell, RichText, Run};
use super::compound::{self, u16_at, u32_at};
use super::sheet::{
    Area, Areas, HAS_PASSWORD, Row, Rows, SHEETS_MAX, SheetName, TOO_MANY_SHEETS, TOO_MUCH_TEXT, malformed,
};
use super::styles::{Shared, Styles};
use crate::error::ImportError;
use crate::input::{Input, Progress};

/// The largest file: such sheets have 65,536 rows at most.
const MAX_BYTES: u64 = 64 * 1024 * 1024;

const BEGIN: u16 = 0x0809;
const END: u16 = 0x000A;
const ENCRYPTED: u16 = 0x002F;
const DATE_MODE: u16 = 0x0022;
const NUMBER_FORMAT: u16 = 0x041E;
const CELL_FORMAT: u16 = 0x00E0;
const SHEET: u16 = 0x0085;
const STRINGS: u16 = 0x00FC;
const SHARED_TEXT: u16 = 0x00FD;
const TEXT: u16 = 0x0204;
const FORMATTED_TEXT: u16 = 0x00D6;
const NUMBER: u16 = 0x0203;
const SHORT_NUMBER: u16 = 0x027E;
const SHORT_NUMBERS: u16 = 0x00BD;
const FORMULA: u16 = 0x0006;
const TEXT_OF_FORMULA: u16 = 0x0207;
const TRUTH_VALUE: u16 = 0x0205;
const FONT: u16 = 0x0031;
const ROW: u16 = 0x0208;
const COLUMNS: u16 = 0x007D;
const MERGED_CELLS: u16 = 0x00E5;
const CONDITIONAL_AREAS: u16 = 0x01B0;
const CONDITION: u16 = 0x01B1;

/// The version of Excel 97 and later.
const BIFF_8: u16 = 0x0600;

/// A workbook, and the sheet that is being read.
pub(super) struct Xls {
    file: PathBuf,
    stream: Vec<u8>,
    /// The remaining sheets, each with its name and offset.
    sheets: std::vec::IntoIter<(SheetName, usize)>,
    strings: Shared,
    styles: Styles,
    /// From 0. The file has them before their cells.
    hidden_rows: BTreeSet<u16>,
    areas: Areas,
    /// The areas to which the next conditions apply.
    conditional: Vec<Area>,
    /// How many sheets have begun and not ended. A chart is a sheet within a sheet.
    depth: usize,
    /// Where the next record begins. `None` at the end of the sheet.
    at: Option<usize>,
    /// The row, column and style of the formula whose text comes next.
    formula: Option<[u16; 3]>,
}

impl Xls {
    /// Reads the list of sheets and their shared data.
    pub(super) fn open(path: &Path, progress: &Progress) -> Result<Self, ImportError> {
        let mut file = Vec::new();
        let read = Input::open(path, None, progress)?.into_reader().take(MAX_BYTES + 1).read_to_end(&mut file);
        read.map_err(|source| ImportError::Read { file: path.to_owned(), source })?;
        if file.len() as u64 > MAX_BYTES {
            return Err(ImportError::Read { file: path.to_owned(), source: io::ErrorKind::FileTooLarge.into() });
        }
        let unfit = |problem: &str| malformed(path, 1, problem);
        let stream = compound::stream(&file, "Workbook").ok_or_else(|| {
            // Newer workbooks with a password are compound files, too.
            let has_password = compound::stream(&file, "EncryptionInfo").is_some();
            let unknown = "no workbook of Excel 97 or later in it, or it is damaged: save it as .xlsx or CSV";
            unfit(if has_password { HAS_PASSWORD } else { unknown })
        })?;
        Self::of(path, stream)
    }

    fn of(path: &Path, stream: Vec<u8>) -> Result<Self, ImportError> {
        let unfit = |problem: &str| malformed(path, 1, problem);
        let (mut sheets, mut strings, mut styles) = (Vec::new(), Shared::default(), Styles::default());
        let mut at = 0;
        while let Some(record) = Record::at(&stream, at) {
            let number = |at| u16_at(record.data, at).unwrap_or_default();
            match record.kind {
                BEGIN if u16_at(record.data, 0) != Some(BIFF_8) => {
                    return Err(unfit("a workbook of a version before Excel 97: save it as .xlsx or CSV"));
                }
                ENCRYPTED => return Err(unfit(HAS_PASSWORD)),
                DATE_MODE => styles.is_from_1904 = number(0) == 1,
                FONT => styles.push_font(number(2) & 0x08 > 0),
                NUMBER_FORMAT => {
                    let mut format = Pieces::of(&stream, at);
                    format.skip(2);
                    if let Some(code) = format.text() {
                        styles.add_format(number(0), &code.whole());
                    }
                }
                CELL_FORMAT => styles.push_style(font(number(0)), number(2)),
                SHEET if sheets.len() == SHEETS_MAX => return Err(unfit(TOO_MANY_SHEETS)),
                // Charts and macros are sheets, too.
                SHEET if record.data.get(5) == Some(&0) => sheets.extend(sheet(&stream, at)),
                STRINGS => {
                    // The record begins with the total and the unique number of texts.
                    let mut pieces = Pieces::of(&stream, at);
                    pieces.skip(8);
                    while let Some(text) = pieces.text() {
                        if !strings.push(rich_text(&text, &styles)) {
                            return Err(unfit(TOO_MUCH_TEXT));
                        }
                    }
                }
                END => break,
                _ => {}
            }
            at = record.end;
        }
        let (file, sheets) = (path.to_owned(), sheets.into_iter());
        let (hidden_rows, areas, conditional) = Default::default();
        Ok(Self {
            file,
            stream,
            sheets,
            strings,
            styles,
            hidden_rows,
            areas,
            conditional,
            depth: 0,
            at: None,
            formula: None,
        })
    }

    /// The cells in the record that begins there, each with its row and column.
    fn cells(&mut self, at: usize) -> Option<Vec<(u16, u16, Cell)>> {
        let record = Record::at(&self.stream, at)?;
        let data = record.data;
        let mut place = [0, 2, 4].map(|at| u16_at(data, at).unwrap_or_default());
        let shown =
            |[row, column, style]: [u16; 3], value: &RichText| Some((row, column, self.styles.shown(style, value)?));
        let number = |value: f64| RichText::from(Cell::of_number(&value.to_string()));
        let truth = |at: usize| data.get(at).map(|value| Cell::of_boolean(*value != 0).into());
        let text = |before: usize| {
            let mut pieces = Pieces::of(&self.stream, at);
            pieces.skip(before);
            let mut text = pieces.text()?;
            if let Some(count) = pieces.number().filter(|_| record.kind == FORMATTED_TEXT) {
                text.fonts = pieces.fonts(count);
            }
            Some(rich_text(&text, &self.styles))
        };
        let value = match record.kind {
            SHARED_TEXT => Some(self.strings.get(usize::try_from(u32_at(data, 6)?).ok()?)?.clone()),
            TEXT | FORMATTED_TEXT => text(6),
            NUMBER => f64_at(data, 6).map(number),
            SHORT_NUMBER => u32_at(data, 6).map(unpacked).map(number),
            SHORT_NUMBERS => {
                let ([row, first, _], places) = (place, (4..data.len().saturating_sub(2)).step_by(6));
                let cell =
                    |(column, at)| shown([row, column, u16_at(data, at)?], &number(unpacked(u32_at(data, at + 2)?)));
                return Some((first..=u16::MAX).zip(places).filter_map(cell).collect());
            }
            TRUTH_VALUE if data.get(7) == Some(&0) => truth(6),
            TRUTH_VALUE => Some(Cell::of_error().into()),
            FORMULA => match (data.get(12..14), data.get(6)) {
                // The result of the formula is a text, which is in the next record.
                (Some([0xFF, 0xFF]), Some(0)) => {
                    self.formula = Some(place);
                    None
                }
                (Some([0xFF, 0xFF]), Some(1)) => truth(8),
                (Some([0xFF, 0xFF]), Some(2)) => Some(Cell::of_error().into()),
                (Some([0xFF, 0xFF]), _) => None,
                _ => f64_at(data, 6).map(number),
            },
            TEXT_OF_FORMULA if let Some(of_formula) = self.formula => {
                place = of_formula;
                text(0)
            }
            _ => None,
        };
        Some(value.and_then(|value| shown(place, &value)).into_iter().collect())
    }

    fn note_area(&mut self, at: usize) {
        let Some(Record { kind, data, .. }) = Record::at(&self.stream, at) else { return };
        let number = |at| u16_at(data, at).unwrap_or_default();
        let areas = |start: usize| {
            (start..data.len().saturating_sub(7)).step_by(8).map(move |at| Area {
                rows: u64::from(number(at)) + 1..=u64::from(number(at + 2)) + 1,
                columns: number(at + 4).into()..=number(at + 6).into(),
            })
        };
        match kind {
            ROW if number(12) & 0x20 > 0 => self.hidden_rows.extend([number(0)]),
            COLUMNS if number(8) & 1 > 0 || number(4) == 0 => self.areas.hide(number(0).into(), number(2).into()),
            MERGED_CELLS => self.areas.merged.extend(areas(2)),
            CONDITIONAL_AREAS => self.conditional = areas(14).collect(),
            CONDITION if condition_strikes(data) == Some(true) => self.areas.maybe_struck.append(&mut self.conditional),
            _ => {}
        }
    }
}

impl Rows for Xls {
    fn next_sheet(&mut self) -> Result<Option<SheetName>, ImportError> {
        let next = self.sheets.next();
        self.at = next.as_ref().map(|(_, at)| *at);
        (self.hidden_rows, self.areas, self.depth) = Default::default();
        Ok(next.map(|(name, _)| name))
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let mut found: Option<Row> = None;
        while let Some(at) = self.at {
            let record = Record::at(&self.stream, at).map(|record| (record.kind, record.end));
            let Some((kind, end)) = record.filter(|(kind, _)| *kind != END || self.depth > 1) else {
                self.at = None;
                break;
            };
            self.depth = self.depth + usize::from(kind == BEGIN) - usize::from(kind == END);
            if self.depth > 1 {
                self.at = Some(end);
                continue;
            }
            let row = found.as_ref().map_or(0, |row| row.number);
            self.note_area(at);
            self.areas.check(&self.file, row)?;
            let cells = self.cells(at).ok_or_else(|| {
                malformed(&self.file, row + 1, "a cell whose text is not in the workbook: save it as .xlsx or CSV")
            })?;
            if let Some((first, ..)) = cells.first() {
                let (number, is_hidden) = (u64::from(*first) + 1, self.hidden_rows.contains(first));
                // The record is read again as the first of the next row.
                if found.as_ref().is_some_and(|row| row.number != number) {
                    break;
                }
                let cells = cells.into_iter().map(|(_, column, cell)| (usize::from(column), cell));
                found.get_or_insert_with(|| Row { number, cells: Vec::new(), is_hidden }).cells.extend(cells);
            }
            self.at = Some(end);
        }
        Ok(found)
    }

    fn take_areas(&mut self) -> Areas {
        std::mem::take(&mut self.areas)
    }

    fn is_from_1904(&self) -> bool {
        self.styles.is_from_1904
    }
}

/// The name and offset of a sheet.
fn sheet(stream: &[u8], at: usize) -> Option<(SheetName, usize)> {
    let (data, mut name) = (Record::at(stream, at)?.data, Pieces::of(stream, at));
    name.skip(6);
    let name = SheetName { name: name.short_text()?, is_hidden: data.get(4)? & 3 > 0 };
    Some((name, usize::try_from(u32_at(data, 0)?).ok()?))
}

/// The place of a font among the fonts. No font has the number 4.
fn font(number: u16) -> u16 {
    number - u16::from(number > 4)
}

fn rich_text(text: &Text, styles: &Styles) -> RichText {
    let runs = text.runs().map(|(text, own)| (text, own.map(|number| styles.strikes(font(number)))));
    RichText::of(&runs.collect::<Vec<Run>>())
}

/// Reads the font of a conditional format (`DXFN`, `DXFFntD`), which comes after its number format.
fn condition_strikes(data: &[u8]) -> Option<bool> {
    const HAS_FORMAT: u32 = 1 << 25;
    const HAS_FONT: u32 = 1 << 26;
    const STRIKES: u32 = 0x80;
    let (parts, is_own_format) = (u32_at(data, 6)?, u16_at(data, 10)? & 1 > 0);
    let format_bytes = if is_own_format { usize::from(u16_at(data, 12)?) } else { 2 };
    let font = 12 + if parts & HAS_FORMAT > 0 { format_bytes } else { 0 };
    let (style, ignored) = (u32_at(data, font + 68)?, u32_at(data, font + 88)?);
    Some(parts & HAS_FONT > 0 && style & !ignored & STRIKES > 0)
}

fn f64_at(data: &[u8], at: usize) -> Option<f64> {
    data.get(at..)?.first_chunk().copied().map(f64::from_le_bytes)
}

/// Decodes an RK number: an integer or the upper half of a float, optionally divided by 100.
fn unpacked(short: u32) -> f64 {
    let value = if short & 2 > 0 { f64::from(short as i32 >> 2) } else { f64::from_bits(u64::from(short & !3) << 32) };
    if short & 1 > 0 { value / 100.0 } else { value }
}

#[cfg(test)]
mod tests;
