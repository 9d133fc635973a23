//! Finds the rows whose cells may be in other columns than the header says.

use comity_core::subjects::subject::CountryCode;
use comity_import::spreadsheet::{self, unless_placeholder};
use comity_import::{GridRow, Shape};

use super::layout::Layout;
use super::looks::{is_full_name, is_other_value, is_remark, may_be_name};
use super::name_cells::name;
use crate::customer_field::CustomerField as Field;
use crate::value_parsing;

/// With so many short rows among the first, the program that wrote the file leaves out empty cells at the end.
const USUAL_SHORT_ROWS: usize = 3;

/// `short_rows` is their number in the table's sample.
pub(super) fn is_doubtful(layout: &Layout, row: &GridRow, shape: Shape, short_rows: usize) -> bool {
    let name = layout.parties.iter().map(|party| name(row, party)).find(|name| !name.is_empty()).unwrap_or_default();
    let mut data = layout
        .columns
        .iter()
        .filter_map(|(at, it)| Some((*at, it.content.field()?, unless_placeholder(row.cells.get(*at)?)?)));
    let fits = |field, cell: &str| match field {
        Field::Kind => spreadsheet::subject_kind(cell).is_ok(),
        Field::Country => CountryCode::of_text(cell).is_some(),
        // A bare number can be anything.
        Field::BirthDate => cell.len() != 5 && value_parsing::birth_dates(cell).is_some(),
        _ => false,
    };
    let is_misplaced = |field, cell: &str| matches!(field, Field::Id | Field::BirthDate) && is_full_name(cell);
    let has_misplaced = || data.clone().any(|(_, field, cell)| is_misplaced(field, cell) && !is_remark(cell));
    // A company or a ship can have the name or the code of a country.
    let has_other_name = || row.cells.iter().any(|cell| is_full_name(cell));
    let is_no_name = is_other_value(&name) && (CountryCode::of_text(&name).is_none() || has_other_name());
    if is_no_name || (!is_full_name(&name) && has_misplaced()) {
        return true;
    }
    let is_aligned = |last_name| data.any(|(at, field, cell)| at > last_name && fits(field, cell));
    let has_only_name = || {
        let mut others = row.cells.iter().enumerate().filter(|(at, _)| layout.names().all(|name| name != *at));
        short_rows >= USUAL_SHORT_ROWS && is_full_name(&name) && !others.any(|(_, cell)| is_full_name(cell))
    };
    let has_moved_name = || {
        let first = layout.names().min().unwrap_or(0);
        row.cells.iter().take(first).any(|cell| cell.len() > 2 && may_be_name(cell) && !cell.contains(char::is_numeric))
    };
    shape == Shape::Short && !layout.names().max().is_some_and(is_aligned) && (!has_only_name() || has_moved_name())
}
