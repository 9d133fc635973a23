//! What a scrape shows.
//!
//! INVARIANT: nothing here names or counts records, approvals, people or a partner's queue, because a scrape writes no leaf. So there
//! is no size of a log or of the data, no count of calls, and no time of the last change.

use comity_app::{Ends, Node};
use comity_core::Timestamp;
use comity_core::values::code::Code as _;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::registry::Registry;

use crate::monitoring::health;

/// Free space is rounded down to a multiple of this, so that it does not show single writes.
const DISK_STEP_BYTES: u64 = 256 * 1024 * 1024;

/// The warnings that say nothing of any one record, approval, person or queue.
const WARNINGS: [&str; 27] = [
    "ADDRESS_MISSING",
    "BACKUPS_NOT_DELETED",
    "BACKUP_DAMAGED",
    "CARDS_DISABLED",
    "CARD_LIST_OVERDUE",
    "CERTIFICATE_REVOKED",
    "CHANGES_NOT_FETCHED",
    "CONSOLE_CERTIFICATE_REFUSED",
    "DISK_FULL_SOON",
    "FILE_REFUSED",
    "KEYS_REPLACED",
    "LIST_BEHIND",
    "LIST_STOPPED",
    "LIST_TIME_AHEAD",
    "NODE_REPLACED",
    "PARTNER_BEHIND",
    "PARTNER_RELAYED",
    "PARTNER_TOO_FAR",
    "RECORDS_REFUSED",
    "RENEWAL_FAILED",
    "RETENTION_FAILED",
    "REVOCATION_LIST_OVERDUE",
    "ROSTER_UNCONFIRMED",
    "STORE_DAMAGED",
    "TIMING_DIFFERS",
    "TIMING_UNFIT",
    "TOKEN_UNAVAILABLE",
];

#[derive(Debug, Clone, Copy)]
pub(super) struct Backups {
    pub(super) last: Option<Timestamp>,
    pub(super) age_max_s: f64,
}

type Labels = Vec<(&'static str, String)>;

/// The metrics of one scrape. None is kept, so a partner that has left is gone from the next one.
struct Scrape(Registry);

/// All metrics, in the OpenMetrics text format.
pub(super) fn text(node: &Node, backups: Option<Backups>) -> String {
    let mut scrape = Scrape(Registry::with_prefix("comity"));
    let build = vec![("version", env!("CARGO_PKG_VERSION").to_owned()), ("member", node.members.member().to_string())];
    scrape.family("build_info", "Always 1, with the labels `version` and `member`", [(build, 1.0)]);
    scrape.health(node);
    scrape.partners(node);
    scrape.expiries(node);
    scrape.disks(node);
    if let Some(Backups { last, age_max_s }) = backups {
        let last = last.map_or(0.0, |at| at.as_seconds() as f64);
        scrape.gauge("backup_last_timestamp_seconds", "When the newest backup was made, or 0 if there is none", last);
        scrape.gauge("backup_max_age_seconds", "The age at which the newest backup is too old", age_max_s);
    }
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = prometheus_client::encoding::text::encode(&mut text, &scrape.0);
    text
}

impl Scrape {
    fn gauge(&mut self, name: &str, help: &str, value: impl Into<f64>) {
        self.0.register(name, help, ConstGauge::new(value.into()));
    }

    fn family(&mut self, name: &str, help: &str, values: impl IntoIterator<Item = (Labels, f64)>) {
        let family = Family::<Labels, Gauge<f64, std::sync::atomic::AtomicU64>>::default();
        for (labels, value) in values {
            family.get_or_create(&labels).set(value);
        }
        self.0.register(name, help, family);
    }

    fn health(&mut self, node: &Node) {
        let health = health::Health::of(node);
        self.gauge("serving", "1 if the node serves", health.serves());
        self.gauge("access_log_writable", "1 if the access log can be written", node.access_log.can_record());
        self.gauge(
            "access_log_confirmed",
            "1 if other members have confirmed the access log's length",
            health.confirmed,
        );
        let witnesses = node.access_log.witnesses().into_keys();
        let working = witnesses.filter(|member| node.rollback_check.witness_health(*member).problem.is_none()).count();
        self.gauge(
            "access_log_witnesses_working",
            "Members that answered the last request to countersign the access log",
            working as f64,
        );
        self.gauge(
            "access_log_witnesses_needed",
            "Members that must countersign the access log",
            node.access_log.witnesses_needed() as f64,
        );
        self.gauge("clock_correct", "1 if the clock agrees with most others", health.clock);
        if let Some(quorum) = node.monitor.quorum() {
            self.gauge("list_leader_known", "1 if the node takes part in consensus and knows a leader", health.list);
            self.gauge("list_agreed", "1 if enough nodes countersign the list", health.agreed);
            self.gauge("quorum_nodes", "Nodes of voting members", quorum.nodes as f64);
            self.gauge(
                "quorum_reachable_nodes",
                "Nodes of voting members that answer, including this one",
                quorum.reachable as f64,
            );
            self.gauge(
                "quorum_needed_to_decide_nodes",
                "Nodes that are needed to table and vote",
                quorum.needed_to_decide() as f64,
            );
            self.gauge(
                "quorum_needed_to_agree_nodes",
                "Nodes that are needed to confirm the list for publication",
                quorum.needed_to_agree() as f64,
            );
        }
        let warnings = node.monitor.warnings();
        let is_given = |code: &str| f64::from(warnings.iter().any(|warning| warning.code() == code));
        self.family(
            "warning",
            "1 while the node gives the warning in the label `code`",
            WARNINGS.map(|code| (label("code", code), is_given(code))),
        );
    }

    fn partners(&mut self, node: &Node) {
        let partners = node.members.partners().into_iter();
        let all: Vec<_> =
            partners.map(|row| (label("partner", row.member), node.monitor.partner_connection(row.member))).collect();
        let reachable = all.iter().filter_map(|(partner, it)| Some((partner.clone(), f64::from(it.last?.is_ok()))));
        self.family("partner_reachable", "1 if the node of the `partner` answered the last check", reachable);
        let round_trips = all.iter().filter_map(|(partner, it)| Some((partner.clone(), it.round_trip?.as_secs_f64())));
        self.family(
            "partner_round_trip_seconds",
            "The shortest of the last three round trips to the `partner`",
            round_trips,
        );
        let clocks = all.iter().filter_map(|(partner, it)| Some((partner.clone(), it.clock_ahead_s? as f64)));
        self.family(
            "partner_clock_ahead_seconds",
            "How far the clock of the `partner` is ahead of this node's",
            clocks,
        );
    }

    fn expiries(&mut self, node: &Node) {
        let (mut own, mut partners) = (Vec::new(), Vec::new());
        for (ends, at) in node.monitor.expiries() {
            let (kind, partner) = match ends {
                Ends::Certificate => ("node", None),
                Ends::DnsCertificate => ("dns", None),
                Ends::ConsoleCertificate => ("console", None),
                Ends::Authority => ("authority", None),
                Ends::PartnerCertificate(partner) => ("node", Some(partner)),
                Ends::PartnerAuthority(partner) => ("authority", Some(partner)),
            };
            let (labels, at) = (label("kind", kind), at.as_seconds() as f64);
            match partner {
                Some(partner) => partners.push(([labels, label("partner", partner)].concat(), at)),
                None => own.push((labels, at)),
            }
        }
        self.family(
            "certificate_expiry_timestamp_seconds",
            "When this node's certificate expires, by `kind`: node, dns, console or authority",
            own,
        );
        self.family(
            "partner_certificate_expiry_timestamp_seconds",
            "When a certificate of the `partner` expires, by `kind`",
            partners,
        );
    }

    fn disks(&mut self, node: &Node) {
        let free = node.monitor.disks().into_iter().filter_map(|disk| {
            let rounded = disk.free_bytes? / DISK_STEP_BYTES * DISK_STEP_BYTES;
            Some((label("path", disk.path?), rounded as f64))
        });
        self.family(
            "disk_free_bytes",
            "Free space on the disk of the `path`, measured every five minutes and rounded down to 256 MiB",
            free,
        );
    }
}

fn label(name: &'static str, value: impl ToString) -> Labels {
    vec![(name, value.to_string())]
}

#[cfg(test)]
mod tests {
    use comity_core::messages::warning::Warning;

    use super::*;

    #[test]
    fn each_exported_warning_exists() {
        for code in WARNINGS {
            assert!(Warning::CODES.contains(&code), "{code}");
        }
    }
}
