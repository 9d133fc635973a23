//! Two nodes of a released version and two of today form one federation, because members do not all upgrade in the same week. They decide,
//! cosign and exchange records, whichever is the leader, and a member upgrades in place.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{self, Approver, Auditor, Operator};
use comity_core::canonical::Hex32;
use comity_demo::federation::NodeProgram;
use comity_testkit::{Need, need, wait_until};
use comity_tests::drafts::draft_many;
use comity_tests::federation::plan;
use comity_tests::partitions::write_partition;
use comity_tests::staff::Staff;
use serde_json::Value;

use crate::released::{Release, live_releases};
use crate::support::{PATIENCE, Setup, program};

const OLD: [&str; 2] = ["FR", "DE"];
const NEW: [&str; 2] = ["CA", "AU"];
pub(crate) const STOP: Duration = Duration::from_secs(20);
/// Ask for cosignatures of the access log each second, so that a test need not wait for a minute.
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn nodes_of_both_versions_decide_cosign_and_exchange_together() {
    for release in live_releases(|_| true) {
        let old = Programs::unpack(&release);
        let mut setup = old.federation(release.rules_version()).await;

        for (member, version) in [("FR", old.version().as_str()), ("CA", env!("CARGO_PKG_VERSION"))] {
            assert_eq!(setup.ok(member, Role::Admin, &["node", "status"]).await["version"], version);
        }
        let proposal = exchange(&setup, "FR", "CA").await;
        release_as_a_lead(&setup, &proposal, &release).await;
        consent_to_use_in_court(&setup, &proposal).await;
        let of_australia = exchange(&setup, "AU", "DE").await;
        correction_reaches_an_old_node(&setup, &of_australia).await;
        old.commands_work_at(&setup, "CA").await;
        old.take_part_in_a_set(&setup).await;
        let keys = setup.federation.folder.display().to_string();
        let revoke = ["pki", "revoke", "--member", "CA", "--dir", &keys, "--serial", "01", "--yes"];
        setup.ok("CA", Role::Admin, &revoke).await;
        for side in [OLD, NEW] {
            led_by(&mut setup, side).await;
            let subject = format!("Decided while {} leads", leader(&setup).await);
            decide(&setup, side[0], &subject).await;
        }
        for member in ["DE", "AU"] {
            restart(&mut setup, member).await;
        }

        if release.is_before_third() {
            // The list of CA has reached the other new node.
            setup.until_local_status("AU", "too old to enforce revocations").await;
        } else if release.is_before_fourth() {
            partitions_reach_only_new_nodes(&setup).await;
        }

        // FR upgrades: today's node uses the folder of the old one.
        let host = setup.host_of("FR");
        setup.federation.set_program(host, todays());
        restart(&mut setup, "FR").await;
        decide(&setup, "DE", "Decided after an upgrade").await;
        exchange(&setup, "DE", "FR").await;
        let entries = setup.ok("FR", Operator, &["list", "list"]).await;
        assert_eq!(entries["entries"].as_array().unwrap().len(), 5, "{entries}");
        for member in OLD.iter().chain(&NEW) {
            setup.verified(member).await;
            setup.ok(member, Auditor, &["audit", "verify"]).await;
        }
    }
}

pub(crate) fn todays() -> NodeProgram {
    NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] }
}

/// Unpacks a program of a release once for all tests, into Cargo's folder for their files.
pub(crate) fn released_program(release: &Release, name: &str) -> PathBuf {
    let packed = PathBuf::from(need(Need::Released { commit: &release.name, program: name }));
    let xz = need(Need::Program("xz"));
    let digest = Hex32(comity_core::sha256(&fs::read(&packed).unwrap()));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(digest.to_string());
    if !folder.exists() {
        // Another process writes the program: a file that this one has open for writing could not be run.
        fs::create_dir_all(env!("CARGO_TARGET_TMPDIR")).unwrap();
        let new = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
        let copy = new.path().join(name).with_extension("xz");
        fs::copy(&packed, &copy).unwrap();
        let status = Command::new(&xz).arg("--decompress").arg(copy).status().unwrap();
        assert!(status.success(), "{} cannot be unpacked", packed.display());
        fs::set_permissions(new.path().join(name), Permissions::from_mode(0o755)).unwrap();
        // Another test may have been faster.
        assert!(fs::rename(new.path(), &folder).is_ok() || folder.exists(), "{}", folder.display());
    }
    folder.join(name)
}

/// The programs of a released version. They are too large for the repository.
pub(crate) struct Programs {
    pub(crate) comity: PathBuf,
    pub(crate) node: PathBuf,
    is_before_third: bool,
}

impl Programs {
    pub(crate) fn unpack(release: &Release) -> Self {
        let comity = released_program(release, "comity");
        let node = released_program(release, "comity-node");
        Self { comity, node, is_before_third: release.is_before_third() }
    }

    /// What the node reports, which is 0.1.0 for 0.2.0, too.
    fn version(&self) -> String {
        let printed = String::from_utf8(Command::new(&self.node).arg("--version").output().unwrap().stdout).unwrap();
        printed.split_whitespace().last().unwrap().to_owned()
    }

    /// A federation in which some nodes are of the released version.
    pub(crate) async fn federation(&self, rules_version: u32) -> Setup {
        let mut plan = plan(&[OLD, NEW].concat(), "quorum(3/4)").unwrap();
        plan.settings.push_str(SETTINGS);
        plan.rules_version = rules_version;
        let mut setup = Setup::run_by(&plan, todays());
        for member in OLD {
            let host = setup.host_of(member);
            setup.federation.set_program(host, NodeProgram { program: self.node.clone(), arguments: Vec::new() });
        }
        setup.federation.start(PATIENCE).await.unwrap();
        let (mut doctor, config) = (Command::new(program()), setup.federation.host(NEW[0]).unwrap().config());
        doctor.args([NODE_PROCESS, "doctor", "--config"]).arg(config);
        wait_until("the doctor to name the old version", async || {
            let text = String::from_utf8(doctor.output().unwrap().stdout).unwrap();
            if text.contains(if self.is_before_third { "DE: version: " } else { "0.3.0 or newer" }) {
                Ok(())
            } else {
                Err(text)
            }
        })
        .await;
        setup
    }

    pub(crate) fn output(&self, setup: &Setup, member: &str, role: Role, arguments: &[&str]) -> Output {
        let mut command = Command::new(&self.comity);
        command.arg("--config").arg(setup.federation.contexts()).arg("--state").arg(setup.file_at("state-of-then"));
        command.args(["--context", &setup.context(member, role), "-o", "json"]).args(arguments).stdin(Stdio::null());
        command.output().unwrap()
    }

    /// Runs the released command, which must succeed.
    pub(crate) fn run(&self, setup: &Setup, member: &str, role: Role, arguments: &[&str]) -> Value {
        let output = self.output(setup, member, role, arguments);
        let message = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "the released `comity {}`: {message}", arguments.join(" "));
        serde_json::from_slice(&output.stdout).unwrap()
    }

    /// People of a member with a new node can still use the old command.
    async fn commands_work_at(&self, setup: &Setup, member: &str) {
        let run = |role: Role, arguments: &[&str]| self.run(setup, member, role, arguments);
        let drafted = setup.draft(member, &[]).await;
        let shown = run(Operator, &["proposal", "show", &drafted]);
        assert_eq!(shown["id"], drafted.as_str(), "{shown}");
        let asked = run(Operator, &["proposal", "table", &drafted]);
        run(Approver, &["approve", "yes", asked["id"].as_str().unwrap()]);
        let ballots = run(Operator, &["ballot", "list", "--open"]);
        let ballot = ballots["ballots"][0]["id"].as_str().unwrap();
        run(Operator, &["ballot", "show", ballot]);
        let asked = run(Operator, &["ballot", "withdraw", ballot, "--yes"]);
        run(Approver, &["approve", "yes", asked["id"].as_str().unwrap()]);
        run(Operator, &["list", "status"]);
        run(Auditor, &["audit", "log", "--limit", "5"]);
        run(Auditor, &["audit", "verify"]);
        run(Role::Admin, &["node", "status"]);
    }

    /// Two subjects are tabled as a set. The new nodes vote on them as a set, and an old one votes on one ballot at a time.
    async fn take_part_in_a_set(&self, setup: &Setup) {
        let ids = draft_many(&Staff::of(&setup.federation, "CA".parse().unwrap()).unwrap(), 2).await.unwrap();
        let requested = setup.ok("CA", Operator, &["proposal", "table", &ids[0], &ids[1]]).await;
        let approve = ["approve", "yes", requested["id"].as_str().unwrap()];
        let approved = if self.is_before_third {
            // The old command cannot show the items.
            let refused = self.output(setup, "CA", Approver, &approve);
            let message = String::from_utf8_lossy(&refused.stderr);
            assert!(!refused.status.success() && message.contains("has several items"), "{message}");
            setup.ok("CA", Approver, &approve).await
        } else {
            self.run(setup, "CA", Approver, &approve)
        };
        assert_eq!(approved["set"]["done"], 2);

        let vote = ["ballot", "vote", "--all-open", "yes"];
        for member in NEW {
            assert_eq!(setup.approved(member, Operator, &vote).await["set"]["done"], 2);
        }
        if self.is_before_third {
            setup.refused(Exit::Error, "FR", Operator, &vote, &["too old", "one id at a time"]).await;
            setup.refused(Exit::Error, "FR", Operator, &["gaps", "draft"], &["upgrade"]).await;
        }
        let open = self.run(setup, "FR", Operator, &["ballot", "list", "--open"]);
        for ballot in open["ballots"].as_array().unwrap() {
            let ballot = ballot["id"].as_str().unwrap();
            let asked = self.run(setup, "FR", Operator, &["ballot", "vote", ballot, "yes"]);
            self.run(setup, "FR", Approver, &["approve", "yes", asked["id"].as_str().unwrap()]);
            setup.ballot("CA", ballot, |ballot| ballot["state"] == "adopted").await;
        }
    }
}

/// One member shares a proposal with another, which then has all of it.
pub(crate) async fn exchange(setup: &Setup, from: &str, to: &str) -> String {
    permit(setup, from, to).await;
    let proposal = setup.draft(from, &[to]).await;
    setup.approved(from, Operator, &["proposal", "share", &proposal, "--with", to]).await;
    let context = setup.context(to, Operator);
    let shown =
        setup.runner.until("the record at its partner", &context, &["proposal", "show", &proposal], |_| true).await;
    let shown = shown.to_string();
    assert!(shown.contains("The case for publication."), "{shown}");
    proposal
}

/// Two are submitted at a new node, and one at an old node. There is also the complete list of CA.
async fn partitions_reach_only_new_nodes(setup: &Setup) {
    for (member, number) in [("AU", 1), ("AU", 2), ("DE", 3)] {
        let file = write_partition(&setup.federation.host(member).unwrap().folder, number).unwrap();
        setup.ok(member, Role::Admin, &["pki", "submit-crl", &file]).await;
    }
    let members =
        |status: &Value| status["lists"].as_array().unwrap().iter().map(|it| it["member"].clone()).collect::<Vec<_>>();
    let has_all = |status: &Value| {
        members(status) == ["AU", "AU", "CA", "DE"]
            && status["confirmed"][0] == "AU"
            && status["cannot_enforce"] == serde_json::json!(["DE", "FR"])
    };
    setup.runner.until("the partitions", &setup.context("CA", Role::Admin), &["pki", "revocations"], has_all).await;
    let has_own = |status: &Value| members(status) == ["CA", "DE"];
    setup.runner.until("the other lists", &setup.context("FR", Role::Admin), &["pki", "revocations"], has_own).await;
}

async fn permit(setup: &Setup, from: &str, to: &str) {
    let policy = setup.file(&format!("{from}-{to}.cedar"), READS);
    setup.approved(from, Role::Policy, &["policy", "apply", "--party", to, &policy]).await;
}

/// The use that a new node requests passes through the old node of the originator, to the old node of the receiver.
async fn release_as_a_lead(setup: &Setup, proposal: &str, release: &Release) {
    permit(setup, "CA", "FR").await;
    permit(setup, "FR", "DE").await;
    let request = ["release", "request", proposal, "--to", "DE", "--purpose", "an inquiry", "--use", "lead"];
    let asked = setup.approved("CA", Operator, &request).await;
    let is_there = |listed: &Value| listed["releases"][0]["use"] == "lead";
    setup.runner.until("the request", &setup.context("FR", Operator), &["release", "list"], is_there).await;
    let grant = ["release", "grant", asked["resource"].as_str().unwrap(), "--use", "proceedings"];
    if release.is_before_third() {
        setup.refused(Exit::Error, "FR", Operator, &grant, &["does not know --use"]).await;
    }
    setup.approved("FR", Operator, &grant[..3]).await;
    let is_lead = |shown: &Value| shown["use"] == "lead" && shown["purpose"] == "an inquiry";
    setup.runner.until("the record", &setup.context("DE", Operator), &["proposal", "show", proposal], is_lead).await;
}

/// A new node corrects what it has shared with an old one, which keeps its terms.
async fn correction_reaches_an_old_node(setup: &Setup, proposal: &str) {
    let grant = ["release", "grant", proposal, "--to", "DE", "--purpose", "an inquiry", "--use", "lead"];
    setup.approved("AU", Operator, &grant).await;
    let document = setup.ok("AU", Operator, &["proposal", "show", proposal]).await["document"].to_string();
    let file = setup.file("corrected.json", &document.replace("The quiet title", "The right title"));
    setup.approved("AU", Operator, &["proposal", "edit", proposal, "-f", &file, "--keep-shares"]).await;
    let is_corrected = |shown: &Value| shown["title"] == "The right title" && shown["use"] == "lead";
    let germany = setup.context("DE", Operator);
    setup.runner.until("the correction", &germany, &["proposal", "show", proposal], is_corrected).await;
}

/// A new node asks an old originator for consent.
async fn consent_to_use_in_court(setup: &Setup, proposal: &str) {
    let asked = setup.approved("CA", Operator, &["release", "consent", proposal, "--court", "Toronto, 7/26"]).await;
    let is_there = |listed: &Value| listed["releases"][0]["to"] == "CA";
    setup.runner.until("the request", &setup.context("FR", Operator), &["release", "list"], is_there).await;
    setup.approved("FR", Operator, &["release", "grant", asked["resource"].as_str().unwrap()]).await;
    let is_given = |shown: &Value| shown["use"] == "proceedings" && shown["purpose"] == "Toronto, 7/26";
    setup.runner.until("the consent", &setup.context("CA", Operator), &["proposal", "show", proposal], is_given).await;
}

/// A subject is listed by votes of members with both versions, and all of them agree on it.
pub(crate) async fn decide(setup: &Setup, proposer: &str, subject: &str) {
    let entry = setup.listed(proposer, &["FR", "CA", "AU"], subject).await;
    for member in OLD.iter().chain(&NEW) {
        let context = setup.context(member, Operator);
        let agreed = |answer: &Value| {
            let mut entries = answer["entries"].as_array().into_iter().flatten();
            entries.any(|listed| listed["id"] == entry.as_str() && listed["agreed"] == true)
        };
        setup.runner.until("the entry agreed on at every member", &context, &["list", "list"], agreed).await;
    }
}

/// The member whose node is the leader, when all agree on that.
async fn leader(setup: &Setup) -> String {
    wait_until("a leader that all know", async || {
        let mut named = Vec::new();
        for member in OLD.iter().chain(&NEW) {
            let answer = setup.run(member, Role::Admin, &["node", "status", "-o", "json"]).await;
            let status: Value = serde_json::from_str(&answer.out).unwrap_or_default();
            named.push(status["leader"].as_str().unwrap_or_default().to_owned());
        }
        let is_known = !named[0].is_empty() && named.iter().all(|name| *name == named[0]);
        if is_known { Ok(named.remove(0)) } else { Err(named) }
    })
    .await
}

/// Makes one of these members the leader: stops the other two until it is elected.
async fn led_by(setup: &mut Setup, members: [&str; 2]) {
    wait_until(&format!("a leader among {members:?}"), async || {
        if members.contains(&leader(setup).await.as_str()) {
            return true;
        }
        for other in OLD.iter().chain(&NEW).filter(|member| !members.contains(member)) {
            let host = setup.host_of(other);
            setup.federation.stop(host, STOP).await;
        }
        setup.federation.start(PATIENCE).await.unwrap();
        false
    })
    .await;
}

/// Restarts a node. It serves only after other members have confirmed its access log.
pub(crate) async fn restart(setup: &mut Setup, member: &str) {
    let size = setup.log_size(member).await;
    setup.witnessed(member, size).await;
    let host = setup.host_of(member);
    setup.federation.stop(host, STOP).await;
    setup.federation.start(PATIENCE).await.unwrap();
    let serves = |status: &Value| status["standing"] == "serving" && status["unconfirmed_by"] == "";
    let admin = setup.context(member, Role::Admin);
    setup.runner.until("the access log confirmed", &admin, &["node", "status"], serves).await;
    assert!(setup.log_size(member).await >= size, "{member}'s access log is shorter than before");
}
