//! The list as this node has applied it, in memory, shared by everything that reads it.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};

use comity_core::MemberId;
use comity_core::list::{AcceptedCommand, CheckedCommand, CommandId, ListState, Refusal, UsedId};
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::{KeptRoster, Roster, member_of_node};
use comity_core::values::canonical::Hex32;
use tokio::sync::{Notify, oneshot, watch};

use crate::log_store::Leaves;
use crate::members::roster_standing::RosterChecks;
use crate::state::annulled::AnnulmentQueue;
use crate::types::{Command, Keys, LogId, NodeId, Outcome};

/// How much of the log this node has applied.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Position {
    /// Leaves of the command log.
    pub commands: u64,
    /// Leaves of the public log.
    pub publications: u64,
    /// Entries of the replicated log. Not every entry has an accepted command.
    pub applied: u64,
}

impl Position {
    fn of(list: &ListState, applied: u64) -> Self {
        Self { commands: list.commands().size(), publications: list.public_log().size(), applied }
    }
}

/// The result of a command: accepted or refused.
pub(crate) type CommandResult = Result<AcceptedCommand, Refusal>;

/// The applied list. Clones share it.
#[derive(Clone)]
pub(crate) struct AppliedList(Arc<AppliedState>);

struct AppliedState {
    genesis: Arc<Genesis>,
    list: RwLock<ListState>,
    leaves: Leaves,
    position: watch::Sender<Position>,
    /// Ordered, so that a seed of the simulation answers the callers in the same order.
    waiting: Mutex<BTreeMap<Hex32, Waiters>>,
    /// Notified when a command without its text is applied, or a snapshot is installed.
    texts_due: Arc<Notify>,
    annulled: AnnulmentQueue,
    /// Nodes without a vote that are needed until the membership leaves them out.
    needed: RwLock<BTreeSet<NodeId>>,
    /// A newer list than the applied one. Its roster is used until this node has caught up with it.
    ahead: RwLock<Option<Arc<ListState>>>,
    /// The roster from `roster.json`, or a recipient's from the members. It is used while it is newer than all lists here.
    kept: RwLock<Option<Arc<KeptRoster>>>,
    roster_checks: RosterChecks,
}

/// The callers that wait for one command.
struct Waiters {
    command: CommandId,
    senders: Vec<oneshot::Sender<CommandResult>>,
}

impl AppliedList {
    /// `list` is the result of the entries below `applied`.
    pub(crate) fn new(list: ListState, applied: u64, leaves: Leaves, bootstrap: Option<Arc<ListState>>) -> Self {
        let (position, _) = watch::channel(Position::of(&list, applied));
        let (genesis, list, ahead) = (Arc::clone(list.genesis()), RwLock::new(list), RwLock::new(bootstrap));
        let (waiting, texts_due, needed) = (Mutex::default(), Arc::default(), RwLock::default());
        let (kept, annulled) = Default::default();
        let roster_checks = RosterChecks::new();
        Self(Arc::new(AppliedState {
            genesis,
            list,
            leaves,
            position,
            waiting,
            texts_due,
            annulled,
            needed,
            ahead,
            kept,
            roster_checks,
        }))
    }

    pub(crate) fn roster_checks(&self) -> &RosterChecks {
        &self.0.roster_checks
    }

    /// Whether a file or another node has shown commands that are not applied here.
    pub(crate) fn knows_newer_list(&self) -> bool {
        let kept = self.kept().map_or(0, |kept| kept.commands());
        let newest = self.furthest(|list| list.commands().size()).max(kept);
        newest > self.read(|list| list.commands().size())
    }

    pub(crate) fn annulled(&self) -> &AnnulmentQueue {
        &self.0.annulled
    }

    pub(crate) fn genesis(&self) -> &Arc<Genesis> {
        &self.0.genesis
    }

    /// Calls `look` with the list. Nothing can be applied meanwhile, so `look` must be short.
    pub(crate) fn read<R>(&self, look: impl FnOnce(&ListState) -> R) -> R {
        look(&self.0.list.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Calls `look` with the newest known roster.
    pub(crate) fn roster<R>(&self, look: impl FnOnce(&Roster) -> R) -> R {
        let kept = self.kept();
        self.furthest(|list| match &kept {
            Some(kept) if kept.commands() > list.commands().size() => look(kept.roster()),
            _ => look(list.roster()),
        })
    }

    /// Uses a kept roster until the applied list is as new.
    pub(crate) fn remember(&self, kept: Arc<KeptRoster>) {
        let mut known = self.0.kept.write().unwrap_or_else(PoisonError::into_inner);
        if known.as_ref().is_none_or(|known| known.commands() < kept.commands()) {
            *known = Some(kept);
        }
    }

    /// See [`Self::remember`].
    pub(crate) fn kept(&self) -> Option<Arc<KeptRoster>> {
        self.0.kept.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Wakes the tasks that watch the roster.
    pub(crate) fn wake(&self) {
        self.0.position.send_modify(|_| {});
    }

    /// The roster of the applied list, to be kept in a file. `None` while the kept one is newer.
    pub(crate) fn to_keep(&self) -> Option<KeptRoster> {
        let kept = self.kept().map_or(0, |kept| kept.commands());
        self.read(|list| (list.commands().size() >= kept).then(|| KeptRoster::of(list)))
    }

    /// Calls `look` with the newest known list: the applied one, the one from the configuration, or one that another node sent.
    pub(crate) fn furthest<R>(&self, look: impl FnOnce(&ListState) -> R) -> R {
        let ahead = self.0.ahead.read().unwrap_or_else(PoisonError::into_inner).clone();
        self.read(|list| match &ahead {
            Some(ahead) if ahead.commands().size() > list.commands().size() => look(ahead),
            _ => look(list),
        })
    }

    /// Sets a newer list, whose roster is used until this node has caught up with it.
    pub(crate) fn ahead(&self, list: Arc<ListState>) {
        *self.0.ahead.write().unwrap_or_else(PoisonError::into_inner) = Some(list);
        // Wakes the tasks that watch the roster.
        self.0.position.send_modify(|_| {});
    }

    /// Sets the nodes without a vote that are needed until the membership leaves them out.
    pub(crate) fn needs(&self, nodes: BTreeSet<NodeId>) {
        let mut needed = self.0.needed.write().unwrap_or_else(PoisonError::into_inner);
        if *needed != nodes {
            *needed = nodes;
            drop(needed);
            // Wakes the tasks that watch the roster.
            self.0.position.send_modify(|_| {});
        }
    }

    /// See [`Self::needs`].
    pub(crate) fn needed(&self) -> BTreeSet<NodeId> {
        self.0.needed.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Drops the newer list if this node has caught up with it.
    pub(crate) fn forget_what_is_behind(&self) {
        let size = self.read(|list| list.commands().size());
        let mut ahead = self.0.ahead.write().unwrap_or_else(PoisonError::into_inner);
        ahead.take_if(|ahead| ahead.commands().size() <= size);
    }

    /// Drops the newer list if it has `commands` leaves. Returns whether it did.
    pub(crate) fn forget_ahead(&self, commands: u64) -> bool {
        let size = self.read(|list| list.commands().size());
        let mut ahead = self.0.ahead.write().unwrap_or_else(PoisonError::into_inner);
        ahead.take_if(|ahead| ahead.commands().size() == commands && commands > size).is_some()
    }

    /// The voting member to which a node belongs.
    pub(crate) fn member_of(&self, node: NodeId) -> Option<MemberId> {
        let (member, _) = member_of_node(node)?;
        self.roster(|roster| roster.voters().get(&member).is_some_and(|voter| voter.node_id == node)).then_some(member)
    }

    /// Notified when texts may be missing.
    pub(crate) fn texts_due(&self) -> Arc<Notify> {
        Arc::clone(&self.0.texts_due)
    }

    /// Whether exactly this command is a leaf already.
    pub(crate) fn holds(&self, checked: &CheckedCommand) -> bool {
        self.read(|list| list.holds(checked))
    }

    /// The keys against which commands are checked.
    pub(crate) fn keys(&self) -> Keys {
        self.read(Keys::of)
    }

    /// Checks that the rules in force know this command.
    ///
    /// INVARIANT: no command that only later rules know gets into the log. Nodes with older software would reject it, and with it
    /// everything after it.
    pub(crate) fn ensure_rules_know(&self, command: &Command) -> Result<(), Refusal> {
        let checked = command.check(&self.keys()).map_err(Clone::clone)?;
        self.read(|list| list.ensure_rules_know(checked.command()))
    }

    pub(crate) fn position(&self) -> watch::Receiver<Position> {
        self.0.position.subscribe()
    }

    /// Waits for the result of a command that this node has not applied yet.
    pub(crate) fn wait_for(&self, leaf_hash: Hex32, command: CommandId) -> CommandWaiter {
        let (sender, decided) = oneshot::channel();
        let waiters = || Waiters { command, senders: Vec::new() };
        self.waiting().entry(leaf_hash).or_insert_with(waiters).senders.push(sender);
        CommandWaiter { applied: self.clone(), leaf_hash, decided }
    }

    /// Whether any caller waits for a command.
    #[cfg(test)]
    pub(crate) fn is_awaited(&self) -> bool {
        !self.waiting().is_empty()
    }

    fn waiting(&self) -> MutexGuard<'_, BTreeMap<Hex32, Waiters>> {
        self.0.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Drops the ids below a leaf, which the index has, and adds those that were found there.
    pub(crate) fn exchange_ids(&self, indexed: u64, found: Vec<UsedId>) {
        // After a panic, nothing is applied any more.
        if let Ok(mut list) = self.0.list.write() {
            list.drop_ids_below(indexed);
            list.recall_ids(found);
        }
    }

    /// Applies entries. `grown` sees the list after each new leaf.
    pub(crate) fn apply(
        &self,
        commands: &[(LogId, Option<Command>)],
        grown: impl Fn(&ListState),
    ) -> io::Result<Vec<Outcome>> {
        // After a panic the list may be changed only in part, so it must not be used.
        let Ok(mut list) = self.0.list.write() else {
            return Err(io::Error::other("applying a command failed before: restart this node"));
        };
        // INVARIANT: a node does not apply commands under rules that it does not know. It stops until it is upgraded.
        list.ensure_known_rules().map_err(io::Error::other)?;
        let mut outcomes = Vec::with_capacity(commands.len());
        let mut leaves = Vec::with_capacity(commands.len());
        for (log_id, command) in commands {
            let Some(command) = command else {
                outcomes.push(Outcome::NoCommand);
                continue;
            };
            // With the current keys, because an earlier command in this batch may have added some.
            let keys = Keys::of(&list);
            // INVARIANT: a refused command is not an error here. openraft stops the node at an error.
            let decided = match command.check(&keys) {
                Ok(checked) => list.apply_checked(checked),
                Err(refusal) => Err(refusal.clone()),
            };
            list.ensure_known_rules().map_err(io::Error::other)?;
            if decided.as_ref().is_ok_and(|accepted| !accepted.repeated) {
                leaves.push(log_id.index);
                grown(&list);
            }
            outcomes.push(Outcome::Decided(decided));
        }
        let applied = commands.last().map_or(0, |(log_id, _)| log_id.index + 1);
        let position = Position::of(&list, applied);
        // Before the position changes, so that the envelope of each visible leaf can be found.
        self.0.leaves.applied(leaves, applied);
        drop(list);
        self.0.position.send_replace(position);
        Ok(outcomes)
    }

    /// Notes that entries below `applied` are applied and changed nothing.
    pub(crate) fn moved(&self, applied: u64) {
        self.0.position.send_modify(|position| position.applied = applied);
    }

    /// Replaces the list by a later one.
    pub(crate) fn replace(&self, list: ListState, applied: u64) {
        let position = Position::of(&list, applied);
        // The old list is freed after the lock is released.
        let _old = std::mem::replace(&mut *self.0.list.write().unwrap_or_else(PoisonError::into_inner), list);
        self.0.position.send_replace(position);
        self.tell_accepted();
    }

    /// Answers the callers that wait for a command in the snapshot. Refused commands are not in a snapshot, so their
    /// callers submit them again.
    fn tell_accepted(&self) {
        let mut waiting = self.waiting();
        if waiting.is_empty() {
            return;
        }
        self.read(|list| {
            waiting.retain(|hash, waiters| {
                let Some(used) = list.used_id(waiters.command).filter(|used| used.hash == *hash) else { return true };
                let accepted =
                    AcceptedCommand { leaf: used.leaf, command: used.id, events: Vec::new(), repeated: true };
                waiters.senders.drain(..).for_each(|sender| drop(sender.send(Ok(accepted.clone()))));
                false
            });
        });
    }

    pub(crate) fn tell(&self, commands: &[(LogId, Option<Command>)], outcomes: &[Outcome]) {
        let mut waiting = self.waiting();
        if waiting.is_empty() {
            return;
        }
        for ((_, command), outcome) in commands.iter().zip(outcomes) {
            if let (Some(command), Outcome::Decided(decided)) = (command, outcome)
                && let Some(waiters) = waiting.remove(&command.leaf_hash())
            {
                // A receiver that was dropped needs no answer.
                waiters.senders.into_iter().for_each(|sender| drop(sender.send(decided.clone())));
            }
        }
    }
}

/// Waits for one command. Dropping it removes the caller from the waiting list.
pub(crate) struct CommandWaiter {
    applied: AppliedList,
    leaf_hash: Hex32,
    decided: oneshot::Receiver<CommandResult>,
}

impl CommandWaiter {
    /// The result. `None` if this node stops before it is known.
    pub(crate) async fn decided(&mut self) -> Option<CommandResult> {
        (&mut self.decided).await.ok()
    }
}

impl Drop for CommandWaiter {
    fn drop(&mut self) {
        self.decided.close();
        let mut waiting = self.applied.waiting();
        if let Some(waiters) = waiting.get_mut(&self.leaf_hash) {
            waiters.senders.retain(|sender| !sender.is_closed());
            if waiters.senders.is_empty() {
                waiting.remove(&self.leaf_hash);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{Federation, command_id};

    use super::*;

    #[tokio::test]
    async fn a_dropped_wait_is_removed() {
        let list = ListState::new(Arc::clone(&Federation::new(1).genesis));
        let applied = AppliedList::new(list, 0, Leaves::default(), None);
        let wait = || applied.wait_for(Hex32([1; 32]), command_id(1));
        let (first, second) = (wait(), wait());
        drop(first);
        assert_eq!(applied.waiting().len(), 1);
        drop(second);
        assert!(applied.waiting().is_empty());
    }
}
