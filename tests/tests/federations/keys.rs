//! A member's keys: rotated by itself, revoked by its recovery key at once, replaced by ballot.

use std::path::PathBuf;
use std::time::Duration;

use crate::support::{Joined, PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role::{Admin, Auditor, Operator};
use comity_core::list::Choice;
use comity_tests::commands::{Authors, commit};
use comity_tests::federation::free_ports;
use comity_tests::seed::SeededRandom;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

/// The new key file for this purpose in a folder.
fn fresh_key(folder: &std::path::Path, purpose: &str) -> PathBuf {
    let begins = format!("signing-{purpose}-");
    let mut files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    files.find(|path| path.file_name().unwrap().to_str().unwrap().starts_with(&begins)).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_are_rotated_and_the_old_ones_decide_nothing() {
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let authors = Authors::of(&setup.federation).unwrap();
    let folder = setup.federation.host("FR").unwrap().folder.clone();
    let dir = folder.display().to_string();
    setup.refused(Exit::Usage, "FR", Admin, &["member", "rotate-keys", "--dir", &dir], &["--decision"]).await;
    let kept = setup.federation.folder.join("before.checkpoint").display().to_string();
    setup.ok("FR", Auditor, &["audit", "verify", "--save", &kept]).await;
    let endpoint = format!("127.0.0.1:{}", free_ports(1).unwrap()[0]);
    let rotate = ["member", "rotate-keys", "--decision", "--node", "--endpoint", &endpoint, "--dir", &dir];
    setup.approved("FR", Admin, &rotate).await;

    // The new keys and the new address are put into the node's configuration.
    let host = setup.host_of("FR");
    setup.federation.stop(host, Duration::from_secs(15)).await;
    let config = setup.federation.hosts[host].config();
    let mut text = std::fs::read_to_string(&config).unwrap();
    for purpose in ["decision", "node"] {
        let name = fresh_key(&folder, purpose).file_name().unwrap().to_str().unwrap().to_owned();
        text = text.replace(&format!("signing-{purpose}.key"), &name);
    }
    let before = std::mem::replace(&mut setup.federation.hosts[host].peer, endpoint.clone());
    std::fs::write(&config, text.replace(&before, &endpoint)).unwrap();
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();

    let proposal = setup.draft_of("DE", "DOE, Ada", "The case for publication.").await;
    let ballot = setup.table("DE", &proposal).await;
    setup.ballot("FR", &ballot, |_| true).await;
    // A vote signed with the old decision key is committed and then refused by every node. The valid vote follows.
    let old = authors.vote(0, ballot.parse().unwrap(), Choice::No, &mut SeededRandom::fresh().unwrap()).unwrap();
    commit(&setup.federation, &old).await.unwrap();
    setup.vote("FR", &ballot).await;
    setup.vote("DE", &ballot).await;
    setup.ballot("CA", &ballot, |b| b["state"] == "adopted").await;
    // Its new node key cosigns.
    let cosigns = |s: &serde_json::Value| s["cosigners"].as_array().unwrap().contains(&"FR".into());
    let ca = setup.context("CA", Operator);
    setup.runner.until("a cosignature by the new key", &ca, &["list", "status"], cosigns).await;
    setup.verified("CA").await;
    // Its access log continues with the new key, from the checkpoint that the old key signed.
    let proven = setup.ok("FR", Auditor, &["audit", "verify", "--against", &kept]).await;
    assert_eq!(proven["against"].as_array().unwrap().len(), 2, "{proven}");
    let bundle = setup.federation.folder.join("fr.bundle").display().to_string();
    setup.ok("FR", Auditor, &["audit", "export", "--against", &kept, "-O", &bundle]).await;
    // The new key also cosigns the others' logs.
    setup.ok("DE", Auditor, &["audit", "verify"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn stolen_keys_are_revoked_at_once_and_replaced_by_ballot() {
    let mut setup = Setup::start(&["FR", "DE", "CA", "AU"], "quorum(1/2)").await;
    let entry = setup.listed("DE", &["DE", "FR"], "DOE, Ada").await;
    // The others have cosigned its access log, so a loss must be declared when its machine is lost.
    setup.ok("DE", Auditor, &["audit", "verify"]).await;
    let de = setup.federation.host("DE").unwrap().clone();
    let recovery = de.folder.join("signing-recovery.key").display().to_string();
    let decision = de.folder.join("signing-decision.key").display().to_string();
    let revoke = ["member", "revoke-keys", "--decision", "--node", "--yes", "--recovery-key"];
    let (wrong, right) = ([&revoke[..], &[&decision]].concat(), [&revoke[..], &[&recovery]].concat());
    setup.refused(Exit::Conflict, "DE", Admin, &wrong, &["SIGNATURE_INVALID"]).await;
    setup.ok("DE", Admin, &right).await;
    let shown = setup.read("FR", Operator, &["member", "show", "DE"]).await;
    assert_eq!(shown.matches("(revoked)").count(), 2, "{shown}");

    // From now on, signatures of the revoked keys are refused.
    let proposal = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    setup.ballot("DE", &ballot, |_| true).await;
    let vote = ["ballot", "vote", &ballot, "yes"];
    setup.not_carried_out(Exit::Conflict, "DE", Operator, &vote, &["KEY_REVOKED"]).await;

    // The machine is lost, too. A ballot accepts new keys that were made elsewhere, and the member returns with a new
    // node.
    let host = setup.host_of("DE");
    setup.federation.kill(host);
    let folder = setup.federation.folder.join("anew");
    let pki = ["pki", "init", "--member", "DE", "--endpoint", &de.peer, "--dir", folder.to_str().unwrap()];
    setup.ok("FR", Admin, &pki).await;
    let row = folder.join("de").join("member.json").display().to_string();
    let replace = ["member", "replace-keys", "DE", &row, "--next-incarnation", "--statement", "Stolen, all of it."];
    let motion = setup.moved("FR", &replace).await;
    for voter in ["FR", "CA"] {
        setup.vote(voter, &motion).await;
    }
    setup.ballot("FR", &motion, |b| b["state"] == "adopted").await;
    setup.agreed("FR").await;
    let invite = setup.federation.folder.join("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &invite]).await;
    let elsewhere = ["member", "join", &invite, "--member", "DE", "--endpoint", "127.0.0.1:9", "--keys"];
    let name = setup.federation.genesis.federation().to_string();
    let anew = folder.join("de").display().to_string();
    let elsewhere = [&elsewhere[..], &[&anew, "--federation", &name]].concat();
    setup.refused(Exit::Conflict, "FR", Admin, &elsewhere, &[&de.peer]).await;
    let de = Joined::start_at(&setup, "DE", &invite, "anew/de", &de.peer);
    de.declare_loss().await;
    let shown = de.until(&["list", "show", &entry], |e| e["agreed"] == true).await;
    assert_eq!(shown["proposer"], "DE");
    de.vote(&ballot).await;
    setup.vote("FR", &ballot).await;
    setup.ballot("CA", &ballot, |b| b["state"] == "adopted").await;
    setup.verified("CA").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_moves_to_another_authority_while_both_are_trusted() {
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let row = setup.federation.genesis.member("FR".parse().unwrap()).unwrap().clone();
    let folder = setup.federation.host("FR").unwrap().folder.clone();
    let (old, next) = (folder.join("old-root.pem"), folder.join("next"));
    std::fs::write(&old, &row.roots_pem[0]).unwrap();
    let (old, dir) = (old.display().to_string(), next.display().to_string());
    let domain = row.trust_domain.to_string();
    setup.ok("FR", Admin, &["pki", "init", "--member", "FR", "--trust-domain", &domain, "--dir", &dir]).await;
    let issue = ["pki", "issue", "--member", "FR", "--role", "node", "--name", "node-1", "--dir", &dir];
    setup.ok("FR", Admin, &issue).await;
    let root = next.join("fr").join("ca.pem").display().to_string();

    setup.approved("FR", Admin, &["member", "rotate-keys", "--root", &old, "--root", &root]).await;
    let shown = setup.ok("DE", Operator, &["member", "show", "FR"]).await;
    assert_eq!(shown["roots"].as_array().map(Vec::len), Some(2), "{shown}");
    // The node uses a certificate of the new authority, and the others accept it.
    let host = setup.host_of("FR");
    setup.federation.stop(host, Duration::from_secs(15)).await;
    for ending in ["pem", "key"] {
        let name = format!("node-node-1.{ending}");
        std::fs::copy(next.join("fr").join(&name), folder.join(&name)).unwrap();
    }
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    // Its own people get an error that says so, and configure their CLI with the new authority.
    let unknown = ["--stale-ok", "list", "status"];
    setup.refused(Exit::NotAuthenticated, "FR", Operator, &unknown, &["not signed by it", "--member FILE"]).await;
    let (contexts, named) = (setup.federation.contexts(), next.join("fr").join("member.json").display().to_string());
    let text = std::fs::read_to_string(&contexts).unwrap();
    let with_member = |line: &str| match line.starts_with("[context.fr") {
        true => format!("{line}\nmember = \"{named}\"\n"),
        false => format!("{line}\n"),
    };
    std::fs::write(&contexts, text.lines().map(with_member).collect::<String>()).unwrap();
    let ca = setup.host_of("CA");
    // With one of the three members down, FR is needed for a quorum.
    setup.federation.stop(ca, Duration::from_secs(15)).await;
    let proposal = setup.draft_of("DE", "DOE, Ada", "The case for publication.").await;
    let ballot = setup.table("DE", &proposal).await;
    setup.ballot("FR", &ballot, |_| true).await;
    setup.vote("FR", &ballot).await;
    setup.vote("DE", &ballot).await;
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;

    // The former authority is removed from the roster, so other nodes do not accept its certificates any more.
    setup.approved("FR", Admin, &["member", "rotate-keys", "--root", &root]).await;
    let shown = setup.ok("DE", Operator, &["member", "show", "FR"]).await;
    assert_eq!(shown["roots"].as_array().map(Vec::len), Some(1), "{shown}");
}
