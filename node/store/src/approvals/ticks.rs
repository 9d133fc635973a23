//! What people have done outside comity and ticked off, each with who and when.

use std::collections::BTreeMap;

use comity_core::messages::task::Tick;
use comity_core::{SpiffeId, Timestamp};

use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns;
use crate::database::sql::{insert_rows, query};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct Ticks {
    database: Database,
}

/// Who ticked a task off, and when.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredTick {
    pub by: SpiffeId,
    pub at: Timestamp,
}

impl Ticks {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// The ticks that count for a person, by the id of what each is about.
    #[boxed]
    pub async fn of(&self, tick: Tick, person: &SpiffeId) -> Result<BTreeMap<String, StoredTick>, StoreError> {
        let select = query("SELECT about, ticked_by, ticked_at FROM tick WHERE tick = $1 AND person = $2");
        let select = select.bind(tick.as_str()).bind(owner(tick, person));
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        let ticks = rows.iter().map(|row| {
            let ticked =
                StoredTick { by: columns::parse_column(row, "ticked_by")?, at: columns::instant(row, "ticked_at")? };
            Ok((columns::text(row, "about")?, ticked))
        });
        ticks.collect()
    }

    /// Ticks off all of them or none. An earlier tick stays as it is.
    #[boxed]
    pub async fn add(&self, tick: Tick, ids: Vec<String>, ticked: StoredTick) -> Result<(), StoreError> {
        let (owner, by, at) = (owner(tick, &ticked.by), ticked.by.to_string(), ticked.at.as_micros());
        let insert = "INSERT INTO tick (tick, person, about, ticked_by, ticked_at)";
        let row = |id: String| [tick.as_str().into(), owner.as_str().into(), id.into(), by.as_str().into(), at.into()];
        let rows = ids.into_iter().map(row).collect();
        self.database.write(move |c| Box::pin(insert_rows(c, insert, " ON CONFLICT DO NOTHING", rows))).await
    }

    /// Takes back ticks that count for a person.
    #[boxed]
    pub async fn remove(&self, tick: Tick, ids: Vec<String>, person: &SpiffeId) -> Result<(), StoreError> {
        let owner = owner(tick, person);
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    for id in ids {
                        let delete = query("DELETE FROM tick WHERE tick = $1 AND person = $2 AND about = $3");
                        delete.bind(tick.as_str()).bind(owner.as_str()).bind(id).execute(&mut *connection).await?;
                    }
                    Ok(())
                })
            })
            .await
    }

    /// When this store got its ticks: when it was made, or upgraded from a version without them.
    #[boxed]
    pub async fn since(&self) -> Result<Timestamp, StoreError> {
        self.time_of_migration("ticks_since").await
    }

    /// When this store was made, or upgraded from a version that had no tasks for what partners do.
    #[boxed]
    pub async fn partner_tasks_since(&self) -> Result<Timestamp, StoreError> {
        self.time_of_migration("partner_tasks_since").await
    }

    async fn time_of_migration(&self, note: &'static str) -> Result<Timestamp, StoreError> {
        let select = query("SELECT value FROM store_note WHERE name = $1").bind(note);
        let seconds: i64 = columns::parse_column(&select.fetch_one(&mut self.database.read().await?).await?, "value")?;
        Timestamp::from_micros(seconds.saturating_mul(1_000_000)).ok_or(StoreError::Corrupt { column: "value" })
    }
}

/// A person has the same own tasks in each of their roles.
fn owner(tick: Tick, person: &SpiffeId) -> String {
    if tick.is_personal() { person.name().to_owned() } else { String::new() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_store::{TestStore, at, person};

    #[tokio::test]
    async fn printouts_are_ticked_off_by_each_person_and_the_rest_by_the_first_of_the_ministry() {
        let (test, ids) = (TestStore::new().await, || vec!["one".to_owned()]);
        let [first, second] = [("desk-1", 1), ("desk-2", 2)]
            .map(|(name, second)| StoredTick { by: person("operator", name), at: at(second) });
        let ticks = test.store.ticks();
        assert!(ticks.since().await.unwrap() > "2026-01-01T00:00:00Z".parse().unwrap());
        ticks.add(Tick::PrintoutsDestroyed, ids(), first.clone()).await.unwrap();
        for ticked in [&first, &second] {
            ticks.add(Tick::ApplicantTold, ids(), ticked.clone()).await.unwrap();
        }
        assert_eq!(ticks.of(Tick::PrintoutsDestroyed, &person("approver", "desk-1")).await.unwrap()["one"], first);
        assert!(ticks.of(Tick::PrintoutsDestroyed, &second.by).await.unwrap().is_empty());
        assert_eq!(ticks.of(Tick::ApplicantTold, &second.by).await.unwrap()["one"], first);
        for tick in [Tick::PrintoutsDestroyed, Tick::ApplicantTold] {
            ticks.remove(tick, ids(), &second.by).await.unwrap();
            assert_eq!(ticks.of(tick, &first.by).await.unwrap().len(), usize::from(tick.is_personal()));
        }
    }
}
