//! Records of which a restore has lost a later version. The file of erasures or a party's report shows that.
//!
//! INVARIANT: the version from the backup has no share, and gets none until a person has saved the record again.

use std::collections::BTreeSet;

use comity_core::share_terms::{EndedTerms, KnownTerms, ShareTerms};
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::ended_terms;
use super::rows::{self, Doubt};
use super::types::{LostVersion, RecordError, RecordState, StoredRecord, StoredShare};
use crate::columns;
use crate::database::Connection;
use crate::erasures::Erasures;
use crate::error::StoreError;
use crate::outbox::types::HeldRecord;
use crate::outbox::{lost_copies, withheld};
use crate::seal::Sealer;
use crate::sql::select_in;

/// Those of the records that have a [`LostVersion`].
pub(super) async fn among(connection: &mut Connection, records: &[RecordId]) -> Result<Vec<RecordId>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let rows = select_in(connection, "SELECT id FROM record WHERE in_doubt > 0 AND id IN ", None, &keys, "").await?;
    rows.iter().map(|row| columns::parsed(row, "id")).collect()
}

/// Refuses a record whose present version must go nowhere.
pub(super) fn expect_up_to_date(erasures: &Erasures, row: &StoredRecord) -> Result<(), RecordError> {
    match &row.lost_version {
        Some(_) if erasures.has_taken_back(&(row.id, None)) => Err(RecordError::WithdrawnAfterBackup { id: row.id }),
        Some(LostVersion { holders, is_saved_again: false }) => {
            Err(RecordError::VersionLost { id: row.id, holders: holders.clone() })
        }
        Some(_) | None => Ok(()),
    }
}

/// Notes that the present version was replaced or withdrawn after the backup, and ends its shares as that did.
pub(crate) async fn note_replaced(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    // The shares of a damaged record must end, too.
    let kept = keep_terms(connection, sealer, record, at).await;
    sealer.unless_damaged(record, kept)?;
    withheld::take_back(connection, record).await?;
    lost_copies::end_lost_shares(connection, record).await?;
    rows::set_doubt(connection, record, Doubt::Replaced).await
}

async fn keep_terms(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    let Some(row) = rows::load(connection, sealer, record).await? else { return Ok(()) };
    let parties: Vec<MemberId> = row.shares.keys().copied().collect();
    ended_terms::keep_shares(connection, sealer, &[row], &parties, at).await
}

/// Notes those of the reported copies whose records this store has, but not in that version. Returns their records.
/// The terms of the other copies are kept, too, unless the party has them `as_shared`.
pub(crate) async fn note_reported(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    held: &[HeldRecord],
    as_shared: &BTreeSet<RecordId>,
    at: Timestamp,
) -> Result<Vec<RecordId>, StoreError> {
    let keys: Vec<String> = held.iter().map(|held| held.record.to_string()).collect();
    let select = "SELECT record, version FROM record_version WHERE record IN ";
    let mut records = BTreeSet::<RecordId>::new();
    let mut versions = BTreeSet::<(RecordId, VersionId)>::new();
    for row in select_in(connection, select, None, &keys, "").await? {
        let record = columns::parsed(&row, "record")?;
        records.insert(record);
        versions.insert((record, columns::parsed(&row, "version")?));
    }
    let mut lost = Vec::new();
    for copy in held {
        if records.contains(&copy.record) && !versions.contains(&(copy.record, copy.version)) {
            note_record(connection, sealer, party, copy, at).await?;
            if lost_copies::note(connection, party, copy, None).await? {
                // This also pauses a share that people approved before they could be told of the copy.
                withheld::withhold_record(connection, party, copy.record).await?;
            }
            lost.push(copy.record);
        } else if records.contains(&copy.record) && !as_shared.contains(&copy.record) {
            note_terms(connection, sealer, party, copy, at).await?;
        }
    }
    Ok(lost)
}

/// Keeps the terms of a copy, which people may have given it after the backup, and pauses a share that would loosen them.
async fn note_terms(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    copy: &HeldRecord,
    at: Timestamp,
) -> Result<(), StoreError> {
    let terms = terms_of(copy);
    if terms == ShareTerms::default() {
        return Ok(());
    }
    let noted = async {
        let Some(row) = rows::load(connection, sealer, copy.record).await? else { return Ok(()) };
        let in_force = row.shares.get(&party).filter(|share| share.until.is_none_or(|until| until > at));
        let known = KnownTerms { share: in_force.map(StoredShare::terms), kept: None };
        if known.would_loosen(&terms) {
            withheld::withhold_record(connection, party, row.id).await?;
        }
        let kept = |_: &StoredRecord, _, known: KnownTerms| known.kept_at_report(&terms, copy.version, at);
        ended_terms::change(connection, sealer, &[row], &[party], at, kept).await
    };
    sealer.unless_damaged(copy.record, noted.await).map(drop)
}

fn terms_of(copy: &HeldRecord) -> ShareTerms {
    ShareTerms::new(copy.purpose.as_deref(), copy.access.until)
}

/// Notes what a lost version says about its record.
async fn note_record(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    copy: &HeldRecord,
    at: Timestamp,
) -> Result<(), StoreError> {
    let row = rows::load(connection, sealer, copy.record).await;
    let Some(row) = sealer.unless_damaged(copy.record, row)?.flatten() else { return Ok(()) };
    if row.state == RecordState::Withdrawn || row.recalled.is_some() {
        return Ok(());
    }
    // A version that is newer than the copy was saved after the restore.
    if row.written > copy.released_at {
        rows::set_doubt(connection, row.id, Doubt::SavedAgain).await?;
    } else {
        note_replaced(connection, sealer, row.id, at).await?;
    }
    // The marking of the lost version is unknown, so its terms get that of the present one.
    let terms = terms_of(copy);
    let grant = ended_terms::grant_with_purpose(connection, sealer, &row, party, copy.purpose.as_deref()).await;
    let grant = sealer.unless_damaged(copy.record, grant)?.flatten();
    let reported =
        KnownTerms::default().kept_at_report(&terms, row.version, at).map(|kept| EndedTerms { grant, ..kept });
    let kept = ended_terms::change(connection, sealer, &[row], &[party], at, |_, _, _| reported).await;
    sealer.unless_damaged(copy.record, kept).map(drop)
}
