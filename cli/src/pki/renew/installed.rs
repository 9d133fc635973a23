//! Finds the certificates of the node on this machine, from its configuration.

use std::path::Path;

use comity_core::{MemberId, Role};
use comity_identity::key_file::{ExistingFile, KeyFileError};
use comity_identity::pki::CertificateInfo;
use serde::Deserialize;

use super::place::Place;
use crate::failure::Failure;
use crate::session::Session;

const DEFAULT_CONFIG: &str = "/etc/comity/node.toml";

/// The settings that matter here. The node checks the others.
#[derive(Deserialize)]
struct Config {
    member: MemberId,
    tls: Files,
    operator: Option<Operator>,
    console: Option<Files>,
}

#[derive(Deserialize)]
struct Operator {
    dns: Option<Files>,
}

#[derive(Deserialize)]
struct Files {
    certificate: String,
    key: String,
}

/// Nothing if no configuration is named, and this machine has no node of the member.
pub(super) fn places(
    session: &mut Session<'_>,
    named: Option<&Path>,
    member: MemberId,
) -> Result<Vec<Result<Place, Failure>>, Failure> {
    let path = named.unwrap_or(Path::new(DEFAULT_CONFIG));
    let (file, config) = match read(path) {
        Ok(read) => read,
        Err(failure) if named.is_some() => return Err(failure),
        Err(failure) => {
            if !matches!(ExistingFile::open(path), Err(KeyFileError::Missing { .. })) {
                session
                    .output
                    .note(&format!("warning: the node on this machine is not renewed, which needs root: {failure}"));
            }
            return Ok(Vec::new());
        }
    };
    if config.member != member {
        let message = format!("{}: the node of {}, not of {member}", path.display(), config.member);
        return if named.is_some() { Err(Failure::usage(message)) } else { Ok(Vec::new()) };
    }
    let console = config.console.filter(|files| !is_of_other_authority(&file, files));
    let files = std::iter::once(config.tls).chain(config.operator.and_then(|operator| operator.dns)).chain(console);
    Ok(files.map(|files| place(&file, &files)).collect())
}

/// The console's certificate can come from any authority that browsers trust. It then has no SPIFFE id, and is renewed there.
fn is_of_other_authority(config: &ExistingFile, files: &Files) -> bool {
    let path = config.path().parent().unwrap_or(Path::new("")).join(&files.certificate);
    // The tools of such authorities often keep it behind a symbolic link, which is not followed here.
    let pem = ExistingFile::open(&path).ok().and_then(|file| file.read().ok());
    pem.and_then(|pem| CertificateInfo::from_pem(&pem)).is_none()
}

fn read(path: &Path) -> Result<(ExistingFile, Config), Failure> {
    let file = ExistingFile::open(path).map_err(Failure::error)?;
    let config = toml::from_slice(&file.read().map_err(Failure::error)?).map_err(|e| {
        Failure::error(format!("{}: not a node's configuration: {}", path.display(), e.message()))
            .next("comity-node config check")
    })?;
    Ok((file, config))
}

/// INVARIANT: the node's user can change these files, so they never get a person's certificate or key.
fn place(config: &ExistingFile, files: &Files) -> Result<Place, Failure> {
    let folder = config.path().parent().unwrap_or(Path::new(""));
    let place = Place::open(&folder.join(&files.certificate), &folder.join(&files.key))?;
    if place.certificate.id.role() != Role::Node {
        let (path, id) = (place.file.path().display(), &place.certificate.id);
        return Err(Failure::error(format!("{path}: the certificate of {id}; expected the node's own")));
    }
    if let Some(file) = std::iter::once(&place.file).chain(&place.key).find(|file| !config.may_name(file)) {
        let (path, config) = (file.path().display(), config.path().display());
        return Err(Failure::error(format!(
            "{path}: has another owner than {config}, which names it; make root the owner of that file"
        )));
    }
    Ok(Place { is_installed: true, ..place })
}
