//! Somebody asks to be taken off the list. The member that they wrote to registers the request, and the member that
//! proposed the entry answers it.

use comity_cli::Exit;
use comity_core::Role::{self, Operator};
use comity_proto::v1::RecordKind;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::exchange_bad_input::Partner;
use crate::support::Setup;

const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn allow_by_policy(setup: &Setup, of: &str, party: &str) {
    let file = setup.file(&format!("{of}-{party}.cedar"), READS);
    setup.approved(of, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
}

/// Waits until a member's operator finds a request in this state.
async fn until(setup: &Setup, member: &str, id: &str, state: &str) -> Value {
    let of = |found: &Value| found["requests"].as_array().unwrap().iter().find(|it| it["id"] == id).cloned();
    let wanted = |found: &Value| of(found).is_some_and(|request| request["state"] == state);
    let operator = setup.context(member, Operator);
    of(&setup.runner.until("the request", &operator, &["delisting", "list"], wanted).await).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_waits_for_the_proposers_answer_and_its_sender_is_not_shared() {
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    let entry = setup.listed("FR", &["FR"], "QASRELI, Bahur").await;
    let [received, due, from] = ["2026-01-12", "2036-04-12", "The lawyer Nemo, in Geneva"];
    let register =
        ["delisting", "register", &entry, "--received", received, "--due", due, "--from", from, "-m", "In French."];

    // Nobody is told before another person has approved and the policy lets it through.
    setup.agreed("DE").await;
    let reads_requests = |status: &Value| status["peers"][0]["document_version"] == 4;
    setup
        .runner
        .until("the partner's version", &setup.context("DE", Role::Admin), &["node", "status"], reads_requests)
        .await;
    let asked = setup.ok("DE", Operator, &register).await;
    let (approval, id) = (asked["id"].as_str().unwrap(), asked["resource"].as_str().unwrap());
    until(&setup, "DE", id, "not_sent").await;
    setup.approve("DE", approval).await;
    until(&setup, "DE", id, "not_sent").await;
    allow_by_policy(&setup, "DE", "FR").await;
    let at_home = until(&setup, "DE", id, "waiting").await;
    assert_eq!((&at_home["from"], &at_home["proposer"]), (&from.into(), &"FR".into()));
    let there = until(&setup, "FR", id, "waiting").await;
    assert_eq!((&there["from"], &there["note"], &there["due"]), (&"".into(), &"In French.".into(), &due.into()));
    let received = setup.ok("FR", Operator, &["opinion", "show", id]).await;
    assert_eq!(received["kind"], "delisting_request");
    assert!(!received.to_string().contains("Nemo"));

    // Only the proposer answers. Its answer counts once another person has approved it.
    let refuse = ["delisting", "refuse", id, "--reason", "The reasons hold."];
    setup.refused(Exit::NotFound, "DE", Operator, &refuse, &["comity delisting list"]).await;
    // The same words in an opinion on another member's own proposal are not an answer.
    let text = format!("The request for delisting {id} is refused.\n\nNot ours to say.");
    let about = setup.draft_of("DE", "ROE, Rita", "Another case.").await;
    let opinion = json!({ "marking": { "tier": "official" }, "about": about, "stance": "support", "text": text });
    let staff = Staff::of(&setup.federation, "DE".parse().unwrap()).unwrap();
    staff.draft(RecordKind::Opinion, &opinion.to_string()).await.unwrap();
    assert_eq!(setup.ok("DE", Operator, &["delisting", "list"]).await["requests"][0]["state"], "waiting");
    allow_by_policy(&setup, "FR", "DE").await;
    let refused = setup.ok("FR", Operator, &refuse).await;
    until(&setup, "FR", id, "waiting").await;
    setup.approve("FR", refused["id"].as_str().unwrap()).await;
    for member in ["FR", "DE"] {
        assert_eq!(until(&setup, member, id, "refused").await["because"], "The reasons hold.");
    }
    setup.refused(Exit::Conflict, "FR", Operator, &refuse, &["answered already"]).await;

    // A motion to delist also answers a request. A request that the proposer itself received involves no other member.
    let own = setup.ok("FR", Operator, &register).await["id"].as_str().unwrap().to_owned();
    assert_eq!(until(&setup, "FR", &own, "waiting").await["from"], from);
    let delist = ["list", "delist", &entry, "--ground", "other", "--statement", "It ends."];
    setup.approved("FR", Operator, &delist).await;
    let tabled = until(&setup, "FR", &own, "tabled").await;
    assert_eq!(tabled["ballot"].as_str().unwrap().len(), 64);
    let others = setup.ok("DE", Operator, &["delisting", "list"]).await;
    assert!(others["requests"].as_array().unwrap().iter().all(|request| request["id"] != own.as_str()), "{others}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_and_a_refusal_that_a_partner_cannot_read_are_held_back_until_it_can() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(1/3)").await;
    let of_fr = setup.listed("FR", &["FR"], "QASRELI, Bahur").await;
    let of_de = setup.listed("DE", &["DE"], "ROE, Rita").await;
    let operator = setup.context("FR", Operator);
    let is_listed = |_: &Value| true;
    setup.runner.until("DE's entry", &operator, &["list", "show", &of_de], is_listed).await;
    let reads_requests = |status: &Value| {
        status["peers"].as_array().unwrap().iter().any(|peer| peer["member"] == "DE" && peer["document_version"] == 4)
    };
    setup.runner.until("DE's version", &setup.context("FR", Role::Admin), &["node", "status"], reads_requests).await;
    allow_by_policy(&setup, "FR", "DE").await;
    allow_by_policy(&setup, "DE", "FR").await;
    let register = |entry, received| ["delisting", "register", entry, "--received", received, "--due", "2036-04-12"];
    let record_of = |approval: Value| approval["resource"].as_str().unwrap().to_owned();
    let request = record_of(setup.approved("FR", Operator, &register(of_de.as_str(), "2026-01-12")).await);
    let received = record_of(setup.approved("DE", Operator, &register(of_fr.as_str(), "2026-01-12")).await);
    until(&setup, "FR", &received, "waiting").await;
    let refuse = ["delisting", "refuse", &received, "--reason", "The reasons hold."];
    setup.approved("FR", Operator, &refuse).await;

    // The test acts as a node of DE that names no version.
    let host = setup.host_of("DE");
    setup.federation.kill(host);
    Partner::of(&setup.federation, "DE").await.open(&[]).await.unwrap();
    until(&setup, "FR", &request, "not_sent").await;
    until(&setup, "FR", &received, "waiting").await;

    setup.federation.spawn(host).unwrap();
    until(&setup, "FR", &request, "waiting").await;
    until(&setup, "FR", &received, "refused").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_request_is_refused_with_its_field() {
    let setup = Setup::start(&["FR", "DE"], "quorum(1/2)").await;
    let entry = setup.listed("FR", &["FR"], "QASRELI, Bahur").await;
    for (received, due, entry, exit, named) in [
        ("2036-01-12", "2036-04-12", entry.as_str(), Exit::Error, "received"),
        ("2026-01-12", "2026-01-11", entry.as_str(), Exit::Error, "due"),
        ("2026-01", "2026-04-12", entry.as_str(), Exit::Error, "received"),
        ("2026-01-12", "2026-04-12", "CW-2026-0999", Exit::NotFound, "CW-2026-0999"),
    ] {
        let register = ["delisting", "register", entry, "--received", received, "--due", due];
        setup.refused(exit, "FR", Operator, &register, &[named]).await;
    }
    let none = setup.ok("FR", Operator, &["delisting", "list"]).await;
    assert_eq!(none["requests"].as_array().unwrap().len(), 0);
}
