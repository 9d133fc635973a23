//! The disk with `consensus.db` fails once, the node is restarted, and later the power fails. What the node
//! acknowledged in between is not lost.

use std::fs;
use std::path::{Path, PathBuf};

use crate::support::{PATIENCE, Setup};
use comity_core::Role;
use comity_testkit::{Need, need, wait_until};
use comity_tests::failing_disk::Injected;
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _, Row as _};

const FR: usize = 0;
/// SQLite's header of a write-ahead log, whose salts change whenever the log begins anew.
const HEADER_BYTES: usize = 32;

fn write_ahead_log(data: &Path) -> PathBuf {
    data.join("consensus.db-wal")
}

/// The last entry and the term of the vote in a folder's Raft log, read from a copy of its files.
async fn held(data: &Path) -> (i64, i64) {
    let copy = tempfile::tempdir().unwrap();
    for name in ["consensus.db", "consensus.db-wal"] {
        // There is no write-ahead log if the last process closed the database.
        if data.join(name).exists() {
            fs::copy(data.join(name), copy.path().join(name)).unwrap();
        }
    }
    let mut db = SqliteConnectOptions::new().filename(copy.path().join("consensus.db")).connect().await.unwrap();
    let row = sqlx::query("SELECT (SELECT max(idx) FROM raft_log), (SELECT term FROM raft_vote)");
    let row = row.fetch_one(&mut db).await.unwrap();
    db.close().await.unwrap();
    (row.get(0), row.get(1))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs strace"]
async fn what_is_acknowledged_after_a_failed_sync_outlives_a_power_cut() {
    need(Need::Program("strace"));
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.listed("DE", &["DE", "CA"], "DOE, Ada").await;
    setup.agreed("FR").await;
    let data = setup.federation.hosts[FR].folder.join("data");
    let log = write_ahead_log(&data);
    let synced = fs::read(&log).unwrap().len();
    let failing = Injected::into(setup.federation.process_id(FR).unwrap(), &log, "fsync,fdatasync:error=EIO").await;
    // The next decision is written to the log, but does not reach the disk.
    setup.listed("DE", &["DE", "CA"], "ROE, Rita").await;
    wait_until("the failed write", async || {
        fs::read_to_string(setup.federation.hosts[FR].log()).unwrap().contains("consensus.db cannot be written")
    })
    .await;
    // The node takes no part in the list while its syncs fail, and its status says so.
    let warned = |status: &Value| {
        let warnings = status["warnings"].as_array().unwrap();
        warnings.iter().any(|it| it["reason"] == "LIST_STOPPED" && it["message"].as_str().unwrap().contains("disk I/O"))
    };
    let admin = setup.context("FR", Role::Admin);
    setup.runner.until("that it stopped", &admin, &["node", "status"], warned).await;
    setup.federation.kill(FR);
    drop(failing);
    let before = fs::read(&log).unwrap();
    assert!(before.len() > synced, "the system has what the disk has not");

    // After the restart it acknowledges new entries.
    setup.federation.start(PATIENCE).await.unwrap();
    setup.listed("FR", &["FR", "CA"], "POE, Edgar").await;
    setup.agreed("FR").await;
    setup.federation.kill(FR);
    let acknowledged = held(&data).await;

    // The power fails: the data that never reached the disk is lost, unless the write-ahead log has begun anew since.
    let mut left = fs::read(&log).unwrap();
    if left[..HEADER_BYTES] == before[..HEADER_BYTES] {
        left[synced..before.len()].fill(0);
        fs::write(&log, left).unwrap();
    }
    let kept = held(&data).await;
    assert!(kept >= acknowledged, "it had answered for {acknowledged:?}, and has {kept:?}");
    setup.federation.start(PATIENCE).await.unwrap();
    setup.verified("FR").await;
}
