//! What a minister gets on paper.

use comity_core::Role::Operator;
use comity_core::members::rule::BallotKind;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look, printed_pages};
use crate::console::visitor::Visitor;
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_brief_is_one_marked_sheet_however_long_the_reasons_are() {
    let setup = Setup::start_by(&["FR", "DE", "CA"], "quorum(2/3)", &[(BallotKind::Amend, "no_objection")]).await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let long = "He signed for the precursors of the munitions that were used in April. ".repeat(100);
    let listing = setup.table("FR", &setup.draft_of("FR", "QASRELI, Bahur", &long).await).await;
    let amended = setup.draft_of("FR", "DOE, Ada", &long[..long.len() / 5]).await;
    let amendment = setup.moved("FR", &["proposal", "table", &amended, "--amends", &entry]).await;
    let due = setup.ballot("DE", &amendment, |_| true).await["silence"]["notice_until"].clone();
    let objection = setup.ok("DE", Operator, &["ballot", "object", &amendment, "--reason", "No.", "--yes"]).await;
    assert_eq!(objection["ballot_due_time"].as_str().unwrap(), due);
    setup.approved("DE", Operator, &["ballot", "hold", &amendment, "--reason", &"We need time. ".repeat(30)]).await;
    setup.ballot("CA", &amendment, |ballot| ballot["silence"]["holds"][0].is_object()).await;

    let visitor = Visitor::at(&setup).await;
    visitor.act_as("ca-operator-desk-1");
    let [vote, silence] = [&listing, &amendment].map(|ballot| format!("/ballots/{ballot}/brief"));
    for (page, expected) in [
        (
            vote.as_str(),
            &["QASRELI", "Not yet voted (3): Canada, France, Germany", "Shortened", "Abstain", "signature"][..],
        ),
        ("/ballots/agenda", &["The entry will no longer say: Statement of case"]),
        (&silence, &["The entry will say", "Hold placed (1): Germany", "We need time.", "Next deadline", "Object"]),
        (
            "/ballots/agenda",
            &["QASRELI", "DOE, Ada", "He signed", "Silence procedure", "Hold placed (1): Germany", "Abstain"],
        ),
        (&format!("/ballots/{listing}"), &["Do not disclose", &vote]),
        (&format!("/cases/{listing}"), &["Do not disclose", "Who and why", "Read the statement of case"]),
    ] {
        let text = visitor.get(page).text;
        assert!(expected.iter().all(|words| text.contains(words)), "{expected:?}: {text}");
        assert_eq!(text.matches("<strong>NOT PUBLIC</strong>").count(), 2, "{text}");
    }

    visitor.send(&format!("/ballots/{listing}"), "choice=yes");
    assert!(visitor.get("/approvals").text.contains("NOT PUBLIC"));

    let (axe, mut browser, visitor) = (axe(), Browser::start().unwrap(), Visitor::at(&setup).await);
    let browser = &mut browser;
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(browser, &visitor, "ca-operator-desk-1");
    // What an amendment changes is never shortened, so it may take a second sheet.
    for (page, name, sheets_max) in
        [(vote.as_str(), "brief", 1), (&silence, "brief-with-hold", 2), ("/ballots/agenda", "agenda", 2)]
    {
        look(browser, &axe, &visitor.address, page, name);
        for language in ["fr", "en"] {
            browser.open(&format!("http://{}/language?code={language}&from={page}", visitor.address)).unwrap();
            // The positions of forty states must fit, too.
            browser.find("document.querySelector('.brief dd + dd')?.append(', Netherlands'.repeat(37))").unwrap();
            let sheets = printed_pages(browser, &format!("{name}-{language}"));
            assert!((1..=sheets_max).contains(&sheets), "{name}, {language}: {sheets} sheets");
        }
    }
    look(browser, &axe, &visitor.address, "/help", "help");
}
