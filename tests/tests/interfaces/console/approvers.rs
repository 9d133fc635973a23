//! What the approver of a policy reads first.

use comity_console::{Permission, Records};
use comity_core::Role::{Operator, Policy};
use comity_core::Tier;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::states::approve;
use crate::console::visitor::Visitor;
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn the_approval_of_a_policy_begins_with_what_it_widens_and_names_the_records() {
    let (axe, setup) = (axe(), Setup::start(&["FR", "DE"], "quorum(2/2)").await);
    let (visitor, proposal) = (Visitor::at(&setup).await, setup.draft("FR", &["DE"]).await);
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let browser = &mut Browser::start().unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(browser, &visitor, "fr-approver-desk-2");
    let of_form = |has_sources| {
        let (party, records) = ("DE".parse().unwrap(), Records::ALL.to_vec());
        Permission { party, records, up_to: Tier::Secret, has_sources, until: None }.to_policy()
    };
    let by_hand = r#"@id("all") permit (principal, action, resource);"#.to_owned();
    for (name, text, first, table) in [
        ("first", of_form(false), "Records marked up to “Secret”", "will gain"),
        ("sources", of_form(true), "Sources are released", "will gain"),
        ("narrower", of_form(false), "It gives no further access", "lost or reduced"),
        ("by-hand", by_hand, "whose sources are released: 1", "will gain"),
    ] {
        if name == "narrower" {
            // A partner loses only what it holds.
            let has_sources = |held: &serde_json::Value| held.to_string().contains("read_sources");
            let reader = setup.context("FR", Operator);
            setup.runner.until("the sources", &reader, &["recall", "held", "--party", "DE"], has_sources).await;
        }
        let asked = setup.ok("FR", Policy, &["policy", "apply", "--party", "DE", &setup.file("p.cedar", &text)]).await;
        let page = format!("/approvals/{}", asked["id"].as_str().unwrap());
        look(browser, &axe, &visitor.address, &page, &format!("policy-{name}"));
        // This leaves out what is folded away.
        let visible = browser.find("document.querySelector('main').innerText").unwrap().to_string();
        let places = [first, table, "The quiet title", "Decision due by"].map(|words| visible.find(words));
        assert!(places[0].is_some() && places.is_sorted(), "{name}: {visible}");
        assert_eq!(visible.contains("principal"), name == "by-hand", "{visible}");
        approve(&setup, "FR").await;
    }
}
