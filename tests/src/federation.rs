//! Federations for tests and benchmarks.

use std::path::{Path, PathBuf};

use comity_cli::NODE_PROCESS;
use comity_client::anchors;
use comity_core::list::ListState;
use comity_core::members::rule::Rules;
use comity_core::{MemberId, Role};
use comity_demo::federation::{Federation, FederationError, NodeProgram, Plan};
pub use comity_demo::ports::free_ports;
use comity_identity::{ConnectorLimits, Credentials, Expectation, MemberConnector, SharedTrust, TrustStore};
use tonic::transport::{Channel, Endpoint};

use crate::Problem;

/// The members of the largest federation that is tested.
pub const FORTY: [&str; 40] = [
    "FR", "DE", "CA", "AU", "JP", "AL", "AT", "BE", "BG", "CH", "CI", "CY", "CZ", "DK", "EE", "ES", "FI", "GB", "GH",
    "GR", "HR", "HU", "IE", "IT", "KR", "KW", "LT", "LU", "LV", "MA", "MX", "NL", "NO", "NZ", "PL", "PT", "RO", "SE",
    "SN", "US",
];

/// Members with one rule for all ballots, and settings that make nodes fast.
pub fn plan(members: &[&str], rule: &str) -> Result<Plan, String> {
    plan_by(members, Rules::uniform(rule.parse().map_err(|e| format!("{e}"))?))
}

/// Members with a rule for each kind of ballot, and settings that make nodes fast.
pub fn plan_by(members: &[&str], rules: Rules) -> Result<Plan, String> {
    let members = members.iter().map(|m| m.parse::<MemberId>()).collect::<Result<_, _>>().map_err(|e| e.to_string())?;
    let settings = "[list]\ncosign_interval_ms = 50\n".into();
    let rules_version = ListState::SUPPORTED_RULES;
    Ok(Plan { name: "Test Partnership".into(), members, recipients: Vec::new(), rules, rules_version, settings })
}

/// Makes a federation whose nodes run `program`.
///
/// # Errors
/// As [`Federation::lay_out`].
pub fn lay_out(folder: &Path, plan: &Plan, program: PathBuf) -> Result<Federation, FederationError> {
    Federation::lay_out(folder, plan, NodeProgram { program, arguments: vec![NODE_PROCESS.to_owned()] })
}

/// Connects to a member's peer port as another member's node, or to its operator port as a person.
///
/// # Errors
/// What is missing or was refused.
pub async fn dial(
    federation: &Federation,
    address: &str,
    to: MemberId,
    certificate: &Path,
) -> Result<Channel, Problem> {
    let (endpoint, connector) = way(federation, address, to, certificate)?;
    Ok(endpoint.connect_with_connector(connector).await?)
}

/// As [`dial`], but with the smallest flow-control window that HTTP/2 allows.
///
/// # Errors
/// As [`dial`].
pub async fn dial_narrowly(
    federation: &Federation,
    address: &str,
    to: MemberId,
    certificate: &Path,
) -> Result<Channel, Problem> {
    const WINDOW_BYTES: u32 = 65_535;
    let (endpoint, connector) = way(federation, address, to, certificate)?;
    let endpoint = endpoint.initial_stream_window_size(WINDOW_BYTES).initial_connection_window_size(WINDOW_BYTES);
    Ok(endpoint.connect_with_connector(connector).await?)
}

/// As [`dial`], but connects at the first use, and again after the connection has broken.
///
/// # Errors
/// What is missing.
pub fn dial_lazily(
    federation: &Federation,
    address: &str,
    to: MemberId,
    certificate: &Path,
) -> Result<Channel, Problem> {
    let (endpoint, connector) = way(federation, address, to, certificate)?;
    Ok(endpoint.connect_with_connector_lazy(connector))
}

fn way(
    federation: &Federation,
    address: &str,
    to: MemberId,
    certificate: &Path,
) -> Result<(Endpoint, MemberConnector), Problem> {
    let credentials = Credentials::load(&certificate.with_extension("pem"), &certificate.with_extension("key"))?;
    let trust = trust_of(federation)?;
    let connector = MemberConnector::new(&credentials, trust, Expectation::node_of(to), ConnectorLimits::default())?;
    Ok((Endpoint::from_shared(format!("http://{address}"))?, connector))
}

/// The certificate authorities of all members in the genesis.
///
/// # Errors
/// A certificate is not valid.
pub fn trust_of(federation: &Federation) -> Result<SharedTrust, Problem> {
    let anchors = federation.genesis.members().values().map(anchors).collect::<Result<Vec<_>, _>>()?;
    Ok(SharedTrust::new(TrustStore::new(&anchors)?))
}

/// The path of the certificate of a person or node, without its file extension.
pub fn certificate(federation: &Federation, member: &str, role: Role, name: &str) -> PathBuf {
    federation.folder.join(member.to_ascii_lowercase()).join(format!("{role}-{name}"))
}
