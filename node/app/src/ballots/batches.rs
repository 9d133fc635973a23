//! Makes the requests for many ballots or entries at once, and carries them out.

pub(super) mod batch_comparison;
mod batch_corrections;
mod batch_entries;
pub(crate) mod batch_requests;
mod batch_submission;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::ballots::last_comparison::LastComparison;
use crate::ballots::planning::BallotPlanner;
use crate::ballots::reading::BallotReader;
use crate::ballots::requests::BallotRequests;
use crate::ballots::submission::BallotSubmitter;
use crate::members::Members;
use crate::records::notes::RecordNotes;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Makes the requests for many ballots or entries at once, and carries them out.
    BallotBatches
}

/// The state that clones of [`BallotBatches`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) last_comparison: LastComparison,
    pub(super) record_visibility: RecordVisibility,
    pub(super) record_notes: RecordNotes,
    pub(super) reader: BallotReader,
    pub(super) submitter: BallotSubmitter,
    pub(super) planner: BallotPlanner,
    pub(super) requests: BallotRequests,
}
