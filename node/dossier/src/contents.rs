//! `statement.json`, which is signed, and `dossier.json`, whose hash it has.

use std::collections::BTreeMap;

use comity_core::list::{EntryId, PublishedEvent};
use comity_core::records::clearance::Clearance;
use comity_core::records::document::IntendedUse;
use comity_core::records::proposal::PublicPart;
use comity_core::sharing::dossier::Addressee;
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, MemberId, Timestamp};
use serde::{Deserialize, Serialize};

pub const STATEMENT: &str = "statement.json";
pub const CONTENTS: &str = "dossier.json";
pub const PROOF: &str = "proof.json";
pub(crate) const PAYLOAD_TYPE: &str = "application/vnd.comity.dossier.v1+json";

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statement {
    pub federation: Hex32,
    pub member: MemberId,
    pub node_key: PublicKey,
    /// The position of the proof.
    pub list_size: u64,
    pub list_root: Hex32,
    pub dossier_sha256: Hex32,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Contents {
    pub cover: Cover,
    pub entry: EntryFacts,
    /// The hash of each file but the statement and this file. A name that ends in `/` is a folder, with the hash of a
    /// delivery.
    pub files: BTreeMap<String, Hex32>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cover {
    pub approval: String,
    pub to: Addressee,
    pub intended_use: IntendedUse,
    /// A marking that covers all exhibits. `None` if there are none.
    pub marking: Option<Marking>,
    pub clearance: Clearance,
    /// By the node's clock.
    pub selected: Timestamp,
    pub approved: Timestamp,
    pub written: Timestamp,
}

impl Cover {
    /// The marking that is printed on each sheet. Empty if there is none.
    pub(crate) fn banner(&self) -> String {
        self.marking.as_ref().map(ToString::to_string).unwrap_or_default()
    }
}

/// What the proof must say, too.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EntryFacts {
    pub id: EntryId,
    pub text: PublicPart,
    pub history: Vec<(Timestamp, PublishedEvent)>,
}
