//! Tries all partners at once, each as the node would: name, connection, TLS and version.

use std::time::Duration;

use comity_api::{Probe, ProbeFailure, probe};
use comity_core::MemberId;
use comity_core::members::roster::MemberStatus;
use comity_identity::{ConnectorLimits, Expectation, MemberConnector};
use tokio::task::JoinSet;

use super::finding::Finding;
use super::installation::Installation;
use crate::lifecycle::materials::Materials;
use crate::members::known_parties::known_partners;

const CHECK: &str = "partner";
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone)]
pub(super) struct Partner {
    pub(super) member: MemberId,
    pub(super) voting: bool,
    pub(super) endpoint: String,
    pub(super) outcome: Outcome,
}

#[derive(Debug, Clone)]
pub(super) enum Outcome {
    Answered(Probe),
    /// The name of its host has no address.
    UnknownName,
    Failed(ProbeFailure),
}

/// Sorted by member.
pub(super) async fn try_all(materials: &Materials) -> Vec<Partner> {
    let (mut tries, federation) = (JoinSet::new(), materials.genesis.federation());
    for (row, _) in known_partners(materials).into_iter().filter(|(_, status)| *status == MemberStatus::Active) {
        let (member, voting, endpoint) = (row.member, row.voting, row.endpoint.clone());
        let (trust, expectation) = (materials.trust.clone(), Expectation::node_of(member));
        let connector = MemberConnector::new(&materials.credentials, trust, expectation, ConnectorLimits::default());
        let connector = connector.map(|connector| connector.through(materials.proxy.clone()));
        let is_direct = materials.proxy.as_ref().is_none_or(|proxy| !proxy.is_used_for(&endpoint));
        tries.spawn(async move {
            let outcome = match connector {
                Err(error) => Outcome::Failed(ProbeFailure::Tls(error.to_string())),
                Ok(_) if is_direct && !resolves(&endpoint).await => Outcome::UnknownName,
                Ok(connector) => Box::pin(probe(connector, &endpoint, federation))
                    .await
                    .map_or_else(Outcome::Failed, Outcome::Answered),
            };
            Partner { member, voting, endpoint, outcome }
        });
    }
    let mut partners = tries.join_all().await;
    partners.sort_by_key(|partner| partner.member);
    partners
}

async fn resolves(endpoint: &str) -> bool {
    matches!(tokio::time::timeout(LOOKUP_TIMEOUT, tokio::net::lookup_host(endpoint)).await, Ok(Ok(_)))
}

impl Partner {
    pub(super) fn probe(&self) -> Option<&Probe> {
        if let Outcome::Answered(probe) = &self.outcome { Some(probe) } else { None }
    }

    /// A problem with one partner is only a warning, because the node serves without it.
    pub(super) fn finding(&self, installation: &Installation<'_>) -> Finding {
        let endpoint = &self.endpoint;
        let ask = |what: &str| format!("{what}   # on the machine of {}: ask its administrator", self.member);
        let (message, fix) = match &self.outcome {
            Outcome::Answered(Probe { version, round_trip, .. }) => {
                let version = version.as_deref().unwrap_or("not known");
                let message = format!("{endpoint} answers in {} ms, version {version}", round_trip.as_millis());
                return Finding::ok(CHECK, message).about(self.member);
            }
            Outcome::UnknownName => {
                let host = endpoint.rsplit_once(':').map_or(endpoint.as_str(), |(host, _)| host);
                let fix = format!(
                    "getent hosts -- {host}   # correct this machine's DNS, or ask {}'s administrator",
                    self.member
                );
                (format!("name: {host} has no address"), fix)
            }
            Outcome::Failed(ProbeFailure::Connection(problem)) => {
                let fix = format!("{}   # allow these; or ask whether its node runs", installation.command("firewall"));
                (format!("connection: {problem}"), fix)
            }
            Outcome::Failed(ProbeFailure::Proxy(problem)) => (format!("proxy: {problem}"), installation.edit()),
            Outcome::Failed(ProbeFailure::PartnerCertificate(problem)) => {
                (format!("TLS: the certificate of {endpoint} is refused: {problem}"), ask("comity-node doctor"))
            }
            Outcome::Failed(ProbeFailure::Tls(problem)) => {
                (format!("TLS: {endpoint}: {problem}"), ask("comity-node doctor"))
            }
            Outcome::Failed(ProbeFailure::OtherFederation) => (
                format!("coalition: the node at {endpoint} has another founding file"),
                ask("comity-node config check"),
            ),
            Outcome::Failed(ProbeFailure::Call(problem)) => {
                (format!("call: {endpoint}: {problem}"), ask("comity-node doctor"))
            }
        };
        Finding::warning(CHECK, message, fix).about(self.member)
    }
}
