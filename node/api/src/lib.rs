//! The node's gRPC interface over TLS: conversion, the access layer (identity, role, limits, access record), the only
//! map from errors to `Status`, and this node's calls to its peers' exchange, checkpoint and witness services.
//!
//! Depends on app, identity and proto. It has no rules of the domain: core and policy decide what is allowed.

mod call_counts;
mod caller;
mod connection;
mod convert;
mod cosigning;
mod digest_cosigning;
mod exchange;
mod greeting;
mod head_comparison;
mod health;
mod health_and_reflection;
mod idempotency;
mod in_process;
mod layer;
mod paging;
mod probe;
mod quota;
mod read_consistency;
mod recorded_stream;
mod refused_handshakes;
mod request_ids;
mod revocations;
mod roster;
mod roster_fetching;
mod serve;
mod services;
pub mod status;
pub mod table;
mod typed_id;
mod witnessing;

pub use call_counts::Tally;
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
pub use read_consistency::{AGE_HEADER, READ_HEADER};
pub use refused_handshakes::RefusedHandshakeQuota;
pub use revocations::Revocations;
pub use roster::{follow_roster, trust_roster};
pub use roster_fetching::fetch_rosters_forever;
pub use serve::{ListenerLimits, ListenerParts};
pub use witnessing::{confirm_log, offer_head_with_timeout, retry_log_confirmation, witness_forever};
