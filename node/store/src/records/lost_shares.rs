//! Shares that two people made after the backup. Only the copies that their parties report show them.

use std::collections::BTreeMap;

use comity_core::sharing::share_terms::ShareTerms;
use comity_core::{MemberId, RecordId};

use super::rows;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::shares::codec::PURPOSE;
use crate::sharing::shares::table::pair_of;

pub(crate) const ALL: &str = "SELECT s.record, s.party FROM share s WHERE s.reported_version IS NOT NULL
    AND s.reported_version = (SELECT version FROM record r WHERE r.id = s.record)";

/// Every record and party with a lost share, or with a copy that the policy has ended since its report.
pub(super) async fn all(connection: &mut Connection) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
    query(ALL).fetch_all(connection).await?.iter().map(pair_of).collect()
}

/// The terms on which parties have reported the present version of one record.
pub(super) async fn terms(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<BTreeMap<MemberId, ShareTerms>, StoreError> {
    let select = query(
        "SELECT s.party, s.reported_ends_at, s.reported_purpose
         FROM share s JOIN record r ON r.id = s.record AND r.version = s.reported_version WHERE s.record = $1",
    );
    let mut found = BTreeMap::new();
    for row in select.bind(record.to_string()).fetch_all(&mut *connection).await? {
        let mut purpose = None;
        if let Some(sealed) = columns::bytes_if_any(&row, "reported_purpose")?
            && let Some(key) = rows::key_of(connection, sealer, record).await?
        {
            purpose = Some(String::from_utf8_lossy(&key.open(PURPOSE, &sealed)?).into_owned());
        }
        let terms = ShareTerms::new(purpose.as_deref(), columns::instant_if_any(&row, "reported_ends_at")?);
        found.insert(columns::parse_column(&row, "party")?, terms);
    }
    Ok(found)
}
