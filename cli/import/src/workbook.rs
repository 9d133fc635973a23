//! Reads the rows of the sheet that has the list, one after the other. The data shared by all sheets has a size limit. People save tables
//! as workbooks and sheets as tables, so both are accepted.
//!
//! Existing libraries keep a sheet in memory as a rectangle, so two cells far apart can exhaust the memory, and they panic on damaged
//! files. So each format has its own reader here.
//!
//! INVARIANT: within rows and cells, and in the list of sheets, no reader passes over what it does not know. Such
//! content makes its cell [`UnreadCause`], and a cell or sheet without a place makes the file refused.

mod cells;
mod number_format;
mod ods;
mod sheet;
mod styles;
mod table;
mod taken_out;
mod text_formula;
mod xls;
mod xlsx;

use std::io::{self, Seek as _};
use std::path::{Path, PathBuf};

use comity_core::values::edtf::PartialDate;
use comity_system::fs::temporary_file;

pub(crate) use self::cells::Cell;
pub use self::cells::{Unclear, UnreadCause};
use self::ods::Ods;
pub(crate) use self::sheet::Rows;
pub use self::sheet::letters;
pub(crate) use self::sheet::{Area, Areas, Row, SheetName, TOO_MANY_AREAS};
use self::sheet::{COLUMNS_MAX, malformed};
use self::table::Table;
pub use self::taken_out::TakenOut;
use self::xls::Xls;
use self::xlsx::Xlsx;
use crate::dates;
use crate::error::ImportError;
use crate::input::{Archive, Input, Progress};
use crate::layout::{Layout, is_column};

/// Whether a file with these first bytes can be a workbook.
pub(crate) fn looks_like(start: &[u8]) -> bool {
    xlsx::looks_like(start) || ods::looks_like(start) || xls::looks_like(start)
}

/// The header is within this many rows: people put titles above it.
const HEADER_MAX_ROWS: usize = 20;

/// The limit for a sheet that is converted to a table. Shared texts are written out for each cell.
const TABLE_MAX_BYTES: usize = 512 * 1024 * 1024;

/// Converts the sheet with these columns to a table. `None` if there is no such sheet.
pub(crate) fn as_table(
    path: &Path,
    progress: &Progress,
    columns: &[&str],
) -> Result<Option<(Input, TakenOut)>, ImportError> {
    let failed = |source| ImportError::Read { file: path.to_owned(), source };
    let Ok((mut sheet, header)) = Sheet::find(path, progress, columns)? else { return Ok(None) };
    let mut table = csv::WriterBuilder::new().flexible(true).from_writer(temporary_file().map_err(failed)?);
    // A workbook leaves empty cells out, at the end of a row, too.
    let width = header.cells.iter().map(|(column, _)| column + 1).max().unwrap_or_default().min(COLUMNS_MAX);
    let mut bytes = 0;
    let mut first = std::mem::take(&mut sheet.above).into_iter().chain([header]);
    while let Some(row) = first.next().map_or_else(|| sheet.next_row(), |row| Ok(Some(row)))? {
        let mut cells: Vec<&str> = vec![""; width];
        for (column, cell) in row.cells.iter().filter(|(column, _)| *column < COLUMNS_MAX) {
            cells.resize(cells.len().max(column + 1), "");
            if let Some(place) = cells.get_mut(*column) {
                *place = cell.text();
            }
            bytes += cell.text().len();
        }
        bytes += cells.len();
        if bytes > TABLE_MAX_BYTES {
            return Err(malformed(path, row.number, "more text than any list has in a workbook"));
        }
        table.write_record(cells).map_err(|error| failed(error.into()))?;
    }
    table.flush().map_err(failed)?;
    let mut file = table.into_inner().map_err(|error| failed(io::Error::other(error.to_string())))?;
    file.rewind().map_err(failed)?;
    let input = Input::from_workbook(path, file, sheet.rows.is_from_1904());
    Ok(Some((input, sheet.finish()?)))
}

/// The sheet of an official list. What is hidden or struck out in it is read, too: an authority does not delist in that way.
pub(crate) struct Sheet {
    file: PathBuf,
    rows: Box<dyn Rows>,
    /// The rows above the header.
    above: Vec<Row>,
    header: Row,
    /// The number of the row that was read last.
    last: u64,
    taken_out: TakenOut,
}

impl Sheet {
    fn new(path: &Path, rows: Box<dyn Rows>, above: Vec<Row>, header: Row) -> Result<(Self, Row), ImportError> {
        ensure_read(path, &header)?;
        let file = path.to_owned();
        Ok((Self { file, rows, above, header: header.clone(), last: 0, taken_out: TakenOut::default() }, header))
    }

    /// Opens the first visible sheet that has a header with these columns, and returns the header. People put notes on earlier sheets, and titles
    /// above it.
    pub(crate) fn open(path: &Path, progress: &Progress, columns: &[&str]) -> Result<(Self, Row), ImportError> {
        Self::find(path, progress, columns)?.map_err(|problem| malformed(path, 1, &problem))
    }

    /// Like [`Self::open`], but describes the file's contents if there is no such sheet.
    fn find(path: &Path, progress: &Progress, columns: &[&str]) -> Result<Result<(Self, Row), String>, ImportError> {
        let Some(mut rows) = rows(path, progress)? else {
            return Ok(Err("no workbook in it: expected a workbook (.xlsx, .xls or .ods)".to_owned()));
        };
        let mut found = Vec::new();
        while let Some(SheetName { name, is_hidden }) = rows.next_sheet()? {
            if is_hidden {
                found.push(format!("`{name}` is hidden"));
                continue;
            }
            let mut above = Vec::new();
            while above.len() < HEADER_MAX_ROWS
                && let Some(row) = rows.next_row()?
            {
                let has = |column: &&str| row.cells.iter().any(|(_, cell)| is_column(column, cell.text()));
                if columns.iter().all(has) {
                    return Self::new(path, rows, above, row).map(Ok);
                }
                if above.is_empty() {
                    let cells: Vec<String> =
                        row.cells.iter().take(4).map(|(_, cell)| cell.text().chars().take(40).collect()).collect();
                    found.push(format!("`{name}` begins with {}", cells.join(", ")));
                }
                above.push(row);
            }
        }
        Ok(Err(if found.is_empty() {
            "no sheet with a row in it: expected a workbook (.xlsx, .xls or .ods)".to_owned()
        } else {
            format!("no sheet with the columns {}: {}", columns.join(", "), found.join("; "))
        }))
    }

    /// Like [`Self::open`], for a sheet that was saved as a table.
    pub(crate) fn of_table(input: Input, layout: &Layout) -> Result<(Self, Row), ImportError> {
        let path = input.path().to_owned();
        let mut table = Table::open(input, layout)?;
        let header = table.next_row()?.ok_or_else(|| malformed(&path, 1, "no row in it"))?;
        Self::new(&path, Box::new(table), Vec::new(), header)
    }

    /// The day on which the workbook was last saved, if it records that.
    pub(crate) fn saved_on(&self) -> Option<PartialDate> {
        self.rows.saved_on()
    }

    /// The next row that is not empty, without the formulas that failed. `None` at the end.
    pub(crate) fn next_row(&mut self) -> Result<Option<Row>, ImportError> {
        let Some(mut row) = self.rows.next_row()? else { return Ok(None) };
        ensure_read(&self.file, &row)?;
        row.cells.retain(|(_, cell)| cell.unclear != Some(Unclear::FormulaError));
        let struck = row.cells.iter().filter(|(_, cell)| cell.unstruck.is_some());
        self.taken_out.add_row(row.number, row.is_hidden, struck.map(|(column, _)| *column));
        self.last = row.number;
        Ok(Some(row))
    }

    /// Call it after the last row. Fails if rows were read without the value of a cell that is merged over them.
    pub(crate) fn finish(&mut self) -> Result<TakenOut, ImportError> {
        let (areas, within) = (self.rows.take_areas(), self.header.number.saturating_add(1)..self.last);
        let is_over_rows = |Area { rows, .. }: &&Area| within.contains(rows.start()) && rows.start() < rows.end();
        if let Some(Area { rows, columns }) = areas.merged.iter().find(is_over_rows) {
            let cell = format!("{}{}", letters(*columns.start()), rows.start());
            let problem = format!("{cell} is merged over several rows: take the list as its authority publishes it");
            return Err(malformed(&self.file, *rows.start(), &problem));
        }
        let hidden = self.header.cells.iter().filter(|(column, _)| areas.hidden_columns.contains(column));
        hidden.for_each(|(column, _)| self.taken_out.add_hidden_column(*column));
        self.rows.read_to_end()?;
        Ok(std::mem::take(&mut self.taken_out))
    }

    /// For a table, the lines that were skipped because of an unclosed quote.
    pub(crate) fn take_unclosed(&mut self) -> Vec<u64> {
        self.rows.take_unclosed()
    }

    /// The day for a serial number, if it is one.
    pub(crate) fn day(&self, number: &str) -> Option<PartialDate> {
        dates::of_serial(Cell::of_number(number).serial()?, self.rows.is_from_1904())
    }
}

/// Refuses a row with a cell that is not read.
pub(crate) fn ensure_read(path: &Path, row: &Row) -> Result<(), ImportError> {
    match row.cells.iter().find_map(|(column, cell)| Some((column, cell.unread()?))) {
        Some((column, why)) => Err(malformed(path, row.number, &format!("{}{} {why}", letters(*column), row.number))),
        None => Ok(()),
    }
}

/// The rows of a workbook. `None` if the file is not a workbook.
pub(crate) fn rows(path: &Path, progress: &Progress) -> Result<Option<Box<dyn Rows>>, ImportError> {
    if xls::looks_like(Input::open(path, None, &Progress::default())?.peek()?) {
        return Ok(Some(Box::new(Xls::open(path, progress)?)));
    }
    let archive = Archive::open(path, progress)?;
    if let Some(workbook) = Input::part(&archive, xlsx::WORKBOOK)? {
        return Ok(Some(Box::new(Xlsx::open(path, archive, workbook)?)));
    }
    if archive.has("xl/workbook.bin") {
        return Err(malformed(path, 1, "a binary workbook (.xlsb): save it as .xlsx or CSV"));
    }
    match Input::part(&archive, ods::CONTENT)? {
        Some(content) => Ok(Some(Box::new(Ods::open(content, &archive)?))),
        None => Ok(None),
    }
}

#[cfg(test)]
pub(crate) mod tests;
