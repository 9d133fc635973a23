//! Reads a partner's queue. While some rows are released, the next ones are read in the background.

use comity_core::{MemberId, RecordId};
use comity_store::StoreError;
use comity_store::outbox::{Candidate, Outbox};
use tokio::task::JoinHandle;

/// INVARIANT: it gives the rows that are queued now. Whether they were read ahead depends on hidden rows, so older rows
/// would let those change a page.
#[derive(Debug, Default)]
pub(super) struct QueueReader {
    /// The record after which the background task reads, and that task.
    ahead: Option<(RecordId, JoinHandle<Result<ReadAhead, StoreError>>)>,
}

#[derive(Debug)]
struct ReadAhead {
    /// The queue's last ticket before the rows were read.
    last_ticket: u64,
    rows: Vec<Candidate>,
}

impl QueueReader {
    /// The next rows after a record: about `limit`, and none only at the end of the queue. If there may be more, it
    /// begins to read `next_limit` of them.
    pub(super) async fn read(
        &mut self,
        outbox: &Outbox,
        partner: MemberId,
        after: Option<RecordId>,
        limit: usize,
        next_limit: usize,
    ) -> Result<Vec<Candidate>, StoreError> {
        let rows = match self.take_current(outbox, partner, after).await? {
            Some(rows) => rows,
            None => outbox.pending(partner, after, limit).await?,
        };
        if rows.len() >= limit
            && let Some(last) = rows.last()
        {
            let task = tokio::spawn(read_ahead(outbox.clone(), partner, last.record, next_limit));
            self.ahead = Some((last.record, task));
        }
        Ok(rows)
    }

    /// What was read ahead, if it begins at the right place and nothing has been queued since.
    async fn take_current(
        &mut self,
        outbox: &Outbox,
        partner: MemberId,
        after: Option<RecordId>,
    ) -> Result<Option<Vec<Candidate>>, StoreError> {
        let Some((start, task)) = self.ahead.take() else { return Ok(None) };
        if Some(start) != after {
            return Ok(None);
        }
        let Ok(result) = task.await else { return Ok(None) };
        let ahead = result?;
        let is_current = ahead.last_ticket == outbox.last_ticket(partner).await?;
        Ok(is_current.then_some(ahead.rows))
    }
}

async fn read_ahead(outbox: Outbox, partner: MemberId, after: RecordId, limit: usize) -> Result<ReadAhead, StoreError> {
    let last_ticket = outbox.last_ticket(partner).await?;
    let rows = outbox.pending(partner, Some(after), limit).await?;
    Ok(ReadAhead { last_ticket, rows })
}

#[cfg(test)]
mod tests {
    use comity_core::testing::member;
    use comity_testkit::wait_until;

    use super::*;
    use crate::test_node::{TestNode, operator};

    #[tokio::test]
    async fn a_row_that_is_queued_after_the_reading_ahead_is_not_skipped() {
        let node = TestNode::new().await;
        let partner = member("DE");
        let mut ids = Vec::new();
        for _ in 0..3 {
            ids.push(node.draft().await.id);
        }
        ids.sort_by_key(RecordId::to_string);
        let share = async |id| {
            let asked = node.records.ask_share(&operator(), vec![(id, None)], vec![partner], None).await;
            node.approve(asked.unwrap()).await;
        };
        share(ids[0]).await;
        share(ids[2]).await;

        let mut reader = QueueReader::default();
        reader.read(node.store.outbox(), partner, None, 1, 5).await.unwrap();
        wait_until("the reading ahead", async || reader.ahead.as_ref().unwrap().1.is_finished()).await;
        share(ids[1]).await;

        let rows = reader.read(node.store.outbox(), partner, Some(ids[0]), 5, 5).await.unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.record)), ids[1..]);
    }
}
