//! Actions that become a command for all members' nodes.

use serde::{Deserialize, Serialize};

use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::list::{BallotAnswer, BallotId, Choice, CommandId, EntryId, Hypothesis, Measure, MeasureId, Motion};
use crate::values::canonical::Hex32;
use crate::values::edtf::PartialDate;
use crate::{KeyId, MemberId, RecordId, Role, VersionId};

/// A command that needs two people.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum CommandAction {
    /// Table a proposal's public part.
    Table {
        proposal: RecordId,
        /// The version that the author saw.
        version: VersionId,
        /// The entry whose text is replaced; `None` for a new listing.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        amends: Option<EntryId>,
        command_id: CommandId,
        /// The salt of the public part.
        salt: Hex32,
    },
    /// Table a motion that has no proposal.
    Motion {
        /// What is to be decided.
        motion: Motion,
        /// The reasons, written for publication.
        statement: String,
        command_id: CommandId,
        /// The salt of the statement.
        salt: Hex32,
    },
    Vote {
        ballot: BallotId,
        choice: Choice,
        reason: Option<String>,
        /// The vote that it corrects.
        replaces: Option<CommandId>,
        command_id: CommandId,
    },
    /// Withdraw a tabled proposal or motion.
    Withdraw {
        /// The proposal, if the ballot is about one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        proposal: Option<RecordId>,
        ballot: BallotId,
        command_id: CommandId,
    },
    /// Pause the period of a silence procedure.
    Hold {
        ballot: BallotId,
        /// Why, for the other members.
        reason: String,
        command_id: CommandId,
    },
    /// Consent to the extension of another member's hold.
    ExtendHold { ballot: BallotId, holder: MemberId, command_id: CommandId },
    /// End this member's hold.
    LiftHold { ballot: BallotId, command_id: CommandId },
    Object {
        ballot: BallotId,
        /// Why, for the other members.
        reason: String,
        command_id: CommandId,
    },
    /// Attach a measure of this member to an entry.
    AttachMeasure { entry: EntryId, measure: Box<Measure>, command_id: CommandId },
    /// End a measure of this member.
    EndMeasure { entry: EntryId, measure: MeasureId, ended: PartialDate, command_id: CommandId },
    /// Record that an entry was reviewed and is kept.
    Review { entry: EntryId, command_id: CommandId },
    /// Submit a command about the member's own keys or people that was prepared outside the node.
    Keys {
        /// The command's media type.
        payload_type: String,
        /// The exact bytes of the command.
        payload: String,
        /// Signatures by the new keys, as proof of possession.
        signatures: Vec<KeySignature>,
    },
}

/// A signature that came with a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeySignature {
    pub keyid: KeyId,
    /// Ed25519, 128 hexadecimal digits.
    pub sig: String,
}

impl CommandAction {
    pub fn about(&self) -> About {
        match self {
            Self::Table { proposal, amends, .. } => {
                About { entry: amends.clone(), ..About::record(ApprovalKind::Table, *proposal) }
            }
            Self::Motion { motion, .. } => match (motion.entry(), motion.target()) {
                (Some(entry), _) => About::entry(ApprovalKind::Motion, entry),
                (None, Some(member)) => About::new(ApprovalKind::Motion, format!("member/{member}")),
                (None, None) => About::new(ApprovalKind::Motion, format!("rules/{}", motion.kind())),
            },
            Self::Vote { ballot, .. } => About::ballot(ApprovalKind::Vote, *ballot),
            Self::Withdraw { proposal: None, ballot, .. } => About::ballot(ApprovalKind::Withdraw, *ballot),
            Self::Withdraw { proposal: Some(proposal), ballot, .. } => {
                About { ballot: Some(*ballot), ..About::record(ApprovalKind::Withdraw, *proposal) }
            }
            Self::Hold { ballot, .. } => About::ballot(ApprovalKind::Hold, *ballot),
            Self::ExtendHold { ballot, .. } => About::ballot(ApprovalKind::ExtendHold, *ballot),
            Self::LiftHold { ballot, .. } => About::ballot(ApprovalKind::LiftHold, *ballot),
            Self::Object { ballot, .. } => About::ballot(ApprovalKind::Object, *ballot),
            Self::AttachMeasure { entry, .. } | Self::EndMeasure { entry, .. } => {
                About::entry(ApprovalKind::Measure, entry)
            }
            Self::Review { entry, .. } => About::entry(ApprovalKind::Review, entry),
            Self::Keys { .. } => About { also_for: Some(Role::Admin), ..About::new(ApprovalKind::Keys, "keys") },
        }
    }

    /// `None` for a command that was prepared outside the node.
    pub const fn command_id(&self) -> Option<CommandId> {
        match self {
            Self::Table { command_id, .. }
            | Self::Motion { command_id, .. }
            | Self::Vote { command_id, .. }
            | Self::Withdraw { command_id, .. }
            | Self::Hold { command_id, .. }
            | Self::ExtendHold { command_id, .. }
            | Self::LiftHold { command_id, .. }
            | Self::Object { command_id, .. }
            | Self::AttachMeasure { command_id, .. }
            | Self::EndMeasure { command_id, .. }
            | Self::Review { command_id, .. } => Some(*command_id),
            Self::Keys { .. } => None,
        }
    }

    /// What it would do about a ballot. `None` if it neither tables nor answers one.
    pub fn hypothesis(&self) -> Option<Hypothesis> {
        let (ballot, answer) = match self {
            Self::Table { proposal, amends, .. } => {
                let proposal = *proposal;
                let amendment = |entry| Motion::Amend { entry, proposal };
                return Some(Hypothesis::Table(amends.clone().map_or(Motion::List { proposal }, amendment)));
            }
            Self::Motion { motion, .. } => return Some(Hypothesis::Table(motion.clone())),
            Self::Vote { ballot, choice, .. } => (ballot, BallotAnswer::Vote { choice: *choice }),
            Self::Withdraw { ballot, .. } => (ballot, BallotAnswer::Withdraw),
            Self::Hold { ballot, .. } => (ballot, BallotAnswer::Hold),
            Self::ExtendHold { ballot, holder, .. } => (ballot, BallotAnswer::ExtendHold { holder: *holder }),
            Self::LiftHold { ballot, .. } => (ballot, BallotAnswer::LiftHold),
            Self::Object { ballot, .. } => (ballot, BallotAnswer::Object),
            Self::AttachMeasure { .. } | Self::EndMeasure { .. } | Self::Review { .. } | Self::Keys { .. } => {
                return None;
            }
        };
        Some(Hypothesis::Answer(*ballot, answer))
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Table { .. } => Act::new(ActKind::Table),
            Self::Motion { motion, .. } => Act { motion: Some(motion.clone()), ..Act::new(ActKind::Motion) },
            Self::Vote { choice, .. } => Act::new(ActKind::Vote(*choice)),
            Self::Withdraw { .. } => Act::new(ActKind::Withdraw),
            Self::Hold { .. } => Act::new(ActKind::Hold),
            Self::ExtendHold { holder, .. } => Act { parties: vec![*holder], ..Act::new(ActKind::ExtendHold) },
            Self::LiftHold { .. } => Act::new(ActKind::LiftHold),
            Self::Object { .. } => Act::new(ActKind::Object),
            Self::AttachMeasure { measure, .. } => {
                Act::new(ActKind::AttachMeasure { legal_act: measure.legal_act.clone() })
            }
            Self::EndMeasure { measure, .. } => Act::new(ActKind::EndMeasure(measure.clone())),
            Self::Review { .. } => Act::new(ActKind::Review),
            Self::Keys { .. } => Act::new(ActKind::Keys),
        }
    }
}
