//! List time: the latest time that a majority of the voting members have attested as past.

use crate::list::apply::Step;
use crate::list::ballot::Procedure;
use crate::list::command::{AttestTime, BallotId};
use crate::list::liveness::{Attestation, leaps};
use crate::list::refusal::Refusal;
use crate::list::state::{Event, ListState};
use crate::list::used_ids::attestation_expires;
use crate::members::member::MemberId;
use crate::values::fault::{self, Fault};
use crate::values::timestamp::Timestamp;

/// The shortest time between two attestations of a member.
const ATTESTATION_MIN_SECONDS: u32 = 60;
/// How far ahead of list time an attestation must be so that the member can correct it, in microseconds: an hour. This is less than two
/// hours, so that a wrong clock does not make a member unheard.
const AHEAD_MICROS: i64 = 3_600 * 1_000_000;

impl ListState {
    /// Checks whether a member's node can attest this time after its last attestation. From version 2 on it can also attest an earlier
    /// time, if its last one was far ahead of list time because of a wrong clock.
    ///
    /// # Errors
    /// It is too soon. Or, from version 3 on, the time is more than a day before list time.
    pub fn may_attest(&self, member: MemberId, time: Timestamp) -> Result<(), Refusal> {
        // INVARIANT: an attestation whose id is forgotten is refused.
        if !self.needs_old_ids() && attestation_expires(time) < self.list_time {
            return Err(Refusal::AttestationExpired { time, list_time: self.list_time });
        }
        let Some(last) = self.attested(member).map(|attested| attested.time) else { return Ok(()) };
        let later = time.as_micros().saturating_sub(last.as_micros());
        let ahead = last.as_micros().saturating_sub(self.list_time.as_micros());
        let corrects = self.rules_version >= 2 && later < 0 && ahead > AHEAD_MICROS;
        if corrects || later >= i64::from(ATTESTATION_MIN_SECONDS) * 1_000_000 {
            return Ok(());
        }
        Err(Refusal::TooSoon { member, last, minimum_seconds: ATTESTATION_MIN_SECONDS })
    }

    pub(super) fn attest(&mut self, attest: &AttestTime, step: &mut Step<'_>) -> Result<(), Refusal> {
        self.may_attest(attest.member, attest.time)?;
        let before = self.attested(attest.member);
        let heard = before.and_then(|attested| attested.heard);
        self.attested.insert(attest.member, Attestation { time: attest.time, supports: attest.supports, heard });
        // INVARIANT: list time is what a majority has attested, and it never goes back. So a minority that lies changes nothing.
        let voters = self.roster.voters();
        let mut times: Vec<Timestamp> =
            voters.keys().filter_map(|member| self.attested(*member)).map(|attested| attested.time).collect();
        times.sort_unstable_by(|a, b| b.cmp(a));
        let majority = if fault::is(Fault::TrustOneClock) { 1 } else { voters.len() / 2 + 1 };
        if let Some(time) = times.get(majority - 1).copied().filter(|time| *time > self.list_time) {
            let from = std::mem::replace(&mut self.list_time, time);
            step.events.push(Event::TimeMoved(time));
            if leaps(from, time) {
                self.leap(from, time);
            }
            self.advance(step);
        }
        // Record this sign of life only now: ballots that were due are decided by what was heard before. They may also have cost the member
        // its vote.
        let now = self.list_time;
        if let Some(attested) = self.attested.get_mut(&attest.member) {
            attested.note_heard(now);
        }
        Ok(())
    }

    /// From version 2 on, extends the periods of ballots by a leap of list time, because no member could speak in that time.
    fn leap(&mut self, from: Timestamp, to: Timestamp) {
        let open: Vec<BallotId> = self.open.values().copied().collect();
        for id in open {
            let Some(ballot) = self.ballots.get_mut(&id).filter(|ballot| ballot.rules_version >= 2) else { continue };
            let before = ballot.due();
            match &mut ballot.procedure {
                Procedure::Consents(_) => {}
                Procedure::Silence(silence) => silence.leap(from, to),
                Procedure::ReverseSilence(reverse) => reverse.leap(from, to),
            }
            self.reschedule(id, before);
        }
    }
}
