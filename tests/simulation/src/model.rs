//! A second, slow and simple implementation of the rules. It computes the state from the accepted envelopes, with
//! linear searches, day-by-day counting and its own signature checks.

mod ballot;
mod heard;
mod party;
mod signatures;
mod validity;

use std::collections::BTreeSet;

use comity_core::list::{BallotId, Choice, Command, CommandId, EntryId, Motion};
use comity_core::members::calendar::{days_after, months_after};
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::MemberStatus;
use comity_core::members::rule::{Rule, Rules};
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use comity_core::{Envelope, KeyId, MemberId, RecordId, Timestamp};
use sha2::{Digest as _, Sha256};

pub(crate) use ballot::{Ballot, DecidedBy, End};
use ballot::{Hold, Mark, at_least};
use party::EnrolledPerson;
pub(crate) use party::Party;

use crate::leaf::Leaf;

/// An entry of the list.
#[derive(Debug, Clone)]
pub(crate) struct Entry {
    pub(crate) id: EntryId,
    pub(crate) ballot: BallotId,
    pub(crate) proposer: MemberId,
    /// The digests of the listing's text and of every amendment.
    texts: Vec<Hex32>,
    gone: bool,
    annulled: bool,
    into: Option<EntryId>,
    /// The member, the id, and whether the measure has ended.
    measures: Vec<(MemberId, String, bool)>,
}

/// The ballot or member that caused a leaf of the public log.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Authority {
    Ballot(BallotId),
    Member(MemberId),
}

/// The state after the leaves that were applied so far.
#[derive(Debug, Clone)]
pub(crate) struct Model {
    pub(crate) federation: Hex32,
    pub(crate) roster: Vec<Party>,
    rules: Rules,
    version: u32,
    now: Timestamp,
    /// List time after each number of leaves.
    pub(crate) times: Vec<Timestamp>,
    pub(crate) ballots: Vec<Ballot>,
    pub(crate) entries: Vec<Entry>,
    adopted: Vec<RecordId>,
    names: Vec<(MemberId, String)>,
    used_ids: BTreeSet<CommandId>,
    /// Every key that was ever in the roster.
    keys: BTreeSet<[u8; 32]>,
    /// The texts that must be erased, each with the leaf that caused this.
    pub(crate) erased: Vec<(Hex32, u64)>,
    /// For each leaf of the public log: the leaf of the command log and the authority that caused it.
    pub(crate) published: Vec<(u64, Authority)>,
    /// The leaf that is being applied.
    leaf: u64,
}

/// What a motion is about. Only one ballot about the same subject can be open.
fn subject(motion: &Motion, version: u32) -> String {
    match (motion, motion.entry(), motion.target()) {
        (Motion::ReplaceKeys { target, .. }, ..) => format!("keys of {target}"),
        (_, Some(entry), _) if version >= 4 && motion.annuls() => format!("annulment of {entry}"),
        (_, Some(entry), _) => format!("entry {entry}"),
        (_, _, Some(target)) => format!("member {target}"),
        (Motion::List { proposal }, ..) => format!("proposal {proposal}"),
        (Motion::ChangeRule { kind, .. }, ..) => format!("rule {kind}"),
        _ => "version".to_owned(),
    }
}

impl Model {
    /// The state before any command.
    pub(crate) fn new(genesis: &Genesis) -> Self {
        let created = genesis.document().created;
        let rows = || genesis.members().values();
        let keys = rows().flat_map(|row| [row.decision_key, row.node_key, row.recovery_key]);
        Self {
            federation: genesis.federation(),
            roster: rows().map(Party::new).collect(),
            rules: genesis.document().rules,
            version: genesis.document().rules_version,
            now: created,
            times: vec![created],
            ballots: Vec::new(),
            entries: Vec::new(),
            adopted: Vec::new(),
            names: Vec::new(),
            used_ids: BTreeSet::new(),
            keys: keys.map(|key| *key.0.as_bytes()).collect(),
            erased: Vec::new(),
            published: Vec::new(),
            leaf: 0,
        }
    }

    pub(crate) fn party(&self, member: MemberId) -> Option<&Party> {
        self.roster.iter().find(|party| party.member == member)
    }

    fn party_mut(&mut self, member: MemberId) -> &mut Party {
        self.roster.iter_mut().find(|party| party.member == member).expect("somebody in the roster")
    }

    fn voters(&self) -> Vec<MemberId> {
        self.roster.iter().filter(|party| party.is_voter()).map(|party| party.member).collect()
    }

    pub(crate) fn ballot(&self, id: BallotId) -> Option<&Ballot> {
        self.ballots.iter().find(|ballot| ballot.id == id)
    }

    fn ballot_mut(&mut self, id: BallotId) -> &mut Ballot {
        self.ballots.iter_mut().find(|ballot| ballot.id == id).expect("a ballot that was tabled")
    }

    fn entry(&self, id: &EntryId) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.id == *id)
    }

    fn entry_mut(&mut self, id: &EntryId) -> &mut Entry {
        self.entries.iter_mut().find(|entry| entry.id == *id).expect("an entry that was listed")
    }

    fn is_for_reverse(&self, motion: &Motion, by: MemberId) -> bool {
        let Motion::Delist { entry, .. } = motion else { return false };
        self.entry(entry).is_some_and(|entry| {
            let had = entry.measures.iter().any(|(whose, _, _)| *whose != by);
            let ended = had && entry.measures.iter().all(|(_, _, ended)| *ended);
            entry.proposer == by || ended && !entry.gone
        })
    }

    fn publish(&mut self, by: Authority) {
        self.published.push((self.leaf, by));
    }

    /// Applies a leaf that the nodes accepted.
    pub(crate) fn apply(&mut self, leaf: &Leaf) {
        self.leaf = leaf.number;
        self.carry_out(&leaf.command, &leaf.signed);
        self.used_ids.insert(leaf.command.id());
        self.times.push(self.now);
    }

    fn carry_out(&mut self, command: &Command, envelope: &Envelope) {
        let (by, now) = (command.member(), self.now);
        let decision = self.party(by).map(|party| KeyId::of(&party.decision.0)).expect("somebody in the roster");
        let public = merkle::leaf_hash(&envelope.reduced_to(decision).to_bytes());
        match command {
            Command::Table(table) => self.table(by, &table.motion, table.public_part, public, envelope),
            Command::Vote(vote) => {
                let ballot = self.ballot_mut(vote.ballot);
                // A second replacement of the same vote is only evidence and does not count.
                if ballot.vote_of(by).map(|v| v.command_id) == vote.replaces {
                    ballot.votes.push((vote.clone(), public));
                    ballot.acknowledge(by, public, now);
                    self.try_decide(vote.ballot);
                }
            }
            Command::Withdraw(c) => self.finish(c.ballot, End::Withdrawn),
            Command::Object(c) => self.finish(c.ballot, End::Objection),
            Command::Acknowledge(c) => self.ballot_mut(c.ballot).acknowledge(by, public, now),
            Command::Hold(c) => {
                let ballot = self.ballot_mut(c.ballot);
                let DecidedBy::Silence(rule) = ballot.decided_by.clone() else { return };
                ballot.acknowledge(by, public, now);
                if !ballot.held() {
                    ballot.marks.push((now, Mark::Stop));
                }
                let until = months_after(now, rule.hold_months);
                ballot.holds.push(Hold { member: by, until, consents: Vec::new(), extended: false, ended: false });
            }
            Command::ExtendHold(c) => {
                let ballot = self.ballot_mut(c.ballot);
                let DecidedBy::Silence(rule) = ballot.decided_by.clone() else { return };
                ballot.holds.iter_mut().filter(|hold| hold.member == c.holder).for_each(|h| h.consents.push(by));
                ballot.try_extend(&rule);
            }
            Command::LiftHold(c) => {
                self.ballot_mut(c.ballot).end_hold(by, now);
                self.try_decide(c.ballot);
            }
            Command::AttachMeasure(c) => {
                self.names.push((by, c.measure.id.to_string()));
                self.entry_mut(&c.entry).measures.push((by, c.measure.id.to_string(), false));
                self.publish(Authority::Member(by));
            }
            Command::EndMeasure(c) => {
                let name = c.measure.to_string();
                let measures = self.entry_mut(&c.entry).measures.iter_mut();
                measures.filter(|(m, n, _)| *m == by && *n == name).for_each(|measure| measure.2 = true);
                self.publish(Authority::Member(by));
            }
            Command::Review(_) => self.publish(Authority::Member(by)),
            Command::AttestTime(c) => {
                self.party_mut(by).attested = Some(c.time);
                let voters = self.voters();
                let said: Vec<Timestamp> = voters.iter().filter_map(|m| self.party(*m)?.attested).collect();
                let agreed = |time: &&Timestamp| 2 * said.iter().filter(|other| other >= time).count() > voters.len();
                self.now = said.iter().filter(agreed).copied().max().unwrap_or(now).max(now);
                self.leap(now);
                self.process_deadlines();
                self.note_heard(by, c.time);
            }
            other => self.carry_out_without_ballot(by, other),
        }
    }

    fn table(&mut self, by: MemberId, motion: &Motion, text: Hex32, public: Hex32, envelope: &Envelope) {
        let decided_by = match self.rules.of(motion.kind()) {
            _ if self.is_for_reverse(motion, by) => {
                let days = self.rules.reverse_silence_days;
                let own = motion.entry().and_then(|id| self.entry(id)).is_some_and(|entry| entry.proposer == by);
                DecidedBy::Reverse { until: days_after(self.now, days), more: days, own }
            }
            Rule::NoObjection(silence) => DecidedBy::Silence(silence),
            rule => DecidedBy::Consents(rule),
        };
        self.ballots.push(Ballot {
            id: Hex32(Sha256::digest(&envelope.payload).into()),
            proposer: by,
            motion: motion.clone(),
            text,
            electorate: self.voters().into_iter().filter(|m| Some(*m) != motion.excluded()).collect(),
            decided_by,
            tabled: self.now,
            votes: Vec::new(),
            present: vec![(by, public)],
            holds: Vec::new(),
            marks: Vec::new(),
            notice_over: false,
            version: self.version,
            leaps: Vec::new(),
            end: None,
        });
    }

    fn carry_out_without_ballot(&mut self, by: MemberId, command: &Command) {
        let party = self.roster.iter_mut().find(|party| party.member == by).expect("somebody in the roster");
        match command {
            Command::RotateKeys(c) => {
                party.decision = c.decision_key.unwrap_or(party.decision);
                party.node = c.node_key.unwrap_or(party.node);
                party.node_revoked &= c.node_key.is_none();
                self.keys.extend(c.decision_key.iter().chain(&c.node_key).map(|key| *key.0.as_bytes()));
                if c.decision_key.is_some() || c.node_key.is_some() {
                    self.publish(Authority::Member(by));
                }
            }
            Command::RevokeKeys(c) => {
                party.decision_revoked |= c.decision;
                party.node_revoked |= c.node;
                if c.node {
                    party.attested = None;
                    party.heard_at.clear();
                }
                if c.decision {
                    self.mark_absent(by);
                }
                self.publish(Authority::Member(by));
            }
            Command::ReplaceNode(c) => {
                (party.node, party.incarnation, party.node_revoked) = (c.node_key, c.incarnation, false);
                party.decision = c.decision_key.unwrap_or(party.decision);
                party.decision_revoked &= c.decision_key.is_none();
                party.attested = None;
                party.heard_at.clear();
                self.keys.extend(c.decision_key.iter().chain([&c.node_key]).map(|key| *key.0.as_bytes()));
                self.mark_absent(by);
                self.publish(Authority::Member(by));
            }
            Command::EnrollPerson(c) => {
                party.persons.push(EnrolledPerson { name: c.person.clone(), key: c.key, revoked: false });
                self.keys.insert(*c.key.0.as_bytes());
            }
            Command::RevokePerson(c) => {
                party.persons.iter_mut().filter(|person| person.key == c.key).for_each(|person| person.revoked = true);
            }
            Command::RequireSignatures(c) => party.personal = c.required,
            Command::ChangeContact(c) => {
                party.contact = Some(c.contact.clone());
                self.publish(Authority::Member(by));
            }
            _ => {}
        }
    }

    /// Processes the deadlines that have passed: the earliest first, and equal ones in the order of tabling.
    fn process_deadlines(&mut self) {
        loop {
            let due = self.ballots.iter().enumerate().filter_map(|(n, ballot)| Some((ballot.due()?, n)));
            let Some((at, n)) = due.min().filter(|(at, _)| *at <= self.now) else { return };
            let id = self.ballots[n].id;
            let DecidedBy::Silence(rule) = self.ballots[n].decided_by.clone() else {
                self.end_reverse(n, at);
                continue;
            };
            let unheard = self.unheard(&self.ballots[n], at);
            let ballot = self.ballot_mut(id);
            let enough = ballot.is_present_enough(&rule);
            if !ballot.notice_over && ballot.notice_until(&rule) == at {
                ballot.notice_over = true;
                if !enough {
                    self.finish(id, End::Absence);
                }
            } else if ballot.complete_at(&rule) == Some(at) {
                let waits = ballot.present.iter().any(|(member, _)| unheard.contains(member));
                let waited = ballot.marks.iter().filter(|(_, mark)| matches!(mark, Mark::ExtraDay)).count();
                if waits && waited < rule.period_days as usize {
                    ballot.marks.push((at, Mark::ExtraDay));
                    continue;
                }
                ballot.present.retain(|(member, _)| !unheard.contains(member));
                let enough = ballot.is_present_enough(&rule);
                if enough { self.adopt(id) } else { self.finish(id, End::Absence) }
            } else {
                let over: Vec<MemberId> =
                    ballot.holds.iter().filter(|h| !h.ended && h.until <= at).map(|h| h.member).collect();
                over.into_iter().for_each(|member| ballot.end_hold(member, at));
            }
            self.try_decide(id);
        }
    }

    fn try_decide(&mut self, id: BallotId) {
        let Some(ballot) = self.ballot(id).filter(|ballot| ballot.is_open()) else { return };
        let (all, voted) = (ballot.electorate.len(), ballot.standing().len());
        match &ballot.decided_by {
            DecidedBy::Consents(rule) => {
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
            DecidedBy::Silence(_) if ballot.count(Choice::No) > 0 => self.finish(id, End::Objection),
            DecidedBy::Silence(rule) => {
                let all_delist = matches!(ballot.motion, Motion::Delist { .. }) && ballot.count(Choice::Yes) == all;
                if ballot.version >= 2 && all_delist && !ballot.held() && ballot.is_present_enough(rule) {
                    self.adopt(id);
                }
            }
            DecidedBy::Reverse { .. } if self.is_delisted_early(ballot) => self.adopt(id),
            DecidedBy::Reverse { .. } => {
                let others = all - usize::from(ballot.electorate.contains(&ballot.proposer));
                let keep = ballot.standing().into_iter().map(|(vote, _)| vote);
                let keep = keep.filter(|vote| vote.choice == Choice::No && vote.member != ballot.proposer).count();
                if others > 0 && keep == others {
                    self.finish(id, End::Kept);
                }
            }
        }
    }

    fn finish(&mut self, id: BallotId, end: End) {
        let leaf = self.leaf;
        let ballot = self.ballot_mut(id);
        ballot.end = Some((end, leaf));
        let text = ballot.text;
        if end != End::Adopted {
            self.erased.push((text, leaf));
        }
    }

    fn is_moot(&self, ballot: &Ballot) -> bool {
        let still_reverse = !matches!(ballot.decided_by, DecidedBy::Reverse { .. })
            || self.is_for_reverse(&ballot.motion, ballot.proposer);
        !self.can_be_done(&ballot.motion, ballot.version) || !still_reverse
    }

    fn adopt(&mut self, id: BallotId) {
        let ballot = self.ballot_mut(id).clone();
        if self.is_moot(&ballot) {
            return self.finish(id, End::Moot);
        }
        self.finish(id, End::Adopted);
        self.publish(Authority::Ballot(id));
        self.adopted.extend(ballot.motion.proposal());
        match &ballot.motion {
            Motion::List { .. } => self.list(&ballot),
            Motion::Amend { entry, .. } => self.entry_mut(entry).texts.push(ballot.text),
            Motion::Delist { entry, ground } => {
                self.entry_mut(entry).gone = true;
                if ground.annuls() {
                    let (texts, leaf) = (self.texts_of(entry), self.leaf);
                    self.erased.extend(texts.into_iter().map(|text| (text, leaf)));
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
                gone.into = Some(into.clone());
                gone.texts.push(ballot.text);
                let measures = std::mem::take(&mut gone.measures);
                self.entry_mut(into).measures.extend(measures);
            }
            Motion::EraseTexts { entry, .. } => self.entry_mut(entry).texts.push(ballot.text),
            Motion::Suspend { target } => self.leave(*target, MemberStatus::Suspended),
            Motion::Expel { target } => self.leave(*target, MemberStatus::Expelled),
            Motion::Readmit { target } => self.party_mut(*target).status = MemberStatus::Active,
            Motion::Admit { member } => {
                let before = self.party(member.member).map_or(0, |party| party.incarnation);
                self.roster.retain(|party| party.member != member.member);
                self.roster.push(Party { incarnation: before + 1, ..Party::new(member) });
                self.keys
                    .extend([&member.decision_key, &member.node_key, &member.recovery_key].map(|k| *k.0.as_bytes()));
            }
            Motion::ReplaceKeys { target, keys } => {
                self.keys.extend([&keys.decision_key, &keys.node_key, &keys.recovery_key].map(|k| *k.0.as_bytes()));
                let party = self.party_mut(*target);
                (party.decision, party.node, party.recovery) = (keys.decision_key, keys.node_key, keys.recovery_key);
                party.incarnation = keys.incarnation;
                (party.decision_revoked, party.node_revoked, party.personal) = (false, false, false);
                party.attested = None;
                party.heard_at.clear();
                party.persons.clear();
                self.mark_absent(*target);
            }
            Motion::ChangeRule { kind, rule } => self.rules.set(*kind, *rule),
            Motion::RaiseVersion { version } => self.version = *version,
        }
    }

    /// The member can neither hold nor object, so its silence must not count as consent.
    fn mark_absent(&mut self, member: MemberId) {
        for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open()) {
            ballot.present.retain(|(present, _)| *present != member);
        }
    }

    fn list(&mut self, ballot: &Ballot) {
        let year = format!("CW-{}-", self.now.year());
        let before = self.entries.iter().filter(|entry| entry.id.to_string().starts_with(&year)).count();
        self.entries.push(Entry {
            id: format!("{year}{:04}", before + 1).parse().expect("an entry's number"),
            ballot: ballot.id,
            proposer: ballot.proposer,
            texts: vec![ballot.text],
            gone: false,
            annulled: false,
            into: None,
            measures: Vec::new(),
        });
    }

    /// Whether this member proposed the entry and all entries that were merged into it.
    fn is_all_by(&self, id: &EntryId, member: MemberId) -> bool {
        let mut merged = self.entries.iter().filter(|entry| entry.into.as_ref() == Some(id));
        self.entry(id).is_some_and(|entry| entry.proposer == member)
            && merged.all(|entry| self.is_all_by(&entry.id, member))
    }

    /// The texts of an entry and of all that were merged into it.
    fn texts_of(&self, id: &EntryId) -> Vec<Hex32> {
        let own = self.entry(id).map(|entry| entry.texts.clone()).unwrap_or_default();
        let merged = self.entries.iter().filter(|entry| entry.into.as_ref() == Some(id));
        own.into_iter().chain(merged.flat_map(|entry| self.texts_of(&entry.id))).collect()
    }

    fn leave(&mut self, member: MemberId, status: MemberStatus) {
        let now = self.now;
        let party = self.party_mut(member);
        party.status = status;
        party.attested = None;
        party.heard_at.clear();
        let mut open = Vec::new();
        for ballot in self.ballots.iter_mut().filter(|ballot| ballot.is_open()) {
            if ballot.electorate.remove(&member) {
                ballot.votes.retain(|(vote, _)| vote.member != member);
                ballot.present.retain(|(known, _)| *known != member);
                ballot.end_hold(member, now);
                if let DecidedBy::Silence(rule) = ballot.decided_by.clone() {
                    ballot.try_extend(&rule);
                }
            }
            open.push(ballot.id);
        }
        open.into_iter().for_each(|id| self.try_decide(id));
    }
}
