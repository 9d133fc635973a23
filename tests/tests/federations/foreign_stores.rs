//! Folders that were put together wrongly: a store of another member, and half a copy. The node starts with none of them, and says what is wrong with
//! which file, and what to do.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::support::{PATIENCE, Setup};

const FR: usize = 0;
const DE: usize = 1;
const STOP: Duration = Duration::from_secs(20);

fn data(setup: &Setup, host: usize) -> PathBuf {
    setup.federation.hosts[host].folder.join("data")
}

/// Puts a database in the place of another, with what it has not taken over from its write-ahead log yet.
fn put(from: &Path, to: &Path, name: &str) {
    for ending in ["", "-wal", "-shm"] {
        let file = format!("{name}{ending}");
        let _ = fs::remove_file(to.join(&file));
        if ending != "-shm" && from.join(&file).exists() {
            fs::copy(from.join(&file), to.join(&file)).unwrap();
        }
    }
}

/// FR's node does not start, and says all of these words.
async fn refused(setup: &mut Setup, what: &str, words: &[&str]) {
    setup.federation.spawn(FR).unwrap();
    let said = setup.federation.wait_serving(FR, PATIENCE).await.unwrap_err().to_string();
    for word in words {
        assert!(said.contains(word), "{what}: `{word}` in {said}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_was_put_together_wrongly_is_refused_and_serves_again_once_it_is_right() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    for host in [FR, DE] {
        setup.federation.stop(host, STOP).await;
    }
    let (own, other, kept) = (data(&setup, FR), data(&setup, DE), setup.file_at("kept"));
    fs::create_dir(&kept).unwrap();
    for name in ["national.db", "consensus.db", "checkpoints.db"] {
        put(&own, &kept, name);
    }
    for (name, words) in [
        ("national.db", ["national.db", "belongs to member DE, not FR", "comity node restore --help"]),
        ("consensus.db", ["fr/data/consensus.db", "belongs to DE", "name another folder"]),
    ] {
        put(&other, &own, name);
        refused(&mut setup, name, &words).await;
        put(&kept, &own, name);
    }
    for name in ["national.db", "consensus.db", "checkpoints.db"] {
        let _ = fs::remove_file(own.join(format!("{name}-wal")));
        let length = fs::metadata(own.join(name)).unwrap().len();
        File::options().write(true).open(own.join(name)).unwrap().set_len(length / 2).unwrap();
        let path = format!("fr/data/{name}");
        refused(&mut setup, name, &[&path, "the copy is incomplete", "comity node restore --help"]).await;
        put(&kept, &own, name);
    }
    // Without the key that opens it, a store is half a copy, too.
    let key = setup.federation.hosts[FR].folder.join("store.key");
    let bytes = fs::read(&key).unwrap();
    fs::remove_file(&key).unwrap();
    refused(&mut setup, "no key", &["store.key"]).await;
    fs::copy(setup.federation.hosts[DE].folder.join("store.key"), &key).unwrap();
    refused(&mut setup, "another member's key", &["store.key"]).await;
    fs::write(&key, bytes).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    setup.listed("FR", &["FR", "DE"], "ROE, Rita").await;
}
