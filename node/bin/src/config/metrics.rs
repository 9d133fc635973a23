//! Where Prometheus scrapes the node.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::error::Problem;

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Metrics {
    /// `address:port`. Without `tls`, the address must be a loopback one.
    pub listen: String,
    #[serde(default)]
    pub tls: Option<MetricsTls>,
}

/// PEM files of the monitoring's own PKI, so that Prometheus needs no certificate that the other ports accept.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MetricsTls {
    /// The port's certificate chain.
    pub certificate: PathBuf,
    /// Its key, mode 0600.
    pub key: PathBuf,
    /// The authorities whose client certificates may scrape.
    pub client_ca: PathBuf,
}

impl Metrics {
    pub(super) fn resolve_paths(&mut self, folder: &Path) {
        if let Some(MetricsTls { certificate, key, client_ca }) = &mut self.tls {
            for path in [certificate, key, client_ca] {
                *path = folder.join(&*path);
            }
        }
    }

    pub(super) fn check(&self) -> Result<(), Problem> {
        let problem = match self.listen.parse::<SocketAddr>() {
            Ok(address) if address.ip().is_loopback() || self.tls.is_some() => return Ok(()),
            Ok(_) => "other machines need a client certificate: listen on 127.0.0.1, or add [metrics.tls] with certificate, key and client_ca".into(),
            Err(_) => format!("`{}`: expected address:port, such as 127.0.0.1:7446", self.listen),
        };
        Err(("metrics.listen", problem))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_is_served_without_client_certificates() {
        let check = |text: &str| toml::from_str::<Metrics>(text).unwrap().check();
        assert!(check("listen = '127.0.0.1:7446'").is_ok() && check("listen = '[::1]:7446'").is_ok());
        assert!(check("listen = '0.0.0.0:7446'").unwrap_err().1.contains("[metrics.tls]"));
        assert!(check("listen = '7446'").unwrap_err().1.contains("expected address:port"));
        assert!(check("listen = '0.0.0.0:7446'\n[tls]\ncertificate = 'a'\nkey = 'b'\nclient_ca = 'c'").is_ok());
    }
}
