//! Federations with a long past, which 0.2.0 left: they are upgraded, and new members join them.

use std::fs;
use std::time::Duration;

use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{Admin, Operator};
use comity_core::list::SEGMENT_COMMANDS;
use comity_demo::federation::{NodeProgram, Plan};
use comity_testkit::{wait_until, wait_up_to};
use comity_tests::commands::{Authors, commit};
use comity_tests::federation::plan;
use comity_tests::history::{History, copy_list};
use comity_tests::seed::SeededRandom;
use serde_json::Value;

use crate::support::{Joined, PATIENCE, Setup, program};

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const ENTRIES: u64 = 3;
/// How often a node of 0.2.0 attests.
const INTERVAL: Duration = Duration::from_secs(300);
const GIB: u64 = 1 << 30;

/// A running federation under rules 2 with at most so many commands, nearly all of them attestations.
async fn aged(commands: u64, patience: Duration) -> Setup {
    let plan = Plan { rules_version: 2, ..plan(&MEMBERS, "unanimity").unwrap() };
    let mut setup = Setup::run_by(&plan, NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] });
    let (members, ballots) =
        (MEMBERS.len() as u64, History { rounds: 0, interval: INTERVAL, entries: ENTRIES, unpurged: 100 });
    let history = History { rounds: (commands - ballots.commands(members)) / members, ..ballots };
    history.write(&mut setup.federation).await.unwrap();
    copy_list(&setup.federation).await.unwrap();
    setup.federation.start(patience).await.unwrap();
    setup
}

/// FR tables a motion, and all vote for it. Only listings may be open besides.
async fn decide(setup: &Setup, motion: &[&str]) {
    let approval = setup.approved("FR", Operator, motion).await;
    assert_eq!(approval["state"], "done", "{approval}");
    let open = setup.ok("FR", Operator, &["ballot", "list", "--open"]).await;
    let ballot = open["ballots"].as_array().unwrap().iter().find(|ballot| ballot["kind"] != "list").unwrap();
    let ballot = ballot["id"].as_str().unwrap();
    for voter in MEMBERS {
        setup.vote(voter, ballot).await;
    }
    setup.ballot("FR", ballot, |ballot| ballot["state"] == "adopted").await;
}

async fn admit(setup: &Setup, joined: &mut Joined) {
    decide(setup, &["member", "admit", &joined.row().await, "--statement", "It has asked to take part."]).await;
}

/// Writes an invitation, and returns its path and the answer.
async fn invite(setup: &Setup) -> (String, Value) {
    let file = setup.file_at("invite.json").display().to_string();
    let answer = setup.ok("FR", Admin, &["member", "invite", "-O", &file, "--force"]).await;
    (file, answer)
}

fn has_all_entries(status: &Value) -> bool {
    status["entries"] == ENTRIES && status["commands"] == status["agreed_commands"]
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn after_the_raise_a_newcomer_starts_from_a_cosigned_state_and_gets_all_commands() {
    /// Room in the second segment for the attestations and the ballot of the raise.
    const ROOM: u64 = 40;
    let state_at = 2 * SEGMENT_COMMANDS;
    let setup = aged(state_at - ROOM, PATIENCE).await;
    let is_ready = |member: &Value| member["supports_rules"].as_u64() >= Some(3);
    let all_ready = |answer: &Value| answer["members"].as_array().unwrap().iter().all(is_ready);
    setup.runner.until("support for rules 3", &setup.context("FR", Operator), &["member", "list"], all_ready).await;
    decide(&setup, &["member", "raise-version", "3", "--statement", "All nodes can follow it."]).await;

    // The first state under the new rules is that at the end of the segment.
    let commands = setup.agreed("FR").await["commands"].as_u64().unwrap();
    assert!(commands < state_at, "{commands}");
    let (authors, mut random) = (Authors::of(&setup.federation).unwrap(), SeededRandom::fresh().unwrap());
    for _ in commands..state_at {
        commit(&setup.federation, &authors.table(0, &mut random).unwrap()).await.unwrap();
    }
    setup.agreed("FR").await;
    let invitation = wait_until("an invitation without the old commands", async || {
        let (file, answer) = invite(&setup).await;
        if answer["state_commands"] == state_at { Ok(file) } else { Err(answer) }
    })
    .await;
    // One command has about 500 bytes.
    assert!(fs::metadata(&invitation).unwrap().len() < state_at * 100);

    let mut jp = Joined::start(&setup, "JP", &invitation, "jp");
    admit(&setup, &mut jp).await;
    let status = jp.until(&["list", "status"], has_all_entries).await;
    assert_eq!(status["rules_version"], 3, "{status}");

    // Once it has fetched the old segments, an auditor can replay everything from its export.
    let (export, genesis) = (setup.file_at("jp.json.gz"), setup.file_at("genesis.json"));
    let (export, genesis) = (export.to_str().unwrap(), genesis.to_str().unwrap());
    wait_until("the newcomer's export with all commands", async || {
        let answer = jp.run(Operator, &["list", "export", "--commands", "-O", export, "--force"]).await;
        if answer.exit == Exit::Ok { Ok(()) } else { Err(answer.err) }
    })
    .await;
    let proven = setup.ok("DE", Operator, &["list", "verify", export, "--genesis", genesis]).await;
    assert!(proven["replayed_commands"].as_u64().unwrap() > state_at, "{proven}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough"]
async fn under_rules_two_a_member_joins_a_federation_whose_history_is_past_one_gib() {
    /// Each step replays or verifies the whole history.
    const STEP_PATIENCE: Duration = Duration::from_secs(3_600);
    let setup = aged(2_200_000, STEP_PATIENCE).await;
    setup.agreed("FR").await;
    let (invitation, answer) = invite(&setup).await;
    assert!(fs::metadata(&invitation).unwrap().len() > GIB, "{answer}");

    let mut jp = Joined::start(&setup, "JP", &invitation, "jp");
    wait_up_to(STEP_PATIENCE, "the invitation to be verified", async || jp.keys.join("member.json").exists()).await;
    admit(&setup, &mut jp).await;
    wait_up_to(STEP_PATIENCE, "the newcomer to have the list", async || {
        jp.person(Operator).0.wanted_answer("jp-desk-1", &["list", "status"], has_all_entries).await
    })
    .await;

    // No node has held the history in memory, neither for its upgrade nor for the invitation or the newcomer.
    for host in 0..MEMBERS.len() {
        let peak_mib = comity_tests::memory::peak_rss_mib(setup.federation.process_id(host).unwrap());
        assert!(peak_mib < 512.0, "{peak_mib} MiB");
    }
}
