//! `comity-node backup verify`.

use std::path::{Path, PathBuf};

use comity_core::dsse::PublicKey;

use super::error::BackupError;
use super::key::PrivateKeys;
use super::manifest::{Manifest, POSTGRES_NOTE};
use super::{files, reader, signers};
use crate::config::{Config, ConfigError};
use crate::config_file::ConfigFile;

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
    /// The federation's genesis, on a machine without the node's configuration
    #[arg(long, value_name = "FILE", requires = "file", conflicts_with = "config")]
    pub(super) genesis: Option<PathBuf>,
    /// A public node key of your member that the genesis does not have: node_key in its member.json
    #[arg(long, value_name = "HEX", requires = "genesis")]
    pub(super) node_key: Option<PublicKey>,
}

/// Returns what to print.
pub(super) fn run(args: &VerifyArgs) -> Result<String, BackupError> {
    let keys = PrivateKeys::load(&args.keys)?;
    let (path, manifest) = match (&args.genesis, &args.file) {
        (Some(genesis), Some(path)) => (path.clone(), against_genesis(path, &keys, genesis, args.node_key)?),
        _ => against_node(args, &keys)?,
    };
    if !manifest.damage.is_empty() {
        return Err(BackupError::Damaged { path, damage: manifest.damage });
    }
    Ok(format!("{}: ok\n{}", path.display(), describe(&manifest)))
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

fn against_node(args: &VerifyArgs, keys: &PrivateKeys) -> Result<(PathBuf, Manifest), BackupError> {
    let config = Config::load(&args.config.path, std::env::vars()).map_err(|error| match error {
        ConfigError::Unreadable { path, source } => BackupError::NoNode { path, source },
        error => error.into(),
    })?;
    let genesis = signers::read_genesis(&config.genesis)?;
    let path = args.file.clone().map_or_else(|| newest(&args.config.path, &config), Ok)?;
    let manifest = reader::verify(&path, keys)?;
    signers::ensure_own(&manifest, &config, &genesis)?;
    Ok((path, manifest))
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
        ("federation", manifest.federation.to_string()),
        ("made", format!("{}, by version {}", manifest.created_at, manifest.version)),
        ("contents", format!("{} files, {:.1} MB", manifest.files, manifest.bytes as f64 / 1e6)),
    ];
    if manifest.has_dump {
        rows.push(("database", "a dump of PostgreSQL".to_owned()));
    } else if !manifest.has_database {
        rows.push(("note", POSTGRES_NOTE.to_owned()));
    }
    rows.iter().map(|(what, value)| format!("  {what:<14} {value}")).collect::<Vec<_>>().join("\n")
}
