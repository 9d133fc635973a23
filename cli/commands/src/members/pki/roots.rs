//! Reads the root certificates of a ministry's own PKI.

use std::path::{Path, PathBuf};

use comity_core::members::genesis::RosterMember;
use comity_identity::{key_file, public_key};
use comity_offline::failure::Failure;
use comity_system::now;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::prelude::{FromDer as _, GeneralName, X509Certificate};

pub(super) const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
pub(super) const END: &str = "-----END CERTIFICATE-----";

/// Each certificate in the files, in PEM. Nothing else is taken from them: the roots are published, and a file may
/// also have a private key.
pub(crate) fn read_roots(files: &[PathBuf]) -> Result<Vec<String>, Failure> {
    let mut roots = Vec::new();
    for file in files {
        let bytes = key_file::read_public(file).map_err(Failure::error)?;
        let text = String::from_utf8_lossy(&bytes);
        let bodies: Vec<_> = text.split(BEGIN).skip(1).map(|rest| rest.split_once(END)).collect();
        if bodies.is_empty() {
            return Err(Failure::error(format!(
                "{}: no certificate in it; expected PEM, BEGIN CERTIFICATE",
                file.display()
            ))
            .next("if it is DER:  openssl x509 -inform der -in FILE -out root.pem"));
        }
        for body in bodies {
            let lines: Vec<_> = body.map_or("", |(body, _)| body).split_whitespace().collect();
            let pem = format!("{BEGIN}\n{}\n{END}\n", lines.join("\n"));
            check(file, &pem)?;
            if !roots.contains(&pem) {
                roots.push(pem);
            }
        }
    }
    if roots.len() > RosterMember::MAX_ROOTS {
        let message = format!("{} roots; a member has at most {}", roots.len(), RosterMember::MAX_ROOTS);
        return Err(
            Failure::usage(message).next("repeat this with only the authority that issues comity's certificates")
        );
    }
    Ok(roots)
}

fn check(file: &Path, pem: &str) -> Result<(), Failure> {
    let refused = |problem: &str| {
        Failure::error(format!("{}: {problem}; nothing was written", file.display()))
            .next("ask your PKI for the certificate of the authority that issues comity's certificates, in PEM")
    };
    let damaged = || refused("a certificate in it is truncated or damaged");
    let der = CertificateDer::from_pem_slice(pem.as_bytes()).map_err(|_| damaged())?;
    let (_, certificate) = X509Certificate::from_der(&der).map_err(|_| damaged())?;
    let (subject, not_after) = (certificate.subject(), certificate.validity().not_after);
    if !certificate.is_ca() {
        return Err(refused(&format!("`{subject}` is not an authority (CA:TRUE)")));
    }
    if not_after.timestamp() < now().as_seconds() {
        return Err(refused(&format!("`{subject}` expired on {not_after}")));
    }
    if let Some(problem) = why_unusable(&certificate) {
        return Err(refused(&problem));
    }
    if pem.len() > RosterMember::ROOT_MAX_BYTES {
        return Err(refused(&format!("`{subject}` is larger than {} bytes", RosterMember::ROOT_MAX_BYTES)));
    }
    Ok(())
}

/// Reads a member.json, whose root another tool or an older version may have accepted.
pub(crate) fn read_usable_row(file: &Path) -> Result<RosterMember, Failure> {
    let row = comity_system::roster_files::read_row(file)?;
    let mut roots = row.roots_pem.iter().filter_map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).ok());
    match roots.find_map(|der| why_unusable(&X509Certificate::from_der(&der).ok()?.1)) {
        None => Ok(row),
        Some(problem) => Err(Failure::error(format!("{}: {problem}", file.display()))
            .next(format!("ask {} for a file with another root", row.member))),
    }
}

/// Why nodes would refuse every certificate under a root.
fn why_unusable(root: &X509Certificate<'_>) -> Option<String> {
    if let Err(problem) = public_key::ensure_usable(root.public_key().raw) {
        return Some(format!("`{}`: {problem}", root.subject()));
    }
    let constraints = root.name_constraints().ok()??.value;
    let mut subtrees = constraints.permitted_subtrees.iter().chain(&constraints.excluded_subtrees).flatten();
    let is_refused = subtrees.any(|it| matches!(it.base, GeneralName::URI(_) | GeneralName::DirectoryName(_)));
    is_refused.then(|| {
        format!("`{}` has name constraints on URIs or directory names, which nodes do not accept", root.subject())
    })
}
