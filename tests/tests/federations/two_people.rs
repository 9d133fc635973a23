//! Sharing, approval by a second person, and what a partner without permission can find out.

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role;
use comity_testkit::wait_until;

const PERMIT: &str = r#"@id("de-reads") permit (principal == Party::"DE", action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 3 };"#;
const DISCOVER: &str = r#"@id("de-discovers") permit (principal == Party::"DE", action == Action::"discover", resource)
    when { resource.tier <= 3 };"#;
const FORBID: &str =
    r#"@id("de-never") forbid (principal == Party::"DE", action, resource) when { resource.tier >= 0 };"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_record_is_released_only_if_two_people_and_the_policy_allow_it() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let de = setup.context("DE", Role::Operator);

    // Shared, but there is no policy for DE, so nothing is sent.
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    // A node records what it refuses after it has recorded and sent all that it releases.
    let auditor = setup.context("FR", Role::Auditor);
    let denials = ["audit", "log", "--resource", &proposal, "--outcome", "denied"];
    setup.runner.until("the refusal", &auditor, &denials, |log| log.to_string().contains("default-deny")).await;
    let releases = ["audit", "log", "--resource", &proposal, "--action", "PeerService/Exchange page"];
    let released = setup.ok("FR", Role::Auditor, &releases).await;
    assert_eq!(released["records"].as_array().map(Vec::len), Some(0), "{released}");
    let hidden = setup.refused(Exit::NotFound, "DE", Role::Operator, &["proposal", "show", &proposal], &[]).await;
    let absent =
        setup.refused(Exit::NotFound, "DE", Role::Operator, &["proposal", "show", "FR-P-0000000000000000"], &[]).await;
    assert_eq!(hidden.replace(&proposal, "ID"), absent.replace("FR-P-0000000000000000", "ID"));

    // discover: DE sees only that it exists.
    let policy = setup.file("DE.cedar", DISCOVER);
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let seen = setup.runner.until("the discover view", &de, &["proposal", "show", &proposal], |_| true).await;
    let text = seen.to_string();
    assert!(text.contains("confidential"), "{text}");
    for secret in ["quiet title", "Ada", "What we think", "nobody may know"] {
        assert!(!text.contains(secret), "{secret} in {text}");
    }

    // read: the body, and no sources.
    let policy = setup.file("DE.cedar", PERMIT);
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let read = |p: &serde_json::Value| p.to_string().contains("What we think");
    let seen = setup.runner.until("the read view", &de, &["proposal", "show", &proposal], read).await;
    assert!(!seen.to_string().contains("nobody may know"), "{seen}");

    // One person edits it. The share was for the old version, so DE loses the record until two people share the new
    // one.
    let edited = setup.file(
        "edited.json",
        &std::fs::read_to_string(setup.federation.folder.join("draft.json"))
            .unwrap()
            .replace("What we think.", "What one person thinks."),
    );
    setup.ok("FR", Role::Operator, &["proposal", "edit", &proposal, "-f", &edited, "--end-shares"]).await;
    until_hidden(&setup, "DE", &proposal).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let read = |p: &serde_json::Value| p.to_string().contains("What one person thinks");
    setup.runner.until("the new version", &de, &["proposal", "show", &proposal], read).await;

    // An invalid policy changes nothing, and the error says where it is wrong.
    let bad =
        setup.file("bad.cedar", r#"permit (principal == Party::"DE", action, resource) when { resource.tear <= 3 };"#);
    setup.refused(Exit::Error, "FR", Role::Policy, &["policy", "apply", "--party", "DE", &bad], &["tear"]).await;
    setup.ok("DE", Role::Operator, &["proposal", "show", &proposal]).await;

    // Narrowed: what DE holds is taken back.
    let policy = setup.file("DE.cedar", FORBID);
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    until_hidden(&setup, "DE", &proposal).await;
    // Canada never learnt of it.
    assert_eq!(
        setup.ok("CA", Role::Operator, &["proposal", "list"]).await["records"].as_array().map(Vec::len),
        Some(0)
    );
    // No byte of it is on Canada's disk, and no source on Germany's.
    for (member, secrets) in [
        ("CA", ["quiet title", "DOE, Ada", "What we think", "nobody may know"].as_slice()),
        ("DE", &["nobody may know"]),
    ] {
        let data = setup.federation.host(member).unwrap().folder.join("data");
        for file in std::fs::read_dir(data).unwrap() {
            let path = file.unwrap().path();
            let bytes = std::fs::read(&path).unwrap();
            let text = String::from_utf8_lossy(&bytes);
            secrets.iter().for_each(|s| assert!(!text.contains(s), "{s} in {}", path.display()));
        }
    }
    // FR's log has each release, with the policy that allowed it.
    let log = setup.ok("FR", Role::Auditor, &releases).await.to_string();
    // It also has each refusal, with the reason.
    let denied = setup.ok("FR", Role::Auditor, &denials).await;
    for word in ["default-deny", "de-never", "NOT_RELEASED"] {
        assert!(denied.to_string().contains(word), "{word} in {denied}");
    }
    for word in ["de-reads", "de-discovers", "read", "retract", "spiffe://de.comity.example/node/node-1"] {
        assert!(log.contains(word), "{word} in {log}");
    }
}

/// Waits until a member's people no longer see a proposal.
async fn until_hidden(setup: &Setup, member: &str, proposal: &str) {
    wait_until(&format!("{member} to lose the proposal"), async || {
        let answer = setup.run(member, Role::Operator, &["proposal", "show", proposal]).await;
        if answer.exit == Exit::NotFound { Ok(()) } else { Err(answer.out) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_approves_their_own_request() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &proposal]).await;
    let id = asked["id"].as_str().unwrap();
    // An operator may not approve. The same person may not approve with an approver's role either.
    setup.refused(Exit::RoleMayNot, "FR", Role::Operator, &["approve", "yes", id], &["approver"]).await;
    let same = setup.federation.host("FR").unwrap().context(Role::Approver, "desk-1");
    let answer = setup.runner.run(&same, &["approve", "yes", id]).await;
    assert_eq!(answer.exit, Exit::RoleMayNot, "{}", answer.err);
    assert!(answer.err.contains("same person"), "{}", answer.err);
    // Another member's approver cannot even connect.
    let foreign = setup.federation.folder.join("contexts.toml");
    let text = std::fs::read_to_string(&foreign).unwrap();
    let fr = &setup.federation.host("FR").unwrap().operator;
    let extra = format!(
        "\n[context.intruder]\nendpoint = \"{fr}\"\ncertificate = \"de/approver-desk-2.pem\"\nkey = \"de/approver-desk-2.key\"\ngenesis = \"genesis.json\"\n"
    );
    std::fs::write(&foreign, text + &extra).unwrap();
    let answer = setup.runner.run("intruder", &["approve", "yes", id]).await;
    assert_eq!(answer.exit, Exit::NotAuthenticated, "{}", answer.err);
    // Nothing has happened so far. Another person can approve it, but only once.
    assert_eq!(setup.ok("FR", Role::Operator, &["proposal", "show", &proposal]).await["ballot"], "");
    setup.approve("FR", id).await;
    setup.refused(Exit::Conflict, "FR", Role::Approver, &["approve", "yes", id], &["already"]).await;
    // A second vote is only accepted as a correction. A closed ballot accepts no vote.
    let shown = setup.ok("FR", Role::Operator, &["proposal", "show", &proposal]).await;
    let ballot = shown["ballot"].as_str().unwrap();
    setup.vote("FR", ballot).await;
    setup.refused(Exit::Conflict, "FR", Role::Operator, &["ballot", "vote", ballot, "no"], &["--correct"]).await;
    setup.vote("DE", ballot).await;
    setup
        .refused(Exit::Conflict, "FR", Role::Operator, &["ballot", "vote", ballot, "no", "--correct"], &["closed"])
        .await;
    // A draft that is refused by its approver stays a draft.
    let other = setup.draft("FR", &[]).await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &other]).await;
    let id = asked["id"].as_str().unwrap();
    setup.ok("FR", Role::Approver, &["approve", "no", id, "--reason", "Not yet."]).await;
    setup.refused(Exit::Conflict, "FR", Role::Approver, &["approve", "yes", id], &["refused"]).await;
    assert_eq!(setup.ok("FR", Role::Operator, &["proposal", "show", &other]).await["ballot"], "");
}
