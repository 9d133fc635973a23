//! Finds the separator and the header of CSV, and reads its rows.

use std::collections::BTreeSet;
use std::path::Path;

use super::part::{COLUMNS_MAX, GridRow, HEADER_MAX_ROWS, NO_TABLE, Part, malformed};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress, ensure_text};
use crate::layout::{ENDS, SEPARATORS};
use crate::rows::{Rows, UNCLOSED_QUOTE};

/// The rows from the beginning of the file, the position of the header among them, and its number of columns.
pub(super) fn open(
    path: &Path,
    hints: &Hints,
    is_known: &dyn Fn(&str) -> bool,
    progress: &Progress,
) -> Result<(Rows, usize, usize), ImportError> {
    let input = |progress: &Progress| Input::open(path, hints.encoding, progress);
    if !input(&Progress::default())?.is_text() {
        return Err(malformed(path, 1, NO_TABLE));
    }
    ensure_text(path, hints.encoding)?;
    let open = |separator| input(&Progress::default()).map(|input| Rows::open(input, separator));
    let (mut best, mut header) = ((0, 0), None);
    let mut well_quoted = BTreeSet::new();
    let mut too_wide = None;
    for separator in SEPARATORS {
        let (mut rows, mut number) = (open(separator)?, 0);
        for at in 0..HEADER_MAX_ROWS {
            // With a wrong separator, the rows may be unreadable.
            let row = match next_row(&mut rows, &mut number) {
                Ok(Some(row)) => row,
                Err(error) if rows.columns() > COLUMNS_MAX => {
                    too_wide = Some(error);
                    break;
                }
                Ok(None) | Err(_) => break,
            };
            // A quoted cell can have another separator in it, between words that are the names of columns.
            if rows.is_misquoted() && well_quoted.contains(&rows.line()) {
                continue;
            }
            well_quoted.extend((rows.columns() > 1 && !rows.is_misquoted()).then(|| rows.line()));
            let score = row.score(is_known);
            if score > best {
                (best, header) = (score, Some((separator, at, rows.columns())));
            }
        }
    }
    if let (Some(error), (0, _)) = (too_wide, best) {
        return Err(error);
    }
    let (separator, header_at, columns) = header.ok_or_else(|| malformed(path, 1, NO_TABLE))?;
    Ok((Rows::open(input(progress)?, separator), header_at, columns))
}

pub(super) fn read(path: &Path, hints: &Hints, is_known: &dyn Fn(&str) -> bool) -> Result<Part, ImportError> {
    let (mut rows, header_at, columns) = open(path, hints, is_known, &Progress::default())?;
    let (mut number, mut part) = (0, Part::with_header_at(header_at));
    let mut short = Vec::new();
    while let Some(row) = next_row(&mut rows, &mut number)? {
        if part.rows.len() >= header_at && rows.is_misquoted() {
            return Err(rows.malformed(UNCLOSED_QUOTE.to_owned()));
        }
        if part.rows.len() > header_at {
            if row.cells.len() > columns {
                let problem = format!("{} cells under {columns} columns: a quote is missing", row.cells.len());
                return Err(rows.malformed(problem));
            }
            short.extend((rows.columns() < columns).then(|| (row.number, rows.line())));
        }
        part.push(path, row)?;
    }
    if let [(number, line)] = short.as_slice()
        && part.rows.len() > header_at + 2
        && part.rows.last().is_some_and(|last| last.number == *number)
    {
        return Err(malformed(
            path,
            *line,
            format!("only the last row has fewer than {columns} cells: is the file truncated?"),
        ));
    }
    Ok(part)
}

/// The next row that is not blank. `number` counts the rows as a spreadsheet does.
pub(super) fn next_row(rows: &mut Rows, number: &mut u64) -> Result<Option<GridRow>, ImportError> {
    while rows.advance()? {
        *number += 1 + rows.empty_lines_before();
        let row = GridRow::new(rows.file(), *number, rows.texts())?;
        if !row.cells.iter().all(|cell| ENDS.contains(&cell.as_str())) {
            return Ok(Some(row));
        }
    }
    Ok(None)
}
