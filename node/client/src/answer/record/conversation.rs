//! The questions, opinions and replies on a proposal.

use comity_core::records::conversation::{Message, in_order};
use comity_core::records::document::{Document, Opinion, Stance, Title};
use comity_core::records::proposal::Proposal;
use comity_core::{Marking, MemberId, RecordId, Timestamp};

use super::Record;
use crate::connection::Node;
use crate::refusal::CallError;

/// A record at its place in a conversation.
#[derive(Debug, Clone)]
pub struct ConversationLine<'a> {
    pub record: &'a Record,
    /// When it was first sent or, if it is not, when it was written.
    pub time: Option<jiff::Timestamp>,
    /// Set if it stands at an earlier place already: the partners that it reached only here.
    pub reached_later: Option<Vec<MemberId>>,
}

impl Record {
    /// The listed opinions about one proposal, the oldest first, in the order that each partner sees, too.
    pub fn conversation(records: &[Self]) -> Vec<ConversationLine<'_>> {
        let mut lines: Vec<ConversationLine<'_>> = Vec::new();
        for (id, partners) in in_order(records.iter().flat_map(Self::messages).collect()) {
            let Some(record) = records.iter().find(|record| record.id == id) else { continue };
            let sent = record.deliveries.iter().filter(|it| partners.contains(&it.partner)).filter_map(|it| it.sent);
            let time = sent.min().map(Timestamp::to_jiff).or(record.write_time());
            let is_repeated = lines.iter().any(|line| line.record.id == id);
            lines.push(ConversationLine { record, time, reached_later: is_repeated.then_some(partners) });
        }
        lines
    }

    /// Whether it is a reply of a proposal's originator. Its title names the stance `support`.
    pub fn is_reply(&self) -> bool {
        matches!(&self.title.code, Some(Title::Opinion { proposal, .. }) if proposal.originator() == self.originator)
    }

    /// Stores a reply on an own proposal, for these partners. It is sent once its share is approved.
    pub async fn create_reply(
        node: &Node,
        id: RecordId,
        proposal: &Proposal,
        parties: &[MemberId],
        text: &str,
    ) -> Result<Self, CallError> {
        let marking = Marking { releasable_to: parties.iter().copied().collect(), ..proposal.marking.clone() };
        // The author of a proposal supports it.
        let reply = Opinion { marking, about: id, stance: Stance::Support, text: Some(text.to_owned()) };
        Self::create(&node.for_first_change(), &Document::Opinion(reply), None).await
    }

    /// A record that no partner gets stands at the time of its writing.
    fn messages(&self) -> Vec<Message> {
        if !self.deliveries.is_empty() {
            return self.deliveries.clone();
        }
        vec![Message { record: self.id, partner: self.originator, sent: self.write_time().map(Timestamp::from_jiff) }]
    }
}
