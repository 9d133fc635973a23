//! How an administrator can tamper with the access log on disk, and how an auditor detects it.

use std::path::PathBuf;
use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role;
use comity_core::audit::access::{AccessLeaf, AccessRecord, AccessedResource};
use comity_core::signatures::merkle::Frontier;
use comity_core::values::canonical::Hex32;
use sqlx::Row as _;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePool};

const FR: usize = 0;
/// The number of large records in the access log.
const LARGE: usize = 220;

/// Stops the node, changes its database as an administrator could, and starts it again.
async fn tamper<F, O>(setup: &mut Setup, change: F) -> Result<(), String>
where
    F: FnOnce(SqlitePool) -> O,
    O: Future<Output = ()>,
{
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    let path: PathBuf = setup.federation.hosts[FR].folder.join("data").join("national.db");
    let pool = SqlitePool::connect_with(SqliteConnectOptions::new().filename(path).foreign_keys(false)).await.unwrap();
    change(pool.clone()).await;
    pool.close().await;
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.map_err(|e| e.to_string())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_edit_a_removal_and_a_rewrite_are_found() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    setup.draft("FR", &[]).await;
    let old = setup.federation.folder.join("old.checkpoint").display().to_string();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let kept = setup.run("FR", Role::Auditor, &["audit", "checkpoint", "-O", &old]).await;
    assert_eq!(kept.exit, Exit::Ok, "{}", kept.err);
    setup.draft("FR", &[]).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--against", &old]).await;

    // An edit: one record is changed.
    let find = "SELECT n, record FROM access_leaf WHERE instr(record, 'RecordService/CreateRecord') ORDER BY n LIMIT 1";
    let mut original = None;
    tamper(&mut setup, async |pool| {
        let row = sqlx::query(find).fetch_one(&pool).await.unwrap();
        let (n, record): (i64, Vec<u8>) = (row.get(0), row.get(1));
        let edited = String::from_utf8(record.clone()).unwrap().replace("desk-1", "desk-8").into_bytes();
        sqlx::query("UPDATE access_leaf SET record = $1 WHERE n = $2")
            .bind(edited)
            .bind(n)
            .execute(&pool)
            .await
            .unwrap();
        original = Some((n, record));
    })
    .await
    .unwrap();
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify"], &["EDIT"]).await;

    // With the edit undone, the log verifies. Then a leaf is removed.
    let (n, record) = original.unwrap();
    tamper(&mut setup, async |pool| {
        sqlx::query("UPDATE access_leaf SET record = $1 WHERE n = $2")
            .bind(record)
            .bind(n)
            .execute(&pool)
            .await
            .unwrap();
    })
    .await
    .unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify", "--against", &old]).await;
    // Only the search index is changed: the leaves are valid, but a search would miss some.
    tamper(&mut setup, async |pool| {
        sqlx::query("INSERT INTO access_run (first, stop) VALUES (0, $1)").bind(n + 1).execute(&pool).await.unwrap();
    })
    .await
    .unwrap();
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify"], &["INDEX"]).await;
    tamper(&mut setup, async |pool| {
        sqlx::query("DELETE FROM access_run").execute(&pool).await.unwrap();
    })
    .await
    .unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    tamper(&mut setup, async |pool| {
        sqlx::query("CREATE TABLE kept AS SELECT * FROM access_leaf WHERE n = $1")
            .bind(n)
            .execute(&pool)
            .await
            .unwrap();
        sqlx::query("DELETE FROM access_leaf WHERE n = $1").bind(n).execute(&pool).await.unwrap();
    })
    .await
    .unwrap();
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify"], &["REMOVAL"]).await;

    // A rewrite: the removed leaf is replaced, all hashes are computed again, old checkpoints are dropped, the other
    // members lose what they cosigned, and the node signs the result. Only an older checkpoint reveals this.
    for host in [1, 2] {
        setup.federation.stop(host, Duration::from_secs(20)).await;
        let data = setup.federation.hosts[host].folder.join("data");
        for (file, forget) in [
            ("national.db", "DELETE FROM witnessed_log WHERE member = 'FR'"),
            ("consensus.db", "DELETE FROM witnessed_head WHERE member = 'FR'"),
        ] {
            let pool = SqlitePool::connect_with(SqliteConnectOptions::new().filename(data.join(file))).await.unwrap();
            sqlx::query(forget).execute(&pool).await.unwrap();
            pool.close().await;
        }
    }
    // Start them together with FR, because each waits for the others.
    setup.federation.stop(FR, Duration::from_secs(20)).await;
    for host in [1, 2] {
        setup.federation.spawn(host).unwrap();
    }
    tamper(&mut setup, async |pool| {
        sqlx::query("UPDATE kept SET record = CAST(replace(record, 'desk-1', 'desk-8') AS BLOB)")
            .execute(&pool)
            .await
            .unwrap();
        sqlx::query("INSERT INTO access_leaf SELECT * FROM kept").execute(&pool).await.unwrap();
        sqlx::query("DROP TABLE kept").execute(&pool).await.unwrap();
        let rows = sqlx::query("SELECT salt, record FROM access_leaf ORDER BY n").fetch_all(&pool).await.unwrap();
        sqlx::query("DELETE FROM access_hash").execute(&pool).await.unwrap();
        sqlx::query("DELETE FROM access_checkpoint").execute(&pool).await.unwrap();
        let mut frontier = Frontier::default();
        for row in rows {
            let salt: Vec<u8> = row.get(0);
            let leaf = AccessLeaf { salt: Hex32(salt.try_into().unwrap()), record: row.get(1), annex: Vec::new() };
            let at = Frontier::stored_before(frontier.size());
            let hashes: Vec<u8> = frontier.append(leaf.hash()).iter().flat_map(|hash| hash.0).collect();
            sqlx::query("INSERT INTO access_hash (idx, hashes) VALUES ($1, $2)")
                .bind(at as i64)
                .bind(hashes)
                .execute(&pool)
                .await
                .unwrap();
        }
    })
    .await
    .unwrap();
    setup
        .refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify", "--against", &old], &["REWRITE"])
        .await;
    // The checkpoint that the auditor's own machine has stored reveals it, too.
    setup.refused(Exit::VerificationFailed, "FR", Role::Auditor, &["audit", "verify"], &["REWRITE"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_log_of_large_records_is_read_and_proved() {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let fr = "FR".parse().unwrap();
    let store = comity_tests::stores::open(&setup.federation, fr).await.unwrap();
    // As many and as large as the records of a big exchange. Together they do not fit into one answer.
    let touched = |n: usize| AccessedResource {
        because: vec!["w".repeat(16_000); 10],
        ..AccessedResource::resource(format!("R-{n}"))
    };
    for n in 0..LARGE {
        let now = comity_system::now();
        let record = AccessRecord {
            member: Some(fr),
            touched: vec![touched(n)],
            ..AccessRecord::new(now, "this test", "a large one")
        };
        store.access_log().append(record).await.unwrap();
    }
    store.close().await;
    setup.federation.start(PATIENCE).await.unwrap();
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let command = ["audit", "log", "--action", "a large one", "--limit", "1000"];
    let log = setup.ok("FR", Role::Auditor, &command).await;
    let read: std::collections::BTreeSet<&str> =
        log["records"].as_array().unwrap().iter().map(|r| r["touched"][0]["resource"].as_str().unwrap()).collect();
    assert_eq!(read.len(), LARGE);
    let fewer = setup.ok("FR", Role::Auditor, &["audit", "log", "--action", "a large one", "--limit", "50"]).await;
    assert_eq!(fewer["records"].as_array().map(Vec::len), Some(50));
}
