//! Actions that wait for a second person. Each has all data needed to carry it out later, and repeating it has no
//! further effect.
//!
//! Kinds are grouped by the part of the node that carries them out. A new kind needs a variant in its group, a line in the
//! group's `about` and `act`, an `ActionName`, an [`ActKind`], and a line in the node's `carry_out`. The compiler reports
//! what is missing, here and in the console.

mod about;
mod access_log;
mod act;
mod batch;
mod batch_kind;
mod commands;
mod pins;
mod policies;
mod recalls;
mod records;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

pub use self::about::About;
pub use self::access_log::LogAction;
pub use self::act::{Act, ActKind};
pub use self::batch::{BatchAction, InvalidBatch};
pub use self::batch_kind::BatchKind;
pub use self::commands::{CommandAction, KeySignature};
pub use self::pins::PinsAction;
pub use self::policies::{PolicyAction, SharedPolicy};
pub use self::recalls::{BulkErasure, Erasure, RecallAction, TakeBack};
pub use self::records::{Correction, PlannedReply, RecordAction, SharedVersion};
use crate::{Marking, RecordId, RecordKind, VersionId};

/// An action that needs two people. Ids and salts are generated when it is requested, so that repeating it after a
/// crash gives the same command. The stored JSON does not name the group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Action {
    /// Becomes a command for all members' nodes. The other groups are carried out by this node alone.
    Command(CommandAction),
    /// Shares records.
    Record(RecordAction),
    /// Recalls or erases records, or answers a recall.
    Recall(RecallAction),
    /// Puts policies or clearances into force.
    Policy(PolicyAction),
    /// Changes which keys this node admits.
    Pins(PinsAction),
    /// Concerns this node's access log.
    Log(LogAction),
    /// Becomes a command for each of its items.
    Set(BatchAction),
}

impl From<CommandAction> for Action {
    fn from(action: CommandAction) -> Self {
        Self::Command(action)
    }
}

impl From<RecordAction> for Action {
    fn from(action: RecordAction) -> Self {
        Self::Record(action)
    }
}

impl From<RecallAction> for Action {
    fn from(action: RecallAction) -> Self {
        Self::Recall(action)
    }
}

impl From<PolicyAction> for Action {
    fn from(action: PolicyAction) -> Self {
        Self::Policy(action)
    }
}

impl From<PinsAction> for Action {
    fn from(action: PinsAction) -> Self {
        Self::Pins(action)
    }
}

impl From<LogAction> for Action {
    fn from(action: LogAction) -> Self {
        Self::Log(action)
    }
}

impl From<BatchAction> for Action {
    fn from(action: BatchAction) -> Self {
        Self::Set(action)
    }
}

impl Action {
    /// The record by whose title people know it: its only one, or the case among those that it shares.
    pub fn named_record(&self) -> Option<RecordId> {
        match (self, self.records().as_slice()) {
            // A dossier is known by its entry, even if it has only one exhibit.
            (Self::Record(RecordAction::Dossier(_)), _) => None,
            (_, [only]) => Some(*only),
            (Self::Record(RecordAction::Share { .. }), several) => {
                several.iter().find(|id| id.kind() == RecordKind::Proposal).or(several.first()).copied()
            }
            _ => None,
        }
    }

    pub fn correction(&self) -> Option<&Correction> {
        if let Self::Record(RecordAction::Correction(correction)) = self { Some(correction) } else { None }
    }

    /// Its one command, or the items of a batch. Empty for other actions.
    pub fn commands(&self) -> &[CommandAction] {
        match self {
            Self::Command(command) => std::slice::from_ref(command),
            Self::Set(set) => set.items(),
            Self::Record(_) | Self::Recall(_) | Self::Policy(_) | Self::Pins(_) | Self::Log(_) => &[],
        }
    }

    /// The one thing that it is about, or a word for several.
    pub fn resource(&self) -> String {
        self.about().resource
    }

    /// The ids of all that it is about: records, ballots, entries, parties and policies.
    pub fn resources(&self) -> Vec<String> {
        let mut ids = BTreeSet::from([self.resource()]);
        ids.extend(self.records().iter().map(ToString::to_string));
        match self {
            Self::Set(set) => ids = set.items().iter().map(|item| item.about().resource).collect(),
            Self::Policy(action) => ids.extend(action.resources()),
            Self::Command(action) => ids.extend(action.about().ballot.map(|ballot| ballot.to_string())),
            Self::Record(_) | Self::Recall(_) | Self::Pins(_) | Self::Log(_) => {}
        }
        ids.into_iter().collect()
    }

    /// The records that it is about, this member's and partners'.
    pub fn records(&self) -> Vec<RecordId> {
        self.about().records
    }

    /// The records whose documents an approver reads. Of what a dossier leaves out and of what is taken back, they
    /// read only the titles.
    pub fn records_with_documents(&self) -> Vec<RecordId> {
        match self {
            Self::Record(RecordAction::Dossier(selection)) => selection.exhibits.iter().map(|it| it.record).collect(),
            Self::Recall(RecallAction::TakeBack(_)) => Vec::new(),
            _ => self.records(),
        }
    }

    /// The versions that it is bound to. It cannot be carried out once one of these records has another version.
    pub fn versions(&self) -> BTreeMap<RecordId, VersionId> {
        let shared = |it: &SharedVersion| (it.record, it.version);
        let tabled = |command: &CommandAction| match command {
            CommandAction::Table { proposal, version, .. } => Some((*proposal, *version)),
            _ => None,
        };
        match self {
            Self::Record(RecordAction::Share { records, .. }) => records.iter().map(shared).collect(),
            Self::Record(RecordAction::Dossier(selection)) => {
                selection.exhibits.iter().map(|it| (it.record, it.version)).collect()
            }
            Self::Record(RecordAction::Reply(planned)) => {
                planned.all_records().map(shared).chain([(planned.reply.about, planned.reply.about_version)]).collect()
            }
            Self::Record(RecordAction::Grant { grant, version, .. }) => [(grant.about, *version)].into(),
            Self::Record(RecordAction::Correction(correction)) => [(correction.record, correction.replaces)].into(),
            Self::Recall(RecallAction::Erase(erasure)) => [(erasure.record, erasure.version)].into(),
            Self::Recall(RecallAction::EraseMany(erasures)) => erasures.records.clone(),
            _ => self.commands().iter().filter_map(tabled).collect(),
        }
    }

    /// The marking of the document that it contains, with the record from which that marking was taken.
    pub fn marking(&self) -> Option<(RecordId, &Marking)> {
        match self {
            Self::Record(RecordAction::Reply(planned)) => Some((planned.reply.about, &planned.reply.marking)),
            Self::Record(RecordAction::Grant { grant, .. }) => Some((grant.about, &grant.marking)),
            Self::Recall(RecallAction::Recall { recall, .. }) => Some((recall.about, &recall.marking)),
            _ => None,
        }
    }

    pub fn about(&self) -> About {
        match self {
            Self::Command(action) => action.about(),
            Self::Record(action) => action.about(),
            Self::Recall(action) => action.about(),
            Self::Policy(action) => action.about(),
            Self::Pins(action) => action.about(),
            Self::Log(action) => action.about(),
            Self::Set(action) => action.about(),
        }
    }

    /// The fields that describe it and need no lookup.
    pub fn act(&self) -> Act {
        match self {
            Self::Command(action) => action.act(),
            Self::Record(action) => action.act(),
            Self::Recall(action) => action.act(),
            Self::Policy(action) => action.act(),
            Self::Pins(action) => action.act(),
            Self::Log(action) => action.act(),
            Self::Set(action) => action.act(),
        }
    }
}
