//! How actions that cannot be carried out any more are shown and found. They are never shown as waiting, as changing
//! something, or as in force.

use std::process::Command;

use crate::support::{Setup, flat, program};
use comity_cli::Exit;
use comity_core::Role::{self, Approver, Operator, Policy};
use serde_json::Value;

fn ids<'a>(answer: &'a Value, list: &str) -> Vec<&'a str> {
    answer[list].as_array().unwrap().iter().map(|one| one["id"].as_str().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_vote_whose_ballot_has_ended_is_shown_as_too_late_before_anybody_approves_it() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let proposal = setup.draft_of("FR", "DOE, Ada", "She ran the laboratory.").await;
    let amend = ["proposal", "table", &proposal, "--amends", &entry];
    let tabled = setup.approved("FR", Operator, &amend).await;
    let ballot = tabled["outcome"].as_str().unwrap().rsplit(' ').next().unwrap().to_owned();
    setup.ballot("CA", &ballot, |_| true).await;
    let late = setup.ok("CA", Operator, &["ballot", "vote", &ballot, "yes"]).await;
    let late = late["id"].as_str().unwrap();
    // Two colleagues ask for different votes. The second must wait until the first is withdrawn.
    let first = setup.ok("FR", Operator, &["ballot", "vote", &ballot, "yes"]).await;
    let withdraw = format!("comity approve withdraw {}", first["id"].as_str().unwrap());
    let opposite = ["ballot", "vote", &ballot, "no", "--yes"];
    setup.refused(Exit::Conflict, "FR", Operator, &opposite, &["REQUEST_WAITS", &withdraw]).await;
    setup.ok("FR", Operator, &["approve", "withdraw", first["id"].as_str().unwrap()]).await;
    setup.approved("FR", Operator, &opposite).await;
    setup.ballot("DE", &ballot, |_| true).await;
    setup.approved("DE", Operator, &["ballot", "vote", &ballot, "no", "--yes"]).await;
    setup.ballot("CA", &ballot, |ballot| ballot["state"] == "rejected").await;

    // Its text is erased. That must not be shown as a change of the entry.
    let shown = setup.ok("CA", Approver, &["approve", "show", late]).await;
    assert_eq!(shown["details"]["ballot_closed"], "rejected by the votes", "{shown}");
    assert_eq!(shown["details"]["change"], Value::Null);
    let page = flat(&setup.read("CA", Approver, &["approve", "show", late]).await);
    assert!(page.contains("Can no longer be approved Its ballot is closed: rejected by the votes."), "{page}");
    let listed = flat(&setup.read("CA", Approver, &["approve", "list"]).await);
    assert!(listed.contains("can no longer be approved") && listed.contains("[BALLOT_CLOSED]"), "{listed}");
    assert_eq!((&shown["state"], &shown["lapse_reason"]), (&"pending".into(), &"BALLOT_CLOSED".into()));

    // The ballot is still found by its subject's name, and the proposal by its outcome.
    let named = setup.ok("CA", Operator, &["ballot", "list", "--name", "doe"]).await;
    assert!(ids(&named, "ballots").contains(&ballot.as_str()), "{named}");
    let open = setup.ok("FR", Operator, &["proposal", "list", "--status", "not-adopted"]).await;
    assert_eq!(ids(&open, "records"), [proposal.as_str()]);
    let tabled = setup.ok("FR", Operator, &["proposal", "list", "--status", "tabled"]).await;
    assert!(!ids(&tabled, "records").contains(&proposal.as_str()), "{tabled}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_measure_is_not_ended_after_its_own_end() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let measure = ["measure", "attach", &entry, "--id", "M1", "--programme", "CW", "--legal-act", "Act 1"];
    let terms = ["--imposes", "asset_freeze", "--from", "2020", "--until", "2021"];
    let attached = setup.approved("FR", Operator, &[&measure[..], &terms[..]].concat()).await;
    for said in ["summary", "outcome"] {
        assert!(attached[said].as_str().unwrap().ends_with(": ended 2021"), "{attached}");
    }
    let history = flat(&setup.read("FR", Operator, &["list", "history", &entry]).await);
    assert!(history.contains("M1 attached: asset freeze; ended 2021"), "{history}");
    let merge = ["list", "merge", &entry, "--into", &entry, "--statement", "One person."];
    setup.refused(Exit::Error, "FR", Operator, &merge, &["motion_json.merge.into"]).await;
    let end = ["measure", "end", &entry, "--id", "M1", "--ended"];
    let words = ["2025-01-01 is after 2021, when the measure ends by itself"];
    setup.refused(Exit::Error, "FR", Operator, &[&end[..], &["2025-01-01"]].concat(), &words).await;
    let ended = setup.approved("FR", Operator, &[&end[..], &["2020-06-30"]].concat()).await;
    assert_eq!(ended["state"], "done");
}

#[tokio::test(flavor = "multi_thread")]
async fn approvals_are_found_by_id_prefix_name_and_state() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let asked = async |name: &str| {
        let proposal = setup.draft_of("FR", name, "The case for publication.").await;
        let asked = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
        asked["id"].as_str().unwrap().to_owned()
    };
    let (ada, ben) = (asked("DOE, Ada").await, asked("ROE, Ben").await);
    let short = ada.strip_prefix("A-").unwrap()[..6].to_lowercase();
    assert_eq!(setup.ok("FR", Approver, &["approve", "show", &short]).await["id"], ada.as_str());
    setup.ok("FR", Approver, &["approve", "no", &short, "--reason", "Not yet."]).await;

    let waiting = setup.ok("FR", Approver, &["approve", "list"]).await;
    assert_eq!(ids(&waiting, "approvals"), [ben.as_str()]);
    let refused = setup.ok("FR", Approver, &["approve", "list", "--status", "refused"]).await;
    assert_eq!(ids(&refused, "approvals"), [ada.as_str()]);
    let named = setup.ok("FR", Approver, &["approve", "list", "--all", "--name", "roe"]).await;
    assert_eq!(ids(&named, "approvals"), [ben.as_str()]);
}

/// Runs the command after `next:`, without the rest of the sentence. It must succeed.
fn follow(setup: &Setup, role: Role, said: &str) {
    let next = said.lines().find_map(|line| line.strip_prefix("next:  comity ")).unwrap_or_else(|| panic!("{said}"));
    let mut command = Command::new(program());
    command.args(next.split(", ").next().unwrap().split_whitespace());
    command.env("COMITY_CONFIG", setup.federation.contexts()).env("COMITY_CONTEXT", setup.context("FR", role));
    let output = command.env("COMITY_STATE", setup.file_at("state")).output().unwrap();
    assert!(output.status.success(), "{next}\n{}", String::from_utf8_lossy(&output.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_not_found_error_suggests_a_command_that_works() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(2/2)");
    setup.federation.to_clear.clear();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    let attach = [
        "measure",
        "attach",
        "CW-2026-0099",
        "--id",
        "M1",
        "--programme",
        "CW",
        "--legal-act",
        "Act 1",
        "--imposes",
        "asset_freeze",
        "--from",
        "2026",
    ];
    let cases: [(Role, &[&str]); 5] = [
        (Operator, &attach),
        (Operator, &["list", "delist", "CW-2026-0099", "--ground", "mistaken_identity", "--statement", "A namesake."]),
        (Operator, &["match", "same", "un-sc:QDi.1", "un-sc:QDi.2", "--reason", "one passport"]),
        (Operator, &["member", "suspend", "ZA", "--statement", "A breach."]),
        (Policy, &["policy", "people"]),
    ];
    for (role, arguments) in cases {
        let answer = setup.run("FR", role, arguments).await;
        assert_ne!(answer.exit, Exit::Ok, "{arguments:?}: {}", answer.out);
        follow(&setup, role, &answer.err);
    }
}
