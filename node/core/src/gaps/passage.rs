//! What each official record says about why its subject is listed.
//!
//! Few lists have a field for reasons. The UK's older list and the EU's have them among their remarks, OFAC's gives only positions and
//! links, and Canada's mostly nothing.

use std::collections::BTreeMap;

use crate::citation::citation;
use crate::designation::Designation;
use crate::gaps::quote::{QUOTE_MAX_CHARS, RECOGNISED_BY};
use crate::subject::SourceRecord;

/// The most records that are named for one passage.
const NAMED_MAX: usize = 10;

/// A text, and the records that have it.
pub(super) struct Passage<'a> {
    records: Vec<&'a SourceRecord>,
    field: Field<'a>,
    text: &'a str,
    /// How many passages come before it in a record.
    pub(super) rank: usize,
}

/// Where a record has a text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Field<'a> {
    Reasons,
    Remark,
    Position,
    /// The relation of a link. The text is empty: a name in a statement would stay if its own entry were annulled.
    Link(&'a str),
}

/// The passages of all records, in their order. A text that several have is one passage.
pub(super) fn passages(designations: &[Designation]) -> Vec<Passage<'_>> {
    let mut designations: Vec<&Designation> = designations.iter().collect();
    designations.sort_unstable_by_key(|designation| &designation.record);
    let (mut passages, mut places) = (Vec::new(), BTreeMap::new());
    for designation in designations {
        for (rank, (field, text)) in texts(designation).into_iter().enumerate() {
            let at = *places.entry((field, text)).or_insert_with(|| {
                passages.push(Passage { records: Vec::new(), field, text, rank });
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
fn texts(designation: &Designation) -> Vec<(Field<'_>, &str)> {
    let subject = &designation.subject;
    let mut texts: Vec<_> = designation.reasons.iter().map(|text| (Field::Reasons, text.trim())).collect();
    if texts.is_empty() {
        texts.extend(subject.notes.iter().filter(|note| !is_detail(note)).map(|note| (Field::Remark, note.trim())));
        // The longest first, because a function says more than a rank.
        let mut positions: Vec<&str> = subject.positions.iter().map(|text| text.trim()).collect();
        positions.sort_by_key(|text| std::cmp::Reverse(text.len()));
        texts.extend(positions.into_iter().map(|text| (Field::Position, text)));
        texts.extend(subject.links.iter().map(|link| (Field::Link(link.relation.as_str()), "")));
    }
    texts
}

/// Whether a record has a passage.
pub(super) fn gives_reasons(designation: &Designation) -> bool {
    !texts(designation).is_empty()
}

/// Whether a note is a label with a value, as importers keep what fits no field: `passport 123: expired`, `Aliases: Abu Ali`.
fn is_detail(note: &str) -> bool {
    const LABEL_MAX_BYTES: usize = 60;
    const VALUE_MAX_WORDS: usize = 6;
    note.split_once(": ").is_some_and(|(label, value)| {
        let is_label = label.len() <= LABEL_MAX_BYTES && !label.contains(". ");
        is_label && (label.starts_with(|c: char| c.is_ascii_lowercase()) || value.split(' ').count() <= VALUE_MAX_WORDS)
    })
}

impl Passage<'_> {
    /// The paragraph of a statement. A text of more than `max_chars` is shortened, but stays long enough to be recognised.
    pub(super) fn paragraph(&self, max_chars: usize) -> String {
        let mut records: Vec<String> = self.records.iter().take(NAMED_MAX).map(|it| citation(it)).collect();
        records.dedup();
        if self.records.len() > NAMED_MAX {
            records.push(format!("and {} more", self.records.len() - NAMED_MAX));
        }
        let (records, text) = (records.join(", "), shortened(self.text, max_chars));
        match self.field {
            Field::Reasons => format!("\n\n{records}: “{text}”"),
            Field::Remark => format!("\n\n{records}, remark: “{text}”"),
            Field::Position => format!("\n\n{records}, position: “{text}”"),
            Field::Link(relation) => format!("\n\n{records}, {}: see the links.", relation.replace('_', " ")),
        }
    }
}

fn shortened(text: &str, max_chars: usize) -> String {
    let mut letters = 0;
    let end = text.char_indices().enumerate().find(|(chars, (_, c))| {
        let is_enough = *chars >= max_chars && letters >= RECOGNISED_BY;
        letters += usize::from(c.is_alphanumeric());
        is_enough || *chars >= QUOTE_MAX_CHARS
    });
    match end.and_then(|(_, (at, _))| text.get(..at)) {
        Some(beginning) => format!("{beginning} […]"),
        None => text.to_owned(),
    }
}
