//! What has become of each request for delisting. That follows from the records and the list, and is not stored.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{Ballot, BallotState, EntryId, ListState, Motion};
use comity_core::messages::news::may_precede;
use comity_core::records::delisting::DelistingRequest;
use comity_core::records::document::ReadBody;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp};

use crate::boxed::boxed;
use crate::delistings::{DelistingState, DelistingView, Delistings, UndeliveredRequest};
use crate::error::AppError;
use crate::records::Position;
use crate::records::view::RecordView;

impl Delistings {
    /// Requests that this member registered, and those that it has to answer, as far as a person may see them. The one
    /// that is due first comes first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn delisting_requests(&self, person: &SpiffeId) -> Result<Vec<DelistingView>, AppError> {
        let messages = self.messages(person).await?;
        let refusals = Refusals::among(&messages);
        let petitioners = self.petitioners().await?;
        let mut views = Vec::new();
        for message in &messages {
            let ReadBody::DelistingRequest(request) = &message.content else { continue };
            let petitioner = petitioners.get(&message.id.to_string()).cloned().unwrap_or_default();
            views.extend(self.consensus.read(|list| view_of(list, message, request, &refusals, petitioner)));
        }
        views.sort_by_key(|view| (view.due, view.id));
        Ok(views)
    }

    /// This member's and partners', unless they were withdrawn or recalled, as far as a person may see them.
    async fn messages(&self, person: &SpiffeId) -> Result<Vec<Message>, AppError> {
        let mut messages = Vec::new();
        for start in [Position::OWN, Position::RECEIVED] {
            // In either form, they have the id of an opinion.
            let in_force =
                self.record_reader.all_of(person, RecordKind::Opinion, &|it| !it.is_taken_back(), start).await?;
            messages.extend(in_force.into_iter().filter_map(Message::of));
        }
        Ok(messages)
    }
}

/// A request or a refusal, in either form.
struct Message {
    id: RecordId,
    content: ReadBody,
    /// When it was written or received.
    at: Timestamp,
    /// For this member's record, the partners that see it. `None` for a received one.
    seen_by: Option<BTreeSet<MemberId>>,
    /// The partners with which it is shared, and that see nothing of it.
    without_access: BTreeMap<MemberId, NoAccess>,
}

impl Message {
    /// `None` for any other record.
    fn of(record: RecordView) -> Option<Self> {
        let id = record.id();
        let content = record.body()?.upgraded();
        if !matches!(content, ReadBody::DelistingRequest(_) | ReadBody::DelistingRefusal(_)) {
            return None;
        }
        Some(match record {
            RecordView::Own(own) => {
                // INVARIANT: a share that gives no access does not count as sent.
                let seen_by = own.row.shares.keys().copied().filter(|party| own.is_seen_by(*party)).collect();
                Self { id, content, at: own.row.created, seen_by: Some(seen_by), without_access: own.without_access }
            }
            RecordView::Received(copy) => {
                Self { id, content, at: copy.received, seen_by: None, without_access: BTreeMap::new() }
            }
        })
    }

    fn undelivered_to(&self, to: MemberId) -> Option<UndeliveredRequest> {
        let cause = *self.without_access.get(&to).filter(|_| !self.is_visible_to(to))?;
        let is_refusal = matches!(self.content, ReadBody::DelistingRefusal(_));
        Some(UndeliveredRequest { to, is_refusal, cause })
    }

    /// Whether a member knows this record. Only then does it have an effect for that member.
    fn is_visible_to(&self, member: MemberId) -> bool {
        self.id.originator() == member || self.seen_by.as_ref().is_none_or(|parties| parties.contains(&member))
    }
}

#[derive(Default)]
struct Refusals<'a> {
    /// The reason and the record of each that counts, by its request and the proposal of the entry.
    given: BTreeMap<(RecordId, RecordId), (&'a str, &'a Message)>,
    /// By their requests.
    undelivered: BTreeMap<RecordId, UndeliveredRequest>,
}

impl<'a> Refusals<'a> {
    fn among(messages: &'a [Message]) -> Self {
        let mut refusals = Self::default();
        // INVARIANT: of two refusals the one with the smaller id counts, so that both ministries show the same.
        let mut messages: Vec<&Message> = messages.iter().collect();
        messages.sort_by_key(|message| std::cmp::Reverse(message.id));
        for message in messages {
            let ReadBody::DelistingRefusal(refusal) = &message.content else { continue };
            let asker = refusal.request.originator();
            // INVARIANT: a refusal counts only if it is the proposer's, and is visible to the member that asked.
            if message.id.originator() == refusal.about.originator() && message.is_visible_to(asker) {
                refusals.given.insert((refusal.request, refusal.about), (&refusal.reason, message));
            }
            if let Some(undelivered) = message.undelivered_to(asker) {
                refusals.undelivered.insert(refusal.request, undelivered);
            }
        }
        refusals
    }
}

/// `None` if the request is not about the entry's own proposal, and so has no effect.
fn view_of(
    list: &ListState,
    message: &Message,
    request: &DelistingRequest,
    refusals: &Refusals<'_>,
    petitioner: String,
) -> Option<DelistingView> {
    let entry = list.entry(&request.entry).filter(|entry| entry.proposal == request.about)?;
    // A merger answers nothing: the applicant is still listed, and the member that was asked still owes the answer.
    let present = list.after_mergers(&entry.id)?;
    let mut ballot = ballot_since(list, request, message.at, &present.id);
    let is_rejected = |ballot: &&Ballot| matches!(ballot.state, BallotState::Rejected(_));
    let mut undelivered = None;
    let mut refusal = None;
    // A refusal stays the answer, whatever becomes of the entry later: the applicant may be contesting it.
    let state = if let Some(&(reason, record)) = refusals.given.get(&(message.id, request.about)) {
        refusal = Some(record);
        ballot = ballot.filter(is_rejected);
        DelistingState::Refused(reason.to_owned())
    } else if !ballot.as_ref().is_none_or(is_rejected) {
        DelistingState::Tabled
    } else if !present.is_listed() {
        DelistingState::LeftList
    } else if !message.is_visible_to(entry.proposer) {
        undelivered = message.undelivered_to(entry.proposer);
        DelistingState::NotSent
    } else {
        undelivered = refusals.undelivered.get(&message.id).copied();
        DelistingState::Waiting
    };
    Some(DelistingView {
        id: message.id,
        marking: request.marking.clone(),
        entry: present.id.clone(),
        proposal: request.about,
        received: request.received,
        due: request.due,
        due_time: request.due_time(),
        note: request.note.clone(),
        proposer: entry.proposer,
        from: petitioner,
        state,
        ballot: ballot.map(|ballot| ballot.id),
        has_left_list: !present.is_listed(),
        undelivered,
        created: message.at,
        refused: refusal.map(|record| record.at),
        refusal: refusal.map(|record| record.id),
    })
}

/// The latest ballot on the entry's delisting that was tabled after the request, and that answers it.
fn ballot_since<'a>(
    list: &'a ListState,
    request: &DelistingRequest,
    has_had: Timestamp,
    present: &EntryId,
) -> Option<&'a Ballot> {
    let asked = request.received.to_zoned_datetime(jiff::tz::TimeZone::UTC).ok()?.timestamp();
    let mut newest_first = list.ballots().rev().take_while(|ballot| ballot.tabled_at.to_jiff() >= asked);
    newest_first.find(|ballot| {
        let delists_it = matches!(&ballot.motion, Motion::Delist { entry, .. } if entry == present);
        delists_it && answers(&ballot.state, ballot.tabled_at, has_had)
    })
}

/// Whether a ballot answers a request that this node `has_had` since a time. The day on which the request was received
/// does not say whether it came before a ballot of that day.
fn answers(state: &BallotState, tabled_at: Timestamp, has_had: Timestamp) -> bool {
    match state {
        BallotState::Open | BallotState::Adopted(_) => true,
        BallotState::Rejected(_) => may_precede(has_had, tabled_at),
        BallotState::Withdrawn => false,
    }
}

#[cfg(test)]
mod tests {
    use comity_core::list::Rejection;

    use super::*;

    #[test]
    fn a_rejected_delisting_answers_no_request_of_later_that_day() {
        let at = |time: &str| format!("2027-03-04T{time}:00Z").parse::<Timestamp>().unwrap();
        let rejected = BallotState::Rejected(Rejection::Kept);
        assert!(answers(&rejected, at("10:00"), at("09:00")));
        assert!(!answers(&rejected, at("10:00"), at("11:00")));
        assert!(answers(&BallotState::Open, at("10:00"), at("11:00")));
    }
}
