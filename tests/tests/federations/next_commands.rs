//! The commands that are suggested after a loss never make keys that need another ballot, make a second node, or
//! invalidate all signatures.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{Setup, flat, program};
use comity_core::Role::{Admin, Operator};
use comity_core::values::canonical;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

/// Runs a command in a folder. Returns whether it succeeded, and all its output.
fn typed(folder: &Path, line: &str) -> (bool, String) {
    let output = Command::new(program()).args(line.split_whitespace()).current_dir(folder).output().unwrap();
    let said = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    (output.status.success(), flat(&said))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_joins_with_its_agreed_keys_from_an_invitation_that_has_them() {
    let mut setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let (folder, de) = (setup.federation.folder.clone(), setup.federation.host("DE").unwrap().clone());
    let host = setup.host_of("DE");
    setup.federation.kill(host);
    let (made, said) = typed(&folder, &format!("pki init --member DE --endpoint {} --dir new", de.peer));
    assert!(made, "{said}");
    let row = folder.join("new/de/member.json").display().to_string();
    let replace = ["member", "replace-keys", "DE", &row, "--next-incarnation", "--statement", "Its disk failed."];
    let motion = setup.moved("FR", &replace).await;
    setup.vote("FR", &motion).await;
    setup.vote("CA", &motion).await;
    // Get the invitation at once, from the member that learnt of the decision last.
    let invite = folder.join("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &invite]).await;

    let name = setup.federation.genesis.federation();
    let join = format!("member join invite.json --member DE --endpoint {} --federation {name}", de.peer);
    let (joined, said) = typed(&folder, &format!("{join} --dir node"));
    assert!(!joined && said.contains("must not stay on the node") && said.contains("--keys DIR"), "{said}");
    let (joined, said) = typed(&folder, &format!("{join} --keys elsewhere --dir node"));
    assert!(!joined && said.contains("nothing was created") && said.contains("its keys as --keys"), "{said}");
    assert!(!folder.join("elsewhere").exists() && !folder.join("node").exists());
    let (joined, said) = typed(&folder, &format!("{join} --keys new --dir node"));
    assert!(joined && !said.contains("member admit"), "{said}");
    assert!(!folder.join("node/ca.key").exists());
    let config = fs::read_to_string(folder.join("node/node.toml")).unwrap();
    assert!(config.contains("incarnation = 2"), "{config}");
    // The configuration of the lost node is not accepted for the next one.
    fs::write(folder.join("node/node.toml"), config.replace("incarnation = 2", "incarnation = 1")).unwrap();
    let (joined, said) = typed(&folder, &format!("{join} --keys new --dir node"));
    assert!(!joined && said.contains("set incarnation = 2"), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_that_joins_again_keeps_its_node() {
    let setup = Setup::start_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)").await;
    let (folder, opcw) = (setup.federation.folder.clone(), setup.federation.host("OPCW").unwrap().clone());
    let row = setup.federation.genesis.member("OPCW".parse().unwrap()).unwrap();
    fs::write(opcw.folder.join("member.json"), canonical::to_vec(row)).unwrap();
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let invite = folder.join("invite.json").display().to_string();
    setup.ok("FR", Admin, &["member", "invite", "-O", &invite]).await;

    let name = setup.federation.genesis.federation();
    let endpoint = &opcw.peer;
    let join = format!("member join invite.json --member OPCW --recipient --endpoint {endpoint} --federation {name}");
    let (joined, said) = typed(&folder, &format!("{join} --keys other --dir second"));
    assert!(!joined && said.contains("nothing was created") && said.contains("node.toml as --dir"), "{said}");
    let (joined, said) = typed(&folder, &format!("{join} --dir opcw"));
    assert!(joined && said.contains("bootstrap = \"list.json\""), "{said}");
    assert!(opcw.folder.join("list.json").exists());
    setup.ok("OPCW", Operator, &["--stale-ok", "member", "list"]).await;
}

#[test]
fn a_lost_authority_is_replaced_without_the_signing_keys() {
    let folder = tempfile::tempdir().unwrap();
    let (made, said) = typed(folder.path(), "pki init --member FR --endpoint node.fr.example:7101");
    assert!(made, "{said}");
    let read = |name: &str| fs::read(folder.path().join("pki/fr").join(name)).unwrap();
    let keys = ["signing-node.key", "signing-decision.key", "signing-recovery.key"];
    let (before, certificate) = (keys.map(read), read("ca.pem"));
    fs::remove_file(folder.path().join("pki/fr/ca.key")).unwrap();
    for line in ["pki issue --member FR --role node --name paris-1", "pki init --member FR"] {
        let (done, said) = typed(folder.path(), line);
        assert!(!done && said.contains("comity pki new-authority --member FR") && !said.contains("--force"), "{said}");
    }
    let (made, said) = typed(folder.path(), "pki new-authority --member FR");
    assert!(made && said.contains("rotate-keys --root pki/fr/ca.pem --root pki/fr/ca-former.pem"), "{said}");
    assert_eq!((keys.map(read), read("ca-former.pem")), (before, certificate));
    let (issued, said) = typed(folder.path(), "pki issue --member FR --role node --name paris-1");
    assert!(issued, "{said}");
    let row: serde_json::Value = serde_json::from_slice(&read("member.json")).unwrap();
    assert_eq!(row["roots_pem"].as_array().map(Vec::len), Some(2));
}
