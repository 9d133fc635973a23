//! Reads every row in all sheets and tables of CSV or a workbook, and notes what it leaves out.

mod doubts;
mod further;
mod guesses;
mod headers;
mod layout;
mod looks;
mod name_cells;
mod parties;
mod proposal;
mod resolve;
mod row;
mod table;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use comity_core::counted;
use comity_import::spreadsheet::{ColumnMap, SpreadsheetError};
use comity_import::{
    Grid, GridEvent, GridRow, Headers as _, Hints, ImportError, Progress, Shape, StreamedRow, Tables, letters,
};

use self::headers::{CustomerHeaders, HeaderColumn};
use self::layout::Layout;
use self::proposal::ProposedMap;
pub use self::row::{CustomerRow, FileRow};
use self::table::Table;
use crate::cell::RowKind;
use crate::customer_field::CustomerField as Field;
use crate::left_out::{FilePart, LeftOut};
use crate::party::PartyField;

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
    /// The column of the names has numbers, dates or e-mail addresses.
    #[error("{0} holds no names")]
    NotNames(String),
    /// The column of the names has no filled cell in its first rows.
    #[error("{0} is empty")]
    EmptyNames(String),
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
    /// Set if no table has a column of names. Then finding nothing clears nobody.
    pub no_names: Option<CustomersError>,
    /// The text of a map for a person to complete. Empty if no file was read.
    pub proposed_map: String,
    /// How many rows of customers the file has, and how many it should have.
    rows: u64,
    stated_rows: Option<u64>,
    has_no_header: bool,
}

impl FileSummary {
    /// Why the file is not shown to be the whole export. Without a header it could be the log of one that has failed.
    pub(crate) fn doubt(&self) -> Option<String> {
        let rows = counted(self.rows, "row");
        match self.stated_rows {
            Some(stated) => (stated != self.rows).then(|| format!("the file has {rows}, and should have {stated}")),
            None => self.has_no_header.then(|| format!("the file has no header to show that its {rows} are customers")),
        }
    }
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
    present: Option<CurrentTable>,
    /// How the rows are read that are below no header with names.
    without_names: Arc<Table>,
    proposed_map: ProposedMap,
    /// The first of the widest rows that are below no header. It may be a header of which no word is known.
    widest_row: GridRow,
    has_customers: bool,
    /// The error of the first table in which no column of names was found.
    refused: Option<CustomersError>,
    summary: FileSummary,
}

/// The table of customers whose rows come next.
struct CurrentTable {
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
        let headers = CustomerHeaders::new(map);
        let open = |progress: &Progress| Tables::open(path, sheets, hints, headers.clone(), progress);
        let tables = open(progress)?;
        let mut failure = None;
        let again = std::iter::once_with(|| open(&Progress::default())).flatten().flatten();
        let again = again.map_while(|next| next.map_err(|error| failure = Some(error)).ok());
        let samples = again.filter_map(|it| if let GridEvent::Table(sample, _) = it { Some(*sample) } else { None });
        let checked = map.check(samples);
        failure.map_or(Ok(()), Err)?;
        checked?;
        let summary = FileSummary { has_no_header: headers.are_absent(), ..FileSummary::default() };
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
            proposed_map: ProposedMap::default(),
            widest_row: GridRow::default(),
            has_customers: false,
            refused: None,
            summary,
        })
    }

    /// Says how many rows of customers the export has written.
    pub fn expect_rows(&mut self, rows: u64) {
        self.summary.stated_rows = Some(rows);
    }

    /// Reads all rows without screening them, and proposes a map.
    ///
    /// # Errors
    /// The file is damaged.
    pub fn propose_map(mut self) -> Result<String, ImportError> {
        self.by_ref().try_for_each(|row| row.map(drop))?;
        Ok(self.finish().proposed_map)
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
        if !self.has_customers {
            self.proposed_map.add_first_row(&self.widest_row);
        }
        FileSummary { no_names, proposed_map: self.proposed_map.finish(self.has_customers), ..self.summary }
    }

    fn follow(&mut self, next: GridEvent) -> Option<FileRow> {
        match next {
            GridEvent::Sheet(name, is_wanted) => {
                self.end_sheet();
                self.sheet = Some(name.as_str().into());
                self.is_sheet_wanted = is_wanted;
                let mut row = GridRow::default();
                row.cells.push(name);
                is_wanted.then(|| self.file_row(Arc::default(), row, RowKind::SheetName))
            }
            GridEvent::Table(sample, short_rows) => {
                self.is_sheet_read = true;
                let table = self.begin_table(*sample, short_rows);
                Some(self.file_row(table, GridRow::default(), RowKind::Header))
            }
            GridEvent::Row(row) => {
                self.is_sheet_read = true;
                Some(self.row(row))
            }
        }
    }

    fn begin_table(&mut self, sample: Grid, short_rows: usize) -> Arc<Table> {
        let columns = self.headers.columns(&sample);
        for column in columns.iter().filter(|column| column.field.is_some_and(|it| it.field == Field::Ignore)) {
            self.leave_out(FilePart::Column { column: letters(column.at), header: column.header.clone() }, true);
        }
        let table = Table { layout: resolve::layout(&sample, &columns, &self.hints), sample };
        self.proposed_map.add_table(&table.sample, &columns, &table.layout);
        if !table.has_names() {
            return self.begin_table_without_names(table, columns);
        }
        let unknown = Vec::from_iter(columns.into_iter().filter(|it| it.field.is_none()).map(|it| it.header));
        if !unknown.is_empty() {
            self.note(format!("columns that are searched as texts: {}", unknown.join(", ")));
        }
        self.summary.unknown_headers.extend(unknown);
        table.sample.taken_out.notes("screened, too", "screened, too").into_iter().for_each(|note| self.note(note));
        self.first_sheet = self.first_sheet.take().or(self.sheet.clone());
        self.has_customers = true;
        let table = Arc::new(table);
        let above = GridRow::default();
        self.present = Some(CurrentTable { table: Arc::clone(&table), short_rows, above, is_outdated: false });
        table
    }

    /// Its rows are no customers, so only its id and what a map says of whole columns count.
    fn begin_table_without_names(&mut self, table: Table, mut columns: Vec<HeaderColumn>) -> Arc<Table> {
        let Table { sample, layout } = table;
        let names = layout.names().next().map(|at| {
            let is_empty = sample.rows.iter().all(|row| row.cells.get(at).is_none_or(String::is_empty));
            let column = layout.column_name(at).to_string();
            if is_empty { CustomersError::EmptyNames(column) } else { CustomersError::NotNames(column) }
        });
        self.refused = self.refused.take().or(names);
        // INVARIANT: below customers, every row is one. A row that was taken for a header would hide the rest.
        self.present.iter_mut().for_each(|present| present.is_outdated = true);
        for column in &mut columns {
            column.field = column.field.filter(|it| it.field.is_id() || it.field.is_only_for_maps());
        }
        self.without_names = Arc::new(Table { layout: resolve::layout(&sample, &columns, &self.hints), sample });
        Arc::clone(&self.without_names)
    }

    fn row(&mut self, StreamedRow { mut row, shape, is_above_header }: StreamedRow) -> FileRow {
        let Some(CurrentTable { table, short_rows, above, is_outdated }) = &mut self.present else {
            if row.cells.len() > 1 && !is_above_header {
                self.note("rows that are below no column of names are searched only as texts".to_owned());
            }
            if self.without_names.layout.columns.is_empty() && row.cells.len() > self.widest_row.cells.len() {
                self.widest_row.clone_from(&row);
            }
            return self.file_row(Arc::clone(&self.without_names), row, RowKind::Other);
        };
        if shape == Shape::Lost {
            *above = GridRow::default();
            let table = Arc::clone(table);
            self.summary.rows += 1;
            return FileRow { shape, ..self.file_row(table, row, RowKind::Customer) };
        }
        // The title of the next table stands alone, outside the column of names.
        let is_title = matches!(row.cells.as_slice(), [title] if !looks::is_full_name(title));
        if is_above_header && is_title && table.layout.names().all(|at| at > 0) {
            return self.file_row(Arc::default(), row, RowKind::Other);
        }
        // A map of places also fits a file whose first row is a header.
        let may_be_own_header = self.headers.are_absent() && above.cells.is_empty();
        *is_outdated |= !may_be_own_header && headers::may_be_header(&row.cells, &above.cells);
        let is_doubtful = fill_dittos(&table.layout, &mut row, above) || *is_outdated;
        above.clone_from(&row);
        let short_rows = *short_rows;
        let table = Arc::clone(table);
        self.summary.rows += 1;
        FileRow { shape, short_rows, is_doubtful, ..self.file_row(table, row, RowKind::Customer) }
    }

    fn file_row(&self, table: Arc<Table>, row: GridRow, kind: RowKind) -> FileRow {
        let sheet = self.sheet.clone().map(|sheet| (sheet, self.sheet != self.first_sheet));
        FileRow { table, sheet, row, kind, shape: Shape::Whole, short_rows: 0, is_doubtful: false }
    }

    fn end_sheet(&mut self) {
        if self.sheet.is_some() && !self.is_sheet_read {
            self.leave_out(FilePart::Sheet, !self.is_sheet_wanted);
        }
        self.present = None;
        self.without_names = Arc::default();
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
fn fill_dittos(layout: &Layout, row: &mut GridRow, above: &GridRow) -> bool {
    let mut has_ditto = false;
    for at in layout.names() {
        if let Some(cell) = row.cells.get_mut(at).filter(|cell| looks::is_ditto(cell)) {
            *cell = above.cells.get(at).cloned().unwrap_or_default();
            has_ditto |= layout.parties.first().is_some_and(|first| first.names.iter().any(|it| it.at == at));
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
