//! `DelistingService`.

use std::sync::Arc;

use comity_app::{Author, DelistingOutcome, NewDelistingRequest, Node, RequestKey};
use comity_core::audit::access::AccessedResource;
use comity_core::records::delisting;
use comity_core::{Cause, SpiffeId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::convert::{self, parse};
use crate::idempotency::Repeatable;
use crate::paging::page;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::status;

service!(Delistings);

#[tonic::async_trait]
impl v1::delisting_service_server::DelistingService for Delistings {
    async fn register_delisting_request(
        &self,
        request: Request<v1::RegisterDelistingRequestRequest>,
    ) -> Result<Response<v1::DelistingAnswer>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::RegisterDelistingRequestRequest { entry, received, due, from, note, .. } = request.into_inner();
        let day = |field: &str, text: &str| {
            delisting::day(text).map_err(|e| status::field(field, Cause::Date.explained(e.to_string())))
        };
        let new = NewDelistingRequest {
            entry: parse("entry", &entry)?,
            received: day("received", &received)?,
            due: day("due", &due)?,
            note,
            from,
        };
        scope.touch(AccessedResource::resource(new.entry.to_string()));
        let author = caller.author();
        let register = move |node: Arc<Node>, _| async move {
            let key = RequestKey::DelistingRequest(new.entry.clone());
            node.approvals.ensure_none_waits(&author, vec![key]).await.map_err(status::of)?;
            let said = node.delistings.register_delisting(&author, new).await;
            answer_with_ids(&node, &author, said.map_err(status::of)?).await
        };
        let answer = call.answer_once(register).await?;
        self.reload(&caller.peer.id, answer, &scope).await
    }

    async fn refuse_delisting_request(
        &self,
        request: Request<v1::RefuseDelistingRequestRequest>,
    ) -> Result<Response<v1::DelistingAnswer>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let (id, because) = (record_id("id", &request.id, &scope)?, request.because);
        let author = caller.author();
        let refuse = move |node: Arc<Node>, _| async move {
            let key = RequestKey::DelistingRefusal(id);
            node.approvals.ensure_none_waits(&author, vec![key]).await.map_err(status::of)?;
            let said = node.delistings.refuse_delisting(&author, id, because).await;
            answer_with_ids(&node, &author, said.map_err(status::of)?).await
        };
        let answer = call.answer_once(refuse).await?;
        self.reload(&caller.peer.id, answer, &scope).await
    }

    async fn list_delisting_requests(
        &self,
        request: Request<v1::ListDelistingRequestsRequest>,
    ) -> Result<Response<v1::ListDelistingRequestsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListDelistingRequestsRequest { page_size, page_token } = request.into_inner();
        let found = self.node.delistings.delisting_requests(&caller.peer.id).await.map_err(status::of)?;
        let place = |view: &comity_app::DelistingView| (view.due.to_string(), view.id);
        let (found, next_page_token) = page(found, (page_size, &page_token), place)?;
        let ids = found.iter().flat_map(|view| [view.id].into_iter().chain(view.refusal));
        scope.touch_all(ids.map(|id| AccessedResource::record(id, None).by("read")));
        let requests = found.into_iter().map(convert::delisting_request).collect();
        Ok(Response::new(v1::ListDelistingRequestsResponse { requests, next_page_token }))
    }
}

impl Delistings {
    /// Loads the current approval, so that a repeated call shows only what the person may see now.
    async fn reload(
        &self,
        person: &SpiffeId,
        answer: v1::DelistingAnswer,
        scope: &AccessScope,
    ) -> Result<Response<v1::DelistingAnswer>, Status> {
        scope.touch(AccessedResource::resource(&answer.id));
        let Some(waits) = &answer.approval else { return Ok(Response::new(answer)) };
        scope.touch(AccessedResource::resource(&waits.id));
        let asked = self.node.approvals.approval(person, &waits.id).await.map_err(status::of)?;
        Ok(Response::new(v1::DelistingAnswer { approval: Some(convert::approval(asked, true, scope)), ..answer }))
    }
}

/// Creates the approval if one is needed, and returns an answer with only ids.
async fn answer_with_ids(node: &Node, author: &Author, said: DelistingOutcome) -> Result<v1::DelistingAnswer, Status> {
    match said {
        DelistingOutcome::Done(id) => Ok(v1::DelistingAnswer { id: id.to_string(), ..Default::default() }),
        DelistingOutcome::Waits { asked, to } => {
            let approval = node.approvals.request_by(author, *asked).await.map_err(status::of)?.approval;
            let waits = v1::Approval { id: approval.id, ..Default::default() };
            Ok(v1::DelistingAnswer { id: approval.resource, approval: Some(waits), to: to.to_string() })
        }
    }
}
