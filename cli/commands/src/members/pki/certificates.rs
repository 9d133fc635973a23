//! The certificates in a member's folder, and the copy that is kept of each one that was issued.

use std::path::{Path, PathBuf};

use comity_identity::key_file::{self, KeyFileError};
use comity_identity::pki::{AUTHORITY_CERTIFICATE_FILE, CertificateInfo};
use comity_offline::failure::Failure;

use super::folder::{PEOPLE_FOLDER, entries};
use super::roots::{BEGIN, END};

/// A renewal replaces a certificate that is still valid. Its copy here lets it be revoked.
const ISSUED_FOLDER: &str = "issued";

/// Keeps a copy of a new certificate. Call this before the certificate is handed out.
pub(crate) fn record_issued(folder: &Path, certificate_pem: &str) -> Result<(), Failure> {
    let certificate = CertificateInfo::from_pem(certificate_pem.as_bytes())
        .ok_or_else(|| Failure::error("the new certificate cannot be read; this is a bug, please report it"))?;
    let path = folder.join(ISSUED_FOLDER).join(format!("{}.pem", hex::encode(certificate.serial)));
    // A holder may have put their private key into the same file.
    let from_begin = certificate_pem.find(BEGIN).and_then(|at| certificate_pem.get(at..)).unwrap_or(certificate_pem);
    let only = from_begin.split_once(END).map_or(from_begin, |(only, _)| only);
    key_file::write_public(&path, format!("{only}{END}\n").as_bytes(), true).map_err(Failure::error)
}

/// Keeps a copy of a certificate that is about to be replaced. Versions before 0.3.0 kept none when they issued it.
pub(super) fn record_replaced(folder: &Path, path: &Path) -> Result<(), Failure> {
    match key_file::read_public(path).ok().filter(|pem| CertificateInfo::from_pem(pem).is_some()) {
        Some(pem) => record_issued(folder, &String::from_utf8_lossy(&pem)),
        None => Ok(()),
    }
}

/// All certificates of nodes and people, also replaced and expired ones. One certificate can be in several files.
pub(crate) fn certificates_in(folder: &Path) -> Result<Vec<(PathBuf, CertificateInfo)>, Failure> {
    let mut found = Vec::new();
    for path in
        current_files(folder)?.into_iter().chain(entries(&folder.join(ISSUED_FOLDER))?).filter(|path| is_pem(path))
    {
        match key_file::read_public(&path) {
            Ok(pem) => found.extend(CertificateInfo::from_pem(&pem).map(|certificate| (path, certificate))),
            Err(KeyFileError::TooLarge { .. } | KeyFileError::NotAFile { .. }) => {}
            Err(error) => return Err(Failure::error(error)),
        }
    }
    Ok(found)
}

/// The PEM files in the folder itself and in the people's folders.
pub(super) fn current_files(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut files = entries(folder)?;
    for person in entries(&folder.join(PEOPLE_FOLDER))? {
        files.extend(entries(&person)?);
    }
    files.retain(|path| is_pem(path));
    Ok(files)
}

/// The certificate files of the current authority and the former ones, with their contents.
pub(super) fn authorities(folder: &Path) -> Result<Vec<(PathBuf, String)>, Failure> {
    let is_former = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("ca-former") && name.ends_with(".pem")
    };
    let paths =
        std::iter::once(folder.join(AUTHORITY_CERTIFICATE_FILE)).chain(entries(folder)?.into_iter().filter(is_former));
    let read = |path: PathBuf| {
        let pem = key_file::read_public(&path).map_err(Failure::error)?;
        Ok((path, String::from_utf8_lossy(&pem).into_owned()))
    };
    paths.map(read).collect()
}

pub(super) fn is_pem(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "pem")
}
