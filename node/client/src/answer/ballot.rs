//! A ballot: what it decides, its state, and what happens next.

mod calls;
pub(super) mod next;
mod next_field;
#[cfg(test)]
mod tests;

use comity_core::approvals::approval::CautionCode;
use comity_core::list::tabled_together::{BallotClass, Tabling};
use comity_core::list::{BallotAnswer, BallotId, BallotOutcome, Choice, CommandId, EntryId, Ground};
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::{Serialize, Serializer};
use serde_json::Value;

use crate::answer::consequences::{Consequences, serialize_answers};
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::tabled::{InvalidTabled, TabledCommand};
use crate::wire::{document_json, instant, or_empty, parse, parse_all, parse_optional, states};

/// All times are in list time.
#[derive(Debug, Clone, Serialize)]
pub struct Ballot {
    /// SHA-256 of what was tabled.
    pub id: BallotId,
    pub kind: BallotKind,
    /// The ground of a delisting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ground: Option<Ground>,
    /// A description of the motion, in English.
    pub motion: String,
    /// The proposal that it comes from, if there is one.
    #[serde(serialize_with = "or_empty")]
    pub proposal: Option<RecordId>,
    /// The member that tabled it.
    pub proposer: MemberId,
    pub state: BallotState,
    /// How it ended. `None` while it is open.
    #[serde(serialize_with = "english_or_empty")]
    pub outcome: Option<Coded<BallotOutcome>>,
    /// The entry that it listed or is about.
    #[serde(serialize_with = "or_empty")]
    pub entry: Option<EntryId>,
    /// Such as `quorum(2/3)`.
    pub rule: String,
    /// The version of the rules that decides it: the one in force when it was tabled.
    pub rules_version: u32,
    /// How many votes of yes adopt it. 0 if silence decides.
    pub needed: i32,
    /// How many more votes of yes would delist the entry before the period ends. 0 if votes cannot do that.
    #[serde(skip)]
    pub early_yes_missing: i32,
    /// Members whose silence does not count, because their nodes were not heard.
    pub unheard: Vec<MemberId>,
    /// How many days the period was extended for members whose nodes were not heard.
    pub waited_days: i32,
    /// The dates that do not count as working days by its rule.
    pub days_left_out: Vec<String>,
    /// The members that may vote.
    pub electorate: Vec<MemberId>,
    /// The votes that count.
    pub votes: Vec<Vote>,
    /// Pairs of contradicting votes by one member.
    pub equivocations: Vec<Equivocation>,
    /// Only if silence decides.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub silence: Option<Silence>,
    /// At this time it is adopted, unless all other members vote to keep the entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reverse_silence_until: Option<Timestamp>,
    pub table_time: Option<Timestamp>,
    /// When something happens next without anybody's action.
    pub due_time: Option<Timestamp>,
    /// The list time of the node's answer.
    pub list_time: Option<Timestamp>,
    /// What happens next and when, in English.
    pub next: String,
    /// The subject's primary name.
    pub subject: String,
    /// Not in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub motion_json: Option<Value>,
    /// The text. Not in lists, and missing if it was erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_part: Option<Value>,
    /// What happens if no member does anything more. Empty for a closed ballot, and in most lists.
    #[serde(skip_serializing_if = "Consequences::is_empty")]
    pub if_unanswered: Consequences,
    /// The answers that the rules accept from this member now. They come with `if_unanswered`.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "serialize_answers")]
    pub answers: Vec<(BallotAnswer, Consequences)>,
    /// What a voter should know. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cautions: Vec<Coded<CautionCode>>,
    /// Whether its entry was annulled since.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub annulled: bool,
    /// Whether it is open, and about an entry that has left the list already.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub former: bool,
    #[serde(skip)]
    tabled: Option<v1::Tabled>,
}

states! {
    pub enum BallotState from v1::BallotState { Open = "open", Adopted = "adopted", Rejected = "rejected", Withdrawn = "withdrawn" }
}

states! {
    /// What a ballot decides. A newer node can have kinds that this client does not know.
    pub enum BallotKind {
        List = "list",
        Amend = "amend",
        Delist = "delist",
        Merge = "merge",
        Admit = "admit",
        Suspend = "suspend",
        Expel = "expel",
        ReplaceKeys = "replace_keys",
        ChangeRule = "change_rule",
        RaiseVersion = "raise_version",
        EraseTexts = "erase_texts",
    }
}

/// A member's vote.
#[derive(Debug, Clone, Serialize)]
pub struct Vote {
    pub member: MemberId,
    pub choice: Choice,
    pub reason: String,
    /// The command that cast the vote.
    pub command_id: CommandId,
}

/// Two votes by one member that replace the same earlier vote. The first one counts.
#[derive(Debug, Clone, Serialize)]
pub struct Equivocation {
    pub member: MemberId,
    /// The vote that both replace.
    pub replaced: CommandId,
    /// The command that counts.
    pub first: CommandId,
    /// The command that does not count.
    pub second: CommandId,
    /// The vote in the command that does not count.
    pub second_choice: Choice,
}

/// The state of the silence procedure.
#[derive(Debug, Clone, Serialize)]
pub struct Silence {
    /// The members that acknowledged notice.
    pub acknowledged: Vec<Notice>,
    /// Notice can be acknowledged until this time.
    pub notice_until: Option<Timestamp>,
    /// Whether that deadline has passed.
    pub notice_over: bool,
    /// The members that do not count. Before notice ends, those that would not count.
    pub absent: Vec<MemberId>,
    /// How many members must be present.
    pub presence_needed: i32,
    /// When the silence is complete. `None` while there is a hold.
    pub complete_time: Option<Timestamp>,
    /// How many working days are left when the last hold ends.
    pub days_left: i32,
    /// All holds, including those that have ended.
    pub holds: Vec<Hold>,
    /// Why a member objected, if one did.
    pub objection: String,
}

/// A member acknowledged notice.
#[derive(Debug, Clone, Serialize)]
pub struct Notice {
    pub member: MemberId,
    pub time: Option<Timestamp>,
}

/// A member placed a hold on the ballot.
#[derive(Debug, Clone, Serialize)]
pub struct Hold {
    pub member: MemberId,
    pub reason: String,
    pub place_time: Option<Timestamp>,
    /// The latest time at which it ends.
    pub until: Option<Timestamp>,
    /// Whether others agreed to extend it.
    pub extended: bool,
    /// The members that agreed to extend it.
    pub extension_by: Vec<MemberId>,
    #[serde(serialize_with = "or_empty")]
    pub ended: Option<HoldEnd>,
}

states! {
    pub enum HoldEnd { Lifted = "lifted", Lapsed = "lapsed", Suspended = "ended by suspension" }
}

/// Which ballots are listed. The default is all.
#[derive(Debug, Clone, Default)]
pub struct BallotFilter {
    pub open_only: bool,
    /// A part of the subject's name. Empty for all.
    pub name: String,
    pub state: Option<BallotState>,
    /// Only those that silence adopted while this member was absent.
    pub missed_only: bool,
    /// Only those about one of these proposals, at most 200. Empty for all.
    pub proposals: Vec<RecordId>,
}

/// A ballot that was asked for by the beginning of its id was not found.
#[derive(Debug, thiserror::Error)]
pub enum BallotError {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Wrong(#[from] WrongBallot),
}

/// The node's answer about a ballot cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum WrongBallot {
    #[error(transparent)]
    Tabled(#[from] InvalidTabled),
    #[error("ballot {ballot}: the node's description does not match the ballot's id")]
    OtherThing { ballot: BallotId },
    #[error("ballot {asked} was requested, but the node returned {found}; nothing was done")]
    OtherBallot { asked: String, found: BallotId },
}

impl Ballot {
    /// The proposal whose title can name it, if its own text was erased because it was not adopted.
    pub fn proposal_with_name(&self) -> Option<RecordId> {
        let is_erased = matches!(self.state, BallotState::Rejected | BallotState::Withdrawn);
        self.proposal.filter(|_| is_erased && self.subject.is_empty())
    }

    pub(crate) fn read(wire: v1::Ballot) -> Result<Self, CallError> {
        let state = BallotState::from(wire.state());
        let mut ballot = Self {
            id: parse("id", &wire.id)?,
            kind: BallotKind::from_word(&wire.kind),
            ground: wire.ground.parse().ok(),
            motion: wire.motion,
            proposal: parse_optional("proposal", &wire.proposal)?,
            proposer: parse("proposer", &wire.proposer)?,
            state,
            outcome: (!wire.outcome.is_empty()).then(|| Coded::read(wire.outcome_code, wire.outcome)),
            entry: parse_optional("entry", &wire.entry)?,
            rule: wire.rule,
            rules_version: wire.rules_version,
            needed: wire.needed,
            early_yes_missing: wire.early_yes_missing,
            unheard: parse_all("unheard", &wire.unheard)?,
            waited_days: wire.waited_days,
            days_left_out: wire.days_left_out,
            electorate: parse_all("electorate", &wire.electorate)?,
            votes: wire.votes.into_iter().map(Vote::read).collect::<Result<_, _>>()?,
            equivocations: wire.equivocations.iter().map(Equivocation::read).collect::<Result<_, _>>()?,
            silence: wire.silence.map(Silence::read).transpose()?,
            reverse_silence_until: instant(wire.reverse_silence_until.as_ref()),
            table_time: instant(wire.table_time.as_ref()),
            due_time: instant(wire.due_time.as_ref()),
            list_time: instant(wire.list_time.as_ref()),
            next: String::new(),
            subject: wire.subject,
            motion_json: document_json(&wire.motion_json),
            public_part: document_json(&wire.public_part),
            if_unanswered: Consequences::read(wire.if_unanswered),
            answers: Consequences::of_answers(wire.answers),
            cautions: crate::answer::approval::read_cautions(wire.cautions),
            annulled: wire.annulled,
            former: wire.former,
            tabled: wire.tabled,
        };
        ballot.next = ballot.next_in_english();
        Ok(ballot)
    }

    /// The motion and the text, checked against the ballot's id. Ballots from a list do not have them.
    ///
    /// # Errors
    /// They are missing, or they or the ballot's description do not match the id.
    pub fn tabled(&self, node: &Node) -> Result<TabledCommand, WrongBallot> {
        let tabled = TabledCommand::read(node, self.id, self.tabled.as_ref())?;
        let is_described = self.motion == tabled.motion().to_string()
            && self.proposer == tabled.member()
            && self.motion_json == document_json(&canonical::to_vec(tabled.motion()));
        if is_described { Ok(tabled) } else { Err(WrongBallot::OtherThing { ballot: self.id }) }
    }

    /// What decides whether it was tabled together with others. `None` if it is decided by itself.
    pub fn tabling(&self) -> Option<Tabling> {
        let at = comity_core::Timestamp::from_jiff(self.table_time?);
        Some(Tabling { proposer: self.proposer, class: self.class()?, at })
    }

    /// The sets that it can be in.
    pub fn class(&self) -> Option<BallotClass> {
        BallotClass::of_kind(self.kind.as_str().parse().ok()?, self.ground)
    }

    /// What the rules would do with this answer now. `None` if they refuse it, or the node has not computed it.
    pub fn consequences_of(&self, answer: BallotAnswer) -> Option<&Consequences> {
        self.answers.iter().find(|(possible, _)| *possible == answer).map(|(_, consequences)| consequences)
    }

    pub fn is_open(&self) -> bool {
        self.state == BallotState::Open
    }

    /// How many members voted so.
    pub fn count(&self, choice: Choice) -> usize {
        self.votes.iter().filter(|vote| vote.choice == choice).count()
    }

    /// How many more votes of yes adopt it. 0 if silence decides.
    pub fn yes_missing(&self) -> usize {
        usize::try_from(self.needed).unwrap_or_default().saturating_sub(self.count(Choice::Yes))
    }

    pub fn vote_of(&self, member: MemberId) -> Option<&Vote> {
        self.votes.iter().find(|vote| vote.member == member)
    }

    /// The members that may vote and have not.
    pub fn silent(&self) -> impl Iterator<Item = MemberId> {
        self.electorate.iter().copied().filter(|member| self.vote_of(*member).is_none())
    }

    /// The members that may vote, without the proposer.
    pub fn others(&self) -> impl Iterator<Item = MemberId> {
        self.electorate.iter().copied().filter(|member| *member != self.proposer)
    }

    /// Those of [`Self::others`] that voted no. Under reverse silence, they want to keep the entry.
    pub fn others_against(&self) -> impl Iterator<Item = MemberId> {
        self.others().filter(|member| self.vote_of(*member).is_some_and(|vote| vote.choice == Choice::No))
    }
}

impl Vote {
    fn read(vote: v1::MemberVote) -> Result<Self, CallError> {
        Ok(Self {
            member: parse("votes.member", &vote.member)?,
            choice: choice("votes.choice", vote.choice())?,
            command_id: parse("votes.command_id", &vote.command_id)?,
            reason: vote.reason,
        })
    }
}

impl Equivocation {
    fn read(twice: &v1::Equivocation) -> Result<Self, CallError> {
        Ok(Self {
            member: parse("equivocations.member", &twice.member)?,
            replaced: parse("equivocations.replaced", &twice.replaced)?,
            first: parse("equivocations.first", &twice.first)?,
            second: parse("equivocations.second", &twice.second)?,
            second_choice: choice("equivocations.second_choice", twice.second_choice())?,
        })
    }
}

impl Silence {
    fn read(silence: v1::Silence) -> Result<Self, CallError> {
        let acknowledged = silence.acknowledged.iter().map(|notice| {
            Ok(Notice { member: parse("silence.acknowledged", &notice.member)?, time: instant(notice.time.as_ref()) })
        });
        Ok(Self {
            acknowledged: acknowledged.collect::<Result<_, CallError>>()?,
            notice_until: instant(silence.notice_until.as_ref()),
            notice_over: silence.notice_over,
            absent: parse_all("silence.absent", &silence.absent)?,
            presence_needed: silence.presence_needed,
            complete_time: instant(silence.complete_time.as_ref()),
            days_left: silence.days_left,
            holds: silence.holds.into_iter().map(Hold::read).collect::<Result<_, _>>()?,
            objection: silence.objection,
        })
    }

    pub fn acknowledgement_of(&self, member: MemberId) -> Option<&Notice> {
        self.acknowledged.iter().find(|notice| notice.member == member)
    }

    /// How many more members must acknowledge the ballot.
    pub fn presence_missing(&self) -> usize {
        usize::try_from(self.presence_needed).unwrap_or_default().saturating_sub(self.acknowledged.len())
    }

    /// The holds that have not ended.
    pub fn active_holds(&self) -> impl Iterator<Item = &Hold> {
        self.holds.iter().filter(|hold| hold.ended.is_none())
    }
}

impl Hold {
    fn read(hold: v1::Hold) -> Result<Self, CallError> {
        Ok(Self {
            member: parse("silence.holds.member", &hold.member)?,
            reason: hold.reason,
            place_time: instant(hold.place_time.as_ref()),
            until: instant(hold.until.as_ref()),
            extended: hold.extended,
            extension_by: parse_all("silence.holds.extension_by", &hold.extension_by)?,
            ended: (!hold.ended.is_empty()).then(|| HoldEnd::from_word(&hold.ended)),
        })
    }
}

fn choice(field: &'static str, choice: v1::Choice) -> Result<Choice, CallError> {
    match choice {
        v1::Choice::Yes => Ok(Choice::Yes),
        v1::Choice::No => Ok(Choice::No),
        v1::Choice::Abstain => Ok(Choice::Abstain),
        v1::Choice::Unspecified => Err(CallError::InvalidAnswer { field }),
    }
}

fn english_or_empty<S: Serializer>(outcome: &Option<Coded<BallotOutcome>>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(outcome.as_ref().map_or("", |outcome| &outcome.english))
}
