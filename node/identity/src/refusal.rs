//! Why a certificate was refused.

use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::members::spiffe::InvalidSpiffeId;
use comity_core::{MemberId, Role, SpiffeId, Timestamp, TrustDomain};

/// Why the other side's certificate was refused. Each message says what to do next.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RefusedCertificate {
    #[error("the certificate is not readable X.509: issue a new one")]
    Malformed,
    #[error("the certificate has no URI: expected exactly one, its SPIFFE id; issue a new one")]
    NoUri,
    #[error("the certificate has {count} URIs: expected exactly one, its SPIFFE id; issue a new one")]
    TwoUris { count: usize },
    #[error(
        "the certificate has {count} names beside its URI: expected only the SPIFFE id; issue a new one without DNS names"
    )]
    OtherNames { count: usize },
    #[error("the certificate has no DNS name: issue a node certificate with a DNS name")]
    NoDnsName,
    #[error("the certificate's URI is not a SPIFFE id: {0}; issue a new one")]
    MalformedSpiffe(#[source] InvalidSpiffeId),
    #[error("this is the certificate of an authority, not of a node or person: use one that the authority issued")]
    IsCa,
    #[error("the certificate's key usage lacks digitalSignature: issue a new one")]
    WrongKeyUsage,
    #[error(
        "the certificate's extended key usage does not allow this side of a connection: a server cannot use a person's certificate"
    )]
    WrongPurpose,
    #[error(
        "trust domain {trust_domain} is not in the member list: check the certificate and that both nodes have the \
         same member list"
    )]
    UnknownTrustDomain { trust_domain: TrustDomain },
    #[error(
        "the certificate names trust domain {trust_domain} but was not issued by that member's authority: use one \
         issued by a root in the member list"
    )]
    WrongIssuer { trust_domain: TrustDomain },
    #[error(
        "the certificate names the authority of {trust_domain} but is not signed by it: use one issued by a root in \
         the member list"
    )]
    BadSignature { trust_domain: TrustDomain },
    #[error(
        "no root of trust domain {trust_domain} is valid now: that member must publish a new root, or check this clock"
    )]
    RootNotValid { trust_domain: TrustDomain },
    #[error("the certificate's chain is invalid: {}; issue a new one", chain_problem(.0))]
    Chain(webpki::Error),
    #[error("the certificate expired at {not_after}: issue a new one, or check this clock")]
    Expired { not_after: Timestamp },
    #[error(
        "the certificate, or the intermediate that issued it, was revoked: its holder needs a new one, with a new key"
    )]
    Revoked(Box<PresentedCertificate>),
    #[error("the certificate is not valid before {not_before}: check the clocks on both sides")]
    NotYetValid { not_before: Timestamp },
    #[error("{id} belongs to {actual}, and only {expected} is admitted here: check the address and the certificate")]
    WrongMember { id: SpiffeId, actual: MemberId, expected: MemberId },
    #[error("{id} has a role that is not admitted here; expected {}: nodes use the peer port, people the operator port", list(.expected))]
    WrongRole { id: SpiffeId, expected: &'static [Role] },
}

/// A certificate that a trusted authority has issued. Whoever showed it may not hold its key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PresentedCertificate {
    /// `None` for a smart card.
    pub id: Option<SpiffeId>,
    pub certificate: LoggedCertificate,
}

impl RefusedCertificate {
    pub(crate) fn revoked(id: &SpiffeId, certificate: &LoggedCertificate) -> Self {
        Self::Revoked(Box::new(PresentedCertificate { id: Some(id.clone()), certificate: certificate.clone() }))
    }

    /// A short name of the reason that never changes, for access records and metrics.
    pub fn reason(&self) -> &'static str {
        match self {
            Self::Malformed => "certificate_malformed",
            Self::NoUri => "certificate_no_uri",
            Self::TwoUris { .. } => "certificate_two_uris",
            Self::OtherNames { .. } => "certificate_other_names",
            Self::NoDnsName => "certificate_no_dns_name",
            Self::MalformedSpiffe(_) => "certificate_malformed_spiffe_id",
            Self::IsCa => "certificate_is_ca",
            Self::WrongKeyUsage => "certificate_wrong_key_usage",
            Self::WrongPurpose => "certificate_wrong_purpose",
            Self::UnknownTrustDomain { .. } => "certificate_unknown_trust_domain",
            Self::WrongIssuer { .. } => "certificate_wrong_issuer",
            Self::BadSignature { .. } => "certificate_bad_signature",
            Self::RootNotValid { .. } => "certificate_root_not_valid",
            Self::Chain(_) => "certificate_chain",
            Self::Expired { .. } => "certificate_expired",
            Self::Revoked(_) => "certificate_revoked",
            Self::NotYetValid { .. } => "certificate_not_yet_valid",
            Self::WrongMember { .. } => "certificate_wrong_member",
            Self::WrongRole { .. } => "certificate_wrong_role",
        }
    }
}

/// webpki's own text has the bytes of every algorithm that it knows.
fn chain_problem(error: &webpki::Error) -> String {
    use webpki::Error::{UnsupportedSignatureAlgorithmContext, UnsupportedSignatureAlgorithmForPublicKeyContext};
    match error {
        UnsupportedSignatureAlgorithmContext(_) | UnsupportedSignatureAlgorithmForPublicKeyContext(_) => {
            "a certificate in it is signed with an algorithm that nodes do not accept: expected ECDSA on P-256, P-384 or P-521, Ed25519 or \
             RSA, with SHA-256, SHA-384 or SHA-512"
                .to_owned()
        }
        other => other.to_string().chars().take_while(char::is_ascii_alphanumeric).collect(),
    }
}

fn list(roles: &[Role]) -> String {
    roles.iter().map(|role| role.as_str()).collect::<Vec<_>>().join(", ")
}
