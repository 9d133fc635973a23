//! The fields of a page with their values, before they are shown or read.

use crate::language::Language;
use crate::layout::parts::{Choice, Item, Section};
use crate::server::request_context::RequestContext;

/// Fields below one heading.
pub(crate) struct Group {
    /// Empty if the page's title is enough.
    pub(crate) title: String,
    pub(crate) hint: &'static str,
    pub(crate) inputs: Vec<Input>,
    /// The list of which it is one item, such as `sources`. The fields of two people's items are never mixed.
    pub(crate) list: Option<&'static str>,
    /// The value and the text of each button below it.
    pub(crate) buttons: Vec<(&'static str, &'static str)>,
    /// Of the groups that have this line beside their title, one is open at a time.
    pub(crate) folded_to: Option<String>,
    /// Its inputs belong to no item, but are shown at the top of the new item of this list.
    pub(crate) begins_new: Option<&'static str>,
}

pub(crate) struct Input {
    pub(crate) name: String,
    pub(crate) label: String,
    /// Its text, or the values of what is chosen.
    pub(crate) values: Vec<String>,
    hint: &'static str,
    control: Control,
    choices: Vec<Choice>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Control {
    Text { rows: u8 },
    One,
    Many,
    Select,
}

impl Group {
    pub(crate) fn plain(inputs: Vec<Input>) -> Self {
        Self::titled("", "", inputs)
    }

    pub(crate) fn titled(title: &str, hint: &'static str, inputs: Vec<Input>) -> Self {
        Self {
            title: title.to_owned(),
            hint,
            inputs,
            list: None,
            buttons: Vec::new(),
            folded_to: None,
            begins_new: None,
        }
    }

    /// Folds the items of a list, each to its line. The new item has none.
    pub(crate) fn fold(groups: &mut [Self], mut lines: impl Iterator<Item = String>) {
        for group in groups {
            group.folded_to = Some(lines.next().unwrap_or_default());
        }
    }

    /// Radio buttons without a choice are left out.
    pub(crate) fn into_section(self, context: &RequestContext) -> Section {
        let inputs = self.inputs.into_iter().filter(|it| it.control != Control::One || !it.choices.is_empty());
        Section::new(self.title, self.hint, inputs.map(|input| input.into_item(context)).collect())
    }
}

impl Input {
    fn new(name: &str, label: &str, control: Control, choices: Vec<Choice>, values: Vec<String>) -> Self {
        Self { name: name.to_owned(), label: label.to_owned(), values, hint: "", control, choices }
    }

    pub(crate) fn line(name: &str, label: &str, text: impl Into<String>) -> Self {
        Self::text(name, label, 0, text)
    }

    pub(crate) fn text(name: &str, label: &str, rows: u8, text: impl Into<String>) -> Self {
        Self::new(name, label, Control::Text { rows }, Vec::new(), vec![text.into()])
    }

    pub(crate) fn one(name: &str, label: &str, choices: Vec<Choice>, chosen: &str) -> Self {
        Self::new(name, label, Control::One, choices, vec![chosen.to_owned()])
    }

    /// A stored value that is not among the choices becomes one, so that saving the page keeps it.
    pub(crate) fn select(name: &str, label: &str, mut choices: Vec<Choice>, chosen: &str) -> Self {
        if choices.iter().all(|choice| choice.value != chosen) {
            choices.push(Choice::new(chosen, chosen.replace('_', " ")));
        }
        Self::new(name, label, Control::Select, choices, vec![chosen.to_owned()])
    }

    /// A list with an empty choice and the terms of a group.
    pub(crate) fn term(language: Language, name: &str, label: &str, group: &str, chosen: &str) -> Self {
        let terms = language.terms(group).into_iter().map(|(code, words)| Choice::new(code, words));
        Self::select(name, label, [Choice::new("", "–")].into_iter().chain(terms).collect(), chosen)
    }

    pub(crate) fn many<'a>(
        name: &str,
        label: &str,
        choices: Vec<Choice>,
        chosen: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        Self::new(name, label, Control::Many, choices, chosen.into_iter().map(str::to_owned).collect())
    }

    #[must_use]
    pub(crate) fn hint(self, hint: &'static str) -> Self {
        Self { hint, ..self }
    }

    /// A browser sends nothing for tick boxes of which none is ticked.
    pub(crate) fn has_tick_boxes(&self) -> bool {
        self.control == Control::Many
    }

    /// Its values as a person reads them.
    pub(crate) fn in_words(&self) -> Vec<String> {
        let label =
            |value: &String| self.choices.iter().find(|it| it.value == *value).map_or(value, |it| &it.label).clone();
        self.values.iter().filter(|value| !value.is_empty()).map(label).collect()
    }

    /// The field with these values, whatever was typed, and with its error.
    pub(crate) fn into_item(self, context: &RequestContext) -> Item {
        if let Control::Text { rows } = self.control {
            let mut field = context.field(&self.name, &self.label).hint(self.hint).rows(rows);
            field.value = self.values.concat();
            return Item::Field(field);
        }
        let mut choices = context.choices(&self.name, &self.label, self.choices).hint(self.hint);
        for choice in &mut choices.choices {
            choice.is_chosen = self.values.contains(&choice.value);
        }
        match self.control {
            Control::Select => Item::Select(choices),
            Control::Many => Item::Choices(choices.many()),
            Control::One | Control::Text { .. } => Item::Choices(choices),
        }
    }
}
