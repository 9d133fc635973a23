//! One run of the renewal command.
//!
//! INVARIANT: the files are replaced only by a chain for this node that partners accept now.

use std::path::PathBuf;
use std::time::Duration;

use comity_core::{MemberId, SpiffeId, Timestamp};
use comity_identity::key_file::{FILE_MAX_BYTES, KeyFileError};
use comity_identity::pki::Request;
use comity_identity::{ChainError, Credentials, CredentialsError, PkiError, RefusedCertificate, SharedTrust};
use comity_system::now;

use crate::config::{Renewal, Tls};
use crate::host::program::{self, Call, ProgramError};
use crate::keys::certificate_files::ReplacementLock;

/// How long to wait for a certificate that is not valid yet, because the PKI's clock is ahead.
const WAIT_MAX_S: i64 = 300;

#[derive(Debug, thiserror::Error)]
pub(crate) enum RenewalError {
    #[error("{0}. The node's user must be able to write in the folders of tls.certificate and tls.key")]
    Files(#[from] KeyFileError),
    #[error("{}: another process is renewing it: wait until that has finished", .0.display())]
    Busy(PathBuf),
    #[error(transparent)]
    Request(#[from] PkiError),
    #[error("{}", with_error_output(.0))]
    Program(ProgramError),
    #[error(
        "the command printed no certificate: expected PEM on its standard output, the node's certificate and then its intermediates"
    )]
    NoCertificate,
    #[error(
        "the command printed a certificate for another key: expected the key of the request, or the node's present key"
    )]
    OtherKey,
    #[error("the command printed an unusable {0}")]
    Unusable(CredentialsError),
    #[error(
        "the command printed the certificate of {found}, and this node is {expected}: have the PKI issue it for that URI"
    )]
    OtherNode { found: Box<SpiffeId>, expected: Box<SpiffeId> },
    #[error("partners would refuse the certificate that the command printed: {0}")]
    Refused(#[from] ChainError),
    #[error("the command printed an old certificate, which expires at {0}: have it request a new one")]
    Old(Timestamp),
    #[error("the node is stopping")]
    Stopping,
}

fn with_error_output(error: &ProgramError) -> String {
    match error.error_output() {
        "" => format!("{error}{}", error.hint()),
        output => format!("{error}: {output}{}", error.hint()),
    }
}

/// Fetches and installs certificates.
#[derive(Debug)]
pub(super) struct Fetcher {
    settings: Renewal,
    files: Tls,
    member: MemberId,
    trust: SharedTrust,
    /// It is repeated after a failure, because somebody at the PKI may have to approve it first.
    request: Option<Request>,
}

impl Fetcher {
    pub(super) fn new(settings: Renewal, files: Tls, member: MemberId, trust: SharedTrust) -> Self {
        Self { settings, files, member, trust, request: None }
    }

    pub(super) fn trust(&self) -> &SharedTrust {
        &self.trust
    }

    pub(super) fn forget_request(&mut self) {
        self.request = None;
    }

    /// Replaces the files of `old`, and returns their new contents.
    pub(super) async fn renew(&mut self, old: &Credentials) -> Result<Credentials, RenewalError> {
        let files = self.files.clone();
        let (replacement, present_key) = blocking(move || {
            let replacement = ReplacementLock::begin(&files)?.ok_or(RenewalError::Busy(files.certificate))?;
            let present_key = replacement.present_key()?;
            Ok((replacement, present_key))
        })
        .await?;
        let request = self.request.take().map_or_else(|| Request::new(self.member, old.id(), &[]), Ok)?;
        let (input, new_key) = (request.csr_pem.clone(), request.key_pem.clone());
        self.request = Some(request);
        let call = Call {
            program: self.settings.program(),
            arguments: self.settings.command.iter().skip(1).cloned().collect(),
            input,
        };
        let limit = Duration::from_secs(self.settings.time_limit_s);
        let output = Box::pin(program::output(call, limit, FILE_MAX_BYTES)).await.map_err(RenewalError::Program)?;
        let chain_pem = certificates_in(&output);
        let (new, key_pem) = with_its_key(&chain_pem, [new_key.as_bytes(), present_key.as_slice()])?;
        let key_pem = zeroize::Zeroizing::new(key_pem.to_vec());
        self.ensure_acceptable(&new, old).await?;
        blocking(move || Ok(replacement.replace(chain_pem.as_bytes(), &key_pem)?)).await?;
        self.request = None;
        Ok(new)
    }

    async fn ensure_acceptable(&self, new: &Credentials, old: &Credentials) -> Result<(), RenewalError> {
        if new.id() != old.id() {
            return Err(RenewalError::OtherNode {
                found: Box::new(new.id().clone()),
                expected: Box::new(old.id().clone()),
            });
        }
        let begun = now();
        match new.verify(&self.trust, self.member, begun) {
            Err(ChainError::Refused(RefusedCertificate::NotYetValid { not_before }))
                if not_before.as_seconds() - begun.as_seconds() <= WAIT_MAX_S =>
            {
                let wait_s = (not_before.as_seconds() - begun.as_seconds()).unsigned_abs() + 1;
                tokio::time::sleep(Duration::from_secs(wait_s)).await;
                new.verify(&self.trust, self.member, now())?;
            }
            verified => verified?,
        }
        // A shorter lifetime than before is the PKI's choice, unless that certificate would have to be renewed immediately.
        let until = new.valid_until(&self.trust);
        if until <= old.valid_until(&self.trust) && due_at(new, &self.trust) <= now() {
            return Err(RenewalError::Old(until));
        }
        Ok(())
    }
}

/// The middle of the chain's lifetime. With 30 days that is before the first warning.
pub(super) fn due_at(credentials: &Credentials, trust: &SharedTrust) -> Timestamp {
    let (begin, end) = (credentials.not_before(), credentials.valid_until(trust));
    Timestamp::from_micros(begin.as_micros().midpoint(end.as_micros())).unwrap_or(begin)
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, RenewalError> + Send + 'static,
) -> Result<T, RenewalError> {
    tokio::task::spawn_blocking(work).await.unwrap_or(Err(RenewalError::Stopping))
}

/// Only the certificates. Whatever else the command printed must not get into a public file.
fn certificates_in(output: &[u8]) -> String {
    let (mut certificates, mut is_inside) = (String::new(), false);
    for line in String::from_utf8_lossy(output).lines().map(str::trim) {
        is_inside |= line == "-----BEGIN CERTIFICATE-----";
        if is_inside {
            certificates.extend([line, "\n"]);
        }
        is_inside &= line != "-----END CERTIFICATE-----";
    }
    certificates
}

/// Some PKIs renew a certificate for the key that it has, and ignore the request.
fn with_its_key<'a>(chain_pem: &str, keys: [&'a [u8]; 2]) -> Result<(Credentials, &'a [u8]), RenewalError> {
    for key_pem in keys {
        match Credentials::from_pem(chain_pem.as_bytes(), key_pem) {
            Ok(credentials) => return Ok((credentials, key_pem)),
            Err(CredentialsError::KeyMismatch { .. }) => {}
            Err(CredentialsError::NoCertificate { .. }) => return Err(RenewalError::NoCertificate),
            Err(error) => return Err(RenewalError::Unusable(error)),
        }
    }
    Err(RenewalError::OtherKey)
}

#[cfg(test)]
#[path = "fetch_tests.rs"]
mod tests;
