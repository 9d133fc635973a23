//! A request for an action that needs two people.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::ops::Deref;

use comity_core::approvals::action::Action;
use comity_core::{SpiffeId, Timestamp, VersionId};

use crate::review_note::ReviewReasons;

/// A person who requests an action, with the certificate or card that they use.
#[derive(Debug, Clone)]
pub struct Author {
    pub id: SpiffeId,
    /// The ids of the certificates. Only a [`RevocationTest`] reads them.
    pub chain: String,
}

impl Deref for Author {
    type Target = SpiffeId;

    fn deref(&self) -> &SpiffeId {
        &self.id
    }
}

/// An author without a certificate, for tests and benchmarks that call the services directly.
impl From<SpiffeId> for Author {
    fn from(id: SpiffeId) -> Self {
        Self { id, chain: String::new() }
    }
}

/// Knows what this member has revoked. Neither a name nor an expiry counts, since a renewal must end no request.
pub trait RevocationTest: Send + Sync {
    /// Whether a certificate of a [chain](Author::chain) is revoked. True if that cannot be known now.
    fn is_revoked(&self, chain: &str) -> bool;

    /// Whether any certificate or card was revoked at or after this time. True if that cannot be known now.
    fn has_revoked_since(&self, time: Timestamp) -> bool;
}

/// A requested action. [`crate::Approvals::request_by`] stores it until a second person decides.
#[derive(Debug, Clone)]
pub struct ApprovalRequest {
    pub author: SpiffeId,
    pub action: Action,
    /// A description for the approver.
    pub summary: String,
    /// The version of the record that the author looked at, where it is about one.
    pub version: Option<VersionId>,
    /// The reasons of a review, which are stored beside its approval.
    pub(crate) reasons: Option<Box<ReviewReasons>>,
}

impl ApprovalRequest {
    pub(crate) fn new(
        author: &SpiffeId,
        action: impl Into<Action>,
        summary: String,
        version: Option<VersionId>,
    ) -> Self {
        Self { author: author.clone(), action: action.into(), summary, version, reasons: None }
    }
}
