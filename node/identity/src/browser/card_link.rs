//! One certificate between a card and a root, and what can be said of it alone.
//!
//! INVARIANT: policies and name constraints are ignored, because the pin says whose key a card has. Any other critical
//! extension is processed, or the certificate is refused.

use std::collections::BTreeSet;
use std::path::Path;

use comity_core::Timestamp;
use x509_parser::certificate::X509Certificate;
use x509_parser::oid_registry::{self as oid, Oid};
use x509_parser::x509::AlgorithmIdentifier;

use crate::browser::card_fault::{CardFault, Cause};
use crate::certificate;
use crate::public_key::ensure_usable;
use crate::revocation::chain::SignedObject;
use crate::revocation::coverage::DistributionPoint;
use crate::revocation::{IssuerId, Serial};
use crate::x500_name::X500Name;

const KNOWN_EXTENSIONS: [Oid<'static>; 10] = [
    oid::OID_X509_EXT_BASIC_CONSTRAINTS,
    oid::OID_X509_EXT_KEY_USAGE,
    oid::OID_X509_EXT_EXTENDED_KEY_USAGE,
    oid::OID_X509_EXT_SUBJECT_ALT_NAME,
    oid::OID_X509_EXT_CRL_DISTRIBUTION_POINTS,
    oid::OID_X509_EXT_CERTIFICATE_POLICIES,
    oid::OID_X509_EXT_POLICY_MAPPINGS,
    oid::OID_X509_EXT_POLICY_CONSTRAINTS,
    oid::OID_X509_EXT_INHIBIT_ANY_POLICY,
    oid::OID_X509_EXT_NAME_CONSTRAINTS,
];

const WEAK_SIGNATURES: [(Oid<'static>, &str); 5] = [
    (oid::OID_PKCS1_MD5WITHRSAENC, "MD5"),
    (oid::OID_PKCS1_SHA1WITHRSA, "SHA-1"),
    (oid::OID_PKCS1_SHA224WITHRSA, "SHA-224"),
    (oid::OID_SIG_ECDSA_WITH_SHA224, "SHA-224"),
    (oid::OID_SIG_DSA_WITH_SHA1, "DSA"),
];

/// What a card's certificate and an authority's have in common.
#[derive(Debug)]
pub(super) struct Link {
    /// How a fault names it.
    label: String,
    pub(super) issuer: X500Name,
    pub(super) serial: Serial,
    pub(super) points: Vec<DistributionPoint>,
    pub(super) is_authority: bool,
    /// The places, among the authorities, of those whose key has signed it.
    pub(super) signers: Vec<usize>,
    /// Why it is refused if none of these leads to a root.
    pub(super) without_signer: Cause,
}

/// A root or an intermediate.
#[derive(Debug)]
pub struct CardAuthority {
    pub subject: String,
    pub not_after: Timestamp,
    pub(super) not_before: Timestamp,
    pub(super) is_root: bool,
    /// The names of the roots that have vouched for its key, whether or not that is still valid.
    pub(super) roots: BTreeSet<X500Name>,
    pub(super) name: X500Name,
    pub(super) id: IssuerId,
    pub(super) link: Link,
    pub(super) der: Vec<u8>,
    key: Vec<u8>,
    below_max: usize,
    unfit: Option<Cause>,
}

impl Link {
    pub(super) fn of_card(card: &X509Certificate<'_>, authorities: &[CardAuthority]) -> Self {
        let label = format!("a card of {:?}", short(&card.issuer().to_string()));
        Self { signers: signers(card, authorities), ..Self::new(card, label) }
    }

    fn new(certificate: &X509Certificate<'_>, label: String) -> Self {
        let unknown = || Cause::UnknownIssuer(short(&certificate.issuer().to_string()));
        Self {
            label,
            issuer: X500Name::of(certificate.issuer()),
            serial: Serial::new(certificate.raw_serial()),
            points: DistributionPoint::of_certificate(certificate),
            is_authority: certificate.is_ca(),
            signers: Vec::new(),
            without_signer: weak_signature(&certificate.signature_algorithm).unwrap_or_else(unknown),
        }
    }

    pub(super) fn fault(&self, cause: Cause) -> CardFault {
        CardFault { certificate: self.label.clone(), cause }
    }
}

impl CardAuthority {
    /// It is not linked to its signers yet.
    pub(super) fn read(der: Vec<u8>, file: &Path, is_root: bool) -> Option<Self> {
        let parsed = certificate::parse(&der).ok()?;
        let subject = parsed.subject().to_string();
        let name = X500Name::of(parsed.subject());
        let (not_before, not_after) = certificate::validity(&parsed).ok()?;
        let below_max = parsed.basic_constraints().ok()?.and_then(|it| it.value.path_len_constraint);
        Some(Self {
            link: Link::new(&parsed, format!("{}: {subject:?}", file.display())),
            roots: is_root.then(|| name.clone()).into_iter().collect(),
            id: IssuerId::of_certificate(&der)?,
            key: parsed.public_key().raw.to_vec(),
            below_max: below_max.filter(|_| !is_root).and_then(|max| usize::try_from(max).ok()).unwrap_or(usize::MAX),
            unfit: ensure_may_issue(&parsed, is_root).err(),
            der: der.clone(),
            subject,
            name,
            not_before,
            not_after,
            is_root,
        })
    }

    /// Whether it can vouch for a card now, with so many other authorities between them.
    pub(super) fn ensure_fit(&self, below: usize, now: Timestamp) -> Result<(), CardFault> {
        let cause = match &self.unfit {
            Some(cause) => cause.clone(),
            None if self.not_after < now => Cause::Expired(self.not_after),
            None if now < self.not_before => Cause::NotYetValid(self.not_before),
            None if self.below_max < below => Cause::TooDeep,
            None => return Ok(()),
        };
        Err(self.link.fault(cause))
    }

    /// Whether an authority has certified its own new or old key. That does not count as one more authority.
    pub(super) fn is_self_issued(&self) -> bool {
        self.name == self.link.issuer
    }

    /// Why the lists that it signs cannot be verified, if its own certificate is the reason.
    pub(super) fn why_no_signer(&self) -> Option<CardFault> {
        let cause = self.unfit.clone().or_else(|| self.roots.is_empty().then(|| self.link.without_signer.clone()));
        cause.map(|cause| self.link.fault(cause))
    }
}

/// Names the usual algorithms whose signatures are never verified.
pub(super) fn weak_signature(used: &AlgorithmIdentifier<'_>) -> Option<Cause> {
    WEAK_SIGNATURES.iter().find(|(oid, _)| *oid == used.algorithm).map(|(_, name)| Cause::Algorithm(name))
}

pub(super) fn unreadable(file: &Path, number: usize) -> CardFault {
    CardFault { certificate: format!("{}: certificate {number}", file.display()), cause: Cause::Malformed }
}

/// Finds the signers and the roots of each. Authorities may have certified one another in circles.
pub(super) fn link(authorities: &mut [CardAuthority]) {
    let of_one = |it: &CardAuthority| certificate::parse(&it.der).map(|parsed| signers(&parsed, authorities));
    let all = Vec::from_iter(authorities.iter().map(|it| of_one(it).unwrap_or_default()));
    for (authority, signers) in authorities.iter_mut().zip(all) {
        authority.link.signers = signers;
    }
    while let Some(roots) = with_further_roots(authorities) {
        for (authority, roots) in authorities.iter_mut().zip(roots) {
            authority.roots = roots;
        }
    }
}

/// The roots of each with those of its signers. `None` if that adds none.
fn with_further_roots(authorities: &[CardAuthority]) -> Option<Vec<BTreeSet<X500Name>>> {
    let roots_of = |authority: &CardAuthority| {
        let signers = authority.link.signers.iter().filter_map(|signer| authorities.get(*signer));
        signers.chain([authority]).flat_map(|it| it.roots.iter().cloned()).collect::<BTreeSet<_>>()
    };
    let roots = Vec::from_iter(authorities.iter().map(roots_of));
    authorities.iter().zip(&roots).any(|(authority, roots)| authority.roots != *roots).then_some(roots)
}

fn signers(certificate: &X509Certificate<'_>, authorities: &[CardAuthority]) -> Vec<usize> {
    let signed = SignedObject::certificate(certificate);
    let places = authorities.iter().enumerate();
    places.filter(|(_, it)| signed.is_by_key(&it.name, &it.key)).map(|(place, _)| place).collect()
}

/// A root is a name and a key that the administrator trusts, so its other extensions do not count (RFC 5280, 6.1.1).
fn ensure_may_issue(authority: &X509Certificate<'_>, is_root: bool) -> Result<(), Cause> {
    let signs_certificates = authority.key_usage().is_ok_and(|usage| usage.is_none_or(|it| it.value.key_cert_sign()));
    if !authority.is_ca() || !(is_root || signs_certificates) {
        return Err(Cause::NoAuthority);
    }
    ensure_usable(authority.public_key().raw).map_err(Cause::Key)?;
    if is_root { Ok(()) } else { ensure_for_clients(authority, Cause::IssuesNoClients) }
}

pub(super) fn ensure_is_card(der: &[u8]) -> Result<(), Cause> {
    let card = certificate::fit_as_leaf(der).map_err(|_| Cause::NotForClients)?;
    ensure_for_clients(&card, Cause::NotForClients)
}

fn ensure_for_clients(certificate: &X509Certificate<'_>, otherwise: Cause) -> Result<(), Cause> {
    let extensions = certificate.extensions();
    if let Some(unknown) = extensions.iter().find(|it| it.critical && !KNOWN_EXTENSIONS.contains(&it.oid)) {
        return Err(Cause::CriticalExtension(short(&unknown.oid.to_id_string())));
    }
    // Without this extension, a certificate is for every use.
    let usage = certificate.extended_key_usage();
    if usage.is_ok_and(|usage| usage.is_none_or(|it| it.value.client_auth)) { Ok(()) } else { Err(otherwise) }
}

/// A stranger's certificate can have texts of any length.
fn short(text: &str) -> String {
    text.chars().take(200).collect()
}
