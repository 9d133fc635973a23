//! Why an export proves nothing.

use crate::canonical::{Hex32, InvalidJson};
use crate::checkpoint::InvalidCheckpoint;
use crate::export::format::ListExport;
use crate::list::{EntryId, Refusal};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnprovenExport {
    #[error("not a list export: {0}")]
    Json(#[from] InvalidJson),
    #[error("format `{0}`: this software reads {expected}", expected = ListExport::FORMAT)]
    Format(String),
    #[error("the export is of federation {found}; the genesis is {expected}")]
    OtherFederation { found: Hex32, expected: Hex32 },
    #[error("checkpoint: {0}")]
    Checkpoint(#[from] InvalidCheckpoint),
    #[error(
        "{log} log: {found} of the members cosigned this checkpoint, {needed} are needed: the position is not agreed"
    )]
    NotAgreed {
        /// `public` or `command`.
        log: &'static str,
        found: usize,
        needed: usize,
    },
    #[error("{log} log: the {leaves} leaves of the file have root {found}, the checkpoint says {size} and {expected}")]
    Root {
        /// `public` or `command`.
        log: &'static str,
        leaves: u64,
        found: Hex32,
        size: u64,
        expected: Hex32,
    },
    #[error("publication {leaf}{entry}: {problem}", entry = .entry.as_ref().map(|e| format!(" ({e})")).unwrap_or_default())]
    Publication { leaf: u64, entry: Option<EntryId>, problem: String },
    #[error("annulment {number}: {problem}")]
    Annulment { number: u64, problem: String },
    #[error("annulments: {found} of the members cosigned their checkpoint, {needed} are needed")]
    NotDecided { found: usize, needed: usize },
    #[error("its annulments annul no entry of the agreed list")]
    NothingAnnulled,
    #[error("command {leaf}: {refusal}")]
    Command { leaf: u64, refusal: Refusal },
    #[error("the file was exported without the commands")]
    PublicDepth,
    #[error("the commands, replayed, do not lead to the publications of the file")]
    Replay,
}
