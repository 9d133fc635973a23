//! A policy officer narrows what a partner sees, and an auditor finds who read a record: in the browser, with scripts off.

use comity_core::Role;
use comity_tests::browser::Browser;
use serde_json::Value;

use crate::console::browser::{act_as, axe, look, path, printed_pages, send, text};
use crate::console::visitor::Visitor;
use crate::support::Setup;

/// Drafts a proposal of France whose marking allows Germany to have it.
async fn proposal(setup: &Setup, name: &str) -> String {
    let draft = serde_json::json!({
        "title": name,
        "marking": { "tier": "restricted", "releasable_to": ["DE"] },
        "subject": { "kind": "person", "names": [{ "full": name, "kind": "primary" }] },
        "statement_of_case": "The case.",
        "involvement": ["produces"],
    });
    let file = setup.federation.folder.join("proposal.json").display().to_string();
    std::fs::write(&file, draft.to_string()).unwrap();
    let drafted = setup.ok("FR", Role::Operator, &["proposal", "draft", "-f", &file]).await;
    drafted["id"].as_str().unwrap().to_owned()
}

/// Chooses what Germany may see, looks at the preview, and asks for it.
fn choose(browser: &mut Browser, visitor: &Visitor, records: &[(&str, bool)]) -> String {
    browser.open(&format!("http://{}/partners/DE/change", visitor.address)).unwrap();
    for (name, is_wanted) in records {
        let choice = format!("document.querySelector(\"input[name='records'][value='{name}']\")");
        browser.find(&format!("{choice}.checked = {is_wanted}")).unwrap();
    }
    browser.click("main .confirm button").unwrap();
    assert_eq!(path(browser), "/partners/DE/preview");
    text(browser)
}

/// Approves the newest waiting approval.
async fn approve(setup: &Setup) {
    let waiting = setup.ok("FR", Role::Approver, &["approve", "list"]).await;
    let id = waiting["approvals"][0]["id"].as_str().unwrap();
    setup.approve("FR", id).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn an_officer_narrows_what_a_partner_sees_and_an_auditor_finds_who_read_it() {
    let axe = axe();
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let long = format!("{} بن عباس", "ABBAS-".repeat(20));
    let id = proposal(&setup, &long).await;

    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.set_scripts(false).unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    act_as(browser, &visitor, "fr-policy-legal-1");
    for (path, name) in [("/partners", "partners-empty"), ("/partners/DE", "partner-empty")] {
        look(browser, &axe, &visitor.address, path, name);
    }
    assert!(text(browser).contains("Germany may see none of our records"));

    // Allow proposals, where nothing was allowed. Germany can then read them.
    let preview = choose(browser, &visitor, &[("proposals", true), ("incidents", true)]);
    assert!(preview.contains("Germany may read our proposals and our incident reports"), "{preview}");
    let said = send(browser);
    assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
    approve(&setup).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &id, "--with", "DE"]).await;
    let reader = setup.context("DE", Role::Operator);
    let read = |found: &Value| found["id"] == id.as_str();
    setup.runner.until("the proposal", &reader, &["proposal", "show", &id], read).await;

    // Allow only attacks from now on. The page shows what Germany would lose before an approver is asked.
    for page in ["", "/change"] {
        look(
            browser,
            &axe,
            &visitor.address,
            &format!("/partners/DE{page}"),
            &format!("partner{}", page.replace('/', "-")),
        );
    }
    let preview = choose(browser, &visitor, &[("proposals", false)]);
    assert!(preview.contains("Access that would be lost") && preview.contains(&id), "{preview}");
    assert!(preview.contains("the text with your assessment"), "{preview}");
    let address = browser.find("location.pathname + location.search").unwrap();
    look(browser, &axe, &visitor.address, address.as_str().unwrap(), "partner-preview");
    browser.open(&format!("http://{}{}", visitor.address, address.as_str().unwrap())).unwrap();
    send(browser);
    let approvals = setup.ok("FR", Role::Approver, &["approve", "list"]).await;
    act_as(browser, &visitor, "fr-approver-desk-2");
    let approval = format!("/approvals/{}", approvals["approvals"][0]["id"].as_str().unwrap());
    look(browser, &axe, &visitor.address, &approval, "partner-approval");
    browser.open(&format!("http://{}{approval}", visitor.address)).unwrap();
    assert!(text(browser).contains("Germany may read our incident reports, marked"), "{}", text(browser));
    let reaches = browser.find("document.querySelector('main table').textContent").unwrap();
    assert!(reaches.as_str().unwrap().contains(&id), "the approver reads which record is lost: {reaches}");
    approve(&setup).await;
    let is_gone = |found: &Value| found["records"].as_array().is_none_or(Vec::is_empty);
    setup.runner.until("nothing", &reader, &["proposal", "list"], is_gone).await;

    an_auditor_finds_who_read_it(browser, &visitor, &axe, &id);
}

fn an_auditor_finds_who_read_it(browser: &mut Browser, visitor: &Visitor, axe: &str, id: &str) {
    act_as(browser, visitor, "fr-auditor-audit-1");
    look(browser, axe, &visitor.address, "/audit", "audit");
    for question in ["record", "person", "partner", "refused"] {
        look(browser, axe, &visitor.address, &format!("/audit/{question}"), &format!("audit-{question}"));
    }
    browser.open(&format!("http://{}/audit/record", visitor.address)).unwrap();
    browser.fill("input[name='record']", &id[..9]).unwrap();
    browser.click("main form button").unwrap();
    assert!(text(browser).contains("Enter the full reference number"), "{}", text(browser));
    browser.fill("input[name='record']", &id.to_lowercase()).unwrap();
    browser.click("main form button").unwrap();
    let found = text(browser);
    for words in ["Germany", "received it", "has lost access to it since", "desk-1 (desk officer)", "Countersigned by"]
    {
        assert!(found.contains(words), "{words}: {found}");
    }
    let asked = browser.find("location.pathname + location.search").unwrap().as_str().unwrap().to_owned();
    look(browser, axe, &visitor.address, &asked, "audit-record-answer");

    // Links lead from a person's name to what they read, and back.
    browser.open(&format!("http://{}{asked}", visitor.address)).unwrap();
    browser.click("main table a[href^='/audit/person']").unwrap();
    assert!(text(browser).contains(id), "{}", text(browser));
    for (asked, name) in
        [("/audit/partner?party=DE", "audit-partner-answer"), ("/audit/refused?since=", "audit-refused-answer")]
    {
        look(browser, axe, &visitor.address, asked, name);
    }

    an_auditor_signs_off_a_report(browser, visitor, axe);

    visitor.act_as("fr-auditor-audit-1");
    let partner = visitor.get("/audit/partner?party=DE&since=Q1+2020&until=2999&save=csv");
    assert!(partner.headers.contains("access-log-partner-de-2020-01-01-2999-12-31.csv"), "{}", partner.headers);
    assert!(partner.text.ends_with("\"Germany\",\"2020-01-01\",\"2999-12-31\"\r\n"), "{}", partner.text);
    let saved = visitor.get(&format!("{asked}&save=csv"));
    assert!(
        saved.headers.contains("content-disposition: attachment; filename=\"access-log-record.csv\""),
        "{}",
        saved.headers
    );
    assert!(saved.text.starts_with("\u{FEFF}\"Who\",") && saved.text.contains("\"Germany\","), "{}", saved.text);
    assert!(saved.text.contains(",\"UTC"), "times have their zone: {}", saved.text);
}

fn an_auditor_signs_off_a_report(browser: &mut Browser, visitor: &Visitor, axe: &str) {
    let open = |browser: &mut Browser, path: &str| browser.open(&format!("http://{}{path}", visitor.address)).unwrap();
    look(browser, axe, &visitor.address, "/audit/report", "audit-report");
    let pages = printed_pages(browser, "audit-report");
    assert!((1..=8).contains(&pages), "{pages}");
    let figures = "[...document.querySelectorAll('a[href^=\"/audit/report/rows\"]')]\
        .map(link => [link.getAttribute('href'), parseInt(link.textContent)])";
    let figures: Vec<(String, u64)> = serde_json::from_value(browser.find(figures).unwrap()).unwrap();
    assert!(["weeks", "sent", "changes"].iter().all(|it| figures.iter().any(|(to, _)| to.contains(it))), "{figures:?}");
    visitor.act_as("fr-auditor-audit-1");
    for (to, count) in figures {
        let rows = visitor.get(&format!("{to}&save=csv")).text;
        let mut rows = rows.lines().map(|line| Vec::from_iter(line.split("\",\"")));
        let column = rows.next().unwrap().iter().position(|name| *name == "Accesses in all").unwrap();
        assert_eq!(rows.map(|row| row[column].parse::<u64>().unwrap()).sum::<u64>(), count, "{to}");
    }

    open(browser, "/audit/report");
    browser.find("document.querySelector('main textarea').value = 'Ask desk-7.\\nSoon.'").unwrap();
    browser.click("main form button").unwrap();
    assert!(text(browser).contains("Not signed off yet"), "{}", text(browser));
    let file = browser.find("decodeURIComponent(document.querySelector('a[download]').href.split(',')[1])").unwrap();
    assert!(file.as_str().unwrap().contains("Ask desk-7."));
    let digest = comity_core::values::canonical::Hex32(comity_core::sha256(file.as_str().unwrap().as_bytes()));
    browser.click("main form button").unwrap();
    assert!(text(browser).contains("You have signed off the review"), "{}", text(browser));
    let leaves = visitor.get("/audit/person?name=audit-1&role=auditor&save=csv").text;
    assert!(leaves.contains(&format!("\"An auditor’s report\",\"{digest}\"")), "{leaves}");
    open(browser, "/audit/report");
    assert!(text(browser).contains("by audit-1 (auditor)"), "{}", text(browser));
}
