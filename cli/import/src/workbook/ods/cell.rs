//! Reads one cell of an OpenDocument spreadsheet. It has its value, and the text that is shown for it.

use super::styles::Styles;
use crate::element::{Element, non_blank};
use crate::text::plain_digits;
use crate::workbook::cells::{Cell, DateParts, RichText, Run, Unclear, UnreadCause};
use crate::workbook::text_formula::gives_text;

/// The elements in which texts and other elements alternate: paragraphs, headings, and what a line is made of.
pub(super) const MIXED: &[&str] =
    &["p", "h", "span", "a", "meta", "ruby", "ruby-base", "date", "time", "sheet-name", "title", "file-name"];
const LISTS: [&str; 4] = ["list", "list-item", "list-header", "numbered-paragraph"];
/// What is no part of a cell's value: comments, marks, a list's numbers, how a text is pronounced, and drawings.
const BESIDE_VALUE: &str = "annotation annotation-end bookmark bookmark-start bookmark-end reference-mark \
    reference-mark-start reference-mark-end soft-page-break detective cell-range-source number ruby-text frame \
    custom-shape g control connector line polyline polygon regular-polygon path rect circle ellipse caption measure scene";
const VALUES: [&str; 5] = ["value", "string-value", "date-value", "time-value", "boolean-value"];

/// What a cell shows.
struct CellDisplay<'a> {
    styles: &'a Styles,
    runs: Vec<Run>,
    has_paragraph: bool,
    has_unknown_content: bool,
}

/// `None` if it is blank.
pub(super) fn read(cell: &Element, style: Option<&str>, styles: &Styles) -> Option<Cell> {
    let mut content = CellDisplay { styles, runs: Vec::new(), has_paragraph: false, has_unknown_content: false };
    content.add_paragraphs(cell);
    let shown: String = content.runs.iter().map(|(text, _)| text.as_str()).collect();
    let formula = cell.attribute("formula").map(|formula| formula.split_once('=').map_or(formula, |(_, rest)| rest));
    if let Some(formula) = formula.filter(|formula| lacks_result(cell, formula, content.has_paragraph)) {
        return Some(Cell::of_formula(formula));
    }
    let stated = cell.attribute("string-value").unwrap_or_default();
    let is_blank = shown.trim().is_empty();
    let has_two_texts = !is_blank && !stated.split_whitespace().all(|word| shown.contains(word));
    if content.has_unknown_content || has_two_texts {
        return Some(Cell::of_unread(&format!("{shown} {stated}"), UnreadCause::UnknownContent));
    }
    let value = value(cell, shown.trim(), styles.date_parts(style));
    let is_invisible = is_blank && content.has_paragraph;
    let value = value.map(|value| if is_invisible { value.with_unclear(Unclear::Invisible) } else { value });
    let text = value.map_or_else(|| RichText::of(&content.runs), RichText::from);
    let cell = text.cell(styles.strikes(style) == Some(true))?;
    Some(if styles.may_strike(style) { cell.with_unclear(Unclear::MaybeStruck) } else { cell })
}

/// A program that calculates nothing writes no value or 0, and nothing to show.
fn lacks_result(cell: &Element, formula: &str, has_paragraph: bool) -> bool {
    if cell.attribute("value") == Some("0") {
        return !has_paragraph || gives_text(formula);
    }
    !has_paragraph && !VALUES.iter().any(|name| cell.has_attribute(name))
}

/// What its attributes say. `None` if the text that it shows says all.
fn value(cell: &Element, shown: &str, date_parts: Option<DateParts>) -> Option<Cell> {
    let kind = cell.attribute("value-type").unwrap_or_default();
    // A number or a date that is shown without a digit may be a name.
    let is_text = shown.contains(char::is_alphabetic) && !shown.contains(char::is_numeric);
    match kind {
        "float" | "percentage" | "currency" | "date" if is_text => {
            Some(Cell::of_text(shown)?.with_unclear(Unclear::Format))
        }
        "float" | "percentage" | "currency" if let Some(value) = cell.attribute("value") => Some(number(value, shown)),
        "date" if let Some(value) = cell.attribute("date-value").and_then(Cell::of_date) => {
            Some(value.with_date(value.date, date_parts.unwrap_or_else(|| parts_in(shown))))
        }
        "time" if let Some(time) = Cell::of_text(shown) => Some(time.with_unclear(Unclear::NoYear)),
        "boolean" if let Some(is_true) = cell.flag("boolean-value").filter(|_| !shown.contains(' ')) => {
            Some(Cell::of_boolean(is_true))
        }
        _ if shown.is_empty() => VALUES.iter().find_map(|name| Cell::of_text(cell.attribute(name)?)),
        _ => None,
    }
}

impl CellDisplay<'_> {
    fn add_paragraphs(&mut self, around: &Element) {
        if let Some(text) = non_blank(around.raw_text()) {
            self.add_unknown(text.to_owned());
        }
        for child in around.all_children() {
            match child.name.as_str() {
                "p" | "h" => {
                    self.runs.extend(self.has_paragraph.then(|| ("\n".to_owned(), None)));
                    self.has_paragraph = true;
                    self.add_line(child, None);
                }
                name if LISTS.contains(&name) => self.add_paragraphs(child),
                _ => self.add_other(child),
            }
        }
    }

    fn add_line(&mut self, element: &Element, is_struck_around: Option<bool>) {
        let is_struck = self.styles.strikes(element.attribute("style-name")).or(is_struck_around);
        for child in element.all_children() {
            match child.name.as_str() {
                "s" | "tab" => self.runs.push((" ".to_owned(), is_struck)),
                "line-break" => self.runs.push(("\n".to_owned(), is_struck)),
                "" => self.runs.push((child.raw_text().to_owned(), is_struck)),
                name if MIXED.contains(&name) => self.add_line(child, is_struck),
                _ => self.add_other(child),
            }
        }
    }

    fn add_other(&mut self, element: &Element) {
        // Outside of a paragraph, `a` is the link of a drawing.
        let is_beside = |element: &Element| BESIDE_VALUE.split(' ').any(|name| name == element.name);
        if !(is_beside(element) || (element.name == "a" && element.all_children().any(is_beside))) {
            self.add_unknown(element.all_text());
        }
    }

    fn add_unknown(&mut self, text: String) {
        self.has_unknown_content = true;
        self.runs.push((format!(" {text} "), None));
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
