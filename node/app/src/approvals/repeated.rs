//! Idempotent calls: a call repeated with the same `request_id` is carried out once, and gets the same answer.

use std::future::Future;

use comity_core::canonical::Hex32;
use comity_core::{SpiffeId, Timestamp};
use comity_store::answered::AnsweredCall;
use comity_store::approvals::NewRequest;

use crate::action::Asked;
use crate::approvals::Approvals;
use crate::approvals::view::ApprovalView;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// How long the answers of calls that create no approval are kept.
const ANSWERS_KEPT_S: i64 = 30 * 86_400;

/// A call that its author may make again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RepeatedCall {
    /// Chosen by the caller.
    pub request_id: String,
    /// The digest of the whole request.
    pub digest: Hex32,
}

/// Whether a call was answered before, or must be carried out.
pub enum CallStart {
    /// It was answered before.
    Answered(AnsweredBefore),
    /// It is carried out now.
    New(CallGuard),
}

/// The stored answer to a request with this id.
pub struct AnsweredBefore(AnsweredCall);

/// Prevents a second run of the same request until it is dropped.
pub struct CallGuard {
    approvals: Approvals,
    author: SpiffeId,
    request_id: String,
}

impl Approvals {
    /// Creates an approval, or returns the one that the same call created before. A call without a request id always
    /// creates one.
    ///
    /// # Errors
    /// Those of `ask`, or the id was used for a different call.
    pub async fn once<F>(&self, author: &SpiffeId, call: Option<RepeatedCall>, ask: F) -> Result<ApprovalView, AppError>
    where
        F: Future<Output = Result<Asked, AppError>> + Send,
    {
        let Some(RepeatedCall { request_id, digest }) = call else { return self.ask(ask.await?).await };
        // Two concurrent calls also create only one approval.
        let _guard = self.asking.lock().await;
        let approvals = self.store.approvals();
        match approvals.of_request(author, &request_id).await.map_err(InternalError::Store)? {
            Some((known, id)) if known == digest => self.approval(author, &id).await,
            Some((_, id)) => Err(reused(&format!(", which made {id}"))),
            None => {
                let request = NewRequest { request_id, digest };
                // INVARIANT: the approval and the request id are stored atomically, even if the call is cancelled.
                self.ask_as(ask.await?, Some(request)).await
            }
        }
    }

    /// Begins a call that changes something and makes no approval.
    ///
    /// # Errors
    /// The same call is being carried out, or the store cannot be read.
    pub async fn begin_once(&self, author: &SpiffeId, request_id: String) -> Result<CallStart, AppError> {
        if !self.under_way.begin(author, &request_id) {
            let problem = "the same request is being carried out: ask again shortly".to_owned();
            return Err(AppError::Conflict { reason: "REQUEST_UNDER_WAY", problem });
        }
        let guard = CallGuard { approvals: self.clone(), author: author.clone(), request_id };
        let before = self.store.answered_calls().find(author, &guard.request_id).await.map_err(InternalError::Store)?;
        Ok(before.map_or(CallStart::New(guard), |before| CallStart::Answered(AnsweredBefore(before))))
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
        let now = fresh::now();
        let oldest = Timestamp::from_micros(now.as_micros() - ANSWERS_KEPT_S * 1_000_000).unwrap_or(now);
        let (calls, call) = (self.approvals.store.answered_calls(), AnsweredCall { digest, answer });
        if let Err(error) = calls.keep(&self.author, &self.request_id, call, now, oldest).await {
            tracing::warn!(%error, "an answer is not kept: the same request would be carried out again");
        }
    }
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        self.approvals.under_way.end(&self.author, &self.request_id);
    }
}

fn reused(what_it_made: &str) -> AppError {
    AppError::Conflict {
        reason: "REQUEST_ID_REUSED",
        problem: format!("this request id was used for another request{what_it_made}: use a fresh one"),
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn only_the_same_request_gets_the_stored_answer() {
        let before = || AnsweredBefore(AnsweredCall { digest: Hex32([1; 32]), answer: b"done".to_vec() });
        assert_eq!(before().answer(Hex32([1; 32])).unwrap(), b"done");
        assert!(matches!(before().answer(Hex32([2; 32])), Err(AppError::Conflict { reason: "REQUEST_ID_REUSED", .. })));
    }
}
