//! Where each state stands on a proposal or an entry: its furthest step, and whether the others wait for it.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::{Ballot, BallotState, Choice, Entry};
use crate::members::member::MemberId;
use crate::records::document::Stance;
use crate::values::timestamp::Timestamp;

crate::words! {
    /// How far a proposal has come.
    pub enum Stage {
        /// No partner has it.
        Draft = "draft",
        Consultation = "consultation",
        Tabled = "tabled",
        /// Its last ballot was rejected or withdrawn.
        NotAdopted = "not_adopted",
        Listed = "listed",
        Delisted = "delisted",
    } else Unknown = "unknown"
}

crate::words! {
    /// The furthest step of one state.
    pub enum Step {
        NotAsked = "not_asked",
        /// It was sent the text of the proposal.
        Asked = "asked",
        Question = "question",
        Concern = "concern",
        /// It supported an earlier version of the proposal.
        EarlierSupport = "earlier_support",
        Support = "support",
        CoSponsor = "co_sponsor",
        /// It is the proposer, and has not voted.
        Proposer = "proposer",
        Hold = "hold",
        Yes = "yes",
        No = "no",
        Abstain = "abstain",
        Measure = "measure",
    } else NotKnown = "not_known"
}

/// What a reader knows of the time before the ballot.
#[derive(Debug, Clone, Default)]
pub struct Consultation {
    /// The states of which the reader knows whether they were asked, and whether they were.
    pub asked: BTreeMap<MemberId, bool>,
    /// The newest opinion of each state.
    pub opinions: BTreeMap<MemberId, Stance>,
    /// The states whose newest opinion is older than the present version of the proposal.
    pub outdated: BTreeSet<MemberId>,
}

/// One proposal, with what has become of it.
#[derive(Debug, Clone, Copy)]
pub struct Progress<'a> {
    pub proposer: MemberId,
    pub consultation: &'a Consultation,
    /// Its last ballot, or the one that delisted its entry.
    pub ballot: Option<&'a Ballot>,
    /// The entry that it has created.
    pub entry: Option<&'a Entry>,
}

impl Progress<'_> {
    pub fn stage(&self) -> Stage {
        match (self.entry, self.ballot.map(|ballot| &ballot.state)) {
            (Some(entry), _) if entry.is_listed() => Stage::Listed,
            (Some(_), _) => Stage::Delisted,
            (None, Some(BallotState::Open)) => Stage::Tabled,
            (None, Some(_)) => Stage::NotAdopted,
            (None, None) if self.consultation.asked.values().any(|is_asked| *is_asked) => Stage::Consultation,
            (None, None) => Stage::Draft,
        }
    }

    pub fn step(&self, state: MemberId, now: Timestamp) -> Step {
        let proposer = (state == self.proposer).then_some(Step::Proposer);
        let steps = [self.measure(state, now), self.answer_to_ballot(state), proposer, self.consultation.step(state)];
        steps.into_iter().flatten().next().unwrap_or(Step::NotKnown)
    }

    /// The states whose opinion or vote is awaited.
    pub fn awaited(&self) -> BTreeSet<MemberId> {
        match self.ballot {
            // Silence decides without the proposer's vote.
            Some(ballot) if ballot.is_open() => {
                let has_to_answer = |state: &MemberId| *state != ballot.proposer || ballot.needed().is_some();
                ballot.silent().filter(|state| self.answer_to_ballot(*state).is_none()).filter(has_to_answer).collect()
            }
            Some(_) => BTreeSet::new(),
            None => {
                let Consultation { asked, opinions, outdated } = self.consultation;
                let asked = asked.iter().filter(|(_, is_asked)| **is_asked).map(|(state, _)| *state);
                asked.filter(|state| !opinions.contains_key(state) || outdated.contains(state)).collect()
            }
        }
    }

    fn measure(&self, state: MemberId, now: Timestamp) -> Option<Step> {
        let mut own = self.entry?.measures.iter().filter(|attached| attached.member == state);
        own.any(|attached| !attached.measure.standing(attached.ended, now).is_over()).then_some(Step::Measure)
    }

    fn answer_to_ballot(&self, state: MemberId) -> Option<Step> {
        let ballot = self.ballot?;
        let vote = ballot.votes.get(&state).map(|vote| match vote.choice {
            Choice::Yes => Step::Yes,
            Choice::No => Step::No,
            Choice::Abstain => Step::Abstain,
        });
        let mut holds = ballot.silence().filter(|_| ballot.is_open()).into_iter().flat_map(|it| it.standing_holds());
        vote.or_else(|| holds.any(|(holder, _)| holder == state).then_some(Step::Hold))
    }
}

impl Consultation {
    fn step(&self, state: MemberId) -> Option<Step> {
        let opinion = self.opinions.get(&state).map(|stance| match stance {
            Stance::Question => Step::Question,
            Stance::Concern => Step::Concern,
            Stance::Support | Stance::CoSponsor if self.outdated.contains(&state) => Step::EarlierSupport,
            Stance::Support => Step::Support,
            Stance::CoSponsor => Step::CoSponsor,
        });
        opinion.or_else(|| self.asked.get(&state).map(|is_asked| if *is_asked { Step::Asked } else { Step::NotAsked }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Federation, History, member};

    #[test]
    fn a_cell_has_the_furthest_step_that_is_known() {
        let states @ [fr, de, ca] = ["FR", "DE", "CA"].map(member);
        let mut history = History::new(Federation::ruled(3, "unanimity"));
        let now = history.state.list_time();
        let seen = |consultation, ballot: Option<&Ballot>| {
            let progress = Progress { proposer: fr, consultation, ballot, entry: None };
            (progress.stage(), states.map(|state| progress.step(state, now)), progress.awaited())
        };
        let asked = Consultation { asked: [(de, true), (ca, false)].into(), ..Consultation::default() };
        assert_eq!(
            seen(&asked, None),
            (Stage::Consultation, [Step::Proposer, Step::Asked, Step::NotAsked], [de].into())
        );
        let answered = Consultation { opinions: [(de, Stance::Concern)].into(), ..asked.clone() };
        assert_eq!(
            seen(&answered, None),
            (Stage::Consultation, [Step::Proposer, Step::Concern, Step::NotAsked], [].into())
        );
        let outdated =
            Consultation { opinions: [(de, Stance::Support)].into(), outdated: [de].into(), ..asked.clone() };
        let (_, steps, awaited) = seen(&outdated, None);
        assert_eq!((steps[1], awaited), (Step::EarlierSupport, [de].into()));

        let ballot = history.table(fr);
        history.vote(ca, ballot, Choice::Yes);
        let unknown = Consultation::default();
        assert_eq!(
            seen(&unknown, Some(history.ballot(ballot))),
            (Stage::Tabled, [Step::Proposer, Step::NotKnown, Step::Yes], [fr, de].into())
        );
    }
}
