//! What each official record says about why its subject is listed.
//!
//! Few lists have a field for reasons. The UK's older list and the EU's have them among their remarks, OFAC's gives only positions and
//! links, and Canada's mostly nothing.

use std::collections::BTreeMap;

use crate::official::citation::citation;
use crate::official::designation::Designation;
use crate::official::gaps::fact::Field;
use crate::official::gaps::revision::Quotation;
use crate::subjects::subject::SourceRecord;

/// The most records that are named for one passage.
const NAMED_MAX: usize = 10;
/// The longest quotation of one statement of reasons.
pub(super) const QUOTE_MAX_CHARS: usize = 3_000;
/// If so many letters of a quotation are in a text, the text contains the quotation.
pub(super) const MATCH_PREFIX_LETTERS: usize = 200;
/// The end of a shortened quotation.
pub(super) const SHORTENED: &str = " […]";

/// A text, and the records that have it.
pub(super) struct Passage<'a> {
    records: Vec<&'a SourceRecord>,
    place: Place<'a>,
    text: &'a str,
    /// How many passages come before it in a record.
    pub(super) rank: usize,
}

/// Where a record has a text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place<'a> {
    /// The record's reasons, a remark or a position.
    Prose(Field),
    /// The relation of a link. The text is empty: a name in a statement would stay if its own entry were annulled.
    Link(&'a str),
}

/// The passages of all records, in their order. A text that several have is one passage.
pub(super) fn passages(designations: &[Designation]) -> Vec<Passage<'_>> {
    let mut designations: Vec<&Designation> = designations.iter().collect();
    designations.sort_unstable_by_key(|designation| &designation.record);
    let (mut passages, mut places) = (Vec::new(), BTreeMap::new());
    for designation in designations {
        for (rank, (place, text)) in texts(designation).into_iter().enumerate() {
            let at = *places.entry((place, text)).or_insert_with(|| {
                passages.push(Passage { records: Vec::new(), place, text, rank });
                passages.len() - 1
            });
            let Some(passage) = passages.get_mut(at) else { continue };
            passage.rank = passage.rank.min(rank);
            if passage.records.last() != Some(&&designation.record) {
                passage.records.push(&designation.record);
            }
        }
    }
    passages
}

/// A record's reasons. If it has none, whatever else can be a reason.
fn texts(designation: &Designation) -> Vec<(Place<'_>, &str)> {
    let subject = &designation.subject;
    let mut texts: Vec<_> =
        designation.reasons.iter().map(|text| (Place::Prose(Field::Reasons), text.trim())).collect();
    if texts.is_empty() {
        texts.extend(
            subject.notes.iter().filter(|note| !is_detail(note)).map(|note| (Place::Prose(Field::Remark), note.trim())),
        );
        // The longest first, because a function says more than a rank.
        let mut positions: Vec<&str> = subject.positions.iter().map(|text| text.trim()).collect();
        positions.sort_by_key(|text| std::cmp::Reverse(text.len()));
        texts.extend(positions.into_iter().map(|text| (Place::Prose(Field::Position), text)));
        texts.extend(subject.links.iter().map(|link| (Place::Link(link.relation.as_str()), "")));
    }
    texts
}

/// Whether a record has a passage.
pub(super) fn gives_reasons(designation: &Designation) -> bool {
    !texts(designation).is_empty()
}

/// Whether a note is a label with a value, as importers keep what fits no field: `passport 123: expired`, `Aliases: Abu Ali`.
fn is_detail(note: &str) -> bool {
    const VALUE_MAX_WORDS: usize = 6;
    has_own_label(note) || labelled(note).is_some_and(|(_, value)| value.split(' ').count() <= VALUE_MAX_WORDS)
}

/// Whether an importer has made a note of a value that fits no field, or of a date as it was written. A note in the
/// authority's own words, such as `Status: deceased`, is not one of those.
pub(super) fn is_left_over_value(note: &str) -> bool {
    let is_date = |date: &str| date.chars().all(|c| c.is_ascii_digit() || c == '-');
    has_own_label(note) || note.strip_prefix("DOB ").is_some_and(is_date)
}

/// Whether a note begins with an importer's label. Importers write their own labels in lower case.
fn has_own_label(note: &str) -> bool {
    labelled(note).is_some_and(|(label, _)| label.starts_with(|c: char| c.is_ascii_lowercase()))
}

fn labelled(note: &str) -> Option<(&str, &str)> {
    const LABEL_MAX_BYTES: usize = 60;
    note.split_once(": ").filter(|(label, _)| label.len() <= LABEL_MAX_BYTES && !label.contains(". "))
}

impl<'a> Passage<'a> {
    /// The paragraph of a statement. A text of more than `max_chars` is shortened, but stays long enough to be recognised.
    pub(super) fn paragraph(&self, max_chars: usize) -> String {
        let mut records: Vec<String> = self.records.iter().take(NAMED_MAX).map(|it| citation(it)).collect();
        records.dedup();
        if self.records.len() > NAMED_MAX {
            records.push(format!("and {} more", self.records.len() - NAMED_MAX));
        }
        let records = records.join(", ");
        match self.place {
            Place::Prose(field) => format!("\n\n{}", quoted(&records, field, &shortened(self.text, max_chars))),
            Place::Link(relation) => format!("\n\n{records}, {}: see the links.", relation.replace('_', " ")),
        }
    }

    /// Its field, its whole text, and its paragraph in an amendment. `None` for a link.
    pub(super) fn quotation(&self) -> Option<(Field, &'a str, Quotation)> {
        let Place::Prose(field) = self.place else { return None };
        Some((field, self.text, quotation_of(self.records.first()?, field, &shortened(self.text, QUOTE_MAX_CHARS))))
    }
}

/// A text of one record, with its authority.
pub(super) fn quotation_of(record: &SourceRecord, field: Field, text: &str) -> Quotation {
    Quotation { paragraph: quoted(&citation(record), field, text), text: text.to_owned() }
}

fn quoted(records: &str, field: Field, text: &str) -> String {
    format!("{records}{}: “{text}”", label(field))
}

/// What stands between the records and their text. Reasons have no label.
pub(super) fn label(field: Field) -> &'static str {
    match field {
        Field::Remark => ", remark",
        Field::Position => ", position",
        _ => "",
    }
}

fn shortened(text: &str, max_chars: usize) -> String {
    let mut letters = 0;
    let end = text.char_indices().enumerate().find(|(chars, (_, c))| {
        let is_enough = *chars >= max_chars && letters >= MATCH_PREFIX_LETTERS;
        letters += usize::from(c.is_alphanumeric());
        is_enough || *chars >= QUOTE_MAX_CHARS
    });
    match end.and_then(|(_, (at, _))| text.get(..at)) {
        Some(beginning) => format!("{beginning}{SHORTENED}"),
        None => text.to_owned(),
    }
}
