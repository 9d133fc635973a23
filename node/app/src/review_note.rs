//! The note with a review's reasons, as it is stored.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, RecordId};
use serde::{Deserialize, Serialize};

/// Its key is the id of the approval.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReviewReasons {
    pub marking: Marking,
    pub text: String,
    pub entries: BTreeMap<EntryId, ExaminedMaterial>,
}

/// What the author had before them.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExaminedMaterial {
    /// The digest of the entry's text.
    pub text: Hex32,
    pub evidence: BTreeSet<RecordId>,
}
