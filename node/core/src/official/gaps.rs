//! Finds gaps: where official lists and the agreed list differ.
//!
//! Complete lists need not be in memory. [`Survey::gaps`] needs only [`Profile`](crate::official::same_subject::Profile)s, and [`compare`]
//! needs the designations of one subject at a time. [`Report::new`] combines the results. [`draft`], [`amend`] and [`revise`] make
//! texts that close the gaps.

mod backing;
mod changed;
mod comparison;
mod delisted_before;
mod detail;
mod detail_comparison;
mod draft;
mod entry_sources;
mod fact;
mod gap;
mod generated;
mod history;
mod listed_measure;
mod listings;
mod measure_gaps;
mod missing_detail;
mod moved;
mod normalise;
mod outdated;
mod pairing;
mod passage;
mod quote;
mod quoting;
mod record_changes;
mod remarks;
mod removed;
mod reviewed;
mod revision;
mod statement;
mod survey;
mod union;
mod weak_names;
mod wrong_matches;

use std::collections::BTreeSet;

pub use self::backing::without_details;
pub use self::comparison::compare;
pub use self::draft::{amend, draft};
pub use self::entry_sources::{EntrySources, VotedText};
pub use self::gap::{Gap, GapId, GapKind, InvalidGapId, Remedy};
pub use self::history::{History, RecordText};
pub use self::listed_measure::{GivenParts, ListedMeasure, MissingParts};
pub use self::listings::Listings;
pub use self::missing_detail::MissingDetail;
pub use self::moved::ProgrammeMove;
pub use self::pairing::{Pairing, cites};
pub use self::removed::{RemovedDetails, RemovedDigests};
pub use self::reviewed::close_reviewed;
pub use self::revision::{Revision, revise};
pub use self::statement::{common_grounds, has_only_common_grounds, with_statement};
pub use self::survey::{Contributor, Survey};
pub use self::wrong_matches::duplicate_entry;

/// The open gaps, and those that people have dismissed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Report {
    /// In the order of kind, entry and subject.
    pub gaps: Vec<Gap>,
    /// The dismissed gaps, in the same order as `gaps`.
    pub dismissed: Vec<Gap>,
}

impl Report {
    /// Sorts gaps, and separates the dismissed ones.
    pub fn new(mut gaps: Vec<Gap>, dismissed: &BTreeSet<GapId>) -> Self {
        gaps.sort_unstable();
        gaps.dedup();
        let (dismissed, gaps) = gaps.into_iter().partition(|gap| gap.is_among(dismissed));
        Self { gaps, dismissed }
    }
}

#[cfg(test)]
mod comparison_tests;
#[cfg(test)]
mod revision_tests;
#[cfg(test)]
mod tests;
