//! Makes draft proposals from a coalition's own spreadsheet: one row for each subject, in columns that a [`ColumnMap`] explains.

mod cells;
mod correction;
mod field;
mod map;
mod problem;
mod row;

use std::collections::HashMap;

use comity_core::records::marking::Marking;
use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::SubjectKind;

use self::cells::{Cells, ReadColumn};
pub use self::cells::{subject_kind, unless_placeholder};
pub use self::correction::apply_row;
pub use self::field::{ColumnField, Field, header_key};
pub use self::map::{Column, ColumnMap, InvalidMap, MAP_MAX_BYTES, parse_map};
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
    /// The draft's document, which has passed [`Proposal::check`].
    pub proposal: Proposal,
    /// The fields in which the row can correct an earlier draft.
    pub fields: Vec<Field>,
}

/// Makes a draft of each row. `kind` is for the rows that give none.
///
/// INVARIANT: nothing that is hidden or struck out gets into a draft.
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
    let has = |field| columns.iter().any(|column| column.field == Some(field) && grid.shows(column.at));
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
    let shown: Vec<ReadColumn<'_>> = read.iter().copied().filter(|read| grid.shows(read.column.at)).collect();
    // People repeat the header on each page, and number rows that they have not filled yet.
    let rows = grid.rows.iter().filter(|row| !row.is_hidden && row.cells != grid.header);
    let rows = rows.map(|row| (Cells::new(grid, &shown, row), Cells::new(grid, &read, row)));
    let rows: Vec<_> = rows.filter(|(cells, _)| !cells.is_blank() && !cells.is_struck()).collect();
    match rows.len() {
        0 => return Err(SpreadsheetError::NoRows),
        rows if rows > ROWS_MAX => return Err(SpreadsheetError::TooManyRows { rows, max: ROWS_MAX }),
        _ => {}
    }

    let (mut drafts, mut problems) = (Vec::new(), Vec::new());
    let (mut keys, mut references) = (HashMap::new(), HashMap::new());
    for (mut cells, mut with_hidden) in rows {
        let row = cells.number();
        if let Some(proposal) = row::proposal(&mut cells, kind, marking) {
            // Hiding a column must not make a new subject of each row.
            let whole = (shown.len() < read.len()).then(|| row::proposal(&mut with_hidden, kind, marking)).flatten();
            let reference = with_hidden.joined(Field::Reference, " ");
            let key = row::key(&whole.as_ref().unwrap_or(&proposal).subject, reference.as_deref());
            let with_reference = reference.map_or(row, |reference| *references.entry(reference).or_insert(row));
            let with_key = *keys.entry(key.clone()).or_insert(row);
            if cells.has_merged_name() {
                cells.report(Field::Name, "is merged with the row above: expected one row for each subject".to_owned());
            } else if with_reference != row {
                cells.report(
                    Field::Reference,
                    format!("the same as in row {with_reference}: expected one row for each subject"),
                );
            } else if with_key != row {
                let advice = "merge the rows, or give each its own reference";
                cells.report(Field::Name, format!("the same name and dates of birth as in row {with_key}: {advice}"));
            }
            drafts.push(NewDraft { row, key, proposal, fields: with_hidden.stated_fields() });
        }
        problems.extend(cells.into_problems());
    }
    if problems.is_empty() { Ok(drafts) } else { Err(SpreadsheetError::Cells(problems)) }
}

#[cfg(test)]
mod shown_tests;
#[cfg(test)]
mod tests;
