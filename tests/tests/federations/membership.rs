//! A state joins with one file and one command, takes part, is suspended and readmitted, and is expelled while it is away.

use std::time::{Duration, Instant};

use crate::onward::READS;
use crate::support::{Joined, Setup};
use comity_cli::Exit;
use comity_core::Role::{Admin, Approver, Operator, Policy};
use comity_testkit::{PATIENCE, wait_until};
use comity_tests::federation::dial;
use comity_tests::stores;
use serde_json::Value;
use tonic::Request;
use tonic::transport::Channel;
use tonic_types::StatusExt as _;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
/// The connections of a suspended member must end within this time after the decision.
const BOUND: Duration = Duration::from_secs(5);

/// FR tables a motion, and the members decide it.
async fn decided(setup: &Setup, motion: &[&str], voters: &[&str]) {
    let ballot = setup.moved("FR", motion).await;
    for voter in voters {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
}

async fn invite(setup: &Setup) -> String {
    setup.agreed("FR").await;
    let file = setup.federation.folder.join("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &file, "--force"]).await;
    file
}

/// Whether a node still answers on a connection. A refusal with a reason counts as an answer.
async fn is_answered(channel: &Channel) -> bool {
    let mut grpc = tonic::client::Grpc::new(channel.clone());
    if grpc.ready().await.is_err() {
        return false;
    }
    let mut request = Request::new(());
    request.set_timeout(Duration::from_secs(5));
    let path = "/comity.v1.CheckpointService/Cosign".parse().unwrap();
    match grpc.unary::<(), (), _>(request, path, tonic_prost::ProstCodec::default()).await {
        Ok(_) => true,
        Err(status) => status.get_details_error_info().is_some_and(|info| info.reason == "OTHER_FEDERATION"),
    }
}

fn member<'a>(members: &'a Value, code: &str) -> &'a Value {
    members["members"].as_array().unwrap().iter().find(|m| m["member"] == code).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_state_joins_takes_part_is_suspended_readmitted_and_expelled() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;

    // Joining takes an invitation file, one command and a ballot.
    let mut jp = Joined::start(&setup, "JP", &invite(&setup).await, "jp");
    let row = jp.row().await;
    let waits = jp.until(&["--stale-ok", "node", "status"], |_| true).await;
    assert_eq!(waits["member"], "JP", "its node serves its people while it waits");
    let admit = ["member", "admit", row.as_str(), "--statement", "Japan has asked to take part."];
    decided(&setup, &admit, &["FR", "DE"]).await;
    let shown = jp.until(&["list", "show", &entry], |e| e["agreed"] == true).await;
    assert_eq!(shown["public_part"]["subject"]["names"][0]["full"], "DOE, Ada");
    let members = setup.read("CA", Operator, &["member", "list"]).await;
    assert!(members.lines().any(|line| line.starts_with("JP") && line.contains("active")), "{members}");

    // Its vote decides a ballot, it cosigns, and its list verifies.
    let proposal = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    setup.vote("FR", &ballot).await;
    setup.vote("DE", &ballot).await;
    let open = setup.ok("FR", Operator, &["ballot", "show", &ballot]).await;
    assert_eq!((&open["state"], open["needed"].as_i64()), (&"open".into(), Some(3)), "{open}");
    jp.vote(&ballot).await;
    setup.ballot("CA", &ballot, |b| b["state"] == "adopted").await;
    jp.until(&["list", "status"], |s| s["cosigners"].as_array().unwrap().contains(&"JP".into())).await;
    let (file, genesis) = (jp.folder.join("export.json"), jp.folder.join("genesis.json"));
    let (file, genesis) = (file.display().to_string(), genesis.display().to_string());
    jp.until(&["list", "status"], |s| s["commands"] == s["agreed_commands"]).await;
    assert_eq!(jp.run(Operator, &["list", "export", "--commands", "-O", &file]).await.exit, Exit::Ok);
    let proven = jp.ok(Operator, &["list", "verify", &file, "--genesis", &genesis]).await;
    assert_eq!(proven["voters"], serde_json::json!(["CA", "DE", "FR", "JP"]));

    // Suspended: its node's connections end in time, and its votes are refused.
    let fr = setup.federation.host("FR").unwrap();
    let line = dial(&setup.federation, &fr.peer, fr.member, &jp.folder.join("node-node-1")).await.unwrap();
    assert!(is_answered(&line).await);
    let proposal = setup.draft_of("FR", "POE, Paul", "The case for publication.").await;
    let open = setup.table("FR", &proposal).await;
    jp.until(&["ballot", "show", &open], |_| true).await;
    let suspend = ["member", "suspend", "JP", "--statement", "Its node was taken over."];
    decided(&setup, &suspend, &["FR", "DE"]).await;
    let begin = Instant::now();
    wait_until("the end of its connection", async || {
        let asked_after = begin.elapsed();
        let answered = is_answered(&line).await;
        assert!(!answered || asked_after < BOUND, "it is answered {asked_after:?} after its suspension");
        !answered
    })
    .await;
    let vote = jp.run(Operator, &["--stale-ok", "--timeout-ms", "8000", "ballot", "vote", &open, "yes"]).await;
    if vote.exit == Exit::Ok {
        let id = vote.out.split_whitespace().find(|word| word.starts_with("A-")).unwrap().trim_end_matches(':');
        let id = id.to_owned();
        let approved = jp.run(Approver, &["--timeout-ms", "8000", "approve", "yes", &id]).await;
        assert_ne!(approved.exit, Exit::Ok, "{}", approved.out);
    }
    let shown = setup.ok("FR", Operator, &["ballot", "show", &open]).await;
    assert_eq!(shown["electorate"], serde_json::json!(["CA", "DE", "FR"]));

    // Readmitted: it takes part in what is tabled from now on.
    decided(&setup, &["member", "readmit", "JP", "--statement", "It is its own again."], &["FR", "DE"]).await;
    let members = setup.ok("FR", Operator, &["member", "list"]).await;
    assert_eq!(member(&members, "JP")["status"], "active");
    let proposal = setup.draft_of("DE", "COE, Carl", "The case for publication.").await;
    let ballot = setup.table("DE", &proposal).await;
    jp.vote(&ballot).await;
    setup.ballot("DE", &ballot, |b| b["votes"].as_array().unwrap().iter().any(|v| v["member"] == "JP")).await;

    // It is expelled while it is unreachable. The others continue, and its earlier votes still verify.
    jp.kill();
    let expel = ["member", "expel", "JP", "--statement", "It left the partnership.", "--yes"];
    decided(&setup, &expel, &["FR", "DE"]).await;
    setup.listed("FR", &["FR", "DE"], "NOE, Nora").await;
    let members = setup.ok("FR", Operator, &["member", "list"]).await;
    assert_eq!(member(&members, "JP")["status"], "expelled");
    let proven = setup.verified("DE").await;
    assert_eq!(proven["voters"], serde_json::json!(["CA", "DE", "FR"]));
    let rita = proven["entries"].as_array().unwrap().iter().find(|e| e["subject"] == "ROE, Rita").unwrap();
    assert_eq!(rita["consents"], serde_json::json!(["DE", "FR", "JP"]));

    // It is admitted anew. The others remember its earlier access log, so it declares that as lost.
    let mut jp = Joined::start(&setup, "JP", &invite(&setup).await, "again/jp");
    decided(&setup, &["member", "admit", &jp.row().await, "--statement", "It has come back."], &["FR", "DE"]).await;
    jp.declare_loss().await;
    jp.until(&["node", "status"], |status| status["access_log_witnessed"].as_u64() > Some(0)).await;
    jp.until(&["list", "show", &entry], |shown| shown["agreed"] == true).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_readmitted_member_gets_a_shared_record_that_is_no_longer_queued() {
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let france = setup.host_of("FR");
    let canada = setup.host_of("CA");
    let policy = setup.file("ca.cedar", READS);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "CA", &policy]).await;
    let proposal = setup.draft("FR", &["CA"]).await;
    setup.federation.stop(canada, PATIENCE).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "CA"]).await;
    decided(&setup, &["member", "suspend", "CA", "--statement", "Its node was taken over."], &["FR", "DE"]).await;

    // A suspension keeps the queue. A refusal empties it, for example under a ceiling that a new admission raises.
    setup.federation.stop(france, PATIENCE).await;
    let store = stores::open(&setup.federation, "FR".parse().unwrap()).await.unwrap();
    let party = "CA".parse().unwrap();
    let queued = store.outbox().pending(party, None, 1).await.unwrap();
    store.outbox().dismiss(party, [(queued[0].record, queued[0].ticket)].into()).await.unwrap();
    assert!(store.outbox().pending(party, None, 1).await.unwrap().is_empty());
    store.close().await;
    for host in [france, canada] {
        setup.federation.spawn(host).unwrap();
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }

    decided(&setup, &["member", "readmit", "CA", "--statement", "It is its own again."], &["FR", "DE"]).await;
    let show = ["--stale-ok", "proposal", "show", &proposal];
    setup.runner.until("the record", &setup.context("CA", Operator), &show, |_| true).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_is_compared_and_proved_before_anything_is_made() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let invite = invite(&setup).await;
    let folder = setup.federation.folder.join("jp").display().to_string();
    let join = |invite: &str, federation: &str| {
        let join = ["member", "join", invite, "--member", "JP", "--endpoint", "127.0.0.1:9", "--keys", &folder];
        join.map(str::to_owned)
            .into_iter()
            .chain(["--federation".to_owned(), federation.to_owned()])
            .collect::<Vec<_>>()
    };
    let name = setup.federation.genesis.federation().to_string();
    let unconfirmed = ["member", "join", &invite, "--member", "JP", "--endpoint", "127.0.0.1:9", "--keys", &folder];
    let asked = setup.run("FR", Operator, &unconfirmed).await;
    assert!(asked.exit == Exit::Usage && !asked.err.contains(&name[..8]), "{}", asked.err);
    let altered = std::fs::read_to_string(&invite).unwrap().replace("DOE, Ada", "DOE, Eve");
    let altered = setup.file("altered.json", &altered);
    for (arguments, exit, words) in [
        (join(&invite, "0000000000"), Exit::VerificationFailed, "not to 0000000000"),
        (join(&invite, &name[..8]), Exit::VerificationFailed, "all 32 digits"),
        (join(&altered, &name), Exit::VerificationFailed, "NOT PROVEN"),
        (join(&setup.federation.contexts().display().to_string(), &name), Exit::Error, "not an invitation"),
    ] {
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        setup.refused(exit, "FR", Operator, &arguments, &[words, "next:"]).await;
        assert!(!std::path::Path::new(&folder).exists(), "{arguments:?} made something");
    }
    // A rule is changed, and the next ballot of that kind is decided by it.
    let change = ["member", "change-rule", "list", "unanimity", "--statement", "As agreed in plenary."];
    decided(&setup, &change, &["FR", "DE"]).await;
    let proposal = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    let shown = setup.ok("FR", Operator, &["ballot", "show", &ballot]).await;
    assert_eq!((&shown["rule"], shown["needed"].as_i64()), (&"unanimity".into(), Some(3)));
    let same = ["member", "change-rule", "list", "unanimity", "--statement", "Again."];
    setup.refused(Exit::Conflict, "FR", Operator, &same, &["NO_CHANGE"]).await;
    let high = ["member", "raise-version", "9", "--statement", "Too far."];
    setup.refused(Exit::Conflict, "FR", Operator, &high, &["RULES_VERSION"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_federation_is_founded_with_a_rule_for_each_kind_of_ballot() {
    let setup = Setup::laid_out(&MEMBERS, "quorum(2/3)");
    let folder = setup.federation.folder.join("found");
    let (dir, genesis) = (folder.display().to_string(), folder.join("genesis.json").display().to_string());
    let mut rows = Vec::new();
    for (member, endpoint) in [("NO", "127.0.0.1:7101"), ("SE", "127.0.0.1:7201")] {
        setup.ok("FR", Operator, &["pki", "init", "--member", member, "--endpoint", endpoint, "--dir", &dir]).await;
        rows.push(folder.join(member.to_lowercase()).join("member.json").display().to_string());
    }
    let found = |rules: &[&str]| {
        let mut found = vec!["member", "genesis", &rows[0], &rows[1], "--name", "Northern Partnership", "-O", &genesis];
        found.extend(rules);
        found.into_iter().map(str::to_owned).collect::<Vec<_>>()
    };
    for (rules, words) in [
        (["--rule-for", "lists=unanimity"], "raise_version"),
        (["--rule-for", "list=quorum(3/2)"], "quorum(N/D)"),
        (["--rule", "no_objection(period=2,notice=5)"], "no_objection(period=10"),
    ] {
        let wrong = found(&rules);
        let wrong: Vec<&str> = wrong.iter().map(String::as_str).collect();
        setup.refused(Exit::Usage, "FR", Operator, &wrong, &[words]).await;
    }
    let silence = "list=no_objection(period=7,notice=3)";
    let right = found(&["--rule", "unanimity", "--rule-for", silence, "--rule-for", "amend=quorum(1/2)"]);
    let right: Vec<&str> = right.iter().map(String::as_str).collect();
    setup.ok("FR", Operator, &right).await;
    let shown = setup.read("FR", Operator, &["member", "list", "--genesis", &genesis]).await;
    let shown = crate::support::flat(&shown);
    for words in
        ["list no_objection(period=7,notice=3,presence=2/3", "amend quorum(1/2)", "expel unanimity", "NO", "SE"]
    {
        assert!(shown.contains(words), "`{words}` in\n{shown}");
    }
}
