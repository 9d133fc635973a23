//! Links between entries, in the console and the commands, before and after an annulment.

use std::path::Path;

use comity_core::Role::{Admin, Approver, Operator};
use comity_testkit::wait_until;
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{act_as, axe, look};
use crate::console::states::{approve, assert_shows, shown};
use crate::console::visitor::Visitor;
use crate::support::{Joined, PATIENCE, Setup};

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

async fn adopt(setup: &Setup, ballot: &str, voters: &[&str]) -> String {
    for voter in voters {
        setup.vote(voter, ballot).await;
    }
    setup.ballot("FR", ballot, |ballot| ballot["state"] == "adopted").await["entry"].as_str().unwrap().to_owned()
}

/// The files below a path that contain a text.
fn files_with(path: &Path, text: &str) -> Vec<String> {
    match std::fs::read_dir(path) {
        Ok(files) => files.flatten().flat_map(|file| files_with(&file.path(), text)).collect(),
        Err(_) => {
            let has = String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default()).contains(text);
            Vec::from_iter(has.then(|| path.display().to_string()))
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_end_of_a_link_is_chosen_by_its_name() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let entry = setup.listed("FR", &["FR"], "ORLANTE, Mira").await;
    let draft = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    let (page, new) = (format!("/proposals/{draft}/edit?page=details"), "subject.links[new]");
    let send = |name: &str, more: &str| visitor.send(&page, &format!("{new}.relation=owns&{new}.name={name}&{more}"));
    let chosen = format!("{new}.end={entry}");
    for (name, more, status, text) in [
        ("orlante", "then=search", 200, "ORLANTE, Mira</label>"),
        ("orlante", "", 422, "Select who is meant"),
        (&entry, "", 422, "ORLANTE, Mira</label>"),
        ("Selda+Star", &chosen, 422, "Select who is meant"),
        ("CW-2020-0009", "", 422, "No entry has this number"),
        ("orlante", &chosen, 200, "Saved: "),
        ("Selda+Star", "", 200, "Saved: "),
    ] {
        let answer = send(name, more);
        assert!(answer.status == status && answer.text.contains(text), "{name} {more}: {}", answer.text);
    }
    assert_shows(&visitor, &page, "ORLANTE, Mira</label>");
    assert_eq!(visitor.send(&page, &format!("subject.links[1].name={entry}")).status, 422);
    visitor.send(&page, "subject.links[0].relation=front_for");
    let links = json!([
        { "relation": "front_for", "name": entry, "record": { "list": "agreed", "id": entry } },
        { "relation": "owns", "name": "Selda Star" },
    ]);
    assert_eq!(setup.ok("FR", Operator, &["proposal", "show", &draft]).await["document"]["subject"]["links"], links);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_link_shows_the_present_name_and_keeps_none_after_an_annulment() {
    let mut setup = Setup::start(&MEMBERS, "quorum(1/2)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let wrong = setup.listed("DE", &["FR", "DE"], "ORLANTE, Mira").await;
    setup.agreed("FR").await;
    let links = json!([
        { "relation": "front_for", "name": "ORLANTE, Mira", "record": { "list": "agreed", "id": wrong } },
        { "relation": "owns", "name": "Selda Star" },
    ]);
    let draft = json!({
        "title": "Istel", "marking": { "tier": "official" }, "statement_of_case": "The case.", "involvement": ["produces"],
        "subject": { "kind": "organization", "names": [{ "full": "ISTEL", "kind": "primary" }], "links": links },
    });
    let draft =
        setup.ok("FR", Operator, &["proposal", "draft", "-f", &setup.file("front.json", &draft.to_string())]).await;
    let draft = draft["id"].as_str().unwrap();
    assert_shows(&visitor, &format!("/proposals/{draft}"), "Front for: ORLANTE, Mira");
    let asked = setup.ok("FR", Operator, &["proposal", "table", draft]).await;
    let asked = asked["id"].as_str().unwrap();
    assert_shows(&visitor, &format!("/approvals/{asked}"), "even after an annulment: “Selda Star”.");
    assert!(
        setup.read("FR", Approver, &["approve", "show", asked]).await.contains(&format!("ORLANTE, Mira ({wrong})"))
    );
    approve(&setup, "FR").await;
    let ballot = setup.ok("FR", Operator, &["proposal", "show", draft]).await["ballot"].clone();
    let front = adopt(&setup, ballot.as_str().unwrap(), &["FR", "DE"]).await;
    // The other spelling tells what this text keeps from what the link would.
    let in_prose = setup.table("CA", &setup.draft_of("CA", "HALDEN, Ivo", "Deputy of Mira Orlante.").await).await;
    let in_prose = adopt(&setup, &in_prose, &["FR", "CA"]).await;
    setup.agreed("FR").await;
    assert_shows(&visitor, &format!("/list/{wrong}"), "Uses as a front");
    let tree = setup.read("FR", Operator, &["list", "network", &wrong, "--steps", "2"]).await;
    assert!(tree.contains(&format!("\n  uses as a front: ISTEL ({front})\n    owns: Selda Star")), "{tree}");
    {
        let axe = axe();
        let (mut browser, other) = (Browser::start().unwrap(), Visitor::at(&setup).await);
        browser.open(&other.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &other, "fr-operator-desk-1");
        look(&mut browser, &axe, &other.address, &format!("/list/{front}"), "network");
        look(&mut browser, &axe, &other.address, "/measures/by-state", "by-state");
    }

    // The proposer of the entry with the name is down during the whole ballot.
    let data = MEMBERS.map(|member| setup.federation.host(member).unwrap().folder.join("data"));
    assert!(data.iter().all(|folder| !files_with(folder, "ORLANTE").is_empty()));
    setup.federation.kill(setup.host_of("CA"));
    setup.runner.until("a leader", &setup.context("FR", Operator), &["list", "show", &wrong], |_| true).await;
    let asked = setup
        .run("FR", Operator, &["list", "delist", &wrong, "--ground", "mistaken_identity", "--statement", "A namesake."])
        .await;
    assert!(asked.err.contains(&format!("does not change them: {in_prose}.")), "{}", asked.err);
    approve(&setup, "FR").await;
    adopt(
        &setup,
        setup.ok("FR", Operator, &["ballot", "list"]).await["ballots"][0]["id"].as_str().unwrap(),
        &["FR", "DE"],
    )
    .await;
    setup.federation.spawn(setup.host_of("CA")).unwrap();
    let is_due = |found: &serde_json::Value| found["entries"][0]["id"] == in_prose.as_str();
    setup.runner.until("the task", &setup.context("CA", Operator), &["list", "list", "--to-amend"], is_due).await;
    assert!(!visitor.get("/").text.contains("Remove an annulled name"));
    visitor.act_as("ca-operator-desk-1");
    shown(&visitor, "/", "Remove an annulled name from HALDEN").await;
    assert_shows(&visitor, &format!("/list/{in_prose}"), "still names the subject of an annulled entry");

    setup.agreed("FR").await;
    let site = setup.file_at("site");
    setup.ok("FR", Operator, &["list", "publish", site.to_str().unwrap()]).await;
    for folder in data.iter().chain([&site]) {
        wait_until("the name to be gone", async || {
            Some(files_with(folder, "ORLANTE")).filter(|it| !it.is_empty()).map_or(Ok(()), |it| Err(it.join(" ")))
        })
        .await;
    }
    for member in MEMBERS {
        assert!(!setup.ok(member, Approver, &["approve", "list", "--all"]).await.to_string().contains("ORLANTE"));
    }
    let walk = setup.ok("FR", Operator, &["list", "network", &front, "--from", site.to_str().unwrap()]).await;
    assert_eq!((&walk["links"][0]["name"], &walk["links"][0]["status"]), (&json!(wrong), &json!("annulled")));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_cleared_name_leaves_the_earlier_text_of_a_front_also_on_a_node_that_was_down_or_joins() {
    let (mut setup, voters) = (Setup::start(&MEMBERS, "quorum(2/3)").await, ["FR", "DE"]);
    let (visitor, man) = (Visitor::at(&setup).await, setup.listed("FR", &voters, "ORLANTE, Mirko").await);
    let draft = setup.draft_of("FR", "Selda Trading", "It buys for ORLANTE, Mirko.").await;
    let front = adopt(&setup, &setup.table("FR", &draft).await, &voters).await;
    setup.agreed("CA").await;
    let down = setup.host_of("CA");
    let annul = ["list", "delist", &man, "--ground", "mistaken_identity", "--statement", "Somebody else."];
    adopt(&setup, &setup.moved("DE", &annul).await, &voters).await;
    visitor.act_as("fr-operator-desk-1");
    super::records::shown(&visitor, &format!("/list/{front}"), "still names the subject").await;
    let draft = setup.draft_of("FR", "Selda Trading", "It buys precursors.").await;
    adopt(&setup, &setup.moved("FR", &["proposal", "table", &draft, "--amends", &front]).await, &voters).await;

    let form = format!("/list/{front}/erase-texts");
    super::records::shown(&visitor, "/", &form).await;
    assert_shows(&visitor, &form, "It buys for ORLANTE");
    let ballot = setup.moved("FR", &["list", "erase-texts", &front, "--statement", "It named a cleared man."]).await;
    assert_shows(&visitor, &format!("/ballots/{ballot}"), "loses: statement of case (“It buys for ORLANTE");
    setup.federation.stop(down, PATIENCE).await;
    adopt(&setup, &ballot, &voters).await;
    setup.verified("FR").await;
    let published = setup.file_at("published");
    setup.ok("FR", Operator, &["list", "publish", &published.display().to_string()]).await;
    let invitation = setup.file_at("invitation.json");
    setup.ok("FR", Admin, &["member", "invite", "-O", &invitation.display().to_string()]).await;
    setup.federation.spawn(down).unwrap();
    let mut newcomer = Joined::start(&setup, "JP", &invitation.display().to_string(), "jp");
    let admit = ["member", "admit", &newcomer.row().await, "--statement", "It has asked to take part."];
    setup.federation.wait_serving(down, PATIENCE).await.unwrap();
    adopt(&setup, &setup.moved("FR", &admit).await, &voters).await;
    newcomer.until(&["list", "show", &front], |entry| entry["subject"] == "Selda Trading").await;
    let folders = setup.federation.hosts.iter().map(|host| host.folder.join("data"));
    let paths = Vec::from_iter(folders.chain([published, invitation, newcomer.folder.join("data")]));
    wait_until("no file with the name", async || {
        let found = Vec::from_iter(paths.iter().flat_map(|path| files_with(path, "ORLANTE")));
        if found.is_empty() { Ok(()) } else { Err(found) }
    })
    .await;
    assert!(paths.iter().all(|path| !files_with(path, "It buys precursors").is_empty()));
    assert_shows(&visitor, &form, "has no earlier text");
    assert!(!visitor.get("/").text.contains(&form));
}
