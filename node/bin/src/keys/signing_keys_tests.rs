use comity_core::Tier;
use comity_identity::SigningKeyFile;

use super::*;
use crate::config::tests::GOOD;

fn key() -> SigningKeyFile {
    SigningKeyFile::generate().unwrap()
}

fn keys(node: &SigningKeyFile, decision: &SigningKeyFile) -> Keys {
    Keys { node: node.signing_key().clone(), decision: decision.signing_key().clone().into() }
}

fn row(node: &SigningKeyFile, decision: &SigningKeyFile, recovery: &SigningKeyFile) -> RosterMember {
    let [node_key, decision_key, recovery_key] = [node, decision, recovery].map(|key| PublicKey(key.verifying_key()));
    RosterMember {
        member: "FR".parse().unwrap(),
        trust_domain: "fr.comity.example".parse().unwrap(),
        roots_pem: Vec::new(),
        decision_key,
        node_key,
        recovery_key,
        endpoint: String::new(),
        ceiling: Tier::Secret,
        voting: true,
        implements: Default::default(),
        contact: None,
    }
}

#[test]
fn each_wrong_key_is_named_with_its_file() {
    let config: Config = toml::from_str(GOOD).unwrap();
    let [node, decision, recovery, former, stranger] = std::array::from_fn(|_| key());
    let rows = vec![row(&node, &decision, &recovery)];
    let was_there = PublicKey(former.verifying_key());
    let knows = |key: PublicKey| key == was_there;
    let now = KnownRoster { rows: rows.clone(), knows: Some(&knows) };
    assert!(now.ensure_fit(&config, &keys(&node, &decision)).is_ok());
    let refused = |known: &KnownRoster<'_>, node: &SigningKeyFile, decision: &SigningKeyFile| {
        known.ensure_fit(&config, &keys(node, decision)).unwrap_err().to_string()
    };
    let exchanged = refused(&now, &decision, &node);
    assert!(
        exchanged.starts_with("keys.node signing-node.key: it is the key that belongs under keys.decision"),
        "{exchanged}"
    );
    assert!(refused(&now, &node, &recovery).starts_with("keys.decision signing-decision.key: it is the recovery key"));
    assert!(refused(&now, &former, &decision).contains("which was replaced"));
    assert!(refused(&now, &stranger, &decision).contains("which the member list does not know"));
    assert!(refused(&now, &stranger, &decision).contains(&KeyId::of(&node.verifying_key()).to_string()));

    // A row from before the log: other keys may be right by now, exchanged ones never are.
    let before = KnownRoster { rows, knows: None };
    assert!(before.ensure_fit(&config, &keys(&stranger, &decision)).is_ok());
    assert!(refused(&before, &decision, &node).contains("belongs under keys.decision"));
}

fn public(keys: &Keys) -> [PublicKey; 2] {
    keys.public()
}

/// A configuration whose files have these keys.
fn configured(folder: &Path, node: &SigningKeyFile, decision: &SigningKeyFile) -> Config {
    std::fs::write(folder.join("node.toml"), GOOD).unwrap();
    let config = Config::load(&folder.join("node.toml"), std::iter::empty()).unwrap();
    node.save(&config.keys.node, true).unwrap();
    decision.save(&config.keys.decision, true).unwrap();
    config
}

fn save_beside(folder: &Path, purpose: &str, key: &SigningKeyFile) -> PathBuf {
    let path = folder.join(format!("signing-{purpose}-{}.key", KeyId::of(&key.verifying_key())));
    key.save(&path, false).unwrap();
    path
}

#[test]
fn a_node_starts_with_the_keys_of_its_roster_before_and_after_a_rotation() {
    let (folder, [node, decision, recovery, next, awaited]) =
        (tempfile::tempdir().unwrap(), std::array::from_fn(|_| key()));
    let mut config = configured(folder.path(), &node, &decision);
    save_beside(folder.path(), "node", &next);
    let (before, after) = (row(&node, &decision, &recovery), row(&next, &decision, &recovery));
    let loaded = |config: &Config, row: &RosterMember| {
        let knows = |key: PublicKey| key.0 != awaited.verifying_key();
        public(&signing_key_files::load(config, row, &knows).unwrap())
    };
    assert_eq!(loaded(&config, &before), public(&keys(&node, &decision)));
    assert_eq!(loaded(&config, &after), public(&keys(&next, &decision)));
    let for_backups = |wanted| signing_key_files::node_key(&config, wanted).unwrap().verifying_key();
    assert_eq!([for_backups(None), for_backups(Some(after.node_key))], [node.verifying_key(), next.verifying_key()]);

    // The member's own file counts only while the roster does not know its keys.
    let member_file = folder.path().join("member.json");
    config.member_file = Some(member_file.clone());
    std::fs::write(&member_file, canonical::to_vec(&before)).unwrap();
    assert_eq!(loaded(&config, &after), public(&keys(&next, &decision)));
    std::fs::write(&member_file, canonical::to_vec(&row(&awaited, &decision, &recovery))).unwrap();
    awaited.save(&config.keys.node, true).unwrap();
    assert_eq!(loaded(&config, &after), public(&keys(&awaited, &decision)));
}

#[test]
fn a_running_node_switches_each_key_that_it_finds_and_never_goes_back() {
    let folder = tempfile::tempdir().unwrap();
    let [node, decision, recovery, next_node, next_decision] = std::array::from_fn(|_| key());
    let config = configured(folder.path(), &node, &next_decision);
    let (before, after) = (row(&node, &decision, &recovery), row(&next_node, &next_decision, &recovery));
    let mut held = keys(&node, &decision);
    signing_key_files::update(&config, &before, &|_| true, &mut held).unwrap();
    assert_eq!(public(&held), public(&keys(&node, &decision)));

    let file = save_beside(folder.path(), "node", &next_node);
    std::fs::write(&file, "half a key").unwrap();
    let error = signing_key_files::update(&config, &after, &|_| true, &mut held).unwrap_err();
    assert!(error.to_string().starts_with(file.to_str().unwrap()), "{error}");
    assert_eq!(public(&held), public(&keys(&node, &next_decision)));
    next_node.save(&file, true).unwrap();
    signing_key_files::update(&config, &after, &|_| true, &mut held).unwrap();
    assert_eq!(public(&held), public(&keys(&next_node, &next_decision)));

    let knows = |key: PublicKey| key == before.node_key || key == before.decision_key;
    signing_key_files::update(&config, &before, &knows, &mut held).unwrap();
    assert_eq!(public(&held), public(&keys(&next_node, &next_decision)));
}
