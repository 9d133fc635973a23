//! Approvals as they are shown.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use comity_core::MemberId;
use comity_core::action::{Act, Action};
use comity_core::dsse::EnvelopeSignature;
use comity_store::approvals::Approval;

use crate::ballots::Tabled;

/// A pending or decided approval, with its action.
#[derive(Debug, Clone)]
pub struct ApprovalView {
    pub approval: Approval,
    pub action: Action,
    /// The action in separate fields, with names looked up.
    pub act: Act,
    /// The marking of the one record that it is about, as a banner line; empty if it is about none or several.
    pub banner: String,
    /// The command to sign and its signers, if this member requires personal signatures.
    pub signing: Option<Signing>,
    /// Empty in lists, and after the decision.
    pub warnings: ApprovalWarnings,
}

/// What does not prevent an action, but may not be intended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ApprovalWarnings {
    /// It requests or grants the release of a record that may never be used in proceedings, and names no use.
    pub use_not_named: bool,
    /// The parties whose present share of a record would end earlier than it does now.
    pub lose_earlier: BTreeSet<MemberId>,
}

/// How an approver decided.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decided {
    /// Approved, with the approver's signature if this member requires it.
    Yes(Option<EnvelopeSignature>),
    /// Refused, with the reason.
    No(String),
}

/// A command, exactly as it is to be signed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ToSign {
    /// Its media type.
    pub payload_type: String,
    pub payload: Vec<u8>,
    /// What it tables, or what the ballot that it acts on decides.
    pub tabled: Option<Tabled>,
}

/// The command that people must sign, and who has signed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Signing {
    /// `None` in lists, after the decision, and if the proposal to table has changed.
    pub command: Option<ToSign>,
    /// How many different people must sign.
    pub needed: usize,
    /// The pseudonyms of those who have signed.
    pub signed_by: Vec<String>,
}
