//! What the rules would do with this member's answers and motions. It is computed at each reading and never stored.

use comity_core::approvals::action::{Action, BatchKind, CommandAction};
use comity_core::list::{Ballot, BallotAnswer, Choice, Consequence, Hypothesis};

use crate::ballots::cautions::BallotCautions;
use crate::boxed::boxed;

/// What can become of an open ballot. Empty for a closed one.
#[derive(Debug, Clone, Default)]
pub struct BallotConsequences {
    /// If no member does anything more.
    pub if_unanswered: Vec<Consequence>,
    /// The answers that the rules accept from this member.
    pub answers: Vec<(BallotAnswer, Vec<Consequence>)>,
}

/// The answers that can be given to many ballots at once.
const IN_SETS: [BallotAnswer; 4] = [
    BallotAnswer::Acknowledge,
    BallotAnswer::Vote { choice: Choice::Yes },
    BallotAnswer::Vote { choice: Choice::No },
    BallotAnswer::Vote { choice: Choice::Abstain },
];

impl BallotCautions {
    /// The consequences of each answer.
    pub fn consequences(&self, ballot: &Ballot) -> BallotConsequences {
        let holds = ballot.silence().into_iter().flat_map(|silence| silence.standing_holds());
        let answers = IN_SETS.into_iter().chain([BallotAnswer::Hold, BallotAnswer::LiftHold]);
        let answers = answers.chain(holds.map(|(holder, _)| BallotAnswer::ExtendHold { holder }));
        self.consequences_of_answers(ballot, answers.chain([BallotAnswer::Object, BallotAnswer::Withdraw]))
    }

    /// The consequences of each vote, and of an acknowledgement.
    pub fn consequences_of_votes(&self, ballot: &Ballot) -> BallotConsequences {
        self.consequences_of_answers(ballot, IN_SETS.into_iter())
    }

    fn consequences_of_answers(
        &self,
        ballot: &Ballot,
        answers: impl Iterator<Item = BallotAnswer>,
    ) -> BallotConsequences {
        let member = self.members.member();
        self.consensus.read(|list| {
            let accepted = |hypothesis: Hypothesis| {
                let found = list.consequences(member, &hypothesis);
                (!matches!(found.first(), Some(Consequence::Refused { .. }))).then_some(found)
            };
            let Some(if_unanswered) = accepted(Hypothesis::NoAnswer(ballot.id)) else {
                return BallotConsequences::default();
            };
            let answers = answers.filter_map(|answer| Some((answer, accepted(Hypothesis::Answer(ballot.id, answer))?)));
            BallotConsequences { if_unanswered, answers: answers.collect() }
        })
    }

    /// What an approval would do now. Empty if it neither tables nor answers a ballot.
    #[boxed]
    pub async fn consequences_of_action(&self, action: &Action) -> Vec<Consequence> {
        let mut each = Vec::new();
        for command in action.commands() {
            each.push(self.consequences_of_command(command));
            // A batch of 1,000 must not block the runtime.
            tokio::task::yield_now().await;
        }
        let is_counted = |kind| matches!(kind, BatchKind::Vote(_) | BatchKind::DelistingVote(_) | BatchKind::Object);
        if matches!(action, Action::Set(set) if is_counted(set.kind())) {
            return vec![Consequence::of_votes(each.iter().filter_map(|found| found.first()))];
        }
        if matches!(action, Action::Set(set) if set.kind() == BatchKind::Delist) {
            return vec![Consequence::of_delistings(&each)];
        }
        each.dedup();
        each.pop().filter(|_| each.is_empty()).unwrap_or_default()
    }

    pub(crate) fn consequences_of_command(&self, action: &CommandAction) -> Vec<Consequence> {
        let (Some(hypothesis), member) = (action.hypothesis(), self.members.member()) else { return Vec::new() };
        let refused = self.planner.check_on_list(action).err().map(|error| error.reason());
        self.consensus.read(|list| {
            // An earlier attempt has taken effect, so approving it again changes nothing.
            if action.command_id().is_some_and(|id| list.accepted_at(id).is_some()) {
                Vec::new()
            } else if let Some(reason) = refused {
                vec![Consequence::Refused { reason }]
            } else {
                list.consequences(member, &hypothesis)
            }
        })
    }
}
