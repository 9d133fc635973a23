//! Finds the certificates of the node on this machine, from its configuration.

use std::path::Path;

use comity_core::Role;
use comity_identity::key_file::ExistingFile;
use comity_identity::pki::CertificateInfo;
use comity_offline::failure::Failure;

use super::place::RenewableCertificate;
use crate::members::pki::local_node::{Files, LocalNode};

pub(super) fn places(LocalNode { file, config }: &LocalNode) -> Vec<Result<RenewableCertificate, Failure>> {
    let console = config.console.as_ref().filter(|files| !is_of_other_authority(file, files));
    let files = std::iter::once(&config.tls).chain(&config.operator.dns).chain(console);
    files.map(|files| place(file, files)).collect()
}

/// The console's certificate can come from any authority that browsers trust. It then has no SPIFFE id, and is renewed there.
fn is_of_other_authority(config: &ExistingFile, files: &Files) -> bool {
    let path = config.path().parent().unwrap_or(Path::new("")).join(&files.certificate);
    // The tools of such authorities often keep it behind a symbolic link, which is not followed here.
    let pem = ExistingFile::open(&path).ok().and_then(|file| file.read().ok());
    pem.and_then(|pem| CertificateInfo::from_pem(&pem)).is_none()
}

/// INVARIANT: the node's user can change these files, so they never get a person's certificate or key.
fn place(config: &ExistingFile, files: &Files) -> Result<RenewableCertificate, Failure> {
    let folder = config.path().parent().unwrap_or(Path::new(""));
    let place = RenewableCertificate::open(&folder.join(&files.certificate), &folder.join(&files.key))?;
    if place.certificate.id.role() != Role::Node {
        let (path, id) = (place.file.path().display(), &place.certificate.id);
        return Err(Failure::error(format!("{path}: the certificate of {id}; expected the node's own")));
    }
    if let Some(file) = std::iter::once(&place.file).chain(&place.key).find(|file| !config.owner_may_replace(file)) {
        let (path, config) = (file.path().display(), config.path().display());
        return Err(Failure::error(format!(
            "{path}: has another owner than {config}, which names it; make root the owner of that file"
        )));
    }
    Ok(RenewableCertificate { is_installed: true, ..place })
}
