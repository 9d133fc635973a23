//! An approver reads a set in pages, strikes an item, and approves the rest.

use comity_core::Role::Operator;
use comity_testkit::wait_until;

use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
async fn a_set_is_approved_without_its_struck_item() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let mut proposals = Vec::new();
    for name in ["QASRELI, Bahur", "TALVERI, Nadja", "OSTREVAN, Milo"] {
        proposals.push(setup.draft_of("FR", name, &format!("The case against {name}.")).await);
    }
    let asked = setup.ok("FR", Operator, &["proposal", "table", &proposals[0], &proposals[1], &proposals[2]]).await;
    let page = format!("/approvals/{}", asked["id"].as_str().unwrap());
    let mut visitor = Visitor::at(&setup).await;

    visitor.act_as("fr-operator-desk-1");
    assert!(visitor.get(&format!("/proposals/{}", proposals[1])).text.contains(&page));
    let start = visitor.get("/").text;
    assert!(start.contains(&page) && !start.contains(&format!("href=\"/proposals/{}", proposals[1])), "{start}");

    visitor.act_as("fr-approver-desk-2");
    let before = visitor.get(&page).text;
    assert!(before.contains("Items that you have not opened here: 3."), "{before}");
    let items = format!("{page}/items");
    assert!(before.contains(&format!("{items}#item-3")) && before.contains("Item 3: OSTREVAN, Milo"), "{before}");
    let texts = visitor.get(&items).text;
    assert!(texts.contains("Item 2: TALVERI, Nadja") && texts.contains("The case against OSTREVAN, Milo."), "{texts}");
    let summary = visitor.send(&items, "strike=2&go=summary").text;
    assert!(
        summary.matches("Item 2: TALVERI, Nadja").count() == 2 && !summary.contains("not opened here"),
        "{summary}"
    );

    // The form that was opened before the item was struck does nothing.
    let old = visitor.ask("POST", &page, &format!("{}&approve=yes", keys(&before, &page)));
    assert!(old.status == 422 && old.text.contains("differ from those that this page showed"), "{}", old.text);
    for _ in 0..2 {
        let sent = visitor.ask("POST", &page, &format!("{}&approve=yes", keys(&summary, &page)));
        assert_eq!(sent.goes_on.as_ref(), Some(&page), "{}", sent.text);
    }
    let shown = async |visitor: &Visitor, page: &str, words: &str| {
        wait_until(words, async || {
            let text = visitor.get(page).text;
            if text.contains(words) { Ok(text) } else { Err(text) }
        })
        .await
    };
    shown(&visitor, &page, "Done: 2. Not done: 0. Excluded: 1.").await;

    // "All" leaves out the struck draft, and one with a higher marking.
    visitor.act_as("fr-operator-desk-1");
    setup.draft("FR", &[]).await;
    setup.draft_of("FR", "VELDT, Ana", "The case.").await;
    let check = visitor.send("/sets/table", "go=all").text;
    assert!(check.contains("Excluded by an approver") && check.contains("Higher marking than most"), "{check}");
    assert_eq!(check.matches(" checked").count(), 1, "{check}");

    visitor.act_as("de-operator-desk-1");
    let start = shown(&visitor, "/", "has not answered 2 ballots that were tabled together").await;
    let together = start.split('"').find(|part| part.ends_with("/together")).unwrap().to_owned();
    shown(&visitor, &together, "OSTREVAN, Milo").await;
    visitor.read_in("fr");
    let ballots = visitor.get("/ballots").text;
    assert!(ballots.contains("2 scrutins déposés ensemble") && !ballots.contains("TALVERI"), "{ballots}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_set_with_nothing_left_to_do_promises_nothing() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let withdrawn = setup.draft_of("FR", "QASRELI, Bahur", "The case.").await;
    let other = setup.draft_of("FR", "TALVERI, Nadja", "The case.").await;
    let asked = setup.ok("FR", Operator, &["proposal", "table", &withdrawn, &other]).await;
    let page = format!("/approvals/{}", asked["id"].as_str().unwrap());
    setup.ok("FR", Operator, &["proposal", "withdraw", &withdrawn, "--yes"]).await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-approver-desk-2");
    let with_one = visitor.get(&page).text;
    assert!(with_one.contains("is sent immediately to all states"), "{with_one}");

    setup.ok("FR", Operator, &["proposal", "withdraw", &other, "--yes"]).await;
    let with_none = visitor.get(&page).text;
    assert!(with_none.contains("nothing is carried out even if you approve"), "{with_none}");
    assert!(!with_none.contains("The following applies to each ballot"), "{with_none}");
}
