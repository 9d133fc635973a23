//! The handlers: each takes its caller and scope, turns the request into domain types, calls one use case, notes what was
//! touched, and turns the answer back.

mod approvals;
mod audits;
mod ballots;
mod checkpoints;
mod chunks;
mod delistings;
mod gaps;
mod import_stream;
mod imports;
mod lines;
mod lists;
mod matches;
mod members;
mod nodes;
mod peers;
mod policies;
mod recalls;
mod records;
mod releases;
mod revocations;
mod service;
mod sets;
mod witnesses;

pub(crate) use approvals::Approvals;
pub(crate) use audits::Audits;
pub(crate) use ballots::Ballots;
pub(crate) use checkpoints::Checkpoints;
pub(crate) use delistings::Delistings;
pub(crate) use gaps::Gaps;
pub(crate) use imports::Imports;
pub(crate) use lines::Lines;
pub(crate) use lists::Lists;
pub(crate) use matches::Matches;
pub(crate) use members::Members;
pub(crate) use nodes::Nodes;
pub(crate) use peers::Peers;
pub(crate) use policies::Policies;
pub(crate) use recalls::Recalls;
pub(crate) use records::Records;
pub(crate) use releases::Releases;
pub(crate) use revocations::RevocationLists;
pub(crate) use sets::Sets;
pub(crate) use witnesses::Witnesses;
