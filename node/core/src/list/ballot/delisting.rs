//! How a delisting by reverse silence is decided. The rules are in `reverse_silence.rs`.

use std::collections::BTreeSet;

use super::{Ballot, Procedure};
use crate::list::command::{Choice, Motion};
use crate::list::reverse_silence::ReverseSilence;
use crate::list::verdict::{Rejection, Verdict};
use crate::members::calendar::days_after;
use crate::members::member::MemberId;

impl Ballot {
    fn others(&self) -> impl Iterator<Item = MemberId> {
        self.electorate.iter().copied().filter(|member| *member != self.proposer)
    }

    /// Whether the votes adopt the delisting before the period ends. Only from version 2 of the rules on.
    pub(crate) fn delists_early(&self, reverse: &ReverseSilence) -> bool {
        let yes = |member: MemberId| self.votes.get(&member).is_some_and(|vote| vote.choice == Choice::Yes);
        self.rules_version >= 2
            && (self.count(Choice::Yes) * 2 > self.electorate.len()
                || self.is_own_mistake(reverse) && self.others().any(yes))
    }

    /// Whether the entry's own proposer says that the listing was a mistake.
    fn is_own_mistake(&self, reverse: &ReverseSilence) -> bool {
        reverse.by_entrys_proposer && matches!(self.motion, Motion::Delist { ground, .. } if ground.annuls())
    }

    /// How many more `yes` votes would delist the entry before the period ends. `None` if votes cannot do that. If the entry's proposer
    /// says that the listing was a mistake, one vote of another member is enough.
    pub fn early_yes_missing(&self) -> Option<usize> {
        let Procedure::ReverseSilence(reverse) = &self.procedure else { return None };
        let missing = (self.electorate.len() / 2 + 1).saturating_sub(self.count(Choice::Yes));
        let missing = if self.is_own_mistake(reverse) { missing.min(1) } else { missing };
        (self.rules_version >= 2 && self.is_open()).then_some(missing)
    }

    /// The result of the votes so far.
    pub(super) fn reverse_verdict(&self, reverse: &ReverseSilence) -> Verdict {
        let keeps = |member: MemberId| self.votes.get(&member).is_some_and(|vote| vote.choice == Choice::No);
        if self.delists_early(reverse) {
            Verdict::Adopted
        } else if self.others().next().is_some() && self.others().all(keeps) {
            Verdict::Rejected(Rejection::Kept)
        } else {
            Verdict::Undecided
        }
    }

    /// The result at the end of the period. `heard` says whether a member's node was heard throughout the day before.
    pub(super) fn reverse_ends(&mut self, heard: impl Fn(MemberId) -> bool) -> Verdict {
        if self.rules_version < 2 || self.others().next().is_none() {
            return Verdict::Adopted;
        }
        let silent = self.others().filter(|member| !self.votes.contains_key(member));
        let unheard: BTreeSet<MemberId> = silent.filter(|member| !heard(*member)).collect();
        let agrees = |member: MemberId| match self.votes.get(&member) {
            Some(vote) => vote.choice != Choice::No,
            None => !unheard.contains(&member),
        };
        let somebody_agrees = self.others().any(agrees);
        let Procedure::ReverseSilence(reverse) = &mut self.procedure else { return Verdict::Undecided };
        reverse.unheard = unheard;
        // INVARIANT: a member whose node could not be reached never counts as agreeing.
        if somebody_agrees {
            Verdict::Adopted
        } else if reverse.waited_days < reverse.days {
            reverse.waited_days += 1;
            reverse.until = days_after(reverse.until, 1);
            Verdict::Undecided
        } else {
            Verdict::Rejected(Rejection::NobodyAgreed)
        }
    }
}
