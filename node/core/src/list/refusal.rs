//! Why a command is refused. Every node refuses it for the same reason. A refused command changes nothing and gets no leaf.

use crate::list::command::{CommandId, MeasureId};
use crate::list::entry_id::EntryId;
use crate::members::member::MemberId;
use crate::members::spiffe::TrustDomain;
use crate::messages::reason::Reason;
use crate::signatures::dsse::KeyId;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, FieldViolation};

/// Why a command is not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// The command is not an envelope, or lacks a signature that it needs.
    #[error("envelope: {0}")]
    Envelope(String),
    /// There is no such kind of command.
    #[error("payload type `{0}`: this node knows {known}, version 1", known = crate::list::command::COMMAND_NAMES.join(", "))]
    UnknownType(String),
    /// The payload is not the JSON that its type needs.
    #[error("payload: {0}")]
    Payload(String),
    /// The command was signed for another federation.
    #[error(
        "the command is for coalition {found}; this is {expected}: check that both nodes have the same founding file"
    )]
    OtherFederation { found: Hex32, expected: Hex32 },
    /// The members use newer rules than this software supports.
    #[error("the members raised the rules version to {found}, and this software follows {known}: install a newer one")]
    RulesTooNew { found: u32, known: u32 },
    /// The command uses something that only newer rules know.
    #[error(
        "{what} needs version {needed} of the rules, and version {in_force} is in force: \
         the members raise it by ballot"
    )]
    RulesTooOld { what: &'static str, needed: u32, in_force: u32 },
    /// The party is not in the roster, or has no vote.
    #[error("{0} is not a voting member of this coalition")]
    NotAMember(MemberId),
    #[error("{0} is suspended: it cannot take decisions until it is readmitted")]
    Suspended(MemberId),
    #[error("{0} was expelled: it can no longer take decisions")]
    Expelled(MemberId),
    /// The recovery key has revoked the key that must sign.
    #[error("the {which} key of {member} was revoked by its recovery key: the members replace it by ballot")]
    KeyRevoked {
        member: MemberId,
        /// `decision` or `node`.
        which: &'static str,
    },
    /// Not enough of the member's people signed.
    #[error("{member} requires the signatures of {needed} different enrolled people: {found} signed")]
    PersonalSignatures { member: MemberId, needed: usize, found: usize },
    /// A wrong key signed, or the signature is wrong.
    #[error("{member}: {problem}")]
    Signature {
        /// The member that the signature names.
        member: MemberId,
        problem: String,
    },
    /// The public part is missing, was not expected, or differs from what was signed.
    #[error("public part: {0}")]
    PublicPart(String),
    /// Another command with this id was accepted before.
    #[error("command id {0} was used by another command: generate a new one")]
    CommandIdSpent(CommandId),
    /// From version 3 on, an attestation expires a day after the time in it.
    #[error("the attested time {time} is more than a day before confirmed time, {list_time}: check the clock")]
    AttestationExpired { time: Timestamp, list_time: Timestamp },
    /// Only the proposal's originator can table it.
    #[error("the proposal belongs to {0}: only that member can table it")]
    NotTheOriginator(MemberId),
    /// A ballot about the same thing is open, or the proposal was adopted.
    #[error("this is tabled already, as ballot {0}")]
    AlreadyTabled(Hex32),
    /// The member has too many open ballots.
    #[error("{member} has {limit} ballots open: wait until some are decided")]
    TooManyOpen { member: MemberId, limit: usize },
    /// There is no such ballot.
    #[error("there is no ballot {0}")]
    NoSuchBallot(Hex32),
    /// The ballot was decided or withdrawn.
    #[error("ballot {ballot} is closed: {state}")]
    BallotClosed { ballot: Hex32, state: String },
    /// The member cannot vote on this ballot.
    #[error("{0} is not in this ballot's electorate")]
    NotInElectorate(MemberId),
    /// The member has voted, and the command does not replace that vote.
    #[error("{member} has voted {choice}, command {command}: a correction names the vote that it replaces")]
    AlreadyVoted { member: MemberId, choice: String, command: CommandId },
    /// The command replaces a vote that does not count any more.
    #[error("the vote {0} is not current, so it cannot be replaced")]
    NothingToReplace(CommandId),
    /// Only the proposer can withdraw a ballot.
    #[error("ballot {ballot} was tabled by {proposer}: only that member can withdraw it")]
    NotTheProposer { ballot: Hex32, proposer: MemberId },
    /// The member's last attestation was too short a time ago.
    #[error("{member} attested {last}: the next is at least {minimum_seconds} s later")]
    TooSoon { member: MemberId, last: Timestamp, minimum_seconds: u32 },
    /// A text is too long, or has characters that are not allowed.
    #[error("{field}: {problem}")]
    Field { field: String, code: FieldProblem, problem: String },
    /// A text with the same digest was tabled before.
    #[error("a text with this digest was tabled before: generate a new salt")]
    TextReused,
    /// There is no such entry.
    #[error("there is no entry {0}")]
    NoSuchEntry(EntryId),
    /// The entry is not on the list any more.
    #[error("{entry} is {status}: nothing about it can change")]
    EntryOffTheList { entry: EntryId, status: String },
    /// The member has the wrong status for this.
    #[error("{member} is {found}; expected {expected}")]
    Standing { member: MemberId, found: String, expected: &'static str },
    /// The key belongs to somebody already, or did.
    #[error("{field}: key {key} is or was in the member list: a key is never reused for another purpose or owner")]
    KeyInUse { field: &'static str, key: KeyId },
    /// The trust domain belongs to another member.
    #[error("the trust domain {0} is another member's")]
    TrustDomainTaken(TrustDomain),
    /// The number of the node is neither the present one nor the next.
    #[error("node number {found}: expected {now}, or {next} where the machine was lost")]
    Incarnation { found: u32, now: u32, next: u32 },
    /// The lost node was replaced before, or the command was signed for another loss.
    #[error(
        "the next node of {member} is node number {next}, not {found}: sign the command again, with a \
         current invitation"
    )]
    NotTheNextNode { member: MemberId, found: u32, next: u32 },
    /// No voting member would be left to decide it.
    #[error("nobody would decide this: no voting member is left except the one that it is about")]
    NoElectorate,
    /// The members cannot raise the rules to this version.
    #[error("rules version {version}: {problem}")]
    RulesVersion { version: u32, problem: String },
    /// The ballot is not decided by silence.
    #[error("ballot {0} is not decided by silence: vote on it")]
    NoSilence(Hex32),
    /// The member has acknowledged the ballot before.
    #[error("{0} has already acknowledged this ballot")]
    Acknowledged(MemberId),
    /// The time for acknowledging the ballot is over.
    #[error(
        "the deadline for acknowledging it passed at {0}: a member that missed it is absent, and may still place a hold, object or vote"
    )]
    NoticeOver(Timestamp),
    /// The member has used its one hold on this ballot.
    #[error("{0} has placed its hold on this ballot already, and may object")]
    HoldSpent(MemberId),
    /// The member has no hold on this ballot.
    #[error("{0} has no hold in force on this ballot")]
    NoHold(MemberId),
    /// The hold was extended before, or the member has agreed to it before.
    #[error("{by}: {problem}")]
    Extension { by: MemberId, problem: &'static str },
    /// The member has used this measure id before.
    #[error("{member} has used the measure id `{id}` already: a measure id is never reused")]
    MeasureIdUsed { member: MemberId, id: MeasureId },
    /// The member has no such measure in force on this entry.
    #[error("no measure `{id}` of {member} is in force on this entry")]
    NoMeasure { member: MemberId, id: MeasureId },
    /// The entry, the ballot or the member has as many of something as it can have.
    #[error("{what}: at most {limit}")]
    Bound { what: &'static str, limit: usize },
    /// A motion would erase the text by which banks find an entry.
    #[error("an entry's last text can be erased only after its delisting, once the members have ended all measures")]
    TextInUse,
    /// A merged entry could no longer be annulled by itself.
    #[error("the annulment of {0} is open: it can be merged once that is rejected or withdrawn")]
    AnnulmentOpen(EntryId),
    /// The command would change nothing.
    #[error("nothing would change: {0}")]
    NoChange(&'static str),
    /// Too few people would be left who can sign.
    #[error("{member} requires personal signatures: two different people must stay enrolled")]
    TooFewPeople { member: MemberId },
    /// No registered person of the member has this key.
    #[error("no enrolled person of {0} has this key")]
    NoSuchPerson(MemberId),
}

impl From<FieldViolation> for Refusal {
    fn from(FieldViolation { field, problem, description }: FieldViolation) -> Self {
        Self::Field { field, code: problem, problem: description }
    }
}

impl Refusal {
    /// The name of [`Self::code`].
    pub fn reason(&self) -> &'static str {
        self.code().as_str()
    }

    /// The reason for programs. It never changes.
    pub fn code(&self) -> Reason {
        match self {
            Self::Envelope(_) => Reason::EnvelopeInvalid,
            Self::UnknownType(_) => Reason::CommandUnknown,
            Self::Payload(_) => Reason::PayloadInvalid,
            Self::OtherFederation { .. } => Reason::OtherFederation,
            Self::RulesTooNew { .. } => Reason::RulesTooNew,
            Self::RulesTooOld { .. } => Reason::RulesTooOld,
            Self::NotAMember(_) => Reason::NotAMember,
            Self::Signature { .. } => Reason::SignatureInvalid,
            Self::PublicPart(_) => Reason::PublicPartInvalid,
            Self::CommandIdSpent(_) => Reason::CommandIdSpent,
            Self::NotTheOriginator(_) => Reason::NotTheOriginator,
            Self::AlreadyTabled(_) => Reason::AlreadyTabled,
            Self::TooManyOpen { .. } => Reason::TooManyOpenBallots,
            Self::NoSuchBallot(_) => Reason::NoSuchBallot,
            Self::BallotClosed { .. } => Reason::BallotClosed,
            Self::NotInElectorate(_) => Reason::NotInElectorate,
            Self::AlreadyVoted { .. } => Reason::AlreadyVoted,
            Self::NothingToReplace(_) => Reason::NothingToReplace,
            Self::NotTheProposer { .. } => Reason::NotTheProposer,
            Self::TooSoon { .. } | Self::AttestationExpired { .. } => Reason::TooSoon,
            Self::Field { .. } => Reason::FieldInvalid,
            Self::Suspended(_) => Reason::MemberSuspended,
            Self::Expelled(_) => Reason::MemberExpelled,
            Self::KeyRevoked { .. } => Reason::KeyRevoked,
            Self::PersonalSignatures { .. } => Reason::PersonalSignatures,
            Self::TextReused => Reason::TextReused,
            Self::NoSuchEntry(_) => Reason::NoSuchEntry,
            Self::EntryOffTheList { .. } => Reason::EntryOffTheList,
            Self::Standing { .. } => Reason::MemberStanding,
            Self::KeyInUse { .. } => Reason::KeyInUse,
            Self::TrustDomainTaken(_) => Reason::TrustDomainTaken,
            Self::Incarnation { .. } | Self::NotTheNextNode { .. } => Reason::Incarnation,
            Self::NoElectorate => Reason::NoElectorate,
            Self::RulesVersion { .. } => Reason::RulesVersion,
            Self::NoSilence(_) => Reason::NoSilence,
            Self::Acknowledged(_) => Reason::AlreadyAcknowledged,
            Self::NoticeOver(_) => Reason::NoticeOver,
            Self::HoldSpent(_) => Reason::HoldSpent,
            Self::NoHold(_) => Reason::NoHold,
            Self::Extension { .. } => Reason::Extension,
            Self::MeasureIdUsed { .. } => Reason::MeasureIdUsed,
            Self::NoMeasure { .. } => Reason::NoMeasure,
            Self::Bound { .. } => Reason::BoundReached,
            Self::TextInUse => Reason::TextInUse,
            Self::AnnulmentOpen(_) => Reason::OtherBallotOpen,
            Self::NoChange(_) => Reason::NoChange,
            Self::TooFewPeople { .. } => Reason::TooFewPeople,
            Self::NoSuchPerson(_) => Reason::NoSuchPerson,
        }
    }
}
