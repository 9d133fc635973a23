//! A recipient asks for assistance. France answers; Germany, which has records that fit, and Canada, which has none, decline.

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator, Policy};
use comity_tests::browser::Browser;
use serde_json::{Value, json};

use crate::console::browser::{act_as, axe, look};
use crate::console::records::{approve, pending, shown};
use crate::console::visitor::Visitor;
use crate::support::Setup;

const TASK: &str = "Reply to the request for assistance IIT 14";

async fn add(setup: &Setup, member: &str, noun: &str, document: &Value) -> String {
    let added = setup.ok(member, Operator, &[noun, "add", "-f", &setup.file("new.json", &document.to_string())]).await;
    added["id"].as_str().unwrap().to_owned()
}

async fn incident(setup: &Setup, member: &str, title: &str, date: &str) -> String {
    let marking = json!({"tier": "restricted", "releasable_to": ["OPCW"]});
    add(setup, member, "incident", &json!({"title": title, "marking": marking, "date": date, "place": "A"})).await
}

pub(super) async fn evidence(setup: &Setup, member: &str, title: &str, mut marking: Value, links: &[&str]) -> String {
    marking["releasable_to"] = json!(["OPCW"]);
    let document = json!({
        "title": title, "marking": marking, "material": "audio", "holder": "The service", "sha256": "ab".repeat(32), "bytes": 1,
        "links": links,
    });
    add(setup, member, "evidence", &document).await
}

/// With the console's form.
async fn permit(setup: &Setup, visitor: &Visitor, member: &str, party: &str, records: &[&str]) {
    visitor.act_as(&setup.context(member, Policy));
    let choices = format!("records={}&up_to=restricted&sources=no&until=", records.join("&records="));
    super::policies::request_with(visitor, &format!("/partners/{party}"), &choices);
    approve(setup, member).await;
}

async fn wait_for_states(setup: &Setup, member: &str, expected: Value) {
    let has_them = |listed: &Value| listed["inquiries"][0]["asked"] == expected;
    setup.runner.until("the replies", &setup.context(member, Operator), &["inquiry", "list"], has_them).await;
}

async fn fitting(setup: &Setup, member: &str, id: &str) -> Vec<String> {
    let found = setup.ok(member, Operator, &["inquiry", "records", id]).await;
    let records = found["records"].as_array().unwrap().iter();
    let mut titles: Vec<String> = records
        .map(|it| it[if it["kind"] == "proposal" { "kind" } else { "title" }].as_str().unwrap().into())
        .collect();
    titles.sort();
    titles
}

/// The marking and the content of everything that the asker has from a member.
async fn received_from(setup: &Setup, member: &str) -> Vec<Value> {
    let mut all = Vec::new();
    for noun in ["opinion", "incident", "evidence", "proposal"] {
        let listed = setup.ok("OPCW", Operator, &[noun, "list"]).await;
        for record in listed["records"].as_array().unwrap().iter().filter(|it| it["originator"] == member) {
            let shown = setup.ok("OPCW", Operator, &[noun, "show", record["id"].as_str().unwrap()]).await;
            all.push(json!([shown["banner"], shown["views"][1]["document"]["body"]]));
        }
    }
    all
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn one_member_answers_and_a_decline_is_the_same_with_and_without_a_record() {
    let setup = &Setup::start_with_recipients(&["FR", "DE", "CA"], &["OPCW"], "quorum(2/3)").await;
    let (visitor, entry) = (&Visitor::at(setup).await, &setup.listed("FR", &["FR", "DE"], "QASRELI, Bahur").await);
    let mut request = json!({
        "marking": {"tier": "restricted", "releasable_to": ["FR", "DE", "CA"]}, "case": "IIT 14", "entries": [entry],
        "incidents": [{"date": "2017-04", "place": "B"}], "wanted": "Flight <records>.", "use": "proceedings", "due": "2036-03-01",
    });
    let id = &add(setup, "OPCW", "inquiry", &request).await;
    setup.approved("OPCW", Operator, &["inquiry", "share", id, "--with", "FR,DE,CA"]).await;
    wait_for_states(setup, "OPCW", json!({"FR": "not_sent", "DE": "not_sent", "CA": "not_sent"})).await;
    for member in ["FR", "DE", "CA"] {
        permit(setup, visitor, "OPCW", member, &["inquiries"]).await;
        wait_for_states(setup, member, json!({member: "waiting"})).await;
    }
    let tape = Box::pin(france_answers(setup, visitor, id, entry)).await;
    Box::pin(the_others_decline(setup, visitor, id, entry)).await;

    // A reply is to one version of the request.
    let stale = setup.ok("FR", Operator, &["inquiry", "answer", id, &tape]).await;
    assert!(setup.read("OPCW", Operator, &["inquiry", "show", id, "--document"]).await.contains("wanted:"));
    request["wanted"] = json!("More.");
    let edit = ["inquiry", "edit", id, "-f", &setup.file("new.json", &request.to_string())];
    setup.refused(Exit::Conflict, "OPCW", Operator, &edit, &["--end-shares"]).await;
    setup.ok("OPCW", Operator, &[&edit[..], &["--end-shares"]].concat()).await;
    setup.approved("OPCW", Operator, &["inquiry", "share", id, "--with", "FR"]).await;
    wait_for_states(setup, "FR", json!({"FR": "waiting"})).await;
    setup
        .refused(Exit::Conflict, "FR", Approver, &["approve", "yes", stale["id"].as_str().unwrap()], &["changed"])
        .await;
    setup.approved("FR", Operator, &["inquiry", "answer", id, &tape]).await;
    wait_for_states(setup, "OPCW", json!({"FR": "answered"})).await;
    setup.ok("OPCW", Operator, &["inquiry", "withdraw", id, "--yes"]).await;
    wait_for_states(setup, "FR", Value::Null).await;
    setup.refused(Exit::NotFound, "FR", Operator, &["inquiry", "decline", id], &[]).await;
}

/// Returns the evidence that was shared.
async fn france_answers(setup: &Setup, visitor: &Visitor, id: &str, entry: &str) -> String {
    permit(setup, visitor, "FR", "OPCW", &["incidents", "evidence", "answers"]).await;
    let attack = incident(setup, "FR", "Attack", "2017-04-04").await;
    let earlier = incident(setup, "FR", "Earlier", "2013").await;
    incident(setup, "FR", "Unrelated", "2018").await;
    let tape = evidence(setup, "FR", "Tape", json!({"tier": "restricted"}), &[&attack]).await;
    let secret = evidence(setup, "FR", "Source", json!({"tier": "secret"}), &[entry, &earlier]).await;
    let lead = evidence(setup, "FR", "Lead", json!({"tier": "restricted", "handling": "never"}), &[]).await;
    assert_eq!(fitting(setup, "FR", id).await, ["Attack", "Earlier", "Source", "Tape", "proposal"]);
    for (record, words) in [(&secret, "would see nothing"), (&lead, "never be used"), (&lead, "release grant")] {
        setup.refused(Exit::Conflict, "FR", Operator, &["inquiry", "answer", id, &tape, record], &[words]).await;
    }

    let (page, form) = (format!("/inquiries/{id}"), format!("/inquiries/{id}/answer"));
    visitor.act_as(&setup.context("FR", Operator));
    assert!(shown(visitor, "/", TASK).await.contains("1 March 2036"));
    assert!(!shown(visitor, &page, "SECRET").await.contains("<records>"));
    assert_eq!(visitor.send(&form, "others=").status, 422);
    let asked = visitor.send(&form, &format!("records={tape}&others={}", attack.to_lowercase())).text;
    assert!(asked.contains("Awaiting approval"), "{asked}");
    let approval = format!("/approvals/{}", pending(setup, "FR").await);
    visitor.act_as(&setup.context("FR", Approver));
    assert!(shown(visitor, &approval, "What is wanted").await.contains("Tape"));
    {
        let axe = axe();
        let (mut browser, second) = (Browser::start().unwrap(), Visitor::at(setup).await);
        browser.open(&second.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &second, &setup.context("FR", Operator));
        for (page, name) in [(&page, "inquiry"), (&form, "inquiry-answer"), (&approval, "inquiry-approval")] {
            look(&mut browser, &axe, &second.address, page, name);
        }
    }
    approve(setup, "FR").await;
    wait_for_states(setup, "OPCW", json!({"FR": "answered", "DE": "waiting", "CA": "waiting"})).await;
    assert_eq!(fitting(setup, "OPCW", id).await, ["Attack", "Tape"]);
    setup.refused(Exit::Conflict, "FR", Operator, &["inquiry", "decline", id], &["already"]).await;

    // An end that was approved meanwhile stays.
    let overtaken = setup.ok("FR", Operator, &["inquiry", "answer", id, &earlier]).await;
    let overtaken = overtaken["id"].as_str().unwrap();
    setup.approved("FR", Operator, &["incident", "share", &earlier, "--with", "OPCW", "--until", "90d"]).await;
    setup.ok("FR", Approver, &["approve", "show", overtaken]).await;
    setup.refused(Exit::Conflict, "FR", Approver, &["approve", "yes", overtaken], &["DECIDED_SINCE"]).await;

    let people = setup.file("people.yaml", "default: {tier: secret}\npeople: {desk-1: {tier: official}}");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
    wait_for_states(setup, "FR", Value::Null).await;
    for command in [["inquiry", "records", id], ["inquiry", "decline", id], ["approve", "show", overtaken]] {
        setup.refused(Exit::NotFound, "FR", Operator, &command, &[]).await;
    }

    // Nothing fits through a record that the person is not cleared for.
    let people = setup.file("people.yaml", "default: {tier: secret}\npeople: {desk-1: {tier: restricted}}");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
    assert!(!fitting(setup, "FR", id).await.iter().any(|title| title == "Earlier" || title == "Source"));
    tape
}

async fn the_others_decline(setup: &Setup, visitor: &Visitor, id: &str, entry: &str) {
    evidence(setup, "DE", "Hidden", json!({"tier": "restricted"}), &[entry]).await;
    assert_eq!([fitting(setup, "DE", id).await.len(), fitting(setup, "CA", id).await.len()], [1, 0]);
    for member in ["DE", "CA"] {
        visitor.act_as(&setup.context(member, Operator));
        assert!(visitor.send(&format!("/inquiries/{id}/decline"), "").text.contains("Awaiting approval"));
        approve(setup, member).await;
        shown(visitor, "/", "the requester cannot see it").await;
        permit(setup, visitor, member, "OPCW", &["evidence", "answers"]).await;
        visitor.act_as(&setup.context(member, Operator));
        assert!(!visitor.get("/").text.contains(TASK));
    }
    wait_for_states(setup, "OPCW", json!({"FR": "answered", "DE": "declined", "CA": "declined"})).await;
    let from_germany = received_from(setup, "DE").await;
    assert_eq!(from_germany[0][1]["inquiry_reply"]["declined"], true);
    assert_eq!(from_germany, received_from(setup, "CA").await);
    visitor.act_as(&setup.context("OPCW", Operator));
    shown(visitor, "/inquiries", "Replies: 3 of 3").await;
    shown(visitor, "/news", "Reply sent by Germany: request for assistance IIT 14").await;
}
