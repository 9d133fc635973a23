//! Packs a person's certificate and key as a PKCS#12 file, which browsers and Windows import.

use comity_core::{SpiffeId, sha256};
use p12_keystore::{Certificate, KeyStore, KeyStoreEntry, PrivateKey, PrivateKeyChain};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};

use crate::failure::Failure;

/// Rounds of PBKDF2, for the key and for the MAC, either of which lets somebody test a password. Windows refuses a file whose rounds
/// add up to more than 600,000.
const ITERATIONS: u32 = 100_000;

/// The file, encrypted with AES-256. It leaves out the authority, which Windows would offer to trust for every website.
pub(super) fn pack(id: &SpiffeId, chain_pem: &[u8], key_pem: &[u8], password: &str) -> Result<Vec<u8>, Failure> {
    let failed = |error: &dyn std::fmt::Display| {
        Failure::error(format!("the .p12 file cannot be made: {error}; nothing was written"))
            .next("repeat this with a password of Latin letters, digits and spaces")
    };
    let ders: Vec<_> = CertificateDer::pem_slice_iter(chain_pem).collect::<Result<_, _>>().map_err(|e| failed(&e))?;
    let certificates = ders.iter().map(|der| Certificate::from_der(der)).collect::<Result<Vec<_>, _>>();
    let mut certificates = certificates.map_err(|e| failed(&e))?;
    certificates.retain(|certificate| certificate.subject() != certificate.issuer());
    let key = PrivatePkcs8KeyDer::from_pem_slice(key_pem).map_err(|_| {
        Failure::error("the key is not in PKCS#8, which begins with BEGIN PRIVATE KEY; nothing was written")
            .next("openssl pkcs8 -topk8 -nocrypt -in KEY -out NEW")
    })?;
    let chain = PrivateKeyChain::new(
        ders.first().map(|leaf| sha256(leaf).to_vec()).unwrap_or_default(),
        PrivateKey::from_der(key.secret_pkcs8_der()).map_err(|e| failed(&e))?,
        certificates,
    );
    let mut store = KeyStore::new();
    let label = format!("comity {} {}", id.role(), id.name());
    store.add_entry(&label, KeyStoreEntry::PrivateKeyChain(chain));
    store.writer(password).encryption_iterations(ITERATIONS).mac_iterations(ITERATIONS).write().map_err(|e| failed(&e))
}

#[cfg(test)]
mod tests {
    use comity_core::Role;
    use comity_identity::{Authority, pki};
    use p12_keystore::Pkcs12ImportPolicy;

    use super::*;

    #[test]
    fn only_its_password_opens_the_file() {
        let authority =
            Authority::create("FR".parse().unwrap(), &"fr.example".parse().unwrap(), comity_system::now(), 10).unwrap();
        let issued = authority.issue(Role::Operator, "desk-7", comity_system::now(), pki::days(1)).unwrap();
        let file =
            pack(&issued.id, issued.chain_pem.as_bytes(), issued.key_pem.as_bytes(), "five random words here").unwrap();
        assert!(KeyStore::from_pkcs12(&file, "another password", Pkcs12ImportPolicy::Raw).is_err());
        let store = KeyStore::from_pkcs12(&file, "five random words here", Pkcs12ImportPolicy::Relaxed).unwrap();
        let (label, chain) = store.private_key_chain().unwrap();
        assert_eq!((label, chain.certs().len()), ("comity operator desk-7", 1));
    }
}
