//! A node attests an instant as past. List time is computed from these attestations.
//!
//! INVARIANT: this node attests no time after a deadline while it knows a command for that deadline that is not in the
//! log yet. So a leader cannot delay a vote, a hold or an objection until it is too late.

mod attesting;
mod before_decision;
mod schedule;

use comity_core::list::{AttestTime, CheckedCommand, Command, ListState, Procedure, Refusal, Submission};
use comity_core::{MemberId, Timestamp};

use self::schedule::seconds_between;
use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

/// While a command for a deadline is pending, the attested time is this long before the deadline.
const BEFORE_DEADLINE_MICROS: i64 = 1_000_000;

/// A node does not attest again while an attestation of this age is undecided.
const PENDING_MAX_S: i64 = 60;

impl AgreedList {
    /// Attests `time`, which is not in the future, at most once a minute. If a command for a deadline up to `time` is pending,
    /// attests an instant before that deadline. Does nothing while another attestation of this node is under way.
    ///
    /// # Errors
    /// The command could not be committed.
    #[boxed]
    async fn attest(&self, time: Timestamp) -> Result<(), AppError> {
        let Ok(_alone) = self.attesting.try_lock() else { return Ok(()) };
        let keyring = self.members.roster(|roster| std::sync::Arc::clone(roster.keyring()));
        // Verify signatures outside `read`, which blocks the applying of commands.
        let pending = self.consensus.pending_commands().into_iter();
        let pending: Vec<CheckedCommand> = pending.filter_map(|p| p.checked.verify_with(&keyring).ok()).collect();
        let missed = self.consensus.read(|list| earliest_missed(list, &pending, time));
        let time = missed.map_or(time, before);
        let member = self.members.member();
        if is_pending(&pending, member, time) || !self.consensus.read(|list| is_due(list, member, time)) {
            return Ok(());
        }
        let command = Command::AttestTime(AttestTime {
            federation: self.members.genesis.federation(),
            command_id: fresh::command_id()?,
            member,
            time,
            supports: ListState::SUPPORTED_RULES,
        });
        let envelope = command.sign(&self.members.keys().node).to_bytes();
        match self.consensus.submit(Submission { envelope, public_text: None }).await.map_err(AppError::from) {
            Ok(_) | Err(AppError::Refused(Refusal::TooSoon { .. })) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Whether the rules accept attestations of this member, and they would not be taken for its consent.
    fn can_attest(&self) -> bool {
        let member = self.members.member();
        // INVARIANT: a state that cannot object does not consent by silence. Without attestations it is unreachable.
        if !self.members.can_decide() && self.consensus.read(|list| silence_runs_against(list, member)) {
            return false;
        }
        !self.consensus.observes()
            && self.members.roster(|roster| roster.voters().get(&member).is_some_and(|own| own.node_key.is_some()))
    }
}

/// Whether an open ballot would take a member's silence for consent.
fn silence_runs_against(list: &ListState, member: MemberId) -> bool {
    let mut unanswered = list.open_ballots().filter(|it| it.proposer != member && !it.votes.contains_key(&member));
    unanswered.any(|ballot| match &ballot.procedure {
        Procedure::Consents(_) => false,
        Procedure::Silence(silence) => silence.acknowledged.contains_key(&member),
        Procedure::ReverseSilence(_) => ballot.electorate.contains(&member),
    })
}

/// INVARIANT: an attested time is in the past, because it is rounded down to whole seconds.
fn current_second() -> Timestamp {
    let now = comity_system::now();
    Timestamp::from_micros(now.as_seconds().saturating_mul(1_000_000)).unwrap_or(now)
}

/// Whether an attestation of about this time is on its way. More of them would take the places of the member's votes in the pool.
fn is_pending(pending: &[CheckedCommand], member: MemberId, time: Timestamp) -> bool {
    pending.iter().any(|checked| match checked.command() {
        Command::AttestTime(it) => it.member == member && seconds_between(it.time, time).abs() < PENDING_MAX_S,
        _ => false,
    })
}

/// Whether `time` should be attested. An earlier attestation that was far in the future is corrected, unless list time
/// is ahead too: then that has no effect.
fn is_due(list: &ListState, member: MemberId, time: Timestamp) -> bool {
    let goes_on = list.attested(member).is_none_or(|attested| attested.time < time);
    list.may_attest(member, time).is_ok() && (goes_on || list.list_time() <= time)
}

fn before(due: Timestamp) -> Timestamp {
    Timestamp::from_micros(due.as_micros().saturating_sub(BEFORE_DEADLINE_MICROS)).unwrap_or(due)
}

/// The earliest deadline up to `now` with a pending command that would count if it arrived in time.
fn earliest_missed(list: &ListState, pending: &[CheckedCommand], now: Timestamp) -> Option<Timestamp> {
    let due = |checked: &CheckedCommand| {
        let due = list.ballot(&checked.command().ballot()?)?.due().filter(|due| *due <= now)?;
        list.would_count(checked).then_some(due)
    };
    pending.iter().filter_map(due).min()
}

#[cfg(test)]
#[path = "timekeeping_tests.rs"]
mod tests;
