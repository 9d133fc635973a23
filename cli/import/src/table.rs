//! CSV with a header row. Each row becomes an [`Element`], which tracks the cells that were read. It has a child for
//! each cell that is not empty, named after the column.

use std::borrow::Cow;
use std::collections::HashMap;
use std::path::Path;

use comity_core::values::edtf::PartialDate;

use crate::dates;
use crate::element::{Element, non_blank};
use crate::error::ImportError;
use crate::input::Input;
use crate::layout::{ENDS, Layout, column_name};
use crate::rows::{Rows, UNCLOSED_QUOTE};
use crate::sink::Sink;
use crate::text::{record_number, whole_number};

/// A file that is read row by row.
pub(crate) struct Table<'a> {
    rows: Rows,
    layout: &'a Layout,
    above: Vec<Vec<String>>,
}

impl<'a> Table<'a> {
    /// Reads up to the first row after the header.
    pub(crate) fn open(input: Input, layout: &'a Layout) -> Result<Self, ImportError> {
        let rows = Rows::open(input, layout.separator).with_columns(layout.columns.len());
        let mut table = Self { rows, layout, above: Vec::new() };
        while table.above.len() < layout.rows_above && table.rows.advance()? {
            let cells = table.rows.texts().map(|(_, cell)| non_blank(&cell).unwrap_or_default().to_owned()).collect();
            table.above.push(cells);
        }
        table.above.pop();
        Ok(table)
    }

    pub(crate) fn file(&self) -> &Path {
        self.rows.file()
    }

    /// The rows above the header. They contain the date of the list.
    pub(crate) fn above(&self) -> &[Vec<String>] {
        &self.above
    }

    /// The date for a serial number in a workbook that counts from 1904.
    fn since_1904(&self, text: &str) -> Option<PartialDate> {
        let is_day = self.layout.is_from_1904 && dates::is_serial(text);
        dates::of_serial(text.parse().ok().filter(|_| is_day)?, true)
    }

    /// The next row that is not blank, or `None` at the end. Rows with more cells than the header or with an unclosed quote are left out,
    /// because their cells cannot be assigned to columns.
    pub(crate) fn next_row(&mut self, sink: &mut Sink<'_>) -> Result<Option<Element>, ImportError> {
        while self.rows.advance()? {
            self.rows
                .take_unclosed()
                .into_iter()
                .for_each(|line| sink.leave_out(line, None, UNCLOSED_QUOTE.to_owned()));
            let line = self.rows.line();
            let mut row = Element::new("row", line);
            let mut beyond = false;
            for (at, cell) in self.rows.texts() {
                let Some(text) = non_blank(&cell).filter(|text| !ENDS.contains(text)) else { continue };
                let Some(column) = self.layout.columns.get(at) else {
                    beyond = true;
                    continue;
                };
                if self.layout.left_out.contains(&at) {
                    sink.leave_out_cell(&column_name(column, at));
                    continue;
                }
                let mut child = Element::new(&column_name(column, at), line);
                // Spreadsheets show the number of a day, and a year, as `22,660` and `1,961`.
                let order = self.layout.dates.get(&at);
                let text = if order.is_some() { record_number(text) } else { Cow::Borrowed(text) };
                let is_birth = self.layout.births.contains(&column.as_str());
                let read = if is_birth { dates::parse_saved_birth_date } else { dates::parse_saved_listing_date };
                let day = order.and_then(|order| self.since_1904(&text).or_else(|| read(&text, *order)));
                match day {
                    Some(day) => child.push_text(day.to_string()),
                    None => child.push_text(whole_number(&text)),
                }
                row.push_child(child);
            }
            if row.all_children().next().is_none() {
                continue;
            }
            let (expected, found) = (self.layout.columns.len(), self.rows.columns());
            if beyond {
                let problem =
                    format!("{found} cells under {expected} columns: a quote is missing, or one too many is there");
                sink.leave_out(line, None, problem);
                continue;
            }
            if self.layout.cut_at == Some(line) {
                let problem = format!(
                    "expected {expected} columns as in the header, found {found}: the file is cut short, or a quote is missing; download it again"
                );
                return Err(self.rows.malformed(problem));
            }
            if found < expected && self.rows.is_misquoted() {
                sink.leave_out(line, None, UNCLOSED_QUOTE.to_owned());
                continue;
            }
            return Ok(Some(row));
        }
        Ok(None)
    }
}

/// Groups the rows of each record, which may be anywhere in a file. They are kept in memory, up to a limit.
#[derive(Default)]
pub(crate) struct Groups {
    groups: Vec<(String, Vec<Element>)>,
    places: HashMap<String, usize>,
    held_bytes: usize,
}

impl Groups {
    /// Several times the size of the largest such list.
    const MAX_BYTES: usize = 192 * 1024 * 1024;

    /// Adds a row to the group with this id.
    ///
    /// # Errors
    /// The rows need too much memory.
    pub(crate) fn push(&mut self, id: &str, row: Element) -> Result<(), String> {
        self.held_bytes += row.held_bytes();
        if self.held_bytes > Self::MAX_BYTES {
            return Err(format!("rows of more than {} MiB: no such list has as many", Self::MAX_BYTES / 1024 / 1024));
        }
        match self.places.get(id).and_then(|at| self.groups.get_mut(*at)) {
            Some((_, rows)) => rows.push(row),
            None => {
                self.places.insert(id.to_owned(), self.groups.len());
                self.groups.push((id.to_owned(), vec![row]));
            }
        }
        Ok(())
    }

    /// Each id with its rows, in the order of first appearance.
    pub(crate) fn into_groups(self) -> impl Iterator<Item = (String, Vec<Element>)> {
        self.groups.into_iter()
    }
}

#[cfg(test)]
mod tests;
