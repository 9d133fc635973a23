//! Listeners: the peer port and the operator port, each with its own services and nothing else, behind the access layer.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::audit::access::certificate::Port;
use comity_identity::tls::{ServerConfig, TlsSetupError, operator_config, server_config};
use comity_identity::{
    Acceptor, AcceptorLimits, Expectation, Peer, RefusedHandshakes, SharedCredentials, SharedDnsCredentials,
    SharedTrust,
};
use comity_proto::v1;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use tokio_stream::{Stream, StreamExt as _};
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic::transport::Server;

use crate::call_counts::{Tally, record_connections};
use crate::connection::{LiveConnections, ServedConnection};
use crate::health_and_reflection::with_reflection;
use crate::in_process::InProcess;
use crate::layer::AccessLayer;
use crate::refused_handshakes::{RefusedHandshakeQuota, record_refused};
use crate::revocations::Revocations;
use crate::services;

/// The largest message either way, in bytes: a page, or a document and its envelope.
pub(crate) const MESSAGE_MAX_BYTES: usize = 8 * 1024 * 1024;

/// The resource limits of a listener.
#[derive(Debug, Clone, Copy)]
pub struct ListenerLimits {
    /// Connections and handshakes.
    pub acceptor: AcceptorLimits,
    /// Calls at one time.
    pub max_calls: usize,
    /// A connection older than this is closed gently.
    pub connection_age_max: Duration,
}

/// The parts that both listeners need.
#[derive(Debug, Clone)]
pub struct ListenerParts {
    /// The node that they serve.
    pub node: Arc<Node>,
    /// The node's certificate.
    pub credentials: SharedCredentials,
    /// The certificate, if any, that the operator port shows to callers that ask for a DNS name.
    pub dns: Option<SharedDnsCredentials>,
    /// Whom it trusts.
    pub trust: SharedTrust,
    /// The revocation lists of that trust.
    pub revocations: Revocations,
    /// The proxy for connections to other nodes.
    pub proxy: Option<comity_identity::Proxy>,
    /// Ends the listeners: no new connections, open calls may finish.
    pub shutdown: CancellationToken,
    /// The open connections of both listeners.
    pub live: LiveConnections,
    /// The disk quota for records of refused handshakes on both listeners.
    pub strangers: RefusedHandshakeQuota,
    /// How often the call counts of open connections are recorded.
    pub counts_interval: Duration,
}

impl ListenerParts {
    /// Serves other members' nodes. `consensus` is the consensus service, which the consensus crate brings itself:
    /// empty if this node takes no part.
    ///
    /// # Errors
    /// TLS cannot be set up.
    pub fn serve_peers(
        &self,
        listener: TcpListener,
        limits: ListenerLimits,
        consensus: Routes,
    ) -> Result<JoinHandle<()>, TlsSetupError> {
        let peer = v1::peer_service_server::PeerServiceServer::new(services::Peers::new(Arc::clone(&self.node)));
        let checkpoint = services::Checkpoints::new(Arc::clone(&self.node));
        let checkpoint = v1::checkpoint_service_server::CheckpointServiceServer::new(checkpoint);
        let witness = services::Witnesses::new(Arc::clone(&self.node));
        let witness = v1::witness_service_server::WitnessServiceServer::new(witness);
        let lines = v1::line_service_server::LineServiceServer::new(services::Lines::new(
            Arc::clone(&self.node),
            self.credentials.clone(),
            self.trust.clone(),
            self.proxy.clone(),
            self.revocations.clone(),
        ));
        let routes = consensus
            .add_service(witness)
            .add_service(lines)
            .add_service(peer.max_decoding_message_size(MESSAGE_MAX_BYTES))
            .add_service(checkpoint.max_decoding_message_size(MESSAGE_MAX_BYTES));
        // INVARIANT: no DNS name is ever shown to another member's node.
        let tls = server_config(&self.credentials, self.trust.clone(), Expectation::peers())?;
        Ok(self.serve(listener, limits, Port::Peer, tls, routes))
    }

    /// Serves this member's people. `health` is `grpc.health.v1`.
    ///
    /// # Errors
    /// TLS cannot be set up.
    pub fn serve_people(
        &self,
        listener: TcpListener,
        limits: ListenerLimits,
        health: Routes,
    ) -> Result<JoinHandle<()>, TlsSetupError> {
        let (trust, member) = (self.trust.clone(), self.node.members.member());
        let tls = match &self.dns {
            Some(dns) => operator_config(&self.credentials, dns, trust, member)?,
            None => server_config(&self.credentials, trust, Expectation::people_of(member))?,
        };
        Ok(self.serve(listener, limits, Port::Operator, tls, self.services_for_people(with_reflection(health))))
    }

    /// Serves the same calls to the console within this process. `refused` are the browsers that its port did not admit.
    pub fn serve_in_process(&self, limits: ListenerLimits, refused: RefusedHandshakes) -> (InProcess, JoinHandle<()>) {
        let (in_process, incoming) = InProcess::new();
        let routes = self.services_for_people(Routes::default());
        (in_process, self.serve_connections(incoming, refused, limits, Port::Console, routes))
    }

    fn services_for_people(&self, others: Routes) -> Routes {
        let node = || Arc::clone(&self.node);
        let records = v1::record_service_server::RecordServiceServer::new(services::Records::new(node()));
        let policies = v1::policy_service_server::PolicyServiceServer::new(services::Policies::new(node()));
        let imports = v1::import_service_server::ImportServiceServer::new(services::Imports::new(node()));
        let gaps = v1::gap_service_server::GapServiceServer::new(services::Gaps::new(node()));
        let revocations = services::RevocationLists::new(node(), self.revocations.clone());
        others
            .add_service(records.max_decoding_message_size(MESSAGE_MAX_BYTES))
            .add_service(v1::release_service_server::ReleaseServiceServer::new(services::Releases::new(node())))
            .add_service(v1::recall_service_server::RecallServiceServer::new(services::Recalls::new(node())))
            .add_service(policies.max_decoding_message_size(MESSAGE_MAX_BYTES))
            .add_service(imports.max_decoding_message_size(MESSAGE_MAX_BYTES))
            .add_service(v1::match_service_server::MatchServiceServer::new(services::Matches::new(node())))
            .add_service(gaps.max_decoding_message_size(MESSAGE_MAX_BYTES))
            .add_service(v1::approval_service_server::ApprovalServiceServer::new(services::Approvals::new(node())))
            .add_service(v1::set_service_server::SetServiceServer::new(services::Sets::new(node())))
            .add_service(v1::ballot_service_server::BallotServiceServer::new(services::Ballots::new(node())))
            .add_service(v1::list_service_server::ListServiceServer::new(services::Lists::new(node())))
            .add_service(v1::dossier_service_server::DossierServiceServer::new(services::Dossiers::new(node())))
            .add_service(v1::personal_data_service_server::PersonalDataServiceServer::new(services::PersonalData::new(
                node(),
            )))
            .add_service(v1::case_service_server::CaseServiceServer::new(services::Cases::new(node())))
            .add_service(v1::task_service_server::TaskServiceServer::new(services::Tasks::new(node())))
            .add_service(v1::inquiry_service_server::InquiryServiceServer::new(services::Inquiries::new(node())))
            .add_service(v1::delisting_service_server::DelistingServiceServer::new(services::Delistings::new(node())))
            .add_service(v1::member_service_server::MemberServiceServer::new(services::Members::new(node())))
            .add_service(v1::revocation_service_server::RevocationServiceServer::new(revocations))
            .add_service(v1::audit_service_server::AuditServiceServer::new(services::Audits::new(node())))
            .add_service(v1::node_service_server::NodeServiceServer::new(services::Nodes::new(node())))
    }

    fn serve(
        &self,
        listener: TcpListener,
        limits: ListenerLimits,
        port: Port,
        tls: Arc<ServerConfig>,
        routes: Routes,
    ) -> JoinHandle<()> {
        let (acceptor, refused) =
            Acceptor::start(listener, tls, self.trust.clone(), limits.acceptor, self.shutdown.clone());
        let incoming = acceptor.map(|connection| (connection.peer.clone(), connection.remote, connection));
        self.serve_connections(incoming, refused, limits, port, routes)
    }

    fn serve_connections<S: AsyncRead + AsyncWrite + Unpin + Send + 'static>(
        &self,
        incoming: impl Stream<Item = (Peer, SocketAddr, S)> + Send + 'static,
        refused: RefusedHandshakes,
        limits: ListenerLimits,
        port: Port,
        routes: Routes,
    ) -> JoinHandle<()> {
        let name = port.listener();
        let (tally, to_write) = Tally::new();
        let records = [
            tokio::spawn(record_connections(Arc::clone(&self.node), to_write, self.counts_interval)),
            tokio::spawn(record_refused(Arc::clone(&self.node), name, refused, self.strangers.clone())),
        ];
        let live = self.live.clone();
        let trust = self.trust.clone();
        let incoming = incoming.map(move |(peer, remote, connection)| {
            let age_max = limits.connection_age_max;
            Ok::<_, std::io::Error>(ServedConnection::new(
                connection,
                peer,
                remote,
                tally.clone(),
                &live,
                &trust,
                age_max,
            ))
        });
        let revocations = self.revocations.clone();
        let access = AccessLayer::new(Arc::clone(&self.node), self.trust.clone(), revocations, port, limits.max_calls);
        let server = Server::builder()
            .http2_keepalive_interval(Some(Duration::from_secs(20)))
            .http2_keepalive_timeout(Some(Duration::from_secs(10)))
            .max_concurrent_streams(Some(256))
            .http2_max_header_list_size(Some(16 * 1024))
            .initial_stream_window_size(Some(1024 * 1024))
            .initial_connection_window_size(Some(4 * 1024 * 1024))
            .max_connection_age(limits.connection_age_max)
            .layer(access)
            .add_routes(routes);
        let shutdown = self.shutdown.clone();
        tokio::spawn(async move {
            if let Err(error) = server.serve_with_incoming_shutdown(incoming, shutdown.cancelled_owned()).await {
                tracing::error!(listener = name.as_str(), %error, "the listener ended");
            }
            // Write the last counts while the log is still open.
            for record in records {
                let _ = tokio::time::timeout(LAST_RECORDS_TIMEOUT, record).await;
            }
        })
    }
}

/// How long the records of ended connections may take when the listener ends.
pub(crate) const LAST_RECORDS_TIMEOUT: Duration = Duration::from_secs(2);
