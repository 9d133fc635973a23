//! Partners' questions about proposals.

use std::collections::BTreeMap;

use comity_core::records::document::{ReadBody, Stance};
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp};

use crate::error::AppError;
use crate::records::Position;
use crate::records::reading::RecordReader;
use crate::records::view::RecordView;

pub(crate) struct Question {
    pub(crate) id: RecordId,
    pub(crate) proposal: RecordId,
    pub(crate) received: Timestamp,
    pub(crate) marking: Marking,
}

impl RecordReader {
    /// The questions that the person may see, and that this member has not answered since they came, the oldest first.
    /// An answer counts once the partner that asked can see it.
    pub(crate) async fn unanswered_questions(&self, person: &SpiffeId) -> Result<Vec<Question>, AppError> {
        let is_question = |record: &RecordView| opinion(record).is_some_and(|(_, stance)| stance == Stance::Question);
        let asked = self.all_of(person, RecordKind::Opinion, &is_question, Position::RECEIVED).await?;
        if asked.is_empty() {
            return Ok(Vec::new());
        }
        let mut answered = BTreeMap::<(RecordId, MemberId), Timestamp>::new();
        for record in self.all_of(person, RecordKind::Opinion, &|_| true, Position::OWN).await? {
            let (RecordView::Own(own), Some((proposal, _))) = (&record, opinion(&record)) else { continue };
            for party in own.row.shares.keys().filter(|party| own.is_seen_by(**party)) {
                // The newest comes first.
                answered.entry((proposal, *party)).or_insert(own.row.created);
            }
        }
        let questions = asked.iter().rev().filter_map(|record| {
            let (RecordView::Received(copy), (proposal, _)) = (record, opinion(record)?) else { return None };
            let (id, received) = (copy.record, copy.received);
            let is_open = answered.get(&(proposal, id.originator())).is_none_or(|at| *at <= received);
            is_open.then(|| Question { id, proposal, received, marking: record.marking().clone() })
        });
        Ok(questions.collect())
    }
}

/// The proposal and the stance of an opinion. A delisting request in the form of an opinion is none.
fn opinion(record: &RecordView) -> Option<(RecordId, Stance)> {
    match record.body()?.upgraded() {
        ReadBody::Opinion(opinion) => Some((opinion.about, opinion.stance)),
        _ => None,
    }
}
