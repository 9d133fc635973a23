//! One person's console, as `comity console` starts it. They log in once with a file, and their pages show what the
//! manual's pictures show.

use std::path::PathBuf;

use comity_console::{Console, ConsoleSettings};
use comity_core::Role;
use comity_core::members::rule::BallotKind;
use comity_demo::console::people;
use comity_tests::browser::Browser;

use crate::console::browser::{PICTURES, text};
use crate::console::visitor::Visitor;
use crate::support::Setup;

/// The width of a page of the manual, in pixels.
const WIDTH: u32 = 800;
const HEIGHT: u32 = 600;

/// Drafts a proposal about an invented person, releasable to these parties.
async fn case(setup: &Setup, member: &str, names: [&str; 2], releasable_to: &[&str], statement: &str) -> String {
    let draft = serde_json::json!({
        "title": names[0],
        "marking": { "tier": "confidential", "releasable_to": releasable_to },
        "subject": {
            "kind": "person",
            "names": [{ "full": names[0], "kind": "primary" }, { "full": names[1] }],
            "birth_dates": ["1961~"],
            "identifiers": [{ "kind": "passport", "value": "X0000000", "country": "SY" }],
        },
        "statement_of_case": statement,
        "involvement": ["acquires"],
    });
    let file = setup.file("case.json", &draft.to_string());
    setup.ok(member, Role::Operator, &["proposal", "draft", "-f", &file]).await["id"].as_str().unwrap().to_owned()
}

/// Opens the file with the link to one person's console. Returns the address of its pages.
async fn enter(browser: &mut Browser, setup: &Setup, person: &str) -> String {
    let person = people(&setup.federation).into_iter().find(|known| known.id == person).unwrap();
    let (console, mut files) = Console::for_one(person, ConsoleSettings::default()).await.unwrap();
    // It ends with the test.
    tokio::spawn(async { console.serve().await.unwrap() });
    let file = files.recv().await.unwrap().file;
    browser.open(&format!("file://{}", file.display())).unwrap();
    browser.arrive_at("/").unwrap();
    assert!(!file.exists(), "the link worked, and lies there no more");
    browser.find("location.origin").unwrap().as_str().unwrap().to_owned()
}

/// Opens a page and checks that it has these words. Saves a picture for the manual if pictures are wanted.
fn show(browser: &mut Browser, page: &str, words: &str, name: &str) {
    browser.open(page).unwrap();
    let shown = text(browser);
    assert!(shown.contains(words), "{words}: {shown}");
    if let Some(folder) = std::env::var_os(PICTURES) {
        browser.picture(&PathBuf::from(folder).join(format!("manual-{name}.png"))).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium"]
async fn a_person_logs_in_with_a_file_and_sees_what_waits_for_them() {
    let setup = Setup::start_by(&["FR", "DE", "CA"], "quorum(2/3)", &[(BallotKind::List, "no_objection")]).await;
    let statement = "She bought precursors for the programme through companies abroad.";
    let theirs = case(&setup, "DE", ["TALVERI, Nadja", "نادية تلفيري"], &["FR"], statement).await;
    let ballot = setup.table("DE", &theirs).await;
    let statement = "He signed for the precursors that were turned into the munitions of 4 April 2017.";
    let ours = case(&setup, "FR", ["QASRELI, Bahur", "بحور قصرلي"], &["DE"], statement).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &ours, "--with", "DE"]).await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &ours]).await;
    case(&setup, "FR", ["OSTREVAN, Milo", "Остреван, Мило"], &[], "To be written.").await;
    let operator = setup.context("FR", Role::Operator);
    setup.runner.until("the ballot", &operator, &["ballot", "show", &ballot], |_| true).await;

    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.set_scripts(false).unwrap();
    browser.look_like(WIDTH, HEIGHT, false).unwrap();
    let console = enter(browser, &setup, &operator).await;
    show(browser, &format!("{console}/"), "TALVERI, Nadja", "start");
    show(browser, &format!("{console}/ballots/{ballot}"), "Acknowledge", "ballot");

    let console = enter(browser, &setup, &setup.context("FR", Role::Approver)).await;
    let approval = format!("{console}/approvals/{}", asked["id"].as_str().unwrap());
    show(browser, &approval, "this text is sent immediately to", "approval");

    let console = enter(browser, &setup, &setup.context("FR", Role::Policy)).await;
    let preview = format!("{console}/partners/DE/preview?records=proposals&up_to=confidential&sources=no&until=");
    show(browser, &preview, &ours, "partner");

    // Each possible answer to a ballot in the silence procedure.
    let (visitor, page) = (Visitor::at(&setup).await, format!("/ballots/{ballot}"));
    visitor.act_as(&operator);
    assert!(visitor.get(&page).text.contains("One more state must acknowledge it"));
    assert!(!visitor.send(&page, "choice=notice").text.contains("must acknowledge it"));
    for (choice, then) in [("hold", "value=\"lift\""), ("object", "<h2>Result</h2>")] {
        let asked = visitor.send(&page, &format!("choice={choice}&reason=Doubts.")).text;
        assert!(!asked.contains(then), "{asked}");
        let id = asked.split("href=\"/approvals/").nth(1).unwrap().split('"').next().unwrap();
        setup.approve("FR", id).await;
        assert!(visitor.get(&page).text.contains(then), "{choice}");
    }
}
