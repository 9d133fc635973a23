//! Fields of forms, with their labels, hints and errors.

use super::table::Cell;
use super::words::PartWords;
use crate::language::Language;

/// A text field: `parts/field.html`.
#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) words: &'static PartWords,
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) label: String,
    pub(crate) hint: String,
    pub(crate) error: String,
    pub(crate) value: String,
    /// The height in lines. 0 for a field with one line.
    pub(crate) rows: u8,
    is_typed: bool,
}

impl Field {
    pub(super) fn describes(id: &str, hint: &str, error: &str) -> String {
        let ids = [(hint, "hint"), (error, "error")].into_iter().filter(|(text, _)| !text.is_empty());
        ids.map(|(_, what)| format!("{id}-{what}")).collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn new(language: Language, name: &str, label: &str, typed: Option<&str>, error: String) -> Self {
        Self {
            words: PartWords::of(language),
            id: field_id(name),
            name: name.to_owned(),
            label: label.to_owned(),
            hint: String::new(),
            error,
            value: typed.unwrap_or_default().to_owned(),
            rows: 0,
            is_typed: typed.is_some(),
        }
    }

    /// Adds a hint.
    #[must_use]
    pub(crate) fn hint(self, hint: impl Into<String>) -> Self {
        Self { hint: hint.into(), ..self }
    }

    /// The text before the person has typed anything.
    #[must_use]
    pub(crate) fn value(self, value: impl Into<String>) -> Self {
        if self.is_typed { self } else { Self { value: value.into(), ..self } }
    }

    /// Makes the field higher, for longer texts.
    #[must_use]
    pub(crate) fn rows(self, rows: u8) -> Self {
        Self { rows, ..self }
    }

    /// The ids of its hint and its error, for screen readers.
    pub(crate) fn described_by(&self) -> String {
        Self::describes(&self.id, &self.hint, &self.error)
    }
}

/// A list of choices: `parts/choices.html`.
#[derive(Debug)]
pub(crate) struct Choices {
    pub(crate) words: &'static PartWords,
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) legend: String,
    pub(crate) hint: String,
    pub(crate) error: String,
    pub(crate) choices: Vec<Choice>,
    /// Whether more than one can be chosen.
    pub(crate) are_many: bool,
}

/// A choice.
#[derive(Debug)]
pub(crate) struct Choice {
    pub(crate) value: String,
    pub(crate) label: String,
    pub(crate) note: String,
    pub(crate) is_chosen: bool,
    /// A link below the note.
    pub(crate) link: Option<Cell>,
    /// Whether it is folded away until somebody asks for it, or it is chosen.
    pub(crate) is_rare: bool,
}

impl Choice {
    pub(crate) fn new(value: impl Into<String>, label: impl Into<String>) -> Self {
        let (value, label) = (value.into(), label.into());
        Self { value, label, note: String::new(), is_chosen: false, link: None, is_rare: false }
    }

    /// Explains the choice.
    #[must_use]
    pub(crate) fn note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    /// Selects it in advance.
    #[must_use]
    pub(crate) fn chosen(self) -> Self {
        Self { is_chosen: true, ..self }
    }
}

impl Choices {
    pub(crate) fn new(
        language: Language,
        name: &str,
        legend: &str,
        mut choices: Vec<Choice>,
        chosen: Option<&[&str]>,
        error: String,
    ) -> Self {
        if let Some(chosen) = chosen {
            choices.iter_mut().for_each(|choice| choice.is_chosen = chosen.contains(&choice.value.as_str()));
        }
        Self {
            words: PartWords::of(language),
            id: field_id(name),
            name: name.to_owned(),
            legend: legend.to_owned(),
            hint: String::new(),
            error,
            choices,
            are_many: false,
        }
    }

    /// Adds a hint.
    #[must_use]
    pub(crate) fn hint(self, hint: impl Into<String>) -> Self {
        Self { hint: hint.into(), ..self }
    }

    /// Those that are shown, or those that are folded away, each with its number.
    pub(crate) fn numbered(&self, are_folded: bool) -> Vec<(&Choice, usize)> {
        self.choices.iter().zip(1..).filter(|(it, _)| (it.is_rare && !it.is_chosen) == are_folded).collect()
    }

    /// Allows several choices.
    #[must_use]
    pub(crate) fn many(self) -> Self {
        Self { are_many: true, ..self }
    }

    /// The ids of its hint and its error, for screen readers.
    pub(crate) fn described_by(&self) -> String {
        Field::describes(&self.id, &self.hint, &self.error)
    }
}

/// The id of the HTML element for a field. Names in requests have dots and brackets, which ids cannot have.
pub(crate) fn field_id(name: &str) -> String {
    let plain = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' });
    format!("field-{}", plain.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rare_choice_is_folded_away_unless_it_is_chosen() {
        let choices = ["a", "b", "c"].map(|it| Choice { is_rare: it != "a", ..Choice::new(it, it) });
        let choices = Choices::new(Language::English, "x", "X", choices.into(), Some(&["c"]), String::new());
        let numbers = |are_folded| Vec::from_iter(choices.numbered(are_folded).into_iter().map(|(_, number)| number));
        assert_eq!((numbers(false), numbers(true)), (vec![1, 3], vec![2]));
    }

    #[test]
    fn typed_values_override_stored_ones() {
        let field =
            |typed| Field::new(Language::English, "subject.names[0]", "Name", typed, String::new()).value("old");
        assert_eq!((field(None).value.as_str(), field(Some("")).value.as_str()), ("old", ""));
        assert_eq!(field(None).id, "field-subject-names-0-");
        let choices = vec![Choice::new("a", "A").chosen(), Choice::new("b", "B")];
        let choices = Choices::new(Language::English, "x", "X", choices, Some(&["b"]), "choose".into()).hint("one");
        assert_eq!(choices.choices.iter().map(|choice| choice.is_chosen).collect::<Vec<_>>(), [false, true]);
        assert_eq!(choices.described_by(), "field-x-hint field-x-error");
    }
}
