//! Reads a backup as a stream, and checks every byte of it against its signed manifest.

use std::fs::{DirBuilder, File};
use std::io::{self, BufReader, Read, Seek as _, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use age::DecryptError;
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical;
use comity_store::SCHEMA_VERSION;

use super::key::PrivateKeys;
use super::manifest::{
    FORMAT, FORMAT_FILE, FORMAT_NAME, HashingReader, MANIFEST, Manifest, PAYLOAD_TYPE, SUMS, Sums, is_plain_name,
};

const BUFFER_BYTES: usize = 64 * 1024;
/// An archive of the access log for each hour of twenty years is fewer.
const FILES_MAX: u64 = 200_000;

#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    #[error("backup {path} cannot be read")]
    File { path: PathBuf, source: io::Error },
    #[error(
        "{path} is not a backup of comity, or its beginning is damaged: expected a file such as comity-FR-20261227T031500Z.tar.age"
    )]
    NotABackup { path: PathBuf },
    #[error("backup {path} is encrypted to another key: name the keys folder with the backup.key of that time")]
    WrongKey { path: PathBuf },
    #[error("backup {path} is truncated or damaged: take another copy of it, or an older backup")]
    Damaged { path: PathBuf },
    #[error(
        "backup {path} is not what its manifest says, or its signature is wrong: it was changed, so take another one"
    )]
    Changed { path: PathBuf },
    #[error("backup {path} was made by a newer comity than this one, {}: install the newer comity", env!("CARGO_PKG_VERSION"))]
    Newer { path: PathBuf },
    #[error("{path} cannot be written: see whether its disk is full or broken")]
    Write { path: PathBuf, source: io::Error },
}

/// Writes nothing. The caller must also ask [`Manifest::ensure_of`] whose backup it is.
pub(crate) fn verify(path: &Path, keys: &PrivateKeys) -> Result<Manifest, ReadError> {
    read(&File::open(path).map_err(|error| unreadable(path, error))?, path, keys, Target::Nowhere)
}

/// Like [`verify`], and writes the files into an empty private folder. After an error, nothing in that folder may be used. `path` only names `file` in errors.
pub(crate) fn extract(mut file: &File, path: &Path, keys: &PrivateKeys, into: &Path) -> Result<Manifest, ReadError> {
    file.rewind().map_err(|error| unreadable(path, error))?;
    read(file, path, keys, Target::Folder(into))
}

/// Like [`extract`], into memory, for the small files whose names begin with `prefix`.
pub(crate) fn collect(
    mut file: &File,
    path: &Path,
    keys: &PrivateKeys,
    prefix: &str,
    files: &mut Vec<(String, Vec<u8>)>,
) -> Result<Manifest, ReadError> {
    file.rewind().map_err(|error| unreadable(path, error))?;
    read(file, path, keys, Target::Memory { prefix, files })
}

/// Like [`extract`], for the files with these names alone.
pub(crate) fn extract_only(
    mut file: &File,
    path: &Path,
    keys: &PrivateKeys,
    names: &[&str],
    into: &Path,
) -> Result<Manifest, ReadError> {
    file.rewind().map_err(|error| unreadable(path, error))?;
    read(file, path, keys, Target::Only { names, folder: into })
}

enum Target<'a> {
    Only { names: &'a [&'a str], folder: &'a Path },
    Nowhere,
    Folder(&'a Path),
    Memory { prefix: &'a str, files: &'a mut Vec<(String, Vec<u8>)> },
}

fn read(file: &File, path: &Path, keys: &PrivateKeys, mut into: Target<'_>) -> Result<Manifest, ReadError> {
    let (failed, changed) = (|error| unreadable(path, error), || ReadError::Changed { path: path.to_owned() });
    let mut tar = tar::Archive::new(decrypt(file, path, keys)?);
    let (mut sums, mut listed, mut envelope) = (Sums::default(), Sums::default(), None);
    // Raw, because the library would read an extension header of any size into memory.
    for entry in tar.entries().map_err(failed)?.raw(true) {
        let mut entry = entry.map_err(failed)?;
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        if sums.files == 0 {
            let format = read_small(&mut entry).map_err(failed)?;
            ensure_format(path, &name, &format)?;
            let mut format = HashingReader::new(format.as_slice());
            copy(path, &mut format, None)?;
            sums.add(&name, format);
            continue;
        }
        let is_plain = entry.header().entry_type().is_file() && name.splitn(2, '/').all(is_plain_name);
        if !is_plain || envelope.is_some() || sums.files + listed.files > FILES_MAX {
            return Err(changed());
        }
        if name == MANIFEST {
            envelope = Some(read_small(&mut entry).map_err(failed)?);
            continue;
        }
        let (mut content, is_sums) = (HashingReader::new(entry), name == SUMS);
        match &mut into {
            Target::Folder(folder) if !is_sums => copy(path, &mut content, Some(folder.join(&name)))?,
            Target::Only { names, folder } if names.contains(&name.as_str()) => {
                copy(path, &mut content, Some(folder.join(&name)))?;
            }
            Target::Memory { prefix, files } if name.starts_with(*prefix) => {
                let mut bytes = Vec::new();
                content.read_to_end(&mut bytes).map_err(failed)?;
                files.push((name.clone(), bytes));
            }
            Target::Nowhere | Target::Only { .. } | Target::Folder(_) | Target::Memory { .. } => {
                copy(path, &mut content, None)?
            }
        }
        if is_sums { &mut listed } else { &mut sums }.add(&name, content);
    }
    // Only the last chunk of age shows that nothing is missing.
    io::copy(&mut tar.into_inner(), &mut io::sink()).map_err(failed)?;
    let envelope = envelope.ok_or_else(|| ReadError::Damaged { path: path.to_owned() })?;
    let manifest = signed_manifest(&envelope).ok_or_else(changed)?;
    if manifest.sums_sha256 != sums.sha256() || listed.text != format!("{}  {SUMS}\n", sums.sha256()) {
        return Err(changed());
    }
    if manifest.schema > SCHEMA_VERSION {
        return Err(ReadError::Newer { path: path.to_owned() });
    }
    Ok(manifest)
}

fn decrypt<'f>(file: &'f File, path: &Path, keys: &PrivateKeys) -> Result<impl Read + use<'f>, ReadError> {
    let decryptor = age::Decryptor::new_buffered(BufReader::with_capacity(BUFFER_BYTES, file));
    decryptor.and_then(|decryptor| decryptor.decrypt(keys.identities())).map_err(|error| match error {
        DecryptError::NoMatchingKeys => ReadError::WrongKey { path: path.to_owned() },
        DecryptError::Io(error) => unreadable(path, error),
        DecryptError::InvalidHeader | DecryptError::UnknownFormat => ReadError::NotABackup { path: path.to_owned() },
        _ => ReadError::Damaged { path: path.to_owned() },
    })
}

fn ensure_format(path: &Path, name: &str, content: &[u8]) -> Result<(), ReadError> {
    if name != FORMAT_FILE || !content.starts_with(FORMAT_NAME.as_bytes()) {
        return Err(ReadError::NotABackup { path: path.to_owned() });
    }
    if content == FORMAT.as_bytes() { Ok(()) } else { Err(ReadError::Newer { path: path.to_owned() }) }
}

fn signed_manifest(bytes: &[u8]) -> Option<Manifest> {
    let envelope = Envelope::from_bytes(bytes).ok().filter(|envelope| envelope.payload_type == PAYLOAD_TYPE)?;
    let manifest: Manifest = canonical::from_slice(&envelope.payload).ok()?;
    envelope.verify(&manifest.node_key.0).is_ok().then_some(manifest)
}

fn read_small(entry: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    entry.take(Envelope::MAX_BYTES as u64).read_to_end(&mut bytes).map(|_| bytes)
}

/// Reads a file of the backup at `path` to its end, and writes it to `to`.
fn copy(path: &Path, content: &mut impl Read, to: Option<PathBuf>) -> Result<(), ReadError> {
    let Some(to) = to else {
        return io::copy(content, &mut io::sink()).map(drop).map_err(|error| unreadable(path, error));
    };
    let failed = |source| ReadError::Write { path: to.clone(), source };
    let folder = to.parent().unwrap_or(&to);
    DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(failed)?;
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(&to).map_err(failed)?;
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        match content.read(&mut buffer).map_err(|error| unreadable(path, error))? {
            0 => return file.sync_all().and_then(|()| File::open(folder)?.sync_all()).map_err(failed),
            length => file.write_all(buffer.get(..length).unwrap_or_default()).map_err(failed)?,
        }
    }
}

/// An error that is not the system's is one of age or tar.
fn unreadable(path: &Path, source: io::Error) -> ReadError {
    match source.raw_os_error() {
        Some(_) => ReadError::File { path: path.to_owned(), source },
        None => ReadError::Damaged { path: path.to_owned() },
    }
}
