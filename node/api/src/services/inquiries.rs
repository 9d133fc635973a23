//! `InquiryService`.

use comity_app::{InquiryState, InquiryView};
use comity_core::{FieldProblem, MemberId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert::{self, parse_optional};
use crate::idempotency::Repeatable;
use crate::paging::{clamp_page_size, page};
use crate::services::records::{record_id, record_versions};
use crate::services::service::service;
use crate::status;

service!(Inquiries);

#[tonic::async_trait]
impl v1::inquiry_service_server::InquiryService for Inquiries {
    async fn list_inquiries(
        &self,
        request: Request<v1::ListInquiriesRequest>,
    ) -> Result<Response<v1::ListInquiriesResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListInquiriesRequest { page_size, page_token, id } = request.into_inner();
        let id = (!id.is_empty()).then(|| record_id("id", &id, &scope)).transpose()?;
        let mut found = self.node.inquiries.inquiries(&caller.peer.id).await.map_err(status::of)?;
        found.retain(|view| id.is_none_or(|id| view.record.id == id));
        let place = |view: &InquiryView| (view.due, view.record.id);
        let (found, next_page_token) = page(found, (clamp_page_size(page_size), &page_token), place)?;
        let inquiries = found.into_iter().map(|view| v1::Inquiry {
            record: Some(convert::record(view.record, &scope)),
            due: view.due.to_string(),
            asked: view.asked.into_iter().map(asked_party).collect(),
        });
        Ok(Response::new(v1::ListInquiriesResponse { inquiries: inquiries.collect(), next_page_token }))
    }

    async fn list_fitting_records(
        &self,
        request: Request<v1::ListFittingRecordsRequest>,
    ) -> Result<Response<v1::ListRecordsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListFittingRecordsRequest { id, page_size, page_token } = request.into_inner();
        convert::page_size(page_size)?;
        let found = self.node.inquiries.fitting_records(&caller.peer.id, record_id("id", &id, &scope)?).await;
        let (found, next_page_token) =
            page(found.map_err(status::of)?, (clamp_page_size(page_size), &page_token), |record| record.id)?;
        let records = found.into_iter().map(|record| convert::record(record, &scope)).collect();
        Ok(Response::new(v1::ListRecordsResponse { records, next_page_token }))
    }

    async fn reply_to_inquiry(
        &self,
        request: Request<v1::ReplyToInquiryRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let inquiry = (record_id("id", &request.id, &scope)?, parse_optional("etag", &request.etag)?);
        let records = record_versions(&request.records, &scope)?;
        if records.is_empty() != request.decline {
            let problem = if request.decline { FieldProblem::NotAllowed } else { FieldProblem::Required };
            return Err(status::field("records", problem.explained("an answer has records, and a decline has none")));
        }
        let asked = call.request_once(self.node.inquiries.request_reply(&caller.peer.id, inquiry, records)).await;
        let asked = asked.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }
}

fn asked_party((party, state): (MemberId, InquiryState)) -> v1::AskedParty {
    let state = match state {
        InquiryState::NotSent => v1::InquiryState::NotSent,
        InquiryState::Waiting => v1::InquiryState::Waiting,
        InquiryState::ReplyNotSent => v1::InquiryState::ReplyNotSent,
        InquiryState::Declined => v1::InquiryState::Declined,
        InquiryState::Answered => v1::InquiryState::Answered,
    };
    v1::AskedParty { party: party.to_string(), state: state.into() }
}
