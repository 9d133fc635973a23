//! A suspended state still holds records: the originator sees which, takes one back, and the court is remembered.

use comity_core::Role::{Auditor, Operator};
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::records::{approve, pending, permit, shown};
use crate::console::visitor::Visitor;
use crate::support::Setup;

const FRANCE: &str = "fr-operator-desk-1";
const HELD: &str = "/partners/DE/records";
const FORM: &str = "/partners/DE/take-back";
const COURT: &str = "Landgericht Koblenz, 7/27";
const TASK: &str = "Take back the records held by Germany";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn one_record_is_taken_back_from_a_suspended_state_and_it_may_keep_the_other() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    permit(&setup, "FR", "DE").await;
    let exhibit = setup.draft("FR", &["DE"]).await;
    let kept = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &kept, "--with", "DE"]).await;
    let consent = ["release", "grant", &exhibit, "--to", "DE", "--purpose", COURT, "--use", "proceedings"];
    setup.approved("FR", Operator, &consent).await;
    let germany = setup.context("DE", Operator);
    for id in [&exhibit, &kept] {
        setup.runner.until("the copy", &germany, &["proposal", "show", id], |_| true).await;
    }
    let ballot = setup.moved("FR", &["member", "suspend", "DE", "--statement", "A breach."]).await;
    for voter in ["FR", "CA"] {
        setup.vote(voter, &ballot).await;
    }

    visitor.act_as(FRANCE);
    shown(&visitor, "/", TASK).await;
    let held = visitor.get(HELD).text;
    assert!(held.contains(&exhibit) && held.contains(&kept) && held.contains(FORM), "{held}");
    let case = visitor.get(&format!("/cases/{kept}")).text;
    assert!(case.contains("Held by") && !case.contains("sees nothing"), "{case}");
    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        let second = Visitor::at(&setup).await;
        browser.open(&second.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &second, FRANCE);
        for (page, name) in [(HELD, "held-records"), (FORM, "take-back")] {
            look(&mut browser, &axe, &second.address, page, name);
        }
    }

    for unclear in ["", "all=no", &format!("all=yes&records={exhibit}")] {
        assert_eq!(visitor.send(FORM, unclear).status, 422, "{unclear}");
    }
    visitor.send(FORM, &format!("all=no&records={exhibit}"));
    visitor.act_as("fr-approver-desk-2");
    let approval = visitor.get(&format!("/approvals/{}", pending(&setup, "FR").await)).text;
    assert!(approval.contains(COURT) && !approval.contains(&kept), "{approval}");
    approve(&setup, "FR").await;
    let seen = setup.ok("FR", Auditor, &["audit", "who-saw", &exhibit]).await;
    let mut rows = seen["people"].as_array().unwrap().iter();
    assert!(rows.any(|row| row["action"] == "ApprovalService/GetApproval" && row["view"] == "title"), "{seen}");

    let court = ["--stale-ok", "tasks", "--kind", "tell_court"];
    setup.runner.until("the task", &germany, &court, |tasks| tasks.to_string().contains(COURT)).await;
    setup.ok("DE", Operator, &["--stale-ok", "proposal", "show", &kept]).await;
    visitor.act_as(FRANCE);
    setup.ok("FR", Operator, &["tasks", "tick", "records_kept", "DE"]).await;
    assert!(!visitor.get("/").text.contains(TASK));
}
