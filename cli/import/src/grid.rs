//! A spreadsheet that people keep: a workbook or CSV, with any columns and any titles above them.

mod areas;
mod converted;
mod of_table;
mod of_workbook;
mod part;
pub(crate) mod stream;
mod streamed_table;

use std::collections::BTreeSet;
use std::path::Path;

use comity_core::values::edtf::DateRange;

pub use self::converted::{is_converted, is_formula_error, looks_like_date};
pub use self::part::GridRow;
use self::part::Part;
use crate::dates::{self, DayOrder, DayOrderClues};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::text::whole_number;
use crate::workbook::{self, TakenOut, UnreadCause};

/// The cells of one sheet, as they are shown. It also has those that are hidden or struck out.
#[derive(Debug, Clone, Default)]
pub struct Grid {
    /// The rows above the header.
    pub above: Vec<Vec<String>>,
    /// Empty for a column that has cells and no header.
    pub header: Vec<String>,
    /// The columns whose header is not read.
    pub unread_headers: Vec<(usize, UnreadCause)>,
    /// The rows below the header that are not blank, each as wide as the header.
    pub rows: Vec<GridRow>,
    /// The names of the sheets that have rows and were not read, for people: `2023 (hidden)`.
    pub other_sheets: Vec<String>,
    hidden_columns: BTreeSet<usize>,
    /// Those whose header is struck out.
    struck_columns: BTreeSet<usize>,
    /// For a note to the user.
    pub taken_out: TakenOut,
    is_from_1904: bool,
}

impl Grid {
    /// Reads XLSX, XLS, ODS or CSV. The header is the one among the first rows of any visible sheet that has most cells for which `is_known` is
    /// true, and otherwise the widest.
    ///
    /// # Errors
    /// The file cannot be read, is empty or too large, or has a row whose cells cannot be assigned to columns.
    pub fn read(path: &Path, hints: &Hints, is_known: &dyn Fn(&str) -> bool) -> Result<Self, ImportError> {
        Self::read_sheet(path, None, hints, is_known)
    }

    /// Like [`Self::read`], for the sheet with this name.
    ///
    /// # Errors
    /// Those of [`Self::read`], or there is no such sheet.
    pub fn read_sheet(
        path: &Path,
        sheet: Option<&str>,
        hints: &Hints,
        is_known: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ImportError> {
        let part = if workbook::looks_like(Input::open(path, hints.encoding, &Progress::default())?.peek()?) {
            of_workbook::read(path, sheet, is_known)?
        } else {
            of_table::read(path, hints, is_known)?
        };
        Ok(Self::of(part))
    }

    fn of(mut part: Part) -> Self {
        let mut above = std::mem::take(&mut part.rows);
        let mut rows = above.split_off(above.len().min(part.header_at + 1));
        let (header, mut taken_out) = (above.pop().unwrap_or_default(), TakenOut::default());
        for row in std::iter::once(&header).chain(&rows) {
            taken_out.add_row(row.number, row.is_hidden && row.number != header.number, row.partly_struck());
        }
        let struck_columns = header.partly_struck().filter(|column| header.is_struck(*column)).collect();
        let unread_headers = header.unread().collect();
        let (mut header, Part { other_sheets, hidden_columns, is_from_1904, .. }) = (header.cells, part);
        let width = rows.iter().map(|row| row.cells.len()).fold(header.len(), usize::max);
        header.resize(width, String::new());
        rows.iter_mut().for_each(|row| row.cells.resize(width, String::new()));
        let above = above.into_iter().map(|row| row.cells).collect();
        hidden_columns.range(..width).for_each(|column| taken_out.add_hidden_column(*column));
        Self {
            above,
            header,
            unread_headers,
            rows,
            other_sheets,
            hidden_columns,
            struck_columns,
            taken_out,
            is_from_1904,
        }
    }

    /// Whether a column is neither hidden, nor has a header that is struck out.
    pub fn shows(&self, column: usize) -> bool {
        !self.hidden_columns.contains(&column) && !self.struck_columns.contains(&column)
    }

    /// What a cell with this text is read as. Reading normalises spaces, accents and line ends.
    pub fn as_read(text: &str) -> String {
        part::as_read(text)
    }

    /// Which number of `07/02/1961` is the day in a column, from 0. `None` if neither the hints nor the file show it.
    pub fn day_order(&self, column: usize, hints: &Hints) -> Option<DayOrder> {
        hints.day_order.or_else(|| {
            let mut whole = DayOrderClues::default();
            let cells = self.rows.iter().flat_map(|row| &row.cells);
            cells.filter(|cell| DayOrderClues::is_any(cell)).for_each(|cell| whole.add(cell));
            self.evidence(column).order(&whole, None).ok()
        })
    }

    pub(crate) fn evidence(&self, column: usize) -> DayOrderClues {
        let mut evidence = DayOrderClues::default();
        let cells = self.rows.iter().filter_map(|row| row.cells.get(column));
        cells.flat_map(|cell| cell.split([';', '\n'])).for_each(|date| evidence.add(date));
        evidence
    }

    /// Reads a date of birth as people type it or spreadsheets save it. `None` if it is not a date, or is ambiguous.
    pub fn date(&self, text: &str, order: Option<DayOrder>) -> Option<DateRange> {
        let text = whole_number(text.trim());
        if let Some(days) = text.parse().ok().filter(|days| *days > 0 && dates::is_serial(text)) {
            return dates::of_serial(days, self.is_from_1904).map(DateRange::single);
        }
        let saved = || match order {
            Some(order) => dates::parse_saved_birth_date(text, order),
            None => dates::in_any_order(text, dates::parse_saved_birth_date),
        };
        dates::typed_date(text).or_else(|| saved().map(DateRange::single))
    }
}
