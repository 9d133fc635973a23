//! The rows that are read from a file, within limits, and the choice of their header.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::converted::is_formula_error;
use crate::element::non_blank;
use crate::error::ImportError;
use crate::text::{normalise_pasted, unescape_formula, without_entities};
use crate::workbook::{Row, Unclear, UnreadCause};

/// The header is within this many rows: people put titles above it.
pub(super) const HEADER_MAX_ROWS: usize = 20;
pub(super) const ROWS_MAX: usize = 10_000;
pub(super) const COLUMNS_MAX: usize = 1_000;
const TEXT_MAX_BYTES: usize = 128 * 1024 * 1024;

/// A row that is not blank.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GridRow {
    /// As a spreadsheet shows it, from 1.
    pub number: u64,
    /// Without the space around them. Lines end with LF.
    pub cells: Vec<String>,
    /// By a person, or by a filter.
    pub is_hidden: bool,
    /// By column. Most cells have none.
    pub(super) details: BTreeMap<usize, Details>,
}

/// What a workbook says of a cell beside its text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Details {
    pub(super) is_date: bool,
    /// Whether it is a part of a cell in a row above.
    pub(super) is_merged: bool,
    pub(super) unclear: Option<Unclear>,
    /// If anything is struck out: the rest.
    pub(super) unstruck: Option<String>,
}

impl GridRow {
    /// Makes a row from cells and their columns, from 0. It ends with its last cell that is not blank.
    pub(super) fn new(
        path: &Path,
        number: u64,
        texts: impl Iterator<Item = (usize, impl AsRef<str>)>,
    ) -> Result<Self, ImportError> {
        let mut cells = Vec::new();
        for (column, text) in texts {
            let text = as_read(text.as_ref());
            if text.is_empty() {
                continue;
            }
            if column >= COLUMNS_MAX {
                return Err(malformed(path, number, format!("more than {COLUMNS_MAX} columns: delete some")));
            }
            cells.resize(cells.len().max(column + 1), String::new());
            if let Some(cell) = cells.get_mut(column) {
                *cell = text;
            }
        }
        Ok(Self { number, cells, ..Self::default() })
    }

    pub(super) fn of_workbook(path: &Path, row: &Row) -> Result<Self, ImportError> {
        let texts = Self::new(path, row.number, row.cells.iter().map(|(at, cell)| (*at, cell.shown())))?;
        let details = row.cells.iter().map(|(at, cell)| {
            let unstruck = cell.unstruck.as_deref().map(as_read);
            (*at, Details { is_date: cell.date.is_some(), is_merged: false, unclear: cell.unclear, unstruck })
        });
        let details = details.filter(|(_, details)| *details != Details::default()).collect();
        Ok(Self { is_hidden: row.is_hidden, details, ..texts })
    }

    /// A cell without its struck-out words.
    pub fn unstruck(&self, column: usize) -> &str {
        let rest = self.details.get(&column).and_then(|details| details.unstruck.as_ref());
        rest.or(self.cells.get(column)).map_or("", String::as_str)
    }

    /// Whether all of a cell's text is struck out.
    pub fn is_struck(&self, column: usize) -> bool {
        self.details.get(&column).is_some_and(|details| details.unstruck.as_deref() == Some(""))
    }

    /// The columns in which anything is struck out.
    pub(super) fn partly_struck(&self) -> impl Iterator<Item = usize> {
        self.details.iter().filter(|(_, details)| details.unstruck.is_some()).map(|(column, _)| *column)
    }

    /// Whether a cell is a part of one in a row above, whose value it has.
    pub fn is_merged(&self, column: usize) -> bool {
        self.details.get(&column).is_some_and(|details| details.is_merged)
    }

    /// Why the [text](Self::unstruck) of a cell cannot be used. `allows_dates` is about the column.
    pub fn unclear(&self, column: usize, allows_dates: bool) -> Option<Unclear> {
        let (text, details) = (self.unstruck(column), self.details.get(&column));
        let known = details.and_then(|it| it.unclear.or((it.is_date && !allows_dates).then_some(Unclear::Date)));
        known.or(is_formula_error(text).then_some(Unclear::FormulaError)).filter(|_| !text.is_empty())
    }

    /// The columns whose cells may say more than their texts.
    pub fn unread(&self) -> impl Iterator<Item = (usize, UnreadCause)> {
        self.details.iter().filter_map(|(column, details)| Some((*column, details.unclear?.unread()?)))
    }

    /// How likely it is the header: the number of known cells, then that of all. A hidden row counts only if no other is known.
    pub(super) fn score(&self, is_known: &dyn Fn(&str) -> bool) -> (usize, usize) {
        let cells = || self.cells.iter().filter(|cell| !cell.is_empty());
        let known = cells().filter(|cell| is_known(cell)).count();
        if self.is_hidden { (known.min(1), 0) } else { (known, cells().count()) }
    }
}

/// A cell's text in the form that it has whichever format it was saved in. Word breaks a line with a vertical tab.
pub(super) fn as_read(text: &str) -> String {
    let text = without_entities(text);
    let text = unescape_formula(normalise_pasted(&text));
    non_blank(&text).unwrap_or_default().replace("\r\n", "\n").replace(['\r', '\x0B', '\x0C'], "\n")
}

/// The part of a file that has the table.
#[derive(Default)]
pub(super) struct Part {
    pub(super) rows: Vec<GridRow>,
    /// The header's position in `rows`.
    pub(super) header_at: usize,
    pub(super) other_sheets: Vec<String>,
    pub(super) hidden_columns: BTreeSet<usize>,
    pub(super) is_from_1904: bool,
    bytes: usize,
}

impl Part {
    pub(super) fn with_header_at(header_at: usize) -> Self {
        Self { header_at, ..Self::default() }
    }

    pub(super) fn push(&mut self, path: &Path, row: GridRow) -> Result<(), ImportError> {
        let (number, bytes) = (row.number, row.cells.iter().map(String::len).sum());
        self.rows.push(row);
        self.count(path, number, bytes)
    }

    /// Counts more text, and checks the limits.
    pub(super) fn count(&mut self, path: &Path, row: u64, bytes: usize) -> Result<(), ImportError> {
        self.bytes += bytes;
        if self.rows.len() > ROWS_MAX || self.bytes > TEXT_MAX_BYTES {
            let problem = format!("more than {ROWS_MAX} rows or {} MiB of text: divide the file", TEXT_MAX_BYTES >> 20);
            return Err(malformed(path, row, problem));
        }
        Ok(())
    }
}

pub(super) const NO_TABLE: &str = "no table in it: expected a workbook (.xlsx, .xls or .ods) or CSV, with a header row";

pub(super) fn malformed(path: &Path, line: u64, problem: impl Into<String>) -> ImportError {
    ImportError::Malformed { file: path.to_owned(), line, record: None, problem: problem.into() }
}
