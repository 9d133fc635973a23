//! A proposal that is rejected, revised and adopted, a delisting request, and the measures that an annulment leaves behind.

use comity_core::Role::{Approver, Operator, Policy};
use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

/// The page, once it has these words.
pub(super) async fn shown(visitor: &Visitor, page: &str, words: &str) -> String {
    wait_until(words, async || {
        let text = visitor.get(page).text;
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
    .await
}

#[track_caller]
pub(super) fn assert_shows(visitor: &Visitor, page: &str, words: &str) {
    let text = visitor.get(page).text;
    assert!(text.contains(words), "`{words}` on {page}: {text}");
}

pub(super) async fn approve(setup: &Setup, member: &str) {
    let waiting = setup.ok(member, Approver, &["approve", "list"]).await;
    let id = waiting["approvals"][0]["id"].as_str().unwrap();
    assert_eq!(setup.approve(member, id).await["state"], "done");
}

/// Lets a partner read all of a member's records, without their sources.
pub(super) async fn allow_reading(setup: &Setup, member: &str, party: &str) {
    let text = r#"@id("all") permit (principal, action in [Action::"discover", Action::"read"], resource);"#;
    setup.approved(member, Policy, &["policy", "apply", "--party", party, &setup.file("all.cedar", text)]).await;
}

async fn reject(setup: &Setup, ballot: &str, voters: [&str; 2]) {
    for member in voters {
        setup.ballot(member, ballot, |_| true).await;
        setup.approved(member, Operator, &["ballot", "vote", ballot, "no", "--yes"]).await;
    }
    setup.ballot("FR", ballot, |ballot| ballot["state"] == "rejected").await;
}

/// Returns the entry.
async fn a_rejected_proposal_is_revised_and_adopted(setup: &Setup, visitor: &Visitor) -> String {
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    let (page, lay) = (format!("/proposals/{proposal}"), format!("/proposals/{proposal}/lay"));
    let first = setup.table("FR", &proposal).await;
    assert_shows(visitor, &lay, "its ballot is open");
    reject(setup, &first, ["DE", "CA"]).await;
    assert_shows(visitor, &lay, "was not adopted");

    visitor.send(&format!("{page}/edit?page=case"), "statement_of_case=A+better+case.&involvement=produces");
    assert_shows(visitor, &page, ">draft<");
    visitor.send(&lay, "amends=new");
    approve(setup, "FR").await;
    let tabled = setup.ok("FR", Operator, &["proposal", "show", &proposal]).await;
    let second = tabled["ballot"].as_str().unwrap();
    for member in ["FR", "DE"] {
        setup.vote(member, second).await;
    }
    let adopted = setup.ballot("FR", second, |ballot| ballot["state"] == "adopted").await;
    let entry = adopted["entry"].as_str().unwrap();
    assert_shows(visitor, &format!("/list/{entry}"), "A better case.");
    assert_shows(visitor, &lay, "has already been adopted");
    entry.to_owned()
}

/// France has no policy for Germany.
async fn a_blocked_refusal_says_so(setup: &Setup, visitor: &Visitor, entry: &str) {
    let policy =
        setup.file("answers.cedar", "@id(\"answers\") permit (principal, action, resource) when { resource.answers };");
    setup.approved("DE", Policy, &["policy", "apply", "--party", "FR", &policy]).await;
    let register =
        ["delisting", "register", entry, "--received", "2026-01-13", "--due", "2036-04-13", "--from", "A cousin"];
    setup.approved("DE", Operator, &register).await;
    let registered = setup.ok("DE", Operator, &["delisting", "list"]).await;
    let request = format!("/requests/{}", registered["requests"][0]["id"].as_str().unwrap());
    shown(visitor, &request, "Refuse the request").await;
    let in_other_tab = keys(&visitor.get(&request).text, &request);
    visitor.send(&request, "because=The+grounds+stand.");
    assert!(!visitor.get(&request).text.contains("Your refusal was approved"));
    assert_shows(visitor, &request, "Awaiting approval by a second person");
    assert_shows(visitor, &request, &format!("Refuse a delisting request (DOE, Ada, {entry})"));
    let second = visitor.ask("POST", &request, &format!("{in_other_tab}&because=Another+reason.")).text;
    assert!(second.contains("Another request on the same matter awaits approval"), "{second}");
    assert!(second.contains("Another reason."), "{second}");
    let waiting = setup.ok("FR", Approver, &["approve", "list"]).await;
    let (id, name) =
        (waiting["approvals"][0]["id"].as_str().unwrap(), setup.ok("FR", Operator, &["list", "show", entry]).await);
    let name = name["subject"].as_str().unwrap();
    let printed = setup.read("FR", Approver, &["approve", "show", id]).await;
    assert!(printed.contains(name) && printed.contains("2026-01-13"), "{printed}");
    visitor.act_as("fr-approver-desk-2");
    for words in [name, "13 January 2026"] {
        assert_shows(visitor, &format!("/approvals/{id}"), words);
    }
    visitor.act_as("fr-operator-desk-1");
    approve(setup, "FR").await;
    assert_shows(visitor, &request, "Your refusal was approved, but");
    assert_shows(visitor, "/", "has not reached Germany");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn proposals_requests_and_measures_have_a_true_status_and_a_next_step() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let entry = a_rejected_proposal_is_revised_and_adopted(&setup, &visitor).await;
    let (case, end) = (format!("/list/{entry}"), format!("/list/{entry}/end"));
    for member in ["FR", "DE"] {
        setup.runner.until("the entry", &setup.context(member, Operator), &["list", "show", &entry], |_| true).await;
        let measure = "--id M-1 --programme CW --legal-act Act-7 --imposes asset_freeze --from 2026-02-03";
        let attach: Vec<&str> = ["measure", "attach", &entry].into_iter().chain(measure.split(' ')).collect();
        setup.approved(member, Operator, &attach).await;
    }
    // Canada, France, Germany.
    shown(&visitor, "/measures/by-state", "<td>2</td><td></td><td>✓</td><td>✓</td>").await;
    assert!(!visitor.get("/").text.contains(&end));
    visitor.send(&format!("{case}/review"), "reasons.text=Nothing+has+changed.&marking.tier=official");
    approve(&setup, "FR").await;
    shown(&visitor, &case, "Reviewed and maintained").await;

    // A rejected ballot leaves the request to be answered.
    let register =
        ["delisting", "register", &entry, "--received", "2026-01-12", "--due", "2036-04-12", "--from", "A lawyer"];
    let request = format!("/requests/{}", setup.ok("FR", Operator, &register).await["id"].as_str().unwrap());
    assert_shows(&visitor, "/", &request);
    let delisting =
        setup.moved("DE", &["list", "delist", &entry, "--ground", "other", "--statement", "It ends."]).await;
    shown(&visitor, &request, ">delisting tabled<").await;
    assert!(!visitor.get("/").text.contains(&request));
    reject(&setup, &delisting, ["FR", "CA"]).await;
    assert_shows(&visitor, &request, "the states rejected the delisting");
    assert_shows(&visitor, "/", &request);

    Box::pin(a_blocked_refusal_says_so(&setup, &visitor, &entry)).await;

    let annul = ["list", "delist", &entry, "--ground", "mistaken_identity", "--statement", "Somebody else was meant."];
    let annulment = setup.moved("FR", &annul).await;
    setup.vote("DE", &annulment).await;
    shown(&visitor, &request, ">closed<").await;
    assert_eq!(setup.ok("FR", Operator, &["delisting", "list"]).await["requests"][0]["state"], "tabled");
    assert_shows(&visitor, "/", "has left the list");
    assert_shows(&visitor, "/list?all=yes", ">Annulled<");
    let printed = setup.run("FR", Operator, &["list", "show", &entry]).await.err;
    assert!(printed.contains(&format!("comity measure end {entry} --id M-1")), "{printed}");

    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        let other = Visitor::at(&setup).await;
        browser.open(&other.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &other, "fr-operator-desk-1");
        for (page, name) in [(end.as_str(), "end-measure"), ("/measures", "measures-to-end")] {
            look(&mut browser, &axe, &other.address, page, name);
        }
    }

    // Each state with a measure has the task until it has ended its own.
    for (member, operator) in [("FR", "fr-operator-desk-1"), ("DE", "de-operator-desk-1")] {
        visitor.act_as(operator);
        assert!(shown(&visitor, "/", &format!("on the annulled entry {entry}")).await.contains(&end));
        assert_shows(&visitor, &case, "has not been ended");
        assert_shows(&visitor, "/measures", &end);
        for wrong in ["ended=4+February+2026", "measure=M-1&ended=soon"] {
            assert_eq!(visitor.send(&end, wrong).status, 422, "{wrong}");
        }
        visitor.send(&end, "measure=M-1&ended=4+February+2026");
        approve(&setup, member).await;
        shown(&visitor, &end, "no measure to end").await;
        assert!(["/", "/measures", &case].iter().all(|page| !visitor.get(page).text.contains(&end)));
    }
    visitor.act_as("ca-operator-desk-1");
    shown(&visitor, &case, ">Annulled<").await;
    assert!(!visitor.get("/").text.contains(&end));
}
