//! Two nodes of the last release and two of today form one federation, because members do not all upgrade in the same week. They decide,
//! cosign and exchange records, whichever is the leader, and a member upgrades in place.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Approver, Auditor, Operator};
use comity_core::values::canonical::Hex32;
use comity_demo::federation::NodeProgram;
use comity_testkit::{Need, need, wait_until};
use comity_tests::drafts::draft_many;
use comity_tests::federation::plan;
use comity_tests::partitions::write_partition;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::support::{PATIENCE, Setup, program};

const OLD: [&str; 2] = ["FR", "DE"];
const NEW: [&str; 2] = ["CA", "AU"];
/// The version of the last release's programs, and the newest rules that they know.
const OLD_VERSION: &str = "0.8.0";
pub(crate) const NEWEST_RULES: u32 = 4;
const NEW_VERSION: &str = env!("CARGO_PKG_VERSION");
pub(crate) const STOP: Duration = Duration::from_secs(20);
/// Ask for cosignatures of the access log each second, so that a test need not wait for a minute.
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn nodes_of_both_versions_decide_cosign_and_exchange_together() {
    let old = Programs::unpack();
    let mut setup = old.federation(NEWEST_RULES).await;

    versions_are_shown(&setup, [("AU", NEW_VERSION), ("DE", OLD_VERSION), ("FR", OLD_VERSION)]).await;
    let proposal = exchange(&setup, "FR", "CA").await;
    release_as_a_lead(&setup, &proposal).await;
    consent_to_use_in_court(&setup, &proposal).await;
    let of_australia = exchange(&setup, "AU", "DE").await;
    correction_reaches_an_old_node(&setup, &of_australia).await;
    old.read_a_covering_note(&setup, &of_australia).await;
    old.commands_work_at(&setup, "CA").await;
    old.take_part_in_a_set(&setup).await;
    partitions_reach_every_node(&setup).await;
    list_with_an_event(&setup, "FR", "CA").await;
    list_with_an_event(&setup, "CA", "FR").await;
    for side in [OLD, NEW] {
        led_by(&mut setup, side).await;
        // Each vote travels alone, and one of each version has to reach this leader.
        let subject = format!("Decided while {} leads", leader(&setup).await);
        decide(&setup, side[0], &subject).await;
    }
    for member in ["DE", "AU"] {
        restart(&mut setup, member).await;
    }

    // FR upgrades: today's node uses the folder of the old one.
    let host = setup.host_of("FR");
    setup.federation.set_program(host, todays());
    restart(&mut setup, "FR").await;
    decide(&setup, "DE", "Decided after an upgrade").await;
    exchange(&setup, "DE", "FR").await;
    let entries = setup.ok("FR", Operator, &["list", "list"]).await;
    assert_eq!(entries["entries"].as_array().unwrap().len(), 7, "{entries}");
    for member in OLD.iter().chain(&NEW) {
        setup.verified(member).await;
        setup.ok(member, Auditor, &["audit", "verify"]).await;
    }
    versions_are_shown(&setup, [("AU", NEW_VERSION), ("DE", OLD_VERSION), ("FR", NEW_VERSION)]).await;
}

/// CA's status and doctor name the version of each partner.
async fn versions_are_shown(setup: &Setup, versions: [(&str, &str); 3]) {
    let names_all = |status: &Value| {
        let peers = status["peers"].as_array().unwrap();
        versions
            .iter()
            .all(|(member, version)| peers.iter().any(|it| it["member"] == *member && it["version"] == *version))
    };
    setup.runner.until("the versions", &setup.context("CA", Role::Admin), &["node", "status"], names_all).await;
    let mut doctor = Command::new(program());
    doctor.args([NODE_PROCESS, "doctor", "--config"]).arg(setup.federation.host("CA").unwrap().config());
    wait_until("the doctor to name the versions", async || {
        let text = String::from_utf8(doctor.output().unwrap().stdout).unwrap();
        let is_named = |(member, version): &(&str, &str)| {
            text.lines().any(|line| line.contains(&format!(" {member}: ")) && line.ends_with(version))
        };
        if versions.iter().all(is_named) { Ok(()) } else { Err(text) }
    })
    .await;
}

pub(crate) fn todays() -> NodeProgram {
    NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] }
}

/// Unpacks a program of the last release once for all tests, into Cargo's folder for their files.
pub(crate) fn released_program(name: &str) -> PathBuf {
    let packed = PathBuf::from(need(Need::Released(name)));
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

/// The programs of the last release. They are too large for the repository.
pub(crate) struct Programs {
    pub(crate) comity: PathBuf,
    node: PathBuf,
}

impl Programs {
    pub(crate) fn unpack() -> Self {
        Self { comity: released_program("comity"), node: released_program("comity-node") }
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

    /// The note of a new node reaches an old one, with its day for replies.
    async fn read_a_covering_note(&self, setup: &Setup, shared: &str) {
        let share = ["proposal", "share", shared, "--with", "DE", "--note", "Urgent.", "--reply-by", "2099-01-20"];
        setup.approved("AU", Operator, &share).await;
        let note = wait_until("the note", async || {
            let listed = self.run(setup, "DE", Operator, &["opinion", "list", "--on", shared]);
            listed["records"][0]["id"].as_str().map(str::to_owned).ok_or(listed)
        })
        .await;
        let shown = self.run(setup, "DE", Operator, &["opinion", "show", &note]).to_string();
        assert!(shown.contains("Urgent."), "{shown}");
        assert!(shown.contains("2099-01-20"), "{shown}");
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
        let approved = self.run(setup, "CA", Approver, &approve);
        assert_eq!(approved["set"]["done"], 2);

        let vote = ["ballot", "vote", "--all-open", "yes"];
        for member in NEW {
            assert_eq!(setup.approved(member, Operator, &vote).await["set"]["done"], 2);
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

/// Partitions are submitted at a node of each version, and CA has a complete list.
async fn partitions_reach_every_node(setup: &Setup) {
    let keys = setup.federation.folder.display().to_string();
    setup.ok("CA", Role::Admin, &["pki", "revoke", "--member", "CA", "--dir", &keys, "--serial", "01", "--yes"]).await;
    for (member, number) in [("AU", 1), ("AU", 2), ("DE", 3), ("DE", 4)] {
        let file = write_partition(&setup.federation.host(member).unwrap().folder, number).unwrap();
        setup.ok(member, Role::Admin, &["pki", "submit-crl", &file]).await;
    }
    let has_all = |status: &Value| {
        let members: Vec<&Value> = status["lists"].as_array().unwrap().iter().map(|it| &it["member"]).collect();
        members == ["AU", "AU", "CA", "DE", "DE"]
            && status["confirmed"].as_array().unwrap().len() == 3
            && status["cannot_enforce"] == json!([])
    };
    for member in ["CA", "FR"] {
        let admin = setup.context(member, Role::Admin);
        setup.runner.until("the partitions", &admin, &["pki", "revocations"], has_all).await;
    }
}

/// A proposal of document version 4 reaches a partner that has a policy already, and is adopted.
async fn list_with_an_event(setup: &Setup, author: &str, partner: &str) {
    let plain = setup.draft(author, &[partner]).await;
    let mut document = setup.ok(author, Operator, &["proposal", "show", &plain]).await["document"].take();
    document["subject"]["names"] = json!([{ "full": format!("ORLANTE, of {author}"), "kind": "primary" }]);
    document["events"] = json!([{ "kind": "warrant", "date": "2023-11-14" }]);
    let file = setup.file("case.json", &document.to_string());
    let drafted = setup.ok(author, Operator, &["proposal", "draft", "-f", &file]).await;
    let id = drafted["id"].as_str().unwrap();
    setup.approved(author, Operator, &["proposal", "share", id, "--with", partner]).await;
    let has_event = |shown: &Value| shown.to_string().contains("2023-11-14");
    setup.runner.until("the event", &setup.context(partner, Operator), &["proposal", "show", id], has_event).await;

    let ballot = setup.table(author, id).await;
    for voter in ["FR", "DE", "CA"] {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot(partner, &ballot, |ballot| ballot["state"] == "adopted").await;
}

async fn permit(setup: &Setup, from: &str, to: &str) {
    let policy = setup.file(&format!("{from}-{to}.cedar"), READS);
    setup.approved(from, Role::Policy, &["policy", "apply", "--party", to, &policy]).await;
}

/// The use that a new node requests passes through the old node of the originator, to the old node of the receiver.
async fn release_as_a_lead(setup: &Setup, proposal: &str) {
    permit(setup, "CA", "FR").await;
    permit(setup, "FR", "DE").await;
    let request = ["release", "request", proposal, "--to", "DE", "--purpose", "an inquiry", "--use", "lead"];
    let asked = setup.approved("CA", Operator, &request).await;
    let is_there = |listed: &Value| listed["releases"][0]["use"] == "lead";
    setup.runner.until("the request", &setup.context("FR", Operator), &["release", "list"], is_there).await;
    let grant = ["release", "grant", asked["resource"].as_str().unwrap()];
    setup.approved("FR", Operator, &grant).await;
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
async fn restart(setup: &mut Setup, member: &str) {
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
