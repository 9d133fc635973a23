//! Packs a person's certificate and key as a PKCS#12 file, which browsers and Windows import.

use comity_core::sha256;
use comity_identity::Issued;
use p12_keystore::{Certificate, KeyStore, KeyStoreEntry, PrivateKey, PrivateKeyChain};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};

use crate::failure::Failure;

/// Rounds of PBKDF2, for the key and for the MAC, either of which lets somebody test a password. Windows refuses a file whose rounds
/// add up to more than 600,000.
const ITERATIONS: u32 = 100_000;

/// The file, encrypted with AES-256. It leaves out the authority, which Windows would offer to trust for every website.
pub(super) fn pack(issued: &Issued, password: &str) -> Result<Vec<u8>, Failure> {
    let failed = |error: &dyn std::fmt::Display| {
        Failure::error(format!("the .p12 file cannot be made: {error}; nothing was written"))
            .next("repeat this with a password of Latin letters, digits and spaces")
    };
    let certificate = CertificateDer::from_pem_slice(issued.chain_pem.as_bytes()).map_err(|e| failed(&e))?;
    let key = PrivatePkcs8KeyDer::from_pem_slice(issued.key_pem.as_bytes()).map_err(|e| failed(&e))?;
    let chain = PrivateKeyChain::new(
        sha256(&certificate).to_vec(),
        PrivateKey::from_der(key.secret_pkcs8_der()).map_err(|e| failed(&e))?,
        [Certificate::from_der(&certificate).map_err(|e| failed(&e))?],
    );
    let mut store = KeyStore::new();
    let label = format!("comity {} {}", issued.id.role(), issued.id.name());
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
        let file = pack(&issued, "five random words here").unwrap();
        assert!(KeyStore::from_pkcs12(&file, "another password", Pkcs12ImportPolicy::Raw).is_err());
        let store = KeyStore::from_pkcs12(&file, "five random words here", Pkcs12ImportPolicy::Relaxed).unwrap();
        let (label, chain) = store.private_key_chain().unwrap();
        assert_eq!((label, chain.certs().len()), ("comity operator desk-7", 1));
    }
}
