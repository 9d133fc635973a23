//! The styles of an OpenDocument spreadsheet, as far as they strike out, hide, or choose the parts of a date.

use std::collections::HashMap;

use crate::element::Element;
use crate::workbook::cells::DateParts;

const MAX_BYTES: usize = 32 * 1024 * 1024;
const PARENTS_MAX: usize = 16;

#[derive(Default)]
pub(super) struct Styles {
    styles: HashMap<String, Style>,
    dates: HashMap<String, DateParts>,
    bytes: usize,
}

struct Style {
    parent: Option<String>,
    is_struck: Option<bool>,
    is_hidden: bool,
    /// Whether one of its conditional formats strikes out.
    may_strike: bool,
    number_format: Option<String>,
}

impl Styles {
    /// Adds an element if it is a style, and returns whether there was room.
    #[must_use]
    pub(super) fn add(&mut self, element: &Element) -> bool {
        let Some(name) = element.attribute("name") else { return true };
        let property = |group, name| element.child(group)?.attribute(name);
        let has = |part| element.child(part).is_some();
        if element.name == "date-style" {
            self.dates.insert(name.to_owned(), DateParts { year: has("year"), month: has("month"), day: has("day") });
        } else if element.name == "style" {
            // LibreOffice sometimes writes only one of these.
            let lines = ["text-line-through-style", "text-line-through-type"].map(|it| property("text-properties", it));
            let style = Style {
                parent: element.attribute("parent-style-name").map(str::to_owned),
                is_struck: lines.into_iter().flatten().map(|line| line != "none").min(),
                is_hidden: property("table-properties", "display") == Some("false"),
                may_strike: element
                    .children("map")
                    .any(|it| self.strikes(it.attribute("apply-style-name")) == Some(true)),
                number_format: element.attribute("data-style-name").map(str::to_owned),
            };
            self.bytes += style.parent.iter().chain(&style.number_format).map(String::len).sum::<usize>();
            self.styles.insert(name.to_owned(), style);
        }
        self.bytes += name.len() + size_of::<(String, Style)>();
        self.bytes <= MAX_BYTES
    }

    /// `None` if neither it nor a parent says so.
    pub(super) fn strikes(&self, name: Option<&str>) -> Option<bool> {
        self.with_parents(name).find_map(|style| style.is_struck)
    }

    pub(super) fn may_strike(&self, name: Option<&str>) -> bool {
        self.with_parents(name).any(|style| style.may_strike)
    }

    pub(super) fn hides_sheet(&self, name: Option<&str>) -> bool {
        self.with_parents(name).any(|style| style.is_hidden)
    }

    pub(super) fn date_parts(&self, name: Option<&str>) -> Option<DateParts> {
        self.dates.get(self.with_parents(name).find_map(|style| style.number_format.as_ref())?).copied()
    }

    fn with_parents(&self, name: Option<&str>) -> impl Iterator<Item = &Style> {
        let first = name.and_then(|name| self.styles.get(name));
        std::iter::successors(first, |style| self.styles.get(style.parent.as_ref()?)).take(PARENTS_MAX)
    }
}
