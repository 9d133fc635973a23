//! `comity demo` as the README shows it: a coalition at work, a tour, and the public site.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use comity_testkit::wait_until_blocking;
use comity_tests::browser::Browser;
use rustix::process::{Pid, Signal, kill_process};

use crate::console::browser::{PICTURES, act_as, assert_accessible, axe, look, path, send, text};
use crate::console::visitor::{Visitor, keys};
use crate::support::program;

/// Ends the demonstration as Ctrl-C does.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.0), Signal::INT);
        let _ = self.0.wait();
    }
}

/// Starts the demonstration. Returns the link to the console, the address of the public site, and the command for screening.
fn start() -> (Running, [String; 3]) {
    let mut command = Command::new(program());
    let mut running = Running(command.arg("demo").stdin(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(running.0.stderr.take().unwrap()).lines().map_while(Result::ok);
    let printed: Vec<String> = lines.by_ref().take_while(|line| !line.contains("The nodes stay up")).collect();
    std::thread::spawn(move || lines.count());
    let links: Vec<String> = printed
        .iter()
        .map(|line| line.trim().to_owned())
        .filter(|line| line.starts_with("http://") || line.starts_with("comity screen"))
        .collect();
    (running, links.try_into().unwrap_or_else(|_| panic!("{}", printed.join("\n"))))
}

/// The person and the address of the tour's button with this text.
fn button<'a>(tour: &'a str, text: &str) -> [&'a str; 2] {
    let form = tour.split_once(&format!(">{text}</button>")).unwrap_or_else(|| panic!("{text}: {tour}")).0;
    ["person", "to"].map(|name| form.rsplit_once(&format!("\"{name}\" value=\"")).unwrap().1.split('"').next().unwrap())
}

/// Presses a button of the tour, and waits until its page has these words. Returns the page.
fn press(visitor: &Visitor, text: &str, words: &[&str]) -> String {
    let tour = visitor.get("/tour").text;
    let [person, to] = button(&tour, text);
    let to = visitor
        .ask("POST", "/people", &format!("{}&person={person}&to={to}", keys(&visitor.get("/people").text, "/people")))
        .goes_on
        .unwrap();
    wait_until_blocking(&format!("{words:?} after “{text}”"), || {
        let page = visitor.get(to.split('#').next().unwrap()).text;
        if words.iter().all(|words| page.contains(words)) { Ok(page) } else { Err(page) }
    })
}

/// Presses "Next", and returns the text of the page. The bar must have these words.
fn next(browser: &mut Browser, words: &str) -> String {
    browser.click(".tour button[name='scene']").unwrap();
    let bar = browser.find("document.querySelector('.tour').textContent").unwrap().to_string();
    assert!(bar.contains(words), "{words}: {bar}");
    text(browser)
}

/// Which of the name, the reasons, the assessment and the source a text has.
fn parts_in(text: &str) -> [bool; 4] {
    ["KESSARIN", "He designed the line", "Two independent accounts", "A former employee"].map(|it| text.contains(it))
}

fn decide(browser: &mut Browser, answer: &str) {
    browser.fill(&format!("main input[value='{answer}']"), "").unwrap();
    browser.find("document.querySelectorAll('main textarea').forEach(it => it.value = 'Our reason.')").unwrap();
    let said = send(browser);
    assert!(said.contains("awaits a colleague") || said.contains("Approved"), "{said}");
}

fn look_at_stop(browser: &mut Browser, axe: &str, name: &str) {
    for width in [360, 1200] {
        browser.look_like(width, 900, false).unwrap();
        assert_accessible(browser, axe, &format!("tour-{name}-{width}"));
    }
}

fn each_claim_of_the_tour_is_true(browser: &mut Browser, axe: &str, visitor: &Visitor) {
    let officials = "[...document.querySelectorAll('.people button')].filter(it => it.checkVisibility()).length";
    assert_eq!(browser.find(officials).unwrap(), 4);
    browser.click("button[value='case']").unwrap();
    assert_eq!(parts_in(&text(browser)), [true; 4]);
    assert!(!text(browser).contains("tasks that are not shown"), "{}", text(browser));
    look_at_stop(browser, axe, "1");
    let case = path(browser);

    assert_eq!(parts_in(&next(browser, "Stop 2 of 5"))[..3], [true; 3]);
    look_at_stop(browser, axe, "2");
    let approval = path(browser);
    next(browser, "This step is yours");
    assert_eq!(path(browser), approval);
    visitor.act_as("de-operator-desk-1");
    assert_eq!(visitor.get(&case).status, 404, "nothing leaves without the approval");
    decide(browser, "yes");
    assert!(browser.find("document.querySelector('.tour').textContent").unwrap().to_string().contains("Done."));

    assert_eq!(parts_in(&next(browser, "Stop 3 of 5")), [true, true, true, false]);
    look_at_stop(browser, axe, "3-germany");
    let hidden = next(browser, "You are in Ottawa");
    assert_eq!(browser.find("document.querySelector('.error')").unwrap(), serde_json::Value::Null);
    assert!(browser.find("document.body.textContent").unwrap().to_string().contains("Maya Thibodeau"));
    look_at_stop(browser, axe, "3-canada");
    for page in ["/", "/tour", "/tour/bank", "/people", "/news", "/cases/FR-P-0000000000000000"] {
        browser.open(&format!("http://{}{page}", visitor.address)).unwrap();
        let all = browser.find("document.documentElement.outerHTML").unwrap().to_string();
        assert!(!all.to_uppercase().contains("KESS"), "{page}");
    }
    assert_eq!(text(browser), hidden);

    // A visitor who first votes no can still finish.
    for (vote, then) in [("no", "he is not listed"), ("yes", "Stop 5 of 5")] {
        assert_eq!(parts_in(&next(browser, "Tabling shows Canada the name")), [true, true, false, false]);
        look_at_stop(browser, axe, "4");
        next(browser, "This step is yours");
        decide(browser, vote);
        next(browser, "A vote needs two people");
        decide(browser, "yes");
        next(browser, then);
    }

    browser.click("main button").unwrap();
    assert!(text(browser).contains("The list is verified"), "{}", text(browser));
    look_at_stop(browser, axe, "5");
    browser.click("main .warning a").unwrap();
    assert_eq!(parts_in(&text(browser)), [true, true, false, false]);
    browser.open(&format!("http://{}/tour/bank?name=Ada+Tern", visitor.address)).unwrap();
    assert!(text(browser).contains("Nothing was found"));

    let log = next(browser, "One more stop");
    for who in ["Camille Verdier", "Antoine Lasserre", "Germany"] {
        assert!(log.contains(who), "{who}: {log}");
    }
    look_at_stop(browser, axe, "6");
    browser.click(".tour button").unwrap();
    assert!(text(browser).contains("That was the tour"));
    browser.click("button[value='case']").unwrap();
    assert!(text(browser).contains("TORVANEH"));
    next(browser, "You are now her colleague");
    browser.click(".tour button.link").unwrap();
}

fn there_is_more_to_see(visitor: &Visitor, site: &str) {
    let tour = visitor.get("/tour").text;
    let agenda = "Print the agenda of open ballots as Australia";
    press(visitor, agenda, &["arranged the insurance", "MERIDAN"]);
    let unit = "See who commanded a squadron on the day of an attack";
    assert!(!press(visitor, unit, &["DURMAKH", "held on that date", "dates unknown"]).contains("YARMELEK"));
    let on = |date| visitor.get(&format!("{}?on={date}", button(&tour, unit)[1].split('?').next().unwrap())).text;
    assert!(on("12+September+2018").contains("YARMELEK") && !on("2018-09-12/2019").contains("DURMAKH"));
    assert!(on("soon").contains("aria-invalid") && !on("2018~").contains("aria-invalid"));
    for (link, words) in [
        ("Open the attack’s page", ["Commanded by", "DURMAKH", "Role: Ordered it"]),
        ("Read about the commander in French", ["Il a ordonné", "Mandat d’arrêt délivré", "أمر بالهجوم"]),
    ] {
        let path = tour.split_once(&format!("\">{link}")).unwrap().0.rsplit_once(site).unwrap().1;
        let page = Visitor::anonymous(site).get(&format!("/{path}")).text;
        assert!(words.iter().all(|words| page.contains(words)) && !page.contains("YARMELEK"), "{page}");
    }

    press(visitor, "See what an official list has corrected", &["QASRELI", "Homs"]);
    // Only one subject of the official list has no entry, and the links of its others lead to theirs.
    let missing = visitor.get("/proposals/gaps?kind=missing_entry").text;
    assert!(missing.contains("ESHKANDAR") && !missing.contains("MERIDAN") && !missing.contains("SELDA"), "{missing}");
    let first = visitor.get(&format!("/list/CW-{}-0001", comity_system::now().year())).text;
    assert!(first.contains("QASRELI") && !first.contains("no entry is linked"), "{first}");
    press(visitor, "Answer Canada’s request for records", &["Tellban inquiry 14", "Canada"]);
    press(visitor, "Open the auditor’s report", &["sign"]);
    press(visitor, "Work through France’s tasks", &["ARVESTEN", "question"]);

    visitor.act_as("de-operator-desk-1");
    let news = visitor.get("/news").text;
    let [shared, listed] = ["shared by France: QASRELI", "proposed by France adopted"].map(|it| news.find(it).unwrap());
    assert!(listed < shared, "the newest comes first: {news}");
    let case = visitor.get(news[..shared].rsplit_once("href=\"").unwrap().1.split('"').next().unwrap()).text;
    assert!(case.find("Proposal received").unwrap() < case.find("Designation tabled").unwrap(), "{case}");
}

#[test]
#[ignore = "slow; needs chromium, axe-core"]
fn a_coalition_is_at_work_and_the_tour_takes_one_man_to_a_bank() {
    let (_running, [link, site, screen]) = start();
    let screened = Command::new(program()).args(screen.split(' ').skip(1)).output().unwrap();
    let found = String::from_utf8_lossy(&screened.stdout);
    assert_eq!(screened.status.code(), Some(10), "{screened:?}");
    assert!(
        ["Bahur", "ISTEL", "KORVANTH"].iter().all(|name| found.contains(name)) && !found.contains("Olivaud"),
        "{found}"
    );
    let visitor = Visitor::following(&link);
    there_is_more_to_see(&visitor, &site);

    for (person, links) in [
        ("fr-operator-desk-1", &["/ballots/", "/releases", "/requests/", "/end\""][..]),
        ("fr-approver-desk-2", &["/approvals/A-"]),
        ("fr-policy-legal-1", &["/partners/AU"]),
        ("de-operator-desk-1", &["/recalls"]),
        ("au-policy-legal-1", &["/partners/FR"]),
    ] {
        visitor.act_as(person);
        for link in links {
            wait_until_blocking(&format!("a task of {person} with a link to {link}"), || {
                visitor.get("/").text.split_once("<main").is_some_and(|(_, main)| main.contains(link))
            });
        }
    }
    // The policies are ones that the form can edit.
    assert!(visitor.get("/partners/FR/change").text.contains("name=\"up_to\""));

    let axe = axe();
    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.open(&format!("{site}en/names/index.html")).unwrap();
    assert!(text(browser).contains("MERIDAN CENTER FOR MATERIALS RESEARCH"));
    browser.open(&link).unwrap();
    look(browser, &axe, &visitor.address, "/people", "first-page");
    each_claim_of_the_tour_is_true(browser, &axe, &visitor);
    look(browser, &axe, &visitor.address, "/tour", "tour");
    act_as(browser, &visitor, "fr-operator-desk-1");
    look(browser, &axe, &visitor.address, "/", "start-at-work");
    // The general's case has a proposal and an entry.
    browser.open(&format!("http://{}/proposals?filter=QASRELI", visitor.address)).unwrap();
    browser.click("main tbody a").unwrap();
    let lowest = "Math.max(...[...document.querySelectorAll('.actions')].map(it => it.getBoundingClientRect().bottom))";
    assert!((1.0..900.0).contains(&browser.find(lowest).unwrap().as_f64().unwrap()), "actions on the first screen");
    let lost = "[...document.querySelectorAll('main a[href^=\"#\"]')].filter(it => !document.querySelector(it.hash))";
    assert_eq!(browser.find(&format!("{lost}.map(it => it.hash).join()")).unwrap(), "");
    if let Some(folder) = std::env::var_os(PICTURES) {
        take_pictures(browser, &visitor, &site, &PathBuf::from(folder));
    }
}

/// Saves pictures for the manual. Each is of the page that a person reaches from an address by following these links.
fn take_pictures(browser: &mut Browser, visitor: &Visitor, site: &str, folder: &Path) {
    const FIRST_ROW: &str = "main tbody a";
    browser.look_like(1200, 900, false).unwrap();
    for (name, person, start, links) in [
        ("tasks", "fr-operator-desk-1", "/", &[][..]),
        ("case", "fr-operator-desk-1", "/proposals?filter=QASRELI", &[FIRST_ROW]),
        ("sections", "fr-operator-desk-1", "/proposals?filter=GHALVERI", &[FIRST_ROW, "a[href$='/edit']"]),
        ("share", "fr-operator-desk-1", "/proposals?filter=GHALVERI", &[FIRST_ROW, "a[href$='/share']"]),
        ("staff", "fr-policy-legal-1", "/staff", &[]),
        ("partners", "fr-policy-legal-1", "/partners", &[]),
        ("who-saw", "fr-auditor-audit-1", "/audit/records", &[FIRST_ROW]),
        ("review", "fr-auditor-audit-1", "/audit/report", &[]),
    ] {
        act_as(browser, visitor, person);
        browser.open(&format!("http://{}{start}", visitor.address)).unwrap();
        for link in links {
            let address = browser.find(&format!("document.querySelector({link:?}).href")).unwrap();
            browser.open(address.as_str().unwrap()).unwrap();
        }
        browser.picture(&folder.join(format!("manual-{name}.png"))).unwrap();
    }
    browser.open(&format!("{site}en/states.html")).unwrap();
    browser.picture(&folder.join("manual-site.png")).unwrap();
}
