//! Begins and ends the retentions that a database from a backup does not know of.

use comity_core::{RecordId, Timestamp};

use super::holds::{self, CopyHold};
use super::reasons::ReasonOf;
use super::received;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::restore::known_restrictions;
use crate::restore::restriction_lines::{Restriction, RestrictionLine, unknown_person};

/// It is part of the answer to a recall.
const LOST_REASON: &str = "reason lost in a restore";

/// Carries out the lines about retentions that the database lacks, in their order.
pub(crate) async fn apply(
    connection: &mut Connection,
    sealer: &Sealer,
    lines: &[RestrictionLine],
) -> Result<(), StoreError> {
    let lines: Vec<RestrictionLine> = lines.iter().filter(|line| retained_record(line).is_some()).cloned().collect();
    let lacking = known_restrictions::lacking(connection, &lines).await?;
    for line in &lacking {
        // A line that was found late must not undo what people have decided since the restore.
        let is_later = |other: &RestrictionLine| retained_record(other) == retained_record(line) && other.at > line.at;
        if lines.iter().any(|other| is_later(other) && !lacking.contains(other)) {
            continue;
        }
        match line.restriction {
            Restriction::Retention { record } => begin(connection, sealer, record, line.at).await?,
            Restriction::RetentionEnded { record } => end(connection, sealer, record).await?,
            _ => {}
        }
    }
    known_restrictions::mark(connection, &lacking).await
}

fn retained_record(line: &RestrictionLine) -> Option<RecordId> {
    match line.restriction {
        Restriction::Retention { record } | Restriction::RetentionEnded { record } => Some(record),
        _ => None,
    }
}

/// The store may lack the copy, too. Then the hold waits for its originator to send it again.
async fn begin(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    // A line that was found after the copy was destroyed has nothing left to retain.
    let destroyed = query("SELECT recall FROM recall_received WHERE record = $1 AND answer = 'destroyed' LIMIT 1");
    let is_destroyed = destroyed.bind(record.to_string()).fetch_optional(&mut *connection).await?.is_some();
    if is_destroyed || holds::get(connection, sealer, record).await?.is_some() {
        return Ok(());
    }
    let because = LOST_REASON.to_owned();
    let hold = CopyHold { record, because, author: unknown_person()?, approver: unknown_person()?, at };
    holds::insert(connection, sealer, hold).await
}

/// Also turns the answer `retained` into one that waits to be signed as `destroyed`, as the end of a retention does.
async fn end(connection: &mut Connection, sealer: &Sealer, record: RecordId) -> Result<(), StoreError> {
    received::lift_hold(connection, sealer, record).await?;
    let update = query(
        "UPDATE recall_received SET answer = 'destroyed', reply = $2, delivered_at = NULL
         WHERE record = $1 AND answer = 'retained' RETURNING recall",
    );
    for row in update.bind(record.to_string()).bind(Vec::<u8>::new()).fetch_all(&mut *connection).await? {
        ReasonOf::Reply(columns::parse_column(&row, "recall")?).set(connection, sealer, None).await?;
    }
    Ok(())
}
