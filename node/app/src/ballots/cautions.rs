//! What approvers and voters are warned of, and what their decision would lead to.

pub(crate) mod background;
mod batch_cautions;
mod changed_sources;
mod commands;
pub(crate) mod consequences;
pub(crate) mod entry_cautions;
mod texts;
mod waiting_measures;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::ballots::batches::BallotBatches;
use crate::ballots::planning::BallotPlanner;
use crate::ballots::reading::BallotReader;
use crate::delistings::Delistings;
use crate::members::Members;
use crate::records::cautions::RecordCautions;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// What approvers and voters are warned of, and what their decision would lead to.
    BallotCautions
}

/// The state that clones of [`BallotCautions`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) delistings: Delistings,
    pub(super) record_visibility: RecordVisibility,
    pub(super) record_notes: RecordNotes,
    pub(super) record_reader: RecordReader,
    pub(super) record_cautions: RecordCautions,
    pub(super) reader: BallotReader,
    pub(super) planner: BallotPlanner,
    pub(super) batches: BallotBatches,
}
