//! A sheet that somebody saved as a table.

use super::cells::Cell;
use super::sheet::{Row, Rows, SheetName};
use crate::error::ImportError;
use crate::input::Input;
use crate::layout::Layout;

/// The rows of a table.
pub(super) struct Table(crate::rows::Rows);

impl Table {
    /// Opens a table; its header is read next.
    pub(super) fn open(input: Input, layout: &Layout) -> Result<Self, ImportError> {
        let mut rows = crate::rows::Rows::open(input, layout.separator).with_columns(layout.columns.len());
        for _ in 1..layout.rows_above {
            rows.advance()?;
        }
        Ok(Self(rows))
    }
}

impl Rows for Table {
    fn next_sheet(&mut self) -> Result<Option<SheetName>, ImportError> {
        Ok(None)
    }

    fn take_unclosed(&mut self) -> Vec<u64> {
        self.0.take_unclosed()
    }

    fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        while self.0.advance()? {
            let cells: Vec<(usize, Cell)> =
                self.0.texts().filter_map(|(at, cell)| Some((at, Cell::of_text(&cell)?))).collect();
            if !cells.is_empty() {
                return Ok(Some(Row { number: self.0.line(), cells, is_hidden: false }));
            }
        }
        Ok(None)
    }
}
