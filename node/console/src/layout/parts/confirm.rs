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
    /// A button that comes before the usual one, which then becomes secondary.
    pub(crate) preferred: Option<AlternativeSubmit>,
}

/// Another way to send the same form.
#[derive(Debug)]
pub(crate) struct AlternativeSubmit {
    pub(crate) sentence: &'static str,
    pub(crate) button: &'static str,
    /// The field that its button sends, with the value `yes`.
    pub(crate) name: &'static str,
}

impl Confirm {
    pub(crate) fn new(language: Language, sentence: impl Into<String>, button: impl Into<String>) -> Self {
        let words = PartWords::of(language);
        Self { words, sentence: sentence.into(), button: button.into(), is_warning: false, preferred: None }
    }

    /// Makes the button red, for what cannot be undone.
    #[must_use]
    pub(crate) fn warning(self) -> Self {
        Self { is_warning: true, ..self }
    }
}
