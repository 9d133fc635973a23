//! Sheets and rows, for all workbook formats.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::Path;

use comity_core::values::edtf::PartialDate;

use super::cells::Cell;
use crate::error::ImportError;

pub(super) const SHEETS_MAX: usize = 1_000;
/// No list has this many columns.
pub(super) const COLUMNS_MAX: usize = 1_000;
const AREAS_MAX: usize = 200_000;

pub(super) const HAS_PASSWORD: &str = "the workbook has a password: save it without one";
pub(super) const TOO_MANY_SHEETS: &str = "more than 1,000 sheets: divide the workbook";
pub(super) const TOO_MUCH_TEXT: &str = "more text than any list has in a workbook";
pub(crate) const TOO_MANY_AREAS: &str = "more merged cells or conditional formats than any list has: remove them";

/// A workbook that is read sheet by sheet, and each row by row.
pub(crate) trait Rows {
    /// Goes to the next sheet. `None` at the end.
    fn next_sheet(&mut self) -> Result<Option<SheetName>, ImportError>;

    /// The next row of the sheet that is not empty. `None` at its end.
    fn next_row(&mut self) -> Result<Option<Row>, ImportError>;

    /// Passes over the remaining sheets, because damage to the sheet that was read may show only after them.
    fn read_to_end(&mut self) -> Result<(), ImportError> {
        while self.next_sheet()?.is_some() {}
        Ok(())
    }

    /// Call it at the end of the sheet: files have most of this after the rows.
    fn take_areas(&mut self) -> Areas {
        Areas::default()
    }

    /// For a table, the lines that were skipped because of an unclosed quote.
    fn take_unclosed(&mut self) -> Vec<u64> {
        Vec::new()
    }

    /// Whether days are counted from 1904, as old Macintosh versions did.
    fn is_from_1904(&self) -> bool {
        false
    }

    /// The day on which it was last saved, if it records that.
    fn saved_on(&self) -> Option<PartialDate> {
        None
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct SheetName {
    pub(crate) name: String,
    pub(crate) is_hidden: bool,
}

/// A row: its number from 1, and its cells that are not empty, each with its column from 0.
#[derive(Debug, Clone)]
pub(crate) struct Row {
    pub(crate) number: u64,
    pub(crate) cells: Vec<(usize, Cell)>,
    /// By a person, or by a filter.
    pub(crate) is_hidden: bool,
}

/// What applies to several cells of a sheet.
#[derive(Debug, Default)]
pub(crate) struct Areas {
    pub(crate) hidden_columns: BTreeSet<usize>,
    pub(crate) merged: Vec<Area>,
    /// Those with a conditional format that strikes out.
    pub(crate) maybe_struck: Vec<Area>,
}

/// Numbered like those of a [`Row`].
#[derive(Debug)]
pub(crate) struct Area {
    pub(crate) rows: RangeInclusive<u64>,
    pub(crate) columns: RangeInclusive<usize>,
}

impl Row {
    /// Sorts the cells by their columns.
    ///
    /// # Errors
    /// Two different cells have one place, so that programs show either of them.
    pub(super) fn new(
        path: &Path,
        number: u64,
        mut cells: Vec<(usize, Cell)>,
        is_hidden: bool,
    ) -> Result<Self, ImportError> {
        cells.sort_by_key(|(column, _)| *column);
        cells.dedup_by(|(column, cell), (before, earlier)| column == before && cell.text() == earlier.text());
        if let Some([(column, _), _]) = cells.array_windows().find(|[left, right]| left.0 == right.0) {
            return Err(damaged(path, number, &format!("it has two cells {}{number}", letters(*column))));
        }
        Ok(Self { number, cells, is_hidden })
    }
}

impl SheetName {
    /// Whether a user means this sheet.
    pub(crate) fn is(&self, typed: &str) -> bool {
        typed.trim().to_lowercase() == self.name.trim().to_lowercase()
    }
}

impl Areas {
    /// Files list their columns in order, so each is added once, whatever the ranges are.
    pub(super) fn hide(&mut self, first: usize, last: usize) {
        let first = if self.hidden_columns.contains(&first) {
            self.hidden_columns.last().map_or(0, |it| it + 1)
        } else {
            first
        };
        self.hidden_columns.extend(first..=last.min(COLUMNS_MAX));
    }

    pub(super) fn check(&self, path: &Path, row: u64) -> Result<(), ImportError> {
        let is_within = self.merged.len() + self.maybe_struck.len() <= AREAS_MAX;
        if is_within { Ok(()) } else { Err(malformed(path, row, TOO_MANY_AREAS)) }
    }
}

/// `A` for column 0, `AA` for 26.
pub fn letters(at: usize) -> String {
    let before = (at / 26).checked_sub(1).map(letters).unwrap_or_default();
    before.chars().chain(('A'..='Z').nth(at % 26)).collect()
}

/// The error for a cell or a sheet that cannot be placed.
pub(super) fn damaged(path: &Path, row: u64, cause: &str) -> ImportError {
    malformed(
        path,
        row,
        &format!("the workbook cannot be read whole, because {cause}: export it again, or save it as CSV"),
    )
}

pub(super) fn malformed(path: &Path, row: u64, problem: &str) -> ImportError {
    ImportError::Malformed { file: path.to_owned(), line: row, record: None, problem: problem.to_owned() }
}
