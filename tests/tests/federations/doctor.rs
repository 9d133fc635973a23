//! `comity-node doctor` names each fault that is planted here, and `comity-node firewall` follows the roster.

use std::fs::{self, Permissions};
use std::io::Write as _;
use std::net::TcpListener;
use std::os::unix::fs::{FileExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;

use comity_cli::NODE_PROCESS;
use comity_core::{Role, Timestamp};
use comity_identity::Authority;
use comity_testkit::{Need, need, wait_until};
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};

use crate::support::clock::Clock;
use crate::support::{PATIENCE, Setup, program};

const DAY: Duration = Duration::from_secs(86_400);

struct Doctor(PathBuf);

impl Doctor {
    fn of(setup: &Setup, member: &str) -> Self {
        Self(setup.federation.host(member).unwrap().folder.clone())
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = Command::new(program());
        command.arg(NODE_PROCESS).args(words).arg("--config").arg(self.0.join("node.toml"));
        command
    }

    /// The finding whose line `VERDICT CHECK ABOUT: MESSAGE` has this beginning and these words, or all lines.
    fn find(&self, begin: &str, words: &str) -> Result<Value, String> {
        find_in(&self.command(&["doctor", "--json"]).output().unwrap(), begin, words)
    }

    #[track_caller]
    fn finds(&self, begin: &str, words: &str) -> Value {
        self.find(begin, words).unwrap_or_else(|all| panic!("no `{begin}` with `{words}` in\n{all}"))
    }

    /// Changes a file, expects the finding, and restores the file.
    #[track_caller]
    fn finds_after(&self, name: &str, change: impl FnOnce(&Path), begin: &str, words: &str) {
        let path = self.0.join(name);
        let (bytes, mode) = (fs::read(&path).unwrap(), fs::metadata(&path).unwrap().permissions());
        change(&path);
        self.finds(begin, words);
        fs::write(&path, bytes).unwrap();
        fs::set_permissions(&path, mode).unwrap();
    }

    /// Expects the finding, and runs its fix.
    #[track_caller]
    fn fixes(&self, begin: &str, words: &str) {
        let finding = self.finds(begin, words);
        assert!(
            Command::new("sh").args(["-c", finding["fix"].as_str().unwrap()]).status().unwrap().success(),
            "{finding}"
        );
    }

    fn issue(&self, authority: &Path, from_days: i64, days: u32) {
        let begin = Timestamp::from_jiff(jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * from_days));
        Authority::load(authority)
            .unwrap()
            .issue(Role::Node, "node-1", begin, DAY * days)
            .unwrap()
            .save(&self.0, true)
            .unwrap();
    }
}

fn find_in(output: &Output, begin: &str, words: &str) -> Result<Value, String> {
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    assert_eq!(output.status.code(), Some(i32::from(report["verdict"] == "failed")), "{report}");
    let findings = report["findings"].as_array().unwrap();
    for finding in findings {
        assert_eq!(
            finding["fix"].is_string(),
            finding["verdict"] == "failed" || finding["verdict"] == "warning",
            "{finding}"
        );
    }
    let line = |finding: &Value| {
        let [verdict, check, about, message] =
            ["verdict", "check", "about", "message"].map(|key| finding[key].as_str().unwrap_or_default());
        format!("{verdict} {check} {about}: {message}")
    };
    let found = findings.iter().find(|finding| line(finding).starts_with(begin) && line(finding).contains(words));
    found.cloned().ok_or_else(|| findings.iter().map(line).collect::<Vec<_>>().join("\n"))
}

fn append(text: &str) -> impl FnOnce(&Path) {
    move |path| fs::OpenOptions::new().append(true).open(path).unwrap().write_all(text.as_bytes()).unwrap()
}

fn replace(old: &str, new: &str) -> impl FnOnce(&Path) {
    move |path| fs::write(path, fs::read_to_string(path).unwrap().replace(old, new)).unwrap()
}

fn copy_of(other: PathBuf) -> impl FnOnce(&Path) {
    move |path| fs::write(path, fs::read(other).unwrap()).unwrap()
}

fn remove(path: &Path) {
    fs::remove_file(path).unwrap();
}

#[test]
fn faults_in_the_files_of_a_node_that_never_ran_are_named() {
    let setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let (fr, de) = (Doctor::of(&setup, "FR"), Doctor::of(&setup, "DE"));
    let [own, partner] = ["FR", "DE"].map(|member| setup.federation.host(member).unwrap());
    let healthy = fr.command(&["doctor", "--json"]).output().unwrap();
    for (begin, words) in [
        ("ok permissions", ""),
        ("ok configuration", "node of FR"),
        ("ok certificate", "valid chain"),
        ("ok keys", ""),
        ("warning keys", "on this machine"),
        ("ok database", "still empty"),
        ("failed node", "not running"),
        ("warning partner DE", "connection:"),
        ("skipped clock", ""),
        ("failed quorum", "only 1 of 2"),
        ("warning backup", "no [backup]"),
    ] {
        find_in(&healthy, begin, words).unwrap_or_else(|all| panic!("no `{begin}` in\n{all}"));
    }
    assert!(!fr.0.join("data").exists());

    fr.finds_after("node.toml", append("\n[metrix]\n"), "failed configuration", "metrix");
    fr.finds_after("node.toml", remove, "failed configuration", "node.toml");
    fr.finds_after(
        "node.toml",
        append("\n[exchange]\nreceipt_timeout_ms = 500\n"),
        "failed configuration",
        "receipt_timeout_ms",
    );
    let tls = "\n[metrics]\nlisten = '127.0.0.1:0'\n[metrics.tls]\ncertificate = 'm.pem'\nkey = 'm.key'\nclient_ca = 'm-ca.pem'\n";
    fr.finds_after("node.toml", append(tls), "failed configuration", "m-ca.pem");
    fr.finds_after("genesis.json", remove, "failed configuration", "genesis");
    fr.finds_after("signing-node.key", copy_of(de.0.join("signing-node.key")), "failed keys", "keys.node");
    fr.finds_after("node-node-1.key", copy_of(de.0.join("node-node-1.key")), "failed certificate", "");
    // A name with an empty label fails without a question to any server.
    fr.finds_after("genesis.json", replace(&partner.peer, "node..invalid:7443"), "warning partner DE", "name:");
    let proxy = format!("[peer]\nproxy = 'http://{}'\nproxy_exceptions = []\n", partner.health);
    fr.finds_after("node.toml", replace("[peer]\n", &proxy), "warning partner DE", "proxy:");
    let postgres = format!("\n[store]\nurl = 'postgres://comity@{}/comity'\n", partner.health);
    fr.finds_after("node.toml", append(&postgres), "failed database", "PostgreSQL");
    let occupied = TcpListener::bind("127.0.0.1:0").unwrap();
    fr.finds_after(
        "node.toml",
        replace(&own.peer, &occupied.local_addr().unwrap().to_string()),
        "failed port",
        "peer.listen",
    );

    fs::set_permissions(fr.0.join("signing-node.key"), Permissions::from_mode(0o644)).unwrap();
    fr.fixes("failed permissions", "signing-node.key has mode 644");
    fs::create_dir(fr.0.join("data")).unwrap();
    fs::set_permissions(fr.0.join("data"), Permissions::from_mode(0o755)).unwrap();
    fr.fixes("warning permissions", "mode 755");
    fr.finds("ok permissions", "");

    let key = comity_tests::backups::public_key();
    append(&format!("\n[backup]\ndir = 'backups'\npublic_keys = ['{key}']\n"))(&own.config());
    fs::create_dir(fr.0.join("backups")).unwrap();
    fr.finds("warning backup", "");
    let backup = |time: String| fr.0.join(format!("backups/comity-FR-{time}.tar.age"));
    fs::write(backup(jiff::Timestamp::now().strftime("%Y%m%dT%H%M%SZ").to_string()), "content").unwrap();
    fr.finds("ok backup", "");
    fs::write(backup("20200101T000000Z".to_owned()), "").unwrap();
    fr.finds("warning backup", "2020");

    fr.issue(&fr.0, 0, 5);
    fr.finds("warning certificate", "expires in");
    fr.issue(&fr.0, 2, 30);
    assert_eq!(fr.finds("failed certificate", "")["fix"], "timedatectl set-ntp true");
    let stranger = setup.federation.folder.join("stranger");
    let now = comity_system::now();
    Authority::create(own.member, &"fr.comity.example".parse().unwrap(), now, 90)
        .unwrap()
        .save(&stranger, false)
        .unwrap();
    fr.issue(&stranger, 0, 30);
    fr.finds("failed certificate", "authority");
}

#[test]
#[ignore = "needs faketime"]
fn an_expired_certificate_and_an_expiring_authority_are_named() {
    let setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let fr = Doctor::of(&setup, "FR");
    fr.issue(&fr.0, 0, 30);
    for days in [40, 720] {
        let clock = Clock::at(jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * days));
        find_in(
            &fr.command(&["doctor", "--json"]).envs(clock.variables()).output().unwrap(),
            "failed certificate",
            "expired",
        )
        .unwrap();
        fr.issue(&fr.0, days - 1, 5);
        let renewed = fr.command(&["doctor", "--json"]).envs(clock.variables()).output().unwrap();
        assert_eq!(find_in(&renewed, "warning certificate", "the authority expires").is_ok(), days == 720);
    }
}

#[test]
#[ignore = "needs root, to mount"]
fn root_sees_what_the_nodes_user_cannot_use_and_a_full_disk() {
    need(Need::Root);
    let setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let fr = Doctor::of(&setup, "FR");
    fs::create_dir(fr.0.join("data")).unwrap();
    fs::set_permissions(fr.0.join("data"), Permissions::from_mode(0o700)).unwrap();
    fs::write(fr.0.join("data/erasures"), "").unwrap();
    assert!(
        Command::new("chown").args(["-R", "64123:64123"]).arg(&setup.federation.folder).status().unwrap().success()
    );
    fr.finds("ok permissions", "");
    for name in ["node-node-1.key", "data/erasures", "data"] {
        std::os::unix::fs::chown(fr.0.join(name), Some(0), Some(0)).unwrap();
        fr.fixes("failed permissions", name);
        fr.finds("ok permissions", "");
    }

    // Root is not told to give away the file that a link of the node's user leads to.
    let (key, roots) = (fr.0.join("signing-node.key"), fr.0.join("file-of-root"));
    fs::rename(&key, &roots).unwrap();
    std::os::unix::fs::chown(&roots, Some(0), Some(0)).unwrap();
    std::os::unix::fs::symlink(&roots, &key).unwrap();
    std::os::unix::fs::lchown(&key, Some(64_123), None).unwrap();
    assert!(fr.finds("failed permissions", "signing-node.key")["fix"].as_str().unwrap().starts_with("namei "));

    need(Need::Mount);
    let data = fr.0.join("data");
    assert!(
        Command::new("mount").args(["-t", "tmpfs", "-o", "size=64k", "tmpfs"]).arg(&data).status().unwrap().success()
    );
    let found = fr.find("failed disk", "it is full");
    assert!(Command::new("umount").arg("-l").arg(&data).status().unwrap().success());
    found.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs faketime"]
async fn a_wrong_clock_is_named() {
    let setup = Setup::start(&["FR", "DE", "CA"], "unanimity").await;
    let clock = Clock::at(jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1));
    let ahead = || Doctor::of(&setup, "FR").command(&["doctor", "--json"]).envs(clock.variables()).output().unwrap();
    wait_until("the wrong clock", async || find_in(&ahead(), "failed clock", "DE -3")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn faults_of_partners_and_databases_are_named() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "unanimity").await;
    let (fr, de) = (Doctor::of(&setup, "FR"), Doctor::of(&setup, "DE"));
    let healthy = wait_until("a quorum", async || {
        let output = fr.command(&["doctor", "--json"]).output().unwrap();
        let wanted = ["ok node", "ok database", "ok partner CA", "ok partner DE", "ok clock", "ok quorum"];
        wanted.into_iter().try_for_each(|begin| find_in(&output, begin, "").map(drop)).map(|()| output)
    })
    .await;
    find_in(&healthy, "ok partner DE", concat!("version ", env!("CARGO_PKG_VERSION"))).unwrap();
    fs::write(de.0.join("node-node-1.key"), "not a key").unwrap();
    wait_until("the node's own warning", async || de.find("warning node FILE_REFUSED", "")).await;

    setup.federation.stop(setup.host_of("FR"), PATIENCE).await;
    fr.finds("ok database", "the database key opens it");
    // Damage to a page is harmless while the write-ahead log has a newer one.
    for name in ["data/national.db", "data/consensus.db"] {
        let mut database = SqliteConnectOptions::new().filename(fr.0.join(name)).connect().await.unwrap();
        sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)").execute(&mut database).await.unwrap();
        database.close().await.unwrap();
    }
    let [germany, canada] = ["DE", "CA"].map(|member| setup.federation.host(member).unwrap());
    fr.finds_after("store.key", copy_of(de.0.join("store.key")), "failed database", "is not the one");
    let key = fr.0.join("store.key");
    let aside = fr.0.join("store.key.aside");
    fs::rename(&key, &aside).unwrap();
    let fix = fr.finds("failed database", "is missing")["fix"].to_string();
    assert!(fix.contains("--store-only") && fix.contains("the database stays"), "{fix}");
    fs::rename(&aside, &key).unwrap();
    fr.finds_after("data/national.db", remove, "failed database", "missing or empty");
    let open = |path: &Path| fs::OpenOptions::new().write(true).open(path).unwrap();
    fr.finds_after("data/national.db", |path| open(path).set_len(8_192).unwrap(), "failed database", "national.db");
    let overwrite = |path: &Path| open(path).write_all_at(&[0xAB; 3 * 4_096], 4_096).unwrap();
    fr.finds_after("data/consensus.db", overwrite, "failed database", "damaged");
    for log in ["data/checkpoints.db-wal", "data/checkpoints.db-shm"] {
        fs::remove_file(fr.0.join(log)).ok();
    }
    fs::write(fr.0.join("data/checkpoints.db"), [1; 8_192]).unwrap();
    fr.fixes("failed database", "checkpoints.db");
    fr.finds("ok database", "");
    // Each of these makes it another genesis, for which the stored roster does not count.
    fr.finds_after("genesis.json", append(" "), "failed database", "coalition");
    fr.finds_after("genesis.json", append(" "), "warning partner CA", "another founding file");
    fr.finds_after(
        "genesis.json",
        replace(&germany.peer, &canada.operator),
        "warning partner DE",
        "TLS: the certificate",
    );
    fr.finds_after("genesis.json", replace(&canada.peer, &canada.operator), "warning partner CA", "TLS:");

    let keys = setup.federation.folder.display().to_string();
    let revoke = ["pki", "revoke", "--member", "CA", "--keys", &keys, "--name", "node-1", "--yes"];
    setup.ok("CA", Role::Admin, &revoke).await;
    wait_until("the revocation", async || Doctor::of(&setup, "CA").find("failed certificate", "revoked")).await;
}

#[test]
fn the_firewall_rules_follow_the_roster() {
    let setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let (fr, partner) = (Doctor::of(&setup, "FR"), setup.federation.host("DE").unwrap());
    let run = |words: &[&str]| fr.command(words).output().unwrap();
    assert!(String::from_utf8(run(&["firewall"]).stdout).unwrap().contains(&format!("to {}", partner.peer)));
    assert!(
        String::from_utf8(run(&["firewall", "--from", "JP=192.0.2.1"]).stderr).unwrap().contains("no such partner")
    );
    replace(&partner.peer, "node..invalid:7443")(&fr.0.join("genesis.json"));
    let refused = run(&["firewall", "--nftables"]);
    assert!(
        refused.stdout.is_empty() && String::from_utf8(refused.stderr).unwrap().contains("no address is known for DE")
    );
    let rules = String::from_utf8(run(&["firewall", "--nftables", "--from", "DE=192.0.2.0/24"]).stdout).unwrap();
    assert!(rules.contains("ip saddr 192.0.2.0/24 accept"), "{rules}");
}
