//! The order of the messages on a proposal, and which questions are open.
//!
//! INVARIANT: a message has the signed time of the page that first carried its text. Both ministries know that time, so
//! they see the same order and the same open questions, also if two messages cross.

use std::collections::{BTreeMap, BTreeSet};

use crate::members::member::MemberId;
use crate::records::document::{ReadBody, Stance};
use crate::records::record::RecordId;
use crate::values::timestamp::Timestamp;

/// A record on its way between a proposal's originator and one partner. A reply to two partners is two messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    pub record: RecordId,
    pub partner: MemberId,
    /// `None` if it is approved and not yet sent. It will then come after all that has arrived so far.
    pub sent: Option<Timestamp>,
}

/// What a message does in its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageRole {
    Question,
    /// It is from the proposal's originator.
    Reply,
    /// It neither asks nor answers.
    Other,
}

impl MessageRole {
    /// The role of a record with this content.
    pub fn of(record: RecordId, body: &ReadBody) -> Self {
        match body {
            ReadBody::Opinion(opinion) if opinion.covering_note().is_some() => Self::Other,
            ReadBody::Opinion(opinion) if opinion.about.originator() == record.originator() => Self::Reply,
            ReadBody::Opinion(opinion) if opinion.stance == Stance::Question => Self::Question,
            _ => Self::Other,
        }
    }
}

impl Message {
    fn place(&self) -> (Timestamp, RecordId) {
        (self.sent.unwrap_or(Timestamp::MAX), self.record)
    }
}

/// The questions on one proposal that no later reply to their partner answers. While a partner does not have the
/// proposal, none of its questions is open.
pub fn open_questions(
    messages: &[(Message, MessageRole)],
    has_proposal: impl Fn(MemberId) -> bool,
) -> BTreeSet<RecordId> {
    let questions = messages.iter().filter(|(_, role)| *role == MessageRole::Question).map(|(message, _)| message);
    let open = questions.filter(|question| has_proposal(question.partner) && !is_answered(question, messages));
    open.map(|question| question.record).collect()
}

/// Whether a reply to its partner comes after a message. One that has not left the ministry cannot have been answered.
pub fn is_answered(message: &Message, messages: &[(Message, MessageRole)]) -> bool {
    let mut replies = messages.iter().filter(|(_, role)| *role == MessageRole::Reply).map(|(reply, _)| reply);
    message.sent.is_some() && replies.any(|reply| reply.partner == message.partner && reply.place() > message.place())
}

/// The records of one conversation, the oldest first, each with the partners for which it stands there. A reply stands
/// again if it reached a further partner only after another message of that partner.
pub fn in_order(mut messages: Vec<Message>) -> Vec<(RecordId, Vec<MemberId>)> {
    messages.sort_by_key(Message::place);
    let mut lines: Vec<(RecordId, Vec<MemberId>)> = Vec::new();
    let mut line_of_record = BTreeMap::new();
    let mut last_line_of_partner = BTreeMap::new();
    for Message { record, partner, .. } in messages {
        let keeps_order = |line: &usize| last_line_of_partner.get(&partner).is_none_or(|last| last < line);
        let line = line_of_record.get(&record).copied().filter(keeps_order).unwrap_or(lines.len());
        match lines.get_mut(line) {
            Some((_, partners)) => partners.push(partner),
            None => lines.push((record, vec![partner])),
        }
        line_of_record.insert(record, line);
        last_line_of_partner.insert(partner, line);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RecordKind;
    use crate::testing::member;

    fn message(from: &str, number: u8, partner: &str, second: Option<i64>) -> (Message, MessageRole) {
        let record = RecordId::new(member(from), RecordKind::Opinion, [number; 10]);
        let sent = second.and_then(|second| Timestamp::from_micros(second * 1_000_000));
        let role = if from == "FR" { MessageRole::Reply } else { MessageRole::Question };
        (Message { record, partner: member(partner), sent }, role)
    }

    #[test]
    fn a_reply_answers_only_the_earlier_questions_of_its_partner() {
        let early = message("DE", 1, "DE", Some(1));
        let of_canada = message("CA", 2, "CA", Some(2));
        let late = message("DE", 4, "DE", Some(4));
        let all = [early, of_canada, message("FR", 3, "DE", Some(3)), late];
        assert_eq!(open_questions(&all, |_| true), [of_canada.0.record, late.0.record].into());
        assert_eq!(open_questions(&all, |partner| partner == member("CA")), [of_canada.0.record].into());
        assert_eq!(open_questions(&[late, message("FR", 5, "DE", None)], |_| true), [].into());
    }

    #[test]
    fn a_reply_to_two_partners_stands_twice_only_if_their_orders_need_that() {
        let [(to_germany, _), (to_canada, _)] = [message("FR", 1, "DE", Some(1)), message("FR", 1, "CA", Some(3))];
        let reply = to_germany.record;
        let (of_germany, _) = message("DE", 2, "DE", Some(2));
        assert_eq!(
            in_order(vec![to_canada, of_germany, to_germany]),
            [(reply, vec![member("DE"), member("CA")]), (of_germany.record, vec![member("DE")])]
        );
        let (of_canada, _) = message("CA", 2, "CA", Some(2));
        assert_eq!(
            in_order(vec![to_canada, of_canada, to_germany]),
            [(reply, vec![member("DE")]), (of_canada.record, vec![member("CA")]), (reply, vec![member("CA")])]
        );
    }
}
