//! Opens the stores and puts the node together, without serving anything.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Node, NodeParts, PinsFile, load_policies};
use comity_consensus::cosigning::cosign::Cosigner;
use comity_consensus::{Consensus, ConsensusConfig, Tuning};
use comity_store::{KeyFile, NationalStore, StoreLocation};

use crate::config::Config;
use crate::keys::{signing_key_files, signing_keys};
use crate::lifecycle::materials::{Materials, store_location};
use crate::lifecycle::start_error::StartError;
use crate::lifecycle::{disk_space, whole_databases};
use crate::members::roster_confirmed;

/// After the national store's server went away while the store was opened.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// A node that serves nothing yet.
pub struct OpenedNode {
    pub materials: Materials,
    pub store: NationalStore,
    /// The list; it takes no part before it is started.
    pub consensus: Consensus,
    pub node: Arc<Node>,
}

impl std::fmt::Debug for OpenedNode {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Opened").field("node", &self.node).finish_non_exhaustive()
    }
}

/// Opens everything that the configuration names.
///
/// # Errors
/// Why the node cannot serve.
pub async fn open(config: &Config) -> Result<OpenedNode, StartError> {
    open_with_progress(config, |_| {}).await
}

/// Like [`open`]. Calls `waits` with what the start is waiting for.
pub(crate) async fn open_with_progress(config: &Config, waits: impl Fn(String)) -> Result<OpenedNode, StartError> {
    let materials = load_materials(config).await?;
    let data = &config.data_dir;
    create_private(data).map_err(|source| StartError::DataDir { path: data.clone(), source })?;
    whole_databases::ensure(data)?;
    disk_space::wait_for_room(data, &waits).await;
    let store = open_store(config, &materials, waits).await?;
    let opened = open_on(config, materials, store.clone()).await;
    if opened.is_err() {
        // Gives up the lease, so that the next start need not wait for it.
        store.close().await;
    }
    opened
}

/// Reads the files of the configuration on another thread, because verifying an invitation can take minutes.
async fn load_materials(config: &Config) -> Result<Materials, StartError> {
    let config = config.clone();
    match tokio::task::spawn_blocking(move || Materials::load(&config)).await {
        Ok(loaded) => loaded,
        // The task is only cancelled together with this one.
        Err(error) => std::panic::resume_unwind(error.into_panic()),
    }
}

/// Opens the rest, once the national store is open.
async fn open_on(config: &Config, materials: Materials, store: NationalStore) -> Result<OpenedNode, StartError> {
    let data = &config.data_dir;
    let (policies, people) = load_policies(&store).await.map_err(StartError::Policies)?;
    let cosigner = Cosigner::open(data, materials.own.clone(), materials.keys().node).await?;
    let consensus = Consensus::open(ConsensusConfig {
        folder: data.clone(),
        genesis: Arc::clone(&materials.genesis),
        member: materials.own.member,
        observes: !materials.own.voting,
        incarnation: config.incarnation,
        bootstrap: materials.bootstrap.clone(),
        start_state: materials.bootstrap_state.clone(),
        credentials: materials.credentials.clone(),
        trust: materials.trust.clone(),
        proxy: materials.proxy.clone(),
        timing: config.consensus.timing(),
        tuning: Tuning {
            snapshot_every_entries: config.consensus.snapshot_every_entries,
            keep_entries: config.consensus.keep_entries,
            resubmit_ms: config.consensus.resubmit_ms,
        },
    })
    .await?;
    if let Some(lasted) = roster_confirmed::unconfirmed_for(data) {
        consensus.note_unconfirmed_before_start(lasted);
    }
    if let Some(kept) = &materials.kept_roster {
        consensus.remember_roster(Arc::clone(kept));
    }
    let voters_at = |size| consensus.roster(|roster| Arc::clone(roster.voters_at(size)));
    cosigner.restore(voters_at).await?;
    if let (Some(state), Some(note)) = (&materials.bootstrap_state, &materials.bootstrap_state_note)
        && !consensus.observes()
    {
        cosigner.settle_state(note.clone(), state.roster().voters()).await?;
    }
    // A new node can publish and invite even if the members do not agree on anything after it has joined.
    if let Some(heads) = materials.bootstrap_heads.as_ref().filter(|_| !consensus.observes()) {
        cosigner.settle(heads.clone(), &voters_at(heads.commands.checkpoint.size)).await?;
    }
    signing_keys::ensure_not_replaced(config, &consensus)?;
    // The log may name newer keys than the files beside it.
    let (row, keyring) =
        (signing_keys::row_of(config, &consensus), consensus.roster(|roster| Arc::clone(roster.keyring())));
    let keys = signing_key_files::load(config, row.as_ref().unwrap_or(&materials.own), &|key| keyring.knows(key))?;
    signing_keys::ensure_fit(config, &keys, &materials.own, &consensus)?;
    cosigner.replace_key(keys.node.clone());
    materials.ensure_chain_fits(config, row)?;
    let node = Arc::new(Node::new(NodeParts {
        own: materials.own.clone(),
        genesis: Arc::clone(&materials.genesis),
        genesis_file: materials.genesis_file.clone(),
        store: store.clone(),
        consensus: consensus.clone(),
        cosigner,
        policies,
        people,
        equivalences: materials.equivalences.clone(),
        backup_days: config.store.backup_days,
        receipt_timeout: Duration::from_millis(config.exchange.receipt_timeout_ms),
        checkpoint_interval: Duration::from_secs(config.access_log.checkpoint_interval_s),
        archive_dir: config.access_log.archive_folder(data),
        archive_age: Duration::from_secs(u64::from(config.access_log.archive_after_days) * 24 * 3_600),
        answer_tick: Duration::from_millis(config.exchange.answer_tick_ms),
        policy_dir: config.policy_dir.clone(),
        pins_file: data.join(PinsFile::NAME),
        keys,
    }));
    node.load_restrictions().await.map_err(StartError::Anew)?;
    node.pins.load().await.map_err(StartError::Anew)?;
    node.exchange.load_document_versions().await.map_err(StartError::Anew)?;
    node.witness.restore_witnessed().await.map_err(StartError::Unconfirmed)?;
    Ok(OpenedNode { materials, store, consensus, node })
}

/// Opens the national store, and waits for its server where that is away.
async fn open_store(
    config: &Config,
    materials: &Materials,
    waits: impl Fn(String),
) -> Result<NationalStore, StartError> {
    let location = store_location(config)?;
    let mut logged = String::new();
    let mut away = |why: &str| {
        if logged != why {
            why.clone_into(&mut logged);
            tracing::warn!(
                why,
                "the national database's server (store.url) is unreachable: waiting for it, and serving \
                 nothing meanwhile"
            );
        }
        waits(format!("the national database's server (store.url), which is unreachable: {why}"));
    };
    loop {
        location.wait_until_there(&mut away).await?;
        if matches!(location, StoreLocation::Server(_)) {
            waits("the national database, until no other node or program holds it: the log says more".to_owned());
        }
        let opened = NationalStore::open(
            &location,
            KeyFile::at(config.store_key()),
            config.data_dir.join("erasures"),
            materials.own.member,
            materials.genesis.federation(),
        );
        match opened.await {
            Err(error) if error.is_unreachable() => {
                away(&error.to_string());
                tokio::time::sleep(AGAIN_AFTER).await;
            }
            opened => {
                waits("the list to be read".to_owned());
                return Ok(opened?);
            }
        }
    }
}

/// Creates a folder that only this user can read.
pub(crate) fn create_private(folder: &Path) -> std::io::Result<()> {
    use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
    if folder.is_dir() {
        return Ok(());
    }
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    std::fs::set_permissions(folder, std::fs::Permissions::from_mode(0o700))
}
