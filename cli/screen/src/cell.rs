//! The cells that are no party of their row, and the rows that are no customer. Both are searched like texts.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;
use std::sync::Arc;

use comity_import::UnreadCause;
use serde::Serialize;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FurtherCell {
    pub(crate) text: String,
    pub(crate) column: Arc<ColumnName>,
    pub(crate) reading: CellTextStatus,
    /// The position of the party whose name or number it has.
    pub(crate) party: Option<usize>,
    /// Whether a map says that it varies, so that the dismissal of no other hit covers it.
    pub(crate) varies: bool,
}

/// A cell as the file has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RowCell {
    pub(crate) column: Arc<ColumnName>,
    pub(crate) text: String,
}

/// Where a hit was found.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct ColumnName {
    /// `C`, or `C+D` for columns that were joined. Empty for the name of a sheet, and for a property of a query.
    pub column: String,
    /// Empty if it has none.
    pub header: String,
}

/// What is known of a cell's text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum CellTextStatus {
    Text,
    /// Its header says that it is a name, so even an ordinary word is one.
    Name,
    /// Its header says that it is a name, and its letters are unknown or lost.
    UnreadableName,
    /// It may say more than its text. The cell has another reading, too.
    Unread(UnreadCause),
    /// It is screened as a party's name already, but only a guess says so, or that the party is a company.
    OfParty,
    /// Its header says that it names a ship or an aircraft.
    Craft,
    /// Its header says that it may have a ship's name, perhaps with more. The cell has another reading, too.
    Ship,
    /// Numbered columns, one after the other.
    Lines,
    /// Columns near each other, which may have the parts of a person's name.
    Neighbours,
}

impl FurtherCell {
    pub(crate) fn new(text: String, column: Arc<ColumnName>, reading: CellTextStatus) -> Self {
        Self { text, column, reading, party: None, varies: false }
    }

    pub(crate) fn unread(&self) -> Option<UnreadCause> {
        if let CellTextStatus::Unread(why) = self.reading { Some(why) } else { None }
    }
}

impl ColumnName {
    /// Its header, or else its letter.
    pub(crate) fn title(&self) -> &str {
        if self.header.is_empty() { &self.column } else { &self.header }
    }

    pub(crate) fn joined<'a>(columns: impl Iterator<Item = &'a Self>) -> Self {
        let (letters, headers): (Vec<_>, Vec<_>) = columns.map(|it| (it.column.as_str(), it.header.as_str())).unzip();
        let headers = Vec::from_iter(headers.into_iter().filter(|header| !header.is_empty()));
        Self { column: letters.join("+"), header: headers.join(" + ") }
    }
}

impl fmt::Display for ColumnName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.header.as_str() {
            "" if self.column.is_empty() => f.write_str("the name of the sheet"),
            header if self.column.is_empty() => f.write_str(header),
            "" => write!(f, "column {}", self.column),
            header => write!(f, "column {} ({header})", self.column),
        }
    }
}

/// What a row of a file is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum RowKind {
    /// A customer's row always gets an answer. Other kinds of row get one only if they have a hit or an unread cell.
    #[default]
    Customer,
    /// The name of a sheet.
    SheetName,
    /// The first row of a table.
    Header,
    /// A title, or a row of a table without a column of names.
    Other,
}
