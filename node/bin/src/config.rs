//! The node's configuration: one TOML file, `COMITY__*` overrides, unknown keys refused by name.
//! It uses `keys` and `monitoring`.

mod access_log;
mod backup;
pub(crate) mod config_file;
mod console;
mod error;
mod list;
mod listeners;
mod log;
mod metrics;
#[cfg(test)]
mod page_tests;
pub(crate) mod postgres_notes;
mod read;
mod records;
mod renewal;
#[cfg(test)]
pub(crate) mod tests;

use std::path::{Path, PathBuf};

use serde::Deserialize;

pub use access_log::AccessLog;
pub use backup::Backup;
pub use console::Console;
pub use error::ConfigError;
use error::Problem;
pub use list::{Consensus, List};
pub use listeners::{Health, Listen, Tls};
pub use log::{Log, LogFormat};
pub use metrics::{Metrics, MetricsTls};
pub use records::{Exchange, Store};
pub use renewal::Renewal;

use crate::keys::sealed_keys::SealedKeys;
use crate::monitoring::notify::Notify;

/// The content of the configuration file. Paths are relative to the file's folder.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// Whose node this is, as the genesis names it.
    pub member: comity_core::MemberId,
    /// Where the node keeps its databases.
    pub data_dir: PathBuf,
    pub genesis: PathBuf,
    /// Which of the member's nodes this is, from 1: the next one takes the place of a machine that was lost.
    #[serde(default = "default_incarnation")]
    pub incarnation: u32,
    /// An export of the list with its commands, verified by `comity member join`. A node that joins after the genesis uses its roster until
    /// it has the list itself.
    #[serde(default)]
    pub bootstrap: Option<PathBuf>,
    /// This member's own row, as `comity member join` wrote it, for a node that starts before its member is admitted.
    #[serde(default)]
    pub member_file: Option<PathBuf>,
    /// One Cedar file for each partner, written by `comity policy apply`.
    pub policy_dir: PathBuf,
    /// The node's certificate.
    pub tls: Tls,
    /// Fetches the next one.
    #[serde(default)]
    pub renewal: Option<Renewal>,
    /// The member's signing keys that live on this node.
    pub keys: Keys,
    /// Where other members' nodes connect.
    pub peer: Listen,
    /// Where this member's people connect.
    pub operator: Listen,
    /// Where their browsers connect.
    #[serde(default)]
    pub console: Option<Console>,
    /// grpc.health.v1, without TLS: loopback only.
    #[serde(default)]
    pub health: Option<Health>,
    /// `/metrics` for Prometheus.
    #[serde(default)]
    pub metrics: Option<Metrics>,
    #[serde(default)]
    pub log: Log,
    #[serde(default)]
    pub consensus: Consensus,
    #[serde(default)]
    pub store: Store,
    /// A table of national markings and their meanings, instead of the built-in one.
    #[serde(default)]
    pub equivalences: Option<PathBuf>,
    #[serde(default)]
    pub exchange: Exchange,
    #[serde(default)]
    pub list: List,
    #[serde(default)]
    pub access_log: AccessLog,
    #[serde(default)]
    pub backup: Option<Backup>,
    #[serde(default)]
    pub notify: Option<Notify>,
    #[serde(default = "default_shutdown_ms")]
    pub shutdown_deadline_ms: u64,
    /// No setting: they lie beside the configuration.
    #[serde(skip)]
    pub(crate) sealed: SealedKeys,
}

/// The member's Ed25519 keys, PKCS#8 PEM, mode 0600.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Keys {
    /// Signs deliveries, times, pages, receipts and checkpoints.
    pub node: PathBuf,
    /// Signs deciding commands. Instead of a key, the file can name one in a PKCS#11 token.
    pub decision: PathBuf,
    /// Where the keys folder is mounted from time to time. Only the doctor reads it.
    pub folder: Option<PathBuf>,
}

impl Config {
    /// The setting that cannot work between continents, and why. Only `config check` refuses it, because released nodes that are near each
    /// other run with such values.
    pub fn unfit(&self, voting: bool) -> Option<(&'static str, String)> {
        let consensus = if voting { self.consensus.unfit() } else { None };
        let list = if voting { self.list.unfit() } else { None };
        let sections = [
            ("consensus", consensus),
            ("peer", self.peer.unfit()),
            ("exchange", self.exchange.unfit()),
            ("list", list),
        ];
        sections.into_iter().find_map(|(section, problem)| Some((section, problem?)))
    }

    /// Where the store's key can be read.
    pub(crate) fn store_key(&self) -> PathBuf {
        self.sealed.readable(&self.store.key_file)
    }

    fn resolve_paths(mut self, folder: &Path) -> Self {
        self.sealed = SealedKeys::in_folder(folder);
        for path in [
            &mut self.data_dir,
            &mut self.genesis,
            &mut self.policy_dir,
            &mut self.tls.certificate,
            &mut self.tls.key,
            &mut self.keys.node,
            &mut self.keys.decision,
            &mut self.store.key_file,
        ] {
            *path = folder.join(&*path);
        }
        if let Some(tls) = &mut self.operator.dns {
            tls.certificate = folder.join(&tls.certificate);
            tls.key = folder.join(&tls.key);
        }
        if let Some(console) = &mut self.console {
            console.resolve_paths(folder);
        }
        if let Some(metrics) = &mut self.metrics {
            metrics.resolve_paths(folder);
        }
        if let Some(backup) = &mut self.backup {
            backup.dir = folder.join(&backup.dir);
        }
        if let Some(renewal) = &mut self.renewal {
            renewal.resolve_paths(folder);
        }
        if let Some(notify) = &mut self.notify {
            notify.resolve_paths(folder);
        }
        let optional = [
            &mut self.bootstrap,
            &mut self.member_file,
            &mut self.equivalences,
            &mut self.peer.proxy_password_file,
            &mut self.store.password_file,
            &mut self.access_log.archive_dir,
        ];
        for path in optional.into_iter().flatten() {
            *path = folder.join(&*path);
        }
        self
    }

    fn check(&self) -> Result<(), Problem> {
        self.peer.check("peer", "peer.listen")?;
        self.operator.check("operator", "operator.listen")?;
        if self.peer.dns.is_some() {
            let problem = "other members' nodes refuse a certificate with DNS names: leave it out, or name it under [operator.dns]";
            return Err(("peer.dns", problem.into()));
        }
        if self.operator.has_proxy_settings() {
            return Err(("operator.proxy", "the node connects only to partners: move it to [peer]".into()));
        }
        self.peer.check_proxy()?;
        self.renewal.as_ref().map_or(Ok(()), |renewal| renewal.check(&self.tls))?;
        self.console.as_ref().map_or(Ok(()), Console::check)?;
        self.health.as_ref().map_or(Ok(()), Health::check)?;
        self.metrics.as_ref().map_or(Ok(()), Metrics::check)?;
        self.log.check()?;
        self.consensus.check()?;
        if !(1..=comity_core::members::roster::MAX_INCARNATION).contains(&self.incarnation) {
            return Err(("incarnation", format!("expected 1 to {}", comity_core::members::roster::MAX_INCARNATION)));
        }
        self.exchange.check()?;
        self.store.check()?;
        self.backup.as_ref().map_or(Ok(()), |backup| backup.check(self.store.backup_days))?;
        self.list.check()?;
        self.access_log.check()?;
        self.notify.as_ref().map_or(Ok(()), Notify::check)
    }
}

fn default_incarnation() -> u32 {
    1
}
fn default_shutdown_ms() -> u64 {
    10_000
}
