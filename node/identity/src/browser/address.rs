//! The address that people type to open a node's console.

use std::fmt;
use std::num::NonZeroU16;
use std::str::FromStr;

use crate::dns::DnsName;

/// `NAME` or `NAME:PORT`.
#[derive(Debug, Clone)]
pub struct ConsoleAddress {
    pub host: DnsName,
    pub port: Option<NonZeroU16>,
}

#[derive(Debug, thiserror::Error)]
#[error("expected the DNS name that people will type, such as comity.fr.example or comity.fr.example:8443")]
pub struct InvalidConsoleAddress;

impl ConsoleAddress {
    const DEFAULT_PORT: u16 = 8443;

    /// The value of `console.listen`.
    pub fn listen(&self) -> String {
        format!("0.0.0.0:{}", self.port.map_or(Self::DEFAULT_PORT, NonZeroU16::get))
    }
}

impl FromStr for ConsoleAddress {
    type Err = InvalidConsoleAddress;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim_start_matches("https://").trim_end_matches('/');
        let (host, port) = text.split_once(':').map_or((text, None), |(host, port)| (host, Some(port)));
        Ok(Self {
            host: host.parse().map_err(|_| InvalidConsoleAddress)?,
            port: port.map(str::parse).transpose().map_err(|_| InvalidConsoleAddress)?,
        })
    }
}

impl fmt::Display for ConsoleAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.port {
            Some(port) => write!(f, "{}:{port}", self.host),
            None => write!(f, "{}", self.host),
        }
    }
}
