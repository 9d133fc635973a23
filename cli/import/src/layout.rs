//! Detects how a table was saved: its separator, header row, code page and order of day and month. Files do not declare these, and they
//! depend on the spreadsheet's language, so the whole file is examined once.

use std::collections::HashMap;

use comity_core::edtf::PartialDate;

use crate::dates::{self, DayOrder, Evidence};
use crate::element::filled;
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::Input;
use crate::rows::Rows;
use crate::text::{CodePage, Recognition};

/// The header stands within so many rows: people put titles above it.
const HEADER_MAX_ROWS: usize = 20;
/// The header stands within so many bytes.
const START_BYTES: usize = 32 * 1024;
/// What tables are parted by: commas, semicolons where commas are decimal points, tabs, bars.
const SEPARATORS: [u8; 4] = [b',', b';', b'\t', b'|'];

/// What stands alone behind the last row: DOS's mark, and the fence that web pages and chats put around a table.
pub(crate) const ENDS: [&str; 2] = ["\u{1A}", "```"];

/// No date is longer, with the time that a program wrote behind it.
const DATE_MAX_BYTES: usize = 40;

/// The columns of a format, by the names that importers ask for.
pub(crate) struct Columns {
    /// What each edition has, and no other list.
    pub(crate) needed: &'static [&'static str],
    /// The others that are read.
    pub(crate) known: &'static [&'static str],
    /// Those of both that hold dates.
    pub(crate) dates: &'static [&'static str],
    /// Those of them that say when somebody was born.
    pub(crate) births: &'static [&'static str],
    /// How the authority itself writes `07/02/1961`; nothing where it writes `1961-02-07`, so that whoever saved the list again wrote the other.
    pub(crate) order: Option<DayOrder>,
}

/// How a table was saved.
#[derive(Debug)]
pub(crate) struct Layout {
    pub(crate) separator: u8,
    pub(crate) code_page: CodePage,
    /// The same, if the letters alone show it and it can be another.
    pub(crate) guessed: Option<CodePage>,
    /// How many rows stand before those of the list, the header among them.
    pub(crate) rows_above: usize,
    /// The names of the columns, as the format has them where it knows them.
    pub(crate) columns: Vec<String>,
    /// Which number of a date is the day, by column, where it holds dates.
    pub(crate) dates: HashMap<usize, DayOrder>,
    /// The columns that say when somebody was born.
    pub(crate) births: &'static [&'static str],
    /// Whether the numbers of days are counted from 1904.
    pub(crate) is_from_1904: bool,
    /// That of dates above the header, where anything shows it.
    order: Option<DayOrder>,
    /// The line of the last row, where it alone has fewer cells than the header: the file was cut there.
    pub(crate) cut_at: Option<u64>,
}

impl Layout {
    /// Reads a table once for how it was saved.
    pub(crate) fn of(input: Input, expected: &Columns, hints: &Hints) -> Result<Self, ImportError> {
        Self::and_cells(input, expected, hints, &[], &mut |_| {})
    }

    /// The same, and hands on the cells of these columns, row by row and as they stand: in which code page they are is known at the end.
    pub(crate) fn and_cells(
        mut input: Input,
        expected: &Columns,
        hints: &Hints,
        wanted: &[&str],
        take: &mut dyn FnMut(&[&[u8]]),
    ) -> Result<Self, ImportError> {
        let Some((separator, rows_above, header)) = header(input.peek()?, expected.needed) else {
            let file = input.path().to_owned();
            let problem = format!(
                "no header row with the columns {} among the first {HEADER_MAX_ROWS} rows",
                expected.needed.join(", ")
            );
            return Err(ImportError::Malformed { file, line: 1, record: None, problem });
        };
        let known: Vec<(String, &str)> =
            expected.needed.iter().chain(expected.known).map(|name| (folded(name), *name)).collect();
        let named = |cell: &String| {
            let found = known.iter().find(|(folded, _)| *folded == self::folded(cell));
            found.map_or_else(|| cell.clone(), |(_, name)| (*name).to_owned())
        };
        let columns: Vec<String> = header.iter().map(named).collect();
        // Where a column is not there, no row has a cell.
        let place = |name: &&str| columns.iter().position(|column| column == name).unwrap_or(usize::MAX);
        let wanted: Vec<usize> = wanted.iter().map(place).collect();
        let holds_dates: Vec<bool> = columns.iter().map(|column| expected.dates.contains(&column.as_str())).collect();

        let is_from_1904 = input.is_from_1904();
        let mut rows = Rows::open(input, separator, hints.code_page.unwrap_or_default()).with_columns(columns.len());
        let (mut recognition, mut whole) = (Recognition::default(), Evidence::default());
        let mut by_column: HashMap<usize, Evidence> = HashMap::new();
        let mut first_strange = None;
        let (mut read, mut short, mut cut_at) = (0, 0, None);
        while rows.advance()? {
            read += 1;
            let is_end = |cell: &[u8]| cell.is_empty() || ENDS.iter().any(|end| end.as_bytes() == cell);
            if read > rows_above && !rows.cells().all(|cell| is_end(cell.trim_ascii())) {
                let is_short = rows.columns() < columns.len();
                short += usize::from(is_short);
                cut_at = is_short.then(|| rows.line());
            }
            if read > rows_above && !wanted.is_empty() {
                take(&wanted.iter().map(|at| rows.raw(*at)).collect::<Vec<_>>());
            }
            for (at, cell) in rows.cells().enumerate().filter(|(_, cell)| !cell.is_empty()) {
                if !cell.is_ascii() {
                    if first_strange.is_none() && std::str::from_utf8(cell).is_err() {
                        first_strange = Some(rows.line());
                    }
                    recognition.add(cell);
                } else if cell.len() <= DATE_MAX_BYTES
                    && let Ok(text) = std::str::from_utf8(cell)
                {
                    if Evidence::is_any(text) {
                        whole.add(text);
                    }
                    if holds_dates.get(at).is_some_and(|holds| *holds) {
                        by_column.entry(at).or_default().add(text);
                    }
                }
            }
        }
        let code_page = match hints.code_page {
            Some(code_page) => code_page,
            None => recognition.finish().ok_or_else(|| {
                let problem = "not UTF-8 text, and in which encoding it is cannot be told: say it with --encoding, or save the file as UTF-8";
                rows.unclear_at(first_strange.unwrap_or(1), problem.to_owned(), "--encoding windows-1252, or another")
            })?,
        };
        let order = |evidence: &Evidence| match hints.day_order {
            Some(order) => Ok(order),
            None => {
                evidence.order(&whole, expected.order).map_err(|problem| rows.unclear_at(1, problem, DayOrder::OPTIONS))
            }
        };
        if let Some(problem) = by_column.values().find_map(Evidence::is_mixed_up) {
            return Err(rows.malformed_at(1, problem));
        }
        // A column of other forms alone, such as spreadsheets' numbers, has an order too: it does not matter which.
        let dated = columns.iter().enumerate().filter(|(_, name)| expected.dates.contains(&name.as_str()));
        let dates = dated.map(|(at, _)| Ok((at, by_column.get(&at).map_or(Ok(DayOrder::default()), order)?)));
        let dates = dates.collect::<Result<_, ImportError>>()?;
        let order = hints.day_order.or_else(|| whole.order(&whole, expected.order).ok());
        let births = expected.births;
        Ok(Self {
            separator,
            code_page,
            guessed: (hints.code_page.is_none() && first_strange.is_some()).then_some(code_page),
            rows_above,
            columns,
            dates,
            births,
            is_from_1904,
            order,
            cut_at: cut_at.filter(|_| short == 1),
        })
    }

    /// The day that a cell above the header names, where it can be one alone.
    pub(crate) fn day_above(&self, text: &str) -> Option<PartialDate> {
        match self.order {
            Some(order) => dates::saved_of_list(text, order),
            None => dates::in_any_order(text, dates::saved_of_list),
        }
    }
}

/// Whether a file that begins so is a table with these columns.
pub(crate) fn has_columns(start: &[u8], columns: &[&str]) -> bool {
    header(start, columns).is_some()
}

/// The columns of whatever table begins so, to be told to whoever gave another one; nothing where it is none.
pub(crate) fn columns_in(start: &[u8]) -> Option<Vec<String>> {
    let start = start.get(..START_BYTES).unwrap_or(start);
    if std::str::from_utf8(start).is_err_and(|error| error.error_len().is_some()) || start.contains(&0) {
        return None;
    }
    let rows = SEPARATORS.into_iter().flat_map(|separator| first_rows(start, separator));
    // Of titles and headers, the header has the most.
    let filled = |row: &Vec<String>| row.iter().filter(|cell| !cell.is_empty()).count();
    let widest = rows.reduce(|widest, row| if filled(&row) > filled(&widest) { row } else { widest })?;
    (filled(&widest) > 1).then(|| widest.into_iter().filter(|cell| !cell.is_empty()).collect())
}

/// What parts the cells of a table that begins so, how many rows there are to the end of its header, and the header: the first row with
/// these columns.
fn header(start: &[u8], needed: &[&str]) -> Option<(u8, usize, Vec<String>)> {
    let start = start.get(..START_BYTES).unwrap_or(start);
    let needed: Vec<String> = needed.iter().map(|name| folded(name)).collect();
    SEPARATORS.into_iter().find_map(|separator| {
        let (at, header) = first_rows(start, separator).enumerate().find(|(_, row)| {
            let row: Vec<String> = row.iter().map(|cell| folded(cell)).collect();
            needed.iter().all(|name| row.contains(name))
        })?;
        Some((separator, at + 1, header))
    })
}

fn first_rows(start: &[u8], separator: u8) -> impl Iterator<Item = Vec<String>> {
    let mut builder = csv::ReaderBuilder::new();
    builder.has_headers(false).flexible(true).delimiter(separator).terminator(csv::Terminator::Any(b'\n'));
    let cell = |cell: &[u8]| filled(&String::from_utf8_lossy(cell)).unwrap_or_default().to_owned();
    let rows = builder.from_reader(start).into_byte_records();
    rows.take(HEADER_MAX_ROWS).map_while(Result::ok).map(move |row| row.iter().map(cell).collect())
}

/// Whether a column of a file is that one of the format.
pub(crate) fn is_column(known: &str, stated: &str) -> bool {
    known == stated || folded(known) == folded(stated)
}

/// A column's name as databases and spreadsheets leave it: `Name 6`, `NAME_6`. What `_id` begins with belongs to it: many tables have an `id`.
fn folded(name: &str) -> String {
    let name = name.trim();
    let plain = name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase);
    name.chars().take_while(|c| *c == '_').chain(plain).collect()
}
