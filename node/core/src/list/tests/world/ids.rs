//! Which ids of commands are known, in the simple implementation of "Repeated commands" in the ballot rules.

use super::World;
use crate::list::{BallotId, Command, CommandId};
use crate::members::calendar::days_after;
use crate::values::timestamp::Timestamp;

/// The id of an accepted command.
#[derive(Debug, Clone)]
pub(super) struct UsedId {
    id: CommandId,
    /// The last list time at which version 3 of the rules remembers it. `None` for ever.
    until: Option<Timestamp>,
    ballot: Option<BallotId>,
}

impl World {
    /// The ids that no other command may have.
    pub(crate) fn known_ids(&self) -> impl Iterator<Item = CommandId> {
        let is_known = |used: &&UsedId| self.version < 3 || used.until.is_none_or(|until| until >= self.now);
        self.used_ids.iter().filter(is_known).map(|used| used.id)
    }

    pub(crate) fn knows(&self, id: CommandId) -> bool {
        self.known_ids().any(|known| known == id)
    }

    /// Notes the id of a command that was just applied, and keeps the ids of open ballots known.
    pub(super) fn use_id(&mut self, command: &Command) {
        let in_30_days = Some(days_after(self.now, 30));
        let until = match command {
            Command::AttestTime(attest) => Some(days_after(attest.time, 1)),
            Command::Review(_) | Command::RevokeKeys(_) => None,
            _ => in_30_days,
        };
        self.used_ids.push(UsedId { id: command.id(), until, ballot: command.ballot() });
        for used in self.used_ids.iter_mut().filter(|used| used.until.is_some_and(|until| until < self.now)) {
            if used.ballot.is_some_and(|id| self.ballots.iter().any(|ballot| ballot.id == id && ballot.is_open())) {
                used.until = in_30_days;
            }
        }
    }
}
