//! What spreadsheet programs do to the text of a cell, and how to tell that from an edit.

use comity_core::text::csv;
use comity_core::values::edtf::{DateRange, PartialDate};
use comity_import::{Grid, is_converted, is_formula_error};
use comity_publish::CELL_MAX_UNITS;

/// Stands for a text that no cell has room for.
pub(super) const TOO_LONG: &str = "(too long for a cell: use comity proposal edit)";

const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// Reads a date as it is typed or saved.
pub(super) type ReadDate<'a> = &'a dyn Fn(&str) -> Option<DateRange>;

pub(super) fn fits(text: &str) -> bool {
    text.encode_utf16().count() < CELL_MAX_UNITS
}

/// Puts an apostrophe before a text that a spreadsheet would read from CSV as a formula, a number or a date.
pub(super) fn escape_formula(text: &str) -> String {
    if needs_guard(text) { format!("'{text}") } else { csv::escape_formula(text) }
}

pub(super) fn unescape_formula(cell: &str) -> &str {
    let was_guarded = |text: &&str| begins_with_digit(text) || escape_formula(text) != *text;
    cell.strip_prefix('\'').filter(was_guarded).unwrap_or(cell)
}

fn needs_guard(text: &str) -> bool {
    is_converted(text.trim_start_matches('\'')) || (text.starts_with('\'') && begins_with_digit(text))
}

fn begins_with_digit(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(|c: char| c.is_ascii_digit())
}

/// Whether nobody has edited a text that was exported. An encoding without one of its characters has a question mark for it.
pub(super) fn is_unedited(exported: &str, cell: &str) -> bool {
    if exported == cell {
        return true;
    }
    let exported = Grid::as_read(exported);
    let is_same = |cell: &str| {
        let cell = Grid::as_read(cell);
        let is_saved_as = |(old, new): (char, char)| old == new || (!old.is_ascii() && is_substitute(new));
        exported.chars().count() == cell.chars().count() && exported.chars().zip(cell.chars()).all(is_saved_as)
    };
    is_same(cell) || is_same(unescape_formula(cell))
}

fn is_substitute(c: char) -> bool {
    matches!(c, '?' | char::REPLACEMENT_CHARACTER)
}

/// Refuses an edited text that is the work of the spreadsheet program, and not of a person.
pub(super) fn check_edit(exported: &str, cell: &str) -> Result<(), String> {
    let substitutes = |text: &str| text.chars().filter(|c| is_substitute(*c)).count();
    let lacks_letters = || exported.chars().any(|c| !c.is_ascii() && c.is_alphabetic() && !cell.contains(c));
    let is_rounded = cell.contains("E+") && cell.replace(',', ".").parse::<f64>().is_ok();
    if is_formula_error(cell) || (cell.starts_with('=') && !exported.starts_with('=')) {
        Err("is a formula, or its error: write the text itself".to_owned())
    } else if is_rounded {
        Err(format!("`{cell}` is a rounded number: format the cell as text, and write it again"))
    } else if substitutes(cell) > substitutes(exported) && (cell.contains("???") || lacks_letters()) {
        Err("has question marks instead of letters: write them again, and save the file as XLSX or CSV UTF-8"
            .to_owned())
    } else {
        Ok(())
    }
}

/// Whether a text is this date as a spreadsheet saves it: `07/02/61` for 1961-02-07, and `01.02.1960` or `Feb-60` for 1960-02.
/// `read_date` knows the order of day and month in the file, if anything does.
pub(super) fn is_saved_date(date: &str, cell: &str, read_date: ReadDate<'_>) -> bool {
    let numbers = |text: &str| -> Vec<u32> {
        text.split(|c: char| !c.is_ascii_digit()).filter_map(|number| number.parse().ok()).collect()
    };
    let Ok(exact) = date.parse::<PartialDate>() else { return false };
    // A date in the exported form is an edit, whatever its numbers are.
    if exact.is_approximate() || cell.parse::<DateRange>().is_ok() {
        return false;
    }
    let (year, month, day) = match *numbers(date).as_slice() {
        [year, month] => (year, month, 1),
        [year, month, day] => (year, month, day),
        _ => return false,
    };
    let is_year = |number: u32| number == year || number == year % 100;
    match *numbers(cell).as_slice() {
        [first, second, last] => {
            let read = read_date(&format!("{first:02}/{second:02}/{year}"));
            is_year(last) && read.is_some_and(|read| read.to_string() == format!("{year}-{month:02}-{day:02}"))
        }
        [last] if exact.day().is_none() && is_year(last) => {
            (1..).zip(MONTHS).any(|(number, name)| number == month && cell.to_lowercase().starts_with(name))
        }
        _ => false,
    }
}
