//! Says for each request of a browser who the person is, and connects them to the access layer.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use axum::Router;
use axum::http::Request;
use comity_api::InProcess;
use comity_app::Node;
use comity_console::{Admission, CALLING, NotAdmitted};
use comity_identity::acceptor::RefusalReporter;
use comity_identity::browser::{BrowserPeer, PresentedChain, RefusedBrowser};
use comity_identity::{Peer, SharedTrust};
use tonic::codegen::Service;
use tonic::transport::Channel;

pub(super) struct Admitter {
    pub(super) node: Arc<Node>,
    pub(super) trust: SharedTrust,
    pub(super) in_process: InProcess,
    pub(super) reporter: RefusalReporter,
}

impl Admitter {
    pub(super) fn identify(&self, chain: &PresentedChain) -> Result<BrowserPeer, RefusedBrowser> {
        chain.identify(self.node.members.member(), &self.trust, comity_system::now())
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
    fn admission(&self) -> Admission {
        let BrowserPeer { peer, not_before } = match self.admitter.identify(&self.chain) {
            Ok(browser) => browser,
            Err(refused) => {
                let presented = if let RefusedBrowser::Revoked(it) = &refused { Some(it.clone()) } else { None };
                self.admitter.reporter.report_presented(self.remote, refused.reason(), presented);
                return Admission::refused(not_admitted(&refused));
            }
        };
        let (members, channel) = (&self.admitter.node.members, self.channel_of(&peer));
        let (genesis, validity) = (Arc::clone(members.genesis()), [not_before, peer.not_after]);
        let node = comity_client::Node::in_process(channel, CALLING, genesis, members.roster_row(), peer.id, validity);
        Admission::granted(node, peer.certificate_sha256)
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
        request.extensions_mut().insert(self.admission());
        self.pages.call(request)
    }
}

fn not_admitted(refused: &RefusedBrowser) -> NotAdmitted {
    match refused {
        RefusedBrowser::NoCertificate => NotAdmitted::NoCertificate,
        RefusedBrowser::Untrusted => NotAdmitted::Untrusted,
        RefusedBrowser::OtherMember => NotAdmitted::OtherMember,
        RefusedBrowser::NotAPerson => NotAdmitted::NotAPerson,
        RefusedBrowser::Expired => NotAdmitted::Expired,
        RefusedBrowser::NotYetValid => NotAdmitted::NotYetValid,
        RefusedBrowser::Revoked(_) => NotAdmitted::Revoked,
    }
}
