//! Reads CSV row by row, with only one row of limited size in memory.

use std::borrow::Cow;
use std::io::{self, BufRead, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use crate::error::ImportError;
use crate::input::{Input, MeteredReader};
use crate::text::{normalise_pasted, unescape_formula};

/// A longer row means that an unclosed quote has joined the rest of the file. The longest real row is below 64 KiB.
const ROW_MAX_BYTES: u64 = 1024 * 1024;

const BUFFER_BYTES: usize = 64 * 1024;

/// The most rows with an unclosed quote that are skipped. The text after each is read twice.
const UNCLOSED_MAX: usize = 100;

/// Why a row with a stray quote is left out.
pub(crate) const UNCLOSED_QUOTE: &str = "a quote is not closed, so nobody can tell which cell is which";

/// The rows of a file.
pub(crate) struct Rows {
    file: PathBuf,
    reader: csv::Reader<Rereadable>,
    record: csv::ByteRecord,
    line: u64,
    separator: u8,
    /// How many columns the header has, if there is one.
    header_columns: Option<usize>,
    /// The number and the text of each line that was skipped for an unclosed quote, and how many were reported.
    unclosed: Vec<(u64, String)>,
    reported: usize,
}

impl Rows {
    /// Opens a file, including its header.
    pub(crate) fn open(input: Input, separator: u8) -> Self {
        let file = input.path().to_owned();
        let reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(separator)
            // Not CRLF: the reader would leave each LF to the next record and count lines wrong.
            .terminator(csv::Terminator::Any(b'\n'))
            .buffer_capacity(BUFFER_BYTES)
            .from_reader(Rereadable {
                inner: MeteredReader::new(input.into_reader()),
                kept: Vec::new(),
                first: 0,
                at: 0,
            });
        let record = csv::ByteRecord::new();
        Self { file, reader, record, line: 1, separator, header_columns: None, unclosed: Vec::new(), reported: 0 }
    }

    /// Sets the number of columns. From now on, a line with an unclosed quote is skipped instead of joined with the rows below.
    pub(crate) fn with_columns(self, columns: usize) -> Self {
        Self { header_columns: Some(columns), ..self }
    }

    /// Changes the number of columns, for a further table in the file.
    pub(crate) fn set_columns(&mut self, columns: usize) {
        self.header_columns = Some(columns);
    }

    /// How many further lines the row has taken in, because two cells that are only a ditto mark (`"`) were read as the
    /// quotes around one.
    pub(crate) fn lines_between_dittos(&self) -> usize {
        let is_edge = |byte: Option<&u8>| byte.is_some_and(|byte| [self.separator, b'\r', b'\n'].contains(byte));
        let is_between = |cell: &&[u8]| is_edge(cell.first()) && is_edge(cell.last()) && cell.contains(&self.separator);
        self.cells().filter(is_between).map(|cell| memchr::memchr_iter(b'\n', cell).count()).sum()
    }

    /// Whether two stray quotes in one column have made a single cell of the rows from one to the other: the cell's
    /// lines then have the separators of rows. In a real text, a space follows a comma.
    pub(crate) fn has_swallowed_rows(&self) -> bool {
        let columns = self.columns();
        let has_rows = |(at, cell): (usize, &[u8])| {
            let width = |line: &[u8]| 1 + memchr::memchr_iter(self.separator, line).count();
            let widths = Vec::from_iter(cell.split(|byte| *byte == b'\n').map(width));
            let [first, middle @ .., last] = widths.as_slice() else { return false };
            let are_ends_whole = columns > 2 && at + first == columns && *last == at + 1;
            (are_ends_whole || middle.contains(&columns))
                && memchr::memmem::find(cell, &[self.separator, b' ']).is_none()
        };
        let mut with_lines = self.cells().enumerate().filter(|(_, cell)| cell.contains(&b'\n'));
        columns > 1 && with_lines.any(has_rows) && self.lines_between_dittos() == 0
    }

    /// The lines that were skipped since the last call.
    pub(crate) fn take_unclosed(&mut self) -> Vec<u64> {
        self.take_unclosed_lines().into_iter().map(|(line, _)| line).collect()
    }

    /// The same with their texts.
    pub(crate) fn take_unclosed_lines(&mut self) -> Vec<(u64, String)> {
        let from = std::mem::replace(&mut self.reported, self.unclosed.len());
        self.unclosed.get(from..).unwrap_or_default().to_vec()
    }

    /// Whether a quote in the row is not closed where its cell ends.
    pub(crate) fn is_misquoted(&self) -> bool {
        let begin = self.record.position().map_or(0, csv::Position::byte);
        well_quoted_columns(self.reader.get_ref().between(begin, self.reader.position().byte()), self.separator)
            .is_none()
    }

    /// How many empty lines were skipped before the row.
    pub(crate) fn empty_lines_before(&self) -> u64 {
        let begin = self.record.position().map_or(0, csv::Position::byte);
        let row = self.reader.get_ref().between(begin, self.reader.position().byte());
        row.iter().take_while(|byte| **byte == b'\n').count() as u64
    }

    pub(crate) fn file(&self) -> &Path {
        &self.file
    }

    /// Where the row that was read last begins, from 1.
    pub(crate) fn line(&self) -> u64 {
        self.line
    }

    /// Reads the next row, and returns whether there was one.
    pub(crate) fn advance(&mut self) -> Result<bool, ImportError> {
        loop {
            let begin = self.reader.position().clone();
            self.line = begin.line();
            self.reader.get_mut().begin_row(begin.byte());
            let found = self.reader.read_byte_record(&mut self.record);
            let has_lines = found.is_err() || memchr::memchr(b'\n', self.record.as_slice()).is_some();
            let Some(next) = has_lines.then(|| self.joined_row_start(&begin)).flatten() else {
                return found.map_err(|error| self.failure(error));
            };
            let line = text_of(self.reader.get_ref().between(begin.byte(), next.byte())).into_owned();
            self.unclosed.push((next.line() - 1, line));
            self.reader.seek(next).map_err(|error| self.failure(error))?;
        }
    }

    /// The position of the row's second line, if that line is a valid row and the whole row is not.
    fn joined_row_start(&self, begin: &csv::Position) -> Option<csv::Position> {
        let columns = self.header_columns.filter(|_| self.unclosed.len() < UNCLOSED_MAX)?;
        let is_whole = |row: &[u8]| well_quoted_columns(row, self.separator) == Some(columns);
        let row = self.reader.get_ref().between(begin.byte(), self.reader.position().byte());
        let blank = row.iter().take_while(|byte| **byte == b'\n').count();
        let mut lines = row.get(blank..)?.split_inclusive(|byte| *byte == b'\n');
        let (first, second) = (lines.next()?, lines.next()?);
        if (is_whole(row) && !self.has_swallowed_rows()) || !is_whole(second) {
            return None;
        }
        let mut next = begin.clone();
        next.set_byte(begin.byte() + (blank + first.len()) as u64).set_line(begin.line() + blank as u64 + 1);
        Some(next)
    }

    /// How long the row is, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.record.as_slice().len() + self.record.len()
    }

    pub(crate) fn columns(&self) -> usize {
        self.record.len()
    }

    /// A column's raw bytes.
    pub(crate) fn raw(&self, column: usize) -> &[u8] {
        self.record.get(column).unwrap_or_default()
    }

    /// A column's text, not trimmed.
    pub(crate) fn text(&self, column: usize) -> Cow<'_, str> {
        unescape_formula(text_of(self.raw(column)))
    }

    /// The columns that are not empty, each with its position from 0. Most cells of a wide table are empty.
    pub(crate) fn texts(&self) -> impl Iterator<Item = (usize, Cow<'_, str>)> {
        let cells = self.record.iter().enumerate().filter(|(_, cell)| !cell.is_empty());
        cells.map(|(at, cell)| (at, unescape_formula(text_of(cell))))
    }

    /// The raw bytes of all columns.
    pub(crate) fn cells(&self) -> impl Iterator<Item = &[u8]> {
        self.record.iter()
    }

    /// An error for the present row.
    pub(crate) fn malformed(&self, problem: String) -> ImportError {
        self.malformed_at(self.line, problem)
    }

    /// An error for this line.
    pub(crate) fn malformed_at(&self, line: u64, problem: String) -> ImportError {
        ImportError::Malformed { file: self.file.clone(), line, record: None, problem }
    }

    /// An error for an ambiguous file, which one of these options resolves.
    pub(crate) fn unclear_at(&self, line: u64, problem: String, options: &'static str) -> ImportError {
        ImportError::Unclear { file: self.file.clone(), line, problem, options }
    }

    fn failure(&self, error: csv::Error) -> ImportError {
        match error.into_kind() {
            csv::ErrorKind::Io(source) if source.kind() == io::ErrorKind::FileTooLarge => self.malformed(format!(
                "a row of more than {ROW_MAX_BYTES} bytes: a closing quote is missing, or this is not a list"
            )),
            csv::ErrorKind::Io(source) => ImportError::unreadable(&self.file, source),
            kind => self.malformed(format!("{kind:?}: not CSV")),
        }
    }
}

/// The input is UTF-8, and cells end at ASCII characters, so nothing is lost here.
pub(crate) fn text_of(cell: &[u8]) -> Cow<'_, str> {
    match String::from_utf8_lossy(cell) {
        Cow::Borrowed(text) => normalise_pasted(text),
        Cow::Owned(text) => Cow::Owned(text),
    }
}

/// How many cells a row has. `None` if a quoted cell does not end with its quote.
fn well_quoted_columns(row: &[u8], separator: u8) -> Option<usize> {
    #[derive(PartialEq)]
    enum Place {
        Start,
        Plain,
        Quoted,
        AfterQuote,
    }
    let (mut place, mut columns) = (Place::Start, 1);
    for byte in row.iter().copied().filter(|byte| !matches!(byte, b'\r' | b'\n')) {
        place = match (place, byte) {
            (Place::Quoted, b'"') => Place::AfterQuote,
            (Place::Quoted, _) | (Place::Start | Place::AfterQuote, b'"') => Place::Quoted,
            _ if byte == separator => {
                columns += 1;
                Place::Start
            }
            (Place::AfterQuote, byte) if byte != b' ' => return None,
            _ => Place::Plain,
        };
    }
    (place != Place::Quoted).then_some(columns)
}

/// A file whose bytes can be read again from the beginning of the present row.
struct Rereadable {
    inner: MeteredReader<Box<dyn BufRead>>,
    kept: Vec<u8>,
    /// Where the first kept byte is in the file.
    first: u64,
    /// How many of the kept bytes were read.
    at: usize,
}

impl Rereadable {
    fn place(&self, in_file: u64) -> Option<usize> {
        usize::try_from(in_file.checked_sub(self.first)?).ok().filter(|place| *place <= self.kept.len())
    }

    /// Starts the size limit for the row at this offset, and drops the bytes before it.
    fn begin_row(&mut self, in_file: u64) {
        self.inner.allow(ROW_MAX_BYTES);
        if let Some(done) = self.place(in_file).filter(|done| *done >= BUFFER_BYTES && *done <= self.at) {
            self.kept.drain(..done);
            (self.first, self.at) = (in_file, self.at - done);
        }
    }

    fn between(&self, begin: u64, end: u64) -> &[u8] {
        self.place(begin).zip(self.place(end)).and_then(|(begin, end)| self.kept.get(begin..end)).unwrap_or_default()
    }
}

impl Read for Rereadable {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let mut again = self.kept.get(self.at..).unwrap_or_default();
        let read = if again.is_empty() {
            let read = self.inner.read(buf)?;
            self.kept.extend_from_slice(buf.get(..read).unwrap_or_default());
            read
        } else {
            again.read(buf)?
        };
        self.at += read;
        Ok(read)
    }
}

impl Seek for Rereadable {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let SeekFrom::Start(in_file) = to else { return Err(io::ErrorKind::Unsupported.into()) };
        self.at = self.place(in_file).ok_or(io::ErrorKind::InvalidInput)?;
        Ok(in_file)
    }
}
