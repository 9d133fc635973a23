//! Workbooks of Excel 97 to 2003 (MS-XLS): records, each with its type and length. All sheets are in one stream, one
//! after the other.

use std::collections::HashMap;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use super::cells::{Cell, HAS_PASSWORD, Row, Rows, SHEETS_MAX, Shared, TOO_MUCH_TEXT, Widths, malformed};
use super::compound::{self, u16_at, u32_at};
use crate::error::ImportError;
use crate::input::{Input, Progress};

/// The largest file: such sheets have 65,536 rows at most.
const MAX_BYTES: u64 = 64 * 1024 * 1024;

const BEGIN: u16 = 0x0809;
const END: u16 = 0x000A;
const CONTINUE: u16 = 0x003C;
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

/// A record has up to 8 KiB. No text of a list continues over this many records.
const PIECES_MAX: usize = 16 * 1024;

/// The version of Excel 97 and later.
const BIFF_8: u16 = 0x0600;

/// A workbook, and the sheet that is being read.
pub(super) struct Xls {
    file: PathBuf,
    stream: Vec<u8>,
    /// The remaining sheets, each with its name and offset.
    sheets: std::vec::IntoIter<(String, usize)>,
    strings: Shared,
    widths: Widths,
    is_from_1904: bool,
    /// Where the next record begins. `None` at the end of the sheet.
    at: Option<usize>,
    /// The cell of the formula whose text comes next.
    formula: Option<(u16, u16)>,
}

impl Xls {
    /// Reads the list of sheets and their shared data.
    pub(super) fn open(path: &Path, progress: &Progress) -> Result<Self, ImportError> {
        let mut file = Vec::new();
        let read = Input::open(path, progress)?.into_reader().take(MAX_BYTES + 1).read_to_end(&mut file);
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
        let (mut sheets, mut strings, mut is_from_1904) = (Vec::new(), Shared::default(), false);
        let (mut widths, mut written) = (Widths::default(), HashMap::new());
        let mut at = 0;
        while let Some(record) = Record::at(&stream, at) {
            match record.kind {
                BEGIN if u16_at(record.data, 0) != Some(BIFF_8) => {
                    return Err(unfit("a workbook of a version before Excel 97: save it as .xlsx or CSV"));
                }
                ENCRYPTED => return Err(unfit(HAS_PASSWORD)),
                DATE_MODE => is_from_1904 = u16_at(record.data, 0) == Some(1),
                NUMBER_FORMAT => {
                    let mut format = Pieces::of(&stream, at);
                    format.skip(2);
                    written.extend(u16_at(record.data, 0).zip(format.text().as_deref().and_then(Widths::of)));
                }
                CELL_FORMAT => {
                    widths.push(u16_at(record.data, 2).and_then(|id| written.get(&id)));
                }
                // Charts and macros are sheets, too.
                SHEET if record.data.get(5) == Some(&0) && sheets.len() < SHEETS_MAX => {
                    sheets.extend(sheet(record.data))
                }
                STRINGS => {
                    // The record begins with the total and the unique number of texts.
                    let mut pieces = Pieces::of(&stream, at);
                    pieces.skip(8);
                    while let Some(text) = pieces.text() {
                        if !strings.push(&text) {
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
        Ok(Self { file, stream, sheets, strings, widths, is_from_1904, at: None, formula: None })
    }

    /// The cells in the record that begins there, each with its row and column.
    fn cells(&mut self, at: usize) -> Option<Vec<(u16, u16, Cell)>> {
        let record = Record::at(&self.stream, at)?;
        let data = record.data;
        let (row, column) = (u16_at(data, 0).unwrap_or_default(), u16_at(data, 2).unwrap_or_default());
        let one = |cell: Option<Cell>| -> Vec<(u16, u16, Cell)> {
            cell.map(|cell| (row, column, cell)).into_iter().collect()
        };
        // The number of a cell's format is before its value.
        let shown = |format_at: usize, value: f64| {
            self.widths.shown(u16_at(data, format_at).map(usize::from), Cell::of_number(&value.to_string()))
        };
        let text = |before: usize| {
            let mut pieces = Pieces::of(&self.stream, at);
            pieces.skip(before);
            pieces.text().as_deref().and_then(Cell::of_text)
        };
        let cells = match record.kind {
            SHARED_TEXT => {
                let shared = u32_at(data, 6).and_then(|at| usize::try_from(at).ok());
                one(self.strings.cell(shared?)?)
            }
            TEXT | FORMATTED_TEXT => one(text(6)),
            NUMBER => one(f64_at(data, 6).map(|value| shown(4, value))),
            SHORT_NUMBER => one(u32_at(data, 6).map(|short| shown(4, unpacked(short)))),
            SHORT_NUMBERS => {
                let places = (4..data.len().saturating_sub(2)).step_by(6);
                let numbers = places.filter_map(|place| Some(shown(place, unpacked(u32_at(data, place + 2)?))));
                (0..).zip(numbers).map(|(at, number)| (row, column.saturating_add(at), number)).collect()
            }
            TRUTH_VALUE if data.get(7) == Some(&0) => one(data.get(6).map(|value| Cell::of_boolean(*value != 0))),
            FORMULA => match (data.get(12..14), data.get(6)) {
                // The result of the formula is a text, which is in the next record.
                (Some([0xFF, 0xFF]), Some(0)) => {
                    self.formula = Some((row, column));
                    Vec::new()
                }
                (Some([0xFF, 0xFF]), Some(1)) => one(data.get(8).map(|value| Cell::of_boolean(*value != 0))),
                (Some([0xFF, 0xFF]), _) => Vec::new(),
                _ => one(f64_at(data, 6).map(|value| shown(4, value))),
            },
            TEXT_OF_FORMULA => {
                let place = self.formula.zip(text(0));
                place.map(|((row, column), text)| (row, column, text)).into_iter().collect()
            }
            _ => Vec::new(),
        };
        Some(cells)
    }
}

impl Rows for Xls {
    fn next_sheet(&mut self) -> Result<Option<String>, ImportError> {
        let next = self.sheets.next();
        self.at = next.as_ref().map(|(_, at)| *at);
        Ok(next.map(|(name, _)| name))
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let mut found: Option<Row> = None;
        while let Some(at) = self.at {
            let record = Record::at(&self.stream, at).map(|record| (record.kind, record.end));
            let Some((_, end)) = record.filter(|(kind, _)| *kind != END) else {
                self.at = None;
                break;
            };
            let row = found.as_ref().map_or(0, |row| row.number);
            let cells = self.cells(at).ok_or_else(|| {
                malformed(&self.file, row + 1, "a cell whose text is not in the workbook: save it as .xlsx or CSV")
            })?;
            if let Some((first, ..)) = cells.first() {
                let number = u64::from(*first) + 1;
                // The record is read again as the first of the next row.
                if found.as_ref().is_some_and(|row| row.number != number) {
                    break;
                }
                let cells = cells.into_iter().map(|(_, column, cell)| (usize::from(column), cell));
                found.get_or_insert_with(|| Row { number, cells: Vec::new() }).cells.extend(cells);
            }
            self.at = Some(end);
        }
        Ok(found)
    }

    fn is_from_1904(&self) -> bool {
        self.is_from_1904
    }
}

struct Record<'a> {
    kind: u16,
    data: &'a [u8],
    /// Where the next one begins.
    end: usize,
}

impl<'a> Record<'a> {
    fn at(stream: &'a [u8], at: usize) -> Option<Self> {
        let (kind, length) = (u16_at(stream, at)?, usize::from(u16_at(stream, at + 2)?));
        let end = at + 4 + length;
        Some(Self { kind, data: stream.get(at + 4..end)?, end })
    }
}

/// The name and offset of a sheet.
fn sheet(data: &[u8]) -> Option<(String, usize)> {
    let mut name = Pieces { pieces: vec![data.get(6..)?], at: 0 };
    let length = name.byte()?;
    let is_wide = name.byte()? & 1 == 1;
    Some((name.letters(usize::from(length), is_wide)?, usize::try_from(u32_at(data, 0)?).ok()?))
}

/// The data of a record, which may continue in the next records.
struct Pieces<'a> {
    pieces: Vec<&'a [u8]>,
    at: usize,
}

impl<'a> Pieces<'a> {
    fn of(stream: &'a [u8], at: usize) -> Self {
        let mut pieces = Vec::new();
        let mut next = Record::at(stream, at);
        while let Some(record) = next.filter(|_| pieces.len() < PIECES_MAX) {
            pieces.push(record.data);
            next = Record::at(stream, record.end).filter(|record| record.kind == CONTINUE);
        }
        Self { pieces, at: 0 }
    }

    /// The unread bytes of the current piece.
    fn rest(&mut self) -> Option<&'a [u8]> {
        while self.pieces.get(self.at)?.is_empty() {
            self.at += 1;
        }
        self.pieces.get(self.at).copied()
    }

    fn take(&mut self, most: usize) -> Option<&'a [u8]> {
        let rest = self.rest()?;
        let (taken, left) = rest.split_at(most.min(rest.len()));
        *self.pieces.get_mut(self.at)? = left;
        Some(taken)
    }

    fn byte(&mut self) -> Option<u8> {
        self.take(1)?.first().copied()
    }

    fn number(&mut self) -> Option<u16> {
        Some(u16::from_le_bytes([self.byte()?, self.byte()?]))
    }

    fn skip(&mut self, mut bytes: usize) {
        while bytes > 0
            && let Some(taken) = self.take(bytes)
        {
            bytes -= taken.len();
        }
    }

    /// Reads a text with its length before it, and skips its formatting and phonetic data.
    fn text(&mut self) -> Option<String> {
        const WIDE: u8 = 0x01;
        const PRONOUNCED: u8 = 0x04;
        const FORMATTED: u8 = 0x08;
        let length = self.number()?;
        let flags = self.byte()?;
        let formats = if flags & FORMATTED > 0 { usize::from(self.number()?) } else { 0 };
        let pronounced = if flags & PRONOUNCED > 0 {
            let (low, high) = (self.number()?, self.number()?);
            usize::from(low) | (usize::from(high) << 16)
        } else {
            0
        };
        let text = self.letters(usize::from(length), flags & WIDE > 0)?;
        self.skip(4 * formats + pronounced);
        Some(text)
    }

    /// Reads this many letters of one or two bytes. If they continue in another record, its first byte gives their width.
    fn letters(&mut self, count: usize, mut is_wide: bool) -> Option<String> {
        let mut units: Vec<u16> = Vec::new();
        while units.len() < count {
            if self.pieces.get(self.at)?.is_empty() {
                is_wide = self.byte()? & 1 == 1;
            }
            let size = if is_wide { 2 } else { 1 };
            let taken = self.take((count - units.len()) * size)?;
            units.extend(taken.chunks(size).map(|unit| match unit {
                [low, high] => u16::from_le_bytes([*low, *high]),
                _ => unit.first().copied().map_or(0, u16::from),
            }));
        }
        Some(String::from_utf16_lossy(&units))
    }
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
