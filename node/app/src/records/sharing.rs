//! Requests, plans and stores shares, corrections and handovers.

mod corrections;
mod covering_notes;
pub(crate) mod custody;
mod obsolete;
mod opinions;
pub(crate) mod plans;
pub(crate) mod requests;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::members::Members;
use crate::policies::Policies;
use crate::records::cautions::RecordCautions;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Requests, plans and stores shares, corrections and handovers.
    RecordSharing
}

/// The state that clones of [`RecordSharing`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) policies: Policies,
    pub(super) visibility: RecordVisibility,
    pub(super) notes: RecordNotes,
    pub(super) reader: RecordReader,
    pub(super) editor: RecordEditor,
    pub(super) cautions: RecordCautions,
}
