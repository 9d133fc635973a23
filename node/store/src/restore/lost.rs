//! Own records that partners have, but that are missing here because this store was restored from a copy or created anew.
//!
//! A partner proves that it has such a record with the page that this member's node signed. The record can be recalled as if it were
//! here.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{MemberId, RecordId, Timestamp};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::query;
use crate::database::{Connection, Database};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct LostRecords {
    database: Database,
}

/// An own record that is missing here.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostRecord {
    pub record: RecordId,
    /// The parties that proved to have it, by code.
    pub parties: Vec<MemberId>,
    /// The id of its recall, if it was recalled.
    pub recall: Option<RecordId>,
}

impl LostRecords {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// Lost records in the order of their ids, from the one after `after` on.
    #[boxed]
    pub async fn list(&self, after: Option<RecordId>, limit: usize) -> Result<Vec<LostRecord>, StoreError> {
        let rows = query(
            "SELECT l.record, l.party, (SELECT MIN(p.recall) FROM recall_party p WHERE p.record = l.record) AS recall
             FROM lost_record l
             WHERE l.record IN (SELECT DISTINCT record FROM lost_record WHERE record > $1 ORDER BY record LIMIT $2)
             ORDER BY l.record, l.party",
        )
        .bind(after.map(|id| id.to_string()).unwrap_or_default())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        let mut found: Vec<LostRecord> = Vec::new();
        for row in &rows {
            let record = columns::parse_column(row, "record")?;
            let party = columns::parse_column(row, "party")?;
            match found.last_mut().filter(|last| last.record == record) {
                Some(last) => last.parties.push(party),
                None => {
                    let recall = columns::parsed_if_any(row, "recall")?;
                    found.push(LostRecord { record, parties: vec![party], recall });
                }
            }
        }
        Ok(found)
    }

    /// The parties that proved to have a lost record. Empty if the record is not lost.
    #[boxed]
    pub async fn parties(&self, record: RecordId) -> Result<BTreeSet<MemberId>, StoreError> {
        parties(&mut self.database.read().await?, record).await
    }

    /// For each party, how many lost records it has that are not recalled.
    #[boxed]
    pub async fn not_recalled(&self) -> Result<BTreeMap<MemberId, u64>, StoreError> {
        let rows = query(
            "SELECT party, COUNT(*) AS n FROM lost_record l
             WHERE NOT EXISTS (SELECT 1 FROM recall_party p WHERE p.record = l.record) GROUP BY party",
        )
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "party")?, columns::count(row, "n")?))).collect()
    }

    /// How many lost records a party has that are not recalled.
    #[boxed]
    pub async fn held_by(&self, party: MemberId) -> Result<u64, StoreError> {
        let row = query(
            "SELECT COUNT(*) AS n FROM lost_record l
             WHERE l.party = $1 AND NOT EXISTS (SELECT 1 FROM recall_party p WHERE p.record = l.record)",
        )
        .bind(party.as_str())
        .fetch_one(&mut self.database.read().await?)
        .await?;
        columns::count(&row, "n")
    }

    /// Lost records that are not recalled and were found to be lost by `until`, in the order of their ids.
    #[boxed]
    pub async fn to_recall(&self, until: Timestamp, limit: usize) -> Result<Vec<RecordId>, StoreError> {
        let rows = query(
            "SELECT DISTINCT l.record FROM lost_record l
             WHERE l.at <= $1 AND NOT EXISTS (SELECT 1 FROM recall_party p WHERE p.record = l.record)
             ORDER BY l.record LIMIT $2",
        )
        .bind(until.as_micros())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| columns::parse_column(row, "record")).collect()
    }
}

pub(crate) async fn parties(connection: &mut Connection, record: RecordId) -> Result<BTreeSet<MemberId>, StoreError> {
    let rows =
        query("SELECT party FROM lost_record WHERE record = $1").bind(record.to_string()).fetch_all(connection).await?;
    rows.iter().map(|row| columns::parse_column(row, "party")).collect()
}

#[cfg(test)]
#[path = "lost_tests.rs"]
mod tests;
