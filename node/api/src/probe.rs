//! Tries a partner's node once, on a connection of its own, for `comity-node doctor`.

use std::error::Error as StdError;
use std::time::{Duration, Instant};

use comity_core::messages::reason::Reason;
use comity_core::values::canonical::Hex32;
use comity_identity::{ConnectError, MemberConnector, causes, explain_tls_error, refused_certificate, with_causes};
use comity_proto::v1;
use comity_proto::v1::line_service_client::LineServiceClient;
use tonic::Status;
use tonic::transport::Endpoint;
use tonic_types::StatusExt as _;

use crate::convert;
use crate::greeting::version_in;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// What a partner's node answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Probe {
    /// Which version it runs. `None` if its answer has other text there.
    pub version: Option<String>,
    /// From the call to the answer, without the handshake.
    pub round_trip: Duration,
    /// How far its clock is ahead of this machine's.
    pub clock_ahead_s: Option<i64>,
}

/// The step at which it failed. Each text is for people.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProbeFailure {
    /// There is no TCP connection.
    Connection(String),
    /// The proxy is unreachable, or does not connect.
    Proxy(String),
    /// This side refused the partner's certificate.
    PartnerCertificate(String),
    /// The partner refused this side's certificate, or what answers is not a node.
    Tls(String),
    /// Its node has another genesis.
    OtherFederation,
    /// It is connected, but the call failed or timed out.
    Call(String),
}

/// Connects to `endpoint` and greets the node there.
///
/// # Errors
/// The step that failed.
pub async fn probe(connector: MemberConnector, endpoint: &str, federation: Hex32) -> Result<Probe, ProbeFailure> {
    let first_failure = connector.first_failure();
    let endpoint = Endpoint::from_shared(format!("http://{endpoint}")).map_err(|error| failure(&error))?;
    let channel = endpoint.connect_with_connector(connector).await;
    let channel = channel.map_err(|error| failure(&*first_failure.tls_error_or(error.into())))?;
    let request = v1::GreetRequest { federation: federation.0.to_vec(), ..Default::default() };
    let (mut client, asked) = (LineServiceClient::new(channel), Instant::now());
    let answer = tokio::time::timeout(ANSWER_TIMEOUT, client.greet(request)).await;
    let answer = answer.map_err(|_| ProbeFailure::Call(format!("no answer within {} s", ANSWER_TIMEOUT.as_secs())))?;
    let round_trip = asked.elapsed();
    match answer {
        Ok(answer) => {
            let (answer, now) = (answer.into_inner(), comity_system::now());
            let clock = convert::from_time("clock", answer.clock).ok().flatten();
            let version = version_in(&answer.version);
            Ok(Probe { version, round_trip, clock_ahead_s: clock.map(|clock| clock.as_seconds() - now.as_seconds()) })
        }
        Err(status) if is_other_federation(&status) => Err(ProbeFailure::OtherFederation),
        Err(status) => {
            let message = status.message().to_owned();
            Err(match failure(&*first_failure.tls_error_or(status.into())) {
                ProbeFailure::Connection(_) => ProbeFailure::Call(message),
                failure => failure,
            })
        }
    }
}

fn is_other_federation(status: &Status) -> bool {
    status.get_details_error_info().is_some_and(|info| info.reason == Reason::OtherFederation.as_str())
}

fn failure(error: &(dyn StdError + 'static)) -> ProbeFailure {
    if let Some(refused) = refused_certificate(error) {
        return ProbeFailure::PartnerCertificate(refused.to_string());
    }
    match (causes(error).find_map(|cause| cause.downcast_ref::<ConnectError>()), explain_tls_error(error)) {
        (Some(proxy @ ConnectError::Proxy { .. }), _) => ProbeFailure::Proxy(with_causes(proxy)),
        (_, Some(explained)) => ProbeFailure::Tls(explained),
        (Some(unconnected), None) => ProbeFailure::Connection(unconnected.to_string()),
        (None, None) => ProbeFailure::Connection(with_causes(error)),
    }
}
