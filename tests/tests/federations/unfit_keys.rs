//! Signing keys and certificates do not match the roster. `config check` and the start name the file before anything is
//! signed.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use crate::support::{PATIENCE, Setup, program};
use comity_cli::NODE_PROCESS;
use comity_core::Role::{self, Admin};
use comity_identity::{Authority, SigningKeyFile};

const FR: usize = 0;

/// The error of `config check`, or `None` if it passes.
fn checked(config: &Path) -> Option<String> {
    let output =
        Command::new(program()).args([NODE_PROCESS, "config", "check", "--config"]).arg(config).output().unwrap();
    (!output.status.success()).then(|| String::from_utf8(output.stderr).unwrap())
}

/// Checks that both `config check` and the start refuse the configuration, with all of these words.
async fn refused(setup: &mut Setup, what: &str, words: &[&str]) {
    let config = setup.federation.hosts[FR].config();
    let by_check = checked(&config).unwrap_or_else(|| panic!("{what}: `config check` passes"));
    setup.federation.spawn(FR).unwrap();
    let by_start = setup.federation.wait_serving(FR, PATIENCE).await.unwrap_err().to_string();
    for word in words {
        assert!(by_check.contains(word), "{what}: `{word}` in {by_check}");
        assert!(by_start.contains(word), "{what}: `{word}` in {by_start}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn wrong_keys_are_reported_by_the_check_and_at_the_start() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    let config = setup.federation.hosts[FR].config();
    let right = fs::read_to_string(&config).unwrap();
    assert_eq!(checked(&config), None);
    let stranger = setup.federation.hosts[FR].folder.join("stranger.key");
    SigningKeyFile::generate().unwrap().save(&stranger, false).unwrap();
    let exchanged = right
        .replace("node = \"signing-node.key\"", "node = \"signing-decision.key\"")
        .replace("decision = \"signing-decision.key\"", "decision = \"signing-node.key\"");
    for (what, text, words) in [
        ("exchanged", exchanged, ["keys.node", "fr/signing-decision.key", "belongs under keys.decision"]),
        (
            "of another coalition",
            right.replace("signing-node.key", "stranger.key"),
            ["keys.node", "fr/stranger.key", "which the member list does not know"],
        ),
        (
            "the recovery key",
            right.replace("signing-decision.key", "signing-recovery.key"),
            ["keys.decision", "fr/signing-recovery.key", "does not belong on a node"],
        ),
    ] {
        fs::write(&config, text).unwrap();
        refused(&mut setup, what, &words).await;
    }
    // A certificate with this node's name, from another federation's authority.
    let (now, domain) = (comity_system::now(), "fr.comity.example".parse().unwrap());
    let other = Authority::create("FR".parse().unwrap(), &domain, now, 30).unwrap();
    let elsewhere = setup.federation.hosts[FR].folder.join("other");
    fs::create_dir(&elsewhere).unwrap();
    other.issue(Role::Node, "node-1", now, Duration::from_secs(86_400)).unwrap().save(&elsewhere, false).unwrap();
    fs::write(&config, right.replace("\"node-node-1.", "\"other/node-node-1.")).unwrap();
    refused(&mut setup, "another authority", &["tls.certificate", "fr/other/node-node-1.pem", "no authority"]).await;
    fs::write(&config, &right).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();

    // The members agree on a key that is not on the node. The node says that its own is not valid any more, and does not start with it
    // again.
    let dir = elsewhere.display().to_string();
    setup.approved("FR", Admin, &["member", "rotate-keys", "--decision", "--dir", &dir]).await;
    let replaced = |status: &serde_json::Value| status["warnings"].to_string().contains("KEYS_REPLACED");
    let admin = setup.context("FR", Admin);
    setup.runner.until("a word on the former key", &admin, &["node", "status"], replaced).await;
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    refused(&mut setup, "a former key", &["keys.decision", "fr/signing-decision.key"]).await;
    let files = fs::read_dir(&dir).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let fresh = files.into_iter().find(|name| name.starts_with("signing-decision-")).unwrap();
    fs::rename(elsewhere.join(&fresh), config.with_file_name(&fresh)).unwrap();
    assert_eq!(checked(&config), None);
    setup.federation.start(PATIENCE).await.unwrap();
    setup.listed("FR", &["FR", "DE"], "ROE, Rita").await;
}
