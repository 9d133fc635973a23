//! What a ballot's page and its approver are told is what then happens.

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_core::members::rule::BallotKind;
use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look, send, text};
use crate::console::visitor::{Visitor, keys};
use crate::support::{Setup, flat};

async fn shown(visitor: &Visitor, page: &str, words: &str) -> String {
    wait_until(words, async || {
        let text = visitor.get(page).text;
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
    .await
}

/// Germany's operator and approver both read `stated` about an answer, and give it.
async fn answer(setup: &Setup, visitor: &Visitor, ballot: &str, choice: &str, stated: &[&str]) {
    let page = format!("/ballots/{ballot}");
    setup.ballot("DE", ballot, |ballot| ballot["public_part"].is_object()).await;
    visitor.act_as("de-operator-desk-1");
    let form = visitor.get(&page).text;
    let note = form.split(&format!("value=\"{choice}\"")).nth(1).unwrap().split("</div>").next().unwrap();
    assert!(stated.iter().all(|words| note.contains(words)), "{note}");
    visitor.send(&page, &format!("choice={choice}&reason=Our+reason."));
    let waiting = setup.ok("DE", Approver, &["approve", "list"]).await;
    let id = waiting["approvals"][0]["id"].as_str().unwrap();
    assert!(flat(&setup.read("DE", Approver, &["approve", "show", id]).await).contains("if approved"));
    visitor.act_as("de-approver-desk-2");
    let approval = format!("/approvals/{id}");
    let text = visitor.get(&approval).text;
    assert!(stated.iter().all(|words| text.contains(words)), "{text}");
    assert!(visitor.send(&approval, "approve=yes").text.contains("Approved and carried out"));
}

/// As [`answer`], with a yes.
async fn answer_in_a_browser(setup: &Setup, visitor: &Visitor, axe: &str, ballot: &str, stated: &[&str]) {
    setup.ballot("DE", ballot, |ballot| ballot["public_part"].is_object()).await;
    let browser = &mut Browser::start().unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    let mut page = format!("/ballots/{ballot}");
    for (person, name, done) in [
        ("de-operator-desk-1", "delisting", "It now awaits a colleague’s approval"),
        ("de-approver-desk-2", "delisting-approval", "Approved and carried out"),
    ] {
        act_as(browser, visitor, person);
        look(browser, axe, &visitor.address, &page, name);
        let shown = text(browser);
        assert!(stated.iter().all(|words| shown.contains(words)), "{shown}");
        browser.fill("input[value='yes']", "").unwrap();
        let said = send(browser);
        assert!(said.contains(done), "{said}");
        let waiting = setup.ok("DE", Approver, &["approve", "list"]).await;
        page = format!("/approvals/{}", waiting["approvals"][0]["id"].as_str().unwrap_or_default());
    }
}

/// France votes after Germany's approver has read that Germany's yes leaves the ballot open. Returns the entry.
async fn listed_after_a_second_reading(setup: &Setup, visitor: &Visitor) -> String {
    let ballot = setup.table("FR", &setup.draft_of("FR", "OSTREVAN, Milo", "The case.").await).await;
    setup.ballot("DE", &ballot, |ballot| ballot["public_part"].is_object()).await;
    let asked = setup.ok("DE", Operator, &["ballot", "vote", &ballot, "yes"]).await;
    let id = asked["id"].as_str().unwrap();
    assert_eq!(setup.ok("DE", Approver, &["approve", "show", id]).await["consequences"][0]["code"], "OPEN");
    visitor.act_as("de-approver-desk-2");
    let page = format!("/approvals/{id}");
    let form = format!("{}&approve=yes", keys(&visitor.get(&page).text, &page));

    setup.vote("FR", &ballot).await;
    let now = setup.ballot("DE", &ballot, |ballot| ballot["votes"][0].is_object()).await;
    let yes = now["answers"].as_array().unwrap().iter().find(|it| it["arguments"]["choice"] == "yes").unwrap();
    assert_eq!(yes["consequences"][0]["code"], "ENDS_NOW");
    setup.refused(Exit::Conflict, "DE", Approver, &["approve", "yes", id], &["its effect has changed"]).await;
    let stopped = visitor.ask("POST", &page, &form).text;
    assert!(stopped.contains("would now close a ballot") && stopped.contains("closes immediately"), "{stopped}");
    assert!(visitor.send(&page, "approve=yes").text.contains("Approved and carried out"));
    let adopted = setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await;
    adopted["entry"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn each_answer_does_what_its_page_said() {
    let setup = Setup::start_by(&["FR", "DE"], "unanimity", &[(BallotKind::Merge, "no_objection")]).await;
    let mut visitor = Visitor::at(&setup).await;

    // An abstention under unanimity. Only France still holds a record with the name.
    let proposal = setup.draft_of("FR", "TALVERI, Nadja", "The case.").await;
    let rejected = setup.table("FR", &proposal).await;
    let page = format!("/ballots/{rejected}");
    visitor.act_as("de-operator-desk-1");
    shown(&visitor, &page, "This name is not public yet").await;
    let printed = flat(&setup.read("DE", Operator, &["ballot", "show", &rejected]).await);
    assert!(printed.contains("vote abstain the ballot ends immediately, rejected; this is a veto"), "{printed}");
    answer(&setup, &visitor, &rejected, "abstain", &["closes immediately", "This is a veto.", "never published"]).await;
    assert!(!shown(&visitor, &page, "has been erased in every state").await.contains("TALVERI"));
    assert!(!visitor.get("/ballots?all=yes").text.contains("TALVERI"));
    visitor.act_as("fr-operator-desk-1");
    assert!(shown(&visitor, &page, "has been erased in every state").await.contains("Designate TALVERI, Nadja"));
    assert!(visitor.get("/ballots?all=yes").text.contains("TALVERI, Nadja"));
    for command in [["ballot", "list"].as_slice(), &["ballot", "show", &rejected]] {
        assert!(setup.read("FR", Operator, command).await.contains("TALVERI, Nadja"));
        assert!(!setup.read("DE", Operator, command).await.contains("TALVERI"));
    }

    // The silence procedure.
    let entry = setup.listed("FR", &["FR", "DE"], "VELDRANE, Ivo").await;
    let other = listed_after_a_second_reading(&setup, &visitor).await;
    visitor.act_as("de-operator-desk-1");
    shown(&visitor, &format!("/list/{entry}/merge?name={other}"), &format!("merge?with={other}")).await;
    shown(&visitor, &format!("/list/{entry}/merge?name={entry}"), "No other listed entry").await;
    let merger = setup.moved("FR", &["list", "merge", &other, "--into", &entry, "--statement", "One man."]).await;
    shown(&visitor, &format!("/ballots/{merger}"), "the motion lapses, as too few states").await;
    answer(&setup, &visitor, &merger, "hold", &["The hold of Germany lasts until"]).await;
    setup.ballot("DE", &merger, |ballot| ballot["silence"]["complete_time"].is_null()).await;
    answer(&setup, &visitor, &merger, "object", &["closes immediately", "This is a veto."]).await;
    setup.ballot("FR", &merger, |ballot| ballot["state"] == "rejected").await;

    // One yes ends a delisting for mistaken identity, and erases the text.
    let delist = ["list", "delist", &entry, "--ground", "mistaken_identity", "--statement", "Another man."];
    let delisting = setup.moved("FR", &delist).await;
    let stated = ["closes immediately: the motion is adopted", "permanently erased"];
    answer_in_a_browser(&setup, &visitor, &axe(), &delisting, &stated).await;
    visitor.read_in("fr");
    let page = format!("/ballots/{delisting}");
    shown(&visitor, &page, "La proposition a été adoptée.").await;
    wait_until("the name is erased", async || {
        let text = visitor.get(&page).text;
        if text.contains("VELDRANE") { Err(text) } else { Ok(()) }
    })
    .await;
}
