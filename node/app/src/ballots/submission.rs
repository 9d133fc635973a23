//! Signs this member's log entries, submits them, and finds out what became of them.

pub(super) mod carried_out;
pub(crate) mod commands;
mod concurrent;
mod keys;
mod signers;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::access_log::AccessLog;
use crate::agreed_list::AgreedList;
use crate::members::Members;
use crate::service::app_service;

app_service! {
    /// Signs this member's log entries, submits them, and finds out what became of them.
    BallotSubmitter
}

/// The state that clones of [`BallotSubmitter`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) access_log: AccessLog,
    pub(super) agreed_list: AgreedList,
    #[cfg(test)]
    pub(crate) quorum: crate::test_quorum::TestQuorum,
}
