//! Makes the requests to table, vote, hold, object and attach measures, and acknowledges ballots.

pub(crate) mod acknowledgements;
mod measures;
mod motions;
mod silence;
pub(crate) mod tabling;
mod votes;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::ballots::planning::BallotPlanner;
use crate::ballots::reading::BallotReader;
use crate::ballots::submission::BallotSubmitter;
use crate::members::Members;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Makes the requests to table, vote, hold, object and attach measures, and acknowledges ballots.
    BallotRequests
}

/// The state that clones of [`BallotRequests`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) record_visibility: RecordVisibility,
    pub(super) record_notes: RecordNotes,
    pub(super) record_editor: RecordEditor,
    pub(super) reader: BallotReader,
    pub(super) submitter: BallotSubmitter,
    pub(super) planner: BallotPlanner,
}
