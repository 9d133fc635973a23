//! Checks an action against the list as it is now, and prepares its log entry.

pub(crate) mod batch_items;
pub(crate) mod measure_notes;
pub(crate) mod plans;
pub(super) mod preconditions;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::ballots::reading::BallotReader;
use crate::ballots::submission::BallotSubmitter;
use crate::members::Members;
use crate::records::cautions::RecordCautions;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::sharing::RecordSharing;
use crate::service::app_service;

app_service! {
    /// Checks an action against the list as it is now, and prepares its log entry.
    BallotPlanner
}

/// The state that clones of [`BallotPlanner`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) record_notes: RecordNotes,
    pub(super) record_reader: RecordReader,
    pub(super) record_editor: RecordEditor,
    pub(super) record_cautions: RecordCautions,
    pub(super) record_sharing: RecordSharing,
    pub(super) reader: BallotReader,
    pub(super) submitter: BallotSubmitter,
}
