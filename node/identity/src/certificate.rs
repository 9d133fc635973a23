//! Reads the certificate of a node or person (a leaf). It must have exactly one SPIFFE id and no other name for its holder.

use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::values::canonical::Hex32;
use comity_core::{SpiffeId, Timestamp, sha256};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::asn1_rs::{Any, FromDer as _};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::{GeneralName, ParsedExtension, X509Extension};
use x509_parser::oid_registry::{
    OID_X509_EXT_BASIC_CONSTRAINTS, OID_X509_EXT_KEY_USAGE, OID_X509_EXT_SUBJECT_ALT_NAME,
};
use x509_parser::time::ASN1Time;

use crate::refusal::RefusedCertificate;
use crate::revocation::ids::Serial;

/// The content of a leaf certificate. Its signature is not verified here: the verifier does that.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Leaf {
    /// The only URI among its subject alternative names.
    pub id: SpiffeId,
    /// The beginning of its validity.
    pub not_before: Timestamp,
    /// The end of its validity.
    pub not_after: Timestamp,
    pub sha256: [u8; 32],
    /// How the access log names it.
    pub logged: LoggedCertificate,
}

impl Leaf {
    /// Parses a leaf certificate.
    ///
    /// The subject alternative names are counted here. `valid_uri_names()` of webpki leaves out malformed names, but a certificate with a
    /// second, malformed name must be refused (X509-SVID, sections 2 and 4).
    ///
    /// # Errors
    /// It is not a valid leaf, whoever issued it.
    pub fn from_der(der: &[u8]) -> Result<Self, RefusedCertificate> {
        let certificate = fit_as_leaf(der)?;
        Self::new(&certificate, only_uri(&certificate)?, der)
    }

    /// Parses a leaf that has DNS names beside its SPIFFE id, and returns them. A node shows such a certificate to standard clients.
    /// Comity itself refuses it, because [`Self::from_der`] does.
    ///
    /// # Errors
    /// As [`Self::from_der`]. Or it has no DNS name.
    pub fn with_dns_names(der: &[u8]) -> Result<(Self, Vec<String>), RefusedCertificate> {
        let certificate = fit_as_leaf(der)?;
        let names = names(&certificate)?;
        let uri = match names.iter().filter(|name| is_uri(name)).collect::<Vec<_>>().as_slice() {
            [GeneralName::URI(uri)] => *uri,
            [] => return Err(RefusedCertificate::NoUri),
            [_] => return Err(RefusedCertificate::Malformed),
            more => return Err(RefusedCertificate::TwoUris { count: more.len() }),
        };
        let dns = names.iter().filter_map(|name| match name {
            GeneralName::DNSName(name) => Some((*name).to_owned()),
            _ => None,
        });
        let dns: Vec<String> = dns.collect();
        if dns.is_empty() {
            return Err(RefusedCertificate::NoDnsName);
        }
        Ok((Self::new(&certificate, uri, der)?, dns))
    }

    fn new(certificate: &X509Certificate<'_>, uri: &str, der: &[u8]) -> Result<Self, RefusedCertificate> {
        let id = uri.parse().map_err(RefusedCertificate::MalformedSpiffe)?;
        let (not_before, not_after) = validity(certificate)?;
        Ok(Self { id, not_before, not_after, sha256: sha256(der), logged: logged_certificate(certificate, not_before) })
    }
}

/// How the access log names a certificate.
pub(crate) fn logged_certificate(certificate: &X509Certificate<'_>, issued: Timestamp) -> LoggedCertificate {
    let key = Hex32(sha256(certificate.public_key().raw));
    LoggedCertificate { key, serial: Serial::new(certificate.raw_serial()).to_string(), issued }
}

/// Parses a certificate that is not an authority's and whose key may sign a handshake.
pub(crate) fn fit_as_leaf(der: &[u8]) -> Result<X509Certificate<'_>, RefusedCertificate> {
    let certificate = parse(der)?;
    if certificate.basic_constraints().map_err(|_| RefusedCertificate::Malformed)?.is_some_and(|b| b.value.ca) {
        return Err(RefusedCertificate::IsCa);
    }
    if let Some(usage) = certificate.key_usage().map_err(|_| RefusedCertificate::Malformed)? {
        if usage.value.key_cert_sign() || usage.value.crl_sign() {
            return Err(RefusedCertificate::IsCa);
        }
        if !usage.value.digital_signature() {
            return Err(RefusedCertificate::WrongKeyUsage);
        }
    }
    Ok(certificate)
}

/// The issuer's name and the id of its key. Two authorities of the same name have different keys.
pub(crate) fn issuer_key(der: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let certificate = parse(der).ok()?;
    let key = certificate.extensions().iter().find_map(|extension| match extension.parsed_extension() {
        ParsedExtension::AuthorityKeyIdentifier(id) => id.key_identifier.as_ref().map(|key| key.0.to_vec()),
        _ => None,
    });
    Some((certificate.issuer().as_raw().to_vec(), key?))
}

/// Parses a certificate. Refuses further data after it, and malformed extensions that matter for its identity.
pub(crate) fn parse(der: &[u8]) -> Result<X509Certificate<'_>, RefusedCertificate> {
    let (rest, certificate) = X509Certificate::from_der(der).map_err(|_| RefusedCertificate::Malformed)?;
    let sound = rest.is_empty() && certificate.extensions().iter().all(is_sound);
    if sound { Ok(certificate) } else { Err(RefusedCertificate::Malformed) }
}

fn is_sound(extension: &X509Extension<'_>) -> bool {
    let matters = extension.oid == OID_X509_EXT_BASIC_CONSTRAINTS
        || extension.oid == OID_X509_EXT_KEY_USAGE
        || extension.oid == OID_X509_EXT_SUBJECT_ALT_NAME;
    // x509-parser ignores data after the extension's value, so this checks that there is none.
    !matters
        || (extension.parsed_extension().error().is_none()
            && Any::from_der(extension.value).is_ok_and(|(rest, _)| rest.is_empty()))
}

fn names<'a, 'b>(certificate: &'a X509Certificate<'b>) -> Result<&'a [GeneralName<'b>], RefusedCertificate> {
    let names = certificate.subject_alternative_name().map_err(|_| RefusedCertificate::Malformed)?;
    Ok(names.map(|extension| extension.value.general_names.as_slice()).unwrap_or_default())
}

/// A URI counts even if it is not valid text (RFC 5280, section 4.2.1.6).
fn is_uri(name: &GeneralName<'_>) -> bool {
    match name {
        GeneralName::URI(_) => true,
        GeneralName::Invalid(tag, _) => tag.0 == 6,
        _ => false,
    }
}

fn only_uri<'a>(certificate: &'a X509Certificate<'_>) -> Result<&'a str, RefusedCertificate> {
    let names = names(certificate)?;
    match (names.iter().filter(|name| is_uri(name)).count(), names) {
        (1, [GeneralName::URI(uri)]) => Ok(uri),
        (1, [_]) => Err(RefusedCertificate::Malformed),
        (1, _) => Err(RefusedCertificate::OtherNames { count: names.len().saturating_sub(1) }),
        (0, _) => Err(RefusedCertificate::NoUri),
        (count, _) => Err(RefusedCertificate::TwoUris { count }),
    }
}

/// The beginning and the end of its validity.
pub(crate) fn validity(certificate: &X509Certificate<'_>) -> Result<(Timestamp, Timestamp), RefusedCertificate> {
    let validity = certificate.validity();
    Ok((instant(validity.not_before)?, instant(validity.not_after)?))
}

fn instant(time: ASN1Time) -> Result<Timestamp, RefusedCertificate> {
    time.timestamp().checked_mul(1_000_000).and_then(Timestamp::from_micros).ok_or(RefusedCertificate::Malformed)
}

/// SHA-256 of a certificate in PEM, as 64 hexadecimal digits, so that people can compare it. `None` if it is no certificate.
pub fn fingerprint(pem: &str) -> Option<String> {
    let der = CertificateDer::from_pem_slice(pem.as_bytes()).ok()?;
    Some(Hex32(sha256(&der)).to_string())
}

#[cfg(test)]
#[path = "certificate_tests.rs"]
mod tests;
