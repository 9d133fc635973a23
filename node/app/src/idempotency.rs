//! Idempotent calls: a call that is repeated with the same `request_id` is executed once, and gets the same answer.

use std::fmt::Display;
use std::future::Future;
use std::str::FromStr;
use std::time::Duration;

use comity_core::messages::reason::Reason;
use comity_core::values::canonical::Hex32;
use comity_core::{SpiffeId, Timestamp};
use comity_store::approvals::idempotency::{AnsweredCall, AnsweredCalls, RequestLock};
use comity_store::approvals::request_id::{RequestId, RequestKind};
use comity_store::{NationalStore, StoreError};

use crate::error::{AppError, InternalError};

/// How long the answers of calls that create neither an approval nor a draft are kept.
const ANSWERS_KEPT_S: i64 = 30 * 86_400;
/// How long a repeated call waits for the first one. It is shorter than the deadline of a call.
const WAIT_MAX: Duration = Duration::from_secs(20);

/// Whether a call was answered before, or must be executed.
pub enum CallStart {
    /// It was answered before.
    Answered(AnsweredBefore),
    /// It is executed now.
    New(CallGuard),
}

/// The stored answer to a request with this id.
pub struct AnsweredBefore(AnsweredCall);

/// Prevents a second run of the same request until it is dropped.
pub struct CallGuard {
    calls: AnsweredCalls,
    author: SpiffeId,
    request_id: String,
    _lock: RequestLock,
}

/// What a request created.
pub(crate) enum CreatedResource<T, Id> {
    Now(T),
    /// The request is a repetition. Check access again before showing what has this id.
    Before(Id),
}

/// Waits until the same request is no longer running, and looks for its answer.
pub(crate) async fn begin(
    store: &NationalStore,
    author: &SpiffeId,
    kind: RequestKind,
    request_id: String,
) -> Result<CallStart, AppError> {
    let calls = store.answered_calls();
    let Ok(lock) = tokio::time::timeout(WAIT_MAX, calls.lock(author, kind, &request_id)).await else {
        let problem = "the same request is still running: try again shortly".to_owned();
        return Err(AppError::Conflict { reason: Reason::RequestUnderWay, problem });
    };
    Ok(match calls.find(author, kind, &request_id).await.map_err(InternalError::Store)? {
        Some(before) => CallStart::Answered(AnsweredBefore(before)),
        None => CallStart::New(CallGuard { calls: calls.clone(), author: author.clone(), request_id, _lock: lock }),
    })
}

/// Creates an approval or a record, unless the same request did so before. `create` passes the request id to the store, which writes
/// both in one transaction.
pub(crate) async fn create_once<T, Id, F>(
    store: &NationalStore,
    author: &SpiffeId,
    kind: RequestKind,
    request: Option<RequestId>,
    create: impl FnOnce(Option<RequestId>) -> F,
) -> Result<CreatedResource<T, Id>, AppError>
where
    Id: FromStr + Display,
    F: Future<Output = Result<T, AppError>>,
{
    let Some(request) = request else { return create(None).await.map(CreatedResource::Now) };
    match begin(store, author, kind, request.text.clone()).await? {
        CallStart::New(_guard) => create(Some(request)).await.map(CreatedResource::Now),
        CallStart::Answered(AnsweredBefore(before)) => {
            let id = std::str::from_utf8(&before.answer).ok().and_then(|id| id.parse::<Id>().ok());
            let id = id.ok_or(InternalError::Store(StoreError::Corrupt { column: "answer" }))?;
            if before.digest == request.digest {
                Ok(CreatedResource::Before(id))
            } else {
                Err(reused(&format!(", which created {id}")))
            }
        }
    }
}

impl AnsweredBefore {
    /// The stored answer.
    ///
    /// # Errors
    /// The digest differs: the id was used for a different request.
    pub fn answer(self, digest: Hex32) -> Result<Vec<u8>, AppError> {
        if self.0.digest != digest {
            return Err(reused(""));
        }
        Ok(self.0.answer)
    }
}

impl CallGuard {
    /// Stores the answer to the request with this digest. A failure is only logged, because the call has already had
    /// its effect.
    pub async fn answered(self, digest: Hex32, answer: Vec<u8>) {
        let now = comity_system::now();
        let oldest = Timestamp::from_micros(now.as_micros() - ANSWERS_KEPT_S * 1_000_000).unwrap_or(now);
        let call = AnsweredCall { digest, answer };
        if let Err(error) = self.calls.keep(&self.author, &self.request_id, call, now, oldest).await {
            tracing::warn!(%error, "an answer is not stored: the same request would be executed again");
        }
    }
}

fn reused(what_it_created: &str) -> AppError {
    AppError::Conflict {
        reason: Reason::RequestIdReused,
        problem: format!("this request id was used for another request{what_it_created}: use a new one"),
    }
}

#[cfg(test)]
mod tests {
    use comity_core::RecordKind;

    use super::*;
    use crate::test_node::{TestNode, operator, proposal};

    #[test]
    fn only_the_same_request_gets_the_stored_answer() {
        let before = || AnsweredBefore(AnsweredCall { digest: Hex32([1; 32]), answer: b"done".to_vec() });
        assert_eq!(before().answer(Hex32([1; 32])).unwrap(), b"done");
        let refused = before().answer(Hex32([2; 32]));
        assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::RequestIdReused, .. })));
    }

    #[tokio::test]
    async fn concurrent_repetitions_create_one_draft_and_a_later_one_gets_its_newest_version() {
        let (node, author, text) = (TestNode::new().await, operator(), proposal("First"));
        let spaced = format!(" {text}\n");
        let create = async |text: &str| {
            let request_id = Some("request-1".to_owned());
            node.records.editor.create_record(&author, RecordKind::Proposal, text.as_bytes(), request_id).await.unwrap()
        };
        let (first, second) = tokio::join!(create(&text), create(&spaced));
        assert_eq!(first.id, second.id);
        let later = proposal("Later");
        let revised = node
            .records
            .editor
            .update_record(&author, first.id, first.version, later.as_bytes(), crate::IfShared::EndShares)
            .await
            .unwrap();
        assert_eq!(create(&text).await.version, revised.version);
    }

    #[tokio::test]
    async fn a_repeated_call_waits_for_the_answer_to_the_first_one() {
        let (node, author) = (TestNode::new().await, operator());
        let begin = || node.begin_call(&author, "request-1".to_owned());
        let CallStart::New(first) = begin().await.unwrap() else { panic!("it was not answered yet") };
        let (second, ()) = tokio::join!(begin(), first.answered(Hex32([1; 32]), b"done".to_vec()));
        let CallStart::Answered(before) = second.unwrap() else { panic!("it would be executed twice") };
        assert_eq!(before.answer(Hex32([1; 32])).unwrap(), b"done");
    }
}
