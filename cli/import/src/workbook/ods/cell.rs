//! Reads one cell of an OpenDocument spreadsheet. It has its value, and the text that is shown for it.

use super::styles::Styles;
use crate::element::Element;
use crate::text::plain_digits;
use crate::workbook::cells::{Cell, DateParts, RichText, Run, Unclear};

/// The elements in which texts and other elements alternate.
pub(super) const MIXED: &[&str] = &["p", "span", "a"];

/// `None` if it is blank.
pub(super) fn read(cell: &Element, style: Option<&str>, styles: &Styles) -> Option<Cell> {
    let mut runs = Vec::new();
    for (at, paragraph) in cell.children("p").enumerate() {
        runs.extend((at > 0).then(|| ("\n".to_owned(), None)));
        push_runs(paragraph, None, styles, &mut runs);
    }
    let shown = || runs.iter().map(|(text, _)| text.as_str()).collect::<String>();
    let is_invisible = || cell.child("p").is_some() && shown().trim().is_empty();
    let value = match (cell.attribute("value-type"), cell.attribute("string-value")) {
        (Some("float" | "percentage" | "currency"), _) => Some(number(cell.attribute("value")?, &shown())),
        (Some("date"), _) => {
            let value = Cell::of_date(cell.attribute("date-value")?)?;
            let parts = styles.date_parts(style).unwrap_or_else(|| parts_in(&shown()));
            Some(value.with_date(value.date, parts))
        }
        (Some("time"), _) => Some(Cell::of_text(&shown())?.with_unclear(Unclear::NoYear)),
        (Some("boolean"), _) => Some(Cell::of_boolean(cell.attribute("boolean-value")? == "true")),
        (_, Some(value)) if shown().trim().is_empty() => Cell::of_text(value),
        (None, _) if cell.attribute("formula").is_some() && cell.child("p").is_none() => Some(Cell::of_error()),
        _ => None,
    };
    let value = value.map(|value| if is_invisible() { value.with_unclear(Unclear::Invisible) } else { value });
    let cell = value.map_or_else(|| RichText::of(&runs), RichText::from).cell(styles.strikes(style) == Some(true))?;
    Some(if styles.may_strike(style) { cell.with_unclear(Unclear::MaybeStruck) } else { cell })
}

fn push_runs(element: &Element, around: Option<bool>, styles: &Styles, runs: &mut Vec<Run>) {
    let is_struck = styles.strikes(element.attribute("style-name")).or(around);
    for child in element.all_children() {
        match child.name.as_str() {
            "span" | "a" => push_runs(child, is_struck, styles, runs),
            "s" | "tab" => runs.push((" ".to_owned(), is_struck)),
            "line-break" => runs.push(("\n".to_owned(), is_struck)),
            "" => runs.push((child.raw_text().to_owned(), is_struck)),
            _ => {}
        }
    }
}

fn number(value: &str, shown: &str) -> Cell {
    const SEPARATORS: [char; 5] = [',', '.', ' ', '\'', '’'];
    let (cell, shown) = (Cell::of_number(value), plain_digits(shown.trim()));
    let decimals = shown.replace(SEPARATORS, "").strip_prefix(&cell.text().replace('.', "")).map(str::to_owned);
    let decimals = decimals.filter(|it| it.is_empty() || shown.contains(SEPARATORS));
    let digits = shown.replace(|c: char| !c.is_ascii_digit(), "");
    if cell.unclear.is_some() || shown.is_empty() || decimals.is_some_and(|it| it.bytes().all(|byte| byte == b'0')) {
        cell
    } else if shown.contains("E+") {
        cell.with_exponent()
    } else if digits.contains(cell.text()) && !shown.contains('%') {
        cell.with_text(&shown)
    } else {
        cell.with_unclear(Unclear::Format)
    }
}

/// For a date without a style: `1961` and `Mar-61` have no day.
fn parts_in(shown: &str) -> DateParts {
    match shown.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()).count() {
        1 if shown.len() == 4 => DateParts { month: false, day: false, ..DateParts::ALL },
        2 => DateParts { day: false, ..DateParts::ALL },
        _ => DateParts::ALL,
    }
}
