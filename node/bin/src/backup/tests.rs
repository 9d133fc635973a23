use std::fs;
use std::io::{self, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use comity_core::members::genesis::Genesis;
use comity_core::messages::warning::Warning;
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{Timestamp, testing};
use comity_identity::SigningKeyFile;
use comity_store::{KeyFile, NationalStore, SCHEMA_VERSION, StoreLocation};
use tempfile::TempDir;

use super::error::BackupError;
use super::key::{self, PrivateKeys};
use super::manifest::{ForeignBackup, Manifest};
use super::reader::{self, ReadError};
use super::rehearsal::Rehearsal;
use super::rehearsal_error::RehearsalError;
use super::verify::{self, VerifyArgs};
use super::{create, files, writer};
use crate::config::Config;
use crate::config::config_file::ConfigFile;
use crate::config::tests::GOOD;

/// The folder of a stopped node, in which policies, archives and keys lie side by side.
struct Stopped {
    folder: TempDir,
    config: Config,
    keys: PrivateKeys,
}

impl Stopped {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let node_key = SigningKeyFile::generate().unwrap();
        node_key.save(&at("signing-node.key"), false).unwrap();
        let mut document = testing::document(3);
        document.members[0].node_key = PublicKey(node_key.verifying_key());
        let (member, genesis) = (document.members[0].member, canonical::to_vec(&document));
        fs::write(at("genesis.json"), &genesis).unwrap();
        let public_key = key::create_or_load(&at("safe")).unwrap();
        let text = GOOD.replace("\"FR\"", &format!("\"{member}\"")).replace("\"policies\"", "\".\"");
        let text = format!(
            "{text}[access_log]\narchive_dir = \".\"\n[backup]\ndir = \"backups\"\npublic_keys = [\"{public_key}\"]\n"
        );
        fs::write(at("node.toml"), text).unwrap();
        fs::create_dir_all(at("data/states")).unwrap();
        let federation = Genesis::from_bytes(&genesis).unwrap().federation();
        runtime().block_on(async {
            let location = StoreLocation::File(at("data/national.db"));
            let store =
                NationalStore::open(&location, KeyFile::at(at("store.key")), at("data/erasures"), member, federation);
            store.await.unwrap().close().await;
        });
        let never = "signing-decision.key node.key data/consensus.db data/checkpoints.db data/last-write data/states/1.gz access-log-1.part";
        for name in never.split(' ').chain(["data/erasures", "DE.cedar", "access-log-1.bundle.gz"]) {
            fs::write(at(name), name).unwrap();
        }
        let config = Config::load(&at("node.toml"), std::iter::empty()).unwrap();
        Self { keys: PrivateKeys::load(&at("safe")).unwrap(), config, folder }
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn back_up(&self, day: i64) -> Result<PathBuf, BackupError> {
        create::back_up(&self.at("node.toml"), &self.config, on(day), &mut |_| {})?;
        Ok(files::list(&self.at("backups"), self.config.member).unwrap().pop().unwrap().path)
    }

    fn days_kept(&self) -> Vec<i64> {
        let files = files::list(&self.at("backups"), self.config.member).unwrap();
        files.iter().map(|file| (file.created_at.as_seconds() - on(0).as_seconds()) / files::DAY_S).collect()
    }

    fn verify(
        &self,
        file: &Path,
        genesis: Option<PathBuf>,
        node_key: Option<PublicKey>,
    ) -> Result<String, BackupError> {
        let config = ConfigFile { path: self.at("node.toml") };
        verify::run(&VerifyArgs {
            file: Some(file.to_owned()),
            keys: self.at("safe"),
            config,
            genesis,
            node_key,
            rehearse: false,
            scratch_database: None,
        })
    }

    fn rehearse(&self, path: &Path, scratch_url: Option<&str>) -> Result<Vec<(&'static str, String)>, BackupError> {
        let manifest = reader::verify(path, &self.keys)?;
        fs::create_dir_all(self.at("tmp")).unwrap();
        let rehearsed = Rehearsal { path, keys: &self.keys, manifest: &manifest, scratch_url, own_store: None }
            .run(&self.at("tmp"));
        assert_eq!(fs::read_dir(self.at("tmp")).unwrap().count(), 0);
        rehearsed
    }

    /// A backup that anybody could make who knows the public key.
    fn made_by(&self, key: &SigningKeyFile, manifest: Manifest) -> PathBuf {
        let public_keys = self.config.backup.as_ref().unwrap().parsed_keys();
        let file = fs::File::create(self.at("other")).unwrap();
        writer::write(file, &public_keys, manifest, key, |writer| writer.add("erasures", 0, io::empty()))
            .unwrap()
            .unwrap();
        self.at("other")
    }

    /// The backup with some bytes of its tar file replaced, and encrypted again.
    fn edited(&self, backup: &Path, old: &str, new: &str) -> PathBuf {
        let decryptor = age::Decryptor::new(fs::File::open(backup).unwrap()).unwrap();
        let mut tar = Vec::new();
        decryptor.decrypt(self.keys.identities()).unwrap().read_to_end(&mut tar).unwrap();
        let at = tar.windows(old.len()).position(|window| window == old.as_bytes()).unwrap();
        tar[at..at + old.len()].copy_from_slice(new.as_bytes());
        let public_keys = self.config.backup.as_ref().unwrap().parsed_keys();
        fs::write(self.at("other"), age::encrypt(&public_keys[0], &tar).unwrap()).unwrap();
        self.at("other")
    }
}

fn runtime() -> tokio::runtime::Runtime {
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap()
}

fn on(day: i64) -> Timestamp {
    Timestamp::from_micros((1_800_000_000 + day * files::DAY_S) * 1_000_000).unwrap()
}

fn names_in(folder: &Path) -> Vec<String> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        match entry.path().is_dir() {
            true => names.extend(names_in(&entry.path()).iter().map(|below| format!("{name}/{below}"))),
            false => names.push(name),
        }
    }
    names.sort();
    names
}

#[test]
fn a_backup_has_a_store_that_opens_and_nothing_that_must_not_be_restored() {
    let node = Stopped::new();
    let backup = node.back_up(0).unwrap();
    assert_eq!(backup.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    assert!(node.verify(&backup, None, None).unwrap().contains(": ok"));
    let into = node.at("restored");
    let manifest = reader::extract(&fs::File::open(&backup).unwrap(), &backup, &node.keys, &into).unwrap();
    let expected = "access-archive/access-log-1.bundle.gz config/genesis.json config/node.toml erasures national.db policies/DE.cedar store.key";
    assert_eq!(names_in(&into).join(" "), expected);
    runtime().block_on(async {
        let (location, key) = (StoreLocation::File(into.join("national.db")), KeyFile::at(into.join("store.key")));
        let store = NationalStore::open(&location, key, into.join("erasures"), manifest.member, manifest.federation);
        store.await.unwrap().close().await;
    });
}

#[test]
fn a_truncated_changed_or_newer_backup_and_a_wrong_key_are_refused() {
    let node = Stopped::new();
    let backup = node.back_up(0).unwrap();
    let (whole, error) = (fs::read(&backup).unwrap(), |path: &Path| reader::verify(path, &node.keys).unwrap_err());
    for length in [0, 40, 1_000, whole.len() / 2, whole.len() - 1] {
        fs::write(node.at("other"), &whole[..length]).unwrap();
        assert!(
            matches!(error(&node.at("other")), ReadError::Damaged { .. } | ReadError::NotABackup { .. }),
            "{length}"
        );
    }
    assert!(matches!(error(&node.at("genesis.json")), ReadError::NotABackup { .. }));
    assert!(matches!(error(&node.edited(&backup, "data/erasures", "data/erasureS")), ReadError::Changed { .. }));
    assert!(matches!(error(&node.edited(&backup, "comity-backup/1", "comity-backup/2")), ReadError::Newer { .. }));
    let (manifest, key) =
        (reader::verify(&backup, &node.keys).unwrap(), SigningKeyFile::load(&node.config.keys.node).unwrap());
    assert!(matches!(
        error(&node.made_by(&key, Manifest { schema: SCHEMA_VERSION + 1, ..manifest })),
        ReadError::Newer { .. }
    ));
    key::create_or_load(&node.at("other-safe")).unwrap();
    let other_keys = PrivateKeys::load(&node.at("other-safe")).unwrap();
    assert!(matches!(reader::verify(&backup, &other_keys), Err(ReadError::WrongKey { .. })));
}

#[test]
fn a_backup_of_another_federation_or_signer_is_refused() {
    let node = Stopped::new();
    let manifest = reader::verify(&node.back_up(0).unwrap(), &node.keys).unwrap();
    let own = SigningKeyFile::load(&node.config.keys.node).unwrap();
    let foreign = node.made_by(&own, Manifest { federation: Hex32([9; 32]), ..manifest.clone() });
    assert!(matches!(
        node.verify(&foreign, None, None),
        Err(BackupError::Foreign(ForeignBackup::OtherFederation { .. }))
    ));
    let other = SigningKeyFile::generate().unwrap();
    let in_own_name = node.made_by(&other, manifest.clone());
    assert!(matches!(reader::verify(&in_own_name, &node.keys), Err(ReadError::Changed { .. })));
    let node_key = PublicKey(other.verifying_key());
    let (signed, genesis) = (node.made_by(&other, Manifest { node_key, ..manifest }), Some(node.at("genesis.json")));
    assert!(matches!(node.verify(&signed, None, None), Err(BackupError::Foreign(ForeignBackup::UnknownSigner { .. }))));
    assert!(matches!(node.verify(&signed, genesis.clone(), None), Err(BackupError::Foreign(_))));
    node.verify(&signed, genesis, Some(node_key)).unwrap();
    // A rotation puts the new key beside the configured one.
    other.save(&node.at(&format!("signing-node-{}.key", comity_core::KeyId::of(&node_key.0))), false).unwrap();
    node.verify(&signed, None, None).unwrap();
}

#[test]
fn backups_are_deleted_in_time_even_if_none_can_be_made_and_the_node_warns() {
    let node = Stopped::new();
    assert_eq!(files::warnings(&node.config, on(0)), [Warning::BackupOld { last: None }]);
    for day in [0, 10, 28] {
        node.back_up(day).unwrap();
    }
    assert_eq!(files::warnings(&node.config, on(29)), []);
    let overdue = Warning::BackupsNotDeleted { oldest: on(0), days: 30 };
    assert_eq!(files::warnings(&node.config, on(31)), [Warning::BackupOld { last: Some(on(28)) }, overdue]);
    node.back_up(29).unwrap();
    assert_eq!(node.days_kept(), [10, 28, 29]);
    fs::remove_file(&node.config.store.key_file).unwrap();
    fs::write(node.at("backups/notes.txt"), "").unwrap();
    fs::write(node.at(&format!("backups/.comity-{}.partial", node.config.member)), "left by a crash").unwrap();
    assert!(matches!(node.back_up(57), Err(BackupError::Store(_))));
    assert_eq!(node.days_kept(), [29]);
    assert_eq!(names_in(&node.at("backups")).len(), 3, "the lock, the backup and the notes");
}

#[test]
fn damage_is_a_warning_until_it_is_mended() {
    let node = Stopped::new();
    node.back_up(0).unwrap();
    let (database, whole) = (node.at("data/national.db"), fs::read(node.at("data/national.db")).unwrap());
    // The header's count of free pages.
    fs::write(&database, [&whole[..38], &[9], &whole[39..]].concat()).unwrap();
    let Err(BackupError::Damaged { path, .. }) = node.back_up(1) else { panic!("the damage was not found") };
    assert!(node.verify(&path, None, None).unwrap_err().to_string().contains("national.db is damaged"));
    let good_until = Some(on(30));
    assert_eq!(files::warnings(&node.config, on(1)), [Warning::BackupDamaged { made: on(1), good_until }]);
    node.back_up(29).unwrap_err();
    assert_eq!(files::warnings(&node.config, on(29)), [Warning::BackupDamaged { made: on(29), good_until }]);
    assert_eq!(node.days_kept(), [0, 1, 29]);
    fs::write(&database, whole).unwrap();
    node.back_up(30).unwrap();
    assert_eq!((files::warnings(&node.config, on(30)), node.days_kept()), (vec![], vec![29, 30]));
    fs::write(&database, [0; 8_192]).unwrap();
    assert!(matches!(node.back_up(31), Err(BackupError::Store(_))));
    assert!(matches!(files::warnings(&node.config, on(31))[..], [Warning::BackupDamaged { good_until: Some(_), .. }]));
}

#[test]
fn an_empty_file_or_one_from_the_future_does_not_count_as_a_backup() {
    let node = Stopped::new();
    node.back_up(36_500).unwrap();
    let empty = node.at("backups").join(files::name(node.config.member, files::this_second(), files::Quality::Good));
    fs::write(&empty, "").unwrap();
    assert_eq!(files::warnings(&node.config, files::this_second()), [Warning::BackupOld { last: None }]);
    assert_eq!(files::last_backup(&node.config).unwrap(), None);
    fs::remove_file(empty).unwrap();
    assert_eq!(files::warnings(&node.config, on(0)), [Warning::BackupOld { last: None }]);
}

#[test]
fn a_restored_store_is_not_backed_up_before_its_first_start() {
    let node = Stopped::new();
    node.back_up(0).unwrap();
    fs::write(node.config.data_dir.join(comity_store::RESTORED_FILE), "").unwrap();
    assert!(matches!(node.back_up(30), Err(BackupError::Restored { .. })));
    assert_eq!(node.days_kept(), [0]);
}

#[test]
fn a_disk_that_fills_is_reported_as_the_cause() {
    let node = Stopped::new();
    let manifest = reader::verify(&node.back_up(0).unwrap(), &node.keys).unwrap();
    let (key, public_keys) = (SigningKeyFile::generate().unwrap(), node.config.backup.as_ref().unwrap().parsed_keys());
    let mut disk = vec![0; 10_000];
    let written = writer::write(disk.as_mut_slice(), &public_keys, manifest, &key, |writer| {
        writer.add("erasures", u64::MAX >> 8, io::repeat(0))
    });
    assert_eq!(written.unwrap_err().kind(), io::ErrorKind::WriteZero);
}

#[test]
fn a_server_that_is_down_gives_no_backup_and_is_no_corruption() {
    let mut node = Stopped::new();
    node.back_up(0).unwrap();
    node.config.store.url = Some(format!("postgres:///comity?host={}", node.at("no-server").display()));
    assert!(matches!(node.back_up(1), Err(BackupError::NoServer(_))));
    assert_eq!(node.days_kept(), [0]);
    assert_eq!(files::warnings(&node.config, on(1)), []);
}

#[test]
fn the_last_backup_with_records_outlives_failed_runs_and_empty_stores() {
    let node = Stopped::new();
    let empty = node.back_up(0).unwrap();
    assert!(empty.to_str().unwrap().ends_with(".empty.tar.age"), "{empty:?}");
    let with_records = |day| node.at("backups").join(files::name(node.config.member, on(day), files::Quality::Good));
    fs::rename(&empty, with_records(0)).unwrap();
    for day in [1, 31, 70] {
        node.back_up(day).unwrap();
    }
    assert_eq!(node.days_kept(), [0, 70]);
    assert_eq!(files::warnings(&node.config, on(70)), [Warning::BackupsNotDeleted { oldest: on(0), days: 30 }]);
    assert!(files::has_overdue(&node.config, on(70)));
    fs::remove_file(&node.config.store.key_file).unwrap();
    node.back_up(200).unwrap_err();
    assert_eq!(node.days_kept(), [0]);
    fs::copy(with_records(0), with_records(201)).unwrap();
    node.back_up(202).unwrap_err();
    assert_eq!(node.days_kept(), [201]);
    assert!(!files::has_overdue(&node.config, on(202)));
}

#[test]
fn a_node_without_backups_warns() {
    let mut node = Stopped::new();
    node.config.backup = None;
    assert_eq!(files::warnings(&node.config, on(0)), [Warning::NoBackups]);
}

#[test]
fn the_key_is_made_once_and_a_private_one_is_refused_in_the_configuration() {
    let node = Stopped::new();
    let public_key = &node.config.backup.as_ref().unwrap().public_keys[0];
    assert_eq!(&key::create_or_load(&node.at("safe")).unwrap(), public_key);
    let (text, file) =
        (fs::read_to_string(node.at("node.toml")).unwrap(), fs::read_to_string(node.at("safe/backup.key")).unwrap());
    fs::write(node.at("node.toml"), text.replace(public_key, file.lines().last().unwrap())).unwrap();
    let error = Config::load(&node.at("node.toml"), std::iter::empty()).unwrap_err().to_string();
    assert!(error.contains("backup.public_keys") && !error.contains("SECRET"), "{error}");
}

#[test]
fn a_rehearsal_opens_a_store_in_the_middle_of_a_change_of_its_key_and_leaves_nothing() {
    let node = Stopped::new();
    KeyFile::at(node.at("store.key")).begin_change().unwrap();
    let backup = node.back_up(0).unwrap();
    assert!(node.verify(&backup, None, None).unwrap().contains("no restore was tried"));
    let rows = node.rehearse(&backup, None).unwrap();
    assert_eq!(rows[1].1, "0 records of yours, in 0 versions, and 0 records of partners");
    let refused = node.rehearse(&backup, Some("postgres:///scratch"));
    assert!(matches!(refused, Err(BackupError::Rehearsal(RehearsalError::NeedsNoDatabase))));
}
