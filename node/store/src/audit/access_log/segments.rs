//! Archived segments: leaves that were moved to files. Their hashes and checkpoints stay here, and for each file a leaf that names it and
//! its digest.

use std::ops::Range;

use comity_core::audit::access::{AccessRecord, ArchivedSegment};
use comity_core::signatures::merkle::Frontier;
use comity_core::values::canonical::Hex32;

use crate::audit::access_log::append::DeclaredChange;
use crate::audit::access_log::filter::{AccessFilter, Order};
use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::types::{AccessLogError, StoredLeaf, Tampering};
use crate::audit::access_log::{index, proofs};
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql;
use crate::error::StoreError;

impl AccessLog {
    /// The first leaf that is not in an archive.
    pub fn archived(&self) -> u64 {
        *self.inner.archived.borrow()
    }

    /// The same, read from the database: leaves up to this one were still here when they were read before.
    #[boxed]
    pub async fn archived_now(&self) -> Result<u64, AccessLogError> {
        restore(&mut self.inner.database.read().await?).await
    }

    /// The archived segments in order, beginning with the one at `from` or after it.
    #[boxed]
    pub async fn segments(&self, from: u64, limit: usize) -> Result<Vec<ArchivedSegment>, AccessLogError> {
        let rows = sql::query("SELECT * FROM access_segment WHERE first >= $1 ORDER BY first LIMIT $2")
            .bind(sql_int(from))
            .bind(columns::sql_limit(limit))
            .fetch_all(&mut self.inner.database.read().await?)
            .await?;
        Ok(rows.iter().map(read).collect::<Result<_, StoreError>>()?)
    }

    /// The archived segment that has this leaf.
    #[boxed]
    pub async fn segment_with(&self, leaf: u64) -> Result<Option<ArchivedSegment>, AccessLogError> {
        let select = sql::query("SELECT * FROM access_segment WHERE first <= $1 AND stop > $1").bind(sql_int(leaf));
        let row = select.fetch_optional(&mut self.inner.database.read().await?).await?;
        Ok(row.as_ref().map(read).transpose()?)
    }

    /// Appends a record that names a file, and deletes the leaves that are in the file. Both happen in one transaction. Leaves that began
    /// an incarnation or name a file are not deleted. Call this once at a time. Returns the number of the record's leaf.
    ///
    /// # Errors
    /// The record names no file, its leaves do not follow the last segment, no checkpoint covers them, their search index was changed, or
    /// the database failed. Then nothing is deleted.
    #[boxed]
    pub async fn archive(&self, record: AccessRecord) -> Result<u64, AccessLogError> {
        let segment = record.archived.clone().ok_or(AccessLogError::NothingArchived)?;
        let size = self.head().size;
        // INVARIANT: only leaves that the last checkpoint covers are deleted. When the log is opened, its last leaf and all later ones
        // are computed again.
        let signed = self.latest_checkpoint().await?.map_or(0, |note| note.checkpoint.size);
        if segment.first != self.archived() || segment.end <= segment.first || segment.end >= signed || signed > size {
            return Err(AccessLogError::BeyondEnd { asked: segment.end, size: signed });
        }
        // The index is built again below. Without this check, nobody would find out that it was changed.
        index::expect_sound(&mut self.inner.database.read().await?, segment.first..segment.end).await?;
        self.append_with(&record, Some(DeclaredChange::Archive(segment))).await
    }

    /// Where a segment that begins with a range must end to have at most `max_bytes`. It has at least one leaf.
    #[boxed]
    pub async fn segment_end(&self, stretch: Range<u64>, max_bytes: u64) -> Result<u64, AccessLogError> {
        let rows = sql::query(
            "SELECT n, CAST(length(record) + length(annex) AS BIGINT) AS bytes FROM access_leaf WHERE n >= $1 AND n < $2 ORDER BY n",
        )
        .bind(sql_int(stretch.start))
        .bind(sql_int(stretch.end))
        .fetch_all(&mut self.inner.database.read().await?)
        .await?;
        let mut bytes = 0;
        for row in &rows {
            bytes += columns::count(row, "bytes")?;
            if bytes > max_bytes {
                return Ok(columns::count(row, "n")?.max(stretch.start + 1));
            }
        }
        Ok(stretch.end)
    }

    /// The leaves in a range that were not deleted when the others were archived.
    #[boxed]
    pub async fn kept_leaves(&self, stretch: Range<u64>) -> Result<Vec<StoredLeaf>, AccessLogError> {
        let end = self.archived().min(stretch.end);
        self.query(&AccessFilter::default(), Order::OldestFirst, stretch.start..end, usize::MAX).await
    }

    /// The hashes of leaves. They are all that is left of archived leaves.
    ///
    /// # Errors
    /// A hash is missing.
    #[boxed]
    pub async fn leaf_hashes(&self, from: u64, end: u64) -> Result<Vec<(u64, Hex32)>, AccessLogError> {
        let (first, last) = (Frontier::stored_before(from), Frontier::stored_before(end));
        let stored = proofs::fetch_all(&mut self.inner.database.read().await?, first..last).await?;
        let hash = |n: u64| {
            let index = Frontier::stored_before(n);
            stored.get(&index).map(|hash| (n, *hash)).ok_or(Tampering::StoredHash { index }.into())
        };
        (from..end).map(hash).collect()
    }
}

/// INVARIANT: leaves that declare a loss or an archive are not deleted. Without them, the rest could not be proved without the files.
pub(super) async fn prune(
    connection: &mut Connection,
    segment: ArchivedSegment,
    named_by: u64,
) -> Result<(), StoreError> {
    let (first, end) = (sql_int(segment.first), sql_int(segment.end));
    sql::query(
        "DELETE FROM access_leaf WHERE n >= $1 AND n < $2
         AND n NOT IN (SELECT opened_by FROM access_incarnation) AND n NOT IN (SELECT named_by FROM access_segment)",
    )
    .bind(first)
    .bind(end)
    .execute(&mut *connection)
    .await?;
    index::renew(connection, segment.first..segment.end).await?;
    sql::query("INSERT INTO access_segment (first, stop, file, digest, named_by) VALUES ($1, $2, $3, $4, $5)")
        .bind(first)
        .bind(end)
        .bind(segment.file)
        .bind(segment.digest.0.to_vec())
        .bind(sql_int(named_by))
        .execute(connection)
        .await?;
    Ok(())
}

/// Where the archived segments end. There are no gaps between them.
pub(super) async fn restore(connection: &mut Connection) -> Result<u64, AccessLogError> {
    let row = sql::query("SELECT COALESCE(MAX(stop), 0) AS stop FROM access_segment").fetch_one(connection).await?;
    Ok(columns::count(&row, "stop")?)
}

/// All segments in order, each with the leaf that names it.
pub(super) async fn all(connection: &mut Connection) -> Result<Vec<(ArchivedSegment, u64)>, AccessLogError> {
    let rows = sql::query("SELECT * FROM access_segment ORDER BY first").fetch_all(connection).await?;
    let read = |row| Ok((read(row)?, columns::count(row, "named_by")?));
    Ok(rows.iter().map(read).collect::<Result<_, StoreError>>()?)
}

fn read(row: &sql::Row) -> Result<ArchivedSegment, StoreError> {
    Ok(ArchivedSegment {
        first: columns::count(row, "first")?,
        end: columns::count(row, "stop")?,
        file: columns::text(row, "file")?,
        digest: columns::digest(row, "digest")?,
    })
}
