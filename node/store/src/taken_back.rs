//! The own records that this member took back are also noted in a file beside the database. Otherwise a database that is restored from a
//! copy would share them again. Nobody gets or keeps them until somebody decides again.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use crate::columns;
use crate::database::Connection;
use crate::erasures::{Erasures, Lines, ShareChange, TakenBack};
use crate::error::StoreError;
use crate::outbox::{lost_copies, queue};
use crate::records::rows::{self, Doubt};
use crate::records::types::StoredShare;
use crate::records::{ended_terms, lost_version};
use crate::seal::Sealer;
use crate::sql::{Value, insert_rows, query, select_in};

/// The name of the note that says how many bytes of the file the database has taken into account.
const KNOWN: &str = "erasures_known";

/// Notes, within the transaction that takes a record back, that nobody may have this version any more. If the transaction fails, the
/// record is taken back at the next start and waits for a decision. `None` stands for every version.
pub(crate) async fn note(
    connection: &mut Connection,
    erasures: &Erasures,
    record: RecordId,
    version: Option<VersionId>,
) -> Result<(), StoreError> {
    let length = erasures.add_taken_back(record, version).await?;
    set_known(connection, length).await
}

/// Ends the shares and grants of records for one party, and queues their retractions.
pub(crate) async fn end_shares(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &Erasures,
    party: MemberId,
    records: &BTreeSet<RecordId>,
    may_hold_any: bool,
) -> Result<(), StoreError> {
    let length = erasures.add_shares(party, records, ShareChange::Ended).await?;
    set_known(connection, length).await?;
    delete_shares(connection, sealer, party, records, Some(comity_system::now())).await?;
    if may_hold_any {
        let keys = Vec::from_iter(records.iter().map(RecordId::to_string));
        let update = "UPDATE share_taken_back SET blind = 1 WHERE party = $1 AND record IN ";
        select_in(connection, update, Some(party.as_str().into()), &keys, "").await?;
    }
    Ok(())
}

/// Applies the lines about one party to a database that comes from a copy.
///
/// INVARIANT: a share that was ended and renewed since stays only on terms that both it and the renewal have. If the
/// lines are late, the party may have reported the renewed copy, and that stays.
pub(crate) async fn end_shares_again(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    changes: &BTreeMap<RecordId, ShareChange>,
    is_late: bool,
) -> Result<(), StoreError> {
    let mut ended = BTreeSet::new();
    let mut renewed_otherwise = BTreeSet::new();
    for (record, change) in changes {
        let ShareChange::Renewed { grant, until } = change else {
            ended.insert(*record);
            continue;
        };
        let keep = query(
            "UPDATE record_share SET ends_at = CASE WHEN ends_at IS NULL OR ends_at > $4 THEN COALESCE($4, ends_at)
                                                    ELSE ends_at END
             WHERE record = $1 AND party = $2 AND COALESCE(onward, '') = $3",
        );
        let keep = keep.bind(record.to_string()).bind(party.as_str());
        let keep = keep.bind(grant.map(|id| id.to_string()).unwrap_or_default()).bind(until.map(Timestamp::as_micros));
        if keep.execute(&mut *connection).await? == 0 {
            renewed_otherwise.insert(*record);
        }
    }
    if is_late {
        let keys = Vec::from_iter(renewed_otherwise.iter().map(RecordId::to_string));
        // Neither of these cases gives the party anything new.
        for select in [
            "SELECT record FROM lost_copy WHERE party = $1 AND record IN ",
            "SELECT record FROM outbox_withheld WHERE party = $1 AND record IN ",
        ] {
            for row in select_in(connection, select, Some(party.as_str().into()), &keys, "").await? {
                renewed_otherwise.remove(&columns::parsed(&row, "record")?);
            }
        }
    }
    delete_shares(connection, sealer, party, &ended, Some(comity_system::now())).await?;
    delete_shares(connection, sealer, party, &renewed_otherwise, None).await
}

/// [`end_shares`] without the lines in the file. Records that this store does not have are left out.
/// `at` is `None` if people have shared them again since.
async fn delete_shares(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    records: &BTreeSet<RecordId>,
    at: Option<Timestamp>,
) -> Result<(), StoreError> {
    let keys = Vec::from_iter(records.iter().map(RecordId::to_string));
    ended_terms::keep_taken_back(connection, sealer, party, &keys).await?;
    for delete in [
        "DELETE FROM record_share WHERE party = $1 AND record IN ",
        "DELETE FROM outbox_withheld WHERE party = $1 AND record IN ",
    ] {
        select_in(connection, delete, Some(party.as_str().into()), &keys, "").await?;
    }
    let rows = select_in(connection, "SELECT id FROM record WHERE id IN ", None, &keys, "").await?;
    let known: Vec<RecordId> = rows.iter().map(|row| columns::parsed(row, "id")).collect::<Result<_, _>>()?;
    lost_copies::forget(connection, party, &keys).await?;
    let at = at.map_or(0, Timestamp::as_micros);
    let rows = known.iter().map(|record| [Value::from(party.as_str()), record.to_string().into(), at.into()]).collect();
    let insert = "INSERT INTO share_taken_back (party, record, at)";
    insert_rows(connection, insert, " ON CONFLICT (party, record) DO UPDATE SET at = excluded.at", rows).await?;
    let update = "UPDATE share_taken_back SET newest_approval = (SELECT COALESCE(MAX(position), 0) FROM approval)
                  WHERE party = $1 AND record IN ";
    select_in(connection, update, Some(party.as_str().into()), &keys, "").await?;
    queue::enqueue_all(connection, party, known).await
}

/// Notes that records are shared with a party, so that a restore does not take them back from it for an earlier line.
pub(crate) async fn note_shared(
    connection: &mut Connection,
    erasures: &Erasures,
    party: MemberId,
    records: &[RecordId],
    terms: &StoredShare,
) -> Result<(), StoreError> {
    let keys = Vec::from_iter(records.iter().map(RecordId::to_string));
    lost_copies::forget(connection, party, &keys).await?;
    let delete = "DELETE FROM share_taken_back WHERE party = $1 AND record IN ";
    let mut renewed = BTreeSet::new();
    for row in select_in(connection, delete, Some(party.as_str().into()), &keys, " RETURNING record").await? {
        renewed.insert(columns::parsed(&row, "record")?);
    }
    if renewed.is_empty() {
        return Ok(());
    }
    let change = ShareChange::Renewed { grant: terms.onward.as_ref().map(|it| it.grant), until: terms.until };
    let length = erasures.add_shares(party, &renewed, change).await?;
    set_known(connection, length).await
}

/// How many bytes of the file the database has taken into account.
pub(crate) async fn known(connection: &mut Connection) -> Result<u64, StoreError> {
    let row = query("SELECT value FROM store_note WHERE name = $1").bind(KNOWN).fetch_optional(connection).await?;
    let known = row.map(|row| columns::text(&row, "value")).transpose()?;
    Ok(known.and_then(|known| known.parse().ok()).unwrap_or(0))
}

async fn set_known(connection: &mut Connection, length: u64) -> Result<(), StoreError> {
    crate::notes::set(connection, KNOWN, length.to_string()).await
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
                      (SELECT COUNT(*) FROM record_share s WHERE s.record = r.id) AS shares
                  FROM record r WHERE state <> 'withdrawn' AND recalled_at IS NULL AND id IN ";
    let mut count = 0;
    for row in select_in(connection, select, None, &keys, "").await? {
        let record = columns::parsed(&row, "id")?;
        let (current, is_withdrawn) =
            ((record, Some(columns::parsed(&row, "version")?)), since.contains(&(record, None)));
        let written = columns::instant(&row, "written_at")?;
        let is_taken_back = is_withdrawn || since.contains(&current);
        count += usize::from(is_taken_back);
        if is_withdrawn {
            // The record does not count as withdrawn here, but a suspended party must get its retraction.
            let insert = query(
                "INSERT INTO share_taken_back (party, record, at) SELECT DISTINCT party, record, $2 FROM outbox_item
                 WHERE record = $1 ON CONFLICT (party, record) DO UPDATE SET at = excluded.at",
            );
            insert.bind(record.to_string()).bind(comity_system::now().as_micros()).execute(&mut *connection).await?;
        }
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
            rows::set_doubt(connection, record, Doubt::SavedAgain).await?;
        } else {
            lost_version::note_replaced(connection, sealer, record, comity_system::now()).await?;
        }
    }
    set_known(connection, *length).await?;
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
