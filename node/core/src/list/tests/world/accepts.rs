//! Which commands a node must accept, in the simple implementation.

use super::ballot::{Ballot, HOUR, How};
use super::{Person, World};
use crate::list::{Command, Motion};
use crate::members::member::MemberId;
use crate::members::roster::MemberStatus;
use crate::values::timestamp::Timestamp;

impl World {
    /// Whether a node must accept the command, if it is new, well formed and correctly signed.
    pub(crate) fn accepts(&self, command: &Command) -> bool {
        let by = command.member();
        let Some(person) = self.person(by) else { return false };
        if self.knows(command.id()) {
            return false;
        }
        if let Command::RevokeKeys(revoke) = command {
            let changes = revoke.decision && !person.decision_revoked || revoke.node && !person.node_revoked;
            return person.status != MemberStatus::Expelled && changes;
        }
        if person.status != MemberStatus::Active || !person.voting {
            return false;
        }
        if let Command::AttestTime(attest) = command {
            let last = person.attested.map(Timestamp::as_micros);
            // From version 2 on, a clock that was an hour ahead of list time can be corrected.
            let corrects =
                |last: i64| self.version >= 2 && last > self.now.as_micros() + HOUR && attest.time.as_micros() < last;
            let fits = |last: i64| attest.time.as_micros() - last >= 60_000_000 || corrects(last);
            let is_too_old = self.version >= 3 && attest.time.as_micros() + 24 * HOUR < self.now.as_micros();
            return !person.node_revoked && !is_too_old && last.is_none_or(fits);
        }
        if person.decision_revoked {
            return false;
        }
        if let Command::Table(table) = command {
            return self.may_table(by, &table.motion) && self.ballots.iter().all(|b| b.text != table.public_part);
        }
        if let Some(id) = command.ballot() {
            let Some(ballot) = self.ballot(id).filter(|ballot| ballot.is_open()) else { return false };
            if let Command::Withdraw(_) = command {
                return ballot.proposer == by;
            }
            return ballot.electorate.contains(&by) && may_act_on(ballot, by, command);
        }
        match command {
            Command::AttachMeasure(c) => {
                let known = c.measure.imposes.iter().all(|imposed| imposed.as_str() == "asset_freeze");
                self.is_listed(&c.entry)
                    && !self.measure_ids.contains(&(by, c.measure.id.to_string()))
                    && (self.version == 1 || known)
            }
            Command::EndMeasure(c) => self.entry(&c.entry).is_some_and(|entry| {
                entry.into.is_none() && entry.measures.contains(&(by, c.measure.to_string(), false))
            }),
            Command::Review(c) => self.is_listed(&c.entry),
            other => panic!("no such command is tried: {other:?}"),
        }
    }

    fn may_table(&self, by: MemberId, motion: &Motion) -> bool {
        let same = |one: &Motion, other: &Motion| match (one, other) {
            (Motion::List { proposal: one }, Motion::List { proposal: other }) => one == other,
            (Motion::ChangeRule { kind: one, .. }, Motion::ChangeRule { kind: other, .. }) => one == other,
            (Motion::RaiseVersion { .. }, Motion::RaiseVersion { .. }) => true,
            _ => {
                one.entry().is_some() && one.entry() == other.entry()
                    || one.target().is_some() && one.target() == other.target()
            }
        };
        let is_apart = |motion: &Motion, version: u32| {
            (version >= 4 && motion.annuls(), matches!(motion, Motion::EraseTexts { .. }))
        };
        let mut open = self.ballots.iter().filter(|ballot| ballot.is_open() && same(&ballot.motion, motion));
        let is_open = open.any(|ballot| is_apart(&ballot.motion, ballot.version) == is_apart(motion, self.version));
        let own = motion.proposal().is_none_or(|proposal| proposal.originator() == by);
        let distinct = !matches!(motion, Motion::Merge { entry, into } if entry == into);
        let leaves_out = matches!(motion, Motion::ChangeRule { rule, .. } if rule.to_string().contains("off="));
        let known = self.version >= 2 || !leaves_out;
        known && !is_open && own && distinct && self.can_be_done(motion, self.version) && motion.excluded() != Some(by)
    }

    /// Whether the motion could be carried out if it were adopted now.
    pub(super) fn can_be_done(&self, motion: &Motion, tabled_under: u32) -> bool {
        if motion.proposal().is_some_and(|proposal| self.adopted.contains(&proposal)) {
            return false;
        }
        match motion {
            Motion::List { .. } => true,
            Motion::Delist { entry, ground } if ground.annuls() && tabled_under >= 4 => {
                self.entry(entry).is_some_and(|entry| entry.into.is_none() && !entry.annulled)
            }
            Motion::Amend { entry, .. } | Motion::Delist { entry, .. } => self.is_listed(entry),
            Motion::Merge { entry, into } => {
                let mut annulments = self.ballots.iter().filter(|it| it.is_open() && it.motion.annuls());
                self.is_listed(entry) && self.is_listed(into) && !annulments.any(|it| it.motion.entry() == Some(entry))
            }
            Motion::EraseTexts { entry, count } => self.entry(entry).is_some_and(|entry| {
                let mut merged = std::iter::successors(Some(entry), |it| self.entry(it.into.as_ref()?));
                let is_over = entry.gone && entry.into.is_none() && entry.measures.iter().all(|(.., ended)| *ended);
                let (had, erased) = entry.versions;
                tabled_under >= 4
                    && !merged.any(|it| it.annulled)
                    && *count > erased
                    && *count < had + u32::from(is_over)
            }),
            Motion::Suspend { target } => self.is(*target, MemberStatus::Active),
            Motion::Readmit { target } => self.is(*target, MemberStatus::Suspended),
            Motion::Expel { target } => {
                self.is(*target, MemberStatus::Active) || self.is(*target, MemberStatus::Suspended)
            }
            // A new member has one set of keys in these tests, and keys are used once.
            Motion::Admit { member } => self.person(member.member).is_none(),
            Motion::ChangeRule { kind, rule } => self.rules.of(*kind) != *rule,
            Motion::RaiseVersion { version } => {
                let is_ready = |person: &Person| person.attested.is_some() && person.supports >= *version;
                *version == self.version + 1 && self.voters().iter().all(|m| is_ready(self.person(*m).unwrap()))
            }
            other => panic!("no such motion is tried: {other}"),
        }
    }
}

fn may_act_on(ballot: &Ballot, by: MemberId, command: &Command) -> bool {
    if let Command::Vote(vote) = command {
        let standing = ballot.standing().into_iter().find(|v| v.member == by).map(|v| v.command_id);
        let replaced_before = ballot.votes.iter().any(|v| v.member == by && v.replaces == vote.replaces);
        return standing == vote.replaces || vote.replaces.is_some() && replaced_before;
    }
    let How::Silence(_) = ballot.how else { return false };
    let of = |member: MemberId| ballot.holds.iter().find(|hold| hold.member == member);
    match command {
        Command::Acknowledge(_) => !ballot.notice_over && !ballot.present.contains(&by),
        Command::Hold(_) => of(by).is_none(),
        Command::LiftHold(_) => of(by).is_some_and(|hold| !hold.ended),
        Command::ExtendHold(c) => of(c.holder)
            .is_some_and(|hold| !hold.ended && !hold.extended && c.holder != by && !hold.consents.contains(&by)),
        Command::Object(_) => true,
        other => panic!("no such command is tried: {other:?}"),
    }
}
