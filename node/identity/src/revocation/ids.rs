//! How revocation lists name certificates, their issuers and themselves.

use std::fmt;
use std::str::FromStr;

use comity_core::{MemberId, sha256};
use rustls_pki_types::TrustAnchor;
use webpki::VerifiedPath;
use x509_parser::asn1_rs::{Any, FromDer as _};
use x509_parser::certificate::X509Certificate;
use x509_parser::num_bigint::BigUint;

/// RFC 5280 allows this many bytes for a serial number and for the number of a list.
const NUMBER_MAX_BYTES: usize = 20;

/// A certificate, as a revocation list names it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificateId {
    pub issuer: IssuerId,
    pub serial: Serial,
}

impl CertificateId {
    /// A chain as it is stored: `ISSUER/SERIAL` in hexadecimal for each certificate, with spaces between them.
    pub fn chain_to_text(chain: &[Self]) -> String {
        let ids = chain.iter().map(|id| format!("{}/{}", hex::encode(id.issuer.0), hex::encode(id.serial.as_bytes())));
        ids.collect::<Vec<_>>().join(" ")
    }

    /// `None` unless the text is one of [`Self::chain_to_text`].
    pub fn chain_from_text(text: &str) -> Option<Vec<Self>> {
        let read = |id: &str| {
            let (issuer, serial) = id.split_once('/')?;
            let issuer = IssuerId::from_bytes(&hex::decode(issuer).ok()?)?;
            Some(Self { issuer, serial: Serial::new(&hex::decode(serial).ok()?) })
        };
        text.split_whitespace().map(read).collect()
    }

    /// The leaf and the intermediates of a verified chain. `None` if an intermediate cannot be read.
    pub(crate) fn of_path(path: &VerifiedPath<'_>) -> Option<Vec<Self>> {
        let (mut ids, mut serial) = (Vec::new(), Serial::new(path.end_entity().serial()));
        for intermediate in path.intermediate_certificates() {
            ids.push(Self { issuer: IssuerId::of_certificate(&intermediate.der())?, serial });
            serial = Serial::new(intermediate.serial());
        }
        ids.push(Self { issuer: IssuerId::of_anchor(path.anchor()), serial });
        Some(ids)
    }
}

/// SHA-256 of an authority's name and public key. It stays the same if the authority's certificate is renewed with its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct IssuerId(pub [u8; 32]);

impl IssuerId {
    /// `None` if it is no certificate.
    pub fn of_certificate(der: &[u8]) -> Option<Self> {
        // webpki cannot read a certificate with unique identifiers, which RFC 5280 allows.
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let content = |der| Any::from_der(der).ok().map(|(_, sequence)| sequence.data);
        Some(Self::of(content(certificate.subject().as_raw())?, content(certificate.public_key().raw)?))
    }

    pub(crate) fn of_anchor(anchor: &TrustAnchor<'_>) -> Self {
        Self::of(&anchor.subject, &anchor.subject_public_key_info)
    }

    fn of(name: &[u8], key: &[u8]) -> Self {
        Self(sha256(&[sha256(name), sha256(key)].concat()))
    }

    /// `None` unless it has 32 bytes.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }
}

/// The first 16 hexadecimal digits.
impl fmt::Display for IssuerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().take(8).try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// Which of its signer's certificates a partition covers: SHA-256 of its issuing distribution point (RFC 5280, section 5.2.5).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Scope(pub [u8; 32]);

/// The first 16 hexadecimal digits.
impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        IssuerId(self.0).fmt(f)
    }
}

/// INVARIANT: a list replaces only one with the same id. So one partition never ends the revocations of another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListId {
    pub member: MemberId,
    pub issuer: IssuerId,
    /// `None` for the complete list.
    pub scope: Option<Scope>,
}

impl ListId {
    /// `None` unless the issuer has 32 bytes, and the scope 32 or none.
    pub fn from_parts(member: &str, issuer: &[u8], scope: &[u8]) -> Option<Self> {
        let scope = if scope.is_empty() { None } else { Some(Scope(scope.try_into().ok()?)) };
        Some(Self { member: member.parse().ok()?, issuer: IssuerId::from_bytes(issuer)?, scope })
    }
}

/// A certificate's serial number, without leading zeros.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Serial(Vec<u8>);

impl Serial {
    pub fn new(big_endian: &[u8]) -> Self {
        Self(big_endian.iter().copied().skip_while(|byte| *byte == 0).collect())
    }

    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a serial number of 1 to 20 bytes in hexadecimal, with or without colons, such as 4f:09:c2")]
pub struct InvalidSerial;

impl FromStr for Serial {
    type Err = InvalidSerial;

    fn from_str(text: &str) -> Result<Self, InvalidSerial> {
        let serial = Self::new(&hex::decode(text.replace(':', "")).map_err(|_| InvalidSerial)?);
        if (1..=NUMBER_MAX_BYTES).contains(&serial.0.len()) { Ok(serial) } else { Err(InvalidSerial) }
    }
}

impl fmt::Display for Serial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().join(":"))
    }
}

/// The number of a list. Of the lists with one id, the one with the highest number is in force.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CrlNumber(BigUint);

impl CrlNumber {
    /// `None` if it is longer than RFC 5280 allows.
    pub(crate) fn new(number: BigUint) -> Option<Self> {
        (number.to_bytes_be().len() <= NUMBER_MAX_BYTES).then_some(Self(number))
    }

    /// `None` unless it is such a number in decimal digits.
    pub fn from_decimal(text: &str) -> Option<Self> {
        if text.len() > 3 * NUMBER_MAX_BYTES {
            return None;
        }
        Self::new(text.parse().ok()?)
    }

    /// The time in milliseconds, or more if `previous` needs that. So it rises even if the previous list is lost.
    pub(crate) fn next(previous: Option<&Self>, now_ms: u64) -> Self {
        let after = previous.map(|previous| &previous.0 + 1_u8).unwrap_or_default();
        Self(after.max(BigUint::from(now_ms)))
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        self.0.to_bytes_be()
    }
}

impl fmt::Display for CrlNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}
