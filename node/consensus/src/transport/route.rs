//! Connects to another member's node: directly, or through the node of a third member while the direct connection fails.
//!
//! INVARIANT: both ends prove their identity to each other with TLS through the relay. The node in between cannot read anything.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use comity_core::MemberId;
use comity_identity::{ConnectError, ExpiringConnection, MemberConnector, SharedTrust, explain_tls_error, root_cause};
use comity_proto::v1;
use comity_proto::v1::line_service_client::LineServiceClient;
use futures::{StreamExt as _, TryStreamExt as _};
use http::Uri;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite, DuplexStream, ReadBuf};
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::transport::Channel;

use crate::transport::idle_timeout::WatchedLine;
use crate::transport::relayed;

/// How long only the direct connection is tried. Most nodes that cannot be reached are just restarting.
const DIRECTLY_ALONE: Duration = Duration::from_secs(3);
/// The pause between two searches for a relay.
const SEARCH_EVERY: Duration = Duration::from_secs(5);
/// How many nodes are asked to relay at one time, and how long they may take.
const ASKED_MAX: usize = 3;
const ANSWER: Duration = Duration::from_secs(8);
/// How often the direct connection is tried while a relay is in use.
const DIRECT_AGAIN_EVERY: Duration = Duration::from_secs(30);
/// The size of the buffer in this process, in bytes.
const BUFFER_BYTES: usize = 256 * 1024;

/// A member's node that may be able to relay a connection.
pub(crate) struct RelayCandidate {
    pub(crate) member: MemberId,
    pub(crate) channel: Channel,
}

/// The nodes that could relay at this moment.
pub(crate) type RelayCandidates = Arc<dyn Fn() -> Vec<RelayCandidate> + Send + Sync>;

pub(crate) trait Bytes: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Bytes for T {}

type Line = Box<dyn Bytes>;

/// A connection that goes through another member's node, because the direct one keeps failing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Detour {
    /// The member whose node is in between.
    pub through: MemberId,
    /// Why the direct connection failed the last time.
    pub problem: String,
}

/// Where a [`Route`] notes its present detour.
pub(crate) type SharedDetour = Arc<Mutex<Option<Detour>>>;

/// Connects to the node of one member. Clones share the state of earlier attempts.
#[derive(Clone)]
pub(crate) struct Route {
    member: MemberId,
    connector: MemberConnector,
    trust: SharedTrust,
    others: RelayCandidates,
    attempts: Arc<Mutex<Attempts>>,
    detour: SharedDetour,
}

#[derive(Debug, Default)]
struct Attempts {
    /// Since when the direct connection fails.
    unreached_since: Option<Instant>,
    searched: Option<Instant>,
}

impl Route {
    pub(crate) fn new(
        member: MemberId,
        connector: MemberConnector,
        trust: SharedTrust,
        others: RelayCandidates,
        detour: SharedDetour,
    ) -> Self {
        Self { member, connector, trust, others, attempts: Arc::default(), detour }
    }

    fn note(&self, detour: Option<Detour>) {
        *self.detour.lock().unwrap_or_else(PoisonError::into_inner) = detour;
    }

    fn attempts(&self) -> MutexGuard<'_, Attempts> {
        self.attempts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn connect(self, address: String) -> io::Result<Line> {
        let unreached = match self.connector.connect(&address).await {
            Ok(stream) => {
                self.attempts().unreached_since = None;
                return Ok(Box::new(ExpiringConnection::new(stream, &self.trust)?));
            }
            Err(error) if ConnectError::is_unreached(&error) => error,
            Err(error) => return Err(error),
        };
        if !self.is_search_due() {
            return Err(unreached);
        }
        let line = self.through_another(&address).await;
        // The pause begins now. Otherwise each call that has waited for a slow search would begin another one.
        self.attempts().searched = Some(Instant::now());
        line.ok_or(unreached)
    }

    fn is_search_due(&self) -> bool {
        let (now, mut attempts) = (Instant::now(), self.attempts());
        let since = *attempts.unreached_since.get_or_insert(now);
        let is_due = now.duration_since(since) >= DIRECTLY_ALONE
            && attempts.searched.is_none_or(|at| now.duration_since(at) >= SEARCH_EVERY);
        if is_due {
            attempts.searched = Some(now);
        }
        is_due
    }

    /// The first connection through another node.
    async fn through_another(&self, address: &str) -> Option<Line> {
        let mut others = (self.others)();
        // In random order, so that the work is shared.
        for at in (1..others.len()).rev() {
            let with = crate::runtime::random::number() % (u64::try_from(at).unwrap_or(u64::MAX) + 1);
            others.swap(at, usize::try_from(with).unwrap_or_default());
        }
        others.truncate(ASKED_MAX);
        let asked = others.into_iter().map(|candidate| async move {
            let member = candidate.member;
            let line = tokio::time::timeout(ANSWER, self.relay(candidate, address)).await.ok()?;
            line.inspect_err(|problem| tracing::debug!(to = %self.member, through = %member, %problem, "no line")).ok()
        });
        let answers: futures::stream::FuturesUnordered<_> = asked.collect();
        let mut lines = answers.filter_map(std::future::ready);
        lines.next().await
    }

    async fn relay(
        &self,
        candidate: RelayCandidate,
        address: &str,
    ) -> Result<Line, Box<dyn std::error::Error + Send + Sync>> {
        let RelayCandidate { member, channel } = candidate;
        let (near, far) = tokio::io::duplex(BUFFER_BYTES);
        let (reads, writes) = tokio::io::split(far);
        let wanted = v1::RelayRequest { member: self.member.to_string(), data: Vec::new() };
        let data = relayed::read_from(reads).map(|data| v1::RelayRequest { data, ..Default::default() });
        let answers = LineServiceClient::new(channel).relay(futures::stream::iter([wanted]).chain(data)).await;
        let mut answers = answers?.into_inner();
        // The first message says that the relay has reached the node.
        answers.message().await?.ok_or("the line ended at once")?;
        let (route, direct) = (self.clone(), address.to_owned());
        let dropped = CancellationToken::new();
        let near = Near { stream: near, _dropped: dropped.clone().drop_guard() };
        tokio::spawn(async move {
            let answers = answers.map_ok(|answer| answer.data);
            tokio::select! {
                () = relayed::write_to(writes, answers) => {}
                () = dropped.cancelled() => {}
                // This connection ends, and the channel makes a new, direct one.
                () = route.until_direct(&direct, member) => tracing::info!(member = %route.member, "reached directly again"),
            }
            route.note(None);
        });
        let secured = ExpiringConnection::new(self.connector.connect_over(near, address).await?, &self.trust)?;
        tracing::info!(to = %self.member, through = %member, "a node that is not reached directly is reached through another");
        Ok(Box::new(secured))
    }

    /// The detour is noted only after another failure, because a node that was just restarting needs no warning.
    async fn until_direct(&self, address: &str, through: MemberId) {
        loop {
            tokio::time::sleep(DIRECT_AGAIN_EVERY).await;
            let Err(error) = self.connector.connect(address).await else { return };
            let problem = explain_tls_error(&error).unwrap_or_else(|| root_cause(&error));
            self.note(Some(Detour { through, problem }));
        }
    }
}

/// This node's end of a relayed connection. Dropping it ends the connection.
struct Near {
    stream: DuplexStream,
    _dropped: DropGuard,
}

impl AsyncRead for Near {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl AsyncWrite for Near {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

impl tower::Service<Uri> for Route {
    type Response = TokioIo<WatchedLine<Line>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, _cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        let address = uri.authority().map(|authority| authority.as_str().to_owned()).unwrap_or_default();
        let route = self.clone();
        Box::pin(async move { route.connect(address).await.map(WatchedLine::new).map(TokioIo::new) })
    }
}
