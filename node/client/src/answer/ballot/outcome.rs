//! Derives the outcome of a ballot from its votes, for nodes that send no code (0.1.0 and 0.2.0).

use comity_core::list::{BallotOutcome, Choice};

use super::{Ballot, BallotKind, BallotState};

impl Ballot {
    /// `None` if the ballot is open, or if its fields do not show why it was rejected.
    pub(super) fn derived_outcome(&self) -> Option<BallotOutcome> {
        match self.state {
            BallotState::Open | BallotState::Unknown => None,
            BallotState::Adopted if self.kind == BallotKind::List => {
                self.entry.clone().map(|entry| BallotOutcome::AdoptedAs { entry })
            }
            BallotState::Adopted => Some(BallotOutcome::Adopted),
            BallotState::Rejected => rejection(self),
            BallotState::Withdrawn => Some(BallotOutcome::Withdrawn),
        }
    }
}

/// `None` where only the English text has the argument: why the motion was moot, or who objected without voting.
fn rejection(ballot: &Ballot) -> Option<BallotOutcome> {
    if let Some(silence) = &ballot.silence {
        if let Some(vote) = ballot.votes.iter().find(|vote| vote.choice == Choice::No) {
            return Some(BallotOutcome::Objected { member: vote.member });
        }
        if !silence.objection.is_empty() {
            return None;
        }
        let present = silence.acknowledged.iter().filter(|notice| !ballot.unheard.contains(&notice.member)).count();
        let needed = usize::try_from(silence.presence_needed).unwrap_or_default();
        return (present < needed).then_some(BallotOutcome::TooFewPresent);
    }
    if ballot.reverse_silence_until.is_none() {
        return (ballot.yes_missing() > 0).then_some(BallotOutcome::RejectedByVotes);
    }
    let (others, against) = (ballot.others().count(), ballot.others_against().count());
    let unheard = ballot.others().filter(|member| ballot.unheard.contains(member)).count();
    if others == 0 {
        None
    } else if against == others {
        Some(BallotOutcome::EntryKept)
    } else {
        (against + unheard == others).then_some(BallotOutcome::NobodyAgreed)
    }
}
