//! The roots that this node has signed, in `checkpoints.db`. Only the newest of each origin are kept.
//!
//! INVARIANT: roots are deleted in the transaction that records the size below which nothing is signed any more.

use comity_core::signatures::checkpoint::Checkpoint;
use comity_core::values::canonical::Hex32;
use sqlx::{Connection as _, Row as _, SqliteConnection};

/// How many roots of each origin stay. Other nodes only ask for the position that they have just reached.
pub(super) const KEPT_ROOTS: u32 = 1_024;
/// The file is made smaller if it has more free pages than this. Fewer are soon used again.
const FREE_PAGES_MAX: i64 = 256;

/// Whether a root may be signed.
pub(super) enum SigningPermission {
    New,
    Same,
    /// This root of the same size was signed before.
    Other(Hex32),
    /// It is not known any more what was signed at that size.
    Pruned,
}

/// Records a root, unless there is one of its size. To be called in a transaction.
pub(super) async fn record(db: &mut SqliteConnection, head: &Checkpoint) -> Result<SigningPermission, sqlx::Error> {
    let size = i64::try_from(head.size).unwrap_or(i64::MAX);
    let known = sqlx::query(
        "SELECT (SELECT root FROM signed WHERE origin = $1 AND size = $2), (SELECT below FROM pruned WHERE origin = $1)",
    );
    let known = known.bind(&head.origin).bind(size).fetch_one(&mut *db).await?;
    let (signed, below): (Option<Vec<u8>>, Option<i64>) = (known.try_get(0)?, known.try_get(1)?);
    Ok(match signed {
        _ if below.is_some_and(|below| size < below) => SigningPermission::Pruned,
        Some(signed) if signed == head.root.0 => SigningPermission::Same,
        Some(signed) => SigningPermission::Other(Hex32(signed.try_into().unwrap_or_default())),
        None => {
            let insert = sqlx::query("INSERT INTO signed (origin, size, root) VALUES ($1, $2, $3)");
            insert.bind(&head.origin).bind(size).bind(head.root.0.as_slice()).execute(&mut *db).await?;
            SigningPermission::New
        }
    })
}

/// Deletes all but the newest [`KEPT_ROOTS`] of each origin, and gives the space back.
pub(super) async fn prune(db: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let mut transaction = db.begin().await?;
    let raised = sqlx::query(
        "INSERT INTO pruned (origin, below) SELECT origin, below FROM ( \
             SELECT origin, (SELECT size FROM signed WHERE origin = known.origin ORDER BY size DESC LIMIT 1 OFFSET $1) + 1 AS below \
             FROM (SELECT DISTINCT origin FROM signed) AS known \
         ) WHERE below IS NOT NULL \
         ON CONFLICT (origin) DO UPDATE SET below = max(below, excluded.below)",
    );
    if raised.bind(KEPT_ROOTS).execute(&mut *transaction).await?.rows_affected() > 0 {
        // A file of a released version has millions of rows. Deleting them one by one would copy the file into its write-ahead log.
        for statement in [
            "CREATE TABLE newest AS SELECT signed.origin, size, root FROM signed LEFT JOIN pruned USING (origin) WHERE size >= coalesce(below, 0)",
            "DELETE FROM signed",
            "INSERT INTO signed (origin, size, root) SELECT origin, size, root FROM newest",
            "DROP TABLE newest",
        ] {
            sqlx::query(statement).execute(&mut *transaction).await?;
        }
    }
    transaction.commit().await?;
    let free: i64 = sqlx::query("PRAGMA freelist_count").fetch_one(&mut *db).await?.try_get(0)?;
    if free > FREE_PAGES_MAX {
        sqlx::query("VACUUM").execute(&mut *db).await?;
        sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)").execute(&mut *db).await?;
    }
    Ok(())
}
