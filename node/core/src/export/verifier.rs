//! Verifies the pieces of an export as they arrive, and the whole at its end.

use std::sync::Arc;

use crate::checkpoint::{Checkpoint, SignedCheckpoint};
use crate::export::cosignatures::read_note;
use crate::export::format::ListExport;
use crate::export::pieces::Piece;
use crate::export::publications::Publications;
use crate::export::repeated_ids::NewTemporaryFile;
use crate::export::replay::Replay;
use crate::export::unproven::UnprovenExport;
use crate::export::verified::{ReplayedList, VerifiedList};
use crate::genesis::Genesis;
use crate::merkle::Frontier;

pub(super) struct Verifier<'a> {
    genesis: &'a Genesis,
    publications: Publications,
    replay: Replay<'a>,
}

impl<'a> Verifier<'a> {
    pub(super) fn new(genesis: &'a Arc<Genesis>, publications: Publications, new_file: NewTemporaryFile<'a>) -> Self {
        Self { genesis, publications, replay: Replay::new(genesis, new_file) }
    }

    /// Problems are reported at the end.
    pub(super) fn add(&mut self, piece: &Piece) {
        match piece {
            Piece::Publication(publication) => self.publications.add(publication),
            Piece::State(state) => self.replay.add_state(state, &self.publications),
            Piece::Envelope(envelope) => self.replay.add_agreed(envelope),
            Piece::Later(envelope) => self.replay.add_later(envelope),
        }
    }

    /// The list that the pieces prove. Neither the publications nor the commands of `export` are read.
    pub(super) fn verified(
        mut self,
        export: &ListExport,
        command_checkpoint: Option<&str>,
    ) -> Result<VerifiedList, UnprovenExport> {
        self.check_federation(export)?;
        let mut list = self.publications.finish(export)?;
        if let Some(checkpoint) = command_checkpoint {
            self.replay.check_agreed(&read_note(checkpoint, &self.genesis.command_log_origin())?, &mut list)?;
            self.replay.finish()?;
        }
        Ok(list)
    }

    /// As [`Self::verified`], but the result is the state after all commands.
    pub(super) fn replayed(
        mut self,
        export: &ListExport,
        command_checkpoint: Option<&str>,
    ) -> Result<ReplayedList, UnprovenExport> {
        self.check_federation(export)?;
        let command_checkpoint = command_checkpoint.ok_or(UnprovenExport::PublicDepth)?;
        let (commands, public) = (self.genesis.command_log_origin(), self.genesis.public_log_origin());
        // If nothing was ever agreed, all commands follow the genesis, which needs no cosignatures.
        let (command_checkpoint, public_checkpoint) = if self.replay.is_agreed_at_genesis()
            && self.publications.size() == 0
        {
            let empty =
                |origin| SignedCheckpoint::unsigned(Checkpoint { origin, size: 0, root: Frontier::default().root() });
            (empty(commands), empty(public))
        } else {
            let mut list = self.publications.finish(export)?;
            let note = read_note(command_checkpoint, &commands)?;
            self.replay.check_agreed(&note, &mut list)?;
            (note, read_note(&export.checkpoint, &public)?)
        };
        let (state, start) = self.replay.finish()?;
        let agreed_commands = command_checkpoint.checkpoint.size;
        Ok(ReplayedList { state, start, agreed_commands, command_checkpoint, public_checkpoint })
    }

    fn check_federation(&self, export: &ListExport) -> Result<(), UnprovenExport> {
        let (found, expected) = (export.federation, self.genesis.federation());
        if found == expected { Ok(()) } else { Err(UnprovenExport::OtherFederation { found, expected }) }
    }
}
