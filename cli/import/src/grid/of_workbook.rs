//! Finds the sheet and the header in a workbook, and reads its rows.

use std::path::Path;

use super::part::{GridRow, HEADER_MAX_ROWS, NO_TABLE, Part, malformed};
use crate::error::ImportError;
use crate::input::Progress;
use crate::workbook::{self, Row};

pub(super) fn read(path: &Path, wanted: Option<&str>, is_known: &dyn Fn(&str) -> bool) -> Result<Part, ImportError> {
    let open = || workbook::rows(path, &Progress::default())?.ok_or_else(|| malformed(path, 1, NO_TABLE));
    let convert = |row: Row| GridRow::new(path, row.number, row.cells.iter().map(|(at, cell)| (*at, cell.text())));
    let (mut sheets, mut names) = (open()?, Vec::new());
    let (mut best, mut header) = ((0, 0), None);
    while let Some(name) = sheets.next_sheet()? {
        let is_wanted = wanted.is_none_or(|wanted| wanted.trim().to_lowercase() == name.trim().to_lowercase());
        for at in 0..HEADER_MAX_ROWS {
            let Some(row) = sheets.next_row()? else { break };
            if at == 0 {
                names.push(name.clone());
            }
            // Another sheet may be wider than a table can be.
            let score = convert(row).map_or((0, 0), |row| row.score(is_known));
            if is_wanted && score > best {
                (best, header) = (score, Some((name.clone(), at)));
            }
        }
    }
    let (sheet, header_at) = header.ok_or_else(|| match wanted {
        Some(wanted) => malformed(path, 1, format!("no sheet `{wanted}` with rows: there are {}", names.join(", "))),
        None => malformed(path, 1, NO_TABLE),
    })?;

    let (mut sheets, mut part) = (open()?, Part::with_header_at(header_at));
    while sheets.next_sheet()?.is_some_and(|name| name != sheet) {}
    while let Some(row) = sheets.next_row()? {
        part.push(path, convert(row)?)?;
    }
    part.is_from_1904 = sheets.is_from_1904();
    part.other_sheets = names.into_iter().filter(|name| *name != sheet).collect();
    Ok(part)
}
