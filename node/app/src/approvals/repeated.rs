//! A repeated request creates only one approval.

use std::collections::BTreeSet;
use std::future::Future;

use comity_core::approvals::approval::{ApprovalId, LeftOut};
use comity_store::approvals::request_id::{RequestId, RequestKind};

use crate::action::{ApprovalRequest, Author};
use crate::approvals::Approvals;
use crate::approvals::view::ApprovalView;
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::idempotency::{CreatedResource, create_once};

impl Approvals {
    /// Creates an approval, or returns the one that the same request created before. A request without an id always
    /// creates one.
    ///
    /// # Errors
    /// Those of `ask`, or the id was used for a different request.
    pub async fn once<F>(&self, author: &Author, request: Option<RequestId>, ask: F) -> Result<ApprovalView, AppError>
    where
        F: Future<Output = Result<ApprovalRequest, AppError>> + Send,
    {
        let create = |request| async move { self.request_as(author, ask.await?, request).await };
        match create_once::<_, ApprovalId, _>(&self.store, author, RequestKind::Approval, request, create).await? {
            CreatedResource::Now(view) => Ok(view),
            CreatedResource::Before(id) => self.approval(author, id.as_str()).await,
        }
    }

    /// As [`Self::once`], for a batch. There is no approval if everything is left out.
    ///
    /// # Errors
    /// As [`Self::once`].
    #[boxed]
    pub async fn set_once(
        &self,
        author: &Author,
        request: Option<RequestId>,
        mut set: BatchRequest,
    ) -> Result<(Option<ApprovalView>, Vec<LeftOut>), AppError> {
        let created = create_once::<_, ApprovalId, _>(&self.store, author, RequestKind::Approval, request, |request| {
            self.request_batch_as(author, &mut set, request)
        });
        match created.await? {
            CreatedResource::Now(view) => Ok((view, set.left_out)),
            CreatedResource::Before(id) => {
                let view = self.approval(author, id.as_str()).await?;
                // Items that were carried out since the first request would be left out now.
                let items: BTreeSet<String> = view.action.commands().iter().map(|item| item.about().resource).collect();
                set.left_out.retain(|left| !items.contains(&left.id));
                Ok((Some(view), set.left_out))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::messages::reason::Reason;
    use comity_core::testing::member;
    use comity_core::values::canonical::Hex32;

    use super::*;
    use crate::test_node::{TestNode, operator};

    #[tokio::test]
    async fn concurrent_repetitions_create_one_approval_and_another_request_is_refused() {
        let (node, author) = (TestNode::new().await, Author::from(operator()));
        let record = node.draft().await.id;
        let share = async |digest: u8| {
            let request = RequestId { text: "request-1".to_owned(), digest: Hex32([digest; 32]) };
            let ask = node.records.sharing.request_share(&author, vec![(record, None)], vec![member("DE")], None);
            node.approvals.once(&author, Some(request), ask).await.map(|view| view.approval.id)
        };
        let (first, second) = tokio::join!(share(1), share(1));
        assert_eq!(first.unwrap(), second.unwrap());
        let refused = share(2).await;
        assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::RequestIdReused, .. })), "{refused:?}");
        assert_eq!(node.approvals.approvals(&author, true, None, "", 10).await.unwrap().0.len(), 1);
    }
}
