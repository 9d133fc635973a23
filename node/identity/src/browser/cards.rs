//! The ministry's smart cards. A card proves only a key: the pinned keys say whose it is.
//!
//! INVARIANT: nothing here enters a [`TrustStore`](crate::TrustStore). So no other port takes a card, and no partner
//! gets its authority's roots or lists.

mod files;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::access::certificate::LoggedCertificate;
use comity_core::{MemberId, SpiffeId, Timestamp, sha256};
use rustls_pki_types::CertificateDer;
use webpki::{EndEntityCert, KeyUsage};

pub use self::files::{CardFileError, CardFiles};
use crate::browser::{BrowserPeer, RefusedBrowser};
use crate::certificate;
use crate::peer::Peer;
use crate::provider::crypto_provider;
use crate::refusal::Presented;
use crate::revocation::{CertificateId, IssuerId, Serial};
use crate::verifier::unix_time;

/// The authorities that issue the cards, and what they have revoked.
#[derive(Debug)]
pub struct CardTrust {
    roots: Vec<CardAuthority>,
    intermediates: Vec<CardAuthority>,
    /// Has every authority of which there is a list, even an empty one.
    revoked: BTreeMap<IssuerId, BTreeSet<Serial>>,
    /// When the first list must be replaced.
    next_due: Option<Timestamp>,
}

/// A root or an intermediate.
#[derive(Debug)]
pub struct CardAuthority {
    pub subject: String,
    pub not_after: Timestamp,
    not_before: Timestamp,
    id: IssuerId,
    der: CertificateDer<'static>,
}

/// A card that is valid now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Card {
    /// For people to read. It grants nothing.
    pub subject: String,
    pub logged: LoggedCertificate,
    not_after: Timestamp,
    sha256: [u8; 32],
    chain: Arc<[CertificateId]>,
}

impl CardTrust {
    /// Verifies the certificates that a browser has shown, the card's own first.
    ///
    /// # Errors
    /// What the person is told.
    pub fn verify(&self, shown: &[CertificateDer<'_>], now: Timestamp) -> Result<Card, RefusedBrowser> {
        let (der, sent) = shown.split_first().ok_or(RefusedBrowser::NoCertificate)?;
        let parsed = certificate::fit_as_leaf(der)?;
        let (not_before, not_after) = certificate::validity(&parsed)?;
        // webpki looks at the dates first. The log names an expired card only if its chain is good.
        let chain = self.chain_at(der, sent, now.max(not_before).min(not_after)).ok_or(RefusedBrowser::Untrusted)?;
        let card = Card {
            subject: parsed.subject().to_string(),
            logged: certificate::logged(&parsed, not_before),
            not_after,
            sha256: sha256(der),
            chain: chain.into(),
        };
        let is_revoked = |id: &CertificateId| self.revoked.get(&id.issuer).is_some_and(|all| all.contains(&id.serial));
        if card.chain.iter().any(is_revoked) {
            Err(RefusedBrowser::Revoked(card.presented()))
        } else if not_after < now {
            Err(RefusedBrowser::CardExpired(card.presented()))
        } else if now < not_before {
            Err(RefusedBrowser::NotYetValid)
        } else {
            Ok(card)
        }
    }

    fn chain_at(
        &self,
        der: &CertificateDer<'_>,
        sent: &[CertificateDer<'_>],
        at: Timestamp,
    ) -> Option<Vec<CertificateId>> {
        let roots = self.roots.iter().filter(|root| (root.not_before..=root.not_after).contains(&at));
        let anchors: Vec<_> = roots.filter_map(|root| webpki::anchor_from_trusted_cert(&root.der).ok()).collect();
        let known = self.intermediates.iter().map(|it| it.der.as_ref());
        let intermediates: Vec<_> = known.chain(sent.iter().map(AsRef::as_ref)).map(CertificateDer::from).collect();
        let algorithms = crypto_provider().signature_verification_algorithms.all;
        let leaf = EndEntityCert::try_from(der).ok()?;
        let usage = KeyUsage::client_auth();
        let path =
            leaf.verify_for_usage(algorithms, &anchors, &intermediates, unix_time(at), usage, None, None).ok()?;
        CertificateId::of_path(&path)
    }

    /// When a list was due, if that has passed. It stays in force.
    pub fn overdue_since(&self, now: Timestamp) -> Option<Timestamp> {
        self.next_due.filter(|due| *due < now)
    }

    /// The roots, then the intermediates.
    pub fn authorities(&self) -> impl Iterator<Item = &CardAuthority> {
        self.roots.iter().chain(&self.intermediates)
    }

    /// How many certificates an authority has revoked. `None` without a list of it.
    pub fn revoked_by(&self, authority: &CardAuthority) -> Option<usize> {
        self.revoked.get(&authority.id).map(BTreeSet::len)
    }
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

    pub(super) fn presented(&self) -> Box<Presented> {
        Box::new(Presented { id: None, certificate: self.logged.clone() })
    }
}
