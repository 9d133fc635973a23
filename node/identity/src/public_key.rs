//! Which public keys TLS between nodes can use.

use rustls_pki_types::SubjectPublicKeyInfoDer;
use webpki::RawPublicKeyEntity;
use x509_parser::asn1_rs::FromDer as _;
use x509_parser::public_key::PublicKey;
use x509_parser::x509::SubjectPublicKeyInfo;

use crate::provider::crypto_provider;

/// The first byte of a point with both coordinates (SEC 1, section 2.3.3).
const UNCOMPRESSED: u8 = 4;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "its key is {found}, which nodes do not accept: expected ECDSA on P-256, P-384 or P-521, Ed25519, or RSA of 2048 to 8192 bits"
)]
pub struct UnusableKey {
    found: String,
}

/// Checks a SubjectPublicKeyInfo in DER.
///
/// # Errors
/// Nodes cannot verify its signatures, or it is too weak.
pub fn ensure_usable(der: &[u8]) -> Result<(), UnusableKey> {
    let refused = |found: &str| Err(UnusableKey { found: found.chars().take(80).collect() });
    let Ok((_, key)) = SubjectPublicKeyInfo::from_der(der) else { return refused("damaged") };
    let curve = key.algorithm.parameters.as_ref().and_then(|it| it.as_oid().ok()).map(|oid| oid.to_id_string());
    match (key.algorithm.algorithm.to_id_string().as_str(), key.parsed()) {
        // Ed25519, and ML-DSA.
        ("1.3.101.112" | "2.16.840.1.101.3.4.3.17" | "2.16.840.1.101.3.4.3.18" | "2.16.840.1.101.3.4.3.19", _) => {
            Ok(())
        }
        ("1.2.840.113549.1.1.10", _) => refused("an RSA key that is restricted to PSS"),
        ("1.3.101.113", _) => refused("of the algorithm Ed448"),
        (_, Ok(PublicKey::DSA(_))) => refused("of the algorithm DSA"),
        (_, Ok(PublicKey::RSA(rsa))) => match x509_parser::num_bigint::BigUint::from_bytes_be(rsa.modulus).bits() {
            2048..=8192 => Ok(()),
            bits => refused(&format!("RSA of {bits} bits")),
        },
        (_, Ok(PublicKey::EC(point))) => match curve.as_deref() {
            _ if point.data().first() != Some(&UNCOMPRESSED) => refused("a compressed point on a curve"),
            Some("1.2.840.10045.3.1.7" | "1.3.132.0.34" | "1.3.132.0.35") => Ok(()),
            Some(curve) if curve.starts_with("1.3.36.3.3.2.8.") => refused("on a Brainpool curve"),
            Some(curve) => refused(&format!("on the curve {curve}")),
            None => refused("on a curve that it does not name"),
        },
        (algorithm, _) => refused(&format!("of the algorithm {algorithm}")),
    }
}

/// Whether a SubjectPublicKeyInfo in DER has signed a message, with any algorithm that TLS accepts for its kind.
pub(crate) fn has_signed(key: &[u8], message: &[u8], signature: &[u8]) -> bool {
    let key = SubjectPublicKeyInfoDer::from(key);
    let Ok(key) = RawPublicKeyEntity::try_from(&key) else { return false };
    let algorithms = crypto_provider().signature_verification_algorithms.all;
    algorithms.iter().any(|algorithm| key.verify_signature(*algorithm, message, signature).is_ok())
}
