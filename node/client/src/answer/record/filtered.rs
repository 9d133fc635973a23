//! The drafts that a filter does not take along.

use comity_core::Marking;
use comity_core::approval::ApprovalId;
use comity_core::usual_marking::UsualMarking;

use super::Record;
use super::drafts::Draft;

/// Why a person must choose a draft singly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NeedsItsId {
    /// It has a higher tier or more caveats than most that fit the filter.
    HigherMarking,
    /// An approver struck it from a set, and it was not edited since. `None` if the reader may not see that set.
    Struck(Option<ApprovalId>),
}

/// All drafts that fit a filter.
#[derive(Debug, Clone)]
pub struct Filtered(UsualMarking);

impl Filtered {
    pub fn drafts(drafts: &[Draft]) -> Self {
        Self(UsualMarking::of(drafts.iter().map(|draft| &draft.proposal.marking)))
    }

    pub fn records(records: &[Record]) -> Self {
        Self(UsualMarking::of(&Vec::from_iter(records.iter().filter_map(Record::marking))))
    }

    pub fn draft(&self, draft: &Draft) -> Option<NeedsItsId> {
        self.check(Some(&draft.proposal.marking), draft.is_struck, draft.struck_from.as_ref())
    }

    pub fn record(&self, record: &Record) -> Option<NeedsItsId> {
        self.check(record.marking().as_ref(), record.is_struck, record.struck_from.as_ref())
    }

    fn check(&self, marking: Option<&Marking>, is_struck: bool, set: Option<&ApprovalId>) -> Option<NeedsItsId> {
        let is_higher = marking.is_some_and(|marking| self.0.is_exceeded_by(marking));
        is_higher.then_some(NeedsItsId::HigherMarking).or_else(|| is_struck.then(|| NeedsItsId::Struck(set.cloned())))
    }
}
