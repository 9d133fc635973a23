//! Compares the readers with what was written and with calamine, also after damage.

use std::io::Cursor;

use calamine::Reader as _;
use proptest::prelude::*;
use proptest::sample::Index;

use super::written::{Book, SHEETS, books};
use crate::input::Progress;
use crate::workbook::{self, UnreadCause};

/// A sheet's name, a row and a column from 0, and a text.
pub(super) type Placed = (String, u64, usize, String);

/// All cells, and why some are not read.
pub(super) fn read(bytes: &[u8]) -> Result<(Vec<Placed>, Vec<UnreadCause>), String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, bytes).unwrap();
    let mut cells = Vec::new();
    let mut unread = Vec::new();
    let said = |error: crate::ImportError| error.to_string();
    let mut rows = workbook::rows(file.path(), &Progress::default()).map_err(said)?.ok_or("no workbook")?;
    while let Some(sheet) = rows.next_sheet().map_err(said)? {
        while let Some(row) = rows.next_row().map_err(said)? {
            for (column, cell) in row.cells {
                unread.extend(cell.unread());
                cells.push((sheet.name.clone(), row.number - 1, column, cell.text().to_owned()));
            }
        }
    }
    Ok((cells, unread))
}

fn by_calamine(bytes: &[u8]) -> Vec<Placed> {
    let mut book = calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).unwrap();
    let mut cells = Vec::new();
    for name in book.sheet_names() {
        let sheet = book.worksheet_range(&name).unwrap();
        let (top, left) = sheet.start().unwrap_or_default();
        for (row, column, value) in sheet.used_cells() {
            cells.push((name.clone(), u64::from(top) + row as u64, left as usize + column, value.to_string()));
        }
    }
    cells
}

fn as_written(book: &Book) -> Vec<Placed> {
    let cells = book.cells.iter();
    cells.map(|cell| (SHEETS[cell.sheet].to_owned(), cell.row.into(), cell.column.into(), cell.value.shown())).collect()
}

/// Whether a damaged file gives the cells that were written, says that one is not read, or is refused.
fn is_safe(book: &Book, damaged: &[u8]) -> bool {
    read(damaged).map_or(true, |(cells, unread)| cells == as_written(book) || !unread.is_empty())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, ..ProptestConfig::default() })]

    #[test]
    fn every_cell_is_read_as_it_was_written_and_as_calamine_reads_it(book in books()) {
        for file in [book.xlsx(), book.ods(), book.xls()] {
            prop_assert_eq!(read(&file), Ok((as_written(&book), Vec::new())));
            if book.is_plain {
                prop_assert_eq!(by_calamine(&file), as_written(&book));
            }
        }
    }

    #[test]
    fn no_cut_loses_a_cell_unnoticed(book in books(), at in any::<Index>(), lost in 1..600_usize) {
        for file in [book.xlsx(), book.ods(), book.xls()] {
            prop_assert!(is_safe(&book, &file[..at.index(file.len())]));
            prop_assert!(is_safe(&book, &file[..file.len().saturating_sub(lost)]));
        }
    }

    /// XLS has no checksum, so a changed letter in it is another letter.
    #[test]
    fn no_changed_byte_changes_a_cell_of_an_archive_unnoticed(book in books(), at in any::<Index>(), bits in 1..=u8::MAX) {
        for mut file in [book.xlsx(), book.ods()] {
            *at.get_mut(&mut file) ^= bits;
            prop_assert!(is_safe(&book, &file));
        }
    }
}
