//! Packs a person's certificate and key as a PKCS#12 file, which browsers and Windows import.

use std::path::{Path, PathBuf};

use comity_core::{Role, SpiffeId, sha256};
use comity_identity::pki::{self, IssuedCertificate};
use comity_offline::failure::Failure;
use p12_keystore::{Certificate, KeyStore, KeyStoreEntry, PrivateKey, PrivateKeyChain};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};

use super::certificates::record_issued;
use super::folder::{BROWSER_FOLDER, remove};

/// Rounds of PBKDF2, for the key and for the MAC, either of which lets somebody test a password. Windows refuses a file whose rounds
/// add up to more than 600,000.
const ITERATIONS: u32 = 100_000;

/// Longer than a person's other certificates, because each new one is imported by hand.
pub(crate) const VALID_DAYS: u32 = 90;
/// 32 characters that are not mistaken for each other on the telephone or on paper.
const PASSWORD_ALPHABET: &[u8; 32] = b"23456789abcdefghijkmnpqrstuvwxyz";

/// The path of a person's certificate in the member's folder. The `.p12` file is beside it.
pub(crate) fn certificate_path(folder: &Path, role: Role, name: &str) -> PathBuf {
    folder.join(BROWSER_FOLDER).join(format!("{role}-{name}.pem"))
}

/// Writes the `.p12` file and its certificate. Without a password, a random one is written beside them.
pub(crate) fn save(folder: &Path, issued: &IssuedCertificate, password: Option<&str>) -> Result<(), Failure> {
    let path = certificate_path(folder, issued.id.role(), issued.id.name());
    let random = random_password()?;
    let key_pem = issued.key_pem.as_bytes();
    let packed = pack(&issued.id, issued.chain_pem.as_bytes(), key_pem, password.unwrap_or(&random))?;
    record_issued(folder, &issued.chain_pem)?;
    pki::write_private(&path.with_extension("p12"), &packed, true).map_err(Failure::error)?;
    let password_file = path.with_extension("password");
    match password {
        Some(_) => remove(&password_file)?,
        None => pki::write_private(&password_file, format!("{random}\n").as_bytes(), true).map_err(Failure::error)?,
    }
    // Last, because a repeated setup takes it as the sign that the other files exist.
    pki::write_public(&path, issued.chain_pem.as_bytes(), true).map_err(Failure::error)
}

/// 100 bits, in five groups of four characters.
fn random_password() -> Result<String, Failure> {
    let mut bytes = [0_u8; 20];
    getrandom::fill(&mut bytes).map_err(|error| Failure::error(format!("no random password can be made: {error}")))?;
    let character = |byte: &u8| PASSWORD_ALPHABET.get(usize::from(byte % 32)).copied().map(char::from);
    let groups: Vec<String> = bytes.chunks(4).map(|group| group.iter().filter_map(character).collect()).collect();
    Ok(groups.join("-"))
}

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
    use comity_identity::Authority;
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
