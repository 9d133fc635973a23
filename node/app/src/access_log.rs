//! This node's access log: a permanent record of every access.

pub(crate) mod archive;
mod archive_cache;
mod archive_file;
mod connections;
pub(crate) mod export;
pub(crate) mod reading;
mod recording;
mod reviews;
mod searching;
pub(crate) mod unwritten;
pub(crate) mod watch;
mod write_failure;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use comity_core::audit::access::log_origin;
use comity_core::audit::access::witness::{incarnation_of, witnesses_needed};
use comity_core::members::roster::Voter;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, MemberId};
use comity_store::NationalStore;
use comity_store::audit::access_log::AccessLog as StoredLog;
use comity_store::audit::used_keys::UsedKeys;
use comity_store::database::metadata::StoreMetadata;

use crate::access_log::archive_cache::ArchiveCache;
use crate::access_log::unwritten::UnwrittenRecords;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::service::app_service;
use crate::watchers::Readers;

app_service! {
    /// Records, searches, exports and archives accesses.
    AccessLog
}

impl std::fmt::Debug for AccessLog {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AccessLog").field("head", &self.stored.head()).finish_non_exhaustive()
    }
}

/// The state that clones of [`AccessLog`] share.
pub struct Fields {
    pub(crate) stored: StoredLog,
    /// Held while a key is compared with earlier ones.
    used_keys: tokio::sync::Mutex<UsedKeys>,
    /// Held while a review is signed off.
    notes: tokio::sync::Mutex<StoreMetadata>,
    members: Members,
    readers: Readers,
    settings: LogSettings,
    /// Held while leaves are archived.
    archiving: tokio::sync::Mutex<()>,
    archive_cache: ArchiveCache,
    /// One check of the whole log at a time.
    checking: tokio::sync::Mutex<()>,
    /// Records that could not be written yet.
    unwritten: UnwrittenRecords,
    /// How many leaves with counts of routine calls this process has written. Held while it writes more.
    routine_leaves: tokio::sync::Mutex<u64>,
}

/// The log's settings from the configuration.
#[derive(Debug)]
pub(crate) struct LogSettings {
    /// The time between signed heads while the log grows.
    pub(crate) checkpoint_interval: Duration,
    /// Where archived leaves are put.
    pub(crate) archive_dir: PathBuf,
    /// How old leaves must be to be archived.
    pub(crate) archive_age: Duration,
}

impl AccessLog {
    pub(crate) fn new(store: &NationalStore, members: Members, readers: Readers, settings: LogSettings) -> Self {
        Self(KnownSync::new(Fields {
            stored: store.access_log().clone(),
            used_keys: tokio::sync::Mutex::new(store.used_keys()),
            notes: tokio::sync::Mutex::new(store.metadata().clone()),
            members,
            readers,
            settings,
            archiving: tokio::sync::Mutex::default(),
            archive_cache: ArchiveCache::default(),
            checking: tokio::sync::Mutex::default(),
            unwritten: UnwrittenRecords::default(),
            routine_leaves: tokio::sync::Mutex::default(),
        }))
    }

    /// The time between signed heads while the log grows.
    pub fn checkpoint_interval(&self) -> Duration {
        self.settings.checkpoint_interval
    }

    /// The incarnation of this node's access log.
    pub fn access_log_incarnation(&self) -> u64 {
        self.stored.incarnation().number
    }

    /// The origin of this node's access log.
    pub fn access_log_origin(&self) -> String {
        log_origin(self.members.trust_domain(), self.stored.incarnation().number)
    }

    /// How many leaves the access log has.
    pub fn access_log_size(&self) -> u64 {
        self.stored.head().size
    }

    /// The members that cosign this node's access log: all other voting members with a valid node key.
    pub fn witnesses(&self) -> BTreeMap<MemberId, Voter> {
        let voters = self.members.roster(|roster| std::sync::Arc::clone(roster.voters()));
        let others =
            voters.iter().filter(|(member, voter)| **member != self.members.member() && voter.node_key.is_some());
        others.map(|(member, voter)| (*member, voter.clone())).collect()
    }

    /// How many witnesses must cosign a head before it counts as witnessed.
    pub fn witnesses_needed(&self) -> usize {
        witnesses_needed(self.witnesses().len())
    }

    pub(crate) async fn root_at(&self, size: u64) -> Result<Hex32, AppError> {
        Ok(self.stored.root_at(size).await.map_err(InternalError::from)?)
    }

    pub(crate) fn incarnation(&self, note: &SignedCheckpoint) -> u64 {
        incarnation_of(&note.checkpoint.origin, self.members.trust_domain()).unwrap_or(0)
    }

    /// The newest head that enough members have cosigned.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn witnessed_checkpoint(&self) -> Result<Option<SignedCheckpoint>, AppError> {
        Ok(self.stored.latest_cosigned(self.witnesses_needed()).await.map_err(InternalError::from)?)
    }
}

#[cfg(test)]
mod tests;
