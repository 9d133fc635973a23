//! Says for each request of a browser who the person is, and connects them to the access layer.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use axum::Router;
use axum::http::Request;
use comity_api::InProcess;
use comity_app::Node;
use comity_console::{Admission, CALLING, NotAdmitted};
use comity_core::{Role, SpiffeId};
use comity_identity::acceptor::RefusalReporter;
use comity_identity::browser::{BrowserPeer, Card, PresentedChain, RefusedBrowser};
use comity_identity::{Peer, SharedTrust};
use tonic::codegen::Service;
use tonic::transport::Channel;

use super::refused_cards::RefusedCards;
use crate::console::console_files::SharedCards;

/// On an open connection, beside the check of each request.
const CARD_CHECK_EVERY: Duration = Duration::from_secs(2);

pub(super) struct Admitter {
    pub(super) node: Arc<Node>,
    pub(super) trust: SharedTrust,
    pub(super) in_process: InProcess,
    pub(super) reporter: RefusalReporter,
    pub(super) cards: Option<SharedCards>,
    pub(super) refused_cards: RefusedCards,
}

/// A person of this member.
pub(super) struct IdentifiedPerson {
    /// One for each role, and never none. Only a card has several, all with the same name.
    pub(super) roles: Vec<BrowserPeer>,
    pub(super) has_card: bool,
}

impl Admitter {
    pub(super) fn identify(&self, chain: &PresentedChain) -> Result<IdentifiedPerson, RefusedBrowser> {
        let now = comity_system::now();
        match (chain.identify(self.node.members.member(), &self.trust, now), &self.cards) {
            (Err(RefusedBrowser::Untrusted), Some(cards)) => match &*cards.load() {
                Ok(cards) => self.holder_of(cards.verify(chain.certificates(), now)?),
                Err(_) => Err(RefusedBrowser::CardsDisabled),
            },
            (identified, _) => identified.map(|person| IdentifiedPerson { roles: vec![person], has_card: false }),
        }
    }

    /// INVARIANT: a card counts only while pinning is on. While it is off, one person can list any key.
    fn holder_of(&self, card: Card) -> Result<IdentifiedPerson, RefusedBrowser> {
        let member = self.node.members.member();
        let trust = self.trust.load();
        let trust_domain = trust.trust_domain_of(member).ok_or(RefusedBrowser::Untrusted)?;
        let enforced = self.node.pins.in_force().filter(|it| it.applied.pins.enforced);
        let pins = enforced.iter().flat_map(|it| it.applied.pins.pins()).filter(|(.., key)| *key == card.logged.key);
        let ids = pins.filter_map(|(name, role, _)| SpiffeId::new(trust_domain.clone(), role, name).ok());
        let roles: Vec<_> = ids.map(|id| card.held_by(member, id)).collect();
        if roles.is_empty() {
            return Err(RefusedBrowser::CardNotPinned { card: Box::new(card), is_pinning_on: enforced.is_some() });
        }
        Ok(IdentifiedPerson { roles, has_card: true })
    }

    /// Resolves when a card is no longer admitted. The access layer knows nothing of the cards' revocation lists, so it
    /// would let a request of several minutes go on.
    pub(super) async fn until_refused(&self, card: &PresentedChain) {
        while self.identify(card).is_ok() {
            tokio::time::sleep(CARD_CHECK_EVERY).await;
        }
    }
}

/// The pages, for the requests of one connection.
#[derive(Clone)]
pub(super) struct IdentifiedPages {
    admitter: Arc<Admitter>,
    pages: Router,
    chain: PresentedChain,
    remote: SocketAddr,
    /// The last request's caller, and the channel that knows it.
    channel: Arc<Mutex<Option<(Peer, Channel)>>>,
}

impl IdentifiedPages {
    pub(super) fn new(admitter: Arc<Admitter>, pages: Router, chain: PresentedChain, remote: SocketAddr) -> Self {
        Self { admitter, pages, chain, remote, channel: Arc::default() }
    }

    /// INVARIANT: the certificate is verified for every request, so revocation and expiry end a session.
    fn admission(&self, chosen: Option<Role>) -> Admission {
        let all = match self.admitter.identify(&self.chain) {
            Ok(identified) => identified.roles,
            Err(refused) => {
                if let RefusedBrowser::CardFault { fault, presented } = &refused {
                    self.admitter.refused_cards.note(fault, presented.is_some());
                }
                self.admitter.reporter.report_presented(self.remote, refused.reason(), refused.presented());
                return Admission::refused(not_admitted(refused, self.admitter.cards.is_some()));
            }
        };
        let mut roles: Vec<Role> = all.iter().map(|it| it.peer.role()).collect();
        let acting = all.into_iter().find(|it| roles.len() == 1 || Some(it.peer.role()) == chosen);
        let Some(BrowserPeer { peer, not_before }) = acting else {
            return Admission::refused(NotAdmitted::RoleNotChosen(roles));
        };
        roles.retain(|role| *role != peer.role());
        let (members, channel) = (&self.admitter.node.members, self.channel_of(&peer));
        let (genesis, validity) = (Arc::clone(members.genesis()), [not_before, peer.not_after]);
        let node = comity_client::Node::in_process(channel, CALLING, genesis, members.roster_row(), peer.id, validity);
        Admission::granted(node, peer.certificate_sha256, roles)
    }

    fn channel_of(&self, peer: &Peer) -> Channel {
        let mut last = self.channel.lock().unwrap_or_else(PoisonError::into_inner);
        last.take_if(|(caller, _)| caller != peer);
        last.get_or_insert_with(|| (peer.clone(), self.admitter.in_process.channel(peer.clone(), self.remote)))
            .1
            .clone()
    }
}

impl<B> Service<Request<B>> for IdentifiedPages
where
    Router: Service<Request<B>>,
{
    type Response = <Router as Service<Request<B>>>::Response;
    type Error = <Router as Service<Request<B>>>::Error;
    type Future = <Router as Service<Request<B>>>::Future;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        <Router as Service<Request<B>>>::poll_ready(&mut self.pages, cx)
    }

    fn call(&mut self, mut request: Request<B>) -> Self::Future {
        let admission = self.admission(comity_console::chosen_role(request.headers()));
        request.extensions_mut().insert(admission);
        self.pages.call(request)
    }
}

fn not_admitted(refused: RefusedBrowser, takes_cards: bool) -> NotAdmitted {
    match refused {
        RefusedBrowser::NoCertificate if takes_cards => NotAdmitted::NoCard,
        RefusedBrowser::Untrusted if takes_cards => NotAdmitted::UntrustedCard,
        RefusedBrowser::CardFault { fault, .. } if fault.lacks_list() => NotAdmitted::CardsDisabled,
        RefusedBrowser::CardFault { .. } => NotAdmitted::UntrustedCard,
        RefusedBrowser::CardsDisabled => NotAdmitted::CardsDisabled,
        RefusedBrowser::CardNotPinned { card, is_pinning_on } => {
            NotAdmitted::CardNotPinned { subject: card.subject, key: card.logged.key, is_pinning_on }
        }
        RefusedBrowser::NoCertificate => NotAdmitted::NoCertificate,
        RefusedBrowser::Untrusted => NotAdmitted::Untrusted,
        RefusedBrowser::OtherMember => NotAdmitted::OtherMember,
        RefusedBrowser::NotAPerson => NotAdmitted::NotAPerson,
        RefusedBrowser::Expired | RefusedBrowser::CardExpired(_) => NotAdmitted::Expired,
        RefusedBrowser::NotYetValid => NotAdmitted::NotYetValid,
        RefusedBrowser::Revoked(_) => NotAdmitted::Revoked,
    }
}
