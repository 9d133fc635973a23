//! Finds the rows whose cells may be in other columns than the header says, and the files that may be no export.

use std::collections::BTreeSet;

use comity_core::subject::CountryCode;
use comity_import::spreadsheet::{self, known};
use comity_import::{GridRow, Shape};

use super::looks::{is_figure, is_full_name, is_other_value, is_remark, may_be_name};
use super::table::{Table, name};
use crate::customer_field::CustomerField as Field;
use crate::typed;

/// With so many short rows among the first, the program that wrote the file leaves out empty cells at the end.
const USUAL_SHORT_ROWS: usize = 3;
/// So many rows with a name and a number are a table. `502,Bad Gateway` is one such row.
const NUMBERED_ROWS_MIN: usize = 2;
/// So many rows with only a name are a list, because a message of that length has code or markup.
const BARE_ROWS_MIN: usize = 20;

/// Whether a table without a header could be what an export leaves when it fails. Its words cannot show that, so most
/// of its rows must have the form of a customer's.
pub(super) fn may_be_message(table: &Table) -> bool {
    let rows = &table.sample.rows;
    let has_number = |row: &&GridRow| {
        let mut others = row.cells.iter().enumerate().filter(|(at, _)| table.names().all(|it| it.at != *at));
        others.any(|(_, cell)| is_figure(cell))
    };
    let are_most = |count: usize| 2 * count > rows.len();
    if table.parties.is_empty() {
        let numbered = rows.iter().filter(has_number).count();
        return !are_most(numbered) || numbered < NUMBERED_ROWS_MIN;
    }
    let is_plain =
        |name: &String| name.starts_with(char::is_alphabetic) && !name.contains([':', '<', '>', '{', '}', '=']);
    let plain_name = |row: &GridRow| table.parties.iter().map(|party| name(row, party)).find(is_plain);
    let bare = Vec::from_iter(rows.iter().filter_map(plain_name));
    let numbered = Vec::from_iter(rows.iter().filter(has_number).filter_map(plain_name));
    // A log has one word in each row, such as `ERROR`.
    let full_names = BTreeSet::from_iter(numbered.iter().filter(|name| name.contains(' ') || is_full_name(name)));
    let is_table = are_most(numbered.len()) && full_names.len() >= NUMBERED_ROWS_MIN;
    let is_list = are_most(bare.len()) && BTreeSet::from_iter(&bare).len() >= BARE_ROWS_MIN;
    !is_table && !is_list
}

/// `short_rows` is their number in the table's sample.
pub(super) fn is_doubtful(table: &Table, row: &GridRow, shape: Shape, short_rows: usize) -> bool {
    let name = table.parties.iter().map(|party| name(row, party)).find(|name| !name.is_empty()).unwrap_or_default();
    let mut data = table.data.iter().filter_map(|it| Some((&it.column, known(row.cells.get(it.column.at)?)?)));
    let fits = |field, cell: &str| match field {
        Field::Kind => spreadsheet::subject_kind(cell).is_ok(),
        Field::Country => CountryCode::of_text(cell).is_some(),
        // A bare number can be anything.
        Field::BirthDate => cell.len() != 5 && typed::birth_dates(cell).is_some(),
        _ => false,
    };
    let is_misplaced =
        |field, cell: &str| matches!(field, Field::Id | Field::PartyNumber | Field::BirthDate) && is_full_name(cell);
    let has_misplaced = || data.clone().any(|(column, cell)| is_misplaced(column.of.field, cell) && !is_remark(cell));
    // A company or a ship can have the name or the code of a country.
    let has_other_name = || row.cells.iter().any(|cell| is_full_name(cell));
    let is_no_name = is_other_value(&name) && (CountryCode::of_text(&name).is_none() || has_other_name());
    if is_no_name || (!is_full_name(&name) && has_misplaced()) {
        return true;
    }
    let is_aligned = |last_name| data.any(|(column, cell)| column.at > last_name && fits(column.of.field, cell));
    let has_only_name = || {
        let mut others = row.cells.iter().enumerate().filter(|(at, _)| table.names().all(|it| it.at != *at));
        short_rows >= USUAL_SHORT_ROWS && is_full_name(&name) && !others.any(|(_, cell)| is_full_name(cell))
    };
    let has_moved_name = || {
        let first = table.names().map(|it| it.at).min().unwrap_or(0);
        row.cells.iter().take(first).any(|cell| cell.len() > 2 && may_be_name(cell) && !cell.contains(char::is_numeric))
    };
    shape == Shape::Short
        && !table.names().map(|it| it.at).max().is_some_and(is_aligned)
        && (!has_only_name() || has_moved_name())
}
