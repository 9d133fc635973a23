//! Reads the log from disk. Up to the last checkpoint it uses the stored hashes and compares them with the signed root. After that it
//! computes the hashes from the leaves.

use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::signatures::merkle::Frontier;

use crate::audit::access_log::proofs::{fetch, frontier_at};
use crate::audit::access_log::types::{AccessLogError, Tampering};
use crate::audit::access_log::{checkpoints, leaves, verify};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;

/// Computes the frontier of the stored log. It reads a few hashes for the part that was signed, and every leaf after it.
///
/// # Errors
/// Leaves, hashes and the latest checkpoint contradict each other.
pub(super) async fn restore(connection: &mut Connection) -> Result<Frontier, AccessLogError> {
    let row = query(
        "SELECT (SELECT COALESCE(MAX(n) + 1, 0) FROM access_leaf) AS size,
                COALESCE((SELECT idx + (length(hashes) + 31) / 32 FROM access_hash ORDER BY idx DESC LIMIT 1), 0) AS hashes",
    )
    .fetch_one(&mut *connection)
    .await?;
    let (size, hashes) = (columns::count(&row, "size")?, columns::count(&row, "hashes")?);
    let latest = checkpoints::latest(connection).await?;
    if let Some(latest) = &latest
        && latest.checkpoint.size > size
    {
        return Err(Tampering::Shorter { size, checkpoint: latest.checkpoint.size }.into());
    }
    if hashes > Frontier::stored_before(size) {
        return Err(Tampering::BeyondLastLeaf.into());
    }
    let signed = match &latest {
        Some(SignedCheckpoint { checkpoint, .. }) => {
            let frontier = frontier_at(connection, checkpoint.size).await?;
            if frontier.root() != checkpoint.root {
                return Err(Tampering::Root { size: checkpoint.size }.into());
            }
            if let Some(last) = checkpoint.size.checked_sub(1) {
                expect_leaf(connection, last).await?;
            }
            frontier
        }
        None => Frontier::default(),
    };
    // INVARIANT: the next checkpoint continues the last one, because the hashes of its new leaves are computed from the leaves
    // themselves.
    verify::extend(connection, signed, size).await
}

/// Checks that the log on disk contains the known log.
pub(super) async fn expect_extends(
    connection: &mut Connection,
    on_disk: &Frontier,
    known: &Frontier,
) -> Result<(), AccessLogError> {
    if on_disk.size() < known.size() {
        return Err(Tampering::Shorter { size: on_disk.size(), checkpoint: known.size() }.into());
    }
    if frontier_at(connection, known.size()).await?.root() != known.root() {
        return Err(Tampering::Head.into());
    }
    Ok(())
}

/// The last signed leaf is the most likely one to be deleted or changed, so it is compared with its hash whenever the log is opened.
async fn expect_leaf(connection: &mut Connection, n: u64) -> Result<(), AccessLogError> {
    let row = query("SELECT salt, record, annex FROM access_leaf WHERE n = $1")
        .bind(columns::sql_int(n))
        .fetch_optional(&mut *connection)
        .await?;
    let row = row.ok_or(Tampering::MissingLeaf { n })?;
    let leaf = leaves::leaf(&row);
    let index = Frontier::stored_before(n);
    match fetch(connection, &[index]).await?.get(&index) {
        None => return Err(Tampering::StoredHash { index }.into()),
        Some(stored) if *stored != leaf.hash() => return Err(Tampering::Leaf { n }.into()),
        Some(_) => {}
    }
    Ok(())
}
