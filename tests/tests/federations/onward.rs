//! Onward release and recall: what a member can and cannot do with another member's record.

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role::{self, Operator};
use comity_testkit::wait_until;
use serde_json::Value;

pub(crate) const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn policies(setup: &Setup, pairs: &[(&str, &str)]) {
    for (of, party) in pairs {
        let file = setup.file(&format!("{of}-{party}.cedar"), READS);
        setup.approved(of, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
    }
}

/// Waits until a member's people no longer see a record.
async fn until_gone(setup: &Setup, member: &str, id: &str) {
    wait_until(&format!("{member} to lose {id}"), async || {
        setup.run(member, Role::Operator, &["proposal", "show", id]).await.exit == Exit::NotFound
    })
    .await;
}

async fn held(setup: &Setup, member: &str, id: &str) -> Value {
    let operator = setup.context(member, Role::Operator);
    setup.runner.until("the record", &operator, &["proposal", "show", id], |_| true).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn only_the_originator_releases_a_record_onward_and_the_release_expires() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policies(&setup, &[("FR", "DE"), ("DE", "FR")]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    held(&setup, "DE", &proposal).await;

    let request = ["release", "request", &proposal, "--to", "CA", "--purpose", "for its own listing", "--use", "lead"];
    setup.refused(Exit::NotFound, "CA", Role::Operator, &request, &[]).await;
    setup.approved("DE", Role::Operator, &request).await;
    let fr = setup.context("FR", Role::Operator);
    let one = |l: &Value| l["releases"].as_array().is_some_and(|r| r.len() == 1);
    let listed = setup.runner.until("the request", &fr, &["release", "list"], one).await;
    let asked = listed["releases"][0]["request"].as_str().unwrap().to_owned();
    assert_eq!((&listed["releases"][0]["state"], &listed["releases"][0]["to"]), (&"open".into(), &"CA".into()));

    // Anything that would prevent the release is reported before an approver is asked.
    setup.refused(Exit::Conflict, "FR", Role::Operator, &["release", "grant", &asked], &["CA"]).await;
    policies(&setup, &[("FR", "CA")]).await;
    // Another purpose keeps the use that was requested.
    let grant = ["release", "grant", &asked, "--until", "6s", "--purpose", "for its listing"];
    setup.approved("FR", Role::Operator, &grant).await;
    let shown = held(&setup, "CA", &proposal).await;
    assert_eq!((&shown["originator"], &shown["purpose"]), (&"FR".into(), &"for its listing".into()));
    assert_eq!(shown["use"], "lead");
    assert!(shown["until"].is_string(), "{shown}");
    let de = setup.context("DE", Role::Operator);
    let granted = |l: &Value| l["releases"][0]["state"] == "granted" || l["releases"][0]["state"] == "ended";
    setup.runner.until("the answer", &de, &["release", "list"], granted).await;
    // When the release ends, the record is taken back automatically.
    until_gone(&setup, "CA", &proposal).await;
    held(&setup, "DE", &proposal).await;
    // CA's node ends the release by its own clock. FR's node retracts it a moment later.
    let auditor = setup.context("FR", Role::Auditor);
    let both = |l: &Value| l.to_string().contains("retract") && l.to_string().contains("reads");
    let log = ["audit", "log", "--resource", &proposal, "--member", "CA"];
    setup.runner.until("the retraction in the log", &auditor, &log, both).await;

    // A refusal reaches whoever asked, with its reason, and releases nothing.
    let again = ["release", "request", &proposal, "--to", "CA", "--purpose", "once more"];
    setup.approved("DE", Role::Operator, &again).await;
    let open = |l: &Value| l["releases"].as_array().is_some_and(|r| r.iter().any(|r| r["state"] == "open"));
    let listed = setup.runner.until("the second request", &fr, &["release", "list"], open).await;
    let asked = listed["releases"].as_array().unwrap().iter().find(|r| r["state"] == "open").unwrap()["request"]
        .as_str()
        .unwrap();
    setup.approved("FR", Role::Operator, &["release", "refuse", asked, "--reason", "The source forbids it."]).await;
    let refused = |l: &Value| l.to_string().contains("The source forbids it.");
    setup.runner.until("the refusal", &de, &["release", "list"], refused).await;
    setup.refused(Exit::NotFound, "CA", Role::Operator, &["proposal", "show", &proposal], &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_share_ends_by_itself() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policies(&setup, &[("FR", "DE")]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE", "--until", "15s"]).await;
    let shown = held(&setup, "DE", &proposal).await;
    assert!(shown["until"].is_string(), "{shown}");
    until_gone(&setup, "DE", &proposal).await;
    // DE's node hides the copy by its own clock. FR's node must also wake up, and retract it.
    let auditor = setup.context("FR", Role::Auditor);
    let log = ["audit", "log", "--resource", &proposal, "--member", "DE"];
    setup.runner.until("the retraction", &auditor, &log, |log| log.to_string().contains("retract")).await;
}

fn standing<'a>(status: &'a Value, party: &str) -> &'a str {
    let parties = status["parties"].as_array().unwrap();
    parties.iter().find(|p| p["party"] == party).and_then(|p| p["standing"].as_str()).unwrap_or("-")
}

/// No retraction is sent with this recall that would alert the receiver, because it lost the record earlier.
#[tokio::test(flavor = "multi_thread")]
async fn a_recall_reaches_whoever_lost_the_record_already() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policies(&setup, &[("FR", "DE")]).await;
    let fr = setup.context("FR", Operator);
    for _ in 0..3 {
        let proposal = setup.draft("FR", &["DE"]).await;
        setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
        held(&setup, "DE", &proposal).await;
        setup.ok("FR", Operator, &["proposal", "withdraw", &proposal, "--yes"]).await;
        until_gone(&setup, "DE", &proposal).await;
        setup.approved("FR", Operator, &["recall", "start", &proposal, "--reason", "Also on paper.", "--yes"]).await;
        let answered = |status: &Value| standing(status, "DE") == "destroyed";
        setup.runner.until("the answer", &fr, &["recall", "status", &proposal], answered).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_recall_reaches_everybody_who_ever_received_it() {
    let mut setup = Setup::start(&["FR", "DE", "CA", "AU", "GB"], "quorum(1/2)").await;
    policies(&setup, &[("FR", "DE"), ("FR", "CA"), ("FR", "AU")]).await;
    let proposal = setup.draft("FR", &["DE", "CA", "AU"]).await;
    setup
        .refused(
            Exit::Conflict,
            "FR",
            Role::Operator,
            &["recall", "start", &proposal, "--reason", "r", "--yes"],
            &["never released"],
        )
        .await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE,CA,AU"]).await;
    for member in ["DE", "CA", "AU"] {
        held(&setup, member, &proposal).await;
    }
    // Germany must retain the record. Canada is suspended. Australia's node is down.
    let retain = ["recall", "retain", &proposal, "--reason", "order of the district court"];
    setup.approved("DE", Role::Operator, &retain).await;
    let ballot = setup.moved("FR", &["member", "suspend", "CA", "--statement", "A breach."]).await;
    for voter in ["FR", "DE", "AU", "GB"] {
        let open = setup.ballot(voter, &ballot, |_| true).await;
        if open["state"] == "open" {
            setup.approved(voter, Role::Operator, &["ballot", "vote", &ballot, "yes"]).await;
        }
    }
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
    let australia = setup.host_of("AU");
    setup.federation.kill(australia);

    setup
        .approved("FR", Role::Operator, &["recall", "start", &proposal, "--reason", "A source is at risk.", "--yes"])
        .await;
    let fr = setup.context("FR", Role::Operator);
    let status = ["recall", "status", &proposal];
    let two = |s: &Value| standing(s, "DE") == "retained" && standing(s, "CA") == "destroyed";
    let shown = setup.runner.until("two answers", &fr, &status, two).await;
    assert!(shown.to_string().contains("order of the district court"), "{shown}");
    assert!(!matches!(standing(&shown, "AU"), "destroyed" | "retained"), "{shown}");
    setup.refused(Exit::NotFound, "CA", Role::Operator, &["--stale-ok", "proposal", "show", &proposal], &[]).await;
    // Germany keeps it, but shows it to nobody any more.
    until_gone(&setup, "DE", &proposal).await;
    // The reason is not sent to partners.
    assert!(!setup.ok("DE", Role::Operator, &["recall", "list"]).await.to_string().contains("source is at risk"));

    // Australia comes back and deletes it at once. Germany does so when it is allowed to.
    setup.federation.spawn(australia).unwrap();
    setup.federation.wait_serving(australia, crate::support::PATIENCE).await.unwrap();
    setup.runner.until("Australia's answer", &fr, &status, |s| standing(s, "AU") == "destroyed").await;
    setup.approved("DE", Role::Operator, &["recall", "stop-retaining", &proposal]).await;
    let all = setup.runner.until("Germany's second answer", &fr, &status, |s| standing(s, "DE") == "destroyed").await;
    for party in all["parties"].as_array().unwrap() {
        assert_eq!(party["answer"]["payloadType"], "application/vnd.comity.recall-answer.v1+json", "{party}");
        assert_eq!(party["backup_days"], 30);
    }
    for member in ["DE", "CA", "AU"] {
        setup
            .refused(Exit::NotFound, member, Role::Operator, &["--stale-ok", "proposal", "show", &proposal], &[])
            .await;
        let data = setup.federation.host(member).unwrap().folder.join("data");
        for name in ["national.db", "national.db-wal"] {
            let bytes = std::fs::read(data.join(name)).unwrap_or_default();
            assert!(!String::from_utf8_lossy(&bytes).contains("quiet title"), "{member} {name}");
        }
    }
    let text = setup.read("FR", Role::Operator, &status).await;
    assert!(text.contains("destroyed") && text.contains("30 d"), "{text}");
    setup
        .refused(Exit::Conflict, "FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"], &["recalled"])
        .await;
}
