//! The checker in a browser gives the results of the commands.

mod page;

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::net::TcpListener;
use std::path::Path;

use comity_import::Format;
use flate2::write::GzEncoder;
use serde_json::json;

use self::page::{Page, in_one_line};
use crate::console::browser::{assert_accessible, axe};
use crate::screening_page::workbook;

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../cli/import/samples");
const GENESIS: &str = "--genesis genesis.json";
const CUSTOMERS: [[&str; 4]; 6] = [
    ["K1", "Bahour Kasreli", "", "Syria"],
    ["K2", "باهور القصرلي", "", ""],
    ["<img src=x>", "Sample Works Ltd", "", ""],
    ["=1+1", "Trading Company", "", ""],
    ["K5", "Bahur Qasreli", "1994-05-17", "FR"],
    ["K6", "Anna Weber", "soon", ""],
];

#[test]
#[ignore = "slow; needs chromium, zstd, the checker"]
fn a_true_a_forged_and_an_older_list_get_the_commands_verdicts() {
    let page = &mut Page::start();
    page.open_with(&["today", "genesis.json"]);
    assert!(page.text(".card:not(.good) h3").starts_with("Only proof.json was checked"));
    page.open_with(&["today/proof.json", "genesis.json"]);
    let said = page.comity("reader", &format!("list verify today/proof.json {GENESIS}"));
    // Only the command goes on, with the log entries that a proof never has, and with the entries.
    assert_eq!(page.verdict(), in_one_line(said.out.split_once("\n  log entries").unwrap().0));
    assert!(page.text(".card").contains("a rollback was not checked"));
    let memory = page.save("Save the memory file", "json");
    page.write("memory.json", memory);

    page.open_with(&["public", "genesis.json", "memory.json"]);
    let said = page.comity("reader", &format!("screen --name Ada --folder public {GENESIS}"));
    assert_eq!(page.text(".bad h3").replace("/proof.json", ""), said.error());
    let said = page.comity("reader", &format!("list verify public/proof.json {GENESIS} --allow-older"));
    assert!(in_one_line(&said.out).contains(&page.text(".bad :is(dt, dd)")), "{}", said.out);
    assert!(page.text("#obstacle").starts_with("Nobody is screened"));

    page.write("forged.json", String::from_utf8(page.read("today/proof.json")).unwrap().replace("QASRELI", "QASRELO"));
    page.open_with(&["forged.json", "genesis.json"]);
    assert_eq!(page.verdict(), page.comity("new", &format!("list verify forged.json {GENESIS}")).error());
    assert!(page.text("#obstacle").starts_with("Nobody is screened"));
}

#[test]
#[ignore = "slow; needs chromium, axe-core, zstd, the checker"]
fn a_true_and_a_changed_dossier_get_the_commands_verdicts() {
    let page = &mut Page::start();
    zip_dossier(page);
    for dossier in ["dossier", "dossier.zip"] {
        page.open_with(&[dossier, "genesis.json"]);
        let said = page.comity("new", &format!("dossier verify {dossier} {GENESIS}"));
        assert_eq!(page.verdict(), without_sections(&said.out));
        page.open_with(&[dossier, "genesis.json", "today/proof.json"]);
        let verify = format!("dossier verify {dossier} {GENESIS} --list today --report {dossier}.html");
        let said = page.comity(&format!("of-{dossier}"), &verify);
        let written = String::from_utf8(page.read(&format!("{dossier}.html"))).unwrap();
        assert_eq!(proven_sections(&page.save("Save the dossier’s report", "html")), proven_sections(&written));
        assert_eq!(page.verdict(), without_sections(&said.out));
        assert_eq!(page.text(".card tbody").is_empty(), !said.out.contains("CHANGED SINCE"));
    }
    assert_accessible(&mut page.browser, &axe(), "checker-dossier");

    let material = "dossier/data/material/001.wav";
    page.write(material, Vec::from_iter(page.read(material).iter().map(|byte| byte ^ 1)));
    zip_dossier(page);
    for dossier in ["dossier", "dossier.zip"] {
        page.open_with(&[dossier, "genesis.json"]);
        assert_eq!(page.verdict(), page.comity("new", &format!("dossier verify {dossier} {GENESIS}")).error());
        assert!(page.text(".bad").contains("material/001.wav"));
        assert_eq!(page.text(".card button"), "");
    }
}

/// A report without its warnings, whose advice depends on the program, and without its time.
fn proven_sections(report: &str) -> &str {
    let (_, rest) = report.split_once("<h2>2. ").unwrap();
    rest.split_once("<h2>5. ").unwrap().0
}

/// A dossier's verdict without the table of changes, whose cells the command wraps, and without the headings of sections.
fn without_sections(verdict: &str) -> String {
    let (first, checked) = verdict.split_once("What was checked").unwrap();
    in_one_line(&[first.split("CHANGED SINCE").next().unwrap(), checked].concat())
}

fn zip_dossier(page: &Page) {
    let manifest = String::from_utf8(page.read("dossier/manifest-sha256.txt")).unwrap();
    let names = manifest.lines().map(|line| line.split_once("  data/").unwrap().1);
    let payload = Vec::from_iter(names.map(|name| (name.to_owned(), page.read(&format!("dossier/data/{name}")))));
    page.write("dossier.zip", comity_dossier::zipped(&payload).unwrap());
}

#[test]
#[ignore = "slow; needs chromium, axe-core, zstd, the checker"]
fn customers_get_the_commands_report_and_csv_against_lists_of_every_format() {
    let page = &mut Page::start();
    let rows: String = CUSTOMERS.iter().map(|row| row.join(";") + "\r\n").collect();
    page.write("customers.csv", format!("ID;Name;Date of birth;Country\r\n{rows}"));
    workbook(&page.root.join("عملاء.xlsx"), &CUSTOMERS);
    page.open_with(&["today/proof.json", "genesis.json"]);
    let memory = page.save("Save the memory file", "json");
    page.write("memory.json", memory);
    page.comity("reader", &format!("list verify today {GENESIS}"));

    let lists = Vec::from_iter(Format::all().map(|format| (format, sample(page, format))));
    let mut dropped = vec!["today/proof.json", "genesis.json", "memory.json", "customers.csv", "عملاء.xlsx"];
    dropped.extend(lists.iter().map(|(_, file)| file.as_str()));
    page.open_with(&dropped);
    let lists: String = lists.iter().map(|(format, file)| format!(" --list {format}:{file}")).collect();
    page.browser.fill("[name=name]", "Bahour-Kasreli").unwrap();
    page.browser.fill("[name=country]", " Syria").unwrap();
    for (button, whom) in [
        ("Screen the name", "--name Bahour-Kasreli --country SY"),
        ("Screen customers.csv", "--customers customers.csv"),
        ("Screen عملاء.xlsx", "--customers عملاء.xlsx"),
    ] {
        page.press(button);
        assert!(page.text("#result h3").ends_with("to review"), "{}", page.text("#result"));
        let [csv, html] = ["csv", "html"]
            .map(|format| page.comity("reader", &format!("screen {whom} --folder today {GENESIS}{lists} -o {format}")));
        assert_eq!(page.save("Save the CSV", "csv"), csv.out);
        let report = page.save("Save the report", "html");
        assert_eq!(common_part(&report), common_part(&html.out));
        assert!(report.contains("It is verified as the list of"), "{report}");
    }
    assert!(page.text("#report").contains("<img src=x>"));
    for width in [320, 1000] {
        page.browser.look_like(width, 800, false).unwrap();
        assert_accessible(&mut page.browser, &axe(), &format!("checker-{width}"));
    }
}

/// Puts the sample of a format among the page's files. A compressed one may need a temporary file.
fn sample(page: &Page, format: Format) -> String {
    let folder = Path::new(SAMPLES).join(format.name());
    let name = format.name().to_owned();
    match format.name() {
        "ofac-csv" => return "sample-ofac".to_owned(),
        "au-xlsx" => {
            let mut zip = std::process::Command::new("python3");
            zip.current_dir(folder).args(["-m", "zipfile", "-c"]).arg(page.root.join(&name)).args(["xl", "docProps"]);
            assert!(zip.status().unwrap().success());
        }
        _ => {
            let mut packed = GzEncoder::new(Vec::new(), flate2::Compression::fast());
            packed.write_all(&fs::read(folder.read_dir().unwrap().next().unwrap().unwrap().path()).unwrap()).unwrap();
            page.write(&name, packed.finish().unwrap());
        }
    }
    name
}

/// A report without its time, and without the warnings and the advice that only a page or only the command has.
fn common_part(report: &str) -> String {
    let items = report.split_once(" UTC: ").unwrap().1.split_inclusive("</li>");
    let is_own = |item: &str| ["NOT searched as a list", "A map may spare"].iter().any(|words| item.contains(words));
    let without_warning = |item: &str| item.split("<li>").next().unwrap().to_owned();
    items.map(|item| if is_own(item) { without_warning(item) } else { item.to_owned() }).collect()
}

#[test]
#[ignore = "slow; needs chromium, zstd, the checker"]
fn neither_the_page_nor_a_worker_reaches_a_server() {
    let page = &mut Page::start();
    page.set_offline(false);
    page.open_with(&["genesis.json"]);
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let fetch = format!("fetch('http://{}/').catch(error => error.name)", server.local_addr().unwrap());
    assert_eq!(page.browser.find(&fetch).unwrap(), "TypeError");
    let worker =
        format!("new Worker(URL.createObjectURL(new Blob([{}])))", json!(format!("{fetch}.then(postMessage)")));
    let in_worker = format!("new Promise(done => {worker}.onmessage = message => done(message.data))");
    assert_eq!(page.browser.find(&in_worker).unwrap(), "TypeError");
    server.set_nonblocking(true).unwrap();
    assert_eq!(server.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}

#[test]
#[ignore = "slow; needs chromium, zstd, the checker"]
fn a_changed_file_another_encoding_and_a_trap_read_as_not_checked() {
    let page = &mut Page::start();
    page.open_with(&["today/proof.json", "genesis.json", "customers.csv"]);
    page.write("customers.csv", "id,name\nK2,Anna Weber\n");
    page.press("Screen customers.csv");
    assert!(page.text("#result").starts_with("NOT CHECKED"), "{}", page.text("#result"));

    page.write("dos.csv", b"id,name\nK2,J\x81rgen Lind\n");
    page.open_with(&["today/proof.json", "genesis.json", "dos.csv"]);
    assert!(page.text("#rows").contains("NOT CHECKED: line 2: not UTF-8 text"), "{}", page.text("#rows"));
    page.browser.find("document.querySelector('#rows select').value = 'cp850'").unwrap();
    page.press("Read it in this encoding");
    page.press("Screen dos.csv");
    assert!(page.save("Save the CSV", "csv").contains("Jürgen Lind"));

    // A module whose start function is `unreachable`, which is what a panic and a failed allocation run.
    let trap = b"\0asm\x01\0\0\0\x01\x04\x01\x60\0\0\x03\x02\x01\0\x08\x01\0\x0a\x05\x01\x03\0\0\x0b";
    let mut packed = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(trap).unwrap();
    let module = format!("btoa(String.fromCharCode(...{:?}))", packed.finish().unwrap());
    page.browser.find(&format!("document.getElementById('module').textContent = {module}")).unwrap();
    page.press("Remove");
    assert_eq!(page.text(".card h3"), "NOT CHECKED: the checker has failed (RuntimeError: unreachable)");
}
