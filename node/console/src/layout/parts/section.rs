//! A part of a long form: `parts/section.html`.

use super::field::{Choices, Field};

/// Fields that belong together, below a heading.
#[derive(Debug)]
pub(crate) struct Section {
    pub(crate) title: String,
    pub(crate) hint: &'static str,
    pub(crate) items: Vec<Item>,
}

/// A field in a section.
#[derive(Debug)]
pub(crate) enum Item {
    /// A text field.
    Field(Field),
    /// Choices that are all visible.
    Choices(Choices),
    /// Choices in a list that opens.
    Select(Choices),
}

impl Section {
    pub(crate) fn new(title: impl Into<String>, hint: &'static str, items: Vec<Item>) -> Self {
        Self { title: title.into(), hint, items }
    }
}
