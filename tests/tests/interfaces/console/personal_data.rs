//! A ministry finds a person and erases its record, although one partner retains a copy and another never answers.

use comity_core::Role::{Approver, Auditor, Operator};
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, assert_accessible, axe, look, text};
use crate::console::records::{approve, pending, permit, shown};
use crate::console::visitor::Visitor;
use crate::support::Setup;

const FRANCE: &str = "fr-operator-desk-1";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_record_is_found_and_erased_and_the_log_has_neither_the_name_nor_the_reason() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let (visitor, record) = (Visitor::at(&setup).await, setup.draft("FR", &["DE", "CA"]).await);
    for partner in ["DE", "CA"] {
        permit(&setup, "FR", partner).await;
        setup.approved("FR", Operator, &["proposal", "share", &record, "--with", partner]).await;
        let (context, search) = (setup.context(partner, Operator), ["personal-data", "search", "quiet", "title"]);
        setup.runner.until("the copy", &context, &search, |it| it["holdings"][0]["place"] == "partner-copy").await;
    }
    visitor.act_as("de-operator-desk-1");
    visitor.send(&format!("/records/{record}/retain"), "because=A+court+order.");
    approve(&setup, "DE").await;
    setup.federation.kill(setup.host_of("CA"));

    visitor.act_as(FRANCE);
    let erase = format!("/records/{record}/erase");
    assert_eq!(visitor.send("/personal-data", "name=+").status, 422);
    assert!(visitor.send("/personal-data", "name=quiet").text.contains(&erase));
    shown(&visitor, &erase, "Recall it: it has gone to a partner").await;
    visitor.send(&format!("/records/{record}/recall"), "reason=A+mistake.");
    approve(&setup, "FR").await;
    shown(&visitor, &erase, "retained by Germany").await;
    assert_eq!(visitor.send(&erase, "reason=A+namesake.").status, 422);

    let (axe, mut browser, second) = (axe(), Browser::start().unwrap(), Visitor::at(&setup).await);
    browser.open(&second.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(&mut browser, &second, FRANCE);
    look(&mut browser, &axe, &second.address, "/personal-data", "personal-data");
    browser.fill("[name=name]", "quiet").unwrap();
    browser.click("main form button").unwrap();
    assert!(text(&mut browser).contains("Recalled"));
    assert_accessible(&mut browser, &axe, "personal-data-found");
    look(&mut browser, &axe, &second.address, &erase, "erase");
    visitor.send(&erase, "reason=A+namesake.&overrule=CA");
    let approval = format!("/approvals/{}", pending(&setup, "FR").await);
    act_as(&mut browser, &second, "fr-approver-desk-2");
    look(&mut browser, &axe, &second.address, &approval, "approve-erasure");
    let asked = text(&mut browser);
    assert!(["retained by Germany", "Canada", "A namesake."].iter().all(|words| asked.contains(words)), "{asked}");
    setup.ok("FR", Approver, &["approve", "show", &pending(&setup, "FR").await]).await;
    approve(&setup, "FR").await;

    assert!(shown(&visitor, &erase, "has been erased").await.contains("retained by Germany"));
    look(&mut browser, &axe, &second.address, &approval, "erased");
    for page in ["/", "/approvals", &approval, "/recalls", &format!("/recalls/{record}"), "/news"] {
        let shown = visitor.get(page);
        assert!(shown.status == 200 && !shown.text.contains("quiet title"), "{page}: {}", shown.text);
    }
    assert!(visitor.send("/personal-data", "name=quiet").text.contains("Nothing that was searched"));
    let log = setup.ok("FR", Auditor, &["audit", "log", "--limit", "1000"]).await.to_string();
    assert!(
        log.contains("SearchPerson") && log.contains("erased") && !log.contains("quiet") && !log.contains("namesake")
    );
    setup.ok("FR", Auditor, &["audit", "verify"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ticked_records_give_a_copy_and_go_with_one_approval() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    let visitor = Visitor::at(&setup).await;
    let records = [setup.draft("FR", &[]).await, setup.draft("FR", &[]).await];
    visitor.act_as(FRANCE);
    let found = visitor.send("/personal-data", "name=quiet").text;
    assert!(found.matches(r#"name="ids""#).count() == 2 && !found.contains(" checked"), "{found}");

    let ticked = format!("ids={}&ids={}", records[0], records[1]);
    let copy = visitor.send(&format!("/personal-data/copy?{ticked}"), "").text;
    assert!(copy.contains("A lawyer must still decide") && records.iter().all(|id| copy.contains(id)), "{copy}");
    let erase = format!("/personal-data/erase?{ticked}");
    assert_eq!(visitor.get(&erase).text.matches("It is erased at once.").count(), 2);
    visitor.send(&erase, "reason=A+mistake.");
    approve(&setup, "FR").await;
    assert!(visitor.send("/personal-data", "name=quiet").text.contains("Nothing that was searched"));
}
