//! The console and the commands stop routine work that would undo a decision.

use comity_cli::Exit;
use comity_core::Role::Operator;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::states::assert_shows;
use crate::console::visitor::Visitor;
use crate::support::Setup;

const MEMBERS: [&str; 2] = ["FR", "DE"];
const NAME: &str = "VERIK, Tolan";

/// Lets a member table something, and returns its ballot once both nodes have it.
async fn tabled(setup: &Setup, member: &str, command: &[&str]) -> String {
    setup.approved(member, Operator, command).await;
    let open = setup.ok(member, Operator, &["ballot", "list", "--status", "open"]).await;
    let ballot = open["ballots"][0]["id"].as_str().unwrap().to_owned();
    for member in MEMBERS {
        setup.ballot(member, &ballot, |_| true).await;
    }
    ballot
}

async fn adopt(setup: &Setup, ballot: &str) {
    for voter in MEMBERS {
        setup.vote(voter, ballot).await;
    }
    setup.ballot("FR", ballot, |ballot| ballot["state"] == "adopted").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn forms_name_the_ballot_in_the_way_the_newer_text_and_the_annulment() {
    let setup = &Setup::start(&MEMBERS, "unanimity").await;
    let (visitor, other, axe) = (Visitor::at(setup).await, Visitor::at(setup).await, axe());
    let mut browser = Browser::start().unwrap();
    browser.open(&other.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(&mut browser, &other, "fr-operator-desk-1");
    visitor.act_as("fr-operator-desk-1");
    let first = setup.draft_of("FR", NAME, "The case.").await;
    let listing = tabled(setup, "FR", &["proposal", "table", &first]).await;
    adopt(setup, &listing).await;
    let entry = setup.ballot("FR", &listing, |_| true).await["entry"].as_str().unwrap().to_owned();
    setup.ballot("DE", &listing, |ballot| ballot["state"] == "adopted").await;

    let old = setup.draft_of("FR", NAME, "The case.\n\nHe fled.").await;
    let table_old = ["proposal", "table", &old, "--amends", &entry];
    let waiting = setup.ok("FR", Operator, &table_old).await;
    let newer = setup.draft_of("DE", NAME, "The case.\n\nHe is a colonel.").await;
    let amendment = tabled(setup, "DE", &["proposal", "table", &newer, "--amends", &entry]).await;
    let (delist, lay) = (format!("/list/{entry}/delist"), format!("/proposals/{old}/lay"));
    for page in [&delist, &lay] {
        assert_shows(&visitor, page, &format!("/ballots/{amendment}"));
    }
    look(&mut browser, &axe, &other.address, &delist, "blocked-delisting");
    let annul = ["list", "delist", &entry, "--ground", "court_annulment", "--statement", "Judgment of 3 May."];
    let offered = visitor.get(&delist).text;
    assert!(offered.contains("value=\"court_annulment\"") && !offered.contains("value=\"death\""), "{offered}");
    let died = ["list", "delist", &entry, "--ground", "death", "--statement", "He died."];
    setup.refused(Exit::Conflict, "FR", Operator, &died, &[amendment.get(..10).unwrap()]).await;
    adopt(setup, &amendment).await;

    setup.ok("FR", Operator, &["approve", "withdraw", waiting["id"].as_str().unwrap()]).await;
    setup.refused(Exit::Conflict, "FR", Operator, &table_old, &["added: He is a colonel.", "--confirm-base"]).await;
    look(&mut browser, &axe, &other.address, &lay, "outdated-amendment");
    let etag = setup.ok("FR", Operator, &["proposal", "show", &old]).await["etag"].as_str().unwrap().to_owned();
    let fields = format!("amends={entry}&etag={etag}");
    assert_eq!(visitor.send(&lay, &fields).status, 409);
    let confirmed = visitor.send(&lay, &format!("{fields}&confirm_base=yes")).text;
    assert!(confirmed.contains("as they stand: statement of case (“He is a colonel.”)"), "{confirmed}");

    adopt(setup, &tabled(setup, "FR", &annul).await).await;
    assert_shows(&visitor, &format!("/proposals/{first}"), &format!(">with {entry}<"));
    assert_shows(&visitor, &format!("/ballots/{listing}"), ">Annulled<");
    let shown = setup.ok("FR", Operator, &["proposal", "show", &first]).await;
    assert!(shown["state"] == "tabled" && shown["annulled"] == true, "{shown}");
    let again = setup.draft_of("FR", NAME, "The case again.").await;
    let ballot = tabled(setup, "FR", &["proposal", "table", &again]).await;
    assert_shows(&visitor, &format!("/ballots/{ballot}"), "The states seem to have delisted this subject");
    look(&mut browser, &axe, &other.address, &format!("/ballots/{ballot}"), "delisted-before");
    // Germany recognises him by its own amendment.
    setup.ballot("DE", &ballot, |ballot| ballot["cautions"].to_string().contains("have delisted")).await;
}
