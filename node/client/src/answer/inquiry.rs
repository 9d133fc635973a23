//! Requests for assistance.

use std::collections::BTreeMap;

use comity_core::{MemberId, RecordId, VersionId};
use comity_proto::v1;
use jiff::civil::Date;
use serde::Serialize;

use super::approval::Approval;
use super::record::Record;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{parse, states, text_or_empty};

/// A request, and who has replied to it.
#[derive(Debug, Clone, Serialize)]
pub struct InquiryStatus {
    #[serde(flatten)]
    pub record: Record,
    /// The last day for a reply.
    pub due: Date,
    /// For a received request, only this member.
    pub asked: BTreeMap<MemberId, InquiryState>,
}

states! {
    pub enum InquiryState from v1::InquiryState {
        /// The party does not see the request: no policy allows it, the share has ended, or the party's node is too old.
        NotSent = "not_sent",
        Waiting = "waiting",
        /// This member has replied, and the asker does not see the reply.
        ReplyNotSent = "reply_not_sent",
        Declined = "declined",
        Answered = "answered",
    }
}

impl InquiryStatus {
    /// All requests that are not withdrawn, the earliest deadline first; or the one with this id.
    pub async fn list(node: &Node, id: Option<RecordId>) -> Result<Vec<Self>, CallError> {
        let pages = collect(usize::MAX, |page_size, page_token| async move {
            let request = v1::ListInquiriesRequest { page_size, page_token, id: text_or_empty(id) };
            let page = node.inquiries().list_inquiries(request).await?.into_inner();
            Ok((page.inquiries, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    /// The records on this node that may fit a request.
    pub async fn fitting_records(node: &Node, id: RecordId) -> Result<Vec<Record>, CallError> {
        let pages = collect(usize::MAX, |page_size, page_token| async move {
            let request = v1::ListFittingRecordsRequest { id: id.to_string(), page_size, page_token };
            let page = node.inquiries().list_fitting_records(request).await?.into_inner();
            Ok((page.records, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Record::read).collect()
    }

    /// Requests approval of an answer with these records, or of a decline for `None`.
    pub async fn reply(
        node: &Node,
        (id, etag): (RecordId, Option<VersionId>),
        records: Option<&[RecordId]>,
    ) -> Result<Approval, CallError> {
        let current = |id: &RecordId| v1::RecordVersion { id: id.to_string(), etag: String::new() };
        let request = v1::ReplyToInquiryRequest {
            id: id.to_string(),
            etag: text_or_empty(etag),
            records: records.unwrap_or_default().iter().map(current).collect(),
            decline: records.is_none(),
            request_id: node.request_id(),
        };
        node.inquiries().reply_to_inquiry(request).await?.into_inner().try_into()
    }

    fn read(inquiry: v1::Inquiry) -> Result<Self, CallError> {
        let asked = inquiry.asked.iter().map(|it| Ok((parse("asked.party", &it.party)?, it.state().into())));
        Ok(Self {
            asked: asked.collect::<Result<_, CallError>>()?,
            due: parse("due", &inquiry.due)?,
            record: Record::read(inquiry.record.ok_or(CallError::InvalidAnswer { field: "record" })?)?,
        })
    }
}
