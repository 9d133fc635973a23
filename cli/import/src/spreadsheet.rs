//! Makes draft proposals from a coalition's own spreadsheet: one row for each subject, in columns that a [`ColumnMap`] explains.

mod cells;
mod field;
mod map;
mod problem;
mod row;

use std::collections::HashMap;

use comity_core::marking::Marking;
use comity_core::proposal::Proposal;
use comity_core::subject::SubjectKind;

use self::cells::{Cells, ReadColumn};
pub use self::cells::{FORMULA_ERRORS, country, known, subject_kind};
pub use self::field::{ColumnField, Field};
pub use self::map::{Column, ColumnMap};
pub use self::problem::{CellProblem, SpreadsheetError};
pub use self::row::whole_name;
use crate::grid::Grid;
use crate::hints::Hints;

/// The most drafts from one file.
pub const ROWS_MAX: usize = 1_000;

/// The draft for one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewDraft {
    /// The row's number, as a spreadsheet shows it.
    pub row: u64,
    /// 32 hexadecimal digits that identify the subject: by its name and reference, or without a reference by its name, kind and dates of
    /// birth. Sorting the file or editing other cells does not change it.
    pub key: String,
    /// It passed [`Proposal::check`].
    pub proposal: Proposal,
}

/// Makes a draft of each row. `kind` is for the rows that give none.
///
/// # Errors
/// A needed column is missing, there are no rows or too many, or cells are invalid. All of those cells are named.
pub fn drafts(
    grid: &Grid,
    columns: &[Column],
    kind: Option<SubjectKind>,
    marking: &Marking,
    hints: &Hints,
) -> Result<Vec<NewDraft>, SpreadsheetError> {
    let has = |field| columns.iter().any(|column| column.field == Some(field));
    if !has(Field::Name) && !has(Field::FamilyName) {
        return Err(SpreadsheetError::NoNames);
    }
    if !has(Field::Kind) && kind.is_none() {
        return Err(SpreadsheetError::NoKinds);
    }
    let mut read = Vec::new();
    for column in columns {
        let Some(field) = column.field.filter(|field| *field != Field::Ignore) else { continue };
        let has_dates = field == Field::BirthDates;
        if has_dates && grid.evidence(column.at).swapped_order_problem().is_some() {
            return Err(SpreadsheetError::SwappedDates { column: column.to_string() });
        }
        read.push(ReadColumn { column, field, order: has_dates.then(|| grid.day_order(column.at, hints)).flatten() });
    }
    // People repeat the header on each page, and number rows that they have not filled yet.
    let rows = grid.rows.iter().filter(|row| row.cells != grid.header).map(|row| Cells::new(grid, &read, row));
    let rows: Vec<Cells<'_>> = rows.filter(|cells| !cells.is_blank()).collect();
    match rows.len() {
        0 => return Err(SpreadsheetError::NoRows),
        rows if rows > ROWS_MAX => return Err(SpreadsheetError::TooManyRows { rows, max: ROWS_MAX }),
        _ => {}
    }

    let (mut drafts, mut problems) = (Vec::new(), Vec::new());
    let (mut keys, mut references) = (HashMap::new(), HashMap::new());
    for mut cells in rows {
        let row = cells.number();
        if let Some(proposal) = row::proposal(&mut cells, kind, marking) {
            let reference = cells.joined(Field::Reference, " ");
            let key = row::key(&proposal.subject, reference.as_deref());
            let with_reference = reference.map_or(row, |reference| *references.entry(reference).or_insert(row));
            let with_key = *keys.entry(key.clone()).or_insert(row);
            if with_reference != row {
                cells.report(
                    Field::Reference,
                    format!("the same as in row {with_reference}: expected one row for each subject"),
                );
            } else if with_key != row {
                let advice = "merge the rows, or give each its own reference";
                cells.report(Field::Name, format!("the same name and dates of birth as in row {with_key}: {advice}"));
            }
            drafts.push(NewDraft { row, key, proposal });
        }
        problems.extend(cells.into_problems());
    }
    if problems.is_empty() { Ok(drafts) } else { Err(SpreadsheetError::Cells(problems)) }
}

#[cfg(test)]
mod tests;
