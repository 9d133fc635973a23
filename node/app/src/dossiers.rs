//! Dossiers: two people select evidence on an entry for an authority, and the node signs its files.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod cautions;
mod evidence_changes;
pub(crate) mod export;
pub(crate) mod given;
mod list_changes;
pub(crate) mod omissions;
pub(crate) mod selection;

use comity_consensus::Consensus;
use comity_core::KnownSync;
use comity_store::NationalStore;
use tokio::sync::Mutex;

use self::list_changes::ListChanges;
use crate::agreed_list::AgreedList;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::cautions::RecordCautions;
use crate::records::notes::RecordNotes;
use crate::records::reading::RecordReader;
use crate::records::services::RecordServices;
use crate::records::sharing::RecordSharing;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// Evidence for prosecutors and courts, and what has changed since it was given.
    Dossiers
}

/// The state that clones of [`Dossiers`] share.
pub struct Fields {
    members: Members,
    store: NationalStore,
    consensus: Consensus,
    agreed_list: AgreedList,
    policies: Policies,
    record_visibility: RecordVisibility,
    record_notes: RecordNotes,
    record_reader: RecordReader,
    record_cautions: RecordCautions,
    record_sharing: RecordSharing,
    list_changes: Mutex<ListChanges>,
}

impl Dossiers {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        agreed_list: AgreedList,
        policies: Policies,
        records: &RecordServices,
    ) -> Self {
        let list_changes = Mutex::new(ListChanges::new(members.genesis()));
        Self(KnownSync::new(Fields {
            members,
            store,
            consensus,
            agreed_list,
            policies,
            record_visibility: records.visibility.clone(),
            record_notes: records.notes.clone(),
            record_reader: records.reader.clone(),
            record_cautions: records.cautions.clone(),
            record_sharing: records.sharing.clone(),
            list_changes,
        }))
    }
}
