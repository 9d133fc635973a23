//! Applies a sheet's merged cells and conditional formats to its rows.

use std::ops::Range;
use std::path::Path;

use super::part::{COLUMNS_MAX, Details, GridRow, Part, ROWS_MAX, malformed};
use crate::error::ImportError;
use crate::workbook::{Area, Areas, TOO_MANY_AREAS, Unclear};

/// Areas can overlap, so their cells are counted.
const CELLS_MAX: usize = 2_560 * ROWS_MAX;

pub(super) fn apply(path: &Path, part: &mut Part, areas: Areas) -> Result<(), ImportError> {
    let size = |area| rows_in(&part.rows, area).len() * columns_in(area).len().max(1);
    if areas.merged.iter().chain(&areas.maybe_struck).map(size).sum::<usize>() > CELLS_MAX {
        return Err(malformed(path, 1, TOO_MANY_AREAS));
    }
    for area in &areas.maybe_struck {
        let rows = rows_in(&part.rows, area);
        for row in part.rows.get_mut(rows).unwrap_or_default() {
            for column in columns_in(area).take_while(|column| *column < row.cells.len()) {
                let unclear = &mut row.details.entry(column).or_default().unclear;
                *unclear = Some(unclear.and_then(Unclear::unread).map_or(Unclear::MaybeStruck, Unclear::Unread));
            }
        }
    }
    part.hidden_columns = areas.hidden_columns;
    areas.merged.iter().try_for_each(|area| merge(path, part, area))
}

/// Gives each row the value of the first cell, and removes what that covers. A header is that of all its columns, and of no row below it.
fn merge(path: &Path, part: &mut Part, area: &Area) -> Result<(), ImportError> {
    let (rows, top, left) = (rows_in(&part.rows, area), *area.rows.start(), *area.columns.start());
    let first = part.rows.get(rows.start).filter(|row| row.number == top);
    let value = first.and_then(|row| Some((row.cells.get(left)?.clone(), row.details.get(&left).cloned())));
    part.count(path, top, value.as_ref().map_or(0, |(text, _)| text.len()) * rows.len().saturating_sub(1))?;
    let last = if rows.start <= part.header_at { part.header_at } else { rows.end };
    for (at, row) in rows.clone().zip(part.rows.get_mut(rows).unwrap_or_default()) {
        for column in columns_in(area).filter(|column| (row.number, *column) != (top, left)) {
            row.details.remove(&column);
            row.cells.get_mut(column).into_iter().for_each(String::clear);
        }
        if let Some((text, _)) = value.as_ref().filter(|_| at == part.header_at) {
            row.cells.resize(row.cells.len().max(columns_in(area).end), String::new());
            row.cells.get_mut(columns_in(area)).unwrap_or_default().fill(text.clone());
            let details = value.as_ref().and_then(|(_, details)| details.clone());
            row.details.extend(columns_in(area).filter_map(|column| Some((column, details.clone()?))));
        } else if let Some((text, details)) = value.clone().filter(|_| row.number != top && at <= last) {
            row.cells.resize(row.cells.len().max(left + 1), String::new());
            row.cells.splice(left..=left, [text]);
            row.details.insert(left, Details { is_merged: true, ..details.unwrap_or_default() });
        }
    }
    Ok(())
}

/// Positions in `rows`.
fn rows_in(rows: &[GridRow], area: &Area) -> Range<usize> {
    rows.partition_point(|row| row.number < *area.rows.start())
        ..rows.partition_point(|row| row.number <= *area.rows.end())
}

fn columns_in(area: &Area) -> Range<usize> {
    *area.columns.start()..area.columns.end().saturating_add(1).min(COLUMNS_MAX)
}
