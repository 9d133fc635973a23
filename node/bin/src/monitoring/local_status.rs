//! The node's status for administrators on its own machine. It needs no certificate, which may have expired, and no room on the disk.
//!
//! INVARIANT: it contains nothing about records, approvals or the list, and only the node's own user and root are answered.

pub(crate) mod ask;
pub(crate) mod serve;

use comity_app::{Node, ServingState};
use comity_core::Timestamp;
use comity_core::messages::disk_usage::DiskUsage;
use comity_core::sha256;
use comity_core::values::code::Code as _;
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::monitoring::warnings::with_next_step;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LocalStatus {
    pub(crate) version: String,
    member: String,
    pub(crate) standing: Standing,
    /// The reason why the start is delayed.
    pub(crate) waits_for: String,
    /// Why the access log cannot be written; empty where it can.
    pub(crate) access_log_problem: String,
    /// Whose node leads; empty where none is known.
    pub(crate) leader: String,
    /// It receives, and has no part in the list.
    recipient: bool,
    certificate_ends: Option<Timestamp>,
    pub(crate) warnings: Vec<Notice>,
    /// Why this node cannot reach others, by member.
    unreachable: Vec<Notice>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    disks: Vec<DiskUsage>,
    /// Why smart cards were refused since their files were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) refused_cards: Vec<String>,
}

comity_core::words! {
    #[derive(Default, Deserialize)]
    pub(crate) enum Standing {
        #[default]
        Starting = "starting",
        Waiting = "waiting",
        Serving = "serving",
        Behind = "behind",
        ConsensusRolledBack = "put-back",
        Stopping = "stopping",
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Notice {
    /// A stable reason in upper case, or a member.
    pub(crate) about: String,
    pub(crate) message: String,
}

impl LocalStatus {
    pub(crate) fn of(member: &str, standing: Standing) -> Self {
        Self { version: env!("CARGO_PKG_VERSION").to_owned(), member: member.to_owned(), standing, ..Self::default() }
    }

    /// From memory alone: neither a disk nor another node is asked.
    fn of_node(node: &Node, certificate_ends: Timestamp) -> Self {
        let status = node.agreed_list.consensus().status();
        let standing = match node.rollback_check.serving_state() {
            ServingState::Waiting { .. } => Standing::Waiting,
            ServingState::Serving => Standing::Serving,
            ServingState::Behind { .. } => Standing::Behind,
            ServingState::ConsensusRolledBack { .. } => Standing::ConsensusRolledBack,
        };
        let notice = |about: String, message: String| Notice { about, message };
        Self {
            access_log_problem: node.access_log.write_problem().unwrap_or_default().to_owned(),
            leader: node.agreed_list.list_view().leader.map(|leader| leader.to_string()).unwrap_or_default(),
            recipient: node.agreed_list.consensus().observes(),
            certificate_ends: Some(certificate_ends),
            disks: node.monitor.disks(),
            warnings: node
                .monitor
                .warnings()
                .iter()
                .map(|it| notice(it.code().to_owned(), with_next_step(it)))
                .collect(),
            unreachable: status.unreachable.into_iter().map(|(member, it)| notice(member.to_string(), it)).collect(),
            ..Self::of(node.members.member().as_str(), standing)
        }
    }

    /// Why a node whose stores are open serves nothing, and what to do.
    pub(crate) fn why_held(&self) -> Option<&'static str> {
        match self.standing {
            Standing::Waiting => {
                Some("too few members have reported how much of the access log they have seen: see comity node status")
            }
            Standing::Behind => Some(
                "the national database lacks its last writes, for example after a restore or a failover, or is \
                 missing: see comity node restore --help",
            ),
            Standing::ConsensusRolledBack => {
                Some("consensus.db came from a backup, or is missing: see comity node restore --help")
            }
            Standing::Starting | Standing::Serving | Standing::Stopping => None,
        }
    }

    /// For people, in lines.
    pub(crate) fn lines(&self) -> Vec<String> {
        let mut lines = vec![format!("node of {}, version {}: {}", self.member, self.version, self.standing)];
        let mut line = |what: &str, value: &str| lines.push(format!("  {what:<14} {value}"));
        if !self.waits_for.is_empty() {
            line("waits for", &self.waits_for);
        }
        // Nothing else is known before the stores are open.
        if let Some(ends) = self.certificate_ends {
            line("certificate", &format!("valid until {ends}"));
            match self.access_log_problem.as_str() {
                "" => line("access log", "can be written"),
                problem => line("access log", &format!("CANNOT BE WRITTEN, so that nobody is answered: {problem}")),
            }
            match self.leader.as_str() {
                // A node that does not serve has not looked for a leader yet.
                _ if self.recipient || self.why_held().is_some() => {}
                "" => line("leader", "none is known: too few members' nodes reach one another"),
                leader => line("leader", leader),
            }
        }
        for disk in &self.disks {
            line("data", &disk.size_text());
            line("growth", &disk.growth_text());
        }
        if let Some(why) = self.why_held() {
            line("serves nothing", why);
        }
        for Notice { about, message } in &self.unreachable {
            line("unreachable", &format!("{about}: {message}"));
        }
        lines.extend(self.warnings.iter().map(|warning| format!("warning: {}", warning.message)));
        let is_connected = self.unreachable.is_empty() && (self.recipient || !self.leader.is_empty());
        let has_problems = !self.warnings.is_empty() || !self.access_log_problem.is_empty();
        if self.standing == Standing::Serving && is_connected && !has_problems {
            lines.push("no problems".to_owned());
        }
        lines
    }
}

/// An abstract socket for each data folder. It is not a file, so it needs no room on a disk and is not left behind.
#[cfg(target_os = "linux")]
fn address(config: &Config) -> std::io::Result<std::os::unix::net::SocketAddr> {
    use std::os::linux::net::SocketAddrExt as _;
    use std::os::unix::ffi::OsStrExt as _;
    let folder = std::fs::canonicalize(&config.data_dir)?;
    let digest = comity_core::values::canonical::Hex32(sha256(folder.as_os_str().as_bytes()));
    std::os::unix::net::SocketAddr::from_abstract_name(format!("comity-node/{digest}"))
}

#[cfg(not(target_os = "linux"))]
fn address(_: &Config) -> std::io::Result<std::os::unix::net::SocketAddr> {
    Err(std::io::Error::new(std::io::ErrorKind::Unsupported, "the local status is available only on Linux"))
}

fn own_user() -> std::io::Result<u32> {
    let (one, _other) = tokio::net::UnixStream::pair()?;
    Ok(one.peer_cred()?.uid())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_status_text_lists_problems_and_warnings() {
        let mut status = LocalStatus::of("FR", Standing::Serving);
        status.certificate_ends = Some("2026-12-31T12:00:00Z".parse().unwrap());
        assert!(status.lines().last().unwrap().contains("none is known"));
        let held = LocalStatus { standing: Standing::ConsensusRolledBack, ..status.clone() }.lines().join("\n");
        assert!(held.contains("comity node restore --help") && !held.contains("reach one another"), "{held}");
        let behind = LocalStatus { standing: Standing::Behind, ..status.clone() }.lines().join("\n");
        assert!(behind.contains("failover") && !behind.contains("national.db"), "{behind}");
        status.leader = "DE".to_owned();
        assert_eq!(status.lines().last().unwrap(), "no problems");
        status.access_log_problem = "the disk is full".to_owned();
        status.warnings = vec![Notice { about: "CERTIFICATE_ENDS".to_owned(), message: "it expires".to_owned() }];
        status.disks = vec![DiskUsage { bytes: 2_000, ..DiskUsage::default() }];
        let text = status.lines().join("\n");
        assert!(text.contains("2.0 kB in PostgreSQL"), "{text}");
        assert!(
            text.contains("nobody is answered: the disk is full") && text.ends_with("warning: it expires"),
            "{text}"
        );
        let written = comity_core::values::canonical::to_vec(&status);
        assert_eq!(comity_core::values::canonical::from_slice::<LocalStatus>(&written).unwrap(), status);
    }
}
