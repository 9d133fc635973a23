//! Where the node serves the console to browsers.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use comity_identity::DnsName;
use jiff::tz::TimeZone;
use serde::Deserialize;

use super::error::Problem;

/// Its limits are those of `[operator]`, counted separately.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Console {
    /// `address:port`.
    pub listen: String,
    /// The DNS names that people type. Requests for other names are refused.
    pub hosts: Vec<String>,
    /// A chain for these names, PEM, from any authority that the browsers trust.
    pub certificate: PathBuf,
    /// Its key, PEM, mode 0600.
    pub key: PathBuf,
    /// In which pages show times and read days, such as `Europe/Paris`. Left out, it is the machine's.
    #[serde(default)]
    pub time_zone: Option<String>,
    /// PNG or SVG.
    #[serde(default)]
    pub emblem: Option<PathBuf>,
    /// The roots of the ministry's smart cards. Left out, no card signs in.
    #[serde(default)]
    pub card_roots: Vec<PathBuf>,
    /// The authorities between those roots and the cards.
    #[serde(default)]
    pub card_intermediates: Vec<PathBuf>,
    /// The lists of all these authorities, one in each file.
    #[serde(default)]
    pub card_revocation_lists: Vec<PathBuf>,
}

impl Console {
    /// The hosts of a configuration that was checked.
    pub(crate) fn dns_names(&self) -> Vec<DnsName> {
        self.hosts.iter().filter_map(|host| host.parse().ok()).collect()
    }

    /// `None` if this machine does not know the name.
    pub(crate) fn zone(&self) -> Option<TimeZone> {
        self.time_zone.as_deref().map_or_else(|| Some(TimeZone::system()), |name| TimeZone::get(name).ok())
    }

    /// What people type, if no firewall changes the port.
    pub(crate) fn address(&self) -> String {
        let host = self.hosts.first().map(String::as_str).unwrap_or_default();
        match self.listen.rsplit(':').next() {
            Some("443") | None => format!("https://{host}/"),
            Some(port) => format!("https://{host}:{port}/"),
        }
    }

    /// The settings about smart cards, with the files that they name.
    pub(crate) fn card_settings(&self) -> [(&'static str, &[PathBuf]); 3] {
        [
            ("card_roots", &self.card_roots),
            ("card_intermediates", &self.card_intermediates),
            ("card_revocation_lists", &self.card_revocation_lists),
        ]
    }

    pub(crate) fn card_files(&self) -> Vec<PathBuf> {
        self.card_settings().map(|(_, paths)| paths).concat()
    }

    pub(super) fn resolve_paths(&mut self, folder: &Path) {
        let cards =
            self.card_roots.iter_mut().chain(&mut self.card_intermediates).chain(&mut self.card_revocation_lists);
        for path in [&mut self.certificate, &mut self.key].into_iter().chain(&mut self.emblem).chain(cards) {
            *path = folder.join(&*path);
        }
    }

    pub(super) fn check(&self) -> Result<(), Problem> {
        if self.listen.parse::<SocketAddr>().is_err() {
            return Err(("console.listen", format!("`{}`: expected address:port, such as 0.0.0.0:8443", self.listen)));
        }
        if self.hosts.is_empty() || self.dns_names().len() < self.hosts.len() {
            let problem =
                "expected the DNS names that people type, without https:// or a port, such as [\"comity.fr.example\"]";
            return Err(("console.hosts", problem.into()));
        }
        if self.card_roots.is_empty() && !self.card_files().is_empty() {
            let problem = "expected the roots of the smart cards, such as [\"card-root.pem\"]";
            return Err(("console.card_roots", problem.into()));
        }
        if let (None, Some(name)) = (self.zone(), &self.time_zone) {
            let problem =
                format!("`{name}`: expected a name in /usr/share/zoneinfo (package tzdata), such as Europe/Paris");
            return Err(("console.time_zone", problem));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_dns_names_and_the_time_zone_is_known() {
        let read = |hosts: &str| {
            toml::from_str::<Console>(&format!(
                "listen = '0.0.0.0:8443'\ncertificate = 'a'\nkey = 'b'\nhosts = [{hosts}]"
            ))
            .unwrap()
        };
        assert!(read("'comity.fr.example'").check().is_ok());
        assert_eq!(read("'comity.fr.example'").address(), "https://comity.fr.example:8443/");
        for hosts in ["", "'https://comity.fr.example'", "'comity.fr.example:8443'", "'192.0.2.7'"] {
            assert_eq!(read(hosts).check().unwrap_err().0, "console.hosts", "{hosts}");
        }
        let in_zone = |name: &str| Console { time_zone: Some(name.to_owned()), ..read("'comity.fr.example'") }.check();
        assert!(in_zone("Europe/Paris").is_ok());
        assert_eq!(in_zone("Paris").unwrap_err().0, "console.time_zone");
    }
}
