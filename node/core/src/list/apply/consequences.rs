//! Tries an answer or a motion on an excerpt of the state, with the code that applies real commands, and reports what happened.

use std::collections::BTreeSet;

use crate::list::apply::Step;
use crate::list::ballot::{Ballot, BallotState};
use crate::list::ballot_outcome::BallotOutcome;
use crate::list::checked::CheckedCommand;
use crate::list::command::{
    Acknowledge, BallotId, Choice, Command, CommandId, ExtendHold, Hold, LiftHold, Motion, Object, Table, Vote,
    Withdraw,
};
use crate::list::consequence::{BallotAnswer, Consequence, Hypothesis};
use crate::list::entry_id::EntryId;
use crate::list::publication::{AdoptedBallot, Consent, DecidedBy, Publication};
use crate::list::refusal::Refusal;
use crate::list::state::{Event, ListState};
use crate::list::verdict::Verdict;
use crate::members::member::MemberId;
use crate::values::canonical::Hex32;

impl ListState {
    /// What would happen if a member did this now, and then nobody did anything more. Never empty. The state does not change.
    pub fn consequences(&self, member: MemberId, hypothesis: &Hypothesis) -> Vec<Consequence> {
        let refused = |refusal: Refusal| vec![Consequence::Refused { reason: refusal.code() }];
        self.try_out(member, hypothesis).unwrap_or_else(refused)
    }

    /// Checks what the roster alone decides of a command: whether its member may send it, and all of a command about
    /// that member's own keys, people or address. Signatures are not checked. The state does not change.
    ///
    /// # Errors
    /// The refusal that the command would get now.
    pub fn check_against_roster(&self, command: &Command) -> Result<(), Refusal> {
        let decision_key = self.sender(command)?.row.decision_key;
        if !matches!(
            command,
            Command::RotateKeys(_)
                | Command::ChangeContact(_)
                | Command::EnrollPerson(_)
                | Command::RevokePerson(_)
                | Command::RequireSignatures(_)
        ) {
            return Ok(());
        }
        let mut state = Self::with_roster(std::sync::Arc::clone(&self.genesis), self.roster.clone());
        state.rules_version = self.rules_version;
        state.list_time = self.list_time;
        let checked = CheckedCommand::unsigned(command.clone());
        state.execute(command, &mut Step { checked: &checked, decision_key, leaf: 0, events: Vec::new() })
    }

    /// The entry that a motion is about, if it has left the list already.
    pub fn former_entry<'a>(&self, motion: &'a Motion) -> Option<&'a EntryId> {
        motion.entry().filter(|id| self.is_only_delisted(id))
    }

    fn try_out(&self, member: MemberId, hypothesis: &Hypothesis) -> Result<Vec<Consequence>, Refusal> {
        let standing = self.roster.get(member).ok_or(Refusal::NotAMember(member))?;
        let (motion, command) = match hypothesis {
            Hypothesis::Table(motion) => (motion, self.tabling_command(member, motion)),
            Hypothesis::Answer(id, answer) => {
                let ballot = self.open_ballot(*id)?;
                (&ballot.motion, self.answer_command(member, ballot, *answer))
            }
            // Each step belongs to a command. This one is not executed.
            Hypothesis::NoAnswer(id) => {
                let ballot = self.open_ballot(*id)?;
                (&ballot.motion, self.answer_command(member, ballot, BallotAnswer::Acknowledge))
            }
        };
        let checked = CheckedCommand::unsigned(command);
        let id = checked.command().ballot().unwrap_or_else(|| checked.payload_hash());
        let mut step = Step { checked: &checked, decision_key: standing.row.decision_key, leaf: 0, events: Vec::new() };
        let former = self.former_entry(motion);
        let mut state = self.excerpt(motion);
        if !matches!(hypothesis, Hypothesis::NoAnswer(_)) {
            self.ensure_known_rules()?;
            self.ensure_rules_know(checked.command())?;
            self.sender(checked.command())?;
            state.execute(checked.command(), &mut step)?;
        }
        let ballot = state.ballot(&id).ok_or(Refusal::NoSuchBallot(id))?;
        if let Some(outcome) = outcome(ballot) {
            let veto = is_veto(ballot, &outcome, member).then_some(Consequence::Veto);
            let effects = state.effects(id, member, former, &step.events);
            return Ok([Consequence::EndsNow { outcome }].into_iter().chain(veto).chain(effects).collect());
        }
        let mut found = vec![Consequence::Open { yes_missing: yes_missing(ballot) }];
        found.extend(step.events.iter().find_map(|event| hold(ballot, event)));
        let answered = state.excerpt(motion);
        state.pass_time(id, &mut step);
        match state.ballot(&id).and_then(outcome) {
            Some(outcome) => {
                let is_adopted = outcome == BallotOutcome::Adopted;
                found.push(Consequence::EndsLater { outcome, at: state.list_time });
                found.extend(state.effects(id, member, former, &step.events));
                if is_adopted {
                    return Ok(found);
                }
            }
            None => found.push(Consequence::NoDeadline),
        }
        found.extend(answered.if_adopted(id, member, former, &mut step));
        Ok(found)
    }

    fn tabling_command(&self, member: MemberId, motion: &Motion) -> Command {
        Command::Table(Table {
            federation: self.genesis.federation(),
            command_id: CommandId::new([0; 16]),
            member,
            motion: motion.clone(),
            public_part: Hex32([0; 32]),
            commitments: Vec::new(),
            text_version: None,
        })
    }

    fn answer_command(&self, member: MemberId, ballot: &Ballot, answer: BallotAnswer) -> Command {
        let (federation, command_id, reason) = (self.genesis.federation(), CommandId::new([0; 16]), String::new());
        let (replaces, ballot) = (ballot.votes.get(&member).map(|vote| vote.command), ballot.id);
        match answer {
            BallotAnswer::Acknowledge => Command::Acknowledge(Acknowledge { federation, command_id, member, ballot }),
            BallotAnswer::Vote { choice } => {
                Command::Vote(Vote { federation, command_id, member, ballot, choice, replaces, reason: None })
            }
            BallotAnswer::Hold => Command::Hold(Hold { federation, command_id, member, ballot, reason }),
            BallotAnswer::LiftHold => Command::LiftHold(LiftHold { federation, command_id, member, ballot }),
            BallotAnswer::ExtendHold { holder } => {
                Command::ExtendHold(ExtendHold { federation, command_id, member, ballot, holder })
            }
            BallotAnswer::Object => Command::Object(Object { federation, command_id, member, ballot, reason }),
            BallotAnswer::Withdraw => Command::Withdraw(Withdraw { federation, command_id, member, ballot }),
        }
    }

    /// Moves list time from deadline to deadline until the ballot is closed. The nodes that are heard now are heard all the time.
    fn pass_time(&mut self, id: BallotId, step: &mut Step<'_>) {
        let now = self.list_time;
        self.attested.values_mut().filter(|it| !it.heard_lately(now)).for_each(|it| it.heard = None);
        // This ends: holds expire, and each period is extended a limited number of times.
        while let Some(due) = self.next_deadline().filter(|_| self.ballot(&id).is_some_and(Ballot::is_open)) {
            self.list_time = due;
            self.attested.values_mut().filter_map(|it| it.heard.as_mut()).for_each(|heard| heard.last = due);
            self.advance(step);
        }
    }

    /// The effects of an adoption. Empty if the motion cannot be carried out.
    fn if_adopted(
        mut self,
        id: BallotId,
        member: MemberId,
        former: Option<&EntryId>,
        step: &mut Step<'_>,
    ) -> Vec<Consequence> {
        step.events.clear();
        self.conclude(id, Verdict::Adopted, step);
        if self.ballot(&id).and_then(outcome) != Some(BallotOutcome::Adopted) {
            return Vec::new();
        }
        // The member can still acknowledge it.
        let effects = self.effects(id, member, former, &step.events).into_iter();
        [Consequence::IfAdopted].into_iter().chain(effects.filter(|it| *it != Consequence::AbsencePublished)).collect()
    }

    /// What the end of a ballot has erased and published. `former` is its entry, if that was off the list before.
    fn effects(&self, id: BallotId, member: MemberId, former: Option<&EntryId>, events: &[Event]) -> Vec<Consequence> {
        let Some(ballot) = self.ballot(&id) else { return Vec::new() };
        let is_erased = |digest: Hex32| events.contains(&Event::TextErased(digest));
        let mut found = Vec::from_iter(is_erased(ballot.public_part).then_some(Consequence::TextErased));
        found.extend(former.map(|entry| Consequence::StaysOffList { entry: entry.clone() }));
        let Some(decided) = events.iter().find_map(|event| self.decision(event).filter(|it| it.ballot == id)) else {
            // A moot motion may have lost its texts to another ballot.
            let is_moot = matches!(outcome(ballot), Some(BallotOutcome::Moot { .. }));
            if let (Motion::EraseTexts { entry, .. }, false) = (&ballot.motion, is_moot) {
                found.push(Consequence::TextsKept { entry: entry.clone() });
            }
            return found;
        };
        if let Motion::EraseTexts { entry, count } = &ballot.motion {
            found.push(Consequence::EarlierTextsErased { entry: entry.clone(), count: *count });
        }
        if let Motion::Delist { entry, .. } = &ballot.motion
            && let Some(entry) = self.entry(entry)
        {
            found.extend(former.is_none().then(|| Consequence::Delisted { entry: entry.id.clone() }));
            found.extend(is_erased(entry.public_part).then(|| Consequence::EntryErased { entry: entry.id.clone() }));
            let members: BTreeSet<MemberId> = entry.in_force(self.list_time).map(|measure| measure.member).collect();
            found.extend(
                (!members.is_empty()).then(|| Consequence::MeasuresRemain { members: Vec::from_iter(members) }),
            );
        }
        found.push(if ballot.motion.has_subject() {
            Consequence::TextPublished
        } else {
            Consequence::StatementPublished
        });
        let is_among = |consents: &[Consent]| consents.iter().any(|consent| consent.member == member);
        if is_among(&decided.consents) {
            found.push(Consequence::ConsentPublished);
        } else if is_among(&decided.silent) {
            found.push(Consequence::SilencePublished);
        } else if decided.absent.contains(&member) {
            found.push(Consequence::AbsencePublished);
        }
        found
    }

    fn decision(&self, event: &Event) -> Option<Box<AdoptedBallot>> {
        let Event::Published(leaf) = event else { return None };
        match Publication::from_bytes(self.publication(*leaf)?).ok()?.by {
            DecidedBy::Ballot(decided) => Some(decided),
            DecidedBy::Member(_) => None,
        }
    }
}

fn outcome(ballot: &Ballot) -> Option<BallotOutcome> {
    if matches!(ballot.state, BallotState::Adopted(_)) { Some(BallotOutcome::Adopted) } else { ballot.state.outcome() }
}

/// Whether the member's answer alone has rejected the ballot.
fn is_veto(ballot: &Ballot, outcome: &BallotOutcome, member: MemberId) -> bool {
    let is_alone = ballot.votes.iter().all(|(voter, vote)| *voter == member || vote.choice == Choice::Yes);
    matches!(outcome, BallotOutcome::Objected { .. }) || (*outcome == BallotOutcome::RejectedByVotes && is_alone)
}

fn yes_missing(ballot: &Ballot) -> Option<usize> {
    ballot
        .needed()
        .map(|needed| needed.saturating_sub(ballot.count(Choice::Yes)))
        .or_else(|| ballot.early_yes_missing())
}

fn hold(ballot: &Ballot, event: &Event) -> Option<Consequence> {
    let (Event::Held(_, holder) | Event::HoldExtended(_, holder)) = event else { return None };
    Some(Consequence::Held { holder: *holder, until: ballot.silence()?.holds.get(holder)?.until })
}
