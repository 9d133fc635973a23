//! The caller's side of connections: connects to a member's node and verifies both identities.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls_pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

pub use crate::connect_error::ConnectError;

use crate::anchors::SharedTrust;
use crate::connect_error::is_no_node;
use crate::first_failure::{ErrorKeepingStream, FirstFailure};
use crate::handshake;
use crate::proxy::{Proxy, ProxyProblem, host_of};
use crate::replaceable::SharedCredentials;
use crate::tls::{TlsSetupError, client_config};
use crate::verifier::Expectation;

/// Time limits of a caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConnectorLimits {
    /// For resolving the name and opening the TCP connection.
    pub connect_timeout_ms: u64,
    /// For the TLS handshake.
    pub handshake_timeout_ms: u64,
}

impl Default for ConnectorLimits {
    fn default() -> Self {
        Self { connect_timeout_ms: 5_000, handshake_timeout_ms: 5_000 }
    }
}

/// Connects to nodes under one identity and expects one kind of peer. Cheap to clone.
///
/// It is also a `tower::Service` for tonic's `connect_with_connector`. Give that an `http://` URI, because TLS is added here.
#[derive(Clone)]
pub struct MemberConnector {
    tls: Arc<ClientConfig>,
    limits: ConnectorLimits,
    first_failure: FirstFailure,
    proxy: Option<Proxy>,
}

impl MemberConnector {
    /// `credentials` are shown to the node. `expectation` is usually [`Expectation::node_of`].
    ///
    /// # Errors
    /// The provider does not support TLS 1.3.
    pub fn new(
        credentials: impl Into<SharedCredentials>,
        trust: SharedTrust,
        expectation: Expectation,
        limits: ConnectorLimits,
    ) -> Result<Self, TlsSetupError> {
        let tls = client_config(credentials, trust, expectation)?;
        Ok(Self { tls, limits, first_failure: FirstFailure::default(), proxy: None })
    }

    /// Connects through a proxy, except to the hosts that it exempts.
    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy, ..self }
    }

    /// The TLS error that ended the last connection that was made as a `tower::Service`.
    pub fn first_failure(&self) -> FirstFailure {
        self.first_failure.clone()
    }

    /// Connects to `host:port`.
    ///
    /// In TLS 1.3, the server checks our certificate after our side of the handshake has ended. So the first read can fail because the
    /// server refused it. Pass that error to [`crate::explain_tls_error`].
    ///
    /// # Errors
    /// A [`ConnectError`] inside the `io::Error`.
    pub async fn connect(&self, address: &str) -> io::Result<TlsStream<TcpStream>> {
        Ok(self.dial(address).await?)
    }

    /// Authenticates both sides over an existing stream to the node at `address`.
    ///
    /// # Errors
    /// A [`ConnectError`] inside the `io::Error`.
    pub async fn connect_over<S>(&self, stream: S, address: &str) -> io::Result<TlsStream<S>>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        Ok(self.secure(stream, address).await?)
    }

    /// Opens a connection to `host:port` without TLS, for another node's TLS to run over it.
    ///
    /// # Errors
    /// Nothing accepts it.
    pub async fn open(&self, address: &str) -> Result<TcpStream, ConnectError> {
        let owned = || address.to_owned();
        let proxy = self.proxy_for(address);
        let is_address = match proxy {
            Some(_) => host_of(address).is_some(),
            None => {
                address.rsplit_once(':').is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
            }
        };
        if !is_address {
            return Err(ConnectError::Address { address: address.chars().take(300).collect() });
        }
        let timeout_ms = self.limits.connect_timeout_ms;
        if let Some(proxy) = proxy {
            return proxy.open(address, timeout_ms).await.map_err(|problem| proxy_error(proxy, address, problem));
        }
        tokio::time::timeout(Duration::from_millis(timeout_ms), TcpStream::connect(address))
            .await
            .map_err(|_| ConnectError::TimedOut { address: owned(), timeout_ms })?
            .and_then(|socket| crate::socket::avoid_delays(&socket).map(|()| socket))
            .map_err(|source| ConnectError::Tcp { address: owned(), source })
    }

    fn proxy_for(&self, address: &str) -> Option<&Proxy> {
        self.proxy.as_ref().filter(|proxy| proxy.is_used_for(address))
    }

    async fn dial(&self, address: &str) -> Result<TlsStream<TcpStream>, ConnectError> {
        let socket = self.open(address).await?;
        self.secure(socket, address).await.map_err(|error| match (&error, self.proxy_for(address)) {
            (ConnectError::Tls { source, .. }, Some(proxy)) if is_no_node(source) => {
                proxy_error(proxy, address, ProxyProblem::NoNode)
            }
            _ => error,
        })
    }

    async fn secure<S>(&self, stream: S, address: &str) -> Result<TlsStream<S>, ConnectError>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        // The name is neither sent nor checked. The peer is identified by its SPIFFE id.
        let unused_name = ServerName::from(std::net::IpAddr::from([0, 0, 0, 0]));
        let connecting = TlsConnector::from(Arc::clone(&self.tls)).connect(unused_name, stream);
        handshake::run(connecting, Duration::from_millis(self.limits.handshake_timeout_ms))
            .await
            .map_err(|source| ConnectError::Tls { address: address.to_owned(), source })
    }
}

fn proxy_error(proxy: &Proxy, address: &str, problem: ProxyProblem) -> ConnectError {
    ConnectError::Proxy { address: address.to_owned(), proxy: proxy.address().to_owned(), problem }
}

impl std::fmt::Debug for MemberConnector {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("MemberConnector").field("limits", &self.limits).finish_non_exhaustive()
    }
}

impl tower::Service<http::Uri> for MemberConnector {
    type Response = TokioIo<ErrorKeepingStream<TlsStream<TcpStream>>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, _cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: http::Uri) -> Self::Future {
        let connector = self.clone();
        Box::pin(async move {
            let address = uri.authority().map(|authority| authority.as_str()).unwrap_or_default();
            let stream = connector.connect(address).await?;
            Ok(TokioIo::new(connector.first_failure.watch(stream)))
        })
    }
}
