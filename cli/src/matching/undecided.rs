//! Undecided pairs, which may hide other states' measures from a gap.

use std::collections::BTreeSet;

use comity_client::Node;
use comity_client::answer::{Candidate, Gap};
use comity_core::gaps::GapKind;
use comity_core::subject::SourceRecord;

use super::candidates::{CandidateOptions, candidates};
use crate::failure::Failure;

/// The undecided pairs that concern the coalition, up to 1,000. Each has the records of its two subjects.
#[derive(Debug)]
pub(crate) struct Undecided(Vec<[BTreeSet<SourceRecord>; 2]>);

impl Undecided {
    pub(crate) async fn get(node: &Node) -> Result<Self, Failure> {
        let subjects = |Candidate { a, b, records: [of_a, of_b], .. }: Candidate| {
            [of_a.into_iter().chain([a]).collect(), of_b.into_iter().chain([b]).collect()]
        };
        let found = candidates(node, &CandidateOptions { all: false, limit: 1_000 }).await?;
        Ok(Self(found.into_iter().map(subjects).collect()))
    }

    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    /// The pairs with the subject of a gap: its records, and those of the other subject.
    pub(crate) fn pairs_of(
        &self,
        gap: &Gap,
    ) -> impl Iterator<Item = (&BTreeSet<SourceRecord>, &BTreeSet<SourceRecord>)> {
        let entry = gap.entry.as_ref().map(SourceRecord::of_entry);
        let sides = self.0.iter().flat_map(|[a, b]| [(a, b), (b, a)]);
        sides.filter(move |(own, _)| gap.records.iter().chain(&entry).any(|record| own.contains(record)))
    }

    /// For a missing entry or measure: the records that may be the same subject, on official lists that have no record of it so far.
    pub(crate) fn records_for(&self, gap: &Gap) -> Vec<String> {
        if !matches!(gap.kind, Some(GapKind::MissingEntry | GapKind::MissingMeasure)) {
            return Vec::new();
        }
        let hidden = self.pairs_of(gap).flat_map(|(own, other)| {
            other.iter().filter(move |record| record.entry().is_none() && own.iter().all(|it| it.list != record.list))
        });
        hidden.collect::<BTreeSet<_>>().into_iter().map(ToString::to_string).collect()
    }
}
