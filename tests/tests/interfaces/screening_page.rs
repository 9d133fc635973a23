//! The page of `comity screen --serve` in a browser, behind the manual's proxy.

use std::fs;
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command};

use comity_demo::ports::free_ports;
use comity_testkit::{Need, need, wait_until_blocking};
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{assert_accessible, axe, printed_pages, text};

const UN: &str = concat!("un-xml:", env!("CARGO_MANIFEST_DIR"), "/../cli/import/samples/un-xml/consolidated.xml");

struct Server(Child);

impl Server {
    fn start(command: &mut Command, port: u16) -> Self {
        let server = Self(command.spawn().unwrap());
        wait_until_blocking("the server", || TcpStream::connect(("127.0.0.1", port)).is_ok());
        server
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn proxy(folder: &Path, port: u16, service: u16) -> Server {
    let openssl = |arguments: &str| {
        let ran = Command::new(need(Need::Program("openssl"))).args(arguments.split(' ')).current_dir(folder).output();
        String::from_utf8(ran.unwrap().stdout).unwrap()
    };
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout screening.key -out screening.pem");
    fs::write(folder.join("screening.passwords"), format!("weber:{}", openssl("passwd -6 right"))).unwrap();
    let server = include_str!("../../../docs/examples/screening-nginx.conf")
        .replace(":8000", &format!(":{service}"))
        .replace("listen 443", &format!("listen 127.0.0.1:{port}"))
        .replace("/etc/nginx/", "");
    let own = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|it| format!("{it}_temp_path {it};")).concat();
    let all = format!("daemon off; master_process off; pid pid; events {{}} http {{ access_log off; {own} {server} }}");
    fs::write(folder.join("nginx.conf"), all).unwrap();
    let mut nginx = Command::new(need(Need::Program("nginx")));
    Server::start(nginx.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(folder), port)
}

pub(crate) fn workbook(path: &Path, rows: &[[&str; 4]]) {
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.map(str::to_owned).into()).collect();
    let columns = ["ID", "Name", "Date of birth", "Country"].map(|header| (header, 20)).into();
    fs::write(path, comity_publish::text_workbook(vec![("Names", columns, &rows)]).unwrap()).unwrap();
}

#[test]
#[ignore = "slow; needs chromium, axe-core, nginx, openssl"]
fn an_officer_signs_in_uploads_a_workbook_and_prints_the_report() {
    let (room, ports, axe) = (tempfile::tempdir().unwrap(), free_ports(2).unwrap(), axe());
    let (folder, customers) = (room.path(), room.path().join("عملاء.xlsx"));
    workbook(&folder.join("own.xlsx"), &[["F1", "Bahour AL-QASRELI", "1961-03-25", "SY"]]);
    workbook(
        &customers,
        &[
            ["K1", "باهور القصرلي", "1961-03-25", "Syria"],
            ["<b>K2", "Sample Works Ltd", "", ""],
            ["K3", "Trading Company", "", ""],
        ],
    );
    let screen = |arguments: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_comity-under-test"));
        command.current_dir(folder).arg("screen").args(arguments.split(' '));
        command
    };
    assert!(screen("key key").status().unwrap().success());
    let mut serve = screen("--list spreadsheet:own.xlsx --receipts receipts --key key --allow-host localhost");
    let _service = Server::start(serve.args(["--list", UN, "--serve", &format!("127.0.0.1:{}", ports[0])]), ports[0]);
    let _proxy = proxy(folder, ports[1], ports[0]);

    let (browser, address) = (&mut Browser::start().unwrap(), format!("https://localhost:{}/", ports[1]));
    // The proxy's certificate is self-signed.
    browser.call("Security.setIgnoreCertificateErrors", json!({"ignore": true})).unwrap();
    browser.open(&address).unwrap();
    let title = browser.find("document.title").unwrap();
    assert!(title.to_string().contains("401"), "{title}");
    browser.open(&address.replace("//", "//weber:right@")).unwrap();
    browser.look_like(1200, 900, false).unwrap();
    assert_accessible(browser, &axe, "screening-form");
    browser.fill("[name='name']", "Ada Tern").unwrap();
    browser.click("#screen-name").unwrap();
    assert!(text(browser).contains("1 with nothing found"));

    browser.click("nav a[href='/']").unwrap();
    browser.choose_file("[name='customers']", &customers).unwrap();
    browser.click("#screen-file").unwrap();
    let report = text(browser);
    for words in
        ["2 customers to review", "عملاء.xlsx", "باهور القصرلي", "F1 of your own list", "<b>K2", "K3: Trading Company"]
    {
        assert!(report.contains(words), "{words}: {report}");
    }
    for width in [320, 1200] {
        browser.look_like(width, 900, false).unwrap();
        assert_accessible(browser, &axe, &format!("screening-report-{width}"));
    }
    assert!((1..=3).contains(&printed_pages(browser, "screening-report")));
    assert_eq!(fs::read_dir(folder.join("receipts")).unwrap().count(), 2);
}
