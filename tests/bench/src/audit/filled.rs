//! Makes a long log quickly: writes leaves and hashes with SQL, in the same form as the node would, without waiting for the disk each time.

use std::path::Path;

use comity_core::audit::access::AccessLeaf;
use comity_core::signatures::merkle::Frontier;
use comity_core::values::canonical::Hex32;
use comity_tests::Problem;
use ed25519_dalek::SigningKey;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteSynchronous};
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, SqliteConnection};

use super::sample::record;

/// Leaves in one statement.
const STEP: u64 = 500;
/// Leaves in one transaction.
const COMMIT: u64 = 100_000;

/// Fills an empty log, and signs it.
pub(super) async fn fill(store: &Path, leaves: u64) -> Result<(), Problem> {
    let options = SqliteConnectOptions::new()
        .filename(store)
        .journal_mode(SqliteJournalMode::Wal)
        .synchronous(SqliteSynchronous::Off)
        .foreign_keys(false)
        .pragma("cache_size", "-262144")
        .statement_cache_capacity(16)
        .disable_statement_logging();
    let mut connection = options.connect().await?;
    let mut frontier = Frontier::default();
    while frontier.size() < leaves {
        sqlx::query("BEGIN").execute(&mut connection).await?;
        let end = leaves.min(frontier.size() + COMMIT);
        while frontier.size() < end {
            let next = end.min(frontier.size() + STEP);
            step(&mut connection, &mut frontier, next).await?;
        }
        sqlx::query("COMMIT").execute(&mut connection).await?;
    }
    let checkpoint = comity_core::signatures::checkpoint::Checkpoint {
        origin: "fr.comity.example/access-log/1".to_owned(),
        size: frontier.size(),
        root: frontier.root(),
    };
    let mut signed = comity_core::signatures::checkpoint::SignedCheckpoint::unsigned(checkpoint);
    signed.sign(&SigningKey::from_bytes(&[3; 32]));
    sqlx::query("INSERT INTO access_checkpoint (size, note, cosigners) VALUES (?, ?, 0)")
        .bind(i64::try_from(leaves)?)
        .bind(signed.to_bytes())
        .execute(&mut connection)
        .await?;
    connection.close().await?;
    // Otherwise the first append would wait for the disk to write everything.
    std::fs::File::open(store)?.sync_all()?;
    Ok(())
}

async fn step(connection: &mut SqliteConnection, frontier: &mut Frontier, end: u64) -> Result<(), Problem> {
    let first = frontier.size();
    let mut hashes = Vec::new();
    let rows: Vec<&str> = (first..end).map(|_| "(?, ?, ?, x'')").collect();
    let sql = format!("INSERT INTO access_leaf (n, salt, record, annex) VALUES {}", rows.join(", "));
    let mut leaves = sqlx::query(AssertSqlSafe(sql));
    for n in first..end {
        let mut salt = [0; 32];
        getrandom::fill(&mut salt)?;
        let leaf = AccessLeaf::new(&record(n)?, [Hex32(salt), Hex32([0; 32])]);
        hashes.extend(frontier.append(leaf.hash()).iter().flat_map(|hash| hash.0));
        leaves = leaves.bind(i64::try_from(n)?).bind(salt.to_vec()).bind(leaf.record);
    }
    leaves.execute(&mut *connection).await?;
    sqlx::query("INSERT INTO access_hash (idx, hashes) VALUES (?, ?)")
        .bind(i64::try_from(Frontier::stored_before(first))?)
        .bind(hashes)
        .execute(&mut *connection)
        .await?;
    Ok(())
}
