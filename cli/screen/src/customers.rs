//! Reads every row in all sheets and tables of CSV or a workbook, and notes what it leaves out.

mod banks;
mod doubts;
mod further;
mod headers;
mod ids;
mod looks;
mod parties;
mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use comity_import::spreadsheet::{Column, ColumnMap, SpreadsheetError};
use comity_import::{
    Grid, GridRow, Headers as _, Hints, ImportError, Progress, Shape, Streamed, StreamedRow, Tables, letters,
};
use comity_names::{Customer, MATCHER_VERSION};

use self::headers::CustomerHeaders;
use self::table::Table;
use crate::answer::Unchecked;
use crate::cell::{FurtherCell, Reading, RowKind};
use crate::customer_field::CustomerField as Field;
use crate::left_out::{FilePart, LeftOut};
use crate::party::{Party, PartyField};

/// The most notes about one file.
const NOTES_MAX: usize = 100;

/// What to do with a spreadsheet that cannot be read, where no option can explain it.
pub const SPREADSHEET_ADVICE: &str = "save it as XLSX or CSV UTF-8, with the header “Name” above the names";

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
    /// Nothing shows that the file is the export, and not the message with which that has failed.
    #[error("it has no header, and its rows could be the lines of an error message: if they are not, add a header row")]
    MayBeMessage,
}

/// A customer, and where it came from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CustomerRow {
    /// The bank's own number.
    pub id: Option<String>,
    /// Whether `id` is the number of the first party, in a row that may be one of its payments.
    pub may_be_payment: bool,
    /// A free reference, which the answer has as its `id`. It identifies nobody.
    pub reference: Option<String>,
    /// Its sheet, and whether that is not the first one with customers.
    pub sheet: Option<(Arc<str>, bool)>,
    /// As a spreadsheet shows it.
    pub row: Option<u64>,
    /// The first one gives the row its name.
    pub parties: Vec<Party>,
    /// The other cells.
    pub cells: Vec<FurtherCell>,
    /// Whether it is a customer at all.
    pub kind: RowKind,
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

impl CustomerRow {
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
    table: Arc<Table>,
    sheet: Option<(Arc<str>, bool)>,
    row: GridRow,
    kind: RowKind,
    shape: Shape,
    short_rows: usize,
    is_doubtful: bool,
    earlier: Option<EarlierReading>,
}

/// How the last matcher without accounts read a table's rows, if that differs.
#[derive(Debug, Clone)]
struct EarlierReading {
    table: Arc<Table>,
    kind: RowKind,
}

impl FileRow {
    /// The row as the last matcher without accounts read it, if that differs.
    pub(crate) fn as_read_earlier(&self) -> Option<CustomerRow> {
        let EarlierReading { table, kind } = self.earlier.as_ref()?;
        Some(self.read(table, *kind))
    }

    /// Reads its parties and its further cells.
    pub fn customer(&self) -> CustomerRow {
        self.read(&self.table, self.kind)
    }

    fn read(&self, table: &Table, kind: RowKind) -> CustomerRow {
        let row = &self.row;
        let place = CustomerRow { sheet: self.sheet.clone(), row: Some(row.number), kind, ..Default::default() };
        match kind {
            RowKind::SheetName => {
                let cell =
                    |name: &String| FurtherCell { text: name.clone(), column: Arc::default(), reading: Reading::Text };
                CustomerRow {
                    id: Some("sheet".to_owned()),
                    row: None,
                    cells: row.cells.iter().map(cell).collect(),
                    ..place
                }
            }
            RowKind::Header => {
                CustomerRow { id: Some("header".to_owned()), row: None, cells: table.further.headers(), ..place }
            }
            RowKind::Other => CustomerRow {
                id: table.id(row),
                reference: table.reference(row),
                cells: table.further_cells(row, &[]),
                ..place
            },
            RowKind::Customer if self.shape == Shape::Lost => {
                let parties = table.parties(&GridRow::default(), &mut Vec::new());
                let cells = Table::default().further_cells(row, &[]);
                CustomerRow { parties, cells, doubt: Some(Unchecked::BrokenRow), ..place }
            }
            RowKind::Customer => {
                let mut unread = Vec::new();
                let mut parties = table.parties(row, &mut unread);
                let doubt = self.doubt(table);
                if doubt.is_some() {
                    // The account's column may have something else in this row.
                    parties.iter_mut().for_each(|party| party.accounts.clear());
                }
                let cells = table.further_cells(row, &parties);
                CustomerRow {
                    id: table.id(row),
                    may_be_payment: table.has_party_number(row),
                    reference: table.reference(row),
                    parties,
                    cells,
                    unread,
                    doubt,
                    ..place
                }
            }
        }
    }

    fn doubt(&self, table: &Table) -> Option<Unchecked> {
        if self.shape == Shape::Broken {
            return Some(Unchecked::BrokenRow);
        }
        let is_doubtful = self.is_doubtful || doubts::is_doubtful(table, &self.row, self.shape, self.short_rows);
        is_doubtful.then_some(Unchecked::DoubtfulRow)
    }
}

/// What is known of a file once all its rows are read.
#[derive(Debug, Default)]
pub struct FileSummary {
    /// What was not read.
    pub left_out: BTreeSet<LeftOut>,
    /// For people: what was searched only as text, and what is hidden or struck out.
    pub notes: Vec<String>,
    /// The headers that say nothing of their columns.
    pub(crate) unknown_headers: BTreeSet<String>,
    /// The map that reads all tables as they were read, but takes their references for ids.
    pub(crate) map_with_ids: BTreeMap<String, PartyField>,
    /// Set if no table has a column of names. Then finding nothing clears nobody.
    pub no_names: Option<CustomersError>,
    /// Whether neither a header nor its rows show that the file is an export. Then finding nothing clears nobody.
    pub(crate) may_be_message: bool,
}

/// The rows of a file, in their order.
pub struct CustomerFile {
    tables: Tables<CustomerHeaders>,
    headers: CustomerHeaders,
    hints: Hints,
    sheet: Option<Arc<str>>,
    is_sheet_wanted: bool,
    /// Whether the present sheet has had a header or a row.
    is_sheet_read: bool,
    /// The first sheet with customers.
    first_sheet: Option<Arc<str>>,
    present: Option<Present>,
    /// How the rows are read that are below no header with names.
    without_names: Arc<Table>,
    /// How an earlier matcher read the last table, if that differs.
    earlier: Option<EarlierReading>,
    has_customers: bool,
    /// The error of the first table in which no column of names was found.
    refused: Option<CustomersError>,
    summary: FileSummary,
}

/// The table of customers whose rows come next.
struct Present {
    table: Arc<Table>,
    short_rows: usize,
    above: GridRow,
    /// Whether another header may have come, in which no column is known to have the names.
    is_outdated: bool,
}

impl CustomerFile {
    /// Without names of `sheets` it reads all.
    ///
    /// # Errors
    /// The file cannot be read, or lacks a column of the map.
    pub fn open(
        path: &Path,
        sheets: &[String],
        map: &ColumnMap<PartyField>,
        hints: &Hints,
        progress: &Progress,
    ) -> Result<Self, CustomersError> {
        Self::open_for_matcher(MATCHER_VERSION, path, sheets, map, hints, progress)
    }

    /// Opens the file with the headers that an earlier version of the matcher knew, to verify that version's receipts.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_for_matcher(
        matcher: u32,
        path: &Path,
        sheets: &[String],
        map: &ColumnMap<PartyField>,
        hints: &Hints,
        progress: &Progress,
    ) -> Result<Self, CustomersError> {
        let headers = CustomerHeaders::new(map, matcher);
        let open = |progress: &Progress| Tables::open(path, sheets, hints, headers.clone(), progress);
        let tables = open(progress)?;
        let mut failure = None;
        let again = std::iter::once_with(|| open(&Progress::default())).flatten().flatten();
        let again = again.map_while(|next| next.map_err(|error| failure = Some(error)).ok());
        let samples = again.filter_map(|it| if let Streamed::Table(sample, _) = it { Some(*sample) } else { None });
        let checked = map.check(samples);
        failure.map_or(Ok(()), Err)?;
        checked?;
        Ok(Self {
            tables,
            headers,
            hints: hints.clone(),
            sheet: None,
            is_sheet_wanted: true,
            is_sheet_read: false,
            first_sheet: None,
            present: None,
            without_names: Arc::default(),
            earlier: None,
            has_customers: false,
            refused: None,
            summary: FileSummary::default(),
        })
    }

    /// Reads no further than to the first table with names.
    ///
    /// # Errors
    /// There is none.
    pub fn ensure_names(mut self) -> Result<(), CustomersError> {
        while !self.has_customers && self.next().transpose()?.is_some() {}
        self.finish().no_names.map_or(Ok(()), Err)
    }

    /// Call it after the last row.
    pub fn finish(mut self) -> FileSummary {
        self.end_sheet();
        let no_names = (!self.has_customers).then(|| self.refused.unwrap_or(SpreadsheetError::NoNames.into()));
        FileSummary { no_names, ..self.summary }
    }

    fn follow(&mut self, next: Streamed) -> Option<FileRow> {
        match next {
            Streamed::Sheet(name, is_wanted) => {
                self.end_sheet();
                self.sheet = Some(name.as_str().into());
                self.is_sheet_wanted = is_wanted;
                let mut row = GridRow::default();
                row.cells.push(name);
                is_wanted.then(|| self.file_row(Arc::default(), row, RowKind::SheetName))
            }
            Streamed::Table(sample, short_rows) => {
                self.is_sheet_read = true;
                let table = self.begin_table(*sample, short_rows);
                Some(self.file_row(table, GridRow::default(), RowKind::Header))
            }
            Streamed::Row(row) => {
                self.is_sheet_read = true;
                Some(self.row(row))
            }
        }
    }

    fn begin_table(&mut self, sample: Grid, short_rows: usize) -> Arc<Table> {
        let columns = self.headers.columns(&sample);
        self.earlier = self.earlier_reading(&sample, &columns);
        let mut table = Table::new(sample, &columns, &self.hints);
        let mapped = columns.iter().filter(|column| self.headers.is_mapped(&column.header));
        let accounts = mapped.filter(|column| column.field.is_some_and(|it| it.field == Field::Account));
        table.banks.mapped_accounts = accounts.map(|column| column.at).collect();
        for column in columns.iter().filter(|column| further::is_ignored(column)) {
            self.leave_out(FilePart::Column { column: letters(column.at), header: column.header.clone() }, true);
        }
        if !table.has_names() {
            let names = columns.iter().find(|column| column.field.is_some_and(|it| it.field.is_name()));
            self.refused = self.refused.take().or(names.cloned().map(CustomersError::NotNames));
            // INVARIANT: below customers, every row is one. A row that was taken for a header would hide the rest.
            self.present.iter_mut().for_each(|present| present.is_outdated = true);
            self.without_names = Arc::new(table.without_parties(columns, &self.hints));
            return Arc::clone(&self.without_names);
        }
        let unknown = Vec::from_iter(columns.into_iter().filter(|it| it.field.is_none()).map(|it| it.header));
        if !unknown.is_empty() {
            self.note(format!("columns that are searched as texts (see --map): {}", unknown.join(", ")));
        }
        self.summary.unknown_headers.extend(unknown);
        table.sample.taken_out.notes("screened, too", "screened, too").into_iter().for_each(|note| self.note(note));
        self.first_sheet = self.first_sheet.take().or(self.sheet.clone());
        let is_undecided = !self.has_customers || self.summary.may_be_message;
        self.summary.may_be_message = is_undecided && self.headers.are_absent() && doubts::may_be_message(&table);
        self.has_customers = true;
        let table = Arc::new(table);
        let above = GridRow::default();
        self.present = Some(Present { table: Arc::clone(&table), short_rows, above, is_outdated: false });
        table
    }

    /// How an earlier matcher read this table. Also notes the map that reads it as when its references counted as ids.
    fn earlier_reading(&mut self, sample: &Grid, columns_now: &[Column<PartyField>]) -> Option<EarlierReading> {
        let headers = self.headers.earlier()?;
        let columns = headers.columns(sample);
        let mapped = columns.iter().filter_map(|it| Some((it.header.clone(), it.field?.with_reference_as_id())));
        self.summary.map_with_ids.extend(mapped);
        if self.present.is_none() && !headers.is_header(&sample.header, None) {
            return Some(EarlierReading { table: Arc::default(), kind: RowKind::Other });
        }
        if columns == columns_now {
            return None;
        }
        let table = Table::new(sample.clone(), &columns, &self.hints);
        Some(match table.has_names() {
            true => EarlierReading { table: Arc::new(table), kind: RowKind::Customer },
            false => {
                EarlierReading { table: Arc::new(table.without_parties(columns, &self.hints)), kind: RowKind::Other }
            }
        })
    }

    fn row(&mut self, StreamedRow { mut row, shape, is_above_header }: StreamedRow) -> FileRow {
        let Some(Present { table, short_rows, above, is_outdated }) = &mut self.present else {
            if row.cells.len() > 1 && !is_above_header {
                self.note("rows that are below no column of names are searched only as texts (see --map)".to_owned());
            }
            return self.file_row(Arc::clone(&self.without_names), row, RowKind::Other);
        };
        if shape == Shape::Lost {
            *above = GridRow::default();
            let table = Arc::clone(table);
            return FileRow { shape, ..self.file_row(table, row, RowKind::Customer) };
        }
        // The title of the next table stands alone, outside the column of names.
        let is_title = matches!(row.cells.as_slice(), [title] if !looks::is_full_name(title));
        if is_above_header && is_title && table.names().all(|it| it.at > 0) {
            return self.file_row(Arc::default(), row, RowKind::Other);
        }
        // A map of places also fits a file whose first row is a header.
        let may_be_own_header = self.headers.are_absent() && above.cells.is_empty();
        *is_outdated |= !may_be_own_header && headers::may_be_header(&row.cells, &above.cells);
        let is_doubtful = fill_dittos(table, &mut row, above) || *is_outdated;
        above.clone_from(&row);
        let short_rows = *short_rows;
        let table = Arc::clone(table);
        FileRow { shape, short_rows, is_doubtful, ..self.file_row(table, row, RowKind::Customer) }
    }

    fn file_row(&self, table: Arc<Table>, row: GridRow, kind: RowKind) -> FileRow {
        let sheet = self.sheet.clone().map(|sheet| (sheet, self.sheet != self.first_sheet));
        let earlier = self.earlier.clone().filter(|_| matches!(kind, RowKind::Customer | RowKind::Other));
        FileRow { table, sheet, row, kind, shape: Shape::Whole, short_rows: 0, is_doubtful: false, earlier }
    }

    fn end_sheet(&mut self) {
        if self.sheet.is_some() && !self.is_sheet_read {
            self.leave_out(FilePart::Sheet, !self.is_sheet_wanted);
        }
        self.present = None;
        self.without_names = Arc::default();
        self.earlier = None;
        self.is_sheet_read = false;
    }

    fn note(&mut self, note: String) {
        let note = self.sheet.as_ref().map_or(note.clone(), |sheet| format!("sheet {sheet}: {note}"));
        let notes = &mut self.summary.notes;
        notes.extend((notes.len() < NOTES_MAX && !notes.contains(&note)).then_some(note));
    }

    fn leave_out(&mut self, part: FilePart, chosen: bool) {
        self.summary.left_out.insert(LeftOut { sheet: self.sheet.as_deref().map(str::to_owned), part, chosen });
    }
}

/// Replaces ditto marks under names. Returns whether the customer's own name had one: the file may have been sorted
/// since, so the row above is only a guess. Under another party, `as above` often means the customer.
fn fill_dittos(table: &Table, row: &mut GridRow, above: &GridRow) -> bool {
    let mut has_ditto = false;
    for at in table.names().map(|column| column.at) {
        if let Some(cell) = row.cells.get_mut(at).filter(|cell| looks::is_ditto(cell)) {
            *cell = above.cells.get(at).cloned().unwrap_or_default();
            has_ditto |= table.parties.first().is_some_and(|first| first.names.iter().any(|it| it.at == at));
        }
    }
    has_ditto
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
