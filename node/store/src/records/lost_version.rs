//! Records of which a restore has lost a later version. The file of erasures or a party's report shows that.
//!
//! INVARIANT: the version from the backup has no share, and gets none until a person has saved the record again.

use comity_core::RecordId;
use comity_core::sharing::share_row::ShareEvent;

use super::rows::{self, LostVersionState};
use super::types::{LostVersion, RecordError, StoredRecord};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::select_in;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::restore::erasure_journal::ErasureJournal;
use crate::sharing::shares;

/// Those of the records that have a [`LostVersion`].
pub(super) async fn among(connection: &mut Connection, records: &[RecordId]) -> Result<Vec<RecordId>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let rows = select_in(connection, "SELECT id FROM record WHERE in_doubt > 0 AND id IN ", None, &keys, "").await?;
    rows.iter().map(|row| columns::parse_column(row, "id")).collect()
}

/// Refuses a record whose present version must go nowhere.
pub(super) fn expect_up_to_date(erasures: &ErasureJournal, row: &StoredRecord) -> Result<(), RecordError> {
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
) -> Result<(), StoreError> {
    shares::apply_to_record(connection, sealer, record, |_| ShareEvent::VersionReplaced).await?;
    rows::set_lost_version_state(connection, record, LostVersionState::Replaced).await
}
