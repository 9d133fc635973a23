//! A recipient has no vote. Its node exchanges records and answers recalls, but takes no part in the list.

use crate::support::{Joined, PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role::{Admin, Auditor, Operator, Policy};
use comity_testkit::wait_until;
use serde_json::Value;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn start() -> Setup {
    Setup::start_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)").await
}

async fn policies(setup: &Setup, pairs: &[(&str, &str)]) {
    for (of, party) in pairs {
        let file = setup.file(&format!("{of}-{party}.cedar"), READS);
        setup.approved(of, Policy, &["policy", "apply", "--party", party, &file]).await;
    }
}

/// Shares a proposal, and waits until it has arrived.
async fn shared(setup: &Setup, by: &str, with: &[&str]) -> String {
    let proposal = setup.draft(by, with).await;
    setup.approved(by, Operator, &["proposal", "share", &proposal, "--with", &with.join(",")]).await;
    for party in with {
        held(setup, party, "proposal", &proposal).await;
    }
    proposal
}

async fn held(setup: &Setup, party: &str, noun: &str, id: &str) -> Value {
    let operator = setup.context(party, Operator);
    setup.runner.until("the record", &operator, &[noun, "show", id], |_| true).await
}

async fn until_gone(setup: &Setup, party: &str, noun: &str, id: &str) {
    wait_until(&format!("{party} to lose {id}"), async || {
        setup.run(party, Operator, &[noun, "show", id]).await.exit == Exit::NotFound
    })
    .await;
}

/// The records of every kind that a party's people can see.
async fn seen(setup: &Setup, party: &str) -> Vec<String> {
    let mut ids = Vec::new();
    for noun in ["proposal", "incident", "evidence", "opinion"] {
        let listed = setup.ok(party, Operator, &[noun, "list"]).await;
        ids.extend(listed["records"].as_array().unwrap().iter().map(|r| r["id"].as_str().unwrap().to_owned()));
    }
    ids
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_recipient_receives_what_members_release_and_gives_it_back() {
    let setup = start().await;
    policies(&setup, &[("FR", "OPCW"), ("FR", "DE"), ("FR", "CA"), ("DE", "FR"), ("DE", "OPCW"), ("OPCW", "FR")]).await;
    let proposal = shared(&setup, "FR", &["OPCW"]).await;
    let material = setup.file("sample.txt", "what the laboratory found");
    let description = setup.file(
        "sample.yaml",
        &format!(
            "title: Sample 14\nmarking: {{tier: secret, releasable_to: [OPCW]}}\nmaterial: laboratory_report\n\
             description: Degradation products of sarin.\nholder: The quiet service\nlocator: vault/7/41\nlinks: [{proposal}]\n"
        ),
    );
    let evidence = setup.ok("FR", Operator, &["evidence", "add", &material, "-f", &description]).await;
    let evidence = evidence["id"].as_str().unwrap().to_owned();
    setup.approved("FR", Operator, &["evidence", "share", &evidence, "--with", "OPCW"]).await;
    let shown = held(&setup, "OPCW", "evidence", &evidence).await.to_string();
    assert!(shown.contains("Degradation products") && shown.contains(&proposal), "{shown}");
    assert!(!shown.contains("quiet service") && !shown.contains("vault/7"), "{shown}");
    let log = setup.ok("FR", Auditor, &["audit", "log", "--resource", &evidence, "--member", "OPCW"]).await;
    assert!(log.to_string().contains("reads"), "{log}");

    // A record of Germany's that France holds: France asks, Germany grants, Germany's node releases it.
    let german = shared(&setup, "DE", &["FR"]).await;
    setup.refused(Exit::NotFound, "OPCW", Operator, &["proposal", "show", &german], &[]).await;
    let request = ["release", "request", &german, "--to", "OPCW", "--purpose", "for its fact-finding mission"];
    setup.approved("FR", Operator, &request).await;
    let asked = request_at(&setup, "DE", "FR").await;
    setup.approved("DE", Operator, &["release", "grant", &asked]).await;
    let shown = held(&setup, "OPCW", "proposal", &german).await;
    assert_eq!((&shown["originator"], &shown["purpose"]), (&"DE".into(), &"for its fact-finding mission".into()));

    // A recipient cannot share the record itself. Its request for a release goes to the originator.
    let share = ["proposal", "share", &proposal, "--with", "CA"];
    assert_ne!(setup.run("OPCW", Operator, &share).await.exit, Exit::Ok);
    setup
        .approved("OPCW", Operator, &["release", "request", &proposal, "--to", "CA", "--purpose", "it has a witness"])
        .await;
    let asked = request_at(&setup, "FR", "OPCW").await;
    assert_eq!(seen(&setup, "CA").await, Vec::<String>::new(), "who is not asked learns nothing");
    setup.approved("FR", Operator, &["release", "grant", &asked]).await;
    held(&setup, "CA", "proposal", &proposal).await;
    assert_eq!(seen(&setup, "CA").await, [proposal.as_str()]);

    // After a kill and a restart, it receives what was released meanwhile.
    let mut setup = setup;
    let host = setup.host_of("OPCW");
    setup.federation.kill(host);
    let second = setup.draft("FR", &["OPCW"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &second, "--with", "OPCW"]).await;
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    held(&setup, "OPCW", "proposal", &second).await;
    held(&setup, "OPCW", "evidence", &evidence).await;

    // A withdrawn record disappears. A recalled one is deleted, with a signed answer.
    setup.ok("FR", Operator, &["evidence", "withdraw", &evidence, "--yes"]).await;
    until_gone(&setup, "OPCW", "evidence", &evidence).await;
    setup.approved("FR", Operator, &["recall", "start", &proposal, "--reason", "A source is at risk.", "--yes"]).await;
    let fr = setup.context("FR", Operator);
    let answered = |status: &Value| {
        let parties = status["parties"].as_array().unwrap();
        parties.len() == 2 && parties.iter().all(|party| party["standing"] == "destroyed")
    };
    let status = setup.runner.until("the answers", &fr, &["recall", "status", &proposal], answered).await;
    assert!(status["parties"].as_array().unwrap().iter().any(|party| party["party"] == "OPCW"), "{status}");
    until_gone(&setup, "OPCW", "proposal", &proposal).await;
    held(&setup, "OPCW", "proposal", &german).await;
}

/// A party's release request, as the originator has received it.
async fn request_at(setup: &Setup, originator: &str, by: &str) -> String {
    let operator = setup.context(originator, Operator);
    let of = |list: &Value| {
        let found = list["releases"].as_array()?.iter().find(|r| r["requested_by"] == by && r["state"] == "open")?;
        Some(found["request"].as_str()?.to_owned())
    };
    let list = setup.runner.until("the request", &operator, &["release", "list"], |l| of(l).is_some()).await;
    of(&list).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipients_people_decide_nothing_and_read_no_list() {
    let setup = start().await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let proposal = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    let own = setup.draft("OPCW", &[]).await;
    let says = ["RECIPIENT_HOLDS_NO_LIST", "a recipient holds no list", "comity list verify"];
    for arguments in [
        ["ballot", "vote", &ballot, "yes"].as_slice(),
        &["ballot", "acknowledge", &ballot],
        &["ballot", "hold", &ballot, "--reason", "r"],
        &["ballot", "show", &ballot],
        &["ballot", "list"],
        &["--stale-ok", "ballot", "list"],
        &["proposal", "table", &own],
        &["list", "list"],
        &["list", "show", &entry],
        &["list", "status"],
        &["--stale-ok", "list", "list"],
        &["--stale-ok", "list", "status"],
        &["list", "history", &entry],
        &["list", "review", &entry],
        &["member", "list"],
    ] {
        setup.refused(Exit::Conflict, "OPCW", Operator, arguments, &says).await;
    }
    let file = setup.federation.folder.join("nothing.json").display().to_string();
    setup.refused(Exit::Conflict, "OPCW", Operator, &["list", "export", "-O", &file], &says).await;
    setup.refused(Exit::Conflict, "OPCW", Admin, &["member", "invite", "-O", &file], &says).await;
    let folder = setup.federation.host("OPCW").unwrap().folder.clone();
    let keys = folder.display().to_string();
    let rotate = ["member", "rotate-keys", "--endpoint", "opcw.example:1", "--dir", &keys];
    let rotated = setup.run("OPCW", Admin, &rotate).await;
    assert_ne!(rotated.exit, Exit::Ok, "{}", rotated.out);

    // It knows the founding members, but has none of their decisions.
    let roster = setup.ok("OPCW", Operator, &["--stale-ok", "member", "list"]).await;
    let members = roster["members"].as_array().unwrap();
    let codes: Vec<&str> = members.iter().map(|m| m["member"].as_str().unwrap()).collect();
    assert_eq!(codes, ["CA", "DE", "FR", "OPCW"]);
    assert!(!folder.join("data").join("consensus.db").exists());
    let status = setup.ok("OPCW", Operator, &["node", "status"]).await;
    assert_eq!((&status["recipient"], &status["leader"], &status["commands"]), (&true.into(), &"".into(), &0.into()));
    let partners: Vec<&str> =
        status["peers"].as_array().unwrap().iter().map(|peer| peer["member"].as_str().unwrap()).collect();
    assert_eq!(partners, ["CA", "DE", "FR"]);
    let opcw = setup.context("OPCW", Operator);
    let in_step = |s: &Value| s["peers"].as_array().unwrap().iter().all(|p| p["up_to_date"] == true);
    setup.runner.until("everybody in step", &opcw, &["node", "status"], in_step).await;
    let fr = setup.context("FR", Operator);
    setup.runner.until("everybody in step", &fr, &["node", "status"], in_step).await;
    let text = setup.read("OPCW", Operator, &["node", "status"]).await;
    assert!(text.contains("has no vote and holds no list") && text.contains("that of the founding file"), "{text}");
    assert!(!text.contains("none is known"), "{text}");

    // The members need neither its vote, its signature nor its clock.
    setup.vote("FR", &ballot).await;
    setup.vote("CA", &ballot).await;
    setup.ballot("DE", &ballot, |b| b["state"] == "adopted").await;
    let agreed = setup.agreed("FR").await;
    assert!(!agreed.to_string().contains("OPCW"), "{agreed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_joins_by_invitation_and_receives() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    setup.agreed("FR").await;
    let invite = setup.federation.folder.join("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &invite]).await;
    let mut opcw = Joined::start_recipient(&setup, "OPCW", &invite, "opcw");
    let row = opcw.row().await;
    let waits = opcw.until(&["node", "status"], |_| true).await;
    assert_eq!(waits["recipient"], true);
    assert!(waits["commands"].as_u64().unwrap() > 0, "its member list is that of the invitation: {waits}");

    let admit = ["member", "admit", row.as_str(), "--statement", "It investigates."];
    let ballot = setup.moved("FR", &admit).await;
    for voter in ["FR", "DE"] {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
    policies(&setup, &[("FR", "OPCW")]).await;
    let proposal = setup.draft("FR", &["OPCW"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "OPCW"]).await;
    // The record is CONFIDENTIAL, and the newcomer has no table of people yet.
    opcw.until(&["node", "status"], |status| status.to_string().contains("NO_TABLE_OF_PEOPLE")).await;
    assert_eq!(opcw.run(Operator, &["proposal", "show", &proposal]).await.exit, Exit::NotFound);
    opcw.clear_people().await;
    let shown = opcw.until(&["proposal", "show", &proposal], |_| true).await;
    assert_eq!(shown["originator"], "FR");
    let refused = opcw.run(Operator, &["ballot", "list"]).await;
    assert_eq!(refused.exit, Exit::Conflict, "{}", refused.err);
    assert!(!opcw.folder.join("data").join("consensus.db").exists());
}
