//! Tells the approvals whether the certificate or card of a request's author is revoked.

use comity_app::RevocationTest;
use comity_core::{MemberId, Timestamp};
use comity_identity::SharedTrust;
use comity_identity::revocation::CertificateId;

use crate::console::console_files::SharedCards;

pub(crate) struct RevokedAuthors {
    pub(crate) member: MemberId,
    pub(crate) trust: SharedTrust,
    /// `None` if people have no smart cards.
    pub(crate) cards: Option<SharedCards>,
}

impl RevocationTest for RevokedAuthors {
    fn is_revoked(&self, chain: &str) -> bool {
        let Some(chain) = CertificateId::chain_from_text(chain) else { return true };
        let trust = self.trust.load();
        let is_revoked_card = |cards: &SharedCards| match &*cards.load() {
            Ok(cards) => cards.is_revoked(&chain),
            // While the cards' files cannot be read, no card is admitted, and none of their requests is.
            Err(_) => chain.last().is_some_and(|top| !trust.has_root(self.member, top.issuer)),
        };
        trust.is_revoked(self.member, &chain) || self.cards.as_ref().is_some_and(is_revoked_card)
    }

    fn has_revoked_since(&self, time: Timestamp) -> bool {
        // A revocation list has whole seconds.
        let is_since = |last: Option<Timestamp>| last.is_some_and(|last| last.as_seconds() >= time.as_seconds());
        let of_cards = |cards: &SharedCards| match &*cards.load() {
            Ok(cards) => is_since(cards.last_revoked()),
            Err(_) => true,
        };
        is_since(self.trust.load().last_revoked(self.member)) || self.cards.as_ref().is_some_and(of_cards)
    }
}
