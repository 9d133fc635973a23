//! What a cell holds and what it shows, for all workbook formats.

use std::borrow::Cow;
use std::rc::Rc;

use comity_core::values::edtf::PartialDate;

use crate::element::non_blank;
use crate::text::without_entities;

/// Spreadsheets keep this many digits of a number.
const EXACT_DIGITS: usize = 15;

/// A cell that is not blank.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Cell {
    text: Rc<str>,
    /// A number may be a day, whatever its format is: [`Sheet::day`](super::Sheet::day) says which.
    pub(crate) is_number: bool,
    /// If it is shown as a date: the parts that are shown.
    pub(crate) date: Option<PartialDate>,
    pub(crate) unclear: Option<Unclear>,
    /// If anything is struck out: the rest.
    pub(crate) unstruck: Option<Rc<str>>,
}

/// Why a cell cannot be taken for what it shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum Unclear {
    #[error(transparent)]
    Unread(UnreadCause),
    #[error("is a formula that has failed: write the value itself")]
    FormulaError,
    #[error(
        "is a number that a spreadsheet has rounded, to 15 digits or fewer: format the cell as text, and type it again"
    )]
    Rounded,
    #[error("is a time, or a date that shows no year: format the cell as text, and type it again")]
    NoYear,
    #[error("shows a day of 1905, as a year does in a cell for dates: format the cell as text, and type it again")]
    YearAsDay,
    #[error("is a date, as when a spreadsheet converts `May 15`: format the cell as text, and type it again")]
    Date,
    #[error("has a number format that cannot be read: format the cell as text, and type what it shows")]
    Format,
    #[error("is hidden by its number format: delete it, or format the cell as text")]
    Invisible,
    #[error("may be struck out by a conditional format: delete what is struck out, and remove that format")]
    MaybeStruck,
}

/// Why nobody knows all that a cell says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum UnreadCause {
    #[error(
        "is a formula without a result: export values, or recalculate everything and then save. Merely saving may keep \
         a result of 0"
    )]
    NotCalculated,
    #[error("has content that cannot be read: save the workbook again in a spreadsheet, or as CSV")]
    UnknownContent,
}

/// The parts of a date that a format shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DateParts {
    pub(super) year: bool,
    pub(super) month: bool,
    pub(super) day: bool,
}

impl Unclear {
    /// Set if more is in doubt than the form of a value.
    pub fn unread(self) -> Option<UnreadCause> {
        if let Self::Unread(why) = self { Some(why) } else { None }
    }
}

impl DateParts {
    pub(super) const ALL: Self = Self { year: true, month: true, day: true };
}

impl Cell {
    fn new(text: &str, is_number: bool) -> Self {
        Self { text: text.into(), is_number, date: None, unclear: None, unstruck: None }
    }

    /// The text without the space around it, and with struck-out words. In Excel's formats, a day is its serial number.
    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// The same, with a day as `1961-03-04`.
    pub(crate) fn shown(&self) -> Cow<'_, str> {
        self.date.map_or(Cow::Borrowed(&self.text), |date| date.to_string().into())
    }

    /// A cell with a text. `None` if that is blank.
    pub(super) fn of_text(text: &str) -> Option<Self> {
        non_blank(&without_entities(text)).map(|text| Self::new(text, false))
    }

    /// A boolean cell as text. Spreadsheets store the surname TRUE as a boolean.
    pub(super) fn of_boolean(is_true: bool) -> Self {
        Self::new(if is_true { "TRUE" } else { "FALSE" }, false)
    }

    /// A cell with a date such as `1961-03-04T00:00:00`.
    pub(super) fn of_date(text: &str) -> Option<Self> {
        Some(Self { date: text.get(..10).and_then(|day| day.parse().ok()), ..Self::of_text(text)? })
    }

    /// A cell that is not read, with what is known of it. It always has a text, so that no reader takes it for blank.
    pub(super) fn of_unread(known: &str, why: UnreadCause) -> Self {
        Self::new(non_blank(known).unwrap_or("#N/A"), false).with_unclear(Unclear::Unread(why))
    }

    /// A formula that was never calculated. Names in the formula itself can still be found.
    pub(super) fn of_formula(formula: &str) -> Self {
        let text = non_blank(formula).map(|formula| format!("={formula}"));
        Self::of_unread(&text.unwrap_or_default(), UnreadCause::NotCalculated)
    }

    pub(crate) fn unread(&self) -> Option<UnreadCause> {
        self.unclear.and_then(Unclear::unread)
    }

    /// A formula that has failed.
    pub(super) fn of_error() -> Self {
        Self::new("#N/A", false).with_unclear(Unclear::FormulaError)
    }

    /// A cell with a number in plain digits. A workbook may store it as `2.87123456789E+11`. One that has lost digits gets that form.
    pub(crate) fn of_number(text: &str) -> Self {
        let Some(whole) = text.parse::<f64>().ok().filter(|value| value.fract() == 0.0) else {
            return Self::new(text, true);
        };
        let digits = if text.contains(['.', 'e', 'E']) { whole.to_string().into() } else { Cow::Borrowed(text) };
        match digits.trim_start_matches(['0', '-']).get(EXACT_DIGITS..) {
            None | Some("") => Self::new(&digits, true),
            // Another program wrote these digits, and a spreadsheet does not show them.
            Some(rest) if rest.contains(|digit| digit != '0') => {
                Self::new(&digits, true).with_unclear(Unclear::Rounded)
            }
            Some(_) => Self::new(&format!("{whole:E}").replace('E', "E+"), true).with_unclear(Unclear::Rounded),
        }
    }

    /// The number of days, if it can be one.
    pub(super) fn serial(&self) -> Option<i32> {
        self.text.parse::<f64>().ok().filter(|days| (1.0..3_000_000.0).contains(days)).map(|days| days as i32)
    }

    /// A cell that is not read stays so.
    pub(super) fn with_unclear(&self, why: Unclear) -> Self {
        Self { unclear: Some(self.unread().map_or(why, Unclear::Unread)), ..self.clone() }
    }

    pub(super) fn with_text(&self, text: &str) -> Self {
        let is_number = self.is_number && text.bytes().all(|byte| byte.is_ascii_digit());
        Self { text: text.into(), is_number, ..self.clone() }
    }

    /// A number that is shown as `2.87E+11`. If it has no more digits than that, it was read from a file that showed it so.
    pub(super) fn with_exponent(&self) -> Self {
        if self.text.ends_with("000") { self.with_unclear(Unclear::Rounded) } else { self.clone() }
    }

    pub(super) fn with_date(&self, date: Option<PartialDate>, parts: DateParts) -> Self {
        let Some(date) = date.filter(|_| parts.year) else {
            return self.with_unclear(if parts.year { Unclear::Format } else { Unclear::NoYear });
        };
        let (month, day) = (date.month().filter(|_| parts.month), date.day().filter(|_| parts.day));
        match PartialDate::new(date.year(), month, day, false) {
            _ if date.year() == 1905 => self.with_unclear(Unclear::YearAsDay),
            Ok(shown) if shown == date => Self { date: Some(date), ..self.clone() },
            Ok(shown) => Self { date: Some(shown), ..self.with_text(&shown.to_string()) },
            Err(_) => self.with_unclear(Unclear::Format),
        }
    }
}

/// A part of a text, and whether it is struck out. `None` if it has the font of its cell.
pub(super) type Run = (String, Option<bool>);

/// A value whose parts may have fonts of their own.
#[derive(Debug, Clone)]
pub(super) struct RichText {
    /// In a cell whose font does not strike out.
    cell: Option<Cell>,
    /// The parts whose own font does not strike out, if there are any.
    never_struck: Option<Rc<str>>,
}

impl From<Cell> for RichText {
    fn from(cell: Cell) -> Self {
        Self { cell: Some(cell), never_struck: None }
    }
}

impl RichText {
    pub(super) fn of(runs: &[Run]) -> Self {
        let has = |is_struck| runs.iter().any(|(text, own)| *own == Some(is_struck) && non_blank(text).is_some());
        let whole = Cell::of_text(&runs.iter().map(|(text, _)| text.as_str()).collect::<String>());
        let cell = whole.map(|cell| Cell { unstruck: has(true).then(|| unstruck(runs, false)), ..cell });
        Self { cell, never_struck: has(false).then(|| unstruck(runs, true)) }
    }

    /// `is_struck` is about the font of the cell.
    pub(super) fn cell(&self, is_struck: bool) -> Option<Cell> {
        let mut cell = self.cell.clone()?;
        if is_struck {
            cell.unstruck = Some(self.never_struck.clone().unwrap_or_default()).filter(|rest| *rest != cell.text);
        }
        Some(cell)
    }

    pub(super) fn held_bytes(&self) -> usize {
        let of_cell = self.cell.iter().flat_map(|cell| cell.unstruck.iter().chain([&cell.text]));
        size_of::<Self>() + of_cell.chain(&self.never_struck).map(|text| text.len()).sum::<usize>()
    }
}

/// Words and lines that a struck-out part separates stay apart.
fn unstruck(runs: &[Run], is_cell_struck: bool) -> Rc<str> {
    let (mut rest, mut gap) = (String::new(), None::<String>);
    for (text, own) in runs {
        if own.unwrap_or(is_cell_struck) {
            gap.get_or_insert_default().push_str(text);
        } else if let Some(mut gap) = gap.take() {
            gap.push_str(&rest.split_off(rest.trim_end().len()));
            gap.extend(text.chars().take_while(|c| c.is_whitespace()));
            let text = text.trim_start();
            let space = ["\n", ";", " "].into_iter().find(|space| gap.contains(space));
            rest.push_str(match space {
                Some("\n") => "\n",
                _ if rest.is_empty() || text.starts_with(['.', ',', ';']) => "",
                Some(";") if rest.ends_with(char::is_alphanumeric) && !text.is_empty() => "; ",
                Some(_) => " ",
                None => "",
            });
            rest.push_str(text);
        } else {
            rest.push_str(text);
        }
    }
    non_blank(&without_entities(&rest)).unwrap_or_default().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_around_struck_words_stays_apart() {
        for (parts, rest) in [
            (["He ran it", ", says our informant", "."], "He ran it."),
            (["Anna ", "Maria", " Orlo"], "Anna Orlo"),
            (["Anna", " Maria ", "Orlo"], "Anna Orlo"),
            (["Or", "r", "lo"], "Orlo"),
            (["Abu Ali", "; Abu Sahn; ", "Doc"], "Abu Ali; Doc"),
            (["Abu Ali\n", "Abu Sahn\n", "Doc"], "Abu Ali\nDoc"),
        ] {
            let runs: Vec<Run> = parts.map(str::to_owned).into_iter().zip([None, Some(true), Some(false)]).collect();
            let text = RichText::of(&runs);
            assert_eq!(text.cell(false).unwrap().unstruck.as_deref(), Some(rest));
            assert_eq!(text.cell(true).unwrap().unstruck.as_deref(), Some(parts[2].trim()));
        }
    }
}
