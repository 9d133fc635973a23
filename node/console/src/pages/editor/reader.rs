//! Reads the fields of a page one after another, and collects the errors.

use comity_core::subjects::subject::Slug;

use super::lines::{self, Line};
use crate::language::Language;
use crate::language::texts::texts;
use crate::messages::problem::{FormError, Problem, invalid_field};
use crate::server::fields::Fields;
use crate::server::request_context::is_within;

texts! { struct Words {
    choose: "Select one of these options.", "Sélectionnez l’une de ces options.";
} }

/// The last part of the name of the tick box that removes an item.
pub(super) const REMOVE: &str = "remove";

pub(crate) struct FormReader {
    pub(crate) language: Language,
    pub(crate) typed: Fields,
    wrong: Vec<FormError>,
    /// The places in the document that have another name on the page.
    renamed: Vec<(String, String)>,
}

impl FormReader {
    pub(crate) fn new(language: Language, typed: Fields) -> Self {
        Self { language, typed, wrong: Vec::new(), renamed: Vec::new() }
    }

    pub(crate) fn wrong(&mut self, field: &str, description: impl Into<String>) {
        self.wrong.push(invalid_field(field, description));
    }

    pub(crate) fn optional(&self, field: &str) -> Option<String> {
        Some(self.typed.get(field)).filter(|text| !text.is_empty()).map(str::to_owned)
    }

    /// `missing` is the error for an empty field.
    pub(crate) fn required(&mut self, field: &str, missing: &str) -> String {
        self.optional(field).unwrap_or_else(|| {
            self.wrong(field, missing);
            String::new()
        })
    }

    /// Reads a choice by its name in documents. After an error the old value stays.
    pub(crate) fn choice<T: Copy>(&mut self, field: &str, all: &[T], code: fn(T) -> &'static str, value: &mut T) {
        match all.iter().find(|it| code(**it) == self.typed.get(field)) {
            Some(chosen) => *value = *chosen,
            None => self.wrong(field, Words::of(self.language).choose),
        }
    }

    /// Reads the code that was selected. `None` after an error.
    pub(crate) fn code(&mut self, field: &str) -> Option<Slug> {
        self.typed.get(field).parse().map_err(|_| self.wrong(field, Words::of(self.language).choose)).ok()
    }

    /// Reads a field with one value. `None` if it is empty or wrong.
    pub(crate) fn value<T: Line>(&mut self, field: &str) -> Option<T> {
        T::read(self.language, &self.optional(field)?).map_err(|why| self.wrong(field, why)).ok()
    }

    /// Reads one item on each line. After an error the old items stay.
    pub(crate) fn lines<T: Line>(&mut self, field: &str, items: &mut Vec<T>) {
        match lines::read(self.language, self.typed.get(field), items) {
            Ok(read) => *items = read,
            Err(why) => self.wrong(field, why),
        }
    }

    /// Reads the items of a list. `read` gets the beginning of the names of each item's fields, such as `sources[2]`.
    /// Empty and removed items are left out, and so is a new one that is there already, as after a double click.
    pub(crate) fn items<T: PartialEq>(&mut self, list: &str, read: impl Fn(&mut Self, &str) -> Option<T>) -> Vec<T> {
        let filled = self.typed.iter().filter(|(name, text)| is_within(name, list) && !text.trim().is_empty());
        let mut places: Vec<String> =
            filled.filter_map(|(name, _)| name.split_inclusive(']').next()).map(str::to_owned).collect();
        places.dedup();
        places.retain(|place| self.typed.get(&format!("{place}.{REMOVE}")).is_empty());
        let mut items = Vec::new();
        for place in places {
            if let Some(item) = read(self, &place).filter(|item| !(place.ends_with("[new]") && items.contains(item))) {
                self.rename(format!("{list}[{}]", items.len()), place);
                items.push(item);
            }
        }
        items
    }

    /// Has the node's errors about a place in the document shown at a field.
    pub(crate) fn rename(&mut self, place: String, field: String) {
        self.renamed.push((place, field));
    }

    /// # Errors
    /// Every field that could not be read.
    pub(crate) fn check(&self) -> Result<(), Problem> {
        if self.wrong.is_empty() { Ok(()) } else { Err(Problem::Fields(self.wrong.clone())) }
    }

    /// The node's refusal, with the names that its fields have on the page.
    pub(crate) fn on_page(&self, problem: Problem) -> Problem {
        let renamed = |field: &str| {
            let (place, name) = self.renamed.iter().find(|(place, _)| is_within(field, place))?;
            Some(field.replacen(place, name, 1))
        };
        let fields = problem.fields(self.language).into_iter();
        let fields: Vec<FormError> =
            fields.map(|(field, why)| invalid_field(renamed(field).unwrap_or_else(|| field.to_owned()), why)).collect();
        if fields.is_empty() { problem } else { Problem::Fields(fields) }
    }
}
