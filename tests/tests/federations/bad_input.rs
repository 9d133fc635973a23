//! Bad input from people and machines gets a clear error that names the field or the reason. Nothing is half-written.

use std::process::Command as Process;
use std::time::Duration;

use crate::support::{PATIENCE, Setup, program};
use comity_cli::Exit;
use comity_core::Role;
use comity_core::list::{Choice, Command, CommandId, Vote};
use comity_core::values::canonical::Hex32;
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use comity_proto::v1::consensus_service_client::ConsensusServiceClient;
use comity_tests::federation::{certificate, dial};

const DRAFT: &str = "title: A title\nmarking: {tier: official}\nsubject:\n  kind: person\n  names: [{full: 'DOE, Ada', kind: primary}]\n  birth_dates: ['1961']\n  nationalities: [SY]\nstatement_of_case: The case.\n";

#[tokio::test(flavor = "multi_thread")]
async fn invalid_drafts_are_refused() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let ten_megabytes = "A".repeat(10 * 1024 * 1024);
    let cases: Vec<(String, Vec<&str>)> = vec![
        ("title: [unclosed".into(), vec!["line"]),
        ("\u{0}\u{1}\u{2}not yaml at all: : :".into(), vec!["draft.yaml"]),
        (DRAFT.replace("title:", "titel:"), vec!["titel"]),
        (DRAFT.replace("[SY]", "[ZZ]"), vec!["nationalities", "ZZ", "ISO 3166"]),
        (DRAFT.replace("'1961'", "'1961-13-01'"), vec!["birth_dates", "month 13"]),
        (DRAFT.replace("DOE, Ada", &ten_megabytes), vec!["names[0].full", "at most 500"]),
        (DRAFT.replace("marking: {tier: official}\n", ""), vec!["marking"]),
        (DRAFT.replace("tier: official", "tier: cosmic"), vec!["tier"]),
        (DRAFT.replace("tier: official", "tier: official, releasable_to: [JP]"), vec!["releasable_to", "JP"]),
        (DRAFT.replace("tier: official", "tier: top_secret"), vec!["marking.tier", "accreditation"]),
        (DRAFT.replace("kind: primary", "kind: alias"), vec!["subject.names", "primary"]),
        (String::new(), vec!["empty"]),
    ];
    for (text, words) in cases {
        let path = setup.file("draft.yaml", &text);
        setup.refused(Exit::Error, "FR", Role::Operator, &["proposal", "draft", "-f", &path], &words).await;
    }
    // None of them was stored, and a valid draft is still accepted.
    assert_eq!(
        setup.ok("FR", Role::Operator, &["proposal", "list"]).await["records"].as_array().map(Vec::len),
        Some(0)
    );
    let path = setup.file("draft.yaml", DRAFT);
    setup.ok("FR", Role::Operator, &["proposal", "draft", "-f", &path]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_commands_are_refused_by_every_node() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(3/3)").await;
    let proposal = setup.draft("FR", &[]).await;
    let ballot = setup.table("FR", &proposal).await;
    setup.vote("FR", &ballot).await;
    let status = setup.ok("FR", Role::Admin, &["list", "status"]).await;
    let before = status["commands"].as_u64().unwrap();

    let federation = setup.federation.genesis.federation();
    let key = |member: &str, which: &str| {
        let path = setup.federation.host(member).unwrap().folder.join(format!("signing-{which}.key"));
        SigningKeyFile::load(&path).unwrap().signing_key().clone()
    };
    let vote = |member: &str, id: u8| {
        Command::Vote(Vote {
            federation,
            command_id: CommandId::new([id; 16]),
            member: member.parse().unwrap(),
            ballot: ballot.parse().unwrap(),
            choice: Choice::Yes,
            replaces: None,
            reason: None,
        })
    };
    let other_federation = Command::Vote(Vote {
        federation: Hex32([9; 32]),
        command_id: CommandId::new([1; 16]),
        member: "DE".parse().unwrap(),
        ballot: ballot.parse().unwrap(),
        choice: Choice::Yes,
        replaces: None,
        reason: None,
    });
    let mut bent = vote("DE", 2).sign(&key("DE", "decision"));
    bent.signatures[0].sig[5] ^= 1;
    let cases = [
        ("a stranger", vote("JP", 3).sign(&key("DE", "decision")).to_bytes()),
        ("another member's key", vote("DE", 4).sign(&key("CA", "decision")).to_bytes()),
        ("the node key", vote("DE", 5).sign(&key("DE", "node")).to_bytes()),
        ("a bad signature", bent.to_bytes()),
        ("another coalition", other_federation.sign(&key("DE", "decision")).to_bytes()),
        ("twice", vote("FR", 6).sign(&key("FR", "decision")).to_bytes()),
        ("no envelope", b"{}".to_vec()),
    ];
    let host = setup.federation.host("FR").unwrap();
    let channel =
        dial(&setup.federation, &host.peer, host.member, &certificate(&setup.federation, "DE", Role::Node, "node-1"))
            .await
            .unwrap();
    let mut client = ConsensusServiceClient::new(channel);
    for (what, envelope) in cases {
        let request = v1::SubmitRequest {
            commands: Vec::new(),
            sender: Some(v1::ConsensusSender { federation: federation.0.to_vec(), node_id: 2 }),
            command: Some(v1::RaftCommand { envelope, public_text: None }),
        };
        // It is refused at once, or committed and then refused by every node. In both cases it gets no leaf.
        let _ = client.submit(request).await.map_err(|status| assert!(!status.message().is_empty(), "{what}"));
    }
    for member in ["FR", "DE", "CA"] {
        let shown = setup.ok(member, Role::Operator, &["ballot", "show", &ballot]).await;
        assert_eq!(shown["votes"].as_array().map(Vec::len), Some(1), "{member}: {shown}");
    }
    let after = setup.ok("FR", Role::Admin, &["list", "status"]).await["commands"].as_u64().unwrap();
    // Attestations of time may have been added meanwhile, but no forged votes.
    assert!(after - before <= 3, "{before} to {after}");
    // The federation still works.
    setup.vote("DE", &ballot).await;
    setup.vote("CA", &ballot).await;
    let shown = setup.ok("CA", Role::Operator, &["ballot", "show", &ballot]).await;
    assert!(shown["entry"].as_str().unwrap().starts_with("CW-"), "{shown}");
}

fn node(arguments: &[&str]) -> (bool, String) {
    let output = Process::new(program())
        .arg(comity_cli::NODE_PROCESS)
        .args(arguments)
        .stdin(std::process::Stdio::null())
        .output()
        .unwrap();
    (
        output.status.success(),
        String::from_utf8_lossy(&output.stderr).into_owned() + &String::from_utf8_lossy(&output.stdout),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_configurations_and_files_are_refused() {
    let setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.federation.host("FR").unwrap().clone();
    let config = host.config();
    let good = std::fs::read_to_string(&config).unwrap();
    let path = config.display().to_string();
    let (ok, said) = node(&["config", "check", "--config", &path]);
    assert!(ok && said.contains("ok"), "{said}");
    let cases = [
        (good.replace("policy_dir", "polciy_dir"), vec!["polciy_dir"]),
        (good.replace("\"FR\"", "\"ZZ\""), vec!["member", "ISO 3166"]),
        (good.replace("\"FR\"", "\"JP\""), vec!["JP", "genesis"]),
        (good.replace("signing-decision.key", "signing-node.key"), vec!["keys.decision", "FR"]),
        (good.replace("node-node-1.", "operator-desk-1."), vec!["tls.certificate", "operator/desk-1", "/node/"]),
        (
            good.replace("node-node-1.pem", "../de/node-node-1.pem")
                .replace("node-node-1.key", "../de/node-node-1.key"),
            vec!["de.comity.example", "fr.comity.example"],
        ),
        (good.replace("genesis.json", "nowhere.json"), vec!["nowhere.json"]),
    ];
    for (text, words) in cases {
        std::fs::write(&config, text).unwrap();
        let (ok, said) = node(&["config", "check", "--config", &path]);
        assert!(!ok, "{words:?}: {said}");
        words.iter().for_each(|word| assert!(said.contains(word), "{word} in: {said}"));
    }
    std::fs::write(&config, &good).unwrap();
    let (ok, said) = {
        use std::os::unix::fs::PermissionsExt as _;
        let key = host.folder.join("signing-decision.key");
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o644)).unwrap();
        let result = node(&["config", "check", "--config", &path]);
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o600)).unwrap();
        result
    };
    assert!(!ok && said.contains("signing-decision.key"), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_serves_with_a_policy_changed_by_hand_but_not_with_another_genesis() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let policy =
        setup.file("DE.cedar", "permit (principal == Party::\"DE\", action, resource) when { resource.tier <= 2 };\n");
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let host = setup.federation.host("FR").unwrap().clone();
    let applied = host.folder.join("policies").join("DE.cedar");
    let approved = std::fs::read_to_string(&applied).unwrap();
    setup.federation.stop(0, Duration::from_secs(20)).await;

    std::fs::write(&applied, "permit (principal, action, resource) when { resource.tear <= 2 };").unwrap();
    setup.federation.spawn(0).unwrap();
    setup.federation.wait_serving(0, PATIENCE).await.unwrap();
    let is_named = |status: &serde_json::Value| status["warnings"].to_string().contains("DE.cedar: is not the policy");
    setup.runner.until("the warning", &setup.context("FR", Role::Admin), &["node", "status"], is_named).await;
    assert_eq!(setup.ok("FR", Role::Policy, &["policy", "show", "--party", "DE"]).await["text"], approved.as_str());
    setup.federation.stop(0, Duration::from_secs(20)).await;
    std::fs::write(&applied, &approved).unwrap();

    // Another genesis: the store says which federation it belongs to.
    let genesis = std::fs::read_to_string(host.folder.join("genesis.json")).unwrap();
    std::fs::write(host.folder.join("genesis.json"), genesis.replace("Test Partnership", "Other Partnership")).unwrap();
    setup.federation.spawn(0).unwrap();
    let error = setup.federation.wait_serving(0, PATIENCE).await.unwrap_err().to_string();
    assert!(error.contains("coalition") && error.contains("founding file"), "{error}");
    // With an empty store it starts, and its peers tell it that it belongs to another federation.
    std::fs::rename(host.folder.join("data"), host.folder.join("data.old")).unwrap();
    std::fs::remove_file(&applied).unwrap();
    setup.federation.spawn(0).unwrap();
    let waited = setup.federation.wait_serving(0, Duration::from_secs(6)).await;
    let log = std::fs::read_to_string(host.log()).unwrap();
    assert!(waited.is_err(), "{log}");
    let waited = waited.unwrap_err().to_string();
    assert!(waited.contains("was not ready"), "{waited}");
    assert!(log.contains("coalition"), "{log}");
    setup.federation.kill(0);
    // The others were not affected.
    setup.ok("DE", Role::Operator, &["list", "status"]).await;

    std::fs::write(host.folder.join("genesis.json"), genesis).unwrap();
    std::fs::remove_dir_all(host.folder.join("data")).unwrap();
    std::fs::rename(host.folder.join("data.old"), host.folder.join("data")).unwrap();
    setup.federation.spawn(0).unwrap();
    setup.federation.wait_serving(0, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Policy, &["policy", "show", "--party", "DE"]).await;
    // The officer's missing copy of the policy is written again.
    assert_eq!(std::fs::read_to_string(&applied).unwrap(), approved);
}
