//! A running node reloads changed files, warns before certificates end, and answers on its own machine when no other
//! call works.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;

use crate::support::renewal::renew;
use crate::support::{PATIENCE, Setup, flat, program};
use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{self, Admin, Operator, Policy};
use comity_core::{Timestamp, sha256};
use comity_identity::{Authority, ConnectorLimits, Credentials, Expectation, MemberConnector};
use comity_testkit::{Need, need, wait_until};
use comity_tests::failing_disk::Injected;
use comity_tests::federation::{certificate, trust_of};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const BRISK: &str = "\n[exchange]\nbackoff_max_ms = 500\nreceipt_timeout_ms = 1000\n";
const DAY: Duration = Duration::from_secs(86_400);

pub(crate) fn folder(setup: &Setup, member: &str) -> PathBuf {
    setup.federation.host(member).unwrap().folder.clone()
}

/// Issues a certificate for a member's node that ends after `ends_after`, and writes it into a folder.
fn issue(setup: &Setup, member: &str, into: &Path, ends_after: Duration) {
    let authority = Authority::load(&folder(setup, member)).unwrap();
    let begin = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(1);
    let valid = Duration::from_secs(3_600) + ends_after;
    authority.issue(Role::Node, "node-1", Timestamp::from_jiff(begin), valid).unwrap().save(into, true).unwrap();
}

pub(crate) fn hash_of(folder: &Path) -> [u8; 32] {
    let [chain, key] = ["pem", "key"].map(|ending| folder.join(format!("node-node-1.{ending}")));
    Credentials::load(&chain, &key).unwrap().certificate_sha256()
}

/// The certificate that a member's node shows to its people.
async fn shown(setup: &Setup, member: &str) -> [u8; 32] {
    let path = certificate(&setup.federation, member, Admin, "ops-1");
    let own = Credentials::load(&path.with_extension("pem"), &path.with_extension("key")).unwrap();
    let host = setup.federation.host(member).unwrap();
    let trust = trust_of(&setup.federation).unwrap();
    let limits = ConnectorLimits::default();
    let connector = MemberConnector::new(&own, trust, Expectation::node_of(host.member), limits).unwrap();
    let stream = connector.connect(&host.operator).await.unwrap();
    sha256(&stream.get_ref().1.peer_certificates().unwrap()[0])
}

pub(crate) async fn until_shown(setup: &Setup, member: &str, wanted: [u8; 32]) {
    wait_until(&format!("the wanted certificate of {member}"), async || {
        if shown(setup, member).await == wanted { Ok(()) } else { Err(log(setup, member)) }
    })
    .await;
}

pub(crate) async fn until_logged(setup: &Setup, member: &str, words: &str) {
    wait_until(&format!("`{words}` in the log of {member}"), async || {
        let log = log(setup, member);
        if log.contains(words) { Ok(()) } else { Err(log) }
    })
    .await;
}

fn log(setup: &Setup, member: &str) -> String {
    fs::read_to_string(setup.federation.host(member).unwrap().log()).unwrap()
}

/// Waits until a member's administrators are warned of this, in these words.
pub(crate) async fn warned(setup: &Setup, member: &str, reason: &'static str, words: &[&str]) {
    let said = |status: &Value| {
        let warnings = status["warnings"].as_array().cloned().unwrap_or_default();
        let of_it = |it: &Value| {
            it["reason"] == reason && words.iter().all(|word| it["message"].as_str().unwrap().contains(word))
        };
        warnings.iter().any(of_it)
    };
    let context = setup.context(member, Admin);
    setup.runner.until(reason, &context, &["node", "status"], said).await;
}

async fn not_warned(setup: &Setup, member: &str) {
    let none = |status: &Value| status["warnings"].as_array().is_some_and(Vec::is_empty);
    setup.runner.until("no warning", &setup.context(member, Admin), &["node", "status"], none).await;
}

async fn health(setup: &Setup, member: &str, part: &str) -> Option<bool> {
    let address = format!("http://{}", setup.federation.host(member).unwrap().health);
    let channel = Endpoint::from_shared(address).unwrap().connect().await.ok()?;
    let answer = HealthClient::new(channel).check(HealthCheckRequest { service: part.to_owned() }).await.ok()?;
    Some(answer.into_inner().status() == ServingStatus::Serving)
}

async fn until_health(setup: &Setup, member: &str, part: &str, wanted: bool) {
    let what = format!("the health of `{part}` at {member} to be {wanted}");
    wait_until(&what, async || health(setup, member, part).await == Some(wanted)).await;
}

fn send_sighup(setup: &Setup, member: &str) {
    let process = setup.federation.process_id(setup.host_of(member)).unwrap();
    kill_process(Pid::from_raw(process.try_into().unwrap()).unwrap(), Signal::HUP).unwrap();
}

/// Asks a member's node on its own machine.
fn run_local_status(setup: &Setup, member: &str, more: &[&str]) -> Output {
    let mut command = Command::new(program());
    command.args([NODE_PROCESS, "status", "--config"]).arg(setup.federation.host(member).unwrap().config());
    command.args(more).output().unwrap()
}

fn local_status_text(setup: &Setup, member: &str) -> String {
    let output = run_local_status(setup, member, &[]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_certificate_is_loaded_while_the_node_runs_and_a_wrong_one_is_reported() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let (fr, process) = (folder(&setup, "FR"), setup.federation.process_id(0));
    assert_eq!(shown(&setup, "FR").await, hash_of(&fr));
    not_warned(&setup, "FR").await;

    // A certificate that ends soon is loaded, and the administrators of both sides are warned.
    issue(&setup, "FR", &fr, 5 * DAY);
    let second = hash_of(&fr);
    until_shown(&setup, "FR", second).await;
    warned(&setup, "FR", "CERTIFICATE_ENDS", &["this node's certificate expires in 4 days", "issue a new one"]).await;
    warned(&setup, "DE", "PARTNER_CERTIFICATE_ENDS", &["the certificate of FR's node expires in 4 days"]).await;
    for (member, part, healthy) in [
        ("FR", "certificates-14-days", false),
        ("FR", "certificates-7-days", false),
        ("FR", "", true),
        ("DE", "partners-certificates", false),
        ("DE", "certificates-14-days", true),
    ] {
        until_health(&setup, member, part, healthy).await;
    }
    until_logged(&setup, "FR", "this node's certificate expires in 4 days").await;

    // The certificate and key of another node.
    for ending in ["pem", "key"] {
        let name = format!("node-node-1.{ending}");
        fs::copy(folder(&setup, "DE").join(&name), fr.join(&name)).unwrap();
    }
    warned(&setup, "FR", "FILE_REFUSED", &["fr/node-node-1.pem", "de.comity.example/node/node-1", "stay in force"])
        .await;
    assert_eq!(shown(&setup, "FR").await, second);

    // Only one of the two files is copied, and later the other.
    let next = setup.file_at("next");
    issue(&setup, "FR", &next, 30 * DAY);
    fs::copy(next.join("node-node-1.pem"), fr.join("node-node-1.pem")).unwrap();
    warned(&setup, "FR", "FILE_REFUSED", &["fr/node-node-1.key", "is not the key of the certificate"]).await;
    assert_eq!(shown(&setup, "FR").await, second);
    fs::copy(next.join("node-node-1.key"), fr.join("node-node-1.key")).unwrap();
    until_shown(&setup, "FR", hash_of(&next)).await;
    for member in MEMBERS {
        not_warned(&setup, member).await;
    }

    // On SIGHUP the node reads all files again, and keeps running.
    send_sighup(&setup, "FR");
    until_logged(&setup, "FR", "read again: unchanged").await;
    setup.draft("FR", &[]).await;
    assert_eq!(setup.federation.process_id(0), process);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_node_whose_certificate_has_expired_answers_only_locally_until_it_is_renewed() {
    let mut setup = Setup::laid_out(&MEMBERS, "quorum(2/3)");
    // A connection lasts until the certificate that it began with ends, or until its maximum age.
    for host in &setup.federation.hosts {
        let config = fs::read_to_string(host.config()).unwrap();
        fs::write(host.config(), config.replace("[peer]\n", "[peer]\nconnection_age_max_s = 5\n")).unwrap();
    }
    setup.federation.start(PATIENCE).await.unwrap();
    let (fr, process) = (folder(&setup, "FR"), setup.federation.process_id(0));
    issue(&setup, "FR", &fr, Duration::from_secs(15));
    send_sighup(&setup, "FR");
    until_shown(&setup, "FR", hash_of(&fr)).await;
    let refused = wait_until("the certificate to end", async || {
        let answer = setup.run("FR", Admin, &["node", "status"]).await;
        if answer.exit == Exit::NotAuthenticated { Ok(answer.err) } else { Err(answer.err) }
    })
    .await;
    assert!(flat(&refused).contains("comity-node status --config FILE"), "{refused}");
    until_health(&setup, "FR", "", false).await;
    let told = local_status_text(&setup, "FR");
    assert!(told.contains("node of FR") && told.contains("this node's certificate expired at"), "{told}");
    // The others do not accept it any more, and say why.
    warned(&setup, "DE", "PARTNER_CERTIFICATE_ENDS", &["the certificate of FR's node expired at"]).await;
    // One after the other, because each may take long.
    for others in [1, 2] {
        wait_until(&format!("{others} other nodes to refuse it"), async || {
            let told: Value = serde_json::from_slice(&run_local_status(&setup, "FR", &["--json"]).stdout).unwrap();
            let unreachable = told["unreachable"].as_array().unwrap();
            let refusing = unreachable.iter().filter(|it| it["message"].to_string().contains("expired")).count();
            if refusing >= others { Ok(()) } else { Err(told) }
        })
        .await;
    }

    issue(&setup, "FR", &fr, 30 * DAY);
    until_health(&setup, "FR", "", true).await;
    not_warned(&setup, "FR").await;
    setup.draft("FR", &[]).await;
    assert_eq!(setup.federation.process_id(0), process);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs strace"]
async fn a_node_whose_disk_is_full_answers_on_its_own_machine() {
    need(Need::Program("strace"));
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    setup.draft("FR", &[]).await;
    assert!(local_status_text(&setup, "FR").contains("can be written"));
    let log = folder(&setup, "FR").join("data").join("national.db-wal");
    let full = Injected::into(setup.federation.process_id(0).unwrap(), &log, "pwrite64:error=ENOSPC").await;
    wait_until("a refusal on a full disk", async || setup.run("FR", Admin, &["member", "list"]).await.exit != Exit::Ok)
        .await;
    let told = local_status_text(&setup, "FR");
    assert!(told.contains("CANNOT BE WRITTEN") && told.contains("the disk is full"), "{told}");
    drop(full);
    until_health(&setup, "FR", "", true).await;
    // The caller is recorded like callers of the health port, at the latest when the node stops.
    setup.federation.stop(0, Duration::from_secs(20)).await;
    let gone = run_local_status(&setup, "FR", &[]);
    let said = String::from_utf8_lossy(&gone.stderr);
    assert!(!gone.status.success() && said.contains("no node is running on"), "{said}");
    setup.federation.start(PATIENCE).await.unwrap();
    let records = setup.ok("FR", Role::Auditor, &["audit", "log", "--action", "comity-node status"]).await;
    assert!(records.to_string().contains("of this machine"), "{records}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_policy_that_was_changed_by_hand_is_reported_and_the_approved_one_stays() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let text = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;
    let file = setup.file("de.cedar", text);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &file]).await;
    let in_force = folder(&setup, "FR").join("policies").join("DE.cedar");
    assert_eq!(fs::read_to_string(&in_force).unwrap(), text);
    fs::write(&in_force, text.replace("4", "1")).unwrap();
    warned(&setup, "FR", "FILE_REFUSED", &["policies/DE.cedar", "is not the policy that was approved"]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let de = setup.context("DE", Operator);
    setup.runner.until("the proposal", &de, &["proposal", "show", &proposal], |_| true).await;
    fs::remove_file(&in_force).unwrap();
    not_warned(&setup, "FR").await;
    assert_eq!(fs::read_to_string(&in_force).unwrap(), text);
}

/// A recipient has no log. It learns whom to trust from the members' nodes, and from a list that it is given.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_recipient_loads_a_newer_roster_while_it_runs() {
    let mut setup = Setup::start_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let older = setup.export("FR", "older.json", &["--commands"]).await;
    let host = setup.host_of("OPCW");
    setup.federation.stop(host, Duration::from_secs(20)).await;
    let (config, list) = (setup.federation.hosts[host].config(), folder(&setup, "OPCW").join("list.json"));
    fs::copy(&older, &list).unwrap();
    let text = fs::read_to_string(&config).unwrap();
    fs::write(&config, format!("bootstrap = \"list.json\"\n{text}{BRISK}")).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    let commands = |status: &Value| status["commands"].as_u64().unwrap();
    let first = commands(&setup.ok("OPCW", Admin, &["node", "status"]).await);
    assert!(first > 0);

    let policy = setup.file("opcw.cedar", crate::restored::READS);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "OPCW", &policy]).await;
    let proposal = setup.draft("FR", &["OPCW"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "OPCW"]).await;
    let (reader, list_all) = (setup.context("OPCW", Operator), ["proposal", "list"]);
    let holds = |listed: &Value| listed.to_string().contains(&proposal);
    setup.runner.until("the proposal", &reader, &list_all, holds).await;

    // While it is away, FR gets a new authority, key and address, and withdraws the proposal.
    let (of_fr, de) = (setup.federation.host("FR").unwrap().config(), setup.host_of("DE"));
    fs::write(&of_fr, fs::read_to_string(&of_fr).unwrap() + BRISK).unwrap();
    setup.federation.stop(host, Duration::from_secs(20)).await;
    renew(&mut setup, "FR").await;
    setup.ok("FR", Operator, &["proposal", "withdraw", &proposal, "--yes"]).await;
    warned(&setup, "FR", "CHANGES_NOT_CONFIRMED", &["changes wait for OPCW", "give it a new invitation"]).await;
    // Without DE it serves only once it trusts FR again, and only CA can tell it.
    setup.federation.stop(de, Duration::from_secs(20)).await;
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    setup.runner.until("the withdrawal", &reader, &list_all, |listed| !holds(listed)).await;
    warned(&setup, "OPCW", "CHANGES_NOT_FETCHED", &["DE's changes", "needs a newer invitation"]).await;
    setup.federation.spawn(de).unwrap();
    setup.federation.wait_serving(de, PATIENCE).await.unwrap();
    for member in ["FR", "OPCW"] {
        not_warned(&setup, member).await;
    }

    // It stops exchanging with a suspended member.
    let ballot = setup.moved("FR", &["member", "suspend", "CA", "--statement", "Reasons."]).await;
    for voter in ["FR", "DE"] {
        setup.vote(voter, &ballot).await;
    }
    let opcw = setup.context("OPCW", Admin);
    let is_without_ca = |status: &Value| status["peers"].as_array().unwrap().iter().all(|peer| peer["member"] != "CA");
    let followed = commands(&setup.runner.until("the suspension", &opcw, &["node", "status"], is_without_ca).await);
    let members = setup.ok("OPCW", Operator, &["--stale-ok", "member", "list"]).await;
    assert!(followed > first && members.to_string().contains("suspended"), "{members}");

    // It knows that after a restart, although its list is older and no member answers.
    setup.listed("FR", &["FR", "DE"], "ROE, Rita").await;
    let newer = setup.export("FR", "newer.json", &["--commands"]).await;
    setup.federation.shut_down(Duration::from_secs(20)).await;
    setup.federation.spawn(host).unwrap();
    let status =
        setup.runner.until("waiting", &opcw, &["node", "status"], |status| status["standing"] == "waiting").await;
    assert!(is_without_ca(&status) && commands(&status) == followed, "{status}");

    // Members with released nodes give it a list by hand.
    fs::copy(&newer, &list).unwrap();
    setup.runner.until("a newer list", &opcw, &["node", "status"], |status| commands(status) > followed).await;
    fs::copy(&older, &list).unwrap();
    warned(&setup, "OPCW", "FILE_REFUSED", &["opcw/list.json", "ask a member for a newer one"]).await;
    fs::write(&list, "half a li").unwrap();
    warned(&setup, "OPCW", "FILE_REFUSED", &["opcw/list.json", "bootstrap"]).await;
    assert!(commands(&setup.ok("OPCW", Admin, &["node", "status"]).await) > first);
}
