//! A node's folder of revocation lists: one file `MEMBER-ISSUER.crl` for each authority.
//!
//! A file ends with the root that it was verified against, so it can be read by a node that has lost its roster.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::MemberId;

use crate::key_file::{self, KeyFileError};
use crate::revocation::file::CrlFile;
use crate::revocation::list::RevocationList;

/// An invalid file is logged and skipped, because partners have the list, too.
pub(crate) fn read_all(folder: &Path) -> io::Result<Vec<RevocationList>> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut lists = Vec::new();
    for entry in entries {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "crl") && path.is_file() {
            match read(&path) {
                Ok(list) => lists.push(list),
                Err(error) => tracing::warn!(%error, "{} is ignored: partners send the list again", path.display()),
            }
        }
    }
    Ok(lists)
}

fn read(path: &Path) -> io::Result<RevocationList> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let code = name.rsplit_once('-').map(|(code, _)| code.to_uppercase()).unwrap_or_default();
    let member: MemberId =
        code.parse().map_err(|_| io::Error::other("its name does not begin with a member's code"))?;
    let mut bytes = Vec::new();
    File::open(path)?.take(CrlFile::MAX_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    let file = CrlFile::parse(&bytes).map_err(io::Error::other)?;
    let root = file.certificates.last().map(std::slice::from_ref).unwrap_or_default();
    RevocationList::verify(&file, member, root).map_err(io::Error::other)
}

/// Replaces the file atomically.
pub(crate) fn write(folder: &Path, list: &RevocationList) -> Result<(), KeyFileError> {
    key_file::write_public(&path(folder, list), list.pem.as_bytes(), true)
}

pub(crate) fn remove(folder: &Path, list: &RevocationList) {
    // A file that stays is only read again at the next start.
    let _ = fs::remove_file(path(folder, list));
}

fn path(folder: &Path, list: &RevocationList) -> PathBuf {
    folder.join(format!("{}-{}.crl", list.member.to_lowercase(), list.issuer))
}
