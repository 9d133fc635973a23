//! Shares that two people made after the backup. Only the copies that their parties report show them.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::share_terms::ShareTerms;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::rows::{self, Doubt, PURPOSE};
use crate::columns;
use crate::database::Connection;
use crate::error::StoreError;
use crate::outbox::lost_copies;
use crate::outbox::types::HeldRecord;
use crate::seal::Sealer;
use crate::sql::{Row, query, select_in};

/// Notes those of the reported copies that have the present version of their record, if the store has no share in force
/// for them or they are `ended_by_policy`. Returns their records.
pub(crate) async fn note_reported(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    held: &[HeldRecord],
    ended_by_policy: &BTreeSet<RecordId>,
    at: Timestamp,
) -> Result<Vec<RecordId>, StoreError> {
    let copies = BTreeMap::from_iter(held.iter().map(|copy| (copy.record, copy)));
    let keys: Vec<String> = copies.keys().map(ToString::to_string).collect();
    let select = "SELECT r.id, r.version, r.in_doubt, r.seal_key, s.at AS shared_at, s.ends_at
                  FROM record r LEFT JOIN record_share s ON s.record = r.id AND s.party = $1
                  WHERE r.state <> 'withdrawn' AND r.recalled_at IS NULL AND r.id IN ";
    let mut noted = Vec::new();
    for row in select_in(connection, select, Some(party.as_str().into()), &keys, "").await? {
        let record = columns::parsed(&row, "id")?;
        let Some(copy) = copies.get(&record) else { continue };
        let is_present_version = columns::parsed::<VersionId>(&row, "version")? == copy.version;
        let is_replaced = row.get::<i64>("in_doubt")? == Doubt::Replaced as i64;
        let is_open = ended_by_policy.contains(&record) || !has_share_for(&row, copy, at)?;
        if !is_present_version || is_replaced || !is_open {
            continue;
        }
        let purpose = sealer.unless_damaged(record, sealed_purpose(sealer, &row, copy))?.flatten();
        if lost_copies::note(connection, party, copy, purpose).await? {
            // An edit must note in the file of erasures that others have had this version.
            let update = query("UPDATE record SET state = 'shared' WHERE id = $1 AND state = 'draft'");
            update.bind(record.to_string()).execute(&mut *connection).await?;
            noted.push(record);
        }
    }
    Ok(noted)
}

/// Whether the store has a share that decides on the copy: one that is in force, or that was made after it was sent.
fn has_share_for(row: &Row, copy: &HeldRecord, at: Timestamp) -> Result<bool, StoreError> {
    let Some(shared) = columns::instant_if_any(row, "shared_at")? else { return Ok(false) };
    Ok(shared >= copy.released_at || columns::instant_if_any(row, "ends_at")?.is_none_or(|end| end > at))
}

fn sealed_purpose(sealer: &Sealer, row: &Row, copy: &HeldRecord) -> Result<Option<Vec<u8>>, StoreError> {
    let Some(purpose) = &copy.purpose else { return Ok(None) };
    let key = sealer.key(&copy.record.to_string(), &columns::bytes(row, "seal_key")?)?;
    key.seal(PURPOSE, purpose.as_bytes()).map(Some)
}

/// Every record and party with a lost share, or with a copy that the policy has ended since its report.
pub(super) async fn all(connection: &mut Connection) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
    let select = "SELECT c.record, c.party FROM lost_copy c JOIN record r ON r.id = c.record AND r.version = c.version";
    let rows = query(select).fetch_all(connection).await?;
    rows.iter().map(|row| Ok((columns::parsed(row, "record")?, columns::parsed(row, "party")?))).collect()
}

/// The terms on which parties have reported the present version of one record.
pub(super) async fn terms(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<BTreeMap<MemberId, ShareTerms>, StoreError> {
    let select = query(
        "SELECT c.party, c.ends_at, c.purpose FROM lost_copy c JOIN record r ON r.id = c.record AND r.version = c.version
         WHERE c.record = $1",
    );
    let mut found = BTreeMap::new();
    for row in select.bind(record.to_string()).fetch_all(&mut *connection).await? {
        let mut purpose = None;
        if let Some(sealed) = columns::bytes_if_any(&row, PURPOSE)?
            && let Some(key) = rows::key_of(connection, sealer, record).await?
        {
            purpose = Some(String::from_utf8_lossy(&key.open(PURPOSE, &sealed)?).into_owned());
        }
        let terms = ShareTerms::new(purpose.as_deref(), columns::instant_if_any(&row, "ends_at")?);
        found.insert(columns::parsed(&row, "party")?, terms);
    }
    Ok(found)
}
