//! The covering notes that end with another record.
//!
//! A note is stored once for each of its proposals, as an opinion that is about that proposal and links to it.
//!
//! INVARIANT: whoever takes back a proposal or one copy of a note also takes back the notes that they see as a part of
//! it. A suspended party is told only of what is taken back, so it would keep them otherwise.

use std::collections::BTreeSet;

use comity_core::{MemberId, RecordId, RecordKind};

use crate::database::sql::select_in;
use crate::database::{Connection, columns};
use crate::error::StoreError;
use crate::records::types::NewShare;
use crate::sharing::shares::Pair;

const OF_PROPOSALS: &str = "SELECT r.id FROM record_link l JOIN record r ON r.id = l.record AND r.about = l.target
    WHERE r.state <> 'withdrawn' AND r.recalled_at IS NULL AND l.target IN ";

/// The copies of one note are written at the same instant.
const OF_SAME_NOTES: &str = "SELECT r.id FROM record n JOIN record_link k ON k.record = n.id AND k.target = n.about
    JOIN record r ON r.written_at = n.written_at AND r.id <> n.id
    JOIN record_link l ON l.record = r.id AND l.target = r.about
    WHERE r.state <> 'withdrawn' AND r.recalled_at IS NULL AND n.id IN ";

/// The notes of those records that are proposals, and the other copies of those that are notes.
pub(crate) async fn ending_with(
    connection: &mut Connection,
    records: &BTreeSet<RecordId>,
) -> Result<BTreeSet<RecordId>, StoreError> {
    let mut notes = BTreeSet::new();
    for (kind, select) in [(RecordKind::Proposal, OF_PROPOSALS), (RecordKind::Opinion, OF_SAME_NOTES)] {
        let keys: Vec<String> = records.iter().filter(|id| id.kind() == kind).map(ToString::to_string).collect();
        for row in select_in(connection, select, None, &keys, "").await? {
            notes.insert(columns::parse_column(&row, "id")?);
        }
    }
    Ok(notes)
}

/// Those of [`ending_with`] that are shared with a party. A retraction of any other would tell it that the note exists.
pub(super) async fn ending_for_party(
    connection: &mut Connection,
    records: &BTreeSet<RecordId>,
    party: MemberId,
) -> Result<Vec<RecordId>, StoreError> {
    let keys: Vec<String> = ending_with(connection, records).await?.iter().map(ToString::to_string).collect();
    let select = "SELECT record FROM share WHERE party = $1 AND decision = 'shared' AND record IN ";
    let rows = select_in(connection, select, Some(party.as_str().into()), &keys, "").await?;
    rows.iter().map(|row| columns::parse_column(row, "record")).collect()
}

/// The notes that a share would bring back to a party which has lost their proposals. Its approver is not shown them.
pub(super) async fn returning_with(connection: &mut Connection, share: &NewShare) -> Result<Vec<Pair>, StoreError> {
    let shared: BTreeSet<RecordId> = share.records.iter().map(|(record, _)| *record).collect();
    let proposals: BTreeSet<RecordId> = shared.iter().copied().filter(|id| id.kind() == RecordKind::Proposal).collect();
    if ending_with(connection, &proposals).await?.is_subset(&shared) {
        return Ok(Vec::new());
    }
    let keys: Vec<String> = proposals.iter().map(ToString::to_string).collect();
    let mut returning = Vec::new();
    for &party in &share.parties {
        let mut lost = proposals.clone();
        let select = "SELECT record, ends_at FROM share WHERE party = $1 AND decision = 'shared' AND record IN ";
        for row in select_in(connection, select, Some(party.as_str().into()), &keys, "").await? {
            if columns::instant_if_any(&row, "ends_at")?.is_none_or(|end| end > share.at) {
                lost.remove(&columns::parse_column::<RecordId>(&row, "record")?);
            }
        }
        let notes = ending_for_party(connection, &lost, party).await?;
        returning.extend(notes.into_iter().filter(|note| !shared.contains(note)).map(|note| (note, party)));
    }
    Ok(returning)
}
