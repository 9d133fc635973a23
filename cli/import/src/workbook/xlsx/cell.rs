//! Reads the value of one cell, wherever in the cell it stands.

use crate::element::{Element, non_blank};
use crate::workbook::cells::{Cell, RichText, Run, UnreadCause};
use crate::workbook::styles::SharedStrings;
use crate::workbook::text_formula::gives_text;

/// What the cells of a workbook refer to.
pub(super) struct Values {
    pub(super) strings: SharedStrings,
    /// Whether the program that wrote it has left its formulas to the spreadsheet that opens it.
    pub(super) is_calculated_on_loading: bool,
}

impl Values {
    /// `None` for a blank cell. A cell that `is_in_array` has the formula of the array's first cell.
    ///
    /// # Errors
    /// The position of a shared text that does not exist.
    pub(super) fn of(&self, cell: &Element, is_in_array: bool) -> Result<Option<RichText>, usize> {
        let kind = cell.attribute("t").unwrap_or("n");
        let formula = cell.child("f").map(Element::raw_text).or(is_in_array.then_some(""));
        if let Some(formula) = formula.filter(|formula| self.lacks_result(cell, kind, formula)) {
            return Ok(Some(Cell::of_formula(formula).into()));
        }
        let mut found: Option<RichText> = None;
        let mut is_known = non_blank(cell.raw_text()).is_none();
        let mut others = String::new();
        for child in cell.all_children() {
            let value = match child.name.as_str() {
                // Some programs repeat the number that such a text shows.
                "v" if kind == "inlineStr" && cell.child("is").is_some() && is_number(child.raw_text()) => continue,
                "v" if child.all_children().next().is_none() => self.typed(child.raw_text(), kind)?,
                "is" => rich_text(child),
                "f" | "extLst" => continue,
                _ => Cell::of_unread(&child.all_text(), UnreadCause::UnknownContent).into(),
            };
            match (&found, value.cell(false)) {
                (_, None) => {}
                (None, Some(_)) => found = Some(value),
                (Some(first), Some(other)) if first.cell(false).as_ref() == Some(&other) => {}
                // Programs differ in which of two values they show.
                (Some(_), Some(other)) => {
                    is_known = false;
                    others.extend([" ", other.text()]);
                }
            }
        }
        if is_known {
            return Ok(found);
        }
        let first = found.and_then(|value| value.cell(false));
        let text = format!("{} {}{others}", cell.raw_text(), first.as_ref().map_or("", Cell::text));
        Ok(Some(Cell::of_unread(&text, UnreadCause::UnknownContent).into()))
    }

    /// A program that calculates nothing writes no result, an empty one, or 0.
    fn lacks_result(&self, cell: &Element, kind: &str, formula: &str) -> bool {
        match cell.child("v").map(|value| value.raw_text().trim()) {
            _ if cell.child("is").is_some() => false,
            None => true,
            Some("") => kind != "str" || self.is_calculated_on_loading,
            Some(value) if matches!(kind, "s" | "b") || value.parse() != Ok(0.0) => false,
            Some(_) => self.is_calculated_on_loading || (kind == "n" && gives_text(formula)),
        }
    }

    /// A value that does not fit the type of its cell is a text.
    fn typed(&self, text: &str, kind: &str) -> Result<RichText, usize> {
        let value = text.trim();
        Ok(match kind {
            "s" if let Ok(at) = value.parse() => self.strings.get(at).ok_or(at)?.clone(),
            "n" if is_number(value) => Cell::of_number(value).into(),
            "b" if matches!(value, "1" | "true" | "0" | "false") => {
                Cell::of_boolean(matches!(value, "1" | "true")).into()
            }
            "e" if value.starts_with('#') => Cell::of_error().into(),
            "d" if let Some(date) = Cell::of_date(value) => date.into(),
            _ => RichText::of(&[(unescaped(text), None)]),
        })
    }
}

fn is_number(text: &str) -> bool {
    text.trim().parse().is_ok_and(f64::is_finite)
}

/// A text that may be in several runs, each formatted in another way.
pub(super) fn rich_text(element: &Element) -> RichText {
    let mut runs = Vec::new();
    match push_runs(element, None, &mut runs) {
        true => RichText::of(&runs),
        false => Cell::of_unread(&element.all_text(), UnreadCause::UnknownContent).into(),
    }
}

/// Returns whether it knows all content.
fn push_runs(element: &Element, is_struck: Option<bool>, runs: &mut Vec<Run>) -> bool {
    let push = |child: &Element| match child.name.as_str() {
        "t" => {
            runs.push((unescaped(child.raw_text()), is_struck));
            child.all_children().next().is_none()
        }
        "r" => push_runs(child, child.child("rPr").map(strikes), runs),
        // A font, and how a Japanese text is pronounced.
        "rPr" | "rPh" | "phoneticPr" => true,
        _ => false,
    };
    element.all_children().all(push) && non_blank(element.raw_text()).is_none()
}

pub(super) fn strikes(font: &Element) -> bool {
    font.child("strike").is_some_and(|strike| strike.attribute("val").is_none() || strike.flag("val") == Some(true))
}

/// `_x000B_` stands for a unit of UTF-16 (`ST_Xstring`).
fn unescaped(text: &str) -> String {
    if !text.contains("_x") {
        return text.to_owned();
    }
    let (mut units, mut rest) = (Vec::new(), text);
    while let Some((before, after)) = rest.split_once("_x") {
        units.extend(before.encode_utf16());
        let escape = after.split_at_checked(4).filter(|(digits, _)| !digits.starts_with('+'));
        match escape.and_then(|(digits, end)| u16::from_str_radix(digits, 16).ok().zip(end.strip_prefix('_'))) {
            Some((unit, end)) => {
                units.push(unit);
                rest = end;
            }
            None => {
                units.extend("_x".encode_utf16());
                rest = after;
            }
        }
    }
    String::from_utf16_lossy(&units) + rest
}
