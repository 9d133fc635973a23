//! Reads a partner's queue. While some rows are released, the next ones are read in the background.

use comity_core::{MemberId, RecordId};
use comity_store::StoreError;
use comity_store::sharing::outbox::{DeliveryCandidate, Outbox};
use tokio::task::JoinHandle;

/// INVARIANT: it gives the rows that are queued now. Whether they were read ahead depends on hidden rows, so older rows
/// would let those change a page.
#[derive(Debug, Default)]
pub(super) struct QueueReader {
    /// The record after which the background task reads, and that task.
    ahead: Option<(RecordId, JoinHandle<Result<ReadAhead, StoreError>>)>,
    /// How often refused rows had left the queue at the last look.
    dismissals: u64,
}

#[derive(Debug)]
struct ReadAhead {
    /// The queue's last ticket before the rows were read.
    last_ticket: u64,
    rows: Vec<DeliveryCandidate>,
}

impl QueueReader {
    /// Forgets what was read ahead if refused rows have left the queue since. They would be refused a second time.
    pub(super) fn note_dismissals(&mut self, dismissals: u64) {
        if std::mem::replace(&mut self.dismissals, dismissals) != dismissals {
            self.ahead = None;
        }
    }

    /// The next rows after a record: about `limit`, and none only at the end of the queue. If there may be more, it
    /// begins to read `next_limit` of them.
    pub(super) async fn read(
        &mut self,
        outbox: &Outbox,
        partner: MemberId,
        after: Option<RecordId>,
        limit: usize,
        next_limit: usize,
    ) -> Result<Vec<DeliveryCandidate>, StoreError> {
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
    ) -> Result<Option<Vec<DeliveryCandidate>>, StoreError> {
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

    /// Three drafts in the order of the queue.
    async fn drafts(node: &TestNode) -> Vec<RecordId> {
        let mut ids = Vec::new();
        for _ in 0..3 {
            ids.push(node.draft().await.id);
        }
        ids.sort_by_key(RecordId::to_string);
        ids
    }

    async fn share(node: &TestNode, id: RecordId) {
        let asked = node.records.sharing.request_share(&operator(), vec![(id, None)], vec![member("DE")], None).await;
        node.approve(asked.unwrap()).await;
    }

    /// A reader that has given the first row, and has read the others ahead.
    async fn after_first_row(node: &TestNode) -> QueueReader {
        let mut reader = QueueReader::default();
        reader.read(node.store.outbox(), member("DE"), None, 1, 5).await.unwrap();
        wait_until("the reading ahead", async || reader.ahead.as_ref().unwrap().1.is_finished()).await;
        reader
    }

    #[tokio::test]
    async fn a_row_that_is_queued_after_the_reading_ahead_is_not_skipped() {
        let node = TestNode::new().await;
        let ids = drafts(&node).await;
        share(&node, ids[0]).await;
        share(&node, ids[2]).await;
        let mut reader = after_first_row(&node).await;

        share(&node, ids[1]).await;

        let rows = reader.read(node.store.outbox(), member("DE"), Some(ids[0]), 5, 5).await.unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.record)), ids[1..]);
    }

    #[tokio::test]
    async fn a_row_that_was_refused_after_the_reading_ahead_is_not_given_again() {
        let node = TestNode::new().await;
        let partner = member("DE");
        let ids = drafts(&node).await;
        for id in &ids {
            share(&node, *id).await;
        }
        let mut reader = after_first_row(&node).await;

        assert!(node.exchange.next_page(partner, 0).await.unwrap().is_none());
        node.exchange.record_refusals(partner).await.unwrap();
        reader.note_dismissals(node.exchange.partner_state(partner).unwrap().refusals.dismissals());

        assert!(reader.read(node.store.outbox(), partner, Some(ids[0]), 5, 5).await.unwrap().is_empty());
    }
}
