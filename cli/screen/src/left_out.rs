//! The parts of a file of customers that were not screened.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;

use serde::{Deserialize, Serialize};

/// A part of a file that was not read.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LeftOut {
    /// `None` in CSV.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sheet: Option<String>,
    #[serde(flatten)]
    pub part: FilePart,
    /// Whether `--sheet` or `--map` left it out.
    pub chosen: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "part", rename_all = "snake_case")]
pub enum FilePart {
    Sheet,
    /// Only in receipts of 0.5.0 and earlier, which also have columns that no map ignores.
    Rows {
        first: u64,
        last: u64,
    },
    Column {
        column: String,
        header: String,
    },
}

impl LeftOut {
    pub(crate) fn place(&self) -> String {
        let place = match &self.part {
            FilePart::Sheet => None,
            FilePart::Rows { first, last } if first == last => Some(format!("row {first}")),
            FilePart::Rows { first, last } => Some(format!("rows {first} to {last}")),
            FilePart::Column { column, header } if header.is_empty() => Some(format!("column {column}")),
            FilePart::Column { column, header } => Some(format!("column {column} ({header})")),
        };
        let places = place.into_iter().chain(self.sheet.as_ref().map(|sheet| format!("sheet {sheet}")));
        Vec::from_iter(places).join(" of ")
    }
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let cause = match (&self.part, self.chosen) {
            (FilePart::Column { .. }, true) => "as the map says",
            (_, true) => "as --sheet says",
            (FilePart::Sheet, false) => "where no column of names was found: give it the header “Name”",
            (FilePart::Column { .. } | FilePart::Rows { .. }, false) => "which that version did not read",
        };
        write!(f, "{}, {cause}", self.place())
    }
}
