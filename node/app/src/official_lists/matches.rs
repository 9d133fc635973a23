//! People's decisions on whether two records are the same subject.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::official::same_subject::Decision;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical;
use comity_core::{SpiffeId, Timestamp};
use comity_store::notes::{NoteKind, StoredNote};
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::notes::{new_note, parse_note};

const KIND: NoteKind = NoteKind::Match;

/// A decision, and who made it.
#[derive(Debug, Clone)]
pub struct MatchDecided {
    pub decision: Decision,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// The stored form of a decision.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredDecision {
    a: SourceRecord,
    b: SourceRecord,
    is_same: bool,
    because: String,
    /// A later decision contradicted it. The pair is undecided again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_withdrawn: bool,
}

impl OfficialLists {
    /// The decisions in force, oldest first. A decision no longer applies once a list has reused the record's id for
    /// somebody else.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn match_decisions(&self) -> Result<Vec<MatchDecided>, AppError> {
        let found = self.store.notes().in_force(KIND).await.map_err(InternalError::Store)?;
        let newest = self.newest_snapshots().await?;
        let mut decided = Vec::with_capacity(found.len());
        for note in found {
            let StoredDecision { a, b, is_same, because, is_withdrawn } = parse_note(&note)?;
            let at = note.at;
            if !is_withdrawn
                && !self.is_id_reused(&a, at, &newest).await?
                && !self.is_id_reused(&b, at, &newest).await?
            {
                let decision = Decision { a, b, is_same, because };
                decided.push(MatchDecided { decision, author: note.author, at });
            }
        }
        Ok(decided)
    }
}

pub(super) fn decision_note(decision: Decision, is_withdrawn: bool, author: &SpiffeId) -> StoredNote {
    let Decision { a, b, is_same, because } = decision;
    let matter = format!("{a}={b}");
    new_note(KIND, matter, canonical::to_vec(&StoredDecision { a, b, is_same, because, is_withdrawn }), author)
}
