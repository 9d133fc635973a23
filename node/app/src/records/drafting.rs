//! Checks, saves and withdraws own records.

mod amended;
mod documents;
pub(crate) mod draft_writes;
mod links;
pub(crate) mod saving;
pub(crate) mod unfinished;
mod versions;
pub(crate) mod withdrawing;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Checks, saves and withdraws own records.
    RecordEditor
}

/// The state that clones of [`RecordEditor`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) policies: Policies,
    pub(super) visibility: RecordVisibility,
    pub(super) notes: RecordNotes,
    pub(super) reader: RecordReader,
}
