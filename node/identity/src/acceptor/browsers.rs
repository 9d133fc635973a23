//! Accepts the sockets of browsers, within the same limits for handshakes as the other ports.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rustls::ServerConfig;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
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
            let accepted = async { tls.accept(unless_plain_http(socket).await?).await };
            match Box::pin(handshake::run(accepted, timeout)).await {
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

const USE_HTTPS: &str = "HTTP/1.1 400 Bad Request\r\n\
    Content-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n\
    This service needs HTTPS. Type https:// at the beginning of its address.\n\
    Ce service exige HTTPS. Saisissez https:// au début de son adresse.\n";

/// Answers a request in plain HTTP, which begins with its method, and reports it as a message that is not TLS.
async fn unless_plain_http(mut socket: TcpStream) -> io::Result<TcpStream> {
    let mut first = [0];
    socket.peek(&mut first).await?;
    if !first.iter().all(u8::is_ascii_uppercase) {
        return Ok(socket);
    }
    socket.write_all(USE_HTTPS.as_bytes()).await?;
    socket.shutdown().await?;
    // Closing a socket with unread bytes resets the connection, and the browser would lose the answer.
    tokio::io::copy(&mut socket.take(64 * 1024), &mut tokio::io::sink()).await?;
    let not_tls = rustls::Error::InvalidMessage(rustls::InvalidMessage::InvalidContentType);
    Err(io::Error::new(io::ErrorKind::InvalidData, not_tls))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn plain_http_is_told_to_use_https() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut browser = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        browser.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
        browser.shutdown().await.unwrap();
        assert!(unless_plain_http(listener.accept().await.unwrap().0).await.is_err());
        let mut answer = String::new();
        browser.read_to_string(&mut answer).await.unwrap();
        assert_eq!(answer, USE_HTTPS);
    }
}
