//! The errors of an authority and of certificate requests.

use std::path::PathBuf;

use comity_core::Timestamp;

use crate::key_file::KeyFileError;

/// The most DNS names of one certificate.
pub const MAX_DNS_NAMES: usize = 16;

/// Why a certificate was not made, or an authority not read.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PkiError {
    #[error(transparent)]
    File(#[from] KeyFileError),
    #[error("{0}; choose another name")]
    Name(#[from] comity_core::members::spiffe::InvalidSpiffeId),
    #[error("expected 1 to {max} DNS names", max = MAX_DNS_NAMES)]
    DnsNames,
    #[error("validity: expected at least one second, ending before the year 9999")]
    Validity,
    #[error(
        "the certificate would outlive its authority, which expires at {authority_ends}: choose fewer days, or create a new authority"
    )]
    OutlivesAuthority { authority_ends: Timestamp },
    #[error("{}: not a member's authority: expected a CA certificate that names its member and trust domain", path.display())]
    NotAnAuthority { path: PathBuf },
    #[error("{}: not the private key of the ca.pem beside it; restore the two files together", path.display())]
    Key { path: PathBuf },
    #[error("not a certificate request: expected PKCS#10 in PEM, `BEGIN CERTIFICATE REQUEST`")]
    NotARequest,
    #[error(
        "the request is not signed by its own key, or with an unknown algorithm: ask for one that is signed with SHA-256, SHA-384 or SHA-512"
    )]
    RequestSignature,
    #[error("the key cannot be used: expected ECDSA, Ed25519 or RSA from 2048 bits, in PEM and not encrypted")]
    UnusableKey,
    #[error(transparent)]
    KindOfKey(#[from] crate::public_key::UnusableKey),
    #[error("the system gave no random bytes: {0}; check the kernel's random source")]
    Random(#[from] getrandom::Error),
    #[error("the certificate could not be made: {0}; this is a bug, please report it")]
    Generate(#[from] rcgen::Error),
}
