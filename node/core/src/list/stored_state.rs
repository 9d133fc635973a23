//! The canonical bytes of a state: what a node stores for its restart, and what the members cosign the digest of.
//!
//! INVARIANT: the same commands give the same bytes on every node. Nothing in them is in the order of a hash table, or depends on which ids
//! a node has moved to its index. Another form needs another version of the rules (`a_state_has_the_released_bytes`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::list::ballot::Ballot;
use crate::list::command::{BallotId, MeasureId};
use crate::list::command_log::{CommandLog, SEGMENT_COMMANDS};
use crate::list::entry::Entry;
use crate::list::entry_id::EntryId;
use crate::list::liveness::Attestation;
use crate::list::publication::Publication;
use crate::list::state::{ListState, StatePosition};
use crate::list::used_ids::RememberedId;
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::members::RosterDocument;
use crate::records::record::RecordId;
use crate::values::canonical::{self, Hex32, InvalidJson};
use crate::values::timestamp::Timestamp;

const FORMAT: &str = "comity-list-state/1";

/// Why bytes are not a state of this federation.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum InvalidState {
    #[error("not a state of the list: {0}")]
    Json(#[from] InvalidJson),
    #[error("format `{0}`: this software reads {FORMAT}")]
    Format(String),
    #[error("the state is of coalition {found}, and the founding file is that of {expected}")]
    OtherFederation { found: Hex32, expected: Hex32 },
}

/// The document. Ballots, entries and publications are borrowed for writing, because they are most of it.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document<B, E, P> {
    format: String,
    federation: Hex32,
    /// The root of each segment of the command log.
    segments: Vec<Hex32>,
    last_state: Option<StatePosition>,
    rules_version: u32,
    list_time: Timestamp,
    roster: RosterDocument,
    attested: BTreeMap<MemberId, Attestation>,
    /// The oldest first.
    ballots: Vec<B>,
    deadlines: BTreeSet<(Timestamp, u64, BallotId)>,
    adopted: Vec<(RecordId, BallotId)>,
    entries: Vec<E>,
    last_numbers: Vec<(i16, u32)>,
    measures: Vec<(MemberId, MeasureId, EntryId)>,
    /// The leaf of the command that caused each, and its exact text.
    publications: Vec<(u64, P)>,
    ids: Vec<RememberedId>,
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items
}

impl ListState {
    /// The canonical bytes. Their SHA-256 is the digest of the state. `None` unless the command log ends with a complete segment.
    pub fn to_state_bytes(&self) -> Option<Vec<u8>> {
        if !self.commands.size().is_multiple_of(SEGMENT_COMMANDS) {
            return None;
        }
        Some(canonical::to_vec(&Document {
            format: FORMAT.to_owned(),
            federation: self.genesis.federation(),
            segments: self.commands.segments().to_vec(),
            last_state: self.last_state,
            rules_version: self.rules_version,
            list_time: self.list_time,
            roster: RosterDocument::of(&self.roster),
            attested: self.attested.clone(),
            ballots: self.ballots().collect(),
            deadlines: self.deadlines.clone(),
            adopted: sorted(self.adopted.iter().map(|(proposal, ballot)| (*proposal, *ballot))),
            entries: self.entries.values().collect(),
            last_numbers: self.last_numbers.iter().map(|(year, number)| (*year, *number)).collect(),
            measures: sorted(self.measures.iter().map(|((member, id), entry)| (*member, id.clone(), entry.clone()))),
            publications: self
                .publications
                .iter()
                .map(|(leaf, bytes)| (*leaf, String::from_utf8_lossy(bytes)))
                .collect(),
            ids: self.ids.remembered(),
        }))
    }

    /// Reads the canonical bytes. Nothing in them is proven: the caller compares their digest with one that it trusts. Under versions 1
    /// and 2 of the rules the result lacks old ids: see [`Self::needs_old_ids`].
    ///
    /// # Errors
    /// The bytes are something else, or belong to another federation.
    pub fn from_state_bytes(bytes: &[u8], genesis: &Arc<Genesis>) -> Result<Self, InvalidState> {
        let document: Document<Ballot, Entry, String> = canonical::from_slice(bytes)?;
        if document.format != FORMAT {
            return Err(InvalidState::Format(document.format));
        }
        if document.federation != genesis.federation() {
            return Err(InvalidState::OtherFederation { found: document.federation, expected: genesis.federation() });
        }
        let mut state = Self {
            roster: document.roster.into_roster(genesis),
            rules_version: document.rules_version,
            list_time: document.list_time,
            attested: document.attested,
            deadlines: document.deadlines,
            adopted: document.adopted.into_iter().collect(),
            entries: document.entries.into_iter().map(|entry| (entry.id.clone(), entry)).collect(),
            last_numbers: document.last_numbers.into_iter().collect(),
            measures: document.measures.into_iter().map(|(member, id, entry)| ((member, id), entry)).collect(),
            ids: document.ids.into_iter().collect(),
            commands: CommandLog::of_segments(document.segments),
            last_state: document.last_state,
            ..Self::new(Arc::clone(genesis))
        };
        for ballot in document.ballots {
            state.add_ballot(ballot);
        }
        for (leaf, text) in document.publications {
            state.public_log.append(Publication::leaf_hash(text.as_bytes()));
            state.publications.push((leaf, text.into_bytes().into_boxed_slice()));
        }
        Ok(state)
    }
}
