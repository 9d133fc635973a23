//! Writes a table as a CSV file. Cells that look like formulas stay text, and letters of all scripts are kept.

use comity_core::text::csv::{escape_formula, row};

use crate::language::Language;
use crate::language::texts::fill;
use crate::layout::escape::mark_invisible;
use crate::layout::page::{File, PageContent};
use crate::layout::parts::{Cell, NextPage, Table};
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

/// With these bytes at the beginning, spreadsheets read the file as UTF-8.
const MARK: &str = "\u{FEFF}";
/// The value after `?` that requests the file instead of the page.
const SAVE: (&str, &str) = ("save", "csv");

/// The file with these rows, if it was requested. `name` is its name without `.csv`.
pub(crate) fn saved(
    context: &RequestContext,
    name: &str,
    rows: impl FnOnce() -> Vec<Vec<String>>,
) -> Option<PageContent> {
    (context.query_value(SAVE.0) == SAVE.1).then(|| {
        let bytes = to_csv(context.language, rows()).into_bytes();
        PageContent::file(File { name: format!("{name}.csv"), media_type: "text/csv; charset=utf-8", bytes })
    })
}

/// The address of the file, for pages that answer with [`saved`].
pub(crate) fn address_of_file(context: &RequestContext) -> String {
    let asked = context.query.iter().filter(|(name, _)| *name != NextPage::TOKEN);
    address(&context.path, asked.chain([SAVE]))
}

fn to_csv(language: Language, rows: Vec<Vec<String>>) -> String {
    // French spreadsheets expect semicolons, because French numbers contain commas.
    let separator = if language == Language::French { ';' } else { ',' };
    let mut file = MARK.to_owned();
    for cells in rows {
        let cells: Vec<String> = cells.iter().map(|text| escape_formula(mark_invisible(text).trim())).collect();
        file.push_str(&row(cells.iter().map(String::as_str), separator));
        file.push_str("\r\n");
    }
    file
}

impl Table {
    /// The file, if it was requested. The table must have all rows.
    pub(crate) fn saved(&self, context: &RequestContext, name: &str) -> Option<PageContent> {
        saved(context, name, || self.saved_rows())
    }

    /// The link to the file, for pages that answer with [`Table::saved`].
    pub(crate) fn save(&self, context: &RequestContext) -> Cell {
        Cell::link(self.words.save, address_of_file(context))
    }

    /// Notes are written into a column of their own.
    fn saved_rows(&self) -> Vec<Vec<String>> {
        let note = |cell: &Cell| if cell.saved_note.is_empty() { cell.note.clone() } else { cell.saved_note.clone() };
        let has_notes: Vec<bool> = (0..self.columns.len())
            .map(|column| self.rows.iter().filter_map(|row| row.get(column)).any(|cell| !note(cell).is_empty()))
            .collect();
        let heading = self.columns.iter().zip(&has_notes).flat_map(|(column, has_notes)| {
            [Some((*column).to_owned()), has_notes.then(|| fill(self.words.more, &[column]))]
        });
        let rows = self.rows.iter().map(|cells| {
            let cells = cells.iter().zip(&has_notes).flat_map(|(cell, has_notes)| {
                let text = if cell.saved.is_empty() { &cell.text } else { &cell.saved };
                [Some(text.clone()), has_notes.then(|| note(cell))]
            });
            cells.flatten().collect()
        });
        std::iter::once(heading.flatten().collect()).chain(rows).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_in_cells_are_saved_as_text() {
        let rows = vec![
            vec![Cell::from("=HYPERLINK(\"x\")").note("-1"), Cell::from("today").saved("2026-12-22 14:05:00")],
            vec![Cell::from("عباس\u{202E}\n<b>"), Cell::from("\r\n=1+1")],
        ];
        let table = Table::new(Language::English, "x", &["Name", "When"], rows);
        let file = "\u{FEFF}\"Name\",\"Name (details)\",\"When\"\r\n\
                    \"'=HYPERLINK(\"\"x\"\")\",\"'-1\",\"2026-12-22 14:05:00\"\r\n\
                    \"عباس‹U+202E›\n<b>\",\"\",\"'=1+1\"\r\n";
        assert_eq!(to_csv(Language::English, table.saved_rows()), file);
        assert!(to_csv(Language::French, table.saved_rows()).contains("\"Name\";\"Name (details)\";"));
    }
}
