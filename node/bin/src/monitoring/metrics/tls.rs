//! TLS of the metrics port: only callers with a client certificate of `metrics.tls.client_ca` are answered.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_identity::key_file::{KeyFileError, read_private, read_public};
use comity_identity::tls::crypto_provider;
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::{RootCertStore, ServerConfig};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};

use crate::config::{Config, MetricsTls};

#[derive(Debug, thiserror::Error)]
pub enum MetricsTlsError {
    #[error("metrics.tls: {0}")]
    File(#[from] KeyFileError),
    #[error("metrics.tls: {}: expected a PEM file with {expected}", path.display())]
    Pem { path: PathBuf, expected: &'static str },
    #[error("metrics.tls: certificate and key cannot be used together: {0}")]
    Pair(#[from] rustls::Error),
    #[error("metrics.tls: the node stopped while the files were read")]
    Interrupted,
}

/// Reads the files. `None` without `[metrics.tls]`.
pub(crate) fn of_config(config: &Config) -> Result<Option<Arc<ServerConfig>>, MetricsTlsError> {
    config.metrics.as_ref().and_then(|metrics| metrics.tls.as_ref()).map(load).transpose()
}

pub(super) fn load(files: &MetricsTls) -> Result<Arc<ServerConfig>, MetricsTlsError> {
    let no_authority =
        || MetricsTlsError::Pem { path: files.client_ca.clone(), expected: "an authority's certificate" };
    let mut roots = RootCertStore::empty();
    for root in certificates(&files.client_ca)? {
        roots.add(root).map_err(|_| no_authority())?;
    }
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), crypto_provider());
    let key = PrivateKeyDer::from_pem_slice(&read_private(&files.key)?)
        .map_err(|_| MetricsTlsError::Pem { path: files.key.clone(), expected: "a private key" })?;
    let mut config = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_client_cert_verifier(verifier.build().map_err(|_| no_authority())?)
        .with_single_cert(certificates(&files.certificate)?, key)?;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, MetricsTlsError> {
    let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&read_public(path)?).collect();
    let invalid = || MetricsTlsError::Pem { path: path.to_owned(), expected: "a certificate" };
    all.ok().filter(|all| !all.is_empty()).ok_or_else(invalid)
}
