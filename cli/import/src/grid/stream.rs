//! All sheets, tables and rows of a spreadsheet, one after the other. One wrong row does not stop the rest.

use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

use super::part::{GridRow, NO_TABLE, Part, malformed};
pub use super::streamed_table::Shape;
use super::streamed_table::StreamedTable;
use super::{Grid, areas, of_table};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::workbook::{self, Rows};

/// How many rows of CSV the sample of a table has. That of a workbook has all.
const SAMPLE_ROWS: usize = 1_000;

/// Tells headers from other rows.
pub trait Headers {
    /// Whether a text is the header of a column that can be read.
    fn is_known(&self, cell: &str) -> bool;

    /// Whether a row begins a table. `present` is the header above it in its sheet.
    fn is_header(&self, cells: &[String], present: Option<&[String]>) -> bool;

    /// Whether headers are absent, so that each sheet is one table without a header.
    fn are_absent(&self) -> bool;
}

/// A row that is not blank, and no header.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamedRow {
    /// It ends with its last cell that is not blank.
    pub row: GridRow,
    /// It is whole in a workbook, and above the first header.
    pub shape: Shape,
    /// Whether the next row is a header.
    pub is_above_header: bool,
}

/// What comes next in a file.
#[derive(Debug)]
pub enum GridEvent {
    /// The name of a sheet with rows, and whether it was asked for. Its rows follow if it was, unless it has no
    /// header and is larger than a table can be.
    Sheet(String, bool),
    /// A header with its first rows as a sample, and how many of those are short. All its rows follow.
    Table(Box<Grid>, usize),
    /// A row of the last table of the sheet, or one above the first.
    Row(StreamedRow),
}

/// Reads CSV of any length, or a workbook with one sheet in memory at a time.
pub struct Tables<H> {
    path: PathBuf,
    headers: H,
    source: Source,
    ready: VecDeque<Line>,
    /// The last header that was read.
    header: Option<Vec<String>>,
    hidden_columns: BTreeSet<usize>,
    is_from_1904: bool,
}

enum Source {
    Table(Box<StreamedTable>),
    /// A workbook, with the names of the sheets to read, or no names to read all.
    Workbook(Box<dyn Rows>, Vec<String>),
    Ended,
}

enum Line {
    Sheet(String, bool),
    Header(GridRow),
    Row(GridRow, Shape),
}

impl<H: Headers> Tables<H> {
    /// Opens XLSX, XLS, ODS or CSV. Without names of `sheets` it reads all, also the hidden ones.
    ///
    /// # Errors
    /// The file cannot be read, or has no such sheet.
    pub fn open(
        path: &Path,
        sheets: &[String],
        hints: &Hints,
        headers: H,
        progress: &Progress,
    ) -> Result<Self, ImportError> {
        let mut ready = VecDeque::new();
        let source = if workbook::looks_like(Input::open(path, hints.encoding, &Progress::default())?.peek()?) {
            let open =
                |progress: &Progress| workbook::rows(path, progress)?.ok_or_else(|| malformed(path, 1, NO_TABLE));
            if !sheets.is_empty() {
                check_sheets(path, &mut *open(&Progress::default())?, sheets)?;
            }
            Source::Workbook(open(progress)?, sheets.to_vec())
        } else {
            let (rows, _, columns) = of_table::open(path, hints, &|cell| headers.is_known(cell), progress)?;
            let mut table = StreamedTable::new(rows);
            if headers.are_absent() {
                table.begin_without_header(columns);
                ready.push_back(Line::Header(GridRow::default()));
            }
            Source::Table(Box::new(table))
        };
        let hidden_columns = BTreeSet::new();
        Ok(Self { path: path.to_owned(), headers, source, ready, header: None, hidden_columns, is_from_1904: false })
    }

    fn read(&mut self) -> Result<Option<GridEvent>, ImportError> {
        if self.ready.is_empty() {
            self.read_sheet()?;
        }
        self.read_rows(2)?;
        Ok(match self.ready.pop_front() {
            None => None,
            Some(Line::Sheet(name, is_wanted)) => Some(GridEvent::Sheet(name, is_wanted)),
            Some(Line::Header(header)) => Some(self.table(header)?),
            Some(Line::Row(row, shape)) => {
                let is_above_header = matches!(self.ready.front(), Some(Line::Header(_)));
                Some(GridEvent::Row(StreamedRow { row, shape, is_above_header }))
            }
        })
    }

    fn table(&mut self, header: GridRow) -> Result<GridEvent, ImportError> {
        self.read_rows(SAMPLE_ROWS)?;
        let (mut sample, mut short_rows) = (Part::with_header_at(0), 0);
        (sample.hidden_columns, sample.is_from_1904) = (self.hidden_columns.clone(), self.is_from_1904);
        sample.push(&self.path, header)?;
        for line in &self.ready {
            let Line::Row(row, shape) = line else { break };
            short_rows += usize::from(*shape == Shape::Short);
            if matches!(shape, Shape::Whole | Shape::Short) {
                sample.push(&self.path, row.clone())?;
            }
        }
        Ok(GridEvent::Table(Box::new(Grid::of(sample)), short_rows))
    }

    /// Reads CSV until so many lines are ready.
    fn read_rows(&mut self, count: usize) -> Result<(), ImportError> {
        while self.ready.len() < count && matches!(self.source, Source::Table(_)) {
            let Source::Table(mut table) = std::mem::replace(&mut self.source, Source::Ended) else { break };
            let lost = |row| self.ready.push_back(Line::Row(row, Shape::Lost));
            let Some(mut row) = table.next(lost)? else { break };
            if self.is_header(&row) {
                table.begin_table(&row);
                self.push_header(row);
            } else {
                let shape = table.fit(&mut row);
                self.ready.push_back(Line::Row(row, shape));
            }
            self.source = Source::Table(table);
        }
        Ok(())
    }

    /// Reads the next sheet of a workbook that has rows.
    fn read_sheet(&mut self) -> Result<(), ImportError> {
        while self.ready.is_empty()
            && let Source::Workbook(sheets, wanted) = &mut self.source
        {
            let Some(name) = sheets.next_sheet()? else {
                self.source = Source::Ended;
                break;
            };
            let Some(first) = sheets.next_row()? else { continue };
            let is_wanted = wanted.is_empty() || wanted.iter().any(|wanted| name.is(wanted));
            let part = is_wanted.then(|| sheet(&self.path, &mut **sheets, first, &self.headers)).transpose();
            let part = part.map_err(|error| in_sheet(error, &name.name))?.flatten().unwrap_or_default();
            (self.header, self.hidden_columns, self.is_from_1904) = (None, part.hidden_columns, sheets.is_from_1904());
            self.ready.push_back(Line::Sheet(name.name, is_wanted));
            if self.headers.are_absent() && !part.rows.is_empty() {
                self.ready.push_back(Line::Header(GridRow::default()));
            }
            for row in part.rows {
                match self.is_header(&row) {
                    true => self.push_header(row),
                    false => self.ready.push_back(Line::Row(row, Shape::Whole)),
                }
            }
        }
        Ok(())
    }

    fn is_header(&self, row: &GridRow) -> bool {
        self.header.as_ref() == Some(&row.cells) || self.headers.is_header(&row.cells, self.header.as_deref())
    }

    /// People repeat the header on each page. That begins no table.
    fn push_header(&mut self, row: GridRow) {
        if self.header.replace(row.cells.clone()).is_none_or(|before| before != row.cells) {
            self.ready.push_back(Line::Header(row));
        }
    }
}

impl<H: Headers> Iterator for Tables<H> {
    type Item = Result<GridEvent, ImportError>;

    fn next(&mut self) -> Option<Self::Item> {
        self.read().transpose()
    }
}

/// The rows of the present sheet. `None` if it has no header, and is larger than a table can be.
fn sheet(
    path: &Path,
    rows: &mut dyn Rows,
    first: workbook::Row,
    headers: &impl Headers,
) -> Result<Option<Part>, ImportError> {
    let (mut part, mut header_at, mut next) = (Part::default(), None::<usize>, Some(first));
    while let Some(row) = next {
        match (part.push(path, GridRow::of_workbook(path, &row)?), header_at) {
            (Ok(()), _) => {}
            (Err(error), Some(_)) => return Err(error),
            (Err(_), None) => return Ok(None),
        }
        // Of a header in several rows, the last one counts.
        let at = part.rows.len() - 1;
        let cells = |at: usize| part.rows.get(at).map_or(&[][..], |row| &row.cells);
        if header_at.is_none_or(|header| header + 1 == at) && headers.is_header(cells(at), header_at.map(cells)) {
            header_at = Some(at);
        }
        next = rows.next_row()?;
    }
    let Some(header_at) = header_at else { return Ok(Some(part)) };
    part.header_at = header_at;
    areas::apply(path, &mut part, rows.take_areas())?;
    Ok(Some(part))
}

fn check_sheets(path: &Path, rows: &mut dyn Rows, wanted: &[String]) -> Result<(), ImportError> {
    let mut names = Vec::new();
    while let Some(name) = rows.next_sheet()? {
        names.extend(rows.next_row()?.map(|_| name));
    }
    let Some(missing) = wanted.iter().find(|wanted| !names.iter().any(|name| name.is(wanted))) else { return Ok(()) };
    let all = names.iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(", ");
    Err(malformed(path, 1, format!("no sheet `{missing}` with rows: there are {all}")))
}

fn in_sheet(mut error: ImportError, sheet: &str) -> ImportError {
    if let ImportError::Malformed { problem, .. } = &mut error {
        *problem = format!("sheet `{sheet}`: {problem}");
    }
    error
}
