//! Counts each recall of a period once, by its last answer. Notices are repeated, and answers can be replaced.

use std::collections::{BTreeMap, BTreeSet};

use super::figures::{ALL_RECALLS, ALL_RECORDS, Figure, Section, UNANSWERED};

/// Far more than a period has recalls, each for forty partners.
const STEPS_MAX: usize = 500_000;

#[derive(Debug, Default)]
pub(super) struct RecallTally {
    /// The own records whose recall was requested, sent or answered.
    records: BTreeSet<String>,
    /// The kind of the last step, by section, partner and record.
    last_steps: BTreeMap<(Section, String, String), String>,
    left_out: u64,
}

impl RecallTally {
    /// Takes the next step of the recall of a record.
    pub(super) fn add(&mut self, step: Figure, record: &str) {
        if self.records.len() + self.last_steps.len() >= STEPS_MAX {
            self.left_out += 1;
            return;
        }
        if step.section == Section::RecallsMade {
            self.records.insert(record.to_owned());
        }
        let key = (step.section, step.subject, record.to_owned());
        match step.kind.as_str() {
            ALL_RECORDS => {}
            // A notice can cross its answer.
            ALL_RECALLS => drop(self.last_steps.entry(key).or_insert_with(|| UNANSWERED.to_owned())),
            _ => drop(self.last_steps.insert(key, step.kind)),
        }
    }

    pub(super) const fn left_out(&self) -> u64 {
        self.left_out
    }

    /// `own` is the code of this member.
    pub(super) fn into_figures(self, own: &str) -> BTreeMap<Figure, u64> {
        let mut counts = BTreeMap::new();
        for ((section, partner, _), last) in &self.last_steps {
            for kind in [ALL_RECALLS, last] {
                *counts.entry(Figure::new(*section, partner, "", kind)).or_default() += 1;
            }
        }
        if !self.records.is_empty() {
            counts.insert(Figure::new(Section::RecallsMade, own, "", ALL_RECORDS), self.records.len() as u64);
        }
        counts
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partners_answers_add_up_to_its_recalls() {
        let mut tally = RecallTally::default();
        for (party, kind, record) in [
            ("FR", "requested", "a"),
            ("DE", "recall", "a"),
            ("DE", "retained", "a"),
            ("DE", "recall", "a"),
            ("DE", "destroyed", "a"),
            ("DE", "recall", "erased"),
            ("DE", "cannot_comply", "erased"),
            ("CA", "recall", "erased"),
            ("CA", "recall", "erased"),
        ] {
            tally.add(Figure::new(Section::RecallsMade, party, "", kind), record);
        }
        let figures =
            tally.into_figures("FR").into_iter().map(|(it, count)| format!("{} {} {count}", it.subject, it.kind));
        let expected =
            ["CA recall 1", "CA unanswered 1", "DE cannot_comply 1", "DE destroyed 1", "DE recall 2", "FR requested 2"];
        assert_eq!(figures.collect::<Vec<_>>(), expected);
    }
}
