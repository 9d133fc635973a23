//! `ReleaseService`.

use comity_app::NewGrant;
use comity_core::audit::access::AccessedResource;
use comity_core::records::document::{GrantDecision, Purpose};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::paging::page;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::status;

service!(Releases);

#[tonic::async_trait]
impl v1::release_service_server::ReleaseService for Releases {
    async fn request_release(
        &self,
        request: Request<v1::RequestReleaseRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let record = record_id("record", &request.record, &scope)?;
        let to = parse("to", &request.to)?;
        let purpose =
            Purpose::from_text(&request.purpose).with_use(parse_optional("intended_use", &request.intended_use)?);
        let until = convert::from_time("until", request.until)?;
        let asked = call
            .request_once(self.node.onward.request_onward_release(&caller.peer.id, record, to, purpose, until))
            .await;
        let asked = asked.map_err(status::of)?;
        scope.touch(AccessedResource::resource(&asked.approval.id));
        scope.touch(AccessedResource::resource(&asked.approval.resource));
        Ok(Response::new(convert::approval(asked, true, &scope)))
    }

    async fn answer_release(
        &self,
        request: Request<v1::AnswerReleaseRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let new = NewGrant {
            about: record_id("about", &request.about, &scope)?,
            to: parse_optional("to", &request.to)?,
            purpose: Some(request.purpose).filter(|purpose| !purpose.is_empty()),
            intended_use: parse_optional("intended_use", &request.intended_use)?,
            until: convert::from_time("until", request.until)?,
            decision: if request.grant { GrantDecision::Granted } else { GrantDecision::Refused },
        };
        let asked =
            call.request_once(self.node.onward.request_grant(&caller.peer.id, new)).await.map_err(status::of)?;
        // The answer has the conditions and the earlier terms of the record, which a request's id does not name.
        if !asked.warnings.cautions.is_empty() {
            scope.touch_all(
                asked.action.records().into_iter().map(|id| AccessedResource::record(id, None).by("approval")),
            );
        }
        Ok(pending(asked, &scope))
    }

    async fn list_releases(
        &self,
        request: Request<v1::ListReleasesRequest>,
    ) -> Result<Response<v1::ListReleasesResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListReleasesRequest { page_size, page_token } = request.into_inner();
        let found = self.node.onward.onward_releases(&caller.peer.id).await.map_err(status::of)?;
        let (found, next_page_token) = page(found, (page_size, &page_token), |view| view.place)?;
        let ids = found.iter().flat_map(|view| view.request.into_iter().chain(view.grant));
        scope.touch_all(ids.map(|id| AccessedResource::record(id, None).by("purpose")));
        let releases = found.into_iter().map(convert::onward_release).collect();
        Ok(Response::new(v1::ListReleasesResponse { releases, next_page_token }))
    }
}
