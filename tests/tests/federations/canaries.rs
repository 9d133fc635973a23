//! Canaries (marker words) are put into everything that is above public. They must not appear in the nodes' most
//! verbose logs, in health answers, in answers to partners and strangers, or in any node's files. Also tests what a
//! recall leaves behind.

use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::support::{PATIENCE, Setup, program};
use comity_cli::Exit;
use comity_core::{MemberId, Role};
use comity_demo::federation::{Federation, NodeProgram};
use comity_proto::v1;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use comity_tests::canary::Canary;
use comity_tests::federation::{certificate, dial, plan};
use serde_json::{Value, json};
use sqlx::Row as _;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePool};
use tonic::Status;

const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;
const MEMBERS: [&str; 4] = ["FR", "DE", "CA", "GB"];
const BRISK: &str = "[exchange]\nbackoff_max_ms = 500\n[access_log]\ncheckpoint_interval_s = 1\n";

/// Starts nodes with the most verbose logging.
async fn start() -> Setup {
    let mut plan = plan(&MEMBERS, "quorum(1/2)").unwrap();
    plan.settings.push_str(BRISK);
    let talkative = NodeProgram {
        program: "env".into(),
        arguments: vec![
            "COMITY_LOG=trace".into(),
            "RUST_LOG=trace".into(),
            "RUST_BACKTRACE=full".into(),
            program().display().to_string(),
            comity_cli::NODE_PROCESS.to_owned(),
        ],
    };
    let mut setup = Setup::run_by(&plan, talkative);
    setup.federation.start(PATIENCE).await.unwrap();
    setup
}

/// Applies policies that let these partners read. A comment in each contains the public canary.
async fn policies(setup: &Setup, pairs: &[(&str, &str)], known: &Canary) {
    for (of, party) in pairs {
        let text = format!("// {}\n{READS}", known.planted("policy"));
        let file = setup.file(&format!("{of}-{party}.cedar"), &text);
        setup.approved(of, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
    }
}

fn id(record: &Value) -> String {
    record["id"].as_str().unwrap().to_owned()
}

/// Writes a description for a command to read.
fn write_description(setup: &Setup, name: &str, document: &Value) -> String {
    setup.file(name, &document.to_string())
}

fn marking() -> Value {
    json!({ "tier": "secret", "caveats": ["orcon"], "releasable_to": ["DE"] })
}

/// A proposal with a canary in each of its texts.
fn proposal(secret: &Canary, title: &str) -> Value {
    let p = |place: &str| secret.planted(place);
    json!({
        "title": p(title), "marking": marking(),
        "subject": {
            "kind": "person", "names": [{ "full": p("name"), "kind": "primary" }, { "full": p("alias"), "kind": "alias" }],
            "notes": [p("note")], "identifiers": [{ "kind": "passport", "value": p("pass"), "country": "SY" }],
        },
        "statement_of_case": p("case"), "measures": [{ "kind": "asset_freeze", "note": p("measure") }],
        "incidents": [{ "date": "2017-04-04", "place": p("where"), "finding": p("finding") }],
        "assessment": p("assessment"),
        "sources": [{ "description": p("source"), "locator": p("source-locator") }],
    })
}

/// FR drafts a proposal and evidence with secret canaries in all texts, and shares both with DE. Returns their ids.
async fn plant(setup: &Setup, secret: &Canary) -> (String, String) {
    let p = |place: &str| secret.planted(place);
    let operator = Role::Operator;
    let draft = write_description(setup, "proposal.json", &proposal(secret, "first-title"));
    let drafted = id(&setup.ok("FR", operator, &["proposal", "draft", "-f", &draft]).await);
    let revised = write_description(setup, "revised.json", &proposal(secret, "title"));
    setup.ok("FR", operator, &["proposal", "edit", &drafted, "-f", &revised]).await;

    let incident = json!({
        "title": p("incident"), "marking": marking(), "date": "2017-04-04", "place": p("place"), "description": p("what"),
        "attributions": [{ "by": p("by"), "to": p("to"), "finding": p("report") }],
        "sources": [{ "description": p("witness") }],
    });
    let incident = write_description(setup, "incident.json", &incident);
    let incident = id(&setup.ok("FR", operator, &["incident", "add", "-f", &incident]).await);

    let material = setup.file("material.bin", &p("material"));
    let evidence = json!({
        "title": p("evidence"), "marking": marking(), "material": "audio", "description": p("shows"), "holder": p("holder"),
        "locator": p("locator"), "collected": { "date": "2017-04-05", "by": p("collector"), "place": p("collected-at") },
        "custody": [{ "from": p("giver"), "to": p("taker"), "at": "2017-04-05T10:00:00Z", "seal": p("seal"),
            "hash_checked": true, "note": p("custody") }],
        "links": [drafted, incident],
    });
    let evidence = write_description(setup, "evidence.json", &evidence);
    let evidence = id(&setup.ok("FR", operator, &["evidence", "add", &material, "-f", &evidence]).await);
    let (from, to) = (p("second-giver"), p("second-taker"));
    setup.ok("FR", operator, &["evidence", "custody", &evidence, "--from", &from, "--to", &to]).await;

    setup.approved("FR", operator, &["proposal", "share", &drafted, "--with", "DE"]).await;
    setup.approved("FR", operator, &["incident", "share", &incident, "--with", "DE"]).await;
    setup.approved("FR", operator, &["evidence", "share", &evidence, "--with", "DE"]).await;
    let waits = write_description(setup, "waiting.json", &proposal(secret, "never-shared"));
    setup.ok("FR", operator, &["proposal", "draft", "-f", &waits]).await;
    (drafted, evidence)
}

/// Adds an opinion, requests, a grant and a refusal, each with its own canaries, and some commands that fail.
async fn correspond(setup: &Setup, secret: &Canary, proposal: &str, evidence: &str) {
    let p = |place: &str| secret.planted(place);
    let operator = Role::Operator;
    let context = |member: &str| setup.context(member, operator);
    for (kind, record) in [("proposal", proposal), ("evidence", evidence)] {
        setup.runner.until("a copy", &context("DE"), &[kind, "show", record], |_| true).await;
    }
    let opinion = p("opinion");
    let give = ["opinion", "give", proposal, "--stance", "concern", "-m", opinion.as_str()];
    setup.approved("DE", operator, &give).await;
    let one = |l: &Value| l["records"].as_array().is_some_and(|r| r.len() == 1);
    setup.runner.until("the opinion", &context("FR"), &["opinion", "list", "--on", proposal], one).await;

    for (record, purpose) in [(proposal, p("purpose")), (evidence, p("second-purpose"))] {
        setup.approved("DE", operator, &["release", "request", record, "--to", "CA", "--purpose", &purpose]).await;
    }
    let open = |l: &Value| l["releases"].as_array().is_some_and(|r| r.len() == 2);
    let asked = setup.runner.until("two requests", &context("FR"), &["release", "list"], open).await;
    let request = |record: &str| {
        let found = asked["releases"].as_array().unwrap().iter().find(|r| r["record"] == record).unwrap();
        found["request"].as_str().unwrap().to_owned()
    };
    let (granted, because) = (p("granted-purpose"), p("because"));
    setup.approved("FR", operator, &["release", "grant", &request(proposal), "--purpose", &granted]).await;
    setup.approved("FR", operator, &["release", "refuse", &request(evidence), "--reason", &because]).await;
    setup.runner.until("the granted copy", &context("CA"), &["proposal", "show", proposal], |_| true).await;
    let answered = |l: &Value| l.to_string().contains(&because);
    setup.runner.until("the refusal", &context("DE"), &["release", "list"], answered).await;

    // Drafts that are refused, and actions that still wait for approval.
    let mut bad: Value =
        serde_json::from_str(&std::fs::read_to_string(setup.file_at("revised.json")).unwrap()).unwrap();
    bad["marking"]["tier"] = "top_secret".into();
    let above = write_description(setup, "above.json", &bad);
    setup.refused(Exit::Error, "FR", operator, &["proposal", "draft", "-f", &above], &["accreditation"]).await;
    bad[p("unknown-field")] = p("unknown").into();
    bad["marking"]["tier"] = p("unknown-tier").into();
    let unknown = write_description(setup, "unknown.json", &bad);
    setup.run("FR", operator, &["proposal", "draft", "-f", &unknown]).await;
    setup.ok("FR", operator, &["evidence", "share", evidence, "--with", "DE", "--until", "30d"]).await;
    let refused = setup.ok("FR", operator, &["proposal", "share", proposal, "--with", "DE", "--until", "30d"]).await;
    setup.ok("FR", Role::Approver, &["approve", "no", refused["id"].as_str().unwrap(), "--reason", &p("no")]).await;
    let again = p("again");
    setup.run("GB", operator, &["release", "request", proposal, "--to", "CA", "--purpose", &again]).await;
    let stranger = p("stranger");
    setup.run("CA", operator, &["release", "request", proposal, "--to", &stranger, "--purpose", &stranger]).await;
    setup.run("FR", Role::Policy, &["policy", "explain", proposal, "--party", "DE"]).await;
    let narrow = setup.file("narrow.cedar", r#"permit (principal, action, resource) when { resource.tier == 0 };"#);
    setup.run("FR", Role::Policy, &["policy", "simulate", "--party", "DE", &narrow]).await;
}

/// Collects the answers to people who may not see the proposal, and to partners' nodes.
async fn answers_to_outsiders(setup: &Setup, proposal: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let mut said = Vec::new();
    let log: [&[&str]; 3] = [&["audit", "log", "--limit", "1000"], &["audit", "verify"], &["audit", "checkpoint"]];
    for member in MEMBERS {
        for arguments in log {
            let answer = setup.run(member, Role::Auditor, arguments).await;
            said.push((format!("{member} {arguments:?}").into(), (answer.out + &answer.err).into_bytes()));
        }
        for role in [Role::Operator, Role::Admin] {
            let answer = setup.run(member, role, &["node", "status", "-o", "json"]).await;
            said.push((format!("{member} status").into(), (answer.out + &answer.err).into_bytes()));
        }
        said.push((format!("{member} health").into(), health(setup, member).await));
    }
    let no_business: [&[&str]; 9] = [
        &["standing"],
        &["news"],
        &["tasks"],
        &["proposal", "show", proposal],
        &["proposal", "list"],
        &["opinion", "list"],
        &["release", "list"],
        &["recall", "list"],
        &["list", "status"],
    ];
    for arguments in no_business {
        let answer = setup.run("GB", Role::Operator, arguments).await;
        said.push((format!("GB {arguments:?}").into(), (answer.out + &answer.err).into_bytes()));
    }
    let fr = setup.federation.host("FR").unwrap();
    for member in ["DE", "GB"] {
        let path = certificate(&setup.federation, member, Role::Node, "node-1");
        let channel = dial(&setup.federation, &fr.peer, fr.member, &path).await.unwrap();
        let mut peer = PeerServiceClient::new(channel);
        let federation = setup.federation.genesis.federation().0.to_vec();
        let open = v1::ExchangeOpen {
            federation: federation.clone(),
            cursor: b"no cursor".to_vec(),
            last_number: None,
            document_version: None,
            paced: false,
        };
        let open =
            v1::ExchangeRequest { message: Some(v1::exchange_request::Message::Open(open)), ..Default::default() };
        let statuses: [Option<Status>; 3] = [
            peer.exchange(tokio_stream::once(open)).await.err(),
            peer.answer_recall(v1::AnswerRecallRequest { federation, answer: b"{}".to_vec() }).await.err(),
            peer.fetch_recalls(v1::FetchRecallsRequest { federation: Vec::new(), after: 0 }).await.err(),
        ];
        for status in statuses {
            let status = status.unwrap();
            let text = format!("{status:?}").into_bytes();
            said.push((format!("to the node of {member}").into(), [text.as_slice(), status.details()].concat()));
        }
    }
    said
}

async fn health(setup: &Setup, member: &str) -> Vec<u8> {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let mut line = tokio::net::TcpStream::connect(&setup.federation.host(member).unwrap().health).await.unwrap();
    // Also its answer to a plain HTTP request for metrics.
    line.write_all(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n").await.unwrap();
    let mut said = Vec::new();
    // The node closes the connection, or resets it.
    let _ = tokio::time::timeout(PATIENCE, line.read_to_end(&mut said)).await.unwrap();
    said
}

/// Searches every file of every node, and the files that the `comity` command keeps.
fn nowhere_in_files(setup: &Setup, secret: &Canary, when: &str) {
    let mut folders: Vec<PathBuf> = setup.federation.hosts.iter().map(|host| host.folder.clone()).collect();
    folders.push(setup.federation.folder.join("state"));
    for folder in folders {
        let seen = secret.sightings_in(&folder).unwrap();
        assert!(seen.is_empty(), "{when}: {seen:#?}");
    }
}

async fn nowhere(setup: &Setup, secret: &Canary, proposal: &str, when: &str) {
    for (what, bytes) in answers_to_outsiders(setup, proposal).await {
        let seen = secret.sightings(&what, &bytes);
        assert!(seen.is_empty(), "{when}: {seen:#?}");
    }
    nowhere_in_files(setup, secret, when);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn what_is_secret_turns_up_nowhere() {
    let mut setup = start().await;
    let (secret, known) = (Canary::fresh().unwrap(), Canary::fresh().unwrap());
    policies(&setup, &[("FR", "DE"), ("FR", "CA"), ("DE", "FR"), ("CA", "FR")], &known).await;
    let (proposal, evidence) = plant(&setup, &secret).await;
    correspond(&setup, &secret, &proposal, &evidence).await;
    // The search works: it finds the canaries in what people are shown, in what they wrote, and in what is public.
    let shown = setup.run("DE", Role::Operator, &["proposal", "show", &proposal, "-o", "json"]).await;
    assert!(!secret.sightings(Path::new("shown"), shown.out.as_bytes()).is_empty());
    assert!(secret.sightings_in(&setup.federation.folder).unwrap().iter().any(|s| s.place.ends_with("evidence.json")));
    let ballot = publish(&setup, &known).await;
    let places = known.sightings_in(&setup.federation.folder).unwrap();
    for member in MEMBERS {
        let folder = setup.federation.host(member).unwrap().folder.clone();
        let seen = |name: &str| {
            places.iter().any(|s| s.place.starts_with(&folder) && s.place.to_string_lossy().contains(name))
        };
        assert!(seen("consensus.db"), "the public part of {ballot} is not seen at {member}: {places:#?}");
    }
    let applied = setup.federation.host("FR").unwrap().folder.clone();
    assert!(places.iter().any(|s| s.place.starts_with(&applied) && s.place.ends_with("DE.cedar")), "{places:#?}");
    let log = std::fs::read_to_string(setup.federation.host("FR").unwrap().log()).unwrap();
    assert!(log.contains("TRACE") && log.contains("sqlx"), "the nodes are not talkative");

    nowhere(&setup, &secret, &proposal, "while all is shared").await;
    setup.ok("FR", Role::Admin, &["node", "rotate-store-key"]).await;
    // A killed node leaves its write-ahead log on disk.
    for host in 0..MEMBERS.len() {
        setup.federation.kill(host);
    }
    nowhere_in_files(&setup, &secret, "once killed");
    setup.federation.start(PATIENCE).await.unwrap();

    let reason = secret.planted("reason");
    setup.approved("FR", Role::Operator, &["recall", "start", &proposal, "--reason", &reason, "--yes"]).await;
    let fr = setup.context("FR", Role::Operator);
    let all = |s: &Value| s["parties"].as_array().unwrap().iter().all(|p| p["standing"] == "destroyed");
    setup.runner.until("both answers", &fr, &["recall", "status", &proposal], all).await;
    nowhere(&setup, &secret, &proposal, "once recalled").await;
    for host in 0..MEMBERS.len() {
        setup.federation.stop(host, Duration::from_secs(20)).await;
    }
    nowhere_in_files(&setup, &secret, "once stopped");
}

/// Tables a proposal whose public part contains the public canary.
async fn publish(setup: &Setup, known: &Canary) -> String {
    let draft = json!({
        "title": "Public", "marking": { "tier": "official", "releasable_to": [] },
        "subject": { "kind": "person", "names": [{ "full": "DOE, Ada", "kind": "primary" }] },
        "statement_of_case": known.planted("case"), "involvement": ["produces"],
    });
    let draft = write_description(setup, "public.json", &draft);
    let drafted = id(&setup.ok("FR", Role::Operator, &["proposal", "draft", "-f", &draft]).await);
    let ballot = setup.table("FR", &drafted).await;
    for member in MEMBERS {
        setup.ballot(member, &ballot, |_| true).await;
    }
    ballot
}

/// The wrapped key and the sealed text of a copy, as they are on disk.
async fn sealed(federation: &Federation, member: &str, record: &str) -> Option<(Vec<u8>, Vec<u8>)> {
    let path = federation.host(member).unwrap().folder.join("data").join("national.db");
    let pool = SqlitePool::connect_with(SqliteConnectOptions::new().filename(path).read_only(true)).await.unwrap();
    let query = sqlx::query("SELECT seal_key, item FROM copy WHERE record = $1").bind(record.to_owned());
    let row = query.fetch_optional(&pool).await.unwrap();
    pool.close().await;
    row.map(|row| (row.get(0), row.get(1)))
}

/// Whether any file in a folder contains these bytes.
fn any_file_contains(folder: &Path, needle: &[u8]) -> bool {
    std::fs::read_dir(folder).unwrap().any(|entry| {
        let bytes = std::fs::read(entry.unwrap().path()).unwrap_or_default();
        let (first, rest) = needle.split_first().unwrap();
        let mut at = bytes.as_slice();
        while let Some(next) = at.iter().position(|byte| byte == first) {
            at = &at[next + 1..];
            if at.starts_with(rest) {
                return true;
            }
        }
        false
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_leaves_neither_key_nor_text_behind() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let known = Canary::fresh().unwrap();
    policies(&setup, &[("FR", "DE")], &known).await;
    let mut records = Vec::new();
    for title in ["recalled", "kept"] {
        let draft = write_description(&setup, "draft.json", &proposal(&known, title));
        let drafted = id(&setup.ok("FR", Role::Operator, &["proposal", "draft", "-f", &draft]).await);
        setup.approved("FR", Role::Operator, &["proposal", "share", &drafted, "--with", "DE"]).await;
        let context = setup.context("DE", Role::Operator);
        setup.runner.until("the copy", &context, &["proposal", "show", &drafted], |_| true).await;
        records.push(drafted);
    }
    let data = setup.federation.host("DE").unwrap().folder.join("data");
    let mut before = Vec::new();
    for record in &records {
        let (key, text) = sealed(&setup.federation, "DE", record).await.unwrap();
        // Search for a piece of the sealed text that is small enough to lie in one page of the database.
        let piece = text[200..232].to_vec();
        assert!(any_file_contains(&data, &key) && any_file_contains(&data, &piece), "the search sees what is there");
        before.push((key, piece));
    }
    let recalled = records[0].clone();
    // Another program reads the database. This process opens none of its files meanwhile, because that would release the reader's locks.
    let reader =
        SqlitePool::connect_with(SqliteConnectOptions::new().filename(data.join("national.db"))).await.unwrap();
    let mut reading = reader.begin().await.unwrap();
    sqlx::query("SELECT COUNT(*) FROM copy").execute(&mut *reading).await.unwrap();
    setup.approved("FR", Role::Operator, &["recall", "start", &recalled, "--reason", "A reason.", "--yes"]).await;
    let fr = setup.context("FR", Role::Operator);
    let warns = |status: &Value| status["warnings"].to_string().contains("DELETED_DATA_REMAINS");
    setup.runner.until("the warning", &setup.context("DE", Role::Admin), &["node", "status"], warns).await;
    setup
        .runner
        .until("no answer", &fr, &["recall", "status", &recalled], |s| s["parties"][0]["standing"] == "told")
        .await;
    reading.rollback().await.unwrap();
    reader.close().await;
    let destroyed = |s: &Value| s["parties"][0]["standing"] == "destroyed";
    setup.runner.until("the answer", &fr, &["recall", "status", &recalled], destroyed).await;

    assert_eq!(sealed(&setup.federation, "DE", &recalled).await, None);
    let (key, piece) = &before[0];
    assert!(!any_file_contains(&data, key) && !any_file_contains(&data, piece));
    let (key, piece) = &before[1];
    assert!(any_file_contains(&data, key) && any_file_contains(&data, piece), "what is kept is there still");
    // The record does not come back, neither by itself nor from an earlier copy of the database.
    let de = setup.host_of("DE");
    setup.federation.stop(de, Duration::from_secs(20)).await;
    assert!(!any_file_contains(&data, &before[0].0) && !any_file_contains(&data, &before[0].1));
    let store = comity_tests::stores::open(&setup.federation, "DE".parse::<MemberId>().unwrap()).await.unwrap();
    assert!(store.copies().get(recalled.parse().unwrap()).await.unwrap().is_none());
    assert!(store.copies().get(records[1].parse().unwrap()).await.unwrap().is_some());
    store.close().await;
}
