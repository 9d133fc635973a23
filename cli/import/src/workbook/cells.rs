//! Rows and cells, for all workbook formats.

use std::path::Path;
use std::rc::Rc;

use comity_core::edtf::PartialDate;

use crate::element::filled;
use crate::error::ImportError;
use crate::text::without_entities;

/// A workbook that is read sheet by sheet, and each row by row.
pub(crate) trait Rows {
    /// Goes to the next sheet, and returns its name. `None` at the end.
    fn next_sheet(&mut self) -> Result<Option<String>, ImportError>;

    /// The next row of the sheet that is not empty. `None` at its end.
    fn next_row(&mut self) -> Result<Option<Row>, ImportError>;

    /// For a table, the lines that were skipped because of an unclosed quote.
    fn take_unclosed(&mut self) -> Vec<u64> {
        Vec::new()
    }

    /// Whether days are counted from 1904, as old Macintosh versions did.
    fn is_from_1904(&self) -> bool {
        false
    }

    /// The day on which it was last saved, if it records that.
    fn saved_on(&self) -> Option<PartialDate> {
        None
    }
}

/// A row: its number from 1, and its cells that are not empty, each with its column from 0.
#[derive(Debug, Clone)]
pub(crate) struct Row {
    pub(crate) number: u64,
    pub(crate) cells: Vec<(usize, Cell)>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Cell {
    /// Text, without the space around it.
    Text(Rc<str>),
    /// A number as written. It may be a day: [`Sheet::day`](super::Sheet::day) says which.
    Number(Rc<str>),
}

impl Cell {
    /// The text as a reader sees it. A date is its serial number.
    pub(crate) fn text(&self) -> &str {
        match self {
            Self::Text(text) | Self::Number(text) => text,
        }
    }

    /// A cell with a text. `None` if that is blank.
    pub(super) fn of_text(text: &str) -> Option<Self> {
        filled(&without_entities(text)).map(|text| Self::Text(text.into()))
    }

    /// A boolean cell as text. Spreadsheets store the surname TRUE as a boolean.
    pub(super) fn of_boolean(is_true: bool) -> Self {
        Self::Text(if is_true { "TRUE" } else { "FALSE" }.into())
    }

    /// A cell with a number in plain digits. A workbook may store it as `2.87123456789E+11`.
    pub(super) fn of_number(text: &str) -> Self {
        /// A workbook loses digits of larger numbers.
        const EXACT_BELOW: f64 = 1e15;
        let value = text.parse::<f64>().ok().filter(|_| text.contains(['.', 'e', 'E']));
        let whole = value.filter(|n| n.fract() == 0.0 && n.abs() < EXACT_BELOW);
        Self::Number(whole.map_or_else(|| text.into(), |n| format!("{n:.0}").into()))
    }
}

/// The least number of digits for each cell format. `000000000` shows 478882 with the leading zeros of a document number.
#[derive(Default)]
pub(super) struct Widths(Vec<u8>);

impl Widths {
    /// The most formats that are read. This is Excel's limit.
    pub(super) const MAX: usize = 65_536;

    /// How many digits a format shows at least, as it is written. `None` if it is of another kind.
    pub(super) fn of(format: &str) -> Option<u8> {
        let is_of_zeros = format.len() > 1 && format.bytes().all(|byte| byte == b'0');
        u8::try_from(format.len()).ok().filter(|_| is_of_zeros)
    }

    /// Adds the next format of cells.
    pub(super) fn push(&mut self, width: Option<&u8>) {
        if self.0.len() < Self::MAX {
            self.0.push(width.copied().unwrap_or_default());
        }
    }

    /// A number as a cell of that format shows it.
    pub(super) fn shown(&self, format: Option<usize>, cell: Cell) -> Cell {
        let width = format.and_then(|format| self.0.get(format)).copied().map_or(0, usize::from);
        match &cell {
            Cell::Number(number) if number.len() < width && number.bytes().all(|byte| byte.is_ascii_digit()) => {
                Cell::Number(format!("{number:0>width$}").into())
            }
            _ => cell,
        }
    }
}

/// Texts that cells share, up to a size limit.
#[derive(Default)]
pub(super) struct Shared {
    texts: Vec<Rc<str>>,
    bytes: usize,
}

impl Shared {
    /// The memory limit for a workbook's shared texts. Australia's list has 2 MiB.
    const MAX_BYTES: usize = 64 * 1024 * 1024;
    /// The memory of a shared text without its bytes.
    const TEXT_BYTES: usize = 48;

    /// Adds a text, and returns whether there was room.
    #[must_use]
    pub(super) fn push(&mut self, text: &str) -> bool {
        let text = without_entities(text);
        let text = filled(&text).unwrap_or_default();
        self.bytes += text.len() + Self::TEXT_BYTES;
        let has_room = self.bytes <= Self::MAX_BYTES;
        if has_room {
            self.texts.push(text.into());
        }
        has_room
    }

    /// The cell for the shared text with this index. `Some(None)` if the text is blank.
    pub(super) fn cell(&self, at: usize) -> Option<Option<Cell>> {
        self.texts.get(at).map(|text| (!text.is_empty()).then(|| Cell::Text(Rc::clone(text))))
    }
}

/// The most sheets of a workbook that are read.
pub(super) const SHEETS_MAX: usize = 50;

pub(super) const HAS_PASSWORD: &str = "the workbook has a password: save it without one";
pub(super) const TOO_MUCH_TEXT: &str = "more text than any list has in a workbook";

pub(super) fn malformed(path: &Path, row: u64, problem: &str) -> ImportError {
    ImportError::Malformed { file: path.to_owned(), line: row, record: None, problem: problem.to_owned() }
}
