//! The health port. It has no TLS, and so listens only on this machine. Calls are counted by address and recorded once
//! per interval, so that frequent polling does not fill the access log.

use std::sync::Arc;

use comity_app::Quorum;
use http::{HeaderMap, Request, Response};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::body::Body;
use tonic::service::Routes;
use tonic::transport::Server;
use tonic::transport::server::TcpConnectInfo;
use tower::util::{MapRequestLayer, MapResponseLayer};

use crate::call_counts::{Tally, record_connections};
use crate::serve::{LAST_RECORDS_TIMEOUT, ListenerParts};

/// Its RPCs, with their names in the access log.
const RPCS: [(&str, &str); 3] = [
    ("/grpc.health.v1.Health/Check", "Health/Check"),
    ("/grpc.health.v1.Health/Watch", "Health/Watch"),
    ("/grpc.health.v1.Health/List", "Health/List"),
];
/// Anything else.
const UNLISTED: &str = "unlisted on the health port";

/// Counts local uses of `comity-node status`, which are recorded like calls on the health port. Clones share it.
#[derive(Debug, Clone)]
pub struct StatusQueries(Tally);

impl StatusQueries {
    /// Counts one query by a user of this machine.
    pub fn count(&self, user: u32) {
        self.0.count(format!("user {user} of this machine"), "comity-node status", true);
    }
}

impl ListenerParts {
    /// Counts until every clone is dropped. The task then writes the last counts and ends.
    pub fn count_status_queries(&self) -> (StatusQueries, JoinHandle<()>) {
        let (tally, to_write) = Tally::of_health();
        let written = tokio::spawn(record_connections(Arc::clone(&self.node), to_write, self.counts_interval));
        (StatusQueries(tally), written)
    }

    /// Serves `grpc.health.v1` until shutdown.
    pub fn serve_health(&self, listener: TcpListener, health: Routes) -> JoinHandle<()> {
        let (tally, to_write) = Tally::of_health();
        let records = tokio::spawn(record_connections(Arc::clone(&self.node), to_write, self.counts_interval));
        let count = MapRequestLayer::new(move |request: Request<Body>| {
            let asked = RPCS.iter().find(|(path, _)| *path == request.uri().path());
            let address = request.extensions().get::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
            let from = address.map_or_else(|| "this machine".to_owned(), |address| address.ip().to_string());
            tally.count(from, asked.map_or(UNLISTED, |(_, name)| name), asked.is_some());
            request
        });
        let node = Arc::clone(&self.node);
        let quorum = MapResponseLayer::new(move |mut response: Response<Body>| {
            if let Some(quorum) = node.monitor.quorum() {
                add_quorum(response.headers_mut(), &quorum);
            }
            response
        });
        let server = Server::builder().layer(count).layer(quorum).add_routes(health);
        let shutdown = self.shutdown.clone().cancelled_owned();
        tokio::spawn(async move {
            let incoming = TcpListenerStream::new(listener);
            if let Err(error) = server.serve_with_incoming_shutdown(incoming, shutdown).await {
                tracing::error!(%error, "the health port stopped");
            }
            // Write the last counts while the log is still open.
            let _ = tokio::time::timeout(LAST_RECORDS_TIMEOUT, records).await;
        })
    }
}

/// `grpc.health.v1` has no field for numbers, so they are in the metadata of each answer.
fn add_quorum(headers: &mut HeaderMap, quorum: &Quorum) {
    headers.insert("comity-nodes", quorum.nodes.into());
    headers.insert("comity-nodes-reachable", quorum.reachable.into());
    headers.insert("comity-nodes-needed-to-decide", quorum.needed_to_decide().into());
    headers.insert("comity-nodes-needed-to-agree", quorum.needed_to_agree().into());
    if let Some(time) = quorum.last_agreed.and_then(|time| time.to_string().parse().ok()) {
        headers.insert("comity-last-agreed", time);
    }
}
