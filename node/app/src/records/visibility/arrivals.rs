//! What partners have sent, corrected, retracted and recalled lately.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{EntryId, entry_of_proposal};
use comity_core::messages::news::{DAY_MICROS, NEWS_DAYS, NewsEvent, NewsKind};
use comity_core::records::document::{ReadBody, Title};
use comity_core::sharing::view::{Change, ViewName};
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::copies::{LIST_MAX_ROWS, StoredCopy};
use comity_store::records::markings::{EndsOfCopy, MarkedVersion};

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
        let since = Timestamp::from_micros(now.as_micros() - NEWS_DAYS * DAY_MICROS).unwrap_or(now);
        let ends = self.store.markings().ends_since(since).await.map_err(InternalError::Store)?;
        let mut records = self.new_copies(person, since).await?;
        records.extend(ends.keys());
        let mut events = Vec::new();
        for records in Vec::from_iter(records).chunks(LIST_MAX_ROWS) {
            events.extend(self.changes_of(person, records, &ends).await?);
        }
        events.retain(|event| event.time >= since);
        events.sort_by_key(|event| Reverse(event.time));
        // A node of 0.8.0 can refuse one request twice.
        let mut refused_requests = BTreeSet::new();
        events.retain(|event| event.kind != NewsKind::DelistingRefused || refused_requests.insert(event.record));
        let mut recalls = self.new_recalls(person, since).await?;
        let is_incomplete = events.len() > EVENTS_MAX || recalls.len() > EVENTS_MAX;
        events.truncate(EVENTS_MAX);
        recalls.truncate(EVENTS_MAX);
        events.extend(recalls);
        Ok((events, is_incomplete))
    }

    /// When the first version of a corrected copy came, among those that the person is cleared for. `None` for an own
    /// record, and if they can know of no other version.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn first_received(&self, person: &SpiffeId, record: RecordId) -> Result<Option<Timestamp>, AppError> {
        if record.originator() == self.members.member() {
            return Ok(None);
        }
        let history = self.marking_history(record).await?;
        let cleared = self.cleared_versions(person, record, &history);
        let is_corrected = cleared.array_windows().any(|[earlier, later]| earlier.version != later.version);
        Ok(cleared.first().filter(|_| is_corrected).map(|first| first.since))
    }

    /// The newest copies that the person may see, and that have come since a time.
    async fn new_copies(&self, person: &SpiffeId, since: Timestamp) -> Result<BTreeSet<RecordId>, AppError> {
        let mut found = BTreeSet::new();
        let mut events = 0;
        let mut below = None;
        loop {
            let copies = self.store.copies().list(None, below, LIST_MAX_ROWS).await.map_err(InternalError::Store)?;
            let is_last = copies.len() < LIST_MAX_ROWS;
            below = copies.last().map(|copy| copy.position);
            for copy in copies {
                let copy = ReceivedCopy::read(without_long_text(copy))?;
                if !self.may_see_copy(person, &copy) {
                    continue;
                }
                // Copies are in the order of their first arrival, so those that follow an old one came first earlier.
                if copy.received < since || events > EVENTS_MAX {
                    return Ok(found);
                }
                found.insert(copy.record);
                events += usize::from(meaning(copy).is_some());
            }
            if is_last {
                return Ok(found);
            }
        }
    }

    /// The last event of each of these records that the person may know.
    ///
    /// INVARIANT: a version that they are not cleared for ends the one before it like a retraction, and says no more.
    async fn changes_of(
        &self,
        person: &SpiffeId,
        records: &[RecordId],
        ends: &BTreeMap<RecordId, EndsOfCopy>,
    ) -> Result<Vec<NewsEvent>, AppError> {
        let mut copies = BTreeMap::new();
        for copy in self.store.copies().get_many(records).await.map_err(InternalError::Store)? {
            let copy = ReceivedCopy::read(without_long_text(copy))?;
            copies.extend(self.may_see_copy(person, &copy).then_some((copy.record, copy)));
        }
        let mut events = Vec::new();
        for (record, history) in self.store.markings().histories(records).await.map_err(InternalError::Store)? {
            let cleared = self.cleared_versions(person, record, &history);
            if let Some(copy) = copies.remove(&record) {
                let entry = self.entry_of_refusal(&copy);
                events.extend(event_of_copy(copy, &cleared).map(|event| NewsEvent { entry, ..event }));
            } else if let Some(ended) = cleared.last().and_then(|last| ends.get(&record)?.get(&last.since))
                && !self.is_recalled(record).await?
            {
                events.push(event(NewsKind::Unavailable, record, record.originator(), *ended));
            }
        }
        Ok(events)
    }

    /// The entry that stays on the list, if a copy is the refusal to delist it.
    fn entry_of_refusal(&self, copy: &ReceivedCopy) -> Option<EntryId> {
        let ReadBody::DelistingRefusal(refusal) = copy.body.clone()?.upgraded() else { return None };
        self.consensus.read(|list| entry_of_proposal(list, refusal.about).cloned())
    }

    /// A recall is news of its own, for everybody who was cleared for a version.
    async fn is_recalled(&self, record: RecordId) -> Result<bool, AppError> {
        Ok(!self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?.is_empty())
    }

    async fn new_recalls(&self, person: &SpiffeId, since: Timestamp) -> Result<Vec<NewsEvent>, AppError> {
        let (mut events, mut after) = (Vec::new(), None);
        loop {
            let recalls = self.store.received_recalls().list_after(after, LIST_MAX_ROWS).await;
            let recalls = recalls.map_err(InternalError::Store)?;
            let is_last = recalls.len() < LIST_MAX_ROWS;
            after = recalls.last().map(|recall| recall.recall);
            for recall in recalls {
                if recall.received < since || events.len() > EVENTS_MAX {
                    return Ok(events);
                }
                if self.may_know_recall(person, &recall).await? {
                    events.push(event(NewsKind::Recalled, recall.recall, recall.origin, recall.received));
                }
            }
            if is_last {
                return Ok(events);
            }
        }
    }
}

fn event(kind: NewsKind, record: RecordId, member: MemberId, at: Timestamp) -> NewsEvent {
    NewsEvent { record: Some(record), ..NewsEvent::new(kind, Some(member), at) }
}

/// `cleared` are the versions that the reader is cleared for, the oldest first.
fn event_of_copy(copy: ReceivedCopy, cleared: &[&MarkedVersion]) -> Option<NewsEvent> {
    let record = copy.record;
    let received = copy.received;
    let before = cleared.iter().rfind(|version| version.since < received);
    if before.is_some_and(|before| before.version != copy.discover.version) {
        let first_received = cleared.first().map(|first| first.since);
        return Some(NewsEvent { first_received, ..event(NewsKind::Corrected, record, record.originator(), received) });
    }
    meaning(copy).map(|(kind, about)| event(kind, about, record.originator(), received))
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
        Title::CoveringNote { proposal } => Some((NewsKind::CoveringNote, proposal)),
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

#[cfg(test)]
#[path = "arrivals_tests.rs"]
mod tests;
