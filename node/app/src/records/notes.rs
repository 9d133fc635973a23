//! What this node remembers beside a record: providers' conditions, void links and the like.

mod conditions;
mod dropped_links;
pub(crate) mod early_links;
pub(crate) mod stored;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::agreed_list::AgreedList;
use crate::members::Members;
use crate::policies::Policies;
use crate::records::visibility::RecordVisibility;
use crate::service::app_service;

app_service! {
    /// What this node remembers beside a record: providers' conditions, void links and the like.
    RecordNotes
}

/// The state that clones of [`RecordNotes`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) agreed_list: AgreedList,
    pub(super) policies: Policies,
    pub(super) visibility: RecordVisibility,
}
