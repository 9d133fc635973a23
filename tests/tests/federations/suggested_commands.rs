//! The command that a refusal suggests works unchanged, in the state that caused the refusal.

use std::path::Path;
use std::process::Command;

use crate::support::{Setup, flat, program};
use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{self, Admin, Approver, Auditor, Operator, Policy};
use comity_testkit::wait_until;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

/// The words of the first command after `next:`.
fn next(said: &str) -> Vec<String> {
    let line =
        said.lines().find_map(|line| line.strip_prefix("next:  ")).unwrap_or_else(|| panic!("nothing next:\n{said}"));
    let mut words = Vec::new();
    for word in line.split_whitespace() {
        if ["and", "or", "on", "once", "with"].contains(&word) {
            break;
        }
        words.push(word.trim_end_matches([',', ';']).to_owned());
        if word.ends_with([',', ';']) {
            break;
        }
    }
    words
}

/// Runs the suggested command unchanged, as the person with that role. It must succeed. Returns its output.
fn follow(setup: &Setup, role: Role, said: &str, config: Option<&Path>) -> String {
    let words = next(said);
    let mut command = Command::new(program());
    if words[0] == "comity-node" {
        command.arg(NODE_PROCESS);
    }
    let config = config.map(|path| path.display().to_string());
    command.args(words[1..].iter().map(|word| if word == "FILE" { config.as_ref().unwrap() } else { word }));
    command.env("COMITY_CONFIG", setup.federation.contexts()).env("COMITY_CONTEXT", setup.context("FR", role));
    let output = command.env("COMITY_STATE", setup.file_at("state")).output().unwrap();
    let printed = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{words:?} after\n{said}\nended with {:?}:\n{printed}", output.status.code());
    flat(&printed)
}

async fn refused(setup: &Setup, member: &str, role: Role, arguments: &[&str]) -> String {
    let answer = setup.run(member, role, arguments).await;
    assert_ne!(answer.exit, Exit::Ok, "{arguments:?}: {}", answer.out);
    answer.err
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_suggested_next_command_works_after_each_refusal() {
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let own = setup.draft("FR", &["DE"]).await;
    let ballot = setup.table("FR", &own).await;
    let nothing = "FR-P-0000000000000000";
    let cases: [(Role, &[&str]); 27] = [
        (Operator, &["evidence", "show", &own]),
        (Operator, &["release", "grant", &own, "--to", "CA", "--purpose", "a trial"]),
        (Operator, &["recall", "start", nothing, "--reason", "a source is at risk", "--yes"]),
        (Operator, &["delisting", "refuse", nothing, "--reason", "the reasons stand"]),
        (Operator, &["list", "review", "CW-2026-0099"]),
        (Operator, &["list", "diff", "@0", "@999"]),
        (Operator, &["import", "diff", "un-sc"]),
        (Operator, &["match", "same", "un-sc:QDi.1", "un-sc:QDi.2", "--reason", "one passport"]),
        (Auditor, &["audit", "who-saw", "FR-P-1111111111111111"]),
        (Operator, &["proposal", "show", nothing]),
        (Operator, &["proposal", "share", nothing, "--with", "DE"]),
        (Operator, &["proposal", "share", &own, "--with", "CA"]),
        (Operator, &["proposal", "table", &own]),
        (Operator, &["opinion", "give", &own, "--stance", "support"]),
        (Operator, &["recall", "status", "FR-R-0000000000000000"]),
        (Operator, &["ballot", "show", "000000"]),
        (Operator, &["ballot", "lift", &ballot]),
        (Operator, &["list", "show", "CW-2026-0099"]),
        (Operator, &["import", "show", "un-sc:QDi.1"]),
        (Operator, &["gaps", "dismiss", "G-00000000", "--reason", "a namesake"]),
        (Approver, &["approve", "show", "A-00000000"]),
        (Approver, &["approve", "yes", "A-00000000"]),
        (Operator, &["audit", "log"]),
        (Policy, &["policy", "show", "--party", "DE"]),
        (Policy, &["policy", "explain", nothing, "--party", "DE"]),
        (Operator, &["policy", "explain", nothing, "--party", "DE"]),
        (Admin, &["member", "show", "ZA"]),
    ];
    for (role, arguments) in cases {
        let said = refused(&setup, "FR", role, arguments).await;
        follow(&setup, role, &said, None);
    }

    // Too few members' nodes reach one another.
    for member in ["DE", "CA"] {
        let host = setup.host_of(member);
        setup.federation.kill(host);
    }
    let said = wait_until("a lost quorum", async || {
        let answer = setup.run("FR", Operator, &["ballot", "list"]).await;
        if answer.exit == Exit::NoQuorum { Ok(answer.err) } else { Err(answer.err) }
    })
    .await;
    follow(&setup, Operator, &said, None);

    // The access log cannot be written, so every call is refused, even `node status`.
    let host = setup.federation.host("FR").unwrap().folder.clone();
    let store = host.join("data").join("national.db");
    let aside = store.with_extension("aside");
    std::fs::rename(&store, &aside).unwrap();
    for (role, arguments) in
        [(Operator, &["proposal", "list"][..]), (Admin, &["node", "status"]), (Auditor, &["audit", "log"])]
    {
        let said = refused(&setup, "FR", role, arguments).await;
        assert!(said.contains("ACCESS_LOG_UNAVAILABLE"), "{said}");
        let found = follow(&setup, role, &said, Some(&host.join("node.toml")));
        assert!(found.contains("nobody is answered"), "{found}");
    }
    std::fs::rename(&aside, &store).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expelled_members_node_is_not_told_to_get_a_certificate() {
    let setup = Setup::start(&["FR", "DE", "CA", "AU"], "quorum(1/2)").await;
    let expel = setup.moved("FR", &["member", "expel", "AU", "--statement", "A breach.", "--yes"]).await;
    for voter in ["FR", "DE"] {
        setup.vote(voter, &expel).await;
    }
    let status = wait_until("AU to learn that it is expelled", async || {
        let answer = setup.run("AU", Admin, &["node", "status"]).await;
        let said = flat(&format!("{}{}", answer.out, answer.err));
        if said.contains("was suspended or expelled") { Ok(said) } else { Err(said) }
    })
    .await;
    assert!(!status.contains("for a new certificate") && status.contains("decide by ballot"), "{status}");
}

/// Errors name a key by its id, so the commands that show keys must show the ids.
#[tokio::test(flavor = "multi_thread")]
async fn the_id_of_a_key_is_found_where_keys_are_shown() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let key = setup.file_at("desk-1.signing.key").display().to_string();
    let made = setup.ok("FR", Operator, &["pki", "person", "--name", "desk-1", "-O", &key]).await;
    setup.approved("FR", Admin, &["member", "enroll", "desk-1", "--role", "operator", "--key", &key]).await;
    let shown = setup.read("FR", Operator, &["member", "show", "FR"]).await;
    assert!(shown.contains(made["keyid"].as_str().unwrap()), "{shown}");
    let own = setup.federation.genesis.member("FR".parse().unwrap()).unwrap();
    let of_node = comity_core::KeyId::of(&own.node_key.0).to_string();
    assert!(shown.contains(&of_node), "{shown}");
}
