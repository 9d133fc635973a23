//! Why an export proves nothing.

use crate::list::export::format::ListExport;
use crate::list::export::json_reader::ReadError;
use crate::list::export::known_signers::KnownSigners;
use crate::list::export::list_digest::ListDigest;
use crate::list::{EntryId, InvalidState, Refusal};
use crate::signatures::checkpoint::InvalidCheckpoint;
use crate::values::canonical::{Hex32, InvalidJson};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnprovenExport {
    #[error("not a list export: {0}")]
    Json(#[from] InvalidJson),
    #[error("format `{0}`: this software reads {expected}", expected = ListExport::FORMAT)]
    Format(String),
    #[error("the export is of coalition {found}; the founding file is {expected}")]
    OtherFederation { found: Hex32, expected: Hex32 },
    #[error("checkpoint: {0}")]
    Checkpoint(#[from] InvalidCheckpoint),
    #[error(
        "{log} log: {found} of the members countersigned this checkpoint, {needed} are needed: this version is not \
         confirmed for publication"
    )]
    NotAgreed {
        /// `public` or `command`.
        log: &'static str,
        found: usize,
        needed: usize,
    },
    /// The file may be forged. If it is true, a digest that was compared with a second member proves it.
    #[error("{0}")]
    TooFewKnown(Box<KnownSigners>),
    #[error("it does not continue the list that this machine verified at version {size}: one of the two is \
        forged", size = .0.size)]
    OtherThanVerified(ListDigest),
    #[error("it does not have the compared digest {0}: it is older, or forged")]
    OtherThanCompared(ListDigest),
    #[error("it does not have the trusted checkpoint beside the founding file, {0}: one of the two is forged")]
    OtherThanStartingPoint(ListDigest),
    #[error(
        "{log} log: the {leaves} log entries of the file have root {found}, the checkpoint says {size} and {expected}"
    )]
    Root {
        /// `public` or `command`.
        log: &'static str,
        leaves: u64,
        found: Hex32,
        size: u64,
        expected: Hex32,
    },
    #[error("published decision {leaf}{entry}: {problem}", entry = .entry.as_ref().map(|e| format!(" \
        ({e})")).unwrap_or_default())]
    Publication { leaf: u64, entry: Option<EntryId>, problem: String },
    #[error("annulment {number}: {problem}")]
    Annulment { number: u64, problem: String },
    #[error("annulments: {found} of the members countersigned their checkpoint, {needed} are needed")]
    NotDecided { found: usize, needed: usize },
    #[error("its annulments annul no entry of the agreed list")]
    NothingAnnulled,
    #[error("command {leaf}: {refusal}")]
    Command { leaf: u64, refusal: Refusal },
    #[error("the file was exported without the commands")]
    PublicDepth,
    #[error("the commands, replayed, do not lead to the publications of the file")]
    Replay,
    #[error("countersigned state: {0}")]
    State(#[from] UnprovenState),
    /// The system's error. The export may be valid.
    #[error("{0}")]
    Io(String),
}

/// Why the state in an export is not the members'.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnprovenState {
    #[error("its digest is {found}, the checkpoint says {expected}")]
    Digest { found: Hex32, expected: Hex32 },
    #[error(transparent)]
    Invalid(InvalidState),
    #[error("its checkpoint is at command {expected}, and the file is at command {found}")]
    Position { found: u64, expected: u64 },
    #[error("it has publications that the file does not prove")]
    OtherPublications,
    #[error("{found} of the members countersigned it, {needed} are needed")]
    TooFewCosigners { found: usize, needed: usize },
    #[error("it has other voters than the publications")]
    OtherVoters,
    #[error("it is under version {0} of the rules, which needs all commands")]
    OldRules(u32),
}

impl From<ReadError> for UnprovenExport {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Json(invalid) => Self::Json(invalid),
            ReadError::Io(problem) => Self::Io(format!("cannot be read: {problem}")),
        }
    }
}
