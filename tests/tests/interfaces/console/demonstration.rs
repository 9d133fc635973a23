//! `comity demo` as the README shows it: a coalition at work, a tour, and the public site.

use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use comity_testkit::wait_until_blocking;
use comity_tests::browser::Browser;
use rustix::process::{Pid, Signal, kill_process};

use crate::console::browser::{PICTURES, act_as, axe, look, text};
use crate::console::visitor::Visitor;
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
    let tour = visitor.get("/tour").text;
    let first = visitor.get("/people").text;
    assert!(
        (1..=5).all(|n| first.contains(&format!("/tour#stop-{n}")) && tour.contains(&format!("id=\"stop-{n}"))),
        "{first}"
    );
    let (germany, canada) = tour.split_once("What Germany sees").unwrap().1.split_once("What Canada sees").unwrap();
    assert!(germany.contains("QASRELI") && !canada.contains("QASRELI"), "{tour}");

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
    if let Some(folder) = std::env::var_os(PICTURES) {
        browser.look_like(1200, 900, false).unwrap();
        for (name, page) in
            [("console", format!("http://{}/", visitor.address)), ("site", format!("{site}en/states.html"))]
        {
            browser.open(&page).unwrap();
            browser.picture(&PathBuf::from(&folder).join(format!("manual-{name}.png"))).unwrap();
        }
    }
}
