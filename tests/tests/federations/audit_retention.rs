//! Old leaves are archived in files with their proofs. The rest of the log in the store can still be verified.

use std::io::Write as _;
use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role;
use comity_testkit::wait_until;
use flate2::Compression;
use flate2::write::GzEncoder;

const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\narchive_after_days = 0\n";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn old_leaves_are_archived_in_verifiable_files() {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    setup.federation.start(PATIENCE).await.unwrap();
    let draft = setup.draft("FR", &[]).await;
    let old = setup.file_at("old.checkpoint").display().to_string();
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--save", &old]).await;
    let leaves = setup.ok("FR", Role::Auditor, &["audit", "log", "--record", &draft]).await;
    let leaf = leaves["records"][0]["leaf"].as_u64().unwrap();
    // Only leaves that others have cosigned are archived.
    let witnessed = wait_until("cosignatures", async || {
        let status = setup.ok("FR", Role::Admin, &["node", "status"]).await;
        Some(status["access_log_witnessed"].as_u64().unwrap()).filter(|witnessed| *witnessed > leaf + 1)
    })
    .await;
    let nothing = setup.ok("FR", Role::Admin, &["node", "archive", "--before", "2020-01-01"]).await;
    assert_eq!(nothing["segments"].as_array().unwrap().len(), 0);
    let moved = setup.ok("FR", Role::Admin, &["node", "archive", "--before", "0s"]).await;
    let segment = &moved["segments"][0];
    assert_eq!(segment["first"], 0, "{moved}");
    // The last cosigned leaf stays in the store.
    assert!(segment["last"].as_u64().unwrap() + 2 >= witnessed, "{segment} {witnessed}");

    // Repeat until there are three files, and the leaf that names the first one is archived, too.
    let mut files = 1;
    let named_by = segment["last"].as_u64().unwrap() + 1;
    let (last, moved) = wait_until("three files", async || {
        let moved = setup.ok("FR", Role::Admin, &["node", "archive", "--before", "0s"]).await;
        let last = moved["segments"].as_array().unwrap().last().map_or(0, |segment| segment["last"].as_u64().unwrap());
        files += moved["segments"].as_array().unwrap().len();
        (last > named_by + 20 && files >= 3).then_some((last, moved))
    })
    .await;
    let file = moved["segments"].as_array().unwrap().last().unwrap()["file"].as_str().unwrap();
    setup.refused(Exit::Conflict, "FR", Role::Auditor, &["audit", "prove", &last.to_string()], &[file]).await;

    // The log still verifies, also against older checkpoints. A search reads the archives.
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--against", &old]).await;
    let found = setup.ok("FR", Role::Auditor, &["audit", "log", "--record", &draft]).await;
    assert_eq!(found["records"], leaves["records"], "{found}");
    let saw = setup.ok("FR", Role::Auditor, &["audit", "who-saw", &draft]).await;
    assert!(saw.to_string().contains("operator/desk-1"), "{saw}");
    let n = leaf.to_string();
    let out = setup.file_at("one.bundle").display().to_string();
    let file = segment["file"].as_str().unwrap();
    setup
        .refused(Exit::Conflict, "FR", Role::Auditor, &["audit", "prove", &n, "-O", &out], &["LEAF_ARCHIVED", file])
        .await;
    // The file can be verified without any node, and contains the draft's leaf.
    let path = setup.federation.hosts[0].folder.join("data").join("access-archive").join(file);
    let path = path.display().to_string();
    setup.ok("FR", Role::Auditor, &["audit", "verify", &path]).await;
    let found = setup.ok("FR", Role::Auditor, &["audit", "log", "--record", &draft, "--in", &path]).await;
    assert_eq!(found["records"], leaves["records"], "{found}");
    let saw = setup.ok("FR", Role::Auditor, &["audit", "who-saw", &draft, "--in", &path]).await;
    assert!(saw.to_string().contains("operator/desk-1"), "{saw}");
    // A compressed file is read in the same way, and a folder stands for its files.
    let folder = setup.file_at("archives");
    std::fs::create_dir(&folder).unwrap();
    let (compressed, bytes) = (folder.join("first.bundle.gz"), gzip(&std::fs::read(&path).unwrap()));
    let (folder, compressed) = (folder.to_str().unwrap(), compressed.to_str().unwrap());
    let search = ["audit", "log", "--record", &draft, "--in", folder];
    setup.refused(Exit::Error, "FR", Role::Auditor, &search, &["has no file"]).await;
    std::fs::write(compressed, &bytes).unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify", compressed]).await;
    assert_eq!(setup.ok("FR", Role::Auditor, &search).await["records"], leaves["records"]);
    std::fs::write(compressed, &bytes[..bytes.len() - 20]).unwrap();
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &search, &["truncated or damaged"]).await;
    let disk = wait_until("a measured disk", async || {
        setup.ok("FR", Role::Admin, &["node", "status"]).await["disks"].get(0).cloned()
    })
    .await;
    assert!(disk["bytes"].as_u64() > Some(0) && disk["growth_bytes_per_day"].is_null(), "{disk}");
    let segments = setup.ok("FR", Role::Auditor, &["audit", "segments"]).await;
    assert_eq!(
        (&segments["segments"][0]["sha256"], &segments["segments"][0]["is_there"]),
        (&segment["sha256"], &true.into())
    );

    a_report_reads_the_archives_or_says_unknown(&setup, &path).await;

    // Later exports begin where the archive ends. The node restarts normally.
    setup.federation.stop(0, Duration::from_secs(20)).await;
    setup.federation.spawn(0).unwrap();
    setup.federation.wait_serving(0, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--against", &old]).await;
    let rest = setup.file_at("rest.bundle").display().to_string();
    setup.ok("FR", Role::Auditor, &["audit", "export", "-O", &rest]).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify", &rest, "--accept-uncosigned"]).await;
    // A missing file is reported.
    std::fs::remove_file(&path).unwrap();
    let segments = setup.ok("FR", Role::Auditor, &["audit", "segments"]).await;
    assert_eq!(segments["segments"][0]["is_there"], false);
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify"], &["MISSING", file]).await;
    let verified = setup.ok("FR", Role::Auditor, &["audit", "verify", "--archives-elsewhere"]).await;
    assert!(verified["archived"].as_u64().unwrap() > leaf, "{verified}");
    let answer = setup.run("FR", Role::Auditor, &["audit", "log", "--record", &draft, "-o", "json"]).await;
    assert!(answer.err.contains("are not at the node"), "{}", answer.err);
}

async fn a_report_reads_the_archives_or_says_unknown(setup: &Setup, first_file: &str) {
    let (folder, name) = first_file.rsplit_once('/').unwrap();
    let at_node = setup.read("FR", Role::Auditor, &["audit", "report"]).await;
    let elsewhere = format!("{folder}-elsewhere");
    std::fs::rename(folder, &elsewhere).unwrap();
    let first_file = &format!("{elsewhere}/{name}");
    let moved = setup.run("FR", Role::Auditor, &["audit", "report", "--in", &elsewhere]).await.out;
    for words in ["Declared losses: none", "RecordService/CreateRecord", "ARCHIVE_FILES"] {
        assert!(at_node.contains(words) && moved.contains(words), "{words}: {at_node}{moved}");
    }
    let file = setup.file_at("review.json").display().to_string();
    let partial = setup.run("FR", Role::Auditor, &["audit", "report", "--in", first_file, "-O", &file]).await.out;
    assert!(partial.contains("Declared losses: unknown"), "{partial}");

    setup.ok("FR", Role::Auditor, &["audit", "sign-off", &file, "--findings", "Ask Orlo."]).await;
    let saved = std::fs::read_to_string(&file).unwrap();
    assert!(saved.contains("Ask Orlo."));
    let log = setup.ok("FR", Role::Auditor, &["audit", "log"]).await.to_string();
    assert!(log.contains(&comity_core::values::canonical::Hex32(comity_core::sha256(saved.as_bytes())).to_string()));
    assert!(log.contains("archives_unread"));
    assert!(!log.contains("Orlo"));

    let next = setup.run("FR", Role::Auditor, &["audit", "report"]).await.out;
    std::fs::rename(elsewhere, folder).unwrap();
    assert!(next.contains("Declared losses: none"), "{next}");
    assert!(next.contains("keys and readers were not compared"), "{next}");
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}
