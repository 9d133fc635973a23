//! Checks the units that call the node with a certificate of their own: the daily import and the feed for a SIEM.

use std::time::Duration;

use comity_client::answer::{ArchivedSegment, Snapshot};
use comity_client::{CallSettings, Context, ContextsFile, Freshness, Node};
use comity_core::{Role, Timestamp};
use comity_identity::with_causes;

use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::host::jobs::{JOBS, Job, LOST_JOBS_FILE, Unit};
use crate::host::node_user::NodeUser;

const CHECK: &str = "job";
const CALL_WITHIN: Duration = Duration::from_secs(10);

/// One finding for each job that is enabled on this machine, or was on the lost one. It needs root's rights, to act as
/// each job's user.
pub(super) fn check(installation: &Installation<'_>, is_serving: bool) -> Vec<Finding> {
    let mut findings = Vec::new();
    for job in &JOBS {
        if job.is_on_for(installation.path) {
            findings.push(job.check(installation, is_serving).about(job.service));
        } else if job.ran_on_lost_machine(&installation.config.data_dir) {
            findings.push(job.missing(installation).about(job.service));
        }
    }
    findings
}

impl Job {
    fn missing(&self, installation: &Installation<'_>) -> Finding {
        let file = quote(&installation.config.data_dir.join(LOST_JOBS_FILE));
        let fix = format!("pager /usr/share/doc/comity/{}   # or, to do without it: rm {file}", self.page);
        Finding::warning(CHECK, "it ran on the lost machine, and does not run on this one", fix)
    }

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
        let calling = CallSettings { timeout: CALL_WITHIN, stale_ok: true, long_calls_ok: false };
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
        let fix = format!("pager /usr/share/doc/comity/{}", self.page);
        Finding::warning(CHECK, format!("it is enabled, but not set up: {error}"), fix)
    }

    /// The command that gives it its newest certificate, and the roots of the member's present authority.
    fn renew(&self, installation: &Installation<'_>, context: &Context) -> String {
        let folder = format!("KEYS_FOLDER/{}", installation.config.member.to_lowercase());
        let name = context.certificate.file_name().unwrap_or_default().to_string_lossy();
        let name = name.replace(|c: char| !c.is_ascii_alphanumeric() && !"._-".contains(c), "_");
        let mut steps = vec![installation.renew_with_authority()];
        steps.push(format!("install -m 644 {folder}/{name} {}", quote(&context.certificate)));
        steps.extend(context.member.iter().map(|path| format!("install -m 644 {folder}/member.json {}", quote(path))));
        steps.push(format!("systemctl restart {}   # otherwise see {}", self.service, self.page));
        steps.join(" && ")
    }
}
