//! Finds the posts and generated quotations of an entry that a record has withdrawn, and what takes their place.
//!
//! INVARIANT: one is dropped only if every source record of the entry is known in full, and none has it.

use std::collections::BTreeSet;

use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::{Fact, Facts, Field};
use crate::official::gaps::generated::{GeneratedQuotation, quotations_of, texts_in};
use crate::official::gaps::history::History;
use crate::official::gaps::quoting::{notes_with, quotation_in_statement};
use crate::official::gaps::revision::{Edit, Revision, has_post};

/// What an entry still has from the earlier texts of a live record.
#[derive(Debug, Default)]
pub(super) struct OutdatedDetails {
    pub(super) revision: Revision,
    /// Why some of it cannot be dropped, in words. Each part begins with a semicolon.
    pub(super) obstacles: String,
}

/// Decides whether a text may be dropped, and remembers why not.
struct DropGuard<'a> {
    /// What the record says now.
    own: Facts,
    /// The last text of each other record of the subject.
    others: Vec<(&'a History, Facts)>,
    unknown: String,
    obstacles: BTreeSet<String>,
}

impl OutdatedDetails {
    pub(super) fn of(sources: &EntrySources<'_>, history: &History) -> Self {
        let mut guard = DropGuard::of(sources, history);
        let mut revision = Revision::default();
        for post in &sources.part.subject.positions {
            let was_listed = history.earlier.iter().any(|text| has_post(&text.designation.subject.positions, post));
            if was_listed && guard.may_drop(Field::Position, post) {
                revision.routine.push(Edit::DropPost(post.clone()));
            }
        }
        for old in quotations_of(sources, history) {
            let is_usable = old.field != Field::Remark || sources.has_official_notes(history);
            if is_usable && guard.may_drop(old.field, old.text) {
                let edits = if old.field == Field::Position { &mut revision.routine } else { &mut revision.of_grounds };
                edits.push(old.removal());
                edits.extend(replacements(sources, history, &old));
            }
        }
        Self { revision, obstacles: guard.obstacles.into_iter().collect() }
    }
}

impl<'a> DropGuard<'a> {
    fn of(sources: &EntrySources<'a>, history: &History) -> Self {
        let others = sources.histories.iter().filter(|other| other.record() != history.record());
        Self {
            own: Facts::of_record(&history.last.designation),
            others: others.map(|other| (other, Facts::of_record(&other.last.designation))).collect(),
            unknown: sources.unknown_in_words(),
            obstacles: BTreeSet::new(),
        }
    }

    fn may_drop(&mut self, field: Field, text: &str) -> bool {
        let facts: Vec<Fact> = Fact::of_prose(field, text).collect();
        if facts.iter().all(|fact| self.own.has(fact)) {
            return false;
        }
        if let Some((other, _)) = self.others.iter().find(|(_, said)| facts.iter().all(|fact| said.backs(fact))) {
            // A post that a live record has is no gap.
            if field != Field::Position || !other.is_live {
                self.obstacles.insert(format!("; {} still has it", other.record()));
            }
            return false;
        }
        if !self.unknown.is_empty() {
            self.obstacles.insert(self.unknown.clone());
        }
        self.unknown.is_empty()
    }
}

/// The edits that keep what is still true of a dropped quotation, and quote what the record has in its place.
fn replacements(sources: &EntrySources<'_>, history: &History, old: &GeneratedQuotation<'_>) -> Vec<Edit> {
    let now = &history.last.designation;
    let kept: Vec<Fact> = Fact::of_prose(old.field, old.text).collect();
    let is_kept = |fact: &Fact| kept.iter().any(|it| it.is(fact));
    if old.is_note {
        return notes_with(now, &is_kept, &|fact| !is_kept(fact) && sources.removed.has(fact));
    }
    let is_quoted = |text: &str| text.starts_with(old.text);
    let then = history.earlier.iter().rfind(|text| texts_in(&text.designation, old.field).any(is_quoted));
    let stood_beside = |text: &str| then.is_some_and(|it| texts_in(&it.designation, old.field).any(|it| it == text));
    let replaces = |field: Field, text: &str| {
        let is_successor = field == old.field && !stood_beside(text);
        let is_same_sort = (field == Field::Position) == (old.field == Field::Position);
        is_successor || (is_same_sort && Fact::of_prose(field, text).any(|fact| is_kept(&fact)))
    };
    let is_removed = |fact: &Fact| !is_kept(fact) && old.field != Field::Position && sources.removed.has(fact);
    quotation_in_statement(sources, history, &replaces, &is_removed)
}
