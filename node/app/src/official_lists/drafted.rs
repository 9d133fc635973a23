//! The result of drafting what closes gaps.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::RecordId;
use comity_core::list::{EntryId, Measure};
use comity_core::official::gaps::{GapId, ListedMeasure, MissingParts};

use crate::approvals::view::ApprovalView;

/// What one call drafted, and what it did not.
#[derive(Debug, Clone, Default)]
pub struct GapDrafts {
    /// The new drafts.
    pub drafts: Vec<GapDraft>,
    /// The approval of all measures, if they were drafted together.
    pub approval: Option<ApprovalView>,
    /// The set that ends the measures which are replaced.
    pub ending: Option<ApprovalView>,
    /// The entries on which a measure cannot be replaced without a person.
    pub ambiguous: Vec<EntryId>,
    /// Gaps that this call made no draft for, including `more` and `incomplete`.
    pub left: usize,
    /// Gaps beyond the limit of one call.
    pub more: usize,
    pub incomplete: Vec<IncompleteMeasure>,
    /// Gaps for which something was drafted before that is not decided yet.
    pub drafted_before: usize,
}

/// Something that was drafted.
#[derive(Debug, Clone)]
pub struct GapDraft {
    /// The gaps that it closes.
    pub gaps: Vec<GapId>,
    /// The subject's name.
    pub subject: String,
    /// The entry that it is about.
    pub entry: Option<EntryId>,
    pub what: DraftedItem,
}

/// A proposal to be completed, or a measure that waits for another person.
#[derive(Debug, Clone)]
pub enum DraftedItem {
    Proposal(RecordId),
    Measure {
        measure: Box<Measure>,
        is_from_typed: bool,
        /// `None` if [`GapDrafts::approval`] has it.
        approval: Option<Box<ApprovalView>>,
    },
}

/// A measure that was not drafted, because neither its list nor the person gives all parts.
#[derive(Debug, Clone)]
pub struct IncompleteMeasure {
    pub gap: GapId,
    pub subject: String,
    pub entry: EntryId,
    pub listed: ListedMeasure,
    pub missing: MissingParts,
}
