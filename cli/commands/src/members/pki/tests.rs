use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown, symlink};
use std::path::{Path, PathBuf};

use comity_core::{Role, Timestamp};
use comity_identity::pki::{CertificateInfo, IssuedCertificate, days, write_private, write_public};
use comity_identity::revocation::{RevocationList, folder};
use comity_identity::{Authority, Credentials, DnsCredentials, passphrase};
use serde_json::Value;
use tempfile::TempDir;

use super::{CertificateStatus, KnownRevocations};
use crate::node::demonstration::no_demonstration;
use crate::{Exit, Output};

/// A keys folder of France.
struct Safe(TempDir);

impl Safe {
    fn empty() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    async fn new() -> Self {
        let safe = Self::empty();
        safe.ok("init --member FR --keys @").await;
        safe
    }

    fn at(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Runs `comity pki`. `@` is the folder.
    async fn run(&self, line: &str) -> (Exit, Value, String) {
        let (mut output, captured) = Output::captured();
        let line = format!("comity -o json pki {}", line.replace('@', self.0.path().to_str().unwrap()));
        let exit = crate::run(line.split_whitespace(), &mut output, no_demonstration).await;
        (exit, serde_json::from_str(&captured.out()).unwrap_or_default(), captured.err())
    }

    async fn ok(&self, line: &str) -> Value {
        let (exit, answer, notes) = self.run(line).await;
        assert_eq!(exit, Exit::Ok, "{line}: {notes}");
        answer
    }

    async fn refused(&self, line: &str, expected: &str) -> Value {
        let (exit, answer, notes) = self.run(line).await;
        assert!(exit != Exit::Ok && notes.contains(expected), "{line}: {notes}");
        answer
    }

    /// A certificate for 7 days that was issued some days ago.
    fn aged(&self, role: Role, name: &str, age_days: i64) -> IssuedCertificate {
        Authority::load(&self.at("fr")).unwrap().issue(role, name, days_ago(age_days), days(7)).unwrap()
    }

    fn certificate(&self, name: &str) -> CertificateInfo {
        CertificateInfo::from_pem(&fs::read(self.at(name)).unwrap()).unwrap()
    }

    fn assert_pair(&self, stem: &str) {
        Credentials::load(&self.at(&format!("{stem}.pem")), &self.at(&format!("{stem}.key"))).unwrap();
    }

    /// Installs a node with this certificate in keys/, and writes node.toml.
    fn install(&self, issued: &IssuedCertificate, more: &str) {
        write_public(&self.at("keys/node.pem"), issued.chain_pem.as_bytes(), true).unwrap();
        write_private(&self.at("keys/node.key"), issued.key_pem.as_bytes(), true).unwrap();
        let config = format!("member = 'FR'\n[tls]\ncertificate = 'keys/node.pem'\nkey = 'keys/node.key'\n{more}");
        fs::write(self.at("node.toml"), config).unwrap();
    }
}

fn days_ago(days: i64) -> Timestamp {
    Timestamp::from_micros(comity_system::now().as_micros() - days * 86_400_000_000).unwrap()
}

fn statuses(answer: &Value) -> Vec<&str> {
    answer["certificates"].as_array().unwrap().iter().map(|it| it["status"].as_str().unwrap()).collect()
}

fn owner_and_mode(path: &Path) -> (u32, u32, u32) {
    fs::metadata(path).map(|it| (it.uid(), it.gid(), it.mode())).unwrap()
}

const RENEW: &str = "renew --member FR --keys @";
const RENEW_NODE: &str = "renew --member FR --keys @ --node-config @/node.toml";

#[tokio::test]
async fn the_consoles_certificate_is_renewed_unless_another_authority_issued_it() {
    let safe = Safe::new().await;
    let authority = Authority::load(&safe.at("fr")).unwrap();
    let server = authority.issue_with_dns_names("console", &["localhost".parse().unwrap()], days_ago(5), days(7));
    server.unwrap().save(&safe.at("keys"), false).unwrap();
    let section =
        "[console]\nlisten = '127.0.0.1:1'\ncertificate = 'keys/server-console.pem'\nkey = 'keys/server-console.key'";
    safe.install(&safe.aged(Role::Node, "node-1", 1), section);
    let before = safe.certificate("keys/server-console.pem");
    safe.ok(RENEW_NODE).await;
    assert!(safe.certificate("keys/server-console.pem").not_after > before.not_after);

    // Like a web server's certificate, this one names no node.
    let other = fs::read(safe.at("fr/ca.pem")).unwrap();
    fs::write(safe.at("keys/server-console.pem"), &other).unwrap();
    safe.ok(&format!("{RENEW_NODE} --all")).await;
    assert_eq!(fs::read(safe.at("keys/server-console.pem")).unwrap(), other);
}

#[tokio::test]
async fn what_is_due_is_renewed_in_all_its_places() {
    let safe = Safe::new().await;
    let copy = |issued: &IssuedCertificate| {
        fs::write(safe.at(&format!("fr/{}.pem", issued.file_stem)), &issued.chain_pem).unwrap()
    };
    safe.aged(Role::Admin, "ops-1", 1).save(&safe.at("fr"), false).unwrap();
    // This person made their own key, and the certificate has expired.
    copy(&safe.aged(Role::Approver, "desk-2", 20));
    let (operator, node) = (safe.aged(Role::Operator, "desk-1", 5), safe.aged(Role::Node, "node-1", 5));
    operator.save(&safe.at("fr/people/desk-1"), false).unwrap();
    copy(&operator);
    copy(&node);
    let authority = Authority::load(&safe.at("fr")).unwrap();
    let server = authority.issue_with_dns_names("node-1", &["localhost".parse().unwrap()], days_ago(5), days(7));
    server.unwrap().save(&safe.at("keys"), false).unwrap();
    safe.install(&node, "[operator.dns]\ncertificate = 'keys/server-node-1.pem'\nkey = 'keys/server-node-1.key'");
    // Only root can do this.
    let _ = chown(safe.at("keys/node.key"), Some(4242), Some(4242));
    let owner = owner_and_mode(&safe.at("keys/node.key"));
    let files = ["fr/approver-desk-2.pem", "fr/operator-desk-1.pem", "keys/node.pem"];
    let before = files.map(|name| safe.certificate(name));

    assert_eq!(statuses(&safe.ok(&format!("{RENEW_NODE} --dry-run")).await), ["not-due", "due", "due", "due", "due"]);
    assert_eq!(files.map(|name| safe.certificate(name)), before);
    let (exit, answer, notes) = safe.run(RENEW_NODE).await;
    assert_eq!(
        (exit, statuses(&answer)),
        (Exit::Ok, vec!["not-due", "renewed", "renewed", "renewed", "renewed"]),
        "{notes}"
    );
    assert!(notes.contains("give desk-1: ") && notes.contains("people/desk-1/operator-desk-1.key"), "{notes}");
    let after = files.map(|name| safe.certificate(name));
    for ((before, after), keeps_key) in before.iter().zip(&after).zip([true, false, false]) {
        assert_eq!((&after.id, after.public_key == before.public_key), (&before.id, keeps_key));
        assert_eq!(after.not_after.as_seconds() - after.not_before.as_seconds(), 7 * 86_400 + 300);
        assert!(safe.at(&format!("fr/issued/{}.pem", hex::encode(&before.serial))).exists());
    }
    safe.assert_pair("keys/node");
    safe.assert_pair("fr/people/desk-1/operator-desk-1");
    DnsCredentials::load(&safe.at("keys/server-node-1.pem"), &safe.at("keys/server-node-1.key")).unwrap();
    assert_eq!(owner_and_mode(&safe.at("keys/node.key")), owner);
    assert_eq!(safe.certificate("fr/node-node-1.pem"), after[2]);
    assert!(!safe.at("fr/node-node-1.key").exists() && !safe.at("fr/operator-desk-1.key").exists());
    assert_eq!(statuses(&safe.ok(RENEW_NODE).await), ["not-due"; 5]);
}

#[tokio::test]
async fn the_files_of_a_node_get_nothing_but_its_own_certificate() {
    let (safe, stranger) = (Safe::new().await, Safe::new().await);
    safe.install(&stranger.aged(Role::Node, "node-1", 5), "");
    assert_eq!(statuses(&safe.ok(&format!("{RENEW_NODE} --all")).await), ["other-authority"]);

    let person = safe.aged(Role::Approver, "desk-2", 5);
    person.save(&safe.at("fr"), false).unwrap();
    safe.install(&person, "");
    let answer = safe.refused(RENEW_NODE, "expected the node's own").await;
    assert_eq!(statuses(&answer), ["renewed"], "the others are renewed all the same");
    assert_eq!(fs::read_to_string(safe.at("keys/node.pem")).unwrap(), person.chain_pem);

    safe.install(&safe.aged(Role::Node, "node-1", 5), "");
    fs::remove_file(safe.at("keys/node.key")).unwrap();
    symlink(safe.at("fr/ca.key"), safe.at("keys/node.key")).unwrap();
    safe.refused(RENEW_NODE, "symbolic link").await;
    Authority::load(&safe.at("fr")).unwrap();
}

#[tokio::test]
async fn certificates_move_to_a_new_authority_only_with_all() {
    let safe = Safe::new().await;
    safe.aged(Role::Operator, "desk-1", 5).save(&safe.at("fr"), false).unwrap();
    safe.ok("new-authority --member FR --keys @").await;
    assert_eq!(statuses(&safe.ok(RENEW).await), ["former-authority"]);
    assert_eq!(statuses(&safe.ok(&format!("{RENEW} --all")).await), ["renewed"]);
    assert!(
        safe.certificate("fr/operator-desk-1.pem").is_issued_by(&fs::read_to_string(safe.at("fr/ca.pem")).unwrap())
    );
}

#[tokio::test]
async fn a_new_folder_cannot_tell_who_is_revoked() {
    let member = "FR".parse().unwrap();
    let old = Safe::new().await;
    old.ok("issue --member FR --keys @ --role auditor --name audit-1").await;
    old.run("revoke --member FR --keys @ --name audit-1 --yes").await;
    let file = folder::files(&old.at("fr")).unwrap().into_iter().next().unwrap();
    let lists = [RevocationList::with_own_root(&fs::read(file).unwrap(), member).unwrap()];

    let new = Safe::new().await;
    let standing =
        |lists| KnownRevocations::read(&new.at("fr"), member, lists).unwrap().of_person(Role::Auditor, "audit-1");
    assert_eq!(standing(&[]), CertificateStatus::NotRevoked);
    assert_eq!(standing(&lists), CertificateStatus::Unknown);
    new.ok("issue --member FR --keys @ --role auditor --name audit-1").await;
    assert_eq!(standing(&lists), CertificateStatus::NotRevoked);
}

#[tokio::test]
async fn a_revoked_key_gets_no_new_certificate() {
    let safe = Safe::new().await;
    let sign = "sign @/own/operator-desk-1.csr --member FR --keys @ --role operator --name desk-1 --force --yes";
    safe.ok("request --member FR --role operator --name desk-1 -O @/own").await;
    safe.ok(sign).await;
    safe.ok("revoke --member FR --keys @ --role operator --name desk-1 --offline --yes").await;
    assert_eq!(statuses(&safe.ok(&format!("{RENEW} --all")).await), ["revoked"]);
    safe.refused(sign, "revoked certificate").await;
    fs::write(safe.at("fr/damaged.crl"), "rubbish").unwrap();
    safe.refused(RENEW, "unknown what is revoked").await;
}

#[tokio::test]
async fn a_revoked_node_is_renewed_only_after_it_was_issued_again() {
    let safe = Safe::new().await;
    let node = safe.aged(Role::Node, "node-1", 1);
    node.save(&safe.at("fr"), false).unwrap();
    safe.install(&node, "");
    let before = safe.certificate("keys/node.pem");
    safe.ok("revoke --member FR --keys @ --role node --name node-1 --offline --yes").await;
    assert_eq!(statuses(&safe.ok(RENEW_NODE).await), ["revoked"]);
    safe.ok("issue --member FR --keys @ --role node --name node-1 --force --yes").await;
    assert_eq!(statuses(&safe.ok(RENEW_NODE).await), ["renewed"]);
    safe.assert_pair("keys/node");
    assert_ne!(safe.certificate("keys/node.pem").public_key, before.public_key);
}

#[tokio::test]
async fn the_signer_decides_what_a_request_gets() {
    let safe = Safe::new().await;
    let request = "request --member FR --role approver --name desk-2 -O @/own";
    let fingerprint = safe.ok(request).await["fingerprint"].as_str().unwrap().to_owned();
    assert_eq!(safe.ok(request).await["fingerprint"], fingerprint, "the key is kept");
    safe.ok("issue --member FR --keys @ --role operator --name desk-1").await;
    let sign = "sign @/own/approver-desk-2.csr --member FR --keys @ --role operator --name desk-1";
    safe.refused(sign, "already exists").await;
    safe.refused(&format!("{sign} --force --yes --fingerprint 0123456789abcdef"), "nothing was written").await;
    safe.refused(&sign.replace(".csr", ".key"), "not a certificate request").await;
    let (exit, _, notes) = safe.run(&format!("{sign} --force --yes --fingerprint {}", &fingerprint[..16])).await;
    assert!(exit == Exit::Ok && notes.contains("asked for spiffe://fr.comity.example/approver/desk-2"), "{notes}");
    let signed = Credentials::load(&safe.at("fr/operator-desk-1.pem"), &safe.at("own/approver-desk-2.key")).unwrap();
    assert_eq!(signed.id().to_string(), "spiffe://fr.comity.example/operator/desk-1");
    assert!(!safe.at("fr/operator-desk-1.key").exists());
    safe.refused(&sign.replace("--name desk-1", "--name desk-3"), "already belongs to").await;
}

#[tokio::test]
async fn signing_keeps_the_key_of_a_request_that_was_made_in_the_keys_folder() {
    let safe = Safe::new().await;
    safe.ok("request --member FR --role node --name node-1 -O @/fr").await;
    safe.ok("sign @/fr/node-node-1.csr --member FR --keys @ --role node --name node-1 --force --yes").await;
    safe.assert_pair("fr/node-node-1");
}

#[tokio::test]
async fn a_key_in_the_file_of_its_certificate_is_neither_lost_nor_copied() {
    let safe = Safe::new().await;
    let [node, person] = [(Role::Node, "node-1"), (Role::Admin, "ops-1")].map(|(role, name)| safe.aged(role, name, 5));
    let both = |issued: &IssuedCertificate| format!("{}{}", issued.key_pem.as_str(), issued.chain_pem);
    fs::write(safe.at("both.pem"), both(&node)).unwrap();
    fs::write(safe.at("node.toml"), "member = 'FR'\n[tls]\ncertificate = 'both.pem'\nkey = 'both.pem'\n").unwrap();
    fs::write(safe.at("fr/admin-ops-1.pem"), both(&person)).unwrap();
    let serial = hex::encode(safe.certificate("fr/admin-ops-1.pem").serial);
    safe.refused(RENEW_NODE, "in two files").await;
    assert_eq!(fs::read_to_string(safe.at("both.pem")).unwrap(), both(&node));
    assert_eq!(fs::read_to_string(safe.at("fr/admin-ops-1.pem")).unwrap(), both(&person));
    safe.ok("issue --member FR --keys @ --role admin --name ops-1 --force --yes").await;
    assert_eq!(fs::read_to_string(safe.at(&format!("fr/issued/{serial}.pem"))).unwrap(), person.chain_pem);
}

#[tokio::test]
async fn a_passphrase_is_set_needed_changed_and_removed() {
    let safe = Safe::empty();
    for (name, text) in [("first", "correct horse battery\n"), ("second", "another long passphrase"), ("short", "abc")]
    {
        write_private(&safe.at(name), text.as_bytes(), false).unwrap();
    }
    safe.refused("init --member FR --keys @ --passphrase-file @/short", "shorter than 12").await;
    assert!(!safe.at("fr").exists());
    safe.ok("init --member FR --keys @ --passphrase-file @/first").await;
    let encrypted = || {
        ["fr/ca.key", "fr/signing-recovery.key", "fr/signing-node.key"]
            .map(|name| passphrase::is_encrypted(&safe.at(name)).unwrap())
    };
    assert_eq!(encrypted(), [true, true, false]);
    let issue = "issue --member FR --keys @ --role admin --name ops-1 --force --yes";
    safe.refused(issue, "--passphrase-file").await;
    safe.refused(&format!("{issue} --passphrase-file @/second"), "wrong passphrase").await;
    safe.ok(&format!("{issue} --passphrase-file @/first")).await;
    assert_eq!(statuses(&safe.ok(RENEW).await), ["not-due"], "no passphrase is needed if nothing is due");

    safe.refused("new-authority --member FR --keys @", "--passphrase-file").await;
    safe.ok("new-authority --member FR --keys @ --passphrase-file @/first").await;
    let change = "passphrase --member FR --keys @";
    let changed = safe.ok(&format!("{change} --passphrase-file @/first --new-passphrase-file @/second")).await;
    assert_eq!(changed["files"].as_array().unwrap().len(), 3, "{changed}");
    safe.refused(&format!("{change} --passphrase-file @/first --remove"), "wrong passphrase").await;
    safe.ok(&format!("{change} --passphrase-file @/second --remove --only authority")).await;
    assert_eq!(encrypted(), [false, true, false]);
    safe.ok(issue).await;
}

#[tokio::test]
async fn a_member_with_its_own_pki_gets_no_authority() {
    let (safe, ministry) = (Safe::empty(), Safe::new().await);
    let init = "init --member FR --keys @ --root @/root.pem";
    fs::write(safe.at("root.pem"), ministry.aged(Role::Node, "node-1", 0).chain_pem).unwrap();
    safe.refused(init, "not an authority").await;
    let root = fs::read_to_string(ministry.at("fr/ca.pem")).unwrap();
    for (text, problem) in [(&root[..200], "truncated"), ("rubbish", "no certificate")] {
        fs::write(safe.at("root.pem"), text).unwrap();
        safe.refused(init, problem).await;
    }
    assert!(!safe.at("fr").exists());

    fs::write(safe.at("root.pem"), root.replace('\n', "\r\n") + &fs::read_to_string(ministry.at("fr/ca.key")).unwrap())
        .unwrap();
    safe.ok(init).await;
    assert_eq!(comity_system::roster_files::read_row(&safe.at("fr/member.json")).unwrap().roots_pem, [root]);
    assert!(!safe.at("fr/ca.key").exists() && safe.at("fr/signing-recovery.key").exists());
}

#[tokio::test]
async fn an_old_copy_of_the_folder_renews_nobody_whom_the_nodes_list_has_or_may_have() {
    let safe = Safe::new().await;
    safe.install(&safe.aged(Role::Node, "node-1", 0), "");
    let config = fs::read_to_string(safe.at("node.toml")).unwrap();
    fs::write(safe.at("node.toml"), format!("data_dir = 'data'\n{config}")).unwrap();
    for (name, age_days) in [("anna", 4), ("bob", 4), ("carla", 9)] {
        safe.aged(Role::Operator, name, age_days).save(&safe.at("fr"), false).unwrap();
    }
    // Only the node has the list. One of its entries was issued with the newer copy.
    safe.ok("revoke --member FR --keys @ --name bob --serial 4f:09 --offline --yes").await;
    fs::create_dir_all(safe.at("data/revocations")).unwrap();
    fs::rename(safe.at("fr/revoked.crl"), safe.at("data/revocations/fr-1.crl")).unwrap();
    assert!(safe.run("renew --member FR --keys @ --offline --dry-run").await.2.contains("list was not checked"));

    let at_node = "--member FR --keys @ --offline --node-config @/node.toml";
    let renewed = safe.refused(&format!("renew {at_node}"), "use the newest copy").await;
    let statuses: Vec<_> = renewed["certificates"].as_array().unwrap().iter().map(|it| &it["status"]).collect();
    assert_eq!(statuses, ["not-due", "renewed", "revoked", "maybe-revoked"]);
    let (_, revoked, notes) = safe.run(&format!("revoke {at_node} --name anna --yes")).await;
    assert!(
        revoked["lists"][0]["revoked"] == 4 && notes.contains("only the certificates that this folder knows"),
        "{notes}"
    );
    safe.refused(&format!("renew {at_node}"), "newer than the node's").await;

    safe.ok("request --member FR --role operator --name dora -O @/dora").await;
    let sign = format!("sign @/dora/operator-dora.csr {at_node} --role operator --name dora");
    for command in [sign, format!("renew {at_node} --all")] {
        let notes = safe.run(&command).await.2;
        assert!(notes.contains("so it may be an old copy"), "{notes}");
    }
    fs::write(safe.at("data/revocations/fr-1.crl"), "damaged").unwrap();
    assert!(safe.run(&format!("renew {at_node}")).await.2.contains("list was not checked"));
}

#[tokio::test]
async fn a_renewal_that_a_revocation_has_overlooked_is_reported() {
    let safe = Safe::new().await;
    safe.aged(Role::Operator, "bob", 4).save(&safe.at("fr"), false).unwrap();
    fs::remove_file(safe.at("fr/operator-bob.key")).unwrap();
    let (revoke, renew) =
        ("revoke --member FR --keys @ --name bob --offline --yes", "renew --member FR --keys @ --offline");
    safe.ok(revoke).await;
    fs::rename(safe.at("fr/revoked.crl"), safe.at("in-the-other-copy")).unwrap();
    safe.ok(renew).await;
    fs::rename(safe.at("in-the-other-copy"), safe.at("fr/revoked.crl")).unwrap();
    safe.refused(renew, "is on no list").await;
    safe.ok(revoke).await;
    safe.ok(renew).await;
}

#[tokio::test]
async fn a_revoked_persons_expired_role_is_not_renewed() {
    let safe = Safe::new().await;
    for (role, age_days) in [(Role::Approver, 9), (Role::Operator, 1)] {
        safe.aged(role, "bob", age_days).save(&safe.at("fr"), false).unwrap();
    }
    safe.ok("revoke --member FR --keys @ --name bob --offline --yes").await;
    assert_eq!(safe.ok("renew --member FR --keys @ --offline").await["certificates"][0]["status"], "revoked");
}

#[tokio::test]
#[ignore = "needs openssl"]
async fn keys_of_roots_and_requests_are_judged_by_their_kind() {
    let openssl = comity_testkit::need(comity_testkit::Need::Program("openssl"));
    for (key, refusal) in [
        ("ec -pkeyopt ec_paramgen_curve:P-521 -sha512", None),
        ("ed25519", None),
        ("rsa:2048 -sha1", None),
        ("rsa:2048 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest", None),
        ("rsa:1024 -sha1", Some("RSA of 1024 bits")),
        ("rsa:1024 -sha256", Some("RSA of 1024 bits")),
        ("rsa-pss -pkeyopt rsa_keygen_bits:2048", Some("restricted to PSS")),
        ("ec -pkeyopt ec_paramgen_curve:brainpoolP384r1", Some("Brainpool")),
        ("ec -pkeyopt ec_paramgen_curve:secp256k1", Some("expected ECDSA on P-256")),
        ("ed448", Some("Ed448")),
    ] {
        let safe = Safe::new().await;
        for (kind, command) in [
            ("-x509", "init --member DE --keys @ --root @/made.pem"),
            ("-new", "sign @/made.pem --member FR --keys @ --role operator --name anna"),
        ] {
            let line = format!("req {kind} -newkey {key} -nodes -subj /CN=Ministry -keyout made.key");
            let made =
                std::process::Command::new(&openssl).args(line.split(' ')).current_dir(&safe.0).output().unwrap();
            fs::write(safe.at("made.pem"), ["\u{feff}".as_bytes(), &made.stdout].concat()).unwrap();
            match refusal {
                Some(words) => safe.refused(command, words).await,
                None => safe.ok(command).await,
            };
        }
    }
}

#[tokio::test]
async fn a_renewal_names_the_browser_certificates_that_are_due() {
    let safe = Safe::new().await;
    for (name, age_days) in [("old", 5), ("new", 1)] {
        let (path, issued) =
            (safe.at(&format!("fr/browser/operator-{name}.pem")), safe.aged(Role::Operator, name, age_days));
        write_public(&path, issued.chain_pem.as_bytes(), true).unwrap();
    }
    let (exit, answer, notes) = safe.run(RENEW).await;
    assert_eq!((exit, answer["browser_certificates"].as_array().unwrap().len()), (Exit::Ok, 2));
    assert!(notes.contains("--name old --browser --force") && !notes.contains("--name new"), "{notes}");
}
