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
use crate::records::Records;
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
    records: Records,
    list_changes: Mutex<ListChanges>,
}

impl Dossiers {
    pub(crate) fn new(
        members: Members,
        store: NationalStore,
        consensus: Consensus,
        agreed_list: AgreedList,
        policies: Policies,
        records: Records,
    ) -> Self {
        let list_changes = Mutex::new(ListChanges::new(members.genesis()));
        Self(KnownSync::new(Fields { members, store, consensus, agreed_list, policies, records, list_changes }))
    }
}
