//! The drafts that a filter does not take along.

use comity_core::approvals::approval::ApprovalId;
use comity_core::approvals::usual_marking::UsualMarking;
use comity_core::records::proposal::Proposal;
use comity_core::{Marking, RecordId};
use comity_proto::v1;

use super::Record;
use super::drafts::Draft;
use crate::connection::Node;
use crate::refusal::CallError;

/// Why a person must choose a draft singly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NeedsItsId {
    /// It has a higher tier or more caveats than most that fit the filter.
    HigherMarking,
    /// The filter tables, and the marking is not [routine](Marking::is_routine).
    TooSensitive,
    /// An earlier filter left it out for a higher marking, and its marking is not lower since.
    LeftOutBefore,
    /// An approver struck it from a set, and it was not edited since. `None` if the reader may not see that set.
    Struck(Option<ApprovalId>),
}

/// All drafts that fit a filter. Those that were left out before do not count, or they could make their marking the
/// usual one.
#[derive(Debug, Clone)]
pub struct FilteredDrafts {
    usual: UsualMarking,
    is_tabling: bool,
}

impl FilteredDrafts {
    pub fn drafts(drafts: &[Draft]) -> Self {
        let markings = drafts.iter().filter(|it| !it.was_left_out).map(|draft| &draft.proposal.marking);
        Self { usual: UsualMarking::of(markings), is_tabling: false }
    }

    pub fn records(records: &[Record]) -> Self {
        let markings: Vec<Marking> = records.iter().filter(|it| !it.was_left_out).filter_map(Record::marking).collect();
        Self { usual: UsualMarking::of(&markings), is_tabling: false }
    }

    /// INVARIANT: a filter tells all members of no sensitive draft, however many drafts are sensitive.
    #[must_use]
    pub fn for_tabling(self) -> Self {
        Self { is_tabling: true, ..self }
    }

    pub fn draft(&self, draft: &Draft) -> Option<NeedsItsId> {
        let before = draft.was_left_out.then_some(NeedsItsId::LeftOutBefore);
        before.or_else(|| self.check(Some(&draft.proposal.marking), draft.is_struck, draft.struck_from.as_ref()))
    }

    pub fn record(&self, record: &Record) -> Option<NeedsItsId> {
        let before = record.was_left_out.then_some(NeedsItsId::LeftOutBefore);
        before.or_else(|| self.check(record.marking().as_ref(), record.is_struck, record.struck_from.as_ref()))
    }

    /// Has the node remember the drafts that were left out for a higher marking. Once the others are dealt with, a
    /// repeated filter would find only these.
    pub async fn remember(node: &Node, higher: &[RecordId]) -> Result<(), CallError> {
        for ids in higher.chunks(Proposal::MAX_DRAFTS) {
            let ids = ids.iter().map(ToString::to_string).collect();
            // A second note changes nothing, and the id of a form is for the request that follows.
            let request = v1::NoteLeftOutDraftsRequest { ids, request_id: String::new() };
            node.records().note_left_out_drafts(request).await?;
        }
        Ok(())
    }

    fn check(&self, marking: Option<&Marking>, is_struck: bool, set: Option<&ApprovalId>) -> Option<NeedsItsId> {
        if marking.is_some_and(|marking| self.usual.is_exceeded_by(marking)) {
            Some(NeedsItsId::HigherMarking)
        } else if self.is_tabling && !marking.is_some_and(Marking::is_routine) {
            Some(NeedsItsId::TooSensitive)
        } else {
            is_struck.then(|| NeedsItsId::Struck(set.cloned()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_filter_that_tables_leaves_out_a_sensitive_marking_that_all_drafts_have() {
        for (fields, is_routine) in [
            (r#""tier":"restricted","releasable_to":["DE"]"#, true),
            (r#""tier":"confidential""#, false),
            (r#""tier":"official","caveats":["orcon"]"#, false),
            (r#""tier":"official","compartments":["TIGER"]"#, false),
        ] {
            let marking: Marking = serde_json::from_str(&format!("{{{fields}}}")).unwrap();
            let editing = FilteredDrafts { usual: UsualMarking::of([&marking]), is_tabling: false };
            assert_eq!(editing.check(Some(&marking), false, None), None, "{fields}");
            let expected = (!is_routine).then_some(NeedsItsId::TooSensitive);
            assert_eq!(editing.for_tabling().check(Some(&marking), false, None), expected, "{fields}");
        }
    }
}
