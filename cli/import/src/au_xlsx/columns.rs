//! The columns of Australia's list, by their names.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::hints::Hints;
use crate::layout;
use crate::sink::Sink;
use crate::workbook::{Cell, Row};

pub(super) struct Columns {
    /// Known columns have the format's spelling.
    names: BTreeMap<usize, String>,
    /// The positions of the columns that are read. `None` if all are read.
    official: Option<BTreeSet<usize>>,
}

impl Columns {
    pub(super) fn of(header: &Row, known: &[&str], hints: &Hints) -> Result<Self, String> {
        let name = |cell: &Cell| {
            let text = cell.text();
            known.iter().copied().find(|known| layout::is_column(known, text)).unwrap_or(text).to_owned()
        };
        let names: BTreeMap<usize, String> = header.cells.iter().map(|(at, cell)| (*at, name(cell))).collect();
        let all = names.iter().map(|(at, name)| (*at, name.as_str()));
        let left_out = layout::left_out_among(all, |name| known.contains(&name), hints)?;
        // A column without a header is not among the names.
        let official = names.keys().copied().filter(|at| !left_out.contains(at));
        Ok(Self { official: hints.only_official_columns.then(|| official.collect()), names })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.names.values().any(|own| own == name)
    }

    pub(super) fn name(&self, at: usize) -> Cow<'_, str> {
        layout::column_name(self.names.get(&at).map_or("", String::as_str), at)
    }

    /// Removes the cells that are not to be read, and counts them.
    pub(super) fn leave_out_foreign(&self, row: &mut Row, sink: &mut Sink<'_>) {
        let Some(official) = &self.official else { return };
        for (at, _) in row.cells.extract_if(.., |(at, _)| !official.contains(at)) {
            sink.leave_out_cell(&self.name(at));
        }
    }

    pub(super) fn cell<'a>(&self, row: &'a Row, name: &str) -> Option<&'a Cell> {
        row.cells.iter().find(|(at, _)| self.names.get(at).is_some_and(|own| own == name)).map(|(_, cell)| cell)
    }

    pub(super) fn text<'a>(&self, row: &'a Row, name: &str) -> Option<&'a str> {
        self.cell(row, name).map(Cell::text)
    }
}
