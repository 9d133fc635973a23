//! Commands: what members sign and every node applies. Each is a DSSE envelope with its own payload type.

pub(crate) mod measure;
mod motion;
mod text;

use std::fmt;
use std::str::FromStr;

use ed25519_dalek::SigningKey;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub use self::measure::{InvalidMeasureId, Measure, MeasureId, MeasureStanding};
pub use self::motion::{Ground, InvalidGround, Motion, ReplacedKeys};
pub use self::text::{PublicText, Statement, public_part_digest};
use crate::list::entry_id::EntryId;
use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::roster::people::PersonName;
use crate::members::spiffe::Role;
use crate::records::document_version::DocumentVersion;
use crate::signatures::dsse::{Envelope, PublicKey};
use crate::values::canonical::{self, Hex32, InvalidJson};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// The id of a command: 16 random bytes. An id is used up when a command with it is accepted, not when one is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CommandId([u8; 16]);

impl CommandId {
    /// An id from fresh random bytes.
    pub fn new(random: [u8; 16]) -> Self {
        Self(random)
    }

    pub fn to_bytes(self) -> [u8; 16] {
        self.0
    }
}

/// The text is not a command id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a command id: 32 lower-case hexadecimal digits")]
pub struct InvalidCommandId;

impl FromStr for CommandId {
    type Err = InvalidCommandId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut out = [0; 16];
        if text.bytes().any(|b| b.is_ascii_uppercase()) {
            return Err(InvalidCommandId);
        }
        hex::decode_to_slice(text, &mut out).map_err(|_| InvalidCommandId)?;
        Ok(Self(out))
    }
}

impl fmt::Display for CommandId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&hex::encode(self.0))
    }
}

impl Serialize for CommandId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for CommandId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        canonical::parse_str(d)
    }
}

/// Describes, in a refusal, the rules that only version 2 knows.
pub(crate) const RULE_WITH_DAYS_OFF: &str = "a rule that leaves out dates";
pub(crate) const ERASURE_OF_TEXTS: &str = "an erasure of texts";

/// The id of a ballot: SHA-256 of the payload that tabled it, so that a vote is for exactly what was tabled.
pub type BallotId = Hex32;

/// How a member votes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Choice {
    Yes,
    No,
    Abstain,
}

impl Choice {
    /// The name in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Abstain => "abstain",
        }
    }
}

impl fmt::Display for Choice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// The text is not a choice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected yes, no or abstain")]
pub struct InvalidChoice;

impl FromStr for Choice {
    type Err = InvalidChoice;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        [Self::Yes, Self::No, Self::Abstain].into_iter().find(|c| c.as_str() == text).ok_or(InvalidChoice)
    }
}

/// Reads an optional field that needs newer rules. `null` is refused: it would pass as an absent field under the older rules, and nodes
/// that do not know the field would refuse a command that is in the log.
fn not_null<'de, D: Deserializer<'de>, T: Deserialize<'de>>(d: D) -> Result<Option<T>, D::Error> {
    T::deserialize(d).map(Some)
}

/// Defines a struct for each kind of command, with the fields that all kinds have, and the enum of them all.
macro_rules! commands {
    ($($(#[$doc:meta])* $name:ident($payload_type:literal) { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
            #[serde(deny_unknown_fields)]
            pub struct $name {
                pub federation: Hex32,
                pub command_id: CommandId,
                /// The member that signs the command.
                pub member: MemberId,
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*

        /// Any command.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Command {
            $($(#[$doc])* $name($name),)*
        }

        impl Command {
            /// The media type of the payload.
            pub fn payload_type(&self) -> &'static str {
                match self {
                    $(Self::$name(_) => concat!("application/vnd.comity.list.", $payload_type, ".v1+json"),)*
                }
            }

            /// The name of the kind: `table`, `vote`, ...
            pub fn name(&self) -> &'static str {
                match self {
                    $(Self::$name(_) => $payload_type,)*
                }
            }

            /// The federation that the command is for.
            pub fn federation(&self) -> Hex32 {
                match self {
                    $(Self::$name(c) => c.federation,)*
                }
            }

            pub fn id(&self) -> CommandId {
                match self {
                    $(Self::$name(c) => c.command_id,)*
                }
            }

            /// The member that signs the command.
            pub fn member(&self) -> MemberId {
                match self {
                    $(Self::$name(c) => c.member,)*
                }
            }

            /// The exact bytes that are signed.
            pub fn to_payload(&self) -> Vec<u8> {
                match self {
                    $(Self::$name(c) => canonical::to_vec(c),)*
                }
            }

            /// Reads a payload of the given type. `None` if the type is not known.
            pub fn from_payload(payload_type: &str, payload: &[u8]) -> Option<Result<Self, InvalidJson>> {
                Some(match payload_type {
                    $(concat!("application/vnd.comity.list.", $payload_type, ".v1+json") => {
                        canonical::from_slice(payload).map(Self::$name)
                    })*
                    _ => return None,
                })
            }
        }

        /// The name of every kind of command, in the order of the documents.
        pub const COMMAND_NAMES: &[&str] = &[$($payload_type),*];
    };
}

commands! {
    /// Puts a motion to the vote.
    Table("table") {
        motion: Motion,
        /// The digest of the text that comes with the command: [`public_part_digest`].
        public_part: Hex32,
        /// Commitments to the parts of the proposal that the members do not get.
        commitments: Vec<Hex32>,
        /// The version of the text. `None` for the first one.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "not_null")]
        text_version: Option<DocumentVersion>,
    }
    /// Votes on a ballot.
    Vote("vote") {
        ballot: BallotId,
        choice: Choice,
        /// The earlier vote that this one replaces.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<CommandId>,
        /// The reason, for the other members and for publication.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    }
    /// Withdraws a ballot. Only the member that tabled it can.
    Withdraw("withdraw") {
        ballot: BallotId,
    }
    /// Says that an instant has passed. The node key signs it.
    AttestTime("attest-time") {
        time: Timestamp,
        /// The highest version of the rules that the member's node supports.
        supports: u32,
    }
    /// Says that a person of the member has read that a ballot is open.
    Acknowledge("acknowledge") {
        ballot: BallotId,
    }
    /// Stops silence from adopting a ballot, for a limited time.
    Hold("hold") {
        ballot: BallotId,
        /// The reason, for the other members.
        reason: String,
    }
    /// Agrees that another member's hold lasts longer.
    ExtendHold("extend-hold") {
        ballot: BallotId,
        /// The member whose hold it is.
        holder: MemberId,
    }
    /// Ends the member's own hold.
    LiftHold("lift-hold") {
        ballot: BallotId,
    }
    /// Objects to a ballot, which is then rejected.
    Object("object") {
        ballot: BallotId,
        /// The reason, for the other members.
        reason: String,
    }
    /// Adds a national measure to an entry. No other member decides on it.
    AttachMeasure("attach-measure") {
        entry: EntryId,
        measure: Measure,
    }
    /// Ends a national measure. No other member decides on it.
    EndMeasure("end-measure") {
        entry: EntryId,
        measure: MeasureId,
        /// The day on which it ended, as the member says.
        ended: PartialDate,
    }
    /// Says that the member has reviewed an entry and wants to keep it.
    Review("review") {
        entry: EntryId,
    }
    /// Changes the member's own keys, certificate authorities or endpoint. The present decision key and each new key sign it.
    RotateKeys("rotate-keys") {
        /// The new decision key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        decision_key: Option<PublicKey>,
        /// The new node key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node_key: Option<PublicKey>,
        /// The certificates of the member's authorities from now on, PEM. During a change there are two.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        roots_pem: Option<Vec<String>>,
        /// The address at which its node listens for other nodes from now on.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        endpoint: Option<String>,
    }
    /// Revokes the member's other keys at once. The recovery key signs it.
    RevokeKeys("revoke-keys") {
        /// Whether the decision key is revoked.
        decision: bool,
        /// Whether the node key is revoked.
        node: bool,
    }
    /// Replaces the member's lost node by a new one. The recovery key and each new key sign it. The rule is in `apply/replace_node.rs`.
    ReplaceNode("replace-node") {
        /// The number of the new node: one more than that of the lost node.
        incarnation: u32,
        /// The key of the new node. It is never the key of another node.
        node_key: PublicKey,
        /// The new decision key, if the present one is lost or others may know it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        decision_key: Option<PublicKey>,
        /// The certificates of the member's authorities from now on, PEM, if they change.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        roots_pem: Option<Vec<String>>,
        /// The address at which the new node listens for other nodes, if it changes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        endpoint: Option<String>,
    }
    /// Changes the member's address for the public.
    ChangeContact("change-contact") {
        /// The whole address: a part that is left out is removed.
        contact: Contact,
    }
    /// Registers the signing key of one of the member's people. That key signs, too.
    EnrollPerson("enroll-person") {
        /// The name that the member gives the person.
        person: PersonName,
        role: Role,
        key: PublicKey,
    }
    /// Revokes the signing key of one of the member's people.
    RevokePerson("revoke-person") {
        key: PublicKey,
    }
    /// Says whether the member's decisions need the signatures of two different registered people from now on.
    RequireSignatures("require-signatures") {
        required: bool,
    }
}

impl Command {
    /// Whether it needs a decision key that is not revoked. `apply/authorize.rs` says which keys must sign.
    pub fn is_deciding(&self) -> bool {
        !matches!(self, Self::AttestTime(_) | Self::RevokeKeys(_) | Self::ReplaceNode(_))
    }

    /// The first version of the rules that knows everything in this command, and what needs that version. Nodes under earlier rules refuse
    /// the command. If you add a command or a field, name it here, and read a new optional field with `not_null`.
    pub fn needs_rules(&self) -> (u32, &'static str) {
        match self {
            Self::Table(Table { motion: Motion::EraseTexts { .. }, .. }) => (4, ERASURE_OF_TEXTS),
            Self::Table(Table { text_version: Some(version), .. }) => {
                (version.needs_rules(), "a newer version of the text")
            }
            Self::ReplaceNode(_) | Self::ChangeContact(_) => (2, self.name()),
            Self::Table(Table { motion: Motion::Admit { member }, .. }) if member.contact.is_some() => {
                (2, "a member's address for the public")
            }
            Self::Table(Table { motion: Motion::ChangeRule { rule, .. }, .. }) => {
                (rule.needs_rules(), RULE_WITH_DAYS_OFF)
            }
            _ => (1, self.name()),
        }
    }

    /// The ballot that the command acts on, if that was tabled before.
    pub fn ballot(&self) -> Option<BallotId> {
        match self {
            Self::Vote(c) => Some(c.ballot),
            Self::Withdraw(c) => Some(c.ballot),
            Self::Acknowledge(c) => Some(c.ballot),
            Self::Hold(c) => Some(c.ballot),
            Self::ExtendHold(c) => Some(c.ballot),
            Self::LiftHold(c) => Some(c.ballot),
            Self::Object(c) => Some(c.ballot),
            _ => None,
        }
    }

    /// The digest of the text that comes with the command, if there is one.
    pub fn public_part(&self) -> Option<Hex32> {
        match self {
            Self::Table(c) => Some(c.public_part),
            _ => None,
        }
    }

    /// Signs the command with one key.
    pub fn sign(&self, key: &SigningKey) -> Envelope {
        Envelope::sign(self.payload_type(), self.to_payload(), key)
    }
}

/// What a member sends to a node: the envelope, and the text if the command tables one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// The envelope, in its only valid form.
    pub envelope: Vec<u8>,
    /// The text. Only a command that tables has one.
    pub public_text: Option<PublicText>,
}
