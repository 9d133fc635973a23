//! The archives of the access log, and contradictions in other members' logs.

use comity_core::checkpoint::SignedCheckpoint;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;
use crate::wire::instant;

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
    pub async fn all(node: &Node) -> Result<Vec<Self>, Status> {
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
    pub member: String,
    pub why: String,
    pub time: Option<Timestamp>,
    pub known_size: Option<u64>,
    pub offered_size: Option<u64>,
    /// C2SP signed notes, exactly.
    pub known: String,
    pub offered: String,
}

impl From<v1::WitnessConflict> for WitnessConflict {
    fn from(conflict: v1::WitnessConflict) -> Self {
        let size = |note: &[u8]| SignedCheckpoint::from_bytes(note).ok().map(|note| note.checkpoint.size);
        Self {
            known_size: size(&conflict.known),
            offered_size: size(&conflict.offered),
            time: instant(conflict.time.as_ref()),
            member: conflict.member,
            why: conflict.why,
            known: String::from_utf8_lossy(&conflict.known).into_owned(),
            offered: String::from_utf8_lossy(&conflict.offered).into_owned(),
        }
    }
}
