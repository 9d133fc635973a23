//! The list is published as a folder, and each publication adds a delta. Anybody with the genesis can verify that it is
//! complete.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use crate::support::{Setup, assert_fit_to_print};
use comity_cli::Exit;
use comity_core::Role::Operator;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const VOTERS: [&str; 2] = ["FR", "DE"];

#[tokio::test(flavor = "multi_thread")]
async fn the_list_is_published_changed_and_published_again() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let (dir, genesis) = (setup.file_at("public"), setup.file_at("genesis.json").display().to_string());
    let shown = dir.display().to_string();
    let publish = ["list", "publish", &shown];
    let verify = ["list", "verify", &shown, "--genesis", &genesis];

    let ada = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let wrong = setup.listed("FR", &VOTERS, "DOE, Wrongly").await;
    setup.agreed("CA").await;
    let first = setup.ok("CA", Operator, &publish).await;
    assert_eq!((first["counts"]["entries"].as_u64(), first["deltas"][0]["added"].as_u64()), (Some(2), Some(2)));
    let said = setup.read("DE", Operator, &verify).await;
    assert!(said.contains("PROVEN") && said.contains("9 files"), "{said}");
    let saved = setup.file("saved.json", &(fs::read_to_string(&genesis).unwrap() + "\r\n"));
    let with_saved = ["list", "verify", &shown, "--genesis", &saved];
    setup.refused(Exit::VerificationFailed, "DE", Operator, &with_saved, &["the founding file was saved again"]).await;

    // More decisions: a measure, another entry, and its delisting as a mistaken identity.
    let act = ["--programme", "Chemical weapons", "--legal-act", "Act 1", "--from", "2026-11-01"];
    let attach = [["measure", "attach", &ada, "--id", "CA-1", "--imposes", "asset_freeze"].as_slice(), &act].concat();
    setup.approved("CA", Operator, &attach).await;
    let rita = setup.listed("DE", &VOTERS, "ROE, Rita").await;
    let motion = ["list", "delist", &wrong, "--ground", "mistaken_identity", "--statement", "It was her sister."];
    let ballot = setup.moved("DE", &motion).await;
    for voter in VOTERS {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("CA", &ballot, |b| b["state"] == "adopted").await;
    setup.agreed("CA").await;
    let answer = setup.run("CA", Operator, &publish).await;
    assert_eq!(answer.exit, Exit::Ok, "{}", answer.err);
    assert_fit_to_print(&answer.out);
    assert!(answer.out.contains("1 added, 1 changed, 1 removed"), "{}", answer.out);
    let next = answer.err.lines().find(|line| line.starts_with("next:  comity list verify")).unwrap();
    assert!(next.ends_with(&format!(" --state {}", setup.file_at("state").display())), "{next}");
    let proved = setup.ok("DE", Operator, &verify).await;
    assert_eq!(proved["folder"]["deltas"].as_array().unwrap().len(), 2);
    no_file_has(&dir, "Wrongly");
    let second = fs::read_to_string(dir.join("delta-2.json")).unwrap();
    let operations: Vec<&str> = second.lines().map(|line| &line[..12]).collect();
    assert_eq!(operations, [r#"{"op":"MOD","#, r#"{"op":"DEL","#, r#"{"op":"ADD","#], "{ada} {wrong} {rita}");

    // Publishing from a file, without a node, gives the same. Any change of the folder is detected and reported.
    let export = setup.export("DE", "list.json", &[]).await;
    let offline = setup.file_at("offline").display().to_string();
    setup.ok("DE", Operator, &["list", "publish", &offline, "--from", &export, "--genesis", &genesis]).await;
    assert_eq!(fs::read(dir.join("list.xml")).unwrap(), fs::read(setup.file_at("offline/list.xml")).unwrap());
    // Whenever the command is killed, the folder is complete: either the old or the new one, which are equal here.
    let again = ["list", "publish", &offline, "--from", &export, "--genesis", &genesis];
    for kill_after_ms in (0..300).step_by(20) {
        let mut publishing =
            setup.process("DE", Operator, &again).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        tokio::time::sleep(Duration::from_millis(kill_after_ms)).await;
        publishing.kill().unwrap();
        publishing.wait().unwrap();
        setup.ok("DE", Operator, &["list", "verify", &offline, "--genesis", &genesis]).await;
    }

    let names = fs::read_to_string(dir.join("names.txt")).unwrap();
    fs::write(dir.join("names.txt"), names.replace("ROE, Rita", "ROE, Rota")).unwrap();
    setup.refused(Exit::VerificationFailed, "DE", Operator, &verify, &["NOT PROVEN", "names.txt, line 2"]).await;
    fs::write(&export, fs::read_to_string(&export).unwrap().replacen('a', "b", 1)).unwrap();
    setup.refused(Exit::VerificationFailed, "DE", Operator, &again, &["NOT PROVEN"]).await;
}

fn no_file_has(dir: &Path, word: &str) {
    for file in fs::read_dir(dir).unwrap() {
        let path = file.unwrap().path();
        if path.is_dir() {
            no_file_has(&path, word);
        } else {
            assert!(!String::from_utf8_lossy(&fs::read(&path).unwrap()).contains(word), "{}", path.display());
        }
    }
}
