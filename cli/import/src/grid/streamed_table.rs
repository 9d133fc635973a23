//! The rows of CSV of any length, each with what is wrong with its shape.

use super::of_table::next_row;
use super::part::GridRow;
use crate::error::ImportError;
use crate::rows::{Rows, UNCLOSED_QUOTE};

/// How the cells of a row fit the columns of its header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// It has a cell for each column.
    Whole,
    /// It has fewer cells. Some programs leave out the empty ones at the end.
    Short,
    /// A quote is missing, so that its cells cannot be assigned to columns.
    Broken,
    /// A quote is not closed. Its only cell is its whole line, if it has one.
    Lost,
}

/// CSV that is read row by row.
pub(super) struct StreamedTable {
    rows: Rows,
    number: u64,
    /// The number of columns of the current header, or 0 before the first header.
    columns: usize,
    /// The number of columns of the current header, without the empty cells at its end.
    named_columns: usize,
    /// The fewest cells that a row had so far, and at least `columns`. Some programs end each row with a separator.
    separated: usize,
}

impl StreamedTable {
    pub(super) fn new(rows: Rows) -> Self {
        Self { rows, number: 0, columns: 0, named_columns: 0, separated: usize::MAX }
    }

    /// The next row that is not blank. `lost` gets each row before it that cannot be divided into cells.
    pub(super) fn next(&mut self, mut lost: impl FnMut(GridRow)) -> Result<Option<GridRow>, ImportError> {
        let row = next_row(&mut self.rows, &mut self.number)?;
        let between_dittos = if row.is_some() { self.rows.lines_between_dittos() } else { 0 };
        let lines = self.rows.take_unclosed_lines().into_iter().map(|(_, line)| line);
        for line in lines.chain(std::iter::repeat_n(String::new(), between_dittos)) {
            lost(GridRow::new(self.rows.file(), self.number, std::iter::once((0, line)))?);
            self.number += 1;
        }
        // An unclosed quote has joined the row with those below it, which would be lost.
        let has_lines = || self.rows.cells().any(|cell| cell.trim_ascii_end().contains(&b'\n'));
        if row.is_some() && has_lines() && self.rows.is_misquoted() {
            return Err(self.rows.malformed(UNCLOSED_QUOTE.to_owned()));
        }
        Ok(row.map(|row| GridRow { number: self.number, ..row }))
    }

    /// Takes the row that was read last as the header of those below it.
    pub(super) fn begin_table(&mut self, header: &GridRow) {
        (self.columns, self.named_columns, self.separated) = (self.rows.columns(), header.cells.len(), usize::MAX);
        self.rows.set_columns(self.columns);
    }

    /// Reads all rows as one table with this number of columns.
    pub(super) fn begin_without_header(&mut self, columns: usize) {
        self.columns = columns;
        self.rows.set_columns(columns);
    }

    /// Fits the row that was read last to its header.
    pub(super) fn fit(&mut self, row: &mut GridRow) -> Shape {
        // In a file with one column, nobody quotes a comma.
        if self.columns == 1 {
            row.cells = vec![row.cells.join(", ")];
        }
        let found = self.rows.columns();
        self.separated = self.separated.min(found.max(self.columns));
        let is_broken = row.cells.len() > self.columns
            || found > self.separated
            || (found < self.columns && self.rows.is_misquoted())
            || self.rows.lines_between_dittos() > 0
            || self.rows.has_swallowed_rows();
        match self.columns {
            2.. if is_broken => Shape::Broken,
            2.. if found < self.named_columns => Shape::Short,
            _ => Shape::Whole,
        }
    }
}
