//! Reads the customers in all sheets and tables of CSV or a workbook, and notes what it leaves out.

mod doubts;
mod headers;
mod looks;
mod parties;
mod table;
mod unread;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use comity_import::spreadsheet::{Column, ColumnMap, SpreadsheetError};
use comity_import::{Grid, GridRow, Hints, ImportError, Progress, Shape, Streamed, StreamedRow, Tables};
use comity_names::Customer;

use self::headers::CustomerHeaders;
use self::table::Table;
use self::unread::{UnreadColumns, UnreadRows};
use crate::answer::Unchecked;
use crate::customer_field::CustomerField as Field;
use crate::left_out::{FilePart, LeftOut};
use crate::party::{Party, PartyField};

/// The most notes about one file.
const NOTES_MAX: usize = 100;

/// Why a file has no customers.
#[derive(Debug, thiserror::Error)]
pub enum CustomersError {
    /// The file cannot be read. The error names it.
    #[error(transparent)]
    Read(#[from] ImportError),
    /// The columns or the rows are missing.
    #[error(transparent)]
    Table(#[from] SpreadsheetError),
    /// The column of the names has numbers, dates, e-mail addresses or nothing.
    #[error("{0} holds no names")]
    NotNames(Column<PartyField>),
}

/// A customer, and where it came from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CustomerRow {
    /// The bank's own number.
    pub id: Option<String>,
    /// Its sheet, and whether that is not the first one with customers.
    pub sheet: Option<(Arc<str>, bool)>,
    /// As a spreadsheet shows it.
    pub row: Option<u64>,
    /// The first one gives the row its name.
    pub parties: Vec<Party>,
    /// The fields with a value that was left out.
    pub unread: Vec<Field>,
    /// Why its cells may be in the wrong columns.
    pub doubt: Option<Unchecked>,
}

impl From<Customer> for CustomerRow {
    fn from(customer: Customer) -> Self {
        Self { parties: vec![Party { customer, ..Party::default() }], ..Self::default() }
    }
}

/// A row of a table with names. Reading it takes time, so any thread can.
#[derive(Debug)]
pub struct FileRow {
    table: Arc<Table>,
    sheet: Option<(Arc<str>, bool)>,
    row: GridRow,
    shape: Shape,
    short_rows: usize,
    is_doubtful: bool,
}

impl FileRow {
    /// Reads its parties.
    pub fn customer(&self) -> CustomerRow {
        let Self { table, row, .. } = self;
        let doubt = match self.shape {
            Shape::Broken => Some(Unchecked::BrokenRow),
            shape => (self.is_doubtful || doubts::is_doubtful(table, row, shape, self.short_rows))
                .then_some(Unchecked::DoubtfulRow),
        };
        let mut unread = Vec::new();
        let parties = table.parties(row, &mut unread);
        CustomerRow { id: table.id(row), sheet: self.sheet.clone(), row: Some(row.number), parties, unread, doubt }
    }
}

/// What is known of a file once all its rows are read.
#[derive(Debug, Default)]
pub struct FileSummary {
    /// What may hold names, and was not screened.
    pub left_out: BTreeSet<LeftOut>,
    /// For people: the other columns that are not read, and what is hidden or struck out.
    pub notes: Vec<String>,
}

/// The rows of a file, in their order.
pub struct CustomerFile {
    tables: Tables<CustomerHeaders>,
    map: ColumnMap<PartyField>,
    hints: Hints,
    sheet: Option<Arc<str>>,
    is_sheet_wanted: bool,
    /// The first sheet with customers, and whether the present one has any.
    first_sheet: Option<Arc<str>>,
    has_table: bool,
    present: Option<Present>,
    unread_rows: UnreadRows,
    /// Why the first table that was left out has no names.
    refused: Option<CustomersError>,
    summary: FileSummary,
}

/// The table whose rows come next.
struct Present {
    table: Arc<Table>,
    short_rows: usize,
    unread: UnreadColumns,
    above: GridRow,
    /// Whether another header may have come, in which no column is known to have the names.
    is_outdated: bool,
}

impl CustomerFile {
    /// Finds the first table with names. Without names of `sheets` it reads all.
    ///
    /// # Errors
    /// The file cannot be read, has no column of names, or lacks a column of the map.
    pub fn open(
        path: &Path,
        sheets: &[String],
        map: &ColumnMap<PartyField>,
        hints: &Hints,
        progress: &Progress,
    ) -> Result<Self, CustomersError> {
        let open = |progress: &Progress| Tables::open(path, sheets, hints, CustomerHeaders(map.clone()), progress);
        let mut file = Self {
            tables: open(progress)?,
            map: map.clone(),
            hints: hints.clone(),
            sheet: None,
            is_sheet_wanted: true,
            first_sheet: None,
            has_table: false,
            present: None,
            unread_rows: UnreadRows::default(),
            refused: None,
            summary: FileSummary::default(),
        };
        while file.present.is_none() {
            let Some(next) = file.tables.next().transpose()? else {
                return Err(file.refused.unwrap_or(SpreadsheetError::NoNames.into()));
            };
            file.follow(next);
        }
        let first = file.present.as_ref().map(|it| it.table.sample.clone());
        let again = std::iter::once_with(|| open(&Progress::default())).flatten().flatten().map_while(Result::ok);
        let samples = again.filter_map(|it| if let Streamed::Table(sample, _) = it { Some(*sample) } else { None });
        map.check(first.into_iter().chain(samples))?;
        Ok(file)
    }

    /// Call it after the last row.
    pub fn finish(mut self) -> FileSummary {
        self.end_sheet();
        self.summary
    }

    fn follow(&mut self, next: Streamed) -> Option<FileRow> {
        match next {
            Streamed::Sheet(name, is_wanted) => {
                self.end_sheet();
                (self.sheet, self.is_sheet_wanted, self.has_table) = (Some(name.into()), is_wanted, false);
            }
            Streamed::Table(sample, short_rows) => self.begin_table(*sample, short_rows),
            Streamed::Row(row) => return self.row(row),
        }
        None
    }

    fn begin_table(&mut self, sample: Grid, short_rows: usize) {
        let columns = self.map.present_columns(&sample);
        let table = Table::new(sample, &columns, &self.hints);
        if !table.has_names() {
            let names = columns.into_iter().find(|column| column.field.is_some_and(|it| it.field.is_name()));
            self.refused = self.refused.take().or(names.map(CustomersError::NotNames));
            // INVARIANT: below customers, no row is left out. A row that was taken for a header would hide the rest.
            self.present.iter_mut().for_each(|present| present.is_outdated = true);
            return;
        }
        self.end_table();
        let others = columns.iter().filter(|it| it.field.is_none()).map(|it| it.header.as_str()).collect::<Vec<_>>();
        let others =
            (!others.is_empty()).then(|| format!("columns that are not read (see --map): {}", others.join(", ")));
        for note in others.into_iter().chain(table.sample.taken_out.notes("screened, too", "screened, too")) {
            let note = self.sheet.as_ref().map_or(note.clone(), |sheet| format!("sheet {sheet}: {note}"));
            let notes = &mut self.summary.notes;
            notes.extend((notes.len() < NOTES_MAX && !notes.contains(&note)).then_some(note));
        }
        (self.first_sheet, self.has_table) = (self.first_sheet.take().or(self.sheet.clone()), true);
        let (unread, above) = (UnreadColumns::new(&table, &columns), GridRow::default());
        self.present = Some(Present { table: Arc::new(table), short_rows, unread, above, is_outdated: false });
    }

    fn row(&mut self, StreamedRow { mut row, shape, is_above_header }: StreamedRow) -> Option<FileRow> {
        let Some(Present { table, short_rows, unread, above, is_outdated }) = &mut self.present else {
            self.unread_rows.add(&row);
            return None;
        };
        // The title of the next table stands alone, outside the column of names.
        let is_title = matches!(row.cells.as_slice(), [title] if !looks::is_full_name(title));
        if is_above_header && is_title && table.names().all(|it| it.at > 0) {
            return None;
        }
        *is_outdated |= headers::may_be_header(&row.cells, &above.cells);
        if shape != Shape::Broken && !*is_outdated {
            unread.add(table, &row);
        }
        // The file may have been sorted since, so the row above is only a guess.
        let mut has_ditto = false;
        for at in table.names().map(|column| column.at) {
            if let Some(cell) = row.cells.get_mut(at).filter(|cell| looks::is_ditto(cell)) {
                *cell = above.cells.get(at).cloned().unwrap_or_default();
                // Under another party, `as above` often means the customer.
                has_ditto |= table.parties.first().is_some_and(|first| first.names.iter().any(|it| it.at == at));
            }
        }
        above.clone_from(&row);
        let sheet = self.sheet.clone().map(|sheet| (sheet, self.sheet != self.first_sheet));
        let is_doubtful = has_ditto || *is_outdated;
        Some(FileRow { table: Arc::clone(table), sheet, row, shape, short_rows: *short_rows, is_doubtful })
    }

    fn end_table(&mut self) {
        let rows = std::mem::take(&mut self.unread_rows).finish().map(|rows| (rows, false));
        let columns = self.present.take().into_iter().flat_map(|present| present.unread.finish());
        rows.into_iter().chain(columns).for_each(|(part, chosen)| self.leave_out(part, chosen));
    }

    fn end_sheet(&mut self) {
        if self.sheet.is_some() && !self.has_table {
            self.unread_rows = UnreadRows::default();
            self.leave_out(FilePart::Sheet, !self.is_sheet_wanted);
        } else {
            self.end_table();
        }
    }

    fn leave_out(&mut self, part: FilePart, chosen: bool) {
        self.summary.left_out.insert(LeftOut { sheet: self.sheet.as_deref().map(str::to_owned), part, chosen });
    }
}

impl Iterator for CustomerFile {
    type Item = Result<FileRow, ImportError>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(row) = self.tables.next()?.map(|next| self.follow(next)).transpose() {
                return Some(row);
            }
        }
    }
}

#[cfg(test)]
mod tests;
