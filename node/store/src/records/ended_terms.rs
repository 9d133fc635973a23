//! Reads the terms of shares that have ended, and those that parties have reported after a restore. Whoever gives the
//! record again is shown them.

use std::collections::BTreeMap;

use comity_core::sharing::share_terms::EndedTerms;
use comity_core::{MemberId, RecordId};

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{Row, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::shares::codec::KEPT;
use crate::sharing::shares::table::pair_of;

/// The kept terms of one record.
pub type EndedTermsByParty = BTreeMap<MemberId, EndedTerms>;

/// The kept terms of those of the records that have any.
///
/// INVARIANT: damaged terms are an error, so that nobody replaces them unseen.
pub(super) async fn read(
    connection: &mut Connection,
    sealer: &Sealer,
    records: &[RecordId],
) -> Result<BTreeMap<RecordId, EndedTermsByParty>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let select = "SELECT s.record, s.party, s.kept, r.seal_key FROM share s JOIN record r ON r.id = s.record
                  WHERE s.kept IS NOT NULL AND s.record IN ";
    let mut found = BTreeMap::<RecordId, EndedTermsByParty>::new();
    for row in select_in(connection, select, None, &keys, "").await? {
        let (record, party) = pair_of(&row)?;
        let terms = sealer.unless_damaged(record, open(&row, sealer, record))?;
        found.entry(record).or_default().insert(party, terms.ok_or(StoreError::Corrupt { column: KEPT })?);
    }
    Ok(found)
}

fn open(row: &Row, sealer: &Sealer, record: RecordId) -> Result<EndedTerms, StoreError> {
    let key = sealer.key(&record.to_string(), &columns::bytes(row, "seal_key")?)?;
    columns::document(&key.open(KEPT, &columns::bytes(row, KEPT)?)?, KEPT)
}
