//! Says who is behind a browser's certificate, on the console's port only.

mod address;
mod card_fault;
mod card_files;
mod card_link;
mod card_numbers;
#[cfg(test)]
mod card_tests;
mod card_trust;
mod fault;
mod tls;
mod verdict;

use std::sync::Arc;

use comity_core::{MemberId, Timestamp};
use rustls::CommonState;
use rustls_pki_types::CertificateDer;
use webpki::KeyUsage;

pub use self::address::{ConsoleAddress, InvalidConsoleAddress};
pub use self::card_fault::CardFault;
pub use self::card_files::{CardFileError, CardFiles};
pub use self::card_link::CardAuthority;
pub use self::card_numbers::CardListNumbers;
pub use self::card_trust::{CardRevocations, CardTrust};
pub use self::fault::CertificateFault;
pub use self::tls::{PortCertificate, PortCertificateError, port_config};
pub use self::verdict::{BrowserPeer, Card, RefusedBrowser};
use crate::anchors::SharedTrust;
use crate::certificate::Leaf;
use crate::credentials::Credentials;
use crate::provider::crypto_provider;
use crate::verifier::{Expectation, MemberVerifier, unix_time};

/// The certificates of a finished handshake, the leaf first. Empty if the browser showed none.
#[derive(Debug, Clone)]
pub struct PresentedChain(Arc<[CertificateDer<'static>]>);

impl PresentedChain {
    pub(crate) fn of(session: &CommonState) -> Self {
        Self(session.peer_certificates().unwrap_or_default().iter().take(Credentials::MAX_CHAIN).cloned().collect())
    }

    pub fn certificates(&self) -> &[CertificateDer<'static>] {
        &self.0
    }

    /// Verifies the chain. Call it for each request, so that expiry and revocation count immediately.
    ///
    /// # Errors
    /// What the person is told.
    pub fn identify(
        &self,
        member: MemberId,
        trust: &SharedTrust,
        now: Timestamp,
    ) -> Result<BrowserPeer, RefusedBrowser> {
        let (der, intermediates) = self.0.split_first().ok_or(RefusedBrowser::NoCertificate)?;
        let leaf = Leaf::from_der(der)?;
        let (verifier, not_before) =
            (MemberVerifier::new(trust.clone(), Expectation::people_of(member), &crypto_provider()), leaf.not_before);
        let peer = verifier.check_leaf(leaf, der, intermediates, unix_time(now), KeyUsage::client_auth())?;
        Ok(BrowserPeer { peer, not_before })
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Role;
    use rustls_pki_types::pem::PemObject as _;

    use super::*;
    use crate::anchors::TrustStore;
    use crate::fixtures::{authority, now};
    use crate::pki::{Authority, days};

    #[test]
    fn only_a_valid_certificate_of_a_person_of_this_member_is_admitted() {
        let (fr, de) = (authority("FR", "fr.comity.example"), authority("DE", "de.comity.example"));
        let trust = SharedTrust::new(TrustStore::new(&[fr.anchors(), de.anchors()]).unwrap());
        let identify = |issuer: &Authority, role: Role, after_days: i64| {
            let pem = issuer.issue(role, "ops-1", now(), days(7)).unwrap().chain_pem;
            let chain = PresentedChain([CertificateDer::from_pem_slice(pem.as_bytes()).unwrap()].into());
            let at = Timestamp::from_micros(now().as_micros() + after_days * 86_400_000_000).unwrap();
            chain.identify(fr.member(), &trust, at).map(|known| known.peer.role())
        };
        assert_eq!(identify(&fr, Role::Admin, 0), Ok(Role::Admin));
        assert_eq!(identify(&fr, Role::Admin, 8), Err(RefusedBrowser::Expired));
        assert_eq!(identify(&fr, Role::Admin, -1), Err(RefusedBrowser::NotYetValid));
        assert_eq!(identify(&fr, Role::Node, 0), Err(RefusedBrowser::NotAPerson));
        assert_eq!(identify(&de, Role::Admin, 0), Err(RefusedBrowser::OtherMember));
        let with_the_same_names = authority("FR", "fr.comity.example");
        assert_eq!(identify(&with_the_same_names, Role::Admin, 0), Err(RefusedBrowser::Untrusted));
    }
}
