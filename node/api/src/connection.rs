//! Served connections. Their calls are counted for the access log, and they are closed when their peer is no longer
//! trusted.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use comity_core::{MemberId, Timestamp};
use comity_identity::peer::Peer;
use comity_identity::{SharedTrust, TrustStore};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::OnceCell;
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, WaitForCancellationFutureOwned};
use tonic::transport::server::Connected;

use crate::call_counts::{Counts, Tally};

/// How long a connection may live. Streams within it end when it does.
#[derive(Debug, Clone)]
pub struct Lifetime {
    ends_at: Instant,
    ended: CancellationToken,
}

impl Lifetime {
    /// Until the connection's age or its certificate's time is over, whichever is first.
    pub(crate) fn new(age_max: Duration, certificate_end: Timestamp, ended: CancellationToken) -> Self {
        let now = comity_system::now();
        let left = u64::try_from(certificate_end.as_micros().saturating_sub(now.as_micros())).unwrap_or_default();
        // Limited to a year, so that adding it to an `Instant` cannot overflow.
        let left = age_max.min(Duration::from_micros(left)).min(Duration::from_secs(366 * 24 * 3_600));
        Self { ends_at: Instant::now() + left, ended }
    }

    /// Resolves when the connection is to end.
    pub async fn over(&self) {
        tokio::select! {
            () = self.ended.cancelled() => {}
            () = tokio::time::sleep_until(self.ends_at) => {}
        }
    }
}

/// The connections that are open. Clones share it; the acceptors' limits bound it.
#[derive(Debug, Clone, Default)]
pub struct LiveConnections(Arc<Mutex<Live>>);

#[derive(Debug, Default)]
struct Live {
    next: u64,
    open: BTreeMap<u64, (Peer, CancellationToken)>,
}

impl LiveConnections {
    fn enter(&self, peer: Peer) -> Registration {
        let ended = CancellationToken::new();
        let mut live = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let number = live.next;
        live.next += 1;
        live.open.insert(number, (peer, ended.clone()));
        Registration { live: self.clone(), number, ended }
    }

    /// Closes the connections of these members, and returns how many.
    pub fn end_of(&self, members: &BTreeSet<MemberId>) -> usize {
        let live = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let theirs = live.open.values().filter(|(peer, ended)| !ended.is_cancelled() && members.contains(&peer.member));
        theirs.map(|(_, ended)| ended.cancel()).count()
    }

    /// Closes the connections whose peer is no longer trusted, and returns how many.
    pub fn end_lapsed(&self, trust: &TrustStore, now: Timestamp) -> usize {
        let live = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let lapsed =
            live.open.values().filter(|(peer, ended)| !ended.is_cancelled() && peer.check_again(trust, now).is_err());
        lapsed.map(|(_, ended)| ended.cancel()).count()
    }
}

/// Keeps a connection in [`LiveConnections`] until it is dropped.
#[derive(Debug)]
struct Registration {
    live: LiveConnections,
    number: u64,
    ended: CancellationToken,
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.live.0.lock().unwrap_or_else(PoisonError::into_inner).open.remove(&self.number);
        // Streams that were begun on it end, too.
        self.ended.cancel();
    }
}

/// The connection data that tonic adds to each request.
#[derive(Debug, Clone)]
pub struct ConnectionInfo {
    pub(crate) peer: Peer,
    pub(crate) remote: SocketAddr,
    pub(crate) opened: Instant,
    pub(crate) lifetime: Lifetime,
    /// Set once the access log has its certificate.
    pub(crate) leaf: Arc<OnceCell<()>>,
    counts: Arc<Counts>,
}

impl ConnectionInfo {
    /// Notes that the connection had at least one call.
    pub(crate) fn called(&self) {
        self.counts.called();
    }

    pub(crate) fn count(&self, rpc: &'static str, allowed: bool) {
        self.counts.count(rpc, allowed);
    }
}

/// An accepted connection with its counts. Reads and writes fail as soon as its peer is no longer trusted.
#[derive(Debug)]
pub struct ServedConnection<S> {
    connection: S,
    info: ConnectionInfo,
    ended: CancellationToken,
    ending: Pin<Box<WaitForCancellationFutureOwned>>,
    _registration: Registration,
}

impl<S> ServedConnection<S> {
    /// Takes a connection over; its counts go to the tally when the last request of it is done.
    pub fn new(
        connection: S,
        peer: Peer,
        remote: SocketAddr,
        tally: Tally,
        live: &LiveConnections,
        trust: &SharedTrust,
        age_max: Duration,
    ) -> Self {
        let registration = live.enter(peer.clone());
        let ended = registration.ended.clone();
        // INVARIANT: the peer is checked after it is registered. So a concurrent change of the roster is either seen
        // here, or finds and closes this connection.
        if peer.check_again(&trust.load(), comity_system::now()).is_err() {
            ended.cancel();
        }
        let lifetime = Lifetime::new(age_max, peer.not_after, ended.clone());
        let counts = Counts::begin(peer.clone(), remote, tally);
        Self {
            connection,
            info: ConnectionInfo { peer, remote, opened: Instant::now(), lifetime, leaf: Arc::default(), counts },
            ending: Box::pin(ended.clone().cancelled_owned()),
            ended,
            _registration: registration,
        }
    }

    /// Fails if the connection must close. Otherwise registers the task to be woken when it must.
    fn ensure_open(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        if self.ended.is_cancelled() || self.ending.as_mut().poll(cx).is_ready() {
            return Err(io::Error::new(io::ErrorKind::ConnectionAborted, "the peer is admitted no more"));
        }
        Ok(())
    }
}

impl<S> Connected for ServedConnection<S> {
    type ConnectInfo = ConnectionInfo;

    fn connect_info(&self) -> ConnectionInfo {
        self.info.clone()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for ServedConnection<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.ensure_open(cx)?;
        Pin::new(&mut self.connection).poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for ServedConnection<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.ensure_open(cx)?;
        Pin::new(&mut self.connection).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.ensure_open(cx)?;
        Pin::new(&mut self.connection).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.connection.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.connection).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.connection).poll_shutdown(cx)
    }
}
