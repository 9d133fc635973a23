//! The ministry's smart cards. A card proves only a key: the pinned keys say whose it is.
//!
//! INVARIANT: nothing here enters a [`TrustStore`](crate::TrustStore). So no other port takes a card, and no partner
//! gets its authority's roots or lists.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use comity_core::{Timestamp, sha256};
use rustls_pki_types::CertificateDer;
use webpki::{EndEntityCert, KeyUsage};

use crate::browser::verdict::{Card, RefusedBrowser};
use crate::certificate;
use crate::provider::crypto_provider;
use crate::revocation::{CertificateId, CrlNumber, IssuerId, ListId, Serial};
use crate::verifier::unix_time;

/// The authorities that issue the cards, and what they have revoked.
#[derive(Debug)]
pub struct CardTrust {
    pub(super) roots: Vec<CardAuthority>,
    pub(super) intermediates: Vec<CardAuthority>,
    /// Has every authority of which there is a list, even an empty one.
    pub(super) revoked: BTreeMap<IssuerId, BTreeSet<Serial>>,
    /// The number and the file of each list.
    pub(super) lists: BTreeMap<ListId, (CrlNumber, PathBuf)>,
    /// When the first list must be replaced.
    pub(super) next_due: Option<Timestamp>,
}

/// A root or an intermediate.
#[derive(Debug)]
pub struct CardAuthority {
    pub subject: String,
    pub not_after: Timestamp,
    pub(super) not_before: Timestamp,
    pub(super) id: IssuerId,
    pub(super) der: CertificateDer<'static>,
}

impl CardTrust {
    /// Verifies the certificates that a browser has shown, the card's own first.
    ///
    /// # Errors
    /// What the person is told.
    pub fn verify(&self, shown: &[CertificateDer<'_>], now: Timestamp) -> Result<Card, RefusedBrowser> {
        let der = shown.first().ok_or(RefusedBrowser::NoCertificate)?;
        let parsed = certificate::fit_as_leaf(der)?;
        let (not_before, not_after) = certificate::validity(&parsed)?;
        // webpki looks at the dates first. The log names an expired card only if its chain is good.
        let chain = self.chain_at(der, now.max(not_before).min(not_after)).ok_or(RefusedBrowser::Untrusted)?;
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

    /// INVARIANT: intermediates that the browser sends do not count. Nobody would notice that their lists are missing.
    fn chain_at(&self, der: &CertificateDer<'_>, at: Timestamp) -> Option<Vec<CertificateId>> {
        let roots = self.roots.iter().filter(|root| (root.not_before..=root.not_after).contains(&at));
        let anchors: Vec<_> = roots.filter_map(|root| webpki::anchor_from_trusted_cert(&root.der).ok()).collect();
        let intermediates: Vec<_> = self.intermediates.iter().map(|it| CertificateDer::from(&*it.der)).collect();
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
