//! The register of evidence: editing and attaching references, and sharing them with their case.

use comity_core::Role::Operator;
use comity_testkit::wait_until_blocking;
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{act_as, answer, axe, look, path, send, text};
use crate::console::states::{allow_reading, assert_shows, shown};
use crate::console::visitor::Visitor;
use crate::support::Setup;

/// Registers evidence for nobody but the ministry, and returns its id.
fn register(visitor: &Visitor, about: &str, title: &str) -> String {
    let fields = format!("sha256={}&material=video&marking.tier=restricted&marking.handling=never", "ab".repeat(32));
    let shown = visitor.send(&format!("/evidence/new?about={about}"), &format!("{fields}&title={title}")).text;
    assert!(shown.contains("Registered: ") && !shown.contains("You can share"), "{shown}");
    shown.split("href=\"/evidence/").nth(1).unwrap().split('/').next().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_register_comes_in_parts_and_its_filter_reaches_beyond_the_first() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let proposal = setup.draft("FR", &[]).await;
    register(&visitor, &proposal, "The+crater");
    for number in 0..100 {
        register(&visitor, &proposal, &format!("Film+{number}"));
    }

    let first = visitor.get("/evidence").text;
    assert!(first.contains("Film 0<") && first.contains("Film 99<") && !first.contains("The crater"), "{first}");
    assert!(first.contains("100 in this part") && first.contains(">withdrawn</option>"), "{first}");
    let position = first.split("href=\"/evidence?from=").nth(1).unwrap().split('"').next().unwrap();
    let second = visitor.get(&format!("/evidence?from={position}")).text;
    assert!(second.contains("The crater") && !second.contains("Film 0<"), "{second}");
    assert_shows(&visitor, "/evidence?filter=crater", "1 of 101 match the filter");
    assert_shows(&visitor, "/evidence?sort=-1", "The crater");
    assert_shows(&visitor, &format!("/evidence?from={position}&filter=film"), "100 of 101 match the filter");
}

#[tokio::test(flavor = "multi_thread")]
async fn evidence_is_edited_and_attached_to_what_a_search_finds() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let (entry, proposal) = (setup.listed("FR", &["FR"], "KEFRA, Mira").await, setup.draft("FR", &[]).await);
    let incident = json!({ "title": "Kefra", "marking": { "tier": "secret" }, "date": "2018", "place": "Kefra" });
    let incident = setup.file("incident.json", &incident.to_string());
    let incident = setup.ok("FR", Operator, &["incident", "add", "-f", &incident]).await;
    let incident = incident["id"].as_str().unwrap();
    let id = register(&visitor, &proposal, "A+film");
    let (page, attach) = (format!("/evidence/{id}"), format!("/evidence/{id}/attach"));
    let stored = async || setup.ok("FR", Operator, &["evidence", "show", &id]).await["document"].take();

    let mut expected = stored().await;
    visitor.send(&format!("{page}/edit?page=description"), "title=The+crater&reliability=B");
    for found in [&format!("value=\"{entry}\""), &format!("value=\"{incident}\""), "<strong>SECRET"] {
        assert_shows(&visitor, &format!("{attach}?name=kefra"), found);
    }
    for unknown in ["FR-P-8K3M9QXT2V4N6R7W", "CW-2020-0009"] {
        assert_eq!(visitor.send(&attach, &format!("links={unknown}")).status, 422);
        assert_eq!(visitor.get(&format!("/evidence/new?about={unknown}")).status, 404);
    }
    assert_shows(&visitor, &format!("/evidence?about={entry}"), &format!("{attach}?about={entry}"));
    assert_shows(&visitor, &format!("{attach}?about={entry}"), &format!("value=\"{entry}\" checked"));
    let saved = visitor.send(&attach, &format!("links={entry}&links={incident}&detach={proposal}")).text;
    assert!(saved.contains("KEFRA, Mira") && saved.contains("<strong>SECRET"), "{saved}");
    (expected["title"], expected["reliability"]) = (json!("The crater"), json!("B"));
    expected["links"] = json!([incident, entry]);
    assert_eq!(stored().await, expected);
    for address in [&format!("/list/{entry}"), &format!("/incidents/{incident}"), "/evidence?name=crater"] {
        assert_shows(&visitor, address, "The crater");
    }
    assert!(!visitor.get("/evidence?tag=shared").text.contains("The crater"));

    // The marking's page returns only to a page of the console.
    for (back, next) in [("/evidence", "Search all evidence"), ("//example.org", "Review the full text")] {
        let saved = visitor.send(&format!("{page}/edit?page=marking&back={back}"), "marking.tier=confidential").text;
        assert!(saved.contains(next) && saved.contains("CONFIDENTIAL"), "{saved}");
    }
    setup.ok("FR", Operator, &["evidence", "withdraw", &id, "--yes"]).await;
    assert!(!visitor.get("/evidence").text.contains("The crater"));
    assert_shows(&visitor, &attach, "can no longer be edited");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_file_reaches_the_partners_register_with_its_case_under_one_approval() {
    let (axe, setup) = (axe(), Setup::start(&["FR", "DE"], "quorum(2/2)").await);
    let (visitor, proposal) = (Visitor::at(&setup).await, setup.draft("FR", &["DE"]).await);
    allow_reading(&setup, "FR", "DE").await;
    visitor.act_as("fr-operator-desk-1");
    let kept = register(&visitor, &proposal, "Stays+at+home");
    visitor.send(&format!("/evidence/{kept}/edit?page=marking"), "marking.releasable_to=DE");
    let (browser, address) = (&mut Browser::start().unwrap(), visitor.address.as_str());
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(browser, &visitor, "fr-operator-desk-1");
    let follow = |browser: &mut Browser, end: &str| browser.click(&format!("a[href$='{end}']")).unwrap();

    follow(browser, "/evidence");
    follow(browser, "/evidence/new");
    browser.choose_file("input[type='file']", setup.file("tape.wav", "a recording").as_ref()).unwrap();
    wait_until_blocking("the hash", || browser.find("document.querySelector('[name=sha256]').value").unwrap() != "");
    browser.fill("input[value='recording']", "").unwrap();
    let refused = send(browser);
    assert!(refused.contains("Enter a title") && !refused.contains("tape.wav"), "{refused}");
    browser.fill("input[name='title']", "The call").unwrap();
    assert!(send(browser).contains("Registered: The call"));
    browser.set_scripts(false).unwrap();
    let reference = path(browser);
    follow(browser, "/attach");
    browser.fill("#search", "quiet").unwrap();
    browser.click("main [role=search] button").unwrap();
    look(browser, &axe, address, &format!("{reference}/attach?name=quiet"), "evidence-attach");
    browser.fill("input[name='links']", "").unwrap();
    assert!(send(browser).contains("Saved: "));
    look(browser, &axe, address, &reference, "evidence-for-nobody");

    // Its marking names no partner yet.
    follow(browser, &proposal);
    follow(browser, "/share");
    let share = |browser: &mut Browser| {
        browser.fill("input[name='parties']", "").unwrap();
        browser.fill(&format!("input[value^='{}']", reference.trim_start_matches("/evidence/")), "").unwrap();
        send(browser)
    };
    look(browser, &axe, address, &format!("/proposals/{proposal}/share"), "share-with-evidence");
    assert!(share(browser).contains("Change its marking first"));
    browser.click(".choice a").unwrap();
    browser.fill("input[name='marking.releasable_to']", "").unwrap();
    assert!(send(browser).contains("Saved: "));
    assert!(share(browser).contains("It now awaits a colleague’s approval"));
    browser.click(".open-items a[href^='/approvals/']").unwrap();
    let approval = path(browser);
    look(browser, &axe, address, &approval, "approval-with-evidence");
    act_as(browser, &visitor, "fr-approver-desk-2");
    assert!(answer(browser, "approvals", "yes").contains("Approved and carried out"));
    look(browser, &axe, address, "/evidence", "evidence-register");
    let filtered = visitor.get("/evidence?filter=germany").text;
    assert!(filtered.contains("The call") && !filtered.contains("Stays at home"), "{filtered}");

    visitor.act_as("de-operator-desk-1");
    shown(&visitor, &reference, "The quiet title").await;
    act_as(browser, &visitor, "de-operator-desk-1");
    browser.click("header a[href='/evidence']").unwrap();
    assert!(text(browser).contains("The call") && !text(browser).contains("Stays at home"), "{}", text(browser));
    assert_eq!(visitor.get(&format!("{reference}/edit")).status, 404);
    browser.open(&format!("http://{address}/evidence/new?about={proposal}")).unwrap();
    assert_eq!(browser.find("document.title").unwrap(), "Register evidence – Germany – comity");
    let own = register(&visitor, &proposal, "A+German+film");
    assert_shows(&visitor, &format!("/proposals/{proposal}"), &own);
}
