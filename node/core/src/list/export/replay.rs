//! Applies the commands of an export, one after another, in memory that does not grow with their number.

use std::sync::Arc;

use crate::list::export::cosignatures::{check_quorum, check_root, read_note};
use crate::list::export::cosigned_state;
use crate::list::export::format::ExportedState;
use crate::list::export::publications::Publications;
use crate::list::export::repeated_ids::{NewTemporaryFile, RepeatedIds};
use crate::list::export::unproven::{UnprovenExport, UnprovenState};
use crate::list::export::verified::{CosignedState, StateUse, VerifiedList};
use crate::list::{CommandLog, ListState, Refusal, SEGMENT_COMMANDS, check_for_replay};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::Voters;
use crate::signatures::checkpoint::SignedCheckpoint;
use crate::signatures::merkle;
use crate::values::canonical::Hex32;

/// The commands so far.
pub(super) struct Replay<'a> {
    state: ListState,
    /// The state from which the commands continue, if that is not the genesis.
    start: Option<CosignedState>,
    /// The checkpoint of a state that the commands must lead to.
    expected: Option<SignedCheckpoint>,
    /// The position before the first later command.
    agreed: Option<Position>,
    ids: RepeatedIds<'a>,
    /// The first problem.
    problem: Option<UnprovenExport>,
    /// After an agreed command that cannot be applied: the log with all agreed commands. A wrong root is the better explanation.
    unapplied: Option<CommandLog>,
}

/// Both logs, each with its size and its root, and the voters.
struct Position {
    commands: (u64, Hex32),
    public: (u64, Hex32),
    voters: Arc<Voters>,
}

impl<'a> Replay<'a> {
    pub(super) fn new(genesis: &Arc<Genesis>, new_file: NewTemporaryFile<'a>) -> Self {
        let (state, ids) = (ListState::new(Arc::clone(genesis)), RepeatedIds::new(new_file));
        Self { state, start: None, expected: None, agreed: None, ids, problem: None, unapplied: None }
    }

    /// To be called before the first command.
    pub(super) fn add_state(&mut self, exported: &ExportedState, publications: &Publications) {
        self.problem = self.read_state(exported, publications).err();
    }

    fn read_state(&mut self, exported: &ExportedState, publications: &Publications) -> Result<(), UnprovenExport> {
        let note = read_note(&exported.checkpoint, &self.state.genesis().state_origin())?;
        match &exported.contents {
            None => self.expected = Some(note),
            Some(contents) => {
                let start = cosigned_state::restore(contents.as_bytes(), note, self.state.genesis(), publications)?;
                self.state = start.state.clone();
                self.start = Some(start);
            }
        }
        Ok(())
    }

    pub(super) fn add_agreed(&mut self, envelope: &str) {
        if self.problem.is_none() {
            let size = self.state.commands().size();
            self.problem = self.apply(envelope).err();
            if self.state.commands().size() == size {
                self.unapplied = Some(self.state.commands().clone());
            } else if let Some(note) = self.expected.as_ref().filter(|note| note.checkpoint.size == size + 1) {
                self.problem = self.problem.take().or_else(|| cosigned_state::compare(&self.state, note).err());
            }
        }
        if let Some(log) = &mut self.unapplied {
            log.append(merkle::leaf_hash(envelope.as_bytes()));
        }
    }

    pub(super) fn add_later(&mut self, envelope: &str) {
        if self.problem.is_none() {
            self.agreed.get_or_insert_with(|| Position::of(&self.state));
            self.problem = self.apply(envelope).err();
        }
    }

    fn apply(&mut self, envelope: &str) -> Result<(), UnprovenExport> {
        let (leaf, needs_old_ids) = (self.state.commands().size(), self.state.needs_old_ids());
        let checked = check_for_replay(self.state.genesis().federation(), envelope.as_bytes());
        let accepted = checked.and_then(|checked| self.state.apply_checked(&checked));
        let accepted = accepted.map_err(|refusal| UnprovenExport::Command { leaf, refusal })?;
        if accepted.repeated {
            return Err(UnprovenExport::Command { leaf, refusal: Refusal::CommandIdSpent(accepted.command) });
        }
        // INVARIANT: the state forgets old ids, so `ids` has every id that the rules require to be new.
        if needs_old_ids {
            self.ids.add(accepted.command, leaf).map_err(temporary_file)?;
            if leaf.is_multiple_of(SEGMENT_COMMANDS) {
                self.state.drop_ids_below(leaf);
            }
        }
        Ok(())
    }

    /// Whether the export has neither a state nor an agreed command.
    pub(super) fn is_agreed_at_genesis(&self) -> bool {
        let size = self.agreed.as_ref().map_or(self.state.commands().size(), |agreed| agreed.commands.0);
        size == 0 && self.expected.is_none()
    }

    /// Checks the agreed commands against their checkpoint, and that they lead to the publications of `list`. Adds them to it, and returns
    /// their cosigners.
    pub(super) fn check_agreed(
        &mut self,
        note: &SignedCheckpoint,
        list: &mut VerifiedList,
    ) -> Result<Vec<MemberId>, UnprovenExport> {
        if let Some(log) = &self.unapplied {
            check_root("command", (log.size(), log.root()), note)?;
        }
        let position = match self.agreed.take() {
            Some(position) => position,
            None => self.problem.take().map_or_else(|| Ok(Position::of(&self.state)), Err)?,
        };
        check_root("command", position.commands, note)?;
        let cosigners = check_quorum(note, &position.voters, "command")?.into_keys().collect();
        if position.public != (list.size, list.root) {
            return Err(UnprovenExport::Replay);
        }
        let (found, first) = (note.checkpoint.size, self.start.as_ref().map(|start| start.note.checkpoint.size));
        let compared = self.expected.as_ref().map(|note| note.checkpoint.size);
        if let Some(expected) = compared.filter(|expected| !(1..=found).contains(expected)) {
            return Err(UnprovenState::Position { found, expected }.into());
        }
        list.replayed = Some(found - first.unwrap_or_default());
        list.state_use = first.map(StateUse::StartedFrom).or(compared.map(StateUse::Compared));
        Ok(cosigners)
    }

    /// The state after all commands, and the one from which they continue.
    pub(super) fn finish(self) -> Result<(ListState, Option<CosignedState>), UnprovenExport> {
        self.problem.map_or(Ok(()), Err)?;
        match self.ids.first_repeated().map_err(temporary_file)? {
            Some((id, leaf)) => Err(UnprovenExport::Command { leaf, refusal: Refusal::CommandIdSpent(id) }),
            None => Ok((self.state, self.start)),
        }
    }
}

impl Position {
    fn of(state: &ListState) -> Self {
        let (commands, public) = (state.commands(), state.public_log());
        let voters = Arc::clone(state.roster().voters());
        Self { commands: (commands.size(), commands.root()), public: (public.size(), public.root()), voters }
    }
}

fn temporary_file(error: std::io::Error) -> UnprovenExport {
    UnprovenExport::Io(format!("a temporary file cannot be used: {error}"))
}
