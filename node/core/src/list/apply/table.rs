//! Tables a motion: opens a ballot on it.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::list::apply::Step;
use crate::list::ballot::{Ballot, BallotState, Procedure};
use crate::list::command::{Motion, Table};
use crate::list::refusal::Refusal;
use crate::list::reverse_silence::ReverseSilence;
use crate::list::silence::{Acknowledged, SilenceState};
use crate::list::state::{Event, ListState, Matter};
use crate::members::member::MemberId;
use crate::members::rule::Rule;

/// The most open ballots of one member.
pub(super) const MAX_OPEN_BALLOTS: usize = 1_000;

impl ListState {
    /// Checks that a member can table a ballot after it has tabled `before` others.
    ///
    /// # Errors
    /// It would have too many open ballots.
    pub fn has_room_for_ballot(&self, member: MemberId, before: usize) -> Result<(), Refusal> {
        if self.open_counts.get(&member).copied().unwrap_or(0) + before >= MAX_OPEN_BALLOTS {
            return Err(Refusal::TooManyOpen { member, limit: MAX_OPEN_BALLOTS });
        }
        Ok(())
    }

    pub(super) fn table(&mut self, table: &Table, step: &mut Step<'_>) -> Result<(), Refusal> {
        let (member, motion) = (table.member, &table.motion);
        let matter = Matter::of(motion, self.rules_version);
        let standing = self.matters.get(&matter);
        if let Some(ballot) = standing.or_else(|| motion.proposal().and_then(|proposal| self.adopted.get(&proposal))) {
            return Err(Refusal::AlreadyTabled(*ballot));
        }
        self.has_room_for_ballot(member, 0)?;
        // INVARIANT: a digest belongs to one ballot, so that the text of an adopted ballot is never erased with that of a rejected one.
        if self.digests.contains(&table.public_part) {
            return Err(Refusal::TextReused);
        }
        self.enactable(motion)?;
        let electorate: BTreeSet<MemberId> =
            self.roster.voters().keys().copied().filter(|voter| Some(*voter) != motion.excluded()).collect();
        if electorate.is_empty() {
            return Err(Refusal::NoElectorate);
        }
        // Otherwise the member could block its own suspension: table it, withdraw it, and table it again.
        if motion.excluded() == Some(member) {
            return Err(Refusal::NotInElectorate(member));
        }
        // Nothing is refused after this line.
        let id = step.checked.payload_hash();
        let number = self.tabled.len() as u64;
        let ballot = Ballot {
            id,
            number,
            proposer: member,
            motion: motion.clone(),
            public_part: table.public_part,
            electorate: Arc::new(electorate),
            rules_version: self.rules_version,
            procedure: self.procedure(motion, member, step),
            tabled_at: self.list_time,
            leaf: step.leaf,
            public_hash: step.public_hash(),
            votes: Default::default(),
            replaced: Vec::new(),
            equivocations: Vec::new(),
            state: BallotState::Open,
        };
        if let Some(due) = ballot.due() {
            self.deadlines.insert((due, number, id));
        }
        self.add_ballot(ballot);
        step.events.push(Event::Tabled(id));
        Ok(())
    }

    fn procedure(&self, motion: &Motion, member: MemberId, step: &Step<'_>) -> Procedure {
        let rules = self.roster.rules();
        if let Motion::Delist { entry, .. } = motion
            && self.is_for_reverse_silence(entry, member)
        {
            let by_entrys_proposer = self.has_proposed_all_of(entry, member);
            let reverse = ReverseSilence::tabled(rules.reverse_silence_days, self.list_time, by_entrys_proposer);
            return Procedure::ReverseSilence(reverse);
        }
        match rules.of(motion.kind()) {
            rule @ (Rule::Unanimity | Rule::Quorum(_)) => Procedure::Consents(rule),
            Rule::NoObjection(rule) => {
                let tabled = self.acknowledgement(step);
                Procedure::Silence(Box::new(SilenceState::tabled(rule, member, tabled)))
            }
        }
    }

    pub(super) fn acknowledgement(&self, step: &Step<'_>) -> Acknowledged {
        Acknowledged { at: self.list_time, leaf: step.leaf, public_hash: step.public_hash() }
    }
}
