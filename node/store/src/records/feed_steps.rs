//! What followers of the feed of records were shown, in chains of steps. A chain is kept or deleted as a whole.

use std::collections::BTreeMap;

use comity_core::Timestamp;

use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct FeedSteps {
    database: Database,
}

impl FeedSteps {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// All steps of the chain that has this step, by their ids. None if that chain was not used since `used_since`.
    #[boxed]
    pub async fn chain_of(&self, step: u64, used_since: Timestamp) -> Result<BTreeMap<u64, Vec<u8>>, StoreError> {
        let select = query(
            "SELECT s.id, s.step FROM feed_step named
             JOIN feed_step head ON head.id = named.chain JOIN feed_step s ON s.chain = named.chain
             WHERE named.id = $1 AND head.used_at >= $2",
        );
        let select = select.bind(step.cast_signed()).bind(used_since.as_micros());
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| Ok((row.get::<i64>("id")?.cast_unsigned(), columns::bytes(row, "step")?))).collect()
    }

    /// Adds a step, unless it is there. A chain has the id of its first step.
    #[boxed]
    pub async fn add(&self, chain: u64, id: u64, step: Vec<u8>, now: Timestamp) -> Result<(), StoreError> {
        let insert = "INSERT INTO feed_step (id, chain, used_at, step) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING";
        let used = (id == chain).then_some(now.as_micros());
        let insert = query(insert).bind(id.cast_signed()).bind(chain.cast_signed()).bind(used).bind(step);
        self.database.write(move |connection| Box::pin(insert.execute(connection))).await.map(drop)
    }

    /// Notes that a chain is in use, and deletes those that were not used since `used_since`.
    #[boxed]
    pub async fn keep(&self, chain: u64, now: Timestamp, used_since: Timestamp) -> Result<(), StoreError> {
        let update = query("UPDATE feed_step SET used_at = $2 WHERE id = $1");
        let delete = query("DELETE FROM feed_step WHERE chain IN (SELECT id FROM feed_step WHERE used_at < $1)");
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    update.bind(chain.cast_signed()).bind(now.as_micros()).execute(connection).await?;
                    delete.bind(used_since.as_micros()).execute(connection).await.map(drop)
                })
            })
            .await
    }
}

#[cfg(test)]
mod tests {
    use crate::test_store::{TestStore, at};

    #[tokio::test]
    async fn a_chain_lasts_while_it_is_used_and_wakes_no_follower() {
        let test = TestStore::new().await;
        let changes = test.store.watch_changes();
        let steps = test.store.feed_steps();
        for (chain, id) in [(1, 1), (1, u64::MAX), (2, 2), (2, 3), (2, 3)] {
            steps.add(chain, id, vec![7], at(10)).await.unwrap();
        }
        assert_eq!(steps.chain_of(3, at(10)).await.unwrap().len(), 2);
        assert!(steps.chain_of(3, at(11)).await.unwrap().is_empty());

        steps.keep(1, at(30), at(20)).await.unwrap();
        assert_eq!(Vec::from_iter(steps.chain_of(u64::MAX, at(30)).await.unwrap().into_keys()), [1, u64::MAX]);
        assert!(steps.chain_of(3, at(0)).await.unwrap().is_empty());
        assert!(!changes.has_changed().unwrap());
    }
}
