//! Onward release, retention, recall and withdrawal, each walked to its end as the originator and as a partner.

use comity_core::Role::{Approver, Operator, Policy};
use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::Visitor;
use crate::support::Setup;

const TITLE: &str = "The quiet title";
const FRANCE: &str = "fr-operator-desk-1";
const GERMANY: &str = "de-operator-desk-1";
const REQUEST: &str = "to=CA&purpose=For+its+own+listing.&intended_use=lead&until=";

/// The page, once it has these words.
pub(super) async fn shown(visitor: &Visitor, page: &str, words: &str) -> String {
    wait_until(words, async || {
        let text = visitor.get(page).text;
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
    .await
}

/// The id of the member's only pending approval.
pub(super) async fn pending(setup: &Setup, member: &str) -> String {
    let waiting = setup.ok(member, Approver, &["approve", "list"]).await;
    assert_eq!(waiting["approvals"].as_array().unwrap().len(), 1, "{waiting}");
    waiting["approvals"][0]["id"].as_str().unwrap().to_owned()
}

pub(super) async fn approve(setup: &Setup, member: &str) {
    setup.approve(member, &pending(setup, member).await).await;
}

pub(super) async fn permit(setup: &Setup, member: &str, party: &str) {
    permit_if(setup, member, party, "resource.tier <= 4").await;
}

async fn permit_if(setup: &Setup, member: &str, party: &str, condition: &str) {
    let policy = format!(
        "@id(\"all\") permit (principal == Party::\"{party}\", action in [Action::\"discover\", Action::\"read\"], resource) \
         when {{ {condition} }};"
    );
    setup.approved(member, Policy, &["policy", "apply", "--party", party, &setup.file("policy.cedar", &policy)]).await;
}

/// Germany requests the record's release to Canada. Returns the request's id.
async fn request(setup: &Setup, visitor: &Visitor, record: &str) -> String {
    visitor.act_as(GERMANY);
    let asked = visitor.send(&format!("/records/{record}/release"), REQUEST).text;
    assert!(asked.contains("Awaiting approval"), "{asked}");
    let waiting = setup.ok("DE", Approver, &["approve", "list"]).await;
    waiting["approvals"][0]["resource"].as_str().unwrap().to_owned()
}

/// Returns the addresses of the granted request, and of one that stays open.
async fn release_onward(setup: &Setup, visitor: &Visitor, record: &str) -> [String; 2] {
    let wrong = visitor.send(&format!("/records/{record}/release"), "to=&purpose=&until=1+May+2020");
    assert_eq!(wrong.status, 422);
    for error in ["Select who should receive", "Enter why the recipient", "Select the intended use", "or a later one"] {
        assert!(wrong.text.contains(error), "{error}: {}", wrong.text);
    }
    let unsent = request(setup, visitor, record).await;
    setup.ok("DE", Approver, &["approve", "no", &pending(setup, "DE").await, "--reason", "Not now."]).await;
    shown(visitor, &format!("/releases/{unsent}"), "Not sent").await;

    // Germany has no policy for France yet.
    let granted = format!("/releases/{}", request(setup, visitor, record).await);
    approve(setup, "DE").await;
    shown(visitor, &granted, "Blocked").await;
    permit(setup, "DE", "FR").await;
    shown(visitor, &granted, "Awaiting the originator’s decision").await;
    visitor.act_as(FRANCE);
    shown(visitor, "/", &format!("Answer the request of Germany for the onward release of “{TITLE}” to Canada")).await;
    assert!(visitor.send(&granted, "grant=yes&intended_use=lead").text.contains("Awaiting approval"));
    assert!(!visitor.get("/").text.contains("Answer the request"));
    approve(setup, "FR").await;
    setup.runner.until("the record", &setup.context("CA", Operator), &["proposal", "show", record], |_| true).await;
    // France's policy for Germany allows only proposals, so it blocks the decision.
    shown(visitor, &granted, "Germany cannot see it").await;
    permit(setup, "FR", "DE").await;
    assert!(!visitor.get(&granted).text.contains("cannot see it"));
    visitor.act_as(GERMANY);
    shown(visitor, &granted, "Granted").await;

    let withdrawn = request(setup, visitor, record).await;
    approve(setup, "DE").await;
    let done = visitor.send(&format!("/records/{withdrawn}/withdraw"), "").text;
    assert!(done.contains("Your ministry has withdrawn this request"), "{done}");

    let open = format!("/releases/{}", request(setup, visitor, record).await);
    approve(setup, "DE").await;
    visitor.act_as(FRANCE);
    shown(visitor, &open, "Awaiting your decision").await;
    [granted, open]
}

/// Returns the address of the recall.
async fn recall(setup: &Setup, visitor: &Visitor, record: &str) -> String {
    let (retain, status) = (format!("/records/{record}/retain"), format!("/recalls/{record}"));
    visitor.act_as(GERMANY);
    assert_eq!(visitor.send(&retain, "because=").status, 422);
    visitor.send(&retain, "because=A+court+order.");
    approve(setup, "DE").await;
    shown(visitor, &retain, "Stop retaining your copy").await;

    visitor.act_as(FRANCE);
    let form = format!("/records/{record}/recall");
    assert_eq!(visitor.send(&form, "reason=").status, 422);
    visitor.send(&form, "reason=A+source+is+at+risk.");
    visitor.act_as("fr-approver-desk-2");
    let approval = visitor.get(&format!("/approvals/{}", pending(setup, "FR").await)).text;
    let holders = approval.split("Partners that have received it").nth(1).unwrap_or_else(|| panic!("{approval}"));
    let holders = holders.split("Reason for the recall").next().unwrap();
    assert!(holders.contains("Canada") && holders.contains("Germany"), "{holders}");
    assert!(
        approval.contains("stays within your ministry") && !approval.contains("What others will read"),
        "{approval}"
    );
    approve(setup, "FR").await;
    let retained = shown(visitor, &status, "A court order.").await;
    assert!(
        retained.contains("Copies remain") && retained.contains("CONFIDENTIAL") && !retained.contains(TITLE),
        "{retained}"
    );

    visitor.act_as(GERMANY);
    let received = shown(visitor, &status, "Copy retained").await;
    assert!(received.contains(&retain) && !received.contains("at risk") && !received.contains(TITLE), "{received}");
    visitor.send(&retain, "");
    approve(setup, "DE").await;
    shown(visitor, "/recalls", "Copy destroyed").await;
    assert_eq!(visitor.get(&retain).status, 404);
    visitor.act_as(FRANCE);
    shown(visitor, "/recalls", "Destroyed by all partners").await;

    visitor.act_as("ca-operator-desk-1");
    visitor.send(&status, "because=A+printout+is+with+a+judge.");
    approve(setup, "CA").await;
    visitor.act_as(FRANCE);
    assert!(shown(visitor, &status, "A printout is with a judge.").await.contains("Cannot comply"));
    status
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn records_are_released_onward_retained_recalled_and_withdrawn() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    permit_if(&setup, "FR", "DE", "resource.kind == \"proposal\" && resource.tier <= 4").await;
    permit(&setup, "FR", "CA").await;
    let (record, other) = (setup.draft("FR", &["DE"]).await, setup.draft("FR", &["DE"]).await);
    let action = |name: &str| format!("/records/{other}/{name}");
    visitor.act_as(FRANCE);
    assert!(visitor.get(&action("recall")).text.contains("nothing to recall"));
    setup.approved("FR", Operator, &["proposal", "share", &record, &other, "--with", "DE"]).await;
    assert_eq!([visitor.get(&action("release")).status, visitor.get(&action("retain")).status], [404, 404]);
    visitor.act_as(GERMANY);
    for id in [&record, &other] {
        shown(&visitor, &format!("/cases/{id}"), &format!("/records/{id}/release")).await;
    }
    assert_eq!([visitor.get(&action("recall")).status, visitor.get(&action("withdraw")).status], [404, 404]);

    let [granted, open] = Box::pin(release_onward(&setup, &visitor, &record)).await;
    let status = Box::pin(recall(&setup, &visitor, &record)).await;
    // The recall ends the release, and the open request is no longer a task.
    for page in [&granted, &open] {
        assert!(!shown(&visitor, page, "Lapsed").await.contains(TITLE));
    }
    assert!(!visitor.get("/").text.contains("Answer the request"));

    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        let second = Visitor::at(&setup).await;
        browser.open(&second.link).unwrap();
        browser.arrive_at("/people").unwrap();
        let french = [(action("withdraw"), "withdraw"), (status, "recall-status")];
        let german = [(action("release"), "request-release"), ("/releases".to_owned(), "releases")];
        for (person, pages) in [(FRANCE, french), (GERMANY, german)] {
            act_as(&mut browser, &second, person);
            for (page, name) in pages {
                look(&mut browser, &axe, &second.address, &page, name);
            }
        }
    }

    let withdrawn = visitor.send(&action("withdraw"), "").text;
    assert!(
        withdrawn.contains("The record has been withdrawn.") && withdrawn.contains(&action("recall")),
        "{withdrawn}"
    );
    visitor.act_as(GERMANY);
    wait_until("the copy to go", async || (visitor.get(&action("release")).status == 404).then_some(())).await;
}
