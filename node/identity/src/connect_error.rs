//! Errors of connecting to a node.

use std::io;

use crate::handshake::HandshakeTimedOut;
use crate::proxy::ProxyProblem;
use crate::refusal::RefusedCertificate;

/// Why there is no connection. It is inside the [`io::Error`] that [`MemberConnector::connect`](crate::MemberConnector::connect) returns.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConnectError {
    #[error("`{address}` is not an address: expected host:port, such as node.fr.example:7443")]
    Address { address: String },
    #[error("{address}: cannot connect: {source}; check the address, and that the node runs and can be reached")]
    Tcp { address: String, source: io::Error },
    #[error(
        "{address}: no answer within {timeout_ms} ms; check the address, and that the node runs and can be reached"
    )]
    TimedOut { address: String, timeout_ms: u64 },
    /// It has no source, so that the innermost cause names the proxy.
    #[error("{address}: the proxy {proxy} {problem}")]
    Proxy { address: String, proxy: String, problem: ProxyProblem },
    /// The TLS handshake failed. [`crate::explain_tls_error`] explains why.
    #[error("{address}: TLS handshake failed: {source}")]
    Tls {
        address: String,
        /// Contains the [`crate::RefusedCertificate`] if this side refused the other's certificate.
        source: io::Error,
    },
}

impl ConnectError {
    /// Whether the node was not reached: nothing answered, or something that is no node. False if it was reached and one side refused the
    /// other. `error` must come from an attempt to connect.
    pub fn is_unreached(error: &io::Error) -> bool {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<Self>()) {
            Some(Self::Tcp { .. } | Self::TimedOut { .. } | Self::Proxy { .. }) => true,
            // A node that refuses a certificate sends an alert. If the connection ends without an alert, it was interrupted.
            Some(Self::Tls { source, .. }) => {
                let timed_out = source.get_ref().is_some_and(|inner| inner.is::<HandshakeTimedOut>());
                timed_out || is_cut(source) || is_no_node(source)
            }
            Some(Self::Address { .. }) | None => false,
        }
    }

    /// Whether the connection was refused at once: no node runs there, or a proxy there has no node behind it. If a node is disconnected
    /// or slow, the caller has to wait instead.
    pub fn is_turned_away(error: &io::Error) -> bool {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<Self>()) {
            Some(Self::Tcp { source, .. }) => source.kind() == io::ErrorKind::ConnectionRefused,
            Some(Self::Tls { source, .. }) => is_cut(source),
            // This node's own proxy may fail while the other node runs.
            Some(Self::Address { .. } | Self::TimedOut { .. } | Self::Proxy { .. }) => false,
            // This is how the simulated network refuses a connection.
            None => error.kind() == io::ErrorKind::ConnectionRefused,
        }
    }
}

fn is_cut(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
    matches!(error.kind(), BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof)
}

/// Whether what answered does not speak TLS or has no SPIFFE id, as a proxy that answers in place of a node.
pub(crate) fn is_no_node(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|inner| {
        matches!(inner.downcast_ref(), Some(rustls::Error::InvalidMessage(_)))
            || matches!(inner.downcast_ref(), Some(RefusedCertificate::NoUri))
    })
}

impl From<ConnectError> for io::Error {
    fn from(error: ConnectError) -> Self {
        let kind = match &error {
            ConnectError::Address { .. } => io::ErrorKind::InvalidInput,
            ConnectError::TimedOut { .. } => io::ErrorKind::TimedOut,
            ConnectError::Proxy { .. } => io::ErrorKind::HostUnreachable,
            ConnectError::Tcp { source, .. } | ConnectError::Tls { source, .. } => source.kind(),
        };
        Self::new(kind, error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn handshake(cause: impl std::error::Error + Send + Sync + 'static) -> io::Error {
        let source = io::Error::new(io::ErrorKind::InvalidData, cause);
        ConnectError::Tls { address: "node.fr.example:7443".to_owned(), source }.into()
    }

    #[test]
    fn a_node_behind_a_proxy_that_answers_itself_is_not_reached_and_has_not_ended() {
        let plain = rustls::Error::InvalidMessage(rustls::InvalidMessage::InvalidContentType);
        for error in [handshake(plain), handshake(RefusedCertificate::NoUri)] {
            assert!(ConnectError::is_unreached(&error) && !ConnectError::is_turned_away(&error), "{error}");
        }
        let expired = RefusedCertificate::Expired { not_after: "2026-01-01T00:00:00Z".parse().unwrap() };
        assert!(!ConnectError::is_unreached(&handshake(expired)));
    }
}
