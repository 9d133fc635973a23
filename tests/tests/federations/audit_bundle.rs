//! Bundles of the access log are exported from a node, and verified without any node.

use std::os::unix::fs::PermissionsExt as _;
use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role::{self, Auditor, Operator};

/// Ask for cosignatures each second, so that a test need not wait for a minute.
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n";
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn start() -> Setup {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    setup.federation.start(PATIENCE).await.unwrap();
    setup
}

/// Waits until the others have cosigned all leaves that a member's log has now.
async fn all_witnessed(setup: &Setup, member: &str) {
    let size = setup.log_size(member).await;
    setup.witnessed(member, size).await;
}

/// France and Germany share one proposal each with the other.
async fn exchanged(setup: &Setup) -> (String, String) {
    for (of, party) in [("FR", "DE"), ("DE", "FR")] {
        let file = setup.file(&format!("{of}-{party}.cedar"), READS);
        setup.approved(of, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
    }
    let mut shown = Vec::new();
    for (of, to) in [("FR", "DE"), ("DE", "FR")] {
        let proposal = setup.draft(of, &[to]).await;
        setup.approved(of, Operator, &["proposal", "share", &proposal, "--with", to]).await;
        let operator = setup.context(to, Operator);
        setup.runner.until("the record", &operator, &["proposal", "show", &proposal], |_| true).await;
        shown.push(proposal);
    }
    (shown[0].clone(), shown[1].clone())
}

fn at(setup: &Setup, name: &str) -> String {
    setup.file_at(name).display().to_string()
}

/// The command that verifies a bundle with the genesis alone, and accepts only what enough others cosigned.
fn verify<'a>(bundle: &'a str, genesis: &'a str) -> Vec<&'a str> {
    vec!["audit", "verify", bundle, "--genesis", genesis]
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn bundles_are_verified_and_reconciled_without_any_node() {
    let mut setup = start().await;
    let (from_fr, from_de) = exchanged(&setup).await;
    let [fr, de, de_for_fr, one, old, late, genesis] =
        ["fr.bundle", "de.bundle", "de-for-fr.bundle", "one.bundle", "old.checkpoint", "late.bundle", "genesis.json"]
            .map(|name| at(&setup, name));
    setup.run("FR", Auditor, &["audit", "checkpoint", "-O", &old]).await;
    setup.ok("FR", Auditor, &["audit", "verify"]).await;
    all_witnessed(&setup, "FR").await;
    all_witnessed(&setup, "DE").await;

    // Exports of the whole log, of what went to one partner, of one access, and of the last leaves.
    let whole = setup.ok("FR", Auditor, &["audit", "export", "-O", &fr, "--against", &old]).await;
    assert_eq!((&whole["shape"], &whole["first_leaf"], &whole["member"]), (&"range".into(), &0.into(), &"FR".into()));
    assert_eq!(whole["continues"].as_array().map(Vec::len), Some(2), "{whole}");
    assert_eq!(std::fs::metadata(&fr).unwrap().permissions().mode() & 0o777, 0o600);
    setup.ok("DE", Auditor, &["audit", "export", "-O", &de]).await;
    setup.ok("DE", Auditor, &["audit", "export", "--for", "FR", "-O", &de_for_fr]).await;
    let log = setup.ok("FR", Auditor, &["audit", "log", "--resource", &from_fr, "--member", "DE"]).await;
    let leaf = log["records"][0]["leaf"].to_string();
    let proved = setup.ok("FR", Auditor, &["audit", "prove", &leaf, "-O", &one]).await;
    assert_eq!(proved["access"]["action"], "PeerService/Exchange page");
    assert!(proved["access"]["touched"][0]["because"].to_string().contains("reads"), "{proved}");
    let page = setup.read("FR", Auditor, &["audit", "prove", &leaf]).await;
    assert!(page.contains("PROVEN") && page.contains(&from_fr), "{page}");
    setup.ok("FR", Auditor, &["audit", "export", "--since", "10m", "--until", "0s", "-O", &late]).await;
    // The log records who exported what.
    let asked = setup.ok("DE", Auditor, &["audit", "log", "--action", "AuditService/ExportAccessLog"]).await;
    assert!(asked.to_string().contains("for=FR"), "{asked}");

    // An existing file is not overwritten, and asking for something that does not exist is an error.
    setup.refused(Exit::Error, "FR", Auditor, &["audit", "export", "-O", &fr], &["already exists"]).await;
    setup.refused(Exit::NotFound, "FR", Auditor, &["audit", "prove", "99999999"], &[]).await;
    // Bundles can also prove that nothing was exchanged.
    let [for_ca, for_fr] = ["fr-for-ca.bundle", "ca-for-fr.bundle"].map(|name| at(&setup, name));
    for (member, party, bundle) in [("FR", "CA", &for_ca), ("CA", "FR", &for_fr)] {
        let written = setup.ok(member, Auditor, &["audit", "export", "--for", party, "-O", bundle]).await;
        assert_eq!(written["leaves"], 0, "{written}");
    }
    let reconciled = setup.ok("FR", Auditor, &["audit", "reconcile", &for_ca, &for_fr, "--accept-uncosigned"]).await;
    assert_eq!((&reconciled["agrees"], &reconciled["directions"][0]["matched"]), (&true.into(), &0.into()));
    setup.refused(Exit::RoleMayNot, "FR", Operator, &["audit", "prove", "0"], &[]).await;

    for member in ["FR", "DE", "CA"] {
        let host = setup.host_of(member);
        setup.federation.stop(host, Duration::from_secs(20)).await;
    }
    for bundle in [&fr, &de, &de_for_fr, &one, &late] {
        let proved = setup.ok("CA", Operator, &verify(bundle, &genesis)).await;
        assert_eq!((&proved["proven"], &proved["witnessed"]), (&true.into(), &true.into()), "{bundle}: {proved}");
    }
    let told = setup.read("CA", Operator, &verify(&fr, &genesis)).await;
    assert!(told.contains("countersigners") && told.contains("CA, DE: 2 of 2 others, 2 are needed"), "{told}");
    let against = [verify(&fr, &genesis), vec!["--against", &old]].concat();
    let proved = setup.ok("CA", Operator, &against).await;
    assert!(proved["continues"].as_array().is_some_and(|c| !c.is_empty()), "{proved}");
    // Germany's whole log names the policy that decided. The bundle for France does not.
    let text = |bundle: &str| String::from_utf8_lossy(&std::fs::read(bundle).unwrap()).into_owned();
    assert!(text(&de).contains("\"reads\"") && !text(&de_for_fr).contains("\"reads\""));
    assert!(text(&de_for_fr).contains(&from_de) && !text(&de_for_fr).contains("desk-"), "only what was exchanged");

    for theirs in [&de, &de_for_fr] {
        let reconcile = ["audit", "reconcile", &fr, theirs, "--genesis", &genesis, "--exit-code"];
        let found = setup.ok("FR", Auditor, &reconcile).await;
        assert_eq!(found["agrees"], true, "{found}");
        let matched: u64 = found["directions"].as_array().unwrap().iter().map(|d| d["matched"].as_u64().unwrap()).sum();
        assert!(matched >= 2, "{found}");
        let page = setup.read("FR", Auditor, &reconcile).await;
        assert!(page.contains("from FR to DE") && page.contains("Each release has its receipt"), "{page}");
    }
    let twice = ["audit", "reconcile", &fr, &one, "--genesis", &genesis];
    setup.refused(Exit::Usage, "FR", Auditor, &twice, &["both of FR"]).await;
    assert_tampering_is_refused(&setup, &fr, &genesis).await;
}

/// Checks the errors for a bundle that was tampered with.
async fn assert_tampering_is_refused(setup: &Setup, bundle: &str, genesis: &str) {
    let bytes = std::fs::read(bundle).unwrap();
    let bent = at(setup, "bent.bundle");
    let wrong = async |bytes: &[u8], words: &[&str]| {
        std::fs::write(&bent, bytes).unwrap();
        setup.refused(Exit::VerificationFailed, "CA", Operator, &verify(&bent, genesis), words).await;
    };
    let find = |word: &str| bytes.windows(word.len()).position(|part| part == word.as_bytes()).unwrap();
    let mut changed = bytes.clone();
    let at_word = find("desk-1");
    changed[at_word + 5] = b'8';
    wrong(&changed, &["NOT PROVEN", "EDIT: log entry "]).await;
    wrong(&bytes[..bytes.len() - 1], &["CUT SHORT"]).await;
    wrong(&[&bytes, b"more".as_slice()].concat(), &["something follows"]).await;
    wrong(b"{\"format\":\"comity-list-export/1\"}", &["not an access bundle"]).await;
    let federation = find("federation ") + 11;
    let mut other = bytes.clone();
    other[federation..federation + 64].copy_from_slice(&[b'a'; 64]);
    wrong(&other, &["of coalition aaaa"]).await;
    let mut origin = bytes.clone();
    let at_origin = find("fr.comity.example/access-log/1\n");
    origin[at_origin..at_origin + 2].copy_from_slice(b"de");
    wrong(&origin, &["checkpoint: not signed by a node key of DE"]).await;
    setup.refused(Exit::Error, "CA", Operator, &verify("/nowhere", genesis), &["/nowhere: cannot be read"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolled_back_or_forked_log_is_distinguished_from_one_that_grew() {
    let setup = start().await;
    setup.draft("FR", &[]).await;
    all_witnessed(&setup, "FR").await;
    let [early, later, now, genesis] =
        ["early.bundle", "later.checkpoint", "now.bundle", "genesis.json"].map(|name| at(&setup, name));
    setup.ok("FR", Auditor, &["audit", "export", "-O", &early]).await;
    setup.draft("FR", &[]).await;
    setup.run("FR", Auditor, &["audit", "checkpoint", "-O", &later]).await;
    all_witnessed(&setup, "FR").await;
    setup.ok("FR", Auditor, &["audit", "export", "-O", &now]).await;
    let against = |bundle: &str| -> Vec<String> {
        let command = ["audit", "verify", bundle, "--genesis", &genesis, "--against", &later];
        command.map(str::to_owned).to_vec()
    };
    let rolled_back = against(&early);
    let rolled_back: Vec<&str> = rolled_back.iter().map(String::as_str).collect();
    setup.refused(Exit::VerificationFailed, "FR", Auditor, &rolled_back, &["REMOVAL"]).await;
    let grown = against(&now);
    setup.ok("FR", Auditor, &grown.iter().map(String::as_str).collect::<Vec<_>>()).await;
    // Another member's checkpoint belongs to another log.
    setup.run("DE", Auditor, &["audit", "checkpoint", "-O", &at(&setup, "de.checkpoint")]).await;
    let other = [&grown[..grown.len() - 1], &[at(&setup, "de.checkpoint")]].concat();
    let other: Vec<&str> = other.iter().map(String::as_str).collect();
    setup.refused(Exit::VerificationFailed, "FR", Auditor, &other, &["another log"]).await;
}
