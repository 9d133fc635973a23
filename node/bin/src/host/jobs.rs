//! The units that call the node with a certificate of their own: the daily import and the feed for a SIEM.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use comity_core::Role;

use crate::config::config_file::DEFAULT_PATH;

/// In the data folder after a restore on a new machine: the services of the lost machine's jobs, one in each line.
pub(crate) const LOST_JOBS_FILE: &str = "jobs-of-lost-machine";

pub(crate) struct Job {
    /// The unit that an administrator enables.
    pub(crate) switch: &'static str,
    pub(crate) service: &'static str,
    pub(crate) role: Role,
    /// The page of the manual that sets it up.
    pub(crate) page: &'static str,
}

pub(crate) const JOBS: [Job; 2] = [
    Job {
        switch: "comity-import.timer",
        service: "comity-import",
        role: Role::Operator,
        page: "docs/how-to/import-daily.md",
    },
    Job {
        switch: "comity-audit-log",
        service: "comity-audit-log",
        role: Role::Auditor,
        page: "docs/how-to/send-log-to-siem.md",
    },
];

impl Job {
    /// Whether it is enabled for the node with this configuration. The units of a machine call its installed node.
    pub(crate) fn is_on_for(&self, config_path: &Path) -> bool {
        let installed = Path::new(DEFAULT_PATH).canonicalize().ok();
        installed.is_some() && config_path.canonicalize().ok() == installed && Unit::read(self.switch).is_on()
    }

    /// Whether it ran on the machine from whose backup this node was restored.
    pub(crate) fn ran_on_lost_machine(&self, data_dir: &Path) -> bool {
        let services = std::fs::read_to_string(data_dir.join(LOST_JOBS_FILE)).unwrap_or_default();
        services.lines().any(|service| service == self.service)
    }
}

/// The services of the jobs that a backup names.
pub(crate) fn to_remember(config_path: &Path, data_dir: &Path) -> Vec<String> {
    let jobs = JOBS.iter().filter(|job| job.is_on_for(config_path) || job.ran_on_lost_machine(data_dir));
    jobs.map(|job| job.service.to_owned()).collect()
}

/// Notes the jobs that a backup names, so that the doctor misses them.
pub(crate) fn note_lost(data_dir: &Path, services: &[String]) -> io::Result<()> {
    if services.is_empty() {
        return Ok(());
    }
    comity_system::file::write_whole(&data_dir.join(LOST_JOBS_FILE), (services.join("\n") + "\n").as_bytes())
}

/// The properties of a unit, with its drop-ins. It has none on a machine without systemd.
pub(crate) struct Unit(BTreeMap<String, String>);

impl Unit {
    pub(crate) fn read(name: &str) -> Self {
        let output = Command::new("systemctl").args(["show", name]).output();
        Self::parse(&String::from_utf8_lossy(&output.map(|output| output.stdout).unwrap_or_default()))
    }

    fn parse(text: &str) -> Self {
        let pairs = text.lines().filter_map(|line| line.split_once('='));
        Self(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    pub(crate) fn property(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    pub(crate) fn is_on(&self) -> bool {
        self.property("UnitFileState").starts_with("enabled") || self.property("ActiveState").starts_with("activ")
    }

    pub(crate) fn variable(&self, name: &str) -> Option<&str> {
        self.property("Environment").split(' ').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
    }

    pub(crate) fn contexts_file(&self) -> PathBuf {
        let usual = format!("/var/lib/{}/.config/comity/contexts.toml", self.property("StateDirectory"));
        self.variable("COMITY_CONFIG").unwrap_or(&usual).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_has_the_contexts_of_its_user_unless_a_drop_in_names_others() {
        let usual = Unit::parse("StateDirectory=comity-import\nEnvironment=FOLDER=/srv\nActiveState=inactive");
        assert_eq!(usual.contexts_file(), Path::new("/var/lib/comity-import/.config/comity/contexts.toml"));
        assert!(!usual.is_on());
        let changed = Unit::parse("Environment=FOLDER=/srv COMITY_CONFIG=/etc/job.toml\nUnitFileState=enabled");
        assert_eq!(changed.contexts_file(), Path::new("/etc/job.toml"));
        assert!(changed.is_on());
    }

    #[test]
    fn the_jobs_of_a_lost_machine_go_into_the_backups_of_the_next() {
        let folder = tempfile::tempdir().unwrap();
        let config = folder.path().join("node.toml");
        assert_eq!(to_remember(&config, folder.path()), [""; 0]);
        note_lost(folder.path(), &["comity-import".to_owned()]).unwrap();
        assert_eq!(to_remember(&config, folder.path()), ["comity-import"]);
    }
}
