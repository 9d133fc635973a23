//! Exports of the agreed list. An export is a file that contains its own proof: `comity list export` writes it, and anybody with the
//! genesis can verify it offline.
//!
//! A public export has the public log, the texts, the commands behind each publication, and a checkpoint with its cosignatures. An export
//! for members also has the whole command log, which can be applied again. In an invitation, a cosigned state can replace the commands
//! before it. A file of any size is verified while it is read.

mod annulments;
mod authority;
mod checked;
mod cosignatures;
mod cosigned_state;
mod entries;
mod format;
mod invitation;
mod json_reader;
mod json_string;
mod known;
mod known_signers;
mod known_voters;
mod list_digest;
mod memory;
mod pieces;
mod public_roster;
mod publications;
mod repeated_ids;
mod replay;
mod roster_proof;
mod starting_point;
mod unproven;
mod verified;
mod verifier;

use std::io::BufRead;
use std::sync::Arc;

pub use self::annulments::annulling_leaves;
pub use self::checked::CheckedBefore;
pub use self::cosignatures::{check_majority, cosigners_of};
pub use self::entries::{PublicEntry, PublicList, PublishedStatus};
pub use self::format::{
    ExportedAnnulments, ExportedCommands, ExportedPublication, ExportedState, ExportedText, ListExport,
};
pub use self::invitation::{InvitationHeader, Inviter};
pub use self::json_reader::ReadError;
pub use self::json_string::escape_into;
pub use self::known::{KnownVoterRule, Older};
pub use self::known_signers::{KnownAs, KnownSigners, SignedPart};
pub use self::list_digest::{InvalidListDigest, ListDigest};
pub use self::memory::Memory;
use self::pieces::Piece;
pub use self::public_roster::KeyStanding;
use self::publications::Publications;
pub(crate) use self::repeated_ids::in_memory;
pub use self::repeated_ids::{NewTemporaryFile, TemporaryFile};
pub use self::roster_proof::{RosterProof, UnprovenRoster, roster_checkpoint};
pub use self::starting_point::{InvalidStartingPoint, StartingPoint};
pub use self::unproven::{UnprovenExport, UnprovenState};
pub use self::verified::{CosignedState, ReplayedList, StateUse, VerifiedList};
use self::verifier::Verifier;
use crate::members::genesis::Genesis;
use crate::values::canonical;

impl ListExport {
    /// Reads a file without verifying it.
    ///
    /// # Errors
    /// It is not an export, or has another version of the format.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, UnprovenExport> {
        let export: Self = canonical::from_slice(bytes)?;
        if export.format == Self::FORMAT { Ok(export) } else { Err(UnprovenExport::Format(export.format)) }
    }

    /// Reads a file without verifying it, and leaves out its commands.
    ///
    /// # Errors
    /// As [`ListExport::from_bytes`], or it cannot be read.
    pub fn read_public(input: &mut dyn BufRead) -> Result<Self, UnprovenExport> {
        let mut publications = Vec::new();
        let rest = pieces::read(input, &mut |piece| {
            if let Piece::Publication(publication) = piece {
                publications.push(publication);
            }
        })?;
        Ok(Self { publications, ..rest.export })
    }

    /// Verifies a file. Needs only the genesis.
    ///
    /// # Errors
    /// The first problem.
    pub fn verify(mut bytes: &[u8], genesis: &Arc<Genesis>) -> Result<VerifiedList, UnprovenExport> {
        Self::verify_from(&mut bytes, genesis, &KnownVoterRule::FOUNDERS, &in_memory)
    }

    /// The same, for a reader that may know more, and in memory that grows with the list and not with the file.
    ///
    /// # Errors
    /// The first problem.
    pub fn verify_from(
        input: &mut dyn BufRead,
        genesis: &Arc<Genesis>,
        known: &KnownVoterRule,
        new_file: NewTemporaryFile<'_>,
    ) -> Result<VerifiedList, UnprovenExport> {
        let mut verifier = Verifier::new(genesis, Publications::new(genesis, known, 0), new_file);
        let rest = pieces::read(input, &mut |piece| verifier.add(&piece))?;
        verifier.verified(&rest.export, rest.commands.as_deref())
    }

    /// Verifies an export. Needs only the genesis.
    ///
    /// # Errors
    /// The first problem.
    pub fn prove(&self, genesis: &Arc<Genesis>) -> Result<VerifiedList, UnprovenExport> {
        self.prove_after(genesis, &KnownVoterRule::FOUNDERS, None)
    }

    /// The same, for a reader that may know more. It does not verify signatures again that were verified before.
    ///
    /// # Errors
    /// As [`ListExport::prove`].
    pub fn prove_after(
        &self,
        genesis: &Arc<Genesis>,
        known: &KnownVoterRule,
        before: Option<&CheckedBefore>,
    ) -> Result<VerifiedList, UnprovenExport> {
        let checked = before.map_or(0, |before| before.holds_for(self));
        self.prove_from(genesis, Publications::new(genesis, known, checked))
    }

    /// The same, but reads only the publications after those of `earlier`, which was proved by the same genesis and `known`. The
    /// resulting list is proved in any case.
    /// The export as a file is proved only if it begins with the very publications that gave `earlier`.
    ///
    /// # Errors
    /// As [`ListExport::prove`].
    pub fn prove_beyond(
        &self,
        genesis: &Arc<Genesis>,
        known: &KnownVoterRule,
        earlier: VerifiedList,
    ) -> Result<VerifiedList, UnprovenExport> {
        // Withheld entries are not part of the earlier position, and a state may need earlier voters.
        if earlier.list.withheld().next().is_some() || self.commands.as_ref().is_some_and(|c| c.state.is_some()) {
            return self.prove_after(genesis, known, None);
        }
        self.prove_from(genesis, Publications::after(genesis, earlier))
    }

    /// Continues after the publications that `publications` has.
    fn prove_from(
        &self,
        genesis: &Arc<Genesis>,
        mut publications: Publications,
    ) -> Result<VerifiedList, UnprovenExport> {
        let known = usize::try_from(publications.size()).unwrap_or(usize::MAX);
        self.publications.iter().skip(known).for_each(|publication| publications.add(publication));
        let mut verifier = Verifier::new(genesis, publications, &in_memory);
        if let Some(ExportedCommands { state, envelopes, later, .. }) = &self.commands {
            let commands =
                envelopes.iter().cloned().map(Piece::Envelope).chain(later.iter().cloned().map(Piece::Later));
            state.clone().map(Piece::State).into_iter().chain(commands).for_each(|piece| verifier.add(&piece));
        }
        verifier.verified(self, self.commands.as_ref().map(|commands| commands.checkpoint.as_str()))
    }

    /// Verifies an export for members and applies its commands, also those after the agreed position. A member that is new or was
    /// disconnected begins with the resulting state.
    ///
    /// # Errors
    /// As [`ListExport::verify`]. Or it is a public export, which has no command log.
    pub fn replay(mut bytes: &[u8], genesis: &Arc<Genesis>) -> Result<ReplayedList, UnprovenExport> {
        Self::replay_from(&mut bytes, genesis, &KnownVoterRule::FOUNDERS, &in_memory)
    }

    /// The same, for a reader that may know more, and in memory that grows with the list and not with the file.
    ///
    /// # Errors
    /// As [`ListExport::replay`].
    pub fn replay_from(
        input: &mut dyn BufRead,
        genesis: &Arc<Genesis>,
        known: &KnownVoterRule,
        new_file: NewTemporaryFile<'_>,
    ) -> Result<ReplayedList, UnprovenExport> {
        let mut verifier = Verifier::new(genesis, Publications::new(genesis, known, 0), new_file);
        let rest = pieces::read(input, &mut |piece| verifier.add(&piece))?;
        verifier.replayed(&rest.export, rest.commands.as_deref())
    }
}

#[cfg(test)]
mod aged_tests;
#[cfg(test)]
mod every_event_tests;
#[cfg(test)]
#[path = "export_tests.rs"]
mod tests;
