//! Chromium opens the console's link and acts as several people, with scripts off. axe-core finds no accessibility violation on any
//! page.

use std::path::PathBuf;

use comity_core::Role;
use comity_testkit::{Need, need};
use comity_tests::browser::Browser;

use crate::console::visitor::Visitor;
use crate::support::Setup;

/// Names a folder into which pictures of the pages are written.
pub const PICTURES: &str = "COMITY_TEST_PICTURES";

/// The source of axe-core.
pub fn axe() -> String {
    std::fs::read_to_string(need(Need::Axe)).unwrap()
}

/// Checks a page's accessibility in each language, width and colour scheme.
pub fn look(browser: &mut Browser, axe: &str, address: &str, path: &str, name: &str) {
    let from = path.replace('%', "%25").replace('&', "%26").replace('+', "%2B");
    // The first two combinations cover both languages, both widths and both colour schemes.
    let ways = [("en", 1200, false), ("fr", 320, true), ("fr", 1200, true), ("en", 320, false)];
    let count = if comity_core::testing::is_thorough() { ways.len() } else { 2 };
    for (language, width, is_dark) in ways.into_iter().take(count) {
        browser.look_like(width, 900, is_dark).unwrap();
        browser.open(&format!("http://{address}/language?code={language}&from={from}")).unwrap();
        // An error page is accessible too, so check that this is not one by accident.
        let wrong =
            browser.find("(document.querySelector('main [role=alert], #not-found') || {}).textContent || ''").unwrap();
        assert_eq!(wrong == "", name != "nothing", "{path}: {wrong}");
        assert_accessible(browser, axe, &format!("{name}-{language}-{width}"));
    }
    browser.look_like(1200, 900, false).unwrap();
    browser.open(&format!("http://{address}/language?code=en&from={from}")).unwrap();
}

/// Checks the page that is open, and saves a picture of it if pictures are wanted.
pub fn assert_accessible(browser: &mut Browser, axe: &str, name: &str) {
    assert_eq!(browser.accessibility_violations(axe).unwrap(), Vec::<String>::new(), "{name}");
    if let Some(folder) = std::env::var_os(PICTURES) {
        browser.picture(&PathBuf::from(folder).join(format!("{name}.png"))).unwrap();
    }
}

/// Prints the page that is open, saves the PDF if pictures are wanted, and returns the number of its pages.
pub fn printed_pages(browser: &mut Browser, name: &str) -> usize {
    let pdf = browser.print().unwrap();
    if let Some(folder) = std::env::var_os(PICTURES) {
        std::fs::write(PathBuf::from(folder).join(format!("{name}.pdf")), &pdf).unwrap();
    }
    String::from_utf8_lossy(&pdf).matches("/Type /Page\n").count()
}

/// Switches the browser to another person, and opens the start page.
pub fn act_as(browser: &mut Browser, visitor: &Visitor, person: &str) {
    browser.open(&format!("http://{}/people", visitor.address)).unwrap();
    browser.click(&format!(".people button[value='{person}']")).unwrap();
}

/// Submits the page's form, and returns the confirmation on the next page.
pub fn send(browser: &mut Browser) -> String {
    browser.click("main .confirm button").unwrap();
    let said =
        browser.find("(document.querySelector('[role=status], [role=alert]') || document.body).textContent").unwrap();
    said.as_str().unwrap().to_owned()
}

/// From any page of a draft, fills in one of them, saves it and returns to the task list.
pub fn write(browser: &mut Browser, page: &str, fields: &[(&str, &str)]) {
    if browser.find("location.search").unwrap() != "" {
        browser.click(".breadcrumbs a[href$='/edit']").unwrap();
    }
    browser.click(&format!("main a[href$='?page={page}']")).unwrap();
    for (field, text) in fields {
        browser.fill(field, text).unwrap();
    }
    browser.click("button[value='sections']").unwrap();
    let said = text(browser);
    assert!(said.contains("Saved: "), "{said}");
}

/// Opens the first waiting item about a subject, and chooses an answer there.
pub fn answer(browser: &mut Browser, subject: &str, answer: &str) -> String {
    browser.click(&format!("main table a[href^='/{subject}/']")).unwrap();
    if path(browser).ends_with("/together") {
        browser.click("main tbody a[href^='/ballots/']").unwrap();
    }
    browser.fill(&format!("input[value='{answer}']"), "").unwrap();
    send(browser)
}

/// What the page says between its header and its footer.
pub fn text(browser: &mut Browser) -> String {
    browser.find("document.querySelector('main').textContent").unwrap().as_str().unwrap().to_owned()
}

/// The address of the page that is open.
pub fn path(browser: &mut Browser) -> String {
    browser.find("location.pathname").unwrap().as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn pages_work_for_two_people_without_scripts_and_are_accessible() {
    let axe = axe();
    let setup = Setup::start(&["FR", "DE", "CA", "AU"], "unanimity").await;
    let visitor = Visitor::at(&setup).await;
    let long = format!("{} بن عباس", "ABBAS-".repeat(20));
    let proposal = setup.draft_of("FR", &long, "The case.").await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &proposal]).await;
    let page = format!("/approvals/{}", asked["id"].as_str().unwrap());

    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.set_scripts(false).unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    look(browser, &axe, &visitor.address, "/people", "people");
    browser.click(".people button[value='fr-approver-desk-2']").unwrap();
    for (path, name) in
        [("/", "start"), ("/approvals", "approvals"), (page.as_str(), "approval"), ("/nothing", "nothing")]
    {
        look(browser, &axe, &visitor.address, path, name);
    }

    browser.open(&format!("http://{}/", visitor.address)).unwrap();
    assert_eq!(browser.find("document.title").unwrap(), "(1) Your work – France – comity");
    browser.click(&format!("main a[href='{page}']")).unwrap();
    browser.click("main .confirm button").unwrap();
    assert!(browser.find("document.title").unwrap().as_str().unwrap().starts_with("Error: "));
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new(), "a form with errors");
    browser.fill("input[value='yes']", "").unwrap();
    browser.click("main .confirm button").unwrap();
    let said = browser.find("document.querySelector('[role=status]').textContent").unwrap();
    assert!(said.as_str().unwrap().contains("Approved and carried out"), "{said}");
    assert_eq!(browser.find("document.title").unwrap(), "Your work – France – comity");

    from_a_draft_to_an_entry(browser, &visitor, &axe);

    // The second is about the subject that was just listed.
    let first = setup.draft_of("FR", "TALVERI, Nadja", "The first case.").await;
    let second = setup.draft_of("FR", "QASRELI, Bahur", "The second case.").await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &first, &second]).await;
    a_set_with_a_struck_item(browser, &axe, &visitor.address, &format!("/approvals/{}", asked["id"].as_str().unwrap()));

    if visitor.is_at_nodes() {
        return;
    }
    browser.click("form[action='/sign-out'] button").unwrap();
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new(), "signed out");
    browser.open(&format!("http://{}/approvals", visitor.address)).unwrap();
    assert_eq!(browser.find("document.querySelector('h1').textContent").unwrap(), "You are signed out");
}

fn a_set_with_a_struck_item(browser: &mut Browser, axe: &str, address: &str, page: &str) {
    look(browser, axe, address, &format!("{page}/items"), "set-items");
    browser.fill("input[name='strike'][value='2']", "").unwrap();
    browser.click("button[value='summary']").unwrap();
    look(browser, axe, address, page, "set");
    assert!(text(browser).contains("Item 2: QASRELI, Bahur"), "{}", text(browser));
    browser.fill("input[value='yes']", "").unwrap();
    let said = send(browser);
    assert!(said.contains("Approved."), "{said}");
    look(browser, axe, address, page, "set-result");
}

/// One ministry registers a delisting request, which another one must answer.
fn somebody_asks_to_leave_the_list(browser: &mut Browser, axe: &str, address: &str, register: &str) {
    look(browser, axe, address, "/requests", "no-requests");
    look(browser, axe, address, register, "register-request");
    browser.open(&format!("http://{address}{register}")).unwrap();
    browser.fill("input[name='received']", "3 February 2026").unwrap();
    browser.fill("input[name='due']", "3 May 2026").unwrap();
    browser.fill("textarea[name='from']", "A lawyer in Geneva, by letter").unwrap();
    browser.fill("textarea[name='note']", "He says that somebody else was meant.").unwrap();
    let said = send(browser);
    assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
    let request = path(browser);
    look(browser, axe, address, &request, "request");
    look(browser, axe, address, "/requests", "requests");
}

/// Goes through all steps of one designation, and checks each page on the way.
fn from_a_draft_to_an_entry(browser: &mut Browser, visitor: &Visitor, axe: &str) {
    let address = visitor.address.as_str();
    act_as(browser, visitor, "fr-operator-desk-1");
    for (path, name) in [("/proposals/new", "new-proposal"), ("/ballots", "ballots"), ("/list", "empty-list")] {
        look(browser, axe, address, path, name);
    }
    browser.open(&format!("http://{address}/proposals/new")).unwrap();
    browser.fill("input[name='primary_name']", "QASRELI, Bahur").unwrap();
    let said = send(browser);
    assert!(said.contains("Saved: QASRELI, Bahur"), "{said}");
    let proposal = path(browser).trim_end_matches("/edit").to_owned();
    write(browser, "names", &[("textarea[name='original_names']", "بحور قصرلي")]);
    let identifiers = [
        ("[name='subject.identifiers[new].kind']", "passport"),
        ("[name='subject.identifiers[new].value']", "N-2019-4788"),
        ("[name='subject.identifiers[new].country']", "Syria"),
        ("textarea[name='subject.birth_dates']", "about 1961"),
    ];
    write(browser, "identifiers", &identifiers);
    look(browser, axe, address, &format!("{proposal}/edit?page=identifiers"), "proposal-identifiers");
    let statement = ("textarea[name='statement_of_case']", "He signed for the precursors.");
    write(browser, "case", &[statement, ("input[name='involvement'][value='produces']", "")]);
    let tab = format!("Proposals – {} – France – comity", proposal.trim_start_matches("/proposals/"));
    assert_eq!(browser.find("document.title").unwrap(), tab, "the browser's history gets no name");
    look(browser, axe, address, &format!("{proposal}/share"), "proposal-for-nobody");
    browser.open(&format!("http://{address}{proposal}/edit")).unwrap();
    write(browser, "marking", &[("input[name='marking.releasable_to'][value='DE']", "")]);
    for page in ["", "/edit", "/share", "/lay"] {
        look(browser, axe, address, &format!("{proposal}{page}"), &format!("proposal{}", page.replace('/', "-")));
    }
    look(browser, axe, address, "/proposals", "proposals");
    browser.open(&format!("http://{address}{proposal}/lay")).unwrap();
    browser.fill("input[value='new']", "").unwrap();
    let said = send(browser);
    assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
    act_as(browser, visitor, "fr-approver-desk-2");
    let said = answer(browser, "approvals", "yes");
    assert!(said.contains("Approved and carried out"), "{said}");

    // All four states adopt both ballots that are open.
    for member in ["fr", "de", "ca", "au"] {
        for n in 0..2 {
            act_as(browser, visitor, &format!("{member}-operator-desk-1"));
            if (member, n) == ("de", 0) {
                browser.click("main table a[href$='/together']").unwrap();
                let together = path(browser);
                look(browser, axe, address, &together, "ballots-together");
                browser.click("main tbody a[href^='/ballots/']").unwrap();
                let ballot = path(browser);
                look(browser, axe, address, &ballot, "ballot");
                act_as(browser, visitor, "de-operator-desk-1");
            }
            let said = answer(browser, "ballots", "yes");
            assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
            act_as(browser, visitor, &format!("{member}-approver-desk-2"));
            let said = answer(browser, "approvals", "yes");
            assert!(said.contains("Approved and carried out"), "{said}");
        }
    }
    act_as(browser, visitor, "de-operator-desk-1");
    visitor.act_as("de-operator-desk-1");
    for number in ["N-2019-4788", "n20194788"] {
        assert!(visitor.get(&format!("/list?name={number}")).text.contains("QASRELI, Bahur"), "{number}");
    }
    browser.open(&format!("http://{address}/list?name=qasreli")).unwrap();
    browser.click("main table a[href^='/list/']").unwrap();
    assert_eq!(browser.find("document.querySelector('h1').textContent").unwrap(), "QASRELI, Bahur");
    let entry = path(browser);
    for (page, name) in [("", "entry"), ("/measure", "measure"), ("/review", "review"), ("/delist", "delist")] {
        look(browser, axe, address, &format!("{entry}{page}"), name);
    }
    look(browser, axe, address, "/list", "list");
    somebody_asks_to_leave_the_list(browser, axe, address, &entry.replace("/list/", "/requests/register/"));
    act_as(browser, visitor, "fr-approver-desk-2");
}
