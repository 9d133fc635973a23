//! A request for an action that needs two people.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::action::Action;
use comity_core::{SpiffeId, VersionId};

use crate::review_note::ReviewReasons;

/// A requested action. [`crate::Approvals::ask`] stores it until a second person decides.
#[derive(Debug, Clone)]
pub struct Asked {
    pub author: SpiffeId,
    pub action: Action,
    /// A description for the approver.
    pub summary: String,
    /// The version of the record that the author looked at, where it is about one.
    pub version: Option<VersionId>,
    /// The reasons of a review, which are stored beside its approval.
    pub(crate) reasons: Option<Box<ReviewReasons>>,
}

impl Asked {
    pub(crate) fn new(
        author: &SpiffeId,
        action: impl Into<Action>,
        summary: String,
        version: Option<VersionId>,
    ) -> Self {
        Self { author: author.clone(), action: action.into(), summary, version, reasons: None }
    }
}
