//! Undecided commands that this node knows.
//!
//! A command is sent to the leader. If it is not decided soon after, it is sent to all other voting nodes. Each of them keeps it and
//! submits it again. So no leader can withhold a command, and no node attests that a deadline is over while it knows a command that arrived
//! in time.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::MemberId;
use comity_core::canonical::Hex32;
use comity_core::list::{Checked, Submission};
use comity_proto::v1;
use openraft::EntryPayload;
use tokio::time::Instant;

use crate::applied::Applied;
use crate::copy_spacing::{CROSSINGS, CopySpacing};
use crate::random::{self, jitter};
use crate::rejection::PeerRejection;
use crate::types::{Command, Outcome};
use crate::verify;
use crate::wire::{self, ANNOUNCE_MAX_COMMANDS, AppendRequest, BATCH_MAX_BYTES};

/// How many commands are kept, in total and per member, so that no member can fill the pool.
const MAX_COMMANDS: usize = 1_024;
const MAX_OF_MEMBER: usize = 64;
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
    pub checked: Checked,
}

/// How this node learned of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// It was submitted here.
    Own,
    /// Another node sent it.
    Announced,
}

/// The undecided commands. Clones share them.
#[derive(Clone)]
pub(crate) struct Pool {
    held: Arc<Mutex<Held>>,
    resubmit_ms: u64,
}

#[derive(Default)]
struct Held {
    commands: BTreeMap<Hex32, Pooled>,
    of_member: BTreeMap<MemberId, usize>,
}

struct Pooled {
    command: Command,
    checked: Checked,
    /// How many entries were applied when it arrived.
    since_entry: u64,
    /// From when on it counts as waiting.
    since: Instant,
    announce_at: Option<Instant>,
    resubmit_at: Instant,
    /// The pause after the next attempt.
    delay_ms: u64,
    /// Of the copies that this node sends to a leader.
    forwarded: CopySpacing,
    /// Of the copies that a leader asks for.
    fetched: CopySpacing,
}

impl Held {
    fn remove(&mut self, leaf_hash: Hex32) {
        let Some(pooled) = self.commands.remove(&leaf_hash) else { return };
        let member = pooled.checked.command().member();
        if let Some(count) = self.of_member.get_mut(&member) {
            *count -= 1;
            if *count == 0 {
                self.of_member.remove(&member);
            }
        }
    }
}

impl Pool {
    pub(crate) fn new(resubmit_ms: u64) -> Self {
        Self { held: Arc::default(), resubmit_ms }
    }

    fn held(&self) -> MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether this command is not in the pool.
    pub(crate) fn lacks(&self, command: &Command) -> bool {
        !self.held().commands.contains_key(&command.leaf_hash())
    }

    /// Keeps a checked command, unless it is decided already or the pool is full.
    pub(crate) fn add(&self, command: Command, applied: &Applied, origin: Origin) {
        // Only valid commands are kept. The result of the check is remembered.
        let Ok(checked) = command.check(&applied.keys()).cloned() else { return };
        let leaf_hash = checked.leaf_hash();
        let member = checked.command().member();
        let since = Instant::now() + command.time_to_carry() * CROSSINGS;
        let since_entry = applied.position().borrow().applied;
        let announce_at = (origin == Origin::Own).then(|| since + ANNOUNCE_AFTER);
        let voters = applied.roster(|roster| roster.voters().len()) as u64;
        let resubmit_at = since + Duration::from_millis(self.first_pause_ms(origin, voters));
        {
            let mut held = self.held();
            let of_member = held.of_member.get(&member).copied().unwrap_or_default();
            let full = held.commands.len() >= MAX_COMMANDS || of_member >= MAX_OF_MEMBER;
            if full || held.commands.contains_key(&leaf_hash) {
                return;
            }
            let id = checked.command().id();
            let pooled = Pooled {
                delay_ms: self.resubmit_ms.saturating_mul(2),
                forwarded: CopySpacing::new(command.time_to_carry()),
                fetched: CopySpacing::new(command.time_to_carry()),
                command,
                checked,
                since_entry,
                since,
                announce_at,
                resubmit_at,
            };
            held.commands.insert(leaf_hash, pooled);
            held.of_member.insert(member, of_member + 1);
            drop(held);
            // INVARIANT: this comes after the insertion. If the command is applied in between, either this line or `decided` removes it.
            if applied.read(|list| list.accepted_at(id)).is_some() {
                self.held().remove(leaf_hash);
            }
        }
    }

    /// The nodes of a large federation spread their attempts, so that a leader that is only slow does not get all of them at once.
    fn first_pause_ms(&self, origin: Origin, voters: u64) -> u64 {
        let turns = voters / FIRST_RESUBMITTERS;
        let turn = if origin == Origin::Announced && turns > 1 { random::number() % turns } else { 0 };
        jitter(self.resubmit_ms).saturating_add(self.resubmit_ms.saturating_mul(turn))
    }

    /// Reuses the checks of commands in the pool, so that the same commands in a message from the leader are not verified again.
    pub(crate) fn reuse_checks(&self, request: &AppendRequest) {
        let held = self.held();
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
        let mut held = self.held();
        if held.commands.is_empty() {
            return;
        }
        for (command, outcome) in outcomes {
            if matches!(outcome, Outcome::Decided(_)) {
                held.remove(command.leaf_hash());
            }
        }
    }

    /// Drops commands that a snapshot contained, and those that are too old.
    pub(crate) fn sweep(&self, applied: &Applied) {
        let end = applied.position().borrow().applied;
        let mut held = self.held();
        let gone: Vec<Hex32> = applied.read(|list| {
            let is_gone = |pooled: &Pooled| {
                pooled.since_entry.saturating_add(MAX_AGE_ENTRIES) < end
                    || list.accepted_at(pooled.checked.command().id()).is_some()
            };
            held.commands.iter().filter(|(_, pooled)| is_gone(pooled)).map(|(hash, _)| *hash).collect()
        });
        gone.into_iter().for_each(|hash| held.remove(hash));
    }

    pub(crate) fn announce_due(&self, now: Instant) -> Vec<Command> {
        let mut held = self.held();
        let due = held
            .commands
            .values_mut()
            .filter_map(|pooled| pooled.announce_at.take_if(|at| *at <= now).map(|_| pooled.command.clone()));
        due.collect()
    }

    /// Keeps the valid and new commands that another node sent.
    pub(crate) async fn take_announced(
        &self,
        commands: Vec<v1::RaftCommand>,
        applied: &Applied,
    ) -> Result<(), PeerRejection> {
        let mut commands = wire::announced(commands)?;
        commands.retain(|command| self.lacks(command));
        let keys = applied.keys();
        verify::all(&keys, commands.iter()).await;
        for command in commands {
            // INVARIANT: no invalid command is kept.
            match command.check(&keys) {
                // The rules in force do not know it yet. The node that sent it will submit it again.
                Ok(_) if applied.ensure_rules_know(&command).is_err() => {}
                Ok(_) => self.add(command, applied, Origin::Announced),
                Err(refusal) => return Err(PeerRejection::Refused(refusal.clone())),
            }
        }
        Ok(())
    }

    /// Commands that were known for a while, as many as fit into one message.
    pub(crate) fn overdue(&self, now: Instant) -> Vec<Command> {
        let mut held = self.held();
        let mut bytes = 0;
        let overdue = held.commands.values_mut().filter(|pooled| {
            now.saturating_duration_since(pooled.since) >= OVERDUE_AFTER && pooled.fetched.is_due(now)
        });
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
        let mut held = self.held();
        let due = held.commands.values_mut().filter(|pooled| pooled.resubmit_at <= now && pooled.forwarded.is_due(now));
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
        if let Some(pooled) = self.held().commands.get_mut(&command.leaf_hash()) {
            if !pooled.forwarded.is_due(began) {
                return None;
            }
            pooled.forwarded.sent(began);
        }
        let answer = forward.await;
        if let Some(pooled) = self.held().commands.get_mut(&command.leaf_hash()) {
            pooled.forwarded.answered(began.elapsed());
        }
        Some(answer)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.held().commands.is_empty()
    }

    /// The commands that are not decided.
    pub(crate) fn pending(&self) -> Vec<PendingCommand> {
        let pending = |pooled: &Pooled| PendingCommand {
            submission: pooled.command.submission().clone(),
            checked: pooled.checked.clone(),
        };
        self.held().commands.values().map(pending).collect()
    }
}

#[cfg(test)]
#[path = "pool_tests.rs"]
mod tests;
