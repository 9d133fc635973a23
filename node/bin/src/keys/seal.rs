//! `comity-node seal`: turns the installed node's keys into systemd credentials, and back.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use comity_identity::key_file::{KeyFileError, read_private, write_private};
use comity_store::KeyFile;
use comity_system::credential::FOLDER_VARIABLE;
use comity_system::file;
use tempfile::TempDir;

use crate::config::config_file::DEFAULT_PATH;
use crate::config::{Config, ConfigError};
use crate::host::node_user::NodeUser;
use crate::keys::sealed_keys::{
    CREDENTIAL_ID, HOST_KEY_RISK, OF_SERVICE, TPM_LIBRARIES, credential_name, has_tpm, name_of,
};
use crate::keys::signing_key_files::{plain_file, plain_secrets};
use crate::monitoring::local_status::Standing;
use crate::setup::{SetupError, service};

const UNITS: [&str; 2] = ["comity-node", "comity-backup"];

#[derive(Debug, clap::Args)]
#[group(multiple = false)]
#[command(after_long_help = "Examples:\n  comity-node seal\n  comity-node seal --new-store-key")]
pub(crate) struct Args {
    /// Also seal these signing keys or PINs, which then never lie on this disk. The files stay where they are
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Replace the sealed database key by one that was never on a disk
    #[arg(long)]
    new_store_key: bool,
    /// Turn the credentials back into files
    #[arg(long)]
    undo: bool,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SealError {
    #[error("only root can seal keys: repeat this with sudo")]
    NotRoot,
    #[error("{}: not the name of a key of this node, of one that rotate-keys made, or of a file NAME.pin", .0.display())]
    UnknownName(PathBuf),
    #[error("{}: is not the sealed database key, and nothing was changed: move the wrong one of the two \
        away", .0.display())]
    TwoStoreKeys(PathBuf),
    #[error("the database key is not sealed: first run `comity-node seal`")]
    NotSealed,
    #[error("systemd has not given {0} to the node, and no key was deleted: see `systemctl cat comity-node`")]
    NotLoaded(String),
    #[error(
        "the node has not opened its database, so both database keys stay: run `comity-node doctor`, then repeat this"
    )]
    NotOpened,
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Key(#[from] KeyFileError),
    #[error(transparent)]
    StoreKey(#[from] comity_store::KeyFileError),
    #[error(transparent)]
    Service(#[from] SetupError),
    #[error(transparent)]
    System(#[from] io::Error),
}

pub(crate) fn run(args: &Args) -> Result<(), SealError> {
    if !rustix::process::geteuid().is_root() {
        return Err(SealError::NotRoot);
    }
    let config = Config::load(Path::new(DEFAULT_PATH), std::iter::empty())?;
    // Root would follow the links of the node's user.
    let user = NodeUser::nearest_owner(&config.data_dir);
    let done = if args.undo {
        undo(&config, user).map(|()| "the keys are files again".to_owned())?
    } else if args.new_store_key {
        let why_no_tpm = replace_store_key(&config)?;
        format!("the database has a new key; make a backup now\n{}", strength(&config, why_no_tpm))
    } else {
        let why_no_tpm = seal(&config, user, &args.files)?;
        format!("sealed: {}\n{}", config.sealed.names().join(", "), strength(&config, why_no_tpm))
    };
    // A closed output is not an error.
    let _ = writeln!(io::stdout(), "{done}");
    Ok(())
}

fn strength(config: &Config, why_no_tpm: Option<io::Error>) -> String {
    let weak = config.sealed.with_host_key_alone().join(", ");
    let next = match why_no_tpm {
        _ if weak.is_empty() => return "they are sealed with this machine's TPM".to_owned(),
        _ if !has_tpm() => "This machine has no TPM".to_owned(),
        Some(error) => format!(
            "The TPM cannot be used ({error}). On Debian, run `apt install {TPM_LIBRARIES}`, and then `comity-node seal`"
        ),
        None => "To seal them with the TPM, run `comity-node seal`".to_owned(),
    };
    format!("warning: these are sealed without a TPM: {weak}. {HOST_KEY_RISK}. {next}")
}

/// Returns why the TPM was not used, if it was not.
fn seal(config: &Config, user: NodeUser, further: &[PathBuf]) -> Result<Option<io::Error>, SealError> {
    let plain = plain_secrets(config);
    let mut secrets = BTreeMap::new();
    // The TPM may have become usable since these were sealed.
    for name in config.sealed.with_host_key_alone() {
        secrets.insert(name.clone(), config.sealed.open(&name)?);
    }
    for path in &plain {
        secrets.insert(name_of(path), user.run(|| read_private(path))??);
    }
    for path in further {
        let place = plain_file(config, &name_of(path)).filter(|place| *place != config.store.key_file);
        let place = place.ok_or_else(|| SealError::UnknownName(path.clone()))?;
        secrets.insert(name_of(&place), read_private(path)?);
    }
    ensure_one_store_key(config, user)?;
    create_folder(&config.sealed.folder)?;
    let mut why_no_tpm = None;
    for (name, secret) in &secrets {
        why_no_tpm = config.sealed.seal(name, secret)?.or(why_no_tpm);
    }
    let setting = format!("LoadCredentialEncrypted={CREDENTIAL_ID}:{}", config.sealed.folder.display());
    for path in UNITS.map(drop_in) {
        create_folder(file::folder_of(&path))?;
        file::write(&path, format!("# Written by comity-node seal.\n[Service]\n{setting}\n").as_bytes(), 0o644)?;
    }
    // INVARIANT: a plain key is deleted only after systemd has given the node the same bytes.
    service::restart()?;
    secrets.iter().try_for_each(|(name, secret)| ensure_loaded(name, secret))?;
    if !plain.is_empty() {
        user.run(|| plain.iter().try_for_each(|path| destroy(path)))??;
        service::restart()?;
    }
    Ok(why_no_tpm)
}

/// Either may be the only one that opens the store.
fn ensure_one_store_key(config: &Config, user: NodeUser) -> Result<(), SealError> {
    let plain = &config.store.key_file;
    let name = name_of(plain);
    let has_both = plain.exists() && config.sealed.file(&name).exists();
    if has_both && config.sealed.open(&name)? != user.run(|| read_private(plain))?? {
        return Err(SealError::TwoStoreKeys(plain.clone()));
    }
    Ok(())
}

fn ensure_loaded(name: &str, secret: &[u8]) -> Result<(), SealError> {
    match read_private(&Path::new(OF_SERVICE).join(credential_name(name))) {
        Ok(loaded) if *loaded == secret => Ok(()),
        _ => Err(SealError::NotLoaded(name.to_owned())),
    }
}

/// Returns why the TPM was not used, if it was not.
fn replace_store_key(config: &Config) -> Result<Option<io::Error>, SealError> {
    let name = name_of(&config.store.key_file);
    if config.store_key() == config.store.key_file {
        return Err(SealError::NotSealed);
    }
    let folder = folder_in_memory()?;
    let keys = KeyFile::at(folder.path().join(&name));
    write_private(keys.path(), &config.sealed.open(&name)?, false)?;
    let start_with_keys = || {
        let secret = read_private(keys.path())?;
        let why_no_tpm = config.sealed.seal(&name, &secret)?;
        service::restart()?;
        ensure_loaded(&name, &secret).map(|()| why_no_tpm)
    };
    keys.begin_change()?;
    start_with_keys()?;
    // INVARIANT: the old key goes only after the node has opened its store with both, which encrypts it again.
    if !service::wait(config)?.is_some_and(|status| matches!(status.standing, Standing::Serving | Standing::Waiting)) {
        return Err(SealError::NotOpened);
    }
    keys.end_change()?;
    start_with_keys()
}

fn undo(config: &Config, user: NodeUser) -> Result<(), SealError> {
    ensure_one_store_key(config, user)?;
    let names = config.sealed.names();
    for name in &names {
        let plain = plain_file(config, name).ok_or_else(|| SealError::UnknownName(config.sealed.file(name)))?;
        if !plain.exists() {
            let secret = config.sealed.open(name)?;
            user.run(|| write_private(&plain, &secret, false))??;
        }
    }
    let sealed = names.iter().map(|name| config.sealed.file(name));
    UNITS.map(drop_in).into_iter().chain(sealed).filter(|path| path.exists()).try_for_each(fs::remove_file)?;
    Ok(service::restart_if_running()?)
}

fn drop_in(unit: &str) -> PathBuf {
    format!("/etc/systemd/system/{unit}.service.d/sealed-keys.conf").into()
}

/// The node's user must see the names in it, whatever root's umask is.
fn create_folder(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)?;
    fs::set_permissions(path, Permissions::from_mode(0o755))
}

/// Overwrites the file first, which helps on a disk that writes in place.
fn destroy(path: &Path) -> io::Result<()> {
    // A file that is a link has its content elsewhere, too.
    let is_only_name =
        fs::symlink_metadata(path).map(|it| it.is_file() && std::os::unix::fs::MetadataExt::nlink(&it) == 1)?;
    let opened = fs::File::options().write(true).open(path).ok().filter(|_| is_only_name);
    fs::remove_file(path)?;
    file::sync_folder_of(path)?;
    let Some(mut opened) = opened else { return Ok(()) };
    opened.write_all(&vec![0; usize::try_from(opened.metadata()?.len()).unwrap_or_default()])?;
    opened.sync_all()
}

fn folder_in_memory() -> io::Result<TempDir> {
    tempfile::Builder::new().prefix("comity-keys-").permissions(Permissions::from_mode(0o700)).tempdir_in("/run")
}

/// Runs root's command again with the sealed keys as its credentials, so that it works while the node is down, too.
/// `None` if there is no need for that.
pub(crate) fn run_with_credentials(config: &Path) -> Result<Option<ExitCode>, SealError> {
    if !rustix::process::geteuid().is_root() || std::env::var_os(FOLDER_VARIABLE).is_some() {
        return Ok(None);
    }
    let config = Config::load(config, std::env::vars()).ok();
    let Some(config) = config.filter(|config| !config.sealed.names().is_empty()) else { return Ok(None) };
    let user = NodeUser::nearest_owner(&config.data_dir);
    let folder = folder_in_memory()?;
    for name in config.sealed.names() {
        let path = folder.path().join(credential_name(&name));
        write_private(&path, &config.sealed.open(&name)?, false)?;
        std::os::unix::fs::chown(&path, Some(user.uid), None)?;
    }
    fs::set_permissions(folder.path(), Permissions::from_mode(0o711))?;
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let status = Command::new(std::env::current_exe()?).args(arguments).env(FOLDER_VARIABLE, folder.path()).status()?;
    Ok(Some(status.code().and_then(|code| u8::try_from(code).ok()).map_or(ExitCode::FAILURE, ExitCode::from)))
}
