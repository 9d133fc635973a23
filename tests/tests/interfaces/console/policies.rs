//! A policy officer unblocks a message, replaces a hand-written policy, and keeps a group of partners.

use comity_core::Role::{Approver, Operator, Policy};
use comity_tests::browser::Browser;
use serde_json::Value;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const CHOICES: &str = "records=proposals&records=answers&up_to=confidential&sources=no&until=";
const FRENCH_OFFICER: &str = "fr-policy-legal-1";

#[track_caller]
fn assert_has(page: &str, expected: &[&str]) {
    for text in expected {
        assert!(page.contains(text), "{text}: {page}");
    }
}

/// Decides the only pending approval of a member.
async fn decide(setup: &Setup, member: &str, answer: &[&str]) {
    let waiting = setup.ok(member, Approver, &["approve", "list"]).await;
    let id = waiting["approvals"][0]["id"].as_str().unwrap();
    setup.ok(member, Approver, &["approve", "show", id]).await;
    setup.ok(member, Approver, &[&["approve"], answer, &[id]].concat()).await;
}

/// Fills in the form of a partner or group, requests approval, and returns the preview.
fn request(visitor: &Visitor, page: &str) -> String {
    request_with(visitor, page, CHOICES)
}

pub(super) fn request_with(visitor: &Visitor, page: &str, choices: &str) -> String {
    let preview = visitor.send(&format!("{page}/change"), choices).text;
    let action = format!("{page}/preview");
    let sent = visitor.ask("POST", &action, &keys(&preview, &action));
    assert_eq!(sent.goes_on.as_deref(), Some(page), "{}", sent.text);
    assert_has(&visitor.get(page).text, &["href=\"/approvals/"]);
    preview
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_officer_unblocks_a_message_replaces_a_hand_written_policy_and_keeps_a_group() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let ends = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(48);
    let policy = format!(
        "@id(\"by-hand\")\n@until(\"{ends:.0}\")\npermit(principal, action, resource) when {{ resource.kind == \"proposal\" && resource.tier <= 3 }};\n"
    );
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &setup.file("by-hand.cedar", &policy)]).await;
    let proposal = setup.draft("FR", &["DE", "CA"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    setup
        .runner
        .until("the proposal", &setup.context("DE", Operator), &["proposal", "show", &proposal], |_| true)
        .await;

    a_blocked_question_is_delivered(&setup, &visitor, &proposal).await;
    a_hand_written_policy_is_replaced(&setup, &visitor, &proposal).await;
    a_group_gets_one_policy(&setup, &visitor, &proposal).await;
}

/// Waits until a member has a message that the other one wrote.
async fn await_message(setup: &Setup, member: &str, proposal: &str) {
    let is_there =
        |found: &Value| found["records"].as_array().is_some_and(|all| all.iter().any(|it| it["originator"] != member));
    let list = ["opinion", "list", "--on", proposal];
    setup.runner.until("the message", &setup.context(member, Operator), &list, is_there).await;
}

/// Germany has no policy for France.
async fn a_blocked_question_is_delivered(setup: &Setup, visitor: &Visitor, proposal: &str) {
    let (say, task) = (format!("/proposals/{proposal}/say"), "Review the policy for France");
    visitor.act_as("de-operator-desk-1");
    visitor.send(&say, "stance=concern&text=Too+blunt");
    decide(setup, "DE", &["no", "--reason", "Reword it."]).await;
    assert_has(&visitor.get(&say).text, &[">Not sent<", "Withdraw this message"]);
    visitor.send(&say, "stance=question&text=Why");
    assert_has(&visitor.get(&say).text, &[">Awaiting approval<"]);
    decide(setup, "DE", &["yes"]).await;
    let shown = visitor.get(&say).text;
    assert_has(&shown, &[">Blocked<", "France cannot see it", "has no sharing policy"]);
    assert!(!shown.contains(">Awaiting approval<"), "{shown}");

    visitor.act_as("de-policy-legal-1");
    assert_has(&visitor.get("/").text, &[task, "href=\"/partners/FR\""]);
    assert_has(&visitor.get("/partners").text, &["Blocking a message"]);
    assert_has(&visitor.get("/partners/FR").text, &["Blocked messages", "DE-O-"]);
    let too_low = visitor.send("/partners/FR/change", &CHOICES.replace("confidential", "restricted")).text;
    assert_has(&too_low, &["would remain blocked: 1", "at least “Confidential”"]);
    let preview = request(visitor, "/partners/FR");
    assert!(preview.contains("DE-O-") && !preview.contains("would remain blocked"), "{preview}");
    assert!(!visitor.get("/").text.contains(task), "the new policy awaits approval");
    decide(setup, "DE", &["yes"]).await;
    assert!(!visitor.get("/").text.contains(task));
    await_message(setup, "FR", proposal).await;
    visitor.act_as("de-operator-desk-1");
    let shown = visitor.get(&say).text;
    assert!(shown.contains(">Shared<") && !shown.contains(">Blocked<"), "{shown}");
    assert_eq!(shown.matches("Withdraw this message").count(), 2, "also the one that was delivered: {shown}");
}

/// France's policy for Germany allows only proposals, so it blocks the reply.
async fn a_hand_written_policy_is_replaced(setup: &Setup, visitor: &Visitor, proposal: &str) {
    visitor.act_as("fr-operator-desk-1");
    visitor.send(&format!("/proposals/{proposal}/say"), "parties=DE&text=Because");
    decide(setup, "FR", &["yes"]).await;
    assert_has(&visitor.get("/").text, &["Answer Germany"]);
    visitor.act_as(FRENCH_OFFICER);
    assert_has(&visitor.get("/").text, &["Renew the policy for Germany", "Review the policy for Germany"]);
    assert_has(&visitor.get("/partners/DE").text, &["written by hand", "resource.tier &#60;= 3", "Replace the policy"]);
    let preview = format!("/partners/DE/preview?{CHOICES}");
    check_accessibility(visitor, &["/partners/DE", "/partners/DE/change", &preview]);
    assert_has(&request(visitor, "/partners/DE"), &["replaces the whole of a policy", "FR-O-"]);
    decide(setup, "FR", &["yes"]).await;
    assert_has(&visitor.get("/partners/DE").text, &["Germany may read our proposals and our replies"]);
    await_message(setup, "DE", proposal).await;
}

async fn a_group_gets_one_policy(setup: &Setup, visitor: &Visitor, proposal: &str) {
    let (group, task) = ("/groups/@new", "extend the policy of the group “new” to Canada");
    let wrong = visitor.send("/groups/new", "name=1+x&others=Atlantis");
    assert_eq!(wrong.status, 422);
    assert_has(&wrong.text, &["Enter a name of up to 32", "“Atlantis” is not a recognised state"]);
    assert_has(
        &visitor.send("/groups/new", "name=New&members=DE&others=Portugal").text,
        &["Portugal", "Not in the coalition"],
    );
    for name in ["all", "new"] {
        assert_has(&visitor.send("/groups/new", &format!("name={name}&members=CA")).text, &["already exists"]);
    }
    request(visitor, group);
    decide(setup, "FR", &["yes"]).await;
    assert_has(&visitor.get("/groups").text, &["Each member of the group may read our proposals"]);
    assert_has(&visitor.get("/partners/DE").text, &["Germany may read our proposals", "Change the policy"]);

    // Canada joins while a preview and the form for the members are open.
    let (members, preview) = (format!("{group}/members"), format!("{group}/preview"));
    let wider = format!("{preview}?{}", CHOICES.replace("confidential", "secret"));
    let (old_members, old_preview) =
        (keys(&visitor.get(&members).text, &members), keys(&visitor.get(&wider).text, &preview));
    visitor.send(&members, "members=DE&members=CA");
    assert_has(&visitor.ask("POST", &preview, &old_preview).text, &["A colleague made a change"]);
    assert_has(
        &visitor.ask("POST", &members, &format!("{old_members}&members=DE")).text,
        &["A colleague changed the members"],
    );

    let (decision, delete) = (format!("{group}/decide"), format!("{group}/delete"));
    assert_has(&visitor.get("/").text, &[task, &decision]);
    check_accessibility(visitor, &["/groups", group, &members, &wider, &decision, &delete]);
    assert_eq!(visitor.send(&decision, "decision=extend").status, 422);
    assert_has(&visitor.send(&decision, "parties=CA&decision=decline").text, &["will not be extended to Canada"]);
    assert!(!visitor.get("/").text.contains(task));
    // A partner that leaves and returns is decided on again.
    visitor.send(&members, "members=DE");
    visitor.send(&members, "members=DE&members=CA");
    visitor.send(&decision, "parties=CA&decision=extend");
    assert!(!visitor.get("/").text.contains(task), "the extension awaits approval");
    decide(setup, "FR", &["yes"]).await;

    visitor.act_as("fr-operator-desk-1");
    let share = format!("/proposals/{proposal}/share");
    assert_has(&visitor.get(&share).text, &["Group “new”", "value=\"CA.DE\""]);
    visitor.send(&share, "parties=CA&parties=CA.DE");
    decide(setup, "FR", &["yes"]).await;
    setup.runner.until("the proposal", &setup.context("CA", Operator), &["proposal", "show", proposal], |_| true).await;

    visitor.act_as(FRENCH_OFFICER);
    assert_has(&visitor.send(&delete, "").text, &["has been deleted"]);
    assert_eq!(visitor.get(group).status, 404);
    assert_has(&visitor.get("/partners/CA").text, &["Canada may read our proposals"]);
}

fn check_accessibility(visitor: &Visitor, paths: &[&str]) {
    let axe = axe();
    let mut browser = Browser::start().unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(&mut browser, visitor, FRENCH_OFFICER);
    for path in paths {
        let name = path.split('?').next().unwrap().replace('/', "-");
        look(&mut browser, &axe, &visitor.address, path, &format!("policies{name}"));
    }
}
