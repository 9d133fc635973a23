//! Records whose marking was raised after the backup from which the store comes.

use comity_core::values::canonical::Hex32;
use comity_core::{Marking, VersionId};

use super::types::{RecordState, Revision, StoredRecord};
use super::{lost_version, rows};
use crate::database::Connection;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings;
use crate::restore::restriction_lines::{Restriction, RestrictionLine};

/// Whether somebody could have the old version who may not have the new one. A national wording may mean a higher tier.
pub(super) fn is_raised(old: &Marking, new: &Marking) -> bool {
    !old.is_at_least(new) || (new.national.is_some() && new.national != old.national)
}

/// Lets the version from the backup go nowhere, and adds `lost` to its marking.
///
/// INVARIANT: the stored document gets that marking, so that no list, search, count or banner can use the old one.
pub(crate) async fn replace(
    connection: &mut Connection,
    sealer: &Sealer,
    line: &RestrictionLine,
    lost: &Marking,
) -> Result<(), StoreError> {
    let Restriction::MarkingRaised { record, version } = line.restriction else { return Ok(()) };
    let row = sealer.unless_damaged(record, rows::load(connection, sealer, record).await)?.flatten();
    let Some(row) = row.filter(|row| is_from_before(row, version, line)) else { return Ok(()) };
    let Some(key) = rows::key_of(connection, sealer, record).await? else { return Ok(()) };
    if row.state != RecordState::Withdrawn && row.recalled.is_none() {
        lost_version::note_replaced(connection, sealer, record).await?;
    }
    let mut document = row.document;
    let marking = Marking { national: None, ..document.marking().combine(lost) };
    let interned = markings::intern(connection, &marking).await?;
    document.set_marking(marking);
    let delete = query("DELETE FROM record_version WHERE record = $1 AND version = $2 RETURNING author");
    let deleted = delete.bind(record.to_string()).bind(row.version.to_string()).fetch_one(&mut *connection).await?;
    let author = crate::database::columns::parse_column(&deleted, "author")?;
    // This version is never sent, so its salts hide nothing.
    let revision = Revision { version: row.version, document, author, at: row.written, salts: [Hex32([0; 32]); 2] };
    rows::insert_version(connection, &key, record, row.ordinal, &revision).await?;
    let update = query("UPDATE record SET marking = $2 WHERE id = $1").bind(record.to_string()).bind(interned);
    update.execute(connection).await.map(drop)
}

/// The line may name a version that the store never had. If it was found late, people may have saved the record since.
fn is_from_before(row: &StoredRecord, named: VersionId, line: &RestrictionLine) -> bool {
    row.version == named || row.written <= line.at
}
