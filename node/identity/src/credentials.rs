//! A certificate chain with its private key, which this side shows to others.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_core::{MemberId, SpiffeId, Timestamp};
use rustls::InconsistentKeys;
use rustls::sign::CertifiedKey;
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};

use crate::anchors::SharedTrust;
use crate::certificate::Leaf;
use crate::chain::{Chain, ChainError};
use crate::key_file::{self, KeyFileError};
use crate::provider::crypto_provider;
use crate::refusal::RefusedCertificate;

/// Why a certificate and its key cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CredentialsError {
    #[error(transparent)]
    File(#[from] KeyFileError),
    #[error("{}: no certificate in it; expected PEM, `BEGIN CERTIFICATE`, the leaf first", path.display())]
    NoCertificate { path: PathBuf },
    #[error("{}: more than {max} certificates; expected the leaf and its intermediates", path.display(), max = Credentials::MAX_CHAIN)]
    LongChain { path: PathBuf },
    #[error("{}: no usable private key in it; expected PEM, PKCS#8, SEC 1 or PKCS#1 (ECDSA, Ed25519 or RSA), not encrypted", path.display())]
    NoKey { path: PathBuf },
    #[error("{}: {source}", path.display())]
    Leaf { path: PathBuf, source: RefusedCertificate },
    #[error("{}: is not the key of the certificate in {}; use the certificate and key that were issued together", key.display(), chain.display())]
    KeyMismatch { chain: PathBuf, key: PathBuf },
}

/// A certificate chain with its key. Cheap to clone. The key is never printed.
#[derive(Clone)]
pub struct Credentials {
    key: Arc<CertifiedKey>,
    leaf: Arc<Leaf>,
}

impl Credentials {
    /// The most certificates in a chain.
    pub const MAX_CHAIN: usize = 8;

    /// Reads a chain, leaf first, and its key from PEM files. The certificate may have expired: check [`Self::not_after`].
    ///
    /// # Errors
    /// The file, what is wrong, and what to do.
    pub fn load(chain: &Path, key: &Path) -> Result<Self, CredentialsError> {
        let (key, leaf) = load_pair(chain, key, Leaf::from_der)?;
        Ok(Self { key, leaf: Arc::new(leaf) })
    }

    /// The same from memory.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn from_pem(chain_pem: &[u8], key_pem: &[u8]) -> Result<Self, CredentialsError> {
        let (key, leaf) = read_pair(chain_pem, Path::new("certificate"), key_pem, Path::new("key"), Leaf::from_der)?;
        Ok(Self { key, leaf: Arc::new(leaf) })
    }

    pub fn id(&self) -> &SpiffeId {
        &self.leaf.id
    }

    /// The end of the certificate's validity.
    pub fn not_after(&self) -> Timestamp {
        self.leaf.not_after
    }

    /// The beginning of the certificate's validity.
    pub fn not_before(&self) -> Timestamp {
        self.leaf.not_before
    }

    pub fn certificate_sha256(&self) -> [u8; 32] {
        self.leaf.sha256
    }

    /// When the certificate expires, or an intermediate that it needs if that is earlier.
    pub fn valid_until(&self, trust: &SharedTrust) -> Timestamp {
        self.chain().valid_until(trust)
    }

    /// Checks that others who trust the member's roots accept this chain as that of its node, for both sides of a connection, at a time.
    ///
    /// # Errors
    /// What its administrator must change. If it is not valid yet, nothing else is wrong.
    pub fn verify(&self, trust: &SharedTrust, member: MemberId, now: Timestamp) -> Result<(), ChainError> {
        self.chain().verify(trust, member, now)
    }

    /// Whether both certificates name the same key of the same authority, and come with the same intermediates.
    pub fn shares_authority_with(&self, other: &Self) -> bool {
        self.chain().shares_authority_with(&other.key)
    }

    /// Whether the certificate and all intermediates are the same.
    pub fn is_same_chain(&self, other: &Self) -> bool {
        self.key.cert == other.key.cert
    }

    fn chain(&self) -> Chain<'_> {
        Chain { key: &self.key, leaf: &self.leaf, is_for_clients: true }
    }

    pub(crate) fn certified_key(&self) -> Arc<CertifiedKey> {
        Arc::clone(&self.key)
    }
}

/// Reads a chain and its key from PEM files. `read_leaf` checks the first certificate.
pub(crate) fn load_pair<L>(
    chain: &Path,
    key: &Path,
    read_leaf: impl FnOnce(&[u8]) -> Result<L, RefusedCertificate>,
) -> Result<(Arc<CertifiedKey>, L), CredentialsError> {
    let chain_pem = key_file::read_public(chain)?;
    let key_pem = key_file::read_private(key)?;
    read_pair(&chain_pem, chain, &key_pem, key, read_leaf)
}

fn read_pair<L>(
    chain_pem: &[u8],
    chain: &Path,
    key_pem: &[u8],
    key: &Path,
    read_leaf: impl FnOnce(&[u8]) -> Result<L, RefusedCertificate>,
) -> Result<(Arc<CertifiedKey>, L), CredentialsError> {
    let path = chain.to_owned();
    let certificates: Vec<_> = CertificateDer::pem_slice_iter(chain_pem)
        .take(Credentials::MAX_CHAIN + 1)
        .collect::<Result<_, _>>()
        .map_err(|_| CredentialsError::NoCertificate { path: path.clone() })?;
    if certificates.len() > Credentials::MAX_CHAIN {
        return Err(CredentialsError::LongChain { path });
    }
    let Some(first) = certificates.first() else { return Err(CredentialsError::NoCertificate { path }) };
    let leaf = read_leaf(first).map_err(|source| CredentialsError::Leaf { path, source })?;

    let no_key = || CredentialsError::NoKey { path: key.to_owned() };
    let key_der = PrivateKeyDer::from_pem_slice(key_pem).map_err(|_| no_key())?;
    let certified = CertifiedKey::from_der(certificates, key_der, &crypto_provider()).map_err(|error| match error {
        rustls::Error::InconsistentKeys(InconsistentKeys::KeyMismatch) => {
            CredentialsError::KeyMismatch { chain: chain.to_owned(), key: key.to_owned() }
        }
        _ => no_key(),
    })?;
    Ok((Arc::new(certified), leaf))
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials")
            .field("id", self.id())
            .field("not_after", &self.not_after())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use comity_core::Role;

    use super::*;
    use crate::anchors::TrustStore;
    use crate::fixtures::{authority, now};
    use crate::pki::{Authority, days};

    #[test]
    fn issued_credentials_can_be_loaded() {
        let dir = tempfile::tempdir().unwrap();
        let fr = authority("FR", "fr.comity.example");
        let issued = fr.issue(Role::Node, "paris-1", now(), days(30)).unwrap();
        let paths = issued.save(dir.path(), false).unwrap();
        let credentials = Credentials::load(&paths.chain, &paths.key).unwrap();
        assert_eq!(credentials.id().to_string(), "spiffe://fr.comity.example/node/paris-1");
        assert_eq!(credentials.not_after().as_seconds(), now().as_seconds() + 30 * 86_400);
        assert!(!format!("{credentials:?}").to_lowercase().contains("key"), "{credentials:?}");
    }

    #[test]
    fn each_error_names_its_file() {
        let dir = tempfile::tempdir().unwrap();
        let fr = authority("FR", "fr.comity.example");
        let one = fr.issue(Role::Node, "paris-1", now(), days(30)).unwrap().save(dir.path(), false).unwrap();
        let two = fr.issue(Role::Node, "paris-2", now(), days(30)).unwrap().save(dir.path(), false).unwrap();
        let refused = |chain: &Path, key: &Path| Credentials::load(chain, key).unwrap_err();

        let error = refused(&one.chain, &two.key);
        assert!(matches!(error, CredentialsError::KeyMismatch { .. }), "{error}");
        assert!(error.to_string().contains("node-paris-2.key") && error.to_string().contains("node-paris-1.pem"));

        let none = dir.path().join("none.pem");
        assert!(refused(&none, &one.key).to_string().contains("none.pem: no such file"));
        assert!(matches!(refused(&one.key, &one.key), CredentialsError::NoCertificate { .. }));
        let public_as_key = dir.path().join("public.key");
        key_file::write_private(&public_as_key, &fs::read(&one.chain).unwrap(), false).unwrap();
        assert!(matches!(refused(&one.chain, &public_as_key), CredentialsError::NoKey { .. }));

        let ca = dir.path().join("ca.pem");
        fs::write(&ca, fr.certificate_pem()).unwrap();
        let error = refused(&ca, &one.key);
        assert!(matches!(error, CredentialsError::Leaf { source: RefusedCertificate::IsCa, .. }), "{error}");

        fs::set_permissions(&one.key, fs::Permissions::from_mode(0o644)).unwrap();
        let error = refused(&one.chain, &one.key);
        assert!(matches!(error, CredentialsError::File(KeyFileError::Exposed { .. })), "{error}");
    }

    #[test]
    fn a_node_finds_certificates_that_others_would_refuse() {
        let (fr, de) = (authority("FR", "fr.comity.example"), authority("DE", "de.comity.example"));
        let trust = SharedTrust::new(TrustStore::new(&[fr.anchors(), de.anchors()]).unwrap());
        let read = |issued: crate::pki::IssuedCertificate| {
            Credentials::from_pem(issued.chain_pem.as_bytes(), issued.key_pem.as_bytes()).unwrap()
        };
        let of = |authority: &Authority, role| read(authority.issue(role, "paris-1", now(), days(7)).unwrap());
        let verify = |credentials: &Credentials| credentials.verify(&trust, fr.member(), now());
        let own = of(&fr, Role::Node);
        assert_eq!(verify(&own), Ok(()));
        let (of_partner, of_person) = (verify(&of(&de, Role::Node)), verify(&of(&fr, Role::Operator)));
        assert!(matches!(of_partner, Err(ChainError::Refused(RefusedCertificate::WrongMember { .. }))));
        assert!(matches!(of_person, Err(ChainError::Refused(RefusedCertificate::WrongRole { .. }))));
        let double = of(&authority("FR", "fr.comity.example"), Role::Node);
        assert!(matches!(verify(&double), Err(ChainError::UnknownIssuer { .. })));
        assert!(own.shares_authority_with(&of(&fr, Role::Node)) && !own.shares_authority_with(&double));
        let later = Timestamp::from_micros(now().as_micros() + 8 * 86_400_000_000).unwrap();
        let expired = RefusedCertificate::Expired { not_after: own.not_after() };
        assert_eq!(own.verify(&trust, fr.member(), later), Err(ChainError::Refused(expired)));
    }
}
