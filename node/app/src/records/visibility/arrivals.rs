//! What partners have sent and recalled lately.

use std::collections::BTreeSet;

use comity_core::messages::news::{DAY_MICROS, NEWS_DAYS, NewsEvent, NewsKind};
use comity_core::records::document::{ReadBody, Title};
use comity_core::sharing::view::{Change, ViewName};
use comity_core::{RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::copies::{LIST_MAX_ROWS, StoredCopy};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::view::ReceivedCopy;
use crate::records::visibility::RecordVisibility;

/// The most copies, and the most recalls, that become news: one full set.
const EVENTS_MAX: usize = 1_000;

impl RecordVisibility {
    /// The events that a person may know, in no order, and whether there are more.
    ///
    /// INVARIANT: only what the person may know counts towards the limit, so hidden records change nothing in the answer.
    #[boxed]
    pub(crate) async fn arrivals(&self, person: &SpiffeId, now: Timestamp) -> Result<(Vec<NewsEvent>, bool), AppError> {
        let since = now.as_micros().saturating_sub(NEWS_DAYS * DAY_MICROS);
        let (mut events, mut recalls) = (self.new_copies(person, since).await?, self.new_recalls(person, since).await?);
        let is_incomplete = events.len() > EVENTS_MAX || recalls.len() > EVENTS_MAX;
        events.truncate(EVENTS_MAX);
        recalls.truncate(EVENTS_MAX);
        events.extend(recalls);
        Ok((events, is_incomplete))
    }

    async fn new_copies(&self, person: &SpiffeId, since: i64) -> Result<Vec<NewsEvent>, AppError> {
        let (mut events, mut below) = (Vec::new(), None);
        let mut refused_requests = BTreeSet::new();
        loop {
            let copies = self.store.copies().list(None, below, LIST_MAX_ROWS).await.map_err(InternalError::Store)?;
            let is_last = copies.len() < LIST_MAX_ROWS;
            below = copies.last().map(|copy| copy.position);
            for copy in copies {
                let copy = ReceivedCopy::read(without_long_text(copy))?;
                if !self.may_see_copy(person, &copy) {
                    continue;
                }
                // Copies are in the order of their first arrival, so those that follow an old one are old, too.
                if copy.received.as_micros() < since || events.len() > EVENTS_MAX {
                    return Ok(events);
                }
                let (member, at) = (copy.record.originator(), copy.received);
                let event = |(kind, id)| NewsEvent { record: Some(id), ..NewsEvent::new(kind, Some(member), at) };
                // A node of 0.8.0 can refuse one request twice.
                let is_new = |(kind, id): &(NewsKind, RecordId)| {
                    *kind != NewsKind::DelistingRefused || refused_requests.insert(*id)
                };
                events.extend(meaning(copy).filter(is_new).map(event));
            }
            if is_last {
                return Ok(events);
            }
        }
    }

    async fn new_recalls(&self, person: &SpiffeId, since: i64) -> Result<Vec<NewsEvent>, AppError> {
        let (mut events, mut after) = (Vec::new(), None);
        loop {
            let recalls = self.store.received_recalls().list_after(after, LIST_MAX_ROWS).await;
            let recalls = recalls.map_err(InternalError::Store)?;
            let is_last = recalls.len() < LIST_MAX_ROWS;
            after = recalls.last().map(|recall| recall.recall);
            for recall in recalls {
                if recall.received.as_micros() < since || events.len() > EVENTS_MAX {
                    return Ok(events);
                }
                if self.may_know_recall(person, &recall).await? {
                    let event = NewsEvent::new(NewsKind::Recalled, Some(recall.origin), recall.received);
                    events.push(NewsEvent { record: Some(recall.recall), ..event });
                }
            }
            if is_last {
                return Ok(events);
            }
        }
    }
}

/// The text of a shared record is not needed, and parsing it takes most of the time.
fn without_long_text(mut copy: StoredCopy) -> StoredCopy {
    if let (Some(_), Change::Upsert(documents)) = (shared_as(copy.record), &mut copy.item.change) {
        documents.retain(|document| document.view == ViewName::Discover);
    }
    copy
}

fn shared_as(record: RecordId) -> Option<NewsKind> {
    match record.kind() {
        RecordKind::Proposal => Some(NewsKind::ProposalShared),
        RecordKind::Incident => Some(NewsKind::IncidentShared),
        RecordKind::Evidence => Some(NewsKind::EvidenceShared),
        RecordKind::Opinion
        | RecordKind::DelistingRequest
        | RecordKind::DelistingRefusal
        | RecordKind::Inquiry
        | RecordKind::InquiryReply
        | RecordKind::Request
        | RecordKind::Grant
        | RecordKind::Recall => None,
    }
}

/// The kind of event, and the record that it is about. `None` for requests, which are tasks.
fn meaning(copy: ReceivedCopy) -> Option<(NewsKind, RecordId)> {
    if let Some(kind) = shared_as(copy.record) {
        return Some((kind, copy.record));
    }
    let body = copy.body.map(ReadBody::upgraded)?;
    match body.title_code() {
        Title::Opinion { proposal, .. } if proposal.originator() == copy.record.originator() => {
            Some((NewsKind::Answered, proposal))
        }
        Title::Opinion { proposal, .. } => Some((NewsKind::Commented, proposal)),
        Title::DelistingRefusal { request } => Some((NewsKind::DelistingRefused, request)),
        Title::ReleaseGranted { record, .. } => Some((NewsKind::ReleaseGranted, record)),
        Title::ReleaseRefused { record, .. } => Some((NewsKind::ReleaseRefused, record)),
        Title::InquiryAnswered { inquiry } | Title::InquiryDeclined { inquiry } => {
            Some((NewsKind::InquiryReplied, inquiry))
        }
        Title::Text { .. }
        | Title::Inquiry { .. }
        | Title::DelistingRequest { .. }
        | Title::ReleaseRequest { .. }
        | Title::Recall { .. } => None,
    }
}
