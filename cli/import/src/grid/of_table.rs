//! Finds the encoding, the separator and the header of CSV, and reads its rows.

use std::collections::BTreeSet;
use std::io::{BufRead as _, Read as _};
use std::path::Path;

use super::part::{COLUMNS_MAX, GridRow, HEADER_MAX_ROWS, NO_TABLE, Part, malformed};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::layout::{ENDS, SEPARATORS};
use crate::rows::{Rows, UNCLOSED_QUOTE};
use crate::text::{CodePage, Recognition};

/// The rows from the beginning of the file, the position of the header among them, and its number of columns.
pub(super) fn open(
    path: &Path,
    hints: &Hints,
    is_known: &dyn Fn(&str) -> bool,
    progress: &Progress,
) -> Result<(Rows, usize, usize), ImportError> {
    let code_page = hints.code_page.map_or_else(|| code_page(path), Ok)?;
    let open = |separator| Input::open(path, &Progress::default()).map(|input| Rows::open(input, separator, code_page));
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
    Ok((Rows::open(Input::open(path, progress)?, separator, code_page), header_at, columns))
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

fn code_page(path: &Path) -> Result<CodePage, ImportError> {
    const LINE_MAX_BYTES: u64 = 1024 * 1024;
    let failed = |source| ImportError::Read { file: path.to_owned(), source };
    let mut input = Input::open(path, &Progress::default())?;
    let start = input.peek()?;
    // Text has few of these, if any.
    let controls = start.iter().filter(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace()).count();
    if start.starts_with(b"%PDF") || (start.contains(&0) && controls * 20 > start.len()) {
        return Err(malformed(path, 1, NO_TABLE));
    }
    let (mut reader, mut line, mut recognition) = (input.into_reader(), Vec::new(), Recognition::default());
    while reader.by_ref().take(LINE_MAX_BYTES).read_until(b'\n', &mut line).map_err(failed)? > 0 {
        if std::str::from_utf8(&line).is_err() {
            line.split(|byte| matches!(byte, b'\n' | b',' | b';' | b'\t')).for_each(|cell| recognition.add(cell));
        }
        line.clear();
    }
    recognition.finish().ok_or_else(|| ImportError::Unclear {
        file: path.to_owned(),
        line: 1,
        problem: "not UTF-8 text, and its encoding cannot be detected: save the file as UTF-8".to_owned(),
        options: "--encoding windows-1252, or another",
    })
}
