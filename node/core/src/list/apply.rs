//! Applies commands to the state. The result depends on nothing else: no clock, random number, file or setting.

mod authorize;
mod consequences;
mod contact;
mod enact;
mod excerpt;
mod keys;
mod measures;
mod motions;
mod replace_node;
mod settle;
mod silence;
mod table;
mod time;
mod votes;

use crate::list::ballot::Ballot;
use crate::list::checked::{CheckedCommand, check_submission};
use crate::list::command::{BallotId, Command, Submission};
use crate::list::command_log::SEGMENT_COMMANDS;
use crate::list::entry_id::EntryId;
use crate::list::publication::{Consent, DecidedBy, Publication, PublishedEvent};
use crate::list::refusal::Refusal;
use crate::list::state::{AcceptedCommand, Event, ListState, StatePosition};
use crate::list::used_ids::UsedId;
use crate::members::member::MemberId;
use crate::signatures::dsse::PublicKey;
use crate::values::canonical::Hex32;
use crate::values::fault::{self, Fault};

/// The shortest list time between two states: an hour. Writing one takes longer the larger the list is, so many commands at once cause one.
const STATE_PAUSE_MICROS: i64 = 3_600 * 1_000_000;

/// A command while it is applied, with its effects so far.
pub(super) struct Step<'a> {
    pub(super) checked: &'a CheckedCommand,
    /// The decision key of the command's member.
    decision_key: PublicKey,
    /// The leaf that the command gets.
    pub(super) leaf: u64,
    pub(super) events: Vec<Event>,
}

impl Step<'_> {
    /// The hash that publications use for the command.
    pub(super) fn public_hash(&self) -> Hex32 {
        self.checked.public_hash(&self.decision_key)
    }

    pub(super) fn consent(&self, member: MemberId) -> Consent {
        Consent { member, command: self.public_hash() }
    }
}

impl ListState {
    /// Checks a command and applies it.
    ///
    /// # Errors
    /// Why every node refuses it. The state has not changed.
    pub fn apply(&mut self, submission: &Submission) -> Result<AcceptedCommand, Refusal> {
        let checked = check_submission(self.genesis.federation(), submission)?;
        self.apply_checked(&checked)
    }

    /// Applies a command that [`super::check_submission`] has checked. Verifies the signatures that were not verified before.
    ///
    /// # Errors
    /// Why every node refuses it. The state has not changed.
    pub fn apply_checked(&mut self, checked: &CheckedCommand) -> Result<AcceptedCommand, Refusal> {
        let command = checked.command();
        if command.federation() != self.genesis.federation() {
            let (found, expected) = (command.federation(), self.genesis.federation());
            return Err(Refusal::OtherFederation { found, expected });
        }
        self.ensure_known_rules()?;
        self.ensure_rules_know(command)?;
        let id = command.id();
        if let Some(UsedId { leaf, hash, .. }) = self.ids.get(id).filter(|_| !fault::is(Fault::ApplyTwice)) {
            // INVARIANT: a command takes effect once. For the same envelope again, the answer is that of the first time.
            return if hash == checked.leaf_hash() {
                Ok(AcceptedCommand { leaf, command: id, events: Vec::new(), repeated: true })
            } else {
                Err(Refusal::CommandIdSpent(id))
            };
        }
        let decision_key = self.authorize(checked)?;
        let leaf = self.commands.size();
        let used = UsedId { id, leaf, hash: checked.leaf_hash() };
        if fault::is(Fault::RefusalsLeaveTraces) {
            self.ids.keep(used);
        }
        let needed_old_ids = self.needs_old_ids();
        let mut step = Step { checked, decision_key, leaf, events: Vec::new() };
        self.execute(command, &mut step)?;
        // INVARIANT: a command that gets here was applied; one that was refused has changed nothing. So the leaf is added now.
        self.append(used, command);
        if needed_old_ids && !self.needs_old_ids() {
            self.ids.drop_below(u64::MAX);
        }
        Ok(AcceptedCommand { leaf, command: id, events: step.events, repeated: false })
    }

    /// Checks a command against the state and carries it out. Its member and signatures were checked before.
    fn execute(&mut self, command: &Command, step: &mut Step<'_>) -> Result<(), Refusal> {
        match command {
            Command::Table(c) => self.table(c, step),
            Command::Vote(c) => self.vote(c, step),
            Command::Withdraw(c) => self.withdraw(c, step),
            Command::AttestTime(c) => self.attest(c, step),
            Command::Acknowledge(c) => self.acknowledge(c, step),
            Command::Hold(c) => self.hold(c, step),
            Command::ExtendHold(c) => self.extend_hold(c, step),
            Command::LiftHold(c) => self.lift_hold(c, step),
            Command::Object(c) => self.object(c, step),
            Command::AttachMeasure(c) => self.attach_measure(c, step),
            Command::EndMeasure(c) => self.end_measure(c, step),
            Command::Review(c) => self.review(c, step),
            Command::RotateKeys(c) => self.rotate_keys(c, step),
            Command::RevokeKeys(c) => self.revoke_keys(c, step),
            Command::ReplaceNode(c) => self.replace_node(c, step),
            Command::ChangeContact(c) => self.change_contact(c, step),
            Command::EnrollPerson(c) => self.enroll_person(c, step),
            Command::RevokePerson(c) => self.revoke_person(c, step),
            Command::RequireSignatures(c) => self.require_signatures(c, step),
        }
    }

    /// Adds an applied command to the command log and to the used ids.
    fn append(&mut self, used: UsedId, command: &Command) {
        self.commands.append(used.hash);
        if self.needs_old_ids() {
            self.ids.keep(used);
        }
        self.ids.remember(used, command, self.list_time);
        self.ids.forget(self.list_time, |id| self.ballots.get(&id).is_some_and(Ballot::is_open));
        let (commands, list_time) = (self.commands.size(), self.list_time);
        let is_old = |last: StatePosition| list_time.as_micros() - last.list_time.as_micros() >= STATE_PAUSE_MICROS;
        if commands.is_multiple_of(SEGMENT_COMMANDS) && self.last_state.is_none_or(is_old) {
            self.last_state = Some(StatePosition { commands, list_time });
        }
    }

    /// Checks that this software supports the rules that are in force.
    ///
    /// # Errors
    /// The rules are newer.
    pub fn ensure_known_rules(&self) -> Result<(), Refusal> {
        match (self.rules_version, Self::SUPPORTED_RULES) {
            (found, known) if found > known => Err(Refusal::RulesTooNew { found, known }),
            _ => Ok(()),
        }
    }

    /// Checks that the rules in force know everything in a command.
    ///
    /// # Errors
    /// The command needs a newer version, which the members must raise first.
    pub fn ensure_rules_know(&self, command: &Command) -> Result<(), Refusal> {
        match (command.needs_rules(), self.rules_version) {
            ((needed, what), in_force) if needed > in_force => Err(Refusal::RulesTooOld { what, needed, in_force }),
            _ => Ok(()),
        }
    }

    /// Whether the command's ballot would accept it now and count it, by the same rules as when it is applied. False for commands without a
    /// ballot, and for a second replacement of the same vote.
    pub fn would_count(&self, checked: &CheckedCommand) -> bool {
        let command = checked.command();
        if command.federation() != self.genesis.federation()
            || self.ensure_rules_know(command).is_err()
            || self.ids.get(command.id()).is_some()
            || self.authorize(checked).is_err()
        {
            return false;
        }
        match command {
            Command::Vote(c) => self.may_vote(c).is_ok_and(|effect| effect.counts()),
            Command::Withdraw(c) => self.may_withdraw(c).is_ok(),
            Command::Acknowledge(c) => self.may_acknowledge(c).is_ok(),
            Command::Hold(c) => self.may_hold(c).is_ok(),
            Command::ExtendHold(c) => self.may_extend_hold(c).is_ok(),
            Command::LiftHold(c) => self.may_lift_hold(c).is_ok(),
            Command::Object(c) => self.may_object(c).is_ok(),
            _ => false,
        }
    }

    /// Adds a leaf to the public log, and to the history of the entry that it is about.
    fn publish(&mut self, event: PublishedEvent, by: DecidedBy, step: &mut Step<'_>) {
        let leaf = self.public_log.size();
        if let Some(entry) = event.entry().and_then(|id| self.entries.get_mut(id)) {
            entry.history.push(leaf);
        }
        let bytes = Publication { event, by, list_time: self.list_time }.to_bytes();
        self.public_log.append(Publication::leaf_hash(&bytes));
        self.publications.push((step.leaf, bytes.into_boxed_slice()));
        step.events.push(Event::Published(leaf));
    }

    /// Records that this command changed members, keys, people or rules.
    fn roster_changed(&mut self, step: &mut Step<'_>) {
        self.roster.changed(step.leaf + 1);
        step.events.push(Event::RosterChanged);
    }

    /// Marks a member as absent where silence decides, because it can neither hold nor object any more.
    fn mark_absent(&mut self, member: MemberId) {
        for id in self.open.values() {
            if let Some(silence) = self.ballots.get_mut(id).and_then(Ballot::silence_mut) {
                silence.acknowledged.remove(&member);
            }
        }
    }

    /// Finds an open ballot.
    fn open_ballot(&self, id: BallotId) -> Result<&Ballot, Refusal> {
        let ballot = self.ballots.get(&id).ok_or(Refusal::NoSuchBallot(id))?;
        if ballot.is_open() {
            Ok(ballot)
        } else {
            Err(Refusal::BallotClosed { ballot: id, state: ballot.state.to_string() })
        }
    }

    /// Finds an open ballot on which this member can vote.
    fn own_ballot(&self, id: BallotId, member: MemberId) -> Result<&Ballot, Refusal> {
        let ballot = self.open_ballot(id)?;
        if ballot.electorate.contains(&member) { Ok(ballot) } else { Err(Refusal::NotInElectorate(member)) }
    }

    /// Finds an entry that is on the list.
    fn listed_entry(&self, id: &EntryId) -> Result<&crate::list::Entry, Refusal> {
        use crate::list::EntryStatus;
        let entry = self.entries.get(id).ok_or_else(|| Refusal::NoSuchEntry(id.clone()))?;
        let status = match &entry.status {
            EntryStatus::Listed => return Ok(entry),
            EntryStatus::Delisted { ground, .. } => format!("delisted ({ground})"),
            EntryStatus::Merged { into, .. } => format!("merged into {into}"),
        };
        Err(Refusal::EntryOffTheList { entry: id.clone(), status })
    }
}
