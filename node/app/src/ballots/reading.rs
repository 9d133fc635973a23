//! Finds and describes ballots, with their texts and the cases that they belong to.

pub(crate) mod cases;
pub(crate) mod listed_already;
mod mentions;
mod mergers;
pub(super) mod named;
pub(crate) mod standing;
pub(super) mod views;
pub(crate) mod wording;

use comity_consensus::Consensus;

use crate::agreed_list::AgreedList;
use crate::ballots::order::TablingOrder;
use crate::members::Members;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Finds and describes ballots, with their texts and the cases that they belong to.
    BallotReader
}

/// The state that clones of [`BallotReader`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) order: TablingOrder,
    pub(super) record_visibility: RecordVisibility,
    pub(super) record_notes: RecordNotes,
    pub(super) record_reader: RecordReader,
}
