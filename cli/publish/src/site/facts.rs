//! A list of labels and values.

use std::borrow::Cow;

/// A label and its values.
pub(crate) struct Fact<'a> {
    pub(crate) label: Cow<'static, str>,
    pub(crate) values: Vec<Value<'a>>,
}

pub(crate) struct Value<'a> {
    pub(crate) text: Cow<'a, str>,
    /// Whether it is the site's own text. Other text is shown in its original language.
    pub(crate) is_own: bool,
    /// A remark in the site's language.
    pub(crate) note: String,
    /// What has happened in court to the person whom it names.
    pub(crate) events: String,
    /// A page in the same language that says more.
    pub(crate) path: Option<String>,
    /// Whether a script offers to copy it.
    pub(crate) is_copied: bool,
}

impl<'a> Value<'a> {
    /// A text of the site, in the page's language.
    pub(crate) fn own(text: impl Into<Cow<'a, str>>) -> Self {
        Self {
            text: text.into(),
            is_own: true,
            note: String::new(),
            events: String::new(),
            path: None,
            is_copied: false,
        }
    }

    /// A text of the entry, as the members decided it.
    pub(crate) fn record(text: impl Into<Cow<'a, str>>) -> Self {
        Self { is_own: false, ..Self::own(text) }
    }

    pub(crate) fn noted(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    pub(crate) fn copied(self) -> Self {
        Self { is_copied: true, ..self }
    }

    pub(crate) fn leading_to(self, path: impl Into<String>) -> Self {
        Self { path: Some(path.into()), ..self }
    }
}

/// Facts in the order in which they are added; one without a value is left out.
#[derive(Default)]
pub(crate) struct Facts<'a>(pub(crate) Vec<Fact<'a>>);

impl<'a> Facts<'a> {
    pub(crate) fn add(&mut self, label: impl Into<Cow<'static, str>>, values: impl IntoIterator<Item = Value<'a>>) {
        let values: Vec<Value<'a>> = values.into_iter().collect();
        if !values.is_empty() {
            self.0.push(Fact { label: label.into(), values });
        }
    }
}
