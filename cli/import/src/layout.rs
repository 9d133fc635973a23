//! Detects how a table was saved: its separator, header row and order of day and month. Files do not declare these, and
//! they depend on the spreadsheet's language, so the whole file is examined once.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use comity_core::values::edtf::PartialDate;

use crate::dates::{self, DayOrder, DayOrderClues};
use crate::element::non_blank;
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::Input;
use crate::rows::Rows;

/// The header is within this many rows: people put titles above it.
const HEADER_MAX_ROWS: usize = 20;
/// The header is within this many bytes.
const START_BYTES: usize = 32 * 1024;
/// The separators of cells. Semicolons are usual where commas are decimal points.
pub(crate) const SEPARATORS: [u8; 4] = *b",;\t|";

/// Lines that may follow the last row: the end-of-file mark of DOS, and the end of a Markdown code block.
pub(crate) const ENDS: [&str; 2] = ["\u{1A}", "```"];

/// The longest date, including a time after it.
const DATE_MAX_BYTES: usize = 40;

/// The columns of a format, by the names that importers ask for.
pub(crate) struct Columns {
    /// The columns that every edition has, and that identify the list.
    pub(crate) needed: &'static [&'static str],
    /// The optional columns that are read.
    pub(crate) known: &'static [&'static str],
    /// The columns that contain dates.
    pub(crate) dates: &'static [&'static str],
    /// The columns that contain dates of birth.
    pub(crate) births: &'static [&'static str],
    /// The order in which the authority writes `07/02/1961`. `None` if it writes `1961-02-07`: then another form comes from saving the list
    /// again.
    pub(crate) order: Option<DayOrder>,
}

/// How a table was saved.
#[derive(Debug)]
pub(crate) struct Layout {
    pub(crate) separator: u8,
    /// How many rows come before the data, including the header.
    pub(crate) rows_above: usize,
    /// The names of the columns. Known columns have the format's spelling.
    pub(crate) columns: Vec<String>,
    /// The positions of the columns that are not to be read.
    pub(crate) left_out: BTreeSet<usize>,
    /// The order of day and month, for each column of dates.
    pub(crate) dates: HashMap<usize, DayOrder>,
    /// The columns that contain dates of birth.
    pub(crate) births: &'static [&'static str],
    /// Whether the numbers of days are counted from 1904.
    pub(crate) is_from_1904: bool,
    /// The order of dates above the header, if it is known.
    order: Option<DayOrder>,
    /// The line of the last row, if only that row has fewer cells than the header. Then the file is truncated.
    pub(crate) cut_at: Option<u64>,
}

impl Layout {
    /// Reads a table once to find its layout.
    pub(crate) fn of(input: Input, expected: &Columns, hints: &Hints) -> Result<Self, ImportError> {
        Self::with_cells(input, expected, hints, &[], &mut |_| {})
    }

    /// Like [`Self::of`], and passes on the raw cells of these columns, row by row.
    pub(crate) fn with_cells(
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
            expected.needed.iter().chain(expected.known).map(|name| (normalise_column_name(name), *name)).collect();
        let named = |cell: &String| {
            let found = known.iter().find(|(folded, _)| *folded == self::normalise_column_name(cell));
            found.map_or_else(|| cell.clone(), |(_, name)| (*name).to_owned())
        };
        let columns: Vec<String> = header.iter().map(named).collect();
        let is_known = |name: &str| known.iter().any(|(_, known)| *known == name);
        let left_out = left_out_among(columns.iter().map(String::as_str).enumerate(), is_known, hints);
        let left_out = left_out.map_err(|problem| ImportError::Malformed {
            file: input.path().to_owned(),
            line: rows_above as u64 + 1,
            record: None,
            problem,
        })?;
        // A missing column has no cell in any row.
        let place = |name: &&str| columns.iter().position(|column| column == name).unwrap_or(usize::MAX);
        let wanted: Vec<usize> = wanted.iter().map(place).collect();
        let holds_dates: Vec<bool> = columns.iter().map(|column| expected.dates.contains(&column.as_str())).collect();

        let is_from_1904 = input.is_from_1904();
        let mut rows = Rows::open(input, separator).with_columns(columns.len());
        let mut whole = DayOrderClues::default();
        let mut by_column: HashMap<usize, DayOrderClues> = HashMap::new();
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
                if cell.len() <= DATE_MAX_BYTES
                    && cell.is_ascii()
                    && let Ok(text) = std::str::from_utf8(cell)
                {
                    if DayOrderClues::is_any(text) {
                        whole.add(text);
                    }
                    if holds_dates.get(at).is_some_and(|holds| *holds) {
                        by_column.entry(at).or_default().add(text);
                    }
                }
            }
        }
        let order = |evidence: &DayOrderClues| match hints.day_order {
            Some(order) => Ok(order),
            None => {
                evidence.order(&whole, expected.order).map_err(|problem| rows.unclear_at(1, problem, DayOrder::OPTIONS))
            }
        };
        if let Some(problem) = by_column.values().find_map(DayOrderClues::swapped_order_problem) {
            return Err(rows.malformed_at(1, problem));
        }
        // A column with only other forms, such as serial numbers, also gets an order. It does not matter which.
        let dated = columns.iter().enumerate().filter(|(_, name)| expected.dates.contains(&name.as_str()));
        let dates = dated.map(|(at, _)| Ok((at, by_column.get(&at).map_or(Ok(DayOrder::default()), order)?)));
        let dates = dates.collect::<Result<_, ImportError>>()?;
        let order = hints.day_order.or_else(|| whole.order(&whole, expected.order).ok());
        let births = expected.births;
        Ok(Self {
            separator,
            rows_above,
            columns,
            left_out,
            dates,
            births,
            is_from_1904,
            order,
            cut_at: cut_at.filter(|_| short == 1),
        })
    }

    /// The date in a cell above the header, if it is unambiguous.
    pub(crate) fn day_above(&self, text: &str) -> Option<PartialDate> {
        match self.order {
            Some(order) => dates::parse_saved_listing_date(text, order),
            None => dates::in_any_order(text, dates::parse_saved_listing_date),
        }
    }
}

/// The positions of the columns that are not to be read.
///
/// # Errors
/// The problem in words, if two columns have one known name. Nothing shows which of them is the authority's.
pub(crate) fn left_out_among<'a>(
    columns: impl Iterator<Item = (usize, &'a str)>,
    is_known: impl Fn(&str) -> bool,
    hints: &Hints,
) -> Result<BTreeSet<usize>, String> {
    let mut known = HashMap::new();
    let mut left_out = BTreeSet::new();
    for (at, name) in columns.filter(|_| hints.only_official_columns) {
        if !is_known(name) {
            left_out.insert(at);
        } else if let Some(first) = known.insert(name, at) {
            let both = format!("columns {} and {} are both named `{name}`", first + 1, at + 1);
            return Err(format!("{both}: rename or delete the one that is not the authority's"));
        }
    }
    Ok(left_out)
}

/// The name of a column for people. `at` counts from 0.
pub(crate) fn column_name(header: &str, at: usize) -> Cow<'_, str> {
    if header.is_empty() { format!("column {}", at + 1).into() } else { header.into() }
}

/// Whether these first bytes are those of a table with these columns.
pub(crate) fn has_columns(start: &[u8], columns: &[&str]) -> bool {
    header(start, columns).is_some()
}

/// The columns of any table with these first bytes, for an error message. `None` if it is not a table.
pub(crate) fn columns_in(start: &[u8]) -> Option<Vec<String>> {
    let start = start.get(..START_BYTES).unwrap_or(start);
    if std::str::from_utf8(start).is_err_and(|error| error.error_len().is_some()) || start.contains(&0) {
        return None;
    }
    let rows = SEPARATORS.into_iter().flat_map(|separator| first_rows(start, separator));
    // The header has more cells than the titles above it.
    let filled = |row: &Vec<String>| row.iter().filter(|cell| !cell.is_empty()).count();
    let widest = rows.reduce(|widest, row| if filled(&row) > filled(&widest) { row } else { widest })?;
    (filled(&widest) > 1).then(|| widest.into_iter().filter(|cell| !cell.is_empty()).collect())
}

/// Finds the header, which is the first row with these columns. Returns the separator, the number of rows up to and including the header,
/// and the header.
fn header(start: &[u8], needed: &[&str]) -> Option<(u8, usize, Vec<String>)> {
    let start = start.get(..START_BYTES).unwrap_or(start);
    let needed: Vec<String> = needed.iter().map(|name| normalise_column_name(name)).collect();
    SEPARATORS.into_iter().find_map(|separator| {
        let (at, header) = first_rows(start, separator).enumerate().find(|(_, row)| {
            let row: Vec<String> = row.iter().map(|cell| normalise_column_name(cell)).collect();
            needed.iter().all(|name| row.contains(name))
        })?;
        Some((separator, at + 1, header))
    })
}

fn first_rows(start: &[u8], separator: u8) -> impl Iterator<Item = Vec<String>> {
    let mut builder = csv::ReaderBuilder::new();
    builder.has_headers(false).flexible(true).delimiter(separator).terminator(csv::Terminator::Any(b'\n'));
    let cell = |cell: &[u8]| non_blank(&String::from_utf8_lossy(cell)).unwrap_or_default().to_owned();
    let rows = builder.from_reader(start).into_byte_records();
    rows.take(HEADER_MAX_ROWS).map_while(Result::ok).map(move |row| row.iter().map(cell).collect())
}

/// Whether a file's name for a column matches the format's name.
pub(crate) fn is_column(known: &str, stated: &str) -> bool {
    known == stated || normalise_column_name(known) == normalise_column_name(stated)
}

/// Normalises a column's name, so that `Name 6` equals `NAME_6`. A leading underscore is kept, because `_id` is not the common `id`.
pub(crate) fn normalise_column_name(name: &str) -> String {
    let name = name.trim();
    let plain = name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase);
    name.chars().take_while(|c| *c == '_').chain(plain).collect()
}
