//! A search field for a list: `parts/search.html`.

use super::words::PartWords;
use crate::language::Language;

/// Opens the same page with the typed text after the `?`.
#[derive(Debug)]
pub(crate) struct Search {
    pub(crate) words: &'static PartWords,
    pub(crate) action: String,
    pub(crate) label: &'static str,
    pub(crate) hint: &'static str,
    pub(crate) value: String,
    /// Other values after the `?`.
    pub(crate) kept: Vec<(&'static str, String)>,
}

impl Search {
    /// The name of the value after `?`.
    pub(crate) const NAME: &str = "name";

    pub(crate) fn new(language: Language, action: &str, value: &str, label: &'static str, hint: &'static str) -> Self {
        let (words, action, value) = (PartWords::of(language), action.to_owned(), value.to_owned());
        Self { words, action, label, hint, value, kept: Vec::new() }
    }

    /// Keeps other values after the `?`.
    #[must_use]
    pub(crate) fn kept(self, kept: &[(&'static str, &str)]) -> Self {
        Self { kept: kept.iter().map(|(name, value)| (*name, (*value).to_owned())).collect(), ..self }
    }
}
