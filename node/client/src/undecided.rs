//! Undecided pairs of records, and the gaps that may be false until somebody decides them.

use std::collections::BTreeSet;

use comity_core::official::gaps::GapKind;
use comity_core::subjects::subject::SourceRecord;

use crate::answer::{Candidate, Gap};
use crate::connection::Node;
use crate::refusal::CallError;

/// The undecided pairs that concern the coalition, the most likely first.
#[derive(Debug)]
pub struct UndecidedPairs(Vec<(Candidate, [Records; 2])>);

/// The records of one subject.
type Records = BTreeSet<SourceRecord>;

impl UndecidedPairs {
    /// The most pairs that are read.
    pub const MAX: u16 = 1_000;

    /// Asks the node for them.
    ///
    /// # Errors
    /// The call fails.
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        Ok(Self::new(Candidate::list(node, Self::MAX, false).await?))
    }

    pub(crate) fn new(pairs: Vec<Candidate>) -> Self {
        let with_subjects = |pair: Candidate| {
            let Candidate { a, b, records: [of_a, of_b], .. } = &pair;
            let subjects = [(a, of_a), (b, of_b)].map(|(own, all)| all.iter().chain([own]).cloned().collect());
            (pair, subjects)
        };
        Self(pairs.into_iter().map(with_subjects).collect())
    }

    /// All pairs.
    pub fn all(&self) -> impl ExactSizeIterator<Item = &Candidate> {
        self.0.iter().map(|(pair, _)| pair)
    }

    /// The pairs with the subject of a gap, each with its records and those of the other subject.
    pub fn pairs_of(&self, gap: &Gap) -> impl Iterator<Item = (&Candidate, &Records, &Records)> {
        let entry = gap.entry.as_ref().map(SourceRecord::of_entry);
        let sides = self.0.iter().flat_map(|(pair, [a, b])| [(pair, a, b), (pair, b, a)]);
        sides.filter(move |(_, own, _)| gap.records.iter().chain(&entry).any(|record| own.contains(record)))
    }

    /// For a missing entry or measure: the records that may be the same subject, on official lists that have no record of it so far.
    pub fn records_for(&self, gap: &Gap) -> Vec<String> {
        if !matches!(gap.kind, Some(GapKind::MissingEntry | GapKind::MissingMeasure)) {
            return Vec::new();
        }
        let hidden = self.pairs_of(gap).flat_map(|(_, own, other)| {
            other.iter().filter(move |record| record.entry().is_none() && own.iter().all(|it| it.list != record.list))
        });
        hidden.collect::<BTreeSet<_>>().into_iter().map(ToString::to_string).collect()
    }
}
