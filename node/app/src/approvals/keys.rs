//! The keys of actions. Two requests with one key cannot both be meant.

use comity_core::approvals::action::{Action, CommandAction, RecordAction};
use comity_core::list::{BallotId, EntryId};
use comity_core::records::document::ReadBody;
use comity_core::{RecordId, RecordKind, SpiffeId};

use crate::approvals::Approvals;
use crate::error::AppError;

/// What only one live request can be about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestKey {
    /// This ballot gets a vote.
    Vote(BallotId),
    /// This ballot is put on hold.
    Hold(BallotId),
    /// This ballot gets an objection.
    Objection(BallotId),
    /// This proposal is tabled.
    Tabling(RecordId),
    /// A motion of this kind on this entry is tabled. An annulment must not wait for another delisting.
    #[allow(missing_docs, reason = "a name that says everything needs no comment")]
    Motion { entry: EntryId, kind: &'static str, annuls: bool },
    /// This record is corrected.
    Correction(RecordId),
    /// A request for delisting on this entry is sent.
    DelistingRequest(EntryId),
    /// This request for delisting is refused.
    DelistingRefusal(RecordId),
}

impl RequestKey {
    pub(super) fn of_command(command: &CommandAction) -> Option<Self> {
        match command {
            CommandAction::Table { proposal, .. } => Some(Self::Tabling(*proposal)),
            CommandAction::Vote { ballot, .. } => Some(Self::Vote(*ballot)),
            CommandAction::Hold { ballot, .. } => Some(Self::Hold(*ballot)),
            CommandAction::Object { ballot, .. } => Some(Self::Objection(*ballot)),
            CommandAction::Motion { motion, .. } => Some(Self::Motion {
                entry: motion.entry()?.clone(),
                kind: motion.shown_kind(),
                annuls: motion.annuls(),
            }),
            CommandAction::Withdraw { .. }
            | CommandAction::ExtendHold { .. }
            | CommandAction::LiftHold { .. }
            | CommandAction::AttachMeasure { .. }
            | CommandAction::EndMeasure { .. }
            | CommandAction::Review { .. }
            | CommandAction::Keys { .. } => None,
        }
    }

    /// The keys of the new requests that a waiting one with this key blocks. A waiting vote blocks no hold and no
    /// objection, because those stop a decision and cannot wait.
    pub(super) fn blocked(self) -> impl Iterator<Item = Self> {
        let contradicted = if let Self::Objection(ballot) = self { Some(Self::Vote(ballot)) } else { None };
        std::iter::once(self).chain(contradicted)
    }
}

impl Approvals {
    /// The keys of an action that is no set, as far as a person may read its records.
    pub(super) async fn keys_of(&self, person: &SpiffeId, action: &Action) -> Result<Vec<RequestKey>, AppError> {
        Ok(match action {
            Action::Command(command) => RequestKey::of_command(command).into_iter().collect(),
            Action::Record(RecordAction::Correction(correction)) => vec![RequestKey::Correction(correction.record)],
            Action::Record(RecordAction::Share { .. }) => {
                let key = |(_, body): (RecordId, ReadBody)| match body {
                    ReadBody::DelistingRequest(request) => Some(RequestKey::DelistingRequest(request.entry)),
                    ReadBody::DelistingRefusal(refusal) => Some(RequestKey::DelistingRefusal(refusal.request)),
                    _ => None,
                };
                self.messages_among(person, action.records()).await?.into_iter().filter_map(key).collect()
            }
            // A waiting policy or recall that loosens must not block one that tightens.
            Action::Record(_) | Action::Recall(_) | Action::Policy(_) | Action::Pins(_) | Action::Log(_) => Vec::new(),
            // Each of its items has a key of its own.
            Action::Set(_) => Vec::new(),
        })
    }

    /// The requests, refusals and opinions among these records, as far as a person may read them.
    pub(super) async fn messages_among(
        &self,
        person: &SpiffeId,
        mut records: Vec<RecordId>,
    ) -> Result<Vec<(RecordId, ReadBody)>, AppError> {
        records.retain(|id| id.kind() == RecordKind::Opinion);
        if records.is_empty() {
            return Ok(Vec::new());
        }
        let readable = self.records.reader.readable(person, records).await?;
        Ok(readable.into_iter().filter_map(|record| Some((record.id, record.body?.upgraded()))).collect())
    }
}
