//! Records of every kind: what their originator lets partners see, what it hides, and what a member's own people may
//! see.

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role;
use serde_json::Value;

/// Allows reading everything that France shares, up to secret, without its sources.
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn policy(setup: &Setup, of: &str, party: &str, text: &str) {
    let file = setup.file(&format!("{of}-{party}.cedar"), text);
    setup.approved(of, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
}

fn view<'a>(record: &'a Value, name: &str) -> Option<&'a Value> {
    record["views"].as_array()?.iter().find(|v| v["view"] == name).map(|v| &v["document"])
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn evidence_shows_what_its_reader_may_discover_and_nothing_of_its_source() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policy(&setup, "FR", "DE", READS).await;
    let (shown, hidden) = (setup.draft("FR", &["DE"]).await, setup.draft("FR", &["DE"]).await);
    let incident = setup.file(
        "attack.yaml",
        "title: Attack of 4 April\nmarking: {tier: restricted, releasable_to: [DE]}\ndate: 2017-04-04\nplace: Khan Shaykhun\n\
         country: SY\nagent: sarin\nattributions: [{by: OPCW-UN JIM, to: Syrian Arab Republic}]\n\
         sources: [{description: A witness nobody may know}]\n",
    );
    let incident = setup.ok("FR", Role::Operator, &["incident", "add", "-f", &incident]).await;
    let incident = incident["id"].as_str().unwrap().to_owned();

    // The material is hashed locally and is not sent.
    let material = setup.file("tape.wav", "the sound of two officers");
    let description = setup.file(
        "tape.yaml",
        &format!(
            "title: Intercepted call\nmarking: {{tier: secret, caveats: [orcon], releasable_to: [DE]}}\nmaterial: audio\n\
             description: Two officers speak.\nholder: The quiet service\nlocator: vault/7/41\nreliability: B\ncredibility: 2\n\
             links: [{shown}, {hidden}, {incident}]\n\
             custody: [{{from: Station 9, to: The quiet service, at: 2017-04-05T10:00:00Z, hash_checked: true}}]\n"
        ),
    );
    let added = setup.ok("FR", Role::Operator, &["evidence", "add", &material, "-f", &description]).await;
    let evidence = added["id"].as_str().unwrap().to_owned();
    let digest = hex(&comity_core::sha256(b"the sound of two officers"));
    assert_eq!(added["document"]["sha256"], digest.as_str());
    assert_eq!(added["document"]["bytes"], 25);
    setup
        .ok(
            "FR",
            Role::Operator,
            &[
                "evidence",
                "custody",
                &evidence,
                "--from",
                "The quiet service",
                "--to",
                "The court",
                "--check",
                &material,
            ],
        )
        .await;
    let other = setup.file("other.wav", "other material");
    setup
        .refused(Exit::VerificationFailed, "FR", Role::Operator, &["evidence", "check", &evidence, &other], &[&digest])
        .await;
    let rewritten = std::fs::read_to_string(&description).unwrap().replace("Station 9", "Station 8");
    let rewritten = setup.file("rewritten.yaml", &rewritten);
    setup
        .refused(Exit::Conflict, "FR", Role::Operator, &["evidence", "edit", &evidence, "-f", &rewritten], &["custody"])
        .await;

    setup.approved("FR", Role::Operator, &["proposal", "share", &shown, "--with", "DE"]).await;
    setup.approved("FR", Role::Operator, &["incident", "share", &incident, "--with", "DE"]).await;
    setup.approved("FR", Role::Operator, &["evidence", "share", &evidence, "--with", "DE"]).await;
    let de = setup.context("DE", Role::Operator);
    let links = |record: &Value| {
        let links = view(record, "links").map(|v| v["links"].as_array().unwrap().clone()).unwrap_or_default();
        links.iter().map(|link| link.as_str().unwrap().to_owned()).collect::<std::collections::BTreeSet<_>>()
    };
    let two = std::collections::BTreeSet::from([shown.clone(), incident.clone()]);
    let seen = setup.runner.until("the reference", &de, &["evidence", "show", &evidence], |e| links(e) == two).await;
    let text = seen.to_string();
    for secret in [digest.as_str(), "quiet service", "vault/7", "Station 9", "The court", &hidden] {
        assert!(!text.contains(secret), "{secret} in {text}");
    }
    assert!(text.contains("Two officers speak"), "{text}");
    let attack = setup.ok("DE", Role::Operator, &["incident", "show", &incident]).await.to_string();
    assert!(attack.contains("OPCW-UN JIM") && !attack.contains("witness"), "{attack}");

    // A record is named as soon as the partner may discover it, without a new version. It is not named any more once it
    // is taken back.
    setup.approved("FR", Role::Operator, &["proposal", "share", &hidden, "--with", "DE"]).await;
    let mut three = two.clone();
    three.insert(hidden.clone());
    setup.runner.until("the third link", &de, &["evidence", "show", &evidence], |e| links(e) == three).await;
    let withdrawn = setup.run("FR", Role::Operator, &["proposal", "withdraw", &hidden, "--yes"]).await;
    assert!(withdrawn.exit == Exit::Ok && withdrawn.err.contains("is withdrawn from DE"), "{}", withdrawn.err);
    setup.runner.until("two links", &de, &["evidence", "show", &evidence], |e| links(e) == two).await;

    // A receiver can check a file once it may see the hash.
    let check = ["evidence", "check", &evidence, &material];
    setup.refused(Exit::Error, "DE", Role::Operator, &check, &["read_sources"]).await;
    policy(&setup, "FR", "DE", r#"@id("all") permit (principal, action, resource) when { resource.tier <= 4 };"#).await;
    // A handover keeps the share.
    let handover = ["evidence", "custody", &evidence, "--from", "The court", "--to", "The archive"];
    setup.approved("FR", Role::Operator, &handover).await;
    let has_handover = |record: &Value| record.to_string().contains("The archive");
    setup.runner.until("the handover", &de, &["evidence", "show", &evidence], has_handover).await;
    assert_eq!(setup.run("DE", Role::Operator, &check).await.exit, Exit::Ok);
    setup.refused(Exit::VerificationFailed, "DE", Role::Operator, &["evidence", "check", &evidence, &other], &[]).await;

    // A receiver cannot pass it on in any way, and cannot find out that Canada does not have it.
    for arguments in [
        ["evidence", "share", &evidence, "--with", "CA"].as_slice(),
        &["proposal", "share", &shown, "--with", "CA"],
        &["proposal", "table", &shown],
        &["evidence", "custody", &evidence, "--from", "a", "--to", "b"],
        &["recall", "start", &evidence, "--reason", "r", "--yes"],
    ] {
        let answer = setup.run("DE", Role::Operator, arguments).await;
        assert_ne!(answer.exit, Exit::Ok, "{arguments:?}: {}", answer.out);
    }
    let nothing = setup.ok("CA", Role::Operator, &["evidence", "list"]).await;
    assert_eq!(nothing["records"].as_array().map(Vec::len), Some(0));

    let narrow = ["policy", "apply", "--party", "DE", &setup.file("narrow.cedar", READS)];
    let asked = setup.run("FR", Role::Policy, &narrow).await;
    assert!(asked.exit == Exit::Ok && asked.err.contains("DE loses all or a part of 3 records"), "{}", asked.err);

    // An edit says who loses the record, and the same file cannot be put back over a later version.
    for (noun, id) in [("proposal", &shown), ("incident", &incident), ("evidence", &evidence)] {
        let saved = setup.read("FR", Role::Operator, &[noun, "show", id, "--document"]).await;
        let lines = saved.lines().map(|line| if line.starts_with("title:") { "title: Corrected" } else { line });
        let taken = setup.file("taken.yaml", &Vec::from_iter(lines).join("\n"));
        let edit = [noun, "edit", id, "-f", &taken, "--end-shares"];
        let edited = setup.run("FR", Role::Operator, &edit).await;
        assert!(edited.exit == Exit::Ok && edited.err.contains("is withdrawn from DE"), "{}", edited.err);
        setup.refused(Exit::Conflict, "FR", Role::Operator, &edit, &["has changed since", "--document"]).await;
    }
    let people = setup.file("people.yaml", "default: {tier: secret}");
    setup.approved("FR", Role::Policy, &["policy", "people", "--apply", &people]).await;
    let scope = "[[include]]\nlegal_basis = \"first\"\nbecause = \"a reason\"\n";
    setup.ok("FR", Role::Operator, &["gaps", "scope", "apply", &setup.file("scope.toml", scope)]).await;
    for (role, show, apply, old, [first, second]) in [
        (Role::Policy, "policy show --party DE --document", "policy apply --party DE", "<= 4", ["<= 1", "<= 2"]),
        (Role::Policy, "policy people --document", "policy people --apply", "secret", ["public", "official"]),
        (Role::Operator, "gaps scope show", "gaps scope apply", "first", ["second", "third"]),
    ] {
        let taken = setup.read("FR", role, &Vec::from_iter(show.split(' '))).await;
        let file = setup.file("taken", &taken.replace(old, first));
        let apply = Vec::from_iter(apply.split(' ').chain([file.as_str()]));
        if role == Role::Policy {
            setup.approved("FR", role, &apply).await;
        } else {
            setup.ok("FR", role, &apply).await;
        }
        setup.file("taken", &taken.replace(old, second));
        setup.refused(Exit::Conflict, "FR", role, &apply, &[show]).await;
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opinion_goes_to_the_proposals_originator_alone() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    for (of, party) in [("FR", "DE"), ("FR", "CA"), ("DE", "FR"), ("DE", "CA")] {
        policy(&setup, of, party, READS).await;
    }
    let proposal = setup.draft("FR", &["DE", "CA"]).await;
    setup
        .refused(
            Exit::Usage,
            "FR",
            Role::Operator,
            &["opinion", "give", &proposal, "--stance", "veto"],
            &["co-sponsor"],
        )
        .await;
    setup
        .refused(Exit::Error, "FR", Role::Operator, &["opinion", "give", &proposal, "--stance", "support"], &["own"])
        .await;
    setup
        .refused(Exit::NotFound, "DE", Role::Operator, &["opinion", "give", &proposal, "--stance", "support"], &[])
        .await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE,CA"]).await;
    let de = setup.context("DE", Role::Operator);
    setup.runner.until("the proposal", &de, &["proposal", "show", &proposal], |_| true).await;
    let give = ["opinion", "give", &proposal, "--stance", "question", "-m", "On what does it rest?"];
    setup.approved("DE", Role::Operator, &give).await;
    let fr = setup.context("FR", Role::Operator);
    let one = |l: &Value| l["records"].as_array().is_some_and(|r| r.len() == 1);
    let listed = setup.runner.until("the opinion", &fr, &["opinion", "list", "--on", &proposal], one).await;
    let opinion = listed["records"][0]["id"].as_str().unwrap().to_owned();
    let shown = setup.ok("FR", Role::Operator, &["opinion", "show", &opinion]).await;
    assert_eq!(shown["originator"], "DE");
    assert!(shown.to_string().contains("On what does it rest?") && shown["banner"].as_str().unwrap().contains("FR"));
    // It cannot be shown to anybody else, whatever the policy.
    setup.refused(Exit::NotFound, "CA", Role::Operator, &["opinion", "show", &opinion], &[]).await;
    let listed = setup.ok("CA", Role::Operator, &["opinion", "list"]).await;
    assert_eq!(listed["records"].as_array().map(Vec::len), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_members_own_people_see_what_they_are_cleared_for() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policy(&setup, "FR", "DE", READS).await;
    let secret = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &secret, "--with", "DE"]).await;
    let de = setup.context("DE", Role::Operator);
    setup.runner.until("the proposal", &de, &["proposal", "show", &secret], |_| true).await;
    let people = "default: {tier: official}\npeople:\n  desk-2: {tier: secret}\n  desk-7: {tier: secret, compartments: [TIGER]}\n";
    for member in ["FR", "DE"] {
        let file = setup.file("people.yaml", people);
        setup.approved(member, Role::Policy, &["policy", "people", "--apply", &file]).await;
        // A denied record gets the same answer as a missing one, for own records and received ones.
        let hidden = setup.refused(Exit::NotFound, member, Role::Operator, &["proposal", "show", &secret], &[]).await;
        let absent = "FR-P-0000000000000000";
        let missing = setup.refused(Exit::NotFound, member, Role::Operator, &["proposal", "show", absent], &[]).await;
        assert_eq!(hidden.replace(&secret, "ID"), missing.replace(absent, "ID"));
        let listed = setup.ok(member, Role::Operator, &["proposal", "list"]).await;
        assert_eq!(listed["records"].as_array().map(Vec::len), Some(0));
        // The approver is cleared.
        setup.ok(member, Role::Approver, &["proposal", "show", &secret]).await;
    }
    let shown = setup.read("FR", Role::Policy, &["policy", "people"]).await;
    assert!(shown.contains("desk-2") && shown.contains("TIGER"), "{shown}");
    // Nobody drafts above their clearance, or in a compartment that they are not in.
    for marking in ["{tier: restricted}", "{tier: official, compartments: [TIGER]}"] {
        let draft = format!(
            "title: x\nmarking: {marking}\nstatement_of_case: y\nsubject: {{kind: person, names: [{{full: A, kind: primary}}]}}\n"
        );
        let draft = setup.file("above.yaml", &draft);
        setup.refused(Exit::Error, "FR", Role::Operator, &["proposal", "draft", "-f", &draft], &["clearance"]).await;
    }
    // An approval is hidden from people who are not cleared for its record.
    let history = setup.ok("FR", Role::Auditor, &["policy", "history", "--party", "FR"]).await;
    assert_eq!(history["policies"].as_array().map(Vec::len), Some(2));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_policy_is_tried_before_it_is_applied() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    policy(&setup, "FR", "DE", READS).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let not_shared = setup.ok("FR", Role::Policy, &["policy", "explain", &proposal, "--party", "DE"]).await;
    assert!(not_shared["missing"].to_string().contains("share"), "{not_shared}");
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let text = setup.read("FR", Role::Policy, &["policy", "explain", &proposal, "--party", "DE"]).await;
    for word in ["not-releasable", "passes", "read_sources", "reads", "What is missing"] {
        assert!(text.contains(word), "{word} in\n{text}");
    }
    assert!(!text.contains("quiet title"), "an officer reads no bodies:\n{text}");

    let narrow = setup.file(
        "narrow.cedar",
        r#"@id("only-public") permit (principal, action, resource) when { resource.tier == 0 };"#,
    );
    // A partner loses only what it holds.
    let reader = setup.context("DE", Role::Operator);
    setup.runner.until("the copy", &reader, &["proposal", "show", &proposal], |_| true).await;
    let simulated = setup.ok("FR", Role::Policy, &["policy", "simulate", "--party", "DE", &narrow]).await;
    assert_eq!((&simulated["considered"], &simulated["lost"], &simulated["gained"]), (&1.into(), &1.into(), &0.into()));
    assert_eq!(simulated["changes"][0]["before"], "read");
    assert_eq!(simulated["changes"][0]["after"], "nothing");
    setup.ok("DE", Role::Operator, &["proposal", "list"]).await;

    let cases = "cases:\n  - {name: reads, party: DE, record: {kind: proposal, tier: confidential}, expect: read}\n";
    let cases = setup.file("cases.yaml", cases);
    setup.ok("FR", Role::Policy, &["policy", "test", &cases]).await;
    let with = ["policy", "test", &cases, "--party", "DE", "--with", &narrow];
    setup.refused(Exit::VerificationFailed, "FR", Role::Policy, &with, &["1 of 1 case failed"]).await;
    let everything = setup.file("all.cedar", r#"permit (principal, action, resource) when { resource.tier >= 0 };"#);
    let checked = setup.ok("FR", Role::Policy, &["policy", "check", "--party", "DE", &everything]).await;
    assert!(checked["warnings"].to_string().contains("permits every"), "{checked}");
    policy(&setup, "FR", "DE", "").await;
    let history = setup.ok("FR", Role::Policy, &["policy", "history", "--party", "DE"]).await;
    assert_eq!(history["policies"].as_array().map(Vec::len), Some(2));
    let first = setup.ok("FR", Role::Policy, &["policy", "show", "--party", "DE", "--number", "1"]).await;
    assert_eq!(first["text"], READS);
}
