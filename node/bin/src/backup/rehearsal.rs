//! `comity-node backup verify --rehearse`: restores the store of a backup where nobody uses it, and deletes it again.
//!
//! INVARIANT: the store's key stays in memory, and nothing is printed of a record.

use std::fs::File;
use std::path::Path;
use std::process::Stdio;

use comity_core::counted;
use comity_store::{
    Contents, KeyFile, OpenError, RehearsalResult, SCHEMA_VERSION, ScratchDatabase, StoreLocation, ToolConnection,
    contents,
};
use tokio::runtime::Runtime;
use tokio::signal::unix::{Signal, SignalKind, signal};
use zeroize::Zeroizing;

use super::dump::{LOAD_OPTIONS, runtime};
use super::error::BackupError;
use super::key::PrivateKeys;
use super::manifest::{DATABASE, DUMP, ERASURES, Manifest, STORE_KEY};
use super::reader::{self, ReadError};
use super::rehearsal_error::RehearsalError;
use super::rehearsal_folder::RehearsalFolder;
use crate::lifecycle::disk_space::free_bytes;

const MB: u64 = 1_000_000;

const NOT_TESTED: &str = "the replacement of the node with your keys folder, the list, the partners' reports, and \
    whether the archives of the access log can be read";

/// A backup that is verified.
pub(super) struct Rehearsal<'a> {
    pub(super) path: &'a Path,
    pub(super) keys: &'a PrivateKeys,
    pub(super) manifest: &'a Manifest,
    pub(super) scratch_url: Option<&'a str>,
    /// The store of the node on this machine.
    pub(super) own_store: Option<StoreLocation>,
}

/// While this value exists, Ctrl-C does not end the program at once, so that the copy is deleted first.
struct Interruptible {
    runtime: Runtime,
    signals: [Signal; 2],
}

impl Interruptible {
    fn new() -> Result<Self, BackupError> {
        let runtime = runtime()?;
        let listen = |kind| runtime.block_on(async { signal(kind) }).map_err(BackupError::Runtime);
        let signals = [listen(SignalKind::interrupt())?, listen(SignalKind::terminate())?];
        Ok(Self { runtime, signals })
    }

    /// Runs `work` until it ends or a signal arrives. A signal that arrived earlier counts, too.
    fn unless_interrupted<T>(&mut self, work: impl Future<Output = T>) -> Result<T, RehearsalError> {
        let [interrupt, terminate] = &mut self.signals;
        self.runtime.block_on(async {
            tokio::select! {
                done = work => Ok(done),
                _ = interrupt.recv() => Err(RehearsalError::Interrupted),
                _ = terminate.recv() => Err(RehearsalError::Interrupted),
            }
        })
    }
}

impl Rehearsal<'_> {
    /// Runs the rehearsal, and returns the rows to print.
    pub(super) fn run(&self, temporary: &Path) -> Result<Vec<(&'static str, String)>, BackupError> {
        self.ensure_options_fit()?;
        let mut work = Interruptible::new()?;
        let folder = RehearsalFolder::new(temporary)?;
        self.ensure_room(temporary)?;
        let read = match self.scratch_url {
            Some(url) => self.in_scratch_database(url, folder.path(), &mut work),
            None => self.unpack(folder.path()).and_then(|key| {
                let location = StoreLocation::File(folder.path().join(DATABASE));
                Ok(self.read_store(&location, &key, folder.path(), &mut work)?)
            }),
        };
        folder.delete()?;
        let RehearsalResult { records, versions, copies, unreadable, damage } = read?;
        if unreadable > 0 || damage.is_some() {
            return Err(RehearsalError::Damaged { unreadable, damage }.into());
        }
        let own = format!("{} of yours, in {}", counted(records, "record"), counted(versions, "version"));
        Ok(vec![
            (
                "rehearsal",
                format!("the database opens with schema version {SCHEMA_VERSION}, and its copy is deleted again"),
            ),
            ("read", format!("{own}, and {} of partners", counted(copies, "record"))),
            ("not tested", NOT_TESTED.to_owned()),
        ])
    }

    fn ensure_options_fit(&self) -> Result<(), RehearsalError> {
        match (self.manifest, self.scratch_url) {
            (Manifest { has_database: true, .. }, Some(_)) => Err(RehearsalError::NeedsNoDatabase),
            (Manifest { has_database: false, has_dump: false, .. }, _) => Err(RehearsalError::NoDump),
            (Manifest { has_dump: true, .. }, None) => Err(RehearsalError::NeedsDatabase),
            _ => Ok(()),
        }
    }

    /// Checks that the folder has room for the store. A migration checks separately how much more it needs.
    fn ensure_room(&self, folder: &Path) -> Result<(), RehearsalError> {
        let needed = self.manifest.bytes;
        let Some(free) = free_bytes(folder).filter(|free| *free < needed) else { return Ok(()) };
        Err(RehearsalError::NoRoom { path: folder.to_owned(), free_mb: free / MB, needed_mb: needed.div_ceil(MB) })
    }

    /// Writes the store and `erasures` into the folder, and returns the store's key.
    fn unpack(&self, folder: &Path) -> Result<KeyFile, BackupError> {
        let file = File::open(self.path).map_err(|source| ReadError::File { path: self.path.to_owned(), source })?;
        let mut found = Vec::new();
        let with_key = reader::collect(&file, self.path, self.keys, STORE_KEY, &mut found);
        let key = Zeroizing::new(found.pop().unwrap_or_default().1);
        let with_store = reader::extract_only(&file, self.path, self.keys, &[DATABASE, DUMP, ERASURES], folder);
        if with_key? != *self.manifest || with_store? != *self.manifest {
            return Err(RehearsalError::Replaced { path: self.path.to_owned() }.into());
        }
        Ok(KeyFile::in_memory("of the backup", &key))
    }

    fn in_scratch_database(
        &self,
        url: &str,
        folder: &Path,
        work: &mut Interruptible,
    ) -> Result<RehearsalResult, BackupError> {
        let location = StoreLocation::server(url, None).map_err(of_url)?;
        let connection = ToolConnection::to(url, None).map_err(of_url)?;
        let taken = work.runtime.block_on(ScratchDatabase::take(&location, self.own_store.as_ref()));
        let mut scratch = taken.map_err(RehearsalError::Scratch)?;
        let read = self.unpack(folder).and_then(|key| {
            load(&connection, folder)?;
            let location = work.runtime.block_on(scratch.store()).map_err(RehearsalError::Scratch)?;
            match work.runtime.block_on(contents(&location)).map_err(OpenError::from)? {
                Contents::Loaded { .. } => Ok(self.read_store(&location, &key, folder, work)?),
                found => Err(RehearsalError::Incomplete { found }.into()),
            }
        });
        work.runtime.block_on(scratch.empty()).map_err(RehearsalError::NotEmptied)?;
        read
    }

    fn read_store(
        &self,
        location: &StoreLocation,
        key: &KeyFile,
        folder: &Path,
        work: &mut Interruptible,
    ) -> Result<RehearsalResult, RehearsalError> {
        let Manifest { member, federation, .. } = *self.manifest;
        let read =
            work.unless_interrupted(comity_store::rehearse(location, key, folder.join(ERASURES), member, federation))?;
        read.map_err(|error| RehearsalError::NotOpened(Box::new(error)))
    }
}

fn load(connection: &ToolConnection, folder: &Path) -> Result<(), RehearsalError> {
    let command = connection.command("pg_restore", folder);
    let mut command = command.map_err(|source| RehearsalError::Folder { path: folder.to_owned(), source })?;
    command.args(LOAD_OPTIONS).arg(folder.join(DUMP)).stdin(Stdio::null());
    if command.status().map_err(RehearsalError::NoPgRestore)?.success() {
        Ok(())
    } else {
        Err(RehearsalError::NotLoaded)
    }
}

/// Converts an error about the scratch database. The store's own message would wrongly blame `store.url`.
fn of_url(error: OpenError) -> BackupError {
    match error {
        OpenError::Url(problem) => RehearsalError::Url(problem).into(),
        error => error.into(),
    }
}
