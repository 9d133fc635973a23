//! Two values that are stored in `consensus.db` because that file is never restored from a copy.
//!
//! The first is how far this node has offered its access log. The other members remember it too, so they can detect a
//! restored file. The second is the last head that this node cosigned of each other member's log. If that were lost
//! with a restored store, this node could cosign another history.

use std::io;

use comity_core::{MemberId, Timestamp};
use sqlx::sqlite::{SqliteConnection, SqliteRow};

use super::rows::{column, from_sql, io_error, to_sql};

/// The size of the access log that was offered to other members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct AccessLogMark {
    /// The incarnation of the log. 0 in a file from before this was stored.
    pub incarnation: u64,
    /// The number of leaves.
    pub size: u64,
}

/// The last head of a member's access log that this node cosigned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WitnessedHead {
    /// The member whose log it is.
    pub member: MemberId,
    /// The head, a C2SP signed note as the log signed it.
    pub note: Vec<u8>,
    /// When it was cosigned.
    pub at: Timestamp,
}

pub(super) const WITNESSED: &str = "
-- The last head of each member's access log that this node cosigned.
CREATE TABLE witnessed_head (member TEXT PRIMARY KEY, note BLOB NOT NULL, at INTEGER NOT NULL);
";

pub(super) const SCHEMA: &str = "
-- How far the access log had been offered to other members: a file that knows less than they do was put back.
CREATE TABLE access_log_mark (
    id INTEGER PRIMARY KEY CHECK (id = 1), incarnation INTEGER NOT NULL, size INTEGER NOT NULL
);
INSERT INTO access_log_mark (id, incarnation, size) SELECT 1, 0, 0 WHERE EXISTS (SELECT 1 FROM raft_vote);
";

pub(super) async fn read(db: &mut SqliteConnection) -> io::Result<Option<AccessLogMark>> {
    let row =
        sqlx::query("SELECT incarnation, size FROM access_log_mark").fetch_optional(db).await.map_err(io_error)?;
    let read = |row| Ok(AccessLogMark { incarnation: from_sql(column(&row, 0)?)?, size: from_sql(column(&row, 1)?)? });
    row.map(read).transpose()
}

/// The stored value never decreases, because an access log that was restored from a copy has fewer leaves than were offered.
pub(super) async fn save(db: &mut SqliteConnection, mark: &AccessLogMark) -> io::Result<()> {
    sqlx::query(
        "INSERT INTO access_log_mark (id, incarnation, size) VALUES (1, $1, $2) \
         ON CONFLICT (id) DO UPDATE SET incarnation = excluded.incarnation, size = excluded.size \
         WHERE (excluded.incarnation, excluded.size) > (incarnation, size)",
    )
    .bind(to_sql(mark.incarnation))
    .bind(to_sql(mark.size))
    .execute(db)
    .await
    .map_err(io_error)?;
    Ok(())
}

pub(super) async fn read_witnessed_heads(db: &mut SqliteConnection) -> io::Result<Vec<WitnessedHead>> {
    let rows = sqlx::query("SELECT member, note, at FROM witnessed_head").fetch_all(db).await.map_err(io_error)?;
    let invalid = |problem: &str| io::Error::new(io::ErrorKind::InvalidData, format!("witnessed_head: {problem}"));
    let read = |row: &SqliteRow| {
        let member = column::<String>(row, 0)?.parse().map_err(|_| invalid("member: expected a code"))?;
        let at = Timestamp::from_micros(column(row, 2)?).ok_or_else(|| invalid("at: out of range"))?;
        Ok(WitnessedHead { member, note: column(row, 1)?, at })
    };
    rows.iter().map(read).collect()
}

pub(super) async fn save_witnessed(db: &mut SqliteConnection, head: &WitnessedHead) -> io::Result<()> {
    sqlx::query(
        "INSERT INTO witnessed_head (member, note, at) VALUES ($1, $2, $3) \
         ON CONFLICT (member) DO UPDATE SET note = excluded.note, at = excluded.at",
    )
    .bind(head.member.as_str())
    .bind(&head.note)
    .bind(head.at.as_micros())
    .execute(db)
    .await
    .map_err(io_error)?;
    Ok(())
}
