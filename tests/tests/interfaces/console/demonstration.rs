//! `comity demo` as the README shows it: a coalition at work, a tour, and the public site.

use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use comity_testkit::wait_until_blocking;
use comity_tests::browser::Browser;
use rustix::process::{Pid, Signal, kill_process};

use crate::console::browser::{PICTURES, act_as, axe, look, path, text};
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

fn each_claim_of_the_tour_is_true(visitor: &Visitor, site: &str) {
    let (assessment, source) = ("Two independent accounts", "A former employee");
    let (tour, first) = (visitor.get("/tour").text, visitor.get("/people").text);
    let has_stop = |n| first.contains(&format!("/tour#stop-{n}")) && tour.contains(&format!("id=\"stop-{n}"));
    assert!((1..=7).all(has_stop), "{first}");
    let (germany, canada) = tour.split_once("What Germany sees").unwrap().1.split_once("What Canada sees").unwrap();
    assert!(germany.contains("KESSARIN") && !canada.contains("KESSARIN"), "{tour}");

    press(visitor, "Open the case as France", &["KESSARIN", "Chief engineer", "CONFIDENTIAL", assessment, source]);
    assert!(!press(visitor, "Ask for the case as Germany", &["KESSARIN", assessment]).contains(source));
    press(visitor, "Ask for the case as Canada", &["you may not see it"]);
    let [hidden, absent] = [button(&tour, "Ask for the case as Canada")[1], "/cases/FR-P-0000000000000000"].map(|to| {
        let answer = visitor.get(to);
        (answer.status, answer.text.split_once("<main").unwrap().1.to_owned())
    });
    assert_eq!((hidden.0, &hidden), (404, &absent));

    press(visitor, "See the ballots as Australia", &["ARVESTEN", "On hold at the request of Canada"]);
    press(visitor, "See the agenda as Australia", &["arranged the insurance", "Hold placed (1): Canada"]);
    let entry = press(visitor, "Open the entry as Canada", &["He has directed", "Order on chemical weapons"]);
    let page = entry.split("Case CW-").nth(1).unwrap().split('<').next().unwrap();
    let published = Visitor::anonymous(site).get(&format!("/en/entry/CW-{page}.html")).text;
    assert!(published.contains("He has directed"), "{published}");
    assert!([entry, published].iter().all(|text| !text.contains(assessment) && !text.contains(source)));

    let unit = "See the squadron on that day as Canada";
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

    press(visitor, "See the correction as France", &["QASRELI", "Homs"]);
    // Only one subject of the official list has no entry, and the links of its others lead to theirs.
    let missing = visitor.get("/proposals/gaps?kind=missing_entry").text;
    assert!(missing.contains("ESHKANDAR") && !missing.contains("MERIDAN") && !missing.contains("SELDA"), "{missing}");
    let first = visitor.get(&format!("/list/CW-{}-0001", comity_system::now().year())).text;
    assert!(first.contains("QASRELI") && !first.contains("no entry is linked"), "{first}");
    press(visitor, "See Canada’s request as France", &["Tellban inquiry 14", "Canada"]);
    press(visitor, "Ask who saw the case, as France’s auditor", &["KESSARIN", "Camille Verdier", "Germany"]);
    press(visitor, "Open the auditor’s report", &["sign"]);
    press(visitor, "Start work as France", &["ARVESTEN", "question"]);

    visitor.act_as("de-operator-desk-1");
    let news = visitor.get("/news").text;
    let [shared, listed] = ["shared by France: QASRELI", "proposed by France adopted"].map(|it| news.find(it).unwrap());
    assert!(listed < shared, "the newest comes first: {news}");
    let case = visitor.get(news[..shared].rsplit_once("href=\"").unwrap().1.split('"').next().unwrap()).text;
    assert!(case.find("Proposal received").unwrap() < case.find("Designation tabled").unwrap(), "{case}");
}

#[test]
#[ignore = "slow; needs chromium, axe-core"]
fn a_coalition_is_at_work_and_the_tour_shows_what_two_partners_see() {
    let (_running, [link, site, screen]) = start();
    let screened = Command::new(program()).args(screen.split(' ').skip(1)).output().unwrap();
    let found = String::from_utf8_lossy(&screened.stdout);
    assert_eq!(screened.status.code(), Some(10), "{screened:?}");
    assert!(
        ["Bahur", "ISTEL", "KORVANTH"].iter().all(|name| found.contains(name)) && !found.contains("Olivaud"),
        "{found}"
    );
    let visitor = Visitor::following(&link);
    each_claim_of_the_tour_is_true(&visitor, &site);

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
    let case = path(browser);
    if let Some(folder) = std::env::var_os(PICTURES) {
        browser.look_like(1200, 900, false).unwrap();
        let console = |path: &str| format!("http://{}{path}", visitor.address);
        for (name, page) in
            [("console", console("/")), ("case", console(&case)), ("site", format!("{site}en/states.html"))]
        {
            browser.open(&page).unwrap();
            browser.picture(&PathBuf::from(&folder).join(format!("manual-{name}.png"))).unwrap();
        }
    }
}
