//! Why a card, or an authority of the cards, is not accepted.

use std::path::PathBuf;

use comity_core::Timestamp;

use crate::public_key::UnusableKey;
use crate::refusal::RefusedCertificate;

/// It is for the administrator, and names no holder of a card.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{certificate}: {cause}")]
pub struct CardFault {
    /// An authority with its file, or the issuer of a card.
    pub(super) certificate: String,
    pub(super) cause: Cause,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum Cause {
    #[error("it cannot be read as a certificate: fetch it again")]
    Malformed,
    #[error("it is no authority, or may not sign certificates: expected the certificates of those who issue the cards")]
    NoAuthority,
    #[error("it is not for signing in (digitalSignature, clientAuth): choose the certificate for authentication")]
    NotForClients,
    #[error("its extended key usage lacks clientAuth, so it cannot issue cards for signing in: remove it")]
    IssuesNoClients,
    #[error("it has the unknown critical extension {0}: have it issued without")]
    CriticalExtension(String),
    #[error(transparent)]
    Key(UnusableKey),
    #[error("it is signed with {0}, which nodes do not accept: expected SHA-256, SHA-384 or SHA-512, or Ed25519")]
    Algorithm(&'static str),
    #[error("no key of {0:?} under card_roots has signed it: add that authority's certificate to card_intermediates")]
    UnknownIssuer(String),
    #[error("it allows fewer authorities below it than lie between it and the card (pathLenConstraint)")]
    TooDeep,
    #[error("it expired at {0}: replace or remove it")]
    Expired(Timestamp),
    #[error("it is not valid before {0}: wait until then, or check the clock")]
    NotYetValid(Timestamp),
    #[error("it is revoked by {}: replace or remove it", .0.display())]
    Revoked(PathBuf),
    #[error("card_revocation_lists has lists of its issuer, but none that covers it: add {0}")]
    ListMissing(String),
    #[error("its revocation list {} is overdue: fetch the newest", .0.display())]
    ListOverdue(PathBuf),
}

impl CardFault {
    /// Whether the holder has only chosen another of the card's certificates than that for signing in.
    pub fn is_wrong_choice(&self) -> bool {
        self.cause == Cause::NotForClients
    }

    /// Whether the card may be fine, and only a revocation list for it is missing or overdue.
    pub fn lacks_list(&self) -> bool {
        matches!(self.cause, Cause::ListMissing(_) | Cause::ListOverdue(_))
    }

    /// As [`RefusedCertificate::reason`].
    pub(super) fn reason(&self) -> &'static str {
        match self.cause {
            Cause::Malformed => RefusedCertificate::Malformed.reason(),
            Cause::NotForClients => RefusedCertificate::WrongPurpose.reason(),
            Cause::UnknownIssuer(_) => "certificate_wrong_issuer",
            Cause::Revoked(_) => "certificate_revoked",
            Cause::NoAuthority
            | Cause::IssuesNoClients
            | Cause::CriticalExtension(_)
            | Cause::Key(_)
            | Cause::Algorithm(_)
            | Cause::TooDeep
            | Cause::Expired(_)
            | Cause::NotYetValid(_)
            | Cause::ListMissing(_)
            | Cause::ListOverdue(_) => "certificate_chain",
        }
    }
}
