//! The tasks of open ballots.

use comity_core::list::tabled_together::{BallotClass, Tabling, tabled_together};
use comity_core::list::{Ballot, Clock, ListState, Procedure};
use comity_core::messages::task::{Deadline, TaskKind};

use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// Ballots that were tabled together are one task for each kind.
    pub(super) fn open_ballots(&self, of: &TaskQuery) -> Vec<Item> {
        self.agreed_list.consensus().read(|list| {
            let tabling = |it: &&Ballot| {
                Some(Tabling { proposer: it.proposer, class: BallotClass::of(&it.motion)?, at: it.tabled_at })
            };
            let mut items = Vec::new();
            for (group, ballots) in tabled_together(list.open_ballots(), tabling).into_iter().enumerate() {
                for ballot in ballots {
                    let named = items_of(ballot, of).into_iter().map(|item| item.named(name_of(list, ballot)));
                    items.extend(named.map(|item| item.grouped(group, 1).notified_with_group()));
                }
            }
            items
        })
    }
}

fn items_of(ballot: &Ballot, of: &TaskQuery) -> Vec<Item> {
    let (id, proposer, motion) = (ballot.id, ballot.proposer, || Box::new(ballot.motion.clone()));
    let has_no_vote = ballot.electorate.contains(&of.own) && !ballot.votes.contains_key(&of.own);
    let vote = || Item::new(TaskKind::Vote { ballot: id, proposer, motion: motion() }, id).notified("ballot");
    let mut items = Vec::new();
    match &ballot.procedure {
        Procedure::Consents(_) => items.extend((has_no_vote && !of.pending.voted.contains(&id)).then(vote)),
        Procedure::ReverseSilence(reverse) => {
            // The proposer's own vote counts only towards a delisting before the period ends.
            let counts = proposer != of.own || ballot.early_yes_missing().is_some();
            items.extend((has_no_vote && counts).then(|| vote().due(Deadline::At(reverse.until))));
        }
        Procedure::Silence(silence) => {
            if has_no_vote && !silence.notice_over && !silence.acknowledged.contains_key(&of.own) {
                let kind = TaskKind::Acknowledge { ballot: id, proposer, motion: motion() };
                items.push(Item::new(kind, id).notified("ballot").due(Deadline::At(silence.notice_until)));
            } else if let (true, Clock::Running { until }) = (has_no_vote && proposer != of.own, silence.clock) {
                // A member that is absent can still object.
                let kind = TaskKind::SilenceRuns { ballot: id, proposer, motion: motion() };
                items.push(Item::new(kind, id).notified("silence").due(Deadline::At(until)));
            }
            let mut holders = Vec::new();
            for (holder, hold) in silence.standing_holds() {
                if holder == of.own {
                    let kind = TaskKind::OwnHoldEnds { ballot: id, proposer, motion: motion() };
                    items.push(Item::new(kind, id).expiring("hold", Deadline::At(hold.until)));
                } else if proposer == of.own {
                    holders.push(holder);
                }
            }
            if !holders.is_empty() {
                let keys = holders.iter().map(|holder| format!("held/{id}/{holder}")).collect();
                let kind = TaskKind::HoldOnProposal { ballot: id, holders, motion: motion() };
                items.push(Item { keys, ..Item::new(kind, id) });
            }
        }
    }
    items
}

fn name_of(list: &ListState, ballot: &Ballot) -> Name {
    match ballot.motion.entry() {
        _ if ballot.motion.has_subject() => Name::Subject(ballot.public_part),
        Some(entry) => Name::of_entry(list, entry),
        None => Name::None,
    }
}
