//! A ballot: what it decides, its state, and what happens next.

mod next;

use comity_core::list::BallotId;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

use crate::connection::Node;
use crate::tabled::{InvalidTabled, Tabled};
use crate::wire::{embedded, instant, lower};

/// All times are in list time.
#[derive(Debug, Clone, Serialize)]
pub struct Ballot {
    /// SHA-256 of what was tabled, 64 hexadecimal digits.
    pub id: String,
    /// `list`, `amend`, `delist`, `admit`, …
    pub kind: String,
    /// A description of the motion.
    pub motion: String,
    /// The proposal that it comes from, if there is one.
    pub proposal: String,
    /// The member that tabled it.
    pub proposer: String,
    /// `open`, `adopted`, `rejected` or `withdrawn`.
    pub state: String,
    /// Why it ended.
    pub outcome: String,
    /// The entry that it listed or is about.
    pub entry: String,
    /// Such as `quorum(2/3)`.
    pub rule: String,
    /// The version of the rules that decides it: the one in force when it was tabled. 0 from older nodes.
    pub rules_version: u32,
    /// How many votes of yes adopt it. 0 if silence decides.
    pub needed: i32,
    /// Members whose silence does not count, because their nodes were not heard.
    pub unheard: Vec<String>,
    /// How many days the period was extended for members whose nodes were not heard.
    pub waited_days: i32,
    /// The dates that do not count as working days by its rule.
    pub days_left_out: Vec<String>,
    /// The members that may vote.
    pub electorate: Vec<String>,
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
    /// What happens next, and when.
    pub next: String,
    /// The subject's primary name.
    pub subject: String,
    /// Not in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub motion_json: Option<Value>,
    /// The text. Not in lists, and missing if it was erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_part: Option<Value>,
}

/// A member's vote.
#[derive(Debug, Clone, Serialize)]
pub struct Vote {
    pub member: String,
    /// `yes`, `no` or `abstain`.
    pub choice: String,
    pub reason: String,
    /// The command that cast the vote.
    pub command_id: String,
}

/// Two votes by one member that replace the same earlier vote. The first one counts.
#[derive(Debug, Clone, Serialize)]
pub struct Equivocation {
    pub member: String,
    /// The vote that both replace.
    pub replaced: String,
    /// The command that counts.
    pub first: String,
    /// The command that does not count.
    pub second: String,
    /// The vote in the command that does not count.
    pub second_choice: String,
}

/// The state of the silence procedure.
#[derive(Debug, Clone, Serialize)]
pub struct Silence {
    /// The members that acknowledged notice.
    pub acknowledged: Vec<Notice>,
    /// Notice can be acknowledged until this time.
    pub notice_until: Option<Timestamp>,
    /// Whether that time is over.
    pub notice_over: bool,
    /// The members that do not count. Before notice ends, those that would not count.
    pub absent: Vec<String>,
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
    pub member: String,
    pub time: Option<Timestamp>,
}

/// A member placed a hold on the ballot.
#[derive(Debug, Clone, Serialize)]
pub struct Hold {
    pub member: String,
    pub reason: String,
    pub place_time: Option<Timestamp>,
    /// The latest time at which it ends.
    pub until: Option<Timestamp>,
    /// Whether others agreed to extend it.
    pub extended: bool,
    /// The members that agreed to extend it.
    pub extension_by: Vec<String>,
    /// How it ended. Empty if it has not.
    pub ended: String,
}

/// The node's answer about a ballot cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum WrongBallot {
    #[error("the node calls a ballot `{found}`, which is no id")]
    Id { found: String },
    #[error(transparent)]
    Tabled(#[from] InvalidTabled),
    #[error("ballot {ballot}: the node says another thing of it than its id stands for")]
    OtherThing { ballot: BallotId },
    #[error("ballot {asked} was asked for, the node answers with {found}; nothing was signed")]
    OtherBallot { asked: String, found: BallotId },
}

impl Ballot {
    fn id_of(ballot: &v1::Ballot) -> Result<BallotId, WrongBallot> {
        ballot.id.parse().map_err(|_| WrongBallot::Id { found: ballot.id.clone() })
    }

    /// Reads a node's complete answer. Checks that the motion and the text match the ballot's id.
    ///
    /// # Errors
    /// They do not match.
    pub fn read(node: &Node, ballot: v1::Ballot) -> Result<(Self, Tabled), WrongBallot> {
        let id = Self::id_of(&ballot)?;
        let tabled = Tabled::read(node, id, ballot.tabled.as_ref())?;
        if !tabled.matches_answer(&ballot) {
            return Err(WrongBallot::OtherThing { ballot: id });
        }
        Ok((Self::from(ballot), tabled))
    }

    /// Reads only what was tabled from a node's answer about the ballot with the full id `asked`.
    ///
    /// # Errors
    /// The answer is about another ballot, or does not match its id.
    pub fn tabled(node: &Node, asked: &str, ballot: &v1::Ballot) -> Result<(BallotId, Tabled), WrongBallot> {
        let found = Self::id_of(ballot)?;
        if found.to_string() != asked {
            return Err(WrongBallot::OtherBallot { asked: asked.to_owned(), found });
        }
        Ok((found, Tabled::read(node, found, ballot.tabled.as_ref())?))
    }

    /// How many members voted so.
    pub fn count(&self, choice: &str) -> usize {
        self.votes.iter().filter(|vote| vote.choice == choice).count()
    }

    /// The members that may vote and have not.
    pub fn silent(&self) -> impl Iterator<Item = &str> {
        let has_voted = |member: &str| self.votes.iter().any(|vote| vote.member == member);
        self.electorate.iter().map(String::as_str).filter(move |member| !has_voted(member))
    }

    /// The state in a few characters, for narrow columns.
    pub fn standing(&self) -> String {
        match &self.silence {
            Some(silence) if silence.holds.iter().any(|hold| hold.ended.is_empty()) => "held".into(),
            Some(silence) if self.state == "adopted" && !silence.absent.is_empty() => {
                format!("without {}", silence.absent.join(","))
            }
            Some(silence) => format!("{}/{} present", silence.acknowledged.len(), silence.presence_needed),
            None if self.needed > 0 => format!("{}/{} yes", self.count("yes"), self.needed),
            None => format!("{} keep", self.count("no")),
        }
    }
}

impl From<v1::Silence> for Silence {
    fn from(silence: v1::Silence) -> Self {
        let holds = silence.holds.into_iter().map(|hold| Hold {
            place_time: instant(hold.place_time.as_ref()),
            until: instant(hold.until.as_ref()),
            member: hold.member,
            reason: hold.reason,
            extended: hold.extended,
            extension_by: hold.extension_by,
            ended: hold.ended,
        });
        let acknowledged = silence
            .acknowledged
            .into_iter()
            .map(|notice| Notice { time: instant(notice.time.as_ref()), member: notice.member });
        Self {
            acknowledged: acknowledged.collect(),
            notice_until: instant(silence.notice_until.as_ref()),
            notice_over: silence.notice_over,
            absent: silence.absent,
            presence_needed: silence.presence_needed,
            complete_time: instant(silence.complete_time.as_ref()),
            days_left: silence.days_left,
            holds: holds.collect(),
            objection: silence.objection,
        }
    }
}

impl From<v1::Ballot> for Ballot {
    fn from(ballot: v1::Ballot) -> Self {
        let state = lower(ballot.state().as_str_name(), "BALLOT_STATE");
        let next = next::next(&ballot);
        let votes = ballot.votes.into_iter().map(|vote| Vote {
            choice: lower(vote.choice().as_str_name(), "CHOICE"),
            member: vote.member,
            reason: vote.reason,
            command_id: vote.command_id,
        });
        let equivocations = ballot.equivocations.into_iter().map(|twice| Equivocation {
            second_choice: lower(twice.second_choice().as_str_name(), "CHOICE"),
            member: twice.member,
            replaced: twice.replaced,
            first: twice.first,
            second: twice.second,
        });
        Self {
            state,
            next,
            votes: votes.collect(),
            equivocations: equivocations.collect(),
            silence: ballot.silence.map(Silence::from),
            reverse_silence_until: instant(ballot.reverse_silence_until.as_ref()),
            table_time: instant(ballot.table_time.as_ref()),
            due_time: instant(ballot.due_time.as_ref()),
            list_time: instant(ballot.list_time.as_ref()),
            motion_json: embedded(&ballot.motion_json),
            public_part: embedded(&ballot.public_part),
            id: ballot.id,
            kind: ballot.kind,
            motion: ballot.motion,
            proposal: ballot.proposal,
            proposer: ballot.proposer,
            outcome: ballot.outcome,
            entry: ballot.entry,
            rule: ballot.rule,
            rules_version: ballot.rules_version,
            unheard: ballot.unheard,
            waited_days: ballot.waited_days,
            days_left_out: ballot.days_left_out,
            needed: ballot.needed,
            electorate: ballot.electorate,
            subject: ballot.subject,
        }
    }
}
