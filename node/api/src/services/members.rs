//! `MemberService`.

use std::sync::Arc;

use comity_app::Node;
use comity_core::FieldProblem;
use comity_core::audit::access::AccessedResource;
use comity_proto::v1;
use futures::{StreamExt as _, TryStreamExt as _};
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert;
use crate::idempotency::Repeatable;
use crate::paging::page;
use crate::services::chunks::{Answers, chunks, whole_within};
use crate::services::service::service;
use crate::status;

service!(Members);

#[tonic::async_trait]
impl v1::member_service_server::MemberService for Members {
    async fn list_members(
        &self,
        request: Request<v1::ListMembersRequest>,
    ) -> Result<Response<v1::ListMembersResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("roster"));
        let v1::ListMembersRequest { page_size, page_token } = request.into_inner();
        let mut answer = convert::members(self.node.members.members(), self.node.members.keys().decision.is_in_token());
        let key = |member: &v1::Member| member.member.clone();
        (answer.members, answer.next_page_token) = page(answer.members, (page_size, &page_token), key)?;
        Ok(Response::new(answer))
    }

    type InviteStream = Answers<v1::InviteResponse>;

    async fn invite(&self, request: Request<v1::InviteRequest>) -> Result<Response<Self::InviteStream>, Status> {
        use v1::invite_response::Part;
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("list"));
        let answer = |part| v1::InviteResponse { part: Some(part) };
        let genesis = answer(Part::Genesis(self.node.members.genesis_file().to_vec()));
        let export = self.node.agreed_list.export_invitation(request.get_ref().from_state);
        let export = chunks(export.await.map_err(status::of)?);
        let export = export.map_ok(move |chunk| answer(Part::ExportChunk(chunk)));
        let answers = futures::stream::once(async move { Ok(genesis) }).chain(export);
        Ok(Response::new(whole_within(caller.lifetime, answers)))
    }

    async fn change_keys(&self, request: Request<v1::ChangeKeysRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource("keys"));
        let v1::ChangeKeysRequest { command, signatures, .. } = request.into_inner();
        let missing =
            || status::field("command", FieldProblem::Required.explained("is missing: specify the change of keys"));
        let v1::SignedCommand { payload_type, payload } = command.ok_or_else(missing)?;
        let signatures = signatures
            .into_iter()
            .enumerate()
            .map(|(i, signature)| convert::signature(&format!("signatures[{i}]"), signature))
            .collect::<Result<_, _>>()?;
        let asked = call
            .request_once(self.node.ballots.submitter.request_key_change(
                &caller.peer.id,
                payload_type,
                payload,
                signatures,
            ))
            .await;
        let asked = asked.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn submit_signed(
        &self,
        request: Request<v1::SubmitSignedRequest>,
    ) -> Result<Response<v1::SubmitSignedResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource("keys"));
        let envelope = request.into_inner().envelope;
        let submit = |node: Arc<Node>, _| async move {
            let leaf = node.ballots.submitter.submit_signed(envelope).await.map_err(status::of)?;
            Ok(v1::SubmitSignedResponse { leaf })
        };
        Ok(Response::new(call.answer_once(submit).await?))
    }
}
