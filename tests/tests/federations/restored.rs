//! A store is restored from a copy, on one or both sides of an exchange. After reconnecting, each partner has what the
//! originator's policies and shares allow. Both sides report records that the originator's store has lost, until they
//! are recalled.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::support::next_node::next_node;
use crate::support::{Joined, PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::{MemberId, RecordId, Role, Tier};
use comity_proto::v1;
use comity_testkit::wait_until;
use comity_tests::initial_data::incident;
use comity_tests::staff::Staff;
use serde_json::Value;

pub(crate) const FR: usize = 0;
pub(crate) const DE: usize = 1;
pub(crate) const STOP: Duration = Duration::from_secs(20);
pub(crate) const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n[exchange]\nbackoff_max_ms = 500\n";
pub(crate) const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;
const DISCOVERS: &str = r#"@id("discovers") permit (principal, action == Action::"discover", resource)
    when { resource.tier <= 4 };"#;
pub(crate) const DATABASE: [&str; 3] = ["national.db", "national.db-wal", "national.db-shm"];

pub(crate) type Ids = BTreeSet<String>;

pub(crate) fn member(code: &str) -> MemberId {
    code.parse().unwrap()
}

pub(crate) async fn start() -> (Setup, Staff) {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    setup.federation.start(PATIENCE).await.unwrap();
    let staff = Staff::of(&setup.federation, member("FR")).unwrap();
    staff.apply_policy(member("DE"), READS).await.unwrap();
    (setup, staff)
}

async fn drafted(staff: &Staff, count: usize) -> Vec<RecordId> {
    let mut ids = Vec::new();
    for _ in 0..count {
        let text = incident(Tier::Restricted, &[member("DE")], "What was seen.");
        ids.push(staff.draft(v1::RecordKind::Incident, &text).await.unwrap().id.parse().unwrap());
    }
    ids
}

/// Drafts `count` records and shares them with DE, each as a separate release.
pub(crate) async fn shared(staff: &Staff, count: usize) -> Vec<RecordId> {
    let ids = drafted(staff, count).await;
    for id in &ids {
        staff.share(&[*id], member("DE")).await.unwrap();
    }
    ids
}

pub(crate) fn names(ids: &[&[RecordId]]) -> Ids {
    ids.iter().flat_map(|ids| ids.iter().map(ToString::to_string)).collect()
}

/// Waits until DE's people see exactly these incidents.
pub(crate) async fn until_held(setup: &Setup, expected: &Ids) {
    wait_until("the expected incidents at DE", async || {
        let answer = setup.run("DE", Role::Operator, &["incident", "list", "-o", "json"]).await;
        let listed: Value = serde_json::from_str(&answer.out).unwrap_or_default();
        let records = listed["records"].as_array().cloned().unwrap_or_default();
        let held: Ids = records.iter().map(|r| r["id"].as_str().unwrap().to_owned()).collect();
        if answer.exit == Exit::Ok && held == *expected {
            return Ok(());
        }
        let (missing, beyond): (Vec<_>, Vec<_>) =
            (expected.difference(&held).collect(), held.difference(expected).collect());
        Err(format!("DE lacks {missing:?} and holds {beyond:?} beyond\n{}", answer.err))
    })
    .await;
}

pub(crate) fn data(setup: &Setup, host: usize) -> PathBuf {
    setup.federation.hosts[host].folder.join("data")
}

pub(crate) fn copy(from: &Path, to: &Path, names: &[&str]) {
    fs::create_dir_all(to).unwrap();
    for name in names {
        fs::remove_file(to.join(name)).ok();
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        }
    }
}

/// Copies a member's national store, while its node is stopped.
pub(crate) async fn copied(setup: &mut Setup, host: usize, name: &str) -> PathBuf {
    setup.federation.stop(host, STOP).await;
    let folder = setup.file_at(name);
    copy(&data(setup, host), &folder, &DATABASE);
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    folder
}

/// Replaces the national stores of members with copies, all at once, and declares what their access logs lost. If a
/// folder does not exist, the member is left without a store.
pub(crate) async fn put_back(setup: &mut Setup, copies: &[(usize, &PathBuf)]) {
    let name = |setup: &Setup, host: usize| setup.federation.hosts[host].member.to_string();
    for (host, folder) in copies {
        setup.federation.stop(*host, STOP).await;
        copy(folder, &data(setup, *host), &DATABASE);
        // The policies that are approved in the store are written again at the start.
        fs::remove_dir_all(setup.federation.hosts[*host].folder.join("policies")).ok();
    }
    for (host, _) in copies {
        setup.federation.spawn(*host).unwrap();
    }
    for (host, _) in copies {
        declare(setup, &name(setup, *host)).await;
    }
    for (host, _) in copies {
        setup.federation.wait_serving(*host, PATIENCE).await.unwrap();
    }
}

/// Two people declare what a member's access log lost. Repeats until its node serves, because another member may have
/// seen more of the log.
async fn declare(setup: &Setup, name: &str) {
    let restore = ["node", "restore", "--declare-loss", "--reason", "the disk failed", "--yes", "-o", "json"];
    wait_until(&format!("{name} to serve"), async || {
        let status = setup.run(name, Role::Admin, &["node", "status", "-o", "json"]).await;
        let status: Value = serde_json::from_str(&status.out).unwrap_or_default();
        if status["standing"] == "serving" {
            return Ok(());
        }
        let asked = setup.run(name, Role::Admin, &restore).await;
        if asked.exit == Exit::Ok {
            let asked: Value = serde_json::from_str(&asked.out).unwrap();
            let done = setup.approve(name, asked["id"].as_str().unwrap()).await;
            assert!(done["outcome"].as_str().unwrap().contains("these can be recalled"), "{done}");
        }
        Err(format!("{status}\n{}", asked.err))
    })
    .await;
    setup.refused(Exit::Conflict, name, Role::Operator, &["proposal", "list"], &["PEOPLE_UNCONFIRMED"]).await;
    setup.confirm_after_loss(name).await;
}

/// Waits until a warning with this reason is present, or absent.
pub(crate) async fn until_warned(setup: &Setup, member: &str, reason: &str, is_there: bool) {
    let warned = |status: &Value| {
        status["warnings"].as_array().is_some_and(|all| all.iter().any(|w| w["reason"] == reason)) == is_there
    };
    let admin = setup.context(member, Role::Admin);
    setup.runner.until("the warning", &admin, &["node", "status"], warned).await;
}

/// The ids that a member's `recall lost` shows.
fn lost(listed: &Value) -> Ids {
    listed["records"].as_array().unwrap().iter().map(|lost| lost["record"].as_str().unwrap().to_owned()).collect()
}

async fn approved(joined: &Joined, arguments: &[&str]) {
    let asked = joined.ok(Role::Operator, arguments).await;
    joined.ok(Role::Approver, &["approve", "show", asked["id"].as_str().unwrap()]).await;
    joined.ok(Role::Approver, &["approve", "yes", asked["id"].as_str().unwrap()]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn after_a_recovery_a_partner_holds_what_is_allowed_and_lost_records_are_recalled() {
    let (mut setup, staff) = start().await;
    let kept = shared(&staff, 3).await;
    let draft = drafted(&staff, 1).await;
    until_held(&setup, &names(&[&kept])).await;
    let older = copied(&mut setup, FR, "older").await;

    // Everything after the copy is lost with the folder: four releases and a withdrawal.
    staff.share(&draft, member("DE")).await.unwrap();
    let gone = shared(&staff, 3).await;
    staff.withdraw(kept[0]).await.unwrap();
    until_held(&setup, &names(&[&kept[1..], &draft, &gone])).await;
    let size = setup.log_size("FR").await;
    setup.witnessed("FR", size).await;
    let joined = next_node(&mut setup, "FR", &older).await;

    // The first releases and withdrawals of the next node.
    joined.until(&["incident", "list"], |listed| listed["records"].as_array().is_some_and(|all| !all.is_empty())).await;
    joined.ok(Role::Operator, &["incident", "withdraw", &kept[1].to_string(), "--yes"]).await;
    let text = incident(Tier::Restricted, &[member("DE")], "Seen since.");
    let path = setup.file("since.json", &text);
    let new = joined.ok(Role::Operator, &["incident", "add", "-f", &path]).await;
    let new: RecordId = new["id"].as_str().unwrap().parse().unwrap();
    approved(&joined, &["incident", "share", &new.to_string(), "--with", "DE"]).await;
    // What was withdrawn after the copy was made stays withdrawn, until somebody decides on it again. What was shared
    // after it stays, too.
    until_held(&setup, &names(&[&[kept[2], new], &draft, &gone])).await;
    let is_lost_share = |listed: &Value| listed["withheld"].to_string().contains("lost_share");
    joined.until(&["recall", "lost"], is_lost_share).await;
    approved(&joined, &["recall", "take-back", &draft[0].to_string(), "--from", "DE"]).await;
    until_held(&setup, &names(&[&[kept[2], new], &gone])).await;
    let withheld = |listed: &Value| {
        let shares = listed["withheld"].as_array().unwrap();
        shares.iter().map(|share| (share["record"].as_str().unwrap().to_owned(), share["parties"].clone())).collect()
    };
    let listed = joined.until(&["recall", "lost"], |listed| lost(listed) == names(&[&gone])).await;
    let of_de: Vec<(String, Value)> = withheld(&listed);
    assert_eq!(of_de, [(kept[0].to_string(), serde_json::json!(["DE"]))]);
    let status = joined.ok(Role::Admin, &["node", "status"]).await;
    assert!(status["warnings"].to_string().contains("SHARES_WITHHELD"), "{status}");
    approved(&joined, &["incident", "share", &kept[0].to_string(), "--with", "DE"]).await;
    let allowed = [kept[0], kept[2], new];
    until_held(&setup, &names(&[&allowed, &gone])).await;
    assert!(withheld(&joined.ok(Role::Operator, &["recall", "lost"]).await).is_empty());

    // Both sides report what differs from the policy.
    let listed = joined.until(&["recall", "lost"], |listed| lost(listed) == names(&[&gone])).await;
    assert!(listed["records"].as_array().unwrap().iter().all(|lost| lost["parties"] == serde_json::json!(["DE"])));
    until_warned(&setup, "DE", "PARTNER_LOST_RECORDS", true).await;
    let status = joined.ok(Role::Admin, &["node", "status"]).await;
    assert!(status["warnings"].to_string().contains("RECORDS_LOST"), "{status}");

    // One by one, then all at once.
    approved(&joined, &["recall", "start", &gone[0].to_string(), "--reason", "A source is at risk.", "--yes"]).await;
    until_held(&setup, &names(&[&allowed, &gone[1..]])).await;
    approved(&joined, &["recall", "start", "--lost", "--reason", "The database was lost.", "--yes"]).await;
    until_held(&setup, &names(&[&allowed])).await;
    let answered = |s: &Value| s["parties"][0]["standing"] == "destroyed";
    joined.until(&["recall", "status", &gone[2].to_string()], answered).await;
    until_warned(&setup, "DE", "PARTNER_LOST_RECORDS", false).await;
    let again = joined.run(Role::Operator, &["recall", "start", "--lost", "--reason", "x", "--yes"]).await;
    assert!(again.exit == Exit::Conflict && again.err.contains("NOTHING_TO_RECALL"), "{}", again.err);
}

/// Two histories of one exchange give the same numbers to different records.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn whichever_sides_store_is_put_back_a_partner_holds_what_is_allowed() {
    let (mut setup, staff) = start().await;
    let first = shared(&staff, 3).await;
    until_held(&setup, &names(&[&first])).await;
    let older = [copied(&mut setup, FR, "fr-older").await, copied(&mut setup, DE, "de-older").await];
    let gone = shared(&staff, 3).await;
    until_held(&setup, &names(&[&first, &gone])).await;
    let newer = copied(&mut setup, DE, "de-newer").await;

    // First one store is restored. Then both are restored to the same moment, and work continues from there.
    put_back(&mut setup, &[(DE, &older[1])]).await;
    until_held(&setup, &names(&[&first, &gone])).await;
    put_back(&mut setup, &[(FR, &older[0]), (DE, &older[1])]).await;
    let second = shared(&staff, 4).await;
    until_held(&setup, &names(&[&first, &second])).await;

    // DE gets its store from the other history, whose numbers now belong to other records.
    put_back(&mut setup, &[(DE, &newer)]).await;
    until_held(&setup, &names(&[&first, &second, &gone])).await;
    let operator = setup.context("FR", Role::Operator);
    let all = |listed: &Value| lost(listed) == names(&[&gone]);
    setup.runner.until("what is lost", &operator, &["recall", "lost"], all).await;
    setup.approved("FR", Role::Operator, &["recall", "start", "--lost", "--reason", "Lost.", "--yes"]).await;
    until_held(&setup, &names(&[&first, &second])).await;

    // FR's store is restored again, and DE's is gone. Nobody has the records of FR's lost numbers any more.
    put_back(&mut setup, &[(FR, &older[0])]).await;
    staff.withdraw(first[0]).await.unwrap();
    until_held(&setup, &names(&[&first[1..], &second])).await;
    // DE gets again only what it has proved to hold. FR cannot know whether the rest was taken back after the copy was
    // made.
    until_warned(&setup, "FR", "HOLDINGS_UNKNOWN", false).await;
    put_back(&mut setup, &[(DE, &PathBuf::from("/nonexistent"))]).await;
    let last = shared(&staff, 1).await;
    until_held(&setup, &names(&[&first[1..], &last])).await;
}

fn shows_text(shown: &Value) -> bool {
    shown["views"].as_array().into_iter().flatten().any(|view| view["view"] == "read")
}

/// Whether DE's people can read an incident, rather than only see that it exists.
async fn reads(setup: &Setup, id: RecordId) -> bool {
    shows_text(&setup.ok("DE", Role::Operator, &["incident", "show", &id.to_string()]).await)
}

async fn until_read(setup: &Setup, id: RecordId, is_read: bool) {
    let operator = setup.context("DE", Role::Operator);
    let as_wanted = |shown: &Value| shows_text(shown) == is_read;
    setup.runner.until("what DE reads", &operator, &["incident", "show", &id.to_string()], as_wanted).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_does_not_undo_a_narrowed_policy() {
    let (mut setup, staff) = start().await;
    let first = shared(&staff, 1).await;
    until_read(&setup, first[0], true).await;
    let older = copied(&mut setup, FR, "older").await;
    staff.apply_policy(member("DE"), DISCOVERS).await.unwrap();
    until_read(&setup, first[0], false).await;

    put_back(&mut setup, &[(FR, &older)]).await;
    let operator = setup.context("FR", Role::Operator);
    let withheld = |listed: &Value| listed["withheld"][0]["record"] == first[0].to_string().as_str();
    setup.runner.until("what is withheld", &operator, &["recall", "lost"], withheld).await;
    // When a later record has arrived, all earlier changes have been sent.
    let later = shared(&staff, 1).await;
    until_read(&setup, later[0], true).await;
    assert!(!reads(&setup, first[0]).await, "the copy's policy counts again");
    staff.share(&first, member("DE")).await.unwrap();
    until_read(&setup, first[0], true).await;
}
