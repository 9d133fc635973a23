//! A certificate authority, for members that do not have their own.
//!
//! All keys are ECDSA on P-256, which every TLS library and hardware token supports. The authority's certificate has its trust domain as
//! a SPIFFE URI without a path (X509-SVID, section 4.2) and its member as the organisation. So a folder with `ca.pem` and `ca.key` says
//! whose it is.

use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_core::{MemberId, Role, SpiffeId, Timestamp, TrustDomain};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, PublicKeyData as _, SanType, SerialNumber,
};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::extensions::GeneralName;
use zeroize::Zeroizing;

use crate::anchors::MemberAnchors;
use crate::certificate;
use crate::dns::DnsName;
use crate::key_file::{self, KeyFileError};

pub use crate::key_file::{write_private, write_public};

/// The default validity of an authority. Two of them overlap while one replaces the other.
pub const AUTHORITY_VALID_DAYS: u32 = 730;
/// The default validity of a node's certificate.
pub const NODE_VALID_DAYS: u32 = 30;
/// The default validity of a person's certificate.
pub const PERSON_VALID_DAYS: u32 = 7;
/// A certificate is valid from this long before it was made, because clocks differ.
pub const BACKDATE_SECONDS: u64 = 300;

/// The most DNS names of one certificate.
pub const MAX_DNS_NAMES: usize = 16;

/// The authority's certificate in its folder.
pub const AUTHORITY_CERTIFICATE_FILE: &str = "ca.pem";
/// The authority's private key in its folder.
pub const AUTHORITY_KEY_FILE: &str = "ca.key";

/// The names of files for a certificate with DNS names begin with this. No role has this name.
const SERVER_FILES: &str = "server";

pub const fn days(days: u32) -> Duration {
    Duration::from_secs(days as u64 * 86_400)
}

/// The default validity for a role.
pub const fn default_validity(role: Role) -> Duration {
    match role {
        Role::Node => days(NODE_VALID_DAYS),
        Role::Operator | Role::Approver | Role::Policy | Role::Auditor | Role::Admin => days(PERSON_VALID_DAYS),
    }
}

/// Why a certificate was not made, or an authority not read.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PkiError {
    #[error(transparent)]
    File(#[from] KeyFileError),
    #[error("{0}; choose another name")]
    Name(#[from] comity_core::spiffe::InvalidSpiffeId),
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
    #[error("the system gave no random bytes: {0}; check the kernel's random source")]
    Random(#[from] getrandom::Error),
    #[error("the certificate could not be made: {0}; this is a bug, please report it")]
    Generate(#[from] rcgen::Error),
}

/// A member's certificate authority with its private key.
pub struct Authority {
    member: MemberId,
    trust_domain: TrustDomain,
    certificate_pem: String,
    certificate_der: CertificateDer<'static>,
    not_after: Timestamp,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    /// Makes a new authority. Its path length is 0, so that it can issue leaves but no further authorities.
    ///
    /// # Errors
    /// The validity is 0 or too long, or the system gave no random bytes.
    pub fn create(
        member: MemberId,
        trust_domain: &TrustDomain,
        now: Timestamp,
        valid_days: u32,
    ) -> Result<Self, PkiError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::OrganizationName, member.as_str());
        params.distinguished_name.push(DnType::CommonName, format!("comity authority {member}"));
        params.subject_alt_names = vec![SanType::URI(format!("spiffe://{trust_domain}").try_into()?)];
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.serial_number = Some(serial_number()?);
        set_validity(&mut params, now, days(valid_days))?;
        let certificate = params.self_signed(&key)?;
        Ok(Self {
            member,
            trust_domain: trust_domain.clone(),
            certificate_pem: certificate.pem(),
            certificate_der: certificate.der().clone(),
            not_after: after(now, days(valid_days))?,
            issuer: Issuer::new(params, key),
        })
    }

    /// Reads an authority from the folder that [`Self::save`] wrote.
    ///
    /// # Errors
    /// A file is missing or open to others, the certificate is not an authority's, or the key does not belong to it.
    pub fn load(folder: &Path) -> Result<Self, PkiError> {
        let path = folder.join(AUTHORITY_CERTIFICATE_FILE);
        let not_an_authority = || PkiError::NotAnAuthority { path: path.clone() };
        let pem = String::from_utf8(key_file::read_public(&path)?).map_err(|_| not_an_authority())?;
        let der = CertificateDer::from_pem_slice(pem.as_bytes()).map_err(|_| not_an_authority())?;
        let certificate = certificate::parse(&der).map_err(|_| not_an_authority())?;
        let member = certificate.subject().iter_organization().next().and_then(|name| name.as_str().ok());
        let member = member.and_then(|name| name.parse().ok()).ok_or_else(not_an_authority)?;
        let names = certificate.subject_alternative_name().map_err(|_| not_an_authority())?;
        let trust_domain = match names.map(|names| names.value.general_names.as_slice()) {
            Some([GeneralName::URI(uri)]) => uri.strip_prefix("spiffe://").and_then(|domain| domain.parse().ok()),
            _ => None,
        };
        let trust_domain = trust_domain.filter(|_| certificate.is_ca()).ok_or_else(not_an_authority)?;
        let (_, not_after) = certificate::validity(&certificate).map_err(|_| not_an_authority())?;

        let key_path = folder.join(AUTHORITY_KEY_FILE);
        let wrong_key = || PkiError::Key { path: key_path.clone() };
        let key_pem = key_file::read_private(&key_path)?;
        let key_pem = std::str::from_utf8(&key_pem).map_err(|_| wrong_key())?;
        let key = KeyPair::from_pem(key_pem).map_err(|_| wrong_key())?;
        if key.subject_public_key_info() != certificate.public_key().raw {
            return Err(wrong_key());
        }
        let issuer = Issuer::from_ca_cert_der(&der, key)?;
        let certificate_der = der.clone();
        Ok(Self { member, trust_domain, certificate_pem: pem, certificate_der, not_after, issuer })
    }

    /// Writes `ca.pem` (public) and `ca.key` (mode 0600). The key is written first, so that a certificate always has its key.
    ///
    /// # Errors
    /// One of the files exists and `force` is false, or the folder cannot be written.
    pub fn save(&self, folder: &Path, force: bool) -> Result<(), PkiError> {
        let certificate = folder.join(AUTHORITY_CERTIFICATE_FILE);
        if !force && certificate.exists() {
            return Err(KeyFileError::Exists { path: certificate }.into());
        }
        write_private(&folder.join(AUTHORITY_KEY_FILE), self.key_pem().as_bytes(), force)?;
        write_public(&certificate, self.certificate_pem.as_bytes(), force)?;
        Ok(())
    }

    /// Issues a certificate with a new key. It has one URI and can be used on both sides of a connection.
    ///
    /// # Errors
    /// The name is invalid, the certificate would be valid for longer than its authority, or there are no random bytes.
    pub fn issue(&self, role: Role, name: &str, now: Timestamp, valid: Duration) -> Result<Issued, PkiError> {
        // According to SPIFFE's X509-SVID, 4.4, a leaf that has usages must have both. Its id says what it is for.
        let usages = vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth];
        let id = SpiffeId::new(self.trust_domain.clone(), role, name)?;
        self.sign(id, &[], role.as_str(), usages, now, valid)
    }

    /// Issues a certificate with DNS names beside the SPIFFE id, only for the server's side. A node shows it to standard gRPC clients.
    /// There are none for people.
    ///
    /// # Errors
    /// As [`Self::issue`]. Or there is no DNS name, or there are more than [`MAX_DNS_NAMES`].
    pub fn issue_with_dns_names(
        &self,
        name: &str,
        dns: &[DnsName],
        now: Timestamp,
        valid: Duration,
    ) -> Result<Issued, PkiError> {
        if !(1..=MAX_DNS_NAMES).contains(&dns.len()) {
            return Err(PkiError::DnsNames);
        }
        let id = SpiffeId::new(self.trust_domain.clone(), Role::Node, name)?;
        self.sign(id, dns, SERVER_FILES, vec![ExtendedKeyUsagePurpose::ServerAuth], now, valid)
    }

    fn sign(
        &self,
        id: SpiffeId,
        dns: &[DnsName],
        kind: &'static str,
        usages: Vec<ExtendedKeyUsagePurpose>,
        now: Timestamp,
        valid: Duration,
    ) -> Result<Issued, PkiError> {
        let not_after = after(now, valid)?;
        if not_after.as_seconds() > self.not_after.as_seconds() {
            return Err(PkiError::OutlivesAuthority { authority_ends: self.not_after });
        }
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::OrganizationName, self.member.as_str());
        params.distinguished_name.push(DnType::CommonName, format!("{kind} {}", id.name()));
        params.subject_alt_names = vec![SanType::URI(id.to_string().try_into()?)];
        for name in dns {
            params.subject_alt_names.push(SanType::DnsName(name.as_str().try_into()?));
        }
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = usages;
        params.use_authority_key_identifier_extension = true;
        params.serial_number = Some(serial_number()?);
        set_validity(&mut params, now, valid)?;
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        let file_stem = format!("{kind}-{}", id.name());
        let key_pem = Zeroizing::new(key.serialize_pem());
        Ok(Issued { id, not_after, chain_pem: certificate.pem(), key_pem, file_stem })
    }

    pub fn member(&self) -> MemberId {
        self.member
    }

    /// The trust domain that it issues certificates for.
    pub fn trust_domain(&self) -> &TrustDomain {
        &self.trust_domain
    }

    /// The end of its validity.
    pub fn not_after(&self) -> Timestamp {
        self.not_after
    }

    /// The authority's certificate in PEM. Partners need it.
    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    /// The authority's certificate in DER.
    pub fn certificate_der(&self) -> &[u8] {
        &self.certificate_der
    }

    /// The private key in PKCS#8 PEM.
    pub fn key_pem(&self) -> Zeroizing<String> {
        Zeroizing::new(self.issuer.key().serialize_pem())
    }

    /// The trusted roots of the member, with this authority as the only one.
    pub fn anchors(&self) -> MemberAnchors {
        let roots_der = vec![self.certificate_der.to_vec()];
        MemberAnchors { member: self.member, trust_domain: self.trust_domain.clone(), roots_der }
    }
}

impl std::fmt::Debug for Authority {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut debug = f.debug_struct("Authority");
        debug.field("member", &self.member).field("trust_domain", &self.trust_domain).finish_non_exhaustive()
    }
}

/// A new certificate with its private key.
pub struct Issued {
    pub id: SpiffeId,
    /// The end of its validity.
    pub not_after: Timestamp,
    /// The certificate in PEM, without the root.
    pub chain_pem: String,
    /// The private key in PKCS#8 PEM. It is overwritten in memory when it is dropped.
    pub key_pem: Zeroizing<String>,
    /// The name of its files: `ROLE-NAME`, or `server-NAME` if it has DNS names, so that neither replaces the other.
    pub file_stem: String,
}

/// The files that [`Issued::save`] wrote.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedPaths {
    /// Such as `ROLE-NAME.pem`.
    pub chain: PathBuf,
    /// Such as `ROLE-NAME.key`.
    pub key: PathBuf,
}

impl Issued {
    /// Writes the certificate (`.pem`) and the key (`.key`, mode 0600) into a folder. Their names begin with [`Self::file_stem`].
    ///
    /// # Errors
    /// One of the files exists and `force` is false, or the folder cannot be written.
    pub fn save(&self, folder: &Path, force: bool) -> Result<IssuedPaths, KeyFileError> {
        let stem = &self.file_stem;
        let paths = IssuedPaths { chain: folder.join(format!("{stem}.pem")), key: folder.join(format!("{stem}.key")) };
        if !force && paths.chain.exists() {
            return Err(KeyFileError::Exists { path: paths.chain });
        }
        write_private(&paths.key, self.key_pem.as_bytes(), force)?;
        write_public(&paths.chain, self.chain_pem.as_bytes(), force)?;
        Ok(paths)
    }

    /// The leaf certificate in DER.
    pub fn leaf_der(&self) -> Option<Vec<u8>> {
        CertificateDer::from_pem_slice(self.chain_pem.as_bytes()).ok().map(|der| der.to_vec())
    }
}

impl std::fmt::Debug for Issued {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Issued").field("id", &self.id).field("not_after", &self.not_after).finish_non_exhaustive()
    }
}

/// 16 random bytes. The number must be positive and have its full length (RFC 5280, section 4.1.2.2).
fn serial_number() -> Result<SerialNumber, PkiError> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    if let Some(first) = bytes.first_mut() {
        *first = (*first & 0x7f) | 0x40;
    }
    Ok(SerialNumber::from_slice(&bytes))
}

fn after(now: Timestamp, valid: Duration) -> Result<Timestamp, PkiError> {
    let end = i64::try_from(valid.as_secs()).ok().and_then(|valid| now.as_seconds().checked_add(valid));
    let end = end.and_then(|end| end.checked_mul(1_000_000)).and_then(Timestamp::from_micros);
    end.filter(|end| valid.as_secs() > 0 && end.year() < 9999).ok_or(PkiError::Validity)
}

fn set_validity(params: &mut CertificateParams, now: Timestamp, valid: Duration) -> Result<(), PkiError> {
    let at = |seconds: i64| time::OffsetDateTime::from_unix_timestamp(seconds).map_err(|_| PkiError::Validity);
    params.not_before = at(now.as_seconds().saturating_sub_unsigned(BACKDATE_SECONDS))?;
    params.not_after = at(after(now, valid)?.as_seconds())?;
    Ok(())
}

#[cfg(test)]
#[path = "pki_tests.rs"]
mod tests;
