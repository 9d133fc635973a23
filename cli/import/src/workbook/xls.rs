//! Workbooks of Excel 97 to 2003 (MS-XLS): records, each with its type and length. All sheets are in one stream, one
//! after the other.

mod cell;
mod record;

use std::collections::BTreeSet;
use std::io::{self, Cursor, Read as _};
use std::iter::Peekable;
use std::path::{Path, PathBuf};

use cfb::CompoundFile;

use self::cell::{FORMULA, Values, font, has_blank_result, has_zero_for_text, is_cell};
use self::record::{Pieces, Record, u16_at, u32_at};
use super::sheet::{
    Area, Areas, HAS_PASSWORD, Row, Rows, SHEETS_MAX, SheetName, TOO_MANY_SHEETS, TOO_MUCH_TEXT, damaged, malformed,
};
use crate::error::ImportError;
use crate::input::{COMPOUND_FILE, Input, Progress};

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
const FONT: u16 = 0x0031;
const ROW: u16 = 0x0208;
const COLUMNS: u16 = 0x007D;
const MERGED_CELLS: u16 = 0x00E5;
const CONDITIONAL_AREAS: u16 = 0x01B0;
const CONDITION: u16 = 0x01B1;
/// The version of the program that last calculated the workbook. Without it, Excel calculates it on loading.
const CALCULATED_BY: u16 = 0x01C1;
const NOT_CALCULATED: u16 = 0x005E;

/// The version of Excel 97 and later.
const BIFF_8: u16 = 0x0600;
/// The flag of a formula that is to be calculated on loading.
const CALCULATE_ON_LOADING: u16 = 0x02;
const CUT_SHORT: &str = "it is cut short or damaged";

pub(super) fn looks_like(start: &[u8]) -> bool {
    start.starts_with(COMPOUND_FILE)
}

/// A workbook, and the sheet that is being read.
pub(super) struct Xls {
    file: PathBuf,
    stream: Vec<u8>,
    /// The remaining sheets, each with its name and offset.
    sheets: std::vec::IntoIter<(SheetName, usize)>,
    values: Values,
    was_calculated: bool,
    /// How many bytes the sheets so far have had.
    sheet_bytes: usize,
    /// The row and the offset of each remaining record of cells, by rows. A file can have them in any order.
    cells: Peekable<std::vec::IntoIter<(u16, u32)>>,
    is_sheet_calculated: bool,
    /// From 0.
    hidden_rows: BTreeSet<u16>,
    areas: Areas,
    /// The areas to which the next conditions apply.
    conditional: Vec<Area>,
}

/// What shows whether the formulas of a sheet have their results.
#[derive(Default)]
struct Calculation {
    is_denied: bool,
    is_left_to_loading: bool,
    has_result: bool,
}

impl Calculation {
    /// LibreOffice has every formula calculated on loading, and writes its result all the same. So one result other
    /// than 0 shows that the others are results, too.
    fn is_done(&self) -> bool {
        !self.is_denied && (self.has_result || !self.is_left_to_loading)
    }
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
        Self::of(path, workbook_stream(path, &file)?)
    }

    fn of(path: &Path, stream: Vec<u8>) -> Result<Self, ImportError> {
        let unfit = |problem: &str| malformed(path, 1, problem);
        let mut sheets = Vec::new();
        let mut values = Values::default();
        let mut was_calculated = false;
        let mut at = 0;
        loop {
            let record = Record::at(&stream, at).ok_or_else(|| damaged(path, 1, CUT_SHORT))?;
            let number = |at| u16_at(record.data, at).unwrap_or_default();
            match record.kind {
                BEGIN if u16_at(record.data, 0) != Some(BIFF_8) => {
                    return Err(unfit("a workbook of a version before Excel 97: save it as .xlsx or CSV"));
                }
                ENCRYPTED => return Err(unfit(HAS_PASSWORD)),
                CALCULATED_BY => was_calculated = true,
                DATE_MODE => values.styles.is_from_1904 = number(0) == 1,
                FONT => values.styles.push_font(number(2) & 0x08 > 0),
                NUMBER_FORMAT => {
                    let mut format = Pieces::of(&stream, at);
                    format.skip(2);
                    if let Some(code) = format.text() {
                        values.styles.add_format(number(0), &code.whole());
                    }
                }
                CELL_FORMAT => values.styles.push_style(font(number(0)), number(2)),
                SHEET if sheets.len() == SHEETS_MAX => return Err(unfit(TOO_MANY_SHEETS)),
                // Macros, charts and modules are sheets, too.
                SHEET if matches!(record.data.get(5), Some(1 | 2 | 6)) => {}
                SHEET => sheets
                    .push(sheet(&stream, at).ok_or_else(|| damaged(path, 1, "it names a sheet of an unknown kind"))?),
                STRINGS => {
                    // The record begins with the total and the unique number of texts.
                    let mut pieces = Pieces::of(&stream, at);
                    pieces.skip(8);
                    while let Some(text) = pieces.text() {
                        if !values.strings.push(values.rich_text(&text)) {
                            return Err(unfit(TOO_MUCH_TEXT));
                        }
                    }
                }
                END => break,
                _ => {}
            }
            at = record.end;
        }
        Ok(Self {
            file: path.to_owned(),
            stream,
            sheets: sheets.into_iter(),
            values,
            was_calculated,
            sheet_bytes: 0,
            cells: Vec::new().into_iter().peekable(),
            is_sheet_calculated: false,
            hidden_rows: BTreeSet::new(),
            areas: Areas::default(),
            conditional: Vec::new(),
        })
    }

    /// Reads all records of the sheet that begins at this offset, and notes where its cells are.
    fn index_sheet(&mut self, name: &str, start: usize) -> Result<(), ImportError> {
        let file = self.file.clone();
        let refused = |cause: &str| damaged(&file, 1, &format!("the sheet `{name}` {cause}"));
        let mut at =
            Record::at(&self.stream, start).filter(|it| it.kind == BEGIN).ok_or_else(|| refused("is not in it"))?.end;
        let mut cells = Vec::new();
        let mut calculation = Calculation { is_left_to_loading: !self.was_calculated, ..Calculation::default() };
        // A chart is a sheet within a sheet.
        let mut depth = 1;
        while depth > 0 {
            let Record { kind, data, end } = Record::at(&self.stream, at).ok_or_else(|| refused("has no end"))?;
            match kind {
                BEGIN => depth += 1,
                END => depth -= 1,
                _ if depth > 1 => {}
                NOT_CALCULATED => calculation.is_denied = true,
                _ if is_cell(kind) => {
                    cells.push((u16_at(data, 0).ok_or_else(|| refused("has a cell without a row"))?, at as u32));
                    if kind == FORMULA {
                        calculation.is_denied |= has_zero_for_text(&self.stream, at);
                        calculation.has_result |= !has_blank_result(data);
                        calculation.is_left_to_loading |=
                            u16_at(data, 14).is_some_and(|it| it & CALCULATE_ON_LOADING > 0);
                    }
                }
                _ => self.note_area(at),
            }
            self.areas.check(&self.file, 1)?;
            at = end;
        }
        self.sheet_bytes += at - start;
        if self.sheet_bytes > self.stream.len() {
            return Err(refused("is stored in the place of another"));
        }
        cells.sort_unstable();
        self.cells = cells.into_iter().peekable();
        self.is_sheet_calculated = calculation.is_done();
        Ok(())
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
        let Some((name, start)) = self.sheets.next() else { return Ok(None) };
        self.hidden_rows.clear();
        self.areas = Areas::default();
        self.index_sheet(&name.name, start)?;
        Ok(Some(name))
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        while let Some(&(row, _)) = self.cells.peek() {
            let number = u64::from(row) + 1;
            let mut cells = Vec::new();
            while let Some((_, at)) = self.cells.next_if(|(next, _)| *next == row) {
                let found = self.values.cells(&self.stream, at as usize, self.is_sheet_calculated);
                cells.extend(found.ok_or_else(|| damaged(&self.file, number, "it lacks the value of a cell"))?);
                if cells.len() > usize::from(u16::MAX) {
                    return Err(damaged(&self.file, number, "this row has more cells than a sheet has columns"));
                }
            }
            if !cells.is_empty() {
                return Row::new(&self.file, number, cells, self.hidden_rows.contains(&row)).map(Some);
            }
        }
        Ok(None)
    }

    fn take_areas(&mut self) -> Areas {
        std::mem::take(&mut self.areas)
    }

    fn is_from_1904(&self) -> bool {
        self.values.styles.is_from_1904
    }
}

/// The stream at the root of the compound file. Those of embedded workbooks lie below it.
fn workbook_stream(path: &Path, file: &[u8]) -> Result<Vec<u8>, ImportError> {
    let cut_short = |_| damaged(path, 1, CUT_SHORT);
    let mut compound = CompoundFile::open(Cursor::new(file)).map_err(cut_short)?;
    // Newer workbooks with a password are compound files, too.
    if compound.is_stream("/EncryptionInfo") {
        return Err(malformed(path, 1, HAS_PASSWORD));
    }
    let no_workbook = |_| malformed(path, 1, "no workbook of Excel 97 or later in it: save it as .xlsx or CSV");
    let stream = compound.open_stream("/Workbook").map_err(no_workbook)?;
    let stated_bytes = stream.len();
    let mut bytes = Vec::new();
    stream.take(file.len() as u64).read_to_end(&mut bytes).map_err(cut_short)?;
    if bytes.len() as u64 == stated_bytes { Ok(bytes) } else { Err(damaged(path, 1, CUT_SHORT)) }
}

/// The name and offset of a sheet with cells.
fn sheet(stream: &[u8], at: usize) -> Option<(SheetName, usize)> {
    let data = Record::at(stream, at).filter(|record| record.data.get(5) == Some(&0))?.data;
    let mut name = Pieces::of(stream, at);
    name.skip(6);
    let name = SheetName { name: name.short_text()?, is_hidden: data.get(4)? & 3 > 0 };
    Some((name, usize::try_from(u32_at(data, 0)?).ok()?))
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

#[cfg(test)]
mod tests;
