//! Finds the authorities between a revocation list and a root. webpki verifies a list only together with a certificate that it covers.

use std::cmp::Reverse;

use x509_parser::certificate::X509Certificate;
use x509_parser::revocation_list::CertificateRevocationList;

use crate::certificate;
use crate::public_key::has_signed;
use crate::revocation::error::InvalidCrl;
use crate::x500_name::X500Name;

/// With the root, as many as a file may have. TLS accepts fewer.
const INTERMEDIATES_MAX: usize = 7;

/// The certificate of an authority.
#[derive(Clone)]
pub(crate) struct Signer<'a> {
    pub(crate) der: &'a [u8],
    pub(crate) certificate: X509Certificate<'a>,
}

/// The list's signer first, one of `roots` last.
pub(crate) fn find<'a>(
    list: &CertificateRevocationList<'_>,
    others: &'a [Vec<u8>],
    roots: &'a [Vec<u8>],
) -> Result<Vec<Signer<'a>>, InvalidCrl> {
    let (roots, mut others) = (authorities(roots), authorities(others));
    // A renewed certificate before the one that it replaces.
    others.sort_by_key(|other| Reverse(other.certificate.validity().not_after.timestamp()));
    let mut chain: Vec<Signer<'a>> = Vec::new();
    while chain.len() <= INTERMEDIATES_MAX {
        let signed =
            chain.last().map_or_else(|| SignedObject::list(list), |last| SignedObject::certificate(&last.certificate));
        if let Some(root) = roots.iter().find(|root| signed.is_by(&root.certificate)) {
            chain.push(root.clone());
            return ensure_key_usages(chain);
        }
        let Some(next) = others.iter().position(|other| signed.is_by(&other.certificate)) else { break };
        chain.push(others.remove(next));
    }
    Err(InvalidCrl::UnknownIssuer)
}

/// INVARIANT: the key of a node or person signs no list.
fn authorities(all: &[Vec<u8>]) -> Vec<Signer<'_>> {
    let parsed = all.iter().filter_map(|der| Some(Signer { der, certificate: certificate::parse(der).ok()? }));
    parsed.filter(|signer| signer.certificate.is_ca()).collect()
}

fn ensure_key_usages(chain: Vec<Signer<'_>>) -> Result<Vec<Signer<'_>>, InvalidCrl> {
    let may_sign_lists = |signer: &Signer<'_>| {
        signer.certificate.key_usage().is_ok_and(|usage| usage.is_none_or(|usage| usage.value.crl_sign()))
    };
    if chain.first().is_some_and(may_sign_lists) { Ok(chain) } else { Err(InvalidCrl::NotAListSigner) }
}

/// A list or a certificate, with its signature.
pub(crate) struct SignedObject<'a> {
    issuer: X500Name,
    message: &'a [u8],
    signature: &'a [u8],
}

impl<'a> SignedObject<'a> {
    fn list(list: &'a CertificateRevocationList<'_>) -> Self {
        Self {
            issuer: X500Name::of(list.issuer()),
            message: list.tbs_cert_list.as_ref(),
            signature: &list.signature_value.data,
        }
    }

    pub(crate) fn certificate(certificate: &'a X509Certificate<'_>) -> Self {
        Self {
            issuer: X500Name::of(certificate.issuer()),
            message: certificate.tbs_certificate.as_ref(),
            signature: &certificate.signature_value.data,
        }
    }

    fn is_by(&self, authority: &X509Certificate<'_>) -> bool {
        self.is_by_key(&X500Name::of(authority.subject()), authority.public_key().raw)
    }

    /// `key` is a SubjectPublicKeyInfo in DER.
    pub(crate) fn is_by_key(&self, name: &X500Name, key: &[u8]) -> bool {
        *name == self.issuer && has_signed(key, self.message, self.signature)
    }
}
