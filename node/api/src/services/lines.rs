//! `LineService`: greetings between nodes, and relayed connections for nodes that cannot reach each other directly.

use std::sync::Arc;
use std::time::Duration;

use comity_app::AppError;
use comity_consensus::relayed;
use comity_core::{FieldProblem, MemberId, Timestamp};
use comity_identity::{ConnectorLimits, Expectation, MemberConnector, SharedCredentials, SharedTrust};
use comity_proto::v1;
use futures::StreamExt as _;
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status, Streaming};

use crate::caller::context;
use crate::convert;
use crate::services::chunks::{Answers, within};
use crate::services::peers::ensure_federation;
use crate::status;

/// The most relayed connections at one time, for all callers.
const RELAYS_MAX: usize = 64;
/// How long the wanted node may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The timeouts of the TLS handshake that first verifies the wanted node.
const HANDSHAKE_LIMITS: ConnectorLimits = ConnectorLimits { connect_timeout_ms: 2_000, handshake_timeout_ms: 2_000 };

#[derive(Debug)]
pub(crate) struct Lines {
    node: Arc<comity_app::Node>,
    credentials: SharedCredentials,
    trust: SharedTrust,
    permits: Arc<Semaphore>,
}

impl Lines {
    pub(crate) fn new(node: Arc<comity_app::Node>, credentials: SharedCredentials, trust: SharedTrust) -> Self {
        Self { node, credentials, trust, permits: Arc::new(Semaphore::new(RELAYS_MAX)) }
    }

    /// A connection to the node of another member.
    ///
    /// INVARIANT: a connection is relayed only to an address at which that member's node has just authenticated. So a
    /// member cannot use its address in the roster to reach anything else in this node's network.
    async fn reach(&self, wanted: &str, caller: MemberId) -> Result<TcpStream, Status> {
        let (member, endpoint) = self.endpoint(wanted, caller)?;
        let unreached = || Status::unavailable("that node does not answer this one either");
        let address = tokio::net::lookup_host(endpoint).await.ok().and_then(|mut found| found.next());
        let address = address.ok_or_else(unreached)?;
        let expectation = Expectation::node_of(member);
        let connector = MemberConnector::new(&self.credentials, self.trust.clone(), expectation, HANDSHAKE_LIMITS);
        let connector = connector.map_err(|_| unreached())?;
        connector.connect(&address.to_string()).await.map_err(|_| unreached())?;
        let socket = tokio::time::timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await;
        let socket = socket.map_err(|_| unreached())?.map_err(|_| unreached())?;
        socket.set_nodelay(true).map_err(|_| unreached())?;
        Ok(socket)
    }

    fn endpoint(&self, wanted: &str, caller: MemberId) -> Result<(MemberId, String), Status> {
        let member: MemberId = wanted
            .parse()
            .map_err(|_| status::field("member", FieldProblem::Invalid.explained("expected a member's code, as FR")))?;
        let partner = self.node.members.partners().into_iter().find(|row| row.member == member && member != caller);
        let partner =
            partner.ok_or_else(|| status::of(AppError::NotFound("member whose node can be reached from here")))?;
        Ok((member, partner.endpoint))
    }
}

#[tonic::async_trait]
impl v1::line_service_server::LineService for Lines {
    async fn greet(&self, request: Request<v1::GreetRequest>) -> Result<Response<v1::GreetResponse>, Status> {
        context(&request)?;
        ensure_federation(&self.node, &request.into_inner().federation)?;
        let timing = self.node.agreed_list.consensus().timing().map(|timing| v1::RaftTiming {
            heartbeat_ms: timing.heartbeat_ms,
            election_min_ms: timing.election_min_ms,
            election_max_ms: timing.election_max_ms,
        });
        let clock = convert::time(Timestamp::from_jiff(jiff::Timestamp::now()));
        let certificate_ends = convert::time(self.credentials.load().not_after());
        Ok(Response::new(v1::GreetResponse { clock, timing, certificate_ends }))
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
        let socket = self.reach(&first.member, caller.peer.member).await?;
        let sent = sent.map(|message| message.map(|message| message.data));
        let answers = relayed::pass_on(socket, sent, |data| v1::RelayResponse { data }, permit);
        // The first message tells the caller that the connection is open.
        let opened = futures::stream::iter([Ok(v1::RelayResponse::default())]);
        Ok(Response::new(within(caller.lifetime.clone(), opened.chain(answers))))
    }
}
