//! Chooses the cells of a row that are searched as texts.
//!
//! INVARIANT: no guess makes a cell harmless. A cell is left out only if a map ignores it, if it is screened as a text
//! already, or if it is a declared name or country.

use std::sync::Arc;

use comity_core::subjects::subject::CountryCode;
use comity_import::{UnreadCause, is_formula_error};
use comity_names::{TEXT_MAX_CHARS, is_unreadable};

use super::layout::{ColumnMeaning, Layout, LayoutColumn};
use super::name_cells::NAME_PART_WORDS;
use super::table::RowReading;
use crate::cell::{CellTextStatus, ColumnName, FurtherCell};
use crate::customer_field::CustomerField as Field;
use crate::party::{Role, ScreenedParty};

/// The headers themselves, in case their row is a customer's. One word is no more than a header, unless it stands above
/// the names.
pub(super) fn headers(layout: &Layout) -> Vec<FurtherCell> {
    let cell = |name: &ColumnName, text: String| {
        let column = Arc::new(ColumnName { column: name.column.clone(), header: String::new() });
        FurtherCell::new(text, column, CellTextStatus::Text)
    };
    let mut cells = Vec::new();
    for column in layout.columns.values().filter(|it| it.content != ColumnMeaning::Declared(Field::Ignore)) {
        cells.extend(column.name.header.contains(' ').then(|| cell(&column.name, column.name.header.clone())));
    }
    for party in &layout.parties {
        let names: Vec<_> = party.names.iter().map(|name| layout.column_name(name.at)).collect();
        let headers: Vec<&str> = names.iter().map(|name| name.header.as_str()).collect();
        cells.push(cell(&ColumnName::joined(names.iter().map(Arc::as_ref)), headers.join(" ")));
    }
    cells
}

/// The cells of a row that are not read, unless a map ignores their columns.
pub(super) fn unread(
    layout: &Layout,
    row: &[String],
    columns: impl Iterator<Item = (usize, UnreadCause)>,
) -> Vec<FurtherCell> {
    let cell = |(at, why): (usize, UnreadCause)| {
        FurtherCell::new(row.get(at).cloned().unwrap_or_default(), layout.column_name(at), CellTextStatus::Unread(why))
    };
    columns.filter(|(at, _)| layout.content(*at) != ColumnMeaning::Declared(Field::Ignore)).map(cell).collect()
}

/// Single cells come before joined ones.
pub(super) fn cells(layout: &Layout, row: &[String], read: &RowReading<'_>) -> Vec<FurtherCell> {
    let mut cells = Vec::new();
    for (at, text) in row.iter().enumerate().filter(|(_, text)| !text.is_empty()) {
        let Some(column) = layout.columns.get(&at) else {
            cells.push(FurtherCell::new(text.clone(), layout.column_name(at), CellTextStatus::Text));
            continue;
        };
        let party = read.party_of(column);
        let varies = column.content == ColumnMeaning::Declared(Field::Varies);
        let cell =
            |reading| FurtherCell { party, varies, ..FurtherCell::new(text.clone(), layout.column_name(at), reading) };
        if let Some(reading) = reading(column, text, party.and_then(|at| read.parties.get(at))) {
            cells.extend(column.suggested.craft.then(|| cell(CellTextStatus::Craft)));
            cells.push(cell(reading));
        }
        cells.extend(column.suggested.ships.then(|| cell(CellTextStatus::Ship)));
    }
    cells.extend(lines(layout, row));
    cells.extend(neighbours(layout, row));
    cells.extend(layout.name_parts.iter().filter_map(|places| join_filled_cells(layout, row, places.iter().copied())));
    if layout.columns.is_empty() {
        // Without a header, any cells may be the lines of one text.
        cells.extend(join_filled_cells(layout, row, 0..row.len()));
    }
    cells
}

/// How a cell is searched, if it needs a search. `party` has got the values of its column.
fn reading(column: &LayoutColumn, text: &str, party: Option<&ScreenedParty>) -> Option<CellTextStatus> {
    let is_declared = column.content.is_declared();
    let is_short = text.chars().nth(TEXT_MAX_CHARS).is_none();
    let has_name = |is_it: &dyn Fn(&str) -> bool| party.is_some_and(|party| party.names().any(is_it));
    let is_screened_as_name = match column.content.field() {
        Some(Field::Ignore) => return None,
        Some(Field::Text) if is_short && !column.suggested.names => return None,
        Some(Field::Country) if is_declared && CountryCode::of_text(text).is_some() => return None,
        Some(Field::Name | Field::GivenNames | Field::FamilyName) => has_name(&|name| name.contains(text)),
        Some(Field::Aliases) => text.split([';', '\n']).all(|alias| has_name(&|name| name == alias.trim())),
        _ => false,
    };
    if is_screened_as_name && is_short {
        // A column of companies can have anybody, and a company's name is compared only with those of its kind.
        let is_company = party.is_some_and(|party| party.role == Role::Company);
        return (!is_declared || is_company).then_some(CellTextStatus::OfParty);
    }
    Some(match column.suggested.names {
        true if is_unreadable(text) || is_formula_error(text) => CellTextStatus::UnreadableName,
        true => CellTextStatus::Name,
        false => CellTextStatus::Text,
    })
}

/// These cells as one text, if several of them are filled.
fn join_filled_cells(layout: &Layout, row: &[String], places: impl Iterator<Item = usize>) -> Option<FurtherCell> {
    let filled = Vec::from_iter(places.filter(|at| row.get(*at).is_some_and(|text| !text.is_empty())));
    (filled.len() > 1).then(|| joined(layout, row, &filled, CellTextStatus::Lines))
}

fn joined(layout: &Layout, row: &[String], places: &[usize], reading: CellTextStatus) -> FurtherCell {
    let texts = Vec::from_iter(places.iter().filter_map(|at| row.get(*at)).map(String::as_str));
    let names = Vec::from_iter(places.iter().map(|at| layout.column_name(*at)));
    let column = Arc::new(ColumnName::joined(names.iter().map(Arc::as_ref)));
    FurtherCell { varies: any_varies(layout, places), ..FurtherCell::new(texts.join(" "), column, reading) }
}

fn any_varies(layout: &Layout, places: &[usize]) -> bool {
    places.iter().any(|at| layout.content(*at) == ColumnMeaning::Declared(Field::Varies))
}

/// A line can end between two words, or within one.
fn lines(layout: &Layout, row: &[String]) -> Vec<FurtherCell> {
    let mut cells = Vec::new();
    for (places, column) in &layout.numbered {
        let filled = places.iter().filter_map(|at| row.get(*at)).filter(|line| !line.is_empty());
        let lines: Vec<&str> = filled.map(String::as_str).collect();
        if lines.len() > 1 && lines.iter().any(|line| line.contains(char::is_alphabetic)) {
            cells.extend([" ", ""].map(|joint| FurtherCell {
                varies: any_varies(layout, places),
                ..FurtherCell::new(lines.join(joint), Arc::clone(column), CellTextStatus::Lines)
            }));
        }
    }
    cells
}

/// Cells that no header explains, and that may be one person's name. A middle name or a date can stand between them.
fn neighbours(layout: &Layout, row: &[String]) -> Vec<FurtherCell> {
    let is_part = |at: usize| layout.content(at).is_free_text() && row.get(at).is_some_and(|it| may_be_name_part(it));
    let firsts = (0..row.len()).filter(|at| is_part(*at));
    let groups = firsts.flat_map(|at| [vec![at, at + 1], vec![at, at + 2], vec![at, at + 1, at + 2]]);
    let names = groups.filter(|places| places.iter().all(|at| is_part(*at)));
    names.map(|places| joined(layout, row, &places, CellTextStatus::Neighbours)).collect()
}

fn may_be_name_part(text: &str) -> bool {
    let is_of_names = |c: char| c.is_alphabetic() || matches!(c, ' ' | '-' | '\'' | '’');
    text.chars().all(is_of_names) && (1..=NAME_PART_WORDS).contains(&text.split_whitespace().count())
}
