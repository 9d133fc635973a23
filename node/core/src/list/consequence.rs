//! What the rules would do with an answer or a motion, as codes for clients. [`super::ListState::consequences`] computes them.

use crate::list::ballot_outcome::BallotOutcome;
use crate::list::command::{BallotId, Choice, Motion};
use crate::list::entry_id::EntryId;
use crate::members::member::MemberId;
use crate::messages::reason::Reason;
use crate::values::timestamp::Timestamp;

/// What a member might do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Hypothesis {
    /// It answers a ballot now. A vote replaces its earlier one.
    Answer(BallotId, BallotAnswer),
    /// It tables a motion now.
    Table(Motion),
    /// It does nothing more about a ballot.
    NoAnswer(BallotId),
}

crate::values::code::codes! {
    /// What a member can do about an open ballot.
    #[derive(Copy)]
    pub enum BallotAnswer {
        Acknowledge = "ACKNOWLEDGE",
        Vote = "VOTE" { choice: Choice },
        Hold = "HOLD",
        LiftHold = "LIFT_HOLD",
        ExtendHold = "EXTEND_HOLD" { holder: MemberId },
        Object = "OBJECT",
        Withdraw = "WITHDRAW",
    }
}

crate::values::code::codes! {
    /// One step of what would happen. They come in order, and an effect belongs to the `EndsNow`, `EndsLater` or `IfAdopted` before it.
    /// `Display` writes the English text that is sent beside the code.
    #[derive(thiserror::Error)]
    pub enum Consequence {
        #[error("{} ({})", if reason.will_pass() { "it must wait" } else { "the rules refuse it" }, .reason.as_str())]
        Refused = "REFUSED" { reason: Reason },
        /// An adoption never names the new entry: another ballot may take its number first.
        #[error("the ballot ends immediately: {outcome}")]
        EndsNow = "ENDS_NOW" { outcome: BallotOutcome },
        /// No other member has voted no or abstained.
        #[error("this is a veto")]
        Veto = "VETO",
        /// So many more `yes` votes adopt it immediately. `None` under the silence procedure, and where votes cannot shorten the period.
        #[error("the ballot is open{}", .yes_missing.map(|n| format!("; yes votes needed to adopt it: {n}")).unwrap_or_default())]
        Open = "OPEN" { yes_missing: Option<usize> },
        /// A hold is placed or extended.
        #[error("the hold of {holder} lasts until {until} at the latest")]
        Held = "HELD" { holder: MemberId, until: Timestamp },
        /// If no member does anything more, and the nodes stay reachable or unreachable as they are now. In list time.
        #[error("if no member acts, it ends at {at}: {outcome}")]
        EndsLater = "ENDS_LATER" { outcome: BallotOutcome, at: Timestamp },
        #[error("there is no deadline")]
        NoDeadline = "NO_DEADLINE",
        /// Time alone does not adopt it. What follows are the effects if the members do.
        #[error("if it is adopted")]
        IfAdopted = "IF_ADOPTED",

        #[error("{entry} is delisted")]
        Delisted = "DELISTED" { entry: EntryId },
        #[error("the texts of {entry} are permanently erased from every node; the name stays in the \
            members' own records and backups, and in what was published or quotes it")]
        EntryErased = "ENTRY_ERASED" { entry: EntryId },
        /// A delisting ends no national measure.
        #[error("national measures stay in force: {}", .members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", "))]
        MeasuresRemain = "MEASURES_REMAIN" { members: Vec<MemberId> },
        #[error("the name and the statement of case are published")]
        TextPublished = "TEXT_PUBLISHED",
        #[error("the statement of reasons is published permanently")]
        StatementPublished = "STATEMENT_PUBLISHED",
        #[error("this member's yes is published, with its reason")]
        ConsentPublished = "CONSENT_PUBLISHED",
        #[error("this member is named in public as not having objected")]
        SilencePublished = "SILENCE_PUBLISHED",
        #[error("this member is named in public as absent")]
        AbsencePublished = "ABSENCE_PUBLISHED",
        #[error("the tabled text is erased without being published")]
        TextErased = "TEXT_ERASED",
        #[error("the texts of {entry} up to no. {count} are permanently erased from every node")]
        EarlierTextsErased = "EARLIER_TEXTS_ERASED" { entry: EntryId, count: u32 },
        /// A motion that would have erased them is not adopted.
        #[error("the texts of {entry} stay published")]
        TextsKept = "TEXTS_KEPT" { entry: EntryId },
        #[error("{entry} stays off the list")]
        StaysOffList = "STAYS_OFF_LIST" { entry: EntryId },

        /// The votes of a set: how many adopt their ballot immediately, reject it, leave it open, or would be refused.
        #[error("ballots adopted immediately: {adopted}, rejected: {rejected}, left open: {open}; votes that do not count: {refused}")]
        Votes = "VOTES" { adopted: usize, rejected: usize, open: usize, refused: usize },
        /// The delistings that a set tables.
        #[error("delistings adopted if no member acts: {unless_opposed}; those that need answers: {need_answers}")]
        Delistings = "DELISTINGS" { unless_opposed: usize, need_answers: usize },
    }
}

impl Consequence {
    /// Whether it belongs to the end of the ballot that was named before it.
    pub const fn is_effect(&self) -> bool {
        match self {
            Self::Delisted { .. }
            | Self::EntryErased { .. }
            | Self::MeasuresRemain { .. }
            | Self::TextPublished
            | Self::StatementPublished
            | Self::ConsentPublished
            | Self::SilencePublished
            | Self::AbsencePublished
            | Self::TextErased
            | Self::EarlierTextsErased { .. }
            | Self::TextsKept { .. }
            | Self::StaysOffList { .. } => true,
            Self::Refused { .. }
            | Self::EndsNow { .. }
            | Self::Veto
            | Self::Open { .. }
            | Self::Held { .. }
            | Self::EndsLater { .. }
            | Self::NoDeadline
            | Self::IfAdopted
            | Self::Votes { .. }
            | Self::Delistings { .. } => false,
        }
    }

    /// `Some(true)` if the ballot is adopted immediately, `Some(false)` if it ends immediately in another way.
    pub const fn adopts_now(&self) -> Option<bool> {
        match self {
            Self::EndsNow { outcome } => Some(matches!(outcome, BallotOutcome::Adopted)),
            _ => None,
        }
    }

    /// Counts the delistings of a set by the consequences of each. Those that are done or refused do not count.
    pub fn of_delistings(each: &[Vec<Self>]) -> Self {
        let tabled = each.iter().filter(|it| it.first().is_some_and(|it| !matches!(it, Self::Refused { .. })));
        let adopts = |it: &Self| match it {
            Self::EndsNow { outcome } | Self::EndsLater { outcome, .. } => *outcome == BallotOutcome::Adopted,
            _ => false,
        };
        let unless_opposed = tabled.clone().filter(|it| it.iter().any(adopts)).count();
        Self::Delistings { unless_opposed, need_answers: tabled.count() - unless_opposed }
    }

    /// Counts the votes of a set by the first consequence of each.
    pub fn of_votes<'a>(firsts: impl IntoIterator<Item = &'a Self>) -> Self {
        let (mut adopted, mut rejected, mut open, mut refused) = (0, 0, 0, 0);
        for first in firsts {
            match (first.adopts_now(), first) {
                (Some(true), _) => adopted += 1,
                (Some(false), _) => rejected += 1,
                (None, Self::Refused { .. }) => refused += 1,
                (None, _) => open += 1,
            }
        }
        Self::Votes { adopted, rejected, open, refused }
    }
}
