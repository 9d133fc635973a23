//! The ballots that wait for this member's answer.

use comity_core::Timestamp;
use comity_core::list::{Ballot, BallotId, Procedure};
use comity_core::tabled_together::{Tabling, tabled_together};

use crate::ballots::Ballots;

impl Ballots {
    /// The open ballots that this member can answer and has not, with their deadlines in list time. Those that were tabled together are
    /// one group.
    pub(crate) fn unanswered(&self) -> Vec<Vec<(BallotId, Option<Timestamp>)>> {
        let member = self.members.member();
        let until = |ballot: &Ballot| match &ballot.procedure {
            _ if !ballot.electorate.contains(&member) || ballot.votes.contains_key(&member) => None,
            Procedure::Consents(_) => Some(None),
            Procedure::Silence(silence) => {
                let can_take_notice = !silence.notice_over && !silence.acknowledged.contains_key(&member);
                can_take_notice.then_some(Some(silence.notice_until))
            }
            Procedure::ReverseSilence(reverse) => (ballot.proposer != member).then_some(Some(reverse.until)),
        };
        let unanswered = |ballot: &Ballot| {
            let tabling = Tabling { proposer: ballot.proposer, kind: ballot.motion.kind(), at: ballot.tabled_at };
            until(ballot).map(|until| (tabling, (ballot.id, until)))
        };
        let ballots: Vec<_> = self.consensus.read(|list| list.open_ballots().filter_map(unanswered).collect());
        let groups = tabled_together(ballots, |(tabling, _)| Some(*tabling));
        groups.into_iter().map(|group| group.into_iter().map(|(_, ballot)| ballot).collect()).collect()
    }
}
