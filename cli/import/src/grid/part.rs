//! The rows that are read from a file, within limits, and the choice of their header.

use std::path::Path;

use crate::element::filled;
use crate::error::ImportError;
use crate::text::{received, unguarded, without_entities};

/// The header is within this many rows: people put titles above it.
pub(super) const HEADER_MAX_ROWS: usize = 20;
const ROWS_MAX: usize = 10_000;
const COLUMNS_MAX: usize = 256;
const TEXT_MAX_BYTES: usize = 128 * 1024 * 1024;

/// A row that is not blank.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GridRow {
    /// As a spreadsheet shows it, from 1.
    pub number: u64,
    /// Without the space around them. Lines end with LF.
    pub cells: Vec<String>,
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
        Ok(Self { number, cells })
    }

    /// How likely it is the header: the number of known cells, then that of all.
    pub(super) fn score(&self, is_known: &dyn Fn(&str) -> bool) -> (usize, usize) {
        let cells = || self.cells.iter().filter(|cell| !cell.is_empty());
        (cells().filter(|cell| is_known(cell)).count(), cells().count())
    }
}

/// A cell's text in the form that it has whichever format it was saved in.
pub(super) fn as_read(text: &str) -> String {
    let text = without_entities(text);
    let text = unguarded(received(&text));
    filled(&text).unwrap_or_default().replace("\r\n", "\n").replace('\r', "\n")
}

/// The part of a file that has the table.
#[derive(Default)]
pub(super) struct Part {
    pub(super) rows: Vec<GridRow>,
    /// The header's position in `rows`.
    pub(super) header_at: usize,
    pub(super) other_sheets: Vec<String>,
    pub(super) is_from_1904: bool,
    bytes: usize,
}

impl Part {
    pub(super) fn with_header_at(header_at: usize) -> Self {
        Self { header_at, ..Self::default() }
    }

    pub(super) fn push(&mut self, path: &Path, row: GridRow) -> Result<(), ImportError> {
        self.bytes += row.cells.iter().map(String::len).sum::<usize>();
        if self.rows.len() >= ROWS_MAX || self.bytes > TEXT_MAX_BYTES {
            let problem = format!("more than {ROWS_MAX} rows or {} MiB of text: divide the file", TEXT_MAX_BYTES >> 20);
            return Err(malformed(path, row.number, problem));
        }
        self.rows.push(row);
        Ok(())
    }
}

pub(super) const NO_TABLE: &str = "no table in it: expected a workbook (.xlsx, .xls or .ods) or CSV, with a header row";

pub(super) fn malformed(path: &Path, line: u64, problem: impl Into<String>) -> ImportError {
    ImportError::Malformed { file: path.to_owned(), line, record: None, problem: problem.into() }
}
