use openraft::storage::RaftLogReader as _;
use openraft::storage::{RaftLogStorage as _, RaftLogStorageExt as _};

use super::tests::{blank, id, open, owner};
use super::*;
use crate::log_store::on_disk::testing::{Unsynced, log_bytes};
use crate::types::Vote;
use comity_core::testing::Federation;

const FILE: &str = "consensus.db";

#[tokio::test]
async fn a_vote_and_an_entry_acknowledged_after_a_failed_sync_survive_a_power_cut() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    log.blocking_append([blank(1, 0)]).await.unwrap();
    let synced = log_bytes(folder.path(), FILE);
    log.blocking_append([blank(1, 1)]).await.unwrap();
    // The last write did not reach the disk, and the node was started again.
    let mut disk = Unsynced::after(folder.path(), FILE, synced);
    let mut log = LogStore::open(disk.path().to_owned(), owner(&federation)).await.unwrap();
    disk.opened();
    log.save_vote(&Vote::new(2, 1)).await.unwrap();
    log.blocking_append([blank(2, 2)]).await.unwrap();

    let left = disk.power_fails();
    let mut log = open(&left, &federation).await;
    assert_eq!(log.read_vote().await.unwrap(), Some(Vote::new(2, 1)));
    assert_eq!(log.get_log_state().await.unwrap().last_log_id, Some(id(2, 2)));
}
