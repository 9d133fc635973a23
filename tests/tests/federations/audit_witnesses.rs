//! Members cosign each other's access logs if they continue, and keep evidence if they do not. A node whose log is
//! shorter than what they saw serves nothing until the newer store is back or the loss is declared.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::support::next_node::next_node;
use crate::support::{Joined, PATIENCE, Setup};
use comity_app::LOG_CONFIRMED;
use comity_cli::Exit;
use comity_core::Role;
use comity_testkit::wait_until;
use serde_json::Value;
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

const FR: usize = 0;
const STOP: Duration = Duration::from_secs(20);
/// Ask for cosignatures each second, so that a test need not wait for a minute.
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n";

async fn start() -> Setup {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    setup.federation.start(PATIENCE).await.unwrap();
    setup
}

async fn witnesses(setup: &Setup, member: &str) -> Value {
    setup.ok(member, Role::Auditor, &["audit", "witnesses"]).await
}

async fn status(setup: &Setup) -> Value {
    setup.ok("FR", Role::Admin, &["node", "status"]).await
}

/// Waits until FR's node reports this standing.
async fn until_standing(setup: &Setup, standing: &str) -> Value {
    wait_until(&format!("the standing {standing}"), async || {
        let answer = setup.run("FR", Role::Admin, &["node", "status", "-o", "json"]).await;
        if answer.exit != Exit::Ok {
            return Err(answer.err);
        }
        let status: Value = serde_json::from_str(&answer.out).unwrap();
        if status["standing"] == standing { Ok(status) } else { Err(answer.out) }
    })
    .await
}

fn data(setup: &Setup) -> PathBuf {
    setup.federation.hosts[FR].folder.join("data")
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let target = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            copy(&entry.path(), &target)
        } else {
            fs::copy(entry.path(), target).map(drop).unwrap()
        }
    }
}

/// How much of a member's log another has cosigned.
pub(crate) fn cosigned_of(witnesses: &Value, member: &str) -> u64 {
    let others = witnesses["others"].as_array().unwrap().iter().filter(|other| other["member"] == member);
    others.map(|other| other["size"].as_u64().unwrap()).max().unwrap_or(0)
}

/// Returns a federation in which the others have seen all of FR's access log, an older copy of FR's data, and the size
/// of the log.
async fn grown() -> (Setup, PathBuf, u64) {
    let mut setup = start().await;
    setup.draft("FR", &[]).await;
    setup.federation.stop(FR, STOP).await;
    let older = setup.federation.folder.join("older");
    copy(&data(&setup), &older);
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    for _ in 0..5 {
        setup.draft("FR", &[]).await;
    }
    let size = setup.log_size("FR").await;
    setup.witnessed("FR", size).await;
    (setup, older, size)
}

/// Replaces the national store with an older copy, as a restore or an administrator would.
fn put_back(setup: &Setup, copy_of: &Path) {
    for name in ["national.db", "national.db-wal", "national.db-shm"] {
        let (old, now) = (copy_of.join(name), data(setup).join(name));
        fs::remove_file(&now).ok();
        if old.exists() {
            fs::copy(old, now).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_log_that_was_rolled_back_serves_nothing_until_its_loss_is_declared() {
    let (mut setup, older, size) = grown().await;
    let seen = witnesses(&setup, "FR").await;
    assert_eq!((seen["needed"].as_u64(), seen["witnesses"].as_array().unwrap().len()), (Some(2), 2));
    setup.federation.stop(FR, STOP).await;
    let newer = setup.federation.folder.join("newer");
    copy(&data(&setup), &newer);

    // Rolled back: the node tells only its administrator what is missing, and refuses everything else.
    put_back(&setup, &older);
    setup.federation.spawn(FR).unwrap();
    let behind = until_standing(&setup, "behind").await;
    let lost = &behind["lost"][0];
    assert!(lost["origin"].as_str().unwrap().ends_with("/access-log/1"), "{lost}");
    assert!(lost["last"].as_u64().unwrap() + 1 >= size, "{lost} {size}");
    for (role, command) in [
        (Role::Operator, &["proposal", "list"][..]),
        (Role::Auditor, &["audit", "log"]),
        (Role::Admin, &["node", "rotate-store-key"]),
        (Role::Operator, &["list", "list", "--stale-ok"]),
    ] {
        setup.refused(Exit::Error, "FR", role, command, &["ACCESS_LOG_BEHIND"]).await;
    }
    let words = ["nobody can be asked here"];
    setup
        .refused(Exit::Usage, "FR", Role::Admin, &["node", "restore", "--declare-loss", "--reason", "x"], &words)
        .await;
    setup
        .refused(
            Exit::Conflict,
            "FR",
            Role::Admin,
            &["node", "start-unconfirmed", "--reason", "x", "--yes"],
            &["ACCESS_LOG_BEHIND"],
        )
        .await;

    // With the newer store back, nothing is lost.
    setup.federation.stop(FR, STOP).await;
    put_back(&setup, &newer);
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let size = setup.log_size("FR").await;
    setup.witnessed("FR", size).await;

    // Rolled back once more, and this time the newer one is gone.
    let known = cosigned_of(&witnesses(&setup, "FR").await, "DE");
    setup.federation.stop(FR, STOP).await;
    put_back(&setup, &older);
    setup.federation.spawn(FR).unwrap();
    until_standing(&setup, "behind").await;
    let reason = "the disk of the 14th failed";
    let asked =
        setup.approved("FR", Role::Admin, &["node", "restore", "--declare-loss", "--reason", reason, "--yes"]).await;
    assert!(asked["outcome"].as_str().unwrap().contains("access log number 2"), "{asked}");
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    let log = setup.ok("FR", Role::Auditor, &["audit", "log", "--action", "declare loss"]).await;
    let leaf = &log["records"][0];
    assert!(leaf["touched"][0]["resource"].as_str().unwrap().ends_with("/access-log/1"), "{leaf}");
    assert!(leaf["who"].as_str().unwrap().contains("/admin/"), "{leaf}");
    let size = setup.log_size("FR").await;
    let seen = setup.witnessed("FR", size).await;
    assert_eq!(seen["incarnation"], 2);
    // It still knows what it cosigned of the others' logs, although the store was rolled back.
    let remembered = cosigned_of(&witnesses(&setup, "FR").await, "DE");
    assert!(known > 0 && remembered >= known, "{remembered} of {known}");
    // An auditor who verified the log before is told what was lost, and continues from there.
    let proven = setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let lost = &proven["losses"][0];
    assert!(proven["origin"].as_str().unwrap().ends_with("/access-log/2"), "{proven}");
    assert!(lost["origin"].as_str().unwrap().ends_with("/access-log/1"), "{proven}");
    assert_eq!((&lost["reason"], proven["given_up"].as_array().unwrap().len()), (&reason.into(), 1), "{proven}");
    assert!(!proven["cosigned"]["cosigners"].as_array().unwrap().is_empty(), "{proven}");
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    files_warn_of_the_loss(&setup).await;
    // The others keep what they saw of the first incarnation, and record no conflict for the second.
    for member in ["DE", "CA"] {
        let theirs = witnesses(&setup, member).await;
        let of_fr: Vec<_> = theirs["others"].as_array().unwrap().iter().filter(|o| o["member"] == "FR").collect();
        assert_eq!(of_fr.len(), 2, "{theirs}");
        assert_eq!(theirs["conflicts"], 0, "{theirs}");
    }
    // It restarts normally.
    setup.federation.stop(FR, STOP).await;
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    assert_eq!(status(&setup).await["access_log_incarnation"], 2);
    // The rollback is remembered: the first store is not accepted as the log any more.
    setup.federation.stop(FR, STOP).await;
    put_back(&setup, &newer);
    setup.federation.spawn(FR).unwrap();
    until_standing(&setup, "behind").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_restore_undoes_no_refusal_and_a_new_member_does_not_enlarge_the_loss() {
    let mut setup = start().await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let (approval, kept) = (asked["id"].as_str().unwrap(), setup.log_size("FR").await);
    setup.witnessed("FR", kept).await;
    setup.federation.stop(FR, STOP).await;
    let older = setup.federation.folder.join("older");
    copy(&data(&setup), &older);
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Approver, &["approve", "no", approval, "--reason", "not to them"]).await;

    let invitation = setup.file_at("invite.json").display().to_string();
    setup.agreed("DE").await;
    setup.ok("DE", Role::Admin, &["member", "invite", "-O", &invitation]).await;
    let mut jp = Joined::start(&setup, "JP", &invitation, "jp");
    let ballot = setup.moved("DE", &["member", "admit", &jp.row().await, "--statement", "It has asked."]).await;
    for voter in ["DE", "CA"] {
        setup.vote(voter, &ballot).await;
    }
    until_all_three_have(&setup, kept).await;

    setup.federation.stop(FR, STOP).await;
    put_back(&setup, &older);
    setup.federation.spawn(FR).unwrap();
    wait_until("a loss that all know of", async || {
        let behind = until_standing(&setup, "behind").await;
        let heard = behind["witnesses"].as_array().unwrap().iter().filter(|it| it["size"].as_u64() > Some(kept));
        if heard.count() == 3 { Ok(()) } else { Err(behind) }
    })
    .await;
    let declared =
        setup.approved("FR", Role::Admin, &["node", "restore", "--declare-loss", "--reason", "disk", "--yes"]).await;
    assert!(declared["outcome"].as_str().unwrap().ends_with("decided since: 1"), "{declared}");
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    setup.confirm_after_loss("FR").await;
    setup.refused(Exit::Conflict, "FR", Role::Approver, &["approve", "yes", approval], &[]).await;
    assert!(setup.read("FR", Role::Operator, &["approve", "show", approval]).await.contains("ended when a loss"));
    wait_until("the new member's cosignature", async || {
        let proven = setup.run("FR", Role::Auditor, &["audit", "verify", "-o", "json"]).await;
        let proven: Value = serde_json::from_str(&proven.out).unwrap_or_default();
        if proven["cosigned"]["cosigners"].as_array().is_some_and(|all| all.len() == 3) { Ok(()) } else { Err(proven) }
    })
    .await;
    let summary = declared["summary"].as_str().unwrap();
    assert!(
        summary.contains("JP") && summary.contains("log entries ") && !summary.contains("log entries 0 "),
        "{summary}"
    );
}

async fn until_all_three_have(setup: &Setup, leaves: u64) {
    wait_until("three cosignatures", async || {
        let seen = witnesses(setup, "FR").await;
        let have = seen["witnesses"].as_array().unwrap().iter().filter(|it| it["size"].as_u64() > Some(leaves)).count();
        if have == 3 { Ok(()) } else { Err(seen) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_witnesses_waits_until_a_person_starts_it_unconfirmed() {
    let mut setup = start().await;
    setup.draft("FR", &[]).await;
    for host in [FR, 1, 2] {
        setup.federation.stop(host, STOP).await;
    }
    setup.federation.spawn(FR).unwrap();
    let waiting = until_standing(&setup, "waiting").await;
    assert_eq!((&waiting["witnesses_heard"], &waiting["witnesses_asked"]), (&0.into(), &1.into()));
    setup.refused(Exit::Error, "FR", Role::Operator, &["proposal", "list"], &["ACCESS_LOG_UNCONFIRMED"]).await;
    setup
        .refused(Exit::Error, "FR", Role::Admin, &["node", "start-unconfirmed", "--reason", " ", "--yes"], &["reason"])
        .await;
    setup
        .refused(Exit::RoleMayNot, "FR", Role::Operator, &["node", "start-unconfirmed", "--reason", "x", "--yes"], &[])
        .await;
    setup.run("FR", Role::Admin, &["node", "start-unconfirmed", "--reason", "the line is cut", "--yes"]).await;
    let unconfirmed = until_standing(&setup, "serving").await;
    // Until the log is confirmed, the status names the person who started the node without confirmation.
    let by = &unconfirmed["unconfirmed_by"];
    assert!(by.as_str().unwrap().ends_with("/admin/ops-1"), "{unconfirmed}");
    assert_eq!((&unconfirmed["witnesses_heard"], &unconfirmed["witnesses_asked"]), (&0.into(), &1.into()));
    assert_eq!(&witnesses(&setup, "FR").await["unconfirmed_by"], by);
    assert_eq!(confirmed(&setup).await, ServingStatus::NotServing);
    let log = setup.ok("FR", Role::Auditor, &["audit", "log", "--limit", "1000"]).await;
    let said = log["records"]
        .as_array()
        .unwrap()
        .iter()
        .find(|r| r["action"].as_str().unwrap().starts_with("start unconfirmed"));
    let said = said.unwrap();
    assert_eq!(said["touched"][0]["view"], "the line is cut", "{said}");
    assert!(said["who"].as_str().unwrap().contains("/admin/"), "{said}");
    // The others come back. Each needs only one answer to start, and FR's newest head gets cosigned.
    setup.federation.spawn(1).unwrap();
    setup.federation.wait_serving(1, PATIENCE).await.unwrap();
    setup.federation.spawn(2).unwrap();
    setup.federation.wait_serving(2, PATIENCE).await.unwrap();
    let size = setup.log_size("FR").await;
    setup.witnessed("FR", size).await;
    wait_until("a confirmed log", async || confirmed(&setup).await == ServingStatus::Serving).await;
    assert_eq!(status(&setup).await["unconfirmed_by"], "");
    let log = setup.ok("FR", Role::Auditor, &["audit", "log", "--action", LOG_CONFIRMED]).await;
    let said = log["records"][0]["touched"][0]["view"].as_str().unwrap();
    assert!(said.contains("/admin/ops-1"), "{log}");
}

/// Whether FR's health says that the others have confirmed its access log.
async fn confirmed(setup: &Setup) -> ServingStatus {
    let address = format!("http://{}", setup.federation.hosts[FR].health);
    let channel = Endpoint::from_shared(address).unwrap().connect().await.unwrap();
    let request = HealthCheckRequest { service: "access-log-confirmed".to_owned() };
    HealthClient::new(channel).check(request).await.unwrap().into_inner().status()
}

const DATABASES: [&str; 3] = ["national.db", "consensus.db", "checkpoints.db"];

/// Replaces these databases of FR with those in `folder`. One that is missing there is removed.
fn replace(setup: &Setup, folder: &Path, names: &[&str]) {
    for name in names.iter().flat_map(|name| ["", "-wal", "-shm"].map(|ending| format!("{name}{ending}"))) {
        let (old, now) = (folder.join(&name), data(setup).join(&name));
        fs::remove_file(&now).ok();
        if old.exists() {
            fs::copy(old, now).unwrap();
        }
    }
}

/// Raft's vote and log are never restored, neither alone nor with the other files. A missing file is not created anew.
#[tokio::test(flavor = "multi_thread")]
async fn a_consensus_log_that_was_put_back_is_never_used() {
    let (mut setup, older, _) = grown().await;
    setup.federation.stop(FR, STOP).await;
    let newer = setup.federation.folder.join("newer");
    copy(&data(&setup), &newer);
    let nowhere = setup.file_at("nowhere");
    for (folder, names) in [(&older, &DATABASES[1..2]), (&nowhere, &DATABASES[1..2]), (&older, &DATABASES[..])] {
        replace(&setup, folder, names);
        setup.federation.spawn(FR).unwrap();
        until_standing(&setup, "put-back").await;
        let list = ["proposal", "list"];
        setup.refused(Exit::Error, "FR", Role::Operator, &list, &["CONSENSUS_PUT_BACK", "replace-keys"]).await;
        for command in [&["restore", "--declare-loss"][..], &["start-unconfirmed"]] {
            let command = [&["node"], command, &["--reason", "x", "--yes"]].concat();
            setup.refused(Exit::Conflict, "FR", Role::Admin, &command, &["CONSENSUS_PUT_BACK"]).await;
        }
        setup.federation.stop(FR, STOP).await;
        replace(&setup, &newer, &DATABASES);
    }
    // With the newer files back, nothing is lost.
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

/// If only the backup is left, the member's records are taken from it, and its node takes part with a new number.
#[tokio::test(flavor = "multi_thread")]
async fn the_records_of_a_folder_that_was_put_back_are_used_by_the_next_node() {
    let (mut setup, older, _) = grown().await;
    let kept = setup.ok("FR", Role::Operator, &["proposal", "list"]).await;
    let kept: Vec<&str> = kept["records"].as_array().unwrap().iter().map(|r| r["id"].as_str().unwrap()).collect();
    let joined = next_node(&mut setup, "FR", &older).await;
    let found = joined.until(&["proposal", "list"], |found| !found["records"].as_array().unwrap().is_empty()).await;
    let found = found.to_string();
    assert!(kept.iter().any(|id| found.contains(id)), "{found}");
    joined.until(&["list", "status"], |status| status["agreed_commands"] == status["commands"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_that_falls_behind_while_it_serves_stops() {
    let (mut setup, older, _) = grown().await;
    // Rolled back, and started without confirmation while the others are down.
    for host in [FR, 1, 2] {
        setup.federation.stop(host, STOP).await;
    }
    put_back(&setup, &older);
    setup.federation.spawn(FR).unwrap();
    until_standing(&setup, "waiting").await;
    setup.run("FR", Role::Admin, &["node", "start-unconfirmed", "--reason", "all is well", "--yes"]).await;
    until_standing(&setup, "serving").await;
    // It serves until the first of the others is back.
    setup.federation.spawn(1).unwrap();
    wait_until("the node to stop", async || {
        let served = setup.federation.wait_serving(FR, Duration::ZERO).await;
        served.is_err_and(|e| e.to_string().contains("rolled back"))
    })
    .await;
    setup.federation.spawn(FR).unwrap();
    until_standing(&setup, "behind").await;
}

async fn files_warn_of_the_loss(setup: &Setup) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("all.bundle").display().to_string();
    for command in [&["export", "-O"][..], &["verify"], &["anomalies", "--in"]] {
        let notes = setup.run("FR", Role::Auditor, &[&["audit"], command, &[&file]].concat()).await.err;
        assert!(notes.contains("this log was restored"), "{command:?}: {notes}");
    }
}
