//! The node's gRPC interface over TLS: conversion, the access layer (identity, role, limits, access record), the only
//! map from errors to `Status`, and this node's calls to its peers' exchange, checkpoint and witness services.
//!
//! Depends on app, identity and proto. It has no rules of the domain: core and policy decide what is allowed.

mod asked_for;
mod caller;
mod comparing;
mod connection;
mod convert;
mod cosigning;
mod digest_cosigning;
mod exchange;
mod greeting;
mod health;
mod in_process;
mod layer;
mod paging;
mod probe;
mod quota;
mod reading;
mod recorded_stream;
mod repeated;
mod revocations;
mod roster;
mod roster_fetching;
mod serve;
mod services;
mod standard;
pub mod status;
mod strangers;
pub mod table;
mod tally;
mod typed_id;
mod witnessing;

pub use caller::{AccessScope, Caller};
pub use connection::{ConnectionInfo, Lifetime, LiveConnections, ServedConnection};
pub use cosigning::cosign_forever;
pub use digest_cosigning::cosign_digests_forever;
pub use exchange::recalls::follow_recalls;
pub use exchange::receive_from_partners;
pub use greeting::greet_forever;
pub use health::StatusQueries;
pub use in_process::InProcess;
pub use layer::{Access, AccessLayer};
pub use probe::{Probe, ProbeFailure, probe};
pub use quota::Quota;
pub use reading::{AGE_HEADER, READ_HEADER};
pub use revocations::Revocations;
pub use roster::{follow_roster, trust_roster};
pub use roster_fetching::fetch_rosters_forever;
pub use serve::{ListenerLimits, ListenerParts};
pub use strangers::RefusedHandshakeQuota;
pub use tally::Tally;
pub use witnessing::{confirm_late, confirm_log, offer_head_with_timeout, witness_forever};
