//! What can happen, and how often it is drawn.

use comity_core::sharing::release::ReleaseLevel;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use serde::Deserialize;

/// Evidence of FR. The first is about an entry, and has a provider's condition.
pub(super) const RECORDS: usize = 2;
pub(super) const PARTIES: [&str; 2] = ["DE", "CA"];
pub(super) const VIEWS: [ReleaseLevel; 3] = [ReleaseLevel::Discover, ReleaseLevel::Read, ReleaseLevel::ReadSources];

/// The hours since the sequence began. In a [`Step`], the hours from that step on.
pub(super) type Hour = u32;

/// A record and a party.
pub(super) type Pair = (usize, usize);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// It is requested and approved at once.
    Decide(Request),
    /// It is requested, and waits.
    Ask(Request),
    ApproveOldest,
    Edit(usize),
    Withdraw(usize),
    /// The record is recalled, and then erased if nothing keeps it.
    Erase(usize),
    /// Each grant is erased, unless a share has it.
    EraseGrants,
    /// Shares expire and rules end.
    HourPasses,
    /// FR's clock is two hours ahead while both parties call. It is never drawn: a paused copy would be gone for good.
    ClockJumps,
    Annul,
    SuspendOrReadmit(usize),
    CutOrMendLine(usize),
    /// The party asks for everything again.
    PartyLosesStore(usize),
    /// FR's node is restarted for it. Each sequence begins with one.
    Backup,
    Restore {
        has_erasures: bool,
    },
    /// The newest `erasures` turns up, if the last restore had to do without it.
    MergeLateErasures,
}

/// What needs two people.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Request {
    Share(Pair, Option<Hour>),
    Grant(Pair, Option<Hour>),
    Handover(usize),
    Correction(usize),
    TakeBack(Pair),
    Recall(usize),
    /// If `is_hidden`, its approver is cleared for no record.
    Policy {
        party: usize,
        policy: Policy,
        is_hidden: bool,
    },
}

/// It allows one view until a rule ends, and another one afterwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) struct Policy {
    pub(super) first: Option<ReleaseLevel>,
    pub(super) until: Hour,
    pub(super) then: Option<ReleaseLevel>,
}

impl Policy {
    pub(super) const fn always(view: Option<ReleaseLevel>) -> Self {
        Self { first: view, until: 1, then: view }
    }

    pub(super) fn at(self, hour: Hour) -> Option<ReleaseLevel> {
        if hour < self.until { self.first } else { self.then }
    }
}

impl Request {
    pub(super) const fn record(self) -> Option<usize> {
        match self {
            Self::Share((record, _), _) | Self::Grant((record, _), _) | Self::TakeBack((record, _)) => Some(record),
            Self::Handover(record) | Self::Correction(record) | Self::Recall(record) => Some(record),
            Self::Policy { .. } => None,
        }
    }

    /// Converts the request's hours, which count from `now`, into hours from the start of the run.
    pub(super) fn made_at(mut self, now: Hour) -> Self {
        match &mut self {
            Self::Share(_, until) | Self::Grant(_, until) => *until = until.map(|hours| now + hours),
            Self::Policy { policy, .. } => policy.until += now,
            Self::Handover(_) | Self::Correction(_) | Self::TakeBack(_) | Self::Recall(_) => {}
        }
        self
    }
}

pub(super) fn pairs() -> impl Iterator<Item = Pair> {
    (0..RECORDS).flat_map(|record| (0..PARTIES.len()).map(move |party| (record, party)))
}

/// Mostly the first record or party, so that steps meet.
fn index() -> impl Strategy<Value = usize> {
    select(&[0, 0, 0, 1][..])
}

fn request() -> impl Strategy<Value = Request> {
    let pair = || (index(), index());
    let until = || select(&[None, None, Some(1), Some(3)][..]);
    let view = || {
        select(
            &[
                Some(ReleaseLevel::Read),
                Some(ReleaseLevel::ReadSources),
                Some(ReleaseLevel::ReadSources),
                Some(ReleaseLevel::Discover),
                None,
            ][..],
        )
    };
    let policy = prop_oneof![
        view().prop_map(Policy::always),
        (view(), 1..3_u32, view()).prop_map(|(first, until, then)| Policy { first, until, then }),
    ];
    prop_oneof![
        14 => (pair(), until()).prop_map(|(pair, until)| Request::Share(pair, until)),
        7 => (pair(), until()).prop_map(|(pair, until)| Request::Grant(pair, until)),
        3 => index().prop_map(Request::Handover),
        4 => index().prop_map(Request::Correction),
        6 => pair().prop_map(Request::TakeBack),
        1 => index().prop_map(Request::Recall),
        10 => (index(), policy, any::<bool>())
            .prop_map(|(party, policy, is_hidden)| Request::Policy { party, policy, is_hidden }),
    ]
}

/// `trouble` is the weight of losses, suspensions and broken lines.
fn step(trouble: u32) -> impl Strategy<Value = Step> {
    prop_oneof![
        40 => request().prop_map(Step::Decide),
        10 => request().prop_map(Step::Ask),
        9 => Just(Step::ApproveOldest),
        5 => index().prop_map(Step::Edit),
        1 => index().prop_map(Step::Withdraw),
        1 => index().prop_map(Step::Erase),
        4 => Just(Step::EraseGrants),
        7 => Just(Step::HourPasses),
        2 => Just(Step::Annul),
        2 * trouble => index().prop_map(Step::SuspendOrReadmit),
        2 * trouble => index().prop_map(Step::CutOrMendLine),
        trouble => index().prop_map(Step::PartyLosesStore),
        2 * trouble => Just(Step::Backup),
        3 * trouble => any::<bool>().prop_map(|has_erasures| Step::Restore { has_erasures }),
        2 * trouble => Just(Step::MergeLateErasures),
    ]
}

/// Generates `length` steps, with few or with many faults. Shrinking removes steps.
pub(super) fn sequence(length: usize) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![vec(step(1), length), vec(step(4), length)].no_shrink();
    (steps, vec(proptest::bool::weighted(1.0), length)).prop_map(|(steps, kept)| {
        steps.into_iter().zip(kept).filter_map(|(step, is_kept)| is_kept.then_some(step)).collect()
    })
}
