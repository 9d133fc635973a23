//! One HTTP/2 channel to the node of each other member, and of each recipient.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error as _;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard};
use std::time::Duration;

use comity_core::MemberId;
use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::{MemberStatus, Roster};
use comity_core::values::canonical::Hex32;
use comity_identity::{
    ConnectError, ConnectorLimits, Expectation, MemberAnchors, MemberConnector, Proxy, SharedCredentials, SharedTrust,
    TrustStore, causes, explain_tls_error, root_cause,
};
use comity_proto::v1::consensus_service_client::ConsensusServiceClient;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use tokio::time::Instant;
use tonic::transport::{Channel, Endpoint};
use tonic::{Request, Response, Status, TimeoutExpired};
use tonic_types::StatusExt as _;

use crate::reads::unreachable_nodes::Unheard;
use crate::runtime::random::jitter;
use crate::transport::bandwidth::InFlightRequest;
use crate::transport::idle_timeout::{PING_INTERVAL, PING_TIMEOUT};
use crate::transport::route::{Detour, RelayCandidate, RelayCandidates, Route, SharedDetour};
use crate::transport::wire::{AppendResponse, InvalidMessage, MESSAGE_MAX_BYTES, Sender};
use crate::types::NodeId;
use crate::validation::peer_answer::{ConfirmedEntries, ImplausibleAnswer, SentEntries};

/// How long to wait before trying to reach a node again, in milliseconds. [`jitter`] shortens each wait.
const BACKOFF_MIN_MS: u64 = 50;
const BACKOFF_MAX_MS: u64 = 1_000;
/// How long the answer to a ping may take on a line on which other data arrives meanwhile.
const BUSY_PING_TIMEOUT: Duration = Duration::from_secs(120);
/// The message of hyper for a call whose connection ended first.
const CANCELLED: &str = "operation was canceled";
/// Enough for a partner's pages during a round trip of 400 ms, at the rate at which a node processes them.
const STREAM_WINDOW_BYTES: u32 = 8 * 1024 * 1024;
/// More than one stream can fill, so that a partner's pages never delay Raft's messages on the same connection.
const CONNECTION_WINDOW_BYTES: u32 = 12 * 1024 * 1024;

/// Makes the channel to a member's node in the simulation.
#[cfg(feature = "simulation")]
pub type Dialler = Arc<dyn Fn(MemberId, &Endpoint) -> Channel + Send + Sync>;

/// How connections to other nodes are made.
#[derive(Clone)]
pub(crate) enum Dial {
    /// Over mutual TLS.
    Tls { credentials: SharedCredentials, trust: SharedTrust, proxy: Option<Proxy> },
    /// Over a simulated network.
    #[cfg(feature = "simulation")]
    Simulated(Dialler),
}

impl Dial {
    /// A member that has no vote any more is only trusted by the roots in its own row.
    fn channel(
        &self,
        row: &RosterMember,
        endpoint: &Endpoint,
        role: PeerRole,
        others: RelayCandidates,
        detour: SharedDetour,
    ) -> Result<Channel, String> {
        match self {
            Self::Tls { credentials, trust, proxy } => {
                let trust = if role == PeerRole::Leaving { trust.with_roots(last_roots(row)?) } else { trust.clone() };
                let limits = ConnectorLimits { connect_timeout_ms: 2_000, handshake_timeout_ms: 3_000 };
                let expectation = Expectation::node_of(row.member);
                let connector = MemberConnector::new(credentials, trust.clone(), expectation, limits);
                let route = connector
                    .map(|connector| Route::new(row.member, connector.through(proxy.clone()), trust, others, detour));
                // The route notices a silent line by itself.
                let endpoint = endpoint.clone().keep_alive_timeout(BUSY_PING_TIMEOUT);
                route.map(|route| endpoint.connect_with_connector_lazy(route)).map_err(|e| e.to_string())
            }
            #[cfg(feature = "simulation")]
            Self::Simulated(dialler) => {
                drop((others, detour));
                Ok(dialler(row.member, endpoint))
            }
        }
    }
}

type Answer<R> = Pin<Box<dyn Future<Output = Result<Response<R>, Status>> + Send>>;

impl Dial {
    /// Makes a call. It ends when the future is dropped.
    ///
    /// In the simulation it continues until the answer arrives or the connection breaks. h2 remembers dropped calls for one second of the
    /// real clock, and later treats their answers differently, so that a seed would not give the same run again.
    fn answer<Q, R, F>(
        &self,
        timeout: Duration,
        mut request: Request<Q>,
        call: impl FnOnce(Request<Q>) -> F,
    ) -> Answer<R>
    where
        R: Send + 'static,
        F: Future<Output = Result<Response<R>, Status>> + Send + 'static,
    {
        match self {
            Self::Tls { .. } => {
                // The other node also stops working on it after this time.
                request.set_timeout(timeout);
                Box::pin(call(request))
            }
            #[cfg(feature = "simulation")]
            Self::Simulated(_) => {
                let answer = tokio::spawn(call(request));
                Box::pin(async move { answer.await.unwrap_or_else(|error| Err(Status::internal(error.to_string()))) })
            }
        }
    }
}

/// Why a call to a peer failed.
#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum CallError {
    /// It could not be reached a moment ago, and is not called again yet.
    #[error("{member} cannot be reached: {problem}")]
    BackingOff { member: MemberId, problem: String },
    /// There is no connection, or it broke.
    #[error("{member} cannot be reached: {problem}")]
    Unreachable { member: MemberId, problem: String },
    /// No answer in time.
    #[error("{member} did not answer within {timeout_ms} ms")]
    TimedOut { member: MemberId, timeout_ms: u128 },
    /// It refused the call.
    #[error("{member} refused: {message}")]
    Refused { member: MemberId, reason: String, message: String },
    /// Its answer is not valid.
    #[error("node {node} answered nonsense: {problem}")]
    Nonsense { node: NodeId, problem: InvalidMessage },
    /// The node does not belong to another voting member.
    #[error("node {0} is not another node of this coalition")]
    NoSuchNode(NodeId),
}

/// The role of a peer in consensus, according to the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PeerRole {
    Voting,
    /// It has no vote any more, but consensus still needs it.
    Leaving,
    /// It belongs to a recipient and takes no part.
    Receiving,
}

/// Connections to the nodes of the other members and recipients in the roster.
#[derive(Clone)]
pub(crate) struct Peers {
    own: Sender,
    dial: Dial,
    peers: Arc<RwLock<BTreeMap<NodeId, Arc<Peer>>>>,
    /// The members have not admitted this node yet, so it is normal that the others reject it.
    awaited: Arc<AtomicBool>,
    /// It outlives a peer's channel: openraft remembers a node while its role or address changes, and a new node may answer in its place.
    confirmed: Arc<Mutex<BTreeMap<NodeId, ConfirmedEntries>>>,
}

struct Peer {
    member: MemberId,
    address: String,
    role: PeerRole,
    channel: Channel,
    detour: SharedDetour,
    backoff: Mutex<CallBackoff>,
    /// The size of the requests that are not answered yet.
    unanswered_bytes: AtomicUsize,
}

/// Delays calls to a peer that cannot be reached.
#[derive(Debug, Default)]
struct CallBackoff {
    failures: u32,
    no_calls_until: Option<Instant>,
    /// The last problem. It is remembered so that it is logged only once.
    problem: Option<String>,
    /// Whether the last connection was refused at once, which means that the node does not run.
    ended: bool,
    /// Whether the last call was answered in time.
    answers: Option<Answers>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Answers {
    InTime,
    Late,
}

impl Peers {
    /// Without peers. [`Self::follow`] adds them.
    pub(crate) fn new(federation: Hex32, own: NodeId, dial: Dial) -> Self {
        let (peers, awaited, confirmed) = (Arc::default(), Arc::default(), Arc::default());
        Self { own: Sender { federation, node: own }, dial, peers, awaited, confirmed }
    }

    /// From now on, has connections to the nodes of the voting members and recipients in this roster, and to no others. Unchanged nodes
    /// keep their channel.
    ///
    /// INVARIANT: of the nodes without a vote, only those in `needed` are called. They are trusted by the last roots that the roster had
    /// for them.
    pub(crate) fn follow(&self, roster: &Roster, needed: &BTreeSet<NodeId>) {
        let awaited = roster.iter().all(|standing| standing.node_id() != self.own.node);
        if self.awaited.swap(awaited, Ordering::Relaxed) != awaited && awaited {
            tracing::info!("this node is not admitted yet: it waits for the members' ballot");
        }
        let mut wanted: BTreeMap<NodeId, (&RosterMember, PeerRole)> = BTreeMap::new();
        for standing in roster.iter() {
            let node = standing.node_id();
            let role = match standing.status {
                MemberStatus::Active if standing.row.voting => PeerRole::Voting,
                MemberStatus::Active => PeerRole::Receiving,
                _ if needed.contains(&node) => PeerRole::Leaving,
                _ => continue,
            };
            if node != self.own.node {
                wanted.insert(node, (&standing.row, role));
            }
        }
        let mut peers = self.peers.write().unwrap_or_else(PoisonError::into_inner);
        peers.retain(|node, _| wanted.contains_key(node));
        for (node, (row, role)) in wanted {
            if peers.get(&node).is_none_or(|peer| peer.address != row.endpoint || peer.role != role) {
                match self.peer(row, role) {
                    Ok(peer) => drop(peers.insert(node, Arc::new(peer))),
                    Err(problem) => tracing::error!(member = %row.member, problem, "no channel to this member's node"),
                }
            }
        }
    }

    /// Whether this roster has another address for a node than its channel.
    pub(crate) fn has_moved(&self, roster: &Roster) -> bool {
        let known = self.known();
        roster.iter().any(|now| known.get(&now.node_id()).is_some_and(|peer| peer.address != now.row.endpoint))
    }

    fn peer(&self, row: &RosterMember, role: PeerRole) -> Result<Peer, String> {
        let (member, address) = (row.member, row.endpoint.clone());
        // The connector makes the TLS connection. The scheme `http` prevents tonic from adding its own.
        let endpoint = Endpoint::from_shared(format!("http://{address}"))
            .map_err(|_| format!("`{address}` in the member list is no address"))?
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(PING_TIMEOUT)
            .keep_alive_while_idle(true)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES);
        let detour = SharedDetour::default();
        let channel = self.dial.channel(row, &endpoint, role, self.relay_candidates(member), Arc::clone(&detour))?;
        Ok(Peer { member, address, role, channel, detour, backoff: Mutex::default(), unanswered_bytes: 0.into() })
    }

    /// The nodes that may relay a connection to this member's node.
    fn relay_candidates(&self, member: MemberId) -> RelayCandidates {
        // This closure is kept in a channel of `peers`. A strong reference would keep `peers` for ever.
        let peers = Arc::downgrade(&self.peers);
        Arc::new(move || {
            let Some(peers) = peers.upgrade() else { return Vec::new() };
            let known = peers.read().unwrap_or_else(PoisonError::into_inner);
            let fits = |peer: &&Arc<Peer>| {
                peer.member != member && peer.role == PeerRole::Voting && peer.backoff().problem.is_none()
            };
            let candidate = |peer: &Arc<Peer>| RelayCandidate { member: peer.member, channel: peer.channel.clone() };
            known.values().filter(fits).map(candidate).collect()
        })
    }

    fn known(&self) -> RwLockReadGuard<'_, BTreeMap<NodeId, Arc<Peer>>> {
        self.peers.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// The ids of the other nodes that take part in consensus.
    pub(crate) fn others(&self) -> Vec<NodeId> {
        let known = self.known();
        known.iter().filter(|(_, peer)| peer.role != PeerRole::Receiving).map(|(node, _)| *node).collect()
    }

    /// How this node identifies itself in messages.
    pub(crate) fn own(&self) -> Sender {
        self.own
    }

    /// The channel to the node of a member or recipient, for other services of the peer port. It connects at its first use.
    pub(crate) fn channel(&self, member: MemberId) -> Option<Channel> {
        self.known().values().find(|peer| peer.member == member).map(|peer| peer.channel.clone())
    }

    /// Why nodes cannot be reached, by member. Nodes that are reached are not in it.
    pub(crate) fn problems(&self) -> BTreeMap<MemberId, String> {
        self.known().values().filter_map(|peer| peer.backoff().problem.clone().map(|p| (peer.member, p))).collect()
    }

    /// The detour to a member's node, if the connection to it takes one.
    pub(crate) fn detour(&self, member: MemberId) -> Option<Detour> {
        let peer = self.known().values().find(|peer| peer.member == member).cloned()?;
        peer.detour.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The voting members whose nodes cannot be reached or answer too late.
    pub(crate) fn unheard(&self) -> Unheard {
        let mut unheard = Unheard::default();
        for peer in self.known().values().filter(|peer| peer.role == PeerRole::Voting) {
            let backoff = peer.backoff();
            if backoff.problem.is_some() {
                unheard.unreachable.push(peer.member);
            } else if backoff.answers == Some(Answers::Late) {
                unheard.late.push(peer.member);
            }
        }
        unheard
    }

    /// Whether a node refused the last connection, which means that it does not run.
    pub(crate) fn has_ended(&self, node: NodeId) -> bool {
        self.known().get(&node).is_some_and(|peer| peer.backoff().ended)
    }

    /// Checks a peer's answer to sent entries before it is used.
    pub(crate) fn check_answer(
        &self,
        node: NodeId,
        asked: &SentEntries,
        answer: &AppendResponse,
    ) -> Result<(), ImplausibleAnswer> {
        let mut confirmed = self.confirmed.lock().unwrap_or_else(PoisonError::into_inner);
        confirmed.entry(node).or_default().append_answer(asked, answer)
    }

    pub(crate) fn member_of(&self, node: NodeId) -> Option<MemberId> {
        self.known().get(&node).map(|peer| peer.member)
    }

    /// Makes one call. `timeout` is extended by the time that the request needs on the slowest line.
    pub(crate) async fn call<Q: prost::Message, R, F>(
        &self,
        node: NodeId,
        timeout: Duration,
        message: Q,
        call: impl FnOnce(ConsensusServiceClient<Channel>, Request<Q>) -> F,
    ) -> Result<R, CallError>
    where
        R: Send + 'static,
        F: Future<Output = Result<Response<R>, Status>> + Send + 'static,
    {
        let peer = self.known().get(&node).filter(|peer| peer.role != PeerRole::Receiving).cloned();
        let peer = peer.ok_or(CallError::NoSuchNode(node))?;
        peer.backoff().admit(peer.member)?;
        let client = ConsensusServiceClient::new(peer.channel.clone())
            .max_decoding_message_size(MESSAGE_MAX_BYTES)
            .max_encoding_message_size(MESSAGE_MAX_BYTES);
        let unanswered = InFlightRequest::new(&peer.unanswered_bytes, message.encoded_len());
        let timeout = timeout + unanswered.time_to_arrive();
        let answer = self.dial.answer(timeout, Request::new(message), |request| call(client, request));
        match tokio::time::timeout(timeout, answer).await {
            Ok(Ok(response)) => {
                peer.backoff().reached(peer.member);
                Ok(response.into_inner())
            }
            Ok(Err(status)) => Err(peer.failed(&status, timeout, self.awaited.load(Ordering::Relaxed))),
            Err(_) => Err(peer.late(timeout)),
        }
    }
}

impl Peer {
    fn backoff(&self) -> MutexGuard<'_, CallBackoff> {
        self.backoff.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn late(&self, timeout: Duration) -> CallError {
        self.backoff().answers = Some(Answers::Late);
        CallError::TimedOut { member: self.member, timeout_ms: timeout.as_millis() }
    }

    /// `expected`: this node is not admitted yet, so failures are normal.
    fn failed(&self, status: &Status, timeout: Duration, expected: bool) -> CallError {
        let member = self.member;
        if ran_out_of_time(status) {
            return self.late(timeout);
        }
        // A status from the other node has no source. A status for a broken connection has one.
        if status.source().is_some() {
            let problem = explain_tls_error(status).unwrap_or_else(|| match root_cause(status) {
                // The reason is in the error of another call on this connection.
                text if text == CANCELLED => self
                    .backoff()
                    .problem
                    .clone()
                    .unwrap_or_else(|| "the connection ended before it answered".to_owned()),
                text => text,
            });
            let mut backoff = self.backoff();
            backoff.missed(member, &problem, expected);
            // Calls that waited for the same connection may have no reason in their error.
            backoff.ended |= causes(status).filter_map(|cause| cause.downcast_ref()).any(ConnectError::is_turned_away);
            return CallError::Unreachable { member, problem };
        }
        let reason = status.get_details_error_info().map(|info| info.reason).unwrap_or_default();
        let message = status.message().to_owned();
        // With these codes the peer rejects every message of this node. Other codes are about one message or about the peer itself. They do
        // not mean that the peer cannot be reached, and their text may quote a command.
        if matches!(
            status.code(),
            tonic::Code::Unauthenticated | tonic::Code::PermissionDenied | tonic::Code::FailedPrecondition
        ) {
            self.backoff().missed(member, &message, expected);
        }
        CallError::Refused { member, reason, message }
    }
}

/// Whether a call ended because its time was over, at either end. That does not mean that the connection is broken.
pub fn ran_out_of_time(status: &Status) -> bool {
    if causes(status).any(|cause| cause.is::<TimeoutExpired>()) {
        return true;
    }
    status.source().is_none() && matches!(status.code(), tonic::Code::DeadlineExceeded | tonic::Code::Cancelled)
}

/// Trust in one member only, by the roots in its row.
fn last_roots(row: &RosterMember) -> Result<TrustStore, String> {
    let der = |pem: &String| CertificateDer::from_pem_slice(pem.as_bytes()).map(|der| der.to_vec());
    let roots_der = row.roots_pem.iter().map(der).collect::<Result<_, _>>().map_err(|error| error.to_string())?;
    let anchors = MemberAnchors { member: row.member, trust_domain: row.trust_domain.clone(), roots_der };
    TrustStore::new(&[anchors]).map_err(|error| error.to_string())
}

impl CallBackoff {
    fn admit(&self, member: MemberId) -> Result<(), CallError> {
        match self.no_calls_until {
            Some(until) if Instant::now() < until => {
                Err(CallError::BackingOff { member, problem: self.problem.clone().unwrap_or_default() })
            }
            _ => Ok(()),
        }
    }

    fn reached(&mut self, member: MemberId) {
        if self.problem.take().is_some() {
            tracing::info!(%member, "peer reached");
        }
        self.failures = 0;
        self.no_calls_until = None;
        self.ended = false;
        self.answers = Some(Answers::InTime);
    }

    fn missed(&mut self, member: MemberId, problem: &str, expected: bool) {
        let ceiling = (BACKOFF_MIN_MS << self.failures.min(8)).min(BACKOFF_MAX_MS);
        self.failures = self.failures.saturating_add(1);
        self.no_calls_until = Some(Instant::now() + Duration::from_millis(jitter(ceiling)));
        if self.problem.as_deref() != Some(problem) {
            if expected {
                tracing::debug!(%member, problem, "peer not reached");
            } else {
                tracing::warn!(%member, problem, "peer not reached");
            }
            self.problem = Some(problem.to_owned());
        }
    }
}
