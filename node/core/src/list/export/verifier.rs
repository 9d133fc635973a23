//! Verifies the pieces of an export as they arrive, and the whole at its end.

use std::sync::Arc;

use crate::list::ListState;
use crate::list::export::cosignatures::{cosigners_of, read_note};
use crate::list::export::format::ListExport;
use crate::list::export::known_signers::{KnownSigners, SignedPart};
use crate::list::export::known_voters::KnownVoters;
use crate::list::export::list_digest::ListDigest;
use crate::list::export::pieces::Piece;
use crate::list::export::publications::{CosignedPart, Publications};
use crate::list::export::repeated_ids::NewTemporaryFile;
use crate::list::export::replay::Replay;
use crate::list::export::unproven::UnprovenExport;
use crate::list::export::verified::{CosignedState, ReplayedList, VerifiedList};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use crate::signatures::merkle::Frontier;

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
        let (mut list, mut cosigned) = self.publications.finish(export)?;
        let mut start = None;
        if let Some(checkpoint) = command_checkpoint {
            let note = read_note(checkpoint, &self.genesis.command_log_origin())?;
            cosigned.push((SignedPart::Commands, self.replay.check_agreed(&note, &mut list)?));
            (_, start) = self.replay.finish()?;
        }
        let agreed = Agreed { digest: list.digest(), voters: list.voters.clone(), cosigned };
        if let Some(signers) = agreed.judge(&mut list.known, start.as_ref(), None)? {
            list.known_signers = signers;
        }
        list.older = list.known.older(list.digest(), |entry| list.list.is_annulled(entry));
        list.overruled = list.known.overruled().to_vec();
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
        let is_at_genesis = self.replay.is_agreed_at_genesis() && self.publications.size() == 0;
        let (command_checkpoint, public_checkpoint, agreed, mut known) = if is_at_genesis {
            let empty =
                |origin| SignedCheckpoint::unsigned(Checkpoint { origin, size: 0, root: Frontier::default().root() });
            let voters = self.genesis.voters().map(|row| row.member).collect();
            let agreed = Agreed {
                digest: ListDigest { size: 0, root: Frontier::default().root() },
                voters,
                cosigned: Vec::new(),
            };
            (empty(commands), empty(public), agreed, self.publications.into_known_voters())
        } else {
            let (mut list, mut cosigned) = self.publications.finish(export)?;
            let note = read_note(command_checkpoint, &commands)?;
            cosigned.push((SignedPart::Commands, self.replay.check_agreed(&note, &mut list)?));
            let agreed = Agreed { digest: list.digest(), voters: list.voters, cosigned };
            (note, read_note(&export.checkpoint, &public)?, agreed, list.known)
        };
        let (state, start) = self.replay.finish()?;
        let digest = agreed.digest;
        let known_signers = agreed.judge(&mut known, start.as_ref(), Some(&state))?;
        let agreed_commands = command_checkpoint.checkpoint.size;
        // A node that starts from it gets every annulment from the others.
        let older = known.older(digest, |_| true);
        Ok(ReplayedList { state, start, agreed_commands, command_checkpoint, public_checkpoint, known_signers, older })
    }

    fn check_federation(&self, export: &ListExport) -> Result<(), UnprovenExport> {
        let (found, expected) = (export.federation, self.genesis.federation());
        if found == expected { Ok(()) } else { Err(UnprovenExport::OtherFederation { found, expected }) }
    }
}

/// The agreed position of an export, with the voters and cosigners that the export itself proves.
struct Agreed {
    /// Of the public log.
    digest: ListDigest,
    voters: Vec<MemberId>,
    cosigned: Vec<CosignedPart>,
}

impl Agreed {
    /// Checks that enough known voters have signed every part. `end` is the state after all commands, if the reader uses it.
    fn judge(
        self,
        known: &mut KnownVoters,
        start: Option<&CosignedState>,
        end: Option<&ListState>,
    ) -> Result<Option<KnownSigners>, UnprovenExport> {
        let Self { digest: digest @ ListDigest { size, .. }, voters, cosigned } = self;
        // INVARIANT: a file that chooses an earlier position does not thereby choose who vouches for its state.
        let for_state = start.map(|_| known.clone());
        known.end(digest, &voters);
        let later = end.map(|state| known.count_later(state, size, &voters)).unwrap_or_default();
        let mut counts: Vec<_> = cosigned.iter().map(|(part, by)| known.count(*part, size, by, &voters)).collect();
        if let Some(CosignedState { state, note, .. }) = start
            && !known.take_compared(ListDigest::from(&note.checkpoint))
        {
            let (mut by, _) = cosigners_of(note, state.roster().voters())?;
            by.retain(|_| !known.is_compared_later());
            let voters: Vec<MemberId> = state.roster().voters().keys().copied().collect();
            let known = for_state.as_ref().unwrap_or(known);
            counts.push(known.count(SignedPart::State, state.public_log().size(), &by, &voters));
        }
        counts.extend(later);
        known.judge(digest, counts)
    }
}
