//! The rows of one of OFAC's CSV files. There is no header. Rows begin with a number and are sorted by it. `-0- ` is
//! null, and 0x1A ends the file.

use std::borrow::Cow;

use crate::error::ImportError;
use crate::input::Input;
use crate::rows::Rows;
use crate::text::record_number;

const END_MARK: u8 = 0x1A;

/// A file of the set, read row by row.
pub(super) struct Table {
    rows: Rows,
    columns: usize,
    /// The subject's number in the row that was read last. `None` before the first and after the last one.
    uid: Option<u64>,
    /// Whether that row was returned.
    is_taken: bool,
    /// Whether the closing mark was read.
    is_closed: bool,
    /// The size of the rows of that subject that were returned.
    subject_bytes: usize,
    /// Unreadable rows with their lines, for the caller to count.
    left_out: Vec<(u64, String)>,
    /// Whether rows of unknown subjects are skipped.
    skips_unknown: bool,
}

/// The limit for one subject in one file. Real ones stay below 100 KiB.
const SUBJECT_MAX_BYTES: usize = 4 * 1024 * 1024;

impl Table {
    /// Opens a file of rows of that many columns.
    pub(super) fn open(mut input: Input, columns: usize) -> Result<Self, ImportError> {
        let separator = separator(input.peek()?).unwrap_or(b',');
        let rows = Rows::open(input, separator);
        let left_out = Vec::new();
        Ok(Self {
            rows,
            columns,
            uid: None,
            is_taken: true,
            is_closed: false,
            subject_bytes: 0,
            left_out,
            skips_unknown: false,
        })
    }

    /// Skips rows of unknown subjects from now on, because their rows in the main file could not be read.
    pub(super) fn skip_unknown(&mut self) {
        self.skips_unknown = true;
    }

    /// Whether a row could not be read since the last call of `take_left_out`.
    pub(super) fn has_left_out(&self) -> bool {
        !self.left_out.is_empty()
    }

    /// The rows that could not be read since the last call.
    pub(super) fn take_left_out(&mut self) -> Vec<(u64, String)> {
        std::mem::take(&mut self.left_out)
    }

    /// The rows, for error messages.
    pub(super) fn rows(&self) -> &Rows {
        &self.rows
    }

    /// Whether the file ends with the closing mark, once it was read to its end. Some copies have none in any of their files.
    pub(super) fn is_closed(&self) -> bool {
        self.is_closed
    }

    /// Moves to the next row, and returns its subject's number.
    pub(super) fn advance(&mut self) -> Result<Option<u64>, ImportError> {
        let before = self.uid.take();
        // An unreadable last row means a truncated file, and an unreadable first row another kind of file.
        let mut unread: Option<(u64, String)> = None;
        while self.rows.advance()? {
            // Spreadsheets add separators after each row, and after the last row.
            if self.rows.cells().all(is_blank) {
                self.is_closed |= self.rows.cells().any(|cell| cell.contains(&END_MARK));
                continue;
            }
            if self.is_closed {
                let problem = "rows follow the closing mark (0x1A): two files were joined; download the set again";
                return Err(self.rows.malformed(problem.to_owned()));
            }
            let uid = match self.number() {
                Ok(uid) => uid,
                Err(problem) if before.is_none() => return Err(self.rows.malformed(problem)),
                Err(problem) => {
                    self.left_out.extend(unread.replace((self.rows.line(), problem)));
                    continue;
                }
            };
            self.left_out.extend(unread.take());
            self.is_closed = self.rows.raw(self.columns - 1).ends_with(&[END_MARK]);
            if let Some(before) = before.filter(|before| uid < *before) {
                return Err(self.rows.malformed(format!(
                    "uid {uid} after {before}: expected rows in the order of their numbers, as OFAC has them; download the set again"
                )));
            }
            self.uid = Some(uid);
            break;
        }
        match unread {
            Some((line, problem)) if !self.is_closed => Err(self.rows.malformed_at(line, problem)),
            left_out => {
                self.left_out.extend(left_out);
                Ok(self.uid)
            }
        }
    }

    /// Moves to the next row of a subject, and returns whether there is one. Call it for subjects in the order of their numbers.
    pub(super) fn advance_within(&mut self, uid: u64) -> Result<bool, ImportError> {
        self.settle(uid)?;
        self.is_taken = self.uid == Some(uid);
        self.subject_bytes = if self.is_taken { self.subject_bytes + self.rows.bytes() } else { 0 };
        if self.subject_bytes > SUBJECT_MAX_BYTES {
            let problem =
                format!("uid {uid} has rows of more than {SUBJECT_MAX_BYTES} bytes: no list has such a subject");
            return Err(self.rows.malformed(problem));
        }
        Ok(self.is_taken)
    }

    /// Makes sure that no row is left, after the last subject.
    pub(super) fn finish(&mut self) -> Result<(), ImportError> {
        self.settle(u64::MAX)
    }

    /// Reads up to the next row that was not returned. A row of an earlier subject is an error: the main file does not have that subject.
    fn settle(&mut self, uid: u64) -> Result<(), ImportError> {
        if self.is_taken {
            self.advance()?;
            self.is_taken = false;
        }
        while self.skips_unknown
            && let Some(lost) = self.uid.filter(|at| *at < uid)
        {
            self.left_out.push((self.rows.line(), format!("uid {lost} is that of a subject that was left out")));
            self.advance()?;
        }
        match self.uid.filter(|at| *at < uid) {
            Some(lost) => Err(self.rows.malformed(format!(
                "uid {lost} is not in the list itself: the files are of different days; download the set again"
            ))),
            None => Ok(()),
        }
    }

    fn number(&self) -> Result<u64, String> {
        let first = self.rows.text(0);
        let Ok(uid) = record_number(first.trim()).parse() else {
            let found = first.chars().take(40).collect::<String>().escape_debug().to_string();
            return Err(format!(
                "expected a uid (a number) in the first column, found `{found}`; OFAC's files have no header row"
            ));
        };
        let has_more = self.rows.cells().skip(self.columns).any(|cell| !is_blank(cell));
        if self.rows.columns() < self.columns || has_more {
            return Err(format!(
                "expected {} columns, found {}: the file is another one, or cut short",
                self.columns,
                self.rows.columns()
            ));
        }
        Ok(uid)
    }

    /// A column's text. `None` if the source has `-0- `.
    pub(super) fn text(&self, column: usize) -> Option<Cow<'_, str>> {
        let text = match self.raw(column) {
            Cow::Borrowed(text) => Cow::Borrowed(text.trim()),
            Cow::Owned(text) => Cow::Owned(text.trim().to_owned()),
        };
        // The last null of a file that was cut at its end reads `-0`.
        (!text.is_empty() && text != "-0-" && text != "-0").then_some(text)
    }

    pub(super) fn owned(&self, column: usize) -> Option<String> {
        self.text(column).map(Cow::into_owned)
    }

    /// A column's text with its spaces, because remarks can continue in another file in the middle of a word.
    pub(super) fn raw(&self, column: usize) -> Cow<'_, str> {
        match self.rows.text(column) {
            Cow::Borrowed(text) => Cow::Borrowed(text.trim_end_matches(['\r', '\u{1A}'])),
            Cow::Owned(text) => Cow::Owned(text.trim_end_matches(['\r', '\u{1A}']).to_owned()),
        }
    }
}

/// The separator of a file, by its first bytes. OFAC writes commas; spreadsheets in other languages write semicolons or tabs. `None` if the
/// file does not begin with a number.
pub(super) fn separator(start: &[u8]) -> Option<u8> {
    let start = start.strip_prefix(b"\"").unwrap_or(start);
    let digits = start.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let after = start.get(digits..)?;
    let after = after.strip_prefix(b".0").unwrap_or(after);
    let after = after.strip_prefix(b"\"").unwrap_or(after).first()?;
    (digits > 0 && matches!(after, b',' | b';' | b'\t' | b'|')).then_some(*after)
}

fn is_blank(field: &[u8]) -> bool {
    field.iter().all(|b| *b == END_MARK || b.is_ascii_whitespace())
}
