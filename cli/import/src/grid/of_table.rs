//! Finds the encoding, the separator and the header of CSV, and reads its rows.

use std::io::Read as _;
use std::path::Path;

use super::part::{GridRow, HEADER_MAX_ROWS, NO_TABLE, Part, TEXT_MAX_BYTES, malformed};
use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::layout::{ENDS, SEPARATORS};
use crate::rows::{Rows, UNCLOSED_QUOTE};
use crate::text::{CodePage, Recognition};

pub(super) fn read(path: &Path, hints: &Hints, is_known: &dyn Fn(&str) -> bool) -> Result<Part, ImportError> {
    let code_page = hints.code_page.map_or_else(|| code_page(path), Ok)?;
    let open = |separator| Input::open(path, &Progress::default()).map(|input| Rows::open(input, separator, code_page));
    let (mut best, mut header) = ((0, 0), None);
    for separator in SEPARATORS {
        let (mut rows, mut number) = (open(separator)?, 0);
        for at in 0..HEADER_MAX_ROWS {
            // With a wrong separator, the rows may be unreadable.
            let Ok(Some(row)) = next_row(&mut rows, &mut number) else { break };
            let score = row.score(is_known);
            if score > best {
                (best, header) = (score, Some((separator, at, rows.columns())));
            }
        }
    }
    let (separator, header_at, columns) = header.ok_or_else(|| malformed(path, 1, NO_TABLE))?;

    let (mut rows, mut number, mut part) = (open(separator)?, 0, Part::with_header_at(header_at));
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
fn next_row(rows: &mut Rows, number: &mut u64) -> Result<Option<GridRow>, ImportError> {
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
    let mut bytes = Vec::new();
    let mut reader = Input::open(path, &Progress::default())?.into_reader().take(TEXT_MAX_BYTES as u64);
    reader.read_to_end(&mut bytes).map_err(|source| ImportError::Read { file: path.to_owned(), source })?;
    if bytes.starts_with(b"%PDF") || bytes.contains(&0) {
        return Err(malformed(path, 1, NO_TABLE));
    }
    let mut recognition = Recognition::default();
    let cells = bytes.split(|byte| matches!(byte, b'\n' | b',' | b';' | b'\t'));
    cells.filter(|cell| !cell.is_ascii()).for_each(|cell| recognition.add(cell));
    recognition.finish().ok_or_else(|| ImportError::Unclear {
        file: path.to_owned(),
        line: 1,
        problem: "not UTF-8 text, and its encoding cannot be detected: save the file as UTF-8".to_owned(),
        options: "--encoding windows-1252, or another",
    })
}
