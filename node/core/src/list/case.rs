//! Finds the entries, proposals and ballots that belong to one subject.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::str::FromStr;

use crate::list::ballot::{Ballot, BallotState};
use crate::list::command::{BallotId, Ground, Motion};
use crate::list::entry::{Entry, EntryStatus};
use crate::list::entry_id::EntryId;
use crate::list::mergers::Mergers;
use crate::list::publication::{DecidedBy, Publication, PublishedEvent};
use crate::list::state::ListState;
use crate::records::record::{RecordId, RecordKind};
use crate::values::timestamp::Timestamp;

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

/// All that the members' log has about one subject. It has no draft: a proposal is here only once it was tabled.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Case<'a> {
    /// The entry that the id leads to. A proposal leads to that of its latest ballot.
    pub entry: Option<&'a Entry>,
    /// That one, and all that mergers have joined with it.
    pub entries: BTreeSet<EntryId>,
    pub proposals: BTreeSet<RecordId>,
    /// The oldest first.
    pub ballots: Vec<&'a Ballot>,
    /// The proposal that the id is, or whose ballot it is.
    asked: Option<RecordId>,
}

/// The ballots of the list by entry and by proposal, to work out many cases without reading all ballots for each.
pub struct CaseIndex<'a> {
    list: &'a ListState,
    has_happened: &'a dyn Fn(Timestamp) -> bool,
    mergers: Mergers,
    on_entry: HashMap<&'a EntryId, Vec<&'a Ballot>>,
    on_proposal: HashMap<RecordId, Vec<&'a Ballot>>,
}

impl<'a> CaseIndex<'a> {
    pub fn new(list: &'a ListState) -> Self {
        Self::by(list, &|_| true)
    }

    /// Its cases have only those mergers and amendments whose list time counts.
    pub fn by(list: &'a ListState, has_happened: &'a dyn Fn(Timestamp) -> bool) -> Self {
        let mut on_entry = HashMap::<_, Vec<_>>::new();
        let mut on_proposal = HashMap::<_, Vec<_>>::new();
        for ballot in list.ballots.values() {
            entries_of_ballot(ballot).for_each(|entry| on_entry.entry(entry).or_default().push(ballot));
            if let Some(proposal) = ballot.proposal() {
                on_proposal.entry(proposal).or_default().push(ballot);
            }
        }
        Self { list, has_happened, mergers: list.mergers_by(has_happened), on_entry, on_proposal }
    }

    pub fn case(&self, id: &CaseId) -> Case<'a> {
        let (entry, asked) = match id {
            CaseId::Entry(entry) => (Some(entry), None),
            CaseId::Proposal(proposal) => (self.entry_of_proposal(*proposal), Some(*proposal)),
            CaseId::Ballot(id) => {
                let Some(ballot) = self.list.ballot(id) else { return Case::default() };
                let asked = ballot.proposal();
                let entry = entry_of_ballot(ballot).or_else(|| self.entry_of_proposal(asked?));
                if entry.is_none() && asked.is_none() {
                    return Case { ballots: vec![ballot], ..Case::default() };
                }
                (entry, asked)
            }
        };
        // Records can link to a number that no entry has yet.
        let entries = self.mergers.joined_with(entry);
        let counts =
            |ballot: &&Ballot| matches!(ballot.motion, Motion::List { .. }) || (self.has_happened)(ballot.tabled_at);
        let on_entries = entries.iter().filter_map(|id| self.on_entry.get(id)).flatten().copied();
        let mut ballots: Vec<&Ballot> = on_entries.filter(counts).collect();
        let mut tabled = proposals_of(&ballots);
        tabled.retain(|proposal| !self.is_adopted_only_elsewhere(*proposal, &entries));
        // A proposal can have failed before it was adopted, and it can have been tabled for another entry, too.
        let attempts = tabled.iter().flat_map(|id| self.ballots_on(*id)).filter(|it| entry_of_ballot(it).is_none());
        ballots.extend(attempts.chain(asked.into_iter().flat_map(|id| self.ballots_on(id))).filter(counts));
        ballots.sort_unstable_by_key(|ballot| ballot.number);
        ballots.dedup_by_key(|ballot| ballot.id);
        let mut proposals = proposals_of(&ballots);
        proposals.retain(|proposal| tabled.contains(proposal) || Some(*proposal) == asked);
        Case { entry: entry.and_then(|id| self.list.entry(id)), entries, proposals, ballots, asked }
    }

    fn ballots_on(&self, proposal: RecordId) -> impl Iterator<Item = &'a Ballot> {
        self.on_proposal.get(&proposal).into_iter().flatten().copied()
    }

    fn entry_of_proposal(&self, proposal: RecordId) -> Option<&'a EntryId> {
        entry_of_latest(self.list, proposal, self.ballots_on(proposal))
    }

    /// A failed amendment that the members have then adopted for another entry is about that one's subject.
    fn is_adopted_only_elsewhere(&self, proposal: RecordId, entries: &BTreeSet<EntryId>) -> bool {
        let mut adopted = self.ballots_on(proposal).filter(is_adopted).peekable();
        adopted.peek().is_some() && !adopted.flat_map(entries_of_ballot).any(|id| entries.contains(id))
    }
}

impl<'a> Case<'a> {
    /// It looks at every ballot, so a caller with many ids keeps a [`CaseIndex`].
    pub fn of(list: &'a ListState, id: &CaseId) -> Self {
        CaseIndex::new(list).case(id)
    }

    /// The ballots without those that are only about other entries of the case.
    pub fn ballots_of_entry(&self) -> Vec<&'a Ballot> {
        let Some(entry) = self.entry else { return self.ballots.clone() };
        let is_own = |ballot: &&Ballot| {
            ballot.proposal().is_some_and(|id| id == entry.proposal || Some(id) == self.asked)
                || entries_of_ballot(ballot).any(|id| *id == entry.id)
        };
        self.ballots.iter().copied().filter(is_own).collect()
    }

    /// The ids of its entries, proposals and ballots, in this order.
    pub fn ids(&self) -> impl Iterator<Item = CaseId> {
        let entries = self.entries.iter().cloned().map(CaseId::Entry);
        let proposals = self.proposals.iter().copied().map(CaseId::Proposal);
        entries.chain(proposals).chain(self.ballots.iter().map(|ballot| CaseId::Ballot(ballot.id)))
    }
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

/// The entry that each adopted proposal has created or amended.
pub fn adopted_proposals(list: &ListState) -> BTreeMap<RecordId, EntryId> {
    let adopted = list.ballots().filter(is_adopted);
    adopted.filter_map(|ballot| Some((ballot.proposal()?, entry_of_ballot(ballot)?.clone()))).collect()
}

/// The list time at which a ballot about an entry was adopted. The list has no such time for other ballots.
pub fn adoption_time(list: &ListState, ballot: &Ballot) -> Option<Timestamp> {
    let entry = list.entry(entry_of_ballot(ballot).filter(|_| is_adopted(&ballot))?)?;
    let is_its_result = |it: &Publication| matches!(&it.by, DecidedBy::Ballot(by) if by.ballot == ballot.id);
    Some(list.publications_of(entry).find(is_its_result)?.list_time)
}

fn is_adopted(ballot: &&Ballot) -> bool {
    matches!(ballot.state, BallotState::Adopted(_))
}

fn proposals_of(ballots: &[&Ballot]) -> BTreeSet<RecordId> {
    ballots.iter().filter_map(|ballot| ballot.proposal()).collect()
}

/// A merger is about both of its entries.
fn entries_of_ballot(ballot: &Ballot) -> impl Iterator<Item = &EntryId> {
    let into = if let Motion::Merge { into, .. } = &ballot.motion { Some(into) } else { None };
    entry_of_ballot(ballot).into_iter().chain(into)
}

/// The entry that a proposal has created, or was tabled to amend.
pub fn entry_of_proposal(list: &ListState, proposal: RecordId) -> Option<&EntryId> {
    entry_of_latest(list, proposal, list.ballots.values().filter(|ballot| ballot.proposal() == Some(proposal)))
}

/// `ballots` are all those on the proposal.
fn entry_of_latest<'a>(
    list: &'a ListState,
    proposal: RecordId,
    ballots: impl Iterator<Item = &'a Ballot>,
) -> Option<&'a EntryId> {
    let latest = list.ballot_of(proposal).or_else(|| ballots.max_by_key(|ballot| ballot.number));
    entry_of_ballot(latest?)
}
