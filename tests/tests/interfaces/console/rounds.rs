//! A round of designations in the console: drafts from an incident, a note, one opinion for both, the table, the links.

use comity_core::Role::{Operator, Policy};
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{act_as, axe, look, printed_pages};
use crate::console::states::{allow_reading, approve, assert_shows, shown};
use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const NO_OPINIONS: &str =
    r#"@id("proposals") permit (principal, action, resource) when { resource.kind != "opinion" };"#;

/// Begins a draft at the incident's page, completes it, and returns its id.
async fn draft(setup: &Setup, visitor: &Visitor, incident: &str, name: &str) -> String {
    let new = format!("/proposals/new?incident={incident}");
    assert_shows(visitor, &format!("/incidents/{incident}"), &new);
    assert_shows(visitor, &new, "will be published");
    let fields = |tier| format!("subject.kind=person&primary_name={name}&marking.tier={tier}");
    assert_eq!(visitor.send(&new, &fields("official")).status, 422);
    visitor.send(&new, &fields("restricted"));
    let listed = setup.ok("FR", Operator, &["proposal", "list"]).await;
    let id = listed["records"][0]["id"].as_str().unwrap().to_owned();
    let edit = format!("/proposals/{id}/edit?page=");
    visitor.send(&format!("{edit}case"), "statement_of_case=The+case.&involvement=uses");
    visitor.send(&format!("{edit}marking"), "marking.releasable_to=DE&marking.releasable_to=CA");
    id
}

/// Sends the second step of a batch, as it is on this page.
fn confirm(visitor: &Visitor, path: &str, page: &str, fields: &str) {
    let sent = visitor.ask("POST", path, &format!("{}&go=confirm&{fields}", keys(page, path)));
    assert!(sent.goes_on.is_some(), "{}", sent.text);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_round_needs_no_terminal() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    allow_reading(&setup, "FR", "DE").await;
    allow_reading(&setup, "DE", "FR").await;
    setup.approved("FR", Policy, &["policy", "apply", "--party", "CA", &setup.file("ca.cedar", NO_OPINIONS)]).await;
    let marking = json!({ "tier": "restricted", "releasable_to": ["DE", "CA"] });
    let incident = json!({ "title": "Tellban", "marking": marking, "date": "2017-04-04", "place": "Tellban" });
    let incident = setup.file("incident.json", &incident.to_string());
    let incident = setup.ok("FR", Operator, &["incident", "add", "-f", &incident]).await;
    let incident = incident["id"].as_str().unwrap();
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let general = draft(&setup, &visitor, incident, "%3DARVEN").await;
    let pilot = draft(&setup, &visitor, incident, "BOSK").await;

    let details = format!("/proposals/{pilot}/edit?page=details");
    let link = "subject.links[new].relation=commanded_by&subject.links[new].name=arven";
    let found = visitor.send(&details, &format!("{link}&then=search")).text;
    assert!(found.contains(&format!("value=\"{general}\"")), "{found}");
    let saved = visitor.send(&details, &format!("{link}&subject.links[new].end={general}")).text;
    assert!(saved.contains("Saved: "), "{saved}");

    let page = format!("/incidents/{incident}");
    let offered = visitor.get(&page).text;
    let tick = |id: &str| {
        let (before, after) = offered.split_once(&format!("\" value=\"{id}")).unwrap_or_else(|| panic!("{offered}"));
        format!("{}={id}{}", before.rsplit('"').next().unwrap(), after.split('"').next().unwrap())
    };
    let note = "note=Urgent.&reply_by=20+January+2099";
    let asked = visitor.send(&page, &format!("parties=DE&parties=CA&{}&{}&{note}", tick(&general), tick(&pilot))).text;
    assert!(asked.contains("Canada would get the proposals without your note"), "{asked}");
    assert!(!asked.contains("Germany would get"), "{asked}");
    approve(&setup, "FR").await;

    visitor.act_as("de-operator-desk-1");
    for words in [&general, &pilot] {
        shown(&visitor, "/sets/opinions", words).await;
    }
    shown(&visitor, "/", "20 January 2099").await;
    let both = format!("ids={general}&ids={pilot}");
    confirm(
        &visitor,
        "/sets/opinions",
        &visitor.send("/sets/opinions", "go=all").text,
        &format!("{both}&stance=support"),
    );
    approve(&setup, "DE").await;

    visitor.act_as("fr-operator-desk-1");
    let table = format!("/standing?incident={incident}");
    shown(&visitor, &table, "Canada (2)<").await;
    let saved = visitor.get(&format!("{table}&save=csv")).text;
    assert!(saved.contains(&format!(r#""BOSK","{pilot}","consultation","asked","supports","proposer""#)), "{saved}");
    assert!(saved.contains("\n\"'=ARVEN\","), "{saved}");

    // A link to a proposal that is listed already would get its number at the tabling.
    for ballot in [setup.table("FR", &general).await, setup.table("FR", &pilot).await] {
        for state in ["FR", "DE"] {
            setup.vote(state, &ballot).await;
        }
    }
    shown(&visitor, "/", "/sets/links").await;
    let links = shown(&visitor, "/sets/links", ": =ARVEN (CW-").await;

    let other = Visitor::at(&setup).await;
    let mut browser = Browser::start().unwrap();
    browser.open(&other.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(&mut browser, &other, "fr-operator-desk-1");
    look(&mut browser, &axe(), &other.address, "/sets/links", "links-to-number");
    look(&mut browser, &axe(), &other.address, &table, "standing");
    assert_eq!(printed_pages(&mut browser, "standing"), 1);

    let entry = links.split("name=\"ids\" value=\"").nth(1).unwrap().split('"').next().unwrap();
    confirm(&visitor, "/sets/links", &links, &format!("ids={entry}"));
    approve(&setup, "FR").await;
    shown(&visitor, &table, &format!("Amends {entry}")).await;
}
