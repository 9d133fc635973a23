//! The register of evidence: editing and attaching references, and sharing them with their case.

use comity_core::Role::Operator;
use serde_json::json;

use crate::console::states::assert_shows;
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
