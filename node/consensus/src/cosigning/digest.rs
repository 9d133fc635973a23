//! The digests that members cosign besides the roots of the logs.

use std::sync::Arc;

use comity_core::list::export::cosigners_of;
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::Voters;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};

/// What a digest is of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DigestKind {
    /// A stored state, from version 3 of the rules on. The size is its number of commands. Newcomers start from it.
    State,
    /// The roster for recipients. The size is its version.
    Roster,
}

/// A digest that this node computed itself.
#[derive(Debug, Clone)]
pub struct Digest {
    /// What is signed.
    pub checkpoint: Checkpoint,
    /// The voting members in that state or roster.
    pub voters: Arc<Voters>,
}

impl DigestKind {
    /// Its name in `checkpoints.db` and in logs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::State => "state",
            Self::Roster => "roster",
        }
    }

    /// Whether enough of these voters have cosigned a note. For a roster, as many as it takes to change it are enough.
    pub fn is_cosigned(self, note: &SignedCheckpoint, voters: &Voters) -> bool {
        let needed = match self {
            Self::State => Genesis::cosigners_needed(voters.len()),
            Self::Roster => voters.len() / 2 + 1,
        };
        cosigners_of(note, voters).is_ok_and(|(cosigners, _)| cosigners.len() >= needed)
    }
}
