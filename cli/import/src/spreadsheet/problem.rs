//! Why a spreadsheet gives no drafts.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::counted;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SpreadsheetError {
    #[error("the map has columns that the file lacks: {}", .0.join(", "))]
    MissingColumns(Vec<String>),
    #[error("no column is known to have the names")]
    NoNames,
    #[error(
        "no column is known to say whether a subject is a person, an organization, a vessel, an aircraft or a public body"
    )]
    NoKinds,
    #[error("no rows below the header that are neither hidden nor struck out")]
    NoRows,
    #[error("{rows} rows: at most {max} can be imported at once")]
    TooManyRows { rows: usize, max: usize },
    #[error(
        "{column}: a spreadsheet program has swapped day and month in the dates that allow it: take an earlier copy of the file"
    )]
    SwappedDates { column: String },
    #[error("{}", counted(.0.len(), "problem"))]
    Cells(Vec<CellProblem>),
}

/// An invalid cell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CellProblem {
    /// As a spreadsheet shows it.
    pub row: u64,
    /// Its letter and header: `column C (Born)`. `None` if the problem is with the whole row.
    pub column: Option<String>,
    /// The problem, and the expected value.
    pub problem: String,
}
