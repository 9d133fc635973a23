//! The connections that a node needs, for people and for nftables.

use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, SocketAddr};

use comity_core::MemberId;

use crate::config::Config;

#[derive(Debug)]
pub(super) struct Rules<'a> {
    pub(super) config: &'a Config,
    pub(super) partners: Vec<Partner>,
}

#[derive(Debug)]
pub(super) struct Partner {
    pub(super) member: MemberId,
    /// Suspended and expelled members still get recalls and retractions, and send their own recalls.
    pub(super) is_active: bool,
    pub(super) endpoint: String,
    /// The proxy through which this node connects to it.
    pub(super) proxy: Option<String>,
    /// Where its connections come from.
    pub(super) sources: BTreeSet<Network>,
}

/// An address, with the length of a prefix if it stands for a network.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Network(IpAddr, Option<u8>);

impl Rules<'_> {
    /// For whoever runs the ministry's firewall.
    pub(super) fn table(&self) -> String {
        let (config, port) = (self.config, port_of(&self.config.peer.listen));
        let mut lines = vec!["WAY  WHO        TCP".to_owned()];
        let mut line = |way: &str, who: &str, what: String| lines.push(format!("{way:<4} {who:<10} {what}"));
        for Partner { member, is_active, endpoint, proxy, sources } in &self.partners {
            let note = if *is_active { "" } else { " (suspended or expelled: only for recalls)" };
            let sources = if sources.is_empty() { "an unknown address".to_owned() } else { joined(sources) };
            line("in", member.as_str(), format!("from {sources} to port {port}{note}"));
            let through =
                proxy.as_ref().map(|proxy| format!("{proxy}, which must allow CONNECT to ")).unwrap_or_default();
            line("out", member.as_str(), format!("to {through}{endpoint}{note}"));
        }
        let own = [
            ("people", Some(&config.operator.listen)),
            ("browsers", config.console.as_ref().map(|console| &console.listen)),
            ("monitoring", config.metrics.as_ref().map(|metrics| &metrics.listen)),
        ];
        for (who, address) in own {
            if let Some(address) = address.filter(|it| it.parse::<SocketAddr>().is_ok_and(|it| !it.ip().is_loopback()))
            {
                line("in", who, format!("from your own network to port {}", port_of(address)));
            }
        }
        if config.store.url.is_some() {
            line("out", "PostgreSQL", "to the server in store.url".to_owned());
        }
        lines.join("\n")
    }

    /// A table of its own, which replaces itself when it is loaded again.
    ///
    /// # Errors
    /// The active partners that have no address.
    pub(super) fn nftables(&self) -> Result<String, String> {
        let unknown: Vec<_> =
            self.partners.iter().filter(|it| it.is_active && it.sources.is_empty()).map(|it| it.member).collect();
        if !unknown.is_empty() {
            return Err(joined(&unknown));
        }
        let (port, mut rules) = (port_of(&self.config.peer.listen), String::new());
        for Partner { member, sources, .. } in &self.partners {
            for source in sources {
                let family = if source.0.is_ipv4() { "ip" } else { "ip6" };
                rules += &format!("    tcp dport {port} {family} saddr {source} accept comment \"{member}\"\n");
            }
        }
        Ok(format!(
            "# From `comity-node firewall --nftables`. Make it again when the member list or a partner's address \
             has changed.\n\
             table inet comity\n\
             delete table inet comity\n\
             table inet comity {{\n  chain input {{\n    type filter hook input priority filter; policy accept;\n\
             {rules}    tcp dport {port} drop\n  }}\n}}"
        ))
    }
}

fn port_of(address: &str) -> &str {
    address.rsplit(':').next().unwrap_or_default()
}

fn joined<T: ToString>(all: impl IntoIterator<Item = T>) -> String {
    all.into_iter().map(|it| it.to_string()).collect::<Vec<_>>().join(", ")
}

impl Network {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let Some((address, prefix)) = text.split_once('/') else { return text.parse::<IpAddr>().ok().map(Self::from) };
        let (address, prefix): (IpAddr, u8) = (address.parse().ok()?, prefix.parse().ok()?);
        (prefix <= if address.is_ipv4() { 32 } else { 128 }).then_some(Self(address, Some(prefix)))
    }
}

impl From<IpAddr> for Network {
    fn from(address: IpAddr) -> Self {
        Self(address.to_canonical(), None)
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)?;
        self.1.map_or(Ok(()), |prefix| write!(f, "/{prefix}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::tests::GOOD;

    fn partner(member: &str, sources: &[&str]) -> Partner {
        let sources = sources.iter().map(|text| Network::parse(text).unwrap()).collect();
        Partner {
            member: member.parse().unwrap(),
            is_active: true,
            endpoint: "node.example:7443".into(),
            proxy: None,
            sources,
        }
    }

    #[test]
    fn the_peer_port_is_closed_only_if_each_active_partner_has_an_address() {
        let config: Config = toml::from_str(GOOD).unwrap();
        let proxied = Partner { proxy: Some("proxy.example:3128".into()), ..partner("CA", &[]) };
        let mut rules =
            Rules { config: &config, partners: vec![partner("DE", &["2001:db8::1", "192.0.2.0/24"]), proxied] };
        let table = rules.table();
        assert!(table.contains("from 192.0.2.0/24, 2001:db8::1 to port 7101") && !table.contains("people"), "{table}");
        assert!(table.ends_with("to proxy.example:3128, which must allow CONNECT to node.example:7443"), "{table}");
        assert_eq!(rules.nftables(), Err("CA".to_owned()));
        rules.partners[1].is_active = false;
        let text = rules.nftables().unwrap();
        let expected = "\n    tcp dport 7101 ip saddr 192.0.2.0/24 accept comment \"DE\"\n    tcp dport 7101 ip6 saddr 2001:db8::1 accept comment \"DE\"\n    tcp dport 7101 drop\n";
        assert!(text.contains(expected), "{text}");
    }

    #[test]
    fn only_addresses_and_networks_are_accepted() {
        for text in ["", "node.example", "192.0.2.0/33", "192.0.2.0/", "192.0.2.1 accept", "::/129"] {
            assert_eq!(Network::parse(text), None, "{text}");
        }
    }
}
