//! Reads own records and partners' copies for a person, with who holds them.

pub(crate) mod consultations;
mod draft_pages;
pub(crate) mod holders;
mod mention_index;
mod mentions;
mod own;
pub(crate) mod pages;
pub(crate) mod questions;
mod references;
pub(crate) mod related;
pub(crate) mod shown;
mod texts;
mod views;

use comity_consensus::Consensus;
use comity_store::NationalStore;
use tokio::sync::Mutex;

use crate::cursor::Tokens;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::notes::RecordNotes;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Reads own records and partners' copies for a person, with who holds them.
    RecordReader
}

/// The state that clones of [`RecordReader`] share.
pub struct Fields {
    pub(super) tokens: Tokens,
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) policies: Policies,
    pub(super) visibility: RecordVisibility,
    pub(super) notes: RecordNotes,
    pub(super) mentions: Mutex<mention_index::MentionIndex>,
}
