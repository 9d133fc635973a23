//! The answers to calls, kept so that a repeated call gets the same answer. A caller repeats a call if it does not know whether the first
//! one arrived.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_core::values::canonical::Hex32;
use comity_core::{SpiffeId, Timestamp};
use tokio::sync::Notify;

use crate::approvals::request_id::{self, ANSWER, DIGEST, RequestKind};
use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

/// The answers, by caller and by the id that the caller gave the request. The store does not read their content.
#[derive(Debug, Clone)]
pub struct AnsweredCalls {
    database: Database,
    sealer: Sealer,
    running: Arc<RunningRequests>,
}

/// A request that was answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnsweredCall {
    /// The digest of the request.
    pub digest: Hex32,
    /// For a request that created an approval or a record, its id.
    pub answer: Vec<u8>,
}

/// Keeps the same request from running a second time until it is dropped.
#[derive(Debug)]
pub struct RequestLock {
    running: Arc<RunningRequests>,
    id: String,
}

/// The requests that are locked. Only one process writes to a store, so they are in memory.
#[derive(Debug, Default)]
struct RunningRequests {
    ids: Mutex<BTreeSet<String>>,
    unlocked: Notify,
}

impl RunningRequests {
    fn ids(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.ids.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for RequestLock {
    fn drop(&mut self) {
        self.running.ids().remove(&self.id);
        self.running.unlocked.notify_waiters();
    }
}

impl AnsweredCalls {
    pub(crate) fn new(database: Database, sealer: Sealer) -> Self {
        Self { database, sealer, running: Arc::default() }
    }

    /// Waits until no other call has locked this request.
    #[boxed]
    pub async fn lock(&self, author: &SpiffeId, kind: RequestKind, request_id: &str) -> RequestLock {
        let id = kind.row_id(author, request_id);
        loop {
            let unlocked = self.running.unlocked.notified();
            if self.running.ids().insert(id.clone()) {
                return RequestLock { running: Arc::clone(&self.running), id };
            }
            unlocked.await;
        }
    }

    /// The earlier answer to a request, if there is one and it was not deleted since.
    #[boxed]
    pub async fn find(
        &self,
        author: &SpiffeId,
        kind: RequestKind,
        request_id: &str,
    ) -> Result<Option<AnsweredCall>, StoreError> {
        let id = kind.row_id(author, request_id);
        let mut connection = self.database.read().await?;
        let row = query("SELECT * FROM answered_call WHERE id = $1")
            .bind(id.as_str())
            .fetch_optional(&mut connection)
            .await?;
        let Some(row) = row else { return Ok(None) };
        let key = self.sealer.key(&id, &columns::bytes(&row, "seal_key")?)?;
        let digest = columns::bytes(&row, DIGEST)?;
        // Version 0.2.0 stored the digest unencrypted. An encrypted one is longer.
        let digest = if digest.len() == size_of::<Hex32>() { digest } else { key.open(DIGEST, &digest)? };
        Ok(Some(AnsweredCall {
            digest: columns::digest_of(&digest, DIGEST)?,
            answer: key.open(ANSWER, &columns::bytes(&row, ANSWER)?)?,
        }))
    }

    /// Keeps the answer to a request of [`RequestKind::Other`], and deletes such answers that are older than `oldest`.
    ///
    /// # Errors
    /// The request was answered before, or the database failed.
    #[boxed]
    pub async fn keep(
        &self,
        author: &SpiffeId,
        request_id: &str,
        call: AnsweredCall,
        at: Timestamp,
        oldest: Timestamp,
    ) -> Result<(), StoreError> {
        let (sealer, id) = (self.sealer.clone(), RequestKind::Other.row_id(author, request_id));
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("DELETE FROM answered_call WHERE at < $1")
                        .bind(oldest.as_micros())
                        .execute(&mut *connection)
                        .await?;
                    request_id::insert(connection, &sealer, id, call.digest, &call.answer, at.as_micros()).await
                })
            })
            .await
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::approvals::request_id::RequestId;
    use crate::records::NewRecord;
    use crate::test_store::{TestStore, at, draft, person};

    fn call(answer: &str) -> AnsweredCall {
        AnsweredCall { digest: Hex32([7; 32]), answer: answer.as_bytes().to_vec() }
    }

    #[tokio::test]
    async fn an_answer_is_found_only_by_its_author_until_it_is_deleted() {
        let test = TestStore::new().await;
        let (desk, other) = (person("operator", "desk-7"), person("operator", "desk-8"));
        let calls = test.store.answered_calls();
        calls.keep(&desk, "one", call("the first"), at(1), at(0)).await.unwrap();
        assert!(calls.keep(&desk, "one", call("another"), at(2), at(0)).await.is_err());
        assert_eq!(calls.find(&other, RequestKind::Other, "one").await.unwrap(), None);
        assert_eq!(calls.find(&desk, RequestKind::Approval, "one").await.unwrap(), None);
        assert_eq!(test.store.rotate_key().await.unwrap(), 1);
        let test = test.reopen().await;
        let calls = test.store.answered_calls();
        assert_eq!(calls.find(&desk, RequestKind::Other, "one").await.unwrap(), Some(call("the first")));
        calls.keep(&desk, "two", call("the second"), at(9), at(2)).await.unwrap();
        assert_eq!(calls.find(&desk, RequestKind::Other, "one").await.unwrap(), None);
    }

    #[tokio::test]
    async fn a_record_and_its_request_are_stored_together_and_permanently() {
        let test = TestStore::new().await;
        let (records, calls, author) = (test.store.records(), test.store.answered_calls(), draft(1).author);
        let request = RequestId { text: "one".to_owned(), digest: Hex32([7; 32]) };
        let with_request = |n| NewRecord { request_id: Some(request.clone()), ..draft(n) };
        let first = records.create(with_request(1)).await.unwrap();
        assert!(records.create(with_request(2)).await.is_err());
        assert_eq!(records.get(draft(2).id).await.unwrap(), None);
        calls.keep(&author, "later", call("done"), at(1_000_000), at(1_000_000)).await.unwrap();
        assert_eq!(calls.find(&author, RequestKind::Record, "one").await.unwrap(), Some(call(&first.id.to_string())));
    }

    #[tokio::test]
    async fn the_digest_is_encrypted_and_an_unencrypted_one_is_still_read() {
        let test = TestStore::new().await;
        let (calls, desk) = (test.store.answered_calls(), person("operator", "desk-7"));
        calls.keep(&desk, "one", call("done"), at(1), at(0)).await.unwrap();
        let row = query("SELECT digest FROM answered_call")
            .fetch_one(&mut calls.database.read().await.unwrap())
            .await
            .unwrap();
        assert!(!columns::bytes(&row, DIGEST).unwrap().windows(32).any(|bytes| bytes == [7; 32]));
        let unencrypted = calls.database.write(|connection| {
            Box::pin(async move {
                query("UPDATE answered_call SET digest = $1").bind(vec![7_u8; 32]).execute(connection).await?;
                Ok::<_, StoreError>(())
            })
        });
        unencrypted.await.unwrap();
        assert_eq!(calls.find(&desk, RequestKind::Other, "one").await.unwrap(), Some(call("done")));
    }

    #[tokio::test]
    async fn a_request_is_locked_once_at_a_time_for_each_author() {
        let test = TestStore::new().await;
        let (calls, desk, other) =
            (test.store.answered_calls(), person("operator", "desk-7"), person("operator", "desk-8"));
        let first = calls.lock(&desk, RequestKind::Other, "a").await;
        let _others =
            (calls.lock(&desk, RequestKind::Other, "b").await, calls.lock(&other, RequestKind::Other, "a").await);
        let mut second = Box::pin(calls.lock(&desk, RequestKind::Other, "a"));
        assert!(tokio::time::timeout(Duration::ZERO, &mut second).await.is_err());
        drop(first);
        second.await;
    }
}
