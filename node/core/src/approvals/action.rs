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

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

pub use self::about::About;
pub use self::access_log::LogAction;
pub use self::act::{Act, ActKind};
pub use self::batch::{BatchAction, InvalidSet};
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

    /// Its one command, or the items of a set. Empty for other actions.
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::approvals::action_name::ActionName;
    use crate::approvals::approval_kind::ApprovalKind;
    use crate::{Marking, Tier};

    /// An action of this name: its kind of approval, its resource, and its stored JSON.
    fn stored(name: ActionName) -> (ApprovalKind, String, String) {
        let (id, hex, version) = ("FR-P-0000000000000000", "ab".repeat(32), "cd".repeat(16));
        let (ballot, entry) = (hex.as_str(), "CW-2026-0001");
        let marking =
            String::from_utf8(crate::values::canonical::to_vec(&Marking::originator_only(Tier::Secret))).unwrap();
        let grant = format!(r#"{{"marking":{marking},"about":"{id}","to":"DE","decision":"granted","purpose":"p"}}"#);
        let recall = format!(r#"{{"marking":{marking},"about":"{id}","reason":"r"}}"#);
        let measure = r#"{"id":"m-1","programme":"p","legal_act":"a","imposes":["asset_freeze"],"from":"2026-11-01"}"#;
        let (salts, command) = (format!(r#""salts":["{hex}","{hex}"]"#), format!(r#""command_id":"{version}""#));
        let (kind, resource, text) = match name {
            ActionName::Share => (
                ApprovalKind::Share,
                id,
                format!(r#"{{"share":{{"records":[{{"record":"{id}","version":"{version}"}}],"parties":["DE"]}}}}"#),
            ),
            ActionName::Grant => (
                ApprovalKind::Grant,
                id,
                format!(
                    r#"{{"grant":{{"grant":{grant},"id":"{id}","version":"{version}","grant_version":"{version}",{salts}}}}}"#
                ),
            ),
            ActionName::Custody => {
                let event = r#"{"from":"a","to":"b","at":"2026-11-01T12:00:00Z","hash_checked":false}"#;
                let fields =
                    format!(r#""record":"{id}","event":{event},"parties":["DE"],"version":"{version}",{salts}"#);
                (ApprovalKind::Share, id, format!(r#"{{"custody":{{{fields}}}}}"#))
            }
            ActionName::Correction => {
                let change = format!(r#""record":"{id}","replaces":"{version}","document":"{{}}""#);
                let fields = format!(r#"{change},"parties":["DE"],"version":"{version}",{salts}"#);
                (ApprovalKind::Share, id, format!(r#"{{"correction":{{{fields}}}}}"#))
            }
            ActionName::Reply => {
                let reply =
                    format!(r#"{{"marking":{marking},"about":"{id}","about_version":"{version}","declined":true}}"#);
                let fields = format!(r#""reply":{reply},"id":"{id}","version":"{version}",{salts}"#);
                (ApprovalKind::Share, id, format!(r#"{{"reply":{{{fields}}}}}"#))
            }
            ActionName::Dossier => {
                let terms = r#""to":{"authority":"a","case":"c"},"intended_use":"lead","clearance":{"tier":"secret"}"#;
                let exhibits = format!(r#""exhibits":[{{"record":"{id}","version":"{version}","with_sources":true}}]"#);
                let left_out = format!(r#""left_out":[{{"record":"{id}","why":{{"reason":"r"}}}}]"#);
                (
                    ApprovalKind::Dossier,
                    entry,
                    format!(r#"{{"dossier":{{"entry":"{entry}",{terms},{exhibits},{left_out}}}}}"#),
                )
            }
            ActionName::Table => (
                ApprovalKind::Table,
                id,
                format!(r#"{{"table":{{"proposal":"{id}","version":"{version}",{command},"salt":"{hex}"}}}}"#),
            ),
            ActionName::Motion => (
                ApprovalKind::Motion,
                "member/DE",
                format!(
                    r#"{{"motion":{{"motion":{{"suspend":{{"target":"DE"}}}},"statement":"s",{command},"salt":"{hex}"}}}}"#
                ),
            ),
            ActionName::Vote => (
                ApprovalKind::Vote,
                ballot,
                format!(r#"{{"vote":{{"ballot":"{ballot}","choice":"yes","reason":null,"replaces":null,{command}}}}}"#),
            ),
            ActionName::Withdraw => {
                (ApprovalKind::Withdraw, ballot, format!(r#"{{"withdraw":{{"ballot":"{ballot}",{command}}}}}"#))
            }
            ActionName::Hold => {
                (ApprovalKind::Hold, ballot, format!(r#"{{"hold":{{"ballot":"{ballot}","reason":"r",{command}}}}}"#))
            }
            ActionName::ExtendHold => (
                ApprovalKind::ExtendHold,
                ballot,
                format!(r#"{{"extend_hold":{{"ballot":"{ballot}","holder":"DE",{command}}}}}"#),
            ),
            ActionName::LiftHold => {
                (ApprovalKind::LiftHold, ballot, format!(r#"{{"lift_hold":{{"ballot":"{ballot}",{command}}}}}"#))
            }
            ActionName::Object => (
                ApprovalKind::Object,
                ballot,
                format!(r#"{{"object":{{"ballot":"{ballot}","reason":"r",{command}}}}}"#),
            ),
            ActionName::AttachMeasure => (
                ApprovalKind::Measure,
                entry,
                format!(r#"{{"attach_measure":{{"entry":"{entry}","measure":{measure},{command}}}}}"#),
            ),
            ActionName::EndMeasure => (
                ApprovalKind::Measure,
                entry,
                format!(r#"{{"end_measure":{{"entry":"{entry}","measure":"m-1","ended":"2026-12-01",{command}}}}}"#),
            ),
            ActionName::Review => {
                (ApprovalKind::Review, entry, format!(r#"{{"review":{{"entry":"{entry}",{command}}}}}"#))
            }
            ActionName::Keys => (
                ApprovalKind::Keys,
                "keys",
                r#"{"keys":{"payload_type":"t","payload":"p","signatures":[]}}"#.to_owned(),
            ),
            ActionName::Recall => (
                ApprovalKind::Recall,
                id,
                format!(r#"{{"recall":{{"recall":{recall},"id":"{id}","version":"{version}",{salts}}}}}"#),
            ),
            ActionName::RecallLost => (
                ApprovalKind::Recall,
                "lost records",
                format!(r#"{{"recall_lost":{{"until":"2026-11-01T12:00:00Z","reason":"r","seed":"{hex}"}}}}"#),
            ),
            ActionName::HoldCopy => (ApprovalKind::Recall, id, format!(r#"{{"hold_copy":{{"record":"{id}"}}}}"#)),
            ActionName::CannotComply => {
                (ApprovalKind::Recall, id, format!(r#"{{"cannot_comply":{{"recall":"{id}","because":"b"}}}}"#))
            }
            ActionName::Erase => {
                let version = VersionId::new([1; 16]);
                let json = format!(r#"{{"erase":{{"record":"{id}","version":"{version}","reason":"r"}}}}"#);
                (ApprovalKind::Erase, id, json)
            }
            ActionName::EraseMany => {
                let records = format!(r#"{{"{id}":"{}"}}"#, VersionId::new([1; 16]));
                let json = format!(r#"{{"erase_many":{{"records":{records},"reason":"r","seed":"{hex}"}}}}"#);
                (ApprovalKind::Erase, "records", json)
            }
            ActionName::EraseReasons => {
                let json = format!(r#"{{"erase_reasons":{{"review":"A-7K3M9QXT","marking":{marking},"reason":"r"}}}}"#);
                (ApprovalKind::Erase, "A-7K3M9QXT", json)
            }
            ActionName::TakeBack => {
                let json = format!(r#"{{"take_back":{{"party":"DE","records":["{id}"],"is_all":true}}}}"#);
                (ApprovalKind::Recall, "member/DE", json)
            }
            ActionName::Policy => {
                (ApprovalKind::Policy, "policy/DE", r#"{"policy":{"party":"DE","text":""}}"#.to_owned())
            }
            ActionName::Policies => (
                ApprovalKind::Policy,
                "policies",
                r#"{"policies":{"text":"","replaces":{"CA":0,"DE":2},"groups":{"@eu":["DE"]}}}"#.to_owned(),
            ),
            ActionName::People => (ApprovalKind::Policy, "people", r#"{"people":{"document":"{}"}}"#.to_owned()),
            ActionName::Pins => {
                let pins = format!(r#"{{"enforced":true,"keys":{{"a":{{"admin":["{hex}"]}}}},"imports_only":["b"]}}"#);
                let text = format!(r#"{{"pins":{{"replaces":1,"before":{pins},"after":{pins}}}}}"#);
                (ApprovalKind::Policy, "pins", text)
            }
            ActionName::Set => {
                let item = stored(ActionName::AttachMeasure).2;
                let fields = format!(r#""items":[{item}],"entry_texts":{{"{entry}":"{hex}"}}"#);
                (ApprovalKind::Measure, "set", format!(r#"{{"set":{{{fields}}}}}"#))
            }
            ActionName::DeclareLoss => {
                (ApprovalKind::Restore, "access-log", r#"{"declare_loss":{"lost":[],"reason":"r"}}"#.to_owned())
            }
        };
        (kind, resource.to_owned(), text)
    }

    /// The stored JSON of each kind has its [`ActionName`], and does not name its group.
    #[test]
    fn every_kind_is_stored_under_its_name() {
        for name in ActionName::ALL {
            let (kind, resource, text) = stored(*name);
            let action: Action = crate::values::canonical::from_slice(text.as_bytes()).unwrap();
            assert_eq!(String::from_utf8(crate::values::canonical::to_vec(&action)).unwrap(), text);
            assert!(text.starts_with(&format!(r#"{{"{}":"#, name.as_str())), "{text}");
            let act = action.act().kind;
            assert_eq!((act.name(), ActKind::from_parts(*name, &act.word())), (*name, Some(act)));
            let about = action.about();
            assert_eq!((about.kind, about.resource), (kind, resource));
        }
        let unknown = r#"{"hold_copy":{"record":"FR-P-0000000000000000","more":1}}"#;
        assert!(crate::values::canonical::from_slice::<Action>(unknown.as_bytes()).is_err());
    }

    #[test]
    fn actions_stored_under_the_first_rules_can_be_read() {
        let ballot = "ab".repeat(32);
        for old in [
            format!(
                r#"{{"withdraw":{{"proposal":"FR-P-0000000000000000","ballot":"{ballot}","command_id":"{id}"}}}}"#,
                id = "cd".repeat(16)
            ),
            format!(
                r#"{{"vote":{{"ballot":"{ballot}","choice":"yes","reason":null,"replaces":null,"command_id":"{id}"}}}}"#,
                id = "cd".repeat(16)
            ),
        ] {
            let action: Action = crate::values::canonical::from_slice(old.as_bytes()).unwrap();
            assert_eq!(crate::values::canonical::to_vec(&action), old.as_bytes());
        }
    }
}
