//! What people are warned of before a record is shared or tabled.

pub(crate) mod annulled;
pub(crate) mod former_entries;
mod lost_versions;
mod replaced_terms;
mod texts;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::policies::Policies;
use crate::records::drafting::RecordEditor;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// What people are warned of before a record is shared or tabled.
    RecordCautions
}

/// The state that clones of [`RecordCautions`] share.
pub struct Fields {
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) policies: Policies,
    pub(super) visibility: RecordVisibility,
    pub(super) notes: RecordNotes,
    pub(super) reader: RecordReader,
    pub(super) editor: RecordEditor,
}
