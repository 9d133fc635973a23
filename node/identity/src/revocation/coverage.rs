//! Which of an issuer's certificates a revocation list speaks of (RFC 5280, section 6.3.3 b).

use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::{DistributionPointName, GeneralName, ParsedExtension};
use x509_parser::revocation_list::CertificateRevocationList;

use crate::x500_name::X500Name;

/// Where a list is published.
#[derive(Debug, Clone)]
pub(crate) struct DistributionPoint {
    /// For people to read.
    pub(crate) text: String,
    directory: Option<X500Name>,
}

impl PartialEq for DistributionPoint {
    fn eq(&self, other: &Self) -> bool {
        self.directory == other.directory && (self.directory.is_some() || self.text.eq_ignore_ascii_case(&other.text))
    }
}

impl Eq for DistributionPoint {}

impl DistributionPoint {
    /// Those of a certificate's lists that its issuer signs, and that are for all reasons.
    pub(crate) fn of_certificate(certificate: &X509Certificate<'_>) -> Vec<Self> {
        let points = certificate.extensions().iter().filter_map(|extension| match extension.parsed_extension() {
            ParsedExtension::CRLDistributionPoints(points) => Some(points.iter()),
            _ => None,
        });
        let whole = points.flatten().filter(|point| point.reasons.is_none() && point.crl_issuer.is_none());
        whole.filter_map(|point| point.distribution_point.as_ref()).flat_map(Self::all_in).collect()
    }

    fn all_in(name: &DistributionPointName<'_>) -> Vec<Self> {
        let DistributionPointName::FullName(names) = name else { return Vec::new() };
        let point = |name: &GeneralName<'_>| match name {
            GeneralName::DirectoryName(name) => Self { text: name.to_string(), directory: Some(X500Name::of(name)) },
            GeneralName::URI(uri) => Self { text: (*uri).to_owned(), directory: None },
            other => Self { text: other.to_string(), directory: None },
        };
        names.iter().map(point).collect()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Coverage {
    pub(crate) issuer: X500Name,
    /// `None` if it is no partition by distribution point.
    points: Option<Vec<DistributionPoint>>,
    has_authorities: bool,
    has_people: bool,
}

impl Coverage {
    pub(crate) fn of(list: &CertificateRevocationList<'_>) -> Self {
        let limits = list.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::IssuingDistributionPoint(limits) => Some(limits),
            _ => None,
        });
        Self {
            issuer: X500Name::of(list.issuer()),
            points: limits.and_then(|it| it.distribution_point.as_ref()).map(DistributionPoint::all_in),
            has_authorities: limits.is_none_or(|it| !it.only_contains_user_certs),
            has_people: limits.is_none_or(|it| !it.only_contains_ca_certs),
        }
    }

    /// Whether it would name this certificate of its issuer, if that were revoked.
    pub(crate) fn covers(&self, points: &[DistributionPoint], is_authority: bool) -> bool {
        // The issuer's name is a distribution point of all its certificates.
        let is_named = |own: &DistributionPoint| points.contains(own) || own.directory.as_ref() == Some(&self.issuer);
        let has_kind = if is_authority { self.has_authorities } else { self.has_people };
        has_kind && self.points.as_ref().is_none_or(|own| own.iter().any(is_named))
    }
}
