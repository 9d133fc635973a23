//! The archives of the access log, and contradictions in other members' logs.

use comity_core::MemberId;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{self, instant, states};

/// The most conflicts that are read.
const CONFLICTS_MAX: usize = 10_000;

/// Leaves that were moved into a file.
#[derive(Debug, Clone, Serialize)]
pub struct ArchivedSegment {
    pub first: u64,
    pub last: u64,
    pub file: String,
    pub sha256: String,
    pub is_there: bool,
}

impl ArchivedSegment {
    /// Every archive that the log names.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let (mut segments, mut from) = (Vec::<Self>::new(), 0);
        loop {
            let request = v1::ListArchivedSegmentsRequest { from, ..Default::default() };
            let page = node.audit().list_archived_segments(request).await?.into_inner();
            segments.extend(page.segments.into_iter().map(Self::from));
            match segments.last() {
                // Stop when an answer makes no progress.
                Some(last) if last.last >= from => from = last.last + 1,
                _ => return Ok(segments),
            }
        }
    }
}

impl From<v1::ArchivedSegment> for ArchivedSegment {
    fn from(segment: v1::ArchivedSegment) -> Self {
        Self {
            first: segment.first,
            last: segment.end.saturating_sub(1),
            sha256: segment.digest.iter().map(|byte| format!("{byte:02x}")).collect(),
            file: segment.file,
            is_there: segment.is_there,
        }
    }
}

/// A checkpoint of another member's log that contradicts one that this node cosigned.
#[derive(Debug, Clone, Serialize)]
pub struct WitnessConflict {
    pub member: MemberId,
    #[serde(rename = "why")]
    pub kind: ConflictKind,
    pub time: Option<Timestamp>,
    pub known_size: Option<u64>,
    pub offered_size: Option<u64>,
    /// C2SP signed notes, exactly.
    pub known: String,
    pub offered: String,
}

states! {
    pub enum ConflictKind {
        /// The same size, with another root.
        OtherRoot = "other_root",
        /// Larger, and not consistent with the cosigned checkpoint.
        Inconsistent = "not_continued",
        /// The log was restored, and its declared loss leaves out cosigned leaves.
        UndeclaredLoss = "not_declared",
    }
}

impl WitnessConflict {
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let found = collect(CONFLICTS_MAX, |page_size, page_token| async move {
            let request = v1::ListWitnessConflictsRequest { page_size, page_token };
            let page = node.audit().list_witness_conflicts(request).await?.into_inner();
            Ok((page.conflicts.into_iter().map(Self::read).collect::<Result<_, _>>()?, page.next_page_token))
        });
        Ok(found.await?.0)
    }

    fn read(conflict: v1::WitnessConflict) -> Result<Self, CallError> {
        let size = |note: &[u8]| SignedCheckpoint::from_bytes(note).ok().map(|note| note.checkpoint.size);
        Ok(Self {
            known_size: size(&conflict.known),
            offered_size: size(&conflict.offered),
            time: instant(conflict.time.as_ref()),
            member: wire::parse("member", &conflict.member)?,
            kind: ConflictKind::from_word(&conflict.why),
            known: String::from_utf8_lossy(&conflict.known).into_owned(),
            offered: String::from_utf8_lossy(&conflict.offered).into_owned(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_conflict_is_printed_as_the_node_sent_it() {
        let sent = v1::WitnessConflict { member: "DE".into(), why: "not_continued".into(), ..Default::default() };
        let conflict = WitnessConflict::read(sent.clone()).unwrap();
        assert_eq!(conflict.kind, ConflictKind::Inconsistent);
        let json = serde_json::to_string(&conflict).unwrap();
        assert!(json.starts_with(r#"{"member":"DE","why":"not_continued","#), "{json}");
        let invalid = WitnessConflict::read(v1::WitnessConflict { member: "a b".into(), ..sent });
        assert_eq!(invalid.unwrap_err(), CallError::InvalidAnswer { field: "member" });
    }
}
