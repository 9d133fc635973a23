//! Checks that the node runs and serves, and passes on its own warnings.

use std::net::TcpListener;

use super::finding::Finding;
use super::installation::{Installation, READ_LOG};
use crate::monitoring::local_status::ask::AskError;
use crate::monitoring::local_status::{LocalStatus, Standing};

const CHECK: &str = "node";
const SHOW_ADDRESSES: &str = "ip address   # and bring the interface up, or correct the setting";
/// Warnings of the node that other checks find by themselves.
const FOUND_ELSEWHERE: [&str; 14] = [
    "CERTIFICATE_ENDS",
    "AUTHORITY_ENDS",
    "CERTIFICATE_REVOKED",
    "REVOCATION_LIST_OVERDUE",
    "CONSOLE_CERTIFICATE_ENDS",
    "CONSOLE_CERTIFICATE_REFUSED",
    "CARDS_DISABLED",
    "CARD_LIST_OVERDUE",
    "CLOCK_WRONG",
    "PARTNER_CLOCK_WRONG",
    "NOT_AGREED",
    "BACKUP_OLD",
    "BACKUP_DAMAGED",
    "BACKUPS_NOT_DELETED",
];

pub(super) fn check(installation: &Installation<'_>, status: &Result<LocalStatus, AskError>) -> Vec<Finding> {
    let status = match status {
        Ok(status) => status,
        Err(AskError::NotRunning { .. }) => {
            let start = "systemctl start comity-node";
            return ports(installation)
                .into_iter()
                .chain([Finding::failed(CHECK, "it is not running", start)])
                .collect();
        }
        Err(error @ AskError::Refused { .. }) => {
            return vec![Finding::failed(CHECK, error.to_string(), format!("sudo {}", installation.command("doctor")))];
        }
        Err(error) => return vec![Finding::failed(CHECK, error.to_string(), READ_LOG)],
    };
    let mut findings = vec![state(status)];
    findings.extend(status.refused_cards.iter().map(|cause| super::cards::of_refusal(installation, cause)));
    if status.version != env!("CARGO_PKG_VERSION") {
        let message = format!("it runs version {}, but {} is installed", status.version, env!("CARGO_PKG_VERSION"));
        findings.push(Finding::warning(CHECK, message, "systemctl restart comity-node"));
    }
    for warning in status.warnings.iter().filter(|warning| !FOUND_ELSEWHERE.contains(&warning.about.as_str())) {
        let fix = match warning.about.as_str() {
            "DNS_CERTIFICATE_ENDS" => installation.renew_with_authority(),
            "ADDRESS_MISSING" => SHOW_ADDRESSES.to_owned(),
            "STORE_DAMAGED" => super::installation::RESTORE.to_owned(),
            "RENEWAL_FAILED" => installation.renew(),
            "TIMING_UNFIT" | "TIMING_DIFFERS" => installation.edit(),
            "NOT_TOLD" => installation.command("notify test --to PERSON"),
            "TOKEN_UNAVAILABLE" => format!("{}   # after you have connected the token", installation.command("status")),
            "FILE_REFUSED" => installation.command("config check"),
            _ => "comity node status".to_owned(),
        };
        findings.push(Finding::warning(CHECK, &warning.message, fix).about(&warning.about));
    }
    findings
}

fn state(status: &LocalStatus) -> Finding {
    if !status.access_log_problem.is_empty() {
        let message =
            format!("it answers nobody, because the access log cannot be written: {}", status.access_log_problem);
        return Finding::failed(CHECK, message, READ_LOG);
    }
    match (status.standing, status.why_held()) {
        (Standing::Serving, _) => Finding::ok(CHECK, format!("serving, version {}", status.version)),
        (Standing::Waiting, Some(why)) => {
            Finding::failed(CHECK, format!("it serves nothing: {why}"), "comity node status")
        }
        (_, Some(why)) => Finding::failed(CHECK, format!("it serves nothing: {why}"), "comity node restore --help"),
        (Standing::Starting, None) => {
            Finding::failed(CHECK, format!("it is starting, and waits for {}", status.waits_for), READ_LOG)
        }
        (standing, None) => Finding::failed(CHECK, format!("it is {standing}"), READ_LOG),
    }
}

/// The ports that a node that is down could not open.
fn ports(installation: &Installation<'_>) -> Vec<Finding> {
    let config = installation.config;
    let ports = [
        ("peer.listen", Some(&config.peer.listen)),
        ("operator.listen", Some(&config.operator.listen)),
        ("health.listen", config.health.as_ref().map(|health| &health.listen)),
        ("metrics.listen", config.metrics.as_ref().map(|metrics| &metrics.listen)),
    ];
    let check = |(setting, address): (&str, Option<&String>)| {
        let (address, port) = (address?, address?.rsplit(':').next()?);
        let error = TcpListener::bind(address).err()?;
        let fix = match error.kind() {
            std::io::ErrorKind::AddrInUse => format!("ss -ltnp 'sport = :{port}'   # and stop that program"),
            std::io::ErrorKind::AddrNotAvailable => SHOW_ADDRESSES.to_owned(),
            _ => installation.edit(),
        };
        Some(Finding::failed("port", format!("{setting} {address} cannot be opened: {error}"), fix))
    };
    ports.into_iter().filter_map(check).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;
    use crate::config::tests::GOOD;
    use crate::doctor::finding::Verdict;

    #[test]
    fn a_node_that_runs_but_does_not_serve_fails() {
        let config: Config = toml::from_str(GOOD).unwrap();
        let installation = Installation { path: "node.toml".as_ref(), config: &config, user: "comity".into() };
        let last = |change: &dyn Fn(&mut LocalStatus)| {
            let mut status = LocalStatus::of("FR", Standing::Serving);
            change(&mut status);
            check(&installation, &Ok(status)).pop().unwrap()
        };
        assert_eq!(last(&|_| {}).verdict, Verdict::Ok);
        assert_eq!(last(&|status| status.version = "0.1.0".into()).verdict, Verdict::Warning);
        assert_eq!(last(&|status| status.access_log_problem = "the disk is full".into()).verdict, Verdict::Failed);
        for standing in
            [Standing::Starting, Standing::Waiting, Standing::Behind, Standing::ConsensusRolledBack, Standing::Stopping]
        {
            assert_eq!(last(&|status| status.standing = standing).verdict, Verdict::Failed, "{standing}");
        }
    }
}
