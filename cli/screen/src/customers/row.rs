//! One row of a file, and the customer that it gives.

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_import::{Grid, GridRow, Shape};
use comity_names::Customer;

use super::table::{RowReading, Table};
use super::{doubts, further, looks};
use crate::answer::UncheckedReason;
use crate::cell::{CellTextStatus, ColumnName, FurtherCell, RowCell, RowKind};
use crate::customer_field::CustomerField as Field;
use crate::party::ScreenedParty;

/// A customer, and where it came from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CustomerRow {
    /// The bank's own number, from a declared column.
    pub id: Option<String>,
    /// A number from an undeclared column, which the answer has as its `id`. It identifies nobody.
    pub reference: Option<String>,
    /// Its sheet, and whether that is not the first one with customers.
    pub sheet: Option<(Arc<str>, bool)>,
    /// As a spreadsheet shows it.
    pub row: Option<u64>,
    /// The first one gives the row its name.
    pub parties: Vec<ScreenedParty>,
    /// What is searched beside the parties.
    pub cells: Vec<FurtherCell>,
    /// What the row says beside its id and its parties, unless a map says that it varies.
    pub rest: Vec<RowCell>,
    /// Whether it is a customer at all.
    pub kind: RowKind,
    /// The fields with a value that was left out.
    pub unread: Vec<Field>,
    /// The first such value of each field, where it is known.
    pub first_unread: BTreeMap<Field, String>,
    /// Why its cells may be in the wrong columns.
    pub doubt: Option<UncheckedReason>,
}

impl From<Customer> for CustomerRow {
    fn from(customer: Customer) -> Self {
        Self { parties: vec![ScreenedParty { customer, ..ScreenedParty::default() }], ..Self::default() }
    }
}

impl CustomerRow {
    /// The columns of its further cells that look like whole names.
    pub(crate) fn columns_with_names(&self) -> impl Iterator<Item = &ColumnName> {
        let single = self.cells.iter().filter(|cell| cell.reading != CellTextStatus::Neighbours);
        let names = single.filter(|cell| self.kind == RowKind::Customer && looks::is_full_name(&cell.text));
        names.map(|cell| &*cell.column).filter(|column| !looks::is_other_header(&column.header))
    }

    /// Whether a row that is no customer looks like one, and not like a title.
    pub(crate) fn may_name_somebody(&self) -> bool {
        match self.cells.as_slice() {
            _ if self.kind != RowKind::Other => false,
            [first, ..] if looks::is_remark(&first.text) => false,
            [heading] if self.row == Some(1) => looks::is_full_name(&heading.text),
            cells => cells.iter().any(|cell| looks::may_be_name(&cell.text)),
        }
    }
}

/// A row of a file. Reading it takes time, so any thread can.
#[derive(Debug)]
pub struct FileRow {
    pub(super) table: Arc<Table>,
    pub(super) sheet: Option<(Arc<str>, bool)>,
    pub(super) row: GridRow,
    pub(super) kind: RowKind,
    pub(super) shape: Shape,
    /// Their number in the sample of its table.
    pub(super) short_rows: usize,
    pub(super) is_doubtful: bool,
}

impl FileRow {
    /// Reads its parties and its further cells.
    pub fn customer(&self) -> CustomerRow {
        let Self { table, row, kind, .. } = self;
        let place = CustomerRow { sheet: self.sheet.clone(), row: Some(row.number), kind: *kind, ..Default::default() };
        match kind {
            RowKind::SheetName => {
                let cells =
                    row.cells.iter().map(|name| FurtherCell::new(name.clone(), Arc::default(), CellTextStatus::Text));
                CustomerRow { id: Some("sheet".to_owned()), row: None, cells: cells.collect(), ..place }
            }
            RowKind::Header => {
                let Grid { header, unread_headers, .. } = &table.sample;
                let mut cells = further::headers(&table.layout);
                cells.extend(further::unread(&table.layout, header, unread_headers.iter().copied()));
                CustomerRow { id: Some("header".to_owned()), row: None, cells, ..place }
            }
            RowKind::Other => self.with_reading(table, RowReading::new(table, row), place),
            RowKind::Customer if self.shape == Shape::Lost => {
                let no_table = Table::default();
                let whole_line = self.with_reading(&no_table, RowReading::new(&no_table, row), place);
                let parties = RowReading::new(table, &GridRow::default()).with_parties().parties;
                CustomerRow { parties, doubt: Some(UncheckedReason::BrokenRow), ..whole_line }
            }
            RowKind::Customer => {
                let mut reading = RowReading::new(table, row).with_parties();
                let doubt = self.doubt();
                if doubt.is_some() {
                    // The account's column may have something else in this row.
                    reading.parties.iter_mut().for_each(|party| party.accounts.clear());
                }
                CustomerRow { doubt, ..self.with_reading(table, reading, place) }
            }
        }
    }

    fn with_reading(&self, table: &Table, reading: RowReading<'_>, place: CustomerRow) -> CustomerRow {
        let mut cells = further::cells(&table.layout, &self.row.cells, &reading);
        cells.extend(further::unread(&table.layout, &self.row.cells, self.row.unread()));
        let rest = reading.further_cells();
        let RowReading { id, reference, parties, unread, first_unread, .. } = reading;
        CustomerRow { id, reference, parties, cells, rest, unread, first_unread, ..place }
    }

    fn doubt(&self) -> Option<UncheckedReason> {
        if self.shape == Shape::Broken {
            return Some(UncheckedReason::BrokenRow);
        }
        let is_doubtful =
            self.is_doubtful || doubts::is_doubtful(&self.table.layout, &self.row, self.shape, self.short_rows);
        is_doubtful.then_some(UncheckedReason::DoubtfulRow)
    }
}
