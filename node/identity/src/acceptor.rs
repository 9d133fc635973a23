//! The server's side of connections: accepts sockets and returns authenticated connections.
//!
//! Each handshake runs in its own task and has a time limit. The number of handshakes at one time is limited. When the limit is reached,
//! the oldest handshake of the source with the most handshakes is ended. So sockets that send nothing cannot keep others out. Established
//! connections have limits of their own: in all, and for each peer.

pub mod browsers;
mod slots;

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use comity_core::{SpiffeId, Timestamp};
use rustls::ServerConfig;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::task::{JoinHandle, JoinSet};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_stream::Stream;
use tokio_util::sync::CancellationToken;

use crate::anchors::SharedTrust;
use crate::explain::refused_certificate;
use crate::handshake::{self, HandshakeTimedOut};
use crate::peer::Peer;
use crate::refusal::{PresentedCertificate, RefusedCertificate};
use crate::verifier::client_of;
use slots::{Slots, Source};

/// The limits of a listener. The process needs `max_connections + max_handshakes` file descriptors, and some more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AcceptorLimits {
    /// The time limit of a handshake.
    pub handshake_timeout_ms: u64,
    /// The most established connections at one time.
    pub max_connections: usize,
    /// The most established connections of one SPIFFE id at one time.
    pub max_connections_per_peer: usize,
    /// The most handshakes at one time.
    pub max_handshakes: usize,
    /// The most handshakes at one time from one source: an IPv4 address, or an IPv6 /64.
    pub max_handshakes_per_source: usize,
}

impl Default for AcceptorLimits {
    fn default() -> Self {
        Self {
            handshake_timeout_ms: 5_000,
            max_connections: 1_024,
            max_connections_per_peer: 512,
            max_handshakes: 512,
            max_handshakes_per_source: 256,
        }
    }
}

/// A failed handshake, for the access log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedHandshake {
    pub remote: SocketAddr,
    /// A short name of the reason that never changes, such as `certificate_expired`, `not_tls` or `timed_out`.
    pub reason: String,
    /// The certificate, if it was refused as revoked.
    pub presented: Option<Box<PresentedCertificate>>,
    pub at: Timestamp,
}

/// The failed handshakes of one acceptor, in a queue of limited length.
#[derive(Debug)]
pub struct RefusedHandshakes {
    queue: mpsc::Receiver<RefusedHandshake>,
    dropped: Arc<AtomicU64>,
}

/// Adds to a queue of [`RefusedHandshakes`], which ends when every clone is dropped.
#[derive(Debug, Clone)]
pub struct RefusalReporter {
    queue: mpsc::Sender<RefusedHandshake>,
    dropped: Arc<AtomicU64>,
}

impl RefusalReporter {
    pub fn new() -> (Self, RefusedHandshakes) {
        let (sender, queue) = mpsc::channel(RefusedHandshakes::QUEUE_MAX);
        let dropped = Arc::new(AtomicU64::new(0));
        (Self { queue: sender, dropped: Arc::clone(&dropped) }, RefusedHandshakes { queue, dropped })
    }

    pub fn report(&self, remote: SocketAddr, reason: &'static str) {
        self.report_presented(remote, reason, None);
    }

    pub fn report_presented(
        &self,
        remote: SocketAddr,
        reason: &'static str,
        presented: Option<Box<PresentedCertificate>>,
    ) {
        tracing::debug!(%remote, reason, "handshake refused");
        let at = comity_system::now();
        if self.queue.try_send(RefusedHandshake { remote, reason: reason.to_owned(), presented, at }).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }
}

impl RefusedHandshakes {
    /// The length of the queue. Further handshakes are only counted.
    pub const QUEUE_MAX: usize = 1_024;

    /// The next one. `None` when the acceptor has ended.
    pub async fn recv(&mut self) -> Option<RefusedHandshake> {
        self.queue.recv().await
    }

    /// How many did not fit into the queue since the last call, so that the access log can say that they are missing.
    pub fn take_dropped(&self) -> u64 {
        self.dropped.swap(0, Ordering::Relaxed)
    }
}

/// Returns authenticated connections. It ends when `shutdown` is cancelled. Dropping it closes the listener.
#[derive(Debug)]
pub struct Acceptor {
    connections: mpsc::Receiver<Connection>,
    task: JoinHandle<()>,
}

impl Acceptor {
    /// Starts to accept connections.
    ///
    /// `tls` decides who is admitted (see [`crate::tls::server_config`]). `trust` identifies the peer afterwards and must be the one that
    /// `tls` was made with.
    pub fn start(
        listener: TcpListener,
        tls: Arc<ServerConfig>,
        trust: SharedTrust,
        limits: AcceptorLimits,
        shutdown: CancellationToken,
    ) -> (Self, RefusedHandshakes) {
        let max_connections = limits.max_connections.clamp(1, Semaphore::MAX_PERMITS);
        // INVARIANT: each queued connection has one of `max_connections` permits, so this queue is never full.
        let (ready, connections) = mpsc::channel(max_connections);
        let (reporter, refused) = RefusalReporter::new();
        let permits = ConnectionPermits::new(limits);
        let shared = Arc::new(AcceptorState {
            tls: TlsAcceptor::from(tls),
            trust,
            limits,
            permits,
            ready,
            reporter: reporter.clone(),
        });
        let serve = move |socket, remote| Arc::clone(&shared).serve(socket, remote);
        let task = tokio::spawn(accept_loop(listener, limits, reporter, shutdown, serve));
        (Self { connections, task }, refused)
    }

    /// The next connection. `None` after shutdown.
    pub async fn next(&mut self) -> Option<Connection> {
        self.connections.recv().await
    }
}

impl Stream for Acceptor {
    type Item = Connection;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Connection>> {
        self.connections.poll_recv(cx)
    }
}

impl Drop for Acceptor {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// An authenticated connection. It counts towards the limits until it is dropped. It reads and writes like its stream.
#[derive(Debug)]
pub struct Connection {
    pub stream: TlsStream<TcpStream>,
    pub peer: Peer,
    pub remote: SocketAddr,
    permit: ConnectionPermit,
}

impl Connection {
    /// Returns its parts. Keep the permit as long as the stream is open.
    pub fn into_parts(self) -> (TlsStream<TcpStream>, Peer, SocketAddr, ConnectionPermit) {
        (self.stream, self.peer, self.remote, self.permit)
    }
}

impl AsyncRead for Connection {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

type PeerCounts = Arc<Mutex<HashMap<SpiffeId, usize>>>;

/// Counts one connection towards the limits until it is dropped.
#[derive(Debug)]
pub struct ConnectionPermit {
    _permit: OwnedSemaphorePermit,
    peers: PeerCounts,
    id: SpiffeId,
}

/// The established connections of one listener, in all and for each peer.
#[derive(Debug)]
pub struct ConnectionPermits {
    all: Arc<Semaphore>,
    peers: PeerCounts,
    max_per_peer: usize,
}

impl ConnectionPermits {
    pub fn new(limits: AcceptorLimits) -> Self {
        let all = Arc::new(Semaphore::new(limits.max_connections.clamp(1, Semaphore::MAX_PERMITS)));
        Self { all, peers: Arc::default(), max_per_peer: limits.max_connections_per_peer.max(1) }
    }

    /// # Errors
    /// The short name of the limit that is reached.
    pub fn acquire(&self, id: &SpiffeId) -> Result<ConnectionPermit, &'static str> {
        let permit = Arc::clone(&self.all).try_acquire_owned().map_err(|_| "connection_limit")?;
        let mut counts = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        let count = counts.entry(id.clone()).or_default();
        if *count >= self.max_per_peer {
            return Err("peer_connection_limit");
        }
        *count += 1;
        drop(counts);
        Ok(ConnectionPermit { _permit: permit, peers: Arc::clone(&self.peers), id: id.clone() })
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        let mut counts = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = counts.get_mut(&self.id) {
            *count -= 1;
            if *count == 0 {
                counts.remove(&self.id);
            }
        }
    }
}

/// What the accepting task and the handshakes share.
struct AcceptorState {
    tls: TlsAcceptor,
    trust: SharedTrust,
    limits: AcceptorLimits,
    permits: ConnectionPermits,
    ready: mpsc::Sender<Connection>,
    reporter: RefusalReporter,
}

impl AcceptorState {
    /// Makes an authenticated connection of a socket, or reports why this failed.
    async fn serve(self: Arc<Self>, socket: TcpStream, remote: SocketAddr) {
        let mut refused = None;
        match self.establish(socket, remote, &mut refused).await {
            // The receiver is gone only during shutdown.
            Ok(connection) => drop(self.ready.try_send(connection)),
            Err((reason, presented)) => self.reporter.report_presented(remote, reason, presented),
        }
        if let Some(socket) = refused {
            let _ = tokio::time::timeout(REFUSAL_READ_WITHIN, end_after_alert(socket)).await;
        }
    }

    /// If the handshake fails, its socket is returned in `refused`.
    async fn establish(
        &self,
        socket: TcpStream,
        remote: SocketAddr,
        refused: &mut Option<TcpStream>,
    ) -> Result<Connection, (&'static str, Option<Box<PresentedCertificate>>)> {
        crate::socket::avoid_delays(&socket).map_err(|_| ("closed", None))?;
        let timeout = Duration::from_millis(self.limits.handshake_timeout_ms);
        let accepting = async {
            self.tls.accept(socket).into_fallible().await.map_err(|(error, socket)| {
                *refused = Some(socket);
                error
            })
        };
        let presented = |refusal: &RefusedCertificate| match refusal {
            RefusedCertificate::Revoked(presented) => Some(presented.clone()),
            _ => None,
        };
        let stream = handshake::run(accepting, timeout).await;
        let stream = stream.map_err(|error| (reason(&error), refused_certificate(&error).and_then(presented)))?;
        let (_, session) = stream.get_ref();
        let peer = client_of(session, &self.trust).map_err(|refusal| (refusal.reason(), presented(&refusal)))?;
        let permit = self.permits.acquire(&peer.id).map_err(|limit| (limit, None))?;
        Ok(Connection { stream, peer, remote, permit })
    }
}

/// The time for a refused caller to read the reason.
const REFUSAL_READ_WITHIN: Duration = Duration::from_secs(1);
/// How much of what a refused caller has sent is read, in bytes.
const REFUSED_INPUT_MAX: u64 = 64 * 1024;

/// Ends a refused connection so that the caller receives the TLS alert. If a socket is closed before its input was read, the connection
/// is reset, and the caller's system discards data that was not read yet.
async fn end_after_alert(mut socket: TcpStream) {
    if socket.shutdown().await.is_ok() {
        let _ = tokio::io::copy(&mut socket.take(REFUSED_INPUT_MAX), &mut tokio::io::sink()).await;
    }
}

const BACKOFF_MIN: Duration = Duration::from_millis(10);
const BACKOFF_MAX: Duration = Duration::from_secs(1);

/// Runs `serve` for each socket. It counts as a handshake until it returns.
async fn accept_loop<F: Future<Output = ()> + Send + 'static>(
    listener: TcpListener,
    limits: AcceptorLimits,
    reporter: RefusalReporter,
    shutdown: CancellationToken,
    serve: impl Fn(TcpStream, SocketAddr) -> F,
) {
    // When this task ends, it is dropped, and every unfinished handshake with it.
    let mut handshakes = JoinSet::new();
    let mut slots = Slots::new(limits.max_handshakes, limits.max_handshakes_per_source);
    let mut backoff = BACKOFF_MIN;
    loop {
        let accepted = tokio::select! {
            biased;
            () = shutdown.cancelled() => return,
            Some(ended) = handshakes.join_next_with_id() => {
                let (task, was_cut_off) = match ended {
                    Ok((task, ())) => (task, false),
                    Err(error) => (error.id(), error.is_cancelled()),
                };
                // A handshake that was to be ended may have succeeded just before. Only real failures are reported.
                if let Some(remote) = slots.free(task) && was_cut_off {
                    reporter.report(remote, "handshake_evicted");
                }
                continue;
            }
            accepted = listener.accept() => accepted,
        };
        match accepted {
            Ok((socket, remote)) => {
                backoff = BACKOFF_MIN;
                let source = Source::of(remote);
                slots.make_room(source);
                slots.insert(source, remote, handshakes.spawn(serve(socket, remote)));
            }
            // The caller closed the connection before it was accepted. The listener is not at fault.
            Err(error) if is_of_the_caller(&error) => {}
            Err(error) => {
                // Usually there are no file descriptors left. End one handshake and try again later. The listener must not end.
                tracing::warn!(%error, "accept failed, trying again");
                slots.evict_one();
                tokio::select! {
                    () = shutdown.cancelled() => return,
                    () = tokio::time::sleep(backoff) => backoff = (backoff * 2).min(BACKOFF_MAX),
                }
            }
        }
    }
}

fn is_of_the_caller(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}

/// The short name of the reason for a failed handshake.
fn reason(error: &io::Error) -> &'static str {
    use rustls::Error as E;
    if let Some(refusal) = refused_certificate(error) {
        return refusal.reason();
    }
    let inner = error.get_ref();
    if inner.is_some_and(|inner| inner.is::<HandshakeTimedOut>()) {
        return "timed_out";
    }
    match inner.and_then(|inner| inner.downcast_ref::<E>()) {
        None => "closed",
        Some(E::InvalidMessage(_) | E::InappropriateMessage { .. } | E::InappropriateHandshakeMessage { .. }) => {
            "not_tls"
        }
        Some(E::NoCertificatesPresented) => "no_certificate",
        Some(E::NoApplicationProtocol) => "no_h2",
        Some(E::PeerIncompatible(_)) => "tls_version_or_algorithms",
        Some(E::AlertReceived(_)) => "refused_by_caller",
        Some(E::InvalidCertificate(_)) => "certificate_proof",
        Some(_) => "tls_error",
    }
}
