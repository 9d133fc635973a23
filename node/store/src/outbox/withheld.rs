//! Shares that came back because this store was restored from a copy. They may have been taken back after the copy was made.
//!
//! INVARIANT: such a record is not released to a party before the party proves that it has as much of the same version, or somebody
//! shares it again.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{MemberId, RecordId, Timestamp};

use crate::boxed::boxed;
use crate::columns::{self, sql_int, sql_limit};
use crate::database::Connection;
use crate::error::StoreError;
use crate::markings::HiddenMarkings;
use crate::outbox::handle::Outbox;
use crate::outbox::queue;
use crate::sql::{query, select_in};

/// When a store was restored from a copy or created anew.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Restored {
    /// The incarnation of the access log that began then.
    pub incarnation: u64,
    /// Everything that was shared before this time comes from the copy.
    pub at: Timestamp,
}

impl Outbox {
    #[boxed]
    pub async fn withholds(&self, party: MemberId) -> Result<bool, StoreError> {
        let row = query("SELECT record FROM outbox_withheld WHERE party = $1 LIMIT 1")
            .bind(party.as_str())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        Ok(row.is_some())
    }

    /// Whether anything is shared that was shared by this time.
    #[boxed]
    pub async fn shares_since_before(&self, at: Timestamp) -> Result<bool, StoreError> {
        let row = query("SELECT record FROM record_share WHERE at <= $1 LIMIT 1")
            .bind(at.as_micros())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        Ok(row.is_some())
    }

    /// Selects the records that were shared with a party by this time, and not since.
    #[boxed]
    pub async fn shared_by_among(
        &self,
        party: MemberId,
        at: Timestamp,
        records: &BTreeSet<RecordId>,
    ) -> Result<BTreeSet<RecordId>, StoreError> {
        let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
        let select = "SELECT record, at FROM record_share WHERE party = $1 AND record IN ";
        let mut connection = self.database.read().await?;
        let mut found = BTreeSet::new();
        for row in select_in(&mut connection, select, Some(party.as_str().into()), &keys, "").await? {
            if columns::instant(&row, "at")? <= at {
                found.insert(columns::parsed(&row, "record")?);
            }
        }
        Ok(found)
    }

    /// Selects the records that are withheld from a party.
    #[boxed]
    pub async fn withheld_among(
        &self,
        party: MemberId,
        records: &BTreeSet<RecordId>,
    ) -> Result<BTreeSet<RecordId>, StoreError> {
        among(&mut self.database.read().await?, party, records).await
    }

    /// Stops withholding records that a party proved to have.
    #[boxed]
    pub async fn end_withholding(&self, party: MemberId, records: BTreeSet<RecordId>) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let ended = among(connection, party, &records).await?;
                    stop_withholding(connection, party, &ended).await
                })
            })
            .await?;
        self.database.notify_queued();
        Ok(())
    }

    /// The records on which a restore has left a decision, in the order of ids, from the one after `after` on. Each has the
    /// parties from which it is withheld, and those that have reported a lost version or share. A party counts once it has said
    /// which records it has, or if its node cannot say that.
    #[boxed]
    pub async fn withheld(
        &self,
        after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<(RecordId, Vec<MemberId>)>, StoreError> {
        let rows = query(
            "WITH undecided AS (
                 SELECT w.record, w.party FROM outbox_withheld w JOIN outbox_taken_up t ON t.party = w.party
                 WHERE (t.answered_at IS NOT NULL OR t.cannot_say = 1) AND w.record > $1
                 UNION SELECT record, party FROM lost_copy WHERE record > $1
                 UNION SELECT id, NULL FROM record WHERE in_doubt > 0 AND id > $1)
             SELECT record, party FROM undecided
             WHERE record IN (SELECT DISTINCT record FROM undecided ORDER BY record LIMIT $2) ORDER BY record, party",
        )
        .bind(after.map(|id| id.to_string()).unwrap_or_default())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        let mut withheld: Vec<(RecordId, Vec<MemberId>)> = Vec::new();
        for row in &rows {
            let record = columns::parsed(row, "record")?;
            let party: Option<MemberId> = columns::parsed_if_any(row, "party")?;
            match withheld.last_mut().filter(|(last, _)| *last == record) {
                Some((_, parties)) => parties.extend(party),
                None => withheld.push((record, party.into_iter().collect())),
            }
        }
        Ok(withheld)
    }

    /// How many records are withheld from each party, if it has said which records it has or cannot say that.
    #[boxed]
    pub async fn withheld_counts(&self, hidden: &HiddenMarkings) -> Result<BTreeMap<MemberId, u64>, StoreError> {
        let rows = query(
            "SELECT w.party, COUNT(*) AS n FROM outbox_withheld w JOIN outbox_taken_up t ON t.party = w.party
             JOIN record r ON r.id = w.record
             WHERE (t.answered_at IS NOT NULL OR t.cannot_say = 1) AND $1 NOT LIKE '%,' || r.marking || ',%'
             GROUP BY w.party",
        )
        .bind(hidden.to_sql())
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| Ok((columns::parsed(row, "party")?, columns::count(row, "n")?))).collect()
    }
}

async fn among(
    connection: &mut Connection,
    party: MemberId,
    records: &BTreeSet<RecordId>,
) -> Result<BTreeSet<RecordId>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let select = "SELECT record FROM outbox_withheld WHERE party = $1 AND record IN ";
    let rows = select_in(connection, select, Some(party.as_str().into()), &keys, "").await?;
    rows.iter().map(|row| columns::parsed(row, "record")).collect()
}

/// Takes a party, a time and a number. The expression `party || ''` makes both databases search by record. A search through everything
/// that was ever released to the party can take hours.
macro_rules! withhold {
    () => {
        "INSERT INTO outbox_withheld (party, record)
         SELECT s.party, s.record FROM record_share s JOIN record r ON r.id = s.record
         WHERE s.party = $1 AND s.at <= $2 AND (s.ends_at IS NULL OR s.ends_at > $2)
         AND r.state <> 'withdrawn' AND r.recalled_at IS NULL
         AND (NOT EXISTS (SELECT 1 FROM outbox_item i
                          WHERE i.record = s.record AND i.party || '' = s.party AND i.number <= $3 AND i.level IS NOT NULL AND i.unsure = 0
                          AND NOT EXISTS (SELECT 1 FROM outbox_item l
                                          WHERE l.record = i.record AND l.party = i.party AND l.number > i.number))
              OR EXISTS (SELECT 1 FROM outbox_queue q WHERE q.party = s.party AND q.record = s.record))
         ON CONFLICT (party, record) DO NOTHING"
    };
}

/// Withholds the records that the copy shares with a party and that were not released to it by the number `released_up_to`. This is done
/// once for each incarnation, because later the party may have lost records itself. Queued records do not count as released.
pub(super) async fn withhold(
    connection: &mut Connection,
    party: MemberId,
    restored: Restored,
    released_up_to: u64,
) -> Result<(), StoreError> {
    let row = query("SELECT incarnation FROM outbox_taken_up WHERE party = $1")
        .bind(party.as_str())
        .fetch_optional(&mut *connection)
        .await?;
    let noted = row.map(|row| columns::count(&row, "incarnation")).transpose()?;
    if noted.is_some_and(|noted| noted >= restored.incarnation) {
        return Ok(());
    }
    query(withhold!())
        .bind(party.as_str())
        .bind(restored.at.as_micros())
        .bind(sql_int(released_up_to))
        .execute(connection)
        .await?;
    Ok(())
}

/// Withholds one record from a party, whenever it was shared, unless it is withdrawn or recalled.
pub(crate) async fn withhold_record(
    connection: &mut Connection,
    party: MemberId,
    record: RecordId,
) -> Result<(), StoreError> {
    let insert = "INSERT INTO outbox_withheld (party, record)
                  SELECT $1, id FROM record WHERE id = $2 AND state <> 'withdrawn' AND recalled_at IS NULL
                  ON CONFLICT (party, record) DO NOTHING";
    query(insert).bind(party.as_str()).bind(record.to_string()).execute(connection).await.map(drop)
}

/// Stops withholding records from a party. Records that point to them may have been released without the link, so they are queued.
pub(super) async fn stop_withholding(
    connection: &mut Connection,
    party: MemberId,
    records: &BTreeSet<RecordId>,
) -> Result<(), StoreError> {
    if records.is_empty() {
        return Ok(());
    }
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let delete = "DELETE FROM outbox_withheld WHERE party = $1 AND record IN ";
    select_in(connection, delete, Some(party.as_str().into()), &keys, "").await?;
    let records: Vec<RecordId> = records.iter().copied().collect();
    queue::enqueue_pointing_to(connection, party, &records).await
}

/// Takes withheld records off a party's queue. They are decided when the party has said whether it has them, or when somebody shares them
/// again. If the party's node cannot say it, only records that were taken back are removed.
pub(super) async fn unqueue_withheld(
    connection: &mut Connection,
    party: MemberId,
    cannot_say: bool,
) -> Result<(), StoreError> {
    query(
        "DELETE FROM outbox_queue WHERE party = $1 AND record IN
             (SELECT w.record FROM outbox_withheld w WHERE w.party = $1
              AND ($2 = 0 OR NOT EXISTS (SELECT 1 FROM record_share s WHERE s.record = w.record AND s.party = w.party)))",
    )
    .bind(party.as_str())
    .bind(i64::from(cannot_say))
    .execute(connection)
    .await?;
    Ok(())
}

/// Takes a record back from every party that the copy shares it with. It is withheld from them until somebody decides again.
pub(crate) async fn take_back(connection: &mut Connection, record: RecordId) -> Result<(), StoreError> {
    queue::enqueue_record(connection, record).await?;
    for sql in [
        "INSERT INTO outbox_withheld (party, record) SELECT party, record FROM record_share WHERE record = $1
         ON CONFLICT (party, record) DO NOTHING",
        "DELETE FROM record_share WHERE record = $1",
    ] {
        query(sql).bind(record.to_string()).execute(&mut *connection).await?;
    }
    Ok(())
}

/// Stops withholding a record from a party, or from all parties, because somebody has decided on it again.
pub(crate) async fn stop_withholding_record(
    connection: &mut Connection,
    record: RecordId,
    party: Option<MemberId>,
) -> Result<(), StoreError> {
    query("DELETE FROM outbox_withheld WHERE record = $1 AND ($2 = '' OR party = $2)")
        .bind(record.to_string())
        .bind(party.as_ref().map_or("", MemberId::as_str))
        .execute(connection)
        .await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::columns;
    use crate::sql::query;
    use crate::test_store::TestStore;

    #[tokio::test]
    async fn released_items_are_found_with_the_index_by_record_on_sqlite() {
        let test = TestStore::new().await;
        let plan = query(concat!("EXPLAIN QUERY PLAN ", withhold!())).bind("DE").bind(1_i64).bind(1_i64);
        let rows = plan.fetch_all(&mut test.store.outbox().database.read().await.unwrap()).await.unwrap();
        let steps: Vec<String> = rows.iter().map(|row| columns::text(row, "detail").unwrap()).collect();
        assert!(steps.iter().any(|step| step.contains("SEARCH i USING INDEX outbox_item_by_record")), "{steps:?}");
    }
}
