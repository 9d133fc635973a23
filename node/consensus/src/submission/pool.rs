//! Undecided commands that this node knows.
//!
//! A command is sent to the leader. If it is not decided soon after, it is sent to all other voting nodes. Each of them keeps it and
//! submits it again. So no leader can withhold a command, and no node attests that a deadline is over while it knows a command that arrived
//! in time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::list::{self, CheckedCommand, Choice, CommandId, Submission};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp};
use comity_proto::v1;
use openraft::EntryPayload;
use tokio::time::Instant;

use crate::replication::copy_spacing::{CROSSINGS, CopySpacing};
use crate::runtime::random::{self, jitter};
use crate::state::applied::AppliedList;
use crate::state::verify;
use crate::transport::wire::{self, ANNOUNCE_MAX_COMMANDS, AppendRequest, BATCH_MAX_BYTES};
use crate::types::{Command, Outcome};
use crate::validation::rejection::PeerRejection;

/// The places that are reserved for each other member's node.
const MAX_OF_MEMBER: usize = 64;
/// How many of its places a node fills with commands that are not urgent. So an urgent one finds room at once.
const MAX_NOT_URGENT: usize = 60;
/// How many of its own commands a node keeps. Those beyond its places wait for one.
const MAX_OWN: usize = 4_096;
/// A command that is not urgent waits this much longer for each other own command, since a batch takes its time.
const PATIENCE_PER_COMMAND: Duration = Duration::from_millis(25);
const PATIENCE_MAX: Duration = Duration::from_secs(10);
/// A command that can miss a deadline is sent again, to nodes that were away or had no free place yet.
const ANNOUNCE_AGAIN_AFTER: Duration = Duration::from_secs(10);
/// A command is dropped when this many entries were added to the log without it.
const MAX_AGE_ENTRIES: u64 = 50_000;
/// A command that was submitted here is sent to the other nodes if it is not decided within this time. Most commands
/// are decided sooner, even over long distances.
const ANNOUNCE_AFTER: Duration = Duration::from_secs(1);
/// Only commands that were known for this long are sent to a leader that asks.
const OVERDUE_AFTER: Duration = Duration::from_secs(3);
/// How many commands are submitted again at one time, and the longest pause, in milliseconds.
pub(crate) const RESUBMIT_MAX_COMMANDS: usize = 16;
const RESUBMIT_MAX_MS: u64 = 60_000;
/// About how many of the nodes that were sent a command submit it within the first pause. The others wait longer.
const FIRST_RESUBMITTERS: u64 = 4;

/// An undecided command.
#[derive(Debug, Clone)]
pub struct PendingCommand {
    /// As it was submitted.
    pub submission: Submission,
    /// The command in it, checked.
    pub checked: CheckedCommand,
}

/// How this node learned of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Origin {
    /// It was submitted here.
    Own,
    /// This member's node sent it.
    Announced(MemberId),
}

/// The undecided commands. Clones share them.
#[derive(Clone)]
pub(crate) struct Pool {
    held: Arc<Mutex<PoolContents>>,
    resubmit_ms: u64,
}

#[derive(Default)]
struct PoolContents {
    commands: BTreeMap<Hex32, PooledCommand>,
    by_origin: BTreeMap<Origin, BTreeMap<Rank, Hex32>>,
    arrivals: u64,
}

struct PooledCommand {
    command: Command,
    checked: CheckedCommand,
    origin: Origin,
    rank: Rank,
    /// How many entries were applied when it arrived.
    since_entry: u64,
    /// From when on it counts as waiting.
    since: Instant,
    /// The same for an own command, with the patience for its batch. `None` while it has no place in the other pools.
    placed: Option<Instant>,
    announced: Option<Instant>,
    resubmit_at: Instant,
    /// The pause after the next attempt.
    delay_ms: u64,
    /// Of the copies that this node sends to a leader.
    forwarded: CopySpacing,
    /// Of the copies that a leader asks for.
    fetched: CopySpacing,
}

/// Whether a command stops or delays a decision.
pub(crate) fn is_urgent(command: &list::Command) -> bool {
    use list::Command::{ExtendHold, Hold, Object, Vote};
    matches!(command, Object(_) | Hold(_) | ExtendHold(_) | Vote(list::Vote { choice: Choice::No, .. }))
}

/// The lowest gets a place first. No node attests a time after the deadline of a command that it keeps, so the command
/// with the earliest deadline protects those that wait behind it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    can_wait: bool,
    deadline: Timestamp,
    arrival: u64,
}

impl PoolContents {
    fn remove(&mut self, leaf_hash: Hex32) -> Option<PooledCommand> {
        let pooled = self.commands.remove(&leaf_hash)?;
        self.by_origin.entry(pooled.origin).or_default().remove(&pooled.rank);
        Some(pooled)
    }

    /// INVARIANT: a command takes a place of the node that sent it, whoever its author is, and displaces no other node's.
    fn insert(&mut self, pooled: PooledCommand) {
        let places = if pooled.origin == Origin::Own { MAX_OWN } else { MAX_OF_MEMBER };
        let of_origin = self.by_origin.entry(pooled.origin).or_default();
        of_origin.insert(pooled.rank, pooled.checked.leaf_hash());
        self.commands.insert(pooled.checked.leaf_hash(), pooled);
        if of_origin.len() > places
            && let Some((_, last)) = of_origin.pop_last()
        {
            self.commands.remove(&last);
        }
    }

    /// Whether a command is kept. If its author sends it, too, the node that sent it first can no longer displace it.
    fn has(&mut self, leaf_hash: Hex32, origin: Origin) -> bool {
        let Some(pooled) = self.commands.get(&leaf_hash) else { return false };
        let is_from_author = [Origin::Own, Origin::Announced(pooled.checked.command().member())].contains(&origin);
        if is_from_author
            && ![Origin::Own, origin].contains(&pooled.origin)
            && let Some(pooled) = self.remove(leaf_hash)
        {
            self.insert(PooledCommand { origin, placed: None, ..pooled });
        }
        true
    }

    /// Gives this node's places in the other pools to the first of its own commands.
    fn place_own(&mut self, now: Instant) {
        let Some(own) = self.by_origin.get(&Origin::Own) else { return };
        let patience = PATIENCE_PER_COMMAND * u32::try_from(own.len().saturating_sub(1)).unwrap_or(u32::MAX);
        for (position, (rank, leaf_hash)) in own.iter().enumerate() {
            let Some(pooled) = self.commands.get_mut(leaf_hash) else { continue };
            let places = if rank.can_wait { MAX_NOT_URGENT } else { MAX_OF_MEMBER };
            if position >= places {
                pooled.placed = None;
                pooled.announced = None;
                pooled.since = now + pooled.command.time_to_carry() * CROSSINGS;
            } else if !rank.can_wait {
                pooled.placed = Some(pooled.since);
            } else if pooled.announced.is_none() {
                pooled.placed = Some(pooled.since + patience.min(PATIENCE_MAX));
            }
        }
    }
}

impl PooledCommand {
    /// Whether it has had a place for so long.
    fn has_waited(&self, time: Duration, now: Instant) -> bool {
        let since = if self.origin == Origin::Own { self.placed } else { Some(self.since) };
        since.is_some_and(|since| since + time <= now)
    }
}

impl Pool {
    pub(crate) fn new(resubmit_ms: u64) -> Self {
        Self { held: Arc::default(), resubmit_ms }
    }

    fn lock_contents(&self) -> MutexGuard<'_, PoolContents> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps a checked command, unless it is decided already, or all places of its origin have more urgent ones.
    pub(crate) fn add(&self, command: Command, applied: &AppliedList, origin: Origin) {
        // Only valid commands are kept. The result of the check is remembered.
        let Ok(checked) = command.check(&applied.keys()).cloned() else { return };
        let leaf_hash = checked.leaf_hash();
        let id = checked.command().id();
        let deadline = applied.read(|list| list.ballot(&checked.command().ballot()?)?.due()).unwrap_or(Timestamp::MAX);
        let since = Instant::now() + command.time_to_carry() * CROSSINGS;
        let since_entry = applied.position().borrow().applied;
        let voters = if origin == Origin::Own { 1 } else { applied.roster(|roster| roster.voters().len()) as u64 };
        let mut held = self.lock_contents();
        if held.has(leaf_hash, origin) {
            return;
        }
        held.arrivals += 1;
        let rank = Rank { can_wait: !is_urgent(checked.command()), deadline, arrival: held.arrivals };
        held.insert(PooledCommand {
            delay_ms: self.resubmit_ms.saturating_mul(2),
            forwarded: CopySpacing::new(command.time_to_carry()),
            fetched: CopySpacing::new(command.time_to_carry()),
            command,
            checked,
            origin,
            rank,
            since_entry,
            since,
            placed: None,
            announced: None,
            resubmit_at: since + Duration::from_millis(self.first_pause_ms(voters)),
        });
        drop(held);
        // INVARIANT: this comes after the insertion. If the command is applied in between, either this line or `decided` removes it.
        if applied.read(|list| list.accepted_at(id)).is_some() {
            self.lock_contents().remove(leaf_hash);
        }
    }

    /// The nodes of a large federation spread their attempts, so that a leader that is only slow does not get all of them at once.
    fn first_pause_ms(&self, voters: u64) -> u64 {
        let turns = voters / FIRST_RESUBMITTERS;
        let turn = if turns > 1 { random::number() % turns } else { 0 };
        jitter(self.resubmit_ms).saturating_add(self.resubmit_ms.saturating_mul(turn))
    }

    /// Reuses the checks of commands in the pool, so that the same commands in a message from the leader are not verified again.
    pub(crate) fn reuse_checks(&self, request: &AppendRequest) {
        let held = self.lock_contents();
        if held.commands.is_empty() {
            return;
        }
        for entry in &request.entries {
            if let EntryPayload::Normal(command) = &entry.payload
                && let Some(known) = held.commands.get(&command.leaf_hash())
            {
                command.adopt(&known.command);
            }
        }
    }

    /// Drops commands that were accepted or refused.
    pub(crate) fn decided<'a>(&self, outcomes: impl Iterator<Item = (&'a Command, &'a Outcome)>) {
        let mut held = self.lock_contents();
        if held.commands.is_empty() {
            return;
        }
        for (command, outcome) in outcomes {
            if matches!(outcome, Outcome::Decided(_)) {
                held.remove(command.leaf_hash());
            }
        }
    }

    /// Drops the commands with these ids that were submitted here.
    pub(crate) fn drop_own(&self, ids: &BTreeSet<CommandId>) {
        let mut held = self.lock_contents();
        let is_wanted =
            |pooled: &&PooledCommand| pooled.origin == Origin::Own && ids.contains(&pooled.checked.command().id());
        let found: Vec<Hex32> = held.commands.values().filter(is_wanted).map(|it| it.checked.leaf_hash()).collect();
        for leaf_hash in found {
            held.remove(leaf_hash);
        }
    }

    /// Drops commands that a snapshot contained, and those that are too old.
    pub(crate) fn sweep(&self, applied: &AppliedList) {
        let end = applied.position().borrow().applied;
        let mut held = self.lock_contents();
        let gone: Vec<Hex32> = applied.read(|list| {
            let is_gone = |pooled: &PooledCommand| {
                pooled.since_entry.saturating_add(MAX_AGE_ENTRIES) < end
                    || list.accepted_at(pooled.checked.command().id()).is_some()
            };
            held.commands.iter().filter(|(_, pooled)| is_gone(pooled)).map(|(hash, _)| *hash).collect()
        });
        for hash in gone {
            held.remove(hash);
        }
    }

    /// The own commands that the other nodes are to be sent now, the most urgent first.
    pub(crate) fn announce_due(&self, now: Instant) -> Vec<Command> {
        let mut held = self.lock_contents();
        held.place_own(now);
        let mut due = BTreeMap::new();
        for pooled in held.commands.values_mut().filter(|pooled| pooled.origin == Origin::Own) {
            let is_due = match pooled.announced {
                None => pooled.has_waited(ANNOUNCE_AFTER, now),
                Some(at) => pooled.rank.deadline != Timestamp::MAX && at + ANNOUNCE_AGAIN_AFTER <= now,
            };
            if is_due {
                pooled.announced = Some(now);
                due.insert(pooled.rank, pooled.command.clone());
            }
        }
        due.into_values().collect()
    }

    /// Keeps the valid and new commands that another node sent.
    pub(crate) async fn take_announced(
        &self,
        commands: Vec<v1::RaftCommand>,
        from: MemberId,
        applied: &AppliedList,
    ) -> Result<(), PeerRejection> {
        let mut commands = wire::announced_commands(commands)?;
        commands.retain(|command| !self.lock_contents().has(command.leaf_hash(), Origin::Announced(from)));
        let keys = applied.keys();
        verify::all(&keys, commands.iter()).await;
        for command in commands {
            // INVARIANT: no invalid command is kept.
            match command.check(&keys) {
                // The rules in force do not know it yet. The node that sent it will submit it again.
                Ok(_) if applied.ensure_rules_know(&command).is_err() => {}
                Ok(_) => self.add(command, applied, Origin::Announced(from)),
                Err(refusal) => return Err(PeerRejection::Refused(refusal.clone())),
            }
        }
        Ok(())
    }

    /// Commands that were known for a while, as many as fit into one message.
    pub(crate) fn overdue(&self, now: Instant) -> Vec<Command> {
        let mut held = self.lock_contents();
        held.place_own(now);
        let mut bytes = 0;
        let overdue = held
            .commands
            .values_mut()
            .filter(|pooled| pooled.has_waited(OVERDUE_AFTER, now) && pooled.fetched.is_due(now));
        let fitting = overdue.take(ANNOUNCE_MAX_COMMANDS).take_while(|pooled| {
            let is_first = bytes == 0;
            bytes += pooled.command.size_bytes();
            is_first || bytes <= BATCH_MAX_BYTES
        });
        fitting
            .map(|pooled| {
                pooled.fetched.sent(now);
                pooled.command.clone()
            })
            .collect()
    }

    pub(crate) fn resubmit_due(&self, now: Instant) -> Vec<Command> {
        let mut held = self.lock_contents();
        let due = held.commands.values_mut().filter(|pooled| {
            pooled.has_waited(Duration::ZERO, now) && pooled.resubmit_at <= now && pooled.forwarded.is_due(now)
        });
        due.take(RESUBMIT_MAX_COMMANDS)
            .map(|pooled| {
                pooled.resubmit_at = now + Duration::from_millis(jitter(pooled.delay_ms));
                pooled.delay_ms = pooled.delay_ms.saturating_mul(2).min(RESUBMIT_MAX_MS);
                pooled.command.clone()
            })
            .collect()
    }

    /// Runs `forward`, which sends the command to a leader. `None` if the last copy left too recently.
    pub(crate) async fn spaced<T>(&self, command: &Command, forward: impl Future<Output = T>) -> Option<T> {
        let began = Instant::now();
        if let Some(pooled) = self.lock_contents().commands.get_mut(&command.leaf_hash()) {
            if !pooled.forwarded.is_due(began) {
                return None;
            }
            pooled.forwarded.sent(began);
        }
        let answer = forward.await;
        if let Some(pooled) = self.lock_contents().commands.get_mut(&command.leaf_hash()) {
            pooled.forwarded.answered(began.elapsed());
        }
        Some(answer)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lock_contents().commands.is_empty()
    }

    /// The commands that are not decided.
    pub(crate) fn pending(&self) -> Vec<PendingCommand> {
        let pending = |pooled: &PooledCommand| PendingCommand {
            submission: pooled.command.submission().clone(),
            checked: pooled.checked.clone(),
        };
        self.lock_contents().commands.values().map(pending).collect()
    }
}

#[cfg(test)]
#[path = "pool_tests.rs"]
mod tests;
