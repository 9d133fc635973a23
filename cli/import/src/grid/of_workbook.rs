//! Finds the sheet and the header in a workbook, and reads its rows.

use std::path::Path;

use super::areas;
use super::part::{GridRow, HEADER_MAX_ROWS, NO_TABLE, Part, malformed};
use crate::error::ImportError;
use crate::input::Progress;
use crate::workbook::{self, SheetName};

pub(super) fn read(path: &Path, wanted: Option<&str>, is_known: &dyn Fn(&str) -> bool) -> Result<Part, ImportError> {
    let open = || workbook::rows(path, &Progress::default())?.ok_or_else(|| malformed(path, 1, NO_TABLE));
    let in_words = |it: &SheetName| format!("{}{}", it.name, if it.is_hidden { " (hidden)" } else { "" });
    let (mut sheets, mut names) = (open()?, Vec::new());
    let (mut best, mut header) = ((0, 0), None);
    while let Some(name) = sheets.next_sheet()? {
        let is_wanted = wanted.map_or(!name.is_hidden, |wanted| name.is(wanted));
        for at in 0..HEADER_MAX_ROWS {
            let Some(row) = sheets.next_row()? else { break };
            if at == 0 {
                names.push(name.clone());
            }
            // Another sheet may be wider than a table can be.
            let score = GridRow::of_workbook(path, &row).map_or((0, 0), |row| row.score(is_known));
            if is_wanted && score > best {
                (best, header) = (score, Some((name.clone(), at)));
            }
        }
    }
    let all = || names.iter().map(in_words).collect::<Vec<_>>().join(", ");
    let (sheet, header_at) = header.ok_or_else(|| match wanted {
        Some(wanted) => malformed(path, 1, format!("no sheet `{wanted}` with rows: there are {}", all())),
        None if names.iter().any(|name| name.is_hidden) => {
            malformed(path, 1, format!("no table in a visible sheet: there are {}", all()))
        }
        None => malformed(path, 1, NO_TABLE),
    })?;

    let (mut sheets, mut part) = (open()?, Part::with_header_at(header_at));
    while sheets.next_sheet()?.is_some_and(|name| name != sheet) {}
    while let Some(row) = sheets.next_row()? {
        if part.rows.len() == header_at {
            workbook::ensure_read(path, &row)?;
        }
        part.push(path, GridRow::of_workbook(path, &row)?)?;
    }
    areas::apply(path, &mut part, sheets.take_areas())?;
    sheets.read_to_end()?;
    part.is_from_1904 = sheets.is_from_1904();
    part.other_sheets = names.iter().filter(|name| **name != sheet).map(in_words).collect();
    Ok(part)
}
