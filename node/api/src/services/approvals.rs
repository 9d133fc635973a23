//! `ApprovalService`.

use std::sync::Arc;

use comity_app::{ApprovalDetails, Decided, ListedAlready, Node, ServingState};
use comity_core::access::Touched;
use comity_core::approval::{ApprovalId, ApprovalKind};
use comity_core::canonical;
use comity_core::list::Motion;
use comity_core::reached::Reached;
use comity_core::{FieldProblem, Timestamp};
use comity_proto::v1;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::convert;
use crate::repeated::Repeatable;
use crate::services::service::service;
use crate::status;
use crate::table::Listener;

service!(Approvals);

fn approval_id(text: &str, scope: &AccessScope) -> Result<String, Status> {
    let id = convert::parse::<ApprovalId>("id", text)?.to_string();
    scope.touch(Touched::resource(&id));
    Ok(id)
}

fn listed_already(ListedAlready { id, is_entry, name }: ListedAlready) -> v1::ListedAlready {
    let (entry, ballot) = if is_entry { (id, String::new()) } else { (String::new(), id) };
    v1::ListedAlready { entry, ballot, name }
}

fn obstacles(reached: Reached) -> v1::ApprovalObstacles {
    v1::ApprovalObstacles { codes: reached.missing_codes.into_iter().map(convert::raw_code).collect() }
}

fn now() -> Timestamp {
    Timestamp::from_jiff(jiff::Timestamp::now())
}

#[tonic::async_trait]
impl v1::approval_service_server::ApprovalService for Approvals {
    async fn list_approvals(
        &self,
        request: Request<v1::ListApprovalsRequest>,
    ) -> Result<Response<v1::ListApprovalsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let about = Some(request.about.as_str()).filter(|id| !id.is_empty());
        let found = self.node.approvals.approvals(&caller.peer.id, request.all, about, &request.page_token, size).await;
        let (found, next_page_token) = found.map_err(status::of)?;
        scope.touch_all(found.iter().map(|a| Touched::resource(&a.approval.id)));
        let approvals = found.into_iter().map(|a| convert::approval(a, false, now())).collect();
        Ok(Response::new(v1::ListApprovalsResponse { approvals, next_page_token }))
    }

    async fn get_approval(&self, request: Request<v1::GetApprovalRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let id = approval_id(&request.into_inner().id, &scope)?;
        let found = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        let ApprovalDetails { details, etag } =
            self.node.approvals.approval_details(&caller.peer.id, &found.action).await.map_err(status::of)?;
        // The documents that it is about are shown whole.
        scope.touch_all(found.action.records().into_iter().map(|id| Touched::record(id, None).by("approval")));
        let already = self.node.approvals.listed_already(&found).await.map_err(status::of)?;
        // An approval about a ballot shows what was tabled.
        let tabled =
            found.act.motion.as_ref().and_then(Motion::proposal).filter(|id| !found.action.records().contains(id));
        scope.touch_all(tabled.map(|proposal| Touched::record(proposal, None).by("public_part")));
        let mut answer = convert::approval(found, true, now());
        answer.listed_already = already.into_iter().map(listed_already).collect();
        answer.etag = etag;
        answer.details = canonical::to_vec(&details);
        answer.obstacles = details.reaches.into_iter().map(obstacles).collect();
        Ok(Response::new(answer))
    }

    async fn decide_approval(
        &self,
        request: Request<v1::DecideApprovalRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = approval_id(&request.id, &scope)?;
        let decided = if request.approve {
            Decided::Yes(request.signature.map(|s| convert::signature("signature", s)).transpose()?)
        } else {
            Decided::No(request.reason)
        };
        // A node that does not serve only decides approvals that restore its access log.
        let state = self.node.confirmation.serving_state();
        if state != ServingState::Serving {
            let waiting = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
            if waiting.approval.kind != ApprovalKind::Restore {
                return Err(status::not_serving(&state, Listener::Operator));
            }
        }
        // Receives the decided approval, unless this call is a repetition.
        let (made, mut done) = oneshot::channel();
        let approval = id.clone();
        let decide = move |node: Arc<Node>, author| async move {
            let seen = Some(request.etag.as_str()).filter(|etag| !etag.is_empty());
            let decided = node.approvals.decide_as_seen(&author, &approval, decided, seen).await;
            // The receiver is gone if the caller's deadline has passed.
            let _ = made.send(decided.map_err(status::of)?);
            Ok(v1::GetApprovalRequest { id: approval })
        };
        call.answer_once(decide).await?;
        let done = match done.try_recv() {
            Ok(done) => done,
            Err(_) => self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?,
        };
        // Record the decision, too: a refused policy changes nothing.
        scope.touch(Touched::resource(&done.approval.resource).by(done.approval.state.as_str()));
        Ok(Response::new(convert::approval(done, true, now())))
    }

    async fn sign_approval(&self, request: Request<v1::SignApprovalRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = approval_id(&request.id, &scope)?;
        let missing = || {
            status::field("signature", FieldProblem::Required.explained("is missing: sign `to_sign` with your own key"))
        };
        let signature = convert::signature("signature", request.signature.ok_or_else(missing)?)?;
        let approval = id.clone();
        let sign = move |node: Arc<Node>, author| async move {
            node.approvals.sign_approval(&author, &approval, &signature).await.map_err(status::of)?;
            Ok(v1::GetApprovalRequest { id: approval })
        };
        call.answer_once(sign).await?;
        let signed = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        Ok(Response::new(convert::approval(signed, true, now())))
    }

    async fn withdraw_approval(
        &self,
        request: Request<v1::WithdrawApprovalRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let id = approval_id(&request.into_inner().id, &scope)?;
        let approval = id.clone();
        let withdraw = move |node: Arc<Node>, author| async move {
            node.approvals.withdraw(&author, &approval).await.map_err(status::of)?;
            Ok(v1::GetApprovalRequest { id: approval })
        };
        call.answer_once(withdraw).await?;
        let withdrawn = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        Ok(Response::new(convert::approval(withdrawn, true, now())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_proto_file_names_every_kind_of_approval() {
        let proto = include_str!("../../../../proto/comity/v1/approval.proto");
        let comment = proto.lines().take_while(|line| line.trim() != "string kind = 2;").last().unwrap();
        let named: Vec<&str> = comment.split([' ', ',', '.']).collect();
        for kind in ApprovalKind::ALL {
            assert!(named.contains(&kind.as_str()), "{} is not in `{comment}`", kind.as_str());
        }
    }
}
