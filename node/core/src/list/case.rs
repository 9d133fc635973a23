//! Finds the entry and the ballots that belong to one subject.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use crate::list::ballot::{Ballot, BallotState};
use crate::list::command::{BallotId, Ground, Motion};
use crate::list::entry::{Entry, EntryStatus};
use crate::list::entry_id::EntryId;
use crate::list::publication::PublishedEvent;
use crate::list::state::ListState;
use crate::record::{RecordId, RecordKind};
use crate::timestamp::Timestamp;

/// An id that leads to a case.
#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub enum CaseId {
    Proposal(RecordId),
    Ballot(BallotId),
    Entry(EntryId),
}

/// A text is not the id of a case.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected the whole id of a proposal, a ballot or an entry")]
pub struct InvalidCaseId;

impl FromStr for CaseId {
    type Err = InvalidCaseId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let proposal = text.parse::<RecordId>().ok().filter(|id| id.kind() == RecordKind::Proposal);
        let found = proposal.map(Self::Proposal).or_else(|| text.parse().ok().map(Self::Ballot));
        found.or_else(|| text.parse().ok().map(Self::Entry)).ok_or(InvalidCaseId)
    }
}

impl fmt::Display for CaseId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Proposal(id) => write!(f, "{id}"),
            Self::Ballot(id) => write!(f, "{id}"),
            Self::Entry(id) => write!(f, "{id}"),
        }
    }
}

impl CaseId {
    /// The entry of the case, and its ballots, the oldest first. A proposal belongs to the entry of its latest ballot.
    pub fn find<'a>(&self, list: &'a ListState) -> (Option<EntryId>, Vec<&'a Ballot>) {
        let (entry, proposal) = match self {
            Self::Entry(entry) => (Some(entry.clone()), None),
            Self::Proposal(proposal) => (entry_of_proposal(list, *proposal), Some(*proposal)),
            Self::Ballot(id) => {
                let Some(ballot) = list.ballot(id) else { return (None, Vec::new()) };
                match (entry_of_ballot(ballot), ballot.proposal()) {
                    (Some(entry), proposal) => (Some(entry.clone()), proposal),
                    (None, Some(proposal)) => (entry_of_proposal(list, proposal), Some(proposal)),
                    (None, None) => return (None, vec![ballot]),
                }
            }
        };
        let entry = entry.and_then(|id| list.entry(&id));
        let proposals = [proposal, entry.map(|entry| entry.proposal)];
        let is_on_entry = |ballot: &Ballot, id: &EntryId| {
            ballot.motion.entry() == Some(id) || matches!(&ballot.motion, Motion::Merge { into, .. } if into == id)
        };
        let belongs = |ballot: &&Ballot| {
            ballot.proposal().is_some_and(|id| proposals.contains(&Some(id)))
                || entry.is_some_and(|entry| is_on_entry(ballot, &entry.id))
        };
        let mut ballots: Vec<&Ballot> = list.ballots.values().filter(belongs).collect();
        ballots.sort_unstable_by_key(|ballot| ballot.number);
        (entry.map(|entry| entry.id.clone()), ballots)
    }
}

/// An entry with those that were merged into it, and every proposal that was tabled for one of them.
pub fn origins(list: &ListState, entry: &EntryId) -> (BTreeSet<EntryId>, BTreeSet<RecordId>) {
    origins_by(list, entry, |_| true)
}

/// An entry's [`origins`] by only those mergers and amendments whose list time counts.
pub fn origins_by(
    list: &ListState,
    entry: &EntryId,
    has_happened: impl Fn(Timestamp) -> bool,
) -> (BTreeSet<EntryId>, BTreeSet<RecordId>) {
    let mergers = list.mergers_by(&has_happened);
    let entries: BTreeSet<EntryId> = mergers.merged_into(entry).into_iter().chain([entry]).cloned().collect();
    let ballots = list.ballots().filter(|ballot| entry_of_ballot(ballot).is_some_and(|id| entries.contains(id)));
    let counts = |ballot: &&Ballot| matches!(ballot.motion, Motion::List { .. }) || has_happened(ballot.tabled_at);
    let proposals = ballots.filter(counts).filter_map(Ballot::proposal).collect();
    (entries, proposals)
}

/// The members' decision to take an entry off the list, or their later one to annul it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delisting {
    pub entry: EntryId,
    pub ground: Ground,
    pub at: Timestamp,
}

impl Delisting {
    /// That of an entry, or of the entry that it was merged into.
    pub fn of(list: &ListState, entry: &EntryId) -> Option<Self> {
        let entry = list.after_mergers(entry)?;
        let EntryStatus::Delisted { ground, at } = entry.status else { return None };
        let at = LaterAnnulment::of(list, entry).map_or(at, |later| later.annul_time);
        Some(Self { entry: entry.id.clone(), ground, at })
    }
}

/// The annulment of an entry that was delisted before. The entry has the time of the delisting, and the ground of the
/// annulment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LaterAnnulment {
    /// The ground of the delisting.
    pub first_ground: Ground,
    pub annul_time: Timestamp,
}

impl LaterAnnulment {
    /// `None` unless the members have taken both decisions.
    pub fn of(list: &ListState, entry: &Entry) -> Option<Self> {
        if !list.is_annulled(&entry.id) {
            return None;
        }
        let mut delistings = list.publications_of(entry).filter_map(|publication| match publication.event {
            PublishedEvent::Delisted { ground, .. } => Some((ground, publication.list_time)),
            _ => None,
        });
        Some(Self { first_ground: delistings.next()?.0, annul_time: delistings.next()?.1 })
    }
}

/// Whether a ballot is about an annulled entry, or listed it.
pub fn is_ballot_of_annulled(list: &ListState, ballot: &Ballot) -> bool {
    ballot.motion.entry().is_some_and(|entry| list.is_annulled(entry))
        || ballot.proposal().is_some_and(|proposal| is_proposal_of_annulled(list, proposal))
}

/// Whether a proposal was last tabled for an entry that is annulled.
pub fn is_proposal_of_annulled(list: &ListState, proposal: RecordId) -> bool {
    list.ballot_of(proposal).is_some_and(|ballot| {
        let listed = if let BallotState::Adopted(entry) = &ballot.state { entry.as_ref() } else { None };
        listed.or(ballot.motion.entry()).is_some_and(|entry| list.is_annulled(entry))
    })
}

/// The entry that a ballot has listed, or is about.
pub fn entry_of_ballot(ballot: &Ballot) -> Option<&EntryId> {
    match &ballot.state {
        BallotState::Adopted(Some(entry)) => Some(entry),
        BallotState::Adopted(None) | BallotState::Open | BallotState::Rejected(_) | BallotState::Withdrawn => {
            ballot.motion.entry()
        }
    }
}

fn entry_of_proposal(list: &ListState, proposal: RecordId) -> Option<EntryId> {
    let ballots = list.ballots.values().filter(|ballot| ballot.proposal() == Some(proposal));
    let latest = list.ballot_of(proposal).or_else(|| ballots.max_by_key(|ballot| ballot.number));
    entry_of_ballot(latest?).cloned()
}
