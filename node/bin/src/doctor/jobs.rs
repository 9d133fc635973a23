//! Checks the units that call the node with a certificate of their own: the daily import and the feed for a SIEM.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use comity_client::answer::{ArchivedSegment, Snapshot};
use comity_client::{Calling, Context, ContextsFile, Freshness, Node};
use comity_core::{Role, Timestamp};
use comity_identity::with_causes;

use super::finding::Finding;
use super::installation::{Installation, quoted};
use crate::config_file::DEFAULT_PATH;
use crate::node_user::NodeUser;

const CHECK: &str = "job";
const CALL_WITHIN: Duration = Duration::from_secs(10);

struct Job {
    /// The unit that an administrator enables.
    switch: &'static str,
    service: &'static str,
    role: Role,
    /// The page of the manual that sets it up.
    page: &'static str,
}

const JOBS: [Job; 2] = [
    Job { switch: "comity-import.timer", service: "comity-import", role: Role::Operator, page: "daily-import.md" },
    Job { switch: "comity-audit-log", service: "comity-audit-log", role: Role::Auditor, page: "audit-review.md" },
];

/// One finding for each job that is enabled on this machine. It needs root's rights, to act as each job's user.
pub(super) fn check(installation: &Installation<'_>, is_serving: bool) -> Vec<Finding> {
    // The units of this machine call its installed node, and no other.
    if installation.path.canonicalize().ok() != Path::new(DEFAULT_PATH).canonicalize().ok() {
        return Vec::new();
    }
    let enabled = JOBS.iter().filter(|job| Unit::read(job.switch).is_on());
    enabled.map(|job| job.check(installation, is_serving).about(job.service)).collect()
}

impl Job {
    fn check(&self, installation: &Installation<'_>, is_serving: bool) -> Finding {
        if !rustix::process::geteuid().is_root() {
            return Finding::skipped(CHECK, "only root can use its certificate");
        }
        if !is_serving {
            return Finding::skipped(CHECK, "the node must serve first");
        }
        let unit = Unit::read(self.service);
        let user = NodeUser::named(unit.property("User"));
        let found = user.and_then(|user| user.run(|| self.check_as_its_user(installation, &unit)));
        found.unwrap_or_else(|error| self.not_set_up(&error))
    }

    fn check_as_its_user(&self, installation: &Installation<'_>, unit: &Unit) -> Finding {
        let file = ContextsFile::read(&unit.contexts_file());
        let context = match file.and_then(|file| file.choose(unit.variable("COMITY_CONTEXT"))) {
            Ok((_, context)) => context,
            Err(error) => return self.not_set_up(&error),
        };
        let renew = self.renew(installation, &context);
        match self.call(&context) {
            Err(error) => Finding::warning(CHECK, format!("it cannot call the node: {}", with_causes(&*error)), renew),
            Ok(Some(at)) => Finding::warning(CHECK, format!("its certificate expires at {at}"), renew),
            Ok(None) if unit.property("Result") != "success" => {
                Finding::warning(CHECK, "its last run failed", format!("journalctl -u {} -n 50", self.service))
            }
            Ok(None) if Unit::read(self.switch).property("ActiveState") != "active" => {
                Finding::warning(CHECK, "it is enabled, but stopped", format!("systemctl start {}", self.switch))
            }
            Ok(None) => Finding::ok(CHECK, "the node accepts its certificate, and its last run has not failed"),
        }
    }

    /// Makes a call that needs the job's role and pin. Returns the expiry of its certificate, if that is near.
    fn call(&self, context: &Context) -> Result<Option<Timestamp>, Box<dyn std::error::Error>> {
        let calling = Calling { timeout: CALL_WITHIN, stale_ok: true, long_calls_ok: false };
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(Box::pin(async {
            let node = Node::connect(context, calling, Freshness::default()).await?;
            if self.role == Role::Auditor {
                ArchivedSegment::all(&node).await?;
            } else {
                Snapshot::newest(&node).await?;
            }
            Ok(node.ending().map(|ending| ending.ends))
        }))
    }

    fn not_set_up(&self, error: &dyn std::error::Error) -> Finding {
        let fix = format!("pager /usr/share/doc/comity/docs/{}", self.page);
        Finding::warning(CHECK, format!("it is enabled, but not set up: {error}"), fix)
    }

    /// The command that gives it its newest certificate, and the roots of the member's present authority.
    fn renew(&self, installation: &Installation<'_>, context: &Context) -> String {
        let folder = format!("KEYS_FOLDER/{}", installation.config.member.to_lowercase());
        let name = context.certificate.file_name().unwrap_or_default().to_string_lossy();
        let name = name.replace(|c: char| !c.is_ascii_alphanumeric() && !"._-".contains(c), "_");
        let mut steps = vec![installation.renew_with_authority()];
        steps.push(format!("install -m 644 {folder}/{name} {}", quoted(&context.certificate)));
        steps.extend(context.member.iter().map(|path| format!("install -m 644 {folder}/member.json {}", quoted(path))));
        steps.push(format!("systemctl restart {}   # otherwise see docs/{}", self.service, self.page));
        steps.join(" && ")
    }
}

/// The properties of a unit, with its drop-ins. It has none on a machine without systemd.
struct Unit(BTreeMap<String, String>);

impl Unit {
    fn read(name: &str) -> Self {
        let output = Command::new("systemctl").args(["show", name]).output();
        Self::parse(&String::from_utf8_lossy(&output.map(|output| output.stdout).unwrap_or_default()))
    }

    fn parse(text: &str) -> Self {
        let pairs = text.lines().filter_map(|line| line.split_once('='));
        Self(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    fn property(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    fn is_on(&self) -> bool {
        self.property("UnitFileState").starts_with("enabled") || self.property("ActiveState").starts_with("activ")
    }

    fn variable(&self, name: &str) -> Option<&str> {
        self.property("Environment").split(' ').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
    }

    fn contexts_file(&self) -> PathBuf {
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
}
