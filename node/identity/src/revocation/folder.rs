//! A node's folder of revocation lists: a file `MEMBER-ISSUER.crl` for each authority, and `MEMBER-ISSUER_SCOPE.crl` for each partition.
//!
//! A file ends with the root that it was verified against, so it can be read by a node that has lost its roster.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::MemberId;

use crate::key_file::{self, KeyFileError};
use crate::revocation::file::CrlFile;
use crate::revocation::list::RevocationList;

/// The folder's name in the node's data folder.
pub const NAME: &str = "revocations";

/// The lists of one member that the node with this data folder has.
///
/// # Errors
/// The folder exists and cannot be read, or one of these lists is damaged.
pub fn of_member(data_dir: &Path, member: MemberId) -> io::Result<Vec<RevocationList>> {
    let read = |path: PathBuf| {
        let damaged =
            |error| io::Error::other(format!("{}: {error}. Delete it: partners send it again", path.display()));
        parse(&path, &bytes_of(&path)?).map_err(damaged)
    };
    files(&data_dir.join(NAME))?.into_iter().filter(|path| member_of(path) == Some(member)).map(read).collect()
}

/// The lists that a member has signed, each with its file in the member's part of the keys folder.
///
/// # Errors
/// One cannot be read.
pub fn beside_keys(keys: &Path, member: MemberId) -> io::Result<Vec<(PathBuf, RevocationList)>> {
    let mut lists = Vec::new();
    for path in files(keys)? {
        let list = RevocationList::with_own_root(&bytes_of(&path)?, member);
        lists.push((path, list.map_err(io::Error::other)?));
    }
    Ok(lists)
}

/// Gives a list to a stopped node, unless that would end a revocation. Returns whether the node now has all of its
/// revocations, which it has not if two copies of the keys folder were used.
///
/// # Errors
/// The node's lists cannot be read or written.
pub fn adopt(data_dir: &Path, list: &RevocationList) -> io::Result<bool> {
    let of_node = of_member(data_dir, list.member)?;
    let is_continued = |old: &RevocationList| old.number < list.number && old.serials.is_subset(&list.serials);
    if of_node.iter().filter(|old| old.id() == list.id()).all(is_continued) {
        write(&data_dir.join(NAME), list).map_err(io::Error::other)?;
        return Ok(true);
    }
    Ok(list.missing_in(&of_node).next().is_none())
}

fn member_of(path: &Path) -> Option<MemberId> {
    path.file_name()?.to_str()?.rsplit_once('-')?.0.to_uppercase().parse().ok()
}

/// An invalid file is logged and skipped, because partners have the list, too.
pub(crate) fn read_all(folder: &Path) -> io::Result<Vec<RevocationList>> {
    let mut lists = Vec::new();
    for path in files(folder)? {
        match bytes_of(&path).and_then(|bytes| parse(&path, &bytes)) {
            Ok(list) => lists.push(list),
            Err(error) => tracing::warn!(%error, "{} is ignored: partners send the list again", path.display()),
        }
    }
    Ok(lists)
}

/// The `.crl` files in any folder, sorted. None if it does not exist.
///
/// # Errors
/// It cannot be read.
pub fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        entries => entries?.map(|entry| Ok(entry?.path())).collect::<io::Result<_>>()?,
    };
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "crl") && path.is_file());
    paths.sort();
    Ok(paths)
}

/// At most one byte more than a list may have.
///
/// # Errors
/// The file cannot be read.
pub fn bytes_of(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(CrlFile::MAX_BYTES as u64 + 1).read_to_end(&mut bytes).map(|_| bytes)
}

/// Reads the contents of one of the folder's files.
///
/// # Errors
/// Its name or its list is invalid.
pub fn parse(path: &Path, bytes: &[u8]) -> io::Result<RevocationList> {
    let member = member_of(path).ok_or_else(|| io::Error::other("its name does not begin with a member's code"))?;
    RevocationList::with_own_root(bytes, member).map_err(io::Error::other)
}

/// Replaces the file atomically.
///
/// # Errors
/// It cannot be written.
pub fn write(folder: &Path, list: &RevocationList) -> Result<(), KeyFileError> {
    key_file::write_public(&path(folder, list), list.pem.as_bytes(), true)
}

pub(crate) fn remove(folder: &Path, list: &RevocationList) {
    // A file that stays is only read again at the next start.
    let _ = fs::remove_file(path(folder, list));
}

fn path(folder: &Path, list: &RevocationList) -> PathBuf {
    let scope = list.scope.map(|scope| format!("_{scope}")).unwrap_or_default();
    folder.join(format!("{}-{}{scope}.crl", list.member.to_lowercase(), list.issuer))
}
