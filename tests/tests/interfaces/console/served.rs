//! The console that a node serves: whom it admits, what it tells the others, and a browser with a real certificate.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Admin, Approver, Auditor, Operator};
use comity_core::values::canonical::Hex32;
use comity_demo::federation::{Host, PEOPLE};
use comity_identity::Authority;
use comity_identity::key_file::write_private;
use comity_testkit::{Need, need, wait_until, wait_until_blocking};
use comity_tests::browser::Browser;
use comity_tests::federation::certificate;
use comity_tests::node_console::{ConsoleClient, enable, renew_certificate};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

use crate::console::browser::{answer, axe, path, send, write};
use crate::console::visitor::{Visitor, keys};
use crate::support::{Setup, is_console_at_nodes, program};

const PASSWORD: &str = "five random words for a test";

/// Three nodes that serve the console. France's has the time zone of Tokyo.
async fn served() -> (Setup, Host) {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let fr = setup.federation.host("FR").unwrap().clone();
    if !is_console_at_nodes() {
        setup.federation.hosts.iter().for_each(|host| enable(host, "").unwrap());
    }
    // [console] is the last section.
    std::fs::write(fr.config(), std::fs::read_to_string(fr.config()).unwrap() + "time_zone = 'Asia/Tokyo'\n").unwrap();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    (setup, fr)
}

/// A browser with a new certificate of an operator.
fn desk_of(host: &Host, name: &str, valid: Duration) -> ConsoleClient {
    let now = comity_system::now();
    Authority::load(&host.folder).unwrap().issue(Operator, name, now, valid).unwrap().save(&host.folder, true).unwrap();
    ConsoleClient::new(host, Some(&host.folder.join(format!("operator-{name}")))).unwrap()
}

/// Asks for the start page on a connection that stays open, as a browser's does.
pub async fn start_page(stream: &mut (impl AsyncRead + AsyncWrite + Unpin), host: &str) -> String {
    stream.write_all(format!("GET / HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes()).await.unwrap();
    stream.flush().await.unwrap();
    let mut answer = Vec::new();
    while !answer.trim_ascii_end().ends_with(b"</html>") {
        assert!(stream.read_buf(&mut answer).await.unwrap() > 0, "{}", String::from_utf8_lossy(&answer));
    }
    String::from_utf8(answer).unwrap()
}

pub async fn assert_refused(host: &Host, certificate: Option<&Path>, words: &str) {
    let client = ConsoleClient::new(host, certificate).unwrap();
    let (status, text) = client.get("/proposals").await.unwrap();
    assert!(status == 403 && text.contains(words), "{words}: {status} {text}");
    assert_eq!(client.get("/console.css").await.unwrap().0, 200);
    let own = &client.host;
    let form =
        format!("POST /proposals/new HTTP/1.1\r\nHost: {own}\r\nOrigin: https://{own}\r\nConnection: close\r\n\r\n");
    let answer = String::from_utf8(client.exchange(form.as_bytes()).await.unwrap()).unwrap();
    assert!(
        answer.contains(words) && answer.contains("has not been saved") && !text.contains("has not been saved"),
        "{answer}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_node_serves_its_own_people_by_their_certificates_and_tells_others_why_not() {
    let (setup, fr) = served().await;
    let of = |member, role, name| certificate(&setup.federation, member, role, name);
    assert_refused(&fr, None, "You need a certificate").await;
    assert_refused(&fr, Some(&of("DE", Operator, "desk-1")), "belongs to another member").await;
    assert_refused(&fr, Some(&of("FR", Role::Node, "node-1")), "issued to a server").await;

    let desk = ConsoleClient::new(&fr, Some(&of("FR", Operator, "desk-1"))).unwrap();
    Box::pin(other_sites_are_refused(&desk)).await;
    Box::pin(a_form_is_only_for_its_certificate(&fr, &desk)).await;
    assert_eq!(desk.get("/people").await.unwrap().0, 404, "nobody chooses another person");
    // A port on the loopback address needs no firewall rule.
    let open = fr.folder.join("open.toml");
    let settings = std::fs::read_to_string(fr.config()).unwrap();
    std::fs::write(&open, settings.replace("[console]\nlisten = '127.0.0.1", "[console]\nlisten = '0.0.0.0")).unwrap();
    for (command, config, words) in [
        ("config check", fr.config(), "https://localhost:"),
        ("doctor", fr.config(), "its certificate expires in"),
        ("firewall", open, "browsers"),
    ] {
        let mut node = Command::new(program());
        let output = node.arg(NODE_PROCESS).args(command.split(' ')).arg("--config").arg(config).output().unwrap();
        assert!(String::from_utf8_lossy(&output.stdout).contains(words), "{command}: {output:?}");
    }
    Box::pin(each_role_gets_its_own_pages(&setup, &fr)).await;

    let renewed = renew_certificate(&fr, 9).unwrap();
    wait_until("the port's new certificate", async || {
        let stream = desk.connect().await.unwrap();
        (stream.get_ref().1.peer_certificates().unwrap()[0].as_ref() == renewed.as_slice()).then_some(())
    })
    .await;

    let mut open = desk.connect().await.unwrap();
    assert!(start_page(&mut open, &desk.host).await.starts_with("HTTP/1.1 200"));
    let keys = setup.federation.folder.display().to_string();
    setup.ok("FR", Admin, &["pki", "revoke", "--member", "FR", "--keys", &keys, "--name", "desk-1", "--yes"]).await;
    assert_refused(&fr, Some(&of("FR", Operator, "desk-1")), "has been revoked").await;
    assert!(start_page(&mut open, &desk.host).await.contains("has been revoked"));
}

async fn other_sites_are_refused(desk: &ConsoleClient) {
    let own = &desk.host;
    let link = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: document";
    for (request, status, words) in [
        ("GET / HTTP/1.1\r\nHost: comity.example".to_owned(), 403, "did not come from the console"),
        (format!("POST /proposals/new HTTP/1.1\r\nHost: {own}"), 403, "did not come from the console"),
        (
            format!("POST /proposals/new HTTP/1.1\r\nHost: {own}\r\nOrigin: http://{own}"),
            403,
            "did not come from the console",
        ),
        (
            format!("POST /proposals/new HTTP/1.1\r\nHost: {own}\r\nOrigin: https://intranet.example"),
            403,
            "did not come from the console",
        ),
        (format!("POST /proposals/new HTTP/1.1\r\nHost: {own}\r\nOrigin: https://{own}"), 409, "desk-1"),
        (format!("GET / HTTP/1.1\r\nHost: {own}\r\nSec-Fetch-Site: same-site"), 403, "did not come from the console"),
        (format!("GET /list HTTP/1.1\r\nHost: {own}\r\n{link}"), 403, "href=\"/list\""),
        (format!("GET / HTTP/1.1\r\nHost: {own}\r\n{link}"), 200, "desk-1"),
    ] {
        let answer = desk.exchange(format!("{request}\r\nConnection: close\r\n\r\n").as_bytes()).await.unwrap();
        let answer = String::from_utf8(answer).unwrap();
        assert!(answer.starts_with(&format!("HTTP/1.1 {status}")) && answer.contains(words), "{request}: {answer}");
    }
}

async fn each_role_gets_its_own_pages(setup: &Setup, fr: &Host) {
    let visitor = Visitor::at_nodes(setup).await;
    for (role, name) in PEOPLE.iter().filter(|person| **person != (Approver, "desk-1")) {
        visitor.act_as(&fr.context(*role, name));
        for page in comity_console::pages().filter(|page| !page.path.contains('{')) {
            let answer = visitor.get(page.path);
            assert_eq!(
                answer.status == 403,
                !page.call.roles.contains(role),
                "{} as {role}: {}",
                page.path,
                answer.text
            );
            assert!(
                answer.status < 500 && !answer.text.contains("/sign-out"),
                "{} as {role}: {}",
                page.path,
                answer.text
            );
        }
    }
}

async fn a_form_is_only_for_its_certificate(fr: &Host, desk: &ConsoleClient) {
    let form = format!("{}&primary_name=DOE", keys(&desk.get("/proposals/new").await.unwrap().1, "/proposals/new"));
    let status = async |client: &ConsoleClient| {
        let (own, length) = (&client.host, form.len());
        let head = format!("Host: {own}\r\nOrigin: https://{own}\r\nContent-Length: {length}\r\nConnection: close");
        let answer = client.exchange(format!("POST /proposals/new HTTP/1.1\r\n{head}\r\n\r\n{form}").as_bytes()).await;
        String::from_utf8(answer.unwrap()).unwrap().split(' ').nth(1).unwrap().to_owned()
    };
    assert_eq!(status(&desk_of(fr, "desk-9", crate::support::PATIENCE)).await, "409");
    assert_ne!(status(desk).await, "409");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn fifty_people_work_at_once_and_a_session_ends_with_its_certificate() {
    let (_setup, fr) = served().await;
    let leaving = desk_of(&fr, "leaving", Duration::from_secs(20));
    let mut open = leaving.connect().await.unwrap();
    assert!(start_page(&mut open, &leaving.host).await.starts_with("HTTP/1.1 200"));
    wait_until("the end of the session", async || start_page(&mut open, &leaving.host).await.contains("has expired"))
        .await;

    let names: Vec<String> = (10..60).map(|n| format!("desk-{n}")).collect();
    let desks: Vec<_> = names.iter().map(|name| desk_of(&fr, name, Duration::from_secs(3_600))).collect();
    let pages = futures::future::join_all(desks.iter().map(|desk| desk.get("/proposals"))).await;
    for (name, page) in names.iter().zip(pages) {
        let (status, text) = page.unwrap();
        assert!(status == 200 && text.contains(name), "{name}: {status} {text}");
    }
}

const PASSWORD_FILE: &str = "p12-password";

async fn browser_of(setup: &Setup, fr: &Host, role: Role, name: &str) -> Browser {
    let (keys, password) = (setup.federation.folder.display().to_string(), fr.folder.join(PASSWORD_FILE));
    write_private(&password, PASSWORD.as_bytes(), true).unwrap();
    let issue =
        ["pki", "issue", "--member", "FR", "--keys", &keys, "--role", role.as_str(), "--name", name, "--browser"];
    setup.ok("FR", Admin, &[issue.as_slice(), &["--p12-password-file", password.to_str().unwrap()]].concat()).await;
    let p12 = fr.folder.join(format!("browser/{role}-{name}.p12"));
    Browser::start_with_certificate(&fr.folder.join("ca.pem"), &p12, PASSWORD).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core, pk12util"]
async fn two_people_draft_and_approve_in_browsers_with_p12_files() {
    need(Need::Program("pk12util"));
    let axe = axe();
    let (setup, fr) = served().await;
    let host = ConsoleClient::new(&fr, None).unwrap().host;
    let browser = &mut browser_of(&setup, &fr, Operator, "desk-7").await;
    browser.open(&format!("https://{host}/proposals/new")).unwrap();
    assert_eq!(
        browser.find("document.querySelector('main input[type=text]').getAttribute('writingsuggestions')").unwrap(),
        "false"
    );
    browser.fill("input[name='primary_name']", "QASRELI, Bahur").unwrap();
    send(browser);
    let draft = path(browser).split('/').nth(2).unwrap().to_owned();
    let statement = ("textarea[name='statement_of_case']", "He signed for the precursors.");
    write(browser, "case", &[statement, ("input[name='involvement'][value='produces']", "")]);
    browser.open(&format!("https://{host}/proposals/{draft}/lay")).unwrap();
    let said = send(browser);
    assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
    let approver = &mut browser_of(&setup, &fr, Approver, "desk-8").await;
    approver.open(&format!("https://{host}/approvals")).unwrap();
    let page = approver.find("document.body.textContent").unwrap();
    assert_eq!(page.as_str().unwrap().matches("Tokyo time").count(), 1, "{page}");
    let said = answer(approver, "approvals", "yes");
    assert!(said.contains("Approved and carried out"), "{said}");
    let saw = setup.ok("FR", Auditor, &["audit", "who-saw", &draft]).await.to_string();
    assert!(saw.contains("operator/desk-7") && saw.contains("approver/desk-8"), "{saw}");
    let auditor = Visitor::at_nodes(&setup).await;
    auditor.act_as(&fr.context(Auditor, "audit-1"));
    let checked = auditor.get("/audit/check").text;
    assert!(checked.contains("checked by this node") && !checked.contains("on this machine"), "{checked}");

    // Longer than a piece that the script reads, and too close to the end of a block for the length to fit.
    let (tape, content) = (fr.folder.join("tape.wav"), vec![7; 5 * 1024 * 1024 + 60]);
    std::fs::write(&tape, &content).unwrap();
    let sha256 = Hex32(comity_core::sha256(&content)).to_string();
    let draft = setup.draft("FR", &["DE"]).await;
    browser.open(&format!("https://{host}/proposals/{draft}/evidence")).unwrap();
    browser.choose_file("input[type='file']", &tape).unwrap();
    wait_until_blocking("the fingerprint", || {
        browser.find("document.querySelector('[name=sha256]').value").unwrap() == sha256.as_str()
    });
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new());
    browser.fill("input[name='material'][value='recording']", "").unwrap();
    browser.fill("input[name='title']", "The call").unwrap();
    let said = send(browser);
    assert!(said.contains("Registered: The call"), "{said}");
    let listed = setup.ok("FR", Operator, &["evidence", "list"]).await;
    let shown = setup.ok("FR", Operator, &["evidence", "show", listed["records"][0]["id"].as_str().unwrap()]).await;
    assert_eq!(
        (shown["document"]["sha256"].as_str(), shown["document"]["bytes"].as_u64()),
        (Some(sha256.as_str()), Some(content.len() as u64))
    );

    let keys = setup.federation.folder.display().to_string();
    setup.ok("FR", Admin, &["pki", "revoke", "--member", "FR", "--keys", &keys, "--name", "desk-7", "--yes"]).await;
    browser.open(&format!("https://{host}/")).unwrap();
    assert_eq!(browser.find("document.querySelector('h1').textContent").unwrap(), "Your certificate has been revoked");
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new());
}
