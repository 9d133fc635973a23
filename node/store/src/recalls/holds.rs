//! The decisions that a copy may not be destroyed, and the copies that are kept for them.

use std::collections::BTreeMap;

use comity_core::{RecordId, SpiffeId, Timestamp};

use super::reasons::{self, ReasonOf};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings::{self, MarkedVersion};

/// The reason why a copy may not be destroyed when it is recalled, and the two people who decided so.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopyHold {
    pub record: RecordId,
    /// It becomes part of the answer to a recall.
    pub because: String,
    pub author: SpiffeId,
    pub approver: SpiffeId,
    pub at: Timestamp,
}

/// What this node keeps of a record because it may not be destroyed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RetainedCopy {
    pub record: RecordId,
    /// When that was decided.
    pub since: Timestamp,
    /// The copy that people can open, unless its originator has taken it back.
    pub open: Option<MarkedVersion>,
    /// Those that nobody can open, the oldest first.
    pub closed: Vec<MarkedVersion>,
}

pub(super) async fn get(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<Option<CopyHold>, StoreError> {
    let select = query(
        "SELECT h.record, h.author, h.approver, h.at, s.id, s.seal_key, s.reason
         FROM copy_hold h LEFT JOIN recall_reason s ON s.id = 'hold/' || h.record WHERE h.record = $1",
    );
    let Some(row) = select.bind(record.to_string()).fetch_optional(connection).await? else { return Ok(None) };
    // The copy is retained even if the reason is damaged.
    let because = reasons::open(&row, sealer)?.unwrap_or_else(|| b"(the reason is damaged)".to_vec());
    Ok(Some(CopyHold {
        record,
        because: String::from_utf8_lossy(&because).into_owned(),
        author: columns::parse_column(&row, "author")?,
        approver: columns::parse_column(&row, "approver")?,
        at: columns::instant(&row, "at")?,
    }))
}

/// It replaces an earlier one.
pub(super) async fn insert(connection: &mut Connection, sealer: &Sealer, new: CopyHold) -> Result<(), StoreError> {
    query(
        "INSERT INTO copy_hold (record, because, author, approver, at) VALUES ($1, '', $2, $3, $4)
         ON CONFLICT (record) DO UPDATE SET author = excluded.author, approver = excluded.approver, at = excluded.at",
    )
    .bind(new.record.to_string())
    .bind(new.author.to_string())
    .bind(new.approver.to_string())
    .bind(new.at.as_micros())
    .execute(&mut *connection)
    .await?;
    ReasonOf::Hold(new.record).set(connection, sealer, Some(new.because.as_bytes())).await
}

pub(super) async fn has_copy(connection: &mut Connection, record: RecordId) -> Result<bool, StoreError> {
    let copy = query("SELECT record FROM copy WHERE record = $1").bind(record.to_string());
    Ok(copy.fetch_optional(connection).await?.is_some())
}

/// Deletes the decision and the replaced copies. Returns whether the last copy is closed, and so must be destroyed, too.
pub(super) async fn lift(connection: &mut Connection, sealer: &Sealer, record: RecordId) -> Result<bool, StoreError> {
    for delete in ["DELETE FROM copy_hold WHERE record = $1", "DELETE FROM copy_retained WHERE record = $1"] {
        query(delete).bind(record.to_string()).execute(&mut *connection).await?;
    }
    ReasonOf::Hold(record).set(connection, sealer, None).await?;
    connection.note_erasure();
    let closed = query("SELECT record FROM copy WHERE record = $1 AND retained = 1").bind(record.to_string());
    Ok(closed.fetch_optional(connection).await?.is_some())
}

/// In the order of their ids.
pub(super) async fn retained_copies(connection: &mut Connection) -> Result<Vec<RetainedCopy>, StoreError> {
    let mut found = BTreeMap::new();
    for row in query("SELECT record, at FROM copy_hold").fetch_all(&mut *connection).await? {
        let record: RecordId = columns::parse_column(&row, "record")?;
        let since = columns::instant(&row, "at")?;
        found.insert(record, RetainedCopy { record, since, open: None, closed: Vec::new() });
    }
    let versions = query(
        "SELECT k.record, k.version, k.arrived_at AS since, m.text, CAST(1 AS BIGINT) AS closed
         FROM copy_retained k JOIN marking m ON m.id = k.marking
         UNION ALL
         SELECT c.record, c.version, COALESCE(c.arrived_at, p.received_at), m.text, c.retained
         FROM copy_hold h JOIN copy c ON c.record = h.record JOIN marking m ON m.id = c.marking
         JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
         ORDER BY since",
    );
    for row in versions.fetch_all(connection).await? {
        let Some(retained) = found.get_mut(&columns::parse_column(&row, "record")?) else { continue };
        let version = markings::marked_version(&row)?;
        if columns::count(&row, "closed")? == 0 {
            retained.open = Some(version);
        } else if retained.closed.iter().all(|known| known.version != version.version) {
            retained.closed.push(version);
        }
    }
    Ok(found.into_values().collect())
}
