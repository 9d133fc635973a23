//! A second, simple implementation of the rules. For each state it starts again from the accepted commands, searches lists from end to end
//! and counts days one by one.

mod accepts;
mod ballot;
mod ids;

use std::collections::BTreeSet;

pub(super) use self::ballot::End;
use self::ballot::{Ballot, HOUR, Hold, How, PeriodChange, at_least, hours_between};
use self::ids::UsedId;
use crate::list::{BallotId, Choice, Command, EntryId, Motion};
use crate::members::calendar::{days_after, months_after};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::MemberStatus;
use crate::members::rule::{Rule, Rules};
use crate::records::record::RecordId;
use crate::testing::ballot_id;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) id: EntryId,
    pub(super) ballot: BallotId,
    pub(super) proposer: MemberId,
    pub(super) text: Hex32,
    /// The texts of the listing, of every amendment, and of the merge.
    texts: Vec<Hex32>,
    pub(super) gone: bool,
    annulled: bool,
    /// How many texts it has had, and how many of them a motion has erased.
    versions: (u32, u32),
    pub(super) into: Option<EntryId>,
    /// The member, the id, and whether it has ended.
    pub(super) measures: Vec<(MemberId, String, bool)>,
    pub(super) review_due: Timestamp,
}

#[derive(Debug, Clone)]
pub(super) struct Person {
    pub(super) member: MemberId,
    voting: bool,
    pub(super) status: MemberStatus,
    decision_revoked: bool,
    node_revoked: bool,
    attested: Option<Timestamp>,
    /// The newest version of the rules that its last attestation supports.
    supports: u32,
    /// The list times at which its node was heard.
    heard_at: Vec<Timestamp>,
}

/// The state after some commands.
#[derive(Debug, Clone)]
pub(super) struct World {
    pub(super) roster: Vec<Person>,
    rules: Rules,
    version: u32,
    pub(super) now: Timestamp,
    pub(super) ballots: Vec<Ballot>,
    pub(super) entries: Vec<Entry>,
    adopted: Vec<RecordId>,
    measure_ids: Vec<(MemberId, String)>,
    used_ids: Vec<UsedId>,
    pub(super) erased: Vec<Hex32>,
    pub(super) publications: usize,
}

impl World {
    /// The state after the accepted commands.
    pub(super) fn after(genesis: &Genesis, accepted: &[Command]) -> Self {
        let mut world = Self {
            roster: Vec::new(),
            rules: genesis.document().rules,
            version: genesis.document().rules_version,
            now: genesis.document().created,
            ballots: Vec::new(),
            entries: Vec::new(),
            adopted: Vec::new(),
            measure_ids: Vec::new(),
            used_ids: Vec::new(),
            erased: Vec::new(),
            publications: 0,
        };
        genesis.members().values().for_each(|row| world.add_member(row.member, row.voting));
        accepted.iter().for_each(|command| world.apply(command));
        world
    }

    /// Applies one more command.
    pub(super) fn apply(&mut self, command: &Command) {
        assert!(self.accepts(command), "an accepted command that is none: {command:?}");
        self.change_state(command);
        self.use_id(command);
    }

    fn add_member(&mut self, member: MemberId, voting: bool) {
        self.roster.push(Person {
            member,
            voting,
            status: MemberStatus::Active,
            decision_revoked: false,
            node_revoked: false,
            attested: None,
            supports: 0,
            heard_at: Vec::new(),
        });
        self.roster.sort_by_key(|person| person.member);
    }

    fn person(&self, member: MemberId) -> Option<&Person> {
        self.roster.iter().find(|person| person.member == member)
    }

    fn person_mut(&mut self, member: MemberId) -> &mut Person {
        self.roster.iter_mut().find(|person| person.member == member).unwrap()
    }

    fn is(&self, member: MemberId, status: MemberStatus) -> bool {
        self.person(member).is_some_and(|person| person.status == status)
    }

    pub(super) fn voters(&self) -> Vec<MemberId> {
        let voters = self.roster.iter().filter(|person| person.voting && person.status == MemberStatus::Active);
        voters.map(|person| person.member).collect()
    }

    /// The members that have a vote and a valid node key.
    pub(super) fn cosigners(&self) -> Vec<MemberId> {
        let voters = self.voters();
        voters.into_iter().filter(|member| !self.person(*member).unwrap().node_revoked).collect()
    }

    pub(super) fn ballot(&self, id: BallotId) -> Option<&Ballot> {
        self.ballots.iter().find(|ballot| ballot.id == id)
    }

    fn ballot_mut(&mut self, id: BallotId) -> &mut Ballot {
        self.ballots.iter_mut().find(|ballot| ballot.id == id).unwrap()
    }

    fn entry(&self, id: &EntryId) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.id == *id)
    }

    fn entry_mut(&mut self, id: &EntryId) -> &mut Entry {
        self.entries.iter_mut().find(|entry| entry.id == *id).unwrap()
    }

    fn is_listed(&self, id: &EntryId) -> bool {
        self.entry(id).is_some_and(|entry| !entry.gone)
    }

    fn is_for_reverse(&self, motion: &Motion, by: MemberId) -> bool {
        let Motion::Delist { entry, .. } = motion else { return false };
        self.entry(entry).is_some_and(|entry| {
            let had = entry.measures.iter().any(|(whose, _, _)| *whose != by);
            let ended = had && entry.measures.iter().all(|(_, _, ended)| *ended);
            entry.proposer == by || ended && !entry.gone
        })
    }

    fn change_state(&mut self, command: &Command) {
        let (by, now) = (command.member(), self.now);
        match command {
            Command::Table(table) => {
                let how = match self.rules.of(table.motion.kind()) {
                    _ if self.is_for_reverse(&table.motion, by) => {
                        let days = self.rules.reverse_silence_days;
                        let entry = table.motion.entry().and_then(|id| self.entry(id));
                        let own = entry.is_some_and(|entry| entry.proposer == by);
                        How::Reverse { until: days_after(now, days), more: days, own }
                    }
                    Rule::NoObjection(silence) => How::Silence(silence),
                    rule => How::Consents(rule),
                };
                let electorate = self.voters().into_iter().filter(|m| Some(*m) != table.motion.excluded()).collect();
                self.ballots.push(Ballot {
                    id: ballot_id(command),
                    proposer: by,
                    motion: table.motion.clone(),
                    text: table.public_part,
                    electorate,
                    how,
                    tabled: now,
                    votes: Vec::new(),
                    equivocations: 0,
                    present: BTreeSet::from([by]),
                    holds: Vec::new(),
                    period_changes: Vec::new(),
                    notice_over: false,
                    version: self.version,
                    leaps: Vec::new(),
                    end: None,
                });
            }
            Command::Vote(vote) => {
                let ballot = self.ballot_mut(vote.ballot);
                let standing = ballot.standing().into_iter().find(|v| v.member == by).map(|v| v.command_id);
                if standing != vote.replaces {
                    ballot.equivocations += 1;
                    return;
                }
                ballot.votes.push(vote.clone());
                ballot.acknowledge(by, now);
                self.decide_early(vote.ballot);
            }
            Command::Withdraw(c) => self.finish(c.ballot, End::Withdrawn),
            Command::Object(c) => self.finish(c.ballot, End::Objection),
            Command::Acknowledge(c) => self.ballot_mut(c.ballot).acknowledge(by, now),
            Command::Hold(c) => {
                let ballot = self.ballot_mut(c.ballot);
                let How::Silence(rule) = ballot.how.clone() else { panic!() };
                ballot.acknowledge(by, now);
                if !ballot.is_held() {
                    ballot.period_changes.push((now, PeriodChange::Pause));
                }
                let until = months_after(now, rule.hold_months);
                ballot.holds.push(Hold { member: by, until, consents: Vec::new(), extended: false, ended: false });
            }
            Command::ExtendHold(c) => {
                let ballot = self.ballot_mut(c.ballot);
                let How::Silence(rule) = ballot.how.clone() else { panic!() };
                ballot.holds.iter_mut().filter(|hold| hold.member == c.holder).for_each(|h| h.consents.push(by));
                ballot.try_extend(&rule);
            }
            Command::LiftHold(c) => {
                self.ballot_mut(c.ballot).end_hold(by, now);
                self.decide_early(c.ballot);
            }
            Command::AttachMeasure(c) => {
                self.measure_ids.push((by, c.measure.id.to_string()));
                self.entry_mut(&c.entry).measures.push((by, c.measure.id.to_string(), false));
                self.publications += 1;
            }
            Command::EndMeasure(c) => {
                let name = c.measure.to_string();
                let measures = self.entry_mut(&c.entry).measures.iter_mut();
                measures.filter(|(m, n, _)| *m == by && *n == name).for_each(|measure| measure.2 = true);
                self.publications += 1;
            }
            Command::Review(c) => {
                self.entry_mut(&c.entry).review_due = months_after(now, self.rules.review_months);
                self.publications += 1;
            }
            Command::RevokeKeys(c) => {
                let person = self.person_mut(by);
                person.decision_revoked |= c.decision;
                person.node_revoked |= c.node;
                if c.node {
                    person.attested = None;
                    person.heard_at.clear();
                }
                if c.decision {
                    // The member can neither hold nor object any more, so its silence does not count.
                    for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open()) {
                        ballot.present.remove(&by);
                    }
                }
                self.publications += 1;
            }
            Command::AttestTime(c) => {
                self.person_mut(by).attested = Some(c.time);
                self.person_mut(by).supports = c.supports;
                let voters = self.voters();
                let said: Vec<Timestamp> = voters.iter().filter_map(|m| self.person(*m).unwrap().attested).collect();
                for time in &said {
                    let agree = said.iter().filter(|other| *other >= time).count();
                    if 2 * agree > voters.len() && *time > self.now {
                        self.now = *time;
                    }
                }
                if hours_between(now, self.now) > 2.0 {
                    self.leap(now);
                }
                self.decide_due_ballots();
                let heard = self.now;
                let person = self.person_mut(by);
                if person.attested.is_some() && hours_between(c.time, heard).abs() <= 2.0 {
                    person.heard_at.push(heard);
                }
            }
            other => panic!("no such command is tried: {other:?}"),
        }
    }

    /// From version 2 on, no ballot is decided by a leap of list time.
    fn leap(&mut self, from: Timestamp) {
        let to = self.now;
        for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open() && ballot.version >= 2) {
            if let How::Reverse { until, .. } = &mut ballot.how {
                *until = Timestamp::from_micros(until.as_micros() + to.as_micros() - from.as_micros()).unwrap();
            }
            ballot.period_changes.push((to, PeriodChange::Leap(from)));
            if !ballot.notice_over {
                ballot.leaps.push((from, to));
            }
            ballot.holds.iter_mut().filter(|hold| !hold.ended).for_each(|hold| hold.until = hold.until.max(to));
        }
    }

    /// Whether the member's node was heard throughout the day before.
    fn was_heard(&self, member: MemberId, end: Timestamp) -> bool {
        let begin = Timestamp::from_micros(end.as_micros() - 24 * HOUR).unwrap();
        let heard_at =
            self.person(member).unwrap().heard_at.iter().copied().filter(|sign| *sign > begin && *sign < end);
        let instants: Vec<Timestamp> = [begin].into_iter().chain(heard_at).chain([end]).collect();
        instants.windows(2).all(|two| hours_between(two[0], two[1]) <= 2.0)
    }

    /// The members that are silent on a ballot and were not heard. None under version 1.
    fn unheard(&self, ballot: &Ballot, end: Timestamp) -> Vec<MemberId> {
        let silent = ballot.electorate.iter().copied().filter(|member| {
            ballot.version >= 2 && *member != ballot.proposer && !ballot.votes.iter().any(|vote| vote.member == *member)
        });
        let says_nothing =
            |member: MemberId| !self.was_heard(member, end) || self.person(member).unwrap().decision_revoked;
        silent.filter(|member| says_nothing(*member)).collect()
    }

    /// Decides a ballot at the end of reverse silence.
    fn end_reverse(&mut self, n: usize, at: Timestamp) {
        let ballot = self.ballots[n].clone();
        let unheard = self.unheard(&ballot, at);
        let no = |member: &MemberId| ballot.standing().iter().any(|v| v.member == *member && v.choice == Choice::No);
        let others: Vec<MemberId> = ballot.electorate.iter().copied().filter(|m| *m != ballot.proposer).collect();
        let agrees = others.iter().any(|member| !no(member) && !unheard.contains(member));
        let How::Reverse { until, more, .. } = &mut self.ballots[n].how else { panic!() };
        if ballot.version == 1 || others.is_empty() || agrees {
            self.adopt(ballot.id);
        } else if *more > 0 {
            *more -= 1;
            *until = days_after(*until, 1);
        } else {
            self.finish(ballot.id, End::NobodyAgreed);
        }
    }

    /// Applies everything that is due: the earliest first, and ballots that are due at the same instant in the order of tabling.
    fn decide_due_ballots(&mut self) {
        loop {
            let due = self.ballots.iter().enumerate().filter_map(|(n, ballot)| Some((ballot.due()?, n)));
            let Some((at, n)) = due.min().filter(|(at, _)| *at <= self.now) else { return };
            let id = self.ballots[n].id;
            match self.ballots[n].how.clone() {
                How::Consents(_) => panic!("consents are never due"),
                How::Reverse { .. } => self.end_reverse(n, at),
                How::Silence(rule) => {
                    let unheard = self.unheard(&self.ballots[n], at);
                    let ballot = self.ballot_mut(id);
                    let enough = ballot.is_present_enough(&rule);
                    if !ballot.notice_over && ballot.notice_until(&rule) == at {
                        ballot.notice_over = true;
                        if !enough {
                            self.finish(id, End::Absence);
                        }
                    } else if ballot.complete_at(&rule) == Some(at) {
                        let waits = ballot.present.iter().any(|member| unheard.contains(member));
                        let waited = ballot
                            .period_changes
                            .iter()
                            .filter(|(_, change)| matches!(change, PeriodChange::OneMoreDay))
                            .count();
                        if waits && waited < rule.period_days as usize {
                            ballot.period_changes.push((at, PeriodChange::OneMoreDay));
                            continue;
                        }
                        ballot.present.retain(|member| !unheard.contains(member));
                        let enough = ballot.is_present_enough(&rule);
                        if enough { self.adopt(id) } else { self.finish(id, End::Absence) }
                    } else {
                        let over: Vec<MemberId> =
                            ballot.holds.iter().filter(|h| !h.ended && h.until <= at).map(|h| h.member).collect();
                        over.into_iter().for_each(|member| ballot.end_hold(member, at));
                    }
                    self.decide_early(id);
                }
            }
        }
    }

    fn decide_early(&mut self, id: BallotId) {
        let ballot = self.ballot(id).unwrap();
        if !ballot.is_open() {
            return;
        }
        let (all, voted) = (ballot.electorate.len(), ballot.standing().len());
        match &ballot.how {
            How::Consents(rule) => {
                let enough = |count: usize| {
                    count > 0
                        && match rule {
                            Rule::Unanimity => count == all,
                            Rule::Quorum(f) => at_least(count, all, f.numerator, f.denominator),
                            Rule::NoObjection(_) => false,
                        }
                };
                let yes = ballot.count(Choice::Yes);
                if enough(yes) {
                    self.adopt(id);
                } else if !enough(yes + all - voted) {
                    self.finish(id, End::Votes);
                }
            }
            How::Silence(_) if ballot.count(Choice::No) > 0 => self.finish(id, End::Objection),
            How::Silence(rule) => {
                let all_delist = matches!(ballot.motion, Motion::Delist { .. }) && ballot.count(Choice::Yes) == all;
                if ballot.version >= 2 && all_delist && !ballot.is_held() && ballot.is_present_enough(rule) {
                    self.adopt(id);
                }
            }
            How::Reverse { own, .. } => {
                let keep = |m: &MemberId| ballot.standing().iter().any(|v| v.member == *m && v.choice == Choice::No);
                let others: Vec<MemberId> =
                    ballot.electorate.iter().copied().filter(|m| *m != ballot.proposer).collect();
                let yes = |m: &MemberId| ballot.standing().iter().any(|v| v.member == *m && v.choice == Choice::Yes);
                let ground = match &ballot.motion {
                    Motion::Delist { ground, .. } => ground.to_string(),
                    _ => panic!(),
                };
                let was_mistaken = ground == "mistaken_identity" || ground == "court_annulment";
                let own = *own && self.is_all_by(ballot.motion.entry().unwrap(), ballot.proposer);
                let soon = 2 * ballot.count(Choice::Yes) > all || own && was_mistaken && others.iter().any(yes);
                if ballot.version >= 2 && soon {
                    self.adopt(id);
                } else if !others.is_empty() && others.iter().all(keep) {
                    self.finish(id, End::Kept);
                }
            }
        }
    }

    /// Whether the member proposed the entry and all entries merged into it.
    fn is_all_by(&self, id: &EntryId, member: MemberId) -> bool {
        let merged = self.entries.iter().filter(|entry| entry.into.as_ref() == Some(id));
        self.entry(id).unwrap().proposer == member && merged.into_iter().all(|entry| self.is_all_by(&entry.id, member))
    }

    fn finish(&mut self, id: BallotId, end: End) {
        let ballot = self.ballot_mut(id);
        ballot.end = Some(end);
        let text = ballot.text;
        if end != End::Adopted {
            self.erased.push(text);
        }
    }

    fn is_moot(&self, ballot: &Ballot) -> bool {
        let still_reverse =
            !matches!(ballot.how, How::Reverse { .. }) || self.is_for_reverse(&ballot.motion, ballot.proposer);
        !self.can_be_done(&ballot.motion, ballot.version) || !still_reverse
    }

    fn adopt(&mut self, id: BallotId) {
        let ballot = self.ballot(id).unwrap().clone();
        if self.is_moot(&ballot) {
            return self.finish(id, End::Moot);
        }
        self.finish(id, End::Adopted);
        self.publications += 1;
        self.adopted.extend(ballot.motion.proposal());
        let (now, review_due) = (self.now, months_after(self.now, self.rules.review_months));
        match &ballot.motion {
            Motion::List { .. } => {
                let year = format!("CW-{}-", now.year());
                let before = self.entries.iter().filter(|entry| entry.id.to_string().starts_with(&year)).count();
                self.entries.push(Entry {
                    id: format!("{year}{:04}", before + 1).parse().unwrap(),
                    ballot: id,
                    proposer: ballot.proposer,
                    text: ballot.text,
                    texts: vec![ballot.text],
                    gone: false,
                    annulled: false,
                    versions: (1, 0),
                    into: None,
                    measures: Vec::new(),
                    review_due,
                });
            }
            Motion::Amend { entry, .. } => {
                let entry = self.entry_mut(entry);
                entry.text = ballot.text;
                entry.versions.0 += 1;
                entry.texts.push(ballot.text);
                entry.review_due = review_due;
            }
            Motion::Delist { entry, ground } => {
                self.entry_mut(entry).gone = true;
                if ground.annuls() {
                    let texts = self.texts_of(entry);
                    self.erased.extend(texts);
                    self.entry_mut(entry).annulled = true;
                } else {
                    self.entry_mut(entry).texts.push(ballot.text);
                }
                let is_on_it = |it: &&Ballot| {
                    std::iter::successors(it.motion.entry(), |id| self.entry(id)?.into.as_ref()).any(|id| id == entry)
                };
                let others = self.ballots.iter().filter(is_on_it).filter(|it| it.is_open() && self.is_moot(it));
                Vec::from_iter(others.map(|it| it.id)).into_iter().for_each(|other| self.finish(other, End::Moot));
            }
            Motion::Merge { entry, into } => {
                let gone = self.entry_mut(entry);
                gone.gone = true;
                gone.texts.push(ballot.text);
                gone.into = Some(into.clone());
                let measures = std::mem::take(&mut gone.measures);
                self.entry_mut(into).measures.extend(measures);
            }
            Motion::EraseTexts { entry, count } => {
                let entry = self.entry_mut(entry);
                entry.versions.1 = *count;
                entry.texts.push(ballot.text);
            }
            Motion::Suspend { target } => self.end_membership(*target, MemberStatus::Suspended),
            Motion::Expel { target } => self.end_membership(*target, MemberStatus::Expelled),
            Motion::Readmit { target } => self.person_mut(*target).status = MemberStatus::Active,
            Motion::Admit { member } => self.add_member(member.member, member.voting),
            Motion::ChangeRule { kind, rule } => self.rules.set(*kind, *rule),
            Motion::RaiseVersion { version } => self.version = *version,
            other => panic!("no such motion is tried: {other}"),
        }
    }

    /// The texts of an entry and of all entries merged into it.
    fn texts_of(&self, id: &EntryId) -> Vec<Hex32> {
        let own = self.entry(id).unwrap().texts.clone();
        let merged = self.entries.iter().filter(|entry| entry.into.as_ref() == Some(id));
        own.into_iter().chain(merged.flat_map(|entry| self.texts_of(&entry.id))).collect()
    }

    fn end_membership(&mut self, member: MemberId, status: MemberStatus) {
        let now = self.now;
        let person = self.person_mut(member);
        person.status = status;
        person.attested = None;
        person.heard_at.clear();
        let mut left = Vec::new();
        for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open()) {
            if ballot.electorate.remove(&member) {
                ballot.votes.retain(|vote| vote.member != member);
                ballot.present.remove(&member);
                ballot.end_hold(member, now);
                if let How::Silence(rule) = ballot.how.clone() {
                    ballot.try_extend(&rule);
                }
            }
            left.push(ballot.id);
        }
        left.into_iter().for_each(|id| self.decide_early(id));
    }
}
