//! All that a federation does, on every continent, while connections break.

use std::process::Stdio;
use std::time::Instant;

use comity_core::Role::{Admin, Operator, Policy};
use comity_tests::seed::Seed;
use futures::future::join_all;
use serde_json::Value;

use crate::far::Far;
use crate::support::{Joined, Setup, distance_percent};

const MEMBERS: [&str; 7] = ["CA", "FR", "KE", "JP", "AU", "BR", "NZ"];
/// As many voters as the rule requires, each on another continent.
const VOTERS: [&str; 4] = ["CA", "KE", "JP", "BR"];
/// Ask for cosignatures of the access log each second, so that a test need not wait for a minute.
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource) when { resource.tier <= 4 };"#;

/// Prints how long each step took.
struct Clock(Instant);

impl Clock {
    fn say(&mut self, what: &str) {
        eprintln!("{:>6.1} s  {what}", self.0.elapsed().as_secs_f64());
        self.0 = Instant::now();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn seven_members_do_everything_over_long_connections_that_break() {
    let seed = Seed::take();
    let mut clock = Clock(Instant::now());
    let Far { setup, mut net } = {
        let far = Far::start(&MEMBERS, "quorum(4/7)", SETTINGS).await;
        far.break_connections(&seed);
        far
    };
    clock.say("founded: all nodes serve");

    let watch = ["list", "watch", "--agreed", "--limit", "2", "--reconnect-timeout-s", "60", "-o", "json"];
    let mut watch = setup.process("AU", Operator, &watch);
    let watch = watch.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let entry = listed(&setup, "FR", "DOE, Ada").await;
    clock.say("decided: an entry is listed");
    join_all(MEMBERS.map(|member| agreed(&setup, member, &entry))).await;
    clock.say("cosigned: every member reads it as agreed");

    let policy = setup.file("KE.cedar", READS);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "KE", &policy]).await;
    let proposal = setup.draft("FR", &["KE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "KE"]).await;
    let show = ["proposal", "show", &proposal];
    let received = setup.runner.until("the proposal", &setup.context("KE", Operator), &show, |_| true).await;
    assert_eq!(received["title"], "The quiet title");
    clock.say("exchanged: a partner reads a record");

    // Germany joins, with its own long distances to the others.
    setup.agreed("FR").await;
    let invite = setup.file_at("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &invite]).await;
    let place = net.add("DE".parse().unwrap(), &setup.file_at("de").join("node.toml")).await.unwrap();
    net.simulate_city_distances(distance_percent());
    let mut de = Joined::start_behind(&setup, "DE", &invite, "de", &place);
    let row = de.row().await;
    let ballot = setup.moved("FR", &["member", "admit", &row, "--statement", "Germany has asked to take part."]).await;
    decided(&setup, "FR", &ballot).await;
    de.until(&["list", "show", &entry], |e| e["agreed"] == true).await;
    clock.say("joined: a new member reads the list");
    let proposal = setup.draft_of("JP", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("JP", &proposal).await;
    de.vote(&ballot).await;
    decided(&setup, "JP", &ballot).await;
    clock.say("decided: with the new member's vote");

    let told = tokio::task::spawn_blocking(|| watch.wait_with_output()).await.unwrap().unwrap();
    assert!(told.status.success(), "{}", String::from_utf8_lossy(&told.stderr));
    let out = String::from_utf8(told.stdout).unwrap();
    let leaves: Vec<Value> = out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(leaves.iter().map(|leaf| leaf["leaf"].as_u64().unwrap()).collect::<Vec<_>>(), [0, 1]);
    clock.say("watched: each publication was told once");
    join_all(MEMBERS.map(|member| confirmed(&setup, member))).await;
    clock.say("confirmed: the others have cosigned every member's access log");
}

/// A member tables a subject, and enough vote at the same time; returns the entry.
async fn listed(setup: &Setup, proposer: &str, name: &str) -> String {
    let proposal = setup.draft_of(proposer, name, "The case for publication.").await;
    let ballot = setup.table(proposer, &proposal).await;
    decided(setup, proposer, &ballot).await["entry"].as_str().unwrap().to_owned()
}

async fn decided(setup: &Setup, member: &str, ballot: &str) -> Value {
    join_all(VOTERS.map(|voter| setup.vote(voter, ballot))).await;
    setup.ballot(member, ballot, |b| b["state"] == "adopted").await
}

async fn agreed(setup: &Setup, member: &str, entry: &str) {
    let operator = setup.context(member, Operator);
    setup.runner.until("an agreed entry", &operator, &["list", "show", entry], |e| e["agreed"] == true).await;
}

async fn confirmed(setup: &Setup, member: &str) {
    let leaves = setup.log_size(member).await;
    setup.witnessed(member, leaves).await;
}
