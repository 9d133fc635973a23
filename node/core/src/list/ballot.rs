//! Ballots: what the members decide or have decided.

mod delisting;
mod stored;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use crate::list::ballot_outcome::BallotOutcome;
use crate::list::command::{BallotId, Choice, CommandId, Motion};
use crate::list::entry_id::EntryId;
use crate::list::reverse_silence::ReverseSilence;
use crate::list::silence::{Clock, SilenceState};
use crate::list::verdict::{Rejection, Verdict};
use crate::members::calendar::days_left_out;
use crate::members::member::MemberId;
use crate::members::rule::Rule;
use crate::records::record::RecordId;
use crate::values::canonical::Hex32;
use crate::values::fault::{self, Fault};
use crate::values::timestamp::Timestamp;

/// Whether a ballot is open, and how it ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum BallotState {
    /// It is not decided yet.
    Open,
    /// It was adopted. If it listed a subject, this is the entry.
    Adopted(Option<EntryId>),
    /// It was not adopted, for this reason.
    Rejected(Rejection),
    /// The proposer withdrew it.
    Withdrawn,
}

impl BallotState {
    /// `None` while the ballot is open.
    pub fn outcome(&self) -> Option<BallotOutcome> {
        Some(match self {
            Self::Open => return None,
            Self::Adopted(Some(entry)) => BallotOutcome::AdoptedAs { entry: entry.clone() },
            Self::Adopted(None) => BallotOutcome::Adopted,
            Self::Rejected(Rejection::Votes) => BallotOutcome::RejectedByVotes,
            Self::Rejected(Rejection::Objection(member)) => BallotOutcome::Objected { member: *member },
            Self::Rejected(Rejection::Absence) => BallotOutcome::TooFewPresent,
            Self::Rejected(Rejection::Kept) => BallotOutcome::EntryKept,
            Self::Rejected(Rejection::NobodyAgreed) => BallotOutcome::NobodyAgreed,
            Self::Rejected(Rejection::Moot(reason)) => BallotOutcome::Moot { reason: reason.clone().into() },
            Self::Withdrawn => BallotOutcome::Withdrawn,
        })
    }
}

impl fmt::Display for BallotState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.outcome() {
            Some(outcome) => write!(f, "{outcome}"),
            None => f.write_str("open"),
        }
    }
}

/// A vote that counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CastVote {
    pub command: CommandId,
    pub choice: Choice,
    pub reason: Option<String>,
    /// The command's leaf in the command log.
    pub leaf: u64,
    /// The hash that publications use for the command.
    pub public_hash: Hex32,
}

/// A vote that its member replaced by another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReplacedVote {
    pub member: MemberId,
    pub replaced: CommandId,
    /// The vote that replaced it.
    pub by: CommandId,
}

/// Evidence that a member replaced the same vote twice, in contradiction to itself. The first replacement counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Equivocation {
    pub member: MemberId,
    /// The vote that was replaced twice.
    pub replaced: CommandId,
    /// The first replacement, which counts.
    pub first: CommandId,
    /// The second replacement: its command, its leaf in the command log, and the choice.
    pub second: (CommandId, u64, Choice),
}

/// How a ballot is decided, fixed at tabling.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Procedure {
    /// By the number of `yes` votes: all, or a quorum.
    Consents(Rule),
    /// By silence: it is adopted if nobody objects in time.
    Silence(Box<SilenceState>),
    /// By reverse silence: the entry leaves the list unless the others vote to keep it.
    ReverseSilence(ReverseSilence),
}

/// A decision that the members make together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ballot {
    pub id: BallotId,
    /// Its number in the order of tabling, from 0.
    pub number: u64,
    /// The member that tabled it.
    pub proposer: MemberId,
    pub motion: Motion,
    /// The digest of the text that was tabled.
    pub public_part: Hex32,
    /// The members that decide: the voting members when it was tabled, without those suspended or expelled since.
    #[serde(with = "stored::shared")]
    pub electorate: Arc<BTreeSet<MemberId>>,
    /// The version of the rules when it was tabled. It is decided by that version.
    pub rules_version: u32,
    /// How it is decided, fixed at tabling.
    pub procedure: Procedure,
    /// In list time.
    pub tabled_at: Timestamp,
    /// The leaf in the command log of the command that tabled it.
    pub leaf: u64,
    /// The hash that publications use for that command.
    pub public_hash: Hex32,
    /// The votes that count.
    #[serde(with = "stored::votes")]
    pub votes: LiteMap<MemberId, CastVote>,
    pub replaced: Vec<ReplacedVote>,
    /// Members that replaced the same vote twice.
    pub equivocations: Vec<Equivocation>,
    pub state: BallotState,
}

impl Ballot {
    /// The proposal that it is about, if there is one.
    pub fn proposal(&self) -> Option<RecordId> {
        self.motion.proposal()
    }

    pub fn is_open(&self) -> bool {
        self.state == BallotState::Open
    }

    /// How many votes have this choice.
    pub fn count(&self, choice: Choice) -> usize {
        self.votes.values().filter(|v| v.choice == choice).count()
    }

    /// How many `yes` votes adopt it. `None` if silence decides.
    pub fn needed(&self) -> Option<usize> {
        match &self.procedure {
            Procedure::Consents(rule) => rule.needed(self.electorate.len()),
            Procedure::Silence(_) | Procedure::ReverseSilence(_) => None,
        }
    }

    /// The members that have not voted.
    pub fn silent(&self) -> impl Iterator<Item = MemberId> {
        self.electorate.iter().copied().filter(|m| !self.votes.contains_key(m))
    }

    /// Whether a member has given its opinion: it tabled the ballot, or has voted.
    pub fn has_spoken(&self, member: MemberId) -> bool {
        member == self.proposer || self.votes.contains_key(&member)
    }

    /// By how many days the period was extended for members whose nodes were not heard.
    pub fn waited_days(&self) -> u32 {
        match &self.procedure {
            Procedure::Consents(_) => 0,
            Procedure::Silence(silence) => silence.waited_days,
            Procedure::ReverseSilence(reverse) => reverse.waited_days,
        }
    }

    /// The state of the silence procedure, if silence decides.
    pub fn silence(&self) -> Option<&SilenceState> {
        match &self.procedure {
            Procedure::Silence(silence) => Some(silence),
            _ => None,
        }
    }

    /// The dates that its rule does not count as working days, from tabling until the period ends. While there is a hold: until that was
    /// placed.
    pub fn days_left_out(&self) -> Vec<String> {
        let Some(silence) = self.silence() else { return Vec::new() };
        let until = match silence.clock {
            Clock::Running { until } => until,
            Clock::Held { .. } => {
                silence.standing_holds().map(|(_, hold)| hold.placed_at).min().unwrap_or(self.tabled_at)
            }
        };
        let days = days_left_out(self.tabled_at, until, &silence.rule.days_off);
        days.iter().map(ToString::to_string).collect()
    }

    pub(crate) fn silence_mut(&mut self) -> Option<&mut SilenceState> {
        match &mut self.procedure {
            Procedure::Silence(silence) => Some(silence),
            _ => None,
        }
    }

    /// Removes a member from the silence procedure, after it left the electorate.
    pub(crate) fn remove_from_silence(&mut self, member: MemberId, at: Timestamp) {
        if let Procedure::Silence(silence) = &mut self.procedure {
            silence.remove_member(member, at, &self.electorate);
        }
    }

    /// The next instant, in list time, at which time alone changes it.
    pub fn due(&self) -> Option<Timestamp> {
        if !self.is_open() {
            return None;
        }
        match &self.procedure {
            Procedure::Consents(_) => None,
            Procedure::Silence(silence) => silence.due(),
            Procedure::ReverseSilence(reverse) => Some(reverse.until),
        }
    }

    /// The result of the votes so far, whatever the time. It is final once reached, although members can replace their votes until then.
    pub(crate) fn verdict(&self) -> Verdict {
        match &self.procedure {
            Procedure::Consents(rule) => {
                let one_more = usize::from(fault::is(Fault::CountOneMore));
                let yes = self.count(Choice::Yes) + one_more;
                let needed = rule.needed(self.electorate.len()).unwrap_or(usize::MAX);
                // INVARIANT: a ballot without an electorate is never adopted.
                if yes > 0 && yes >= needed {
                    Verdict::Adopted
                } else if yes + self.silent().count() < needed.max(1) {
                    Verdict::Rejected(Rejection::Votes)
                } else {
                    Verdict::Undecided
                }
            }
            Procedure::Silence(_) => {
                let objector = self.votes.iter().find(|(_, vote)| vote.choice == Choice::No);
                match objector {
                    Some((member, _)) => Verdict::Rejected(Rejection::Objection(*member)),
                    None if self.is_delisted_by_all() => Verdict::Adopted,
                    None => Verdict::Undecided,
                }
            }
            Procedure::ReverseSilence(reverse) => self.reverse_verdict(reverse),
        }
    }

    /// Whether every member voted to delist. From version 2 of the rules on, nobody waits for the end of the period then.
    fn is_delisted_by_all(&self) -> bool {
        let is_delisting = matches!(self.motion, Motion::Delist { .. });
        self.rules_version >= 2
            && is_delisting
            && self.count(Choice::Yes) == self.electorate.len()
            && self.silence().is_some_and(|silence| {
                silence.standing_holds().next().is_none() && silence.is_quorate(&self.electorate)
            })
    }

    /// Applies the passing of time up to `now`. `heard` says whether a member's node was heard throughout the day before.
    pub(crate) fn advance(&mut self, now: Timestamp, heard: impl Fn(MemberId) -> bool) -> Verdict {
        let (hears, proposer) = (self.rules_version >= 2, self.proposer);
        match &mut self.procedure {
            Procedure::Consents(_) => Verdict::Undecided,
            Procedure::Silence(silence) => {
                let spoke = |member: MemberId| member == proposer || self.votes.contains_key(&member);
                let counts = !hears || fault::is(Fault::CountTheUnheard);
                let consents = |member: MemberId| counts || spoke(member) || heard(member);
                silence.advance(now, &self.electorate, consents)
            }
            Procedure::ReverseSilence(reverse) if reverse.until <= now => self.reverse_ends(heard),
            Procedure::ReverseSilence(_) => Verdict::Undecided,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::code::{Code as _, RawCode};

    #[test]
    fn every_outcome_has_a_code_and_the_english_text_of_the_released_versions() {
        let rejected = BallotState::Rejected;
        let cases = [
            (BallotState::Adopted(None), "adopted"),
            (BallotState::Adopted("CW-2026-0001".parse().ok()), "adopted as CW-2026-0001"),
            (rejected(Rejection::Votes), "rejected by the votes"),
            (rejected(Rejection::Objection("DE".parse().unwrap())), "rejected: DE objected"),
            (rejected(Rejection::Absence), "rejected: too few members were present"),
            (rejected(Rejection::Kept), "rejected: all others voted to keep the entry"),
            (rejected(Rejection::NobodyAgreed), "rejected: no other member that was heard of agreed"),
            (rejected(Rejection::Moot("KEY_IN_USE".into())), "rejected: KEY_IN_USE"),
            (BallotState::Withdrawn, "withdrawn"),
        ];
        let mut codes = Vec::new();
        for (state, english) in cases {
            let outcome = state.outcome().unwrap();
            assert_eq!(state.to_string(), english);
            assert_eq!(
                RawCode::new("OUTER").with("outcome", &outcome).argument::<BallotOutcome>("outcome").as_ref(),
                Some(&outcome)
            );
            codes.push(outcome.code());
        }
        assert_eq!(codes, BallotOutcome::CODES);
        assert_eq!((BallotState::Open.outcome(), BallotState::Open.to_string().as_str()), (None, "open"));
    }
}
