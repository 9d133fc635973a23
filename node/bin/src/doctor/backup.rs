//! Checks that backups are made, find no damage, and are deleted in time.

use comity_core::messages::warning::Warning;
use comity_system::now;

use super::finding::Finding;
use super::installation::Installation;
use crate::backup::files::{last_backup, warnings};

const CHECK: &str = "backup";

pub(super) fn check(installation: &Installation<'_>) -> Vec<Finding> {
    let config = installation.config;
    let Some(settings) = &config.backup else {
        return vec![Finding::warning(
            CHECK,
            Warning::NoBackups.to_string(),
            "comity-node backup key --keys KEYS_FOLDER   # and add the lines that it prints",
        )];
    };
    let finding = |warning: Warning| {
        let then = match warning {
            Warning::BackupDamaged { .. } => "  # checks again, and names the damage",
            _ => "&& systemctl enable --now comity-backup.timer",
        };
        let fix = format!("{} {then}", installation.command("backup"));
        Finding::warning(CHECK, warning.to_string(), fix)
    };
    let mut findings: Vec<Finding> = warnings(config, now()).into_iter().map(finding).collect();
    match last_backup(config) {
        Ok(Some(last)) if findings.is_empty() => {
            // Only the keys folder can open a backup.
            let unchecked = "Its contents were not checked: comity-node backup verify does that";
            let found = format!("the newest is of {}: {}. {unchecked}", last.created_at, last.path.display());
            findings.push(Finding::ok(CHECK, found));
        }
        Ok(_) => {}
        Err(error) => findings.push(Finding::warning(
            CHECK,
            format!("backup.dir {}: {error}", settings.dir.display()),
            installation.edit(),
        )),
    }
    findings
}
