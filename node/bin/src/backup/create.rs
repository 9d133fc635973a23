//! Makes a backup, and deletes those that may not be kept any longer.

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_core::Timestamp;
use comity_core::messages::warning::Warning;
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::Hex32;
use comity_identity::with_causes;
use comity_store::{KeyFile, OpenError, RESTORED_FILE, SCHEMA_VERSION, Snapshot};
use comity_system::file::{self, NewFile};
use zeroize::Zeroizing;

use super::dump::{Dump, Server};
use super::error::BackupError;
use super::files::{self, BackupFile, Quality};
use super::manifest::{DUMP, Manifest, STORE_KEY};
use super::verify::describe;
use super::{contents, damage, signers, writer};
use crate::config::{Backup, Config};
use crate::host::jobs;
use crate::keys::signing_key_files;
use crate::lifecycle::disk_space::free_bytes;

const MB: u64 = 1_000_000;
/// A backup leaves so much room on a disk, which may be the node's.
const SPARE_BYTES: u64 = 100 * MB;
/// How long to wait for other programs' transactions.
const PATIENCE: Duration = Duration::from_secs(60);

/// A backup that is written, and has no name yet.
struct UnnamedBackup {
    file: NewFile,
    manifest: Manifest,
    quality: Quality,
    /// Whether the key that signed it is known to be the member's.
    is_key_known: bool,
}

/// `print` gets the lines for the administrator.
///
/// INVARIANT: old backups are deleted whether or not a new one can be made, because answers to recalls promise that.
/// The one exception is [`files::best`].
pub(super) fn back_up(
    config_path: &Path,
    config: &Config,
    now: Timestamp,
    print: &mut dyn FnMut(&str),
) -> Result<(), BackupError> {
    let settings = config.backup.as_ref().ok_or_else(|| BackupError::NotConfigured { path: config_path.to_owned() })?;
    let mut deleted = Vec::new();
    // This makes room. What it cannot delete is tried again below.
    delete(config, settings, now, &mut deleted, |file| file.is_expired(config, now)).ok();
    let made = make(config_path, config, settings, now, print);
    let is_due = |file: &BackupFile| file.expires_before_next_run(config, now) && file.created_at != now;
    let undeleted = delete(config, settings, now, &mut deleted, is_due);
    deleted.iter().for_each(|path| print(&format!("deleted {}", path.display())));
    if let (Err(_), Err(error @ BackupError::Delete { .. })) = (&made, &undeleted) {
        print(&with_causes(error));
    }
    for warning in files::warnings(config, now) {
        if matches!(warning, Warning::BackupDamaged { .. } | Warning::BackupsNotDeleted { .. }) {
            print(&format!("warning: {warning}"));
        }
    }
    made.and(undeleted)
}

/// Tries every file, and returns the first error.
fn delete(
    config: &Config,
    settings: &Backup,
    now: Timestamp,
    deleted: &mut Vec<PathBuf>,
    is_due: impl Fn(&BackupFile) -> bool,
) -> Result<(), BackupError> {
    let files = files::list(&settings.dir, config.member);
    let files = files.map_err(|source| BackupError::Folder { path: settings.dir.clone(), source })?;
    let best = files::best(&files, now).cloned();
    let mut result = Ok(());
    for file in files.into_iter().filter(|file| is_due(file) && Some(file) != best.as_ref()) {
        match fs::remove_file(&file.path) {
            Ok(()) => deleted.push(file.path),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(source) => result = result.and(Err(BackupError::Delete { path: file.path, source })),
        }
    }
    result
}

/// A backup gets its name when it is complete and on the disk. One with damage is kept, too, because no other has the newest records.
fn make(
    config_path: &Path,
    config: &Config,
    settings: &Backup,
    now: Timestamp,
    print: &mut dyn FnMut(&str),
) -> Result<(), BackupError> {
    // INVARIANT: until its first start, a restored store has copies that were destroyed. A new backup would keep them for too long.
    if config.data_dir.join(RESTORED_FILE).exists() {
        return Err(BackupError::Restored { path: config.data_dir.clone() });
    }
    let folder = &settings.dir;
    let unusable = |source| BackupError::Folder { path: folder.clone(), source };
    DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(unusable)?;
    let lock = folder.join(format!(".comity-{}.lock", config.member));
    let lock = File::options().write(true).create(true).truncate(false).mode(0o600).open(lock).map_err(unusable)?;
    lock.try_lock().map_err(|error| match error {
        TryLockError::WouldBlock => BackupError::Running { path: folder.clone() },
        TryLockError::Error(source) => unusable(source),
    })?;
    let partial = folder.join(format!(".comity-{}.partial", config.member));
    // A crash may have left it, and its room may be needed.
    fs::remove_file(&partial).ok();
    let written = write(config_path, config, settings, now, &partial, print).and_then(|written| {
        let UnnamedBackup { file, manifest, quality, is_key_known } = written;
        let path = folder.join(files::name(config.member, now, quality));
        file.keep(&path).map_err(|source| BackupError::Write { path: path.clone(), source })?;
        Ok((path, manifest, is_key_known))
    });
    // With PostgreSQL this error says that the server is down or refuses the node, which is no corruption.
    if config.store.url.is_none() && matches!(written, Err(BackupError::Store(OpenError::Store(_)))) {
        // The store is too damaged to be opened. An empty file makes the node warn.
        File::options()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(folder.join(files::name(config.member, now, Quality::Damaged)))
            .ok();
    }
    // Closing alone would not unlock it while a child process has a copy of the descriptor.
    lock.unlock().ok();
    let (path, manifest, is_key_known) = written?;
    print(&format!("wrote {}\n{}", path.display(), describe(&manifest)));
    if !is_key_known {
        print(
            "warning: keys.node is not in the member list yet, so this backup cannot be restored until the members \
             have agreed on that key",
        );
    }
    if manifest.damage.is_empty() { Ok(()) } else { Err(BackupError::Damaged { path, damage: manifest.damage }) }
}

fn write(
    config_path: &Path,
    config: &Config,
    settings: &Backup,
    now: Timestamp,
    path: &Path,
    print: &mut dyn FnMut(&str),
) -> Result<UnnamedBackup, BackupError> {
    let genesis = signers::read_genesis(&config.genesis)?;
    let key = signing_key_files::node_key(config, signers::current_node_key(config, &genesis))?;
    let federation = genesis.federation();
    let (database, key_file) = (config.data_dir.join("national.db"), &config.store_key());
    let take = || Snapshot::take(&database, &KeyFile::at(key_file), config.member, federation, PATIENCE);
    let mut snapshot = config.store.url.is_none().then(take).transpose()?;
    // The dump is made before the archives are read, because they must be at least as new as it is.
    let (dump, store_key) = match (&snapshot, &config.store.url) {
        (Some(snapshot), _) => (None, Zeroizing::new(snapshot.key().to_vec())),
        (None, url) => {
            let server = Server::of(config, url.as_deref().unwrap_or_default(), federation)?;
            server.dump_with_key().map(|(dump, key)| (Some(dump), key))?
        }
    };
    if let Some(Dump { additions, .. }) = dump.as_ref().filter(|dump| !dump.additions.is_empty()) {
        print(&format!(
            "warning: others have added to the database: {}. The dump loads only into a database that has the \
             extensions, functions and roles which these need: try it with `comity-node backup verify --rehearse`",
            additions.join(", ")
        ));
    }
    let unreadable_key = |source| BackupError::Read { path: key_file.clone(), source };
    let sources = contents::sources(config_path, config)?;
    let database_bytes = snapshot.as_ref().map_or(0, Snapshot::bytes) + dump.as_ref().map_or(0, |dump| dump.bytes);
    let needed = database_bytes + sources.iter().map(|source| source.bytes).sum::<u64>() + SPARE_BYTES;
    if let Some(free) = free_bytes(&settings.dir).filter(|free| *free < needed) {
        return Err(BackupError::NoRoom {
            path: settings.dir.clone(),
            needed_mb: needed.div_ceil(MB),
            free_mb: free / MB,
        });
    }
    // Both folders may be on one disk.
    let has_room_for_copy = free_bytes(&config.data_dir).is_none_or(|free| free >= needed + database_bytes);
    let archives = config.access_log.archive_folder(&config.data_dir);
    let damage = snapshot.as_mut().map(|snapshot| damage::find(snapshot, &archives, settings.archives_elsewhere));
    let damage = damage.unwrap_or_default();
    let quality = if !damage.is_empty() {
        Quality::Damaged
    } else if is_empty(snapshot.as_mut(), dump.as_ref())? {
        Quality::Empty
    } else {
        Quality::Good
    };
    let manifest = Manifest {
        federation,
        member: config.member,
        incarnation: config.incarnation,
        created_at: now,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        schema: snapshot.as_ref().map_or(SCHEMA_VERSION, Snapshot::schema),
        has_database: snapshot.is_some(),
        has_dump: dump.is_some(),
        node_key: PublicKey(key.verifying_key()),
        damage,
        jobs: jobs::to_remember(config_path, &config.data_dir),
        files: 0,
        bytes: 0,
        sums_sha256: Hex32([0; 32]),
    };
    let unwritable = |source| BackupError::Write { path: path.to_owned(), source };
    let file = NewFile::at(path.to_owned(), file::PRIVATE).map_err(unwritable)?;
    let written = writer::write(file.file(), &settings.parsed_keys(), manifest, &key, |writer| {
        if let Some(snapshot) = snapshot {
            let added =
                contents::add_database(writer, snapshot, has_room_for_copy.then_some(config.data_dir.as_path()));
            added.map_err(|source| BackupError::Read { path: database.clone(), source })?;
        }
        if let Some(Dump { file, bytes, .. }) = dump {
            writer.add(DUMP, bytes, file).map_err(|source| BackupError::Read { path: DUMP.into(), source })?;
        }
        writer.add(STORE_KEY, store_key.len() as u64, store_key.as_slice()).map_err(unreadable_key)?;
        sources.iter().try_for_each(|source| source.add_to(writer))
    });
    let manifest = written.map_err(unwritable)??;
    let is_key_known = signers::node_keys(config, &genesis).contains(&manifest.node_key);
    Ok(UnnamedBackup { file, manifest, quality, is_key_known })
}

/// Whether the store has neither a record nor a copy.
fn is_empty(snapshot: Option<&mut Snapshot>, dump: Option<&Dump>) -> Result<bool, OpenError> {
    match snapshot {
        Some(snapshot) => Ok(snapshot.is_empty()?),
        None => Ok(dump.is_some_and(|dump| dump.is_empty)),
    }
}
