//! Tables, lists of facts, and their cells.

use comity_core::records::marking::Tier;
use comity_core::text::word_runs::WordRuns;
use jiff::Timestamp;
use jiff::civil::Date;
use serde_json::Value;

use super::run::Run;
use super::words::PartWords;
use crate::language::Language;
use crate::language::time_zone;
use crate::layout::marking::HighestMarking;

/// A table with a caption: `parts/table.html`.
#[derive(Debug)]
pub(crate) struct Table {
    pub(crate) words: &'static PartWords,
    pub(crate) caption: String,
    pub(crate) columns: Vec<&'static str>,
    /// The first cell is the heading of its row.
    pub(crate) rows: Vec<Vec<Cell>>,
}

impl Table {
    pub(crate) fn new(
        language: Language,
        caption: impl Into<String>,
        columns: &[&'static str],
        rows: Vec<Vec<Cell>>,
    ) -> Self {
        Self { words: PartWords::of(language), caption: caption.into(), columns: columns.to_vec(), rows }
    }

    /// The cells of a row with the names of their columns. A narrow screen shows each name beside its cell.
    pub(crate) fn cells<'a>(&'a self, row: &'a [Cell]) -> impl Iterator<Item = (&'static str, &'a Cell)> {
        self.columns.iter().copied().zip(row)
    }
}

/// A label with its values: `{% let facts = &facts %}{% include "parts/facts.html" %}`.
#[derive(Debug)]
pub(crate) struct Fact {
    pub(crate) label: String,
    pub(crate) values: Vec<Cell>,
}

impl Fact {
    pub(crate) fn new(label: impl Into<String>, value: impl Into<Cell>) -> Self {
        Self { label: label.into(), values: vec![value.into()] }
    }

    /// Several values. `None` if there are none.
    pub(crate) fn several<T: Into<Cell>>(label: &str, values: impl IntoIterator<Item = T>) -> Option<Self> {
        let values: Vec<Cell> = values.into_iter().map(Into::into).collect();
        (!values.is_empty()).then(|| Self { label: label.to_owned(), values })
    }
}

/// A text with a link, a note and more: `parts/cell.html`.
#[derive(Debug, Default)]
pub(crate) struct Cell {
    pub(crate) text: String,
    /// The address of its link. Empty if it has none.
    pub(crate) to: String,
    pub(crate) note: String,
    /// The colour, if it is shown as a tag.
    pub(crate) tone: Option<Tone>,
    /// The text and the note, split where words are marked. Empty if none are.
    pub(crate) marked: [Vec<Run>; 2],
    /// The text in a saved table, if it is different, such as a time that spreadsheets can sort.
    pub(crate) saved: String,
    /// A note that only a saved table has.
    pub(crate) saved_note: String,
    /// The tier that gives it its colour, if it is a marking.
    pub(crate) tier: Option<Tier>,
    /// Whether its link looks like a button.
    pub(crate) is_button: bool,
    /// Whether it begins an action that takes something back or destroys it.
    pub(crate) is_destructive: bool,
    /// Its place in a sorted column, if its text does not tell.
    pub(crate) order: Option<i64>,
    pub(crate) tick: Option<Box<Tick>>,
}

/// A checkbox before a cell, which selects its row in the form around the table.
#[derive(Debug)]
pub(crate) struct Tick {
    pub(crate) name: &'static str,
    pub(crate) value: String,
    pub(crate) is_ticked: bool,
}

/// The colour of a status. The text of the tag says it too, so that nobody depends on the colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tone {
    /// Grey: draft, not started, withdrawn, expired, ended.
    Neutral,
    /// Blue: shared, tabled, open, in progress.
    Active,
    /// Amber: somebody must act.
    Waiting,
    /// Green: adopted, listed, approved, in force, completed.
    Calm,
    /// Red: rejected, refused, blocked, failed.
    Alarm,
    /// Purple: delisted, annulled, recalled.
    Removed,
}

impl Tone {
    pub(crate) const fn class(self) -> &'static str {
        match self {
            Self::Neutral => "neutral",
            Self::Active => "active",
            Self::Removed => "removed",
            Self::Calm => "calm",
            Self::Waiting => "waiting",
            Self::Alarm => "alarm",
        }
    }
}

impl Cell {
    /// A link to a page.
    pub(crate) fn link(text: impl Into<String>, to: impl Into<String>) -> Self {
        Self { text: text.into(), to: to.into(), ..Self::default() }
    }

    /// The tag of a state.
    pub(crate) fn tag(text: impl Into<String>, tone: Tone) -> Self {
        Self { text: text.into(), tone: Some(tone), ..Self::default() }
    }

    /// A deadline. One that was missed is a red tag.
    pub(crate) fn deadline(language: Language, when: String, is_missed: bool) -> Self {
        if is_missed {
            Self::tag(PartWords::of(language).overdue, Tone::Alarm).note(&when).saved(when)
        } else {
            when.into()
        }
    }

    /// As [`Self::deadline`], for the last day of something that may still be open.
    pub(crate) fn last_day(language: Language, day: Date, is_open: bool) -> Self {
        let today = Timestamp::now().to_zoned_datetime(time_zone::local()).date();
        Self::deadline(language, language.day(day), is_open && day < today)
    }

    /// A marking in the colour of its tier. An empty line gives an empty cell.
    pub(crate) fn marking(banner: impl Into<String>) -> Self {
        let text = banner.into();
        let tier = HighestMarking::of([text.as_str()]).tier();
        Self { text, tier, order: tier.map(|tier| tier as i64), ..Self::default() }
    }

    /// A link that begins an action.
    pub(crate) fn button(text: impl Into<String>, to: impl Into<String>) -> Self {
        Self { is_button: true, ..Self::link(text, to) }
    }

    /// A link that a menu of actions sets apart.
    pub(crate) fn destructive(text: impl Into<String>, to: impl Into<String>) -> Self {
        Self { is_destructive: true, ..Self::link(text, to) }
    }

    /// The words of a tag, for a page that has its one status elsewhere.
    #[must_use]
    pub(crate) fn untagged(self) -> Self {
        Self { tone: None, ..self }
    }

    /// Sets its place in a sorted column.
    #[must_use]
    pub(crate) fn sorted_by(self, order: i64) -> Self {
        Self { order: Some(order), ..self }
    }

    /// Adds a checkbox.
    #[must_use]
    pub(crate) fn tick(self, name: &'static str, value: impl Into<String>, is_ticked: bool) -> Self {
        Self { tick: Some(Box::new(Tick { name, value: value.into(), is_ticked })), ..self }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.text.is_empty() && self.note.is_empty()
    }

    /// Marks the words that another text has too.
    #[must_use]
    pub(crate) fn mark(self, common: &WordRuns) -> Self {
        let marked = [&self.text, &self.note].map(|text| match common.places_in(text).as_slice() {
            [] => Vec::new(),
            places => Run::of(text, places),
        });
        Self { marked, ..self }
    }

    /// Adds a smaller text after it.
    #[must_use]
    pub(crate) fn note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    /// Adds a note of which pages show only `shown`. A saved table has the whole note.
    #[must_use]
    pub(crate) fn long_note(self, note: impl Into<String>, shown: &str) -> Self {
        let [text, _] = self.marked;
        Self { note: note.into(), marked: [text, Run::of(shown, &[])], ..self }
    }

    /// Sets a different text for a saved table.
    #[must_use]
    pub(crate) fn saved(self, saved: impl Into<String>) -> Self {
        Self { saved: saved.into(), ..self }
    }

    /// Adds a note that only a saved table has.
    #[must_use]
    pub(crate) fn saved_note(self, note: impl Into<String>) -> Self {
        Self { saved_note: note.into(), ..self }
    }
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

/// Every value in a document with the name of its field, for documents without a page of their own.
pub(crate) fn facts_of(document: &Value) -> Vec<Fact> {
    let mut facts = Vec::new();
    collect(document, "", &mut facts);
    facts
}

impl Fact {
    /// The path to a fact of [`facts_of`].
    pub(crate) fn field_names(&self) -> Vec<String> {
        self.label.split(", ").map(|name| name.replace(' ', "_")).collect()
    }

    /// A fact of [`facts_of`], with words in place of the names of fields.
    pub(crate) fn with_translated_label(self, language: Language) -> Self {
        let names = self.field_names();
        // In a handover, `from` is who had the material, and not a date.
        let is_handover = names.first().is_some_and(|name| name == "custody");
        let label =
            |name: &String| language.term("field", if is_handover && name == "from" { "handed_over_by" } else { name });
        // The parts of a marking have names that say what they are.
        let names = names.strip_prefix(&["marking".to_owned()]).filter(|parts| !parts.is_empty()).unwrap_or(&names);
        Self { label: names.iter().map(label).collect::<Vec<_>>().join(", "), ..self }
    }
}

fn collect(value: &Value, path: &str, facts: &mut Vec<Fact>) {
    let below = |name: &str| {
        if path.is_empty() { name.replace('_', " ") } else { format!("{path}, {}", name.replace('_', " ")) }
    };
    match value {
        Value::Object(fields) => fields.iter().for_each(|(name, value)| collect(value, &below(name), facts)),
        Value::Array(items) if items.iter().any(|item| item.is_object() || item.is_array()) => {
            items.iter().enumerate().for_each(|(n, item)| collect(item, &below(&(n + 1).to_string()), facts));
        }
        Value::Array(items) => {
            facts.push(Fact { label: path.to_owned(), values: items.iter().map(|item| text(item).into()).collect() });
        }
        value => facts.push(Fact::new(path, text(value))),
    }
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_keys_in_a_motion_have_french_labels() {
        let member = comity_core::testing::roster_member(0, "FR".parse().unwrap());
        let facts = facts_of(&json!(comity_core::list::Motion::Admit { member: Box::new(member) }));
        for name in facts.iter().flat_map(Fact::field_names) {
            assert!(Language::French.known_term("field", &name).is_some(), "{name}");
        }
        let mut labels = facts.into_iter().map(|fact| fact.with_translated_label(Language::French).label);
        assert!(labels.any(|label| label.ends_with("membre, clé de décision")));
    }

    #[test]
    fn a_day_is_overdue_once_it_has_passed_and_only_for_what_is_open() {
        let tone = |days: i32, is_open| {
            let day = jiff::ZonedDateTime::now().date().checked_add(jiff::Span::new().days(days)).unwrap();
            Cell::last_day(Language::English, day, is_open).tone
        };
        assert_eq!([tone(-2, true), tone(2, true), tone(-2, false)], [Some(Tone::Alarm), None, None]);
    }

    #[test]
    fn every_field_of_a_document_is_shown() {
        let facts = facts_of(&json!({ "a_b": { "c": [{ "d": 1 }, { "d": "x" }], "e": ["f", true] } }));
        let lines: Vec<String> = facts
            .iter()
            .map(|fact| {
                let values: Vec<&str> = fact.values.iter().map(|value| value.text.as_str()).collect();
                format!("{}: {}", fact.label, values.join("; "))
            })
            .collect();
        assert_eq!(lines, ["a b, c, 1, d: 1", "a b, c, 2, d: x", "a b, e: f; true"]);
    }
}
