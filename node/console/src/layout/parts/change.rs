//! Compares the old and the new text, field by field: `parts/change.html`.

use comity_client::changes::Difference;

use super::run::Run;
use crate::language::Language;
use crate::language::texts::texts;
use crate::sharing::permission::Access;

texts! { pub(crate) struct Words {
    field: "Field", "Champ";
    before: "Before", "Avant";
    after: "After", "Après";
    all: "The whole text", "Tout le texte";
    nothing: "nothing", "rien";
    same: "No change: the two texts are identical.", "Aucune modification : les deux textes sont identiques.";
} }

#[derive(Debug)]
pub(crate) struct Change {
    pub(crate) words: &'static Words,
    /// The level of its heading.
    pub(crate) level: u8,
    pub(crate) title: String,
    pub(crate) rows: Vec<Row>,
}

/// A changed field.
#[derive(Debug)]
pub(crate) struct Row {
    pub(crate) field: String,
    pub(crate) before: Vec<Value>,
    pub(crate) after: Vec<Value>,
}

/// A value of a field.
#[derive(Debug)]
pub(crate) struct Value {
    /// Its text. The words that differ are marked.
    pub(crate) runs: Vec<Run>,
    /// Whether the other side does not have this value.
    pub(crate) differs: bool,
}

impl Change {
    pub(crate) fn new(language: Language, title: impl Into<String>, differences: Vec<Difference>) -> Self {
        let words = Words::of(language);
        let row = |Difference { path, before, after }| {
            let field = path.split('.').map(|name| language.term("field", name)).collect::<Vec<_>>().join(", ");
            let field = if path.is_empty() { words.all.to_owned() } else { field };
            Row::new(field, &explain_policies(language, before), &explain_policies(language, after))
        };
        Self::of_rows(language, title, differences.into_iter().map(row).collect())
    }

    /// Puts further rows first.
    pub(crate) fn after(self, first: impl Iterator<Item = Row>) -> Self {
        Self { rows: first.chain(self.rows).collect(), ..self }
    }

    pub(crate) fn of_rows(language: Language, title: impl Into<String>, rows: Vec<Row>) -> Self {
        Self { words: Words::of(language), level: 2, title: title.into(), rows }
    }
}

impl Row {
    /// Shows all values on both sides, also unchanged ones, so that they do not look deleted.
    pub(crate) fn new(field: String, before: &[String], after: &[String]) -> Self {
        if let ([old], [new]) = (before, after) {
            let [old, new] = Run::compare(old, new).map(|runs| vec![Value { runs, differs: true }]);
            return Self { field, before: old, after: new };
        }
        let side = |these: &[String], others: &[String]| {
            let value = |text: &String| Value { runs: Run::of(text, &[]), differs: !others.contains(text) };
            these.iter().map(value).collect()
        };
        Self { field, before: side(before, after), after: side(after, before) }
    }

    pub(crate) fn unchanged(field: String, values: &[String]) -> Self {
        let side = || values.iter().map(|text| Value { runs: Run::of(text, &[]), differs: false }).collect();
        Self { field, before: side(), after: side() }
    }
}

/// Adds a sentence with the meaning above each policy that a form wrote.
fn explain_policies(language: Language, texts: Vec<String>) -> Vec<String> {
    let sentence = |text: &String| Access::of_policy(text).map(|(party, access)| access.in_words(language, party));
    texts.into_iter().flat_map(|text| [sentence(&text), Some(text)]).flatten().collect()
}
