//! The search box of every page.

use comity_core::Role::{Operator, Policy};

use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_search_box_opens_ids_and_listed_names_and_puts_no_other_name_into_an_address() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "HUSSEIN, Ada").await;
    let ballot = setup.ok("FR", Operator, &["list", "show", &entry]).await["ballot"].as_str().unwrap().to_owned();
    let draft = setup.draft_of("FR", "QASRELI, Bahur", "The case.").await;
    let approval = setup.ok("FR", Operator, &["proposal", "table", &draft]).await["id"].as_str().unwrap().to_owned();
    let visitor = Visitor::at(&setup).await;
    let search = |person: &str, text: &str| {
        visitor.act_as(person);
        let answer = visitor.ask(
            "POST",
            "/search",
            &format!("{}&name_or_number={text}", keys(&visitor.get("/help").text, "/search")),
        );
        assert!(
            answer.goes_on.is_some() || (answer.status == 200 && answer.text.contains("clears nobody")),
            "{}",
            answer.text
        );
        answer.goes_on.unwrap_or_default()
    };
    for (text, to) in [
        (entry.to_lowercase().replace("-000", "+"), format!("/list/{entry}")),
        (format!("({}).", draft.to_lowercase()), format!("/cases/{draft}")),
        (approval.clone(), format!("/approvals/{approval}")),
        (ballot[..10].to_owned(), format!("/ballots/{ballot}")),
    ] {
        assert_eq!(search("fr-operator-desk-1", &text), to, "{text}");
    }
    for text in
        ["Qasreli", "A+Khayyatt", "", "%22%3E", "CW-2020-0099", "00000000", "FR-O-8K3M9QXT2V4N6R7W", &"a".repeat(100)]
    {
        assert_eq!(search("fr-operator-desk-1", text), "", "{text}");
    }
    // A longer name finds the listed one that it contains.
    let form = format!("{}&name_or_number=Ada+Mustafa+Hussein", keys(&visitor.get("/help").text, "/search"));
    let longer = visitor.ask("POST", "/search", &form);
    assert!(longer.goes_on.is_none() && longer.text.contains(&format!("/list/{entry}")), "{}", longer.text);
    assert_eq!(search("ca-operator-desk-1", "Husayn"), "/list?all=yes&name=Husayn");
    assert_eq!(search("fr-auditor-audit-1", &draft), format!("/audit/record?record={draft}"));
    assert_eq!(search("fr-admin-ops-1", &entry), format!("/list/{entry}"));
    assert_eq!([&draft, &ballot].map(|id| search("fr-admin-ops-1", id)), ["", ""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_search_box_finds_work_by_its_name_within_the_clearance() {
    let setup = Setup::start(&["FR", "DE"], "quorum(1/1)").await;
    let draft = setup.draft_of("FR", "QASRELI, Bahur", "He met Orlante.").await;
    let tape = setup.file("tape.yaml", "title: Qasreli's call\nmarking: {tier: secret}\nmaterial: audio");
    let tape = setup.ok("FR", Operator, &["evidence", "add", "-f", &tape]).await["id"].as_str().unwrap().to_owned();
    let ballot = setup.table("FR", &draft).await;
    setup.ballot("DE", &ballot, |_| true).await;
    let visitor = Visitor::at(&setup).await;
    let found = |person: &str, text: &str| {
        visitor.act_as(person);
        let form = format!("{}&name_or_number={text}", keys(&visitor.get("/help").text, "/search"));
        let page = visitor.ask("POST", "/search", &form).text;
        [&draft, &tape, &ballot].map(|id| page.contains(id))
    };
    assert_eq!(found("fr-operator-desk-1", "qasreli"), [true, true, true]);
    assert_eq!(found("fr-operator-desk-1", "Orlante"), [false; 3]);
    assert_eq!(found("fr-auditor-audit-1", "qasreli"), [false; 3]);
    assert_eq!(found("de-operator-desk-1", "qasreli"), [false, false, true]);

    let people = setup.file("people.yaml", "default: {tier: secret}\npeople: {desk-1: {tier: confidential}}");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
    assert_eq!(found("fr-operator-desk-1", "qasreli"), [true, false, true]);
}
