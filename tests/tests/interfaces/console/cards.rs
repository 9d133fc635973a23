//! Smart cards at a node's console: enrolment, roles, every way to lose one, and a new machine.

use std::fs;
use std::process::{Command, Stdio};

use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Admin, Approver, Auditor, Operator, Policy};
use comity_core::testing::member;
use comity_demo::federation::Host;
use comity_proto::v1;
use comity_testkit::wait_until;
use comity_tests::browser::Browser;
use comity_tests::federation::dial;
use comity_tests::node_console::{ConsoleClient, enable};
use rcgen::{CertificateParams, CustomExtension, SanType, date_time_ymd};
use serde_json::{Value, json};
use tokio::io::AsyncReadExt as _;

use crate::console::browser::{answer, axe, text};
use crate::console::card_authority::{Card, CardAuthority, FUTURE, PAST, SETTINGS};
use crate::console::pins::{PEOPLE, key_of};
use crate::console::served::{assert_refused, start_page};
use crate::console::visitor::keys;
use crate::support::{PATIENCE, Setup, is_console_at_nodes, program};

const POLICIES: [u64; 4] = [2, 5, 29, 32];

async fn with_cards() -> (Setup, Host, CardAuthority) {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let fr = setup.federation.host("FR").unwrap().clone();
    if !is_console_at_nodes() {
        enable(&fr, "").unwrap();
    }
    let authority = CardAuthority::new(&fr.folder);
    // [console] is the last section.
    fs::write(fr.config(), fs::read_to_string(fr.config()).unwrap() + SETTINGS).unwrap();
    shell(&setup, "mkdir safe && cp -a fr safe/");
    setup.federation.start(PATIENCE).await.unwrap();
    (setup, fr, authority)
}

#[track_caller]
fn shell(setup: &Setup, line: &str) -> String {
    let line = line.replace("comity-node", &format!("{} {NODE_PROCESS}", program().display()));
    let output = Command::new("sh").args(["-ec", &line]).current_dir(&setup.federation.folder).output().unwrap();
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Pins the usual people's certificates, and these cards.
async fn pin(setup: &Setup, cards: &[(&str, Role, &Card)]) {
    let mut keys = json!({});
    for (role, name) in PEOPLE {
        keys[name][role.as_str()] = json!([key_of(setup, role, name).await]);
    }
    for (name, role, card) in cards {
        keys[name][role.as_str()] = json!([card.key]);
    }
    let file = setup.file("pins.json", &json!({ "enforced": true, "keys": keys }).to_string());
    setup.approved("FR", Policy, &["policy", "pins", "--apply", &file]).await;
}

/// The whole answer to a browser in which this role was chosen.
async fn ask(client: &ConsoleClient, role: Role, request: &str, form: &str) -> String {
    let own = &client.host;
    let head =
        format!("Host: {own}\r\nOrigin: https://{own}\r\nCookie: __Host-comity-role={role}\r\nConnection: close");
    let request = format!("{request} HTTP/1.1\r\n{head}\r\nContent-Length: {}\r\n\r\n{form}", form.len());
    String::from_utf8(client.exchange(request.as_bytes()).await.unwrap()).unwrap()
}

async fn until_page_says(client: &ConsoleClient, words: &str) {
    wait_until(words, async || client.get("/").await.is_ok_and(|(_, text)| text.contains(words))).await;
}

/// Its content is a list of one policy.
fn add_critical(card: &mut CertificateParams, oid: &[u64]) {
    let mut extension = CustomExtension::from_oid_content(oid, vec![0x30, 6, 0x30, 4, 6, 2, 0x88, 0x37]);
    extension.set_criticality(true);
    card.custom_extensions.push(extension);
}

async fn until_warned(setup: &Setup, code: &str) {
    wait_until(code, async || setup.ok("FR", Admin, &["node", "status"]).await.to_string().contains(code)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_card_is_a_person_only_while_it_is_valid_and_pinned() {
    let (setup, fr, authority) = with_cards().await;
    let stays = authority.card_with(11, |it| add_critical(it, &POLICIES));
    let [revoked, removed] = [12, 13].map(|serial| authority.card(serial));
    let expired = authority.card_with(14, |it| it.not_after = date_time_ymd(PAST, 1, 1));
    let name = SanType::URI("spiffe://fr.comity.example/operator/anne".try_into().unwrap());
    let named = authority.card_with(15, |it| it.subject_alt_names = vec![name]);
    let browser = |card: &Card| ConsoleClient::new(&fr, Some(&card.path)).unwrap();
    let page = browser(&stays).get("/").await.unwrap().1;
    assert!(page.contains(&stays.key) && page.contains("Anne Roy") && !page.contains("<b>"), "{page}");
    Box::pin(no_other_port_takes(&setup, &fr, &named)).await;
    Box::pin(the_doctor_names_the_cause(&setup, &fr, &authority)).await;

    let cards = [
        ("anne", Operator, &stays),
        ("anne", Approver, &stays),
        ("bert", Operator, &revoked),
        ("carl", Operator, &expired),
        ("dora", Operator, &removed),
    ];
    pin(&setup, &cards).await;
    Box::pin(a_role_is_chosen_among_the_pinned(&browser(&stays))).await;

    let mut open = Vec::new();
    for client in [&revoked, &removed].map(browser) {
        let mut stream = client.connect().await.unwrap();
        assert!(start_page(&mut stream, &client.host).await.starts_with("HTTP/1.1 200"));
        open.push(stream);
    }
    authority.revoke(12..13, FUTURE);
    pin(&setup, &cards[..4]).await;
    for mut stream in open {
        // An idle connection would be closed in order, and much later.
        assert!(stream.read_to_end(&mut Vec::new()).await.is_err());
    }
    for (card, words) in
        [(&named, "not enrolled"), (&removed, "not enrolled"), (&revoked, "been revoked"), (&expired, "has expired")]
    {
        assert_refused(&fr, Some(&card.path), words).await;
        let log = ["audit", "log", "--action", "handshake operator"];
        wait_until(words, async || setup.ok("FR", Auditor, &log).await.to_string().contains(&card.key)).await;
    }
    authority.revoke(12..13, PAST);
    until_warned(&setup, "CARD_LIST_OVERDUE").await;
    assert_refused(&fr, Some(&stays.path), "cannot be used at the moment").await;
    assert_eq!(shell(&setup, "find . -path '*/data/*.crl'"), "", "the lists are not kept for partners");

    fs::remove_file(fr.folder.join("issuing.crl")).unwrap();
    until_warned(&setup, "CARDS_DISABLED").await;
    assert_refused(&fr, Some(&revoked.path), "missing or wrong").await;
    assert!(shell(&setup, "comity-node config check --config fr/node.toml 2>&1").contains("issuing.crl"));
    authority.revoke(12..13, FUTURE);
    until_page_says(&browser(&stays), "Choose your role").await;

    assert!(shell(&setup, "comity-node unpin --config fr/node.toml").contains("Smart cards"));
    until_page_says(&browser(&stays), "only while key pinning is on").await;
    assert!(shell(&setup, "comity-node doctor --config fr/node.toml || true").contains("key pinning is off"));
}

async fn the_doctor_names_the_cause(setup: &Setup, fr: &Host, authority: &CardAuthority) {
    let card = authority.card_with(16, |it| add_critical(it, &[1, 2, 3, 4]));
    // The node forgets the causes when it reads the files again, as it does soon after its start.
    wait_until("the cause", async || {
        assert_refused(fr, Some(&card.path), "not accepted").await;
        shell(setup, "comity-node doctor --config fr/node.toml || true").contains("critical extension 1.2.3.4")
    })
    .await;
}

async fn no_other_port_takes(setup: &Setup, fr: &Host, card: &Card) {
    for port in [&fr.operator, &fr.peer] {
        // In TLS 1.3 a client may learn of the refusal only at its first call.
        if let Ok(channel) = dial(&setup.federation, port, member("FR"), &card.path).await {
            let mut audit = v1::audit_service_client::AuditServiceClient::new(channel);
            audit.watch_access_records(v1::WatchAccessRecordsRequest::default()).await.unwrap_err();
        }
    }
    for action in ["handshake operator", "handshake peer"] {
        let log = async || setup.ok("FR", Auditor, &["audit", "log", "--action", action]).await.to_string();
        wait_until(action, async || log().await.contains("certificate_wrong_issuer")).await;
    }
}

async fn a_role_is_chosen_among_the_pinned(client: &ConsoleClient) {
    assert!(ask(client, Auditor, "GET /audit", "").await.contains("Choose your role"));
    let page = ask(client, Operator, "GET /proposals/new", "").await;
    assert!(page.contains("anne") && page.contains("/role?role=approver"), "{page}");
    let form = format!("{}&primary_name=DOE", keys(&page, "/proposals/new"));
    assert!(!ask(client, Approver, "POST /proposals/new", &form).await.starts_with("HTTP/1.1 303"));
    assert!(!ask(client, Operator, "POST /proposals/new", &form).await.starts_with("HTTP/1.1 409"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core, SoftHSM"]
async fn a_request_needs_a_second_card_although_the_first_has_both_roles() {
    let axe = axe();
    let (setup, fr, authority) = with_cards().await;
    let [first, second] = [11, 12].map(|serial| authority.card(serial));
    let address = format!("https://{}", ConsoleClient::new(&fr, None).unwrap().host);
    let browser = &mut Browser::start_with_card(&fr.folder.join("ca.pem"), &first.path).unwrap();
    browser.open(&address).unwrap();
    assert!(text(browser).contains(&first.key), "{}", text(browser));
    assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new());

    pin(&setup, &[("anne", Operator, &first), ("anne", Approver, &first), ("bert", Approver, &second)]).await;
    let draft = setup.draft("FR", &["DE"]).await;
    browser.open(&format!("{address}/proposals/{draft}/lay")).unwrap();
    browser.click("a[href^='/role?role=operator']").unwrap();
    let said = crate::console::browser::send(browser);
    assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
    let waiting = setup.ok("FR", Approver, &["approve", "list"]).await;
    let request = waiting["approvals"][0]["id"].as_str().unwrap();
    browser.open(&format!("{address}/role?role=approver&from=/approvals/{request}")).unwrap();
    assert!(browser.find("document.querySelector('.who').textContent").unwrap().to_string().contains("approver"));
    assert_eq!(browser.find("document.querySelectorAll('input[value=yes]').length").unwrap(), 0);

    let approver = &mut Browser::start_with_card(&fr.folder.join("ca.pem"), &second.path).unwrap();
    approver.open(&format!("{address}/approvals")).unwrap();
    let said = answer(approver, "approvals", "yes");
    assert!(said.contains("Approved and carried out"), "{said}");
    let log = setup.ok("FR", Auditor, &["audit", "log", "--action", "connection console"]).await.to_string();
    for words in ["operator/anne", "approver/anne", "approver/bert", &first.key, &second.key] {
        assert!(log.contains(words), "{words}: {log}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_approver_with_only_a_card_declares_the_loss_on_a_new_machine() {
    let (mut setup, fr, authority) = with_cards().await;
    let [card, revoked] = [11, 12].map(|serial| authority.card(serial));
    authority.revoke(12..13, FUTURE);
    pin(&setup, &[("anne", Approver, &card), ("bert", Approver, &revoked)]).await;
    shell(&setup, "(comity-node backup key --keys safe; echo 'dir = \"backups\"') >> fr/node.toml");
    shell(&setup, "comity-node backup --config fr/node.toml");
    setup.federation.kill(setup.host_of("FR"));

    let folder = setup.federation.folder.clone();
    let path = |name: &str| folder.join(name).display().to_string();
    let invite = ["member", "invite", "-O", &path("invite.json"), "--force"];
    let restore = format!(
        "comity-node restore fr/backups/*.age --invitation invite.json --keys safe --root new --console localhost \
         --not-stolen --federation {}",
        setup.federation.genesis.federation()
    );
    setup.ok("DE", Admin, &invite).await;
    shell(&setup, &restore);
    setup.ok("DE", Admin, &["member", "submit", &path("safe/fr/replacement/replace-node.json")]).await;
    setup.ok("DE", Admin, &invite).await;
    shell(&setup, &restore);
    let mut node = tokio::process::Command::new(program());
    node.args([NODE_PROCESS, "run", "--until-stdin-closes", "--config", &path("new/etc/comity/node.toml")]);
    let _node = node.stdin(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true).spawn().unwrap();

    // Browsers trust only the authority that the restore has made for the console.
    fs::copy(path("safe/fr/console-ca.pem"), fr.folder.join("ca.pem")).unwrap();
    let declare = ["node", "restore", "--declare-loss", "--reason", "the machine burnt", "--yes", "-o", "json"];
    let browser = ConsoleClient::new(&fr, Some(&card.path)).unwrap();
    // A member that answers late may have seen more of the log, and then it is declared again.
    wait_until("the new node to serve", async || {
        let asked = setup.run("FR", Admin, &declare).await;
        if let Some(id) = serde_json::from_str::<Value>(&asked.out).unwrap_or_default()["id"].as_str() {
            let page = format!("/approvals/{id}");
            let form = format!("{}&approve=yes", keys(&browser.get(&page).await.unwrap().1, &page));
            ask(&browser, Approver, &format!("POST {page}"), &form).await;
        }
        let log = setup.run("FR", Auditor, &["audit", "log", "--action", "declare loss", "-o", "json"]).await;
        if log.out.contains("declare loss") { Ok(()) } else { Err(format!("{} {} {}", asked.err, log.out, log.err)) }
    })
    .await;
    assert_refused(&fr, Some(&revoked.path), "been revoked").await;

    // The policy officer needs no terminal either.
    let officer = ConsoleClient::new(&fr, Some(&fr.folder.join("policy-legal-1"))).unwrap();
    let page = "/confirm-policies";
    assert!(officer.get("/").await.unwrap().1.contains(page));
    assert!(officer.get("/partners/DE").await.unwrap().1.contains("What Germany may see"));
    let form = keys(&officer.get(page).await.unwrap().1, page);
    ask(&officer, Policy, &format!("POST {page}"), &form).await;
    assert!(!officer.get("/").await.unwrap().1.contains(page));
}
