use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use comity_core::members::genesis::Genesis;
use comity_core::members::pins::Pins;
use comity_core::members::pins::in_force::PinsVersion;
use comity_core::signatures::dsse::PublicKey;
use comity_core::testing;
use comity_core::values::canonical;
use comity_identity::SigningKeyFile;
use comity_store::{KeyFile, NationalStore, StoreLocation};
use tempfile::TempDir;

use super::error::RestoreError;
use super::{Args, run};
use crate::backup::manifest::ForeignBackup;
use crate::backup::reader::ReadError;
use crate::backup::{files, key};
use crate::config::Config;
use crate::config::tests::GOOD;

const OLD: &str = "\nDE-P-0000000000000001\n";
const NEWER: &str = "\nDE-P-0000000000000002\n";
const OTHER: &str = "\nDE-P-0000000000000003\n";

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    args: Args,
}

/// The folder of a stopped node that has made a backup.
struct BackedUp {
    folder: TempDir,
    config: Config,
    backup: PathBuf,
}

impl BackedUp {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let node_key = SigningKeyFile::generate().unwrap();
        node_key.save(&at("signing-node.key"), false).unwrap();
        let mut document = testing::document(3);
        document.members[0].node_key = PublicKey(node_key.verifying_key());
        fs::write(at("genesis.json"), canonical::to_vec(&document)).unwrap();
        let public_key = key::create_or_load(&at("safe")).unwrap();
        let text = GOOD.replace("\"FR\"", &format!("\"{}\"", document.members[0].member));
        let text = format!("{text}[backup]\ndir = \"backups\"\npublic_keys = [\"{public_key}\"]\n");
        fs::write(at("node.toml"), text).unwrap();
        fs::create_dir_all(at("data/access-archive")).unwrap();
        fs::write(at("data/access-archive/1.bundle"), "leaves").unwrap();
        fs::write(at("data/erasures"), OLD).unwrap();
        let pins = PinsVersion::after(None, Pins::default(), None, comity_system::now());
        comity_app::PinsFile::at(at("data/pins")).write(&pins).unwrap();
        let config = Config::load(&at("node.toml"), std::iter::empty()).unwrap();
        assert_eq!(losses_at_start(&config), 0);
        let line = ["comity-node".into(), "backup".into(), "--config".into(), at("node.toml").into_os_string()];
        assert_eq!(crate::main_with(line), ExitCode::SUCCESS);
        Self { backup: files::last_backup(&config).unwrap().unwrap().path, config, folder }
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// `options` name files in the folder.
    fn restore(&self, backup: &Path, options: &[(&str, &str)]) -> Result<(), RestoreError> {
        let mut line = vec![PathBuf::from("restore"), backup.to_owned(), "--store-only".into()];
        for (option, name) in [("--config", "node.toml"), ("--keys", "safe")].iter().chain(options) {
            line.extend([PathBuf::from(option), self.at(name)]);
        }
        run(CommandLine::parse_from(line).args)
    }
}

/// Opens the store as the node does, and returns how many losses it must declare.
fn losses_at_start(config: &Config) -> usize {
    let federation = Genesis::from_bytes(&fs::read(&config.genesis).unwrap()).unwrap().federation();
    let (location, key) =
        (StoreLocation::File(config.data_dir.join("national.db")), KeyFile::at(&config.store.key_file));
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let store = NationalStore::open(&location, key, config.data_dir.join("erasures"), config.member, federation);
        let store = store.await.unwrap();
        let losses = store.access_log().undeclared_losses().len();
        store.close().await;
        losses
    })
}

#[test]
fn a_restored_store_has_every_erasure_and_its_archives_and_must_declare_a_loss() {
    let node = BackedUp::new();
    fs::remove_dir_all(node.at("data")).unwrap();
    fs::remove_file(node.at("store.key")).unwrap();
    fs::write(node.at("newer"), [OLD, NEWER].concat()).unwrap();
    fs::write(node.at("other"), OTHER).unwrap();
    node.restore(&node.backup, &[("--erasures", "other"), ("--erasures", "newer")]).unwrap();
    // It can be repeated until the node has started, and forgets nothing.
    node.restore(&node.backup, &[]).unwrap();
    assert_eq!(fs::read_to_string(node.at("data/erasures")).unwrap(), [OLD, NEWER, OTHER].concat());
    for name in ["store.key", "data/erasures", "data/national.db", "data/access-archive/1.bundle"] {
        assert_eq!(node.at(name).metadata().unwrap().permissions().mode() & 0o777, 0o600, "{name}");
    }
    assert!(!node.at("data/restore.part").exists());
    assert_eq!(losses_at_start(&node.config), 1);
    assert!(matches!(node.restore(&node.backup, &[]), Err(RestoreError::StoreExists { .. })));
}

#[test]
fn erasures_that_are_found_after_the_first_start_are_merged_only_into_a_restored_store() {
    let node = BackedUp::new();
    fs::write(node.at("newer"), [OLD, NEWER].concat()).unwrap();
    let with_newer = || node.restore(&node.backup, &[("--erasures", "newer")]);
    assert!(matches!(with_newer(), Err(RestoreError::StoreExists { .. })));
    fs::remove_file(node.at("data/national.db")).unwrap();
    node.restore(&node.backup, &[]).unwrap();
    assert_eq!(losses_at_start(&node.config), 1);
    for _ in 0..2 {
        with_newer().unwrap();
        assert_eq!(fs::read_to_string(node.at("data/erasures")).unwrap(), [OLD, NEWER].concat());
    }
    assert_eq!(losses_at_start(&node.config), 1);
}

#[test]
fn a_lost_key_comes_back_alone_if_it_opens_the_store_and_no_file_is_in_its_way() {
    let node = BackedUp::new();
    let key = node.at("store.key");
    let right = fs::read(&key).unwrap();
    let restore = || node.restore(&node.backup, &[]);

    let wrong = format!("comity-store-key/1\n{}\n", "ab".repeat(32));
    fs::write(&key, &wrong).unwrap();
    assert!(matches!(restore(), Err(RestoreError::KeyInTheWay(_))));
    assert_eq!(fs::read_to_string(&key).unwrap(), wrong);

    fs::remove_file(&key).unwrap();
    restore().unwrap();
    assert_eq!(fs::read(&key).unwrap(), right);
    assert_eq!(losses_at_start(&node.config), 0);
    assert!(matches!(restore(), Err(RestoreError::StoreExists { .. })));

    KeyFile::at(&key).begin_change().unwrap();
    assert_eq!(losses_at_start(&node.config), 0);
    fs::remove_file(&key).unwrap();
    assert!(matches!(restore(), Err(RestoreError::OtherStoreKey)));
    assert!(!key.exists() && node.at("data/national.db").exists());
}

#[test]
fn the_newest_pins_of_the_backup_the_data_folder_and_other_copies_stay() {
    let node = BackedUp::new();
    let file = |name: &str| comity_app::PinsFile::at(node.at(name));
    let restored = |options| {
        node.restore(&node.backup, options).unwrap();
        file("data/pins").read().unwrap().unwrap().version
    };
    let first = file("data/pins").read().unwrap().unwrap();
    let next = |last| PinsVersion::after(Some(last), first.pins.clone(), None, first.at);
    let second = next(&first);
    file("newer").write(&second).unwrap();
    file("older").write(&first).unwrap();
    fs::remove_dir_all(node.at("data")).unwrap();
    assert_eq!([restored(&[]), restored(&[("--pins", "newer")]), restored(&[("--pins", "older")])], [1, 2, 2]);
    assert!(matches!(node.restore(&node.backup, &[("--pins", "node.toml")]), Err(RestoreError::Pins(_))));
    assert!(matches!(node.restore(&node.backup, &[("--pins", "missing")]), Err(RestoreError::File { .. })));
}

#[test]
fn a_store_key_that_is_newer_than_the_backup_stays_in_force() {
    let node = BackedUp::new();
    fs::remove_file(node.at("data/national.db")).unwrap();
    fs::write(node.at("data/national.db-wal"), "of the lost file").unwrap();
    let newer = format!("comity-store-key/1\n{}\n", "ab".repeat(32));
    fs::write(node.at("store.key"), &newer).unwrap();
    node.restore(&node.backup, &[]).unwrap();
    assert!(!node.at("data/national.db-wal").exists());
    assert_eq!([losses_at_start(&node.config), losses_at_start(&node.config)], [1, 1]);
    assert_eq!(fs::read_to_string(node.at("store.key")).unwrap(), newer);
}

#[test]
fn bad_input_writes_nothing() {
    let (node, stranger) = (BackedUp::new(), BackedUp::new());
    fs::remove_dir_all(node.at("data")).unwrap();
    let refused = |backup: &Path, options| node.restore(backup, options).unwrap_err();
    let bytes = fs::read(&node.backup).unwrap();
    fs::write(node.at("short"), &bytes[..bytes.len() - 100]).unwrap();
    assert!(matches!(refused(&node.at("short"), &[]), RestoreError::Read(ReadError::Damaged { .. })));
    assert!(matches!(refused(&stranger.backup, &[]), RestoreError::Read(ReadError::WrongKey { .. })));
    assert!(matches!(refused(&node.backup, &[("--erasures", "node.toml")]), RestoreError::NotErasures { .. }));
    assert!(matches!(refused(&node.backup, &[("--erasures", "missing")]), RestoreError::File { .. }));

    let with_postgres = fs::read_to_string(node.at("node.toml")).unwrap() + "[store]\nurl = \"postgres:///comity\"\n";
    fs::write(node.at("node.toml"), with_postgres).unwrap();
    assert!(matches!(refused(&node.backup, &[]), RestoreError::OtherDatabase { .. }));
    fs::copy(stranger.at("safe/backup.key"), node.at("safe/backup.key")).unwrap();
    assert!(matches!(refused(&stranger.backup, &[]), RestoreError::Foreign(ForeignBackup::OtherFederation { .. })));
    assert!(!node.at("data").exists());
}
