//! Raises the rules while some nodes and people have a released version.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use comity_cli::Exit;
use comity_core::Role::Operator;
use comity_core::Timestamp;
use comity_demo::federation::NodeProgram;
use comity_testkit::wait_until;
use comity_tests::commands::attest_support;
use comity_tests::federation::plan;
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _};

use crate::console::visitor::Visitor;
use crate::released::both_versions::{Programs, STOP, decide, restart, todays};
use crate::released::{Release, live_releases};
use crate::support::{PATIENCE, Setup};

const RAISE: [&str; 5] = ["member", "raise-version", "2", "--statement", "All can follow it."];
/// The members whose nodes run. DE's does not.
const LEFT: [&str; 3] = ["FR", "CA", "AU"];
/// What a program of the released version says.
const NEEDED: &str = "the members raised the rules version to 2";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn the_rules_are_raised_once_all_nodes_are_ready_and_open_ballots_continue() {
    for release in live_releases(|release| release.rules_version() == 1) {
        let old = Programs::unpack(&release);
        let mut setup = old.federation(1).await;
        let genesis = setup.federation.folder.join("genesis.json").display().to_string();
        decide(&setup, "CA", "Listed under version 1").await;
        let before = setup.export("CA", "before.json", &[]).await;

        // The person who asks is told what it means, and which members are not ready.
        until_all_have_attested(&setup).await;
        let words = [
            "`comity list verify` says NOT PROVEN",
            "DE, FR. An upgraded node reports it within five minutes",
            "RULES_VERSION",
        ];
        setup.refused(Exit::Conflict, "CA", Operator, &RAISE, &words).await;

        // FR installs this version. DE cannot be reached. After its suspension it does not prevent the change.
        let (fr, de) = (setup.host_of("FR"), setup.host_of("DE"));
        setup.federation.set_program(fr, todays());
        restart(&mut setup, "FR").await;
        attest_support(&setup.federation, &setup.federation.hosts[fr], 2, in_minutes(3)).await.unwrap();
        setup.federation.stop(de, STOP).await;
        carried(&setup, &["member", "suspend", "DE", "--statement", "Its node is away."], &LEFT).await;
        let proposal = setup.draft_of("CA", "Tabled under version 1", "The case for publication.").await;
        let open = setup.table("CA", &proposal).await;
        carried(&setup, &RAISE, &LEFT).await;

        // Open ballots are decided by the rules of their tabling, and new ones by the new rules.
        assert_eq!(setup.ok("CA", Operator, &["ballot", "show", &open]).await["rules_version"], 1);
        for voter in LEFT {
            setup.vote(voter, &open).await;
        }
        setup.ballot("CA", &open, |ballot| ballot["state"] == "adopted").await;
        let proposal = setup.draft_of("AU", "Tabled under version 2", "The case for publication.").await;
        let next = setup.table("AU", &proposal).await;
        assert_eq!(setup.ok("AU", Operator, &["ballot", "show", &next]).await["rules_version"], 2);
        for voter in LEFT {
            setup.vote(voter, &next).await;
        }

        // Today's program verifies both lists. The old one verifies what it knows, and says what to do about the rest.
        for member in LEFT {
            setup.verified(member).await;
        }
        let after = setup.export("CA", "after.json", &[]).await;
        let (taken, said) = verified_by(&old.comity, &before, &genesis);
        assert!(taken, "{said}");
        let (taken, said) = verified_by(&old.comity, &after, &genesis);
        assert!(!taken && said.contains(NEEDED) && said.contains("install a newer one"), "{said}");
        setup.ok("CA", Operator, &["list", "verify", &before, "--genesis", &genesis]).await;
        let published = setup.file_at("published").display().to_string();
        setup.ok("CA", Operator, &["list", "publish", &published]).await;
        setup.ok("CA", Operator, &["list", "verify", &published, "--genesis", &genesis]).await;

        back_with_an_old_node(&mut setup).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn released_nodes_that_know_the_new_rules_go_on_after_they_are_raised() {
    for release in live_releases(|release| release.rules_version() >= 2) {
        let old = Programs::unpack(&release);
        let setup = old.federation(1).await;
        until_all_have_attested(&setup).await;
        carried(&setup, &RAISE, &LEFT).await;
        decide(&setup, "DE", "Listed under version 2").await;
        assert_eq!(setup.agreed("DE").await["rules_version"], 2);
        let export = setup.export("CA", "after.json", &["--commands"]).await;
        let (taken, said) = verified_by(&old.comity, &export, &setup.file_at("genesis.json").display().to_string());
        assert!(taken, "{said}");

        if release.rules_version() > 2 {
            continue;
        }
        // They prevent the next raise.
        let next = (release.rules_version() + 1).to_string();
        let raise = ["member", "raise-version", &next, "--statement", "Two nodes cannot follow it."];
        setup.refused(Exit::Conflict, "CA", Operator, &raise, &["2 members: DE, FR.", "RULES_VERSION"]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs xz, outside test data"]
async fn a_federation_under_version_three_upgrades_names_its_old_recipient_and_annuls_a_former_entry() {
    let (old, mut plan) = (Programs::unpack(&Release::named("22a40dc0")), plan(&LEFT, "unanimity").unwrap());
    (plan.rules_version, plan.recipients) = (3, ["OPCW".parse().unwrap()].into());
    let mut setup = Setup::run_by(&plan, NodeProgram { program: old.node.clone(), arguments: Vec::new() });
    setup.federation.start(PATIENCE).await.unwrap();
    let entry = setup.listed("FR", &LEFT, "ORLANTE, Mira").await;
    carried(&setup, &["list", "delist", &entry, "--ground", "other", "--statement", "ORLANTE left."], &LEFT).await;
    let raise = ["member", "raise-version", "4", "--statement", "All can follow it.", "--leave-behind", "OPCW"];
    for member in ["CA", "FR", "AU"] {
        setup.refused(Exit::Conflict, "CA", Operator, &raise, &["cannot follow it yet"]).await;
        let host = setup.host_of(member);
        setup.federation.set_program(host, todays());
        restart(&mut setup, member).await;
        attest_support(&setup.federation, &setup.federation.hosts[host], 4, in_minutes(3)).await.unwrap();
    }
    setup.agreed("CA").await;
    let annul = ["list", "delist", &entry, "--ground", "court_annulment", "--statement", "A court has decided."];
    setup.refused(Exit::Conflict, "CA", Operator, &annul, &["raised the rules to version 4"]).await;
    setup.refused(Exit::Conflict, "CA", Operator, &raise[..5], &["--leave-behind OPCW"]).await;
    let ballot = setup.moved("CA", &raise).await;
    let cautions = setup.ballot("FR", &ballot, |_| true).await["cautions"].to_string();
    assert!(cautions.contains("OPCW") && cautions.contains("0.5.0"), "{cautions}");
    for member in LEFT {
        setup.vote(member, &ballot).await;
    }
    setup.ballot("CA", &ballot, |ballot| ballot["state"] == "adopted").await;
    carried(&setup, &annul, &LEFT).await;
    let shown = setup.ok("CA", Operator, &["list", "show", &entry]).await;
    assert_eq!([&shown["first_ground"], &shown["ground"]], ["other", "court_annulment"]);
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("ca-operator-desk-1");
    let page = visitor.get(&format!("/cases/{entry}")).text;
    let (_, since_delisting) = page.split_once("Removed from the agreed list").unwrap();
    assert!(!since_delisting.split_once("Listing annulled").unwrap().0.contains("court"), "{page}");
    setup.verified("FR").await;
    assert!(!fs::read_to_string(setup.export("FR", "after.json", &["--commands"]).await).unwrap().contains("ORLANTE"));
}

async fn until_all_have_attested(setup: &Setup) {
    let all_attested = |answer: &Value| {
        let members = answer["members"].as_array().unwrap();
        members.iter().all(|member| member["supports_rules"] != 0)
    };
    let operator = setup.context("CA", Operator);
    setup.runner.until("everybody's attestation", &operator, &["member", "list"], all_attested).await;
}

/// DE returns with its old node, which says what it needs and does not start again. Today's node then uses the same folder.
async fn back_with_an_old_node(setup: &mut Setup) {
    carried(setup, &["member", "readmit", "DE", "--statement", "Its node is back."], &LEFT).await;
    let host = setup.host_of("DE");
    setup.federation.spawn(host).unwrap();
    let log = setup.federation.hosts[host].log();
    wait_until("the old node's message", async || {
        let said = fs::read_to_string(&log).unwrap();
        if said.contains(NEEDED) { Ok(()) } else { Err(said) }
    })
    .await;
    setup.federation.stop(host, STOP).await;
    let data = setup.federation.hosts[host].folder.join("data");
    let refuse_to_start = async |setup: &mut Setup| {
        setup.federation.spawn(host).unwrap();
        let ended = setup.federation.wait_serving(host, PATIENCE).await.unwrap_err().to_string();
        assert!(ended.contains(NEEDED), "{ended}");
    };
    let before = rows(&data).await;
    for _ in 0..2 {
        refuse_to_start(setup).await;
        let after = rows(&data).await;
        let changed: Vec<_> = before.keys().filter(|table| after.get(*table) != before.get(*table)).collect();
        assert!(changed.is_empty() && after.len() == before.len(), "{changed:?}");
    }
    setup.federation.set_program(host, todays());
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    let status = setup.agreed("DE").await;
    assert_eq!(status["rules_version"], 2, "{status}");
}

/// All rows about the list in the files of a stopped node, by file and table. Not the store of its own records, which notes each process
/// that opens it. The bytes of the files cannot be compared: SQLite moves data between its files, and the old node empties a table at each
/// start.
async fn rows(data: &Path) -> BTreeMap<(&'static str, String), Vec<String>> {
    let (copy, mut rows) = (tempfile::tempdir().unwrap(), BTreeMap::new());
    for file in ["consensus.db", "checkpoints.db"] {
        for part in [file.to_owned(), format!("{file}-wal")] {
            if data.join(&part).exists() {
                fs::copy(data.join(&part), copy.path().join(&part)).unwrap();
            }
        }
        let mut database = SqliteConnectOptions::new().filename(copy.path().join(file)).connect().await.unwrap();
        let tables = sqlx::query_scalar::<_, String>("SELECT name FROM sqlite_schema WHERE type = 'table'");
        for table in tables.fetch_all(&mut database).await.unwrap() {
            let columns = sqlx::query_scalar::<_, String>("SELECT name FROM pragma_table_info($1)").bind(&table);
            let columns = columns.fetch_all(&mut database).await.unwrap();
            let all = columns.iter().map(|column| format!("quote({column})")).collect::<Vec<_>>().join(" || ' ' || ");
            let all = sqlx::query_scalar(AssertSqlSafe(format!("SELECT {all} FROM {table} ORDER BY 1")));
            rows.insert((file, table), all.fetch_all(&mut database).await.unwrap());
        }
        database.close().await.unwrap();
    }
    rows
}

fn in_minutes(minutes: i64) -> Timestamp {
    let now = comity_system::now().as_seconds();
    Timestamp::from_micros((now + minutes * 60) * 1_000_000).unwrap()
}

/// A motion of CA is adopted by the votes of these members.
async fn carried(setup: &Setup, arguments: &[&str], voters: &[&str]) {
    let open = |listed: &Value| -> Vec<String> {
        listed["ballots"].as_array().unwrap().iter().map(|b| b["id"].as_str().unwrap().to_owned()).collect()
    };
    let before = open(&setup.ok("CA", Operator, &["ballot", "list", "--open"]).await);
    setup.approved("CA", Operator, arguments).await;
    let now = open(&setup.ok("CA", Operator, &["ballot", "list", "--open"]).await);
    let ballot = now.iter().find(|id| !before.contains(id)).unwrap();
    for voter in voters {
        setup.vote(voter, ballot).await;
    }
    for member in LEFT {
        setup.ballot(member, ballot, |ballot| ballot["state"] == "adopted").await;
    }
}

/// Whether an old program accepts an export, and its output.
fn verified_by(comity: &Path, export: &str, genesis: &str) -> (bool, String) {
    let mut command = Command::new(comity);
    command.args(["list", "verify", export, "--genesis", genesis]).stdin(Stdio::null());
    let output = command.output().unwrap();
    let said = [output.stdout, output.stderr].concat();
    (output.status.success(), String::from_utf8_lossy(&said).into_owned())
}
