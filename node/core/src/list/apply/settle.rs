//! Decides ballots after a change or when their time has come, and applies what follows.

use std::sync::Arc;

use litemap::LiteMap;

use crate::list::apply::Step;
use crate::list::ballot::{Ballot, BallotState};
use crate::list::command::{BallotId, Motion};
use crate::list::state::{Event, ListState, Matter};
use crate::list::verdict::{Rejection, Verdict};
use crate::members::member::MemberId;
use crate::values::fault::{self, Fault};
use crate::values::timestamp::Timestamp;

impl ListState {
    /// Decides a ballot if the votes are enough, and records when time will change it next.
    pub(super) fn settle(&mut self, id: BallotId, step: &mut Step<'_>) {
        let Some(ballot) = self.ballots.get(&id).filter(|ballot| ballot.is_open()) else { return };
        match ballot.verdict() {
            Verdict::Undecided => self.note_due(id),
            verdict => self.conclude(id, verdict, step),
        }
    }

    /// Applies the passing of time to all ballots, in the order in which they were due.
    pub(super) fn advance(&mut self, step: &mut Step<'_>) {
        let now = self.list_time;
        while let Some((due, number, id)) = self.deadlines.first().copied().filter(|(due, _, _)| *due <= now) {
            self.deadlines.remove(&(due, number, id));
            // INVARIANT: each ballot is advanced only to this instant, because another ballot may be due before its next one.
            let (attested, roster) = (&self.attested, &self.roster);
            let heard = |member: MemberId| {
                // A member whose decision key is revoked cannot object, even if its node is heard.
                let can_vote = roster.get(member).is_some_and(|standing| !standing.decision_revoked);
                can_vote && attested.get(&member).is_some_and(|a| a.heard_throughout_day_before(due))
            };
            let ballot = self.ballots.get_mut(&id);
            let verdict = ballot.map_or(Verdict::Undecided, |ballot| ballot.advance(due, heard));
            match verdict {
                // Without a hold, the votes may be enough now.
                Verdict::Undecided => self.settle(id, step),
                verdict => self.conclude(id, verdict, step),
            }
        }
    }

    pub(super) fn conclude(&mut self, id: BallotId, verdict: Verdict, step: &mut Step<'_>) {
        match verdict {
            Verdict::Undecided => {}
            Verdict::Rejected(why) => self.reject(id, why, step),
            Verdict::Adopted => {
                let Some(ballot) = self.ballots.get(&id).cloned() else { return };
                match self.enactable_now(&ballot) {
                    // The motion cannot be carried out any more.
                    Err(why) => self.reject(id, Rejection::Moot(why.to_owned()), step),
                    Ok(()) => self.adopt(&ballot, step),
                }
            }
        }
    }

    fn reject(&mut self, id: BallotId, why: Rejection, step: &mut Step<'_>) {
        self.close(id, BallotState::Rejected(why), step);
        step.events.push(Event::Rejected(id));
    }

    fn adopt(&mut self, ballot: &Ballot, step: &mut Step<'_>) {
        // Close it first: the next steps look at the open ballots.
        self.close(ballot.id, BallotState::Adopted(None), step);
        let entry = self.enact(ballot, step);
        if let Motion::Suspend { target } | Motion::Expel { target } = ballot.motion {
            self.remove_member(target, step);
        }
        if let Motion::Delist { entry, ground } = &ballot.motion {
            // Before version 4 of the rules, none of these entries has another ballot.
            let entries = if ground.annuls() { self.merged_into(entry) } else { vec![entry] };
            for other in Vec::from_iter(entries.into_iter().flat_map(|entry| self.open_on(entry))) {
                if let Some(why) = self.ballots.get(&other).and_then(|ballot| self.enactable_now(ballot).err()) {
                    self.reject(other, Rejection::Moot(why.to_owned()), step);
                }
            }
        }
        match entry {
            Some(entry) => {
                if let Some(ballot) = self.ballots.get_mut(&ballot.id) {
                    ballot.state = BallotState::Adopted(Some(entry.clone()));
                }
                step.events.push(Event::Listed(ballot.id, entry));
            }
            None => step.events.push(Event::Adopted(ballot.id)),
        }
    }

    /// Closes a ballot. If it was not adopted, every node erases its text.
    pub(super) fn close(&mut self, id: BallotId, state: BallotState, step: &mut Step<'_>) {
        let Some(ballot) = self.ballots.get_mut(&id) else { return };
        if let Some(due) = ballot.due() {
            self.deadlines.remove(&(due, ballot.number, id));
        }
        if !matches!(state, BallotState::Adopted(_)) {
            step.events.push(Event::TextErased(ballot.public_part));
        }
        ballot.state = state;
        // A closed ballot never changes, so it needs no spare capacity.
        let mut votes = LiteMap::with_capacity(ballot.votes.len());
        votes.extend(std::mem::take(&mut ballot.votes));
        ballot.votes = votes;
        self.open.remove(&ballot.number);
        if let Some(proposal) = ballot.proposal() {
            self.open_amendments.remove(&(proposal, ballot.number));
        }
        self.matters.remove(&Matter::of(&ballot.motion, ballot.rules_version));
        if let Some(open) = self.open_counts.get_mut(&ballot.proposer) {
            *open = open.saturating_sub(1);
        }
    }

    /// Removes a member from all open ballots. Its votes and holds do not count any more.
    fn remove_member(&mut self, member: MemberId, step: &mut Step<'_>) {
        self.attested.remove(&member);
        let now = self.list_time;
        let open: Vec<BallotId> = self.open.values().copied().collect();
        for id in &open {
            let Some(ballot) = self.ballots.get_mut(id) else { continue };
            let before = ballot.due();
            if fault::is(Fault::KeepVotesOfTheExpelled) || !ballot.electorate.contains(&member) {
                continue;
            }
            Arc::make_mut(&mut ballot.electorate).remove(&member);
            ballot.votes.remove(&member);
            ballot.remove_from_silence(member, now);
            self.reschedule(*id, before);
        }
        // Decide only after all ballots have changed, so that no decision sees half of the change.
        for id in open {
            self.settle(id, step);
        }
    }

    /// Records when a ballot is due next. `before` is the earlier time.
    pub(super) fn reschedule(&mut self, id: BallotId, before: Option<Timestamp>) {
        let Some(ballot) = self.ballots.get(&id) else { return };
        if let Some(before) = before {
            self.deadlines.remove(&(before, ballot.number, id));
        }
        self.note_due(id);
    }

    fn note_due(&mut self, id: BallotId) {
        if let Some(ballot) = self.ballots.get(&id)
            && let Some(due) = ballot.due()
        {
            self.deadlines.insert((due, ballot.number, id));
        }
    }
}
