//! Accepts the sockets of browsers, within the same limits for handshakes as the other ports.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rustls::ServerConfig;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;

use super::{AcceptorLimits, RefusalReporter, accept_loop, reason};
use crate::browser::PresentedChain;
use crate::handshake;

/// A finished handshake. The browser has shown that it holds the key of its certificate, but nothing else is verified yet.
#[derive(Debug)]
pub struct BrowserConnection {
    pub stream: TlsStream<TcpStream>,
    pub chain: PresentedChain,
    pub remote: SocketAddr,
}

/// Runs `serve` for each finished handshake, until shutdown. Until `serve` returns, the connection still counts as a handshake and can be
/// ended to make room. So `serve` answers strangers itself, and starts a task for those whom it admits.
pub async fn accept<F: Future<Output = ()> + Send + 'static>(
    listener: TcpListener,
    tls: Arc<ServerConfig>,
    limits: AcceptorLimits,
    reporter: RefusalReporter,
    shutdown: CancellationToken,
    serve: impl Fn(BrowserConnection) -> F + Clone + Send + 'static,
) {
    let (tls, timeout) = (TlsAcceptor::from(tls), Duration::from_millis(limits.handshake_timeout_ms));
    let of_loop = reporter.clone();
    let shake_hands = move |socket: TcpStream, remote| {
        let (tls, reporter, serve) = (tls.clone(), reporter.clone(), serve.clone());
        async move {
            // This fails only if the socket is already closed, which the handshake then reports.
            let _ = socket.set_nodelay(true);
            match Box::pin(handshake::run(tls.accept(socket), timeout)).await {
                Ok(stream) => {
                    let chain = PresentedChain::of(stream.get_ref().1);
                    let serving = Box::pin(serve(BrowserConnection { stream, chain, remote }));
                    serving.await;
                }
                Err(error) => match reason(&error) {
                    // Browsers hang up while the person chooses a certificate, and connect again.
                    "closed" => {}
                    reason => reporter.report(remote, reason),
                },
            }
        }
    };
    accept_loop(listener, limits, of_loop, shutdown, shake_hands).await;
}
