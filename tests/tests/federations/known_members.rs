//! A healthy node is restarted after the others changed keys, authorities and addresses. It uses the newest roster in
//! any of its files. If none is new enough, it says what to get from whom.

use std::fs;
use std::process::Command;
use std::time::Duration;

use crate::support::renewal::renew;
use crate::support::{PATIENCE, Setup, flat, program};
use comity_cli::NODE_PROCESS;
use comity_core::Role::{Admin, Auditor};
use comity_testkit::wait_until;
use serde_json::Value;

const STOP: Duration = Duration::from_secs(20);

/// Waits until the status of a member's node is as wanted, while the node serves nothing else.
async fn until_status(setup: &Setup, member: &str, wanted: impl Fn(&Value) -> bool) -> Value {
    let admin = setup.context(member, Admin);
    setup.runner.until("the node's status as wanted", &admin, &["node", "status"], wanted).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_healthy_node_restarts_after_all_others_have_other_authorities_keys_and_addresses() {
    let mut setup = Setup::laid_out_with(
        &["FR", "DE", "CA"],
        "quorum(2/3)",
        "[access_log]\ncheckpoint_interval_s = 1\n[exchange]\nbackoff_max_ms = 500\n",
    );
    setup.federation.start(PATIENCE).await.unwrap();
    renew(&mut setup, "DE").await;
    renew(&mut setup, "CA").await;
    let fr = setup.host_of("FR");
    setup.federation.stop(fr, STOP).await;
    setup.federation.spawn(fr).unwrap();
    setup.federation.wait_serving(fr, PATIENCE).await.unwrap();
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    setup.runner.until("both cosignatures", &setup.context("FR", Auditor), &["audit", "verify"], |_| true).await;

    // FR changes them as well, and then loses its list. With the roster file it still reaches the others and accepts
    // its own people.
    renew(&mut setup, "FR").await;
    let size = setup.log_size("FR").await;
    setup.witnessed("FR", size).await;
    let data = setup.federation.hosts[fr].folder.join("data");
    let forget = |names: &[&str]| names.iter().for_each(|name| drop(fs::remove_file(data.join(name))));
    let list = ["consensus.db", "consensus.db-wal", "consensus.db-shm", "checkpoints.db"];
    setup.federation.stop(fr, STOP).await;
    forget(&list);
    setup.federation.spawn(fr).unwrap();
    until_status(&setup, "FR", |status| status["standing"] == "put-back").await;

    // Without that file it uses the genesis, which has another key for it. The message says what to get.
    setup.federation.stop(fr, STOP).await;
    forget(&list);
    forget(&["roster.json", "roster-row.json"]);
    let config = setup.federation.hosts[fr].config();
    let checked =
        Command::new(program()).args([NODE_PROCESS, "config", "check", "--config"]).arg(&config).output().unwrap();
    let said = flat(&String::from_utf8(checked.stderr).unwrap());
    assert!(said.contains("bootstrap = \"list.json\"") && said.contains("comity list export --commands"), "{said}");

    // Follow that advice.
    let exported = setup.export("DE", "exported.json", &["--commands"]).await;
    fs::copy(exported, setup.federation.hosts[fr].folder.join("list.json")).unwrap();
    let text = fs::read_to_string(&config).unwrap();
    fs::write(&config, format!("bootstrap = \"list.json\"\n{text}")).unwrap();
    setup.federation.spawn(fr).unwrap();
    until_status(&setup, "FR", |status| status["standing"] == "put-back").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_node_with_an_old_roster_says_what_to_get_from_whom() {
    let mut setup =
        Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", "[access_log]\ncheckpoint_interval_s = 1\n");
    setup.federation.start(PATIENCE).await.unwrap();
    let fr = setup.host_of("FR");
    let data = setup.federation.hosts[fr].folder.join("data");
    setup.approved("FR", Admin, &["member", "contact", "--email", "sanctions@fr.example"]).await;
    let kept = || fs::read_to_string(data.join("roster.json")).unwrap_or_default();
    until_status(&setup, "FR", |_| kept().contains("sanctions@fr.example")).await;
    let older = kept();
    renew(&mut setup, "DE").await;
    renew(&mut setup, "CA").await;
    setup.federation.stop(fr, STOP).await;

    // A roster from a backup is as useless as the genesis.
    fs::remove_dir_all(&data).unwrap();
    fs::create_dir(&data).unwrap();
    fs::write(data.join("roster.json"), older).unwrap();
    setup.federation.spawn(fr).unwrap();
    until_status(&setup, "FR", |status| status["warnings"].to_string().contains("ROSTER_MAY_BE_OLD")).await;
    setup.federation.stop(fr, STOP).await;

    fs::remove_dir_all(&data).unwrap();
    setup.federation.spawn(fr).unwrap();
    let told = until_status(&setup, "FR", |status| status["warnings"].to_string().contains("ROSTER_OF_GENESIS")).await;
    assert!(told["warnings"].to_string().contains("an export of the list"), "{told}");
    let config = setup.federation.hosts[fr].config();
    wait_until("the advice in the local status", async || {
        let asked = Command::new(program()).args([NODE_PROCESS, "status", "--config"]).arg(&config).output().unwrap();
        let said = String::from_utf8(asked.stdout).unwrap();
        if said.contains("bootstrap = \"list.json\"") { Ok(()) } else { Err(said) }
    })
    .await;
}

/// The roster file is needed only if the log is gone.
#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_or_foreign_roster_file_is_ignored_and_rewritten() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let (fr, name) = (setup.host_of("FR"), setup.federation.genesis.federation().to_string());
    let file = setup.federation.hosts[fr].folder.join("data").join("roster.json");
    setup.federation.stop(fr, STOP).await;
    let whole = fs::read_to_string(&file).unwrap();
    assert!(whole.contains(&name), "{whole}");
    for (written, says) in [
        (whole[..whole.len() / 2].to_owned(), "not a member list that this software wrote"),
        (String::new(), "not a member list that this software wrote"),
        (whole.replace(&name, &"0".repeat(name.len())), "it is of coalition 0000"),
    ] {
        fs::write(&file, written).unwrap();
        setup.federation.spawn(fr).unwrap();
        setup.federation.wait_serving(fr, PATIENCE).await.unwrap();
        let log = fs::read_to_string(setup.federation.hosts[fr].log()).unwrap();
        assert!(log.contains(says), "`{says}` in {log}");
        wait_until("a new roster file", async || fs::read_to_string(&file).unwrap().contains(&name)).await;
        setup.federation.stop(fr, STOP).await;
    }
}
