//! What a browser's certificate turns out to be: a person's, a smart card, or refused.

use std::sync::Arc;

use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::{MemberId, SpiffeId, Timestamp};

use crate::browser::card_fault::CardFault;
use crate::peer::Peer;
use crate::refusal::{PresentedCertificate, RefusedCertificate};
use crate::revocation::CertificateId;

/// A person of this member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrowserPeer {
    pub peer: Peer,
    /// The beginning of the certificate's validity.
    pub not_before: Timestamp,
}

/// Why a browser is not admitted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RefusedBrowser {
    NoCertificate,
    /// No trusted authority issued it, or it is not for a client.
    Untrusted,
    OtherMember,
    /// It is a node's.
    NotAPerson,
    Expired,
    NotYetValid,
    Revoked(Box<PresentedCertificate>),
    CardExpired(Box<PresentedCertificate>),
    /// `presented` is `None` unless an authority under the cards' roots has issued it.
    CardFault {
        fault: Box<CardFault>,
        presented: Option<Box<PresentedCertificate>>,
    },
    /// Its key is not pinned, or pinning is off.
    CardNotPinned {
        card: Box<Card>,
        is_pinning_on: bool,
    },
    /// It may be a card, but a file about the cards cannot be used.
    CardsDisabled,
}

impl From<RefusedCertificate> for RefusedBrowser {
    fn from(refused: RefusedCertificate) -> Self {
        match refused {
            RefusedCertificate::WrongMember { .. } => Self::OtherMember,
            RefusedCertificate::WrongRole { .. } => Self::NotAPerson,
            RefusedCertificate::Expired { .. } => Self::Expired,
            RefusedCertificate::NotYetValid { .. } => Self::NotYetValid,
            RefusedCertificate::Revoked(presented) => Self::Revoked(presented),
            _ => Self::Untrusted,
        }
    }
}

impl RefusedBrowser {
    /// A short name that never changes, for access records.
    pub fn reason(&self) -> &'static str {
        match self {
            Self::NoCertificate => "no_certificate",
            Self::Untrusted => "certificate_wrong_issuer",
            Self::OtherMember => "certificate_wrong_member",
            Self::NotAPerson => "certificate_wrong_role",
            Self::Expired | Self::CardExpired(_) => "certificate_expired",
            Self::NotYetValid => "certificate_not_yet_valid",
            Self::Revoked(_) => "certificate_revoked",
            Self::CardFault { fault, .. } => fault.reason(),
            Self::CardNotPinned { .. } => "card_not_pinned",
            Self::CardsDisabled => "cards_disabled",
        }
    }

    /// What the access log names, if a trusted authority has issued it.
    pub fn presented(&self) -> Option<Box<PresentedCertificate>> {
        match self {
            Self::Revoked(presented) | Self::CardExpired(presented) => Some(presented.clone()),
            Self::CardFault { presented, .. } => presented.clone(),
            Self::CardNotPinned { card, .. } => Some(card.presented()),
            _ => None,
        }
    }
}

/// A card that is valid now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Card {
    /// For people to read. It grants nothing.
    pub subject: String,
    pub logged: LoggedCertificate,
    pub(super) not_after: Timestamp,
    pub(super) sha256: [u8; 32],
    pub(super) chain: Arc<[CertificateId]>,
}

impl Card {
    /// The card's holder, under a name and role for which its key is pinned.
    pub fn held_by(&self, member: MemberId, id: SpiffeId) -> BrowserPeer {
        let peer = Peer {
            member,
            id,
            not_after: self.not_after,
            certificate_sha256: self.sha256,
            logged: self.logged.clone(),
            chain: Arc::clone(&self.chain),
        };
        BrowserPeer { peer, not_before: self.logged.issued }
    }

    pub(super) fn presented(&self) -> Box<PresentedCertificate> {
        Box::new(PresentedCertificate { id: None, certificate: self.logged.clone() })
    }
}
