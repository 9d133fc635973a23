//! Reads and writes rows of the table `share`, many with each statement.
//!
//! INVARIANT: damage stops no event, so that a damaged record can still lose its shares. A sealed value that an event
//! leaves alone keeps its bytes, whether or not it opens.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::share_row::{ShareDecision, ShareRow, StoreFacts, TakingBack};
use comity_core::{MemberId, RecordId, VersionId};

use super::codec::{self, INSERT, SEALED, Secrets};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{Row, insert_rows, select_in};
use crate::encryption::seal::{RecordKey, Sealer};
use crate::error::StoreError;

type Pair = (RecordId, MemberId);

/// Selects records with the rows of one party, or of all parties if `$1` is empty. `in_doubt` is 1 for a version that
/// is known to be replaced.
const SELECT: &str = "SELECT r.id, r.version, r.seal_key, r.state, r.recalled_at, r.in_doubt, s.*
    FROM record r LEFT JOIN share s ON s.record = r.id AND $1 IN ('', s.party || '') WHERE r.id IN ";

/// The rows of some records, as they were read and as they are to be written.
#[derive(Default)]
pub(crate) struct Rows {
    records: BTreeMap<RecordId, RecordFacts>,
    stored: BTreeMap<Pair, StoredRow>,
    new: BTreeMap<Pair, ShareRow>,
}

struct RecordFacts {
    version: VersionId,
    is_withdrawn: bool,
    is_replaced: bool,
    /// The record's key, encrypted.
    key: Vec<u8>,
}

struct StoredRow {
    row: ShareRow,
    sealed: Secrets,
}

impl Rows {
    pub(crate) async fn read(
        connection: &mut Connection,
        sealer: &Sealer,
        pairs: impl IntoIterator<Item = Pair>,
    ) -> Result<Self, StoreError> {
        let (records, parties): (BTreeSet<RecordId>, BTreeSet<MemberId>) = pairs.into_iter().unzip();
        let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
        let only_party = parties.first().filter(|_| parties.len() == 1).map_or("", MemberId::as_str);
        let mut rows = Self::default();
        for row in select_in(connection, SELECT, Some(only_party.into()), &keys, "").await? {
            let record = columns::parse_column(&row, "id")?;
            let facts = RecordFacts {
                version: columns::parse_column(&row, "version")?,
                is_withdrawn: columns::text(&row, "state")? == "withdrawn"
                    || row.get::<Option<i64>>("recalled_at")?.is_some(),
                is_replaced: row.get::<i64>("in_doubt")? == 1,
                key: columns::bytes(&row, "seal_key")?,
            };
            if let Some(party) = columns::parsed_if_any(&row, "party")? {
                rows.stored.insert((record, party), read_row(&row, sealer, record)?);
            }
            rows.records.insert(record, facts);
        }
        Ok(rows)
    }

    pub(crate) fn get(&self, pair: Pair) -> ShareRow {
        let stored = || self.stored.get(&pair).map(|stored| &stored.row);
        self.new.get(&pair).or_else(stored).cloned().unwrap_or_default()
    }

    pub(super) fn has_record(&self, record: RecordId) -> bool {
        self.records.contains_key(&record)
    }

    /// A record that the store lacks counts as withdrawn.
    pub(super) fn facts(&self, record: RecordId, newest_approval: u64) -> StoreFacts {
        let known = self.records.get(&record);
        StoreFacts {
            version: known.map_or(VersionId::new([0; 16]), |it| it.version),
            is_withdrawn: known.is_none_or(|it| it.is_withdrawn),
            is_replaced: known.is_some_and(|it| it.is_replaced),
            newest_approval,
        }
    }

    pub(super) fn set(&mut self, pair: Pair, row: ShareRow) {
        self.new.insert(pair, row);
    }

    /// Writes the rows that differ from the stored ones, and returns their pairs. An empty row is deleted.
    pub(super) async fn write(
        self,
        connection: &mut Connection,
        sealer: &Sealer,
    ) -> Result<BTreeSet<Pair>, StoreError> {
        let empty = StoredRow { row: ShareRow::default(), sealed: Secrets::default() };
        let mut changed = BTreeSet::new();
        let mut replaced = BTreeMap::<MemberId, Vec<String>>::new();
        let mut inserted = Vec::new();
        for (pair @ (record, party), row) in self.new {
            let stored = self.stored.get(&pair);
            let before = stored.unwrap_or(&empty);
            let Some(facts) = self.records.get(&record).filter(|_| before.row != row) else { continue };
            changed.insert(pair);
            if stored.is_some() {
                replaced.entry(party).or_default().push(record.to_string());
            }
            if row != empty.row {
                let key = || sealer.unless_damaged(record, sealer.key(&record.to_string(), &facts.key));
                inserted.push(codec::values(pair, &row, seal(&row, before, key)?));
            }
        }
        for (party, records) in replaced {
            let delete = "DELETE FROM share WHERE party = $1 AND record IN ";
            select_in(connection, delete, Some(party.as_str().into()), &records, "").await?;
        }
        insert_rows(connection, INSERT, "", inserted).await?;
        Ok(changed)
    }
}

/// The record and the party of a selected row.
pub(crate) fn pair_of(row: &Row) -> Result<Pair, StoreError> {
    Ok((columns::parse_column(row, "record")?, columns::parse_column(row, "party")?))
}

/// Reads a selected row that has all columns of `share`, and its record's `seal_key`.
pub(crate) fn share_row(row: &Row, sealer: &Sealer, record: RecordId) -> Result<ShareRow, StoreError> {
    Ok(read_row(row, sealer, record)?.row)
}

fn read_row(row: &Row, sealer: &Sealer, record: RecordId) -> Result<StoredRow, StoreError> {
    let mut sealed = Secrets::default();
    let mut opened = Secrets::default();
    for ((sealed, opened), (column, place)) in sealed.iter_mut().zip(&mut opened).zip(SEALED) {
        *sealed = columns::bytes_if_any(row, column)?;
        if let Some(bytes) = sealed {
            let key = sealer.key(&record.to_string(), &columns::bytes(row, "seal_key")?);
            let text = sealer.unless_damaged(record, key.and_then(|key| key.open(place, bytes)))?;
            *opened = Some(text.unwrap_or_default());
        }
    }
    // A row that makes no sense gives nothing, and any decision replaces it.
    let unreadable = || {
        let taking_back = TakingBack { at: None, newest_approval: 0, is_blind: false };
        ShareRow { decision: ShareDecision::TakenBack(taking_back), is_paused: true, ..ShareRow::default() }
    };
    let row = sealer.unless_damaged(record, codec::share_row(row, opened))?.unwrap_or_else(unreadable);
    Ok(StoredRow { row, sealed })
}

/// Seals the values that differ from before. With a damaged key they are left out: nobody could open them.
fn seal(
    row: &ShareRow,
    before: &StoredRow,
    key: impl Fn() -> Result<Option<RecordKey>, StoreError>,
) -> Result<Secrets, StoreError> {
    let mut values = codec::secrets(row);
    let earlier = codec::secrets(&before.row).into_iter().zip(&before.sealed);
    for ((value, (earlier_text, earlier_sealed)), (_, place)) in values.iter_mut().zip(earlier).zip(SEALED) {
        *value = match value.take() {
            None => None,
            text if text == earlier_text => earlier_sealed.clone(),
            Some(text) => key()?.map(|key| key.seal(place, &text)).transpose()?,
        };
    }
    Ok(values)
}
