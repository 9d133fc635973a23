//! What goes into a backup.
//!
//! INVARIANT: files are taken by name, never a whole folder. So no signing key, key of a certificate, `consensus.db`, `checkpoints.db`, state
//! or `last-write` gets in, however the node's folders are laid out.

use std::fs::File;
use std::io::{self, Seek as _};
use std::path::{Path, PathBuf};

use comity_app::PinsFile;
use comity_store::Snapshot;

use super::error::BackupError;
use super::manifest::{
    ARCHIVES, CONFIG, DATABASE, EQUIVALENCES, ERASURES, GENESIS, MEMBER, POLICIES, REVOCATIONS, TOKEN_KEY, card_file,
    is_plain_name,
};
use super::writer::Writer;
use crate::config::{Config, Console};
use crate::keys::signing_key_files::token_key;

/// A file beside the database.
pub(super) struct Source {
    name: String,
    path: PathBuf,
    pub(super) bytes: u64,
}

/// Call this after the snapshot is taken: `erasures` and the archives must have all that the database refers to.
pub(super) fn sources(config_path: &Path, config: &Config) -> Result<Vec<Source>, BackupError> {
    let mut files = vec![
        (ERASURES.to_owned(), config.data_dir.join("erasures")),
        (PinsFile::NAME.to_owned(), config.data_dir.join(PinsFile::NAME)),
        (CONFIG.to_owned(), config_path.to_owned()),
        (GENESIS.to_owned(), config.genesis.clone()),
    ];
    files.extend(config.member_file.clone().map(|path| (MEMBER.to_owned(), path)));
    files.extend(config.equivalences.clone().map(|path| (EQUIVALENCES.to_owned(), path)));
    files.extend(token_key(config).map(|(path, _)| (TOKEN_KEY.to_owned(), path)));
    for (setting, paths) in config.console.iter().flat_map(Console::card_settings) {
        // One that cannot be read disables the cards, with a warning. It must not stop the backups, too.
        let readable = paths.iter().enumerate().filter(|(_, path)| File::open(path).is_ok());
        files.extend(readable.map(|(index, path)| (card_file(setting, index), path.clone())));
    }
    let archives = config.access_log.archive_folder(&config.data_dir);
    files.extend(in_folder(ARCHIVES, &archives, |name| name.ends_with(".bundle") || name.ends_with(".bundle.gz"))?);
    files.extend(in_folder(POLICIES, &config.policy_dir, |name| name.ends_with(".cedar"))?);
    files.extend(in_folder(REVOCATIONS, &config.data_dir.join("revocations"), |name| name.ends_with(".crl"))?);
    let mut sources = Vec::new();
    for (name, path) in files {
        match unless_missing(&path, path.metadata())? {
            Some(metadata) if metadata.is_file() => sources.push(Source { name, path, bytes: metadata.len() }),
            _ => {}
        }
    }
    Ok(sources)
}

fn in_folder(as_name: &str, folder: &Path, is_wanted: fn(&str) -> bool) -> Result<Vec<(String, PathBuf)>, BackupError> {
    let entries = std::fs::read_dir(folder).and_then(Iterator::collect::<io::Result<Vec<_>>>);
    let names =
        unless_missing(folder, entries)?.into_iter().flatten().filter_map(|entry| entry.file_name().into_string().ok());
    let mut names: Vec<String> = names.filter(|name| is_plain_name(name) && is_wanted(name)).collect();
    names.sort();
    Ok(names.iter().map(|name| (format!("{as_name}/{name}"), folder.join(name))).collect())
}

impl Source {
    /// A file that was deleted meanwhile is left out.
    pub(super) fn add_to(&self, writer: &mut Writer) -> Result<(), BackupError> {
        let Some(file) = unless_missing(&self.path, File::open(&self.path))? else { return Ok(()) };
        let added = file.metadata().and_then(|metadata| writer.add(&self.name, metadata.len(), &file));
        added.map_err(|source| BackupError::Read { path: self.path.clone(), source })
    }
}

fn unless_missing<T>(path: &Path, result: io::Result<T>) -> Result<Option<T>, BackupError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(source) => Err(BackupError::Read { path: path.to_owned(), source }),
    }
}

/// Adds the database. With a `copy_folder` it is copied there first, so that the snapshot ends as soon as the node's own disk allows. The
/// copy has no name, so that not even a crash leaves it behind.
pub(super) fn add_database(writer: &mut Writer, snapshot: Snapshot, copy_folder: Option<&Path>) -> io::Result<()> {
    let bytes = snapshot.bytes();
    let Some(mut copy) = copy_folder.and_then(|folder| tempfile::tempfile_in(folder).ok()) else {
        return writer.add(DATABASE, bytes, snapshot.content());
    };
    let copied = io::copy(&mut snapshot.content(), &mut copy);
    if copied.is_err() {
        // The disk has filled up after all.
        drop(copy);
        snapshot.content().into_inner().rewind()?;
        return writer.add(DATABASE, bytes, snapshot.content());
    }
    drop(snapshot);
    copy.rewind()?;
    writer.add(DATABASE, bytes, copy)
}
