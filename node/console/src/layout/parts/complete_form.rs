//! A complete form: `parts/ask.html`.

use askama::Template;

use super::confirm::Confirm;
use super::field::{Choices, Field};
use super::form::Form;
use super::section::Item;

/// Hidden fields, visible fields, and the sentence above the button.
#[derive(Debug)]
pub(crate) struct CompleteForm {
    pub(crate) form: Form,
    pub(crate) hidden: Vec<(&'static str, String)>,
    pub(crate) items: Vec<Item>,
    pub(crate) confirm: Confirm,
}

impl CompleteForm {
    pub(crate) fn new(form: Form, items: Vec<Item>, confirm: Confirm) -> Self {
        Self { form, hidden: Vec::new(), items, confirm }
    }

    /// Adds a hidden field.
    #[must_use]
    pub(crate) fn hidden(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.hidden.push((name, value.into()));
        self
    }
}

/// A page with an introduction and one form.
#[derive(Debug, Template)]
#[template(path = "form_page.html")]
pub(crate) struct FormPage {
    pub(crate) intro: String,
    pub(crate) ask: CompleteForm,
}

impl From<Field> for Item {
    fn from(field: Field) -> Self {
        Self::Field(field)
    }
}

impl From<Choices> for Item {
    fn from(choices: Choices) -> Self {
        Self::Choices(choices)
    }
}
