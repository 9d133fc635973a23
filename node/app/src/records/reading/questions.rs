//! The conversations on proposals: questions, opinions and replies, and which questions are open.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::conversation::{self, Message, MessageRole};
use comity_core::records::document::{CoveringNote, ReadBody, Stance};
use comity_core::sharing::holder::HolderState;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::{MemberId, RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::records::message_times::MessageKey;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::Position;
use crate::records::reading::RecordReader;
use crate::records::view::{OwnRecord, RecordView};

/// What this member and its partners have sent each other on one proposal.
///
/// INVARIANT: it has only what its reader may see, so a hidden reply answers no question.
#[derive(Debug, Default)]
pub struct Conversation {
    pub messages: Vec<(Message, MessageRole)>,
    pub open_questions: BTreeSet<RecordId>,
    /// The support that was written or received before the present version of the proposal.
    pub earlier_support: BTreeSet<RecordId>,
    /// Also requests for delisting and their refusals, and own messages that are not approved.
    pub(crate) records: Vec<RecordView>,
}

impl Conversation {
    /// The open questions, the oldest first.
    pub(crate) fn open(&self) -> Vec<&RecordView> {
        let open = self.records.iter().filter(|record| self.open_questions.contains(&record.id()));
        let mut open: Vec<&RecordView> = open.collect();
        open.sort_by_key(|record| record.time());
        open
    }

    /// The concern of each partner that has not supported the proposal since.
    pub(crate) fn concerns(&self) -> Vec<&RecordView> {
        let mut positions: Vec<(&RecordView, Stance)> =
            self.records.iter().filter_map(|record| Some((record, received_stance(record)?))).collect();
        positions.retain(|(_, stance)| *stance != Stance::Question);
        positions.sort_by_key(|(record, _)| record.arrival());
        let newest: BTreeMap<MemberId, _> = positions.into_iter().map(|it| (it.0.id().originator(), it)).collect();
        newest.into_values().filter(|(_, stance)| *stance == Stance::Concern).map(|(record, _)| record).collect()
    }

    /// Whether the sender of a message has got a reply since.
    pub(crate) fn has_reply_to(&self, record: RecordId) -> bool {
        let mut received = self.messages.iter().filter(|(message, _)| message.record == record);
        received.any(|(message, _)| conversation::is_answered(message, &self.messages))
    }

    /// The newest covering note.
    pub(crate) fn covering_note(&self) -> Option<(&RecordView, CoveringNote)> {
        let notes = self.records.iter().filter_map(|record| Some((record, covering_note(record)?)));
        notes.max_by_key(|(record, _)| record.arrival())
    }
}

/// The stance of a partner's opinion on a proposal of another member. `None` for any other record.
pub(crate) fn received_stance(record: &RecordView) -> Option<Stance> {
    let RecordView::Received(copy) = record else { return None };
    let ReadBody::Opinion(opinion) = copy.body.clone()?.upgraded() else { return None };
    (opinion.about.originator() != copy.record.originator()).then_some(opinion.stance)
}

/// Whether it is a member's support for a proposal of another member.
fn is_support(record: &RecordView) -> bool {
    let Some(ReadBody::Opinion(opinion)) = record.body().map(ReadBody::upgraded) else { return false };
    opinion.stance.is_support() && opinion.about.originator() != record.id().originator()
}

pub(crate) fn covering_note(record: &RecordView) -> Option<CoveringNote> {
    let ReadBody::Opinion(opinion) = record.body()? else { return None };
    opinion.covering_note().filter(|_| opinion.about.originator() == record.id().originator())
}

impl RecordReader {
    /// The conversation on one proposal.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn conversation(&self, person: &SpiffeId, proposal: RecordId) -> Result<Conversation, AppError> {
        Ok(self.conversations(person, &[proposal].into()).await?.remove(&proposal).unwrap_or_default())
    }

    /// The conversations in which a partner has a question or a concern, by their proposals.
    pub(crate) async fn conversations_with_doubts(
        &self,
        person: &SpiffeId,
    ) -> Result<BTreeMap<RecordId, Conversation>, AppError> {
        let has_doubt = |it: &RecordView| matches!(received_stance(it), Some(Stance::Question | Stance::Concern));
        let asked = self.all_of(person, RecordKind::Opinion, &has_doubt, Position::RECEIVED).await?;
        self.conversations(person, &asked.iter().filter_map(RecordView::about).collect()).await
    }

    /// The conversations on these proposals. One without any record is left out.
    pub(crate) async fn conversations(
        &self,
        person: &SpiffeId,
        proposals: &BTreeSet<RecordId>,
    ) -> Result<BTreeMap<RecordId, Conversation>, AppError> {
        let mut found = BTreeMap::<RecordId, Conversation>::new();
        if proposals.is_empty() {
            return Ok(found);
        }
        let is_wanted = |it: &RecordView| !it.is_taken_back() && it.about().is_some_and(|id| proposals.contains(&id));
        let mut records = self.all_of(person, RecordKind::Opinion, &is_wanted, Position::OWN).await?;
        records.extend(self.all_of(person, RecordKind::Opinion, &is_wanted, Position::RECEIVED).await?);
        let ids: Vec<RecordId> = records.iter().map(RecordView::id).collect();
        let times = self.store.message_times().of(&ids).await.map_err(InternalError::Store)?;
        for record in records {
            let Some(proposal) = record.about() else { continue };
            let of_proposal = found.entry(proposal).or_default();
            let role = role(&record);
            of_proposal.messages.extend(messages(&record, &times).into_iter().map(|message| (message, role)));
            of_proposal.records.push(record);
        }
        for (proposal, of_proposal) in &mut found {
            let has_question = of_proposal.messages.iter().any(|(_, role)| *role == MessageRole::Question);
            let support = Vec::from_iter(of_proposal.records.iter().filter(|record| is_support(record)));
            if !has_question && support.is_empty() {
                continue;
            }
            let held = self.visible_if_any(person, *proposal).await?;
            let is_earlier = |record: &&RecordView| held.as_ref().is_some_and(|held| record.time() < held.time());
            of_proposal.earlier_support = support.into_iter().filter(is_earlier).map(RecordView::id).collect();
            of_proposal.open_questions = open_questions(&of_proposal.messages, held.as_ref());
        }
        Ok(found)
    }

    /// The partners among `parties` that have asked an open question since an own reply was written.
    pub(crate) async fn askers_since(
        &self,
        person: &SpiffeId,
        reply: RecordId,
        parties: &[MemberId],
    ) -> Result<BTreeSet<MemberId>, AppError> {
        let reply = self.visible_if_any(person, reply).await?.filter(|record| role(record) == MessageRole::Reply);
        let Some((proposal, written)) = reply.and_then(|reply| Some((reply.about()?, reply.time()))) else {
            return Ok(BTreeSet::new());
        };
        let conversation = self.conversation(person, proposal).await?;
        let since = conversation.open().into_iter().filter(|question| question.time() > written);
        Ok(since.map(|question| question.id().originator()).filter(|asker| parties.contains(asker)).collect())
    }
}

pub(crate) fn role(record: &RecordView) -> MessageRole {
    record.body().map(ReadBody::upgraded).map_or(MessageRole::Other, |body| MessageRole::of(record.id(), &body))
}

fn open_questions(messages: &[(Message, MessageRole)], proposal: Option<&RecordView>) -> BTreeSet<RecordId> {
    conversation::open_questions(messages, |partner| match proposal {
        Some(view @ RecordView::Own(own)) => !view.is_taken_back() && own.is_seen_by(partner),
        Some(RecordView::Received(_)) => true,
        None => false,
    })
}

/// A message without a stored time has that of this node's own record of it.
fn messages(record: &RecordView, times: &BTreeMap<MessageKey, Timestamp>) -> Vec<Message> {
    let stored = |party| times.get(&(record.id(), record.version(), party)).copied();
    match record {
        RecordView::Received(copy) => {
            let partner = copy.record.originator();
            vec![Message { record: copy.record, partner, sent: stored(partner).or(Some(copy.received)) }]
        }
        RecordView::Own(own) => {
            let parties = own.row.shares.keys().copied().filter(|party| own.is_seen_by(*party));
            parties.filter_map(|partner| own_message(own, partner, stored(partner))).collect()
        }
    }
}

/// `None` if the partner only knows that the record exists.
fn own_message(own: &OwnRecord, partner: MemberId, stored: Option<Timestamp>) -> Option<Message> {
    let copies = own.holders.iter().filter(|it| it.party == partner && it.version == own.row.version);
    let copy = copies.filter(|it| it.state != HolderState::Retracting).max_by_key(|it| it.since);
    if copy.is_some_and(|copy| copy.view < ReleaseLevel::Read) {
        return None;
    }
    Some(Message { record: own.row.id, partner, sent: stored.or(copy.map(|copy| copy.since)) })
}
