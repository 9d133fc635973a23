//! A certificate authority, for members that do not have their own.
//!
//! All keys are ECDSA on P-256, which every TLS library and hardware token supports. The authority's certificate has its trust domain as
//! a SPIFFE URI without a path (X509-SVID, section 4.2) and its member as the organisation. So a folder with `ca.pem` and `ca.key` says
//! whose it is.

mod console;
mod error;
mod info;
mod issued;
mod profile;
mod request;

use std::path::Path;
use std::time::Duration;

use comity_core::{MemberId, Role, SpiffeId, Timestamp, TrustDomain};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, PublicKeyData as _, SanType, SerialNumber, SubjectPublicKeyInfo,
};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::extensions::GeneralName;
use zeroize::Zeroizing;

use crate::anchors::MemberAnchors;
use crate::certificate;
use crate::dns::DnsName;
use crate::key_file::{self, KeyFileError};
use crate::passphrase::{self, Passphrase};

pub use self::console::{CONSOLE_AUTHORITY_FILE, is_console_authority_for};
pub use self::error::{MAX_DNS_NAMES, PkiError};
pub use self::info::{BACKDATE_SECONDS, CertificateInfo};
pub use self::issued::{IssuedCertificate, IssuedPaths};
pub use self::profile::file_stem;
pub use self::request::{ReceivedRequest, Request};
pub use crate::key_file::{write_private, write_public};

/// The default validity of an authority. Two of them overlap while one replaces the other.
pub const AUTHORITY_VALID_DAYS: u32 = 730;
/// The default validity of a node's certificate.
pub const NODE_VALID_DAYS: u32 = 30;
/// The default validity of a person's certificate.
pub const PERSON_VALID_DAYS: u32 = 7;

/// The authority's certificate in its folder.
pub const AUTHORITY_CERTIFICATE_FILE: &str = "ca.pem";
/// The authority's private key in its folder.
pub const AUTHORITY_KEY_FILE: &str = "ca.key";
/// Beside these two: the host and port at which the member's people reach their node.
pub const OPERATOR_ENDPOINT_FILE: &str = "operator-endpoint";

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

/// A member's certificate authority with its private key.
pub struct Authority {
    member: MemberId,
    trust_domain: TrustDomain,
    certificate_pem: String,
    certificate_der: CertificateDer<'static>,
    not_after: Timestamp,
    issuer: Issuer<'static, KeyPair>,
    passphrase: Option<Passphrase>,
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
        let name = format!("comity authority {member}");
        Self::self_signed(CertificateParams::default(), &name, (member, trust_domain), now, valid_days)
    }

    /// Makes a separate authority for the console's certificate, with this one's passphrase. Browsers can trust it
    /// without trusting this member for any other server.
    ///
    /// # Errors
    /// There is no name, or the system gave no random bytes.
    pub fn create_for_console(&self, names: &[DnsName], now: Timestamp) -> Result<Self, PkiError> {
        let first = names.first().ok_or(PkiError::DnsNames)?;
        let name = format!("comity console authority for {:.35}", first.as_str());
        let owner = (self.member, &self.trust_domain);
        let made = Self::self_signed(console::constraints(names), &name, owner, now, console::VALID_DAYS)?;
        Ok(made.with_passphrase(self.passphrase.clone()))
    }

    /// Reads the console's authority from this one's folder, with this one's passphrase.
    ///
    /// # Errors
    /// As [`Self::load_with`].
    pub fn load_for_console(&self, folder: &Path) -> Result<Self, PkiError> {
        Self::load_files(&folder.join(CONSOLE_AUTHORITY_FILE), self.passphrase.as_ref())
    }

    fn self_signed(
        mut params: CertificateParams,
        name: &str,
        (member, trust_domain): (MemberId, &TrustDomain),
        now: Timestamp,
        valid_days: u32,
    ) -> Result<Self, PkiError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::OrganizationName, member.as_str());
        params.distinguished_name.push(DnType::CommonName, name);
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
            passphrase: None,
        })
    }

    /// Reads an authority from the folder that [`Self::save`] wrote.
    ///
    /// # Errors
    /// A file is missing or open to others, the certificate is not an authority's, or the key does not belong to it.
    pub fn load(folder: &Path) -> Result<Self, PkiError> {
        Self::load_with(folder, None)
    }

    /// Reads an authority whose key may be encrypted. [`Self::save`] uses the passphrase again.
    ///
    /// # Errors
    /// As [`Self::load`]. Or the passphrase is wrong.
    pub fn load_with(folder: &Path, passphrase: Option<&Passphrase>) -> Result<Self, PkiError> {
        Self::load_files(&folder.join(AUTHORITY_CERTIFICATE_FILE), passphrase)
    }

    /// The same for a certificate of any name, such as a former authority's. Its key is beside it, and ends in `.key`.
    ///
    /// # Errors
    /// As [`Self::load_with`].
    pub fn load_files(certificate: &Path, passphrase: Option<&Passphrase>) -> Result<Self, PkiError> {
        let path = certificate.to_owned();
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

        let key_path = path.with_extension("key");
        let wrong_key = || PkiError::Key { path: key_path.clone() };
        let key_pem = passphrase::read_key(&key_path, passphrase)?;
        let key_pem = std::str::from_utf8(&key_pem).map_err(|_| wrong_key())?;
        let key = KeyPair::from_pem(key_pem).map_err(|_| wrong_key())?;
        if key.subject_public_key_info() != certificate.public_key().raw {
            return Err(wrong_key());
        }
        let issuer = Issuer::from_ca_cert_der(&der, key)?;
        let certificate_der = der.clone();
        Ok(Self {
            member,
            trust_domain,
            certificate_pem: pem,
            certificate_der,
            not_after,
            issuer,
            passphrase: passphrase.cloned(),
        })
    }

    /// Writes `ca.pem` (public) and `ca.key` (mode 0600). The key is written first, so that a certificate always has its key.
    ///
    /// # Errors
    /// One of the files exists and `force` is false, or the folder cannot be written.
    pub fn save(&self, folder: &Path, force: bool) -> Result<(), PkiError> {
        self.save_files(&folder.join(AUTHORITY_CERTIFICATE_FILE), force)
    }

    /// The same for a certificate of any name. Its key is beside it, and ends in `.key`.
    ///
    /// # Errors
    /// As [`Self::save`].
    pub fn save_files(&self, certificate: &Path, force: bool) -> Result<(), PkiError> {
        if !force && certificate.exists() {
            return Err(KeyFileError::Exists { path: certificate.to_owned() }.into());
        }
        let key = certificate.with_extension("key");
        let contents = passphrase::file_contents(&key, self.key_pem().as_bytes(), self.passphrase.as_ref())?;
        write_private(&key, &contents, force)?;
        write_public(certificate, self.certificate_pem.as_bytes(), force)?;
        Ok(())
    }

    /// Issues a certificate with a new key. It has one URI and can be used on both sides of a connection.
    ///
    /// # Errors
    /// The name is invalid, the certificate would be valid for longer than its authority, or there are no random bytes.
    pub fn issue(
        &self,
        role: Role,
        name: &str,
        now: Timestamp,
        valid: Duration,
    ) -> Result<IssuedCertificate, PkiError> {
        let id = SpiffeId::new(self.trust_domain.clone(), role, name)?;
        self.with_new_key(id, &[], now, valid)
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
    ) -> Result<IssuedCertificate, PkiError> {
        if dns.is_empty() {
            return Err(PkiError::DnsNames);
        }
        let id = SpiffeId::new(self.trust_domain.clone(), Role::Node, name)?;
        self.with_new_key(id, dns, now, valid)
    }

    fn with_new_key(
        &self,
        id: SpiffeId,
        dns: &[DnsName],
        now: Timestamp,
        valid: Duration,
    ) -> Result<IssuedCertificate, PkiError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let chain_pem = self.certify(&id, dns, &key.subject_public_key_info(), now, valid)?;
        let (file_stem, key_pem) = (file_stem(&id, dns), Zeroizing::new(key.serialize_pem()));
        Ok(IssuedCertificate { id, not_after: after(now, valid)?, chain_pem, key_pem, file_stem })
    }

    /// Makes a certificate in PEM for a key that its holder made. `public_key` is a SubjectPublicKeyInfo in DER.
    ///
    /// # Errors
    /// As [`Self::issue`]. Or TLS cannot use the key, or the DNS names are too many or not for a node.
    pub fn certify(
        &self,
        id: &SpiffeId,
        dns: &[DnsName],
        public_key: &[u8],
        now: Timestamp,
        valid: Duration,
    ) -> Result<String, PkiError> {
        if after(now, valid)?.as_seconds() > self.not_after.as_seconds() {
            return Err(PkiError::OutlivesAuthority { authority_ends: self.not_after });
        }
        crate::public_key::ensure_usable(public_key)?;
        let key = SubjectPublicKeyInfo::from_der(public_key).map_err(|_| PkiError::UnusableKey)?;
        let mut params = profile::parameters(self.member, id, dns)?;
        params.use_authority_key_identifier_extension = true;
        params.serial_number = Some(serial_number()?);
        set_validity(&mut params, now, valid)?;
        Ok(params.signed_by(&key, self.issuer())?.pem())
    }

    /// Sets the passphrase with which [`Self::save`] encrypts the key.
    #[must_use]
    pub fn with_passphrase(self, passphrase: Option<Passphrase>) -> Self {
        Self { passphrase, ..self }
    }

    pub(crate) fn issuer(&self) -> &Issuer<'static, KeyPair> {
        &self.issuer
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
