//! Connections from the console within this process to the access layer.
//!
//! INVARIANT: the caller of a channel is fixed when it is made, from a browser's handshake. Nothing in a call can name another one.

use std::io;
use std::net::SocketAddr;

use comity_identity::Peer;
use http::Uri;
use hyper_util::rt::TokioIo;
use tokio::io::DuplexStream;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::{Channel, Endpoint};

/// Connections that wait for the server. Further ones wait for a place.
const WAITING_MAX: usize = 64;
/// In each direction.
const BUFFER_BYTES: usize = 256 * 1024;

type IncomingConnection = (Peer, SocketAddr, DuplexStream);

/// Makes channels. Clones share the server.
#[derive(Debug, Clone)]
pub struct InProcess(mpsc::Sender<IncomingConnection>);

impl InProcess {
    pub(crate) fn new() -> (Self, ReceiverStream<IncomingConnection>) {
        let (sender, incoming) = mpsc::channel(WAITING_MAX);
        (Self(sender), ReceiverStream::new(incoming))
    }

    /// A channel whose calls are those of `peer`, from the browser's address. It connects at its first use.
    pub fn channel(&self, peer: Peer, remote: SocketAddr) -> Channel {
        let server = self.0.clone();
        let connector = tower::service_fn(move |_: Uri| {
            let (server, peer) = (server.clone(), peer.clone());
            async move {
                let (client_end, server_end) = tokio::io::duplex(BUFFER_BYTES);
                let sent = server.send((peer, remote, server_end)).await;
                sent.map_err(|_| io::Error::new(io::ErrorKind::ConnectionRefused, "the node is stopping"))?;
                Ok::<_, io::Error>(TokioIo::new(client_end))
            }
        });
        // The address is never resolved.
        Endpoint::from_static("http://in-process.invalid").connect_with_connector_lazy(connector)
    }
}
