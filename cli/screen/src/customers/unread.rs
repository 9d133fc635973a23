//! Watches the columns and rows that are not read, for names in them.

use std::collections::{BTreeMap, BTreeSet};

use comity_import::spreadsheet::{Column, ColumnField as _, known};
use comity_import::{GridRow, letters};

use super::looks::{is_full_name, is_other_header, is_remark, may_be_name};
use super::table::Table;
use crate::left_out::FilePart;
use crate::party::PartyField;

/// So many different words in a column are no choice of a status or a class.
const WORDS_MAX: usize = 50;

/// The columns of a table that are not read.
#[derive(Default)]
pub(super) struct UnreadColumns(BTreeMap<usize, Unread>);

#[derive(Default)]
struct Unread {
    header: String,
    is_ignored: bool,
    /// Whether its header says that it has something else.
    is_other: bool,
    has_names: bool,
    /// Its different cells of one word, and how often there was any.
    words: BTreeSet<String>,
    count: usize,
}

impl UnreadColumns {
    pub(super) fn new(table: &Table, columns: &[Column<PartyField>]) -> Self {
        let unread = columns.iter().filter(|column| !table.reads(column.at)).map(|column| {
            let header =
                table.sample.header.get(column.at).map_or("", |it| if it.is_empty() { "" } else { &column.header });
            let usual = PartyField::of_header(header).map(|it| it.field);
            let is_other = usual.map_or_else(|| is_other_header(header), |it| !it.may_hold_names());
            let is_ignored = column.field == Some(PartyField::IGNORE);
            (column.at, Unread { header: header.to_owned(), is_ignored, is_other, ..Unread::default() })
        });
        Self(unread.collect())
    }

    pub(super) fn add(&mut self, table: &Table, row: &GridRow) {
        for (at, cell) in row.cells.iter().enumerate().filter(|(at, cell)| !cell.is_empty() && !table.reads(*at)) {
            let column = self.0.entry(at).or_default();
            if column.is_other || column.has_names || !known(cell).is_some_and(may_be_name) {
                continue;
            }
            if !cell.contains(|c: char| c.is_numeric()) && !cell.starts_with(char::is_lowercase) {
                column.count += 1;
                column.words.insert(cell.clone());
            }
            let is_named = ["name", "nom"].iter().any(|word| column.header.to_lowercase().contains(word));
            let has_words = cell.split_whitespace().filter(|word| is_word(word)).nth(1).is_some();
            column.has_names = is_named || has_words || is_full_name(cell) || column.words.len() > WORDS_MAX;
        }
    }

    /// Those that may hold names, each with whether a map says to ignore it.
    pub(super) fn finish(self) -> impl Iterator<Item = (FilePart, bool)> {
        let named = self.0.into_iter().filter(|(_, it)| it.has_names || 2 * it.words.len() > it.count.max(2));
        named.map(|(at, it)| (FilePart::Column { column: letters(at), header: it.header }, it.is_ignored))
    }
}

fn is_word(text: &str) -> bool {
    text.contains(char::is_alphabetic) && !text.contains(char::is_numeric)
}

/// Rows that follow each other, and are below no header with a column of names.
#[derive(Default)]
pub(super) struct UnreadRows {
    range: Option<(u64, u64)>,
    has_names: bool,
}

impl UnreadRows {
    pub(super) fn add(&mut self, row: &GridRow) {
        let is_first = self.range.is_none();
        self.range = Some((self.range.map_or(row.number, |(first, _)| first), row.number));
        let cells: Vec<&str> = row.cells.iter().filter_map(|cell| known(cell)).collect();
        self.has_names |= match cells.as_slice() {
            [title, ..] if is_remark(title) => false,
            // A first line of one word is a heading. With more words it may be a customer.
            [title] if is_first => is_full_name(title),
            [title] => may_be_name(title) && !title.contains(char::is_numeric),
            cells => cells.iter().any(|cell| may_be_name(cell)),
        };
    }

    /// `None` if they are titles, or have no names.
    pub(super) fn finish(self) -> Option<FilePart> {
        let (first, last) = self.range.filter(|_| self.has_names)?;
        Some(FilePart::Rows { first, last })
    }
}
