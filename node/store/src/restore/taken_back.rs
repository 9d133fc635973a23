//! The own records that this member took back are also noted in a file beside the database. Otherwise a database that is restored from a
//! copy would share them again. Nobody gets or keeps them until somebody decides again.

use std::collections::BTreeSet;

use comity_core::sharing::share_row::{ShareEvent, ShareLine};
use comity_core::{RecordId, Timestamp, VersionId};

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::lost_version;
use crate::records::rows::{self, LostVersionState};
use crate::restore::erasure_journal::{ErasureJournal, Lines, TakenBack};
use crate::sharing::outbox::queue;
use crate::sharing::shares::{self, Pair};

/// The name of the note that says how many bytes of the file the database has taken into account.
const KNOWN: &str = "erasures_known";

/// Notes, within the transaction that takes a record back, that nobody may have this version any more. If the transaction fails, the
/// record is taken back at the next start and waits for a decision. `None` stands for every version.
pub(crate) async fn note(
    connection: &mut Connection,
    erasures: &ErasureJournal,
    record: RecordId,
    version: Option<VersionId>,
) -> Result<(), StoreError> {
    let length = erasures.add_taken_back(record, version).await?;
    set_applied_bytes(connection, length).await
}

/// Appends the lines that changes of shares call for. This is the last step of their transaction.
pub(crate) async fn note_shares(
    connection: &mut Connection,
    erasures: &ErasureJournal,
    lines: &[(Pair, ShareLine)],
) -> Result<(), StoreError> {
    if lines.is_empty() {
        return Ok(());
    }
    let length = erasures.add_shares(lines).await?;
    set_applied_bytes(connection, length).await
}

/// How many bytes of the file the database has taken into account.
pub(crate) async fn applied_bytes(connection: &mut Connection) -> Result<u64, StoreError> {
    let row = query("SELECT value FROM store_note WHERE name = $1").bind(KNOWN).fetch_optional(connection).await?;
    let known = row.map(|row| columns::text(&row, "value")).transpose()?;
    Ok(known.and_then(|known| known.parse().ok()).unwrap_or(0))
}

async fn set_applied_bytes(connection: &mut Connection, length: u64) -> Result<(), StoreError> {
    crate::database::metadata::set(connection, KNOWN, length.to_string()).await
}

/// Takes back the records that the database does not know to be taken back, because it comes from a copy. Returns how many.
/// `restored` is the time of the restore, if people have worked since.
pub(crate) async fn take_back_again(
    connection: &mut Connection,
    sealer: &Sealer,
    lines: &Lines,
    restored: Option<Timestamp>,
) -> Result<usize, StoreError> {
    let Lines { taken_back: since, ever_taken_back: all, length, .. } = lines;
    // A version before 0.5.0 may have restored the store, and only deleted the shares.
    let is_migrated = query("DELETE FROM store_note WHERE name = 'doubts_to_find'").execute(connection).await? > 0;
    let all = if is_migrated { all } else { since };
    let mut keys: Vec<String> = all.iter().map(|(record, _)| record.to_string()).collect();
    keys.dedup();
    let select = "SELECT id, version, state, written_at,
                      (SELECT COUNT(*) FROM share s WHERE s.record = r.id AND s.decision = 'shared') AS shares
                  FROM record r WHERE state <> 'withdrawn' AND recalled_at IS NULL AND id IN ";
    let mut count = 0;
    for row in select_in(connection, select, None, &keys, "").await? {
        let record = columns::parse_column(&row, "id")?;
        let (current, is_withdrawn) =
            ((record, Some(columns::parse_column(&row, "version")?)), since.contains(&(record, None)));
        let written = columns::instant(&row, "written_at")?;
        let is_taken_back = is_withdrawn || since.contains(&current);
        count += usize::from(is_taken_back);
        if is_withdrawn && columns::text(&row, "state")? == "draft" {
            let withdraw = query("UPDATE record SET state = 'withdrawn' WHERE id = $1");
            withdraw.bind(record.to_string()).execute(connection).await?;
        }
        let lines = if columns::count(&row, "shares")? == 0 { all } else { since };
        let is_replaced = is_taken_back || lines.contains(&current);
        if !is_replaced && !has_later_version(connection, lines, record).await? {
            continue;
        }
        // A version that was saved after the restore is later than every lost one.
        if !is_replaced && restored.is_some_and(|restored| written > restored) {
            rows::set_lost_version_state(connection, record, LostVersionState::SavedAgain).await?;
        } else {
            lost_version::note_replaced(connection, sealer, record).await?;
        }
        if is_withdrawn {
            let event = ShareEvent::WithdrawnAfterBackup { at: comity_system::now() };
            let receivers = queue::ever_received(connection, record).await?;
            let events = receivers.into_iter().map(|party| ((record, party), event.clone())).collect();
            shares::apply(connection, sealer, events).await?;
        }
    }
    set_applied_bytes(connection, *length).await?;
    Ok(count)
}

/// Whether these lines name a version of the record that the database does not have.
async fn has_later_version(
    connection: &mut Connection,
    lines: &BTreeSet<TakenBack>,
    record: RecordId,
) -> Result<bool, StoreError> {
    for (named, version) in lines.range((record, None)..) {
        let (true, Some(version)) = (*named == record, version) else { break };
        let select = query("SELECT ordinal FROM record_version WHERE record = $1 AND version = $2");
        if select.bind(record.to_string()).bind(version.to_string()).fetch_optional(connection).await?.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}
