//! Turns the copies that a party reports after a restore into events of their shares and records.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::Document;
use comity_core::sharing::share_row::{ProvenCopy, ShareEvent};
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::queue;
use super::types::{HeldDecisions, HeldRecord};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::select_in;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::lost_version;
use crate::records::rows::{self, LostVersionState};
use crate::records::types::RecordState;
use crate::sharing::shares;
use crate::sharing::shares::table::Rows;

/// Notes the copies of the records that this store has, and queues those whose version or share it has lost.
pub(super) async fn note(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    held: &[HeldRecord],
    decisions: &HeldDecisions,
    at: Timestamp,
) -> Result<(), StoreError> {
    let stored = stored_versions(connection, held).await?;
    let mut of_lost_versions = Vec::new();
    let mut of_stored_versions = Vec::new();
    for held in held {
        let Some(versions) = stored.get(&held.record) else { continue };
        let pair = (held.record, party);
        let copy = ProvenCopy {
            version: held.version,
            until: held.access.until,
            purpose: held.purpose.clone(),
            sent_at: held.released_at,
        };
        if versions.contains(&held.version) {
            let is_as_shared = decisions.no_longer_withheld.contains(&held.record);
            let is_ended_by_policy = decisions.ended_by_policy.contains(&held.record);
            of_stored_versions
                .push((pair, ShareEvent::ReportedStoredVersion { copy, at, is_as_shared, is_ended_by_policy }));
        } else {
            let grant = grant_with_purpose(connection, sealer, party, held).await;
            let grant = sealer.unless_damaged(held.record, grant)?.flatten();
            note_lost_version(connection, sealer, held).await?;
            of_lost_versions.push((pair, ShareEvent::ReportedLostVersion { copy, at, grant }));
        }
    }
    shares::apply(connection, sealer, of_lost_versions).await?;
    let lost_shares = shares::apply(connection, sealer, of_stored_versions).await?.queued;
    // An edit must note in the file of erasures that others have had this version.
    let keys: Vec<String> = lost_shares.iter().map(|(record, _)| record.to_string()).collect();
    select_in(connection, "UPDATE record SET state = 'shared' WHERE state = 'draft' AND id IN ", None, &keys, "")
        .await?;
    // Records that point to a paused one may have been released without the link.
    let unpaused: Vec<RecordId> = decisions.no_longer_withheld.iter().copied().collect();
    queue::enqueue_pointing_to(connection, party, &unpaused).await
}

/// The versions of each of the reported records that this store has and has not erased.
async fn stored_versions(
    connection: &mut Connection,
    held: &[HeldRecord],
) -> Result<BTreeMap<RecordId, BTreeSet<VersionId>>, StoreError> {
    let keys: Vec<String> = held.iter().map(|held| held.record.to_string()).collect();
    let select = "SELECT record, version FROM record_version WHERE record IN ";
    let mut versions = BTreeMap::<RecordId, BTreeSet<VersionId>>::new();
    for row in select_in(connection, select, None, &keys, "").await? {
        versions
            .entry(columns::parse_column(&row, "record")?)
            .or_default()
            .insert(columns::parse_column(&row, "version")?);
    }
    Ok(versions)
}

/// Notes what a lost version says about its record.
async fn note_lost_version(connection: &mut Connection, sealer: &Sealer, copy: &HeldRecord) -> Result<(), StoreError> {
    let row = rows::load(connection, sealer, copy.record).await;
    let Some(row) = sealer.unless_damaged(copy.record, row)?.flatten() else { return Ok(()) };
    if row.state == RecordState::Withdrawn || row.recalled.is_some() {
        return Ok(());
    }
    // A version that is newer than the copy was saved after the restore.
    if row.written > copy.released_at {
        rows::set_lost_version_state(connection, row.id, LostVersionState::SavedAgain).await
    } else {
        lost_version::note_replaced(connection, sealer, row.id).await
    }
}

/// The party's last grant of a record, if that has the purpose which the party has reported for its copy. The text of
/// that purpose can then still be shown when the copy is gone.
async fn grant_with_purpose(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    copy: &HeldRecord,
) -> Result<Option<RecordId>, StoreError> {
    let Some(purpose) = &copy.purpose else { return Ok(None) };
    let pair = (copy.record, party);
    let Some(grant) = Rows::read(connection, sealer, [pair]).await?.get(pair).last_grant() else { return Ok(None) };
    let stored = rows::load(connection, sealer, grant).await?.map(|stored| stored.document);
    let is_same = matches!(stored, Some(Document::Grant(stored)) if stored.purpose == *purpose);
    Ok(is_same.then_some(grant))
}
