//! Who may see a record or an approval, or know that it exists.

pub(crate) mod approval_basis;
mod arrivals;
mod batches;
mod clearances;
mod damage;
mod erased_drafts;
pub(crate) mod titles;

use comity_consensus::Consensus;
use comity_store::NationalStore;

use crate::members::Members;
use crate::policies::Policies;
use crate::service::app_service;

app_service! {
    /// Who may see a record or an approval, or know that it exists.
    RecordVisibility
}

/// The state that clones of [`RecordVisibility`] share.
pub struct Fields {
    pub(super) members: Members,
    pub(super) store: NationalStore,
    pub(super) consensus: Consensus,
    pub(super) policies: Policies,
}
