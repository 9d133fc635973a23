//! Says which column of a spreadsheet contains which field.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::field::{ColumnField, Field};
use super::problem::SpreadsheetError;
use crate::grid::Grid;
use crate::text::{decode, title};
use crate::workbook::letters;

/// The largest file of a map.
pub const MAP_MAX_BYTES: u64 = 1024 * 1024;

/// Why a file is no map.
#[derive(Debug, thiserror::Error)]
#[error("not a map of columns: {0}")]
pub struct InvalidMap(String);

/// Reads the file of a map, which is TOML.
///
/// # Errors
/// It is too large or no text, or a line is wrong.
pub fn parse_map<Map: DeserializeOwned>(bytes: &[u8]) -> Result<Map, InvalidMap> {
    if bytes.len() as u64 > MAP_MAX_BYTES {
        return Err(InvalidMap(format!("more than {MAP_MAX_BYTES} bytes")));
    }
    let text = decode(bytes).map_err(|error| InvalidMap(error.to_string()))?;
    toml::from_str(&text).map_err(|error| {
        let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
        InvalidMap(format!("line {}: {}", before.matches('\n').count() + 1, error.message()))
    })
}

/// Fields by the headers of their columns. A column without a header is called `column F`. The default recognises the usual headers.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "BTreeMap<String, F>")]
pub struct ColumnMap<F = Field>(Option<BTreeMap<String, (String, F)>>);

impl<F> Default for ColumnMap<F> {
    fn default() -> Self {
        Self(None)
    }
}

impl<F> From<BTreeMap<String, F>> for ColumnMap<F> {
    fn from(fields: BTreeMap<String, F>) -> Self {
        Self(Some(fields.into_iter().map(|(header, field)| (comparable(&header), (header, field))).collect()))
    }
}

impl<F: ColumnField> ColumnMap<F> {
    /// The field of the column with this header.
    pub fn field(&self, header: &str) -> Option<F> {
        match &self.0 {
            Some(fields) => fields.get(&comparable(header)).map(|(_, field)| *field),
            None => F::of_header(header),
        }
    }

    /// The field of each line, with whether the line has a header, and not a place such as `column F`.
    pub fn lines(&self) -> impl Iterator<Item = (F, bool)> {
        self.0.iter().flatten().map(|(key, (_, field))| (*field, !is_place(key)))
    }

    /// The columns that have a header or a cell.
    ///
    /// # Errors
    /// The map reads a column that the file lacks.
    pub fn columns(&self, grid: &Grid) -> Result<Vec<Column<F>>, SpreadsheetError> {
        let columns = self.present_columns(grid);
        let missing = self.missing(|key| columns.iter().any(|column| comparable(&column.header) == key));
        if missing.is_empty() { Ok(columns) } else { Err(SpreadsheetError::MissingColumns(missing)) }
    }

    /// Like [`Self::columns`], for a table that need not have all columns of the map.
    pub fn present_columns(&self, grid: &Grid) -> Vec<Column<F>> {
        let is_filled = |at: usize| grid.rows.iter().any(|row| row.cells.get(at).is_some_and(|cell| !cell.is_empty()));
        let column = |(at, header): (usize, &String)| {
            let header = if header.is_empty() { format!("column {}", letters(at)) } else { title(header) };
            Column { at, field: self.field(&header), header }
        };
        let headers = grid.header.iter().enumerate();
        headers.filter(|(at, header)| !header.is_empty() || is_filled(*at)).map(column).collect()
    }

    /// Checks that each column of the map is in one of several tables. It reads only as many as it needs.
    ///
    /// # Errors
    /// The map reads a column that all of them lack.
    pub fn check(&self, mut tables: impl Iterator<Item = Grid>) -> Result<(), SpreadsheetError> {
        let mut present = BTreeSet::new();
        loop {
            let missing = self.missing(|key| present.contains(key));
            if missing.is_empty() {
                return Ok(());
            }
            let columns = self.present_columns(&tables.next().ok_or(SpreadsheetError::MissingColumns(missing))?);
            present.extend(columns.iter().map(|column| comparable(&column.header)));
        }
    }

    fn missing(&self, is_present: impl Fn(&str) -> bool) -> Vec<String> {
        let mapped = self.0.iter().flatten().filter(|(_, (_, field))| *field != F::IGNORE);
        mapped.filter(|(key, _)| !is_present(key)).map(|(_, (header, _))| title(header)).collect()
    }
}

/// A column of a spreadsheet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column<F = Field> {
    /// The column's position, counted from 0.
    pub at: usize,
    /// The column's header, joined into one line.
    pub header: String,
    /// `None` if it is not mapped.
    pub field: Option<F>,
}

impl<F> fmt::Display for Column<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = format!("column {}", letters(self.at));
        if self.header == place { f.write_str(&place) } else { write!(f, "{place} ({})", self.header) }
    }
}

/// Whether a [`comparable`] header is that of a column without one.
fn is_place(key: &str) -> bool {
    let is_column = |letters: &str| letters.len() <= 3 && letters.bytes().all(|letter| letter.is_ascii_lowercase());
    key.strip_prefix("column ").is_some_and(is_column)
}

fn comparable(header: &str) -> String {
    title(header).to_lowercase()
}
