//! The rows of a spreadsheet, one after the other. One wrong row does not stop the rest.

use std::collections::VecDeque;
use std::path::Path;

use super::of_table::{next_row, open};
use super::part::{GridRow, Part};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::Progress;
use crate::rows::{Rows, UNCLOSED_QUOTE};

const SAMPLE_ROWS: usize = 1_000;

/// A row below the header that is not blank.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamedRow {
    /// It ends with its last cell that is not blank.
    pub row: GridRow,
    /// Whether a quote is missing, so that its cells cannot be assigned to columns.
    pub is_broken: bool,
}

/// See [`Grid::stream`](super::Grid::stream).
pub struct RowStream {
    ready: VecDeque<StreamedRow>,
    /// The rest of a CSV file.
    rest: Option<Rows>,
    columns: usize,
    /// The fewest cells that a row had so far, and at least `columns`. Some programs end each row with a separator.
    separated: usize,
    number: u64,
}

impl RowStream {
    pub(super) fn of_rows(rows: Vec<GridRow>) -> Self {
        let ready = rows.into_iter().map(|row| StreamedRow { row, is_broken: false }).collect();
        Self { ready, rest: None, columns: 0, separated: 0, number: 0 }
    }

    /// With the beginning of the file.
    pub(super) fn of_table(
        path: &Path,
        hints: &Hints,
        is_known: &dyn Fn(&str) -> bool,
        progress: &Progress,
    ) -> Result<(Part, Self), ImportError> {
        let (mut rows, header_at, columns) = open(path, hints, is_known, progress)?;
        let (mut sample, mut number) = (Part::with_header_at(header_at), 0);
        while sample.rows.len() <= header_at
            && let Some(row) = next_row(&mut rows, &mut number)?
        {
            check_lines(&rows)?;
            sample.push(path, row)?;
        }
        let mut stream = Self {
            ready: VecDeque::new(),
            rest: Some(rows.with_columns(columns)),
            columns,
            separated: usize::MAX,
            number,
        };
        while stream.ready.len() < SAMPLE_ROWS && stream.rest.is_some() {
            stream.read()?;
        }
        stream.ready.iter().filter(|it| !it.is_broken).try_for_each(|it| sample.push(path, it.row.clone()))?;
        Ok((sample, stream))
    }

    fn read(&mut self) -> Result<(), ImportError> {
        let Some(mut rows) = self.rest.take() else { return Ok(()) };
        let row = next_row(&mut rows, &mut self.number)?;
        for _ in rows.take_unclosed() {
            self.ready
                .push_back(StreamedRow { row: GridRow { number: self.number, ..GridRow::default() }, is_broken: true });
            self.number += 1;
        }
        let Some(GridRow { mut cells, .. }) = row else { return Ok(()) };
        check_lines(&rows)?;
        // In a file with one column, nobody quotes a comma.
        if self.columns == 1 {
            cells = vec![cells.join(", ")];
        }
        self.separated = self.separated.min(rows.columns().max(self.columns));
        let is_broken = self.columns > 1
            && (cells.len() > self.columns
                || rows.columns() > self.separated
                || (rows.columns() < self.columns && rows.is_misquoted()));
        self.ready
            .push_back(StreamedRow { row: GridRow { number: self.number, cells, ..GridRow::default() }, is_broken });
        self.rest = Some(rows);
        Ok(())
    }
}

/// Fails if an unclosed quote has joined the present row with those below it, which would be lost.
fn check_lines(rows: &Rows) -> Result<(), ImportError> {
    let has_lines = rows.cells().any(|cell| cell.trim_ascii_end().contains(&b'\n'));
    if has_lines && rows.is_misquoted() { Err(rows.malformed(UNCLOSED_QUOTE.to_owned())) } else { Ok(()) }
}

impl Iterator for RowStream {
    type Item = Result<StreamedRow, ImportError>;

    fn next(&mut self) -> Option<Self::Item> {
        let read = if self.ready.is_empty() { self.read() } else { Ok(()) };
        read.map(|()| self.ready.pop_front()).transpose()
    }
}
