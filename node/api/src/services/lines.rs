//! `LineService`: greetings and revocation lists between nodes, and relayed connections for nodes that cannot reach each other directly.

use std::net::SocketAddr;
use std::sync::Arc;

use comity_app::AppError;
use comity_consensus::transport::relayed;
use comity_core::{Cause, FieldProblem, MemberId};
use comity_identity::verifier::server_of;
use comity_identity::{ConnectorLimits, Expectation, MemberConnector, Peer, Proxy, SharedCredentials, SharedTrust};
use comity_proto::v1;
use futures::StreamExt as _;
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status, Streaming};

use crate::caller::context;
use crate::convert;
use crate::revocations::Revocations;
use crate::services::chunks::{Answers, within};
use crate::services::peers::ensure_federation;
use crate::status;

/// The most relayed connections at one time, for all callers.
const RELAYS_MAX: usize = 64;
/// How long the wanted node may take to accept a connection, and for the TLS handshake that first verifies it.
const HANDSHAKE_LIMITS: ConnectorLimits = ConnectorLimits { connect_timeout_ms: 2_000, handshake_timeout_ms: 2_000 };

#[derive(Debug)]
pub(crate) struct Lines {
    node: Arc<comity_app::Node>,
    credentials: SharedCredentials,
    trust: SharedTrust,
    proxy: Option<Proxy>,
    revocations: Revocations,
    permits: Arc<Semaphore>,
}

impl Lines {
    pub(crate) fn new(
        node: Arc<comity_app::Node>,
        credentials: SharedCredentials,
        trust: SharedTrust,
        proxy: Option<Proxy>,
        revocations: Revocations,
    ) -> Self {
        Self { node, credentials, trust, proxy, revocations, permits: Arc::new(Semaphore::new(RELAYS_MAX)) }
    }

    /// A connection to the node of another member, and who has authenticated there.
    ///
    /// INVARIANT: a connection is relayed only to an address at which that member's node has just authenticated. So a
    /// member cannot use its address in the roster to reach anything else in this node's network.
    async fn reach(&self, wanted: &str, caller: MemberId) -> Result<(TcpStream, Peer), Status> {
        let (member, endpoint) = self.endpoint(wanted, caller)?;
        let unreached = || Status::unavailable("that node does not answer this one either");
        let proxy = self.proxy.clone().filter(|proxy| proxy.is_used_for(&endpoint));
        let address = if proxy.is_some() {
            // A proxy would resolve a name for each of the two connections, and could get different addresses.
            endpoint.parse::<SocketAddr>().ok()
        } else {
            tokio::net::lookup_host(endpoint).await.ok().and_then(|mut found| found.next())
        };
        let address = address.ok_or_else(unreached)?.to_string();
        let expectation = Expectation::node_of(member);
        let connector = MemberConnector::new(&self.credentials, self.trust.clone(), expectation, HANDSHAKE_LIMITS);
        let connector = connector.map_err(|_| unreached())?.through(proxy);
        let peer = server_of(connector.connect(&address).await.map_err(|_| unreached())?.get_ref().1, &self.trust);
        let peer = peer.map_err(|_| unreached())?;
        Ok((connector.open(&address).await.map_err(|_| unreached())?, peer))
    }

    fn endpoint(&self, wanted: &str, caller: MemberId) -> Result<(MemberId, String), Status> {
        let member: MemberId = wanted
            .parse()
            .map_err(|_| status::field("member", Cause::Member.explained("expected a member's code, as FR")))?;
        let partner = self.node.members.partners().into_iter().find(|row| row.member == member && member != caller);
        let partner =
            partner.ok_or_else(|| status::of(AppError::NotFound("member whose node can be reached from here")))?;
        Ok((member, partner.endpoint))
    }
}

#[tonic::async_trait]
impl v1::line_service_server::LineService for Lines {
    async fn greet(&self, request: Request<v1::GreetRequest>) -> Result<Response<v1::GreetResponse>, Status> {
        let (caller, _) = context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        if request.stays_behind {
            self.node.monitor.note_behind(caller.peer.member);
        }
        let revocations = Some(self.revocations.versions().summary_for(&request.revocations_digest));
        let timing = self.node.agreed_list.consensus().timing().map(|timing| v1::RaftTiming {
            heartbeat_ms: timing.heartbeat_ms,
            election_min_ms: timing.election_min_ms,
            election_max_ms: timing.election_max_ms,
        });
        let clock = convert::time(comity_system::now());
        let certificate_ends = convert::time(self.credentials.load().valid_until(&self.trust));
        let stays_behind = self.node.monitor.stays_behind();
        let version = env!("CARGO_PKG_VERSION").to_owned();
        Ok(Response::new(v1::GreetResponse { clock, timing, certificate_ends, revocations, stays_behind, version }))
    }

    async fn fetch_revocation_lists(
        &self,
        request: Request<v1::FetchRevocationListsRequest>,
    ) -> Result<Response<v1::FetchRevocationListsResponse>, Status> {
        context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        Ok(Response::new(v1::FetchRevocationListsResponse { lists: self.revocations.files(&request.lists) }))
    }

    type RelayStream = Answers<v1::RelayResponse>;

    async fn relay(
        &self,
        request: Request<Streaming<v1::RelayRequest>>,
    ) -> Result<Response<Self::RelayStream>, Status> {
        let (caller, _) = context(&request)?;
        let mut sent = request.into_inner();
        let first = sent.message().await?.ok_or_else(|| {
            status::field("member", FieldProblem::Required.explained("is missing: the first message names it"))
        })?;
        let permit = Arc::clone(&self.permits).try_acquire_owned().map_err(|_| status::too_busy())?;
        let (socket, peer) = self.reach(&first.member, caller.peer.member).await?;
        let sent = sent.map(|message| message.map(|message| message.data));
        let answers = relayed::pass_on(socket, sent, |data| v1::RelayResponse { data }, permit);
        // The caller's node may be too old to notice this itself.
        let answers = answers.take_until(peer.until_revoked(&self.trust.load()));
        // The first message tells the caller that the connection is open.
        let opened = futures::stream::iter([Ok(v1::RelayResponse::default())]);
        Ok(Response::new(within(caller.lifetime.clone(), opened.chain(answers))))
    }
}
