//! A dossier from its request to a court's check: what goes in, what never does, and what a change to any file does.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use comity_cli::Exit;
use comity_core::Role::{Admin, Approver, Auditor, Operator, Policy};
use comity_core::sha256;
use comity_testkit::{Need, need};
use serde_json::{Value, json};

use crate::corrections::{draft_all, list_all, ok, with_a_list, words};
use crate::support::Setup;

const AUTHORITY: &str = "Parquet <national>";

async fn add(setup: &Setup, member: &str, command: &[&str], document: Value) -> String {
    let file = setup.file("record.json", &document.to_string());
    id(&setup.ok(member, Operator, &[command, &["-f", &file]].concat()).await)
}

fn id(answer: &Value) -> String {
    answer["id"].as_str().unwrap().to_owned()
}

fn path(setup: &Setup, name: &str) -> String {
    setup.file_at(name).display().to_string()
}

fn files(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = dir.read_dir().unwrap().map(|entry| entry.unwrap().path());
    paths
        .flat_map(|path| if path.is_dir() { files(&path) } else { [(path.clone(), fs::read(path).unwrap())].into() })
        .collect()
}

fn shell(dir: &str, script: &str) {
    let output = Command::new("sh").args(["-ec", script]).current_dir(dir).output().unwrap();
    assert!(output.status.success(), "{script}: {output:?}");
}

/// France's records on an entry. Every text that must stay out has `CANARY`. Returns the request's options, and the secret ids.
async fn records(setup: &Setup, entry: &str) -> ([String; 4], Vec<String>) {
    let evidence = |title: &str, marking: Value| json!({ "title": title, "marking": marking, "material": "audio", "locator": "CANARY vault", "links": [entry] });
    let (low, command) = (json!({ "tier": "restricted" }), ["evidence", "add"]);
    let policy = "@id(\"all\") permit (principal == Party::\"FR\", action, resource) when { resource.tier <= 4 };";
    setup.approved("DE", Policy, &["policy", "apply", "--party", "FR", &setup.file("policy.cedar", policy)]).await;
    let german = add(
        setup,
        "DE",
        &command,
        evidence("CANARY of Germany", json!({ "tier": "restricted", "releasable_to": ["FR"] })),
    )
    .await;
    setup.approved("DE", Operator, &["evidence", "share", &german, "--with", "FR"]).await;
    setup.runner.until("the copy", &setup.context("FR", Operator), &["evidence", "show", &german], |_| true).await;

    let sources = json!([{ "description": "A doctor", "locator": "CANARY shelf" }]);
    let incident =
        json!({ "title": "هجوم تل بان", "marking": low, "date": "2017-04-04", "place": "Tellban", "sources": sources });
    let incident = add(setup, "FR", &["incident", "add"], incident).await;
    shell(
        &path(setup, ""),
        "mkdir -p vault/photos/day; cd vault; echo tape > CANARY.wav; echo CANARY > note; echo 1 > photos/day/1.jpg; echo x > ../lost",
    );
    let mut tape = evidence("=SUM(1) <script>", json!({ "tier": "confidential", "releasable_to": ["CA"] }));
    (tape["links"], tape["holder"]) = (json!([entry, incident, "DE-I-8K3M9QXT2V4N6R7W"]), "The laboratory".into());
    tape["description"] = format!("See\n{german}.").into();
    let mut note = evidence("A note", low.clone());
    note["holder"] = "CANARY holder".into();
    let mut ids = Vec::new();
    for (material, document) in [
        ("vault/CANARY.wav", tape),
        ("vault/photos", evidence("Photos", low.clone())),
        ("lost", evidence("Lost", low.clone())),
        ("vault/note", note),
    ] {
        ids.push(add(setup, "FR", &["evidence", "add", &path(setup, material)], document).await);
    }
    let mut secret = Vec::new();
    for marking in [low.clone(), low, json!({ "tier": "restricted", "handling": "never" }), json!({ "tier": "secret" })]
    {
        secret.push(add(setup, "FR", &command, evidence("CANARY title", marking)).await);
    }
    setup.ok("FR", Operator, &["evidence", "withdraw", &secret[1], "--yes"]).await;
    let table = setup
        .file("people.yaml", "default: {tier: secret}\npeople: {desk-1: {tier: confidential, compartments: [CANARY]}}");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &table]).await;
    let options = [
        "--with-sources".into(),
        format!("{},{incident}", ids[..3].join(",")),
        "--leave-out".into(),
        format!("{}=CANARY reason", secret[0]),
    ];
    secret.extend([
        german,
        "DE-I-".into(),
        "REL TO".into(),
        "CANARY".into(),
        comity_core::values::canonical::Hex32(sha256(b"CANARY\n")).to_string(),
    ]);
    (options, secret)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_number_is_refused_and_later_evidence_reaches_the_writer_and_becomes_a_task() {
    let setup = &with_a_list().await;
    draft_all(setup).await;
    let entry = format!("CW-{}-0001", comity_system::now().to_jiff().strftime("%Y"));
    let evidence = |title: &str| {
        let document =
            json!({ "title": title, "marking": { "tier": "restricted" }, "material": "audio", "links": [entry] });
        let file = setup.file("record.json", &document.to_string());
        format!("evidence add --sha256 {} -f {file}", "7".repeat(64))
    };
    let warned = async |line: &str, said: &[&str]| setup.refused(Exit::Ok, "FR", Operator, &words(line), said).await;
    setup.refused(Exit::Error, "FR", Operator, &words(&evidence("A confession")), &[&entry, "does not exist"]).await;
    list_all(setup).await;
    ok(setup, &evidence("A confession")).await;
    let asked = ok(setup, &format!("dossier make {entry} --for Prosecutor --case 1/26 --use lead")).await;
    setup.approve("FR", &id(&asked)).await;
    ok(setup, &evidence("A retraction")).await;
    let (approval, dir) = (id(&asked), path(setup, "usb"));
    fs::create_dir(&dir).unwrap();
    warned(&format!("dossier write {approval} {dir}/dossier"), &["not in the dossier", "A retraction"]).await;
    let verify = format!("dossier verify {dir} --genesis {}", path(setup, "genesis.json"));
    setup.refused(Exit::VerificationFailed, "FR", Operator, &words(&verify), &["usb/dossier"]).await;

    let tasks = async || ok(setup, "tasks --kind tell_authority").await["tasks"].as_array().unwrap().len();
    assert_eq!(tasks().await, 1);
    ok(setup, "tasks tick authority_told --all").await;
    let change = &ok(setup, "dossier list").await["dossiers"][0]["changes"][0];
    assert_eq!((&change["code"], &change["is_told"], tasks().await), (&json!("NEW_EVIDENCE"), &json!(true), 0));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs Python"]
async fn a_dossier_has_what_was_approved_and_is_proven_until_its_key_is_revoked() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let (options, secret) = records(&setup, &entry).await;
    let tape = options[1].split(',').next().unwrap();
    let make = ["dossier", "make", &entry, "--for", AUTHORITY, "--case", "17/26", "--use", "proceedings"];
    let approval = id(&setup.ok("FR", Operator, &[&make[..], &options.each_ref().map(String::as_str)].concat()).await);
    let [dir, vault, list] = ["dossier", "vault", "list"].map(|name| path(&setup, name));
    let write = ["dossier", "write", &approval, &dir, "--material", &vault];
    setup.refused(Exit::Conflict, "FR", Operator, &write, &["NOT_APPROVED"]).await;
    let shown = setup.read("FR", Approver, &["approve", "show", &approval]).await;
    for words in [
        AUTHORITY,
        "5 exhibits, 4 with sources; 3 left out",
        "says: CANARY reason",
        "withdrawn or recalled",
        "never be used",
        "CANARY of Germany",
    ] {
        assert!(crate::support::flat(&shown).contains(words), "{words}: {shown}");
    }
    assert!(shown.contains(&secret[3]), "the approver is cleared for what the requester is not: {shown}");
    assert!(!setup.read("FR", Operator, &["approve", "show", &approval]).await.contains(&secret[3]));
    setup.approve("FR", &approval).await;
    setup.refused(Exit::Ok, "FR", Operator, &write, &["exhibit 3", "gets no material"]).await;

    let written = files(dir.as_ref());
    for (file, bytes) in &written {
        assert_eq!(secret.iter().find(|it| String::from_utf8_lossy(bytes).contains(*it)), None, "{file:?}");
    }
    let text = |name: &str| fs::read_to_string(format!("{dir}/data/{name}")).unwrap();
    for words in
        ["The laboratory", "A doctor", "هجوم تل بان", "Exhibit 5<", "This is a selection", "<strong>CONFIDENTIAL<"]
    {
        assert!(text("index.html").contains(words) && !text("index.html").contains("<script"), "{words}");
    }
    assert!(text("exhibits.csv").contains("\"'=SUM(1)"));
    assert_eq!([text("material/001.wav"), text("material/002/day/1.jpg")], ["tape\n", "1\n"]);
    shell(&dir, "sha256sum -c manifest-sha256.txt tagmanifest-sha256.txt");
    let python = need(Need::Python);
    shell(&dir, &format!("'{python}' -c 'import bagit; bagit.Bag(\".\").validate()'"));
    let seen = &setup.ok("FR", Auditor, &["audit", "who-saw", tape]).await["dossiers"][0];
    assert_eq!([&seen["authority"], &seen["view"]], [AUTHORITY, "read_sources"]);

    let genesis = path(&setup, "genesis.json");
    let verify = ["dossier", "verify", &dir, "--genesis", &genesis];
    assert!(setup.run("CA", Operator, &verify).await.out.contains("UNCHECKED"));
    let [report, inside, unproven] = ["report.html", "dossier/report.html", "none.html"].map(|it| path(&setup, it));
    let with_report = |report| [&verify[..], &["--report", report]].concat();
    setup.verdict(Exit::Incomplete, "CA", Operator, &with_report(&report)).await;
    let printed = fs::read_to_string(&report).unwrap();
    assert!(printed.contains("هجوم تل بان") && printed.contains("material/002/") && !printed.contains("cannot read"));
    setup.refused(Exit::Error, "CA", Operator, &with_report(&report), &["already exists"]).await;
    setup.refused(Exit::Error, "CA", Operator, &with_report(&inside), &["inside a folder"]).await;
    fs::write(&inside, "").unwrap();
    setup.refused(Exit::VerificationFailed, "CA", Operator, &with_report(&unproven), &["NOT "]).await;
    assert!(!Path::new(&unproven).exists());
    fs::remove_file(&inside).unwrap();
    every_change_is_found(&setup, &verify, &written).await;
    let other = concat!(env!("CARGO_MANIFEST_DIR"), "/../cli/publish/tests/editions/genesis.json");
    setup
        .refused(Exit::VerificationFailed, "CA", Operator, &[&verify[..4], &[other]].concat(), &["another coalition"])
        .await;

    // No partner has it, so only the dossier makes it a case for a recall.
    setup.approved("FR", Operator, &["recall", "start", tape, "--reason", "It is forged.", "--yes"]).await;
    assert!(setup.read("FR", Operator, &["recall", "status", tape]).await.contains(&format!("{AUTHORITY} (17/26)")));
    setup
        .refused(
            Exit::Conflict,
            "FR",
            Operator,
            &["dossier", "write", &approval, &path(&setup, "again")],
            &["recalled"],
        )
        .await;

    let keys = setup.federation.host("FR").unwrap().folder.display().to_string();
    let verify = [&verify[..], &["--list", &list]].concat();
    setup.approved("FR", Admin, &["member", "rotate-keys", "--node", "--dir", &keys]).await;
    publish(&setup, &list).await;
    assert_eq!(setup.verdict(Exit::Incomplete, "CA", Operator, &verify).await["newer_list"]["key"], "rotated");
    let recovery = format!("{keys}/signing-recovery.key");
    setup.ok("FR", Admin, &["member", "revoke-keys", "--node", "--yes", "--recovery-key", &recovery]).await;
    publish(&setup, &list).await;
    setup.refused(Exit::VerificationFailed, "CA", Operator, &verify, &["has revoked the key"]).await;
    setup.verdict(Exit::Incomplete, "CA", Operator, &verify[..5]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_dossier_is_not_proven_by_a_list_in_which_its_member_is_suspended() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let [dir, genesis, list] = ["dossier", "genesis.json", "list"].map(|name| path(&setup, name));
    let make = ["dossier", "make", &entry, "--for", AUTHORITY, "--case", "17/26", "--use", "lead"];
    let approval = id(&setup.approved("FR", Operator, &make).await);
    setup.agreed("FR").await;
    setup.ok("FR", Operator, &["dossier", "write", &approval, &dir]).await;

    let ballot = setup.moved("DE", &["member", "suspend", "FR", "--statement", "Reasons."]).await;
    for voter in ["CA", "DE"] {
        setup.vote(voter, &ballot).await;
    }
    publish(&setup, &list).await;
    let verify = ["dossier", "verify", &dir, "--genesis", &genesis, "--list", &list];
    setup.verdict(Exit::Incomplete, "CA", Operator, &verify[..5]).await;
    setup.refused(Exit::VerificationFailed, "CA", Operator, &verify, &["is suspended"]).await;
}

/// Germany publishes all that has been decided.
async fn publish(setup: &Setup, folder: &str) {
    setup.runner.until("a current list", &setup.context("DE", Operator), &["list", "list"], |_| true).await;
    setup.agreed("DE").await;
    setup.ok("DE", Operator, &["list", "publish", folder]).await;
}

/// Each file is changed at a place that follows from its name, made longer, removed, and given a neighbour.
async fn every_change_is_found(setup: &Setup, verify: &[&str], written: &BTreeMap<PathBuf, Vec<u8>>) {
    const PAYLOAD: &str = "find data -type f | LC_ALL=C sort | xargs sha256sum > manifest-sha256.txt
        echo Payload-Oxum: $(find data -type f | xargs cat | wc -c).$(find data -type f | wc -l) > bag-info.txt";
    const TAGS: &str = "LC_ALL=C ls | grep -v -e '^data' -e '^tag' | xargs sha256sum > tagmanifest-sha256.txt";
    let dir = verify[2];
    shell(dir, &format!("{PAYLOAD}; {TAGS}"));
    assert!(files(dir.as_ref()) == *written, "these commands make the manifests of a true dossier");
    for (file, bytes) in written {
        let name = file.strip_prefix(dir).unwrap().to_str().unwrap();
        let mut changed = bytes.clone();
        changed[usize::from(sha256(name.as_bytes())[0]) * bytes.len() / 256] ^= 1;
        for (path, bytes) in [
            (file, Some(changed)),
            (file, Some([bytes, &b"\n"[..]].concat())),
            (file, None),
            (&file.with_file_name("more"), Some(Vec::new())),
        ] {
            bytes.map_or_else(|| fs::remove_file(path), |bytes| fs::write(path, bytes)).unwrap();
            if !name.starts_with("tag") {
                shell(dir, &format!("{}; {TAGS}", if name.starts_with("data") { PAYLOAD } else { ":" }));
            }
            assert_eq!(setup.run("CA", Operator, verify).await.exit, Exit::VerificationFailed, "{path:?}");
            fs::remove_file(path).ok();
            written.iter().for_each(|(file, bytes)| fs::write(file, bytes).unwrap());
        }
    }
}
