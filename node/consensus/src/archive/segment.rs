//! The commands of one complete segment, checked against its root, and the form that they have in an archive.

use std::io;

use comity_core::list::SEGMENT_COMMANDS;
use comity_core::signatures::dsse::Envelope;
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;

/// The envelopes of a segment. One that exists has the root that it was made with.
#[derive(Debug)]
pub(crate) struct Segment {
    root: Hex32,
    envelopes: Vec<Vec<u8>>,
    leaf_hashes: Vec<Hex32>,
}

impl Segment {
    /// The most bytes that [`Self::to_lines`] can have. Usual are two megabytes.
    pub(crate) const MAX_BYTES: u64 = SEGMENT_COMMANDS * (Envelope::MAX_BYTES as u64 + 1);

    /// `None` unless these are exactly the envelopes under `root`. Hashes all of them.
    pub(crate) fn checked(envelopes: Vec<Vec<u8>>, root: Hex32) -> Option<Self> {
        let leaf_hashes: Vec<Hex32> = envelopes.iter().map(|envelope| merkle::leaf_hash(envelope)).collect();
        let is_whole =
            envelopes.len() as u64 == SEGMENT_COMMANDS && merkle::root_of(leaf_hashes.iter().copied()) == root;
        is_whole.then_some(Self { root, envelopes, leaf_hashes })
    }

    /// Like [`Self::checked`], from the result of [`Self::to_lines`].
    pub(crate) fn from_lines(lines: &[u8], root: Hex32) -> Option<Self> {
        let lines = lines.strip_suffix(b"\n")?.splitn(SEGMENT_COMMANDS as usize, |byte| *byte == b'\n');
        Self::checked(lines.map(<[u8]>::to_vec).collect(), root)
    }

    /// One envelope to a line. An accepted envelope is JSON without line breaks.
    pub(crate) fn to_lines(&self) -> Vec<u8> {
        let mut lines = self.envelopes.join(&b'\n');
        lines.push(b'\n');
        lines
    }

    pub(crate) fn root(&self) -> Hex32 {
        self.root
    }

    pub(crate) fn envelopes(&self) -> &[Vec<u8>] {
        &self.envelopes
    }

    pub(crate) fn leaf_hashes(&self) -> &[Hex32] {
        &self.leaf_hashes
    }
}

/// This node lacks old commands: it began at a later state, or an archive is gone or damaged. It is the cause of an [`io::Error`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "this node lacks segment {segment} of the command log ({}): a running node fetches it from the other members' nodes. If this node \
     cannot start without it, copy the file from one of them",
    archive_path(*segment)
)]
pub struct MissingSegment {
    /// Its number, from 0.
    pub segment: u64,
}

impl MissingSegment {
    /// The missing segment, if that is the cause of the error.
    pub fn of(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }
}

impl From<MissingSegment> for io::Error {
    fn from(missing: MissingSegment) -> Self {
        Self::new(io::ErrorKind::NotFound, missing)
    }
}

/// The path of a segment's archive in the data folder.
pub(crate) fn archive_path(segment: u64) -> String {
    format!("command-archive/{segment:06}.jsonl.gz")
}
