//! Requests for delisting.

use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::Approval;
use crate::wire::{instant, lower};

/// A request that an entry be removed from the list.
#[derive(Debug, Clone, Serialize)]
pub struct DelistingRequest {
    /// The id of the opinion that contains it.
    pub id: String,
    pub entry: String,
    /// The member that registered it.
    pub member: String,
    /// The member that must answer it.
    pub proposer: String,
    /// The day on which the request arrived.
    pub received: String,
    /// The last day for an answer.
    pub due: String,
    /// The end of that day.
    pub due_time: Option<Timestamp>,
    /// What the answering member should know.
    pub note: String,
    /// The writer of the request. Only the member that registered it has this.
    pub from: String,
    /// `not_sent`, `waiting`, `tabled`, `refused` or `left_list`.
    pub state: String,
    /// The ballot on the delisting, if there is one.
    pub ballot: String,
    /// Why it was refused.
    pub because: String,
    /// The marking of the request, in one line.
    pub banner: String,
}

impl From<v1::DelistingRequest> for DelistingRequest {
    fn from(request: v1::DelistingRequest) -> Self {
        Self {
            state: lower(request.state().as_str_name(), "DELISTING_STATE"),
            due_time: instant(request.due_time.as_ref()),
            id: request.id,
            entry: request.entry,
            member: request.member,
            proposer: request.proposer,
            received: request.received,
            due: request.due,
            note: request.note,
            from: request.from,
            ballot: request.ballot,
            because: request.because,
            banner: request.banner,
        }
    }
}

/// The result of registering or refusing a request.
#[derive(Debug, Clone)]
pub struct DelistingAnswer {
    /// The id of the record that was made.
    pub id: String,
    /// The action that waits for another person. `None` if no other member is involved: then it is done.
    pub approval: Option<Approval>,
    /// The member to which the record will be sent.
    pub to: String,
}

impl From<v1::DelistingAnswer> for DelistingAnswer {
    fn from(answer: v1::DelistingAnswer) -> Self {
        Self { id: answer.id, approval: answer.approval.map(Approval::from), to: answer.to }
    }
}
