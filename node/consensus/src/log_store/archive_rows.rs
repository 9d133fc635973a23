//! The table of the segments that are archived or missing, and what archiving changes in the table of commands.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;

use comity_core::list::{Command, SEGMENT_COMMANDS};
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::SqliteConnection;

use super::rows::{broken, column, digest_of, from_sql, io_error, to_sql};
use crate::archive::segment::Segment;

pub(super) const SCHEMA: &str = "
-- Segments whose commands are not all in `command`. With a root, the file has all of them, and `command` those that are not attestations.
-- Without one, this node began after the segment and has not fetched it yet.
CREATE TABLE archive (segment INTEGER PRIMARY KEY, root BLOB, bytes INTEGER);
";

/// What is known about an archive without reading it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ArchiveRow {
    /// The root of its segment.
    pub(super) root: Hex32,
    /// The size of the file.
    pub(super) bytes: u64,
}

/// A segment whose archive is on the disk.
pub(super) struct SegmentOnDisk {
    pub(super) number: u64,
    pub(super) row: ArchiveRow,
    pub(super) kept: Vec<KeptCommand>,
    /// Whether the segment was read from the table of commands. If not, `kept` is written there.
    pub(super) is_from_rows: bool,
}

/// A command that stays in the table of commands.
pub(super) struct KeptCommand {
    leaf: u64,
    pub(super) envelope: Vec<u8>,
    text_digest: Option<Hex32>,
}

/// INVARIANT: only attestations leave `consensus.db`, so that proofs of publications and texts never depend on an archive.
pub(super) fn kept_of(number: u64, segment: &Segment) -> Vec<KeptCommand> {
    let kept = |(leaf, bytes): (u64, &Vec<u8>)| {
        let envelope = Envelope::from_bytes(bytes).ok();
        let command =
            envelope.and_then(|envelope| Command::from_payload(&envelope.payload_type, &envelope.payload)?.ok());
        if matches!(command, Some(Command::AttestTime(_))) {
            return None;
        }
        Some(KeptCommand {
            leaf,
            envelope: bytes.clone(),
            text_digest: command.and_then(|command| command.public_part()),
        })
    };
    (number * SEGMENT_COMMANDS..).zip(segment.envelopes()).filter_map(kept).collect()
}

/// Records an archive, and leaves only the kept commands of its segment in the table.
pub(super) async fn save(db: &mut SqliteConnection, archived: &SegmentOnDisk) -> io::Result<()> {
    let SegmentOnDisk { number, row, kept, is_from_rows } = archived;
    let leaves: Vec<String> = kept.iter().map(|command| command.leaf.to_string()).collect();
    sqlx::query("DELETE FROM command WHERE leaf >= $1 AND leaf < $2 AND leaf NOT IN (SELECT value FROM json_each($3))")
        .bind(to_sql(number * SEGMENT_COMMANDS))
        .bind(to_sql((number + 1) * SEGMENT_COMMANDS))
        .bind(format!("[{}]", leaves.join(",")))
        .execute(&mut *db)
        .await
        .map_err(io_error)?;
    if !is_from_rows {
        for command in kept {
            sqlx::query("INSERT OR REPLACE INTO command (leaf, envelope, text_digest) VALUES ($1, $2, $3)")
                .bind(to_sql(command.leaf))
                .bind(command.envelope.as_slice())
                .bind(command.text_digest.map(|digest| digest.0.to_vec()))
                .execute(&mut *db)
                .await
                .map_err(io_error)?;
        }
    }
    sqlx::query("INSERT OR REPLACE INTO archive (segment, root, bytes) VALUES ($1, $2, $3)")
        .bind(to_sql(*number))
        .bind(row.root.0.as_slice())
        .bind(to_sql(row.bytes))
        .execute(db)
        .await
        .map_err(io_error)?;
    Ok(())
}

/// The segments that a node lacks if it has `own` commands and continues at leaf `from`.
pub(super) fn gap(own: u64, from: u64) -> Range<u64> {
    own / SEGMENT_COMMANDS..from / SEGMENT_COMMANDS
}

/// Records the segments of a [`gap`] as missing.
pub(super) async fn save_gap(db: &mut SqliteConnection, own: u64, from: u64) -> io::Result<()> {
    if from <= own {
        return Ok(());
    }
    if !from.is_multiple_of(SEGMENT_COMMANDS) {
        return Err(broken("commands are missing"));
    }
    for number in gap(own, from) {
        let insert = sqlx::query("INSERT OR IGNORE INTO archive (segment) VALUES ($1)");
        insert.bind(to_sql(number)).execute(&mut *db).await.map_err(io_error)?;
    }
    Ok(())
}

/// The segments that are archived or missing.
pub(super) async fn all(db: &mut SqliteConnection) -> io::Result<BTreeMap<u64, Option<ArchiveRow>>> {
    let rows = sqlx::query("SELECT root, bytes, segment FROM archive").fetch_all(db).await.map_err(io_error)?;
    let mut all = BTreeMap::new();
    for row in &rows {
        let archive = match column::<Option<i64>>(row, 1)? {
            Some(bytes) => Some(ArchiveRow { root: digest_of(row)?, bytes: from_sql(bytes)? }),
            None => None,
        };
        all.insert(from_sql(column(row, 2)?)?, archive);
    }
    Ok(all)
}

/// The leaf after the last segment that is archived or missing.
pub(super) async fn end(db: &mut SqliteConnection) -> io::Result<u64> {
    let row = sqlx::query("SELECT coalesce(max(segment) + 1, 0) FROM archive").fetch_one(db).await.map_err(io_error)?;
    Ok(from_sql(column(&row, 0)?)?.saturating_mul(SEGMENT_COMMANDS))
}
