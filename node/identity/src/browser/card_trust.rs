//! The ministry's smart cards. A card proves only a key: the pinned keys say whose it is.
//!
//! INVARIANT: nothing here enters a [`TrustStore`](crate::TrustStore). So no other port takes a card, and no partner
//! gets its authority's roots or lists.

use std::collections::BTreeSet;
use std::path::PathBuf;

use comity_core::{Timestamp, sha256};
use rustls_pki_types::CertificateDer;

use crate::browser::card_fault::{CardFault, Cause};
use crate::browser::card_link::{CardAuthority, Link, ensure_is_card};
use crate::browser::verdict::{Card, RefusedBrowser};
use crate::certificate;
use crate::revocation::coverage::Coverage;
use crate::revocation::{CertificateId, CrlNumber, ListId, Serial};
use crate::x500_name::X500Name;

/// The authorities that issue the cards, and what they have revoked.
#[derive(Debug)]
pub struct CardTrust {
    /// The roots, then the intermediates.
    pub(super) authorities: Vec<CardAuthority>,
    pub(super) unreadable: Vec<CardFault>,
    pub(super) lists: Vec<CardList>,
}

#[derive(Debug)]
pub(super) struct CardList {
    pub(super) file: PathBuf,
    pub(super) id: ListId,
    pub(super) number: CrlNumber,
    pub(super) next_due: Option<Timestamp>,
    pub(super) coverage: Coverage,
    /// Those of its signer.
    pub(super) roots: BTreeSet<X500Name>,
    pub(super) serials: BTreeSet<Serial>,
    pub(super) last_revoked: Option<Timestamp>,
}

/// What the lists of one authority say together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CardRevocations {
    pub count: usize,
    /// Whether one of them covers any card, whatever its distribution point.
    pub cover_all_cards: bool,
    /// Whether one of them is signed with this key of the authority.
    pub has_own_list: bool,
}

impl CardTrust {
    /// Verifies the certificates that a browser has shown, the card's own first.
    ///
    /// INVARIANT: intermediates that the browser sends do not count. Nobody would notice that their lists are missing.
    ///
    /// # Errors
    /// What the person is told.
    pub fn verify(&self, shown: &[CertificateDer<'_>], now: Timestamp) -> Result<Card, RefusedBrowser> {
        let der = shown.first().ok_or(RefusedBrowser::NoCertificate)?;
        let parsed = certificate::parse(der)?;
        let (not_before, not_after) = certificate::validity(&parsed)?;
        let link = Link::of_card(&parsed, &self.authorities);
        let checked = ensure_is_card(der).map_err(|cause| link.fault(cause)).and_then(|()| self.chain(&link, now));
        let card = Card {
            subject: parsed.subject().to_string(),
            logged: certificate::logged_certificate(&parsed, not_before),
            not_after,
            sha256: sha256(der),
            chain: checked.clone().unwrap_or_default().into(),
        };
        // The access log names only a certificate that an authority under the roots has issued.
        let is_issued = self.signers(&link).any(|(_, signer)| !signer.roots.is_empty());
        match checked {
            Err(fault) if !is_issued => Err(RefusedBrowser::CardFault { fault: Box::new(fault), presented: None }),
            Err(CardFault { cause: Cause::Revoked(_), .. }) => Err(RefusedBrowser::Revoked(card.presented())),
            _ if not_after < now => Err(RefusedBrowser::CardExpired(card.presented())),
            _ if now < not_before => Err(RefusedBrowser::NotYetValid),
            Err(fault) => Err(RefusedBrowser::CardFault { fault: Box::new(fault), presented: Some(card.presented()) }),
            Ok(_) => Ok(card),
        }
    }

    /// The doctor's question is the same as that of signing in: can this authority vouch for a card now?
    ///
    /// # Errors
    /// What is wrong with it, or with an authority above it.
    pub fn ensure_vouches(&self, authority: &CardAuthority, now: Timestamp) -> Result<(), CardFault> {
        authority.ensure_fit(0, now)?;
        let mut tried = vec![usize::MAX; self.authorities.len()];
        self.chain_above(authority, 0, now, &mut tried).map(drop)
    }

    /// The certificates from a card to a root.
    fn chain(&self, card: &Link, now: Timestamp) -> Result<Vec<CertificateId>, CardFault> {
        self.search(card, 0, now, &mut vec![usize::MAX; self.authorities.len()])
    }

    fn chain_above(
        &self,
        authority: &CardAuthority,
        below: usize,
        now: Timestamp,
        tried: &mut [usize],
    ) -> Result<Vec<CertificateId>, CardFault> {
        if authority.is_root {
            return Ok(Vec::new());
        }
        self.search(&authority.link, below + usize::from(!authority.is_self_issued()), now, tried)
    }

    /// Any valid way to a root will do. `below` counts the authorities between the card and this link's signer, and
    /// `tried` has the lowest such count with which each authority was tried, so that circles end.
    fn search(
        &self,
        link: &Link,
        below: usize,
        now: Timestamp,
        tried: &mut [usize],
    ) -> Result<Vec<CertificateId>, CardFault> {
        self.ensure_unrevoked(link, now).map_err(|cause| link.fault(cause))?;
        let mut faults = Vec::new();
        for (place, signer) in self.signers(link) {
            let Some(lowest) = tried.get_mut(place).filter(|lowest| below < **lowest) else { continue };
            *lowest = below;
            match signer.ensure_fit(below, now).and_then(|()| self.chain_above(signer, below, now, tried)) {
                Ok(above) => {
                    let own = CertificateId { issuer: signer.id, serial: link.serial.clone() };
                    return Ok(std::iter::once(own).chain(above).collect());
                }
                Err(fault) => faults.push(fault),
            }
        }
        // Nothing verifies with a key of a kind that nodes do not know.
        let namesakes = self.authorities.iter().filter(|it| link.signers.is_empty() && it.name == link.issuer);
        let of_keys = namesakes.filter_map(CardAuthority::why_no_signer).filter(|it| matches!(it.cause, Cause::Key(_)));
        // A way that ends at no root says less than one with a broken link.
        let telling = faults.into_iter().chain(of_keys).min_by_key(|it| matches!(it.cause, Cause::UnknownIssuer(_)));
        Err(telling.unwrap_or_else(|| link.fault(link.without_signer.clone())))
    }

    fn signers<'a>(&'a self, link: &'a Link) -> impl Iterator<Item = (usize, &'a CardAuthority)> {
        link.signers.iter().filter_map(|place| Some((*place, self.authorities.get(*place)?)))
    }

    fn ensure_unrevoked(&self, link: &Link, now: Timestamp) -> Result<(), Cause> {
        let lists = Vec::from_iter(self.signers(link).flat_map(|(_, signer)| self.lists_of(signer)));
        if let Some(list) = lists.iter().find(|list| list.serials.contains(&link.serial)) {
            return Err(Cause::Revoked(list.file.clone()));
        }
        let covering = lists.iter().filter(|list| list.coverage.covers(&link.points, link.is_authority));
        // INVARIANT: an overdue list counts as a missing one, because its successor may revoke this certificate.
        let (overdue, current): (Vec<&&CardList>, Vec<_>) =
            covering.partition(|list| list.next_due.is_some_and(|due| due < now));
        if lists.is_empty() || !current.is_empty() {
            return Ok(());
        }
        if let Some(list) = overdue.first() {
            return Err(Cause::ListOverdue(list.file.clone()));
        }
        let points = Vec::from_iter(link.points.iter().map(|point| format!("{:?}", point.text)));
        Err(Cause::ListMissing(match points.is_empty() {
            true => "the issuer's complete list".to_owned(),
            false => format!("the list from {}", points.join(" or ")),
        }))
    }

    /// An authority may sign its lists with a newer key than its cards (RFC 5280, section 6.3.3 f).
    fn lists_of<'a>(&'a self, authority: &'a CardAuthority) -> impl Iterator<Item = &'a CardList> {
        let is_own = |list: &&CardList| list.coverage.issuer == authority.name;
        self.lists.iter().filter(is_own).filter(|list| !list.roots.is_disjoint(&authority.roots))
    }

    /// Whether a card or an authority of this chain is revoked, however long ago the card was verified.
    pub fn is_revoked(&self, chain: &[CertificateId]) -> bool {
        chain.iter().any(|id| {
            let issuers = self.authorities.iter().filter(|authority| authority.id == id.issuer);
            issuers.flat_map(|issuer| self.lists_of(issuer)).any(|list| list.serials.contains(&id.serial))
        })
    }

    /// When an authority has last revoked a certificate.
    pub fn last_revoked(&self) -> Option<Timestamp> {
        self.lists.iter().filter_map(|list| list.last_revoked).max()
    }

    /// When a list was due, if that has passed. The cards that it covers do not sign in then.
    pub fn overdue_since(&self, now: Timestamp) -> Option<Timestamp> {
        self.lists.iter().filter_map(|list| list.next_due).min().filter(|due| *due < now)
    }

    /// The roots, then the intermediates.
    pub fn authorities(&self) -> &[CardAuthority] {
        &self.authorities
    }

    /// The certificates in the files that were left out.
    pub fn unreadable(&self) -> &[CardFault] {
        &self.unreadable
    }

    /// `None` without a list of it.
    pub fn revocations_of(&self, authority: &CardAuthority) -> Option<CardRevocations> {
        let lists = Vec::from_iter(self.lists_of(authority));
        (!lists.is_empty()).then(|| CardRevocations {
            count: lists.iter().flat_map(|list| &list.serials).collect::<BTreeSet<_>>().len(),
            cover_all_cards: lists.iter().any(|list| list.coverage.covers(&[], false)),
            has_own_list: lists.iter().any(|list| list.id.issuer == authority.id),
        })
    }
}
