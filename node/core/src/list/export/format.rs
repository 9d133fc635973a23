//! The file format of exports.

use serde::{Deserialize, Serialize};

use crate::list::PublicText;
use crate::values::canonical::{self, Hex32};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListExport {
    /// [`ListExport::FORMAT`].
    pub format: String,
    pub federation: Hex32,
    /// The checkpoint of the public log, a signed note with the members' cosignatures.
    pub checkpoint: String,
    /// Every leaf of the public log up to the checkpoint.
    pub publications: Vec<ExportedPublication>,
    /// Only while an annulment of an entry of `publications` is adopted and not yet agreed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annulments: Option<ExportedAnnulments>,
    /// The command log. Only in exports for members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commands: Option<ExportedCommands>,
}

/// A leaf of the public log with its proof.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportedPublication {
    /// The exact text of the leaf.
    pub leaf: String,
    /// The text that was decided on. Missing if one member acted alone, or if the entry was annulled since and its text erased.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<ExportedText>,
    /// The signed envelopes that prove it, each with only the member's own signature. For a ballot: the tabling, then the commands of the
    /// members that consented and of those that were silent, in the order of the leaf. Otherwise the one command of the member that acted
    /// alone.
    pub evidence: Vec<String>,
}

/// The proof that entries were annulled after the agreed position.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportedAnnulments {
    /// A later checkpoint of the public log, which more than half of the voters of the agreed position have cosigned.
    pub checkpoint: String,
    /// The hashes of all leaves from the agreed position up to that checkpoint.
    pub leaf_hashes: Vec<Hex32>,
    /// Of these leaves, without their texts: those that annul entries, and those that are needed to check them.
    pub publications: Vec<ExportedPublication>,
}

/// A text and the salt of its digest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportedText {
    pub salt: Hex32,
    /// The exact text: a public part, or a statement.
    pub text: String,
}

impl From<&PublicText> for ExportedText {
    fn from(text: &PublicText) -> Self {
        Self { salt: text.salt, text: String::from_utf8_lossy(&text.bytes).into_owned() }
    }
}

/// The command log up to its own checkpoint.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportedCommands {
    /// The checkpoint of the command log, with the members' cosignatures.
    pub checkpoint: String,
    /// From version 3 of the rules on: a cosigned state at or before the checkpoint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<ExportedState>,
    /// Every accepted envelope, in order. If `state` has its contents, only those after it.
    pub envelopes: Vec<String>,
    /// The accepted envelopes after the checkpoint, in order. Only in an invitation, while too few nodes cosign.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub later: Vec<String>,
}

/// A state of the list whose digest the members have cosigned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportedState {
    /// The number of commands and the digest, with the members' cosignatures.
    pub checkpoint: String,
    /// The exact text of the state, in place of the commands before it. Only in an invitation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contents: Option<String>,
}

impl ListExport {
    /// The format that this software writes and reads.
    pub const FORMAT: &'static str = "comity-list-export/1";

    pub fn to_bytes(&self) -> Vec<u8> {
        canonical::to_vec(self)
    }
}
