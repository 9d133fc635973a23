//! Where a node is reached, and by which certificate.

use std::net::SocketAddr;
use std::path::PathBuf;

use comity_consensus::FARTHEST_ROUND_TRIP_MS;
use comity_identity::{InvalidProxy, Proxy};
use serde::Deserialize;

use super::error::Problem;

/// A handshake is two round trips, and signatures on both sides.
const SHORTEST_HANDSHAKE_MS: u64 = 2 * FARTHEST_ROUND_TRIP_MS + 200;

/// A certificate and its key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tls {
    /// Certificate chain, PEM.
    pub certificate: PathBuf,
    /// Its key, PEM, mode 0600.
    pub key: PathBuf,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Listen {
    /// `address:port`.
    pub listen: String,
    /// Established connections at one time.
    #[serde(default = "default_connections")]
    pub max_connections: usize,
    /// Calls at one time, over all connections.
    #[serde(default = "default_calls")]
    pub max_calls: usize,
    /// A handshake that takes longer is cut off, in milliseconds.
    #[serde(default = "default_handshake_ms")]
    pub handshake_timeout_ms: u64,
    /// An older connection is closed gracefully, so that its certificate is checked again.
    #[serde(default = "default_connection_age_s")]
    pub connection_age_max_s: u64,
    /// The operator port alone: a certificate with DNS names, for standard gRPC clients.
    #[serde(default)]
    pub dns: Option<Tls>,
    /// Only `[peer]`: the HTTP proxy for connections to partners, `http://[USER@]HOST:PORT`.
    #[serde(default)]
    pub proxy: Option<String>,
    /// The password of that user: the first line of a file with mode 0600.
    #[serde(default)]
    pub proxy_password_file: Option<PathBuf>,
    /// Hosts that are reached directly, and domains with a dot before them.
    #[serde(default)]
    pub proxy_exceptions: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Health {
    /// `address:port`; the address must be a loopback one.
    pub listen: String,
}

impl Listen {
    /// `section` names it: `peer` or `operator`.
    pub(super) fn check(&self, section: &'static str, address: &'static str) -> Result<(), Problem> {
        if self.listen.parse::<SocketAddr>().is_err() {
            return Err((address, format!("`{}`: expected address:port, such as 0.0.0.0:7443", self.listen)));
        }
        let fits = (1..=100_000).contains(&self.max_connections)
            && (1..=1_000_000).contains(&self.max_calls)
            && (100..=600_000).contains(&self.handshake_timeout_ms)
            && (1..=31_536_000).contains(&self.connection_age_max_s);
        match fits {
            true => Ok(()),
            false => Err((
                section,
                "expected max_connections 1 to 100000, max_calls 1 to 1000000, handshake_timeout_ms 100 to 600000, \
                 connection_age_max_s 1 to 31536000"
                    .into(),
            )),
        }
    }

    /// The proxy of a configuration that was checked.
    pub fn proxy_without_password(&self) -> Option<Proxy> {
        Proxy::parse(self.proxy.as_ref()?, &self.proxy_exceptions).ok()
    }

    pub(super) fn has_proxy_settings(&self) -> bool {
        self.proxy.is_some() || self.proxy_password_file.is_some() || !self.proxy_exceptions.is_empty()
    }

    pub(super) fn check_proxy(&self) -> Result<(), Problem> {
        let Some(url) = &self.proxy else {
            let problem = "is missing, and proxy_password_file or proxy_exceptions is set: add it, or leave them out";
            return if self.has_proxy_settings() { Err(("peer.proxy", problem.into())) } else { Ok(()) };
        };
        let proxy = Proxy::parse(url, &self.proxy_exceptions).map_err(|error| match error {
            InvalidProxy::Url => ("peer.proxy", error.to_string()),
            InvalidProxy::Password => ("peer.proxy", format!("{error}, which proxy_password_file names")),
            InvalidProxy::Exception(_) => ("peer.proxy_exceptions", error.to_string()),
        })?;
        if proxy.has_user() != self.proxy_password_file.is_some() {
            let problem = "expected both a user (http://USER@HOST:PORT) and proxy_password_file, or neither";
            return Err(("peer.proxy", problem.into()));
        }
        Ok(())
    }

    /// Why members on other continents cannot connect, if they cannot.
    pub(super) fn unfit(&self) -> Option<String> {
        (self.handshake_timeout_ms < SHORTEST_HANDSHAKE_MS).then(|| {
            format!(
                "handshake_timeout_ms = {}: members up to {FARTHEST_ROUND_TRIP_MS} ms away cannot connect; expected at least {SHORTEST_HANDSHAKE_MS}. \
                 Leave it out, or write {}",
                self.handshake_timeout_ms,
                default_handshake_ms()
            )
        })
    }
}

impl Health {
    pub(super) fn check(&self) -> Result<(), Problem> {
        match self.listen.parse::<SocketAddr>() {
            Ok(address) if address.ip().is_loopback() => Ok(()),
            Ok(_) => Err(("health.listen", "it speaks without TLS, so only on loopback".into())),
            Err(_) => Err(("health.listen", format!("`{}`: expected address:port", self.listen))),
        }
    }
}

fn default_connections() -> usize {
    1_024
}
fn default_calls() -> usize {
    1_024
}
fn default_handshake_ms() -> u64 {
    5_000
}
fn default_connection_age_s() -> u64 {
    3_600
}
