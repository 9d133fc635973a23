//! `comity-node backup verify`.

use std::path::{Path, PathBuf};

use comity_core::signatures::dsse::PublicKey;
use comity_store::StoreLocation;

use super::error::BackupError;
use super::key::PrivateKeys;
use super::manifest::{Manifest, POSTGRES_NOTE};
use super::rehearsal::Rehearsal;
use super::{files, reader, signers};
use crate::config::config_file::ConfigFile;
use crate::config::{Config, ConfigError};
use crate::lifecycle::materials::store_location;

#[derive(Debug, clap::Args)]
pub(super) struct VerifyArgs {
    /// The backup; by default the newest in backup.dir
    #[arg(value_name = "FILE")]
    pub(super) file: Option<PathBuf>,
    /// The keys folder, with backup.key
    #[arg(long, value_name = "DIR")]
    pub(super) keys: PathBuf,
    #[command(flatten)]
    pub(super) config: ConfigFile,
    /// The coalition's founding file, on a machine without the node's configuration
    #[arg(long, value_name = "FILE", requires = "file", conflicts_with = "config")]
    pub(super) genesis: Option<PathBuf>,
    /// A public node key of your member that the founding file does not have: node_key in its member.json
    #[arg(long, value_name = "HEX", requires = "genesis")]
    pub(super) node_key: Option<PublicKey>,
    /// Also restore the database into a temporary folder, read every record, and delete it again
    #[arg(long)]
    pub(super) rehearse: bool,
    /// With PostgreSQL: an empty database for the rehearsal. Give its password in PGPASSWORD
    #[arg(long, value_name = "URL", requires = "rehearse")]
    pub(super) scratch_database: Option<String>,
}

/// Returns what to print.
pub(super) fn run(args: &VerifyArgs) -> Result<String, BackupError> {
    let keys = PrivateKeys::load(&args.keys)?;
    let (path, manifest, config) = match (&args.genesis, &args.file) {
        (Some(genesis), Some(path)) => (path.clone(), against_genesis(path, &keys, genesis, args.node_key)?, None),
        _ => against_node(args, &keys).map(|(path, manifest, config)| (path, manifest, Some(config)))?,
    };
    if !manifest.damage.is_empty() {
        return Err(BackupError::Damaged { path, damage: manifest.damage });
    }
    let mut rows = vec![("rehearsal", "no restore was tried: --rehearse does that".to_owned())];
    if args.rehearse {
        let own_store = config.as_ref().and_then(own_store);
        let scratch_url = args.scratch_database.as_deref();
        let rehearsal = Rehearsal { path: &path, keys: &keys, manifest: &manifest, scratch_url, own_store };
        rows = rehearsal.run(&std::env::temp_dir())?;
    }
    Ok(format!("{}: ok\n{}\n{}", path.display(), describe(&manifest), lines(&rows)))
}

/// The location of the node's own store. Even without its password, its address tells it from another database.
fn own_store(config: &Config) -> Option<StoreLocation> {
    store_location(config).ok().or_else(|| StoreLocation::server(config.store.url.as_deref()?, None).ok())
}

fn against_genesis(
    path: &Path,
    keys: &PrivateKeys,
    genesis: &Path,
    node_key: Option<PublicKey>,
) -> Result<Manifest, BackupError> {
    let genesis = signers::read_genesis(genesis)?;
    let manifest = reader::verify(path, keys)?;
    let node_keys: Vec<PublicKey> =
        genesis.member(manifest.member).map(|row| row.node_key).into_iter().chain(node_key).collect();
    manifest.ensure_of(genesis.federation(), manifest.member, &node_keys)?;
    Ok(manifest)
}

fn against_node(args: &VerifyArgs, keys: &PrivateKeys) -> Result<(PathBuf, Manifest, Config), BackupError> {
    let config = Config::load(&args.config.path, std::env::vars()).map_err(|error| match error {
        ConfigError::Unreadable { path, source } => BackupError::NoNode { path, source },
        error => error.into(),
    })?;
    let genesis = signers::read_genesis(&config.genesis)?;
    let path = args.file.clone().map_or_else(|| newest(&args.config.path, &config), Ok)?;
    let manifest = reader::verify(&path, keys)?;
    signers::ensure_own(&manifest, &config, &genesis)?;
    Ok((path, manifest, config))
}

fn newest(config_path: &Path, config: &Config) -> Result<PathBuf, BackupError> {
    let settings = config.backup.as_ref().ok_or_else(|| BackupError::NotConfigured { path: config_path.to_owned() })?;
    let last =
        files::last_backup(config).map_err(|source| BackupError::Folder { path: settings.dir.clone(), source })?;
    last.map(|file| file.path).ok_or_else(|| BackupError::NoBackup { path: settings.dir.clone() })
}

pub(super) fn describe(manifest: &Manifest) -> String {
    let mut rows = vec![
        ("member", manifest.member.to_string()),
        ("coalition", manifest.federation.to_string()),
        ("made", format!("{}, by version {}", manifest.created_at, manifest.version)),
        ("contents", format!("{} files, {:.1} MB", manifest.files, manifest.bytes as f64 / 1e6)),
    ];
    if manifest.has_dump {
        rows.push(("database", "a dump of PostgreSQL".to_owned()));
    } else if !manifest.has_database {
        rows.push(("note", POSTGRES_NOTE.to_owned()));
    }
    lines(&rows)
}

fn lines(rows: &[(&str, String)]) -> String {
    rows.iter().map(|(what, value)| format!("  {what:<14} {value}")).collect::<Vec<_>>().join("\n")
}
