//! The rules for silence from version 2 on: which nodes were heard, and how that changes a ballot.

use comity_core::list::{Choice, Motion};
use comity_core::members::calendar::days_after;
use comity_core::{MemberId, Timestamp};

use super::ballot::{Ballot, DecidedBy, End, Mark};
use super::{Model, Party};

const HOUR_MICROS: i64 = 3_600_000_000;

fn hours_between(one: Timestamp, other: Timestamp) -> f64 {
    (other.as_micros() - one.as_micros()) as f64 / HOUR_MICROS as f64
}

impl Model {
    /// Called when list time has moved. A leap of more than two hours postpones deadlines, because nobody could act
    /// during it.
    pub(super) fn leap(&mut self, from: Timestamp) {
        let to = self.now;
        if hours_between(from, to) <= 2.0 {
            return;
        }
        for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open() && ballot.version >= 2) {
            if let DecidedBy::Reverse { until, .. } = &mut ballot.decided_by {
                let later = until.as_micros() + to.as_micros() - from.as_micros();
                *until = Timestamp::from_micros(later).expect("an instant");
            }
            ballot.marks.push((to, Mark::Leap(from)));
            if !ballot.notice_over {
                ballot.leaps.push((from, to));
            }
            ballot.holds.iter_mut().filter(|hold| !hold.ended).for_each(|hold| hold.until = hold.until.max(to));
        }
    }

    /// An attestation counts as hearing the node, unless its time is more than two hours from list time.
    pub(super) fn note_heard(&mut self, by: MemberId, stated: Timestamp) {
        let now = self.now;
        let party = self.party_mut(by);
        if party.attested.is_some() && hours_between(stated, now).abs() <= 2.0 {
            party.heard_at.push(now);
        }
    }

    /// The members that neither tabled nor voted, and whose node was not heard throughout the day before `end` or whose
    /// decision key is revoked. Empty under version 1.
    pub(super) fn unheard(&self, ballot: &Ballot, end: Timestamp) -> Vec<MemberId> {
        if ballot.version == 1 {
            return Vec::new();
        }
        let spoke = |member: MemberId| member == ballot.proposer || ballot.vote_of(member).is_some();
        let silent = ballot.electorate.iter().copied().filter(|member| !spoke(*member));
        let speaks = |party: &Party| !party.decision_revoked && was_heard(party, end);
        silent.filter(|member| !self.party(*member).is_some_and(speaks)).collect()
    }

    /// Decides or extends a reverse silence whose period has ended.
    pub(super) fn end_reverse(&mut self, n: usize, at: Timestamp) {
        let ballot = self.ballots[n].clone();
        let unheard = self.unheard(&ballot, at);
        let keeps = |member: MemberId| ballot.vote_of(member).is_some_and(|vote| vote.choice == Choice::No);
        let others: Vec<MemberId> = ballot.electorate.iter().copied().filter(|m| *m != ballot.proposer).collect();
        let agrees = others.iter().any(|member| !keeps(*member) && !unheard.contains(member));
        match &mut self.ballots[n].decided_by {
            _ if ballot.version == 1 || others.is_empty() || agrees => self.adopt(ballot.id),
            DecidedBy::Reverse { until, more, .. } if *more > 0 => {
                *more -= 1;
                *until = days_after(*until, 1);
            }
            _ => self.finish(ballot.id, End::NobodyAgreed),
        }
    }

    /// Whether a delisting by reverse silence has enough `yes` votes to be adopted before its period ends.
    pub(super) fn is_delisted_early(&self, ballot: &Ballot) -> bool {
        let DecidedBy::Reverse { own, .. } = ballot.decided_by else { return false };
        let Motion::Delist { entry, ground } = &ballot.motion else { return false };
        let own = own && self.is_all_by(entry, ballot.proposer);
        let was_mistaken = ["mistaken_identity", "court_annulment"].contains(&ground.as_str());
        let yes: Vec<MemberId> = ballot
            .standing()
            .into_iter()
            .map(|(vote, _)| vote)
            .filter(|vote| vote.choice == Choice::Yes)
            .map(|vote| vote.member)
            .collect();
        let another = yes.iter().any(|member| *member != ballot.proposer);
        ballot.version >= 2 && (2 * yes.len() > ballot.electorate.len() || own && was_mistaken && another)
    }
}

/// Whether its node was heard at least every two hours during the day before `end`.
fn was_heard(party: &Party, end: Timestamp) -> bool {
    let begin = Timestamp::from_micros(end.as_micros() - 24 * HOUR_MICROS).expect("an instant");
    let heard_at = party.heard_at.iter().copied().filter(|at| *at > begin && *at < end);
    let instants: Vec<Timestamp> = [begin].into_iter().chain(heard_at).chain([end]).collect();
    instants.windows(2).all(|two| hours_between(two[0], two[1]) <= 2.0)
}
