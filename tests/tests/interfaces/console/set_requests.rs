//! Operators table, answer and add measures to many at once, without a terminal.

use comity_core::Role::Operator;
use comity_core::members::rule::BallotKind;
use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::{Answer, Visitor, keys};
use crate::support::Setup;

const TABLE: &str = "/sets/table";
const VOTES: &str = "/sets/votes";
const MEASURES: &str = "/sets/measures";

/// The ticks of a page, encoded, for the rows with one of these names.
fn ticks(page: &str, names: &[&str]) -> String {
    let ticks = page.split("name=\"ids\" value=\"").skip(1).map(|rest| rest.split('>').next().unwrap());
    let ticks = ticks.filter(|tick| names.iter().any(|name| tick.contains(name)));
    let ticks: Vec<String> = ticks.map(|tick| format!("ids={}", tick.split('"').next().unwrap())).collect();
    assert_eq!(ticks.len(), names.len(), "{names:?} in {page}");
    ticks.join("&")
}

/// Submits the second step with these names ticked.
fn confirm(visitor: &Visitor, path: &str, check: &str, names: &[&str], fields: &str) -> Answer {
    visitor.ask("POST", path, &format!("{}&{}&{fields}", keys(check, path), ticks(check, names)))
}

/// The path of the first approval that a page links to.
fn approval(page: &str) -> String {
    format!("/approvals/{}", page.split("href=\"/approvals/").nth(1).unwrap().split('"').next().unwrap())
}

async fn shown(visitor: &Visitor, path: &str, words: &str) -> String {
    wait_until(words, async || {
        let text = visitor.get(path).text;
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
    .await
}

/// Approves a set, waits for its items, and acts as the operator again.
async fn approve(visitor: &Visitor, state: &str, approval: &str, items: usize) {
    visitor.act_as(&format!("{state}-approver-desk-2"));
    assert_eq!(visitor.send(approval, "approve=yes").status, 200);
    shown(visitor, approval, &format!("Done: {items}. Not done: 0.")).await;
    visitor.act_as(&format!("{state}-operator-desk-1"));
}

/// Waits until the member has the text of each open ballot.
async fn arrived(setup: &Setup, member: &str, proposer: &str) {
    for ballot in setup.ok(proposer, Operator, &["ballot", "list"]).await["ballots"].as_array().unwrap() {
        setup.ballot(member, ballot["id"].as_str().unwrap(), |it| it["public_part"].is_object()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn sets_are_tabled_voted_on_and_given_a_measure() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let mut ids = Vec::new();
    for name in ["QASRELI, Bahur", "TALVERI, Nadja", "OSTREVAN, Milo", "VELDT, Ana", "KORRIN, Ivo"] {
        ids.push(setup.draft_of("FR", name, &format!("The case against {name}.")).await);
    }
    let visitor = Visitor::at(&setup).await;
    let mut browser = Browser::start().unwrap();
    browser.set_scripts(false).unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    visitor.act_as("fr-operator-desk-1");
    let none = visitor.send(TABLE, "go=ticked");
    assert!(none.status == 422 && none.text.contains("Tick at least one item."), "{}", none.text);
    assert!(visitor.get("/sets/table?filter=talveri").text.contains("all that the filter shows (1)"));

    // One is unticked, and a colleague tables another meanwhile.
    let check = visitor.send(TABLE, "go=all").text;
    let single = setup.table("FR", &ids[3]).await;
    let chosen = ["QASRELI", "TALVERI", "OSTREVAN", "VELDT"];
    let [report, again] = [0, 1].map(|_| confirm(&visitor, TABLE, &check, &chosen, "").text);
    assert!(report.contains("Items left out: 1") && report.contains("VELDT, Ana"), "{report}");
    assert_eq!(approval(&report), approval(&again), "a form that is sent twice makes one request");
    let left = visitor.get(TABLE).text;
    assert!(left.contains("Awaiting approval") && left.contains("all that the filter shows (1)"), "{left}");
    approve(&visitor, "fr", &approval(&report), 3).await;

    arrived(&setup, "DE", "FR").await;
    visitor.act_as("de-operator-desk-1");
    assert!(!visitor.get("/sets/votes?from=DE").text.contains("VELDT"));
    let veto = ticks(&visitor.get("/sets/votes?from=FR").text, &["VELDT"]);
    let check = visitor.send(VOTES, &format!("go=ticked&{veto}")).text;
    assert!(
        check.contains("For 1 of 1: The ballot closes immediately") && check.contains("This is a veto."),
        "{check}"
    );
    assert!(!check.contains("value=\"notice\""), "{check}");
    let unanswered = confirm(&visitor, VOTES, &check, &["VELDT"], "reason=Not+shown");
    assert!(unanswered.status == 422 && unanswered.text.contains("Not shown</textarea>"), "{}", unanswered.text);
    let sent = confirm(&visitor, VOTES, &unanswered.text, &["VELDT"], "choice=abstain");
    approve(&visitor, "de", &sent.goes_on.expect(&sent.text), 1).await;
    setup.ballot("DE", &single, |it| it["state"] == "rejected").await;
    accessible(&mut browser, &visitor, "de-operator-desk-1", &["/sets", VOTES]);
    // A tabling is not a vote, so France votes too.
    for (state, effect) in
        [("fr", "After that, one more vote"), ("de", "The ballot closes immediately: the motion is adopted.")]
    {
        visitor.act_as(&format!("{state}-operator-desk-1"));
        let check = wait_until(effect, async || {
            let text = visitor.send(VOTES, "go=all").text;
            if text.contains(&format!("For 3 of 3: {effect}")) { Ok(text) } else { Err(text) }
        })
        .await;
        let sent = confirm(&visitor, VOTES, &check, &chosen[..3], "choice=yes");
        approve(&visitor, state, &sent.goes_on.expect(&sent.text), 3).await;
    }

    shown(&visitor, MEASURES, "all that the filter shows (3)").await;
    let check = visitor.send(MEASURES, "go=all").text;
    let measure = "measure.imposes=asset_freeze&measure.programme=CW&measure.from=3+May+2026";
    let wrong = confirm(&visitor, MEASURES, &check, &chosen[..2], measure);
    assert!(wrong.status == 422 && wrong.text.contains("#field-measure-legal-act"), "{}", wrong.text);
    assert_eq!(
        wrong.text.lines().filter(|line| line.contains("name=\"ids\"") && line.contains(" checked>")).count(),
        2
    );
    let sent = confirm(&visitor, MEASURES, &wrong.text, &chosen[..2], &format!("{measure}&measure.legal_act=Decree+7"));
    let assert_rows = |page: &str, date: &str| {
        let shown = visitor.get(page).text;
        assert_eq!([">Decree 7<", ">asset freeze<", date].map(|it| shown.matches(it).count()), [2; 3], "{shown}");
    };
    let page = sent.goes_on.expect(&sent.text);
    assert_rows(&page, "Start: 3 May 2026");
    approve(&visitor, "de", &page, 2).await;
    assert_eq!(visitor.get(MEASURES).text.matches("Decree 7").count(), 2);
    let asked = setup.ok("DE", Operator, &["measure", "end", "--legal-act", "Decree 7", "--ended", "2026-06-04"]).await;
    assert_rows(&format!("/approvals/{}", asked["id"].as_str().unwrap()), "End: 4 June 2026");

    visitor.act_as("fr-operator-desk-1");
    shown(&visitor, TABLE, "Tabled before, not adopted").await;
    accessible(&mut browser, &visitor, "fr-operator-desk-1", &[TABLE, MEASURES]);
}

/// Checks both steps of each page in a browser.
fn accessible(browser: &mut Browser, visitor: &Visitor, person: &str, paths: &[&str]) {
    let axe = &axe();
    act_as(browser, visitor, person);
    for path in paths {
        look(browser, axe, &visitor.address, path, &path[1..].replace('/', "-"));
        if *path != "/sets" {
            browser.click("main button[value='all']").unwrap();
            assert_eq!(browser.find("document.querySelectorAll('main .confirm').length").unwrap(), 1, "{path}");
            assert_eq!(browser.accessibility_violations(axe).unwrap(), Vec::<String>::new(), "{path}, second step");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn several_ballots_are_acknowledged_without_approval() {
    let setup = Setup::start_by(&["FR", "DE", "CA"], "quorum(2/3)", &[(BallotKind::List, "no_objection")]).await;
    let first = setup.draft_of("FR", "QASRELI, Bahur", "The first case.").await;
    let second = setup.draft_of("FR", "TALVERI, Nadja", "The second case.").await;
    let asked = setup.ok("FR", Operator, &["proposal", "table", &first, &second]).await;
    let visitor = Visitor::at(&setup).await;
    approve(&visitor, "fr", &format!("/approvals/{}", asked["id"].as_str().unwrap()), 2).await;
    arrived(&setup, "DE", "FR").await;

    visitor.act_as("de-operator-desk-1");
    let check = visitor.send(VOTES, "go=all").text;
    let sent = confirm(&visitor, VOTES, &check, &["QASRELI", "TALVERI"], "choice=notice");
    assert!(visitor.get(&sent.goes_on.expect(&sent.text)).text.contains("Ballots acknowledged: 2."));
    assert!(!visitor.send(VOTES, "go=all").text.contains("value=\"notice\""));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_set_of_votes_has_a_limit_and_only_ballots_that_were_shown_and_are_still_open() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let table = async |name| setup.table("FR", &setup.draft_of("FR", name, "The case.").await).await;
    table("QASRELI, Bahur").await;
    let closed = table("TALVERI, Nadja").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let many: Vec<String> = (0..1_001).map(|n| format!("ids={n:064x}")).collect();
    let refused = visitor.send(VOTES, &format!("go=ticked&{}", many.join("&")));
    assert!(refused.status == 422 && refused.text.contains("at most 1000 items"), "{}", refused.text);

    let check = visitor.send(VOTES, "go=all").text;
    setup.approved("FR", Operator, &["ballot", "withdraw", &closed, "--yes"]).await;
    table("OSTREVAN, Milo").await;
    let report = confirm(&visitor, VOTES, &check, &["QASRELI", "TALVERI"], "choice=yes").text;
    assert!(report.contains("Items left out: 1"), "{report}");
    let request = visitor.get(&approval(&report)).text;
    assert_eq!(["QASRELI", "TALVERI", "OSTREVAN"].map(|name| request.contains(name)), [true, false, false]);
    approve(&visitor, "fr", &approval(&report), 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn entries_are_reviewed_and_delisted_in_sets() {
    let (setup, names) = (Setup::start(&["FR"], "unanimity").await, ["VELDT", "KORRIN"]);
    let bare = setup.listed("FR", &["FR"], "VELDT, Ana").await;
    setup.listed("FR", &["FR"], "KORRIN, Ivo").await;
    let attach = "--id M --programme P --legal-act A --imposes travel_ban --from 2020 --until 2021";
    setup
        .approved("FR", Operator, &Vec::from_iter(["measure", "attach", &bare].into_iter().chain(attach.split(' '))))
        .await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    assert!(!visitor.get("/sets/reviews?due=yes").text.contains("KORRIN"));
    let check = visitor.send("/sets/reviews", "go=all").text;
    assert_eq!(check.matches("Left out unless you tick it").count(), 1, "{check}");
    assert_eq!(confirm(&visitor, "/sets/reviews", &check, &["KORRIN"], "").status, 422);
    let reasons = "reasons.text=Nothing+has+changed.&marking.tier=official";
    let sent = confirm(&visitor, "/sets/reviews", &check, &["KORRIN"], reasons);
    approve(&visitor, "fr", &sent.goes_on.expect(&sent.text), 1).await;

    for (path, fields) in
        [("/sets/delistings", "ground=death&statement=Died."), ("/sets/delisting-votes", "choice=yes")]
    {
        assert!(!visitor.get(VOTES).text.contains("KORRIN"));
        let check = visitor.send(path, "go=all").text;
        assert!(!check.contains("court_annulment"), "{check}");
        let sent = confirm(&visitor, path, &check, &names, fields);
        let approval = sent.goes_on.expect(&sent.text);
        assert!(visitor.get(&format!("{approval}/items")).text.contains("If you approve it now: "));
        approve(&visitor, "fr", &approval, 2).await;
    }
    assert_eq!(setup.ok("FR", Operator, &["list", "show", &bare]).await["status"], "delisted");
}
