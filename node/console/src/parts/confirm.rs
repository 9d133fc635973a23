//! The end of a form: a sentence and a button.

use super::words::PartWords;
use crate::language::Language;

/// The sentence says what the button does at once, and what cannot be undone: `parts/confirm.html`.
#[derive(Debug)]
pub(crate) struct Confirm {
    pub(crate) words: &'static PartWords,
    pub(crate) sentence: String,
    pub(crate) button: String,
    pub(crate) is_warning: bool,
}

impl Confirm {
    pub(crate) fn new(language: Language, sentence: impl Into<String>, button: impl Into<String>) -> Self {
        Self { words: PartWords::of(language), sentence: sentence.into(), button: button.into(), is_warning: false }
    }

    /// Makes the button red, for what cannot be undone.
    #[must_use]
    pub(crate) fn warning(self) -> Self {
        Self { is_warning: true, ..self }
    }
}
