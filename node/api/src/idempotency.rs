//! Idempotent requests: a client that got no answer repeats its request with the same `request_id`.

use std::future::Future;
use std::sync::Arc;

use comity_app::{AnsweredBefore, AppError, ApprovalRequest, ApprovalView, Author, BatchRequest, CallStart, Node};
use comity_core::approvals::approval::LeftOut;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, SpiffeId};
use comity_store::approvals::request_id::RequestId;
use tonic::{Request, Status};

use crate::caller::{AccessScope, Caller, context};
use crate::status;

const REQUEST_ID_MAX_CHARS: usize = 64;

/// A call whose row in the table of RPCs is repeatable. Its handler makes its change through one of these methods: the access layer
/// withholds the answer otherwise.
pub(crate) struct Repeatable {
    node: Arc<Node>,
    author: Author,
    scope: AccessScope,
    /// `None` if the caller gave none.
    request_id: Option<RequestId>,
}

impl Repeatable {
    pub(crate) fn new<T: prost::Message>(
        node: &Arc<Node>,
        request: &Request<T>,
        request_id: impl FnOnce(&T) -> &String,
    ) -> Result<Self, Status> {
        let (caller, scope) = context(request)?;
        Self::of_message(node, &caller, scope, request.get_ref(), request_id(request.get_ref()))
    }

    /// For the first message of a stream.
    pub(crate) fn of_message(
        node: &Arc<Node>,
        caller: &Caller,
        scope: AccessScope,
        message: &impl prost::Message,
        request_id: &str,
    ) -> Result<Self, Status> {
        if request_id.chars().count() > REQUEST_ID_MAX_CHARS {
            return Err(status::field("request_id", FieldProblem::TooLong { max: REQUEST_ID_MAX_CHARS }));
        }
        let request_id = (!request_id.is_empty()).then(|| RequestId {
            text: request_id.to_owned(),
            digest: Hex32(comity_core::sha256(&message.encode_to_vec())),
        });
        Ok(Self { node: Arc::clone(node), author: caller.author(), scope, request_id })
    }

    /// Creates an approval, or returns the one that the same request created.
    pub(crate) async fn request_once(
        self,
        ask: impl Future<Output = Result<ApprovalRequest, AppError>> + Send,
    ) -> Result<ApprovalView, AppError> {
        self.scope.note_request_id_used();
        self.node.approvals.once(&self.author, self.request_id, ask).await
    }

    /// As [`Self::request_once`], for a set. There is no approval if everything is left out.
    pub(crate) async fn request_batch_once(
        self,
        set: BatchRequest,
    ) -> Result<(Option<ApprovalView>, Vec<LeftOut>), AppError> {
        self.scope.note_request_id_used();
        self.node.approvals.set_once(&self.author, self.request_id, set).await
    }

    /// Executes any other change, or returns its stored answer. For answers that show a record, store only the id, so
    /// that a repeated call checks access again.
    ///
    /// INVARIANT: once started, the call is completed and its answer stored, even if the caller's deadline passes.
    pub(crate) async fn answer_once<A, F>(
        self,
        act: impl FnOnce(Arc<Node>, SpiffeId) -> F + Send + 'static,
    ) -> Result<A, Status>
    where
        A: prost::Message + Default + 'static,
        F: Future<Output = Result<A, Status>> + Send + 'static,
    {
        self.scope.note_request_id_used();
        let Self { node, author: Author { id: author, .. }, request_id, .. } = self;
        run_to_completion(async move {
            let Some(RequestId { text, digest }) = request_id else { return act(node, author).await };
            let start = node.begin_call(&author, text).await.map_err(status::of)?;
            match start {
                CallStart::Answered(before) => decode_stored_answer(before, digest),
                CallStart::New(guard) => {
                    let answer = act(node, author).await?;
                    guard.answered(digest, answer.encode_to_vec()).await;
                    Ok(answer)
                }
            }
        })
        .await
    }

    /// For a stream, whose digest is known only at its end. `None` if the caller gave no id.
    pub(crate) async fn begin_stream(self) -> Result<Option<CallStart>, Status> {
        self.scope.note_request_id_used();
        let Some(request_id) = self.request_id else { return Ok(None) };
        self.node.begin_call(&self.author, request_id.text).await.map(Some).map_err(status::of)
    }

    /// For the use case that creates a draft, which compares documents instead of requests.
    pub(crate) fn into_request_id(self) -> Option<String> {
        self.scope.note_request_id_used();
        self.request_id.map(|request_id| request_id.text)
    }
}

/// Decodes the stored answer to the same request.
pub(crate) fn decode_stored_answer<A: prost::Message + Default>(
    before: AnsweredBefore,
    digest: Hex32,
) -> Result<A, Status> {
    let answer = before.answer(digest).map_err(status::of)?;
    A::decode(answer.as_slice()).map_err(|_| status::handler_failed())
}

/// Runs a future in its own task, so that the caller's deadline does not cancel it.
pub(crate) async fn run_to_completion<A: Send + 'static>(
    act: impl Future<Output = Result<A, Status>> + Send + 'static,
) -> Result<A, Status> {
    tokio::spawn(act).await.unwrap_or_else(|_| Err(status::handler_failed()))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::sync::oneshot;

    use super::*;

    #[tokio::test]
    async fn a_started_call_completes_after_the_callers_deadline() {
        let ((go, may_go), (done, is_done)) = (oneshot::channel::<()>(), oneshot::channel());
        let act = run_to_completion(async move {
            may_go.await.map_err(|_| status::handler_failed())?;
            done.send("kept").map_err(|_| status::handler_failed())
        });
        assert!(tokio::time::timeout(Duration::ZERO, act).await.is_err());
        go.send(()).unwrap();
        assert_eq!(is_done.await, Ok("kept"));
    }
}
