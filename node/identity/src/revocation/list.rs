//! A revocation list whose signature was verified.

use std::collections::BTreeSet;

use comity_core::{MemberId, Timestamp, sha256};
use x509_parser::asn1_rs::FromDer as _;
use x509_parser::extensions::{ParsedExtension, X509Extension};
use x509_parser::oid_registry::{
    OID_X509_EXT_CRL_NUMBER, OID_X509_EXT_DELTA_CRL_INDICATOR, OID_X509_EXT_ISSUER_DISTRIBUTION_POINT,
};
use x509_parser::revocation_list::CertificateRevocationList;
use x509_parser::time::ASN1Time;

use crate::revocation::chain::{self, Signer};
use crate::revocation::coverage::Coverage;
use crate::revocation::error::InvalidCrl;
use crate::revocation::file::CrlFile;
use crate::revocation::ids::{CertificateId, CrlNumber, IssuerId, ListId, Scope, Serial};

/// The certificates that one authority of a member has revoked.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RevocationList {
    pub member: MemberId,
    /// The authority that signed it: the root, or an intermediate.
    pub issuer: IssuerId,
    pub root: IssuerId,
    /// `None` for the complete list.
    pub scope: Option<Scope>,
    pub number: CrlNumber,
    pub made_at: Timestamp,
    /// When the issuer has promised the next list. This one stays in force after that, and refuses only what it names.
    pub next_due: Option<Timestamp>,
    pub serials: BTreeSet<Serial>,
    /// The latest date of its entries.
    pub last_revoked: Option<Timestamp>,
    /// The list, and the certificates from its signer to the root.
    pub pem: String,
    pub(crate) coverage: Coverage,
    pub(crate) intermediates: Vec<CertificateId>,
    /// When the first of the intermediates expires.
    pub(crate) intermediates_expire: Timestamp,
}

impl RevocationList {
    /// When the next list was due, if that has passed.
    pub fn overdue_since(&self, now: Timestamp) -> Option<Timestamp> {
        self.next_due.filter(|due| *due < now)
    }

    /// Verifies a list against the roots of one member, in DER. No date is checked.
    ///
    /// # Errors
    /// It is malformed, incomplete, or not signed under one of these roots.
    pub fn verify(file: &CrlFile, member: MemberId, roots: &[Vec<u8>]) -> Result<Self, InvalidCrl> {
        let Ok(([], list)) = CertificateRevocationList::from_der(&file.der) else { return Err(InvalidCrl::Malformed) };
        let chain = chain::find(&list, &file.certificates, roots)?;
        let (Some(issuer), Some((root, intermediates))) = (chain.first(), chain.split_last()) else {
            return Err(InvalidCrl::UnknownIssuer);
        };
        let of_entries = list.iter_revoked_certificates().flat_map(|entry| entry.extensions());
        list.extensions().iter().chain(of_entries).try_for_each(ensure_supported)?;
        let id = |signer: &Signer<'_>| IssuerId::of_certificate(signer.der).ok_or(InvalidCrl::UnknownIssuer);
        let issued = intermediates.iter().zip(chain.iter().skip(1)).map(|(intermediate, issuer)| {
            Ok(CertificateId { issuer: id(issuer)?, serial: Serial::new(intermediate.certificate.raw_serial()) })
        });
        let expiries = intermediates.iter().filter_map(|signer| instant(signer.certificate.validity().not_after));
        let certificates = chain.iter().map(|signer| signer.der.to_vec()).collect();
        Ok(Self {
            member,
            issuer: id(issuer)?,
            root: id(root)?,
            scope: list.extensions().iter().find_map(scope),
            number: list.crl_number().cloned().and_then(CrlNumber::new).ok_or(InvalidCrl::NoNumber)?,
            made_at: instant(list.last_update()).ok_or(InvalidCrl::Malformed)?,
            next_due: list.next_update().and_then(instant),
            serials: list.iter_revoked_certificates().map(|entry| Serial::new(entry.raw_serial())).collect(),
            last_revoked: list.iter_revoked_certificates().filter_map(|entry| instant(entry.revocation_date)).max(),
            pem: CrlFile { der: file.der.clone(), certificates }.to_pem(),
            coverage: Coverage::of(&list),
            intermediates: issued.collect::<Result<_, InvalidCrl>>()?,
            intermediates_expire: expiries.min().unwrap_or(Timestamp::MAX),
        })
    }

    /// Reads a file that ends with its root, as a node and `comity pki revoke` write it. Nothing says that the member has this root.
    ///
    /// # Errors
    /// As [`Self::verify`].
    pub fn with_own_root(bytes: &[u8], member: MemberId) -> Result<Self, InvalidCrl> {
        let file = CrlFile::parse(bytes)?;
        Self::verify(&file, member, file.certificates.last().map(std::slice::from_ref).unwrap_or_default())
    }

    pub fn id(&self) -> ListId {
        ListId { member: self.member, issuer: self.issuer, scope: self.scope }
    }

    /// Its entries that no list of the same signer among these has.
    pub fn missing_in<'a>(&'a self, others: &'a [Self]) -> impl Iterator<Item = &'a Serial> {
        let has = |other: &Self, serial| other.issuer == self.issuer && other.serials.contains(serial);
        self.serials.iter().filter(move |serial| !others.iter().any(|other| has(other, *serial)))
    }
}

impl std::fmt::Debug for RevocationList {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "revocation list {} of {} ({})", self.number, self.member, self.issuer)
    }
}

fn ensure_supported(extension: &X509Extension<'_>) -> Result<(), InvalidCrl> {
    match extension.parsed_extension() {
        _ if extension.oid == OID_X509_EXT_DELTA_CRL_INDICATOR => Err(InvalidCrl::Partial),
        ParsedExtension::IssuingDistributionPoint(point)
            if point.indirect_crl || point.only_some_reasons.is_some() || point.only_contains_attribute_certs =>
        {
            Err(InvalidCrl::Partial)
        }
        ParsedExtension::IssuingDistributionPoint(_) | ParsedExtension::ReasonCode(_) => Ok(()),
        _ if extension.critical && extension.oid != OID_X509_EXT_CRL_NUMBER => {
            Err(InvalidCrl::CriticalExtension { oid: extension.oid.to_id_string().chars().take(64).collect() })
        }
        _ => Ok(()),
    }
}

fn scope(extension: &X509Extension<'_>) -> Option<Scope> {
    (extension.oid == OID_X509_EXT_ISSUER_DISTRIBUTION_POINT).then(|| Scope(sha256(extension.value)))
}

fn instant(time: ASN1Time) -> Option<Timestamp> {
    time.timestamp().checked_mul(1_000_000).and_then(Timestamp::from_micros)
}
