//! Requests for delisting.

use comity_core::list::{BallotId, EntryId};
use comity_core::records::document::Document;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use serde::Serialize;

use super::approval::Approval;
use super::entry::Entry;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_optional, states};

/// A request that an entry be delisted.
#[derive(Debug, Clone, Serialize)]
pub struct DelistingRequest {
    /// The record that contains it.
    pub id: RecordId,
    pub entry: EntryId,
    /// The member that registered it.
    pub member: MemberId,
    /// The member that must answer it.
    pub proposer: MemberId,
    /// The day on which the request arrived.
    pub received: Date,
    /// The last day for an answer.
    pub due: Date,
    /// The end of that day.
    pub due_time: Option<Timestamp>,
    /// What the answering member should know.
    pub note: String,
    /// The writer of the request. Only the member that registered it has this.
    pub from: String,
    pub state: DelistingState,
    /// By its ballot or in another way.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_left_list: bool,
    /// The ballot on the delisting.
    #[serde(serialize_with = "crate::wire::or_empty")]
    pub ballot: Option<BallotId>,
    /// Why it was refused.
    #[serde(rename = "because")]
    pub reason: String,
    /// When this node registered or received it.
    #[serde(skip)]
    pub create_time: Option<Timestamp>,
    /// When this node wrote or received its refusal.
    #[serde(skip)]
    pub refuse_time: Option<Timestamp>,
    /// The marking of the request, in one line.
    pub banner: String,
}

states! {
    pub enum DelistingState from v1::DelistingState {
        /// The proposer does not see it: nobody has approved it yet, no policy allows it, or the proposer's node cannot read it.
        NotSent = "not_sent",
        /// The proposer has to answer, also after a ballot on the delisting was rejected.
        Waiting = "waiting",
        /// A ballot on the delisting is open, or was adopted.
        Tabled = "tabled",
        Refused = "refused",
        /// The entry has left the list in another way.
        LeftList = "left_list",
    }
}

/// A request that this member received.
#[derive(Debug, Clone)]
pub struct NewDelistingRequest {
    pub entry: EntryId,
    pub received: Date,
    /// The last day for an answer.
    pub due: Date,
    /// Who wrote, and how to reach them. It stays on this member's node.
    pub from: String,
    /// For the member that has to answer.
    pub note: String,
}

impl DelistingRequest {
    /// The request that an approval would refuse, and the name in its entry. `None` for any other approval.
    ///
    /// It is not in the approval's details, which must not change while it waits.
    pub async fn refused_by(node: &Node, approval: &Approval) -> Result<Option<(Self, String)>, CallError> {
        let mut documents =
            approval.details.iter().flat_map(|details| &details.records).filter_map(|it| it.own_document());
        let Some(id) =
            documents.find_map(|it| if let Document::DelistingRefusal(it) = it { Some(it.request) } else { None })
        else {
            return Ok(None);
        };
        let Some(request) = Self::all(node).await?.into_iter().find(|request| request.id == id) else {
            return Ok(None);
        };
        let name = Entry::get(node, &request.entry).await?.subject;
        Ok(Some((request, name)))
    }

    /// The requests that this member registered or has to answer, the earliest deadline first.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let pages = collect(usize::MAX, |_, page_token| async move {
            // The node reads all requests for every page, so it is asked for all at once.
            let request = v1::ListDelistingRequestsRequest { page_size: 0, page_token };
            let page = node.delistings().list_delisting_requests(request).await?.into_inner();
            Ok((page.requests, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    pub async fn register(node: &Node, new: NewDelistingRequest) -> Result<DelistingAnswer, CallError> {
        let request = v1::RegisterDelistingRequestRequest {
            entry: new.entry.to_string(),
            received: new.received.to_string(),
            due: new.due.to_string(),
            from: new.from,
            note: new.note,
            request_id: node.request_id(),
        };
        DelistingAnswer::read(node.delistings().register_delisting_request(request).await?.into_inner())
    }

    /// Answers that the entry stays on the list.
    pub async fn refuse(node: &Node, id: RecordId, reason: String) -> Result<DelistingAnswer, CallError> {
        let request =
            v1::RefuseDelistingRequestRequest { id: id.to_string(), because: reason, request_id: node.request_id() };
        DelistingAnswer::read(node.delistings().refuse_delisting_request(request).await?.into_inner())
    }

    fn read(request: v1::DelistingRequest) -> Result<Self, CallError> {
        Ok(Self {
            id: parse("id", &request.id)?,
            entry: parse("entry", &request.entry)?,
            member: parse("member", &request.member)?,
            proposer: parse("proposer", &request.proposer)?,
            received: parse("received", &request.received)?,
            due: parse("due", &request.due)?,
            due_time: instant(request.due_time.as_ref()),
            create_time: instant(request.create_time.as_ref()),
            refuse_time: instant(request.refuse_time.as_ref()),
            state: request.state().into(),
            has_left_list: request.has_left_list,
            ballot: parse_optional("ballot", &request.ballot)?,
            note: request.note,
            from: request.from,
            reason: request.because,
            banner: request.banner,
        })
    }
}

/// The result of registering or refusing a request.
#[derive(Debug, Clone)]
pub struct DelistingAnswer {
    /// The record that was made.
    pub id: RecordId,
    /// `None` if no other member is involved: then it is done.
    pub pending: Option<PendingDelivery>,
}

/// A record that is sent to another member once a second person has approved it.
#[derive(Debug, Clone)]
pub struct PendingDelivery {
    pub to: MemberId,
    pub approval: Approval,
}

impl DelistingAnswer {
    fn read(answer: v1::DelistingAnswer) -> Result<Self, CallError> {
        let pending = match answer.approval {
            Some(approval) => Some(PendingDelivery { to: parse("to", &answer.to)?, approval: approval.try_into()? }),
            None => None,
        };
        Ok(Self { id: parse("id", &answer.id)?, pending })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waiting() -> v1::DelistingRequest {
        v1::DelistingRequest {
            id: "DE-O-8K3M9QXT2V4N6R7W".into(),
            entry: "CW-2026-0001".into(),
            member: "DE".into(),
            proposer: "FR".into(),
            received: "2026-12-01".into(),
            due: "2027-03-01".into(),
            state: v1::DelistingState::Waiting.into(),
            ..Default::default()
        }
    }

    #[test]
    fn a_request_has_the_released_json() {
        assert_eq!(
            serde_json::to_string(&DelistingRequest::read(waiting()).unwrap()).unwrap(),
            r#"{"id":"DE-O-8K3M9QXT2V4N6R7W","entry":"CW-2026-0001","member":"DE","proposer":"FR","received":"2026-12-01","due":"2027-03-01","due_time":null,"note":"","from":"","state":"waiting","ballot":"","because":"","banner":""}"#
        );
    }

    #[test]
    fn a_newer_state_is_unknown_and_an_invalid_day_is_an_error() {
        let newer = DelistingRequest::read(v1::DelistingRequest { state: 99, ..waiting() });
        assert_eq!(newer.unwrap().state, DelistingState::Unknown);
        let invalid = DelistingRequest::read(v1::DelistingRequest { due: "soon".into(), ..waiting() });
        assert_eq!(invalid.unwrap_err(), CallError::InvalidAnswer { field: "due" });
    }
}
