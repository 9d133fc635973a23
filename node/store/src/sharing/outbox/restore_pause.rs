//! Shares that came back because this store was restored from a copy. They may have been taken back after the copy was made.
//!
//! INVARIANT: such a record is not released to a party before the party proves that it has as much of the same version, or somebody
//! shares it again.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::share_row::ShareEvent;
use comity_core::{MemberId, RecordId, Timestamp};

use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings::HiddenMarkings;
use crate::sharing::outbox::handle::Outbox;
use crate::sharing::outbox::queue;
use crate::sharing::shares;

/// Takes an id and a limit. `UNION ALL` and the expression `record || ''` make both databases use the small partial
/// indexes, and not the order of the whole table.
pub(crate) const UNDECIDED: &str = "WITH undecided AS (
        SELECT s.record, s.party FROM share s JOIN outbox_taken_up t ON t.party = s.party
        WHERE s.is_paused = 1 AND (t.answered_at IS NOT NULL OR t.cannot_say = 1) AND s.record || '' > $1
        UNION ALL SELECT record, party FROM share WHERE reported_version IS NOT NULL AND record || '' > $1
        UNION ALL SELECT id, NULL FROM record WHERE in_doubt > 0 AND id > $1)
    SELECT DISTINCT record, party FROM undecided
    WHERE record IN (SELECT DISTINCT record FROM undecided ORDER BY record LIMIT $2) ORDER BY record, party";

/// Takes the hidden markings.
pub(crate) const COUNTS: &str = "SELECT s.party, COUNT(*) AS n FROM share s JOIN outbox_taken_up t ON t.party = s.party
    JOIN record r ON r.id = s.record
    WHERE s.is_paused = 1 AND (t.answered_at IS NOT NULL OR t.cannot_say = 1) AND $1 NOT LIKE '%,' || r.marking || ',%'
    GROUP BY s.party";

/// When a store was restored from a copy or created anew.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RestoreMark {
    /// The incarnation of the access log that began then.
    pub incarnation: u64,
    /// Everything that was shared before this time comes from the copy.
    pub at: Timestamp,
}

impl Outbox {
    /// Whether anything is shared that was shared by this time.
    #[boxed]
    pub async fn shares_since_before(&self, at: Timestamp) -> Result<bool, StoreError> {
        let row = query("SELECT record FROM share WHERE decision = 'shared' AND at <= $1 LIMIT 1")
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
        let select = "SELECT record, at FROM share WHERE party = $1 AND decision = 'shared' AND record IN ";
        let mut connection = self.database.read().await?;
        let mut found = BTreeSet::new();
        for row in select_in(&mut connection, select, Some(party.as_str().into()), &keys, "").await? {
            if columns::instant(&row, "at")? <= at {
                found.insert(columns::parse_column(&row, "record")?);
            }
        }
        Ok(found)
    }

    /// Stops withholding records that a party proved to have.
    #[boxed]
    pub async fn end_withholding(&self, party: MemberId, records: BTreeSet<RecordId>) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                let applied = shares::apply_to_party(connection, &sealer, party, records, ShareEvent::Proven).await?;
                // Records that point to them may have been released without the link.
                let ended: Vec<RecordId> = applied.changed.into_iter().map(|(record, _)| record).collect();
                queue::enqueue_pointing_to(connection, party, &ended).await
            })
        });
        written.await?;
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
        let rows = query(UNDECIDED)
            .bind(after.map(|id| id.to_string()).unwrap_or_default())
            .bind(sql_limit(limit))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        let mut withheld: Vec<(RecordId, Vec<MemberId>)> = Vec::new();
        for row in &rows {
            let record = columns::parse_column(row, "record")?;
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
        let rows = query(COUNTS).bind(hidden.to_sql()).fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "party")?, columns::count(row, "n")?))).collect()
    }
}

/// The records that are shared with a party, and are queued or were not released by a number. The expression
/// `party || ''` makes both databases search by record. A search through everything that was ever released to the party
/// can take hours.
macro_rules! unreleased {
    () => {
        "SELECT s.record FROM share s WHERE s.party = $1 AND s.decision = 'shared'
         AND (NOT EXISTS (SELECT 1 FROM outbox_item i
                          WHERE i.record = s.record AND i.party || '' = s.party AND i.number <= $2
                          AND i.level IS NOT NULL AND i.unsure = 0
                          AND NOT EXISTS (SELECT 1 FROM outbox_item l
                                          WHERE l.record = i.record AND l.party = i.party AND l.number > i.number))
              OR EXISTS (SELECT 1 FROM outbox_queue q WHERE q.party = s.party AND q.record = s.record))"
    };
}

/// Withholds the records that the copy shares with a party and that were not released to it by the number `released_up_to`. This is done
/// once for each incarnation, because later the party may have lost records itself. Queued records do not count as released.
pub(super) async fn pause_after_restore(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    restored: RestoreMark,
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
    let rows = query(unreleased!()).bind(party.as_str()).bind(sql_int(released_up_to)).fetch_all(connection).await?;
    let records: Vec<RecordId> =
        rows.iter().map(|row| columns::parse_column(row, "record")).collect::<Result<_, _>>()?;
    shares::apply_to_party(connection, sealer, party, records, ShareEvent::Restored { at: restored.at }).await.map(drop)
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
             (SELECT record FROM share WHERE party = $1 AND is_paused = 1 AND ($2 = 0 OR decision <> 'shared'))",
    )
    .bind(party.as_str())
    .bind(i64::from(cannot_say))
    .execute(connection)
    .await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::database::columns;
    use crate::database::sql::query;
    use crate::test_store::TestStore;

    #[tokio::test]
    async fn released_items_are_found_with_the_index_by_record_on_sqlite() {
        let test = TestStore::new().await;
        let plan = query(concat!("EXPLAIN QUERY PLAN ", unreleased!())).bind("DE").bind(1_i64);
        let rows = plan.fetch_all(&mut test.store.outbox().database.read().await.unwrap()).await.unwrap();
        let steps: Vec<String> = rows.iter().map(|row| columns::text(row, "detail").unwrap()).collect();
        assert!(steps.iter().any(|step| step.contains("SEARCH i USING INDEX outbox_item_by_record")), "{steps:?}");
    }
}
