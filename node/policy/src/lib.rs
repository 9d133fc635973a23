//! Decides whether a record may go to a party: first by the hard rules of `comity-core`, then by the member's own Cedar policies.
//!
//! This crate uses `comity-core` and Cedar, and is the only one that uses Cedar. It must not use files, clocks, the network or the store:
//! the caller provides the text of the policies and the header of the record.
//!
//! - [`PartnerPolicy::parse`] reads the file for one partner and finds every problem in it.
//! - [`Policies::decide`] makes the release decision for one action. [`Policies::level`] says how much a party may have.
//! - [`deliver`] says what a party gets: from that decision, the share and its pauses, the party's status, and what it
//!   holds. [`compare`] says what a new policy changes of that.
//! - [`Policies::explain`] says what prevents a release and what would change that. [`Cases`] are the results that a policy officer
//!   expects.
//! - [`decide_local`] decides for the node's own people.
//!
//! The default is always to deny: without a file, with an empty file, if no policy applies, and after any error.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod bounds;
mod by_action;
mod cases;
mod comparison;
mod decide;
mod delivery;
mod entry;
mod explain;
mod finding;
mod limits;
mod lint;
mod local;
mod partner_policy;
mod policy_id;
mod probe;
mod schema;
mod vocabulary;

pub use cases::{CaseOutcome, Cases};
pub use comparison::{Change, Comparison, Step, compare, gains_by_share};
pub use decide::{Decision, Level, Policies};
pub use delivery::{
    Cap, Delivery, DeliveryInputs, HeldCopy, Loss, LostCopy, PartyCopyState, Pauses, Permission, ShareState, deliver,
    ends_pause_of_restore,
};
pub use explain::{ActionState, Condition, Conjunct, Explanation, PolicyState, RuleState};
pub use finding::{Fault, Finding, InvalidPolicy, Note, Place, Problem, Warning};
pub use local::{CopyConditions, decide_local};
pub use partner_policy::PartnerPolicy;
pub use policy_id::PolicyId;
pub use probe::Truth;
pub use schema::{SCHEMA, TIERS};

/// A policy file to start from. The manual explains it.
pub const EXAMPLE: &str = include_str!("example.cedar");
